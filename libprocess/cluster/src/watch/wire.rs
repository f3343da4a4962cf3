//! The messages of a session. Integers are big-endian.
//!
//! A poll has the number of its session and those of the subscriptions that have ended, with 8 bytes each. Its
//! reply is a series of notices:
//!
//! | Bytes | Field |
//! |---|---|
//! | 8 | the number of the subscription |
//! | 1 | 1 for a state, or 0 for an interruption, which has no further fields |
//! | 8, 8, 4 | the time of the first revision, the revision and the version |
//! | 4 + length | the state, after its length |

use bytes::{Buf, BufMut, Bytes};
use libprocess::remote::AskError;

use super::backlog::{Notice, Position, Snapshot};

libprocess::request!(
    /// Has a key send its state and its changes to a session. The reply says whether its owner has that session.
    pub(crate) struct Subscribe { pub(super) session: u64, pub(super) number: u64 }
        -> bool as "libprocess.cluster.Subscribe"
);

pub(super) fn encode_numbers(numbers: impl IntoIterator<Item = u64>) -> Bytes {
    numbers.into_iter().flat_map(u64::to_be_bytes).collect()
}

pub(super) fn decode_numbers(bytes: &[u8]) -> impl Iterator<Item = u64> {
    bytes.as_chunks().0.iter().copied().map(u64::from_be_bytes)
}

pub(super) fn put_notice(bytes: &mut Vec<u8>, number: u64, notice: &Notice) {
    bytes.put_u64(number);
    let Notice::Changed(Snapshot { position, version, state }) = notice else { return bytes.put_u8(0) };
    bytes.put_u8(1);
    bytes.put_i64(position.since);
    bytes.put_u64(position.revision);
    bytes.put_u32(*version);
    bytes.put_u32(state.len() as u32);
    bytes.put_slice(state);
}

/// Returns `None` if the bytes end within the notice.
pub(super) fn take_notice(bytes: &mut Bytes) -> Option<(u64, Notice)> {
    let number = bytes.try_get_u64().ok()?;
    if bytes.try_get_u8().ok()? == 0 {
        return Some((number, Notice::Interrupted(AskError::Abandoned)));
    }
    let position = Position { since: bytes.try_get_i64().ok()?, revision: bytes.try_get_u64().ok()? };
    let version = bytes.try_get_u32().ok()?;
    let length = bytes.try_get_u32().ok()? as usize;
    // A copy, because a slow watcher would otherwise hold the whole reply.
    let state = Bytes::copy_from_slice(bytes.get(..length)?);
    bytes.advance(length);
    Some((number, Notice::Changed(Snapshot { position, version, state })))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notice_round_trips_and_truncation_is_rejected() {
        let notice = Notice::Changed(Snapshot {
            position: Position { since: 4, revision: 3 },
            version: 2,
            state: "[]".into(),
        });
        let mut bytes = Vec::new();
        put_notice(&mut bytes, 7, &notice);
        let mut bytes = Bytes::from(bytes);
        assert!((0..bytes.len()).all(|length| take_notice(&mut bytes.slice(..length)).is_none()));
        assert_eq!(take_notice(&mut bytes), Some((7, notice)));
    }
}
