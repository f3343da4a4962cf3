//! Conversions to and from the messages and records of the Mesos replicated log.

use mesos_api::internal::log as proto;
use mesos_api::internal::log::{action, metadata, promise_response, write_response};

use crate::{Action, Metadata, Performed, Response, Status, Value};

/// An error for an invalid message or record.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Malformed {
    /// A field that the action requires is missing.
    #[error("the action at position {position} has no '{field}'")]
    Incomplete {
        /// The position of the action.
        position: u64,
        /// The name of the missing field.
        field: &'static str,
    },
    /// A position exceeds [`POSITION_MAX`].
    #[error("log position {position} is out of range")]
    Position {
        /// The invalid position.
        position: u64,
    },
}

/// The highest valid position. The limit keeps position arithmetic from overflowing.
pub const POSITION_MAX: u64 = i64::MAX as u64;

fn position(position: u64) -> Result<u64, Malformed> {
    if position > POSITION_MAX { Err(Malformed::Position { position }) } else { Ok(position) }
}

/// Extracts the value of an action or write request.
///
/// # Errors
///
/// Fails if the field for the value's type is missing, or a truncation's position is out of range.
pub fn value(
    at: u64,
    kind: action::Type,
    nop: Option<action::Nop>,
    append: Option<action::Append>,
    truncate: Option<action::Truncate>,
) -> Result<Value, Malformed> {
    let lacks = |field| Malformed::Incomplete { position: at, field };
    match kind {
        action::Type::Nop => {
            let tombstone = nop.and_then(|nop| nop.tombstone).unwrap_or(false);
            Ok(Value::Nop { tombstone })
        }
        action::Type::Append => {
            append.map(|append| Value::Append(append.bytes.into())).ok_or_else(|| lacks("append"))
        }
        action::Type::Truncate => {
            let truncate = truncate.ok_or_else(|| lacks("truncate"))?;
            Ok(Value::Truncate { to: position(truncate.to)? })
        }
    }
}

/// The fields that represent a value in actions and write requests.
type Parts = (action::Type, Option<action::Nop>, Option<action::Append>, Option<action::Truncate>);

fn parts(value: Value) -> Parts {
    match value {
        Value::Nop { tombstone } => {
            (action::Type::Nop, Some(action::Nop { tombstone: tombstone.then_some(true) }), None, None)
        }
        Value::Append(bytes) => {
            let append = action::Append { bytes: bytes.into(), cksum: None };
            (action::Type::Append, None, Some(append), None)
        }
        Value::Truncate { to } => (action::Type::Truncate, None, None, Some(action::Truncate { to })),
    }
}

impl From<Action> for proto::Action {
    fn from(action: Action) -> Self {
        let mut message = Self { position: action.position, promised: action.promised, ..Self::default() };
        if let Some(Performed { proposal, value, learned }) = action.performed {
            let (kind, nop, append, truncate) = parts(value);
            message.performed = Some(proposal);
            message.learned = learned.then_some(true);
            message.r#type = Some(kind as i32);
            (message.nop, message.append, message.truncate) = (nop, append, truncate);
        }
        message
    }
}

impl TryFrom<proto::Action> for Action {
    type Error = Malformed;

    fn try_from(message: proto::Action) -> Result<Self, Malformed> {
        let at = position(message.position)?;
        let learned = message.learned.unwrap_or(false);
        let kind = message.r#type.and_then(|kind| action::Type::try_from(kind).ok());
        let performed = match kind {
            Some(kind) => Some(Performed {
                proposal: message.performed.unwrap_or(message.promised),
                value: value(at, kind, message.nop, message.append, message.truncate)?,
                learned,
            }),
            None if learned || message.performed.is_some() => {
                return Err(Malformed::Incomplete { position: at, field: "type" });
            }
            None => None,
        };
        Ok(Self { position: at, promised: message.promised, performed })
    }
}

impl From<Status> for metadata::Status {
    fn from(status: Status) -> Self {
        match status {
            Status::Empty => Self::Empty,
            Status::Starting => Self::Starting,
            Status::Recovering => Self::Recovering,
            Status::Voting => Self::Voting,
        }
    }
}

impl From<metadata::Status> for Status {
    fn from(status: metadata::Status) -> Self {
        match status {
            metadata::Status::Empty => Self::Empty,
            metadata::Status::Starting => Self::Starting,
            metadata::Status::Recovering => Self::Recovering,
            metadata::Status::Voting => Self::Voting,
        }
    }
}

impl From<Metadata> for proto::Metadata {
    fn from(metadata: Metadata) -> Self {
        Self { status: metadata::Status::from(metadata.status) as i32, promised: metadata.promised }
    }
}

impl From<proto::Metadata> for Metadata {
    fn from(message: proto::Metadata) -> Self {
        Self { status: message.status().into(), promised: message.promised }
    }
}

/// Builds a write request.
#[must_use]
pub fn write_request(proposal: u64, position: u64, value: Value) -> proto::WriteRequest {
    let (kind, nop, append, truncate) = parts(value);
    proto::WriteRequest { proposal, position, learned: None, r#type: kind as i32, nop, append, truncate }
}

/// Converts the response to a promise request.
///
/// # Errors
///
/// Fails if the response contains an invalid action or position.
pub fn promised(message: proto::PromiseResponse) -> Result<Response, Malformed> {
    Ok(match verdict(message.r#type, message.okay) {
        Verdict::Accept => {
            let action = message.action.map(Action::try_from).transpose()?;
            let at = message.position.or(action.as_ref().map(|action| action.position));
            Response::Promised { proposal: message.proposal, position: position(at.unwrap_or(0))?, action }
        }
        Verdict::Reject => Response::PromiseRefused { promised: message.proposal },
        Verdict::Ignored => Response::PromiseIgnored,
    })
}

/// Converts the response to a write request.
#[must_use]
pub fn written(message: &proto::WriteResponse) -> Response {
    let position = message.position;
    match verdict(message.r#type, message.okay) {
        Verdict::Accept => Response::Written { proposal: message.proposal, position },
        Verdict::Reject => Response::WriteRefused { promised: message.proposal, position },
        Verdict::Ignored => Response::WriteIgnored { position },
    }
}

enum Verdict {
    Accept,
    Reject,
    Ignored,
}

/// Promise and write responses use the same type numbers. Responses from old replicas have only the `okay`
/// flag.
fn verdict(kind: Option<i32>, okay: bool) -> Verdict {
    match kind.and_then(|kind| promise_response::Type::try_from(kind).ok()) {
        Some(promise_response::Type::Accept) => Verdict::Accept,
        Some(promise_response::Type::Reject) => Verdict::Reject,
        Some(promise_response::Type::Ignored) => Verdict::Ignored,
        None if okay => Verdict::Accept,
        None => Verdict::Reject,
    }
}

/// A response message from a replica.
#[derive(Clone, Debug, PartialEq)]
pub enum Reply {
    /// The response to a promise request.
    Promise(proto::PromiseResponse),
    /// The response to a write request.
    Write(proto::WriteResponse),
    /// The response to a status request.
    Recover(proto::RecoverResponse),
}

/// Builds the response message for a request whose proposal was `asked`.
#[must_use]
pub fn reply(response: Response, asked: u64) -> Reply {
    let promise = |kind: promise_response::Type, proposal, position, action: Option<Action>| {
        Reply::Promise(proto::PromiseResponse {
            okay: kind == promise_response::Type::Accept,
            r#type: Some(kind as i32),
            proposal,
            position,
            action: action.map(proto::Action::from),
        })
    };
    let write = |kind: write_response::Type, proposal, position| {
        Reply::Write(proto::WriteResponse {
            okay: kind == write_response::Type::Accept,
            r#type: Some(kind as i32),
            proposal,
            position,
        })
    };
    match response {
        Response::Promised { proposal, position, action } => {
            let position = action.is_none().then_some(position);
            promise(promise_response::Type::Accept, proposal, position, action)
        }
        Response::PromiseRefused { promised } => {
            promise(promise_response::Type::Reject, promised, None, None)
        }
        Response::PromiseIgnored => promise(promise_response::Type::Ignored, asked, None, None),
        Response::Written { proposal, position } => write(write_response::Type::Accept, proposal, position),
        Response::WriteRefused { promised, position } => {
            write(write_response::Type::Reject, promised, position)
        }
        Response::WriteIgnored { position } => write(write_response::Type::Ignored, asked, position),
        Response::Status { status, range } => Reply::Recover(proto::RecoverResponse {
            status: metadata::Status::from(status) as i32,
            begin: range.map(|(begin, _)| begin),
            end: range.map(|(_, end)| end),
        }),
    }
}

/// Converts the response to a status request.
#[must_use]
pub fn recovered(message: &proto::RecoverResponse) -> Response {
    let range = message.begin.zip(message.end).filter(|(begin, end)| begin.max(end) <= &POSITION_MAX);
    Response::Status { status: message.status().into(), range }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn actions_round_trip() {
        let values = [
            Value::Nop { tombstone: false },
            Value::Nop { tombstone: true },
            Value::Append(b"entry".as_slice().into()),
            Value::Truncate { to: 3 },
        ];
        let mut actions: Vec<Action> = values.into_iter().map(|value| Action::learned(7, 2, value)).collect();
        actions.push(Action { position: 7, promised: 9, performed: None });
        for action in actions {
            assert_eq!(Action::try_from(proto::Action::from(action.clone())), Ok(action));
        }
    }

    #[test]
    fn malformed_action_error_names_the_field() {
        let append = Some(action::Type::Append as i32);
        let check = |message: proto::Action, part: &str| {
            let error = Action::try_from(message).unwrap_err().to_string();
            assert!(error.contains(part), "{error}");
        };
        check(proto::Action { position: 5, r#type: append, ..Default::default() }, "'append'");
        check(proto::Action { position: 5, learned: Some(true), ..Default::default() }, "'type'");
        check(proto::Action { position: u64::MAX, ..Default::default() }, "out of range");
    }

    #[test]
    fn responses_round_trip() {
        let responses = [
            Response::Promised { proposal: 4, position: 9, action: None },
            Response::Promised {
                proposal: 4,
                position: 9,
                action: Some(Action::learned(9, 1, Value::Nop { tombstone: false })),
            },
            Response::PromiseRefused { promised: 5 },
            Response::PromiseIgnored,
            Response::Written { proposal: 4, position: 9 },
            Response::WriteRefused { promised: 5, position: 9 },
            Response::WriteIgnored { position: 9 },
            Response::Status { status: Status::Voting, range: Some((2, 9)) },
            Response::Status { status: Status::Empty, range: None },
        ];
        for response in responses {
            let read = match reply(response.clone(), 4) {
                Reply::Promise(message) => promised(message).unwrap(),
                Reply::Write(message) => written(&message),
                Reply::Recover(message) => recovered(&message),
            };
            assert_eq!(read, response);
        }
    }

    #[test]
    fn responses_without_type_use_the_okay_flag() {
        let refused = proto::PromiseResponse { okay: false, proposal: 7, ..Default::default() };
        assert_eq!(promised(refused), Ok(Response::PromiseRefused { promised: 7 }));
        let written_at = proto::WriteResponse { okay: true, proposal: 7, position: 1, r#type: None };
        assert_eq!(written(&written_at), Response::Written { proposal: 7, position: 1 });
    }
}
