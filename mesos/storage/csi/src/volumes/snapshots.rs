//! Snapshots of volumes.

use std::collections::BTreeMap;
use std::fmt;
use std::pin::Pin;
use std::time::Duration;

use libprocess::Failure;
use mesos_api::csi::v1::{CreateSnapshotRequest, DeleteSnapshotRequest, Snapshot};
use stout::Backoff;
use tracing::warn;

use super::provisioning::require;
use super::{Volumes, VolumesError, ignore_not_found};

/// The delays between checks of a snapshot that the storage system is still processing.
const SNAPSHOT_POLL: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_mins(1));

/// The users of a volume while they are frozen. Dropping it thaws them.
pub struct Frozen(Pin<Box<dyn Future<Output = Result<(), Failure>> + Send>>);

impl Frozen {
    /// Wraps the future that thaws the users. It must fail if they have not stayed frozen until then.
    pub fn new(thaw: impl Future<Output = Result<(), Failure>> + Send + 'static) -> Self {
        Self(Box::pin(thaw))
    }

    /// Returns the value for a volume that has nothing to freeze.
    #[must_use]
    pub fn nothing() -> Self {
        Self::new(async { Ok(()) })
    }
}

impl fmt::Debug for Frozen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Frozen").finish_non_exhaustive()
    }
}

impl Volumes {
    /// Takes a snapshot of a volume and waits until it is ready to use. The call is idempotent: the same name
    /// always yields the same snapshot.
    ///
    /// # Errors
    ///
    /// Fails if the plugin cannot take snapshots or reports an error. An unfinished snapshot is then deleted.
    pub async fn create_snapshot(&self, id: &str, name: &str) -> Result<Snapshot, VolumesError> {
        self.create_frozen_snapshot(id, name, async { Ok(Frozen::nothing()) }).await
    }

    /// Like [`create_snapshot`](Self::create_snapshot), but runs `freeze` first, and thaws once the plugin has cut
    /// the snapshot. The volume is not published in between.
    ///
    /// # Errors
    ///
    /// Also fails, without leaving a snapshot, if the freeze fails or ends early.
    pub async fn create_frozen_snapshot(
        &self,
        id: &str,
        name: &str,
        freeze: impl Future<Output = Result<Frozen, Failure>>,
    ) -> Result<Snapshot, VolumesError> {
        require(self.features().snapshots, "CREATE_DELETE_SNAPSHOT")?;
        let request = |secrets| CreateSnapshotRequest {
            source_volume_id: id.to_owned(),
            name: name.to_owned(),
            secrets,
            parameters: BTreeMap::new(),
        };
        // Only one call at a time may be in flight for a volume.
        let slot = self.lock(id).await?;
        let Frozen(thaw) = freeze.await.map_err(VolumesError::Freeze)?;
        let cut = self.call_until_known(request).await.map(|response| response.snapshot.unwrap_or_default());
        let thawed = thaw.await;
        drop(slot);
        if let Err(cause) = thawed {
            if let Ok(snapshot) = &cut {
                self.discard_snapshot(snapshot).await;
            }
            return Err(VolumesError::Freeze(cause));
        }
        let (mut snapshot, mut backoff) = (cut?, SNAPSHOT_POLL);
        while !snapshot.ready_to_use {
            self.sleep(backoff.advance()).await?;
            match self.call_until_known(request).await {
                Ok(response) => snapshot = response.snapshot.unwrap_or_default(),
                Err(error) => {
                    self.discard_snapshot(&snapshot).await;
                    return Err(error);
                }
            }
        }
        Ok(snapshot)
    }

    async fn discard_snapshot(&self, snapshot: &Snapshot) {
        if let Err(error) = self.delete_snapshot(&snapshot.snapshot_id).await {
            warn!(snapshot = snapshot.snapshot_id, %error, "failed to delete an unusable snapshot");
        }
    }

    /// Deletes the snapshot with this ID, if it exists. The call is retried until the plugin responds.
    ///
    /// # Errors
    ///
    /// Fails if the plugin has no snapshots or reports an error.
    pub async fn delete_snapshot(&self, id: &str) -> Result<(), VolumesError> {
        require(self.features().snapshots, "CREATE_DELETE_SNAPSHOT")?;
        let request = |secrets| DeleteSnapshotRequest { snapshot_id: id.to_owned(), secrets };
        ignore_not_found(self.call_until_known(request).await)
    }
}
