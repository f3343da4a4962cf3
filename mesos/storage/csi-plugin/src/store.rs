//! On-disk storage of volumes and snapshots.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess_grpc::Status;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tracing::warn;

use crate::catalog::Catalog;
use crate::copy::Original;
use crate::damage::Damage;
use crate::item::{Found, Item};
use crate::options::Backing;
use crate::record::{Snapshot, Volume};

/// The on-disk store, in which each volume and snapshot is an [`Item`].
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
    /// This path could not be read.
    #[error("{}", .0.display())]
    Read(PathBuf, #[source] io::Error),
    /// The node shut down.
    #[error(transparent)]
    Interrupted(libprocess::FutureError),
}

/// The subdirectory of the root that an item is stored in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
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

    fn singular(self) -> &'static str {
        match self {
            Self::Volumes => "volume",
            Self::Snapshots => "snapshot",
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
        let root = stout::fs::create_dir_durable(&self.root).and_then(|()| File::open(&self.root));
        let root = root.map_err(|error| LoadError::Read(self.root.clone(), error))?;
        match root.try_lock() {
            Err(TryLockError::WouldBlock) => Err(LoadError::InUse),
            // Not every file system supports locks.
            Ok(()) | Err(TryLockError::Error(_)) => Ok(root),
        }
    }

    fn item(&self, kind: Kind, id: &str) -> Item {
        Item(self.directory(kind, id))
    }

    /// Loads all volumes and snapshots.
    pub(crate) fn load(&self) -> Result<Catalog, LoadError> {
        let mut catalog = Catalog::default();
        let mut damaged = Vec::new();
        for kind in [Kind::Volumes, Kind::Snapshots] {
            let directory = self.root.join(kind.name());
            let to_error = |error| LoadError::Read(directory.clone(), error);
            stout::fs::create_dir_durable(&directory).map_err(to_error)?;
            for entry in fs::read_dir(&directory).map_err(to_error)? {
                let Ok(id) = entry.map_err(to_error)?.file_name().into_string() else { continue };
                if let Err(cause) = self.load_item(kind, &id, &mut catalog) {
                    damaged.push((kind, id, cause));
                }
            }
        }
        for (kind, id, cause) in damaged {
            let damage = self.describe_damage(kind, &id, &cause, catalog.next_serial());
            warn!("{}", damage.message);
            catalog.damaged.insert((kind, id), damage);
        }
        Ok(catalog)
    }

    /// Takes back the damaged items whose records have been restored, and forgets those that were removed.
    pub(crate) fn reload_damaged(&self, catalog: &mut Catalog) {
        let mut damaged = std::mem::take(&mut catalog.damaged);
        damaged.retain(|(kind, id), _| self.load_item(*kind, id, catalog).is_err());
        catalog.damaged = damaged;
    }

    /// Adds an item to the catalog if it exists. Fails if it is damaged.
    fn load_item(&self, kind: Kind, id: &str, catalog: &mut Catalog) -> io::Result<()> {
        let item = self.item(kind, id);
        match kind {
            Kind::Volumes => {
                if let Some(volume) = resolve(&item, |copy| self.update_from_image(copy))? {
                    catalog.serial = catalog.serial.max(volume.serial);
                    catalog.volumes.insert(volume.id.clone(), volume);
                }
            }
            Kind::Snapshots => {
                if let Some(snapshot) = resolve::<Snapshot>(&item, |_| {})? {
                    catalog.serial = catalog.serial.max(snapshot.serial);
                    catalog.snapshots.insert(snapshot.id.clone(), snapshot);
                }
            }
        }
        Ok(())
    }

    /// Keeps a copy that has missed a change from causing an image to be truncated or formatted.
    fn update_from_image(&self, copy: &mut Volume) {
        if copy.backing == Backing::Image {
            copy.capacity = copy.capacity.max(length_of(&self.content(copy)));
            copy.fs_type.get_or_insert_with(|| crate::node::UNKNOWN.to_owned());
        }
    }

    fn describe_damage(&self, kind: Kind, id: &str, cause: &io::Error, serial: u64) -> Damage {
        let directory = self.directory(kind, id);
        let is_image = directory.join(name_of(Backing::Image)).exists();
        let backing = if is_image { Backing::Image } else { Backing::Directory };
        let data = directory.join(name_of(backing));
        let size = match backing {
            Backing::Image => length_of(&data),
            Backing::Directory => crate::usage::sum(&data).map_or(0, |(bytes, _)| bytes),
        };
        let problem = match cause.kind() {
            io::ErrorKind::NotFound => "is missing".to_owned(),
            io::ErrorKind::InvalidData => "is damaged".to_owned(),
            _ => format!("cannot be read ({cause})"),
        };
        let message = format!(
            "the {}'s data is kept in '{}', but the record.json beside it {problem}: restore that from a \
             backup, or save the data and remove their directory",
            kind.singular(),
            data.display()
        );
        Damage { id: id.to_owned(), directory, message, serial, backing, size }
    }

    /// Writes a volume's record.
    pub(crate) fn save(&self, volume: &Volume) -> Result<(), Status> {
        let item = self.item(Kind::Volumes, &volume.id);
        item.save(volume).map_err(|error| failed("write", &item.record(), &error))
    }

    /// Creates a volume, either empty or as a copy of `source`.
    pub(crate) fn create_volume(&self, volume: &Volume, source: Option<Original>) -> Result<(), Status> {
        create(&self.item(Kind::Volumes, &volume.id), volume, || {
            self.fill(&self.content(volume), volume.backing, source)?;
            if volume.backing == Backing::Image { self.set_size(volume) } else { Ok(()) }
        })
    }

    /// Creates a snapshot by copying the volume's current content.
    pub(crate) fn create_snapshot(&self, snapshot: &Snapshot, volume: &Volume) -> Result<(), Status> {
        let item = self.item(Kind::Snapshots, &snapshot.id);
        let path = item.0.join(name_of(volume.backing));
        create(&item, snapshot, || self.fill(&path, volume.backing, Some(self.original(volume)?)))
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

    /// Permanently deletes a volume or snapshot.
    pub(crate) fn remove(&self, kind: Kind, id: &str) -> Result<(), Status> {
        let item = self.item(kind, id);
        item.remove().map_err(|error| failed("remove", &item.0, &error))
    }
}

/// Returns an item's record if the item exists. A copy passes through `correct` and becomes the record.
fn resolve<T: Serialize + DeserializeOwned>(
    item: &Item,
    correct: impl FnOnce(&mut T),
) -> io::Result<Option<T>> {
    match item.load() {
        Found::Intact(record) => Ok(Some(record)),
        Found::Copy(mut record) => {
            correct(&mut record);
            if let Err(error) = item.save(&record) {
                warn!(%error, "failed to restore a record; using its copy");
            }
            Ok(Some(record))
        }
        Found::Damaged(cause) => Err(cause),
        Found::Nothing => Ok(None),
    }
}

/// Creates an item whose data `fill` writes.
fn create(
    item: &Item,
    record: &impl Serialize,
    fill: impl FnOnce() -> Result<(), Status>,
) -> Result<(), Status> {
    let to_status = |error| failed("create", &item.0, &error);
    let filled = item.begin(record).map_err(to_status).and_then(|()| fill());
    filled.and_then(|()| item.commit().map_err(to_status)).inspect_err(|_| item.discard())
}

fn length_of(image: &Path) -> i64 {
    fs::metadata(image).map_or(0, |found| i64::try_from(found.len()).unwrap_or(i64::MAX))
}

fn name_of(backing: Backing) -> &'static str {
    match backing {
        Backing::Directory => "data",
        Backing::Image => "image",
    }
}
