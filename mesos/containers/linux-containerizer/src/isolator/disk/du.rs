//! `disk/du`: measures a container's disk usage and can terminate it for exceeding its quota.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::ResourceStatistics;
use nix::fcntl::{OFlag, open};
use nix::sys::stat::Mode;

use super::{Quota, quotas};
use crate::isolation::IsolationOptions;
use crate::isolator::container_map::ContainerMap;
use crate::isolator::{BoxError, Isolator, LimitWatch, Subject};
use crate::usage::Processes;

/// Half of the kernel's path length limit. A container can nest directories deeper than any path can express.
const PATH_LENGTH_MAX: usize = 2048;

struct Disk {
    interval: Duration,
    enforce: bool,
    quotas: Arc<ContainerMap<Vec<Quota>>>,
    used: Arc<ContainerMap<BTreeMap<PathBuf, u64>>>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Disk {
        interval: options.container_disk_watch_interval.max(Duration::from_millis(1)),
        enforce: options.enforce_container_disk_quota,
        quotas: Arc::default(),
        used: Arc::default(),
    }))
}

/// Returns the disk usage below a directory, counting each file once. Symlinks are not followed, so volumes
/// linked into a sandbox are counted separately. Files deleted during the scan are skipped.
fn measure(directory: &Path) -> io::Result<u64> {
    let (mut sum, mut linked) = (0u64, BTreeSet::new());
    // A very deep path is relative to an open directory, which is stored with it.
    let mut waiting = vec![(directory.to_owned(), None::<Rc<OwnedFd>>)];
    let device = directory.metadata()?.dev();
    while let Some((mut path, mut held)) = waiting.pop() {
        if path.as_os_str().len() > PATH_LENGTH_MAX {
            let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
            let Ok(opened) = open(&path, flags, Mode::empty()) else { continue };
            path = format!("/proc/self/fd/{}", opened.as_raw_fd()).into();
            held = Some(Rc::new(opened));
        }
        let Ok(entries) = std::fs::read_dir(&path) else { continue };
        for entry in entries.flatten() {
            let Ok(metadata) = entry.metadata() else { continue };
            if metadata.dev() != device
                || (metadata.nlink() > 1 && metadata.is_file() && !linked.insert(metadata.ino()))
            {
                continue;
            }
            sum = sum.saturating_add(metadata.blocks().saturating_mul(512));
            if metadata.is_dir() {
                waiting.push((entry.path(), held.clone()));
            }
        }
    }
    Ok(sum)
}

impl Isolator for Disk {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        subjects.iter().try_for_each(|subject| self.update(subject))
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        if subject.id.is_root() {
            self.quotas.insert(&subject.id, quotas(subject));
        }
        Ok(())
    }

    fn watch(&self, subject: &Subject) -> Option<LimitWatch> {
        if !subject.id.is_root() {
            return None;
        }
        let (quotas, used, id) = (Arc::clone(&self.quotas), Arc::clone(&self.used), subject.id.clone());
        let (interval, enforce) = (self.interval, self.enforce);
        Some(Box::pin(async move {
            // The quotas are removed when the container is cleaned up.
            while let Some(now) = quotas.get(&id) {
                let measured = tokio::task::spawn_blocking(move || {
                    let scan = |quota: &Quota| Some((quota.clone(), measure(&quota.directory).ok()?));
                    now.iter().filter_map(scan).collect::<Vec<_>>()
                });
                let measured = measured.await.ok()?;
                let by_directory = measured.iter().map(|(quota, used)| (quota.directory.clone(), *used));
                used.insert(&id, by_directory.collect());
                let over = |(quota, used): &&(Quota, u64)| *used > quota.bytes && !quota.is_mounted();
                if let (true, Some((quota, used))) = (enforce, measured.iter().find(over)) {
                    return Some(quota.limitation(*used));
                }
                tokio::time::sleep(interval).await;
            }
            used.remove(&id);
            None
        }))
    }

    fn usage(
        &self,
        subject: &Subject,
        _: &Processes,
        statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        let Some(quotas) = self.quotas.get(&subject.id) else { return Ok(()) };
        let used = self.used.get(&subject.id);
        for quota in quotas.iter() {
            let used_bytes = used.as_ref().and_then(|used| used.get(&quota.directory)).copied();
            quota.report(used_bytes, statistics);
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.quotas.remove(&subject.id);
        self.used.remove(&subject.id);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::measure;

    #[test]
    fn files_beyond_the_path_length_limit_are_counted() {
        let directory = tempfile::tempdir().unwrap();
        let [top, above] = ["top", "above"].map(|name| directory.path().join(name));
        std::fs::create_dir(&top).unwrap();
        std::fs::write(top.join("file"), vec![1; 1 << 20]).unwrap();
        for _ in 0..40 {
            std::fs::create_dir(&above).unwrap();
            std::fs::rename(&top, above.join("d".repeat(250))).unwrap();
            std::fs::rename(&above, &top).unwrap();
        }
        assert!(measure(directory.path()).unwrap() >= 1 << 20);
    }

    #[test]
    fn hard_links_count_once_and_symlinks_are_not_followed() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        std::fs::create_dir(path("sub")).unwrap();
        let empty = measure(directory.path()).unwrap();
        std::fs::write(path("sub/file"), vec![1; 1 << 20]).unwrap();
        let one = measure(directory.path()).unwrap();
        assert!(one >= empty + (1 << 20) && one < empty + (2 << 20), "{empty} {one}");
        std::fs::hard_link(path("sub/file"), path("again")).unwrap();
        std::os::unix::fs::symlink("/usr", path("usr")).unwrap();
        assert!(measure(directory.path()).unwrap() < one + (1 << 16));
        assert!(measure(&path("absent")).is_err());
    }
}
