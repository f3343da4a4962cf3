//! Tests of audit logs, request logs and log levels.

use serde_json::{Value, json};

use crate::harness::{Cluster, Daemon, Scratch, finish, get, mesos, request, until};

const ANN: (&str, &str) = ("Authorization", "Basic YW5uOmh1bnRlcjI=");
const BOB: (&str, &str) = ("Authorization", "Basic Ym9iOnNlY3JldA==");
const JSON: (&str, &str) = ("Content-Type", "application/json");

/// Returns the fields of each log line with `target`. Every line must be JSON.
fn lines(daemon: &Daemon, target: &str) -> Vec<Value> {
    let log = daemon.log();
    let whole = log.split_inclusive('\n').filter(|line| line.ends_with('\n'));
    let lines =
        whole.map(|line| serde_json::from_str(line).unwrap_or_else(|_| panic!("invalid JSON: {line}")));
    lines.filter(|line: &Value| line["target"] == target).map(|line| line["fields"].clone()).collect()
}

/// Counts the log lines with `target` that contain all of `fields`.
fn count(daemon: &Daemon, target: &str, fields: &Value) -> usize {
    let fits = |line: &&Value| fields.as_object().expect("fields").iter().all(|(name, it)| line[name] == *it);
    lines(daemon, target).iter().filter(fits).count()
}

#[test]
fn changes_and_requests_are_logged_with_their_principals() {
    let scratch = Scratch::new();
    let known = scratch.file("known", "ann hunter2\nbob secret\n");
    let acls =
        json!({ "set_log_level": [{ "principals": { "values": ["bob"] }, "level": { "type": "NONE" } }] });
    let acls = format!("--acls={acls}");
    let both = ["--log_format=json", "--log_requests", "--logging_level=ERROR", &acls];
    let (credentials, closed) = (format!("--http_credentials={known}"), "--authenticate_http_readwrite");
    let mut cluster = Cluster::separate(1, &both, &[&both[..], &[&credentials, closed]].concat());
    let (master, agent) = (cluster.master().to_owned(), cluster.agent(0).to_owned());
    let call = |address: &str, who: &[(&str, &str)], kind: &str, content: Value| {
        let call = json!({ "type": kind, kind.to_lowercase(): content }).to_string();
        request(address, "POST", "/api/v1", &[who, &[JSON]].concat(), call.as_bytes()).status
    };

    let weights = json!([{ "role": "web", "weight": 2.5 }]);
    assert_eq!(call(&master, &[], "UPDATE_WEIGHTS", json!({ "weight_infos": weights })), 200);
    assert_eq!(request(&master, "POST", "/teardown", &[], b"frameworkId=x%0Ay").status, 400);
    assert_eq!(get(&master, "/logging/toggle?level=0&duration=1secs").status, 200);
    assert_eq!(call(&master, &[], "GET_FLAGS", json!({})), 200);
    let expected = [
        json!({ "call": "UPDATE_WEIGHTS", "object": "web=2.5", "outcome": "done", "principal": null }),
        json!({ "call": "TEARDOWN", "object": "framework x\ny", "outcome": "refused", "status": 400 }),
        json!({ "call": "SET_LOGGING_LEVEL", "object": "level 0", "outcome": "done" }),
    ];
    let daemon = cluster.daemon();
    assert_eq!(expected.map(|line| count(daemon, "audit", &line)), [1; 3], "{}", daemon.log());
    assert_eq!(lines(daemon, "audit").len(), 3, "{}", daemon.log());
    let teardown = json!({ "method": "POST", "path": "/teardown", "status": 400 });
    assert_eq!(count(daemon, "request", &teardown), 1, "{}", daemon.log());

    let kill = json!({ "container_id": { "value": "c" } });
    assert_eq!(call(&agent, &[ANN], "KILL_CONTAINER", kill.clone()), 404);
    assert_eq!(call(&agent, &[], "KILL_CONTAINER", kill), 401);
    let level = "/log-levels?module=a&level=debug&duration=1mins";
    assert_eq!([BOB, ANN].map(|who| request(&agent, "POST", level, &[who], b"").status), [403, 200]);
    assert_eq!(get(&agent, "/files/read?path=/none").status, 404);
    let daemon = cluster.agent_daemon(0);
    for (target, line) in [
        (
            "audit",
            json!({ "call": "KILL_CONTAINER", "object": "container c", "principal": "ann", "status": 404 }),
        ),
        ("audit", json!({ "object": "a=debug", "principal": "bob", "outcome": "refused", "status": 403 })),
        ("audit", json!({ "object": "a=debug", "principal": "ann", "outcome": "done" })),
        ("request", json!({ "path": "/api/v1", "principal": "ann", "status": 404 })),
        ("request", json!({ "path": "/api/v1", "principal": null, "status": 401 })),
        ("request", json!({ "path": "/files/read?path=/none", "status": 404 })),
    ] {
        assert_eq!(count(daemon, target, &line), 1, "{line} in {}", daemon.log());
    }
}

#[test]
fn module_log_level_can_be_set_temporarily() {
    let mut cluster = Cluster::local(1);
    let master = cluster.master().to_owned();
    let scratch = Scratch::new();
    let levels = |arguments: &[&str]| {
        finish(mesos(&scratch).args(["log-levels", "--master", &master]).args(arguments))
    };
    let mut is_logged = |path: &str| {
        assert_eq!(get(&master, path).status, 200);
        cluster.daemon().log().contains(path)
    };
    assert!(!is_logged("/health?number=1"));
    let set = levels(&["request=info", "--for", "1hrs"]);
    assert_eq!(set.stdout, "MODULE   LEVEL\nrequest  info\n", "{}", set.stderr);
    assert!(is_logged("/health?number=2"));
    assert_eq!(levels(&["request=info", "--for", "1ms"]).code, Some(0));
    until("the level to revert", || (levels(&[]).stdout == "MODULE  LEVEL\n").then_some(()));
    assert!(!is_logged("/health?number=3"));
    assert!(levels(&["audit=off"]).stderr.contains("always written"));
    // The global level also applies in a single-process cluster.
    assert_eq!(get(&master, "/logging/toggle?level=1&duration=1hrs").status, 200);
    assert!(is_logged("/health?number=4"));
}
