//! Path resolution for the entries of a layer.

use std::collections::VecDeque;
use std::ffi::{OsStr, OsString};
use std::fs;
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::path::{Component, Path, PathBuf};

use super::UnpackError;
use crate::attributes::Attributes;
use crate::stack::{find, found, is_opaque, is_whiteout, make_opaque};

/// Maximum number of symlinks to follow, as in the kernel.
const LINKS_MAX: usize = 40;

/// Resolves paths against the layer being unpacked and the layers below it.
pub(super) struct Resolver<'a> {
    pub(super) root: PathBuf,
    /// The lower layers, topmost first.
    pub(super) below: &'a [PathBuf],
}

pub(super) fn rejected(entry: &[u8], problem: &'static str) -> UnpackError {
    let entry = String::from_utf8_lossy(entry).chars().take(200).collect();
    UnpackError::Rejected { entry, problem }
}

pub(super) fn write_error(path: &Path) -> impl FnOnce(io::Error) -> UnpackError {
    move |source| UnpackError::Write { path: path.to_owned(), source }
}

impl Resolver<'_> {
    /// Returns an entry's parent directory, relative to the root and free of symlinks, and its file name.
    /// Returns `None` for the root itself. Creates any missing parent directories in this layer.
    pub(super) fn resolve<'n>(&self, entry: &'n [u8]) -> Result<Option<(PathBuf, &'n OsStr)>, UnpackError> {
        if entry.contains(&0) {
            return Err(rejected(entry, "the path contains a NUL byte"));
        }
        let mut parts = VecDeque::new();
        for component in Path::new(OsStr::from_bytes(entry)).components() {
            match component {
                // Absolute paths are relative to the image's root.
                Component::RootDir | Component::CurDir => {}
                Component::Normal(part) => parts.push_back(part),
                Component::ParentDir if !parts.is_empty() => drop(parts.pop_back()),
                Component::ParentDir | Component::Prefix(_) => {
                    return Err(rejected(entry, "the path contains '..' and leaves the image"));
                }
            }
        }
        let Some(name) = parts.pop_back() else { return Ok(None) };
        let parts = parts.into_iter().map(OsStr::to_owned).collect();
        Ok(Some((self.enter(entry, parts)?, name)))
    }

    fn enter(&self, entry: &[u8], mut parts: VecDeque<OsString>) -> Result<PathBuf, UnpackError> {
        let (mut at, mut links) = (PathBuf::new(), 0);
        while let Some(part) = parts.pop_front() {
            if part == ".." {
                at.pop(); // `..` at the root stays at the root.
                continue;
            }
            let next = at.join(&part);
            let path = self.root.join(&next);
            let here = found(&path).map_err(write_error(&path))?;
            let hidden = here.as_ref().is_some_and(is_whiteout);
            let (place, metadata) = match here {
                Some(metadata) if !hidden => (path.clone(), metadata),
                _ => match self.lower(&next, hidden).map_err(write_error(&path))? {
                    Some(lower) => lower,
                    None => {
                        self.make_directory(&path, hidden, None).map_err(write_error(&path))?;
                        at = next;
                        continue;
                    }
                },
            };
            if metadata.is_dir() {
                if place != path {
                    // This layer has no entry for the directory, so keep its attributes from the lower layer.
                    let attributes = Attributes::of(&place, &metadata).map_err(write_error(&place))?;
                    self.make_directory(&path, false, Some(attributes)).map_err(write_error(&path))?;
                }
                at = next;
            } else if metadata.is_symlink() {
                links += 1;
                if links > LINKS_MAX {
                    return Err(rejected(entry, "the path contains too many symbolic links"));
                }
                let target = fs::read_link(&place).map_err(write_error(&place))?;
                for component in target.components().rev() {
                    match component {
                        Component::Normal(part) => parts.push_front(part.to_owned()),
                        Component::ParentDir => parts.push_front("..".into()),
                        Component::RootDir | Component::CurDir | Component::Prefix(_) => {}
                    }
                }
                if target.is_absolute() {
                    at = PathBuf::new();
                }
            } else {
                return Err(rejected(entry, "a parent in the path is not a directory"));
            }
        }
        Ok(at)
    }

    /// Returns what is now at a path that an earlier entry created, unless a later entry has replaced one of
    /// its parents, possibly by a symlink.
    pub(super) fn own(&self, path: &Path) -> Result<Option<fs::Metadata>, UnpackError> {
        let parents: Vec<_> = path.ancestors().skip(1).take_while(|at| at.starts_with(&self.root)).collect();
        for parent in parents.into_iter().rev() {
            if !found(parent).map_err(write_error(parent))?.is_some_and(|here| here.is_dir()) {
                return Ok(None);
            }
        }
        found(path).map_err(write_error(path))
    }

    /// Looks up `path`, whose parent exists in this layer, in the lower layers. Returns `None` if this layer
    /// hides it.
    pub(super) fn lower(&self, path: &Path, hidden: bool) -> io::Result<Option<(PathBuf, fs::Metadata)>> {
        let mut above = path.ancestors().skip(1).map(|above| self.root.join(above));
        if hidden || above.any(|above| is_opaque(&above)) {
            return Ok(None);
        }
        find(self.below, path)
    }

    /// Creates a directory. If it replaces a whiteout or a file, it is made opaque so that the lower layers' contents
    /// stay hidden.
    pub(super) fn make_directory(
        &self,
        path: &Path,
        replaces: bool,
        attributes: Option<Attributes>,
    ) -> io::Result<()> {
        if replaces {
            fs::remove_file(path)?;
        }
        fs::create_dir(path)?;
        if replaces {
            make_opaque(path)?;
        }
        let attributes = attributes.unwrap_or(Attributes { mode: 0o755, ..Attributes::default() });
        attributes.apply(path, false)
    }
}
