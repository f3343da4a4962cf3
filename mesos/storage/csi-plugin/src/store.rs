//! On-disk storage of volumes and snapshots.

use std::ffi::OsStr;
use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess_grpc::Status;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tracing::warn;
use uuid::Uuid;

use crate::catalog::Catalog;
use crate::copy::Original;
use crate::options::Backing;
use crate::record::{Snapshot, Volume};

/// The size limit for a record, in bytes.
const RECORD_MAX: u64 = 1 << 20;

/// The on-disk store, in which each volume and snapshot has a directory with a record. A directory without a
/// record was being created or deleted when the plugin exited, and is removed at the next start.
#[derive(Debug, Clone)]
pub(crate) struct Store {
    root: PathBuf,
    freeze_timeout: Duration,
}

/// An error from locking or reading the root directory.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    /// Another plugin holds the lock.
    #[error("the directory is in use by another plugin: stop that plugin or choose another directory")]
    InUse,
    /// This path could not be read or decoded.
    #[error("{}", .0.display())]
    Read(PathBuf, #[source] io::Error),
    /// The node shut down.
    #[error(transparent)]
    Interrupted(libprocess::FutureError),
}

/// The subdirectory of the root that an item is stored in.
#[derive(Debug, Clone, Copy)]
enum Kind {
    Volumes,
    Snapshots,
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Self::Volumes => "volumes",
            Self::Snapshots => "snapshots",
        }
    }
}

pub(crate) fn failed(what: &str, path: &Path, error: &dyn std::fmt::Display) -> Status {
    Status::internal(format!("failed to {what} '{}': {error}", path.display()))
}

impl Store {
    pub(crate) fn new(root: PathBuf, freeze_timeout: Duration) -> Self {
        Self { root, freeze_timeout }
    }

    fn directory(&self, kind: Kind, id: &str) -> PathBuf {
        self.root.join(kind.name()).join(id)
    }

    /// Returns the path of a volume's data directory or image.
    pub(crate) fn content(&self, volume: &Volume) -> PathBuf {
        self.directory(Kind::Volumes, &volume.id).join(name_of(volume.backing))
    }

    /// Locks the root directory. A second plugin would be unaware of this one's volumes, and would remove
    /// those that are being created.
    pub(crate) fn lock(&self) -> Result<File, LoadError> {
        let root = fs::create_dir_all(&self.root).and_then(|()| File::open(&self.root));
        let root = root.map_err(|error| LoadError::Read(self.root.clone(), error))?;
        match root.try_lock() {
            Err(TryLockError::WouldBlock) => Err(LoadError::InUse),
            // Not every file system supports locks.
            Ok(()) | Err(TryLockError::Error(_)) => Ok(root),
        }
    }

    /// Loads all volume and snapshot records.
    pub(crate) fn load(&self) -> Result<Catalog, LoadError> {
        let mut catalog = Catalog::default();
        for volume in self.read::<Volume>(Kind::Volumes)? {
            catalog.serial = catalog.serial.max(volume.serial);
            catalog.volumes.insert(volume.id.clone(), volume);
        }
        for snapshot in self.read::<Snapshot>(Kind::Snapshots)? {
            catalog.serial = catalog.serial.max(snapshot.serial);
            catalog.snapshots.insert(snapshot.id.clone(), snapshot);
        }
        Ok(catalog)
    }

    fn read<T: DeserializeOwned>(&self, kind: Kind) -> Result<Vec<T>, LoadError> {
        let directory = self.root.join(kind.name());
        let to_error = |path: &Path, error| LoadError::Read(path.to_owned(), error);
        fs::create_dir_all(&directory).map_err(|error| to_error(&directory, error))?;
        let mut records = Vec::new();
        for entry in fs::read_dir(&directory).map_err(|error| to_error(&directory, error))? {
            let path = entry.map_err(|error| to_error(&directory, error))?.path();
            let record = path.join("record.json");
            // An error from the existence check must not be mistaken for a missing record.
            if !record.try_exists().map_err(|error| to_error(&record, error))? {
                // Other programs, such as the agent and Docker, also use a directory named `volumes`.
                if path.file_name().and_then(OsStr::to_str).is_none_or(|name| Uuid::try_parse(name).is_err())
                {
                    warn!(path = %path.display(), "ignoring entry that was not created by this plugin");
                    continue;
                }
                warn!(path = %path.display(), "removing incomplete volume or snapshot that has no record");
                if let Err(error) = stout::fs::remove_dir(&path) {
                    warn!(path = %path.display(), %error, "failed to remove incomplete volume or snapshot");
                }
                continue;
            }
            let text = stout::fs::read_text(&record, RECORD_MAX).map_err(|error| to_error(&record, error))?;
            records.push(serde_json::from_str(&text).map_err(|error| to_error(&record, error.into()))?);
        }
        Ok(records)
    }

    /// Writes a volume's record.
    pub(crate) fn save(&self, volume: &Volume) -> Result<(), Status> {
        self.write(Kind::Volumes, &volume.id, volume)
    }

    fn write(&self, kind: Kind, id: &str, record: &impl Serialize) -> Result<(), Status> {
        let path = self.directory(kind, id).join("record.json");
        let text = serde_json::to_vec_pretty(record).map_err(|error| Status::internal(error.to_string()))?;
        stout::fs::write_atomic(&path, &text).map_err(|error| failed("write", &path, &error))
    }

    /// Creates a volume, either empty or as a copy of `source`.
    pub(crate) fn create_volume(&self, volume: &Volume, source: Option<Original>) -> Result<(), Status> {
        let path = self.content(volume);
        let made = self.fill(&path, volume.backing, source).and_then(|()| {
            if volume.backing == Backing::Image {
                self.set_size(volume)?;
            }
            self.save(volume)
        });
        made.inspect_err(|_| self.discard(Kind::Volumes, &volume.id))
    }

    /// Creates a snapshot by copying the volume's current content.
    pub(crate) fn create_snapshot(&self, snapshot: &Snapshot, volume: &Volume) -> Result<(), Status> {
        let path = self.directory(Kind::Snapshots, &snapshot.id).join(name_of(volume.backing));
        let made = self.fill(&path, volume.backing, Some(self.original(volume)?));
        let made = made.and_then(|()| self.write(Kind::Snapshots, &snapshot.id, snapshot));
        made.inspect_err(|_| self.discard(Kind::Snapshots, &snapshot.id))
    }

    /// Returns a volume's content, for copying.
    pub(crate) fn original(&self, volume: &Volume) -> Result<Original, Status> {
        Original::of_volume(volume, self.content(volume))
    }

    /// Returns a snapshot's content, for copying.
    pub(crate) fn original_of_snapshot(&self, snapshot: &Snapshot) -> Original {
        Original::of_snapshot(self.directory(Kind::Snapshots, &snapshot.id).join(name_of(snapshot.backing)))
    }

    fn fill(&self, path: &Path, backing: Backing, source: Option<Original>) -> Result<(), Status> {
        let parent = path.parent().unwrap_or(path);
        stout::fs::create_dir_durable(parent).map_err(|error| failed("create", parent, &error))?;
        if let Some(source) = source {
            return source.copy_to(path, self.freeze_timeout);
        }
        let made = match backing {
            Backing::Directory => fs::create_dir(path),
            Backing::Image => File::create_new(path).map(drop),
        };
        made.map_err(|error| failed("create", path, &error))
    }

    /// Resizes an image to its volume's capacity.
    pub(crate) fn set_size(&self, volume: &Volume) -> Result<(), Status> {
        let path = self.content(volume);
        let size = u64::try_from(volume.capacity).unwrap_or_default();
        let file = File::options().write(true).open(&path);
        let sized = file.and_then(|file| {
            file.set_len(size)?;
            file.sync_all()
        });
        sized.map_err(|error| failed("resize", &path, &error))
    }

    /// Permanently deletes a volume.
    pub(crate) fn remove_volume(&self, id: &str) -> Result<(), Status> {
        self.remove(Kind::Volumes, id)
    }

    /// Permanently deletes a snapshot.
    pub(crate) fn remove_snapshot(&self, id: &str) -> Result<(), Status> {
        self.remove(Kind::Snapshots, id)
    }

    /// Removes the record first, so that any remaining data is cleaned up by the next start at the latest.
    fn remove(&self, kind: Kind, id: &str) -> Result<(), Status> {
        let path = self.directory(kind, id).join("record.json");
        stout::fs::remove_file(&path).map_err(|error| failed("remove", &path, &error))?;
        let directory = self.directory(kind, id);
        stout::fs::remove_dir(&directory).map_err(|error| failed("remove", &directory, &error))
    }

    fn discard(&self, kind: Kind, id: &str) {
        let path = self.directory(kind, id);
        if let Err(error) = stout::fs::remove_dir(&path) {
            warn!(path = %path.display(), %error, "failed to remove the data of a volume or snapshot");
        }
    }
}

fn name_of(backing: Backing) -> &'static str {
    match backing {
        Backing::Directory => "data",
        Backing::Image => "image",
    }
}
