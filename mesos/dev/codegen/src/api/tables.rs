//! Generates the presence tables used to validate messages during decoding, and the `Message` and
//! `WireMessage` implementations.

use prost_types::field_descriptor_proto::Type;

use super::model::{Kind, Message, Model, Presence};

/// Packages whose messages are sent between processes under their full names.
const WIRE_PACKAGES: [&str; 2] = ["mesos.internal", "mesos.internal.log"];

/// Extension messages that are sent in the same way.
const WIRE_MESSAGES: [&str; 5] = [
    "mesos.ext.v1.AdmitVolumeMessage",
    "mesos.ext.v1.AgentConditionsMessage",
    "mesos.ext.v1.ClaimVolumesMessage",
    "mesos.ext.v1.VolumeAdmittedMessage",
    "mesos.ext.v1.VolumesClaimedMessage",
];

/// The maximum number of fields per message. Validation tracks each with one bit of a `u64`.
const FIELDS_MAX: usize = 64;

pub(crate) fn generate(model: &Model) -> String {
    let mut code = String::new();
    for (index, message) in model.messages.iter().enumerate() {
        code += &table(index, message, model);
        code += &format!(
            "impl Message for {path} {{
    const FULL_NAME: &'static str = {name:?};
    fn table() -> &'static Table {{ &TABLE_{index} }}
    #[inline(never)]
    fn merge_slice(&mut self, bytes: &[u8]) -> Result<(), prost::DecodeError> {{ prost::Message::merge(self, bytes) }}
    #[inline(never)]
    fn encode_into(&self, bytes: &mut Vec<u8>) {{ prost::Message::encode_raw(self, bytes) }}
}}
",
            path = message.path,
            name = message.name,
        );
        let is_in_wire_package = message.top_level && WIRE_PACKAGES.contains(&message.package.as_str());
        if is_in_wire_package || WIRE_MESSAGES.contains(&message.name.as_str()) {
            code += &format!("wire_message!({});\n", message.path);
        }
    }
    code += &list(model);
    code
}

fn table(index: usize, message: &Message, model: &Model) -> String {
    assert!(message.fields.len() <= FIELDS_MAX, "{}: too many fields", message.name);
    let mut fields: Vec<_> = message.fields.iter().collect();
    fields.sort_by_key(|field| field.number);
    let (mut rows, mut required, mut only_plain) = (String::new(), 0_u64, true);
    for (bit, field) in fields.iter().enumerate() {
        let kind = match &field.kind {
            // proto3 preserves unknown enum numbers.
            Kind::Enum(_) if matches!(field.presence, Presence::Implicit) => "Kind::Plain".to_owned(),
            Kind::Enum(path) => format!("Kind::Enum({})", numbers(path, model)),
            Kind::Message(name) => format!("Kind::Message(&TABLE_{})", find(name, model).0),
            Kind::Map(Some(value)) => format!("Kind::Message(&{})", map_entry(value, model)),
            Kind::Scalar(_) | Kind::Map(None) | Kind::WellKnown(_) => "Kind::Plain".to_owned(),
        };
        only_plain &= kind == "Kind::Plain";
        if matches!(field.presence, Presence::Required) {
            required |= 1 << bit;
        }
        let repeated = matches!(field.presence, Presence::Repeated);
        rows += &format!(
            "    Field {{ number: {}, name: {:?}, repeated: {repeated}, kind: {kind}, wire: Wire::{} }},\n",
            field.number,
            field.name,
            wire(&field.kind)
        );
    }
    format!(
        "static TABLE_{index}: Table = Table {{
    size: ::core::mem::size_of::<{}>(),
    required: {required},
    only_plain: {only_plain},
    fields: &[\n{rows}],
}};
",
        message.path
    )
}

/// Returns the variant of `Wire` for a field.
fn wire(kind: &Kind) -> &'static str {
    match kind {
        Kind::Scalar(Type::String) => "Text",
        Kind::Scalar(Type::Bytes) | Kind::Message(_) => "Bytes",
        Kind::Scalar(Type::Double | Type::Fixed64 | Type::Sfixed64) => "Fixed64",
        Kind::Scalar(Type::Float | Type::Fixed32 | Type::Sfixed32) => "Other",
        Kind::Scalar(_) | Kind::Enum(_) => "Varint",
        Kind::Map(_) | Kind::WellKnown(_) => "Other",
    }
}

/// Returns a message and the index of its table.
fn find<'a>(name: &str, model: &'a Model) -> (usize, &'a Message) {
    let found = model.messages.iter().enumerate().find(|(_, message)| message.name == name);
    found.unwrap_or_else(|| panic!("{name} has no table"))
}

/// Generates the table for the entries of a map whose values are messages.
fn map_entry(value: &str, model: &Model) -> String {
    let (index, Message { path, .. }) = find(value, model);
    format!(
        r#"Table {{ size: ::core::mem::size_of::<(String, {path})>(), required: 0, only_plain: false, fields: &[
    Field {{ number: 1, name: "key", repeated: false, kind: Kind::Plain, wire: Wire::Other }},
    Field {{ number: 2, name: "value", repeated: false, kind: Kind::Message(&TABLE_{index}), wire: Wire::Bytes }},
] }}"#
    )
}

/// Generates the set of numbers that the enum at `path` defines.
fn numbers(path: &str, model: &Model) -> String {
    let Some(kind) = model.enums.iter().find(|kind| kind.path == path) else {
        panic!("{path} is not an enum");
    };
    let small = kind.values.iter().filter(|value| (0..64).contains(&value.number));
    let small = small.fold(0_u64, |bits, value| bits | 1 << value.number);
    format!("Numbers {{ small: {small}, any: |number| {path}::try_from(number).is_ok() }}")
}

/// Generates a macro that lists every message type, for tests that cover all of them.
fn list(model: &Model) -> String {
    let paths: String =
        model.messages.iter().map(|message| message.path.replacen("crate::", "$crate::", 1) + ", ").collect();
    format!(
        "/// Calls a macro with the types of all messages.
#[doc(hidden)]
#[macro_export]
macro_rules! for_each_message {{
    ($callback:ident) => {{ $callback! {{ {paths} }} }};
}}
"
    )
}
