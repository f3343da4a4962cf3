//! Whether a daemon is closed, and the file that records it.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use mesos_auth::Role;
use serde::{Deserialize, Serialize};

const FILE: &str = "access";
const FILE_BYTES_MAX: u64 = 64;

/// Whom a daemon admits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Stage {
    /// Only the clients that it knows.
    Closed,
    /// Everyone, because its state is from an open cluster and the operator has not decided yet.
    Inherited,
    /// Everyone, because of `--profile=open`.
    Open,
}

/// Where a daemon keeps its state.
#[derive(Clone, Debug)]
pub struct Storage {
    /// The value of `--work_dir`.
    pub work_dir: PathBuf,
    /// The name of a directory there that every release of this daemon writes to.
    pub state: &'static str,
}

impl Storage {
    /// Returns the recorded stage. Without a record, existing state is open and new state is closed, and that is recorded.
    ///
    /// A command that creates a daemon's state calls this first, so that the daemon does not take it for inherited.
    ///
    /// # Errors
    ///
    /// Fails if the record is damaged, or cannot be read or written.
    pub fn settle(&self, role: Role) -> io::Result<Stage> {
        let directory = super::directory(&self.work_dir, role);
        let path = directory.join(FILE);
        match stout::fs::read_text(&path, FILE_BYTES_MAX) {
            Ok(text) => Stage::parse(&text).ok_or_else(|| {
                io::Error::other(format!("{} is damaged: write 'closed' or 'open' into it", path.display()))
            }),
            Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
            Err(_) if self.has_state() => {
                // An upgrade must not fail on a full disk. Until the record exists, the state implies it.
                let _ = Stage::Inherited.store(&directory);
                Ok(Stage::Inherited)
            }
            Err(_) => Stage::Closed.store(&directory).map(|()| Stage::Closed),
        }
    }

    /// An empty directory, such as the mount point of a new disk, is no state.
    fn has_state(&self) -> bool {
        let entries = std::fs::read_dir(self.work_dir.join(self.state));
        entries.is_ok_and(|entries| entries.flatten().any(|entry| entry.file_name() != "lost+found"))
    }
}

impl Stage {
    fn parse(text: &str) -> Option<Self> {
        match text.trim().to_ascii_lowercase().as_str() {
            "closed" => Some(Self::Closed),
            "open" => Some(Self::Inherited),
            _ => None,
        }
    }

    /// Records the stage in a daemon's [directory](super::directory).
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written.
    pub fn store(self, directory: &Path) -> io::Result<()> {
        let (path, text) = (directory.join(FILE), if self == Self::Closed { "closed\n" } else { "open\n" });
        // A daemon under the secure profile calls this at every start, also on a full disk.
        if stout::fs::read_text(&path, FILE_BYTES_MAX).is_ok_and(|stored| stored == text) {
            return Ok(());
        }
        super::create_directory(directory)?;
        stout::fs::write_atomic(path, text.as_bytes())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_start_decides_and_later_state_changes_nothing() {
        let directory = tempfile::tempdir().unwrap();
        let storage = |state| Storage { work_dir: directory.path().to_owned(), state };
        std::fs::create_dir_all(directory.path().join("meta/slaves")).unwrap();
        std::fs::create_dir_all(directory.path().join("jobs_log/lost+found")).unwrap();
        assert_eq!(storage("jobs_log").settle(Role::Framework).unwrap(), Stage::Closed);
        assert_eq!(storage("meta").settle(Role::Agent).unwrap(), Stage::Inherited);
        assert_eq!(storage("log").settle(Role::Master).unwrap(), Stage::Closed);

        std::fs::rename(directory.path().join("meta"), directory.path().join("log")).unwrap();
        assert_eq!(storage("meta").settle(Role::Agent).unwrap(), Stage::Inherited);
        assert_eq!(storage("log").settle(Role::Master).unwrap(), Stage::Closed);
    }

    #[test]
    fn damaged_record_opens_nothing() {
        let directory = tempfile::tempdir().unwrap();
        let storage = Storage { work_dir: directory.path().to_owned(), state: "security" };
        storage.settle(Role::Agent).unwrap();
        let path = directory.path().join("security/agent/access");
        std::fs::write(&path, "").unwrap();
        assert!(storage.settle(Role::Agent).unwrap_err().to_string().contains("is damaged"));
        std::fs::write(&path, "\u{feff}Closed\r\n").unwrap();
        assert_eq!(storage.settle(Role::Agent).unwrap(), Stage::Closed);
    }
}
