//! The copy backend.

use std::collections::HashMap;
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use crate::attributes::Attributes;
use crate::stack::{copy_node, found, is_opaque, is_whiteout};

/// Copies a layer on top of the lower layers that are already in `target`.
pub(super) fn copy(layer: &Path, target: &Path) -> io::Result<()> {
    let mut directories = Vec::new();
    let mut waiting = vec![PathBuf::new()];
    // Preserves hard links.
    let mut linked: HashMap<(u64, u64), PathBuf> = HashMap::new();
    while let Some(relative) = waiting.pop() {
        let (from, to) = (layer.join(&relative), target.join(&relative));
        let metadata = from.symlink_metadata()?;
        if is_opaque(&from) {
            for entry in fs::read_dir(&to)? {
                remove(&entry?.path())?;
            }
        }
        let attributes = Attributes::of(&from, &metadata)?;
        attributes.apply(&to, false)?;
        directories.push((to, attributes));
        for entry in fs::read_dir(&from)? {
            let relative = relative.join(entry?.file_name());
            if copy_entry(&layer.join(&relative), &target.join(&relative), &mut linked)? {
                waiting.push(relative);
            }
        }
    }
    directories.iter().rev().try_for_each(|(path, attributes)| attributes.apply_time(path))
}

/// Copies one entry. Returns `true` for a directory, whose contents remain to be copied.
fn copy_entry(from: &Path, to: &Path, linked: &mut HashMap<(u64, u64), PathBuf>) -> io::Result<bool> {
    let metadata = from.symlink_metadata()?;
    let existing = found(to)?;
    if metadata.is_dir() && existing.as_ref().is_some_and(|existing| existing.is_dir()) {
        return Ok(true);
    }
    if existing.is_some() {
        remove(to)?;
    }
    if is_whiteout(&metadata) {
        return Ok(false);
    }
    if metadata.is_dir() {
        fs::create_dir(to)?;
        return Ok(true);
    }
    let several = metadata.nlink() > 1;
    let identity = (metadata.dev(), metadata.ino());
    if let Some(first) = linked.get(&identity).filter(|_| several) {
        fs::hard_link(first, to)?;
        return Ok(false);
    }
    copy_node(from, &metadata, to)?;
    if several {
        linked.insert(identity, to.to_owned());
    }
    Ok(false)
}

fn remove(path: &Path) -> io::Result<()> {
    if path.symlink_metadata()?.is_dir() { stout::fs::remove_dir(path) } else { fs::remove_file(path) }
}
