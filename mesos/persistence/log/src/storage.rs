//! The on-disk store of a replica.
//!
//! The log has its own format, a segment file and an index, instead of a database, because an append must
//! cost one write and one fsync, and because the store must run on simulated disks. In a short measurement,
//! redb took 1.2 to 3 times as long as a bare write and fsync. According to its source, fjall silently drops
//! everything after a corrupt record in its journal.
//!
//! Changes are appended to the last of a sequence of segment files and synced in batches. The index is kept
//! in memory and rebuilt from the segments at startup. The oldest segments are deleted when a
//! new segment begins, if they hold no live records.
//!
//! * Each record has a checksum and states how much of the segment before it was durable when it was written.
//!   This distinguishes a torn write, which was never acknowledged, from corruption of acknowledged data.
//! * A lost tail is detected by a [`mark`] in a separate file, which is advanced when writing pauses and is
//!   never synced.
//! * Small batches are written into zeros that are [preallocated](preallocation) up to 256 kB at a time,
//!   because a file that has not grown syncs faster.
//! * If the daemon has a [`Reserve`], the last segment has blocks allocated after its end, which are not part of
//!   the file. While the disk is full, that segment grows into them and no new one begins.
//! * After a restart, a segment is continued only if nothing but zeros follows its records. Otherwise a new
//!   record could fill a hole left by a crash and revive the records behind it.

#[cfg(test)]
mod crashes;
mod error;
mod frame;
mod mark;
mod preallocation;
pub(crate) mod replacement;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::disk::Disk;
use mesos_paxos::{Action, Actions, Change, Metadata, Replica};
use stout::fs::reserve::Reserve;
use tracing::{info, warn};

pub use error::StorageError;
use frame::Entry;
pub(crate) use mark::Mark;
use preallocation::Preallocation;

/// Size at which a new segment begins.
const SEGMENT_BYTES: u64 = 16 << 20;
/// Capacity that the staging buffer retains between writes.
const STAGED_BYTES: usize = 4 << 20;
/// Larger entry data is written directly instead of being staged, because copying it would take longer than
/// an extra write.
const COPIED_BYTES_MAX: usize = 128 << 10;
/// Number of records in the [`beginning`] of a segment.
const BEGINNING_RECORDS: usize = 3;
/// Under continuous writes, the mark is advanced after this many syncs.
const SYNCS_PER_MARK: u32 = 32;

/// The location of an action's record.
#[derive(Clone, Copy, Debug)]
struct RecordLocation {
    segment: u64,
    offset: u64,
    length: usize,
    learned: bool,
}

/// A replica's stored changes, with an index of its actions.
pub(crate) struct Storage {
    disk: Arc<dyn Disk>,
    segment_bytes: u64,
    /// For each segment, the number of positions whose latest record it holds.
    live: BTreeMap<u64, usize>,
    index: BTreeMap<u64, RecordLocation>,
    /// The state that is repeated at the start of each new segment.
    metadata: Metadata,
    begin: u64,
    /// The last segment's valid length, its durable length, and whether only zeros follow its records.
    length: u64,
    synced: u64,
    open: bool,
    preallocated: Preallocation,
    /// The number of syncs since the mark was last advanced.
    unmarked: u32,
    /// The unwritten records that follow `length`.
    staged: Vec<u8>,
    /// The store's directory, and the reserve that covers it.
    reserve: Option<(PathBuf, Reserve)>,
}

fn name(segment: u64) -> String {
    format!("{segment:020}.segment")
}

fn failed(action: &'static str, segment: u64) -> impl FnOnce(std::io::Error) -> StorageError {
    move |source| StorageError::Disk { action, file: name(segment), source }
}

/// Returns the segment numbers on a disk, in order.
fn segments(disk: &dyn Disk) -> Result<Vec<u64>, StorageError> {
    let listed = disk.list("");
    let names =
        listed.map_err(|source| StorageError::Disk { action: "list", file: ".".to_owned(), source })?;
    let number = |name: &String| name.strip_suffix(".segment")?.parse().ok();
    Ok(names.iter().filter_map(number).collect())
}

/// Encodes the initial records of a segment.
fn beginning(segment: u64, first: u64, previous_length: u64, metadata: Metadata, begin: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    for entry in [
        Entry::Head { first, previous_length },
        Entry::Change(Change::Metadata(metadata)),
        Entry::Change(Change::Truncated { to: begin }),
    ] {
        let offset = bytes.len() as u64;
        frame::put(&mut bytes, segment, offset, 0, &entry);
    }
    bytes
}

impl Storage {
    /// Reads the store and restores the replica from it, without writing to the disk.
    pub(crate) fn open(disk: Arc<dyn Disk>) -> Result<(Self, Replica), StorageError> {
        let mark = Mark::read(&*disk)?;
        let (storage, replica) = Self::open_with(disk, SEGMENT_BYTES)?;
        let end = Mark { segment: storage.last(), offset: storage.length };
        if end < mark {
            // Report a deleted segment as missing rather than corrupt.
            storage.contents(mark.segment)?;
            let offset = if end.segment == mark.segment { end.offset } else { 0 };
            return Err(StorageError::Damaged { file: name(mark.segment), offset });
        }
        Ok((storage, replica))
    }

    /// Returns whether the disk contains a store.
    pub(crate) fn exists(disk: &dyn Disk) -> Result<bool, StorageError> {
        Ok(!segments(disk)?.is_empty())
    }

    /// Opens a store that never grows beyond [one file](Self::first_name).
    pub(crate) fn open_single(disk: Arc<dyn Disk>) -> Result<Self, StorageError> {
        Ok(Self::open_with(disk, u64::MAX)?.0)
    }

    /// Returns the name of a store's first segment.
    pub(crate) fn first_name() -> String {
        name(1)
    }

    fn open_with(disk: Arc<dyn Disk>, segment_bytes: u64) -> Result<(Self, Replica), StorageError> {
        let mut storage = Self {
            disk,
            segment_bytes,
            live: BTreeMap::new(),
            index: BTreeMap::new(),
            metadata: Metadata::default(),
            begin: 0,
            length: 0,
            synced: 0,
            open: false,
            preallocated: Preallocation::default(),
            unmarked: 0,
            staged: Vec::new(),
            reserve: None,
        };
        let mut replica = Replica::default();
        let mut numbers = segments(&*storage.disk)?;
        // Skip trailing segments whose creation was interrupted by a crash.
        let head = loop {
            let Some(last) = numbers.last().copied() else { return Ok((storage, replica)) };
            // The previous segment is deleted only once all initial records of this one are durable.
            if let Some(head) = storage.head(last)?
                && !(numbers.contains(&(last - 1)) && storage.is_beginning_torn(last)?)
            {
                break head;
            }
            numbers.pop();
        };
        let last = numbers.last().copied().unwrap_or_default();
        let (first, mut lengths) = (head.0, BTreeMap::from([(last - 1, head.1)]));
        for segment in (first..last).rev() {
            let corrupt = || StorageError::Damaged { file: name(segment), offset: 0 };
            let (_, previous_length) = storage.head(segment)?.ok_or_else(corrupt)?;
            lengths.insert(segment.wrapping_sub(1), previous_length);
        }
        for segment in first..=last {
            storage.replay(segment, lengths.get(&segment).copied(), &mut replica)?;
        }
        Ok((storage, replica))
    }

    fn contents(&self, segment: u64) -> Result<Vec<u8>, StorageError> {
        self.disk.read(&name(segment)).map_err(|source| match source.kind() {
            std::io::ErrorKind::NotFound => StorageError::Missing { file: name(segment) },
            _ => failed("read", segment)(source),
        })
    }

    /// Reads a segment's header: the oldest segment still needed, and the length of the previous segment.
    fn head(&self, segment: u64) -> Result<Option<(u64, u64)>, StorageError> {
        let contents = self.contents(segment)?;
        match frame::get(&contents, segment, 0).map(|frame| frame::parse(frame.body)) {
            Some(Some(Entry::Head { first, previous_length })) if (1..=segment).contains(&first) => {
                Ok(Some((first, previous_length)))
            }
            Some(_) => Err(StorageError::Unknown { file: name(segment), offset: 0 }),
            None if frame::was_synced(&contents, segment, 0) => {
                Err(StorageError::Damaged { file: name(segment), offset: 0 })
            }
            None => Ok(None),
        }
    }

    /// Returns whether a segment's initial records are torn, in which case it cannot replace earlier
    /// segments.
    fn is_beginning_torn(&self, segment: u64) -> Result<bool, StorageError> {
        let contents = self.contents(segment)?;
        let mut at = 0;
        for _ in 0..BEGINNING_RECORDS {
            match frame::get(&contents[at..], segment, at as u64) {
                Some(frame) => at += frame.length(),
                None => return Ok(!frame::was_synced(&contents, segment, at)),
            }
        }
        Ok(false)
    }

    /// Replays the changes in a segment. `length` is `None` for the last segment, whose length is not
    /// recorded.
    fn replay(
        &mut self,
        segment: u64,
        length: Option<u64>,
        replica: &mut Replica,
    ) -> Result<(), StorageError> {
        let contents = self.contents(segment)?;
        let corrupt = |offset: usize| StorageError::Damaged { file: name(segment), offset: offset as u64 };
        let end = length.map_or(contents.len(), |length| usize::try_from(length).unwrap_or(usize::MAX));
        let counted = contents.get(..end).ok_or_else(|| corrupt(contents.len()))?;
        self.live.insert(segment, 0);
        let mut at = 0;
        while let Some(frame) = frame::get(&counted[at..], segment, at as u64) {
            let entry = frame::parse(frame.body);
            let unknown = || StorageError::Unknown { file: name(segment), offset: at as u64 };
            if let Entry::Change(change) = entry.ok_or_else(unknown)? {
                replica.restore(&change);
                self.note(&change, segment, at as u64, frame.length());
            }
            at += frame.length();
        }
        if at < end && (length.is_some() || frame::was_synced(counted, segment, at)) {
            return Err(corrupt(at));
        }
        if length.is_none() {
            // Continue the segment only if zeros follow. Otherwise a new record could fill a hole and revive
            // the records behind it.
            self.open = counted[at..].iter().all(|byte| *byte == 0);
            if !self.open {
                info!(segment, offset = at, "discarding an unacknowledged torn write left by a crash");
            }
            self.length = at as u64;
            self.preallocated.end = end as u64;
        }
        Ok(())
    }

    /// Returns the total size of the segments in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.live.keys().filter_map(|segment| self.contents(*segment).ok()).map(|it| it.len() as u64).sum()
    }

    /// Returns the positions from `from` to `to` that have a record.
    pub(crate) fn positions(&self, from: u64, to: u64) -> Vec<u64> {
        let positions = self.index.range(from..).map(|(position, _)| *position);
        positions.take_while(|position| *position <= to).collect()
    }

    /// Syncs the restored data so that it survives the next crash: it may have been written but never synced.
    pub(crate) fn claim(&mut self) -> Result<(), StorageError> {
        let Some((&last, _)) = self.live.last_key_value() else { return Ok(()) };
        self.sync_segment(last)?;
        // The process that created the segment may have been killed before it synced the directory.
        self.disk.sync_dir("").map_err(failed("sync the directory of", last))
    }

    /// Uses the reserve that covers the store's directory, if there is one.
    pub(crate) fn use_reserve(&mut self, directory: &Path) {
        self.reserve = Reserve::of(directory).map(|reserve| (directory.to_owned(), reserve));
        self.keep_room();
    }

    fn keep_room(&self) {
        if let Some((directory, reserve)) = self.reserve.as_ref().filter(|_| !self.live.is_empty()) {
            reserve.keep_room_after(&directory.join(name(self.last())));
        }
    }

    /// Writes changes. They are durable after the next [`Storage::sync`].
    pub(crate) fn store(&mut self, changes: &[Change]) -> Result<(), StorageError> {
        self.stage(changes)?;
        self.flush()
    }

    /// Stages changes. They can be read immediately, and are written no later than the next
    /// [`Storage::flush`].
    pub(crate) fn stage(&mut self, changes: &[Change]) -> Result<(), StorageError> {
        if changes.is_empty() {
            return Ok(());
        }
        if !self.has_capacity() {
            self.begin_segment()?;
        }
        let segment = self.last();
        for change in changes {
            let (offset, entry) = (self.length + self.staged.len() as u64, Entry::Change(change.clone()));
            let data = frame::put_without_data(&mut self.staged, segment, offset, self.synced, &entry);
            if data.len() > COPIED_BYTES_MAX {
                self.flush()?;
                self.write(&data)?;
            } else {
                self.staged.extend_from_slice(&data);
            }
            let length = (self.length + self.staged.len() as u64 - offset) as usize;
            self.note(change, segment, offset, length);
        }
        Ok(())
    }

    /// Returns whether the next changes fit into the last segment. Starting a new one takes several syncs.
    pub(crate) fn has_capacity(&self) -> bool {
        let is_disk_full = || self.reserve.as_ref().is_some_and(|(_, reserve)| reserve.is_in_use());
        self.open && (self.length < self.segment_bytes || is_disk_full())
    }

    /// Writes the staged records.
    pub(crate) fn flush(&mut self) -> Result<(), StorageError> {
        if !self.staged.is_empty() {
            let mut staged = std::mem::take(&mut self.staged);
            let written = self.write(&staged);
            if written.is_ok() {
                staged.clear();
                staged.shrink_to(STAGED_BYTES);
            }
            self.staged = staged;
            written?;
        }
        Ok(())
    }

    /// Writes `bytes` after the valid part of the last segment.
    fn write(&mut self, bytes: &[u8]) -> Result<(), StorageError> {
        let segment = self.last();
        self.preallocated
            .write(&*self.disk, &name(segment), self.length, bytes, self.segment_bytes)
            .map_err(failed("append to", segment))?;
        self.length += bytes.len() as u64;
        Ok(())
    }

    /// Makes all staged and written changes durable.
    pub(crate) fn sync(&mut self) -> Result<(), StorageError> {
        self.flush()?;
        if self.synced == self.length { Ok(()) } else { self.sync_segment(self.last()) }
    }

    fn sync_segment(&mut self, segment: u64) -> Result<(), StorageError> {
        self.disk.sync(&name(segment)).map_err(failed("sync", segment))?;
        self.synced = self.length;
        self.unmarked = self.unmarked.saturating_add(1);
        Ok(())
    }

    /// Advances the mark to the durable length, so that a lost tail can be detected. If `busy` is set,
    /// does so only every `SYNCS_PER_MARK` syncs.
    pub(crate) fn mark(&mut self, busy: bool) -> Result<(), StorageError> {
        if self.unmarked >= if busy { SYNCS_PER_MARK } else { 1 } {
            let mark = Mark { segment: self.last(), offset: self.synced };
            mark.write(&*self.disk).map_err(failed("record the durable length of", mark.segment))?;
            self.unmarked = 0;
        }
        Ok(())
    }

    fn last(&self) -> u64 {
        self.live.last_key_value().map_or(0, |(segment, _)| *segment)
    }

    /// Starts a new segment with the metadata and truncation point, and deletes the oldest segments that have
    /// no live records.
    fn begin_segment(&mut self) -> Result<(), StorageError> {
        let (previous, segment) = (self.last(), self.last() + 1);
        if previous > 0 {
            self.sync()?;
        }
        let first = self.live.iter().find(|(_, live)| **live > 0).map_or(segment, |(first, _)| *first);
        let bytes = beginning(segment, first, self.length, self.metadata, self.begin);
        self.disk.write(&name(segment), &bytes).map_err(failed("write", segment))?;
        self.disk.sync(&name(segment)).map_err(failed("sync", segment))?;
        self.disk.sync_dir("").map_err(failed("sync the directory of", segment))?;
        (self.length, self.synced, self.open) = (bytes.len() as u64, bytes.len() as u64, true);
        self.preallocated.end = self.length;
        let kept = self.live.split_off(&first);
        for old in std::mem::replace(&mut self.live, kept).into_keys() {
            if let Err(error) = self.disk.remove(&name(old)) {
                warn!(segment = old, %error, "failed to delete obsolete segment");
            }
        }
        self.live.insert(segment, 0);
        self.keep_room();
        Ok(())
    }

    /// Applies a change to the index.
    fn note(&mut self, change: &Change, segment: u64, offset: u64, length: usize) {
        match change {
            Change::Metadata(metadata) => self.metadata = *metadata,
            Change::Action(action) => {
                let place = RecordLocation { segment, offset, length, learned: action.is_learned() };
                if let Some(old) = self.index.insert(action.position, place) {
                    self.forget(old);
                }
                *self.live.entry(segment).or_default() += 1;
            }
            Change::Learned { position } => {
                if let Some(place) = self.index.get_mut(position) {
                    place.learned = true;
                }
            }
            Change::Truncated { to } => {
                self.begin = self.begin.max(*to);
                let kept = self.index.split_off(to);
                for old in std::mem::replace(&mut self.index, kept).into_values() {
                    self.forget(old);
                }
            }
        }
    }

    fn forget(&mut self, place: RecordLocation) {
        if let Some(live) = self.live.get_mut(&place.segment) {
            *live -= 1;
        }
    }
}

impl Actions for Storage {
    type Error = StorageError;

    fn read(&self, position: u64) -> Result<Action, StorageError> {
        let place = self.index.get(&position).ok_or(StorageError::NoPosition { position })?;
        let RecordLocation { segment, offset, length, learned } = *place;
        let bytes = match offset.checked_sub(self.length) {
            Some(at) if segment == self.last() => self.staged[at as usize..][..length].to_vec(),
            _ => self.disk.read_at(&name(segment), offset, length).map_err(failed("read from", segment))?,
        };
        let entry = frame::get(&bytes, segment, offset).and_then(|frame| frame::parse(frame.body));
        let Some(Entry::Change(Change::Action(mut action))) = entry else {
            return Err(StorageError::Damaged { file: name(segment), offset });
        };
        if let Some(performed) = &mut action.performed {
            performed.learned |= learned;
        }
        Ok(action)
    }
}
