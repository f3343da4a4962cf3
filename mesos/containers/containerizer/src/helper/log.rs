//! A size-limited, rotating log file in the sandbox.

use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::OwnedFd;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::thread::{self, JoinHandle};

use flate2::Compression;
use flate2::write::GzEncoder;
use nix::errno::Errno;
use nix::fcntl::{OFlag, openat, renameat};
use nix::sys::stat::Mode;
use nix::unistd::{Gid, Uid, UnlinkatFlags, fchown, unlinkat};

use crate::{Rotation, sandbox};

/// The owner of the files, if different from this process's user.
pub(super) type Owner = Option<(Uid, Gid)>;

/// The file name suffix of a compressed log.
const GZIP_SUFFIX: &str = ".gz";

/// Writes to `<name>` and renames it to `<name>.1` when it would exceed its size limit.
///
/// The directory belongs to the container's user, who can replace the file with anything. The directory is
/// therefore opened only once, and symbolic links in it are never followed.
pub(super) struct Log {
    directory: OwnedFd,
    name: &'static str,
    rotation: Rotation,
    owner: Owner,
    file: File,
    size: u64,
    /// The thread that is compressing a rotated file.
    compression: Option<JoinHandle<()>>,
}

impl Log {
    pub(super) fn open(
        directory: &Path,
        name: &'static str,
        rotation: Rotation,
        owner: Owner,
    ) -> io::Result<Self> {
        let directory = sandbox::open_directory(directory)?;
        let file = create(&directory, name, owner)?;
        let size = file.metadata()?.len();
        Ok(Self { directory, name, rotation, owner, file, size, compression: None })
    }

    /// Appends bytes to the file, rotating first if they would exceed the size limit.
    pub(super) fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        let size_max = self.rotation.size_max.unwrap_or(u64::MAX);
        for chunk in bytes.chunks(usize::try_from(size_max).unwrap_or(usize::MAX).max(1)) {
            let length = chunk.len() as u64;
            if self.size > 0 && self.size.saturating_add(length) > size_max {
                self.rotate()?;
            }
            self.file.write_all(chunk)?;
            self.size = self.size.saturating_add(length);
        }
        Ok(())
    }

    /// Returns the name of the rotated file of the given age.
    fn rotated_name(&self, age: u32) -> String {
        format!("{}.{age}", self.name)
    }

    fn rotate(&mut self) -> io::Result<()> {
        self.finish_compression();
        if self.rotation.kept == 0 || !self.shift() {
            self.file.set_len(0)?;
            self.size = 0;
            return Ok(());
        }
        self.file = create(&self.directory, self.name, self.owner)?;
        self.size = self.file.metadata()?.len();
        self.start_compression();
        Ok(())
    }

    /// Increments the number of each rotated file and renames the current file to `<name>.1`. Returns `false`
    /// if something, such as a directory, blocks that rename.
    fn shift(&self) -> bool {
        // Remove the oldest file explicitly, because renaming a compressed file would not overwrite it.
        let _ = unlinkat(
            &self.directory,
            self.rotated_name(self.rotation.kept).as_str(),
            UnlinkatFlags::NoRemoveDir,
        );
        for age in (1..self.rotation.kept).rev() {
            let (from, to) = (self.rotated_name(age), self.rotated_name(age + 1));
            for suffix in ["", GZIP_SUFFIX] {
                let (from, to) = (format!("{from}{suffix}"), format!("{to}{suffix}"));
                // The user may have removed the file.
                let _ = renameat(&self.directory, from.as_str(), &self.directory, to.as_str());
            }
        }
        let newest = self.rotated_name(1);
        matches!(
            renameat(&self.directory, self.name, &self.directory, newest.as_str()),
            Ok(()) | Err(Errno::ENOENT)
        )
    }

    /// Compresses the newest eligible rotated file in the background.
    fn start_compression(&mut self) {
        let age = 1 + u32::from(self.rotation.delays_compression);
        if !self.rotation.compresses || age > self.rotation.kept {
            return;
        }
        let (name, owner) = (self.rotated_name(age), self.owner);
        let size_max = self.rotation.size_max.unwrap_or(u64::MAX);
        let Ok(directory) = self.directory.try_clone() else { return };
        // A file that cannot be compressed is left as is.
        let compression =
            thread::Builder::new().spawn(move || drop(compress(&directory, &name, owner, size_max)));
        self.compression = compression.ok();
    }

    /// Waits for any compression in progress to finish.
    pub(super) fn finish_compression(&mut self) {
        if let Some(compression) = self.compression.take() {
            let _ = compression.join();
        }
    }
}

/// Replaces a file with its compressed version. A file over the size limit was enlarged by the user and is
/// rejected: it could keep this process, which is outside the container's resource limits, busy for days.
fn compress(directory: &OwnedFd, name: &str, owner: Owner, size_max: u64) -> io::Result<()> {
    let flags = OFlag::O_RDONLY | OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_CLOEXEC;
    let file = File::from(openat(directory, name, flags, Mode::empty())?);
    check(&file, name, owner)?;
    if file.metadata()?.len() > size_max {
        return Err(io::ErrorKind::FileTooLarge.into());
    }
    let compressed = format!("{name}{GZIP_SUFFIX}");
    let removed = unlinkat(directory, compressed.as_str(), UnlinkatFlags::NoRemoveDir);
    if !matches!(removed, Ok(()) | Err(Errno::ENOENT)) {
        removed?;
    }
    let mut encoder = GzEncoder::new(create(directory, &compressed, owner)?, Compression::default());
    if let Err(error) = io::copy(&mut file.take(size_max), &mut encoder).and_then(|_| encoder.finish()) {
        // Remove the partial output.
        let _ = unlinkat(directory, compressed.as_str(), UnlinkatFlags::NoRemoveDir);
        return Err(error);
    }
    Ok(unlinkat(directory, name, UnlinkatFlags::NoRemoveDir)?)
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
    let mode = Mode::S_IRUSR | Mode::S_IWUSR | Mode::S_IRGRP | Mode::S_IROTH;
    let file = File::from(openat(directory, name, flags, mode)?);
    check(&file, name, owner)?;
    if let Some((user, group)) = owner {
        fchown(&file, Some(user), Some(group))?;
    }
    Ok(file)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::io::BufReader;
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
            let mut log = Log::open(directory.path(), "stdout", rotation, None).unwrap();
            for number in 0..9 {
                log.append(format!("{number:04}").as_bytes()).unwrap();
            }
            log.finish_compression();
            let entries = fs::read_dir(directory.path()).unwrap();
            let mut found: Vec<_> = entries.map(|entry| entry.unwrap().file_name()).collect();
            found.sort();
            assert_eq!(found, names);
            for (age, name) in names.into_iter().enumerate() {
                let mut text = String::new();
                let file = File::open(directory.path().join(name)).unwrap();
                match name.ends_with(GZIP_SUFFIX) {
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
        let mut log = Log::open(directory.path(), "stdout", rotation, None).unwrap();
        log.file.set_len(1 << 20).unwrap();
        log.append(b"12345").unwrap();
        log.finish_compression();
        assert_eq!(
            ["stdout.1", "stdout.1.gz"].map(|name| directory.path().join(name).exists()),
            [true, false]
        );
    }

    #[test]
    fn full_file_is_truncated_when_no_rotated_files_are_kept() {
        let directory = tempfile::tempdir().unwrap();
        let mut log =
            Log::open(directory.path(), "stdout", Rotation { kept: 0, ..limited(4) }, None).unwrap();
        log.append(b"12345678").unwrap();
        assert_eq!(fs::read_to_string(directory.path().join("stdout")).unwrap(), "5678");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
    }

    #[test]
    fn file_stays_within_size_limit_and_one_rotated_file_is_kept() {
        let directory = tempfile::tempdir().unwrap();
        let mut log = Log::open(directory.path(), "stdout", limited(10), None).unwrap();
        let read = |name: &str| fs::read_to_string(directory.path().join(name)).unwrap_or_default();
        log.append(b"12345").unwrap();
        log.append(b"67890").unwrap();
        assert_eq!((read("stdout").as_str(), read("stdout.1").as_str()), ("1234567890", ""));
        log.append(b"abc").unwrap();
        assert_eq!((read("stdout").as_str(), read("stdout.1").as_str()), ("abc", "1234567890"));
        log.append(b"longer than the bound").unwrap();
        assert_eq!((read("stdout").as_str(), read("stdout.1").as_str()), ("d", "n the boun"));
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 2);
    }

    #[test]
    fn hard_link_to_another_users_file_is_rejected() {
        let directory = tempfile::tempdir().unwrap();
        let foreign = directory.path().join("foreign");
        fs::write(&foreign, "").unwrap();
        fs::hard_link(&foreign, directory.path().join("stdout")).unwrap();
        let user = (Uid::from_raw(Uid::effective().as_raw() + 1), Gid::effective());
        let error = Log::open(directory.path(), "stdout", limited(4), Some(user)).err().unwrap();
        assert!(error.to_string().contains("a file owned by another user"), "{error}");
    }

    #[test]
    fn planted_symlinks_and_fifos_are_not_written_to() {
        let (directory, outside) = (tempfile::tempdir().unwrap(), tempfile::NamedTempFile::new().unwrap());
        symlink(outside.path(), directory.path().join("stdout")).unwrap();
        assert!(Log::open(directory.path(), "stdout", limited(4), None).is_err());
        nix::unistd::mkfifo(&directory.path().join("stderr"), Mode::S_IRWXU).unwrap();
        assert!(Log::open(directory.path(), "stderr", limited(4), None).is_err());

        let mut log = Log::open(directory.path(), "other", limited(4), None).unwrap();
        log.append(b"1234").unwrap();
        fs::remove_file(directory.path().join("other")).unwrap();
        symlink(outside.path(), directory.path().join("other")).unwrap();
        // Rotation renames the symlink just as it would the file.
        log.append(b"5678").unwrap();
        assert_eq!(fs::read_to_string(outside.path()).unwrap(), "");
        assert_eq!(fs::read_to_string(directory.path().join("other")).unwrap(), "5678");
    }
}
