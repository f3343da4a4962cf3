//! The reference of the job file, generated from the JSON schemas of `mesos-job-api`.

use serde_json::{Map, Value};

use crate::workspace::read;

const INTRODUCTION: &str = "# Job file reference

This page is generated from the code. A job file is TOML or JSON, and [Jobs](jobs.md#the-job-file) has an example.
`mesos job validate FILE` checks one without a cluster.
";

/// The schema of the whole file.
const ROOT: &str = "Spec";

/// The schemas of values that need an explanation, and their names on the page.
const VALUE_TYPES: [(&str, &str); 2] = [("Interval", "duration"), ("Size", "size")];

/// The pages that explain a table, by its key.
const EXPLANATIONS: [(&str, &str); 11] = [
    (
        "",
        "[Variables](jobs.md#variables), [Images](images.md#edition-2), [Private networks](job-networking.md#private-networks), \
         [Roles](quota.md) and the [Fetcher](fetcher.md)",
    ),
    ("limits", "[Bursts](later-versions.md#tasks)"),
    ("secrets.NAME", "[Stored secrets](teams.md#secrets)"),
    ("volumes", "[Volumes](jobs.md#volumes)"),
    ("files", "[Files](job-files.md#files)"),
    ("init", "[Init steps and sidecars](job-files.md#init-steps-and-sidecars)"),
    ("health", "[Health checks](checks.md)"),
    ("readiness", "[Discovery](job-networking.md#discovery)"),
    ("restart", "[Unreachable agents](jobs.md#unreachable-agents)"),
    ("update", "[Updates](jobs.md#updates) and [Canaries](jobs.md#canaries)"),
    ("schedule", "[Batch jobs and schedules](jobs.md#batch-jobs-and-schedules)"),
];

pub(super) fn page() -> String {
    let schemas = read("mesos/core/job-api/schemas.json");
    let schemas = serde_json::from_str(&schemas).expect("schemas.json is not a JSON object");
    let mut reference =
        Reference { schemas: &schemas, tables: vec![Table { schema: ROOT, key: String::new() }] };
    let mut page = format!("{INTRODUCTION}\n");
    for (schema, name) in VALUE_TYPES {
        page += &format!("* {name}: {}\n", text(&schemas[schema]["description"]));
    }
    // Describing a table adds the tables that it contains.
    let mut next = 0;
    while let Some(table) = reference.tables.get(next).cloned() {
        page += &reference.section(&table);
        next += 1;
    }
    page
}

/// A table of the job file, under the first key that has its schema.
#[derive(Clone)]
struct Table<'a> {
    schema: &'a str,
    key: String,
}

struct Reference<'a> {
    schemas: &'a Map<String, Value>,
    tables: Vec<Table<'a>>,
}

impl<'a> Reference<'a> {
    fn section(&mut self, table: &Table<'a>) -> String {
        let mut section = match table.key.as_str() {
            "" => "\n## Top level\n\n".to_owned(),
            key => format!("\n## `{key}`\n\n"),
        };
        if let Some((_, links)) = EXPLANATIONS.iter().find(|(key, _)| *key == table.key) {
            section += &format!("See {links}.\n\n");
        }
        section += "| Key | Type | Default | Meaning |\n|---|---|---|---|\n";
        let properties = self.schemas[table.schema]["properties"].as_object();
        for (key, property) in properties.into_iter().flatten() {
            let kind = self.type_of(key, property);
            let meaning = text(&property["description"]) + &self.choices(property);
            assert!(!meaning.is_empty(), "the key '{key}' of {} has no description", table.schema);
            section += &format!("| `{key}` | {kind} | {} | {meaning} |\n", default_of(property));
        }
        section
    }

    /// Returns the name of a value's type. For a table, that is a link to its section.
    fn type_of(&mut self, key: &str, schema: &'a Value) -> String {
        if let Some(name) = referenced(schema) {
            return self.named_type(key, name);
        }
        if let Some(choices) = schema["anyOf"].as_array() {
            let choices = choices.iter().filter(|choice| choice["type"] != "null");
            return Vec::from_iter(choices.map(|choice| self.type_of(key, choice))).join(" or ");
        }
        // An optional value has a list of types, whose second is null.
        match schema["type"].get(0).unwrap_or(&schema["type"]).as_str() {
            Some("array") => format!("list of {}", self.type_of(key, &schema["items"])),
            Some("object") => {
                let entry = self.type_of(&format!("{key}.NAME"), &schema["additionalProperties"]);
                format!("{entry} by name")
            }
            Some(name) => name.to_owned(),
            None => "value".to_owned(),
        }
    }

    fn named_type(&mut self, key: &str, name: &'a str) -> String {
        if let Some((_, shown)) = VALUE_TYPES.iter().find(|(schema, _)| *schema == name) {
            return (*shown).to_owned();
        }
        let schema = &self.schemas[name];
        if schema.get("properties").is_none() {
            return self.type_of(key, schema);
        }
        let known = self.tables.iter().find(|table| table.schema == name).map(|table| table.key.clone());
        let key = known.unwrap_or_else(|| {
            self.tables.push(Table { schema: name, key: key.to_owned() });
            key.to_owned()
        });
        format!("[table](#{})", key.to_lowercase().replace('.', ""))
    }

    /// Returns the values of an enumeration with their meanings, or nothing for another type.
    fn choices(&self, property: &Value) -> String {
        let description = referenced(property).and_then(|name| self.schemas[name]["description"].as_str());
        let items = description.unwrap_or_default().split("\n* ").skip(1);
        items.map(|item| format!("<br>{}", item.replace('\n', " "))).collect()
    }
}

fn referenced(schema: &Value) -> Option<&str> {
    schema["$ref"].as_str()?.rsplit('/').next()
}

fn text(description: &Value) -> String {
    description.as_str().unwrap_or_default().replace('\n', " ")
}

fn default_of(property: &Value) -> String {
    match &property["default"] {
        Value::String(text) if !text.is_empty() => format!("`{text}`"),
        value @ (Value::Bool(_) | Value::Number(_)) => format!("`{value}`"),
        // The schema has no default for a key that is stored only if it is set.
        Value::Null if property["type"] == "boolean" => "`false`".to_owned(),
        _ => String::new(),
    }
}
