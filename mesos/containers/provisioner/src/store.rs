//! The on-disk store of images and layers.
//!
//! | Path under `--docker_store_dir` | Contents |
//! |---|---|
//! | `lock` | The lock file, held by the agent that uses the store |
//! | `images/<digest of the name>` | An image's [`Record`]; the mtime is its last use |
//! | `layers/<id>/rootfs` | A layer's files |
//! | `layers/<id>/bytes` | Their total size in bytes |
//! | `staging/<id>/` | The working directory of a pull |
//! | `downloads/<digest>` | Partial downloads of interrupted pulls |
//! | `gc/<id>/` | Layers that are being deleted |
//!
//! Entries in `images` and `layers` are always complete, because they are created elsewhere, synced and then
//! renamed into place. Anything that a crash leaves in `staging` or `gc` is garbage, except for partial
//! downloads.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use mesos_images::{Digest, ImageName, LayerId, RuntimeConfig};
use mesos_linux::user_namespace::Ids;
use nix::fcntl::{Flock, FlockArg};
use serde::{Deserialize, Serialize};
use stout::Time;
use tracing::{info, warn};
use uuid::Uuid;

/// Maximum size of an image record.
const RECORD_SIZE_MAX: u64 = 16 << 20;

const ROOTFS: &str = "rootfs";
const BYTES: &str = "bytes";

/// The record of a stored image.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Record {
    pub(crate) name: ImageName,
    /// The digest of the image's manifest, if it has one.
    pub(crate) digest: Option<Digest>,
    /// The digest by which any platform can pull the same image again. Only an image from a registry has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) name_digest: Option<Digest>,
    /// Ordered from the base layer up.
    pub(crate) layers: Vec<LayerId>,
    pub(crate) runtime: RuntimeConfig,
    /// The digests of the logins that may use a private image. Any task may use an image without them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) holders: Vec<Digest>,
    /// The ID mapping of the user namespace in which its layers were unpacked. Releases up to 0.1.3 recorded none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) id_mapping: Option<String>,
    /// Seconds since the Unix epoch.
    pub(crate) pulled: f64,
    #[serde(skip)]
    pub(crate) last_used: f64,
    /// The sequence number of the pull that stored the image, or 0 for a previous agent's pull. The pull that
    /// started later has the more recent image for the name, regardless of which finishes first.
    #[serde(skip)]
    pub(crate) pull: u64,
}

impl Record {
    pub(crate) fn last_used(&self) -> Time {
        Time::from_secs_f64(self.last_used)
    }
}

/// The images and layers in a store.
#[derive(Debug, Default)]
pub(crate) struct Contents {
    pub(crate) images: BTreeMap<ImageName, Record>,
    /// The size of each layer in bytes.
    pub(crate) layers: BTreeMap<LayerId, u64>,
}

/// The directory of a store.
#[derive(Debug, Clone)]
pub(crate) struct Store {
    path: PathBuf,
    /// The number of the pull whose record was last written for each name. The lock is held during a write.
    written: Arc<Mutex<BTreeMap<ImageName, u64>>>,
}

/// An agent's exclusive lock on a store, released on drop.
pub(crate) type Lock = Flock<File>;

impl Store {
    pub(crate) fn at(path: &Path) -> Self {
        Self { path: path.to_owned(), written: Arc::default() }
    }

    /// Creates the directories and locks the store for this process.
    pub(crate) fn open(path: &Path) -> io::Result<(Self, Lock)> {
        private_directory(path)?;
        let store = Self::at(&path.canonicalize()?);
        for name in ["images", "layers", "staging", "downloads", "gc"] {
            private_directory(&store.path.join(name))?;
        }
        let lock = store.path.join("lock");
        let file = match OpenOptions::new().create(true).truncate(false).write(true).open(&lock) {
            Err(error) if error.kind() == io::ErrorKind::ReadOnlyFilesystem => File::open(&lock)?,
            file => file?,
        };
        match Flock::lock(file, FlockArg::LockExclusiveNonblock) {
            Ok(lock) => Ok((store, lock)),
            Err((_, _)) => {
                let text = format!("another agent is using {}", store.path.display());
                Err(io::Error::new(io::ErrorKind::ResourceBusy, text))
            }
        }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the directory that contains a layer's files.
    pub(crate) fn rootfs(&self, layer: &LayerId) -> PathBuf {
        self.path.join("layers").join(layer.as_str()).join(ROOTFS)
    }

    pub(crate) fn has(&self, layer: &LayerId) -> bool {
        self.rootfs(layer).is_dir()
    }

    /// Returns the layers that already existed at `time`.
    pub(crate) fn layers_of(&self, time: SystemTime) -> io::Result<BTreeSet<LayerId>> {
        let mut layers = BTreeSet::new();
        for entry in fs::read_dir(self.path.join("layers"))? {
            let entry = entry?;
            if let Some(Ok(id)) = entry.file_name().to_str().map(str::parse::<LayerId>)
                && entry.metadata()?.modified()? <= time
            {
                layers.insert(id);
            }
        }
        Ok(layers)
    }

    fn image(&self, name: &ImageName) -> PathBuf {
        self.path.join("images").join(Digest::of(name.to_string().as_bytes()).hex())
    }

    fn written(&self) -> MutexGuard<'_, BTreeMap<ImageName, u64>> {
        self.written.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Writes an image record, unless a later pull has already written one.
    pub(crate) fn put_image(&self, record: &Record) -> io::Result<()> {
        let mut written = self.written();
        if written.get(&record.name).is_some_and(|pull| *pull > record.pull) {
            return Ok(());
        }
        let text = serde_json::to_vec(record).map_err(io::Error::other)?;
        stout::fs::write_atomic(self.image(&record.name), &text)?;
        written.insert(record.name.clone(), record.pull);
        self.record_use(record)
    }

    /// Updates only the image's last-use time, because its name may by now refer to a newer image or to none.
    pub(crate) fn record_use(&self, record: &Record) -> io::Result<()> {
        let since = Duration::try_from_secs_f64(record.last_used).unwrap_or_default();
        File::open(self.image(&record.name))?.set_modified(UNIX_EPOCH + since)
    }

    /// Creates a staging directory for a pull. Call [`Staging::clean`] when the pull is finished.
    pub(crate) fn stage(&self) -> io::Result<Staging> {
        let path = self.path.join("staging").join(Uuid::new_v4().to_string());
        private_directory(&path)?;
        private_directory(&path.join("layers"))?;
        private_directory(&path.join("blobs"))?;
        Ok(Staging::of(self, path))
    }

    /// Cleans up after a crash and loads the store's contents. Images with a missing layer or another ID
    /// mapping are discarded.
    pub(crate) fn recover(&self, id_mapping: Option<&str>) -> io::Result<Contents> {
        for entry in fs::read_dir(self.path.join("staging"))? {
            Staging::of(self, entry?.path()).clean();
        }
        self.sweep();
        let mut contents = Contents::default();
        for entry in fs::read_dir(self.path.join("layers"))? {
            let entry = entry?;
            // Mesos stores its layers in the same directory, in a different format.
            let Some(Ok(id)) = entry.file_name().to_str().map(str::parse::<LayerId>) else { continue };
            let bytes = stout::fs::read_text(entry.path().join(BYTES), 32);
            let bytes = bytes.ok().and_then(|text| text.trim().parse().ok());
            contents.layers.insert(id, bytes.unwrap_or(0));
        }
        for entry in fs::read_dir(self.path.join("images"))? {
            let path = entry?.path();
            let text = stout::fs::read_text(&path, RECORD_SIZE_MAX).ok();
            match text.and_then(|text| serde_json::from_str::<Record>(&text).ok()) {
                Some(Record { name, id_mapping: Some(other), .. }) if Some(other.as_str()) != id_mapping => {
                    info!(image = %name, "discarding an image that was unpacked under another ID mapping");
                    stout::fs::remove_file(&path)?;
                }
                // A record under a different file name is left over from an interrupted write.
                Some(record)
                    if path == self.image(&record.name)
                        && record.layers.iter().all(|layer| self.has(layer)) =>
                {
                    let used = path.metadata()?.modified()?.duration_since(UNIX_EPOCH);
                    let last_used = used.unwrap_or_default().as_secs_f64();
                    contents.images.insert(record.name.clone(), Record { last_used, ..record });
                }
                unusable => {
                    warn!(path = %path.display(), damaged = unusable.is_none(), "discarding an incomplete or corrupt image record");
                    stout::fs::remove_file(&path)?;
                }
            }
        }
        Ok(contents)
    }

    /// Deletes image records, then moves layers to the `gc` directory. This is the first, fast phase of
    /// removal.
    pub(crate) fn retire(&self, images: &[ImageName], layers: &[LayerId]) -> io::Result<()> {
        for name in images {
            stout::fs::remove_file(self.image(name))?;
            self.written().remove(name);
        }
        if !images.is_empty() {
            stout::fs::sync_dir(self.path.join("images"))?;
        }
        for layer in layers {
            let path = self.path.join("layers").join(layer.as_str());
            match fs::rename(&path, self.path.join("gc").join(Uuid::new_v4().to_string())) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                Ok(()) | Err(_) => {}
            }
        }
        Ok(())
    }

    /// Deletes the layers in the `gc` directory. This is the second phase of removal.
    pub(crate) fn sweep(&self) {
        for entry in fs::read_dir(self.path.join("gc")).into_iter().flatten().flatten() {
            match stout::fs::remove_dir(entry.path()) {
                Ok(()) => {}
                // Only the host's root can empty the directories of subordinate IDs that the user has lost.
                Err(error)
                    if error.kind() == io::ErrorKind::PermissionDenied && Ids::current() != Ids::Host =>
                {
                    remove_permitted_entries(&entry.path());
                    info!(%error, "keeping the files of an unused layer that only root can delete");
                }
                Err(error) => warn!(%error, "failed to delete an unused layer"),
            }
        }
    }

    /// Deletes the partial downloads of interrupted pulls.
    pub(crate) fn drop_downloads(&self) {
        for entry in fs::read_dir(self.path.join("downloads")).into_iter().flatten().flatten() {
            if let Err(error) = stout::fs::remove_file(entry.path()) {
                warn!(%error, "failed to delete a partial download");
            }
        }
    }

    /// Returns the disk's usage, from 0 to 1, and its total size in bytes.
    pub(crate) fn disk(&self) -> io::Result<(f64, u64)> {
        let stat = nix::sys::statvfs::statvfs(&self.path)?;
        let (all, free) = (stat.blocks() as f64, stat.blocks_free() as f64);
        let usage = if all > 0.0 { (all - free) / all } else { 0.0 };
        Ok((usage, (stat.blocks() as u64).saturating_mul(stat.fragment_size() as u64)))
    }
}

/// The working directory of one pull.
#[derive(Debug, Clone)]
pub(crate) struct Staging {
    store: Store,
    path: PathBuf,
}

impl Staging {
    /// Wraps an existing staging directory.
    pub(crate) fn of(store: &Store, path: PathBuf) -> Self {
        Self { store: store.clone(), path }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Creates an empty directory for a layer's files.
    pub(crate) fn layer(&self, id: &LayerId) -> io::Result<PathBuf> {
        let path = self.path.join("layers").join(id.as_str()).join(ROOTFS);
        fs::create_dir_all(&path)?;
        Ok(path)
    }

    /// Returns the download path of a blob. The file contains any data that an earlier pull downloaded.
    pub(crate) fn blob(&self, digest: &Digest) -> io::Result<PathBuf> {
        let path = self.path.join("blobs").join(digest.hex());
        let partial = self.store.path.join("downloads").join(digest.hex());
        match fs::rename(partial, &path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            Ok(()) | Err(_) => Ok(path),
        }
    }

    /// Moves finished layers into the store, from the base layer up.
    pub(crate) fn publish(&self, layers: &[(LayerId, u64)]) -> io::Result<()> {
        if layers.is_empty() {
            return Ok(());
        }
        let staged = self.path.join("layers");
        for (id, bytes) in layers {
            fs::write(staged.join(id.as_str()).join(BYTES), bytes.to_string())?;
        }
        // Sync once for all files, since there can be a hundred thousand.
        nix::unistd::syncfs(File::open(&self.path)?)?;
        let published = self.store.path.join("layers");
        for (id, _) in layers {
            match fs::rename(staged.join(id.as_str()), published.join(id.as_str())) {
                // Another pull has already published this layer.
                Err(error)
                    if matches!(
                        error.kind(),
                        io::ErrorKind::DirectoryNotEmpty | io::ErrorKind::AlreadyExists
                    ) => {}
                renamed => renamed?,
            }
        }
        stout::fs::sync_dir(published)
    }

    /// Removes the directory, keeping its downloads for a later pull to resume.
    pub(crate) fn clean(&self) {
        let downloads = self.store.path.join("downloads");
        for entry in fs::read_dir(self.path.join("blobs")).into_iter().flatten().flatten() {
            if entry.metadata().is_ok_and(|file| file.is_file() && file.len() > 0) {
                let _ = fs::rename(entry.path(), downloads.join(entry.file_name()));
            }
        }
        if let Err(error) = stout::fs::remove_dir(&self.path) {
            warn!(%error, "failed to remove a staging directory");
        }
    }
}

/// Creates a directory that only this user can access, because images contain setuid root programs.
pub(crate) fn private_directory(path: &Path) -> io::Result<()> {
    let with_path = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", path.display()));
    if !path.is_dir() {
        if let Some(parent) = path.parent() {
            stout::fs::create_dir_durable(parent)?;
        }
        match DirBuilder::new().mode(0o700).create(path) {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(with_path(error)),
            Ok(()) | Err(_) => {}
        }
    }
    let metadata = path.symlink_metadata().map_err(with_path)?;
    if metadata.uid() != nix::unistd::geteuid().as_raw() {
        let text = format!("{} is owned by another user", path.display());
        return Err(io::Error::new(io::ErrorKind::PermissionDenied, text));
    }
    if metadata.mode() & 0o077 != 0 && metadata.is_dir() {
        fs::set_permissions(path, fs::Permissions::from_mode(0o700)).map_err(with_path)?;
    }
    Ok(())
}

/// Removes as much of a directory's contents as this user may.
fn remove_permitted_entries(directory: &Path) {
    let mut directories = vec![directory.to_owned()];
    let mut visited = Vec::new();
    while let Some(directory) = directories.pop() {
        for entry in fs::read_dir(&directory).into_iter().flatten().flatten() {
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                directories.push(entry.path());
            } else {
                let _ = fs::remove_file(entry.path());
            }
        }
        visited.push(directory);
    }
    for directory in visited.iter().rev() {
        let _ = fs::remove_dir(directory);
    }
}

/// Returns the total size of the `wanted` layers, counting each once.
pub(crate) fn bytes_of<'a>(
    layers: &BTreeMap<LayerId, u64>,
    wanted: impl IntoIterator<Item = &'a LayerId>,
) -> u64 {
    let wanted: BTreeSet<&LayerId> = wanted.into_iter().collect();
    wanted.iter().filter_map(|layer| layers.get(*layer)).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(name: &str, layers: &[LayerId]) -> Record {
        Record {
            holders: Vec::new(),
            id_mapping: None,
            name: ImageName::parse(name, &Default::default()).unwrap(),
            digest: None,
            name_digest: None,
            layers: layers.to_vec(),
            runtime: RuntimeConfig::default(),
            pulled: 1.0,
            last_used: 2.0,
            pull: 0,
        }
    }

    fn layer(number: u8) -> LayerId {
        format!("{number:064x}").parse().unwrap()
    }

    fn publish(store: &Store, id: &LayerId) {
        let staging = store.stage().unwrap();
        fs::write(staging.layer(id).unwrap().join("f"), "text").unwrap();
        staging.publish(&[(id.clone(), 4)]).unwrap();
        staging.clean();
    }

    #[test]
    fn published_images_and_layers_are_recovered() {
        let directory = tempfile::tempdir().unwrap();
        let (store, lock) = Store::open(&directory.path().join("a/store")).unwrap();
        assert!(Store::open(store.path()).unwrap_err().to_string().contains("another agent is using"));
        let (one, two) = (layer(1), layer(2));
        publish(&store, &one);
        publish(&store, &one);
        publish(&store, &two);
        store.put_image(&record("a", std::slice::from_ref(&one))).unwrap();
        // An image with a missing layer, a corrupt record and a partially written record.
        store.put_image(&record("b", &[layer(3)])).unwrap();
        fs::write(store.path().join("images/x"), [0xff]).unwrap();
        let unfinished = serde_json::to_vec(&Record { last_used: 9.0, ..record("a", &[]) }).unwrap();
        fs::write(store.path().join("images/.a.1.0.tmp"), unfinished).unwrap();
        drop(lock);
        let (store, _lock) = Store::open(store.path()).unwrap();
        let contents = store.recover(None).unwrap();
        assert_eq!(
            contents.images.into_values().collect::<Vec<_>>(),
            [record("a", std::slice::from_ref(&one))]
        );
        assert_eq!(contents.layers, [(one, 4), (two, 4)].into());
        assert_eq!(fs::read_dir(store.path().join("images")).unwrap().count(), 1);
    }

    #[test]
    fn older_pull_neither_replaces_a_newer_image_nor_restores_a_removed_one() {
        let directory = tempfile::tempdir().unwrap();
        let (store, _lock) = Store::open(directory.path()).unwrap();
        let [older, newer] = [1, 2].map(|number| {
            publish(&store, &layer(number));
            Record { pull: number.into(), ..record("a", &[layer(number)]) }
        });
        store.put_image(&newer).unwrap();
        store.put_image(&older).unwrap();
        store.record_use(&Record { last_used: 7.0, ..older.clone() }).unwrap();
        let found = &store.recover(None).unwrap().images[&newer.name];
        assert_eq!((&found.layers, found.last_used), (&newer.layers, 7.0));

        store.retire(&[newer.name], &[]).unwrap();
        assert!(store.record_use(&older).is_err());
        assert!(store.recover(None).unwrap().images.is_empty());
    }

    #[test]
    fn interrupted_removal_is_finished_by_recovery() {
        let directory = tempfile::tempdir().unwrap();
        let (store, _lock) = Store::open(directory.path()).unwrap();
        publish(&store, &layer(1));
        let image = record("a", &[layer(1)]);
        store.put_image(&image).unwrap();
        store.retire(std::slice::from_ref(&image.name), &[layer(1), layer(2)]).unwrap();
        assert!(!store.has(&layer(1)));
        assert_eq!(fs::read_dir(store.path().join("gc")).unwrap().count(), 1);
        // Simulate the agent being killed here.
        let contents = store.recover(None).unwrap();
        assert!(contents.images.is_empty() && contents.layers.is_empty());
        assert_eq!(fs::read_dir(store.path().join("gc")).unwrap().count(), 0);
    }

    #[test]
    fn downloads_outlive_their_pull() {
        let directory = tempfile::tempdir().unwrap();
        let (store, _lock) = Store::open(directory.path()).unwrap();
        let digest = Digest::of(b"whole");
        let staging = store.stage().unwrap();
        fs::write(staging.blob(&digest).unwrap(), "who").unwrap();
        // Simulate the agent being killed here.
        store.recover(None).unwrap();
        let staging = store.stage().unwrap();
        assert_eq!(fs::read_to_string(staging.blob(&digest).unwrap()).unwrap(), "who");
        staging.clean();
        store.drop_downloads();
        assert!(!store.stage().unwrap().blob(&digest).unwrap().exists());
    }

    #[test]
    fn store_is_private_to_its_owner() {
        let directory = tempfile::tempdir().unwrap();
        fs::set_permissions(directory.path(), fs::Permissions::from_mode(0o755)).unwrap();
        Store::open(directory.path()).unwrap();
        assert_eq!(directory.path().metadata().unwrap().mode() & 0o777, 0o700);
    }
}
