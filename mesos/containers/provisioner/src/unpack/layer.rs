//! Unpacks the entries of one layer.

use std::collections::HashSet;
use std::ffi::OsStr;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{OpenOptionsExt, symlink};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use mesos_archive::{CopyError, Entry, EntryKind, TarReader};
use nix::sys::stat::Mode;
use nix::unistd::mkfifo;

use super::resolver::{Resolver, rejected, write_error};
use super::{Budget, UnpackError};
use crate::attributes::{Attributes, may_be_set};
use crate::stack::{copy_node, found, is_whiteout, make_opaque, make_whiteout};

/// Name prefix that marks a file in the lower layers as deleted.
const WHITEOUT: &[u8] = b".wh.";

/// Entry name that hides all contents of its directory in the lower layers.
const OPAQUE: &[u8] = b".wh..wh..opq";

/// Name prefix of metadata that older union file systems left in layers.
const METADATA_PREFIX: &[u8] = b".wh..wh.";

/// The directory in which aufs kept the targets of hard links.
const AUFS_LINKS: &str = ".wh..wh.plnk";

pub(super) struct Layer<'a> {
    resolver: Resolver<'a>,
    budget: &'a mut Budget,
    bytes: u64,
    /// Directory times are applied last, since creating an entry changes them.
    directories: Vec<(PathBuf, Attributes)>,
    whiteouts: Vec<PathBuf>,
    /// The device nodes that were skipped, which hard links may refer to.
    devices: HashSet<PathBuf>,
}

impl<'a> Layer<'a> {
    pub(super) fn new(directory: &Path, below: &'a [PathBuf], budget: &'a mut Budget) -> Self {
        let resolver = Resolver { root: directory.to_owned(), below };
        Self {
            resolver,
            budget,
            bytes: 0,
            directories: Vec::new(),
            whiteouts: Vec::new(),
            devices: HashSet::new(),
        }
    }

    pub(super) fn add(
        &mut self,
        entry: &Entry,
        archive: &mut TarReader<&mut dyn Read>,
    ) -> Result<(), UnpackError> {
        self.budget.take_entry()?;
        self.budget.take_bytes(entry.size)?;
        let attributes = attributes(entry);
        let Some((directory, own)) = self.resolver.resolve(&entry.path)? else {
            return match entry.kind {
                EntryKind::Directory => self.finish_directory(self.resolver.root.clone(), attributes),
                _ => Err(rejected(&entry.path, "the root entry must be a directory")),
            };
        };
        let directory = self.resolver.root.join(directory);
        if own.as_bytes().starts_with(WHITEOUT) {
            return self.whiteout(&entry.path, &directory, own.as_bytes());
        }
        let path = directory.join(own);
        match entry.kind {
            EntryKind::Directory => return self.directory(path, attributes),
            EntryKind::Device => return self.skip_device(path),
            // A hard link shares its target's attributes.
            EntryKind::HardLink => return self.hard_link(&entry.path, path, target(entry)?),
            EntryKind::File => {
                clear_path(&path)?;
                let mut file = create(&path).map_err(write_error(&path))?;
                archive.copy_to(&mut file).map_err(|error| match error {
                    CopyError::Read(cause) => UnpackError::Corrupt(cause),
                    CopyError::Write(cause) => write_error(&path)(cause),
                })?;
                self.bytes += entry.size;
            }
            EntryKind::Symlink => {
                clear_path(&path)?;
                symlink(OsStr::from_bytes(target(entry)?), &path).map_err(write_error(&path))?;
            }
            EntryKind::Fifo => {
                clear_path(&path)?;
                mkfifo(&path, Mode::S_IRUSR).map_err(|error| write_error(&path)(error.into()))?;
            }
        }
        let applied = attributes.apply(&path, entry.kind == EntryKind::Symlink);
        applied.and_then(|()| attributes.apply_time(&path)).map_err(write_error(&path))
    }

    fn whiteout(&mut self, entry: &[u8], directory: &Path, name: &[u8]) -> Result<(), UnpackError> {
        match name.strip_prefix(WHITEOUT).unwrap_or_default() {
            _ if self.resolver.below.is_empty() => Ok(()), // There is nothing to hide.
            _ if name == OPAQUE => make_opaque(directory).map_err(write_error(directory)),
            _ if name.starts_with(METADATA_PREFIX) => Ok(()),
            b"" | b"." | b".." => Err(rejected(entry, "invalid whiteout name")),
            hidden => self.hide(&directory.join(OsStr::from_bytes(hidden))),
        }
    }

    /// Hides what the lower layers have at `path`.
    fn hide(&mut self, path: &Path) -> Result<(), UnpackError> {
        let made = match found(path).map_err(write_error(path))? {
            // This layer has a directory at the same path.
            Some(here) if here.is_dir() => make_opaque(path),
            None if self.exists_below(path)? => {
                self.whiteouts.push(path.to_owned());
                make_whiteout(path)
            }
            Some(_) | None => Ok(()),
        };
        made.map_err(write_error(path))
    }

    fn exists_below(&self, path: &Path) -> Result<bool, UnpackError> {
        let relative = path.trim_prefix(&self.resolver.root);
        Ok(self.resolver.lower(relative, false).map_err(write_error(path))?.is_some())
    }

    /// A device is not created, but it still replaces the file at its path.
    fn skip_device(&mut self, path: PathBuf) -> Result<(), UnpackError> {
        clear_path(&path)?;
        self.hide(&path)?;
        self.devices.insert(path);
        Ok(())
    }

    fn directory(&mut self, path: PathBuf, attributes: Attributes) -> Result<(), UnpackError> {
        match found(&path).map_err(write_error(&path))? {
            Some(here) if here.is_dir() => {}
            Some(_) => self.resolver.make_directory(&path, true, None).map_err(write_error(&path))?,
            None => fs::create_dir(&path).map_err(write_error(&path))?,
        }
        self.finish_directory(path, attributes)
    }

    fn finish_directory(&mut self, path: PathBuf, attributes: Attributes) -> Result<(), UnpackError> {
        attributes.apply(&path, false).map_err(write_error(&path))?;
        self.directories.push((path, attributes));
        Ok(())
    }

    /// Creates a hard link. A target in a lower layer is first copied up into this layer.
    fn hard_link(&mut self, entry: &[u8], path: PathBuf, target: &[u8]) -> Result<(), UnpackError> {
        let (directory, own) = self
            .resolver
            .resolve(target)?
            .ok_or_else(|| rejected(entry, "the hard link target is the image's root"))?;
        let relative = directory.join(own);
        let target = self.resolver.root.join(&relative);
        if target == path {
            return Ok(());
        }
        match found(&target).map_err(write_error(&target))? {
            here if here.as_ref().is_none_or(is_whiteout) && self.devices.contains(&target) => {
                return self.skip_device(path);
            }
            Some(here) if here.is_dir() || is_whiteout(&here) => {
                return Err(rejected(entry, "the hard link target is not a file"));
            }
            Some(_) => {}
            None => match self.resolver.lower(&relative, false).map_err(write_error(&target))? {
                Some((lower, metadata)) if !metadata.is_dir() => self.copy_up(&lower, &metadata, &target)?,
                _ => return Err(rejected(entry, "the hard link target does not exist")),
            },
        }
        clear_path(&path)?;
        fs::hard_link(&target, &path).map_err(write_error(&path))
    }

    fn copy_up(&mut self, lower: &Path, metadata: &fs::Metadata, to: &Path) -> Result<(), UnpackError> {
        self.budget.take_bytes(metadata.len())?;
        self.bytes += metadata.len();
        copy_node(lower, metadata, to).map_err(write_error(to))
    }

    /// Removes leftovers, applies the directory times and returns the total size of the files.
    pub(super) fn finish(self) -> Result<u64, UnpackError> {
        // overlayfs lists the whiteouts in a directory that a later entry made opaque.
        for path in &self.whiteouts {
            if self.resolver.own(path)?.is_some_and(|here| is_whiteout(&here)) && !self.exists_below(path)? {
                fs::remove_file(path).map_err(write_error(path))?;
            }
        }
        clear_path(&self.resolver.root.join(AUFS_LINKS))?;
        for (path, attributes) in self.directories.iter().rev() {
            // A later entry may have replaced the directory.
            if self.resolver.own(path)?.is_some_and(|here| here.is_dir()) {
                attributes.apply_time(path).map_err(write_error(path))?;
            }
        }
        Ok(self.bytes)
    }
}

fn create(path: &Path) -> io::Result<File> {
    OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)
}

/// Removes anything that an earlier entry created at `path`.
fn clear_path(path: &Path) -> Result<(), UnpackError> {
    let removed = match found(path).map_err(write_error(path))? {
        None => Ok(()),
        Some(here) if here.is_dir() => stout::fs::remove_dir(path),
        Some(_) => fs::remove_file(path),
    };
    removed.map_err(write_error(path))
}

fn target(entry: &Entry) -> Result<&[u8], UnpackError> {
    match entry.link_target.is_empty() || entry.link_target.contains(&0) {
        true => Err(rejected(&entry.path, "the link target is empty or invalid")),
        false => Ok(&entry.link_target),
    }
}

fn attributes(entry: &Entry) -> Attributes {
    // IDs that do not fit in 32 bits map to the user `nobody`.
    let id = |id| u32::try_from(id).unwrap_or(65534);
    let modified = entry.modified.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    Attributes {
        mode: entry.mode,
        uid: id(entry.uid),
        gid: id(entry.gid),
        modified: i64::try_from(modified.as_secs()).unwrap_or(0),
        extended: entry.extended_attributes.iter().filter(|(name, _)| may_be_set(name)).cloned().collect(),
    }
}
