//! Helpers for writing JSON incrementally.
//!
//! An object member is followed by a comma, and the closing brace replaces the last one. An array element is
//! preceded by a comma unless it is the first.

use serde::Serialize;

use crate::document::DocumentBuilder;

/// Appends a value.
pub(super) fn write(text: &mut Vec<u8>, value: &impl Serialize) {
    // Cannot fail: the output is in memory and all keys are strings.
    let _ = serde_json::to_writer(text, value);
}

/// Opens an object that starts with the members of `object`.
pub(super) fn open(text: &mut Vec<u8>, object: &impl Serialize) {
    write(text, object);
    if text.pop_if(|last| *last == b'}').is_some() && text.last() != Some(&b'{') {
        text.push(b',');
    }
}

/// Closes an object.
pub(super) fn close(text: &mut Vec<u8>) {
    text.pop_if(|last| *last == b',');
    text.push(b'}');
}

/// Appends an array member whose elements are added by `fill`.
pub(super) fn list<'a>(
    builder: &mut DocumentBuilder<'a>,
    name: &str,
    fill: impl FnOnce(&mut DocumentBuilder<'a>),
) {
    let text = builder.text();
    write(text, &name);
    text.extend_from_slice(b":[");
    fill(builder);
    builder.text().extend_from_slice(b"],");
}

/// Appends a comma unless the next element is the first of its array.
pub(super) fn separate(text: &mut Vec<u8>) {
    if text.last() != Some(&b'[') {
        text.push(b',');
    }
}

/// Appends an array element.
pub(super) fn element(text: &mut Vec<u8>, value: &impl Serialize) {
    separate(text);
    write(text, value);
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn commas_are_placed_correctly() {
        let mut builder = DocumentBuilder::default();
        open(builder.text(), &json!({"a": {"b": {}}}));
        list(&mut builder, "none", |_| {});
        list(&mut builder, "some", |builder| {
            element(builder.text(), &1);
            separate(builder.text());
            open(builder.text(), &json!({}));
            close(builder.text());
        });
        close(builder.text());
        assert_eq!(builder.text(), br#"{"a":{"b":{}},"none":[],"some":[1,{}]}"#);
    }
}
