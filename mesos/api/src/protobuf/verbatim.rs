//! Decides whether encoded fields can be passed on without decoding them.

use super::check::{DEPTH_MAX, Kind, Table, Wire};
use super::wire::{Entries, Entry, Value};

/// Returns `true` if every field at every depth is known and has a valid value. Required fields may be missing.
pub(super) fn is_verbatim(table: &Table, bytes: &[u8], depth: usize) -> bool {
    depth < DEPTH_MAX
        && Entries::new(bytes).all(|entry| entry.is_ok_and(|entry| is_valid(table, entry, depth)))
}

#[inline]
fn is_valid(table: &Table, entry: Entry<'_>, depth: usize) -> bool {
    let Some((_, field)) = table.field(entry.number) else { return false };
    match (field.wire, &field.kind, entry.value) {
        (Wire::Text, _, Value::Bytes(text)) => text.is_ascii() || std::str::from_utf8(text).is_ok(),
        (Wire::Bytes, Kind::Message(inner), Value::Bytes(message)) => is_verbatim(inner, message, depth + 1),
        (Wire::Varint, Kind::Enum(numbers), Value::Varint(number)) => numbers.has(number),
        (Wire::Bytes, _, Value::Bytes(_)) | (Wire::Varint, _, Value::Varint(_)) => true,
        (Wire::Fixed64, ..) => entry.raw.first().is_some_and(|tag| tag & 7 == 1),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use crate::Message;
    use crate::protobuf::{encode, is_verbatim};
    use crate::v1::{Label, Labels, Task, TaskStatus};

    fn task() -> Vec<u8> {
        let labels = Labels { labels: vec![Label { key: "größe".into(), value: Some("1".into()) }] };
        let status = TaskStatus { timestamp: Some(1.5), uuid: Some(vec![0xff; 16]), ..TaskStatus::default() };
        encode(&Task { name: "web".into(), labels: Some(labels), statuses: vec![status], ..Task::default() })
    }

    #[test]
    fn encoded_message_is_verbatim() {
        assert!(is_verbatim::<Task>(&task()));
    }

    #[test]
    fn fields_that_decoding_would_drop_or_reject_are_not() {
        for (bytes, problem) in [
            (&[0x0a, 1, 0xff][..], "invalid UTF-8"),
            (&[0x5a, 5, 0x0a, 3, 0x0a, 1, 0xff], "invalid UTF-8 in a label"),
            (&[0x08, 1], "a number instead of a string"),
            (&[0x42, 5, 0x35, 0, 0, 0, 0], "four bytes instead of a double"),
            (&[0x30, 99], "unknown enum number"),
            (&[0xf8, 0x3f, 1], "unknown field"),
            (&[0x0a, 2, b'a'], "truncated"),
        ] {
            assert!(!is_verbatim::<Task>(bytes), "{problem}");
        }
    }

    proptest! {
        #[test]
        fn verbatim_bytes_decode(changes in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..3)) {
            let mut bytes = task();
            for (at, byte) in changes {
                *at.get_mut(&mut bytes) = byte;
            }
            prop_assert!(!is_verbatim::<Task>(&bytes) || Task::default().merge_slice(&bytes).is_ok());
        }
    }
}
