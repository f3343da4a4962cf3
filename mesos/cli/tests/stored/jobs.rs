//! Tests of the job logs that releases 0.1.1 and 0.1.3 wrote. `secure/stored.rs` has those of secure clusters.

use std::fs;

use mesos_testing::free_port;
use serde_json::{Value, json};

use super::unpack;
use crate::harness::{Cluster, Daemon, Scratch, Shell, get, get_json, post_json, until};
use crate::jobs::serve;

const RELEASE_0_1_3: &str = "release-0.1.3-jobs.tar.gz";

/// A job server and a master with their stored logs, and a new agent.
struct Server {
    _daemon: Daemon,
    address: String,
    cluster: Cluster,
    stored: Scratch,
}

impl Server {
    fn start(archive: &str) -> Self {
        let stored = unpack(archive);
        let mut cluster = Cluster::separate(0, &[&format!("--work_dir={}", stored.join("master"))], &[]);
        cluster.add_agent(&[]);
        cluster.until_agents(1);
        let port = free_port();
        fs::rename(stored.join("jobs"), cluster.scratch.join(&format!("jobs-{port}"))).unwrap();
        let daemon = serve(&Shell::of(&cluster), port, "");
        let address = format!("127.0.0.1:{port}");
        until("the job server to lead", || (get(&address, "/jobs/v1/jobs").status == 200).then_some(()));
        Self { _daemon: daemon, address, cluster, stored }
    }

    #[track_caller]
    fn job(&self, words: &str) -> String {
        Shell::of(&self.cluster).output(&format!("job {words} --server={}", self.address))
    }

    #[track_caller]
    fn get(&self, path: &str) -> Value {
        get_json(&self.address, &format!("/jobs/v1/{path}"))
    }

    /// Returns a response of the release that wrote the log.
    fn recorded(&self, job: &str, name: &str) -> Value {
        let file = self.stored.join(&format!("responses/{job}/{name}"));
        serde_json::from_slice(&fs::read(file).unwrap()).unwrap()
    }
}

/// Asserts that `found` has every key of `expected`, with the same value. It may have further keys.
#[track_caller]
fn assert_includes(found: &Value, expected: &Value, path: &str) {
    match expected {
        Value::Object(keys) => {
            for (key, value) in keys {
                assert_includes(&found[key], value, &format!("{path}.{key}"));
            }
        }
        Value::Array(items) => {
            assert_eq!(found.as_array().map_or(0, Vec::len), items.len(), "the length of {path}");
            for (index, item) in items.iter().enumerate() {
                assert_includes(&found[index], item, &format!("{path}[{index}]"));
            }
        }
        _ => assert_eq!(found, expected, "{path}"),
    }
}

fn job_file(definition: &Value) -> Value {
    toml::from_str(definition["file"].as_str().unwrap()).unwrap()
}

#[test]
fn job_log_keeps_versions_runs_and_secrets() {
    for archive in ["release-0.1.1-jobs.tar.gz", RELEASE_0_1_3] {
        let server = Server::start(archive);
        assert_eq!(server.get("jobs/report")["runs"].as_array().unwrap().len(), 2);
        assert_eq!(server.job("run report"), "second mellon\n");
        server.job("rollback report --detach");
        assert_eq!(server.get("jobs/report")["spec"]["command"], "echo first $INLINE");
    }
}

#[test]
fn job_log_keeps_each_version_as_its_release_reported_it() {
    let server = Server::start(RELEASE_0_1_3);
    let jobs =
        [("report", 2), ("members", 2), ("timer", 1), ("image", 1), ("expanded", 2), ("prioritized", 3)];
    for (job, count) in jobs {
        let recorded = server.recorded(job, "history");
        let versions = recorded["versions"].as_array().unwrap().iter();
        let versions: Vec<_> =
            versions.map(|it| json!({ "number": it["number"], "time": it["time"] })).collect();
        let expected =
            json!({ "current": count, "rollback_target": recorded["rollback_target"], "versions": versions });
        assert_includes(&server.get(&format!("history/{job}")), &expected, job);
        for version in 1..=count {
            let found = job_file(&server.get(&format!("definitions/{job}?version={version}")));
            let expected = job_file(&server.recorded(job, &version.to_string()));
            assert_includes(&found, &expected, &format!("version {version} of {job}"));
        }
    }
}

#[test]
fn job_log_keeps_the_keys_of_0_1_3() {
    let server = Server::start(RELEASE_0_1_3);
    let check = |job: &str, expected: Value| {
        assert_includes(&job_file(&server.get(&format!("definitions/{job}"))), &expected, job);
    };
    let image = json!({
        "edition": 2,
        "image_credentials": "registry",
        "image_user": "daemon:daemon",
        "stop_signal": "SIGQUIT",
        "working_dir": "/srv",
        "sidecars": [{ "stop_signal": "SIGINT", "working_dir": "/opt" }],
    });
    check("image", image);
    let members = json!({
        "priority": 7,
        "update": { "stop_first": true },
        "ports": { "tcp": 31053, "udp": { "host": 31053, "protocol": "udp" } },
        "health": { "args": ["test", "-e", "peers"] },
        "readiness": { "args": ["test", "-e", "motd"] },
        "sidecars": [{ "restart_alone": true }],
        "files": [
            { "template": r#"{% for peer in instances("tcp") %}{{ peer.port }}{% endfor %}"# },
            { "template": "{{ second }}", "literal": true, "mode": "0600", "on_edit": "nothing" },
        ],
    });
    check("members", members);
    check("timer", json!({ "schedule": { "every": "8760h" } }));
}

/// The log has these versions in `newer_history` and `history_of_0_1_3`.
#[test]
fn rollback_reaches_the_versions_that_were_hidden_from_older_releases() {
    let server = Server::start(RELEASE_0_1_3);
    let current = |job: &str| job_file(&server.get(&format!("definitions/{job}")));
    assert_eq!(current("expanded").get("expand"), None);
    server.job("rollback expanded --detach");
    assert_eq!(current("expanded")["expand"], true);

    assert_eq!(current("prioritized").get("priority"), None);
    let response = post_json(&server.address, "/jobs/v1/jobs/prioritized/rollback", &json!({ "version": 1 }));
    assert_eq!(response.status, 200, "{}", response.text());
    assert_eq!(current("prioritized")["priority"], 3);
}
