//! Management of CSI plugin containers.

use std::path::{Path, PathBuf};
use std::{fs, io};

use libprocess::{Future, Node};
use mesos_api::v1::environment::Variable;
use mesos_api::v1::{
    CommandInfo, ContainerId, ContainerInfo, CsiPluginContainerInfo, Environment, Volume, volume,
};
use mesos_os::symlink;
use tracing::{info, warn};

use crate::os::{directory_owner, remove_stale};
use crate::services::StartError;

/// A launcher for standalone containers, which belong to no executor. The agent implements it.
pub trait Containers: Send + Sync + 'static {
    /// Launches a container, or succeeds if one with this ID is already running. Mounts that the container
    /// makes under the `shared` directories must propagate to the host.
    fn launch(
        &self,
        id: &ContainerId,
        info: CsiPluginContainerInfo,
        shared: &[PathBuf],
    ) -> Future<Result<(), String>>;

    /// Completes when no container with this ID is running.
    fn ended(&self, id: &ContainerId) -> Future<()>;

    /// Destroys a container if it is running. Completes when it has terminated.
    fn destroy(&self, id: &ContainerId) -> Future<()>;
}

/// The longest Unix socket path that all systems support.
const SOCKET_PATH_MAX: usize = 100;

/// The file name of the socket.
const SOCKET: &str = "endpoint.sock";

/// The name prefix of socket directories.
const DIRECTORY_PREFIX: &str = "mesos-csi-";

/// A plugin container and its state directory, under `csi/TYPE/NAME/containers` in the agent's work
/// directory.
#[derive(Debug, Clone)]
pub(crate) struct PluginContainer {
    pub(crate) id: ContainerId,
    pub(crate) info: CsiPluginContainerInfo,
    /// The container's state directory.
    pub(crate) directory: PathBuf,
    /// The parent of the agent's plugin socket directories, used if the resulting path is short enough.
    pub(crate) sockets: PathBuf,
    /// The directories under which the plugin mounts volumes.
    pub(crate) shared: Vec<PathBuf>,
}

/// Returns the endpoint of an externally managed plugin: one whose configuration has an endpoint but nothing
/// to launch.
pub(crate) fn external_endpoint(info: &CsiPluginContainerInfo) -> Option<&str> {
    let command =
        info.command.as_ref().filter(|command| command.value.is_none() && info.container.is_none())?;
    let variables = &command.environment.as_ref()?.variables;
    variables.iter().find(|variable| variable.name == "CSI_ENDPOINT")?.value.as_deref()
}

impl PluginContainer {
    fn record(&self) -> PathBuf {
        self.directory.join("container.info")
    }

    /// Returns the socket path for the plugin, creating its directory if necessary. The directory has a short
    /// name because socket paths are limited in length, and a link to it is stored next to the container's
    /// record. Unless the path would be too long, it is inside the work directory, so that both are removed
    /// together.
    fn socket(&self) -> io::Result<PathBuf> {
        if let Some(there) = self.endpoint() {
            return Ok(there.join(SOCKET));
        }
        let name = format!("{DIRECTORY_PREFIX}{:08x}", rand::random::<u32>());
        let is_short = |directory: &PathBuf| directory.join(SOCKET).as_os_str().len() <= SOCKET_PATH_MAX;
        let own = Some(self.sockets.join(&name)).filter(|own| own.is_absolute() && is_short(own));
        if own.is_some() {
            stout::fs::create_dir_durable(&self.sockets)?;
        }
        let directory = own.unwrap_or_else(|| std::env::temp_dir().join(&name));
        let socket = directory.join(SOCKET);
        if !is_short(&directory) {
            let text =
                format!("'{}' is too long for a Unix socket: set TMPDIR to a shorter path", socket.display());
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        }
        stout::fs::reserve::retry(&directory, 0, || fs::create_dir(&directory))?;
        // Restrict access to the plugin to the current user.
        mesos_os::set_mode(&directory, 0o700)?;
        let link = self.directory.join("endpoint");
        let _ = fs::remove_file(&link);
        stout::fs::reserve::retry(&link, 0, || symlink(&directory, &link))?;
        Ok(socket)
    }

    /// Returns the plugin's socket directory if it still exists and is owned by the agent's user. After the
    /// temporary directory has been cleaned, another user may have taken the name.
    fn endpoint(&self) -> Option<PathBuf> {
        let there = fs::read_link(self.directory.join("endpoint")).ok()?;
        (directory_owner(&there)? == directory_owner(&self.directory)?).then_some(there)
    }

    /// Returns whether the recorded configuration, which a running container would have, matches the desired
    /// one.
    fn is_as_recorded(&self) -> bool {
        let bytes = stout::fs::read_if_exists(self.record()).ok().flatten();
        // Compare as JSON, which includes default values, because a configuration read from a file has them
        // filled in.
        let text = |info: &CsiPluginContainerInfo| mesos_api::json::to_string(info);
        bytes.is_some_and(|bytes| {
            mesos_api::protobuf::decode(&bytes).is_ok_and(|known| text(&known) == text(&self.info))
        })
    }

    fn checkpoint(&self) -> io::Result<()> {
        stout::fs::create_dir_durable(&self.directory)?;
        stout::fs::write_atomic(self.record(), &mesos_api::protobuf::encode(&self.info))
    }

    /// Returns the configuration to launch, with the endpoint passed in `CSI_ENDPOINT`.
    fn with_endpoint(&self, endpoint: &str) -> CsiPluginContainerInfo {
        let mut info = self.info.clone();
        let command = info.command.get_or_insert_with(CommandInfo::default);
        let environment = command.environment.get_or_insert_with(Environment::default);
        environment.variables.retain(|variable| variable.name != "CSI_ENDPOINT");
        let (name, value) = ("CSI_ENDPOINT".to_owned(), Some(endpoint.to_owned()));
        environment.variables.push(Variable { name, value, ..Variable::default() });
        let has_image =
            |it: &&mut ContainerInfo| it.mesos.as_ref().is_some_and(|mesos| mesos.image.is_some());
        if let Some(container) = info.container.as_mut().filter(has_image) {
            // Without this volume, the socket would be visible only inside the container.
            let directory =
                endpoint.trim_start_matches("unix://").trim_end_matches(SOCKET).trim_end_matches('/');
            let (container_path, host_path) = (directory.to_owned(), Some(directory.to_owned()));
            let mode = volume::Mode::Rw.into();
            container.volumes.push(Volume { mode, container_path, host_path, ..Volume::default() });
        }
        info
    }

    /// Launches the container, or reuses a running one with the same configuration, and returns the plugin's
    /// endpoint.
    pub(crate) async fn start(&self, node: &Node, containers: &dyn Containers) -> Result<String, StartError> {
        if let Some(endpoint) = external_endpoint(&self.info) {
            // An earlier configuration may have had a command.
            containers.destroy(&self.id).await?;
            return Ok(endpoint.to_owned());
        }
        let known = self.clone();
        // A running container is useless if its socket directory is lost.
        let same = node.run_blocking(move || known.is_as_recorded() && known.endpoint().is_some());
        if !same.await? {
            containers.destroy(&self.id).await?;
        }
        let known = self.clone();
        let socket = node.run_blocking(move || {
            known.checkpoint()?;
            known.socket()
        });
        let socket = socket.await?.map_err(|error| StartError::Prepare(self.id.clone(), error))?;
        let endpoint = format!("unix://{}", socket.display());
        self.launch(containers, &endpoint).await?;
        Ok(endpoint)
    }

    /// Launches the container unless it is already running.
    pub(crate) async fn launch(&self, containers: &dyn Containers, endpoint: &str) -> Result<(), StartError> {
        remove_stale(Path::new(endpoint.trim_start_matches("unix://"))).await;
        let launched = containers.launch(&self.id, self.with_endpoint(endpoint), &self.shared);
        launched.await?.map_err(StartError::Launch)
    }
}

/// Destroys a container and removes its state directory and its socket directory.
pub(crate) async fn remove(node: &Node, containers: &dyn Containers, id: &ContainerId, directory: PathBuf) {
    let _ = containers.destroy(id).await;
    if let Ok(Err(error)) = node.run_blocking(move || forget(&directory)).await {
        warn!(container = %id, %error, "failed to remove the directories of a CSI plugin container");
    }
    info!(container = %id, "removed CSI plugin container");
}

fn forget(directory: &Path) -> io::Result<()> {
    if let Ok(there) = fs::read_link(directory.join("endpoint")) {
        let ours = there.file_name().is_some_and(|name| name.to_string_lossy().starts_with(DIRECTORY_PREFIX));
        if ours {
            stout::fs::remove_dir(there)?;
        }
    }
    stout::fs::remove_dir(directory)
}

/// Returns the IDs of the containers that have a state directory, possibly from an earlier configuration.
pub(crate) fn recorded(directory: &Path) -> Vec<ContainerId> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    names.map(|value| ContainerId { value, parent: None }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn container_gets_an_endpoint_and_is_recovered_from_its_record() {
        let directory = tempfile::tempdir().unwrap();
        let container = PluginContainer {
            id: ContainerId { value: "a".into(), parent: None },
            info: CsiPluginContainerInfo::default(),
            directory: directory.path().join("containers/a"),
            sockets: directory.path().join("sockets"),
            shared: Vec::new(),
        };
        assert!(!container.is_as_recorded());
        container.checkpoint().unwrap();
        assert!(container.is_as_recorded());
        let socket = container.socket().unwrap();
        assert!(socket.starts_with(&container.sockets), "{}", socket.display());
        assert_eq!(container.socket().unwrap(), socket);
        let info = container.with_endpoint("unix:///x");
        let variables = info.command.unwrap().environment.unwrap().variables;
        assert_eq!(
            (variables[0].name.as_str(), variables[0].value.as_deref()),
            ("CSI_ENDPOINT", Some("unix:///x"))
        );
        let other = PluginContainer { info: container.with_endpoint("unix:///x"), ..container.clone() };
        assert!(!other.is_as_recorded());
        let containers = directory.path().join("containers");
        assert_eq!(recorded(&containers).first(), Some(&container.id));
        forget(&container.directory).unwrap();
        assert!(!socket.parent().unwrap().exists() && recorded(&containers).is_empty());
    }

    #[test]
    fn socket_directory_is_mounted_into_a_container_with_an_image() {
        let info =
            r#"{"container":{"type":"MESOS","mesos":{"image":{"type":"DOCKER","docker":{"name":"a"}}}}}"#;
        let container = PluginContainer {
            id: ContainerId { value: "a".into(), parent: None },
            info: mesos_api::json::from_str(info).unwrap(),
            directory: PathBuf::new(),
            sockets: PathBuf::new(),
            shared: Vec::new(),
        };
        let volumes = container.with_endpoint("unix:///x/endpoint.sock").container.unwrap().volumes;
        assert_eq!((volumes[0].host_path(), volumes[0].container_path.as_str()), ("/x", "/x"));
    }

    #[tokio::test]
    async fn only_a_stale_socket_is_removed() {
        let directory = tempfile::tempdir().unwrap();
        let socket = directory.path().join(SOCKET);
        let plugin = tokio::net::UnixListener::bind(&socket).unwrap();
        remove_stale(&socket).await;
        assert!(socket.exists());
        drop(plugin);
        remove_stale(&socket).await;
        assert!(!socket.exists());
    }

    #[test]
    fn long_socket_path_falls_back_to_the_temporary_directory() {
        let directory = tempfile::tempdir().unwrap();
        let container = PluginContainer {
            id: ContainerId { value: "a".into(), parent: None },
            info: CsiPluginContainerInfo::default(),
            directory: directory.path().join("a"),
            sockets: directory.path().join("long".repeat(SOCKET_PATH_MAX / 4)),
            shared: Vec::new(),
        };
        container.checkpoint().unwrap();
        let socket = container.socket().unwrap();
        assert!(socket.starts_with(std::env::temp_dir()) && !container.sockets.exists());
        forget(&container.directory).unwrap();
        assert!(!socket.parent().unwrap().exists());
    }
}
