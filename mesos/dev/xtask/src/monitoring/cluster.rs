//! A test cluster and a Prometheus server that scrapes it.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use libprocess::http::{Client, HeaderMap, Method};
use mesos_local::{Cluster, Options};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;
use tempfile::TempDir;
use tokio::process::{Child, Command};
use tokio::time::{Instant, sleep};

use super::queries::Query;
use crate::pages::until_ready;
use crate::workspace::root;

/// Maximum size of a response body.
const RESPONSE_BYTES_MAX: usize = 16 << 20;

/// Timeout for waiting on a condition.
const WAIT_TIMEOUT: Duration = Duration::from_secs(60);

/// Interval between checks of a condition.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A running cluster with one master and one agent.
pub(super) struct TestCluster {
    cluster: Cluster,
    client: Client,
    _directory: TempDir,
}

impl TestCluster {
    pub(super) async fn start() -> Self {
        let directory = tempfile::tempdir().expect("a directory");
        let mut options = Options::new(directory.path());
        options.agent_resources = Some("cpus:1;mem:128;disk:128".to_owned());
        let cluster = Cluster::start(options).await.expect("a cluster");
        let running = Self { cluster, client: Client::new(), _directory: directory };
        for daemon in running.daemons() {
            until_ready(&running.client, &format!("http://{daemon}")).await;
        }
        running
    }

    /// Returns the daemons' listen addresses.
    fn daemons(&self) -> Vec<String> {
        let agents = self.cluster.agents();
        [self.cluster.master()].into_iter().chain(agents).map(|address| address.to_string()).collect()
    }

    /// Returns the `/metrics` response of each daemon.
    pub(super) async fn pages(&self) -> Vec<String> {
        let mut pages = Vec::new();
        for daemon in self.daemons() {
            pages.push(get(&self.client, &format!("http://{daemon}/metrics")).await.expect("a page"));
        }
        pages
    }

    pub(super) async fn shutdown(self) {
        self.cluster.shutdown().await;
    }
}

/// A Prometheus server, killed on drop.
pub(super) struct Prometheus {
    url: String,
    client: Client,
    _program: Child,
    _directory: TempDir,
}

impl Prometheus {
    /// Starts a server that scrapes the cluster every second and evaluates the alert rules. Returns `None` if
    /// Prometheus is not installed.
    pub(super) fn start(cluster: &TestCluster) -> Option<Self> {
        let directory = tempfile::tempdir().expect("a directory");
        let config = directory.path().join("prometheus.yml");
        std::fs::write(&config, configuration(&cluster.daemons(), &root())).expect("a file");
        let address = format!("127.0.0.1:{}", mesos_testing::free_port());
        let program = Command::new("prometheus")
            .arg(format!("--config.file={}", config.display()))
            .arg(format!("--storage.tsdb.path={}", directory.path().join("data").display()))
            .arg(format!("--web.listen-address={address}"))
            .arg("--log.level=error")
            .stdin(Stdio::null())
            .kill_on_drop(true)
            .spawn()
            .ok()?;
        Some(Self {
            url: format!("http://{address}/api/v1"),
            client: Client::new(),
            _program: program,
            _directory: directory,
        })
    }

    /// Waits until all alert rules have been evaluated without errors.
    pub(super) async fn until_rules_are_healthy(&self, count: usize) {
        self.until("the alerts", "/rules", |data| {
            let rules: Vec<&Value> = data["groups"].as_array()?.iter().flat_map(rules).collect();
            let bad = rules.iter().find(|rule| rule["health"] == "err");
            assert!(bad.is_none(), "{bad:?}");
            (rules.len() == count && rules.iter().all(|rule| rule["health"] == "ok")).then_some(())
        })
        .await;
    }

    /// Waits until a query succeeds and, if `expect_data` is set, returns a non-empty result.
    pub(super) async fn until_query_succeeds(&self, query: &Query, expect_data: bool) {
        let path = format!("/query?query={}", utf8_percent_encode(&query.text, NON_ALPHANUMERIC));
        self.until(&format!("{}: {}", query.source, query.text), &path, |data| {
            let result = data["result"].as_array()?;
            (!expect_data || !result.is_empty()).then_some(())
        })
        .await;
    }

    async fn until(&self, what: &str, path: &str, check: impl Fn(&Value) -> Option<()>) {
        let end = Instant::now() + WAIT_TIMEOUT;
        let mut last = None;
        while Instant::now() < end {
            // Requests fail until Prometheus starts listening.
            last = get(&self.client, &format!("{}{path}", self.url)).await;
            let response: Value =
                last.as_deref().and_then(|it| serde_json::from_str(it).ok()).unwrap_or_default();
            assert!(response["status"] != "error", "{what}: {response}");
            if check(&response["data"]).is_some() {
                return;
            }
            sleep(POLL_INTERVAL).await;
        }
        panic!("{what}: timed out; the last response was {last:?}");
    }
}

fn rules(group: &Value) -> impl Iterator<Item = &Value> {
    group["rules"].as_array().into_iter().flatten()
}

fn configuration(daemons: &[String], root: &Path) -> String {
    let targets: Vec<String> = daemons.iter().map(|daemon| format!("'{daemon}'")).collect();
    format!(
        "global: {{scrape_interval: 1s, evaluation_interval: 1s}}\n\
         rule_files: ['{}']\n\
         scrape_configs:\n- job_name: mesos\n  static_configs:\n  - targets: [{}]\n",
        root.join("mesos/docs/monitoring/alerts.yml").display(),
        targets.join(", "),
    )
}

async fn get(client: &Client, url: &str) -> Option<String> {
    let response = client.request(Method::GET, url, HeaderMap::new(), "").await.ok()?;
    let body = response.bytes(RESPONSE_BYTES_MAX).await.ok()?;
    Some(String::from_utf8_lossy(&body).into_owned())
}
