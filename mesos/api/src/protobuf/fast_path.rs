//! The fast path of validation, which accepts nearly all valid messages in one short pass.
//!
//! It only accepts or declines a message; [`check`](super::check) diagnoses the declined ones. It need not
//! detect errors that prost rejects itself.

use super::check::{DEPTH_MAX, Kind, Table};
use super::wire::varint;
use crate::budget::elements_bytes_max;

/// Returns `true` if the message has no problems other than those that prost detects. `false` is
/// inconclusive, because rare encodings are not examined.
pub(super) fn is_valid(table: &Table, bytes: &[u8]) -> bool {
    message(table, bytes, 0, elements_bytes_max(bytes.len())).is_some()
}

/// Returns the remaining memory budget for list elements, or `None` if the message needs the full check.
fn message(table: &Table, mut rest: &[u8], depth: usize, mut memory_left: usize) -> Option<usize> {
    if depth > DEPTH_MAX {
        return None;
    }
    let mut seen = 0_u64;
    while !rest.is_empty() {
        let key = varint(&mut rest)?;
        let Some((index, field)) = table.field(number(key)) else {
            skip(key, &mut rest)?;
            continue;
        };
        match field.kind {
            Kind::Plain => skip(key, &mut rest)?,
            Kind::Message(inner) if key & 7 == 2 => {
                if field.repeated {
                    memory_left = memory_left.checked_sub(inner.size)?;
                } else if seen & (1 << index) != 0 {
                    return None;
                }
                let value = bytes(&mut rest)?;
                if inner.only_plain {
                    only_plain(inner, value)?;
                } else {
                    memory_left = message(inner, value, depth + 1, memory_left)?;
                }
            }
            Kind::Enum(numbers) if key & 7 == 0 && numbers.has(varint(&mut rest)?) => {}
            _ => return None,
        }
        seen |= 1 << index;
    }
    (table.required & !seen == 0).then_some(memory_left)
}

/// Checks the required fields of a message whose fields need no other checks.
#[inline]
fn only_plain(table: &Table, mut rest: &[u8]) -> Option<()> {
    let mut unseen = table.required;
    while unseen != 0 {
        let key = varint(&mut rest)?;
        if let Some((index, _)) = table.field(number(key)) {
            unseen &= !(1 << index);
            if unseen == 0 {
                break;
            }
        }
        skip(key, &mut rest)?;
    }
    Some(())
}

/// Returns the field number in `key`, or 0 (which no field has) if it is out of range.
#[inline]
fn number(key: u64) -> u32 {
    u32::try_from(key >> 3).unwrap_or(0)
}

/// Skips a value.
#[inline]
fn skip(key: u64, rest: &mut &[u8]) -> Option<()> {
    match key & 7 {
        0 => _ = varint(rest)?,
        1 => *rest = rest.get(8..)?,
        2 => _ = bytes(rest)?,
        5 => *rest = rest.get(4..)?,
        _ => return None, // Groups are rare.
    }
    Some(())
}

/// Consumes a length-delimited value.
#[inline]
fn bytes<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = usize::try_from(varint(rest)?).ok()?;
    let (bytes, after) = rest.split_at_checked(length)?;
    *rest = after;
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::Message;
    use crate::protobuf::check::{self, Finding};
    use crate::v1::scheduler::{Call, Event};
    use crate::v1::{ContainerId, CsiPluginContainerInfo, Labels, TaskStatus};

    /// Returns whether a message passes the fast path, and asserts that the full check agrees.
    fn passes<M: Message>(bytes: &[u8]) -> bool {
        let valid = is_valid(M::table(), bytes);
        match check::message(M::table(), bytes) {
            Ok(()) => {}
            Err(Finding::Malformed) => assert!(!valid || M::decode(bytes).is_err(), "{bytes:?}"),
            Err(finding) => assert!(!valid, "{finding:?} in {bytes:?}"),
        }
        valid
    }

    #[test]
    fn typical_messages_pass() {
        let label = [0x0a, 1, b'k', 0x12, 1, b'v'];
        let labels = [[0x0a, 6].as_slice(), &label, &[0x0a, 3], &label[..3]].concat();
        assert!(passes::<Labels>(&labels));
        let status = [0x0a, 3, 0x0a, 1, b't', 0x10, 1, 0x31, 0, 0, 0, 0, 0, 0, 0, 0];
        assert!(passes::<TaskStatus>(&status));
        assert!(passes::<Call>(&[]));
        let unknown_field = [0x10, 5, 0xfa, 0x3f, 1, b'x'];
        assert!(passes::<Call>(&unknown_field));
    }

    #[test]
    fn invalid_or_unnormalized_messages_do_not_pass() {
        assert!(!passes::<TaskStatus>(&[0x0a, 0, 0x10, 1]), "missing in an inner message");
        assert!(!passes::<TaskStatus>(&[0x0a, 3, 0x0a, 1, b't']), "missing");
        assert!(!passes::<Call>(&[0x10, 99]), "unknown enum number");
        assert!(!passes::<Call>(&[0x10, 0x85, 0x80, 0x80, 0x80, 0x10, 0x10, 99]), "the later one counts");
        assert!(!passes::<CsiPluginContainerInfo>(&[0x0a, 2, 1, 77]), "packed");
        assert!(!passes::<Call>(&[0x0a, 3, 0x0a, 1, b'f', 0x0a, 0]), "two parts");
        assert!(!passes::<Call>(&[0x10]), "cut");
        let operations = [0x12, 0].repeat(10_000);
        let accept = [[0x22, 0xa0, 0x9c, 1].as_slice(), &operations].concat();
        assert!(!passes::<Call>(&accept), "too large");
    }

    /// Generates bytes that are likely to be tags, lengths and enum numbers.
    fn message_like_bytes() -> impl Strategy<Value = Vec<u8>> {
        let tag =
            prop::sample::select(vec![0x08, 0x0a, 0x10, 0x12, 0x18, 0x1a, 0x22, 0x2a, 0x3a, 0x0b, 0x0c]);
        prop::collection::vec(prop_oneof![3 => tag, 3 => 0_u8..8, 1 => any::<u8>()], 0..24)
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(4_000))]

        #[test]
        fn fast_path_accepts_nothing_that_only_the_full_check_rejects(bytes in message_like_bytes()) {
            passes::<Call>(&bytes);
            passes::<Event>(&bytes);
            passes::<ContainerId>(&bytes);
            passes::<CsiPluginContainerInfo>(&bytes);
            passes::<Labels>(&bytes);
            passes::<TaskStatus>(&bytes);
        }
    }
}
