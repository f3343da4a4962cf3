//! Checkpoint and volume I/O. All functions block, so they must run outside of actors.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use mesos_updates::checkpoint::Change;
use mesos_workload::recovery::Disk;
use mesos_workload::{File, VolumeRemoval, records};

/// An error updating checkpoints or persistent volumes.
#[derive(Debug, thiserror::Error)]
pub(crate) enum DiskError {
    /// An error of [`stout::fs`], which already names the operation and the path.
    #[error(transparent)]
    Fs(#[from] io::Error),
    #[error("the disk has stalled: the write did not finish within {}", stout::duration::format(*.0))]
    Stalled(Duration),
    #[error("failed to link '{}' to '{}'", link.display(), target.display())]
    Link { link: PathBuf, target: PathBuf, source: io::Error },
    #[error("failed to remove empty files in '{}'", directory.display())]
    RemoveEmpty { directory: PathBuf, source: io::Error },
    #[error("failed to move the persistent volume {}", path.display())]
    MoveVolume { path: PathBuf, source: io::Error },
    #[error("failed to remove the persistent volume")]
    RemoveVolume(#[source] io::Error),
    #[error("failed to create the persistent volume")]
    CreateVolume(#[source] io::Error),
}

/// Atomically replaces each file, in order, creating parent directories. After a crash, each file has either
/// its old or its new content.
///
/// # Errors
///
/// Fails at the first file that cannot be written. Earlier files remain written.
pub(crate) fn write_files(files: &[File]) -> io::Result<()> {
    files.iter().try_for_each(|file| write_file(&file.path, &file.content))
}

fn write_file(path: &Path, content: &[u8]) -> io::Result<()> {
    path.parent().map_or(Ok(()), stout::fs::create_dir_durable)?;
    stout::fs::write_atomic(path, content)
}

/// Like [`write_files`], for a run that may have had tasks with the same IDs. Their terminal updates would make the new
/// tasks look completed after a restart.
pub(crate) fn write_task_files(files: &[File]) -> io::Result<()> {
    for updates in files.iter().filter(|file| file.path.exists()).filter_map(records::updates_of) {
        stout::fs::remove_file(&updates)?;
    }
    write_files(files)
}

/// Durably changes a file.
///
/// # Errors
///
/// Fails if the file cannot be written, or if there is none to append to.
pub(crate) fn apply(path: &Path, change: &Change) -> io::Result<()> {
    match change {
        Change::Append(bytes) => fs::metadata(path).and_then(|_| stout::fs::append(path, bytes)),
        Change::Replace(content) => write_file(path, content),
        // A read-only disk refuses even the removal of a file that does not exist.
        Change::Remove if !path.exists() => Ok(()),
        Change::Remove => stout::fs::remove_file(path),
    }
}

/// Points each symlink at its target directory, creating the directory and replacing any existing link.
pub(crate) fn make_links(links: &[(PathBuf, PathBuf)]) -> Result<(), DiskError> {
    for (link, target) in links {
        let failed = |source| DiskError::Link { link: link.clone(), target: target.clone(), source };
        stout::fs::create_dir_durable(target)?;
        stout::fs::reserve::retry(link, 0, || mesos_os::set_alias(target, link)).map_err(failed)?;
        if let Some(directory) = link.parent() {
            stout::fs::sync_dir(directory)?;
        }
    }
    Ok(())
}

/// Reservations and persistent volumes to commit.
#[derive(Debug, Clone)]
pub(crate) struct ResourceSync {
    /// The resulting operation states. They are checkpointed before the resources.
    pub(crate) operations: Option<File>,
    pub(crate) target: PathBuf,
    pub(crate) info: PathBuf,
    /// The encoded resources, or `None` if they are already committed.
    pub(crate) content: Option<Vec<u8>>,
    pub(crate) create: Vec<PathBuf>,
    pub(crate) remove: Vec<VolumeRemoval>,
}

/// Checkpoints the target resources, syncs the volume directories, and then commits the target. The sequence
/// is idempotent, so it can be repeated after a crash at any point.
pub(crate) fn sync_resources(sync: &ResourceSync) -> Result<(), DiskError> {
    write_files(sync.operations.as_slice())?;
    let Some(content) = &sync.content else { return Ok(()) };
    // A target left by a failed attempt would not match the new backup copy.
    stout::fs::remove_file(&sync.target)?;
    let target = File { path: sync.target.clone(), content: content.clone() };
    write_files(&[records::copy(&target), target])?;
    sync_volumes(&sync.create, &sync.remove)?;
    Ok(commit_resources(&sync.target, &sync.info)?)
}

/// Removes volume directories before creating new ones, because a new volume may reuse the path of a removed
/// one.
pub(crate) fn sync_volumes(create: &[PathBuf], remove: &[VolumeRemoval]) -> Result<(), DiskError> {
    for VolumeRemoval { path, keep_root, destination } in remove {
        if let Some(destination) = destination {
            move_volume(path, destination)
                .map_err(|source| DiskError::MoveVolume { path: path.clone(), source })?;
            continue;
        }
        let removed = if *keep_root { stout::fs::empty_dir(path) } else { stout::fs::remove_dir(path) };
        removed.map_err(DiskError::RemoveVolume)?;
    }
    for path in create {
        stout::fs::create_dir_durable(path).map_err(DiskError::CreateVolume)?;
    }
    Ok(())
}

/// Renames a directory durably. It may have been renamed already, before a crash.
fn move_volume(from: &Path, to: &Path) -> std::io::Result<()> {
    if from.try_exists()? {
        to.parent().map_or(Ok(()), stout::fs::create_dir_durable)?;
        std::fs::rename(from, to)?;
    }
    [to, from].into_iter().filter_map(Path::parent).filter(|it| it.exists()).try_for_each(stout::fs::sync_dir)
}

/// Commits the target reservations and volumes by renaming `target` to `info`.
///
/// # Errors
///
/// Fails if the file cannot be renamed.
pub(crate) fn commit_resources(target: &Path, info: &Path) -> io::Result<()> {
    let settle = || info.parent().map_or(Ok(()), stout::fs::sync_dir);
    let (target_copy, info_copy) = (records::copy_path(target), records::copy_path(info));
    // A crash may leave the file without a backup copy, but never next to the copy of another version.
    stout::fs::remove_file(&info_copy)?;
    settle()?;
    stout::fs::replace(target, info)?;
    settle()?;
    // A target written by an Apache Mesos agent has no backup copy.
    if target_copy.exists() { stout::fs::replace(&target_copy, &info_copy) } else { Ok(()) }
}

/// Removes empty checkpoint files under a directory, because a later start would treat them as corrupt.
pub(crate) fn remove_empty_checkpoints(directory: &Path) -> Result<(), DiskError> {
    let failed = |source| DiskError::RemoveEmpty { directory: directory.to_owned(), source };
    let entries = match fs::read_dir(directory) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        entries => entries.map_err(failed)?,
    };
    for entry in entries {
        let entry = entry.map_err(failed)?;
        let path = entry.path();
        if entry.file_type().map_err(failed)?.is_dir() {
            remove_empty_checkpoints(&path)?;
        } else if records::is_never_empty(&path) && entry.metadata().map_err(failed)?.len() == 0 {
            fs::remove_file(path).map_err(failed)?;
        }
    }
    Ok(())
}

/// The real file system, as used by recovery.
pub(crate) struct StdDisk;

impl Disk for StdDisk {
    fn read(&self, path: &Path) -> io::Result<Option<Vec<u8>>> {
        stout::fs::read_if_exists(path)
    }

    fn directories(&self, path: &Path) -> io::Result<Vec<String>> {
        let entries = match fs::read_dir(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries?,
        };
        let mut names = Vec::new();
        for entry in entries {
            let entry = entry?;
            // `file_type` does not follow symlinks, so links to directories are skipped.
            if entry.file_type()?.is_dir() {
                names.push(entry.file_name().to_string_lossy().into_owned());
            }
        }
        names.sort_unstable();
        Ok(names)
    }

    fn link(&self, path: &Path) -> io::Result<Option<String>> {
        match mesos_os::read_alias(path) {
            Ok(target) => Ok(target.file_name().map(|name| name.to_string_lossy().into_owned())),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }
}

/// The real file system, with the newer content of the checkpoints whose files are behind.
pub(crate) struct Overlay<'a>(pub(crate) &'a HashMap<PathBuf, Vec<u8>>);

impl Disk for Overlay<'_> {
    fn read(&self, path: &Path) -> io::Result<Option<Vec<u8>>> {
        self.0.get(path).map_or_else(|| StdDisk.read(path), |content| Ok(Some(content.clone())))
    }

    fn directories(&self, path: &Path) -> io::Result<Vec<String>> {
        StdDisk.directories(path)
    }

    fn link(&self, path: &Path) -> io::Result<Option<String>> {
        StdDisk.link(path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn task_that_reuses_an_id_starts_without_updates() {
        let directory = tempfile::tempdir().unwrap();
        let task = [File { path: directory.path().join("t/task.info"), content: b"task".to_vec() }];
        let updates = directory.path().join("t/task.updates");
        // A kill can overtake the first checkpoint.
        write_file(&updates, b"killed").unwrap();
        write_task_files(&task).unwrap();
        assert_eq!(fs::read(&updates).unwrap(), b"killed");

        write_task_files(&task).unwrap();
        assert!(!updates.exists());
        assert_eq!(fs::read(&task[0].path).unwrap(), b"task");
    }

    #[test]
    fn append_needs_the_beginning_of_the_file() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("task.updates");
        let append = Change::Append(b"two".to_vec());
        apply(&path, &append).unwrap_err();
        apply(&path, &Change::Replace(b"one".to_vec())).unwrap();
        apply(&path, &append).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"onetwo");
    }

    #[test]
    fn links_point_to_the_latest_run() {
        let directory = tempfile::tempdir().unwrap();
        let (link, runs) = (directory.path().join("runs/latest"), directory.path().join("runs"));
        for run in ["a", "b"] {
            make_links(&[(link.clone(), runs.join(run))]).unwrap();
            assert_eq!(StdDisk.link(&link).unwrap(), Some(run.to_owned()));
        }
        assert_eq!(StdDisk.directories(&runs).unwrap(), vec!["a".to_owned(), "b".to_owned()]);
        assert_eq!(StdDisk.link(&runs.join("none")).unwrap(), None);
        assert_eq!(StdDisk.directories(&runs.join("none")).unwrap(), Vec::<String>::new());
    }

    #[test]
    fn sync_creates_and_removes_volumes_but_keeps_mount_points() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        fs::create_dir_all(path("mount/below")).unwrap();
        fs::write(path("mount/file"), b"x").unwrap();
        fs::create_dir_all(path("gone/below")).unwrap();
        let sync = ResourceSync {
            operations: Some(File { path: path("meta/operations"), content: b"ended".to_vec() }),
            target: path("meta/resources.target"),
            info: path("meta/resources.info"),
            content: Some(b"content".to_vec()),
            create: vec![path("volumes/roles/web/v")],
            remove: vec![
                VolumeRemoval { path: path("mount"), keep_root: true, destination: None },
                VolumeRemoval { path: path("gone"), keep_root: false, destination: None },
                VolumeRemoval { path: path("never"), keep_root: false, destination: None },
            ],
        };
        sync_resources(&sync).unwrap();
        assert!(path("volumes/roles/web/v").is_dir());
        assert_eq!(fs::read_dir(path("mount")).unwrap().count(), 0);
        assert!(!path("gone").exists());
        assert_eq!(fs::read(path("meta/resources.info")).unwrap(), b"content");
        assert!(!path("meta/resources.target").exists());
        assert_eq!(fs::read(path("meta/operations")).unwrap(), b"ended");
        sync_resources(&ResourceSync { content: None, ..sync }).unwrap();
        assert!(path("meta/resources.info").exists());
    }

    #[test]
    fn volume_that_reuses_a_destroyed_path_is_empty() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("v");
        fs::create_dir_all(path.join("old")).unwrap();
        let gone = VolumeRemoval { path: path.clone(), keep_root: false, destination: None };
        sync_volumes(std::slice::from_ref(&path), &[gone]).unwrap();
        assert_eq!(fs::read_dir(path).unwrap().count(), 0);
    }
}
