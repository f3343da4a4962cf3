//! Generates the OpenAPI files from the route tables of running daemons, and checks real responses against them.
//!
//! The job API's schemas come from `mesos-job-api`. The other endpoints write their JSON directly, and their schemas
//! are in `openapi/schemas.json`. `MESOS_UPDATE_PAGES=1` overwrites the files.

use mesos_job_api::ErrorCode;
use serde_json::{Map, Value, json};

use crate::harness::{Cluster, Shell, get_json, interpreter, transcript, until};
use crate::jobs::serve;

const REFERENCE: &str = "#/components/schemas/";

/// The starts of the paths that are left out: call APIs with `.proto` files, the web UI, routes between daemons, and
/// debugging aids.
const UNDESCRIBED: [&str; 19] = [
    "/__processes__",
    "/access/",
    "/agents",
    "/api/",
    "/dns-sources",
    "/drain-lock",
    "/help",
    "/job-actions",
    "/job-reads",
    "/jobs/static",
    "/login",
    "/logging/",
    "/profiler/",
    "/registrar",
    "/secrets/resolve",
    "/security/",
    "/static",
    "/log-replica",
    "/viewer",
];

fn schemas() -> Map<String, Value> {
    let derived =
        std::fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/../core/job-api/schemas.json")).unwrap();
    let mut all: Map<String, Value> = serde_json::from_slice(&derived).unwrap();
    let written: Map<String, Value> = serde_json::from_str(include_str!("openapi/schemas.json")).unwrap();
    // The job API and the agent both have a `Volume`.
    if let Some(volume) = all.remove("Volume") {
        all["Spec"]["properties"]["volumes"]["items"] = volume;
    }
    all.extend(written);
    all
}

/// Adds the schemas that `value` refers to, directly or not.
fn collect(value: &Value, all: &Map<String, Value>, used: &mut Map<String, Value>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| collect(item, all, used)),
        Value::Object(fields) => fields.values().for_each(|field| collect(field, all, used)),
        Value::String(text) => {
            if let Some(name) = text.strip_prefix(REFERENCE).filter(|name| !used.contains_key(*name)) {
                let schema = all.get(name).unwrap_or_else(|| panic!("there is no schema '{name}'"));
                used.insert(name.to_owned(), schema.clone());
                collect(schema, all, used);
            }
        }
        _ => {}
    }
}

fn content(payload: &Value) -> Value {
    let schema = json!({ "$ref": format!("{REFERENCE}{}", payload["schema"].as_str().unwrap()) });
    json!({ payload["media_type"].as_str().unwrap(): { "schema": schema } })
}

fn operation(path: &str, endpoint: &Value, described: &Value) -> Value {
    let parameter = |name: &Value, place: &str, required: bool| json!({ "name": name, "in": place, "required": required, "schema": { "type": "string" } });
    let in_path = path.split('/').filter_map(|part| part.strip_circumfix('{', '}'));
    let mut parameters: Vec<_> = in_path.map(|name| parameter(&name.into(), "path", true)).collect();
    for (field, required) in [("required_query", true), ("query", false)] {
        parameters.extend(
            described[field].as_array().unwrap().iter().map(|name| parameter(name, "query", required)),
        );
    }
    let mut success = json!({ "description": "Success" });
    if described["response"].is_object() {
        success["content"] = content(&described["response"]);
    }
    let failure = json!({ "$ref": "#/components/responses/Failure" });
    let words = path.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let method = described["method"].as_str().unwrap().to_lowercase();
    let mut operation = json!({
        "operationId": words.fold(method, |id, word| format!("{id}_{word}")),
        "description": endpoint["summary"],
        "parameters": parameters,
        "responses": { described["status"].to_string(): success, "default": failure },
    });
    if described["request"].is_object() {
        operation["requestBody"] = json!({ "required": true, "content": content(&described["request"]) });
    }
    operation
}

/// Describes a daemon. The routes of its process `main` are also served at the root.
fn document(address: &str, title: &str, port: u16, main: &str) -> Value {
    let mut paths = Map::new();
    for process in get_json(address, "/help?format=json")["processes"].as_array().unwrap() {
        let id = process["id"].as_str().unwrap();
        let endpoints = process["endpoints"].as_array().unwrap();
        for endpoint in endpoints {
            let name = endpoint["name"].as_str().unwrap();
            let path = if id == main { name.to_owned() } else { format!("/{id}{name}") };
            let path = path.trim_end_matches('/');
            let is_alias =
                name.strip_suffix(".json").is_some_and(|it| endpoints.iter().any(|e| e["name"] == it));
            let Some(operations) = endpoint["operations"].as_array().filter(|_| !is_alias) else {
                let is_known =
                    ["", "/jobs"].contains(&path) || UNDESCRIBED.iter().any(|it| path.starts_with(it));
                assert!(is_alias || is_known, "{title}: the route {path} declares no operations");
                continue;
            };
            let by_method =
                |it: &Value| (it["method"].as_str().unwrap().to_lowercase(), operation(path, endpoint, it));
            paths.insert(path.to_owned(), Value::Object(operations.iter().map(by_method).collect()));
        }
    }
    paths.sort_keys();
    let (paths, mut used) = (Value::Object(paths), Map::new());
    collect(&paths, &schemas(), &mut used);
    used.sort_keys();
    let mut failure = json!({
        "description": "An error, with a message for people. 307 redirects from a standby to the leader.",
        "content": { "text/plain": { "schema": { "type": "string" } } },
    });
    if main.is_empty() {
        let header = json!({ "description": "The kind of error, such as job_not_found.", "schema": { "type": "string" } });
        failure["headers"] = json!({ ErrorCode::HEADER: header });
    }
    let scheme = |scheme| json!({ "type": "http", "scheme": scheme });
    json!({
        "openapi": "3.1.0",
        "info": { "title": title, "version": env!("CARGO_PKG_VERSION"), "description": "Objects can have more fields." },
        "servers": [{ "url": format!("http://127.0.0.1:{port}") }],
        "security": [{}, { "basic": [] }, { "bearer": [] }],
        "paths": paths,
        "components": {
            "schemas": used,
            "responses": { "Failure": failure },
            "securitySchemes": { "basic": scheme("basic"), "bearer": scheme("bearer") },
        },
    })
}

#[test]
fn files_match_the_route_tables_and_real_responses() {
    let port = mesos_testing::free_port();
    let cluster =
        Cluster::separate(1, &[&format!("--job_server_addresses=127.0.0.1:{port}")], &["--local_volumes"]);
    let shell = Shell::of(&cluster);
    let _server = serve(&shell, port, "");
    let jobs = format!("127.0.0.1:{port}");
    let mut arguments = Vec::new();
    for (name, address, title, port, main) in [
        ("master", cluster.master(), "Mesos master", 5050, "master"),
        ("agent", cluster.agent(0), "Mesos agent", 5051, "slave(1)"),
        ("jobs", &jobs, "Mesos job server", 5052, ""),
    ] {
        let generated = format!("{:#}\n", document(address, title, port, main));
        let file = format!("{}/../docs/openapi/{name}.json", env!("CARGO_MANIFEST_DIR"));
        if std::env::var_os("MESOS_UPDATE_PAGES").is_some() {
            std::fs::write(&file, &generated).unwrap();
        } else {
            let is_current = shell.output(&format!("api openapi {name}")) == generated;
            assert!(is_current, "{file} is outdated: run this test with MESOS_UPDATE_PAGES=1");
        }
        arguments.extend([file, address.to_owned()]);
    }
    let Some(interpreter) = interpreter() else { return };
    shell.output("volumes create data --size 8MB");
    shell.output("volumes snapshot data monday");
    until("the job server to lead", || {
        (crate::harness::get(&jobs, "/jobs/v1/jobs").status == 200).then_some(())
    });
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    assert_eq!(
        transcript(&cluster.scratch, &interpreter, "openapi.py", &arguments),
        json!({ "unchecked": [] })
    );
}
