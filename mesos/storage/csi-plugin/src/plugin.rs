//! Plugin startup and shutdown, and the state shared by its services.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::Node;
use libprocess::sync::Mutex;
use libprocess_grpc::{Server, ServerError, Status};
use mesos_api::csi::v1::Topology;
use mesos_csi::service::{ControllerServer, IdentityServer, NodeServer};
use tracing::info;

use crate::catalog::Catalog;
use crate::damage::Damage;
use crate::options::Options;
use crate::store::{LoadError, Store, failed};

/// A handle to a running plugin. Dropping it does not stop the plugin.
pub struct LocalPlugin {
    server: Server,
    local: Local,
}

impl std::fmt::Debug for LocalPlugin {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("LocalPlugin").field("server", &self.server).finish_non_exhaustive()
    }
}

/// An error from starting the plugin.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// The root directory could not be locked or read.
    #[error("failed to load volumes from '{}'", root.display())]
    Root {
        /// The root directory.
        root: PathBuf,
        /// The cause of the failure.
        source: LoadError,
    },
    /// The server could not listen on the socket.
    #[error(transparent)]
    Serve(#[from] ServerError),
}

/// The implementation of all three CSI services.
#[derive(Clone)]
pub(crate) struct Local {
    pub(crate) options: Arc<Options>,
    node: Node,
    store: Store,
    /// The lock serializes calls, so that no call observes a partly created volume.
    catalog: Mutex<Catalog>,
    /// The lock on the root directory, held as long as any service is running.
    lock: Arc<File>,
}

impl LocalPlugin {
    /// Starts serving CSI on a Unix socket.
    ///
    /// # Errors
    ///
    /// Fails if [`Options::root`] cannot be read or is in use by another plugin, or if the socket cannot be
    /// bound.
    pub async fn start(node: &Node, options: Options, socket: &Path) -> Result<Self, StartError> {
        let store = Store::new(options.root.clone(), options.freeze_timeout);
        let to_error = |source| StartError::Root { root: options.root.clone(), source };
        let read = node.run_blocking({
            let store = store.clone();
            move || {
                let (lock, catalog) = (store.lock()?, store.load()?);
                catalog.volumes.values().for_each(crate::copy::thaw);
                Ok((Arc::new(lock), catalog))
            }
        });
        let (lock, catalog) =
            read.await.map_err(|error| to_error(LoadError::Interrupted(error)))?.map_err(to_error)?;
        info!(
            root = %options.root.display(), volumes = catalog.volumes.len(), snapshots = catalog.snapshots.len(),
            "serving volumes"
        );
        let (options, catalog) = (Arc::new(options), Mutex::new(catalog));
        let local = Local { options, node: node.clone(), store, catalog, lock };
        let server = Server::builder()
            .add_service(IdentityServer::new(local.clone()))
            .add_service(ControllerServer::new(local.clone()))
            .add_service(NodeServer::new(local.clone()))
            .bind_unix(socket, node)
            .await?;
        Ok(Self { server, local })
    }

    /// Returns the volumes and snapshots that are set aside because their records cannot be read.
    pub fn damaged(&self) -> impl Future<Output = Vec<Damage>> + Send + use<> {
        let local = self.local.clone();
        async move {
            let damaged = local.work(|_, catalog, _| Ok(catalog.damaged.values().cloned().collect()));
            damaged.await.unwrap_or_default()
        }
    }

    /// Stops the plugin after the calls in flight have finished. Volumes are left unchanged and stay mounted.
    pub async fn stop(self) {
        self.server.shutdown().await;
        // If unlocking fails, the lock is released when the process exits.
        let _ = self.local.lock.unlock();
    }
}

impl Local {
    /// Runs `work` on a blocking thread with the catalog locked. Once started, it runs to completion even if
    /// the call is canceled.
    pub(crate) async fn work<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self, &mut Catalog, &Store) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let shutting_down = |_| Status::unavailable("the plugin is shutting down");
        let mut catalog = self.catalog.lock().await.map_err(shutting_down)?;
        let local = self.clone();
        let done = self.node.run_blocking(move || {
            local.store.reload_damaged(&mut catalog);
            work(&local, &mut catalog, &local.store)
        });
        done.await.map_err(shutting_down)?
    }

    /// Returns the topology from which volumes are accessible: this node.
    pub(crate) fn topology(&self) -> Topology {
        let segments = [(format!("{}/node", crate::NAME), self.options.node_id.clone())];
        Topology { segments: BTreeMap::from(segments) }
    }

    /// Returns the number of bytes not yet allocated to volumes or snapshots.
    pub(crate) fn available(&self, catalog: &Catalog) -> Result<i64, Status> {
        Ok(self.size()?.saturating_sub(catalog.used()).max(0))
    }

    /// Returns the maximum size of a new volume or snapshot. Most volumes use less than their capacity, so
    /// without a configured limit the disk is overcommitted and each may be as large as the file system.
    pub(crate) fn max_volume_size(&self, catalog: &Catalog) -> Result<i64, Status> {
        match self.options.capacity {
            Some(_) => self.available(catalog),
            None => self.size(),
        }
    }

    fn size(&self) -> Result<i64, Status> {
        let size = match self.options.capacity {
            Some(capacity) => capacity,
            None => {
                let root = &self.options.root;
                let size = nix::sys::statvfs::statvfs(root)
                    .map_err(|error| failed("get the size of the file system at", root, &error))?;
                size.blocks().saturating_mul(size.fragment_size())
            }
        };
        Ok(i64::try_from(size).unwrap_or(i64::MAX))
    }
}
