//! Tests of the pre-v1 endpoints.

use libprocess::Future;
use libprocess::http::Method;
use mesos_registrar::{Registrar, Storage, Stored};
use serde_json::{Value, json};

use crate::fixture::Fixture;
use crate::peer::{Peer, task, update};

/// A storage that never responds.
struct Silent;

impl Storage for Silent {
    fn fetch(&self) -> Future<bytes::Bytes> {
        let promise = libprocess::Promise::new();
        let future = promise.future();
        std::mem::forget(promise);
        future
    }

    fn store(&self, _contents: bytes::Bytes) -> Future<Stored> {
        Future::failed("no registry")
    }
}

#[tokio::test]
async fn calls_are_unavailable_until_recovery_but_reads_are_served() {
    let silent =
        |node: &libprocess::Node| Registrar::start(node, Silent, mesos_registrar::Options::default());
    let fixture = Fixture::with_registrar(silent).await;
    for path in ["/api/v1", "/api/v1/scheduler", "/master/api/v1/scheduler"] {
        let response = fixture.get(path).await;
        assert_eq!((response.status, response.text()), (503, "Master has not finished recovery"));
    }
    let form = b"frameworkId=f".to_vec();
    assert_eq!(fixture.ask(Method::POST, "/teardown", &[], form).await.status, 503);
    for path in ["/health", "/flags", "/version", "/state"] {
        assert_eq!(fixture.get(path).await.status, 200, "{path}");
    }
    assert!(fixture.get("/state").await.json().get("elected_time").is_none());
    let agent = Peer::start(&fixture, "slave(1)").await;
    agent.send(crate::peer::register("cpus:1"));
    while fixture.metric("master/dropped_messages").await != Some(1.0) {
        tokio::task::yield_now().await;
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn master_exits_with_the_reason_if_the_registry_is_unreadable() {
    struct Broken;
    impl Storage for Broken {
        fn fetch(&self) -> Future<bytes::Bytes> {
            Future::failed("the disk is on fire")
        }

        fn store(&self, _contents: bytes::Bytes) -> Future<Stored> {
            Future::failed("the disk is on fire")
        }
    }
    let broken =
        |node: &libprocess::Node| Registrar::start(node, Broken, mesos_registrar::Options::default());
    let mut fixture = Fixture::with_registrar(broken).await;
    let reason = fixture.master.wait().await.unwrap_err();
    assert!(reason.contains("registry") && reason.contains("on fire"), "{reason}");
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn master_prefix_and_json_suffix_are_optional() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    for path in [
        "/state",
        "/master/state",
        "/state.json",
        "/master/state.json",
        "/master/state-summary",
        "/slaves",
        "/frameworks",
        "/tasks",
        "/tasks.json",
        "/roles",
        "/master/roles.json",
        "/flags",
        "/master/health",
        "/state?x=y",
    ] {
        assert_eq!(fixture.get(path).await.status, 200, "{path}");
    }
    let missing = fixture.get("/master/frameworks/").await;
    assert_eq!((missing.status, missing.text()), (404, ""));
    assert_eq!(fixture.get("/master/nothing").await.status, 404);
    let jsonp = fixture.get("/master/state?jsonp=cb").await;
    assert!(jsonp.text().starts_with("cb({") && jsonp.text().ends_with("});"), "{}", jsonp.text());
    assert_eq!(jsonp.headers["content-type"], "text/javascript");
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn leader_redirects_to_itself() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let here = format!("//127.0.0.1:{}", fixture.node.address().port());
    for (method, path) in [(Method::HEAD, "/master/redirect"), (Method::GET, "/redirect")] {
        let response = fixture.ask(method, path, &[], Vec::new()).await;
        assert_eq!(response.status, 307);
        assert_eq!(response.headers["location"], here.as_str());
    }
    assert_eq!(fixture.get("/redirect/further").await.status, 404);
    assert_eq!(fixture.get("/master/redirect/further").await.status, 404);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn state_of_an_empty_master_has_all_keys() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let state = fixture.get("/state").await.json();
    for key in ["version", "build_date", "build_user", "id", "pid", "hostname", "leader"] {
        assert!(state[key].is_string(), "{key}: {state}");
    }
    for key in [
        "build_time",
        "start_time",
        "elected_time",
        "activated_slaves",
        "deactivated_slaves",
        "unreachable_slaves",
    ] {
        assert!(state[key].is_f64(), "{key}: {state}");
    }
    for key in [
        "slaves",
        "recovered_slaves",
        "frameworks",
        "completed_frameworks",
        "orphan_tasks",
        "unregistered_frameworks",
    ] {
        assert_eq!(state[key], json!([]), "{key}");
    }
    assert_eq!(state["leader"], state["pid"]);
    assert_eq!(state["capabilities"], json!(["AGENT_UPDATE", "AGENT_DRAINING", "QUOTA_V2"]));
    let leader = &state["leader_info"];
    assert_eq!((&leader["id"], &leader["pid"]), (&state["id"], &state["pid"]));
    assert_eq!(state["flags"]["agent_ping_timeout"], "15secs");
    assert_eq!(fixture.get("/flags").await.json()["flags"], state["flags"]);
    fixture.node.shutdown().await;
}

/// Launches three tasks. Task `a` finishes and the other two keep running.
async fn with_tasks(fixture: &Fixture) -> (Peer, crate::fixture::Scheduler) {
    use mesos_api::v1::TaskState;
    let (agent, agent_id) = Peer::agent(fixture, "cpus:4;mem:4096;disk:1024;ports:[31000-31005]").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    let mut tasks = vec![task("a", &offer, 1.0), task("b", &offer, 1.0), task("c", &offer, 1.0)];
    tasks[2]["resources"].as_array_mut().unwrap().push(json!(
        {"name": "ports", "type": "RANGES", "ranges": {"range": [{"begin": 31000, "end": 31000}]}}));
    fixture.launch(&scheduler, &offer, json!(tasks)).await;
    let framework = scheduler.framework_id["value"].as_str().unwrap().to_owned();
    for (time, id, state) in [
        (3.0, "a", TaskState::TaskRunning),
        (1.0, "b", TaskState::TaskRunning),
        (2.0, "c", TaskState::TaskRunning),
        (4.0, "a", TaskState::TaskFinished),
    ] {
        let mut message = update(&agent, &agent_id, &framework, id, state);
        message.update.status.timestamp = Some(time);
        message.update.timestamp = time;
        agent.send(message);
        let update = scheduler.events.expect("UPDATE").await["update"]["status"].clone();
        fixture
            .call(
                &scheduler,
                json!({"type": "ACKNOWLEDGE", "acknowledge": {"agent_id": update["agent_id"],
                "task_id": update["task_id"], "uuid": update["uuid"]}}),
            )
            .await;
    }
    (agent, scheduler)
}

#[tokio::test]
async fn state_includes_frameworks_with_their_tasks() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (agent, scheduler) = with_tasks(&fixture).await;
    let framework = fixture.get("/state").await.json()["frameworks"][0].clone();
    assert_eq!(framework["id"], scheduler.framework_id["value"]);
    assert!(framework.get("pid").is_none());
    for (key, value) in [
        ("name", json!("test")),
        ("user", json!("u")),
        ("active", json!(true)),
        ("connected", json!(true)),
        ("recovered", json!(false)),
        ("role", json!("*")),
        ("webui_url", json!("")),
        ("hostname", json!("")),
        ("failover_timeout", json!(0.0)),
        ("checkpoint", json!(false)),
        ("unregistered_time", json!(0.0)),
        ("unreachable_tasks", json!([])),
        ("executors", json!([])),
    ] {
        assert_eq!(framework[key], value, "{key}: {framework}");
    }
    assert_eq!(framework["used_resources"]["cpus"], 2.0);
    let completed = &framework["completed_tasks"][0];
    assert_eq!((&completed["id"], &completed["state"]), (&json!("a"), &json!("TASK_FINISHED")));
    let states: Vec<&Value> =
        completed["statuses"].as_array().unwrap().iter().map(|status| &status["state"]).collect();
    assert_eq!(states, ["TASK_RUNNING", "TASK_FINISHED"]);
    let tasks = framework["tasks"].as_array().unwrap();
    let with_ports = tasks.iter().find(|task| task["id"] == "c").unwrap();
    assert_eq!(with_ports["resources"]["ports"], "[31000-31000]");
    assert_eq!(with_ports["executor_id"], "");

    let agent_shown = fixture.get("/slaves").await.json()["slaves"][0].clone();
    assert_eq!(agent_shown["pid"], agent.upid().to_string());
    assert_eq!(agent_shown["used_resources"]["cpus"], 2.0);
    assert_eq!(agent_shown["resources"]["ports"], "[31000-31005]");
    for key in ["unreserved_resources_full", "used_resources_full", "offered_resources_full"] {
        assert!(agent_shown[key].is_array(), "{key}: {agent_shown}");
    }
    let summary = fixture.get("/state-summary").await.json();
    for side in ["slaves", "frameworks"] {
        assert_eq!(
            (&summary[side][0]["TASK_RUNNING"], &summary[side][0]["TASK_FINISHED"]),
            (&json!(2), &json!(1))
        );
    }
    assert_eq!(summary["slaves"][0]["framework_ids"], json!([scheduler.framework_id["value"]]));
    assert_eq!(summary["frameworks"][0]["slave_ids"], json!([agent_shown["id"]]));
    let roles = fixture.get("/roles").await.json();
    assert_eq!(roles["roles"][0]["frameworks"], json!([scheduler.framework_id["value"]]));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn tasks_are_paged_by_the_time_of_their_first_status() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (_agent, scheduler) = with_tasks(&fixture).await;
    let id = scheduler.framework_id["value"].as_str().unwrap();
    let check = async |query: &str, expected: &[&str]| {
        let tasks = fixture.get(&format!("/tasks{query}")).await.json();
        let ids: Vec<&str> =
            tasks["tasks"].as_array().unwrap().iter().map(|task| task["id"].as_str().unwrap()).collect();
        assert_eq!(ids, expected, "{query}");
    };
    check("", &["a", "c", "b"]).await;
    check("?order=asc", &["b", "c", "a"]).await;
    check("?order=asc&limit=2&offset=1", &["c", "a"]).await;
    check("?limit=1", &["a"]).await;
    check("?limit=-1&order=asc", &["b", "c", "a"]).await;
    check("?offset=7", &[]).await;
    check("?task_id=c", &["c"]).await;
    check(&format!("?framework_id={id}&task_id=b"), &["b"]).await;
    check("?framework_id=nobody", &[]).await;
    let one = fixture.get(&format!("/frameworks?framework_id={id}")).await.json();
    assert_eq!(one["frameworks"].as_array().unwrap().len(), 1);
    assert_eq!(fixture.get("/frameworks?framework_id=nobody").await.json()["frameworks"], json!([]));
    assert_eq!(fixture.get("/slaves?slave_id=nobody").await.json()["slaves"], json!([]));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn teardown_form_removes_the_framework() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let scheduler = fixture.framework().await;
    let post =
        async |form: &str| fixture.ask(Method::POST, "/master/teardown", &[], form.as_bytes().to_vec()).await;
    assert_eq!(fixture.get("/teardown").await.status, 405);
    assert!(post("").await.text().contains("frameworkId"));
    assert_eq!(post("frameworkId=nobody").await.status, 400);
    let id = scheduler.framework_id["value"].as_str().unwrap();
    let done = post(&format!("frameworkId={id}")).await;
    assert_eq!((done.status, done.text()), (200, ""));
    assert_eq!(fixture.get("/frameworks").await.json()["completed_frameworks"][0]["id"], id);
    fixture.node.shutdown().await;
}

/// Each read sees a consistent snapshot of the cluster, regardless of concurrent changes.
#[tokio::test]
async fn reads_during_changes_see_consistent_snapshots() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let read = async {
        let mut seen = 0;
        while seen < 30 {
            let state = fixture.operator(json!({"type": "GET_STATE"})).await["get_state"].clone();
            let frameworks = state["get_frameworks"]["frameworks"].as_array().map_or(0, Vec::len);
            assert!(frameworks >= seen, "{frameworks} after {seen}");
            seen = frameworks;
        }
    };
    let change = async {
        let mut schedulers = Vec::new();
        for count in 1..=30 {
            schedulers.push(fixture.framework().await);
            // Once the scheduler has received `SUBSCRIBED`, every read must include the framework.
            let state = fixture.get("/state").await.json();
            assert_eq!(state["frameworks"].as_array().unwrap().len(), count);
        }
        schedulers
    };
    let (_, schedulers) = tokio::join!(read, change);
    assert_eq!(schedulers.len(), 30);
    fixture.node.shutdown().await;
}
