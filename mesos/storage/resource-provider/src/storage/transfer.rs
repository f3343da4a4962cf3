//! Access to the contents of a volume while it is being created, for imports and exports.
//!
//! A transfer is part of the job that creates the volume. The volume is thus never offered with half of its data, and
//! the journal finds it again after a crash.

use std::fmt;
use std::path::PathBuf;

use futures::FutureExt;
use futures::future::BoxFuture;
use libprocess::Failure;
use mesos_api::v1::Uuid;

/// The start of the UUID of a call with a transfer. The UUID is journaled, so a restarted provider knows that the
/// volume is incomplete.
const UUID_PREFIX: &[u8; 8] = b"transfer";

/// Work on the directory of a new volume.
pub struct Transfer {
    pub(super) work: Box<dyn FnOnce(PathBuf) -> BoxFuture<'static, Result<(), Failure>> + Send>,
    pub(super) keeps_volume: bool,
}

impl Transfer {
    /// Fills the volume. If that fails, the volume is deleted.
    pub fn import<F>(work: impl FnOnce(PathBuf) -> F + Send + 'static) -> Self
    where
        F: Future<Output = Result<(), Failure>> + Send + 'static,
    {
        Self { work: Box::new(|path| work(path).boxed()), keeps_volume: true }
    }

    /// Reads the volume, which is then deleted.
    pub fn export<F>(work: impl FnOnce(PathBuf) -> F + Send + 'static) -> Self
    where
        F: Future<Output = Result<(), Failure>> + Send + 'static,
    {
        Self { keeps_volume: false, ..Self::import(work) }
    }
}

impl fmt::Debug for Transfer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Transfer").field("keeps_volume", &self.keeps_volume).finish_non_exhaustive()
    }
}

/// Returns the UUID for a new call.
pub(super) fn new_uuid(has_transfer: bool) -> Uuid {
    let mut bytes = uuid::Uuid::new_v4().into_bytes();
    if has_transfer {
        bytes[..UUID_PREFIX.len()].copy_from_slice(UUID_PREFIX);
    }
    Uuid::from(bytes)
}

/// Returns whether the call with this UUID was made with a transfer.
pub(super) fn has_transfer(uuid: &Uuid) -> bool {
    uuid.value.starts_with(UUID_PREFIX)
}
