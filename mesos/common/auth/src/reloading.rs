//! A value that follows the changes of its file.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use parking_lot::Mutex;
use tracing::{error, info};

/// The minimum interval between checks for a changed file.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

type Load<T> = Box<dyn Fn(&Path) -> Result<T, String> + Send + Sync>;

/// A file's modification time, length and index.
type Stamp = (SystemTime, u64, u64);

/// A value that is loaded again when its file changes. If the new file is invalid, the old value stays.
pub struct Reloading<T> {
    path: PathBuf,
    load: Load<T>,
    current: Mutex<Current<T>>,
}

struct Current<T> {
    value: Arc<T>,
    stamp: Option<Stamp>,
    checked: Instant,
}

impl<T> Reloading<T> {
    /// Loads the first value.
    ///
    /// # Errors
    ///
    /// Returns the error of `load`.
    pub fn new<E: fmt::Display>(
        path: &Path,
        load: impl Fn(&Path) -> Result<T, E> + Send + Sync + 'static,
    ) -> Result<Self, E> {
        let current = Current { stamp: stamp(path), value: Arc::new(load(path)?), checked: Instant::now() };
        let load = Box::new(move |path: &Path| load(path).map_err(|error| error.to_string()));
        Ok(Self { path: path.to_owned(), load, current: Mutex::new(current) })
    }

    /// Returns the current value.
    pub fn get(&self) -> Arc<T> {
        let mut current = self.current.lock();
        if current.checked.elapsed() >= CHECK_INTERVAL {
            current.checked = Instant::now();
            self.refresh(&mut current);
        }
        Arc::clone(&current.value)
    }

    fn refresh(&self, current: &mut Current<T>) {
        let (stamp, path) = (stamp(&self.path), self.path.display());
        if stamp.is_none() || std::mem::replace(&mut current.stamp, stamp) == stamp {
            return;
        }
        match (self.load)(&self.path) {
            Ok(value) => {
                info!(%path, "reloaded a changed file");
                current.value = Arc::new(value);
            }
            Err(error) => error!(%path, error, "failed to reload a file; keeping its previous contents"),
        }
    }
}

/// Returns `None` for a pipe, which can be read only once, and for an empty file, which is being rewritten.
fn stamp(path: &Path) -> Option<Stamp> {
    let metadata = path.metadata().ok().filter(|it| it.is_file() && it.len() > 0)?;
    Some((metadata.modified().ok()?, metadata.len(), mesos_os::file_index(path).ok()?))
}

impl<T> fmt::Debug for Reloading<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Reloading").field(&self.path).finish()
    }
}
