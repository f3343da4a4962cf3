//! The requests to a simulated store. They have a binary encoding, because JSON spells out each byte of a record,
//! which would dominate the time of a simulation.

use bytes::Bytes;
use libprocess::remote::{Codec, Request};

use crate::FencingToken;
use crate::state::{Action, Due, Outcome, RowId, Write};

pub(super) struct Open;

pub(super) struct Commit(pub(super) Vec<Write>);

pub(super) struct ListDue {
    pub(super) after: Option<Due>,
    pub(super) until: i64,
    pub(super) limit: usize,
}

impl Request for Open {
    const NAME: &'static str = "libprocess.cluster.state.Open";
    type Reply = String;
    type Codec = Binary;
}

impl Request for Commit {
    const NAME: &'static str = "libprocess.cluster.state.Commit";
    /// `None` if the store refuses writes.
    type Reply = Option<Vec<Outcome>>;
    type Codec = Binary;
}

impl Request for ListDue {
    const NAME: &'static str = "libprocess.cluster.state.ListDue";
    type Reply = Vec<Due>;
    type Codec = Binary;
}

pub(super) struct Binary;

impl<T: Wire> Codec<T> for Binary {
    fn encode(value: &T) -> Result<Vec<u8>, String> {
        let mut output = Vec::with_capacity(256);
        value.put(&mut output);
        Ok(output)
    }

    fn decode(mut bytes: &[u8]) -> Result<T, String> {
        T::take(&mut bytes).ok_or_else(|| "malformed message of the simulated state store".to_owned())
    }
}

trait Wire: Sized {
    fn put(&self, output: &mut Vec<u8>);
    fn take(input: &mut &[u8]) -> Option<Self>;
}

fn take<T: Wire>(input: &mut &[u8]) -> Option<T> {
    T::take(input)
}

fn put_slice(bytes: &[u8], output: &mut Vec<u8>) {
    bytes.len().put(output);
    output.extend_from_slice(bytes);
}

fn take_slice<'a>(input: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length: usize = take(input)?;
    input.split_off(..length)
}

impl Wire for i64 {
    fn put(&self, output: &mut Vec<u8>) {
        output.extend_from_slice(&self.to_le_bytes());
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        input.split_off(..size_of::<Self>())?.try_into().ok().map(Self::from_le_bytes)
    }
}

impl Wire for usize {
    fn put(&self, output: &mut Vec<u8>) {
        i64::try_from(*self).unwrap_or(i64::MAX).put(output);
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        i64::take(input)?.try_into().ok()
    }
}

impl Wire for Bytes {
    fn put(&self, output: &mut Vec<u8>) {
        put_slice(self, output);
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        take_slice(input).map(Self::copy_from_slice)
    }
}

impl Wire for String {
    fn put(&self, output: &mut Vec<u8>) {
        put_slice(self.as_bytes(), output);
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        str::from_utf8(take_slice(input)?).ok().map(str::to_owned)
    }
}

impl<T: Wire> Wire for Option<T> {
    fn put(&self, output: &mut Vec<u8>) {
        output.push(self.is_some().into());
        if let Some(value) = self {
            value.put(output);
        }
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        match input.split_off_first()? {
            0 => Some(None),
            _ => take(input).map(Some),
        }
    }
}

impl<T: Wire> Wire for Vec<T> {
    fn put(&self, output: &mut Vec<u8>) {
        self.len().put(output);
        for item in self {
            item.put(output);
        }
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        (0..usize::take(input)?).map(|_| take(input)).collect()
    }
}

impl Wire for FencingToken {
    fn put(&self, output: &mut Vec<u8>) {
        self.to_string().put(output);
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        str::from_utf8(take_slice(input)?).ok()?.parse().ok()
    }
}

impl Wire for RowId {
    fn put(&self, output: &mut Vec<u8>) {
        self.kind.put(output);
        self.key.put(output);
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        Some(Self { kind: take(input)?, key: take(input)? })
    }
}

impl Wire for Due {
    fn put(&self, output: &mut Vec<u8>) {
        self.at.put(output);
        self.row.put(output);
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        Some(Self { at: take(input)?, row: take(input)? })
    }
}

impl Wire for Write {
    fn put(&self, output: &mut Vec<u8>) {
        self.row.put(output);
        self.token.put(output);
        match &self.action {
            Action::Claim => output.push(0),
            Action::Save { serial, record, due } => {
                output.push(1);
                serial.put(output);
                record.put(output);
                due.put(output);
            }
            Action::Remove => output.push(2),
        }
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        let row = take(input)?;
        let token = take(input)?;
        let action = match input.split_off_first()? {
            0 => Action::Claim,
            1 => Action::Save { serial: take(input)?, record: take(input)?, due: take(input)? },
            2 => Action::Remove,
            _ => return None,
        };
        Some(Self { row, token, action })
    }
}

impl Wire for Outcome {
    fn put(&self, output: &mut Vec<u8>) {
        match self {
            Self::Claimed(record) => {
                output.push(0);
                record.put(output);
            }
            Self::Done => output.push(1),
            Self::Fenced(token) => {
                output.push(2);
                token.put(output);
            }
        }
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        match input.split_off_first()? {
            0 => take(input).map(Self::Claimed),
            1 => Some(Self::Done),
            2 => take(input).map(Self::Fenced),
            _ => None,
        }
    }
}

impl Wire for Open {
    fn put(&self, _output: &mut Vec<u8>) {}

    fn take(_input: &mut &[u8]) -> Option<Self> {
        Some(Self)
    }
}

impl Wire for Commit {
    fn put(&self, output: &mut Vec<u8>) {
        self.0.put(output);
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        take(input).map(Self)
    }
}

impl Wire for ListDue {
    fn put(&self, output: &mut Vec<u8>) {
        self.after.put(output);
        self.until.put(output);
        self.limit.put(output);
    }

    fn take(input: &mut &[u8]) -> Option<Self> {
        Some(Self { after: take(input)?, until: take(input)?, limit: take(input)? })
    }
}
