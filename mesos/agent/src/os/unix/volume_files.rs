//! The files of a volume that is exported or imported.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::fs::{File, Metadata};
use std::io::{self, Write};
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::{Path, PathBuf};

use tar::{Builder, EntryType, Header};

/// Writes the contents of a directory that nothing else uses as a tar archive. Sockets and devices are left out.
pub(crate) fn write_archive(directory: &Path, output: &mut dyn Write) -> io::Result<()> {
    // A dropped builder ends its archive, which would make a part look complete.
    let mut archive = std::mem::ManuallyDrop::new(Builder::new(output));
    archive.follow_symlinks(false);
    let directory = directory.canonicalize()?;
    let (mut waiting, mut first_names) = (vec![PathBuf::from(".")], HashMap::new());
    while let Some(name) = waiting.pop() {
        let path = directory.join(&name);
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
            let children = path.read_dir()?.map(|entry| Ok(name.join(entry?.file_name())));
            let mut children = children.collect::<io::Result<Vec<_>>>()?;
            children.sort_unstable();
            waiting.extend(children.into_iter().rev());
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
    // Only this call keeps holes, but it cannot name a FIFO or write a time before 1970.
    if !kind.is_fifo() && found.mtime() >= 0 {
        archive.append_path_with_name(path, name)
    } else if kind.is_symlink() {
        archive.append_link(&mut header(found), name, path.read_link()?)
    } else if kind.is_file() {
        archive.append_data(&mut header(found), name, File::open(path)?)
    } else {
        archive.append_data(&mut header(found), name, io::empty())
    }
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
