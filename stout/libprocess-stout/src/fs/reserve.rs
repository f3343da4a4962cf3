//! Blocks and inodes that are set aside, so that a program can write its state on a full disk.
//!
//! While a [`Reserve`] is open, [`write_atomic`](super::write_atomic), [`append`](super::append) and
//! [`create_dir_durable`](super::create_dir_durable) draw on it when a path that it covers meets a full disk
//! or quota. Other operations do so through [`extend`] and [`retry`].
//!
//! Whatever has filled the disk takes each block as soon as it is freed. The reserve therefore consists of
//! spares, which change hands by being renamed: empty files with allocated blocks, and empty directories. A
//! file that is too large to be copied, such as a log, [has blocks allocated after its
//! end](Reserve::keep_room_after). Spares are deleted to make room only as a last resort.
//!
//! Reserves exist only on Linux. On a file system that cannot allocate blocks ahead, they hold only inodes.

mod plan;
#[cfg(all(test, target_os = "linux"))]
mod tests;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use crate::os::{self, space};
use plan::{Plan, Spare};

/// The most spares that one operation deletes.
const RELEASES_MAX: usize = 4;

/// The open reserves of this process.
static OPEN: Mutex<Vec<Weak<Shared>>> = Mutex::new(Vec::new());

/// No lock is held during I/O, so a stalled disk blocks only those who use it.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The reserve for the files below a directory. It is open until its last clone is dropped, and its spares
/// stay on disk for the next process.
#[derive(Clone, Debug)]
pub struct Reserve(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    covered: PathBuf,
    canonical: Option<PathBuf>,
    spares: PathBuf,
    /// The growing file of each directory that has one.
    growing: Mutex<BTreeMap<PathBuf, PathBuf>>,
    /// Whether all spares are known to exist.
    is_complete: AtomicBool,
    is_in_use: AtomicBool,
}

impl Reserve {
    /// Opens the reserve for the paths below `covered`. `spares` is a directory on the same file system that
    /// nothing else uses. Nothing is written before the first [`refill`](Self::refill).
    #[must_use]
    pub fn open(covered: &Path, spares: &Path) -> Self {
        let shared = Arc::new(Shared {
            covered: covered.to_owned(),
            canonical: covered.canonicalize().ok(),
            spares: spares.to_owned(),
            growing: Mutex::default(),
            is_complete: AtomicBool::new(false),
            is_in_use: AtomicBool::new(false),
        });
        let mut open = lock(&OPEN);
        open.retain(|other| other.strong_count() > 0);
        open.push(Arc::downgrade(&shared));
        Self(shared)
    }

    /// Returns the innermost open reserve that covers `path`. This does not block.
    #[must_use]
    pub fn of(path: &Path) -> Option<Self> {
        let covers = |shared: &Arc<Shared>| {
            path.starts_with(&shared.covered) || shared.canonical.iter().any(|it| path.starts_with(it))
        };
        let open = lock(&OPEN);
        let covering = open.iter().filter_map(Weak::upgrade).filter(covers);
        covering.max_by_key(|shared| shared.covered.components().count()).map(Self)
    }

    /// Returns the directory that the reserve covers.
    #[must_use]
    pub fn covered(&self) -> &Path {
        &self.0.covered
    }

    /// Returns whether the program lives on the reserve: the last refill found the disk full or had no room,
    /// or a write has drawn on it since. This does not block.
    #[must_use]
    pub fn is_in_use(&self) -> bool {
        self.0.is_in_use.load(Ordering::Relaxed)
    }

    /// Replaces what has been used, unless the disk would then be nearly full. Call it about once a second.
    /// If nothing is missing, it makes a few system calls and writes nothing. It never syncs.
    ///
    /// # Errors
    ///
    /// Fails if the disk cannot be examined, or cannot be written for a reason other than being full. Returns
    /// [`ErrorKind::Unsupported`] on a platform without reserves, or a file system without a size.
    pub fn refill(&self) -> io::Result<()> {
        let files = lock(&self.0.growing).clone();
        let growing = files.values().try_for_each(|file| self.refill_growing(file));
        let refilled = self.refill_spares().and(growing);
        let is_short = refilled.as_ref().is_err_and(is_full) || self.plan()?.is_full();
        self.0.is_in_use.store(is_short, Ordering::Relaxed);
        match refilled {
            Err(error) if is_full(&error) => Ok(()),
            refilled => refilled,
        }
    }

    /// Keeps blocks allocated after the end of `file`, so that it can grow on a full disk. The file of the
    /// same directory that was named before loses them, and must not be written any more.
    pub fn keep_room_after(&self, file: &Path) {
        let directory = file.parent().unwrap_or(file).to_owned();
        let previous = lock(&self.0.growing).insert(directory, file.to_owned());
        if let Some(previous) = previous.filter(|previous| previous != file) {
            // If this fails, the blocks are freed together with the file.
            let _ =
                File::options().write(true).open(previous).and_then(|it| it.set_len(it.metadata()?.len()));
        }
        // The next refill tries again, and reports the error.
        let _ = self.refill_growing(file);
    }

    fn plan(&self) -> io::Result<Plan> {
        space::measure(&self.0.covered).map(Plan::new)
    }

    fn refill_growing(&self, path: &Path) -> io::Result<()> {
        let (plan, metadata) = (self.plan()?, path.metadata()?);
        let ahead = space::allocated(&metadata).saturating_sub(metadata.len());
        let missing = plan.unit_bytes.saturating_sub(ahead);
        if missing < plan.unit_bytes / 8 {
            return Ok(());
        }
        if !plan.has_room(missing, 0) {
            return Err(ErrorKind::StorageFull.into());
        }
        space::allocate(&File::options().write(true).open(path)?, metadata.len(), plan.unit_bytes)
    }

    fn refill_spares(&self) -> io::Result<()> {
        // The flag is set first, so that a spare that is taken meanwhile clears it again.
        if self.0.is_complete.swap(true, Ordering::Relaxed) {
            return Ok(());
        }
        self.create_missing_spares().inspect_err(|_| self.0.is_complete.store(false, Ordering::Relaxed))
    }

    fn create_missing_spares(&self) -> io::Result<()> {
        let (plan, found) = (self.plan()?, self.list());
        let wanted = plan.spares();
        let missing: Vec<Spare> = wanted.iter().copied().filter(|spare| !found.contains(spare)).collect();
        if missing.is_empty() {
            return Ok(());
        }
        if !plan.has_room(missing.iter().filter_map(|spare| spare.capacity()).sum(), missing.len() as u64) {
            return Err(ErrorKind::StorageFull.into());
        }
        // The directory above may hold the reserves of other users.
        self.0.spares.parent().map_or(Ok(()), fs::create_dir_all)?;
        space::create_private_dir(&self.0.spares)?;
        missing.into_iter().try_for_each(|spare| self.create(spare))?;
        // These are left from before the file system was resized.
        found.into_iter().filter(|spare| !wanted.contains(spare)).try_for_each(|spare| self.delete(spare))
    }

    fn create(&self, spare: Spare) -> io::Result<()> {
        let Some(bytes) = spare.capacity() else { return fs::create_dir(self.path(spare)) };
        // A file gets its name only once it has its blocks.
        let draft = self.0.spares.join("draft");
        os::remove_file(&draft).ok();
        match space::allocate(&os::create_private(&draft)?, 0, bytes) {
            Ok(()) => fs::rename(draft, self.path(spare)),
            Err(error) => os::remove_file(&draft).and(Err(error)),
        }
    }

    fn delete(&self, spare: Spare) -> io::Result<()> {
        match spare {
            Spare::File { .. } => fs::remove_file(self.path(spare)),
            Spare::Directory { .. } => fs::remove_dir(self.path(spare)),
        }
    }

    fn path(&self, spare: Spare) -> PathBuf {
        self.0.spares.join(spare.name())
    }

    /// Returns the spares, the smallest files first.
    fn list(&self) -> Vec<Spare> {
        let entries = fs::read_dir(&self.0.spares).into_iter().flatten().flatten();
        let mut spares: Vec<Spare> =
            entries.filter_map(|it| Spare::parse(it.file_name().to_str()?)).collect();
        spares.sort_unstable();
        spares
    }

    /// Applies `take` to the first spare that suits and that no other thread takes first.
    fn draw(&self, suits: impl Fn(Spare) -> bool, take: impl Fn(Spare) -> io::Result<()>) -> Option<Spare> {
        self.0.is_in_use.store(true, Ordering::Relaxed);
        for spare in self.list().into_iter().filter(|spare| suits(*spare)) {
            match take(spare) {
                Ok(()) => {
                    self.0.is_complete.store(false, Ordering::Relaxed);
                    return Some(spare);
                }
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                Err(_) => return None,
            }
        }
        None
    }

    /// Renames a spare file that holds `bytes` to `path`, and opens it.
    pub(super) fn take_file(&self, path: &Path, bytes: u64) -> Option<File> {
        self.draw(|spare| spare.capacity() >= Some(bytes), |spare| fs::rename(self.path(spare), path))?;
        let file = File::options().write(true).open(path).ok()?;
        // A crash may have undone the renaming of a spare that was already written.
        if file.metadata().ok()?.len() > 0 {
            file.set_len(0).ok()?;
        }
        Some(file)
    }

    /// Renames a spare directory to `path`. Returns whether there was one.
    pub(super) fn take_directory(&self, path: &Path) -> bool {
        self.draw(|spare| spare.capacity().is_none(), |spare| fs::rename(self.path(spare), path)).is_some()
    }

    /// Deletes the smallest spare file that holds `bytes`, and returns its capacity.
    fn release(&self, bytes: u64) -> Option<u64> {
        self.draw(|spare| spare.capacity() >= Some(bytes), |spare| self.delete(spare))?.capacity()
    }

    /// Replaces a file with a copy in a spare that has room for `bytes` more. A missing file counts as empty.
    fn move_to_spare(&self, path: &Path, bytes: u64) -> io::Result<()> {
        let metadata = match path.metadata() {
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            metadata => Some(metadata?),
        };
        let temporary = super::temporary_path(path)?;
        let length = metadata.as_ref().map_or(0, fs::Metadata::len);
        let file = self.take_file(&temporary, length + bytes).ok_or(ErrorKind::StorageFull)?;
        let prepare = || {
            metadata.map_or(Ok(()), |metadata| file.set_permissions(metadata.permissions()))?;
            super::read_if_exists(path)
        };
        let contents = prepare().inspect_err(|_| drop(fs::remove_file(&temporary)))?;
        super::write_and_rename(file, &temporary, path, &contents.unwrap_or_default())?;
        super::sync_parent(path)
    }
}

/// Returns whether an error means that a disk has no blocks or inodes left, or that a quota is used up.
#[must_use]
pub fn is_full(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded)
}

/// Runs an operation that creates `path` or writes up to `bytes` to it. While that meets a full disk, deletes
/// ever larger spares of the reserve that covers `path`, and runs it again.
///
/// # Errors
///
/// Returns the operation's last error.
pub fn retry<T>(path: &Path, bytes: u64, mut operation: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    let mut wanted = bytes;
    for _ in 0..RELEASES_MAX {
        let error = match operation() {
            Err(error) if is_full(&error) => error,
            result => return result,
        };
        match Reserve::of(path).and_then(|reserve| reserve.release(wanted)) {
            Some(released) => wanted = released + 1,
            None => return Err(error),
        }
    }
    operation()
}

/// Runs an operation that opens the file `path` and extends it by up to `bytes`. If that meets a full disk,
/// moves the file into a spare with enough room, or else proceeds as [`retry`] does. The operation must be
/// repeatable, and nothing else may write to the file meanwhile.
///
/// # Errors
///
/// Returns the operation's last error, or the error of a disk that fails while the file is moved.
pub fn extend<T>(path: &Path, bytes: u64, mut operation: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    let error = match operation() {
        Err(error) if is_full(&error) => error,
        result => return result,
    };
    match Reserve::of(path).ok_or(error)?.move_to_spare(path, bytes) {
        Err(error) if !is_full(&error) => Err(error),
        _ => retry(path, bytes, operation),
    }
}
