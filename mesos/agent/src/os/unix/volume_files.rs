//! The files of a volume that is exported or imported.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::fs::{File, Metadata};
use std::io::{self, Write};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{FileTypeExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use nix::fcntl::{AT_FDCWD, OFlag, RenameFlags, renameat2};
use tar::{Builder, EntryType, Header};

/// A file that is still to be written.
struct Waiting {
    /// Its directory is held open, so that replacing that with a link cannot lead out of the volume.
    parent: Rc<File>,
    /// Its name in the archive.
    name: PathBuf,
}

/// Returns a path that leads to an open file, wherever that is now.
fn path_of(file: &File) -> PathBuf {
    format!("/proc/self/fd/{}", file.as_raw_fd()).into()
}

fn open_unfollowed(path: &Path) -> io::Result<File> {
    File::options().read(true).custom_flags((OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK).bits()).open(path)
}

/// Writes the contents of a directory as a tar archive. Sockets and devices are left out.
pub(crate) fn write_archive(directory: &Path, output: &mut dyn Write) -> io::Result<()> {
    // A dropped builder ends its archive, which would make a part look complete.
    let mut archive = std::mem::ManuallyDrop::new(Builder::new(output));
    let mut waiting = vec![Waiting { parent: Rc::new(File::open(directory)?), name: ".".into() }];
    let mut first_names = HashMap::new();
    while let Some(Waiting { parent, name }) = waiting.pop() {
        let path = path_of(&parent).join(name.file_name().unwrap_or(".".as_ref()));
        let found = path.symlink_metadata()?;
        let kind = found.file_type();
        if kind.is_socket() || kind.is_block_device() || kind.is_char_device() {
            continue;
        }
        if !kind.is_dir() && found.nlink() > 1 {
            match first_names.entry(found.ino()) {
                Entry::Occupied(first) => {
                    let mut header = header(&found);
                    header.set_entry_type(EntryType::Link);
                    header.set_size(0);
                    archive.append_link(&mut header, &name, first.get())?;
                    continue;
                }
                Entry::Vacant(first) => drop(first.insert(name.clone())),
            }
        }
        append(&mut archive, &path, &name, &found)?;
        if kind.is_dir() {
            let parent = Rc::new(open_unfollowed(&path)?);
            let children = path_of(&parent).read_dir()?.map(|entry| Ok(name.join(entry?.file_name())));
            let mut children = children.collect::<io::Result<Vec<_>>>()?;
            children.sort_unstable();
            waiting
                .extend(children.into_iter().rev().map(|name| Waiting { parent: Rc::clone(&parent), name }));
        }
    }
    archive.finish()
}

fn append(
    archive: &mut Builder<&mut dyn Write>,
    path: &Path,
    name: &Path,
    found: &Metadata,
) -> io::Result<()> {
    let kind = found.file_type();
    if kind.is_symlink() {
        archive.append_link(&mut header(found), name, path.read_link()?)
    } else if !kind.is_file() {
        archive.append_data(&mut header(found), name, io::empty())
    } else if found.mtime() >= 0 {
        // Only this call keeps holes, but it cannot write a time before 1970.
        archive.append_file(name, &mut open_unfollowed(path)?)
    } else {
        archive.append_data(&mut header(found), name, open_unfollowed(path)?)
    }
}

/// Swaps two directories atomically.
pub(crate) fn exchange(one: &Path, other: &Path) -> io::Result<()> {
    Ok(renameat2(AT_FDCWD, one, AT_FDCWD, other, RenameFlags::RENAME_EXCHANGE)?)
}

fn header(metadata: &Metadata) -> Header {
    let mut header = Header::new_gnu();
    header.set_metadata(metadata);
    if metadata.mtime() < 0 {
        // GNU's form of a negative number is its two's complement in all 12 bytes.
        let field = &mut header.as_old_mut().mtime;
        field[..4].fill(0xff);
        field[4..].copy_from_slice(&metadata.mtime().to_be_bytes());
    }
    header
}

/// Writes all pending changes of the file system that has `path` to disk.
pub(crate) fn flush_file_system(path: &Path) -> io::Result<()> {
    Ok(nix::unistd::syncfs(File::open(path)?)?)
}
