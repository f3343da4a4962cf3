//! Generates a constructor for each type of call, event, response and offer operation.
//!
//! Such a message has a `type` and one optional field for the payload of each type. A constructor sets both, so
//! they cannot disagree.

use super::model::{Field, Kind, Message, Model, Presence, Value};

/// The endings of the names of the messages that get constructors.
const SUFFIXES: [&str; 7] = [
    "Call",
    "Event",
    "Response",
    "Offer.Operation",
    "AttachContainerInput",
    "ProcessIO",
    "ProcessIO.Control",
];

pub(crate) fn generate(model: &Model) -> String {
    let mut code = String::new();
    for message in &model.messages {
        let Some(types) = types(message, model) else { continue };
        code += &format!("impl {} {{\n", message.path);
        for value in types.iter().filter(|value| value.name != "UNKNOWN") {
            code += &constructor(message, value, model);
        }
        code += "}\n";
    }
    code
}

/// Returns the values of the `type` field, if the message gets constructors.
fn types<'a>(message: &Message, model: &'a Model) -> Option<&'a [Value]> {
    if !SUFFIXES.iter().any(|suffix| message.name.ends_with(suffix)) {
        return None;
    }
    let field = message.fields.iter().find(|field| field.name == "type")?;
    let (Kind::Enum(path), Presence::Optional) = (&field.kind, &field.presence) else { return None };
    let enumeration = model.enums.iter().find(|enumeration| enumeration.path == *path)?;
    Some(&enumeration.values)
}

/// Returns the field called `name` and the Rust path of its message.
fn payload<'a>(message: &'a Message, name: &str, model: &'a Model) -> Option<(&'a Field, &'a str)> {
    let field = message.fields.iter().find(|field| field.name == name)?;
    let Kind::Message(type_name) = &field.kind else { return None };
    let payload = model.messages.iter().find(|message| message.name == *type_name)?;
    Some((field, &payload.path))
}

fn constructor(message: &Message, value: &Value, model: &Model) -> String {
    let Value { name: type_name, number, .. } = value;
    let name = type_name.to_lowercase();
    let mut code =
        format!("    /// Returns a message of type `{type_name}`.\n    #[inline]\n    #[must_use]\n");
    match payload(message, &name, model) {
        Some((Field { rust: field, .. }, path)) => {
            // `into` boxes the payloads that are stored in a box.
            code += &format!("    pub fn {name}({field}: {path}) -> Self {{\n");
            code += &format!(
                "        Self {{ r#type: Some({number}), {field}: Some({field}.into()), ..Self::default() }}\n"
            );
        }
        None => {
            code += &format!("    pub fn {name}() -> Self {{\n");
            code += &format!("        Self {{ r#type: Some({number}), ..Self::default() }}\n");
        }
    }
    code + "    }\n"
}
