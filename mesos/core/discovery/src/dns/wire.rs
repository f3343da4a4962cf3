//! Fields of an encoded message that are needed without parsing it.

use std::ops::Range;

const HEADER_BYTES: usize = 12;

/// Returns the place of the type in the first question.
fn type_of_question(message: &[u8]) -> Option<Range<usize>> {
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
