//! Derives the model's options and the agent's `AgentInfo` from the flags.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::IpAddr;
use std::time::Duration;

use libprocess::{Node, Upid};
use mesos_api::v1::{AgentInfo, ContainerInfo, DomainInfo};
use mesos_resources::Resources;
use mesos_workload::{LateExecutors, Options, Program, REREGISTRATION_WAIT, attributes};

use crate::error::{StartError, invalid};
use crate::flags::{AgentFlags, message};
use crate::providers;

const LIBPROCESS_IP: &str = "LIBPROCESS_IP";

/// The variables that describe the host, and hold no secret.
const INHERITED: [&str; 11] = [
    "HADOOP_CONF_DIR",
    "HADOOP_HOME",
    "JAVA_HOME",
    "LANG",
    "LANGUAGE",
    "LD_LIBRARY_PATH",
    LIBPROCESS_IP,
    "PATH",
    "SSL_CERT_DIR",
    "SSL_CERT_FILE",
    "TZ",
];

/// The time after which libprocess gives up the authentication of a request.
const AUTHENTICATION_TIMEOUT: Duration = Duration::from_secs(30);

/// Returns how long a module or an OIDC provider can delay an executor's request. The agent handles its requests in
/// order, so that includes the authentication of other clients.
fn authentication_delay_max(flags: &AgentFlags) -> Duration {
    let access = &flags.access;
    let has_module = access.http_authenticators.split(',').any(|name| name.trim() != "basic");
    let has_provider = access.oidc_issuer.is_some() || access.oidc_providers.is_some();
    if has_module || has_provider { AUTHENTICATION_TIMEOUT } else { Duration::ZERO }
}

pub(super) fn options(
    flags: &AgentFlags,
    upid: &Upid,
    programs: [Option<Program>; 2],
    secure: bool,
) -> Result<Options, StartError> {
    let [command_executor, default_executor] = programs;
    let program = |name: &str| Program { path: flags.launcher_dir.join(name), arguments: Vec::new() };
    let default_container_info: Option<ContainerInfo> = flags
        .default_container_info
        .as_ref()
        .map(message)
        .transpose()
        .map_err(invalid("default_container_info"))?;
    // Paths that are passed to other processes or compared must not depend on the working directory.
    let work_dir = mesos_os::canonicalize(&flags.work_dir).unwrap_or_else(|_| flags.work_dir.clone());
    let mut environment = flags.executor_environment_variables.as_ref().map(strings);
    let mut inherited_environment = inherited(std::env::vars_os(), secure);
    // Otherwise an executor that links libprocess looks up the host's name, which may not resolve.
    if let Some(ip) = listen_ip(flags, upid) {
        inherited_environment.insert(LIBPROCESS_IP.to_owned(), ip.to_string());
        if let Some(variables) = &mut environment {
            variables.entry(LIBPROCESS_IP.to_owned()).or_insert_with(|| ip.to_string());
        }
    }
    Ok(Options {
        launcher_dir: flags.launcher_dir.clone(),
        command_executor: command_executor.unwrap_or_else(|| program("mesos-executor")),
        default_executor: default_executor.unwrap_or_else(|| program("mesos-default-executor")),
        pid: upid.to_string(),
        registration_timeout: flags.executor_registration_timeout,
        docker_pull_timeout: flags.docker_pull_timeout,
        docker_stop_timeout: flags.docker_stop_timeout,
        reregistration_timeout: flags.executor_reregistration_timeout.unwrap_or(REREGISTRATION_WAIT),
        late_executors: match flags.executor_reregistration_timeout {
            Some(_) => LateExecutors::Kill,
            None => LateExecutors::Keep,
        },
        authentication_delay_max: authentication_delay_max(flags),
        reregistration_retry_interval: flags.executor_reregistration_retry_interval,
        shutdown_grace_period: flags.executor_shutdown_grace_period,
        recovery_timeout: flags.recovery_timeout,
        environment,
        inherited_environment,
        http_command_executor: flags.http_command_executor,
        switch_user: flags.switch_user,
        sandbox_directory: flags.sandbox_directory.clone(),
        default_container_info,
        completed_executors_max: usize::try_from(flags.max_completed_executors_per_framework)
            .unwrap_or(usize::MAX),
        cleanup: flags.recover == "cleanup",
        resource_providers: providers::is_enabled(flags)?,
        ..Options::new(work_dir, &upid.address().to_string())
    })
}

/// Returns the address that the agent was told to listen on. An advertised one may belong to another machine.
fn listen_ip(flags: &AgentFlags, upid: &Upid) -> Option<IpAddr> {
    let is_discovered = flags.network.ip_discovery_command.is_some() && flags.network.advertise_ip.is_none();
    flags.network.ip.or(is_discovered.then(|| upid.address().ip()))
}

fn strings(value: &serde_json::Value) -> BTreeMap<String, String> {
    let entries = value.as_object().into_iter().flatten();
    entries.filter_map(|(name, value)| Some((name.clone(), value.as_str()?.to_owned()))).collect()
}

/// Returns the part of the agent's environment that executors get. The rest may hold its secrets.
fn inherited(
    variables: impl Iterator<Item = (OsString, OsString)>,
    secure: bool,
) -> BTreeMap<String, String> {
    // Executors need the same TLS settings to reach the agent.
    let is_inherited = |name: &str| {
        INHERITED.contains(&name) || name.starts_with("LC_") || secure && name.starts_with("LIBPROCESS_SSL_")
    };
    // Variables that are not valid UTF-8 cannot be passed to executors.
    let texts =
        variables.filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)));
    texts.filter(|(name, _)| is_inherited(name)).collect()
}

pub(super) fn agent_info(
    node: &Node,
    flags: &AgentFlags,
    resources: &Resources,
) -> Result<AgentInfo, StartError> {
    let attributes = attributes::parse(flags.attributes.as_deref().unwrap_or_default());
    let domain: Option<DomainInfo> =
        flags.domain.as_ref().map(message).transpose().map_err(invalid("domain"))?;
    Ok(AgentInfo {
        hostname: node.hostname().to_owned(),
        port: Some(i32::from(node.address().port())),
        resources: resources.to_protos(),
        attributes: attributes.map_err(invalid("attributes"))?,
        domain,
        checkpoint: Some(true),
        ..AgentInfo::default()
    })
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::ffi::OsStringExt;

    use super::*;

    #[test]
    fn executors_inherit_only_the_listed_variables() {
        let variables = [
            "PATH",
            "MESOS_MASTER",
            "LIBPROCESS_IP",
            "LIBPROCESS_PORT",
            "LIBPROCESS_SSL_ENABLED",
            "NOTIFY_SOCKET",
            "AWS_SECRET_ACCESS_KEY",
            "https_proxy",
            "HOME",
        ];
        let variables = variables.map(|name| (name.into(), "x".into()));
        let odd = [("LC_ALL".into(), OsString::from_vec(vec![0xff]))];
        let names = |secure| {
            let all = variables.iter().chain(&odd).cloned();
            inherited(all, secure).into_keys().collect::<Vec<_>>()
        };
        assert_eq!(names(false), ["LIBPROCESS_IP", "PATH"]);
        assert_eq!(names(true), ["LIBPROCESS_IP", "LIBPROCESS_SSL_ENABLED", "PATH"]);
    }
}
