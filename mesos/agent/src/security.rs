//! The agent's part of the profiles.

use libprocess::NodeBuilder;
use mesos_auth::{Bundle, Role};
use mesos_coordination::MasterAddress;
use mesos_daemon::security::Transport;
use mesos_daemon::security::gate::Storage;
use mesos_daemon::security::{DaemonNode, Profile, is_true};
use stout::flags::Presets;

use crate::{AgentFlags, access};

/// What the profile adds to the default isolators, none of which it lets the host lower.
const ISOLATORS: &str = "namespaces/ipc,linux/capabilities,linux/nnp,linux/seccomp";

/// A task can request any of these as an ambient capability, so none may lead to root.
const CAPABILITIES: &str = r#"{"capabilities":["NET_BIND_SERVICE"]}"#;

/// The user of a standalone container that names none.
pub(crate) const DEFAULT_USER: &str = "nobody";

impl AgentFlags {
    /// Sets the flags that follow from `--profile`.
    ///
    /// # Errors
    ///
    /// Fails if the agent's files in `--security_dir` cannot be read.
    pub fn presets(flags: &mut Presets<'_>) -> Result<(), String> {
        let Some(mut profile) = Profile::apply(flags, Role::Agent)? else { return Ok(()) };
        profile.set("http_credentials", &profile.file(Bundle::CREDENTIALS));
        profile.set("jwt_secret_key", &profile.file(Bundle::JWT_KEY));
        let csi = if profile.flags.get("csi_plugin_config_dir").is_some() { ",volume/csi" } else { "" };
        let isolation = format!("{},{ISOLATORS}{csi}", crate::os::complete_isolation());
        for (name, value) in [
            ("allow_unconfined_seccomp", "false"),
            ("allowed_host_paths", ""),
            ("authorizer", "local"),
            ("bounding_capabilities", CAPABILITIES),
            ("cgroups_pids_max", "8192"),
            ("containerizers", "mesos"),
            ("isolation", &isolation),
            ("launcher", "linux"),
            ("seccomp_profile_name", "builtin"),
        ] {
            profile.set(name, value);
        }
        profile.enable(&[
            "authenticate_http_executors",
            "cgroups_enable_cfs",
            "disallow_sharing_agent_ipc_namespace",
            "disallow_sharing_agent_pid_namespace",
            "http_executor_domain_sockets",
            "private_sandboxes",
            "switch_user",
            "use_image_user",
        ]);
        if profile.flags.get("http_executor_domain_sockets").is_some_and(|value| !is_true(&value)) {
            return Err("--profile=secure requires --http_executor_domain_sockets, because executors have no TLS settings".to_owned());
        }
        Ok(())
    }

    /// Returns the builder of a node for an agent with these flags.
    ///
    /// # Errors
    ///
    /// Fails if a flag, variable or file is invalid.
    pub fn node(&self) -> std::io::Result<NodeBuilder> {
        self.node_with(Transport::Configured)
    }

    /// Like [`node`](Self::node), with a choice of the transport.
    ///
    /// # Errors
    ///
    /// Fails if a flag, variable or file is invalid.
    pub fn node_with(&self, transport: Transport) -> std::io::Result<NodeBuilder> {
        let node = DaemonNode {
            transport,
            role: Role::Agent,
            network: &self.network,
            port: self.port,
            access: &self.access,
            has_credentials: self.credential.is_some(),
            http_credentials: self.http_credentials.as_deref(),
            realms: access::realm_configs(self).collect(),
            configures_authentication: self.credential.is_some()
                || self.http_credentials.is_some()
                || self.authenticate_http_executors,
            roles_by_realm: &[(access::READONLY, access::READONLY_ROLES), (access::EXECUTOR, &[])],
            storage: Some(Storage { work_dir: self.work_dir.clone(), state: "meta" }),
        };
        let mut builder = node.builder()?;
        if let MasterAddress::Standalone(master) = &self.master
            && let Some(ip) = self.network.address_toward(master)
        {
            builder = builder.advertise_ip(ip);
        }
        Ok(access::prepare(builder))
    }
}
