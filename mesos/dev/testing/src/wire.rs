//! An encoder and decoder for v0 protocol messages, driven only by the Mesos 1.5.0 field tables.
//!
//! It does not use this project's `.proto` files or types, so tests that use it check them independently.
//! Messages are represented as JSON with the tables' field names, which use `agent` outside `mesos.internal`.
//! Each byte of a `bytes` field is one character.

use std::sync::LazyLock;

use serde_json::{Value, json};

/// A field of a message, or a value of an enum.
struct Row {
    scope: String,
    number: u64,
    label: &'static str,
    kind: String,
    name: &'static str,
}

static ROWS: LazyLock<Vec<Row>> = LazyLock::new(|| {
    let v0 = |name: &str| name.replace("mesos.v1.Agent", "mesos.Slave").replace("mesos.v1.", "mesos.");
    let row = |line: &'static str| {
        let cells: Vec<_> = line.split('\t').collect();
        let ["field" | "value" | "only-v0-field", scope, number, label, kind, name, ..] = cells[..] else {
            return None;
        };
        Some(Row { scope: v0(scope), number: number.parse().ok()?, label, kind: v0(kind), name })
    };
    let v1 = include_str!("../../../api/tests/wire/mesos.v1.tsv").lines();
    let internal = include_str!("../../../api/tests/wire/mesos.internal.tsv").lines();
    let differences = include_str!("../../../api/tests/wire/mesos.v0-diff.tsv").lines();
    v1.chain(internal).chain(differences.filter(|line| line.starts_with("only-v0"))).filter_map(row).collect()
});

fn rows(scope: &str) -> impl Iterator<Item = &'static Row> {
    ROWS.iter().filter(move |row| row.scope == scope)
}

fn named(scope: &str, name: &str) -> &'static Row {
    rows(scope).find(|row| row.name == name).unwrap_or_else(|| panic!("{scope} has no {name}"))
}

/// Encodes a message of a type such as `mesos.internal.RunTaskMessage`. Null fields are omitted.
///
/// # Panics
///
/// Panics if a name is not in the tables.
pub fn encode(message: &str, value: &Value) -> Vec<u8> {
    let mut bytes = Vec::new();
    for (name, value) in value.as_object().expect("a message is an object") {
        let field = named(message, name);
        for value in value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice) {
            let delimited = |body: Vec<u8>| (2, [varint(body.len() as u64), body].concat());
            let (form, body) = match (field.kind.as_str(), value) {
                (_, Value::Null) => continue,
                ("double", _) => (1, value.as_f64().expect("a number").to_le_bytes().to_vec()),
                ("string", Value::String(text)) => delimited(text.clone().into_bytes()),
                ("bytes", Value::String(text)) => delimited(text.chars().map(|byte| byte as u8).collect()),
                (kind, Value::String(name)) => (0, varint(named(kind, name).number)),
                (_, Value::Bool(truth)) => (0, varint(u64::from(*truth))),
                (_, Value::Number(number)) => (0, varint(number.as_u64().expect("a natural number"))),
                (kind, _) => delimited(encode(kind, value)),
            };
            bytes.extend(varint((field.number << 3) | form));
            bytes.extend(body);
        }
    }
    bytes
}

/// Decodes a message as Mesos would, skipping unknown fields and enum values.
///
/// # Panics
///
/// Panics if Mesos would drop the message, for example because a required field is missing.
pub fn decode(message: &str, mut bytes: &[u8]) -> Value {
    let mut decoded = json!({});
    while !bytes.is_empty() {
        let key = take_varint(&mut bytes);
        let (number, length) = match key & 7 {
            0 => (take_varint(&mut bytes), 0),
            1 => (0, 8),
            2 => (0, take_varint(&mut bytes) as usize),
            form => panic!("{message} has a field of wire type {form}"),
        };
        let (body, rest) = bytes.split_at(length);
        bytes = rest;
        let Some(field) = rows(message).find(|row| row.number == key >> 3) else { continue };
        let value = match (field.kind.as_str(), key & 7) {
            ("double", 1) => json!(f64::from_le_bytes(body.try_into().expect("eight bytes"))),
            ("string", 2) => json!(String::from_utf8_lossy(body)),
            ("bytes", 2) => json!(body.iter().copied().map(char::from).collect::<String>()),
            ("bool", 0) => json!(number != 0),
            ("int32" | "int64" | "uint32" | "uint64", 0) => json!(number),
            (kind, 0) => match rows(kind).find(|row| row.number == number) {
                Some(value) => json!(value.name),
                None => continue,
            },
            (kind, _) => decode(kind, body),
        };
        match &mut decoded[field.name] {
            Value::Array(list) => list.push(value),
            place if field.label == "repeated" => *place = json!([value]),
            place => *place = value,
        }
    }
    for field in rows(message).filter(|row| row.label == "required") {
        assert!(decoded.get(field.name).is_some(), "{message} lacks {}: {decoded}", field.name);
    }
    decoded
}

fn varint(mut number: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
    bytes
}

fn take_varint(bytes: &mut &[u8]) -> u64 {
    let last = bytes.iter().position(|byte| *byte < 0x80).expect("truncated varint");
    let (number, rest) = bytes.split_at(last + 1);
    *bytes = rest;
    number.iter().rev().fold(0, |high, byte| (high << 7) | u64::from(byte & 0x7f))
}
