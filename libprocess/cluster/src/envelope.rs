//! The wire format of a routed request. Integers are big-endian.
//!
//! | Bytes | Field |
//! |---|---|
//! | 8 | the lease under which the caller believes that the receiver owns the shard |
//! | 1 | the [`Urgency`]: 0, 1 or 2 |
//! | 3 × (2 + length) | the kind, the key and the name of the request, each after its length |
//! | the rest | the encoded request |

pub(crate) mod batch;

use std::time::Duration;

use bytes::{Buf, BufMut, Bytes};

/// The name of the ask that carries an envelope.
pub(crate) const ROUTED: &str = "libprocess.cluster.Routed";
/// The name of the ask that has a member read the lease store. It replies once it has.
pub(crate) const REFRESH: &str = "libprocess.cluster.Refresh";

/// A tell waits for as long as the node is in the cluster.
pub(crate) const TELL_TIMEOUT: Duration = Duration::from_secs(365 * 24 * 3600);

/// The limit on the length of a kind, a key and the name of a request.
pub(crate) const NAME_BYTES_MAX: usize = 1024;

/// What a shard that is being handed over does with a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Urgency {
    /// It holds the request, in case a handler turns out to wait for it.
    Ordinary = 0,
    /// It admits the request, because a handover waits for the sender, directly or through other actors.
    Awaited = 1,
    /// It sends the request back, because nothing waits for it.
    Deferrable = 2,
}

#[derive(Debug, PartialEq)]
pub(crate) struct Envelope {
    pub(crate) lease: u64,
    pub(crate) urgency: Urgency,
    pub(crate) kind: Bytes,
    pub(crate) key: Bytes,
    pub(crate) name: Bytes,
    pub(crate) payload: Bytes,
}

/// What the envelopes to one key have in common. Its texts, and the name of a request, must have at most
/// [`NAME_BYTES_MAX`] bytes.
pub(crate) struct Header<'a> {
    pub(crate) lease: u64,
    pub(crate) urgency: Urgency,
    pub(crate) kind: &'a str,
    pub(crate) key: &'a str,
}

impl Header<'_> {
    pub(crate) fn encode(&self, name: &str, payload: &[u8]) -> Bytes {
        let mut bytes = Vec::with_capacity(self.encoded_len(name, payload));
        self.put(name, payload, &mut bytes);
        bytes.into()
    }

    fn encoded_len(&self, name: &str, payload: &[u8]) -> usize {
        15 + self.kind.len() + self.key.len() + name.len() + payload.len()
    }

    fn put(&self, name: &str, payload: &[u8], bytes: &mut Vec<u8>) {
        bytes.put_u64(self.lease);
        bytes.put_u8(self.urgency as u8);
        for text in [self.kind, self.key, name] {
            bytes.put_u16(text.len() as u16);
            bytes.put_slice(text.as_bytes());
        }
        bytes.put_slice(payload);
    }
}

pub(crate) fn decode(mut bytes: Bytes) -> Option<Envelope> {
    let lease = bytes.try_get_u64().ok()?;
    let urgency = match bytes.try_get_u8().ok()? {
        1 => Urgency::Awaited,
        2 => Urgency::Deferrable,
        _ => Urgency::Ordinary,
    };
    let mut text = || {
        let length = usize::from(bytes.try_get_u16().ok()?);
        (length <= bytes.len().min(NAME_BYTES_MAX)).then(|| bytes.split_to(length))
    };
    let (kind, key, name) = (text()?, text()?, text()?);
    Some(Envelope { lease, urgency, kind, key, name, payload: bytes })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn envelope_has_the_documented_layout_and_truncation_is_rejected() {
        let bytes = Header { lease: 7, urgency: Urgency::Awaited, kind: "a", key: "" }.encode("cd", b"e");
        assert_eq!(bytes, b"\0\0\0\0\0\0\0\x07\x01\0\x01a\0\0\0\x02cde"[..]);
        assert!((0..bytes.len() - 1).all(|length| decode(bytes.slice(..length)).is_none()));
        let [kind, key, name, payload] = ["a", "", "cd", "e"].map(Bytes::from);
        assert_eq!(
            decode(bytes),
            Some(Envelope { lease: 7, urgency: Urgency::Awaited, kind, key, name, payload })
        );
    }
}
