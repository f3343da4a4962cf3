//! The header block of a tar entry, in the V7, ustar, star and GNU formats.

use std::io;
use std::ops::Range;

use crate::invalid;

pub(crate) const BLOCK_SIZE: usize = 512;

const NAME: Range<usize> = 0..100;
pub(crate) const MODE: Range<usize> = 100..108;
pub(crate) const UID: Range<usize> = 108..116;
pub(crate) const GID: Range<usize> = 116..124;
pub(crate) const SIZE: Range<usize> = 124..136;
pub(crate) const MODIFIED: Range<usize> = 136..148;
const CHECKSUM: Range<usize> = 148..156;
const TYPE_FLAG: usize = 156;
const LINK_TARGET: Range<usize> = 157..257;
const MAGIC: Range<usize> = 257..263;
const PREFIX: Range<usize> = 345..500;
const STAR_PREFIX: Range<usize> = 345..476;
const STAR_TRAILER: Range<usize> = 508..512;

pub(crate) struct Header(pub(crate) [u8; BLOCK_SIZE]);

impl Header {
    /// Accepts the sum of unsigned bytes, and the sum of signed bytes that Sun's tar wrote.
    pub(crate) fn has_valid_checksum(&self) -> bool {
        let bytes = (0..).zip(self.0).map(|(at, byte)| if CHECKSUM.contains(&at) { b' ' } else { byte });
        let unsigned: i64 = bytes.clone().map(i64::from).sum();
        let signed: i64 = bytes.map(|byte| i64::from(byte.cast_signed())).sum();
        self.signed(CHECKSUM).is_ok_and(|stored| stored == unsigned || stored == signed)
    }

    pub(crate) fn type_flag(&self) -> u8 {
        self.0[TYPE_FLAG]
    }

    pub(crate) fn path(&self) -> Vec<u8> {
        let prefix = match (self.field(MAGIC), self.field(STAR_TRAILER)) {
            (b"ustar\0", b"tar\0") => until_nul(self.field(STAR_PREFIX)),
            (b"ustar\0", _) => until_nul(self.field(PREFIX)),
            _ => b"",
        };
        let name = until_nul(self.field(NAME));
        if prefix.is_empty() { name.to_vec() } else { [prefix, b"/", name].concat() }
    }

    pub(crate) fn link_target(&self) -> Vec<u8> {
        until_nul(self.field(LINK_TARGET)).to_vec()
    }

    pub(crate) fn signed(&self, field: Range<usize>) -> io::Result<i64> {
        number(self.field(field)).ok_or_else(|| invalid("a tar header has an invalid number"))
    }

    pub(crate) fn unsigned(&self, field: Range<usize>) -> io::Result<u64> {
        u64::try_from(self.signed(field)?).map_err(|_| invalid("a tar header has a negative number"))
    }

    pub(crate) fn field(&self, field: Range<usize>) -> &[u8] {
        self.0.get(field).unwrap_or_default()
    }
}

pub(crate) fn until_nul(text: &[u8]) -> &[u8] {
    text.split(|byte| *byte == 0).next().unwrap_or_default()
}

/// Parses an octal number, or GNU's two's complement in base 256. An empty field is zero.
fn number(field: &[u8]) -> Option<i64> {
    let (first, rest) = field.split_first()?;
    if first & 0x80 != 0 {
        let top = i64::from((first << 1).cast_signed() >> 1);
        return rest
            .iter()
            .try_fold(top, |value, byte| value.checked_mul(256)?.checked_add(i64::from(*byte)));
    }
    let start = field.iter().position(|byte| !matches!(byte, b' ' | 0)).unwrap_or(field.len());
    until_nul(field.get(start..)?).trim_ascii_end().iter().try_fold(0_i64, |value, digit| {
        value.checked_mul(8)?.checked_add(char::from(*digit).to_digit(8)?.into())
    })
}
