//! `--local_volumes`: the built-in CSI plugin, run inside the agent.

use std::error::Error;
use std::fs::{self, File};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use libprocess::Node;
use mesos_csi_plugin::{Damage, LocalPlugin, Options, PublishBy};
use mesos_resource_provider::{DiskProfiles, LocalProviders, storage};
use serde_json::json;
use stout::fs::reserve;

use crate::flags::{AgentFlags, message};
use crate::health::Finding;

/// The name of the provider, its plugin and its profile.
const NAME: &str = "local";

/// The longest Unix socket path that all systems support.
const SOCKET_PATH_MAX: usize = 100;

/// The running plugin.
pub(crate) struct LocalVolumes {
    plugin: LocalPlugin,
    /// The socket's directory. A path that is too long for a socket is reached through this descriptor.
    _sockets: File,
}

impl LocalVolumes {
    /// Starts the plugin with its volumes in `--local_volumes_dir`, and adds its provider.
    pub(crate) async fn start(
        node: &Node,
        work_dir: &Path,
        flags: &AgentFlags,
        providers: &LocalProviders,
    ) -> Result<Self, Box<dyn Error + Send + Sync>> {
        let root = work_dir.join(&flags.local_volumes_dir);
        // Links need no privileges, and leave nothing mounted when a temporary cluster ends.
        let options = Options { publish_by: PublishBy::Link, ..Options::new(root.clone(), NAME) };
        let (usual, fallback) =
            (work_dir.join("csi/.endpoints").join(NAME), flags.runtime_dir.join("local_volumes"));
        let prepare = move || {
            stout::fs::create_dir_durable(&root)?;
            prepare_socket(&usual, &fallback)
        };
        let (sockets, socket) = node.run_blocking(prepare).await??;
        let plugin = LocalPlugin::start(node, options, &socket).await?;

        let variables = json!([
            { "name": "CSI_ENDPOINT", "value": format!("unix://{}", socket.display()) },
            { "name": "MESOS_CSI_BACKEND", "value": "local" },
        ]);
        let command = json!({ "environment": { "variables": variables } });
        let containers = json!([{ "services": ["CONTROLLER_SERVICE", "NODE_SERVICE"], "command": command }]);
        let info = json!({ "type": "org.apache.mesos.csi.built_in", "name": NAME, "containers": containers });
        let info = message(&json!({ "type": storage::TYPE, "name": NAME, "storage": { "plugin": info } }))?;
        let capability = json!({ "mount": {}, "access_mode": { "mode": "SINGLE_NODE_WRITER" } });
        let profiles = json!({ "profile_matrix": { NAME: { "volume_capabilities": capability } } });
        let profiles = DiskProfiles::fixed(&profiles.to_string())?;
        providers.add_built_in(info, profiles).await?;
        Ok(Self { plugin, _sockets: sockets })
    }

    /// Returns the volumes and snapshots whose records cannot be read.
    pub(crate) fn damaged(&self) -> impl Future<Output = Vec<Finding>> + Send + use<> {
        let damaged = self.plugin.damaged();
        let finding =
            |it: Damage| Finding { subject: it.directory.display().to_string(), message: it.message };
        async move { damaged.await.into_iter().map(finding).collect() }
    }

    pub(crate) async fn stop(self) {
        self.plugin.stop().await;
    }
}

/// Creates a directory for the socket, and returns it with the path to bind. A socket cannot be made from a spare of the
/// reserve, and space that is freed for it goes to whatever fills the disk, so on a full disk it is in `fallback`.
fn prepare_socket(usual: &Path, fallback: &Path) -> io::Result<(File, PathBuf)> {
    let has_room = |directory: &Path| tempfile::tempfile_in(directory).map(drop);
    let sockets = match stout::fs::create_dir_durable(usual).and_then(|()| has_room(usual)) {
        Err(error) if reserve::is_full(&error) => {
            stout::fs::create_dir_durable(fallback)?;
            // The runtime directory may be on the same disk.
            reserve::retry(fallback, 0, || has_room(fallback)).map(|()| fallback)?
        }
        created => created.map(|()| usual)?,
    };
    // Restrict access to the plugin to the agent's user.
    fs::set_permissions(sockets, fs::Permissions::from_mode(0o700))?;
    let (directory, socket) = (File::open(sockets)?, sockets.join("csi.sock"));
    if socket.as_os_str().len() <= SOCKET_PATH_MAX {
        return Ok((directory, socket));
    }
    let socket = PathBuf::from(format!("/proc/self/fd/{}/csi.sock", directory.as_raw_fd()));
    Ok((directory, socket))
}
