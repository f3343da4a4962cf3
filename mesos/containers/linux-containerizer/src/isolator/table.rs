//! The built-in isolators by their `--isolation` names, in the order in which they prepare a container.

use super::{Create, cgroups, disk, docker, filesystem, linux, namespaces, network, posix, secrets, volumes};

/// An entry of the isolator table.
pub(crate) struct Row {
    pub(crate) name: &'static str,
    pub(crate) creation: Creation,
}

/// The handling of an isolator name.
pub(crate) enum Creation {
    /// A supported isolator, with its constructor.
    Isolator(Create),
    /// The GPU isolator, which also applies to proxy processes.
    Gpu,
    /// An unsupported isolator, with the reason.
    Unsupported(&'static str),
    /// An isolator that would have nothing to do, with the reason.
    Ignored(&'static str),
}

use Creation::{Gpu, Ignored, Isolator, Unsupported};

macro_rules! rows {
    ($($name:literal => $creation:expr),* $(,)?) => { &[$(Row { name: $name, creation: $creation }),*] };
}

/// The isolator table. Filesystem isolators come first, because a mount must exist before anything is mounted
/// below it. `volume/csi` publishes devices before `cgroups/devices` allows them.
pub(crate) const ISOLATORS: &[Row] = rows![
    "filesystem/linux" => Isolator(filesystem::linux::create),
    "filesystem/posix" => Isolator(filesystem::posix::create),
    "filesystem/shared" => Isolator(filesystem::shared::create),
    "posix/cpu" => Isolator(posix::cpu),
    "posix/mem" => Isolator(posix::mem),
    "posix/rlimits" => Isolator(posix::rlimits::create),
    "disk/du" => Isolator(disk::du),
    "disk/xfs" => Isolator(disk::xfs::create),
    "cgroups/cpu" => Isolator(cgroups::cpu::create),
    "cgroups/mem" => Isolator(cgroups::mem::create),
    "cgroups/pids" => Isolator(cgroups::pids::create),
    "volume/csi" => Isolator(volumes::csi::create),
    "cgroups/devices" => Isolator(cgroups::devices::create),
    "cgroups/cpuset" => Isolator(cgroups::passthrough::cpuset),
    "cgroups/hugetlb" => Isolator(cgroups::passthrough::hugetlb),
    "cgroups/net_prio" => Isolator(cgroups::passthrough::net_prio),
    "cgroups/net_cls" => Isolator(cgroups::net_cls::create),
    "cgroups/blkio" => Isolator(cgroups::blkio::create),
    "cgroups/perf_event" => Isolator(cgroups::perf_event::create),
    "gpu/nvidia" => Gpu,
    "docker/runtime" => Isolator(docker::runtime::create),
    "docker/volume" => Isolator(docker::volume::create),
    "volume/image" => Isolator(volumes::image::create),
    "volume/host_path" => Isolator(volumes::host_path::create),
    "volume/sandbox_path" => Isolator(volumes::sandbox_path::create),
    "volume/secret" => Isolator(secrets::volume::create),
    "environment_secret" => Isolator(secrets::environment::create),
    "namespaces/pid" => Isolator(namespaces::pid::create),
    "namespaces/ipc" => Isolator(namespaces::ipc::create),
    "linux/capabilities" => Isolator(linux::capabilities::create),
    "linux/devices" => Isolator(linux::devices::create),
    "linux/nnp" => Isolator(linux::nnp::create),
    "linux/seccomp" => Isolator(linux::seccomp::create),
    "docker/seccomp" => Isolator(docker::seccomp::create),
    "network/cni" => Isolator(network::cni::create),
    "network/ports" => Isolator(network::ports::create),
    "network/port_mapping" => Unsupported("use network/cni for per-container networks with port mappings"),
    "appc/runtime" => Ignored("Appc images are not supported"),
];
