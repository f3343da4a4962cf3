//! A sandbox file that holds the end of a stream, within a bound.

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

/// Whom the files belong to, if not to this process's user.
pub(super) type Owner = Option<(Uid, Gid)>;

/// What stands behind the name of a file that was packed.
const PACKED: &str = ".gz";

/// Writes `<name>`, and renames it to `<name>.1` when it would exceed its bound.
///
/// The directory belongs to the container's user, who may put anything in the place of the file.
/// So it is looked up once, and no symbolic link in it is ever followed.
pub(super) struct Log {
    directory: OwnedFd,
    name: &'static str,
    rotation: Rotation,
    owner: Owner,
    file: File,
    size: u64,
    /// Packs an older file.
    packing: Option<JoinHandle<()>>,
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
        Ok(Self { directory, name, rotation, owner, file, size, packing: None })
    }

    /// Adds bytes to the file, to a new one if they would exceed its bound.
    pub(super) fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        let size_max = self.rotation.size_max.unwrap_or(u64::MAX);
        for piece in bytes.chunks(usize::try_from(size_max).unwrap_or(usize::MAX).max(1)) {
            let length = piece.len() as u64;
            if self.size > 0 && self.size.saturating_add(length) > size_max {
                self.rotate()?;
            }
            self.file.write_all(piece)?;
            self.size = self.size.saturating_add(length);
        }
        Ok(())
    }

    /// The name of the full file that is so old.
    fn older(&self, age: u32) -> String {
        format!("{}.{age}", self.name)
    }

    fn rotate(&mut self) -> io::Result<()> {
        self.finish_packing();
        if self.rotation.kept == 0 || !self.shift() {
            self.file.set_len(0)?;
            self.size = 0;
            return Ok(());
        }
        self.file = create(&self.directory, self.name, self.owner)?;
        self.size = self.file.metadata()?.len();
        self.begin_packing();
        Ok(())
    }

    /// Makes every full file one older, and the file itself the newest of them. False if something is in
    /// the way of that, such as a directory.
    fn shift(&self) -> bool {
        // The oldest is replaced, or it goes with the one that is packed where it is not.
        let _ =
            unlinkat(&self.directory, self.older(self.rotation.kept).as_str(), UnlinkatFlags::NoRemoveDir);
        for age in (1..self.rotation.kept).rev() {
            let (from, to) = (self.older(age), self.older(age + 1));
            for suffix in ["", PACKED] {
                let (from, to) = (format!("{from}{suffix}"), format!("{to}{suffix}"));
                // What the user has removed is as good.
                let _ = renameat(&self.directory, from.as_str(), &self.directory, to.as_str());
            }
        }
        let newest = self.older(1);
        matches!(
            renameat(&self.directory, self.name, &self.directory, newest.as_str()),
            Ok(()) | Err(Errno::ENOENT)
        )
    }

    /// Packs the newest full file that is to be packed, while the stream goes on.
    fn begin_packing(&mut self) {
        let age = 1 + u32::from(self.rotation.delays_compression);
        if !self.rotation.compresses || age > self.rotation.kept {
            return;
        }
        let (name, owner) = (self.older(age), self.owner);
        let size_max = self.rotation.size_max.unwrap_or(u64::MAX);
        let Ok(directory) = self.directory.try_clone() else { return };
        // What cannot be packed stays as it is.
        let packing = thread::Builder::new().spawn(move || drop(pack(&directory, &name, owner, size_max)));
        self.packing = packing.ok();
    }

    /// Waits until no file is being packed.
    pub(super) fn finish_packing(&mut self) {
        if let Some(packing) = self.packing.take() {
            let _ = packing.join();
        }
    }
}

/// Puts a packed file in the place of a file. One beyond the bound is the user's work, and could keep this process, which
/// is in none of the container's bounds, busy for days.
fn pack(directory: &OwnedFd, name: &str, owner: Owner, size_max: u64) -> io::Result<()> {
    let flags = OFlag::O_RDONLY | OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_CLOEXEC;
    let file = File::from(openat(directory, name, flags, Mode::empty())?);
    check(&file, name, owner)?;
    if file.metadata()?.len() > size_max {
        return Err(io::ErrorKind::FileTooLarge.into());
    }
    let packed = format!("{name}{PACKED}");
    let removed = unlinkat(directory, packed.as_str(), UnlinkatFlags::NoRemoveDir);
    if !matches!(removed, Ok(()) | Err(Errno::ENOENT)) {
        removed?;
    }
    let mut encoder = GzEncoder::new(create(directory, &packed, owner)?, Compression::default());
    if let Err(error) = io::copy(&mut file.take(size_max), &mut encoder).and_then(|_| encoder.finish()) {
        // Half of it is of no use.
        let _ = unlinkat(directory, packed.as_str(), UnlinkatFlags::NoRemoveDir);
        return Err(error);
    }
    Ok(unlinkat(directory, name, UnlinkatFlags::NoRemoveDir)?)
}

/// Refuses what the user has put in the place of a file of ours.
fn check(file: &File, name: &str, owner: Owner) -> io::Result<()> {
    let metadata = file.metadata()?;
    let refuse = |what| Err(io::Error::new(io::ErrorKind::InvalidInput, format!("'{name}' is {what}")));
    if !metadata.is_file() {
        return refuse("not a regular file");
    }
    // Without `fs.protected_hardlinks` the user can give any file of the machine this name.
    if metadata.nlink() > 1 && owner.is_some_and(|(user, _)| metadata.uid() != user.as_raw()) {
        return refuse("a link to a file of another user");
    }
    Ok(())
}

fn create(directory: &OwnedFd, name: &str, owner: Owner) -> io::Result<File> {
    // O_NONBLOCK: a pipe in the place of the file must not hold us up. It means nothing to a file.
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

    fn bounded(size_max: u64) -> Rotation {
        Rotation { size_max: Some(size_max), ..Rotation::default() }
    }

    #[test]
    fn older_files_are_counted_and_packed() {
        for (compresses, delays_compression, names) in [
            (false, false, ["stdout", "stdout.1", "stdout.2", "stdout.3"]),
            (true, false, ["stdout", "stdout.1.gz", "stdout.2.gz", "stdout.3.gz"]),
            (true, true, ["stdout", "stdout.1", "stdout.2.gz", "stdout.3.gz"]),
        ] {
            let directory = tempfile::tempdir().unwrap();
            let rotation = Rotation { kept: 3, compresses, delays_compression, ..bounded(4) };
            let mut log = Log::open(directory.path(), "stdout", rotation, None).unwrap();
            for number in 0..9 {
                log.append(format!("{number:04}").as_bytes()).unwrap();
            }
            log.finish_packing();
            let entries = fs::read_dir(directory.path()).unwrap();
            let mut found: Vec<_> = entries.map(|entry| entry.unwrap().file_name()).collect();
            found.sort();
            assert_eq!(found, names);
            for (age, name) in names.into_iter().enumerate() {
                let mut text = String::new();
                let file = File::open(directory.path().join(name)).unwrap();
                match name.ends_with(PACKED) {
                    true => flate2::read::GzDecoder::new(file).read_to_string(&mut text).unwrap(),
                    false => BufReader::new(file).read_to_string(&mut text).unwrap(),
                };
                assert_eq!(text, format!("{:04}", 8 - age), "{name}");
            }
        }
    }

    #[test]
    fn file_that_the_user_has_blown_up_is_not_packed() {
        let directory = tempfile::tempdir().unwrap();
        let rotation = Rotation { compresses: true, ..bounded(4) };
        let mut log = Log::open(directory.path(), "stdout", rotation, None).unwrap();
        log.file.set_len(1 << 20).unwrap();
        log.append(b"12345").unwrap();
        log.finish_packing();
        assert_eq!(
            ["stdout.1", "stdout.1.gz"].map(|name| directory.path().join(name).exists()),
            [true, false]
        );
    }

    #[test]
    fn full_file_starts_over_where_none_is_kept() {
        let directory = tempfile::tempdir().unwrap();
        let mut log =
            Log::open(directory.path(), "stdout", Rotation { kept: 0, ..bounded(4) }, None).unwrap();
        log.append(b"12345678").unwrap();
        assert_eq!(fs::read_to_string(directory.path().join("stdout")).unwrap(), "5678");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
    }

    #[test]
    fn file_stays_within_its_bound_and_one_older_is_kept() {
        let directory = tempfile::tempdir().unwrap();
        let mut log = Log::open(directory.path(), "stdout", bounded(10), None).unwrap();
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
    fn hard_link_to_the_file_of_another_is_not_given_to_the_user() {
        let directory = tempfile::tempdir().unwrap();
        let foreign = directory.path().join("foreign");
        fs::write(&foreign, "").unwrap();
        fs::hard_link(&foreign, directory.path().join("stdout")).unwrap();
        let user = (Uid::from_raw(Uid::effective().as_raw() + 1), Gid::effective());
        let error = Log::open(directory.path(), "stdout", bounded(4), Some(user)).err().unwrap();
        assert!(error.to_string().contains("a file of another user"), "{error}");
    }

    #[test]
    fn planted_links_and_pipes_are_not_written_through() {
        let (directory, outside) = (tempfile::tempdir().unwrap(), tempfile::NamedTempFile::new().unwrap());
        symlink(outside.path(), directory.path().join("stdout")).unwrap();
        assert!(Log::open(directory.path(), "stdout", bounded(4), None).is_err());
        nix::unistd::mkfifo(&directory.path().join("stderr"), Mode::S_IRWXU).unwrap();
        assert!(Log::open(directory.path(), "stderr", bounded(4), None).is_err());

        let mut log = Log::open(directory.path(), "other", bounded(4), None).unwrap();
        log.append(b"1234").unwrap();
        fs::remove_file(directory.path().join("other")).unwrap();
        symlink(outside.path(), directory.path().join("other")).unwrap();
        // The link is renamed away like the file would have been.
        log.append(b"5678").unwrap();
        assert_eq!(fs::read_to_string(outside.path()).unwrap(), "");
        assert_eq!(fs::read_to_string(directory.path().join("other")).unwrap(), "5678");
    }
}
