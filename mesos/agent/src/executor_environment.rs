//! The variables that point executors to files on the agent's host.

use std::path::{Path, PathBuf};

use mesos_api::v1::{Volume, container_info, volume};
use mesos_containerizer_api::ContainerConfig;

use crate::AgentFlags;

const LIBRARY_VARIABLES: [&str; 2] = ["MESOS_NATIVE_JAVA_LIBRARY", "MESOS_NATIVE_LIBRARY"];

/// The files that the agent provides to executors.
#[derive(Debug)]
pub(crate) struct HostFiles {
    /// The socket of the executor API.
    pub(crate) socket: Option<PathBuf>,
    /// Whether the socket's directory holds nothing else, so that containers may mount it.
    has_socket_directory: bool,
    /// Whether the socket also serves the calls for nested containers.
    serves_containers: bool,
    /// `libmesos.so`, if it is installed.
    library: Option<PathBuf>,
}

impl AgentFlags {
    /// Returns whether the executors' socket also serves the calls for nested containers.
    pub(crate) fn serves_containers_on_socket(&self) -> bool {
        self.access.is_secure() || self.bridge_network.is_some()
    }
}

impl HostFiles {
    pub(crate) fn find(flags: &AgentFlags) -> Self {
        let socket = flags
            .domain_socket_location
            .clone()
            .unwrap_or_else(|| flags.runtime_dir.join("sockets/agent.sock"));
        let configured = LIBRARY_VARIABLES.into_iter().filter_map(std::env::var_os).map(PathBuf::from);
        let program = std::env::current_exe().unwrap_or_default();
        let installed = ["libmesos.so", "../lib/libmesos.so"].map(|name| program.with_file_name(name));
        Self {
            // The agent's address may be out of reach from a private network.
            socket: (flags.http_executor_domain_sockets || flags.bridge_network.is_some())
                .then(|| std::path::absolute(&socket).unwrap_or(socket)),
            has_socket_directory: flags.domain_socket_location.is_none(),
            serves_containers: flags.serves_containers_on_socket(),
            library: configured.chain(installed).find_map(|path| mesos_os::canonicalize(&path).ok()),
        }
    }

    /// Sets the variables for the files that an executor can see.
    pub(crate) fn add_to(&self, config: &mut ContainerConfig) {
        let text = |path: &Path| path.to_string_lossy().into_owned();
        let with_image = config.container.as_mut().filter(|it| {
            it.r#type() == container_info::Type::Docker
                || it.mesos.as_ref().is_some_and(|it| it.image.is_some())
        });
        if let (Some(library), None) = (&self.library, &with_image) {
            for name in LIBRARY_VARIABLES {
                config.environment.entry(name.to_owned()).or_insert_with(|| text(library));
            }
        }
        let Some(socket) = &self.socket else { return };
        if let Some(container) = with_image.filter(|_| !config.image_is_for_task) {
            // A mount of the socket itself would not survive a restart of the agent.
            let Some(directory) = socket.parent().filter(|_| self.has_socket_directory) else { return };
            container.volumes.push(Volume {
                mode: volume::Mode::Ro.into(),
                container_path: text(directory),
                host_path: Some(text(directory)),
                ..Volume::default()
            });
        }
        config.environment.insert("MESOS_DOMAIN_SOCKET".to_owned(), text(socket));
        if self.serves_containers {
            config.environment.insert("MESOS_AGENT_API_SOCKET".to_owned(), text(socket));
        }
    }
}
