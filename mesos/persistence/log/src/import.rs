//! Taking over the directory of a replica of Mesos, which keeps it in a LevelDB.

mod check;
#[cfg(test)]
mod tests;

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::disk::{Directory, Disk};
use mesos_api::internal::log as proto;
use mesos_api::internal::log::record;
use mesos_api::protobuf;
use mesos_paxos::{Action, Change, Metadata, Status};
use nix::fcntl::{FcntlArg, fcntl};
use nix::libc;
use rusty_leveldb::{DB, LdbIterator};
use tempfile::TempDir;
use tracing::info;

use crate::storage::{Mark, Storage, StorageError};

/// Where the files of the LevelDB are kept once they were taken over, so that nobody goes on with what is outdated.
const KEPT: &str = "leveldb";
/// Where they are read, and the new store is made.
const WORK: &str = "import";
/// The new store, until the old files are out of the way. It counts from when [`CURRENT`] is gone. So no crash leaves a
/// LevelDB beside segments: where there are both, Mesos has run again.
const IMPORTED: &str = "imported";
/// Without this file the others are no LevelDB.
const CURRENT: &str = "CURRENT";
/// So many records are written at a time.
const CHUNK: usize = 256;

/// Makes a store of the LevelDB in a directory, if there is one. A crash at any time leaves one of the two whole.
pub(crate) fn take_over(directory: &Path) -> Result<(), StorageError> {
    if has_leveldb(directory)? {
        must_be_unused(directory)?;
        let work = directory.join(WORK);
        if work.exists() {
            fs::remove_dir_all(&work).map_err(|error| failed(directory, error))?;
        }
        let records = convert(directory, &work).map_err(|reason| failed(directory, reason))?;
        commit(directory).map_err(|error| failed(directory, error))?;
        info!(directory = %directory.display(), records, "made a store of the LevelDB of Mesos");
    }
    if directory.join(IMPORTED).is_file() {
        Mark::remove(&Directory::new(directory))?;
        put_away(directory).map_err(|error| failed(directory, error))?;
    }
    Ok(())
}

/// The store that [`take_over`] would make, in a directory of its own.
pub(crate) fn preview(directory: &Path) -> Result<Option<TempDir>, StorageError> {
    let (leveldb, imported) = (has_leveldb(directory)?, directory.join(IMPORTED));
    if !leveldb && !imported.is_file() {
        return Ok(None);
    }
    // Others have no business with the registry.
    let work = tempfile::Builder::new().permissions(fs::Permissions::from_mode(0o700)).tempdir();
    let work = work.map_err(|error| failed(directory, error))?;
    if leveldb {
        convert(directory, work.path()).map_err(|reason| failed(directory, reason))?;
    } else {
        fs::copy(imported, work.path().join(Storage::first_name()))
            .map_err(|error| failed(directory, error))?;
    }
    Ok(Some(work))
}

fn failed(directory: &Path, reason: impl ToString) -> StorageError {
    StorageError::Import { directory: directory.display().to_string(), reason: reason.to_string() }
}

/// Whether the replica of a directory is in a LevelDB.
fn has_leveldb(directory: &Path) -> Result<bool, StorageError> {
    let disk = Directory::new(directory);
    let names = disk.list("").map_err(StorageError::disk("list", "."))?;
    let has = |prefix| names.iter().any(|name| name.starts_with(prefix));
    match (directory.join(CURRENT).is_file(), Storage::exists(&disk)?) {
        (true, true) => Err(failed(
            directory,
            "there are segments, too: Mesos has run here since its log was taken over. Move the files '*.segment' \
             away to go on with what Mesos has written, or 'CURRENT' to go on without it",
        )),
        (false, false) if has("MANIFEST-") && !has(IMPORTED) => {
            Err(failed(directory, check::damaged(CURRENT, "it is missing")))
        }
        (leveldb, _) => Ok(leveldb),
    }
}

/// Refuses a directory in which Mesos runs.
pub(crate) fn must_be_unused(directory: &Path) -> Result<(), StorageError> {
    if is_in_use(directory).map_err(|error| failed(directory, error))? {
        return Err(StorageError::InUse { directory: directory.display().to_string() });
    }
    Ok(())
}

/// Whether a process of Mesos has the LevelDB open.
fn is_in_use(directory: &Path) -> io::Result<bool> {
    let file = match File::open(directory.join("LOCK")) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
        file => file?,
    };
    let mut lock = libc::flock {
        l_type: libc::F_WRLCK as libc::c_short,
        l_whence: libc::SEEK_SET as libc::c_short,
        l_start: 0,
        l_len: 0,
        l_pid: 0,
    };
    fcntl(&file, FcntlArg::F_GETLK(&mut lock))?;
    Ok(i32::from(lock.l_type) != libc::F_UNLCK)
}

/// The files of a LevelDB.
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

/// Makes a store in `work`; says of how many records.
fn convert(directory: &Path, work: &Path) -> Result<usize, String> {
    // To open a LevelDB changes it.
    let copy = Directory::new(work.join("copy"));
    for file in files(directory).map_err(|error| error.to_string())? {
        // Old versions have another name for their tables.
        let name = file.file_name().unwrap_or_default().to_string_lossy().replace(".sst", ".ldb");
        let copied = fs::read(&file).and_then(|contents| copy.write(&name, &contents));
        copied.map_err(|error| format!("failed to copy '{}': {error}", file.display()))?;
    }
    check::database(&copy)?;
    write(&work.join("copy"), Arc::new(Directory::new(work)))
}

/// Writes all that a LevelDB has into a store of one segment.
fn write(source: &Path, disk: Arc<dyn Disk>) -> Result<usize, String> {
    let options = rusty_leveldb::Options { create_if_missing: false, ..Default::default() };
    let mut database = DB::open(source, options).map_err(|error| error.to_string())?;
    let mut records = database.new_iter().map_err(|error| error.to_string())?;
    let mut storage = Storage::open_single(disk).map_err(|error| error.to_string())?;
    let (mut count, mut changes) = (0, Vec::new());
    while records.advance() {
        let Some((key, value)) = records.current() else { break };
        let key = String::from_utf8_lossy(&key).into_owned();
        push(&value, &mut changes)
            .map_err(|reason| format!("the record '{key}' cannot be read: {reason}"))?;
        count += 1;
        if changes.len() >= CHUNK {
            storage.store(&changes).map_err(|error| error.to_string())?;
            changes.clear();
        }
    }
    if count == 0 {
        // It was there, and had nothing.
        changes.push(Change::Metadata(Metadata::default()));
    }
    storage.store(&changes).and_then(|()| storage.sync()).map_err(|error| error.to_string())?;
    Ok(count)
}

/// What a record says. The first one is about the replica, all others about a position each, in their order.
fn push(value: &[u8], changes: &mut Vec<Change>) -> Result<(), String> {
    let record: proto::Record = protobuf::decode(value).map_err(|error| error.to_string())?;
    match record.r#type() {
        record::Type::Promise => {
            let promise = record.promise.ok_or("it has no promise")?;
            changes.push(Change::Metadata(Metadata { status: Status::Voting, promised: promise.proposal }));
        }
        record::Type::Metadata => {
            changes.push(Change::Metadata(record.metadata.ok_or("it has no metadata")?.into()));
        }
        record::Type::Action => {
            let action = Action::try_from(record.action.ok_or("it has no action")?);
            let action = action.map_err(|error| error.to_string())?;
            let truncated = action.truncates();
            changes.push(Change::Action(action));
            changes.extend(truncated.map(|to| Change::Truncated { to }));
        }
    }
    Ok(())
}

/// Has the new store count instead of the LevelDB.
fn commit(directory: &Path) -> io::Result<()> {
    let disk = Directory::new(directory);
    disk.rename(&format!("{WORK}/{}", Storage::first_name()), IMPORTED)?;
    fs::remove_dir_all(directory.join(WORK))?;
    // What is kept of an earlier time must not be mixed with this.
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

/// Moves the old files aside, and the new store into their place.
fn put_away(directory: &Path) -> io::Result<()> {
    let disk = Directory::new(directory);
    for file in files(directory)? {
        fs::rename(&file, directory.join(KEPT).join(file.file_name().unwrap_or_default()))?;
    }
    disk.sync_dir(KEPT)?;
    disk.rename(IMPORTED, &Storage::first_name())?;
    disk.sync_dir("")
}
