//! Log files in a sandbox that the container's user owns.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::OwnedFd;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::Arc;

use mesos_containerizer_api::{Log, LogDirectory};
use nix::fcntl::{OFlag, openat, renameat};
use nix::sys::stat::Mode;
use nix::unistd::{Gid, Uid, UnlinkatFlags, unlinkat};

use crate::{Rotation, sandbox};

/// The owner of the files, if different from this process's user.
pub(super) type Owner = Option<(Uid, Gid)>;

/// Opens the log file `name` in `directory`.
pub(super) fn open(
    directory: &Path,
    name: &'static str,
    rotation: Rotation,
    owner: Owner,
) -> io::Result<Log> {
    Log::open(
        Arc::new(UserDirectory { directory: sandbox::open_directory(directory)?, owner }),
        name,
        rotation,
    )
}

/// A directory that belongs to the container's user, who can replace its files with anything. It is therefore
/// opened only once, and symbolic links in it are never followed.
struct UserDirectory {
    directory: OwnedFd,
    owner: Owner,
}

impl LogDirectory for UserDirectory {
    fn append(&self, name: &str) -> io::Result<File> {
        create(&self.directory, name, self.owner)
    }

    fn read(&self, name: &str) -> io::Result<File> {
        let flags = OFlag::O_RDONLY | OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_CLOEXEC;
        let file = File::from(openat(&self.directory, name, flags, Mode::empty())?);
        check(&file, name, self.owner)?;
        Ok(file)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        Ok(renameat(&self.directory, from, &self.directory, to)?)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        Ok(unlinkat(&self.directory, name, UnlinkatFlags::NoRemoveDir)?)
    }

    fn spare_block(&self) -> Option<File> {
        let flags = OFlag::O_TMPFILE | OFlag::O_WRONLY | OFlag::O_CLOEXEC;
        let mut file = File::from(openat(&self.directory, ".", flags, Mode::empty()).ok()?);
        file.write_all(&[0]).ok().map(|()| file)
    }
}

/// Rejects anything that the user may have substituted for a log file.
fn check(file: &File, name: &str, owner: Owner) -> io::Result<()> {
    let metadata = file.metadata()?;
    let reject = |what| Err(io::Error::new(io::ErrorKind::InvalidInput, format!("'{name}' is {what}")));
    if !metadata.is_file() {
        return reject("not a regular file");
    }
    // Without `fs.protected_hardlinks`, the user can hard link any file on the host to this name.
    if metadata.nlink() > 1 && owner.is_some_and(|(user, _)| metadata.uid() != user.as_raw()) {
        return reject("a hard link to a file owned by another user");
    }
    Ok(())
}

fn create(directory: &OwnedFd, name: &str, owner: Owner) -> io::Result<File> {
    // O_NONBLOCK prevents blocking on a FIFO substituted for the file. It has no effect on regular files.
    let flags = OFlag::O_WRONLY
        | OFlag::O_CREAT
        | OFlag::O_APPEND
        | OFlag::O_NOFOLLOW
        | OFlag::O_NONBLOCK
        | OFlag::O_CLOEXEC;
    // Who may not list a sandbox could still guess these names.
    let for_others = Mode::from_bits_truncate(nix::sys::stat::fstat(directory)?.st_mode) & Mode::S_IROTH;
    let mode = Mode::S_IRUSR | Mode::S_IWUSR | Mode::S_IRGRP | for_others;
    let file = File::from(openat(directory, name, flags, mode)?);
    check(&file, name, owner)?;
    sandbox::set_owner(&file, owner)?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::io::{BufReader, Read};
    use std::os::unix::fs::symlink;

    use super::*;

    fn limited(size_max: u64) -> Rotation {
        Rotation { size_max: Some(size_max), ..Rotation::default() }
    }

    #[test]
    fn rotated_files_are_numbered_and_compressed() {
        for (compresses, delays_compression, names) in [
            (false, false, ["stdout", "stdout.1", "stdout.2", "stdout.3"]),
            (true, false, ["stdout", "stdout.1.gz", "stdout.2.gz", "stdout.3.gz"]),
            (true, true, ["stdout", "stdout.1", "stdout.2.gz", "stdout.3.gz"]),
        ] {
            let directory = tempfile::tempdir().unwrap();
            let rotation = Rotation { kept: 3, compresses, delays_compression, ..limited(4) };
            let mut log = open(directory.path(), "stdout", rotation, None).unwrap();
            for number in 0..9 {
                log.append(format!("{number:04}").as_bytes()).unwrap();
            }
            log.finish();
            let entries = fs::read_dir(directory.path()).unwrap();
            let mut found: Vec<_> = entries.map(|entry| entry.unwrap().file_name()).collect();
            found.sort();
            assert_eq!(found.remove(0), ".stdout.rotated");
            assert_eq!(found, names);
            for (age, name) in names.into_iter().enumerate() {
                let mut text = String::new();
                let file = File::open(directory.path().join(name)).unwrap();
                match name.ends_with(".gz") {
                    true => flate2::read::GzDecoder::new(file).read_to_string(&mut text).unwrap(),
                    false => BufReader::new(file).read_to_string(&mut text).unwrap(),
                };
                assert_eq!(text, format!("{:04}", 8 - age), "{name}");
            }
        }
    }

    #[test]
    fn oversized_file_is_not_compressed() {
        let directory = tempfile::tempdir().unwrap();
        let rotation = Rotation { compresses: true, ..limited(4) };
        let mut log = open(directory.path(), "stdout", rotation, None).unwrap();
        File::options().write(true).open(directory.path().join("stdout")).unwrap().set_len(1 << 20).unwrap();
        log.append(b"12345").unwrap();
        log.finish();
        assert_eq!(
            ["stdout.1", "stdout.1.gz"].map(|name| directory.path().join(name).exists()),
            [true, false]
        );
    }

    #[test]
    fn full_file_is_truncated_when_no_rotated_files_are_kept() {
        let directory = tempfile::tempdir().unwrap();
        let mut log = open(directory.path(), "stdout", Rotation { kept: 0, ..limited(4) }, None).unwrap();
        log.append(b"12345678").unwrap();
        assert_eq!(fs::read_to_string(directory.path().join("stdout")).unwrap(), "5678");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 2);
        assert_eq!(fs::read_to_string(directory.path().join(".stdout.rotated")).unwrap(), "4");
    }

    #[test]
    fn file_stays_within_size_limit_and_one_rotated_file_is_kept() {
        let directory = tempfile::tempdir().unwrap();
        let mut log = open(directory.path(), "stdout", limited(10), None).unwrap();
        let read = |name: &str| fs::read_to_string(directory.path().join(name)).unwrap_or_default();
        log.append(b"12345").unwrap();
        log.append(b"67890").unwrap();
        assert_eq!((read("stdout").as_str(), read("stdout.1").as_str()), ("1234567890", ""));
        log.append(b"abc").unwrap();
        assert_eq!((read("stdout").as_str(), read("stdout.1").as_str()), ("abc", "1234567890"));
        log.append(b"longer than the bound").unwrap();
        assert_eq!((read("stdout").as_str(), read("stdout.1").as_str()), ("d", "n the boun"));
        assert_eq!(read(".stdout.rotated"), "33");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 3);
    }

    #[test]
    fn hard_link_to_another_users_file_is_rejected() {
        let directory = tempfile::tempdir().unwrap();
        let foreign = directory.path().join("foreign");
        fs::write(&foreign, "").unwrap();
        fs::hard_link(&foreign, directory.path().join("stdout")).unwrap();
        let user = (Uid::from_raw(Uid::effective().as_raw() + 1), Gid::effective());
        let error = open(directory.path(), "stdout", limited(4), Some(user)).err().unwrap();
        assert!(error.to_string().contains("a file owned by another user"), "{error}");
    }

    #[test]
    fn planted_symlinks_and_fifos_are_not_written_to() {
        let (directory, outside) = (tempfile::tempdir().unwrap(), tempfile::NamedTempFile::new().unwrap());
        symlink(outside.path(), directory.path().join("stdout")).unwrap();
        assert!(open(directory.path(), "stdout", limited(4), None).is_err());
        nix::unistd::mkfifo(&directory.path().join("stderr"), Mode::S_IRWXU).unwrap();
        assert!(open(directory.path(), "stderr", limited(4), None).is_err());

        let mut log = open(directory.path(), "other", limited(4), None).unwrap();
        log.append(b"1234").unwrap();
        fs::remove_file(directory.path().join("other")).unwrap();
        symlink(outside.path(), directory.path().join("other")).unwrap();
        // Rotation renames the symlink just as it would the file.
        log.append(b"5678").unwrap();
        assert_eq!(fs::read_to_string(outside.path()).unwrap(), "");
        assert_eq!(fs::read_to_string(directory.path().join("other")).unwrap(), "5678");
    }
}
