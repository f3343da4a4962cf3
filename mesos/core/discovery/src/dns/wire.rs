//! Fields of an encoded message that are needed without parsing it, or that the parser does not offer.

use std::ops::Range;

const HEADER_BYTES: usize = 12;
/// The start of an OPT record: the root's name, and its type.
const OPT_START: [u8; 3] = [0, 0, 41];
/// The offsets in an OPT record of the upper bits of the response code, and of the version.
const OPT_CODE: usize = 5;
const OPT_VERSION: usize = 6;

/// Returns the place of the type in the first question.
pub(super) fn type_of_question(message: &[u8]) -> Option<Range<usize>> {
    let mut offset = HEADER_BYTES;
    while let length @ 1..=u8::MAX = *message.get(offset)? {
        offset += 1 + usize::from(length);
    }
    Some(offset + 1..offset + 3).filter(|place| place.end <= message.len())
}

/// Returns the encoded name and the type that a query asks for.
pub fn question(query: &[u8]) -> Option<(&[u8], u16)> {
    let place = type_of_question(query)?;
    Some((&query[HEADER_BYTES..place.start], u16::from_be_bytes(query[place].try_into().ok()?)))
}

/// Returns whether a response is SERVFAIL, NOTIMP or REFUSED, after which a resolver asks its next server.
pub fn is_failure(response: &[u8]) -> bool {
    response.get(3).is_none_or(|flags| matches!(flags & 0xf, 2 | 4 | 5))
}

/// Returns the offset of an OPT record that follows the question.
fn options(message: &[u8]) -> Option<usize> {
    let start = type_of_question(message)?.end + 2;
    let record = message.get(start..=start + OPT_VERSION)?;
    record.starts_with(&OPT_START).then_some(start)
}

pub(super) fn has_later_edns(query: &[u8]) -> bool {
    options(query).is_some_and(|start| query[start + OPT_VERSION] != 0)
}

/// Turns an empty response into BADVERS.
pub(super) fn with_bad_version(mut response: Vec<u8>) -> Vec<u8> {
    if let Some(start) = options(&response) {
        response[start + OPT_CODE] = 1;
    }
    response
}
