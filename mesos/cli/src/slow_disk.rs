//! Names a stalled disk while a command starts, when no agent runs yet that could report it.

use std::path::Path;
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::time::Duration;

use crate::output::note;

const PATIENCE: Duration = Duration::from_secs(10);

/// Prints a note if it is not dropped in time.
pub(crate) struct Watch {
    _alive: Sender<()>,
}

impl Watch {
    pub(crate) fn of(directory: &Path) -> Self {
        let text = format!("waiting for the disk of {}, which may have stalled", directory.display());
        Self::start(PATIENCE, move || note(&text))
    }

    fn start(patience: Duration, notify: impl FnOnce() + Send + 'static) -> Self {
        let (alive, dropped) = mpsc::channel();
        // The work does not depend on the note.
        let _ = std::thread::Builder::new().spawn(move || {
            if dropped.recv_timeout(patience) == Err(RecvTimeoutError::Timeout) {
                notify();
            }
        });
        Self { _alive: alive }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_watch_that_outlasts_its_patience_notifies() {
        let (notify, notified) = mpsc::channel();
        let _late = Watch::start(Duration::ZERO, move || notify.send(()).unwrap());
        assert_eq!(notified.recv(), Ok(()));

        let (notify, notified) = mpsc::channel();
        drop(Watch::start(Duration::from_hours(1), move || notify.send(()).unwrap()));
        assert!(notified.recv().is_err());
    }
}
