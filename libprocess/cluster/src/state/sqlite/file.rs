//! Creates the file of a database, and locks it against other nodes.

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::Instant;

use parking_lot::Mutex;

use crate::state::sql::{RELEASE_POLL, RELEASE_WAIT, describe_exclusion};
use crate::state::{Sharing, StateError};

/// Creates the file unless it exists, and returns its canonical path. SQLite gives its other files the same mode.
pub(super) fn create(path: &Path) -> Result<PathBuf, StateError> {
    // Closing a file releases all POSIX locks of the process on it. So an existing file is never opened here, and no
    // other thread may hand a new one to SQLite before it is closed.
    static CREATING: Mutex<()> = Mutex::new(());
    let _creating = CREATING.lock();
    match private().create_new(true).open(path) {
        Ok(file) => drop(file),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let message = format!("cannot create {}: its directory does not exist", path.display());
            return Err(StateError::Rejected(message));
        }
        Err(_) if path.is_file() => {}
        Err(_) if path.exists() => {
            return Err(StateError::Rejected(format!("{} is not a regular file", path.display())));
        }
        Err(error) => return Err(classify("create", path, &error)),
    }
    path.canonicalize().map_err(|error| classify("resolve", path, &error))
}

/// A lock on `PATH-lock`, which the system releases when the process ends. The file is never removed, because two
/// processes could then lock different files of that name.
pub(super) struct Lock(File);

impl Lock {
    pub(super) fn acquire(database: &Path, sharing: Sharing) -> Result<Self, StateError> {
        let mut path = database.to_owned();
        path.as_mut_os_string().push("-lock");
        let file = private().create(true).open(&path).map_err(|error| classify("open", &path, &error))?;
        let deadline = Instant::now() + RELEASE_WAIT;
        loop {
            let attempt = match sharing {
                Sharing::Alone => file.try_lock(),
                Sharing::Members => file.try_lock_shared(),
            };
            match attempt {
                Ok(()) => return Ok(Self(file)),
                Err(TryLockError::WouldBlock) if Instant::now() < deadline => {
                    std::thread::sleep(RELEASE_POLL)
                }
                Err(TryLockError::WouldBlock) => {
                    return Err(StateError::Rejected(describe_exclusion(database.display(), sharing)));
                }
                Err(TryLockError::Error(error)) => return Err(classify("lock", &path, &error)),
            }
        }
    }

    pub(super) fn release(&self) {
        // If this fails, closing the file releases the lock.
        let _ = self.0.unlock();
    }
}

fn private() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.read(true).write(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
}

fn classify(verb: &str, path: &Path, error: &io::Error) -> StateError {
    let message = format!("cannot {verb} {}: {error}", path.display());
    match error.kind() {
        ErrorKind::AlreadyExists
        | ErrorKind::InvalidFilename
        | ErrorKind::InvalidInput
        | ErrorKind::IsADirectory
        | ErrorKind::NotADirectory
        | ErrorKind::PermissionDenied
        | ErrorKind::Unsupported => StateError::Rejected(message),
        _ => StateError::Unavailable(message),
    }
}
