//! Whether a LevelDB is whole.
//!
//! The crate that reads it passes over what is not, and a replica that has forgotten something must not vote. The formats
//! are those of `doc/log_format.md` and `doc/table_format.md` of LevelDB.

use std::collections::BTreeSet;
use std::fmt::Display;

use libprocess::disk::Disk;
use rusty_leveldb::CompressorList;

use super::CURRENT;

/// A journal is made of blocks of this size, and these of fragments with a head: checksum, length and kind.
const BLOCK: usize = 32 << 10;
const HEAD: usize = 4 + 2 + 1;
/// A table ends with so many bytes, which say where its indexes are, and these with a mark.
const FOOTER: usize = 48;
const MAGIC: [u8; 8] = 0xdb47_7524_8b80_fb57_u64.to_le_bytes();

pub(super) fn damaged(file: &str, why: impl Display) -> String {
    format!(
        "'{file}' is damaged: {why}. Move the directory away: a replica that has others catches up from them, one \
         that is alone needs its backup"
    )
}

/// Checks the files that count: a crash may have left others half written.
pub(super) fn database(disk: &dyn Disk) -> Result<(), String> {
    let read = |name: &str| disk.read(name).map_err(|error| damaged(name, error));
    let records = |name: &str| {
        journal(&read(name)?).map_err(|at| damaged(name, format!("the record at byte {at} is not whole")))
    };
    let name = String::from_utf8(read(CURRENT)?).unwrap_or_default();
    let name = name.strip_suffix('\n').ok_or_else(|| damaged(CURRENT, "it names no file"))?;
    let mut manifest = Manifest::default();
    for edit in records(name)? {
        manifest.apply(&edit).ok_or_else(|| damaged(name, "a record makes no sense"))?;
    }
    for (_, number) in manifest.tables {
        let name = format!("{number:06}.ldb");
        table(&read(&name)?).ok_or_else(|| damaged(&name, "a block is not whole"))?;
    }
    let names = disk.list("").map_err(|error| error.to_string())?;
    let numbers = names.iter().filter_map(|name| name.strip_suffix(".log")?.parse::<usize>().ok());
    let later = numbers.filter(|number| *number > manifest.journal);
    for number in later.chain((manifest.journal > 0).then_some(manifest.journal)) {
        records(&format!("{number:06}.log"))?;
    }
    Ok(())
}

/// Which files count.
#[derive(Default)]
struct Manifest {
    /// The first journal that is not in the tables.
    journal: usize,
    /// Levels and numbers.
    tables: BTreeSet<(usize, usize)>,
}

impl Manifest {
    fn apply(&mut self, mut edit: &[u8]) -> Option<()> {
        let edit = &mut edit;
        while !edit.is_empty() {
            // How many numbers, and then texts, of a field are of no interest.
            let (numbers, texts) = match number(edit)? {
                1 => (0, 1),
                2 => {
                    self.journal = number(edit)?;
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
                let length = number(edit)?;
                edit.split_off(..length)?;
            }
        }
        Some(())
    }
}

fn number(bytes: &mut &[u8]) -> Option<usize> {
    prost::decode_length_delimiter(bytes).ok()
}

fn checksum(bytes: &[u8]) -> [u8; 4] {
    crc32c::crc32c(bytes).rotate_right(15).wrapping_add(0xa282_ead8).to_le_bytes()
}

/// The records of a journal, or where it is damaged.
fn journal(contents: &[u8]) -> Result<Vec<Vec<u8>>, usize> {
    const WHOLE: u8 = 1;
    const FIRST: u8 = 2;
    const MIDDLE: u8 = 3;
    const LAST: u8 = 4;
    let (mut records, mut record, mut at) = (Vec::new(), None::<Vec<u8>>, 0);
    while at < contents.len() {
        let (rest, room) = (&contents[at..], BLOCK - at % BLOCK);
        if room < HEAD {
            at += room;
            continue;
        }
        let Some((kind, data)) = fragment(rest) else {
            return if is_cut_off(rest, room) { Ok(records) } else { Err(at) };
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

/// How long a fragment says it is, with its head.
fn length(bytes: &[u8]) -> Option<usize> {
    let head = bytes.get(..HEAD)?;
    Some(HEAD + usize::from(u16::from_le_bytes([head[4], head[5]])))
}

/// Kind and data of the fragment that these bytes begin with, if it is whole.
fn fragment(bytes: &[u8]) -> Option<(u8, &[u8])> {
    let summed = bytes.get(HEAD - 1..length(bytes)?)?;
    bytes.starts_with(&checksum(summed)).then(|| (summed[0], &summed[1..]))
}

/// Whether the rest of a journal is a write that a crash has cut off, of which nobody was told.
fn is_cut_off(rest: &[u8], room: usize) -> bool {
    let Some(length) = length(rest) else { return true };
    if length <= rest.len() || length > room {
        return rest.iter().all(|byte| *byte == 0);
    }
    // A damaged length looks the same, but then the fragment is whole, or there are others behind it.
    !rest.starts_with(&checksum(&rest[HEAD - 1..]))
        && (HEAD..rest.len()).all(|at| fragment(&rest[at..]).is_none())
}

/// Goes through all blocks of a table.
fn table(contents: &[u8]) -> Option<()> {
    let mut footer = contents.last_chunk::<FOOTER>()?.strip_suffix(&MAGIC)?;
    // The index of filters, and that of data.
    for _ in 0..2 {
        let index = block(contents, &mut footer)?;
        let (rest, restarts) = index.split_last_chunk()?;
        let restarts = (u32::from_le_bytes(*restarts) as usize).checked_mul(4)?;
        let entries = &mut rest.get(..rest.len().checked_sub(restarts)?)?;
        while !entries.is_empty() {
            let (_shared, key, value) = (number(entries)?, number(entries)?, number(entries)?);
            entries.split_off(..key)?;
            block(contents, &mut entries.split_off(..value)?)?;
        }
    }
    Some(())
}

/// What is in the block that a handle points to, if that is whole.
fn block(contents: &[u8], handle: &mut &[u8]) -> Option<Vec<u8>> {
    let (offset, size) = (number(handle)?, number(handle)?);
    let (summed, rest) = contents.get(offset..)?.split_at_checked(size.checked_add(1)?)?;
    let (compression, data) = summed.split_last().filter(|_| rest.starts_with(&checksum(summed)))?;
    CompressorList::default().get(*compression).ok()?.decode(data.to_vec()).ok()
}
