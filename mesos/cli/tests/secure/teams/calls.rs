//! Every call and route, made by a member with the objects of the other team.

use std::collections::BTreeSet;

use libprocess::http::Method;
use mesos_api::{ext::v1 as ext, v1};
use serde_json::{Value, json};

use super::{Teams, assert_no_marker};
use crate::secure::fixture::{ADMIN, Client, Node, names};
use crate::secure::stream::Stream;

/// Each row has an API, a call or route, the expected status, and the call's arguments or the request's body.
const ROWS: &str = include_str!("calls.tsv");

const SCHEDULER: &str = "/api/v1/scheduler";

/// Returns the path of an API, and the names of its calls.
fn api(name: &str) -> Option<(&'static str, Vec<&'static str>)> {
    Some(match name {
        "master" => ("/api/v1", names(v1::master::call::Type::as_str_name)),
        "master-ext" => ("/api/ext/v1", names(ext::call::Type::as_str_name)),
        "master-secrets" => ("/api/ext/v1/secrets", names(ext::secret_call::Type::as_str_name)),
        "master-storage" | "agent-storage" => {
            ("/api/ext/v1/storage", names(ext::storage_call::Type::as_str_name))
        }
        "master-scheduler" => (SCHEDULER, names(v1::scheduler::call::Type::as_str_name)),
        "agent" => ("/api/v1", names(v1::agent::call::Type::as_str_name)),
        "agent-ext" => ("/api/ext/v1", names(ext::agent_call::Type::as_str_name)),
        _ => return None,
    })
}

const APIS: [&str; 8] = [
    "master",
    "master-ext",
    "master-secrets",
    "master-storage",
    "master-scheduler",
    "agent",
    "agent-ext",
    "agent-storage",
];

fn disk(principal: &str, volume: Option<&str>) -> Value {
    let reservation = json!({ "type": "DYNAMIC", "role": "zebra", "principal": principal });
    let mut disk =
        json!({ "name": "disk", "type": "SCALAR", "scalar": { "value": 10 }, "reservations": [reservation] });
    if let Some(id) = volume {
        let persistence = json!({ "id": id, "principal": principal });
        disk["disk"] =
            json!({ "persistence": persistence, "volume": { "mode": "RW", "container_path": "data" } });
    }
    disk
}

/// Gives the other team a reservation and a persistent volume that are not in use.
pub(super) fn reserve(teams: &Teams) {
    let agent = &teams.task("zebra-task")["agent_id"];
    let reserve = json!({ "agent_id": agent, "resources": [disk("zoltan", None)] });
    let reserve = json!({ "type": "RESERVE_RESOURCES", "reserve_resources": reserve });
    let create = json!({ "agent_id": agent, "volumes": [disk("zoltan", Some("zebra-idle"))] });
    for call in [&reserve, &reserve, &json!({ "type": "CREATE_VOLUMES", "create_volumes": create })] {
        let (status, text) =
            teams.client("zoltan").post(&teams.secure.masters[0], "/api/v1", &call.to_string());
        assert_eq!(status, 202, "{call}: {text}");
    }
}

/// Returns the values of the placeholders in the rows.
fn objects(teams: &Teams) -> Vec<(&'static str, String)> {
    let (task, container) = (teams.task("zebra-task"), teams.container("zebra-task"));
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let (agent, framework) = (text(&task["agent_id"]["value"]), text(&task["framework_id"]["value"]));
    let sandbox = format!(
        "agent-127.0.0.1/slaves/{agent}/frameworks/{framework}/executors/zebra-task/runs/{container}"
    );
    let storage = teams.secure.client(Some(ADMIN)).get(&teams.secure.agents[0], "/storage").1;
    let provider = &serde_json::from_str::<Value>(&storage).unwrap()["providers"][0];
    let volume =
        provider["volumes"].as_array().unwrap().iter().find(|it| it["name"] == "zebra-disk").unwrap();
    vec![
        ("$AGENT", agent),
        ("$FRAMEWORK", framework),
        ("$JOB_SERVER", text(&teams.task("zebra-job")["framework_id"]["value"])),
        ("$RELAY", teams.job_server.address.to_string()),
        ("$JOB_TASK", text(&teams.task("zebra-job")["task_id"]["value"])),
        ("$NESTED", json!({ "value": "nested", "parent": { "value": container } }).to_string()),
        ("$CONTAINER", container),
        ("$SANDBOX", teams.secure.scratch.join(&sandbox)),
        ("$PROVIDER", text(&provider["name"])),
        ("$CSI_VOLUME", text(&volume["id"])),
        ("$NEW_RESERVATION", disk("ann", None).to_string()),
        ("$NEW_VOLUME", disk("ann", Some("new")).to_string()),
        ("$RESERVATION", disk("zoltan", None).to_string()),
        ("$VOLUME", disk("zoltan", Some("zebra-idle")).to_string()),
        ("$MACHINE", json!({ "hostname": "localhost", "ip": "127.0.0.1" }).to_string()),
    ]
}

/// Subscribes a framework of the member, with an ID unless that is null.
pub(super) fn subscribe(teams: &Teams, id: &Value) -> Stream {
    let info = json!({ "name": "own", "user": "daemon", "role": "web", "id": id });
    let subscribe = json!({ "framework_info": info, "suppressed_roles": ["web"] });
    let call = json!({ "type": "SUBSCRIBE", "framework_id": id, "subscribe": subscribe });
    teams.client("ann").stream(&teams.secure.masters[0], SCHEDULER, &call)
}

pub(super) fn check_takeover(teams: &Teams, framework: &Value) {
    let event = subscribe(teams, framework).next().unwrap();
    assert_eq!(event["error"]["message"], "Changing framework's principal is not allowed", "{event}");
}

pub(super) fn check(teams: &Teams) {
    let rows: Vec<Vec<&str>> = ROWS.lines().skip(1).map(|row| row.split('\t').collect()).collect();
    let known: BTreeSet<_> = rows.iter().map(|row| (row[0], row[1])).collect();
    for name in APIS {
        for call in api(name).unwrap().1 {
            assert!(known.contains(&(name, call)), "add a row for {name} {call} to calls.tsv");
        }
    }
    let mut own = subscribe(teams, &Value::Null);
    own.next_of("SUBSCRIBED");
    let client = teams.client("ann").with("mesos-stream-id", own.response.header("mesos-stream-id").unwrap());
    let objects = objects(teams);
    let fill =
        |text: &str| objects.iter().fold(text.to_owned(), |text, (name, value)| text.replace(name, value));
    let mut wrong = Vec::new();
    for row in &rows {
        let (status, text) = send(teams, &client, row[0], &fill(row[1]), &fill(row.get(3).unwrap_or(&"")));
        let is_expected = match row[2] {
            "owner" => status == 400 && text.contains("does not match principal"),
            "null" => status == 200 && text.ends_with(":null}"),
            expected => status.to_string() == expected,
        };
        wrong.extend((!is_expected).then(|| format!("{row:?}: {status} {text:.300}")));
        if status < 300 {
            assert_no_marker(&format!("{row:?}"), &text);
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    check_routes(teams, &known);
    check_commands(teams);
}

fn node<'a>(teams: &'a Teams, api: &str) -> &'a Node {
    match api.split('-').next() {
        Some("master") => &teams.secure.masters[0],
        Some("agent") => &teams.secure.agents[0],
        _ => &teams.job_server,
    }
}

fn send(teams: &Teams, client: &Client, name: &str, call: &str, arguments: &str) -> (u16, String) {
    let node = node(teams, name);
    let Some((path, _)) = api(name) else {
        let (method, path) = call.split_once(' ').unwrap();
        return client.request(method.parse::<Method>().unwrap(), node, path, arguments);
    };
    let mut body: Value = serde_json::from_str(&format!("{{{arguments}}}")).expect(arguments);
    body["type"] = call.into();
    match (name, call) {
        ("master", "SUBSCRIBE") => (200, client.stream(node, path, &body).next().unwrap().to_string()),
        ("master-scheduler", "SUBSCRIBE") => {
            check_takeover(teams, &body["framework_id"]);
            (200, String::new())
        }
        ("agent", "ATTACH_CONTAINER_INPUT") => {
            let record = format!("{}\n{body}", body.to_string().len());
            let client = client
                .with("content-type", "application/recordio")
                .with("message-content-type", "application/json");
            client.request(Method::POST, node, path, &record)
        }
        _ => client.post(node, path, &body.to_string()),
    }
}

/// Reads every route. One that accepts a `POST` from a member must have a row.
fn check_routes(teams: &Teams, known: &BTreeSet<(&str, &str)>) {
    let ann = teams.client("ann");
    for name in ["master-http", "agent-http", "jobs-http"] {
        let node = node(teams, name);
        for route in teams.secure.client(Some(ADMIN)).routes(node) {
            let path = route.replace("{name}", "zebra-job").replace("{run}", "1").replace("{action}", "stop");
            let (status, text) = ann.get(node, &path.replace(['{', '}'], ""));
            if status < 300 && !route.starts_with("/help") {
                assert_no_marker(&route, &text);
            }
            let request = format!("POST {path}");
            let has_row = known.iter().any(|(api, call)| *api == name && *call == request);
            assert!(
                status != 405 || has_row || route.contains("/api/"),
                "add a row for {name} {request} to calls.tsv"
            );
        }
    }
}

fn check_commands(teams: &Teams) {
    for words in [
        "agents --json",
        "frameworks --all",
        "roles",
        "state",
        "volumes",
        "volumes --snapshots",
        "operations",
        "secrets list",
        "containers list",
        "quota list",
    ] {
        assert_no_marker(words, &teams.succeed("ann", words, &[]));
    }
    for words in ["tasks --all", "ps", "job list", "job status web-job"] {
        let output = teams.succeed("ann", words, &[]);
        assert!(output.contains("web-job"), "{words}: {output}");
        assert_no_marker(words, &output);
    }
}
