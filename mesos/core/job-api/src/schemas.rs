//! Generates `schemas.json`, the JSON schemas of the API's types, which go into the job server's OpenAPI file.

use schemars::generate::SchemaSettings;
use serde_json::{Value, json};

use crate::Change;
use crate::view::{
    BrokenJob, Definition, DrainQuery, DrainVerdict, Endpoint, Explanation, History, Plan, ServerStatus,
    Status,
};

fn schemas() -> Value {
    let settings =
        SchemaSettings::draft2020_12().with(|it| it.definitions_path = "/components/schemas".into());
    let mut generator = settings.clone().for_serialize().into_generator();
    generator.subschema_for::<(Status, ServerStatus, Plan, Endpoint, DrainVerdict, History)>();
    generator.subschema_for::<(BrokenJob, Explanation, Definition, DrainQuery)>();
    let mut all = generator.take_definitions(true);
    all.values_mut().for_each(merge_constants);
    let mut inline = settings.with(|it| it.inline_subschemas = true).into_generator();
    let actions = inline.subschema_for::<Change>().to_value()["oneOf"].as_array().unwrap().clone();
    let arguments = actions.into_iter().map(|action| {
        let (name, mut arguments) =
            action["properties"].as_object().unwrap().clone().into_iter().next().unwrap();
        // Generators name a type after its title, which must differ from the schemas `Run` and `Restart`.
        arguments["title"] = format!("{name} arguments").into();
        // A generator names an inline object after its parent, and fails if it meets that parent twice.
        if let Some(parameters) = arguments.pointer_mut("/properties/parameters") {
            *parameters = json!({ "$ref": "#/components/schemas/TextByName" });
        }
        arguments["description"] = action["description"].clone();
        arguments
    });
    all.insert("ActionArguments".to_owned(), json!({ "anyOf": Value::from_iter(arguments) }));
    Value::Object(all)
}

/// Rewrites a choice of strings as an `enum`. A client of openapi-python-client accepts only the first of a `oneOf`.
fn merge_constants(schema: &mut Value) {
    let Some(choices) = schema
        .get("oneOf")
        .and_then(Value::as_array)
        .filter(|all| all.iter().all(|it| it["const"].is_string()))
    else {
        return;
    };
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let items =
        choices.iter().map(|it| format!("\n* `{}`: {}", text(&it["const"]), text(&it["description"])));
    let description = format!("{}\n{}", text(&schema["description"]), String::from_iter(items));
    let names = Value::from_iter(choices.iter().map(|it| it["const"].clone()));
    *schema = json!({ "description": description, "type": "string", "enum": names });
}

#[test]
#[expect(clippy::disallowed_methods, reason = "this test maintains a generated file")]
fn committed_schemas_are_up_to_date() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/schemas.json");
    let generated = format!("{:#}\n", schemas());
    if std::env::var_os("MESOS_UPDATE_PAGES").is_some() {
        std::fs::write(file, &generated).unwrap();
    }
    let committed = std::fs::read_to_string(file).unwrap();
    assert!(committed == generated, "{file} is outdated: run this test with MESOS_UPDATE_PAGES=1");
}
