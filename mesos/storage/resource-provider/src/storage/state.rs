//! What a storage provider has on disk: records, each behind its length and its checksum. Adding one takes one fsync.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{FileExt, symlink};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use mesos_api::protobuf::{decode, encode};
use mesos_api::resource_provider::ResourceProviderState;
use mesos_api::v1::ResourceProviderId;
use mesos_storage::provider::{Stored, Write};

const JOURNAL: &str = "resource_provider.journal";

/// What earlier versions have left: one bare record.
const SNAPSHOT: &str = "resource_provider.state";

/// Where a provider keeps what it has: `latest` leads to the directory of its id, and there is the journal.
#[derive(Debug, Clone)]
pub(super) struct StateDirectory {
    root: PathBuf,
}

/// Where the next record goes. A write that has failed is repeated at the same place.
#[derive(Debug)]
pub(super) struct Tail {
    file: Arc<File>,
    offset: u64,
}

impl StateDirectory {
    pub(super) fn new(root: PathBuf) -> Self {
        Self { root }
    }

    /// Who the provider was, and what it had.
    pub(super) fn read(&self) -> Result<(Option<ResourceProviderId>, Stored), String> {
        let latest = self.root.join("latest");
        let id = match fs::read_link(&latest) {
            Ok(target) => target.file_name().map(|name| name.to_string_lossy().into_owned()),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(format!("cannot read {}: {error}", latest.display())),
        };
        let Some(value) = id else { return Ok((None, Stored::default())) };
        let directory = self.root.join(&value);
        let stored = records(&directory).and_then(Stored::replay);
        let stored = stored.map_err(|error| format!("{}: {error}", directory.display()))?;
        Ok((Some(ResourceProviderId { value }), stored))
    }

    /// The provider is nobody again, and has nothing. The journal of its id stays, for who wants to look into it.
    pub(super) fn forget(&self) -> io::Result<()> {
        stout::fs::remove_file(self.root.join("latest"))
    }

    pub(super) fn write(&self, tail: Option<&Tail>, write: &Write) -> io::Result<Tail> {
        match write {
            Write::All(id, record) => self.begin(id, &frame(record)),
            Write::More(record) => {
                let Tail { file, offset } =
                    tail.ok_or_else(|| io::Error::other("the journal is not begun"))?;
                let bytes = frame(record);
                file.write_all_at(&bytes, *offset)?;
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
        if !fs::read_link(&latest).is_ok_and(|there| there == Path::new(&id.value)) {
            let new = self.root.join("latest.new");
            stout::fs::remove_file(&new)?;
            symlink(&id.value, &new)?;
            fs::rename(&new, &latest)?;
            stout::fs::sync_dir(&self.root)?;
        }
        let file = File::options().write(true).open(directory.join(JOURNAL))?;
        Ok(Tail { file: Arc::new(file), offset: bytes.len() as u64 })
    }
}

/// That of nothing is not zero: a crash may leave zeros.
fn checksum(record: &[u8]) -> [u8; 4] {
    (!crc32fast::hash(record)).to_le_bytes()
}

fn frame(record: &ResourceProviderState) -> Vec<u8> {
    let record = encode(record);
    [&(record.len() as u64).to_le_bytes()[..], &checksum(&record), &record].concat()
}

/// The record that these bytes begin with, if it is whole, and what follows it.
fn unframe(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk()?;
    let (sum, rest) = rest.split_first_chunk()?;
    let length = usize::try_from(u64::from_le_bytes(*length)).ok()?;
    rest.split_at_checked(length).filter(|(record, _)| checksum(record) == *sum)
}

fn records(directory: &Path) -> Result<Vec<ResourceProviderState>, String> {
    let read = |name| stout::fs::read_if_exists(directory.join(name)).map_err(|error| error.to_string());
    let decode = |bytes: &[u8]| decode::<ResourceProviderState>(bytes).map_err(|error| error.to_string());
    let Some(journal) = read(JOURNAL)? else {
        return read(SNAPSHOT)?.iter().map(|bytes| decode(bytes)).collect();
    };
    let (mut records, mut rest) = (Vec::new(), journal.as_slice());
    while let Some((record, after)) = unframe(rest) {
        records.push(decode(record)?);
        rest = after;
    }
    // A crash can cut off the last record that was added, of which nobody has heard then, and no other.
    if records.is_empty() || (1..rest.len()).any(|at| unframe(&rest[at..]).is_some()) {
        return Err(format!("{JOURNAL} is damaged at byte {}", journal.len() - rest.len()));
    }
    Ok(records)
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
        let state = StateDirectory::new(directory.path().join("type/name"));
        assert_eq!(state.read().unwrap().0, None);
        for id in ["first", "second"] {
            state.write(None, &Write::All(id.into(), record())).unwrap();
            let (found, stored) = state.read().unwrap();
            assert_eq!((found, stored.total().disk()), (Some(id.into()), Some(5.0)));
        }
    }

    #[test]
    fn a_last_record_that_is_cut_off_is_passed_over_and_damage_before_it_is_told() {
        let directory = tempfile::tempdir().unwrap();
        let (one, path) = (frame(&record()), directory.path());
        fs::write(path.join(SNAPSHOT), encode(&record())).unwrap();
        assert_eq!(records(path), Ok(vec![record()]));
        let count = |bytes: &[u8]| {
            stout::fs::remove_file(path.join(JOURNAL)).unwrap();
            fs::write(path.join(JOURNAL), bytes).unwrap();
            records(path).map(|records| records.len())
        };
        assert_eq!(count(&[one.repeat(2), vec![0; 64]].concat()), Ok(2));
        for at in 0..one.len() {
            let mut three = one.repeat(3);
            assert_eq!(count(&three[..2 * one.len() + at]), Ok(2));
            three[one.len() + at] ^= 1;
            assert!(count(&three).unwrap_err().contains("damaged"));
        }
    }
}
