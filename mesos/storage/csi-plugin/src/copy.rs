//! Copies of a volume that hold its content at one point in time.
//!
//! The file system of a mounted image is frozen for the copy. A directory or a block device cannot be frozen by the
//! plugin, so their writers must be idle or frozen by the caller, and the copy is refused if they were not.

use std::ffi::OsStr;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use libprocess_grpc::Status;

use crate::commands::run;
use crate::mounts;
use crate::options::Backing;
use crate::record::Volume;

/// Longer than the resolution of file timestamps, so that a later write gets another one.
const TIMESTAMP_TICK: Duration = Duration::from_millis(20);

/// Freezes the file system at `$1`, and thaws it when the input closes or after `$2` seconds. As a separate process,
/// it also does so if the plugin is killed. Succeeds if the input closed in time.
const FREEZE_SCRIPT: &str = r#"
trap '' HUP INT TERM PIPE
fsfreeze --freeze "$1" || exit
echo
timeout --foreground --signal=KILL "$2" cat >/dev/null
status=$?
fsfreeze --unfreeze "$1" && exit "$status"
"#;

/// The content to copy.
pub(crate) struct Original {
    path: PathBuf,
    writers: Writers,
}

/// What may change an original during the copy.
enum Writers {
    None,
    /// Processes that use the directory.
    Directory,
    /// Processes that use the loop device of the image.
    Device(String),
    /// The file system in the image, which is mounted at this path.
    FileSystem(PathBuf),
}

impl Original {
    pub(crate) fn of_snapshot(path: PathBuf) -> Self {
        Self { path, writers: Writers::None }
    }

    pub(crate) fn of_volume(volume: &Volume, path: PathBuf) -> Result<Self, Status> {
        let writers = match (volume.backing, mount_point(volume)?) {
            (Backing::Directory, _) if volume.published.is_empty() => Writers::None,
            (Backing::Directory, _) => Writers::Directory,
            (Backing::Image, Some(mount_point)) => Writers::FileSystem(mount_point),
            (Backing::Image, None) => mounts::loop_of(&path)?.map_or(Writers::None, Writers::Device),
        };
        Ok(Self { path, writers })
    }

    /// Copies the content to a new path, and flushes the copy to disk.
    pub(crate) fn copy_to(&self, copy: &Path, freeze_timeout: Duration) -> Result<(), Status> {
        match &self.writers {
            Writers::None => self.run_cp(copy)?,
            Writers::Directory => self.copy_unchanged(copy)?,
            Writers::Device(device) => {
                run("sync", [device])?;
                self.copy_unchanged(copy)?;
            }
            Writers::FileSystem(mount_point) => self.copy_frozen(copy, mount_point, freeze_timeout)?,
        }
        let scope = if copy.is_dir() { "--file-system" } else { "--" };
        run("sync", [scope.as_ref(), copy.as_os_str()]).map(drop)
    }

    fn run_cp(&self, copy: &Path) -> Result<(), Status> {
        let options = ["--archive", "--sparse=always", "--reflink=auto", "--no-target-directory"];
        let paths = [self.path.as_os_str(), copy.as_os_str()];
        run("cp", options.map(OsStr::new).into_iter().chain(paths)).map(drop)
    }

    fn copy_unchanged(&self, copy: &Path) -> Result<(), Status> {
        let before = fingerprint(&self.path)?;
        std::thread::sleep(TIMESTAMP_TICK);
        let copied = self.run_cp(copy);
        if fingerprint(&self.path)? != before {
            return Err(modified());
        }
        copied
    }

    fn copy_frozen(&self, copy: &Path, mount_point: &Path, timeout: Duration) -> Result<(), Status> {
        let failed =
            |error: io::Error| Status::internal(format!("failed to freeze the file system: {error}"));
        let mut command = Command::new("sh");
        command.args(["-c", FREEZE_SCRIPT, "sh"]).arg(mount_point).arg(timeout.as_secs_f64().to_string());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).process_group(0);
        let mut freezer = command.spawn().map_err(failed)?;
        let is_frozen = freezer.stdout.as_mut().is_some_and(|output| output.read_exact(&mut [0]).is_ok());
        let copied = is_frozen.then(|| self.run_cp(copy));
        // This closes the freezer's input.
        let output = freezer.wait_with_output().map_err(failed)?;
        match copied {
            Some(copied) if output.status.success() => copied,
            Some(_) => Err(Status::failed_precondition(format!(
                "the volume is in use, and its file system did not stay frozen until the copy ended (the limit is \
                 {}): stop its tasks, or raise the plugin's --freeze-timeout",
                stout::duration::format(timeout)
            ))),
            None => Err(Status::failed_precondition(format!(
                "the volume is in use, and its file system cannot be frozen: {}",
                String::from_utf8_lossy(&output.stderr).trim()
            ))),
        }
    }
}

/// Thaws an image that stayed frozen because the plugin was killed together with its child processes.
pub(crate) fn thaw(volume: &Volume) {
    if let (Backing::Image, Ok(Some(path))) = (volume.backing, mount_point(volume)) {
        // It usually fails, because the file system is not frozen.
        let _ = run("fsfreeze", ["--unfreeze".as_ref(), path.as_os_str()]);
    }
}

/// Returns the staging path, if the volume is mounted there.
fn mount_point(volume: &Volume) -> Result<Option<PathBuf>, Status> {
    let Some(staged) = volume.staged.as_ref().filter(|staged| !staged.usage.access.is_block()) else {
        return Ok(None);
    };
    let path = PathBuf::from(&staged.path);
    Ok(mounts::is_mounted(&path)?.then_some(path))
}

fn modified() -> Status {
    Status::failed_precondition(
        "the volume is in use and was modified during the copy: repeat the request, or stop its tasks first",
    )
}

/// Returns a hash that changes with any file under `root`.
fn fingerprint(root: &Path) -> Result<u64, Status> {
    let scan = || -> io::Result<u64> {
        let (mut sum, mut waiting) = (0_u64, vec![root.to_owned()]);
        while let Some(path) = waiting.pop() {
            let found = path.symlink_metadata()?;
            let mut hasher = DefaultHasher::new();
            (&path, found.ino(), found.size(), found.ctime(), found.ctime_nsec()).hash(&mut hasher);
            sum = sum.wrapping_add(hasher.finish());
            if found.is_dir() {
                for entry in path.read_dir()? {
                    waiting.push(entry?.path());
                }
            }
        }
        Ok(sum)
    };
    scan().map_err(|error| match error.kind() {
        io::ErrorKind::NotFound if root.exists() => modified(),
        _ => crate::store::failed("read", root, &error),
    })
}
