//! Which files make way for a new one.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// Empty files take room, too, and all are looked at for each new one.
const ENTRIES_MAX: usize = 10_000;

pub(super) struct Entry {
    pub(super) path: PathBuf,
    pub(super) size: u64,
    /// When it was last used; never, if it is not complete.
    pub(super) used: Option<SystemTime>,
}

/// The idle files that were not used for the longest time, as many as must go for the rest to fit into `room`. `None` if
/// all of them would not be enough.
pub(super) fn victims(
    mut entries: Vec<Entry>,
    room: u64,
    is_idle: impl Fn(&Path) -> bool,
) -> Option<Vec<PathBuf>> {
    entries.sort_by_key(|entry| entry.used);
    let mut size: u64 = entries.iter().map(|entry| entry.size).sum();
    let too_many = entries.len().saturating_sub(ENTRIES_MAX);
    let mut idle = entries.into_iter().filter(|entry| is_idle(&entry.path));
    let mut victims = Vec::new();
    while size > room || victims.len() < too_many {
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
    fn empty_files_are_bounded_by_their_number() {
        let entries = (0..ENTRIES_MAX + 2).map(|_| Entry { path: PathBuf::new(), size: 0, used: None });
        assert_eq!(victims(entries.collect(), 1, |_| true).unwrap().len(), 2);
    }
}
