//! The on-disk journal of a storage provider. Each record is prefixed with its length and checksum, and an
//! append takes one fsync.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use mesos_api::ext::v1::StorageProviderExtension;
use mesos_api::protobuf::{DecodeError, decode, encode};
use mesos_api::resource_provider::ResourceProviderState;
use mesos_api::v1::ResourceProviderId;
use mesos_storage::provider::{Stored, Write};
use tracing::warn;

use super::RunError;
use crate::Damage;
use crate::files::ReadError;

const JOURNAL: &str = "resource_provider.journal";

/// The legacy state file, which contains a single unframed record.
const SNAPSHOT: &str = "resource_provider.state";

/// A provider's state directory. The `latest` link points to the directory of the current provider ID, which
/// contains the journal.
#[derive(Debug, Clone)]
pub(super) struct StateDirectory {
    root: PathBuf,
    /// A directory outside that of the agent ID, with a hard link to the journal. An agent with a new ID
    /// inherits its volumes from there.
    shared: PathBuf,
}

/// The position of the next record. A failed write is retried at the same offset.
#[derive(Debug)]
pub(super) struct Tail {
    file: Arc<File>,
    offset: u64,
}

/// An error from reading the records of a journal.
#[derive(Debug, thiserror::Error)]
enum JournalError {
    #[error("{JOURNAL} is corrupt at byte {0}")]
    Corrupt(usize),
    #[error("the file is missing")]
    Missing,
    #[error(transparent)]
    Read(#[from] io::Error),
    #[error(transparent)]
    Decode(#[from] DecodeError),
    #[error(transparent)]
    Replay(#[from] mesos_resources::ResourceError),
}

impl StateDirectory {
    pub(super) fn new(root: PathBuf, shared: &Path) -> Self {
        Self { root, shared: shared.to_owned() }
    }

    /// Reads the provider's ID and recovers its state. Without an ID, the state is that of the provider under
    /// the previous agent ID, if there was one.
    pub(super) fn read(&self) -> Result<(Option<ResourceProviderId>, Stored), RunError> {
        let id = latest_id(&self.root)?;
        let directory = id.as_ref().map_or_else(|| self.shared.clone(), |id| self.root.join(&id.value));
        let stored = match replay(&directory) {
            Err(JournalError::Missing) if id.is_none() => Ok(Stored::default()),
            // An empty state would offer the volumes to everybody. The other link may still have the journal.
            Err(JournalError::Missing) => replay(&self.shared),
            stored => stored,
        };
        match stored {
            Ok(stored) => Ok((id, stored)),
            Err(JournalError::Read(error)) => Err(ReadError::new(&directory, error).into()),
            Err(cause) => {
                let remedy = format!(
                    "remove '{}' and '{}' to start as a new provider; the volumes then keep their data, but lose \
                     their names and reservations",
                    self.root.join("latest").display(),
                    self.shared.join(JOURNAL).display()
                );
                Err(Damage::new(&directory.join(JOURNAL), &cause, remedy).into())
            }
        }
    }

    /// Discards the provider's ID and state by removing the links to its journal, which is kept for inspection.
    pub(super) fn forget(&self) -> io::Result<()> {
        stout::fs::remove_file(self.shared.join(JOURNAL))?;
        stout::fs::remove_file(self.root.join("latest"))
    }

    pub(super) fn write(&self, tail: Option<&Tail>, write: &Write) -> io::Result<Tail> {
        match write {
            // Concatenated protobuf messages decode as one, and a reader ignores the fields that it does not know.
            Write::Snapshot(id, record, extension) => {
                self.begin(id, &frame(&[encode(record), encode(extension)].concat()))
            }
            Write::Append(record) => {
                let Tail { file, offset } = tail.ok_or_else(|| {
                    io::Error::other("cannot append to the journal before a snapshot is written")
                })?;
                let bytes = frame(&encode(record));
                crate::os::write_at(file, &bytes, *offset)?;
                file.sync_data()?;
                Ok(Tail { file: Arc::clone(file), offset: offset + bytes.len() as u64 })
            }
        }
    }

    fn begin(&self, id: &ResourceProviderId, bytes: &[u8]) -> io::Result<Tail> {
        let directory = self.root.join(&id.value);
        stout::fs::create_dir_durable(&directory)?;
        stout::fs::write_atomic(directory.join(JOURNAL), bytes)?;
        stout::fs::remove_file(directory.join(SNAPSHOT))?;
        let latest = self.root.join("latest");
        if !mesos_os::read_alias(&latest).is_ok_and(|there| there == Path::new(&id.value)) {
            stout::fs::reserve::retry(&latest, 0, || mesos_os::set_alias(Path::new(&id.value), &latest))?;
            stout::fs::sync_dir(&self.root)?;
        }
        self.link(&directory.join(JOURNAL))?;
        let file = File::options().write(true).open(directory.join(JOURNAL))?;
        Ok(Tail { file: Arc::new(file), offset: bytes.len() as u64 })
    }

    fn link(&self, journal: &Path) -> io::Result<()> {
        let (new, link) = (self.shared.join("journal.new"), self.shared.join(JOURNAL));
        stout::fs::remove_file(&new)?;
        match fs::hard_link(journal, &new) {
            Ok(()) => fs::rename(&new, &link)?,
            Err(error) => {
                warn!(%error, link = %link.display(), "failed to link the journal; reservations will not survive a change of the agent ID");
                stout::fs::remove_file(&link)?;
            }
        }
        stout::fs::sync_dir(&self.shared)
    }
}

/// Returns the provider ID that the `latest` link in a state directory points to.
pub(super) fn latest_id(root: &Path) -> Result<Option<ResourceProviderId>, ReadError> {
    let latest = root.join("latest");
    match mesos_os::read_alias(&latest) {
        Ok(target) => Ok(target.file_name().map(|name| name.to_string_lossy().as_ref().into())),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(ReadError::new(&latest, error)),
    }
}

/// Returns the inverted CRC-32, so that zeros left by a crash do not pass as an empty record.
fn checksum(record: &[u8]) -> [u8; 4] {
    (!crc32fast::hash(record)).to_le_bytes()
}

fn frame(record: &[u8]) -> Vec<u8> {
    [&(record.len() as u64).to_le_bytes()[..], &checksum(record), record].concat()
}

/// Splits off the first record and returns it with the remaining bytes, or `None` if it is incomplete or
/// corrupt.
fn unframe(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk()?;
    let (sum, rest) = rest.split_first_chunk()?;
    let length = usize::try_from(u64::from_le_bytes(*length)).ok()?;
    rest.split_at_checked(length).filter(|(record, _)| checksum(record) == *sum)
}

fn replay(directory: &Path) -> Result<Stored, JournalError> {
    let (records, extension) = records(directory)?;
    Ok(Stored::replay(records, extension)?)
}

fn records(directory: &Path) -> Result<(Vec<ResourceProviderState>, StorageProviderExtension), JournalError> {
    let read = |name| stout::fs::read_if_exists(directory.join(name));
    let Some(journal) = read(JOURNAL)? else {
        let record = decode(&read(SNAPSHOT)?.ok_or(JournalError::Missing)?)?;
        return Ok((vec![record], StorageProviderExtension::default()));
    };
    let (mut records, mut rest) = (Vec::new(), journal.as_slice());
    while let Some((record, after)) = unframe(rest) {
        records.push(decode(record)?);
        rest = after;
    }
    // A crash can truncate only the last appended record, whose effects have not been released. Any other
    // invalid record is corruption.
    if records.is_empty() || (1..rest.len()).any(|at| unframe(&rest[at..]).is_some()) {
        return Err(JournalError::Corrupt(journal.len() - rest.len()));
    }
    Ok((records, decode(unframe(&journal).unwrap_or_default().0)?))
}

#[cfg(test)]
mod tests {
    use mesos_resources::Resources;

    use super::*;

    fn record() -> ResourceProviderState {
        let resources: Resources = "disk:5".parse().unwrap();
        ResourceProviderState { resources: resources.to_protos(), operations: Vec::new() }
    }

    #[test]
    fn state_is_found_by_the_latest_id() {
        let directory = tempfile::tempdir().unwrap();
        let state = StateDirectory::new(directory.path().join("type/name"), directory.path());
        assert_eq!(state.read().unwrap().0, None);
        for id in ["first", "second"] {
            state.write(None, &Write::Snapshot(id.into(), record(), Default::default())).unwrap();
            let (found, stored) = state.read().unwrap();
            assert_eq!((found, stored.total().disk()), (Some(id.into()), Some(5.0)));
        }
    }

    #[test]
    fn missing_journal_is_never_an_empty_state() {
        let directory = tempfile::tempdir().unwrap();
        let state = StateDirectory::new(directory.path().join("type/name"), directory.path());
        state.write(None, &Write::Snapshot("id".into(), record(), Default::default())).unwrap();
        let journal = directory.path().join("type/name/id").join(JOURNAL);
        fs::remove_file(&journal).unwrap();
        assert_eq!(state.read().unwrap().1.total().disk(), Some(5.0));
        fs::remove_file(directory.path().join(JOURNAL)).unwrap();
        assert!(matches!(state.read(), Err(RunError::Damaged(damage)) if damage.path() == journal));
        fs::write(&journal, "").unwrap();
        assert!(matches!(state.read(), Err(RunError::Damaged(_))));
    }

    #[test]
    fn truncated_last_record_is_ignored_and_earlier_corruption_is_reported() {
        let directory = tempfile::tempdir().unwrap();
        let (one, path) = (frame(&encode(&record())), directory.path());
        fs::write(path.join(SNAPSHOT), encode(&record())).unwrap();
        assert_eq!(records(path).unwrap().0, [record()]);
        let count = |bytes: &[u8]| {
            stout::fs::remove_file(path.join(JOURNAL)).unwrap();
            fs::write(path.join(JOURNAL), bytes).unwrap();
            records(path).map(|(records, _)| records.len())
        };
        assert_eq!(count(&[one.repeat(2), vec![0; 64]].concat()).unwrap(), 2);
        for at in 0..one.len() {
            let mut three = one.repeat(3);
            assert_eq!(count(&three[..2 * one.len() + at]).unwrap(), 2);
            three[one.len() + at] ^= 1;
            assert!(matches!(count(&three), Err(JournalError::Corrupt(_))));
        }
    }
}
