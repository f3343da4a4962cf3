//! The directory of one volume or snapshot, and the files that show whether it exists.
//!
//! Only a tombstone allows the data to be deleted. A creation writes the record as a tombstone and renames it when
//! the data is complete; a deletion begins with the reverse. A rename within the directory needs no free space. A
//! copy of the record replaces one that is damaged or missing. All functions block.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use serde::Serialize;
use serde::de::DeserializeOwned;
use tracing::{info, warn};

const RECORD: &str = "record.json";
const COPY: &str = "record.copy.json";
const TOMBSTONE: &str = "tombstone";

/// The size limit for a record, in bytes.
const RECORD_MAX: u64 = 1 << 20;

pub(crate) struct Item(pub(crate) PathBuf);

/// What a directory holds.
pub(crate) enum Found<T> {
    Intact(T),
    /// The record is unusable, and this is its copy.
    Copy(T),
    /// Neither the record, for this reason, nor its copy can be read.
    Damaged(io::Error),
    Nothing,
}

impl Item {
    pub(crate) fn record(&self) -> PathBuf {
        self.0.join(RECORD)
    }

    /// Reads the record, and completes an interrupted deletion or undoes an interrupted creation.
    pub(crate) fn load<T: DeserializeOwned>(&self) -> Found<T> {
        let error = match read(&self.record()) {
            Ok((record, text)) => {
                // A restored record revokes a tombstone. It usually does not exist.
                let _ = fs::remove_file(self.0.join(TOMBSTONE));
                if !fs::read(self.0.join(COPY)).is_ok_and(|copy| copy == text.as_bytes()) {
                    self.write_copy(text.as_bytes());
                }
                return Found::Intact(record);
            }
            Err(error) => error,
        };
        let path = self.0.display();
        if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) {
            if self.0.join(TOMBSTONE).exists() {
                info!(%path, "removing a volume or snapshot whose creation or deletion was interrupted");
                self.discard();
                return Found::Nothing;
            }
            if !self.0.is_dir() {
                return Found::Nothing;
            }
            if !self.0.join(COPY).exists() && !self.has_generated_name() {
                // Other programs, such as the agent and Docker, also use a directory named `volumes`.
                warn!(%path, "ignoring entry that was not created by this plugin");
                return Found::Nothing;
            }
            // This succeeds only if the directory is empty, as it is just before a tombstone is written.
            if fs::remove_dir(&self.0).is_ok() {
                return Found::Nothing;
            }
        }
        match read(&self.0.join(COPY)) {
            Ok((record, _)) => {
                warn!(%path, %error, "restoring a record from its copy");
                Found::Copy(record)
            }
            Err(_) => Found::Damaged(error),
        }
    }

    fn has_generated_name(&self) -> bool {
        let name = self.0.file_name().and_then(|name| name.to_str());
        name.is_some_and(|name| uuid::Uuid::try_parse(name).is_ok())
    }

    /// Creates the directory. The item does not exist until it is [committed](Self::commit).
    pub(crate) fn begin(&self, record: &impl Serialize) -> io::Result<()> {
        stout::fs::create_dir_durable(&self.0)?;
        stout::fs::append(self.0.join(TOMBSTONE), &serde_json::to_vec_pretty(record)?)
    }

    pub(crate) fn commit(&self) -> io::Result<()> {
        fs::rename(self.0.join(TOMBSTONE), self.record())?;
        stout::fs::sync_dir(&self.0)?;
        self.write_copy(&fs::read(self.record())?);
        Ok(())
    }

    /// Replaces the record.
    pub(crate) fn save(&self, record: &impl Serialize) -> io::Result<()> {
        let text = serde_json::to_vec_pretty(record)?;
        write(&self.record(), &text)?;
        self.write_copy(&text);
        Ok(())
    }

    fn write_copy(&self, text: &[u8]) {
        let path = self.0.join(COPY);
        if let Err(error) = write(&path, text) {
            warn!(%error, "failed to copy a record");
            // An outdated copy would be worse than none.
            let _ = fs::remove_file(path);
        }
    }

    /// Deletes the item. Once the tombstone is there, a later start removes what this call could not.
    pub(crate) fn remove(&self) -> io::Result<()> {
        if !self.0.try_exists()? {
            return Ok(());
        }
        let tombstone = self.0.join(TOMBSTONE);
        match fs::rename(self.record(), &tombstone) {
            Err(error) if error.kind() == ErrorKind::NotFound => drop(File::create(&tombstone)?),
            renamed => renamed?,
        }
        stout::fs::sync_dir(&self.0)?;
        for entry in fs::read_dir(&self.0)? {
            let entry = entry?;
            if entry.file_type()?.is_dir() {
                stout::fs::remove_dir(entry.path())?;
            } else if entry.path() != tombstone {
                stout::fs::remove_file(entry.path())?;
            }
        }
        stout::fs::remove_dir(&self.0)
    }

    /// Like [`remove`](Self::remove), but only logs a failure.
    pub(crate) fn discard(&self) {
        // Without a free inode, a directory may have been created but not its tombstone.
        if let Err(error) = fs::remove_dir(&self.0).or_else(|_| self.remove()) {
            warn!(path = %self.0.display(), %error, "failed to remove the data of a volume or snapshot");
        }
    }
}

fn read<T: DeserializeOwned>(path: &Path) -> io::Result<(T, String)> {
    let text = stout::fs::read_text(path, RECORD_MAX)?;
    let invalid = |error| io::Error::new(ErrorKind::InvalidData, format!("{}: {error}", path.display()));
    Ok((serde_json::from_str(&text).map_err(invalid)?, text))
}

/// Replaces a file. On a full disk, a record that does not grow is overwritten in place, so that a volume can be
/// unpublished and deleted. A crash can then tear the record or its copy, but not both.
fn write(path: &Path, text: &[u8]) -> io::Result<()> {
    match stout::fs::write_atomic(path, text) {
        Err(error) if matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded) => {
            overwrite(path, text).map_err(|_| error)
        }
        written => written,
    }
}

/// Overwrites a JSON file without changing its length.
fn overwrite(path: &Path, text: &[u8]) -> io::Result<()> {
    let mut file = File::options().write(true).open(path)?;
    let length = file.metadata()?.len().min(RECORD_MAX) as usize;
    let padding = length.checked_sub(text.len()).ok_or(ErrorKind::StorageFull)?;
    file.write_all(&[text, &vec![b' '; padding]].concat())?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn record_is_overwritten_in_place_only_if_it_does_not_grow() {
        let directory = tempfile::tempdir().unwrap();
        let item = Item(directory.path().to_owned());
        item.save(&"published").unwrap();
        overwrite(&item.record(), b"\"idle\"").unwrap();
        overwrite(&item.record(), b"\"published twice\"").unwrap_err();
        assert_eq!(read::<String>(&item.record()).unwrap().0, "idle");
    }

    #[test]
    fn creation_is_undone_unless_it_was_committed() {
        let directory = tempfile::tempdir().unwrap();
        for is_committed in [false, true] {
            let item = Item(directory.path().join("a"));
            item.begin(&"record").unwrap();
            fs::write(item.0.join("image"), "rows").unwrap();
            if is_committed {
                item.commit().unwrap();
            }
            assert_eq!(matches!(item.load::<String>(), Found::Intact(_)), is_committed);
            assert_eq!(item.0.exists(), is_committed);
        }
    }
}
