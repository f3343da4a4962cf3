//! Windows. The items are documented in `unix.rs` and its modules.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::{Future, Node};
use mesos_api::v1::Resource;
use mesos_containerizer_api::{Containerizer, CsiVolumesHandle, Helper, Logs};
use mesos_daemon::security::gate::Caller;
use mesos_images::{ImageSummary, Prune, PruneReport};
use mesos_modules::Extensions;
use mesos_resource_provider::LocalProviders;
use stout::flags::Flags;
pub(crate) use stout::fs::remove_dir as remove_sandbox;

use crate::error::invalid;
use crate::{AgentFlags, StartError, fetcher, gc};

pub(crate) const SWITCH_USER: bool = false;

const UNSUPPORTED: &str = "not supported on Windows";

/// The prefixes of the flags that must keep their defaults.
const LINUX_FLAGS: [&str; 40] = [
    "allow_unconfined_seccomp",
    "allowed_devices",
    "allowed_host_paths",
    "bounding_capabilities",
    "bridge_network",
    "cdi_",
    "cgroups_",
    "check_agent_port_range_only",
    "container_disk_",
    "container_ports_",
    "csi_",
    "default_container_dns",
    "default_container_open_files",
    "default_container_shm_size",
    "disallow_sharing_agent_",
    "disk_profile_adaptor",
    "dns_address",
    "docker_",
    "effective_capabilities",
    "host_path_volume_",
    "http_executor_domain_sockets",
    "enforce_container_disk_quota",
    "fetcher_hadoop_",
    "hadoop_",
    "image_",
    "local_volumes_dir",
    "network_cni_",
    "nvidia_",
    "perf_",
    "private_sandboxes",
    "profile",
    "resource_provider_config_dir",
    "revocable_cpu_low_priority",
    "sandbox_directory",
    "seccomp_",
    "switch_user",
    "use_image_user",
    "volume_freeze_timeout",
    "volume_gid_range",
    "xfs_",
];

pub(crate) type Backend = String;

pub(crate) fn complete_isolation() -> String {
    "windows/cpu,windows/mem".to_owned()
}

pub(crate) fn settle_directories(flags: &mut AgentFlags) {
    if flags.runtime_dir.is_empty() {
        flags.runtime_dir =
            PathBuf::from(std::env::var_os("ProgramData").unwrap_or_default()).join(r"mesos\runtime");
    }
}

pub(crate) fn settle_isolation(flags: &mut AgentFlags) -> Option<String> {
    if flags.isolation.is_empty() {
        flags.isolation = complete_isolation();
    }
    None
}

pub(crate) fn owner_for(_: &str) -> Option<&'static str> {
    None
}

/// No socket is identified, so an executor needs its token.
pub(crate) fn process_of(_: &Caller) -> Option<u32> {
    None
}

pub(crate) fn listener_of(_: &Caller, _: u32, _: std::net::SocketAddr) -> Option<u32> {
    None
}

/// Tasks run as the agent's user, so a link leads to nothing that they could not change themselves.
pub(crate) struct HeldDirectory(PathBuf);

impl HeldDirectory {
    pub(crate) fn open(path: &Path) -> std::io::Result<Self> {
        Ok(Self(path.to_owned()))
    }

    pub(crate) fn path(&self) -> PathBuf {
        self.0.clone()
    }
}

pub(crate) fn open_unlinked(path: &Path) -> std::io::Result<Option<std::fs::File>> {
    std::fs::OpenOptions::new().read(true).write(true).open(path).map(Some)
}

pub(crate) fn default_volume_plugins_dir() -> String {
    String::new()
}

/// A reboot is no different from a restart, because no container survives either.
pub(crate) fn boot_id() -> Option<String> {
    None
}

/// Containers cannot be found without their records.
pub(crate) fn running_containers() -> Option<std::collections::BTreeMap<String, u32>> {
    None
}

/// See [`running_containers`].
pub(crate) fn lost_records(
    _runtime_dir: &std::path::Path,
    _expected: &[mesos_api::v1::ContainerId],
) -> std::io::Result<Vec<mesos_containerizer_api::LostRecord>> {
    Ok(Vec::new())
}

/// Rejects the flags for features of Linux.
pub(crate) async fn check_host(_: &Node, flags: &AgentFlags) -> Result<(), StartError> {
    if flags.launcher.as_ref().is_some_and(|launcher| launcher != "windows") {
        return Err(invalid("launcher")("Windows has only the launcher 'windows'".to_owned()));
    }
    let defaults = AgentFlags::default().values();
    let mut changed = flags.values().into_iter().filter(|value| !defaults.contains(value));
    match changed.find(|(name, _)| LINUX_FLAGS.iter().any(|prefix| name.starts_with(prefix))) {
        Some((name, _)) => Err(invalid(name)(UNSUPPORTED.to_owned())),
        None => Ok(()),
    }
}

/// Windows has no storage providers, and so no volumes to export or import.
pub(crate) fn write_archive(_: &std::path::Path, _: &mut dyn std::io::Write) -> std::io::Result<()> {
    Err(std::io::ErrorKind::Unsupported.into())
}

pub(crate) fn exchange(_: &std::path::Path, _: &std::path::Path) -> std::io::Result<()> {
    Err(std::io::ErrorKind::Unsupported.into())
}

pub(crate) fn flush_file_system(_: &std::path::Path) -> std::io::Result<()> {
    Err(std::io::ErrorKind::Unsupported.into())
}

/// GPUs are not isolated.
pub(crate) struct HostGpus;

impl HostGpus {
    pub(crate) async fn find(_: &Node, _: &AgentFlags) -> Result<Self, StartError> {
        Ok(Self)
    }

    pub(crate) fn count(&self) -> usize {
        0
    }
}

pub(crate) async fn start_containerizer(
    node: &Node,
    flags: &AgentFlags,
    _: (&[Resource], HostGpus),
    (helper, _): (Helper, tokio::sync::watch::Sender<mesos_containerizer_api::BrokenMappings>),
    logs: Logs,
    extensions: &Extensions,
    _: Option<CsiVolumesHandle>,
) -> Result<(Arc<dyn Containerizer>, Option<Provisioner>), StartError> {
    if extensions.logger.is_some() {
        return Err(invalid("container_logger")(format!("Windows supports only {}", Logs::LOGROTATE_MODULE)));
    }
    let isolation = flags.isolation.parse().map_err(invalid("isolation"))?;
    let (fetcher, cache) = fetcher::prepare(node, flags).await?;
    let standalone_sandboxes = Some((gc::standalone_sandboxes(flags), flags.disk_watch_interval));
    let options = mesos_windows_containerizer::Options {
        isolation,
        fetcher,
        fetcher_cache: Some(cache),
        logs,
        helper,
        standalone_sandboxes,
    };
    Ok((mesos_windows_containerizer::start(node, options), None))
}

pub(crate) async fn compose_with_docker(
    _: &Node,
    flags: &AgentFlags,
    _: &mesos_workload::Options,
    _: Option<Helper>,
    mesos: Arc<dyn Containerizer>,
) -> Result<Arc<dyn Containerizer>, StartError> {
    match flags.containerizers.as_str() {
        "mesos" => Ok(mesos),
        _ => Err(invalid("containerizers")(format!("docker is {UNSUPPORTED}"))),
    }
}

/// Has no values, because there are no images.
pub(crate) enum Provisioner {}

impl Provisioner {
    pub(crate) fn remove_oldest(&self) -> Future<bool> {
        match *self {}
    }

    pub(crate) fn before_making_room(&self, _: impl Fn() -> Future<()>) {
        match *self {}
    }

    pub(crate) fn digest_of(&self, _: &mesos_api::v1::ContainerId) -> Future<Option<String>> {
        match *self {}
    }

    pub(crate) fn images(&self) -> Future<Vec<ImageSummary>> {
        match *self {}
    }

    pub(crate) fn prune(&self, _: Prune) -> Future<PruneReport> {
        match *self {}
    }
}

/// Has no values, because there are no CSI plugins.
pub(crate) enum LocalVolumes {}

impl LocalVolumes {
    pub(crate) async fn start(
        _: &Node,
        _: &Path,
        _: &AgentFlags,
        _: &LocalProviders,
    ) -> Result<Self, String> {
        Err(UNSUPPORTED.to_owned())
    }

    pub(crate) fn damaged(&self) -> std::future::Ready<Vec<crate::health::Finding>> {
        match *self {}
    }

    pub(crate) async fn stop(self) {
        match self {}
    }
}

/// Does nothing, because `--http_executor_domain_sockets` is rejected on Windows.
pub(crate) async fn serve_executor_socket(
    _: &Node,
    _: &std::path::Path,
    _: &str,
    _: &AgentFlags,
) -> std::io::Result<()> {
    Ok(())
}

/// Does nothing, because its flags are rejected on Windows.
pub(crate) async fn serve_dns(
    _: &Node,
    _: &AgentFlags,
    _: (&Helper, tokio::sync::watch::Receiver<mesos_containerizer_api::BrokenMappings>),
    _: tokio::sync::watch::Receiver<Option<String>>,
    _: &dyn mesos_coordination::MasterDetector,
    _: Option<&mesos_auth::Credential>,
) -> Result<(), StartError> {
    Ok(())
}
