//! Checks an encoded message for missing required fields and unknown enum numbers.

use super::wire::{Entries, Malformed, Value, varint};
use crate::budget::elements_bytes_max;

/// The field metadata of a message type.
#[derive(Debug)]
pub struct Table {
    /// The size of the Rust type in bytes, excluding heap allocations.
    pub(crate) size: usize,
    /// A bitmask of the required fields, by index in `fields`.
    pub(crate) required: u64,
    /// Whether all fields are of [`Kind::Plain`].
    pub(crate) only_plain: bool,
    /// Sorted by field number.
    pub(crate) fields: &'static [Field],
}

/// One field of a message.
#[derive(Debug)]
pub(crate) struct Field {
    pub(crate) number: u32,
    pub(crate) name: &'static str,
    pub(crate) repeated: bool,
    pub(crate) kind: Kind,
    pub(crate) wire: Wire,
}

/// The encoding of a field's value, or of one element of an unpacked list.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Wire {
    Varint,
    Fixed64,
    /// Bytes or a message.
    Bytes,
    Text,
    /// A rare type, such as a map, that is left to prost.
    Other,
}

/// The check to apply to a field's value.
#[derive(Debug)]
pub(crate) enum Kind {
    /// No check.
    Plain,
    /// The enum must define the number.
    Enum(Numbers),
    /// The nested message is checked against this table.
    Message(&'static Table),
}

/// The numbers that an enum defines.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Numbers {
    /// A bitmask of the numbers below 64, which covers nearly all of them.
    pub(crate) small: u64,
    pub(crate) any: fn(i32) -> bool,
}

impl Numbers {
    /// Returns whether the enum defines `number`, truncated to 32 bits as protobuf specifies.
    #[inline]
    pub(super) fn has(self, number: u64) -> bool {
        let number = number as i32;
        match number {
            0..64 => self.small >> number & 1 != 0,
            _ => (self.any)(number),
        }
    }
}

impl Table {
    /// Returns the index and metadata of the field with this number.
    #[inline]
    pub(super) fn field(&self, number: u32) -> Option<(usize, &Field)> {
        // Most messages number their fields consecutively from 1.
        let guess = number.wrapping_sub(1) as usize;
        match self.fields.get(guess) {
            Some(field) if field.number == number => Some((guess, field)),
            _ => self.field_after_gap(number),
        }
    }

    #[inline(never)]
    fn field_after_gap(&self, number: u32) -> Option<(usize, &Field)> {
        let index = self.fields.binary_search_by_key(&number, |field| field.number).ok()?;
        Some((index, self.fields.get(index)?))
    }
}

/// The reason why bytes cannot be passed to the decoder.
#[derive(Debug, PartialEq)]
pub(super) enum Finding {
    /// The bytes are not valid protobuf, or are nested too deeply.
    Malformed,
    /// The lists exceed the memory budget.
    TooLarge,
    /// The required field at this path is missing.
    Missing(String),
    /// The bytes contain unknown enum numbers or a split submessage, and must be normalized.
    NeedsNormalization,
}

impl From<Malformed> for Finding {
    fn from(_: Malformed) -> Self {
        Self::Malformed
    }
}

/// The maximum nesting depth of messages. Matches prost's limit.
pub(super) const DEPTH_MAX: usize = 100;

/// Checks a message and all its submessages.
pub(super) fn message(table: &Table, bytes: &[u8]) -> Result<(), Finding> {
    let memory_left = elements_bytes_max(bytes.len());
    let mut check = Check { memory_left, needs_normalization: false, missing: None };
    check.message(table, bytes, 0)?;
    match check {
        Check { needs_normalization: true, .. } => Err(Finding::NeedsNormalization),
        Check { missing: Some(path), .. } => Err(Finding::Missing(path)),
        _ => Ok(()),
    }
}

struct Check {
    /// The remaining memory budget for list elements, in bytes.
    memory_left: usize,
    needs_normalization: bool,
    /// The path of the first missing required field. A later part of a split message may still supply it, so
    /// this counts only if no normalization is needed.
    missing: Option<String>,
}

impl Check {
    fn message(&mut self, table: &Table, bytes: &[u8], depth: usize) -> Result<(), Finding> {
        if depth > DEPTH_MAX {
            return Err(Finding::Malformed);
        }
        let mut seen = 0_u64;
        for (position, entry) in Entries::new(bytes).enumerate() {
            let entry = entry?;
            let Some((index, field)) = table.field(entry.number) else { continue };
            match (&field.kind, entry.value) {
                (Kind::Message(inner), Value::Bytes(value)) => {
                    if field.repeated {
                        let left = self.memory_left.checked_sub(inner.size);
                        self.memory_left = left.ok_or(Finding::TooLarge)?;
                    } else if seen & (1 << index) != 0 {
                        self.needs_normalization = true;
                    }
                    let found_before = self.missing.is_some();
                    self.message(inner, value, depth + 1)?;
                    if let (Some(path), false) = (&mut self.missing, found_before) {
                        locate(path, field, bytes, position);
                    }
                }
                (Kind::Enum(numbers), value) if !all_known(*numbers, value) => {
                    self.needs_normalization = true;
                    continue;
                }
                _ => {}
            }
            seen |= 1 << index;
        }
        let unseen = table.required & !seen;
        if unseen != 0 && self.missing.is_none() {
            let field = table.fields.get(unseen.trailing_zeros() as usize);
            self.missing = field.map(|field| field.name.to_owned());
        }
        Ok(())
    }
}

/// Prepends `field`'s name to `path`. For a repeated field, also adds the list index of the entry at
/// `position` in the message `bytes`.
#[cold]
fn locate(path: &mut String, field: &Field, bytes: &[u8], position: usize) {
    if field.repeated {
        let earlier = Entries::new(bytes).take(position);
        let index = earlier.filter(|entry| entry.is_ok_and(|entry| entry.number == field.number)).count();
        crate::path::prepend(path, &format!("[{index}]"));
    }
    crate::path::prepend(path, field.name);
}

/// Returns whether the enum defines every number in a field's value, which may be a packed list.
fn all_known(numbers: Numbers, value: Value<'_>) -> bool {
    match value {
        Value::Varint(number) => numbers.has(number),
        Value::Bytes(mut packed) => {
            while !packed.is_empty() {
                match varint(&mut packed) {
                    Some(number) if numbers.has(number) => {}
                    Some(_) => return false,
                    None => return true, // prost will reject it
                }
            }
            true
        }
        Value::Other => true,
    }
}
