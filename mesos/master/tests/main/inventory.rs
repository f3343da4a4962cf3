//! Tests of the inventory and the directory of agents on a master that hides its state.

use libprocess::http::Method;
use mesos_master::Flags;
use serde_json::{Value, json};

use crate::fixture::{Fixture, Scheduler, TestResponse};

const INVENTORY: &str = "/api/ext/v1/scheduler/inventory";
const DIRECTORY: &str = "/api/ext/v1/scheduler/agents";

async fn hiding_master() -> Fixture {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "ann hunter2\n").unwrap();
    let acls =
        json!({"register_frameworks": [{"principals": {"values": ["eve"]}, "roles": {"type": "NONE"}}]});
    let mut flags = Flags { credentials: Some(file.path().to_owned()), ..Flags::default() };
    flags.access.authenticate_http_readonly = true;
    flags.access.acls = Some(acls.into());
    let fixture = Fixture::paused(flags).await;
    fixture.recovered().await;
    fixture
}

fn framework(name: &str, principal: &str) -> Value {
    json!({"user": "u", "name": name, "principal": principal, "failover_timeout": 3600})
}

async fn subscribe(fixture: &Fixture, name: &str, principal: &str) -> Scheduler {
    let mut scheduler = fixture.subscribe(framework(name, principal)).await;
    scheduler.expect_subscribed().await;
    scheduler
}

/// Closes a scheduler's stream, waits until the master has noticed, and returns the framework's ID.
async fn disconnect(fixture: &Fixture, scheduler: Scheduler) -> Value {
    let Scheduler { events, stream_id, framework_id } = scheduler;
    drop(events);
    while read(fixture, INVENTORY, &stream_id).await.status != 403 {
        tokio::task::yield_now().await;
    }
    framework_id
}

async fn read(fixture: &Fixture, path: &str, stream_id: &str) -> TestResponse {
    fixture.ask(Method::GET, path, &[("Mesos-Stream-Id", stream_id)], Vec::new()).await
}

async fn listed_frameworks(fixture: &Fixture, name: &str, scheduler: &Scheduler) -> Vec<Value> {
    let state = read(fixture, &format!("{INVENTORY}?name={name}"), &scheduler.stream_id).await.json();
    let frameworks = state["get_frameworks"]["frameworks"].as_array().cloned().unwrap_or_default();
    frameworks.iter().map(|framework| framework["framework_info"]["id"].clone()).collect()
}

#[tokio::test]
async fn anonymous_caller_needs_the_stream_id_of_an_accepted_subscription() {
    let fixture = hiding_master().await;
    let accepted = subscribe(&fixture, "jobs", "ann").await;
    let mut rejected = fixture.subscribe(framework("jobs", "eve")).await;
    rejected.events.expect("ERROR").await;
    for path in [INVENTORY, DIRECTORY] {
        assert_eq!(read(&fixture, path, &accepted.stream_id).await.status, 200, "{path}");
        for refusal in [
            fixture.get(path).await,
            read(&fixture, path, "").await,
            read(&fixture, path, &rejected.stream_id).await,
        ] {
            assert_eq!(refusal.status, 403, "{path}");
            assert_eq!(refusal.headers["mesos-subscription-required"], "true", "{path}");
        }
    }
    assert_eq!(read(&fixture, "/state", &accepted.stream_id).await.status, 401);
}

#[tokio::test]
async fn subscriber_sees_only_its_framework_and_a_disconnected_namesake() {
    let fixture = hiding_master().await;
    let predecessor = disconnect(&fixture, subscribe(&fixture, "jobs", "ann").await).await;
    disconnect(&fixture, subscribe(&fixture, "jobs", "bob").await).await;
    disconnect(&fixture, subscribe(&fixture, "other", "ann").await).await;
    let _connected = subscribe(&fixture, "jobs", "ann").await;
    let own = subscribe(&fixture, "jobs", "ann").await;
    assert_eq!(listed_frameworks(&fixture, "jobs", &own).await, [predecessor, own.framework_id.clone()]);
    assert_eq!(listed_frameworks(&fixture, "other", &own).await, [] as [Value; 0]);
}
