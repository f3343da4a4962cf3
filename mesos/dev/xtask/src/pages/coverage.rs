//! Generates the API coverage page by probing a running cluster.

mod rows;

use std::collections::BTreeMap;

use libprocess::http::header::{CONTENT_TYPE, HeaderValue};
use libprocess::http::{Client, HeaderMap, Method};
use mesos_local::{Cluster, Options};
use rows::{
    AGENT_CALLS, AGENT_PATHS, Call, Endpoint, LATER_AGENT_CALLS, LATER_FEATURES, LATER_MASTER_CALLS,
    MASTER_CALLS, MASTER_PATHS, NODE_PATHS,
};

use crate::workspace::{read, root};

/// Maximum size of a response body.
const RESPONSE_BYTES_MAX: usize = 16 << 20;

/// Returns the page, with a row for each call and endpoint of Mesos.
///
/// # Panics
///
/// Panics if the cluster fails to start or the rows do not match the calls of Mesos.
pub(super) fn page() -> String {
    on_cluster(tables)
}

/// Starts a cluster, runs `write` against it, and returns the generated text.
pub(super) fn on_cluster(write: impl AsyncFnOnce(&Cluster) -> String) -> String {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(async {
        let work_dir = tempfile::tempdir().expect("a directory");
        let mut options = Options::new(work_dir.path());
        options.agent_resources = Some("cpus:1;mem:128;disk:128".to_owned());
        let providers = work_dir.path().join("providers");
        std::fs::create_dir(&providers).expect("a directory");
        options.agent.resource_provider_config_dir = Some(providers);
        let cluster = Cluster::start(options).await.expect("a cluster");
        let client = Client::new();
        for daemon in [cluster.master(), cluster.agents()[0]] {
            until_ready(&client, &format!("http://{daemon}")).await;
        }
        let page = write(&cluster).await;
        cluster.shutdown().await;
        page
    })
}

async fn tables(cluster: &Cluster) -> String {
    let master = format!("http://{}", cluster.master());
    let agent = format!("http://{}", cluster.agents()[0]);
    let client = Client::new();
    let mut page = String::from(
        "# API coverage\n\n\
         This page lists the HTTP calls and endpoints of Mesos 1.5 to 1.11 and whether each is supported. It is generated from the wire\n\
         format tables and by probing a running cluster. Each row names the test that checks the responses for compatibility with\n\
         Mesos. Intentional differences are listed in [differences.md](differences.md). Calls that Mesos does not have are served\n\
         at `/api/ext/v1` (see `mesos api descriptors`).\n",
    );
    page += &calls(&client, "Master", &master, "mesos.v1.master", MASTER_CALLS).await;
    page += &calls(&client, "Agent", &agent, "mesos.v1.agent", AGENT_CALLS).await;
    page += &table(&client, "Master: calls of Mesos 1.6 to 1.11", &master, LATER_MASTER_CALLS).await;
    page += &table(&client, "Agent: calls of Mesos 1.6 to 1.11", &agent, LATER_AGENT_CALLS).await;
    page += "\n## Other features of Mesos 1.6 to 1.11\n\n| Feature | Since | Test |\n|---|---|---|\n";
    for (version, feature, test) in LATER_FEATURES {
        page += &format!("| {feature} | {version} | {} |\n", test_reference(test));
    }
    page += &endpoints(&client, "Master", &master, "master", MASTER_PATHS).await;
    page += &endpoints(&client, "Agent", &agent, "slave(1)", AGENT_PATHS).await;
    page += &endpoints(&client, "Master and agent", &master, "", NODE_PATHS).await;
    page
}

async fn calls(client: &Client, daemon: &str, url: &str, package: &str, rows: &[Call]) -> String {
    let wire = types(package);
    let named: Vec<&str> = rows.iter().map(|(name, ..)| *name).collect();
    assert_eq!(named, wire, "left: the rows, right: {package}");
    table(client, &format!("{daemon}: `/api/v1` calls"), url, rows).await
}

async fn table(client: &Client, title: &str, url: &str, rows: &[Call]) -> String {
    let mut text = format!("\n## {title}\n\n| Call | Supported | Test |\n|---|---|---|\n");
    for (name, content, test) in rows {
        let body = match *content {
            "" => format!(r#"{{"type":"{name}"}}"#),
            content => format!(r#"{{"type":"{name}","{}":{content}}}"#, name.to_lowercase()),
        };
        let status = post(client, &format!("{url}/api/v1"), body).await;
        let supported = if test.is_empty() || matches!(status, 500 | 501) { "not yet" } else { "yes" };
        text += &format!("| `{name}` | {supported} | {} |\n", test_reference(test));
    }
    text
}

/// Returns the call types in the wire format tables, excluding `UNKNOWN`.
fn types(package: &str) -> Vec<String> {
    let table = read(format!("mesos/api/tests/wire/{package}.tsv"));
    let scope = format!("{package}.Call.Type");
    let fields = table.lines().map(|line| line.split('\t').collect::<Vec<_>>());
    let values = fields.filter(|fields| fields.first() == Some(&"value") && fields.get(1) == Some(&&*scope));
    values
        .filter_map(|fields| fields.get(5).map(|name| (*name).to_owned()))
        .filter(|name| name != "UNKNOWN")
        .collect()
}

async fn endpoints(client: &Client, daemon: &str, url: &str, process: &str, rows: &[Endpoint]) -> String {
    let routes = routes(client, url).await;
    let mut text = format!("\n## {daemon}: endpoints\n\n| Endpoint | Supported | Test |\n|---|---|---|\n");
    for (path, test) in rows {
        let is_routed = routes.contains_key(*path) || routes.contains_key(&format!("/{process}{path}"));
        let supported = if !test.is_empty() && is_routed { "yes" } else { "not yet" };
        text += &format!("| `{path}` | {supported} | {} |\n", test_reference(test));
    }
    text
}

/// Formats a test reference for the page. Panics if the test does not exist.
fn test_reference(test: &str) -> String {
    if test.is_empty() {
        return "none yet".to_owned();
    }
    let (directory, name) = test.split_once(' ').expect("a directory and a name");
    assert!(has_test(&root().join(directory), &format!("fn {name}(")), "no test {name} in {directory}");
    format!("`{name}` in `{directory}`")
}

fn has_test(path: &std::path::Path, text: &str) -> bool {
    if path.is_dir() {
        let mut entries = std::fs::read_dir(path).into_iter().flatten().flatten();
        return entries.any(|entry| has_test(&entry.path(), text));
    }
    path.extension().is_some_and(|extension| extension == "rs")
        && std::fs::read_to_string(path).is_ok_and(|source| source.contains(text))
}

/// Returns every path that a node serves, with its help text.
pub(super) async fn routes(client: &Client, url: &str) -> BTreeMap<String, String> {
    let response =
        client.request(Method::GET, &format!("{url}/help?format=json"), HeaderMap::new(), "").await;
    let help = response.expect("help").bytes(RESPONSE_BYTES_MAX).await.expect("all of it");
    let help: serde_json::Value = serde_json::from_slice(&help).expect("JSON");
    let processes = help["processes"].as_array().expect("processes");
    let paths = processes.iter().flat_map(|process| {
        let endpoints = process["endpoints"].as_array().into_iter().flatten();
        endpoints.map(|endpoint| {
            let name = endpoint["name"].as_str().unwrap_or_default().trim_end_matches('/');
            let path = format!("/{}{name}", process["id"].as_str().unwrap_or_default());
            (path, endpoint["text"].as_str().unwrap_or_default().to_owned())
        })
    });
    paths.collect()
}

async fn post(client: &Client, url: &str, body: String) -> u16 {
    let json = HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static("application/json"))]);
    client.request(Method::POST, url, json, body).await.expect("a response").status.as_u16()
}

/// Waits until a daemon has finished recovery.
pub(crate) async fn until_ready(client: &Client, url: &str) {
    while post(client, &format!("{url}/api/v1"), r#"{"type":"GET_HEALTH"}"#.to_owned()).await == 503 {
        tokio::task::yield_now().await;
    }
}
