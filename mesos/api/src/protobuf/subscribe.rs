//! The v0 wire format of `mesos.scheduler.Call`.
//!
//! All messages have the same wire format in v0 and v1, except for `Call.Subscribe`: in v0, field 2 is
//! `force`, and the later fields are numbered one higher. The Rust type gives `force` an otherwise unused
//! number, and this module renumbers the fields in the encoded bytes.

use super::wire::{Entries, Entry, Malformed, Value, put_bytes, put_number};
use super::{DecodeError, decode, encode};
use crate::v1::scheduler::Call;

/// The field `subscribe` of a call.
const SUBSCRIBE: u32 = 3;

/// Field numbers in `Subscribe`, as (v0, Rust type).
const FORCE: (u32, u32) = (2, 536_870_911);
const SUPPRESSED_ROLES: (u32, u32) = (3, 2);
const OFFER_CONSTRAINTS: (u32, u32) = (4, 3);

/// Encodes a call in the v0 wire format.
pub(super) fn to_v0(call: &Call) -> Vec<u8> {
    let bytes = encode(call);
    let renumber = |number| match number {
        number if number == FORCE.1 => Some(FORCE.0),
        number if number == SUPPRESSED_ROLES.1 => Some(SUPPRESSED_ROLES.0),
        number if number == OFFER_CONSTRAINTS.1 => Some(OFFER_CONSTRAINTS.0),
        _ => Some(number),
    };
    rewrite(&bytes, &renumber).unwrap_or(bytes)
}

/// Decodes a call from the v0 wire format.
pub(super) fn from_v0(bytes: &[u8]) -> Result<Call, DecodeError> {
    let renumber = |number| match number {
        number if number == FORCE.0 => Some(FORCE.1),
        number if number == SUPPRESSED_ROLES.0 => Some(SUPPRESSED_ROLES.1),
        number if number == OFFER_CONSTRAINTS.0 => Some(OFFER_CONSTRAINTS.1),
        number if number == FORCE.1 => None,
        _ => Some(number),
    };
    match rewrite(bytes, &renumber) {
        Ok(bytes) => decode(&bytes),
        Err(Malformed) => decode(bytes),
    }
}

/// Renumbers the fields of the call's `subscribe`, dropping those for which `renumber` returns `None`.
fn rewrite(call: &[u8], renumber: &impl Fn(u32) -> Option<u32>) -> Result<Vec<u8>, Malformed> {
    let mut out = Vec::with_capacity(call.len() + 8);
    for entry in Entries::new(call) {
        let entry = entry?;
        match entry.value {
            Value::Bytes(subscribe) if entry.number == SUBSCRIBE => {
                put_bytes(SUBSCRIBE, &renumbered(subscribe, renumber)?, &mut out);
            }
            _ => out.extend_from_slice(entry.raw),
        }
    }
    Ok(out)
}

fn renumbered(subscribe: &[u8], renumber: &impl Fn(u32) -> Option<u32>) -> Result<Vec<u8>, Malformed> {
    let mut out = Vec::with_capacity(subscribe.len() + 8);
    // Encoders write fields in ascending order. Two passes keep that order, because the field that becomes
    // number 2 comes later in the input.
    for range in [0..=2, 3..=u32::MAX] {
        for entry in Entries::new(subscribe) {
            let entry = entry?;
            if let Some(number) = renumber(entry.number).filter(|number| range.contains(number)) {
                put_entry(number, &entry, &mut out);
            }
        }
    }
    Ok(out)
}

/// Appends an entry with a different field number.
fn put_entry(number: u32, entry: &Entry<'_>, out: &mut Vec<u8>) {
    match entry.value {
        Value::Varint(value) => put_number(number, value, out),
        Value::Bytes(value) => put_bytes(number, value, out),
        // The renumbered fields never have this wire type. Copy it unchanged for prost to skip or reject.
        Value::Other => out.extend_from_slice(entry.raw),
    }
}
