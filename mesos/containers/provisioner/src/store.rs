//! The images and layers of a machine, on disk.
//!
//! | path below `--docker_store_dir` | holds |
//! |---|---|
//! | `lock` | is locked by the agent that uses the directory |
//! | `images/<digest of the name>` | an image: its name, its layers, what runs in it; the time of the file is its last use |
//! | `layers/<id>/rootfs` | the files of a layer |
//! | `layers/<id>/bytes` | how many bytes they have |
//! | `staging/<id>/` | what a pull is at |
//! | `downloads/<digest>` | what pulls that were cut off have downloaded |
//! | `gc/<id>/` | layers that are being removed |
//!
//! Whatever has its place in `images` or `layers` is whole: it is made elsewhere, written to the disk, and
//! then renamed. What a crash leaves in `staging` and `gc` is of no use to anybody, but for downloads.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use mesos_images::{Digest, ImageName, LayerId, RuntimeConfig};
use nix::fcntl::{Flock, FlockArg};
use serde::{Deserialize, Serialize};
use stout::Time;
use tracing::warn;
use uuid::Uuid;

/// No record of an image is longer.
const RECORD_SIZE_MAX: u64 = 16 << 20;

const ROOTFS: &str = "rootfs";
const BYTES: &str = "bytes";

/// An image that is here.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Record {
    pub(crate) name: ImageName,
    /// Of its manifest, where it has one.
    pub(crate) digest: Option<Digest>,
    /// The lowest first.
    pub(crate) layers: Vec<LayerId>,
    pub(crate) runtime: RuntimeConfig,
    /// Seconds since 1970.
    pub(crate) pulled: f64,
    #[serde(skip)]
    pub(crate) last_used: f64,
    /// The number of the pull that brought it; 0 for one of an earlier agent. A pull that began later knows better what
    /// the name stands for, whichever ends first.
    #[serde(skip)]
    pub(crate) pull: u64,
}

impl Record {
    pub(crate) fn last_used(&self) -> Time {
        Time::from_secs_f64(self.last_used)
    }
}

/// What was found in a store.
#[derive(Debug, Default)]
pub(crate) struct Contents {
    pub(crate) images: BTreeMap<ImageName, Record>,
    /// With the bytes that each takes up.
    pub(crate) layers: BTreeMap<LayerId, u64>,
}

/// The directory of a store.
#[derive(Debug, Clone)]
pub(crate) struct Store {
    path: PathBuf,
    /// Of which pull the record is that was last written for a name. Held while one is written.
    written: Arc<Mutex<BTreeMap<ImageName, u64>>>,
}

/// A store is held for one agent as long as this lives.
#[derive(Debug)]
pub(crate) struct Lock {
    _file: Flock<File>,
}

impl Store {
    pub(crate) fn at(path: &Path) -> Self {
        Self { path: path.to_owned(), written: Arc::default() }
    }

    /// Makes the directories, and takes the store for this process.
    pub(crate) fn open(path: &Path) -> io::Result<(Self, Lock)> {
        private_directory(path)?;
        let store = Self::at(&path.canonicalize()?);
        for name in ["images", "layers", "staging", "downloads", "gc"] {
            private_directory(&store.path.join(name))?;
        }
        let file =
            OpenOptions::new().create(true).truncate(false).write(true).open(store.path.join("lock"))?;
        match Flock::lock(file, FlockArg::LockExclusiveNonblock) {
            Ok(file) => Ok((store, Lock { _file: file })),
            Err((_, _)) => {
                let text = format!("another agent uses {}", store.path.display());
                Err(io::Error::new(io::ErrorKind::ResourceBusy, text))
            }
        }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// The files of a layer.
    pub(crate) fn rootfs(&self, layer: &LayerId) -> PathBuf {
        self.path.join("layers").join(layer.as_str()).join(ROOTFS)
    }

    pub(crate) fn has(&self, layer: &LayerId) -> bool {
        self.rootfs(layer).is_dir()
    }

    /// The layers that were there at a time.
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

    /// Writes an image down, unless a later pull has done so.
    pub(crate) fn put_image(&self, record: &Record) -> io::Result<()> {
        let mut written = self.written();
        if written.get(&record.name).is_some_and(|pull| *pull > record.pull) {
            return Ok(());
        }
        let text = serde_json::to_vec(record).map_err(io::Error::other)?;
        stout::fs::write_atomic(self.image(&record.name), &text)?;
        written.insert(record.name.clone(), record.pull);
        self.note_use(record)
    }

    /// Writes down when an image was last used and nothing else: its name may stand for a newer one by now, or for none.
    pub(crate) fn note_use(&self, record: &Record) -> io::Result<()> {
        let since = Duration::try_from_secs_f64(record.last_used).unwrap_or_default();
        File::open(self.image(&record.name))?.set_modified(UNIX_EPOCH + since)
    }

    /// A directory for a pull, to be [cleaned](Staging::clean) when that is over.
    pub(crate) fn stage(&self) -> io::Result<Staging> {
        let path = self.path.join("staging").join(Uuid::new_v4().to_string());
        private_directory(&path)?;
        private_directory(&path.join("layers"))?;
        private_directory(&path.join("blobs"))?;
        Ok(Staging::of(self, path))
    }

    /// Removes what a crash has left, and finds out what is here. An image that lacks a layer is forgotten.
    pub(crate) fn recover(&self) -> io::Result<Contents> {
        for entry in fs::read_dir(self.path.join("staging"))? {
            Staging::of(self, entry?.path()).clean();
        }
        self.sweep();
        let mut contents = Contents::default();
        for entry in fs::read_dir(self.path.join("layers"))? {
            let entry = entry?;
            // Mesos keeps its layers in the same place, with other things in them.
            let Some(Ok(id)) = entry.file_name().to_str().map(str::parse::<LayerId>) else { continue };
            let bytes = stout::fs::read_text(entry.path().join(BYTES), 32);
            let bytes = bytes.ok().and_then(|text| text.trim().parse().ok());
            contents.layers.insert(id, bytes.unwrap_or(0));
        }
        for entry in fs::read_dir(self.path.join("images"))? {
            let path = entry?.path();
            let text = stout::fs::read_text(&path, RECORD_SIZE_MAX).ok();
            match text.and_then(|text| serde_json::from_str::<Record>(&text).ok()) {
                // One of another name is what a crash has left of a write.
                Some(record)
                    if path == self.image(&record.name)
                        && record.layers.iter().all(|layer| self.has(layer)) =>
                {
                    let used = path.metadata()?.modified()?.duration_since(UNIX_EPOCH);
                    let last_used = used.unwrap_or_default().as_secs_f64();
                    contents.images.insert(record.name.clone(), Record { last_used, ..record });
                }
                unusable => {
                    warn!(path = %path.display(), damaged = unusable.is_none(), "forgetting an image that is not whole");
                    stout::fs::remove_file(&path)?;
                }
            }
        }
        Ok(contents)
    }

    /// Forgets images, then takes layers out of sight: the first half of their removal, which is quick.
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

    /// Deletes what was taken out of sight, and downloads that nobody has continued: the second half.
    pub(crate) fn sweep(&self) {
        for entry in fs::read_dir(self.path.join("gc")).into_iter().flatten().flatten() {
            if let Err(error) = stout::fs::remove_dir(entry.path()) {
                warn!(%error, "a layer that nobody needs stays on the disk");
            }
        }
    }

    /// Deletes what pulls that were cut off have downloaded.
    pub(crate) fn drop_downloads(&self) {
        for entry in fs::read_dir(self.path.join("downloads")).into_iter().flatten().flatten() {
            if let Err(error) = stout::fs::remove_file(entry.path()) {
                warn!(%error, "a download that nobody needs stays on the disk");
            }
        }
    }

    /// How full the disk is, between 0 and 1, and how many bytes it has.
    pub(crate) fn disk(&self) -> io::Result<(f64, u64)> {
        let stat = nix::sys::statvfs::statvfs(&self.path)?;
        let (all, free) = (stat.blocks() as f64, stat.blocks_free() as f64);
        let usage = if all > 0.0 { (all - free) / all } else { 0.0 };
        Ok((usage, (stat.blocks() as u64).saturating_mul(stat.fragment_size() as u64)))
    }
}

/// Where one pull works.
#[derive(Debug, Clone)]
pub(crate) struct Staging {
    store: Store,
    path: PathBuf,
}

impl Staging {
    /// One that was made before.
    pub(crate) fn of(store: &Store, path: PathBuf) -> Self {
        Self { store: store.clone(), path }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// The directory for the files of a layer; empty.
    pub(crate) fn layer(&self, id: &LayerId) -> io::Result<PathBuf> {
        let path = self.path.join("layers").join(id.as_str()).join(ROOTFS);
        fs::create_dir_all(&path)?;
        Ok(path)
    }

    /// Where something is downloaded to: the file holds what a pull before this one has got of it.
    pub(crate) fn blob(&self, digest: &Digest) -> io::Result<PathBuf> {
        let path = self.path.join("blobs").join(digest.hex());
        let begun = self.store.path.join("downloads").join(digest.hex());
        match fs::rename(begun, &path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            Ok(()) | Err(_) => Ok(path),
        }
    }

    /// Puts finished layers where everybody looks for them, the lowest first.
    pub(crate) fn publish(&self, layers: &[(LayerId, u64)]) -> io::Result<()> {
        if layers.is_empty() {
            return Ok(());
        }
        let staged = self.path.join("layers");
        for (id, bytes) in layers {
            fs::write(staged.join(id.as_str()).join(BYTES), bytes.to_string())?;
        }
        // One call for all files, which may be a hundred thousand.
        nix::unistd::syncfs(File::open(&self.path)?)?;
        let published = self.store.path.join("layers");
        for (id, _) in layers {
            match fs::rename(staged.join(id.as_str()), published.join(id.as_str())) {
                // Another pull has had the same layer.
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

    /// Removes the directory, and keeps what was downloaded for the next pull that needs it.
    pub(crate) fn clean(&self) {
        let downloads = self.store.path.join("downloads");
        for entry in fs::read_dir(self.path.join("blobs")).into_iter().flatten().flatten() {
            if entry.metadata().is_ok_and(|file| file.is_file() && file.len() > 0) {
                let _ = fs::rename(entry.path(), downloads.join(entry.file_name()));
            }
        }
        if let Err(error) = stout::fs::remove_dir(&self.path) {
            warn!(%error, "what a pull was at stays on the disk");
        }
    }
}

/// Makes a directory that nobody else can look into: images hold programs that run as root.
pub(crate) fn private_directory(path: &Path) -> io::Result<()> {
    let told = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", path.display()));
    if !path.is_dir() {
        if let Some(parent) = path.parent() {
            stout::fs::create_dir_durable(parent)?;
        }
        match DirBuilder::new().mode(0o700).create(path) {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(told(error)),
            Ok(()) | Err(_) => {}
        }
    }
    let metadata = path.symlink_metadata().map_err(told)?;
    if metadata.uid() != nix::unistd::geteuid().as_raw() {
        let text = format!("{} belongs to another user", path.display());
        return Err(io::Error::new(io::ErrorKind::PermissionDenied, text));
    }
    if metadata.mode() & 0o077 != 0 && metadata.is_dir() {
        fs::set_permissions(path, fs::Permissions::from_mode(0o700)).map_err(told)?;
    }
    Ok(())
}

/// The bytes of some layers together, each counted once.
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
            name: ImageName::parse(name, &Default::default()).unwrap(),
            digest: None,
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
    fn what_was_published_is_found_again() {
        let directory = tempfile::tempdir().unwrap();
        let (store, lock) = Store::open(&directory.path().join("a/store")).unwrap();
        assert!(Store::open(store.path()).unwrap_err().to_string().contains("another agent uses"));
        let (one, two) = (layer(1), layer(2));
        publish(&store, &one);
        publish(&store, &one);
        publish(&store, &two);
        store.put_image(&record("a", std::slice::from_ref(&one))).unwrap();
        // An image whose layer is gone, one that is damaged, and one that was being written.
        store.put_image(&record("b", &[layer(3)])).unwrap();
        fs::write(store.path().join("images/x"), [0xff]).unwrap();
        let unfinished = serde_json::to_vec(&Record { last_used: 9.0, ..record("a", &[]) }).unwrap();
        fs::write(store.path().join("images/.a.1.0.tmp"), unfinished).unwrap();
        drop(lock);
        let (store, _lock) = Store::open(store.path()).unwrap();
        let contents = store.recover().unwrap();
        assert_eq!(
            contents.images.into_values().collect::<Vec<_>>(),
            [record("a", std::slice::from_ref(&one))]
        );
        assert_eq!(contents.layers, [(one, 4), (two, 4)].into());
        assert_eq!(fs::read_dir(store.path().join("images")).unwrap().count(), 1);
    }

    #[test]
    fn older_image_replaces_no_newer_one_and_its_use_brings_none_back() {
        let directory = tempfile::tempdir().unwrap();
        let (store, _lock) = Store::open(directory.path()).unwrap();
        let [older, newer] = [1, 2].map(|number| {
            publish(&store, &layer(number));
            Record { pull: number.into(), ..record("a", &[layer(number)]) }
        });
        store.put_image(&newer).unwrap();
        store.put_image(&older).unwrap();
        store.note_use(&Record { last_used: 7.0, ..older.clone() }).unwrap();
        let found = &store.recover().unwrap().images[&newer.name];
        assert_eq!((&found.layers, found.last_used), (&newer.layers, 7.0));

        store.retire(&[newer.name], &[]).unwrap();
        assert!(store.note_use(&older).is_err());
        assert!(store.recover().unwrap().images.is_empty());
    }

    #[test]
    fn removal_that_was_cut_off_is_finished() {
        let directory = tempfile::tempdir().unwrap();
        let (store, _lock) = Store::open(directory.path()).unwrap();
        publish(&store, &layer(1));
        let image = record("a", &[layer(1)]);
        store.put_image(&image).unwrap();
        store.retire(std::slice::from_ref(&image.name), &[layer(1), layer(2)]).unwrap();
        assert!(!store.has(&layer(1)));
        assert_eq!(fs::read_dir(store.path().join("gc")).unwrap().count(), 1);
        // The agent is killed here.
        let contents = store.recover().unwrap();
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
        // The agent is killed.
        store.recover().unwrap();
        let staging = store.stage().unwrap();
        assert_eq!(fs::read_to_string(staging.blob(&digest).unwrap()).unwrap(), "who");
        staging.clean();
        store.drop_downloads();
        assert!(!store.stage().unwrap().blob(&digest).unwrap().exists());
    }

    #[test]
    fn nobody_else_can_look_into_a_store() {
        let directory = tempfile::tempdir().unwrap();
        fs::set_permissions(directory.path(), fs::Permissions::from_mode(0o755)).unwrap();
        Store::open(directory.path()).unwrap();
        assert_eq!(directory.path().metadata().unwrap().mode() & 0o777, 0o700);
    }
}
