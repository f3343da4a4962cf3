//! Unpacks the entries of one layer.

use std::ffi::OsStr;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{OpenOptionsExt, symlink};
use std::path::{Path, PathBuf};

use nix::sys::stat::Mode;
use nix::unistd::mkfifo;
use tar::{Entry, EntryType};

use super::resolver::{Resolver, rejected, write_error};
use super::{BUFFER_SIZE, Budget, UnpackError};
use crate::attributes::{Attributes, may_be_set};
use crate::stack::{found, is_whiteout, make_opaque, make_whiteout};

/// Name prefix that marks a file in the lower layers as deleted.
const WHITEOUT: &[u8] = b".wh.";

/// Entry name that hides all contents of its directory in the lower layers.
const OPAQUE: &[u8] = b".wh..wh..opq";

/// Name prefix of metadata that older union file systems left in layers.
const METADATA_PREFIX: &[u8] = b".wh..wh.";

const EXTENDED_ATTRIBUTE: &str = "SCHILY.xattr.";

pub(super) struct Layer<'a> {
    resolver: Resolver<'a>,
    budget: &'a mut Budget,
    bytes: u64,
    /// Directory times are applied last, since creating an entry changes them.
    directories: Vec<(PathBuf, Attributes)>,
}

impl<'a> Layer<'a> {
    pub(super) fn new(directory: &Path, below: &'a [PathBuf], budget: &'a mut Budget) -> Self {
        let resolver = Resolver { root: directory.to_owned(), below };
        Self { resolver, budget, bytes: 0, directories: Vec::new() }
    }

    pub(super) fn add<R: Read>(&mut self, mut entry: Entry<'_, R>) -> Result<(), UnpackError> {
        self.budget.take_entry()?;
        let kind = entry.header().entry_type();
        if matches!(kind, EntryType::XGlobalHeader | EntryType::Char | EntryType::Block) {
            return Ok(());
        }
        let name = entry.path_bytes().into_owned();
        let attributes = attributes(&mut entry)?;
        let Some((directory, own)) = self.resolver.resolve(&name)? else {
            return match kind {
                EntryType::Directory => self.finish_directory(self.resolver.root.clone(), attributes),
                _ => Err(rejected(&name, "the root entry must be a directory")),
            };
        };
        if let Some(hidden) = own.as_bytes().strip_prefix(WHITEOUT) {
            return self.hide(&name, &directory, own.as_bytes(), hidden);
        }
        let path = self.resolver.root.join(directory.join(own));
        match kind {
            EntryType::Directory => return self.directory(path, attributes),
            EntryType::Regular | EntryType::Continuous | EntryType::GNUSparse => {
                clear_path(&path)?;
                self.file(&path, &mut entry)?;
            }
            EntryType::Symlink => {
                clear_path(&path)?;
                symlink(OsStr::from_bytes(&target(&entry, &name)?), &path).map_err(write_error(&path))?;
            }
            // A hard link shares its target's attributes.
            EntryType::Link => return self.hard_link(&name, &path, &target(&entry, &name)?),
            EntryType::Fifo => {
                clear_path(&path)?;
                mkfifo(&path, Mode::S_IRUSR).map_err(|error| write_error(&path)(error.into()))?;
            }
            _ => return Err(rejected(&name, "unknown entry type")),
        }
        let applied = attributes.apply(&path, kind == EntryType::Symlink);
        applied.and_then(|()| attributes.apply_time(&path)).map_err(write_error(&path))
    }

    fn hide(&self, entry: &[u8], directory: &Path, own: &[u8], hidden: &[u8]) -> Result<(), UnpackError> {
        let directory = self.resolver.root.join(directory);
        if self.resolver.below.is_empty() {
            return Ok(()); // There is nothing to hide.
        }
        if own == OPAQUE {
            return make_opaque(&directory).map_err(write_error(&directory));
        }
        if own.starts_with(METADATA_PREFIX) {
            return Ok(());
        }
        if matches!(hidden, b"" | b"." | b"..") {
            return Err(rejected(entry, "invalid whiteout name"));
        }
        let path = directory.join(OsStr::from_bytes(hidden));
        let made = match found(&path).map_err(write_error(&path))? {
            // This layer has a directory at the same path.
            Some(here) if here.is_dir() => make_opaque(&path),
            Some(_) => Ok(()),
            None => {
                let relative = path.strip_prefix(&self.resolver.root).unwrap_or(&path);
                match self.resolver.lower(relative, false).map_err(write_error(&path))? {
                    Some(_) => make_whiteout(&path),
                    None => Ok(()),
                }
            }
        };
        made.map_err(write_error(&path))
    }

    fn directory(&mut self, path: PathBuf, attributes: Attributes) -> Result<(), UnpackError> {
        match found(&path).map_err(write_error(&path))? {
            Some(here) if here.is_dir() => {}
            Some(here) if is_whiteout(&here) => {
                self.resolver.make_directory(&path, true, None).map_err(write_error(&path))?;
            }
            here => {
                if here.is_some() {
                    clear_path(&path)?;
                }
                fs::create_dir(&path).map_err(write_error(&path))?;
            }
        }
        self.finish_directory(path, attributes)
    }

    fn finish_directory(&mut self, path: PathBuf, attributes: Attributes) -> Result<(), UnpackError> {
        attributes.apply(&path, false).map_err(write_error(&path))?;
        self.directories.push((path, attributes));
        Ok(())
    }

    fn file(&mut self, path: &Path, content: &mut dyn Read) -> Result<(), UnpackError> {
        let mut file = create(path).map_err(write_error(path))?;
        let mut buffer = vec![0; BUFFER_SIZE];
        loop {
            let count = match content.read(&mut buffer) {
                Ok(0) => return Ok(()),
                Ok(count) => count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(UnpackError::Corrupt(error)),
            };
            self.budget.take_bytes(count)?;
            self.bytes += count as u64;
            file.write_all(buffer.get(..count).unwrap_or_default()).map_err(write_error(path))?;
        }
    }

    /// Creates a hard link. A target in a lower layer is first copied up into this layer.
    fn hard_link(&mut self, entry: &[u8], path: &Path, target: &[u8]) -> Result<(), UnpackError> {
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
            Some(here) if here.is_dir() || is_whiteout(&here) => {
                return Err(rejected(entry, "the hard link target is not a file"));
            }
            Some(_) => {}
            None => match self.resolver.lower(&relative, false).map_err(write_error(&target))? {
                Some((lower, metadata)) if metadata.is_file() => self.copy_up(&lower, &metadata, &target)?,
                _ => return Err(rejected(entry, "the hard link target does not exist")),
            },
        }
        clear_path(path)?;
        fs::hard_link(&target, path).map_err(write_error(path))
    }

    fn copy_up(&mut self, lower: &Path, metadata: &fs::Metadata, to: &Path) -> Result<(), UnpackError> {
        let mut content = File::open(lower).map_err(write_error(lower))?;
        self.file(to, &mut content)?;
        let attributes = Attributes::of(lower, metadata).map_err(write_error(lower))?;
        attributes.apply(to, false).and_then(|()| attributes.apply_time(to)).map_err(write_error(to))
    }

    /// Applies the directory times and returns the total size of the files.
    pub(super) fn finish(self) -> Result<u64, UnpackError> {
        for (path, attributes) in self.directories.iter().rev() {
            // A later entry may have replaced the directory.
            if found(path).map_err(write_error(path))?.is_some_and(|here| here.is_dir()) {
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

fn target<R: Read>(entry: &Entry<'_, R>, name: &[u8]) -> Result<Vec<u8>, UnpackError> {
    let target = entry.link_name_bytes().map(|target| target.into_owned()).unwrap_or_default();
    match target.is_empty() || target.contains(&0) {
        true => Err(rejected(name, "the link target is empty or invalid")),
        false => Ok(target),
    }
}

fn attributes<R: Read>(entry: &mut Entry<'_, R>) -> Result<Attributes, UnpackError> {
    let mut extended = Vec::new();
    for extension in entry.pax_extensions().map_err(UnpackError::Corrupt)?.into_iter().flatten() {
        let extension = extension.map_err(UnpackError::Corrupt)?;
        let name = extension.key().ok().and_then(|key| key.strip_prefix(EXTENDED_ATTRIBUTE));
        if let Some(name) = name.filter(|name| may_be_set(name)) {
            extended.push((name.to_owned(), extension.value_bytes().to_vec()));
        }
    }
    let header = entry.header();
    // IDs that do not fit in 32 bits map to the user `nobody`.
    let id =
        |id: io::Result<u64>| id.map(|id| u32::try_from(id).unwrap_or(65534)).map_err(UnpackError::Corrupt);
    Ok(Attributes {
        mode: header.mode().map_err(UnpackError::Corrupt)? & 0o7777,
        uid: id(header.uid())?,
        gid: id(header.gid())?,
        modified: header.mtime().map(|time| i64::try_from(time).unwrap_or(0)).unwrap_or(0),
        extended,
    })
}
