//! Normalizes an encoded message.
//!
//! Two proto2 features must be resolved before checking required fields and decoding with prost: unknown enum
//! numbers, which count as unset, and messages split into several parts, which must be merged. Both are rare,
//! so copying is acceptable.

use super::check::{Kind, Numbers, Table};
use super::wire::{Entries, Entry, Value, put_bytes, put_number, varint};

/// Returns the message with unknown enum numbers removed and split submessages merged. The input must already
/// have been checked to be valid protobuf within the nesting limit.
pub(super) fn message(table: &Table, bytes: &[u8]) -> Vec<u8> {
    nested(table, &[bytes])
}

/// Normalizes the concatenation of `parts`, which is how protobuf defines merging.
fn nested(table: &Table, parts: &[&[u8]]) -> Vec<u8> {
    let entries = || parts.iter().flat_map(|part| Entries::new(part)).filter_map(Result::ok);
    let mut out = Vec::new();
    let mut merged = 0_u64;
    for entry in entries() {
        let Some((index, field)) = table.field(entry.number) else {
            out.extend_from_slice(entry.raw);
            continue;
        };
        match (&field.kind, entry.value) {
            (Kind::Message(inner), Value::Bytes(value)) if field.repeated => {
                put_bytes(entry.number, &nested(inner, &[value]), &mut out);
            }
            (Kind::Message(inner), Value::Bytes(_)) => {
                if merged & (1 << index) == 0 {
                    merged |= 1 << index;
                    let parts: Vec<&[u8]> =
                        entries().filter_map(|other| part(&other, entry.number)).collect();
                    put_bytes(entry.number, &nested(inner, &parts), &mut out);
                }
            }
            (Kind::Enum(numbers), value) => put_known(*numbers, &entry, value, &mut out),
            _ => out.extend_from_slice(entry.raw),
        }
    }
    out
}

/// Returns the entry's bytes if it is a part of the submessage in field `number`.
fn part<'a>(entry: &Entry<'a>, number: u32) -> Option<&'a [u8]> {
    match entry.value {
        Value::Bytes(part) if entry.number == number => Some(part),
        _ => None,
    }
}

fn put_known(numbers: Numbers, entry: &Entry<'_>, value: Value<'_>, out: &mut Vec<u8>) {
    match value {
        Value::Varint(number) if !numbers.has(number) => {}
        Value::Bytes(mut packed) => {
            while !packed.is_empty() {
                match varint(&mut packed) {
                    Some(number) if numbers.has(number) => put_number(entry.number, number, out),
                    Some(_) => {}
                    None => return out.extend_from_slice(entry.raw),
                }
            }
        }
        _ => out.extend_from_slice(entry.raw),
    }
}
