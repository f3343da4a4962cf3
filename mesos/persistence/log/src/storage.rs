//! What a replica has on disk.
//!
//! Changes are appended to a segment, one file after the other, and made durable together. A segment that holds nothing
//! which is still needed goes when the next one begins. Records have checksums, and say how much before them was
//! durable when they were written: so the rest of a write that a crash has cut off, which nobody was told of, is told
//! from damage to what somebody relies on; for the last ones a [`mark`] says it.
//! Behind the records there may be zeros, as [`room`] for the next ones.

#[cfg(test)]
mod crashes;
mod error;
mod frame;
mod mark;
pub(crate) mod renewal;
mod room;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

use libprocess::disk::Disk;
use mesos_paxos::{Action, Actions, Change, Metadata, Replica};
use tracing::{info, warn};

pub use error::StorageError;
use frame::Entry;
pub(crate) use mark::Mark;
use room::Room;

/// A segment grows to this before the next one begins.
const SEGMENT_BYTES: u64 = 16 << 20;
/// So much room for what is staged is kept from one write to the next.
const STAGED_BYTES: usize = 4 << 20;
/// The data of a larger entry is written from where it is: to copy it would take longer than another write.
const COPIED_BYTES_MAX: usize = 128 << 10;
/// So many records has the [`beginning`] of a segment.
const BEGINNING_RECORDS: usize = 3;
/// A store that never rests moves its mark after so many syncs.
const SYNCS_PER_MARK: u32 = 32;

/// Where the record of an action is.
#[derive(Clone, Copy, Debug)]
struct Place {
    segment: u64,
    offset: u64,
    length: usize,
    learned: bool,
}

/// The changes that a replica has stored, and where its actions are.
pub(crate) struct Storage {
    disk: Arc<dyn Disk>,
    segment_bytes: u64,
    /// For how many positions the segments hold the newest record.
    live: BTreeMap<u64, usize>,
    places: BTreeMap<u64, Place>,
    /// What each new segment begins with.
    metadata: Metadata,
    begin: u64,
    /// The last segment: how much of it counts, how much is durable, and whether only zeros follow.
    length: u64,
    synced: u64,
    open: bool,
    room: Room,
    /// How often it was synced since its mark was moved.
    unmarked: u32,
    /// The records behind `length`, which are still to be written.
    staged: Vec<u8>,
}

fn name(segment: u64) -> String {
    format!("{segment:020}.segment")
}

fn failed(action: &'static str, segment: u64) -> impl FnOnce(std::io::Error) -> StorageError {
    move |source| StorageError::Disk { action, file: name(segment), source }
}

/// The segments of a disk, in order.
fn segments(disk: &dyn Disk) -> Result<Vec<u64>, StorageError> {
    let listed = disk.list("");
    let names =
        listed.map_err(|source| StorageError::Disk { action: "list", file: ".".to_owned(), source })?;
    let number = |name: &String| name.strip_suffix(".segment")?.parse().ok();
    Ok(names.iter().filter_map(number).collect())
}

/// What a segment begins with.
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
    /// Reads back what was stored, and the replica that it makes. Nothing is written.
    pub(crate) fn open(disk: Arc<dyn Disk>) -> Result<(Self, Replica), StorageError> {
        let mark = Mark::read(&*disk)?;
        let (storage, replica) = Self::open_with(disk, SEGMENT_BYTES)?;
        let end = Mark { segment: storage.last(), offset: storage.length };
        if end < mark {
            // One that is gone is told as such.
            storage.contents(mark.segment)?;
            let offset = if end.segment == mark.segment { end.offset } else { 0 };
            return Err(StorageError::Damaged { file: name(mark.segment), offset });
        }
        Ok((storage, replica))
    }

    /// Whether a disk has a store.
    pub(crate) fn exists(disk: &dyn Disk) -> Result<bool, StorageError> {
        Ok(!segments(disk)?.is_empty())
    }

    /// A store that stays in [one file](Self::first_name).
    pub(crate) fn open_single(disk: Arc<dyn Disk>) -> Result<Self, StorageError> {
        Ok(Self::open_with(disk, u64::MAX)?.0)
    }

    /// The first file of a store.
    pub(crate) fn first_name() -> String {
        name(1)
    }

    fn open_with(disk: Arc<dyn Disk>, segment_bytes: u64) -> Result<(Self, Replica), StorageError> {
        let mut storage = Self {
            disk,
            segment_bytes,
            live: BTreeMap::new(),
            places: BTreeMap::new(),
            metadata: Metadata::default(),
            begin: 0,
            length: 0,
            synced: 0,
            open: false,
            room: Room::default(),
            unmarked: 0,
            staged: Vec::new(),
        };
        let mut replica = Replica::default();
        let mut numbers = segments(&*storage.disk)?;
        // What a crash left of a segment that was only begun does not count.
        let head = loop {
            let Some(last) = numbers.last().copied() else { return Ok((storage, replica)) };
            // The one before it goes only when the whole beginning is durable.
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
            let damaged = || StorageError::Damaged { file: name(segment), offset: 0 };
            let (_, previous_length) = storage.head(segment)?.ok_or_else(damaged)?;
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

    /// The first segment that is needed with this one, and how long the one before this is.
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

    /// Whether a crash has cut off what a segment begins with: then it cannot stand for those before it.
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

    /// Takes back the changes of a segment; the last one has no length that is known.
    fn replay(
        &mut self,
        segment: u64,
        length: Option<u64>,
        replica: &mut Replica,
    ) -> Result<(), StorageError> {
        let contents = self.contents(segment)?;
        let damaged = |offset: usize| StorageError::Damaged { file: name(segment), offset: offset as u64 };
        let end = length.map_or(contents.len(), |length| usize::try_from(length).unwrap_or(usize::MAX));
        let counted = contents.get(..end).ok_or_else(|| damaged(contents.len()))?;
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
            return Err(damaged(at));
        }
        if length.is_none() {
            // To write on before anything else could fill a hole, and bring the records behind it back to life.
            self.open = counted[at..].iter().all(|byte| *byte == 0);
            if !self.open {
                info!(segment, offset = at, "a crash has cut off a write that nobody was told of");
            }
            self.length = at as u64;
            self.room.end = end as u64;
        }
        Ok(())
    }

    /// How many bytes of segments there are.
    pub(crate) fn bytes(&self) -> u64 {
        self.live.keys().filter_map(|segment| self.contents(*segment).ok()).map(|it| it.len() as u64).sum()
    }

    /// The positions of a range that it has something of.
    pub(crate) fn positions(&self, from: u64, to: u64) -> Vec<u64> {
        let positions = self.places.range(from..).map(|(position, _)| *position);
        positions.take_while(|position| *position <= to).collect()
    }

    /// Makes sure that what was read back survives the next crash, too: it may have been written and not synced.
    pub(crate) fn claim(&mut self) -> Result<(), StorageError> {
        let Some((&last, _)) = self.live.last_key_value() else { return Ok(()) };
        self.sync_segment(last)?;
        // Whoever began the segment may have been killed before its name was durable.
        self.disk.sync_dir("").map_err(failed("sync the directory of", last))
    }

    /// Writes changes. They are durable after the next [`Storage::sync`].
    pub(crate) fn store(&mut self, changes: &[Change]) -> Result<(), StorageError> {
        self.stage(changes)?;
        self.flush()
    }

    /// Takes changes, which can be read at once, and are written by the next [`Storage::flush`] at the latest.
    pub(crate) fn stage(&mut self, changes: &[Change]) -> Result<(), StorageError> {
        if changes.is_empty() {
            return Ok(());
        }
        if !self.has_room() {
            self.begin_segment()?;
        }
        let segment = self.last();
        for change in changes {
            let (offset, entry) = (self.length + self.staged.len() as u64, Entry::Change(change.clone()));
            let data = frame::put_but_data(&mut self.staged, segment, offset, self.synced, &entry);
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

    /// Whether the next changes go into the last segment; to begin another one takes several syncs.
    pub(crate) fn has_room(&self) -> bool {
        self.open && self.length < self.segment_bytes
    }

    /// Writes what is staged.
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

    /// Writes behind what counts of the last segment.
    fn write(&mut self, bytes: &[u8]) -> Result<(), StorageError> {
        let segment = self.last();
        self.room
            .write(&*self.disk, &name(segment), self.length, bytes, self.segment_bytes)
            .map_err(failed("append to", segment))?;
        self.length += bytes.len() as u64;
        Ok(())
    }

    /// Makes all that was staged or written durable.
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

    /// Notes how far it is durable, so that a loss of that is noticed. Who is in a hurry does so only now and then.
    pub(crate) fn mark(&mut self, in_a_hurry: bool) -> Result<(), StorageError> {
        if self.unmarked >= if in_a_hurry { SYNCS_PER_MARK } else { 1 } {
            let mark = Mark { segment: self.last(), offset: self.synced };
            mark.write(&*self.disk).map_err(failed("note what is durable of", mark.segment))?;
            self.unmarked = 0;
        }
        Ok(())
    }

    fn last(&self) -> u64 {
        self.live.last_key_value().map_or(0, |(segment, _)| *segment)
    }

    /// Begins a segment with all that is not an action, and removes those that hold nothing any more.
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
        self.room.end = self.length;
        let kept = self.live.split_off(&first);
        for old in std::mem::replace(&mut self.live, kept).into_keys() {
            if let Err(error) = self.disk.remove(&name(old)) {
                warn!(segment = old, %error, "a segment that is not needed any more stays");
            }
        }
        self.live.insert(segment, 0);
        Ok(())
    }

    /// Keeps track of where things are.
    fn note(&mut self, change: &Change, segment: u64, offset: u64, length: usize) {
        match change {
            Change::Metadata(metadata) => self.metadata = *metadata,
            Change::Action(action) => {
                let place = Place { segment, offset, length, learned: action.is_learned() };
                if let Some(old) = self.places.insert(action.position, place) {
                    self.forget(old);
                }
                *self.live.entry(segment).or_default() += 1;
            }
            Change::Learned { position } => {
                if let Some(place) = self.places.get_mut(position) {
                    place.learned = true;
                }
            }
            Change::Truncated { to } => {
                self.begin = self.begin.max(*to);
                let kept = self.places.split_off(to);
                for old in std::mem::replace(&mut self.places, kept).into_values() {
                    self.forget(old);
                }
            }
        }
    }

    fn forget(&mut self, place: Place) {
        if let Some(live) = self.live.get_mut(&place.segment) {
            *live -= 1;
        }
    }
}

impl Actions for Storage {
    type Error = StorageError;

    fn read(&self, position: u64) -> Result<Action, StorageError> {
        let place = self.places.get(&position).ok_or(StorageError::NoPosition { position })?;
        let Place { segment, offset, length, learned } = *place;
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
