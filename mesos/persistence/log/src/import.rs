//! Import of the LevelDB directory of an Apache Mesos replica.

mod leveldb;
#[cfg(test)]
mod tests;

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::disk::{Directory, Disk};
use mesos_api::internal::log as proto;
use mesos_api::internal::log::record;
use mesos_api::protobuf;
use mesos_paxos::{Action, Change, Metadata, Status};
use stout::error::chain;
use tempfile::TempDir;
use tracing::info;

use crate::os;
use crate::storage::{Mark, Storage, StorageError};

/// Directory that the LevelDB files are moved to after the import, so that the stale data is not used again.
const KEPT: &str = "leveldb";
/// Working directory for building the new store.
const WORK: &str = "import";
/// Name of the new store until the old files have been moved. It takes effect once [`CURRENT`] is gone, so a
/// crash never leaves both a LevelDB and segments. If both exist, Mesos has run since the import.
const IMPORTED: &str = "imported";
/// The file without which the other files do not form a LevelDB.
const CURRENT: &str = "CURRENT";
/// Number of records written per batch.
const CHUNK: usize = 256;

/// Converts the LevelDB in `directory`, if any, to a store. A crash at any point leaves one of the two
/// intact.
pub(crate) fn import_leveldb(directory: &Path) -> Result<(), StorageError> {
    if has_leveldb(directory)? {
        must_be_unused(directory)?;
        let work = directory.join(WORK);
        if work.exists() {
            fs::remove_dir_all(&work).map_err(|error| failed(directory, error))?;
        }
        let records = convert(directory, &work).map_err(|reason| failed(directory, reason))?;
        commit(directory).map_err(|error| failed(directory, error))?;
        info!(directory = %directory.display(), records, "imported the Mesos LevelDB log");
    }
    if directory.join(IMPORTED).is_file() {
        Mark::remove(&Directory::new(directory))?;
        move_into_place(directory).map_err(|error| failed(directory, error))?;
    }
    Ok(())
}

/// Builds the store that [`import_leveldb`] would create, in a temporary directory.
pub(crate) fn preview(directory: &Path) -> Result<Option<TempDir>, StorageError> {
    let (leveldb, imported) = (has_leveldb(directory)?, directory.join(IMPORTED));
    if !leveldb && !imported.is_file() {
        return Ok(None);
    }
    // Other users must not be able to read the registry.
    let work = os::private_directory();
    let work = work.map_err(|error| failed(directory, error))?;
    if leveldb {
        convert(directory, work.path()).map_err(|reason| failed(directory, reason))?;
    } else {
        fs::copy(imported, work.path().join(Storage::first_name()))
            .map_err(|error| failed(directory, error))?;
    }
    Ok(Some(work))
}

/// Checks that the LevelDB database in a directory, if there is one, is neither corrupt nor open in C++ LevelDB.
///
/// # Errors
///
/// Returns a description of the problem.
pub fn check_leveldb(directory: &Path) -> Result<(), String> {
    let exists =
        must_be_unused(directory).and_then(|()| has_leveldb(directory)).map_err(|error| chain(&error))?;
    if exists { leveldb::read(&Directory::new(directory)).map(drop) } else { Ok(()) }
}

fn failed(directory: &Path, reason: impl ToString) -> StorageError {
    StorageError::Import { directory: directory.display().to_string(), reason: reason.to_string() }
}

/// Returns whether the replica in `directory` is stored in a LevelDB.
fn has_leveldb(directory: &Path) -> Result<bool, StorageError> {
    let disk = Directory::new(directory);
    let names = disk.list("").map_err(StorageError::disk("list", "."))?;
    let has = |prefix| names.iter().any(|name| name.starts_with(prefix));
    match (directory.join(CURRENT).is_file(), Storage::exists(&disk)?) {
        (true, true) => Err(failed(
            directory,
            "the directory also contains segments, so Mesos has run here since the import. Move the \
             '*.segment' files away to keep the data that Mesos wrote, or move 'CURRENT' away to discard \
             it",
        )),
        (false, false) if has("MANIFEST-") && !has(IMPORTED) => {
            Err(failed(directory, leveldb::corrupt(CURRENT, "it is missing")))
        }
        (leveldb, _) => Ok(leveldb),
    }
}

/// Fails if a Mesos process is using the directory.
pub(crate) fn must_be_unused(directory: &Path) -> Result<(), StorageError> {
    if is_in_use(directory).map_err(|error| failed(directory, error))? {
        return Err(StorageError::InUse { directory: directory.display().to_string() });
    }
    Ok(())
}

/// Returns whether a Mesos process has the LevelDB open.
fn is_in_use(directory: &Path) -> io::Result<bool> {
    let file = match File::open(directory.join("LOCK")) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
        file => file?,
    };
    os::is_locked(&file)
}

/// Returns the LevelDB files in `directory`.
fn files(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    let paths = entries.into_iter().map(|entry| entry.path()).filter(|path| path.is_file());
    Ok(paths.filter(|path| belongs(path)).collect())
}

fn belongs(path: &Path) -> bool {
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    let extension = path.extension().and_then(|extension| extension.to_str()).unwrap_or_default();
    matches!(name, CURRENT | "LOCK" | "LOG" | "LOG.old")
        || name.starts_with("MANIFEST-")
        || matches!(extension, "ldb" | "sst" | "log")
}

/// Builds a store in `work` and returns the number of records.
fn convert(directory: &Path, work: &Path) -> Result<usize, String> {
    let entries = leveldb::read(&Directory::new(directory))?;
    fs::create_dir_all(work).map_err(|error| error.to_string())?;
    let mut storage = Storage::open_single(Arc::new(Directory::new(work))).map_err(|error| chain(&error))?;
    let (mut count, mut changes) = (0, Vec::new());
    for (key, value) in entries.into_pairs() {
        let key = String::from_utf8_lossy(&key).into_owned();
        push(&value, &mut changes).map_err(|reason| format!("failed to read record '{key}': {reason}"))?;
        count += 1;
        if changes.len() >= CHUNK {
            storage.store(&changes).map_err(|error| chain(&error))?;
            changes.clear();
        }
    }
    if count == 0 {
        // The LevelDB exists but is empty.
        changes.push(Change::Metadata(Metadata::default()));
    }
    storage.store(&changes).and_then(|()| storage.sync()).map_err(|error| chain(&error))?;
    Ok(count)
}

/// Converts a record to changes. The first record holds the replica's metadata, and each later one holds a
/// position, in order.
fn push(value: &[u8], changes: &mut Vec<Change>) -> Result<(), String> {
    let record: proto::Record = protobuf::decode(value).map_err(|error| protobuf::describe(&error))?;
    match record.r#type() {
        record::Type::Promise => {
            let promise = record.promise.ok_or("'promise' is missing")?;
            changes.push(Change::Metadata(Metadata { status: Status::Voting, promised: promise.proposal }));
        }
        record::Type::Metadata => {
            changes.push(Change::Metadata(record.metadata.ok_or("'metadata' is missing")?.into()));
        }
        record::Type::Action => {
            let action = Action::try_from(record.action.ok_or("'action' is missing")?);
            let action = action.map_err(|error| error.to_string())?;
            let truncated = action.truncates();
            changes.push(Change::Action(action));
            changes.extend(truncated.map(|to| Change::Truncated { to }));
        }
    }
    Ok(())
}

/// Switches from the LevelDB to the new store.
fn commit(directory: &Path) -> io::Result<()> {
    let disk = Directory::new(directory);
    disk.rename(&format!("{WORK}/{}", Storage::first_name()), IMPORTED)?;
    fs::remove_dir_all(directory.join(WORK))?;
    // Do not mix these files with those kept from an earlier import.
    let mut names = (1..u32::MAX).map(|number| directory.join(format!("{KEPT}.{number}")));
    if directory.join(KEPT).exists()
        && let Some(free) = names.find(|name| !name.exists())
    {
        fs::rename(directory.join(KEPT), free)?;
    }
    disk.sync_dir("")?;
    disk.rename(CURRENT, &format!("{KEPT}/{CURRENT}"))?;
    disk.sync_dir("")
}

/// Moves the old files aside and the new store into place.
fn move_into_place(directory: &Path) -> io::Result<()> {
    let disk = Directory::new(directory);
    for file in files(directory)? {
        fs::rename(&file, directory.join(KEPT).join(file.file_name().unwrap_or_default()))?;
    }
    disk.sync_dir(KEPT)?;
    disk.rename(IMPORTED, &Storage::first_name())?;
    disk.sync_dir("")
}
