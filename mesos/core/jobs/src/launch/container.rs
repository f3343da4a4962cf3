//! The image, mounts and network of an instance's containers.

use mesos_api::v1::volume::source::{SandboxPath, sandbox_path};
use mesos_api::v1::{self, ContainerInfo, LinuxInfo, NetworkInfo, container_info, network_info, volume};
use mesos_job_api::spec::{Limits, Network, Program, Protocol, Secret, Source, Volume};
use mesos_task_options::{directory_path, file_path};

use super::{Launch, wire_secret};

/// The network that an agent has with `--bridge_network`.
const BRIDGE_NETWORK: &str = "mesos-bridge";
const HOSTNAME_BYTES_MAX: usize = 63;

fn mount(path: String, is_read_only: bool) -> v1::Volume {
    let mode = if is_read_only { volume::Mode::Ro } else { volume::Mode::Rw };
    v1::Volume { mode: mode.into(), container_path: path, ..v1::Volume::default() }
}

/// Returns the mount of a persistent volume, which Mesos allows only in the sandbox.
pub(crate) fn sandbox_mount(volume: &Volume) -> v1::Volume {
    mount(volume.directory(), volume.read_only)
}

fn from_sandbox(mounted: v1::Volume, owner: sandbox_path::Type, path: String) -> v1::Volume {
    let source = volume::Source {
        r#type: Some(volume::source::Type::SandboxPath.into()),
        sandbox_path: Some(SandboxPath { r#type: Some(owner.into()), path }),
        ..volume::Source::default()
    };
    v1::Volume { source: Some(source), ..mounted }
}

impl Launch<'_> {
    /// Returns the container of a program, unless it needs no description.
    pub(super) fn container(&self, program: Program<'_>) -> Option<ContainerInfo> {
        let spec = self.spec();
        let mut image = program.image.map(|name| self.images.image(name));
        if let Some(docker) = image.as_mut().and_then(|image| image.docker.as_mut()) {
            let stored =
                |name: &String| wire_secret(Secret { value: None, reference: Some(name.clone()), key: None });
            docker.config = spec.image_credentials.as_ref().map(stored);
        }
        let plain = ContainerInfo {
            r#type: container_info::Type::Mesos.into(),
            mesos: Some(container_info::MesosInfo::default()),
            ..ContainerInfo::default()
        };
        let mut container = ContainerInfo {
            mesos: Some(container_info::MesosInfo { image }),
            volumes: self.mounts(program),
            ..plain.clone()
        };
        if !spec.is_group() {
            self.join_network(&mut container);
        } else if spec.limits != Limits::default() || spec.has_oci_images() {
            container.linux_info = Some(LinuxInfo { share_cgroups: Some(false), ..LinuxInfo::default() });
        }
        (container != plain).then_some(container)
    }

    fn mounts(&self, program: Program<'_>) -> Vec<v1::Volume> {
        use sandbox_path::Type::{Parent, Self_};
        let spec = self.spec();
        // The persistent volumes are resources of the main task, so they appear in its sandbox by themselves.
        let is_main = program.own_env.is_none();
        let owner = if spec.is_group() { Parent } else { Self_ };
        let mut mounts = Vec::new();
        let mut directories = 0;
        for volume in &spec.volumes {
            let mounted = mount(volume.path.clone(), volume.read_only);
            match &volume.source {
                Source::HostPath { path } => {
                    mounts.push(v1::Volume { host_path: Some(path.clone()), ..mounted })
                }
                Source::Local { .. } | Source::Named { .. } if is_main && !volume.has_absolute_path() => {}
                Source::Local { .. } | Source::Named { .. } => {
                    mounts.push(from_sandbox(mounted, owner, volume.directory()));
                }
                Source::Temporary => {
                    mounts.push(from_sandbox(mounted, Parent, directory_path(directories)));
                    directories += 1;
                }
            }
        }
        for (index, file) in spec.files.iter().enumerate() {
            mounts.push(from_sandbox(mount(file.path.clone(), false), Parent, file_path(index)));
        }
        mounts
    }

    /// Gives the outermost container of an instance its network.
    pub(super) fn join_network(&self, container: &mut ContainerInfo) {
        let spec = self.spec();
        if spec.network != Network::Bridge {
            return;
        }
        let mappings = self.task.ports.iter().map(|(name, on_agent)| {
            let is_udp = spec.ports.get(name).is_some_and(|port| port.protocol == Protocol::Udp);
            network_info::PortMapping {
                host_port: (*on_agent).into(),
                container_port: spec.own_port(name, *on_agent).into(),
                protocol: Some(if is_udp { "udp" } else { "tcp" }.to_owned()),
            }
        });
        container.network_infos.push(NetworkInfo {
            name: Some(BRIDGE_NETWORK.to_owned()),
            port_mappings: mappings.collect(),
            ..NetworkInfo::default()
        });
        let suffix = format!("-{}", self.index);
        let name: String =
            spec.name.replace('_', "-").chars().take(HOSTNAME_BYTES_MAX - suffix.len()).collect();
        container.hostname = Some(name + &suffix);
    }
}
