//! The space that a daemon keeps reserved in its work directory, so that it starts and stops tasks on a full disk.

use std::io::ErrorKind;
use std::path::Path;
use std::time::Duration;

use libprocess::Node;
use mesos_auth::Role;
pub use stout::fs::reserve::Reserve;
use tracing::{info, warn};

const REFILL_INTERVAL: Duration = Duration::from_secs(1);

/// Opens a daemon's reserve, which its writes below `work_dir` then draw on. Daemons can share a work directory.
#[must_use]
pub fn open(work_dir: &Path, role: Role) -> Reserve {
    let name = if role == Role::Framework { "jobs" } else { role.name() };
    Reserve::open(work_dir, &work_dir.join("reserve").join(name))
}

/// Keeps a reserve open and filled for as long as the node runs, and logs when the daemon lives on it.
pub fn keep(node: &Node, reserve: Reserve) {
    let own = node.clone();
    node.run_io(async move {
        let (mut was_in_use, mut last_error) = (false, None);
        loop {
            let refilling = reserve.clone();
            let Ok(refilled) = own.run_blocking(move || refilling.refill()).await else { return };
            let (directory, is_in_use) = (reserve.covered().display(), reserve.is_in_use());
            match &refilled {
                Err(error) if error.kind() == ErrorKind::Unsupported => return,
                // The daemon may not have created its work directory yet.
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                Err(error) if last_error != Some(error.kind()) => {
                    warn!(%directory, %error, "failed to reserve space for a full disk");
                }
                _ => {}
            }
            match (was_in_use, is_in_use) {
                (false, true) => {
                    warn!(%directory, "the disk is full, so this daemon lives on its reserved space")
                }
                (true, false) => info!(%directory, "the disk has room again"),
                _ => {}
            }
            was_in_use = is_in_use;
            last_error = refilled.err().map(|error| error.kind());
            if own.clock().sleep(REFILL_INTERVAL).await.is_err() {
                return;
            }
        }
    });
}
