//! Least-recently-used cache eviction.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// Maximum number of entries. Even empty files use space, and every insertion scans all entries.
const ENTRIES_MAX: usize = 10_000;

pub(super) struct Entry {
    pub(super) path: PathBuf,
    pub(super) size: u64,
    /// Time of last use, or `None` if the file is incomplete.
    pub(super) used: Option<SystemTime>,
}

/// Returns the least recently used idle files that must be evicted for the rest to fit in `capacity`, or
/// `None` if evicting all idle files would not be enough.
pub(super) fn victims(
    mut entries: Vec<Entry>,
    capacity: u64,
    is_idle: impl Fn(&Path) -> bool,
) -> Option<Vec<PathBuf>> {
    entries.sort_by_key(|entry| entry.used);
    let mut size: u64 = entries.iter().map(|entry| entry.size).sum();
    let too_many = entries.len().saturating_sub(ENTRIES_MAX);
    let mut idle = entries.into_iter().filter(|entry| is_idle(&entry.path));
    let mut victims = Vec::new();
    while size > capacity || victims.len() < too_many {
        let victim = idle.next()?;
        size -= victim.size;
        victims.push(victim.path);
    }
    Some(victims)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_files_are_evicted_by_the_entry_limit() {
        let entries = (0..ENTRIES_MAX + 2).map(|_| Entry { path: PathBuf::new(), size: 0, used: None });
        assert_eq!(victims(entries.collect(), 1, |_| true).unwrap().len(), 2);
    }
}
