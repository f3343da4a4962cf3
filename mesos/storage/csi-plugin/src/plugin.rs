//! Starting and ending the plugin.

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
use crate::options::Options;
use crate::store::Store;

/// A plugin that serves. Dropping the handle does not end it.
#[derive(Debug)]
pub struct LocalPlugin {
    server: Server,
    lock: Arc<File>,
}

/// Why the plugin does not start.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// What is kept cannot be read.
    #[error("cannot take up the volumes in {}: {reason}", root.display())]
    Root {
        /// Where they are kept.
        root: PathBuf,
        /// What is wrong.
        reason: String,
    },
    /// The socket.
    #[error(transparent)]
    Serve(#[from] ServerError),
}

/// What answers: all three services are this.
#[derive(Clone)]
pub(crate) struct Local {
    pub(crate) options: Arc<Options>,
    node: Node,
    store: Store,
    /// One call at a time works with volumes: nobody sees one that is half made.
    catalog: Mutex<Catalog>,
    /// Held for as long as anything answers.
    _lock: Arc<File>,
}

impl LocalPlugin {
    /// Serves CSI at a unix socket.
    ///
    /// # Errors
    ///
    /// When what is kept in [`Options::root`] cannot be read, another plugin serves it, or nobody can listen at the socket.
    pub async fn start(node: &Node, options: Options, socket: &Path) -> Result<Self, StartError> {
        let store = Store::new(options.root.clone());
        let wrong = |reason: String| StartError::Root { root: options.root.clone(), reason };
        let read = node.run_blocking({
            let store = store.clone();
            move || Ok((Arc::new(store.lock()?), store.load()?))
        });
        let (lock, catalog) = read.await.map_err(|error| wrong(error.to_string()))?.map_err(wrong)?;
        info!(
            root = %options.root.display(), volumes = catalog.volumes.len(), snapshots = catalog.snapshots.len(),
            "serving volumes"
        );
        let (options, catalog) = (Arc::new(options), Mutex::new(catalog));
        let local = Local { options, node: node.clone(), store, catalog, _lock: Arc::clone(&lock) };
        let server = Server::builder()
            .add_service(IdentityServer::new(local.clone()))
            .add_service(ControllerServer::new(local.clone()))
            .add_service(NodeServer::new(local))
            .bind_unix(socket, node)
            .await?;
        Ok(Self { server, lock })
    }

    /// Ends it after the calls that are under way. Volumes stay as they are, mounted ones as well.
    pub async fn stop(self) {
        self.server.shutdown().await;
        // If that fails, the lock goes with the process.
        let _ = self.lock.unlock();
    }
}

impl Local {
    /// Does something with volumes, on a thread where it may take its time. Once begun it comes to its end, also when
    /// the caller has gone.
    pub(crate) async fn work<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self, &mut Catalog, &Store) -> Result<T, Status> + Send + 'static,
    ) -> Result<T, Status> {
        let ending = |_| Status::unavailable("the plugin is ending");
        let mut catalog = self.catalog.lock().await.map_err(ending)?;
        let local = self.clone();
        let done = self.node.run_blocking(move || work(&local, &mut catalog, &local.store));
        done.await.map_err(ending)?
    }

    /// Where volumes can be reached: on this machine.
    pub(crate) fn topology(&self) -> Topology {
        let segments = [(format!("{}/node", crate::NAME), self.options.node_id.clone())];
        Topology { segments: BTreeMap::from(segments) }
    }

    /// How many bytes nobody has been promised yet.
    pub(crate) fn room(&self, catalog: &Catalog) -> Result<i64, Status> {
        Ok(self.size()?.saturating_sub(catalog.used()).max(0))
    }

    /// How large a new volume or snapshot may be. Most use less than they are promised: as long as nobody says how much
    /// there is for all, each may have as much as there is.
    pub(crate) fn largest(&self, catalog: &Catalog) -> Result<i64, Status> {
        match self.options.capacity {
            Some(_) => self.room(catalog),
            None => self.size(),
        }
    }

    fn size(&self) -> Result<i64, Status> {
        let size = match self.options.capacity {
            Some(capacity) => capacity,
            None => {
                let root = &self.options.root;
                let size = nix::sys::statvfs::statvfs(root).map_err(|error| {
                    let text = format!("cannot see how large the disk of {} is: {error}", root.display());
                    Status::internal(text)
                })?;
                size.blocks().saturating_mul(size.fragment_size())
            }
        };
        Ok(i64::try_from(size).unwrap_or(i64::MAX))
    }
}
