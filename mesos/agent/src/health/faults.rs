//! Tries out what every launch needs: a write to the work directory, a process and some descriptors.

use std::io::{self, ErrorKind, Write};
use std::path::Path;

use mesos_api::ext::v1::agent_condition::Kind;
use mesos_os::{Disk, shortage};
use stout::fs::reserve::{self, Reserve};

use super::Finding;

/// Less than this does not hold the sandbox and the checkpoints of one task.
const FREE_BYTES_MIN: u64 = 1 << 20;
const FREE_INODES_MIN: u64 = 32;

/// It is too large to be stored in an inode, and has no zeros, which some file systems do not store.
const CONTENT: [u8; 4096] = [0xa5; 4096];

/// Why launches would fail. The text has no amounts, so it changes only with the cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Fault {
    pub(super) kind: Kind,
    pub(super) finding: Finding,
}

impl Fault {
    pub(super) const KINDS: [Kind; 5] =
        [Kind::DiskFull, Kind::DiskFailed, Kind::DiskStalled, Kind::NoProcesses, Kind::NoDescriptors];

    fn of_host(kind: Kind, message: &str) -> Self {
        Self { kind, finding: Finding { subject: String::new(), message: message.to_owned() } }
    }

    fn of_disk(kind: Kind, directory: &Path, message: impl Into<String>) -> Self {
        Self { kind, finding: Finding { subject: directory.display().to_string(), message: message.into() } }
    }

    pub(super) fn no_processes() -> Self {
        let message = "cannot start processes; stop the task that holds the process IDs, or raise the limit";
        Self::of_host(Kind::NoProcesses, message)
    }

    pub(super) fn stalled(directory: &Path) -> Self {
        let message =
            "a small write does not finish; check the device, and whether the file system is frozen";
        Self::of_disk(Kind::DiskStalled, directory, message)
    }
}

pub(super) fn of_processes() -> Option<Fault> {
    shortage::lacks_processes().then(Fault::no_processes)
}

pub(super) fn of_descriptors() -> Option<Fault> {
    let message = "cannot open files; raise the agent's limit, or run fewer tasks on it";
    shortage::lacks_descriptors().then(|| Fault::of_host(Kind::NoDescriptors, message))
}

/// Blocks for as long as the disk does.
pub(super) fn of_disk(directory: &Path) -> Option<Fault> {
    let written = write(directory);
    // The error then says nothing about the disk.
    if written.is_err() && shortage::lacks_descriptors() {
        return None;
    }
    // Launches must not use up what is kept for the tasks that already run.
    let is_on_reserve = Reserve::of(directory).is_some_and(|reserve| reserve.is_in_use());
    judge(directory, written, mesos_os::disk(directory).unwrap_or_default(), is_on_reserve)
}

/// Writes a file without a name, which leaves nothing behind, and does not draw on the reserve.
fn write(directory: &Path) -> io::Result<()> {
    let mut file = tempfile::tempfile_in(directory)?;
    file.write_all(&CONTENT)?;
    file.sync_all()
}

fn judge(directory: &Path, written: io::Result<()>, disk: Disk, is_on_reserve: bool) -> Option<Fault> {
    let lacks_inodes = disk.inodes > 0 && disk.inodes_free < FREE_INODES_MIN;
    let lacks_blocks = disk.total > 0 && disk.free < FREE_BYTES_MIN;
    let is_full = match written {
        Ok(()) => lacks_inodes || lacks_blocks || is_on_reserve,
        Err(error) if reserve::is_full(&error) => true,
        // A launch creates a missing directory again.
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::OutOfMemory) => false,
        Err(error) => {
            let message = format!("cannot write a file: {error}; repair the file system or its device");
            return Some(Fault::of_disk(Kind::DiskFailed, directory, message));
        }
    };
    let share = |free: u64, total: u64| if total == 0 { 1.0 } else { free as f64 / total as f64 };
    let are_inodes_scarcer = share(disk.inodes_free, disk.inodes) < share(disk.available, disk.total);
    let message = match lacks_inodes || are_inodes_scarcer {
        true => "no inodes are left for new tasks; remove files, or stop the task that creates them",
        false => "no space is left for new tasks; free some, or stop the task that fills the disk",
    };
    is_full.then(|| Fault::of_disk(Kind::DiskFull, directory, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOMY: Disk =
        Disk { total: 1 << 30, free: 1 << 29, available: 1 << 29, inodes: 1000, inodes_free: 900 };

    #[test]
    fn disk_fault_names_its_cause() {
        let no_blocks = Disk { free: 0, available: 0, ..ROOMY };
        let no_inodes = Disk { inodes_free: 3, ..ROOMY };
        let dynamic_inodes = Disk { inodes: 0, inodes_free: 0, ..ROOMY };
        for (error, disk, is_on_reserve, expected) in [
            (None, ROOMY, false, None),
            (None, dynamic_inodes, false, None),
            (None, Disk::default(), false, None),
            (Some(ErrorKind::NotFound), Disk::default(), false, None),
            (None, no_blocks, false, Some((Kind::DiskFull, "no space"))),
            (None, no_inodes, false, Some((Kind::DiskFull, "no inodes"))),
            (None, ROOMY, true, Some((Kind::DiskFull, "no space"))),
            (Some(ErrorKind::StorageFull), no_inodes, false, Some((Kind::DiskFull, "no inodes"))),
            (Some(ErrorKind::QuotaExceeded), ROOMY, false, Some((Kind::DiskFull, "no space"))),
            (Some(ErrorKind::ReadOnlyFilesystem), no_blocks, true, Some((Kind::DiskFailed, "cannot write"))),
        ] {
            let written = error.map_or(Ok(()), |kind| Err(kind.into()));
            let fault = judge(Path::new("/work"), written, disk, is_on_reserve);
            assert_eq!(fault.as_ref().map(|it| it.kind), expected.map(|it| it.0), "{error:?} {disk:?}");
            if let Some((fault, (_, start))) = fault.zip(expected) {
                assert!(fault.finding.message.starts_with(start), "{fault:?}");
            }
        }
    }

    #[test]
    fn working_host_has_no_faults_and_keeps_no_file() {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!([of_disk(directory.path()), of_processes(), of_descriptors()], [None, None, None]);
        assert_eq!(directory.path().read_dir().unwrap().count(), 0);
    }
}
