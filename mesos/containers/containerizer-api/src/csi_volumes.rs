//! The interface between the `volume/csi` isolator and the agent's CSI volume manager.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

use libprocess::Future;
use mesos_api::v1::volume::source::CsiVolume;

/// Publishes CSI volumes on this host and counts the containers that use each one.
pub trait CsiVolumes: Send + Sync + 'static {
    /// Publishes the volume on this host for a container and returns its path (a directory, a symlink to one,
    /// or a device file).
    ///
    /// If the container is destroyed first, the future is discarded and [`release`](Self::release) is called
    /// without waiting for it.
    fn publish(
        &self,
        container: &str,
        volume: &CsiVolume,
        read_only: bool,
    ) -> Future<Result<PathBuf, String>>;

    /// Ends a container's use of a volume. Idempotent, and succeeds for unknown containers and volumes.
    /// Returns once the release is on disk, and the manager then unpublishes the volume in the background.
    fn release(&self, container: &str, plugin: &str, volume_id: &str) -> Future<Result<(), String>>;
}

/// A shared [`CsiVolumes`]. Two handles are equal if they refer to the same manager.
#[derive(Clone)]
pub struct CsiVolumesHandle(pub Arc<dyn CsiVolumes>);

impl fmt::Debug for CsiVolumesHandle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("CsiVolumesHandle").finish_non_exhaustive()
    }
}

impl PartialEq for CsiVolumesHandle {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}
