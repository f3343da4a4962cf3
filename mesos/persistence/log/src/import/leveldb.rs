//! A strict reader of LevelDB.
//!
//! `rusty-leveldb` skips some corrupt data and panics on other, and a replica that has lost data must not vote.
//! The formats are specified in LevelDB's `doc/log_format.md` and `doc/table_format.md`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use libprocess::disk::Disk;

use super::CURRENT;

/// The compression types of a table block.
const UNCOMPRESSED: u8 = 0;
const SNAPPY: u8 = 1;

/// A journal consists of blocks of this size. Each block holds fragments with a header of checksum, length
/// and type.
const BLOCK: usize = 32 << 10;
const HEAD: usize = 4 + 2 + 1;
/// Size of a table's footer, which locates the indexes and ends with a magic number.
const FOOTER: usize = 48;
const MAGIC: [u8; 8] = 0xdb47_7524_8b80_fb57_u64.to_le_bytes();

pub(super) fn corrupt(file: &str, why: impl Display) -> String {
    format!(
        "'{file}' is corrupt: {why}. Move the directory away so that the replica catches up from its \
         peers, or restore a backup if it is the only replica"
    )
}

/// Reads the files that the database references. A crash may have left others partly written.
pub(super) fn read(disk: &dyn Disk) -> Result<Entries, String> {
    let read = |name: &str| disk.read(name).map_err(|error| corrupt(name, error));
    let records = |name: &str| {
        journal(&read(name)?).map_err(|at| corrupt(name, format!("invalid record at byte {at}")))
    };
    let name = String::from_utf8(read(CURRENT)?).unwrap_or_default();
    let name = name.strip_suffix('\n').ok_or_else(|| corrupt(CURRENT, "it does not name a manifest"))?;
    let mut manifest = Manifest::default();
    for edit in records(name)? {
        manifest.apply(&edit).ok_or_else(|| corrupt(name, "invalid manifest record"))?;
    }
    let first_journal = manifest.journal.ok_or_else(|| corrupt(name, "it names no journal"))?;
    let names = disk.list("").map_err(|error| error.to_string())?;
    let mut entries = Entries::default();
    for (_, number) in manifest.tables {
        // Old LevelDB versions name their tables `.sst`.
        let name = Some(format!("{number:06}.sst"))
            .filter(|it| names.contains(it))
            .unwrap_or(format!("{number:06}.ldb"));
        entries.add_table(&read(&name)?).ok_or_else(|| corrupt(&name, "invalid block"))?;
    }
    let numbers = names.iter().filter_map(|name| name.strip_suffix(".log")?.parse::<usize>().ok());
    let later = numbers.filter(|number| *number > first_journal);
    for number in later.chain((first_journal > 0).then_some(first_journal)) {
        let name = format!("{number:06}.log");
        records(&name)?
            .iter()
            .try_for_each(|batch| entries.add_batch(batch))
            .ok_or_else(|| corrupt(&name, "invalid write batch"))?;
    }
    Ok(entries)
}

/// The files that the database references.
#[derive(Default)]
struct Manifest {
    /// The first journal whose contents are not yet in the tables.
    journal: Option<usize>,
    /// The level and file number of each table.
    tables: BTreeSet<(usize, usize)>,
}

impl Manifest {
    fn apply(&mut self, mut edit: &[u8]) -> Option<()> {
        let edit = &mut edit;
        while !edit.is_empty() {
            // The counts of numbers, then strings, to skip in this field.
            let (numbers, texts) = match number(edit)? {
                1 => (0, 1),
                2 => {
                    self.journal = Some(number(edit)?);
                    (0, 0)
                }
                3 | 4 | 9 => (1, 0),
                5 => (1, 1),
                6 => {
                    self.tables.remove(&(number(edit)?, number(edit)?));
                    (0, 0)
                }
                7 => {
                    self.tables.insert((number(edit)?, number(edit)?));
                    (1, 2)
                }
                _ => return None,
            };
            for _ in 0..numbers {
                number(edit)?;
            }
            for _ in 0..texts {
                text(edit)?;
            }
        }
        Some(())
    }
}

fn number(bytes: &mut &[u8]) -> Option<usize> {
    prost::decode_length_delimiter(bytes).ok()
}

fn text<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = number(bytes)?;
    bytes.split_off(..length)
}

fn checksum(bytes: &[u8]) -> [u8; 4] {
    crc32c::crc32c(bytes).rotate_right(15).wrapping_add(0xa282_ead8).to_le_bytes()
}

/// Returns the records of a journal, or the offset of the corruption.
fn journal(contents: &[u8]) -> Result<Vec<Vec<u8>>, usize> {
    const WHOLE: u8 = 1;
    const FIRST: u8 = 2;
    const MIDDLE: u8 = 3;
    const LAST: u8 = 4;
    let (mut records, mut record, mut at) = (Vec::new(), None::<Vec<u8>>, 0);
    while at < contents.len() {
        let (rest, remaining) = (&contents[at..], BLOCK - at % BLOCK);
        if remaining < HEAD {
            at += remaining;
            continue;
        }
        let Some((kind, data)) = fragment(rest) else {
            return if is_torn_write(rest, remaining) { Ok(records) } else { Err(at) };
        };
        match (kind, &mut record) {
            (WHOLE | FIRST, None) => record = Some(data.to_vec()),
            (MIDDLE | LAST, Some(record)) => record.extend_from_slice(data),
            _ => return Err(at),
        }
        if matches!(kind, WHOLE | LAST) {
            records.extend(record.take());
        }
        at += HEAD + data.len();
    }
    Ok(records)
}

/// Returns the declared length of a fragment, including its header.
fn length(bytes: &[u8]) -> Option<usize> {
    let head = bytes.get(..HEAD)?;
    Some(HEAD + usize::from(u16::from_le_bytes([head[4], head[5]])))
}

/// Returns the type and data of the fragment at the start of `bytes`, if it is intact.
fn fragment(bytes: &[u8]) -> Option<(u8, &[u8])> {
    let summed = bytes.get(HEAD - 1..length(bytes)?)?;
    bytes.starts_with(&checksum(summed)).then(|| (summed[0], &summed[1..]))
}

/// Returns whether the rest of a journal is a torn write, which was never acknowledged.
fn is_torn_write(rest: &[u8], remaining: usize) -> bool {
    let Some(length) = length(rest) else { return true };
    if length <= rest.len() || length > remaining {
        return rest.iter().all(|byte| *byte == 0);
    }
    // A corrupt length looks the same, but then either the checksum matches the rest or other fragments
    // follow.
    !rest.starts_with(&checksum(&rest[HEAD - 1..]))
        && (HEAD..rest.len()).all(|at| fragment(&rest[at..]).is_none())
}

/// The latest sequence number and value of each key. A deleted key has no value.
#[derive(Default)]
pub(super) struct Entries(BTreeMap<Vec<u8>, (u64, Option<Vec<u8>>)>);

impl Entries {
    const DELETION: u8 = 0;
    const VALUE: u8 = 1;

    /// Returns the keys and values in the order of the keys.
    pub(super) fn into_pairs(self) -> impl Iterator<Item = (Vec<u8>, Vec<u8>)> {
        self.0.into_iter().filter_map(|(key, (_, value))| Some((key, value?)))
    }

    fn add(&mut self, key: &[u8], sequence: u64, kind: u8, value: &[u8]) -> Option<()> {
        let latest = self.0.entry(key.to_vec()).or_default();
        if sequence >= latest.0 {
            *latest = (sequence, (kind == Self::VALUE).then(|| value.to_vec()));
        }
        matches!(kind, Self::DELETION | Self::VALUE).then_some(())
    }

    /// A batch has its first sequence number, a count, and the operations.
    fn add_batch(&mut self, batch: &[u8]) -> Option<()> {
        let (first, rest) = batch.split_first_chunk()?;
        let (count, mut rest) = rest.split_first_chunk()?;
        for index in 0..u32::from_le_bytes(*count) {
            let (kind, key) = (*rest.split_off_first()?, text(&mut rest)?);
            let value = if kind == Self::VALUE { text(&mut rest)? } else { &[] };
            self.add(key, u64::from_le_bytes(*first).checked_add(index.into())?, kind, value)?;
        }
        rest.is_empty().then_some(())
    }

    fn add_table(&mut self, contents: &[u8]) -> Option<()> {
        let mut footer = contents.last_chunk::<FOOTER>()?.strip_suffix(&MAGIC)?;
        // The filter index, then the data index.
        visit(&block(contents, &mut footer)?, |_, mut handle| block(contents, &mut handle).map(drop))?;
        visit(&block(contents, &mut footer)?, |_, mut handle| {
            visit(&block(contents, &mut handle)?, |key, value| {
                let (key, tag) = key.split_last_chunk()?;
                self.add(key, u64::from_le_bytes(*tag) >> 8, tag[0], value)
            })
        })
    }
}

/// Calls `each` with the keys and values of a block. A key shares a prefix with the previous one.
fn visit(block: &[u8], mut each: impl FnMut(&[u8], &[u8]) -> Option<()>) -> Option<()> {
    let (rest, restarts) = block.split_last_chunk()?;
    let restarts = (u32::from_le_bytes(*restarts) as usize).checked_mul(4)?;
    let (entries, mut key) = (&mut rest.get(..rest.len().checked_sub(restarts)?)?, Vec::new());
    while !entries.is_empty() {
        let (shared, own, value) = (number(entries)?, number(entries)?, number(entries)?);
        key = [key.get(..shared)?, entries.split_off(..own)?].concat();
        each(&key, entries.split_off(..value)?)?;
    }
    Some(())
}

/// Returns the contents of the block that `handle` points to, if it is intact.
fn block(contents: &[u8], handle: &mut &[u8]) -> Option<Vec<u8>> {
    let (offset, size) = (number(handle)?, number(handle)?);
    let (summed, rest) = contents.get(offset..)?.split_at_checked(size.checked_add(1)?)?;
    let (compression, data) = summed.split_last().filter(|_| rest.starts_with(&checksum(summed)))?;
    match *compression {
        UNCOMPRESSED => Some(data.to_vec()),
        SNAPPY => snap::raw::Decoder::new().decompress_vec(data).ok(),
        _ => None,
    }
}
