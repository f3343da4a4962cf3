//! The agent's side of volume ownership and usage.

use std::io;
use std::path::Path;
use std::sync::Arc;

use libprocess::{Future, Node};
use mesos_api::ext::v1::volumes_claimed_message::Denial;
use mesos_api::ext::v1::{StorageError, VolumeClaim, VolumeOwner};
use mesos_csi::Frozen;

use crate::Damage;
use crate::services::StartError;

/// The services that an agent gives its storage providers and external volumes.
pub trait StorageHost: Send + Sync + 'static {
    /// Replaces all claims of an owner. Completes with the denied ones once the leading master has stored the
    /// others, or with `None` if that master does not support claims. A later call for the same owner supersedes
    /// this one.
    fn claim(&self, owner: VolumeOwner) -> Future<Option<Vec<Denial>>>;

    /// Returns descriptions of the tasks and executors that use a provider's volume or are about to.
    fn users(&self, volume_id: &str) -> Future<Vec<String>>;

    /// Freezes the containers that use a provider's volume, for a snapshot. By default nothing is frozen.
    fn freeze(&self, _volume_id: &str) -> Future<Frozen> {
        Future::ready(Frozen::nothing())
    }
}

/// The file that holds the ID of an owner.
const OWNER: &str = "owner";

/// The backend name of a storage system that no other agent can reach.
pub(crate) const LOCAL_BACKEND: &str = "local";

/// The reason for withholding a volume under a master that does not support claims.
pub(crate) const NO_CLAIMS: &str = "of unknown ownership, because the master does not support volume claims \
    (upgrade it, or set MESOS_CSI_BACKEND=local if no other agent can reach this storage)";

/// One owner's connection to the master.
#[derive(Clone)]
pub(crate) struct Claimant {
    /// `None` if the volumes need no claims.
    host: Option<Arc<dyn StorageHost>>,
    owner: VolumeOwner,
}

impl Claimant {
    /// Creates a claimant whose ID is stored in `directory`.
    pub(crate) async fn open(
        node: &Node,
        directory: &Path,
        name: &str,
        backend: &str,
        host: Option<Arc<dyn StorageHost>>,
    ) -> Result<Self, StartError> {
        let (path, directory) = (directory.join(OWNER), directory.to_owned());
        let id = node.run_blocking(move || owner_id(&directory)).await?.map_err(StartError::OwnerId)?;
        let host = host.filter(|_| backend != LOCAL_BACKEND);
        if host.is_some() && (id.is_empty() || !id.bytes().all(|byte| byte.is_ascii_graphic())) {
            let remedy = "remove it to claim the volumes as a new owner; their data is kept";
            return Err(Damage::new(&path, &io::Error::other("it holds no ID"), remedy).into());
        }
        let owner = VolumeOwner {
            id,
            backend: backend.to_owned(),
            name: Some(name.to_owned()),
            ..VolumeOwner::default()
        };
        Ok(Self { host, owner })
    }

    /// See [`StorageHost::claim`].
    pub(crate) async fn claim(&self, claims: Vec<VolumeClaim>, creating: bool) -> Option<Vec<Denial>> {
        let Some(host) = &self.host else { return Some(Vec::new()) };
        match host.claim(VolumeOwner { claims, creating: Some(creating), ..self.owner.clone() }).await {
            Ok(denials) => denials,
            // The agent is shutting down, which also stops the caller.
            Err(_) => std::future::pending().await,
        }
    }
}

fn owner_id(directory: &Path) -> io::Result<String> {
    let path = directory.join(OWNER);
    if let Some(id) = stout::fs::read_if_exists(&path)? {
        return Ok(String::from_utf8_lossy(&id).trim().to_owned());
    }
    let id = uuid::Uuid::new_v4().to_string();
    stout::fs::create_dir_durable(directory)?;
    stout::fs::write_atomic(&path, id.as_bytes()).map(|()| id)
}

/// Returns an error for the storage API, dated now.
pub(crate) fn storage_error(node: &Node, message: String) -> StorageError {
    StorageError { message, at_secs: Some(node.now().as_secs_f64()) }
}
