//! The files on a simulated disk, and their crash semantics.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use libprocess::disk::parent;

/// The capacity of a disk.
const BYTES_MAX: usize = 1 << 30;
/// The granularity of torn writes.
const SECTOR: usize = 512;

/// How much unsynced data a crash loses.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum DiskLoss {
    /// All unsynced data is lost.
    #[default]
    Everything,
    /// A random part is lost, determined by the seed, because an operating system also writes back data
    /// without a sync. A prefix of the appended data, a prefix of a rewritten file, and a prefix of the
    /// directory changes may survive. Of a write at an offset, any subset of its 512-byte sectors may
    /// survive.
    Drawn,
}

#[derive(Default)]
pub(super) struct Files {
    /// The file number of each name. `durable_names` is the same mapping as of the last directory sync.
    names: BTreeMap<String, u64>,
    durable_names: BTreeMap<String, u64>,
    /// The unsynced changes that turn `durable_names` into `names`.
    changes: Vec<Change>,
    contents: BTreeMap<u64, Contents>,
    count: u64,
}

/// A directory change: a creation, rename or removal.
struct Change {
    file: u64,
    from: Option<String>,
    to: Option<String>,
}

#[derive(Default)]
pub(super) struct Contents {
    pub(super) bytes: Vec<u8>,
    durable: Durable,
    /// The writes at an offset since the last sync, oldest first.
    undo: Vec<Undo>,
}

/// The previous contents of an overwritten range, with zeros beyond the old end of the file.
struct Undo {
    offset: usize,
    before: Vec<u8>,
}

/// The synced contents of a file.
enum Durable {
    /// A prefix of the current contents, after undoing overwrites.
    Prefix(usize),
    /// The contents before the file was rewritten.
    Other(Vec<u8>),
}

impl Default for Durable {
    fn default() -> Self {
        Self::Prefix(0)
    }
}

impl Change {
    fn touches(&self, directory: &str) -> bool {
        self.names().any(|name| parent(name) == directory)
    }

    fn names(&self) -> impl Iterator<Item = &String> {
        self.from.iter().chain(&self.to)
    }

    fn apply(self, names: &mut BTreeMap<String, u64>) {
        if let Some(from) = self.from
            && names.get(&from) == Some(&self.file)
        {
            names.remove(&from);
        }
        if let Some(to) = self.to {
            names.insert(to, self.file);
        }
    }
}

impl Files {
    pub(super) fn find(&mut self, name: &str) -> io::Result<&mut Contents> {
        let number = self.number(name)?;
        self.contents.get_mut(&number).ok_or_else(|| not_found(name))
    }

    fn number(&self, name: &str) -> io::Result<u64> {
        self.names.get(name).copied().ok_or_else(|| not_found(name))
    }

    pub(super) fn find_or_create(&mut self, name: &str) -> &mut Contents {
        let file = self.names.get(name).copied().unwrap_or_else(|| {
            self.count += 1;
            self.change(Change { file: self.count, from: None, to: Some(name.to_owned()) });
            self.count
        });
        self.contents.entry(file).or_default()
    }

    pub(super) fn rename(&mut self, from: &str, to: &str) -> io::Result<()> {
        let file = self.number(from)?;
        self.change(Change { file, from: Some(from.to_owned()), to: Some(to.to_owned()) });
        Ok(())
    }

    pub(super) fn remove(&mut self, name: &str) -> io::Result<()> {
        let file = self.number(name)?;
        self.change(Change { file, from: Some(name.to_owned()), to: None });
        Ok(())
    }

    fn change(&mut self, change: Change) {
        let later = Change { file: change.file, from: change.from.clone(), to: change.to.clone() };
        self.changes.push(later);
        change.apply(&mut self.names);
    }

    /// Makes a directory's changes durable, along with the earlier changes that they depend on.
    pub(super) fn sync_dir(&mut self, directory: &str) {
        let (mut files, mut names) = (BTreeSet::new(), BTreeSet::new());
        let mut kept = Vec::new();
        let mut durable = Vec::new();
        for change in std::mem::take(&mut self.changes).into_iter().rev() {
            let precedes = files.contains(&change.file) || change.names().any(|name| names.contains(name));
            if precedes || change.touches(directory) {
                files.insert(change.file);
                names.extend(change.names().cloned());
                durable.push(change);
            } else {
                kept.push(change);
            }
        }
        durable.into_iter().rev().for_each(|change| change.apply(&mut self.durable_names));
        kept.reverse();
        self.changes = kept;
        self.drop_unreachable();
    }

    pub(super) fn check_capacity(&self, more: usize) -> io::Result<()> {
        let used: usize = self.contents.values().map(|contents| contents.bytes.len()).sum();
        if used.saturating_add(more) > BYTES_MAX {
            return Err(io::Error::new(io::ErrorKind::StorageFull, "the simulated disk is full"));
        }
        Ok(())
    }

    pub(super) fn list(&self, directory: &str) -> Vec<String> {
        let below = |name: &String| -> Option<String> {
            let rest = if directory.is_empty() {
                name.as_str()
            } else {
                name.strip_prefix(directory)?.strip_prefix('/')?
            };
            Some(rest.split('/').next().unwrap_or(rest).to_owned())
        };
        let names: BTreeSet<String> = self.names.keys().filter_map(below).collect();
        names.into_iter().collect()
    }

    /// Discards unsynced data. `random(n)` returns a number in `0..=n` that decides how much survives.
    pub(super) fn crash(&mut self, loss: DiskLoss, mut random: impl FnMut(usize) -> usize) {
        let mut left = |most: usize| if loss == DiskLoss::Drawn { random(most) } else { 0 };
        let changes = std::mem::take(&mut self.changes);
        let count = left(changes.len());
        changes.into_iter().take(count).for_each(|change| change.apply(&mut self.durable_names));
        self.names = self.durable_names.clone();
        self.drop_unreachable();
        for contents in self.contents.values_mut() {
            contents.undo(|| left(1) == 0);
            let now = contents.bytes.len();
            match std::mem::take(&mut contents.durable) {
                Durable::Prefix(length) => contents.bytes.truncate(length + left(now - length)),
                // Either the rewrite is lost entirely, or a prefix of it survives.
                Durable::Other(before) if left(1) == 0 => contents.bytes = before,
                Durable::Other(_) => contents.bytes.truncate(left(now)),
            }
            contents.sync();
        }
    }

    /// Drops files that are unreachable both now and after any crash.
    fn drop_unreachable(&mut self) {
        let mut named: BTreeSet<u64> = self.changes.iter().map(|change| change.file).collect();
        named.extend(self.names.values().chain(self.durable_names.values()));
        self.contents.retain(|number, _| named.contains(number));
    }
}

fn not_found(name: &str) -> io::Error {
    io::Error::new(io::ErrorKind::NotFound, format!("file '{name}' not found"))
}

impl Contents {
    pub(super) fn write_at(&mut self, offset: usize, bytes: &[u8]) {
        let end = offset + bytes.len();
        self.bytes.extend_from_slice(&vec![0; end.saturating_sub(self.bytes.len())]);
        let part = &mut self.bytes[offset..end];
        self.undo.push(Undo { offset, before: part.to_vec() });
        part.copy_from_slice(bytes);
    }

    /// Reverts the lost sectors of writes at an offset.
    fn undo(&mut self, mut is_lost: impl FnMut() -> bool) {
        while let Some(Undo { mut offset, before }) = self.undo.pop() {
            let (first, rest) = before.split_at(before.len().min(SECTOR - offset % SECTOR));
            for piece in std::iter::once(first).chain(rest.chunks(SECTOR)) {
                if is_lost() {
                    self.bytes[offset..][..piece.len()].copy_from_slice(piece);
                }
                offset += piece.len();
            }
        }
    }

    pub(super) fn replace(&mut self, bytes: &[u8]) {
        self.undo(|| true);
        let mut before = std::mem::replace(&mut self.bytes, bytes.to_vec());
        if let Durable::Prefix(length) = self.durable {
            before.truncate(length);
            self.durable = Durable::Other(before);
        }
    }

    pub(super) fn sync(&mut self) {
        self.undo.clear();
        self.durable = Durable::Prefix(self.bytes.len());
    }
}
