//! The wire format of a batch of tells to one key. Integers are big-endian.
//!
//! | Bytes | Field |
//! |---|---|
//! | 16 | the [`BatchId`] |
//! | 1 | 1 if an ask waits behind the batch, and otherwise 0 |
//! | repeated: 4 + length | the envelope of a tell, after its length |
//!
//! An inquiry has only the id. The reply to both is a [`Report`] in JSON.

use std::time::Duration;

use bytes::{Buf, BufMut, Bytes};
use serde::{Deserialize, Serialize};

use super::{Header, Urgency};

/// The name of the ask that carries a batch.
pub(crate) const BATCH: &str = "libprocess.cluster.Batch";
/// The name of the ask for the report of a batch whose connection has broken.
pub(crate) const INQUIRY: &str = "libprocess.cluster.Inquiry";

/// The limit on the tells of a batch, and thus on those of a key whose outcome a crash leaves unknown.
pub(crate) const TELLS_MAX: usize = 256;

/// Names one transmission. Tells that are sent again get another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct BatchId {
    pub(crate) sender: u64,
    pub(crate) number: u64,
}

#[derive(Debug, PartialEq)]
pub(crate) struct Batch {
    pub(crate) id: BatchId,
    pub(crate) delays_an_ask: bool,
    pub(crate) envelopes: Vec<Bytes>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum Report {
    Ended(Progress),
    /// No such batch has arrived within this time, and it will not run if it arrives now.
    NotSeenFor(Duration),
}

/// How far an owner has got with a batch.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Progress {
    /// The number of tells whose handlers have succeeded.
    pub(crate) handled: usize,
    /// What happened to the next one, if it was tried. Those behind it have not run.
    pub(crate) stop: Option<Stop>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum Stop {
    /// The tell has not run, because the key moves or the owner's lease has lapsed.
    NotServing,
    /// The tell has not run, because a queue of the owner is full.
    Overloaded,
    /// The tell has not run, and never will on this owner.
    CannotHandle(String),
    /// The tell must not be sent again.
    Failed(String),
}

impl BatchId {
    pub(crate) fn encode(self) -> Bytes {
        [self.sender, self.number].map(u64::to_be_bytes).concat().into()
    }

    pub(crate) fn decode(bytes: &mut Bytes) -> Option<Self> {
        Some(Self { sender: bytes.try_get_u64().ok()?, number: bytes.try_get_u64().ok()? })
    }
}

impl Progress {
    /// Returns whether this can be the progress of a batch with this many tells.
    pub(crate) fn fits(&self, tells: usize) -> bool {
        if self.stop.is_some() { self.handled < tells } else { (1..=tells).contains(&self.handled) }
    }
}

impl Report {
    pub(crate) fn encode(&self) -> Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }

    pub(crate) fn decode(bytes: &[u8]) -> Option<Self> {
        serde_json::from_slice(bytes).ok()
    }
}

/// Encodes tells, each of which is a name and a payload.
pub(crate) fn encode<'a>(
    id: BatchId,
    header: &Header<'_>,
    tells: impl Iterator<Item = (&'a str, &'a [u8])> + Clone,
) -> Bytes {
    let length: usize = tells.clone().map(|(name, payload)| 4 + header.encoded_len(name, payload)).sum();
    let mut bytes = Vec::with_capacity(17 + length);
    bytes.put_u64(id.sender);
    bytes.put_u64(id.number);
    bytes.put_u8(u8::from(header.urgency != Urgency::Deferrable));
    for (name, payload) in tells {
        bytes.put_u32(header.encoded_len(name, payload) as u32);
        header.put(name, payload, &mut bytes);
    }
    bytes.into()
}

pub(crate) fn decode(mut bytes: Bytes) -> Option<Batch> {
    let id = BatchId::decode(&mut bytes)?;
    let delays_an_ask = bytes.try_get_u8().ok()? != 0;
    let mut envelopes = Vec::new();
    while !bytes.is_empty() {
        let length = usize::try_from(bytes.try_get_u32().ok()?).ok()?;
        if length > bytes.len() || envelopes.len() == TELLS_MAX {
            return None;
        }
        envelopes.push(bytes.split_to(length));
    }
    Some(Batch { id, delays_an_ask, envelopes })
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: BatchId = BatchId { sender: 1, number: 2 };
    const HEADER: Header<'_> = Header { lease: 7, urgency: Urgency::Ordinary, kind: "a", key: "b" };

    fn batch_of(count: usize) -> Bytes {
        encode(ID, &HEADER, std::iter::repeat_n(("c", &b"d"[..]), count))
    }

    #[test]
    fn batch_carries_an_envelope_for_each_tell() {
        let envelopes = vec![HEADER.encode("c", b"d"); 2];
        assert_eq!(decode(batch_of(2)), Some(Batch { id: ID, delays_an_ask: true, envelopes }));
        assert_eq!(BatchId::decode(&mut ID.encode()), Some(ID));
    }

    #[test]
    fn batch_that_is_truncated_or_too_long_is_rejected() {
        let bytes = batch_of(1);
        for length in (0..bytes.len()).filter(|length| *length != batch_of(0).len()) {
            assert_eq!(decode(bytes.slice(..length)), None, "{length}");
        }
        assert_eq!(decode(batch_of(TELLS_MAX + 1)), None);
    }
}
