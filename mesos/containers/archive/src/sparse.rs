//! The maps of sparse files, in the GNU format and in versions 0.0, 0.1 and 1.0 of the PAX format.

use std::io::{self, Read};
use std::ops::Range;

use crate::header::{BLOCK_SIZE, Header};
use crate::invalid;
use crate::pax::{Records, decimal};

/// The maximum number of data segments in one file.
const SEGMENTS_MAX: usize = 1 << 20;

const GNU_MAP: Range<usize> = 386..482;
const GNU_SIZE: Range<usize> = 483..495;
const GNU_CONTINUED_MAP: Range<usize> = 0..504;
const GNU_NUMBER_LENGTH: usize = 12;

/// The size of a file and the positions of its data. The rest of the file consists of holes.
#[derive(Debug, Default)]
pub(crate) struct Layout {
    pub(crate) size: u64,
    pub(crate) segments: Vec<Range<u64>>,
}

impl Layout {
    pub(crate) fn dense(size: u64) -> Self {
        Self { size, segments: std::iter::once(0..size).collect() }
    }

    /// Reads the map in a header of type `S` and in the blocks that continue it.
    pub(crate) fn gnu(header: &Header, input: &mut dyn Read) -> io::Result<Self> {
        let mut layout = Self { size: header.unsigned(GNU_SIZE)?, segments: Vec::new() };
        let (mut block, mut map) = (Header(header.0), GNU_MAP);
        loop {
            for at in map.clone().step_by(2 * GNU_NUMBER_LENGTH) {
                let number = |at| block.unsigned(at..at + GNU_NUMBER_LENGTH);
                match block.field(at..at + 1) {
                    [0] => layout.push(layout.end(), 0)?,
                    _ => layout.push(number(at)?, number(at + GNU_NUMBER_LENGTH)?)?,
                }
            }
            if block.field(map.end..map.end + 1) == [0] {
                return Ok(layout);
            }
            input.read_exact(&mut block.0)?;
            map = GNU_CONTINUED_MAP;
        }
    }

    /// Reads the map that `records` contain or announce. Returns `None` if the file is not sparse.
    pub(crate) fn pax(records: &Records, content: &mut dyn Read) -> io::Result<Option<Self>> {
        let Some(size) = records.number("GNU.sparse.realsize")?.or(records.number("GNU.sparse.size")?) else {
            return Ok(None);
        };
        let numbers = match (records.number("GNU.sparse.major")?, records.get("GNU.sparse.map")) {
            (Some(1), _) => read_map(content)?,
            (Some(2..), _) => return Err(invalid("unsupported version of the sparse file format")),
            (_, Some(map)) => map.split(|byte| *byte == b',').map(decimal).collect::<io::Result<_>>()?,
            (_, None) => {
                let keys = ["GNU.sparse.offset", "GNU.sparse.numbytes"];
                let values = records.iter().filter(|(key, _)| keys.contains(key));
                values.map(|(_, value)| decimal(value)).collect::<io::Result<_>>()?
            }
        };
        let (pairs, []) = numbers.as_chunks() else { return Err(invalid_map()) };
        let mut layout = Self { size, segments: Vec::new() };
        pairs.iter().try_for_each(|[offset, length]| layout.push(*offset, *length))?;
        Ok(Some(layout))
    }

    /// Returns the number of bytes that the archive stores for this file.
    pub(crate) fn stored(&self) -> u64 {
        self.segments.iter().map(|segment| segment.end - segment.start).sum()
    }

    fn end(&self) -> u64 {
        self.segments.last().map_or(0, |segment| segment.end)
    }

    fn push(&mut self, offset: u64, length: u64) -> io::Result<()> {
        let end = offset.checked_add(length).filter(|end| *end <= self.size).ok_or_else(invalid_map)?;
        if offset < self.end() {
            return Err(invalid_map());
        }
        check_count(self.segments.len() as u64)?;
        self.segments.push(offset..end);
        Ok(())
    }
}

/// Reads the map of version 1.0 from the blocks before the data: a count, then that many offsets and lengths,
/// one number per line.
fn read_map(content: &mut dyn Read) -> io::Result<Vec<u64>> {
    let (mut block, mut position) = ([0; BLOCK_SIZE], BLOCK_SIZE);
    let mut next_number = || {
        let mut digits = Vec::new();
        while digits.len() < BLOCK_SIZE {
            match block.get(position).copied() {
                Some(byte) => {
                    position += 1;
                    if byte == b'\n' {
                        return decimal(&digits);
                    }
                    digits.push(byte);
                }
                None => {
                    content.read_exact(&mut block)?;
                    position = 0;
                }
            }
        }
        Err(invalid_map())
    };
    let count = next_number()?;
    check_count(count)?;
    (0..2 * count).map(|_| next_number()).collect()
}

fn check_count(segments: u64) -> io::Result<()> {
    match segments > SEGMENTS_MAX as u64 {
        true => Err(invalid(format!("a sparse file has more than {SEGMENTS_MAX} segments"))),
        false => Ok(()),
    }
}

pub(crate) fn invalid_map() -> io::Error {
    invalid("the map of a sparse file is invalid")
}
