//! Builds a server's node and parts from its flags.

use std::io;

use libprocess::{Failure, Node, NodeBuilder};
use mesos_api::v1::{FrameworkInfo, Label, Labels};
use mesos_auth::{Bundle, Credentials, Role};
use mesos_coordination::{Election, Group, MasterAddress};
use mesos_daemon::security::gate::Storage;
use mesos_daemon::security::{DaemonNode, Profile, is_true};
use mesos_jobs::{FRAMEWORK_LABEL, KILL_PENDING_LABEL};
use mesos_log::{Log, Network};
use mesos_modules::{AccessModules, Catalogue, ModuleError};
use mesos_scheduler::Config;
use stout::flags::Presets;

use crate::connection::{self, OnRefusal};
use crate::{Flags, Parts, access, api};

/// The directory of the replica within the work directory.
pub const LOG_DIRECTORY: &str = "jobs_log";

impl Flags {
    /// Sets the flags that follow from `--profile`, and checks those that depend on each other.
    ///
    /// # Errors
    ///
    /// Fails if flags conflict, or the files in `--security_dir` cannot be read.
    pub fn presets(flags: &mut Presets<'_>) -> Result<(), String> {
        if let Some(mut profile) = Profile::apply(flags, Role::Framework)? {
            let credentials = profile.file(Bundle::CREDENTIALS);
            if !std::path::Path::new(&credentials).exists() {
                return Err(format!(
                    "{credentials} is missing: create the framework principal with --job-server"
                ));
            }
            profile.set("credentials", &credentials);
            profile.authenticate_with_zookeeper()?;
        }
        match (flags.get("zk"), flags.get("quorum").as_deref()) {
            (Some(_), None) => return Err("--zk requires --quorum".to_owned()),
            (None, Some(quorum)) if quorum != "1" => return Err("--quorum requires --zk".to_owned()),
            _ => {}
        }
        if flags.get("default_user").is_some_and(|user| user.trim().is_empty()) {
            return Err("--default_user must not be empty".to_owned());
        }
        if flags.get("authenticate_http_readwrite").is_some_and(|value| is_true(&value)) {
            return Ok(());
        }
        let source = match flags.get("credential") {
            Some(_) => "--credential",
            None if flags.get("profile").is_some_and(|profile| profile == "secure") => "--profile=secure",
            None => return Ok(()),
        };
        Err(format!("{source} requires --authenticate_http_readwrite, or anyone could run tasks with it"))
    }

    /// Returns the builder of a node for a server with these flags.
    ///
    /// # Errors
    ///
    /// Fails if a flag, variable or file is invalid.
    pub fn node(&self) -> io::Result<NodeBuilder> {
        let node = DaemonNode {
            transport: mesos_daemon::security::Transport::Configured,
            role: Role::Framework,
            network: &self.network,
            port: self.port,
            access: &self.access,
            has_credentials: true,
            http_credentials: self.credentials.as_deref(),
            realms: access::realms(self),
            configures_authentication: self.credential.is_some() || self.credentials.is_some(),
            roles_by_realm: &access::ROLES_BY_REALM,
            storage: Some(Storage { work_dir: self.work_dir.clone(), state: LOG_DIRECTORY }),
        };
        Ok(node.builder()?.delegate(api::ID).pages_realm(access::READONLY).settings_realm(access::READWRITE))
    }

    /// Loads the authenticator and authorizer modules that the flags name.
    ///
    /// # Errors
    ///
    /// Fails if a module lacks the required service, has invalid parameters, or does not respond.
    pub async fn load_modules(&self, node: &Node) -> Result<AccessModules, ModuleError> {
        access::realms(self).iter().for_each(|config| mesos_daemon::access::close(node, config.realm));
        let catalogue = Catalogue::read(&self.modules, &[])?;
        AccessModules::load(node, &catalogue, &self.access.http_authenticators, &self.authorizer).await
    }

    /// Opens the log, and prepares the election and the connection to the master.
    ///
    /// # Errors
    ///
    /// Fails if the work directory or a credential is unusable.
    pub fn parts(&self, node: &Node) -> Result<Parts, Failure> {
        let master = match &self.master {
            MasterAddress::Standalone(address) => address.clone(),
            MasterAddress::ZooKeeper(url) => url.with_password(),
        };
        let mut config = Config::new(master, self.framework(node));
        config.credential = self.credential.as_deref().map(Credentials::read_one).transpose()?;
        config.framework.principal = config.credential.as_ref().map(|it| it.principal.clone());
        if self.access.is_secure() {
            let bundle =
                Bundle::open(&self.access.security_dir, Role::Framework).map_err(io::Error::other)?;
            libprocess::tls::set_client_default(bundle.tls_settings());
            config.framework.principal = config.framework.principal.or(bundle.certificate.common_name);
        }
        // A child path keeps the servers out of the masters' election, even with the same URL.
        let url = self.zk.as_ref().map(|url| url.child("job_servers"));
        let session_timeout = self.zk_session_timeout;
        let own = node.clone();
        let election = move || Election::start(&own, url.as_ref(), session_timeout);
        let has_standbys = self.quorum.is_some_and(|quorum| quorum > 1);
        let framework = config.framework.clone();
        let on_refusal = if self.require_inventory { OnRefusal::Wait } else { OnRefusal::Continue };
        let (connector, inventory) = connection::over_http(node, config, on_refusal);
        Ok(Parts {
            id: uuid::Uuid::new_v4().to_string(),
            framework,
            log: self.open_log(node)?,
            election: election(),
            rejoin: has_standbys.then(|| Box::new(election) as _),
            has_own_agents: false,
            inventory,
            connector,
        })
    }

    fn framework(&self, node: &Node) -> FrameworkInfo {
        let user = || if self.access.is_secure() { "nobody".to_owned() } else { mesos_os::user_name() };
        FrameworkInfo {
            name: self.framework_name.clone(),
            user: self.default_user.clone().unwrap_or_else(user),
            hostname: self.network.hostname.clone(),
            webui_url: Some(format!(
                "{}://{}/#/jobs",
                node.tls().map_or("http", |_| "https"),
                node.address()
            )),
            labels: Some(Labels {
                labels: [FRAMEWORK_LABEL, KILL_PENDING_LABEL]
                    .map(|key| Label { key: key.to_owned(), value: None })
                    .into(),
            }),
            ..FrameworkInfo::default()
        }
    }

    fn open_log(&self, node: &Node) -> io::Result<Log> {
        let directory = self.work_dir.join(LOG_DIRECTORY);
        stout::fs::create_dir_durable(&directory)?;
        // Job files can contain secrets.
        mesos_os::set_mode(&directory, 0o700).map_err(|error| {
            io::Error::new(
                error.kind(),
                format!("failed to set the mode of {}: {error}", directory.display()),
            )
        })?;
        let peers = self.zk.as_ref().map(|url| url.child("job_replicas"));
        let network = Network::default();
        let options = mesos_log::Options {
            quorum: self.quorum.unwrap_or(1) as usize,
            metrics_prefix: "jobs/".to_owned(),
            identity: peers.as_ref().map(|url| url.path().to_owned()),
            auto_initialize: true,
        };
        let log = Log::start(node, directory, network.clone(), options);
        if let Some(url) = peers {
            Group::start(node, url, self.zk_session_timeout)
                .discover_peers(log.upid(), move |all| network.set(all));
        }
        Ok(log)
    }
}
