//! Tests of reads that run concurrently with other reads and with changes.

use std::io::Read;
use std::sync::Arc;

use libprocess::Future;
use libprocess::http::Method;
use mesos_access::{Action, Object, Subject};
use mesos_api::internal::{SlaveRegisteredMessage, UnregisterSlaveMessage};
use mesos_api::v1::{Attribute, master, value};
use mesos_api::{json, protobuf};
use mesos_auth::{Approver, Authorizer, LocalAuthorizer};
use mesos_master::Flags;
use parking_lot::Mutex;
use serde_json::{Value, json};

use crate::fixture::{Events, Fixture, JSON, TIMEOUT};
use crate::peer::{Peer, register, running, task};

/// Registers an agent with a large `AgentInfo`.
async fn large_agent(fixture: &Fixture, bytes: usize) -> (Peer, String) {
    let mut agent = Peer::start(fixture, "slave(1)").await;
    let id = register_large(&mut agent, bytes).await;
    (agent, id)
}

async fn register_large(agent: &mut Peer, bytes: usize) -> String {
    let mut message = register("cpus:1;mem:64");
    message.slave.attributes.push(Attribute {
        name: "long".into(),
        r#type: value::Type::Text as i32,
        text: Some(value::Text { value: "x".repeat(bytes) }),
        ..Attribute::default()
    });
    agent.send(message);
    agent.expect::<SlaveRegisteredMessage>().await.slave_id.value
}

#[tokio::test]
async fn json_and_protobuf_state_are_equivalent() {
    let fixture = Fixture::paused(Flags::default()).await;
    let (agent, agent_id) = Peer::agent(&fixture, "cpus:4;mem:1024;disk:1024").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    let mut with_executor = task("t2", &offer, 1.0);
    with_executor.as_object_mut().unwrap().remove("command");
    with_executor["executor"] = json!({"executor_id": {"value": "e"}, "command": {"value": "x"}});
    fixture.launch(&scheduler, &offer, json!([task("t1", &offer, 1.0), with_executor])).await;
    let framework = scheduler.framework_id["value"].as_str().unwrap();
    agent.send(running(&agent, &agent_id, framework, "t1"));
    scheduler.events.expect("UPDATE").await;
    let over = fixture.framework().await;
    fixture.operator_ok(json!({"type": "TEARDOWN", "teardown": {"framework_id": over.framework_id}})).await;
    // Wait until the state stops changing.
    fixture.node.clock().settle().await;

    for call in ["GET_STATE", "GET_AGENTS", "GET_FRAMEWORKS", "GET_EXECUTORS", "GET_TASKS"] {
        let body = json!({"type": call}).to_string().into_bytes();
        let accept = [JSON[0], ("Accept", "application/x-protobuf")];
        let in_protobuf = fixture.ask(Method::POST, "/api/v1", &accept, body.clone()).await;
        let in_json = fixture.ask(Method::POST, "/api/v1", JSON, body).await;
        let response: master::Response = protobuf::decode(&in_protobuf.body).unwrap();
        // The output matches serializing the whole message in one pass.
        assert_eq!(in_json.text(), json::to_string(&response));
        assert_eq!(in_json.json()["type"], call);
    }
    let state = fixture.operator(json!({"type": "GET_STATE"})).await["get_state"].clone();
    assert_eq!(state["get_tasks"]["tasks"].as_array().unwrap().len(), 2);
    assert_eq!(state["get_executors"]["executors"][0]["agent_id"]["value"], agent_id);
    assert_eq!(state["get_frameworks"]["completed_frameworks"].as_array().unwrap().len(), 1);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn task_shows_its_resources_of_zero_amount() {
    let fixture = Fixture::paused(Flags::default()).await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:4;mem:1024").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    let mut task = task("t1", &offer, 1.0);
    let licenses = json!({"name": "licenses", "type": "SCALAR", "scalar": {"value": 0.0}});
    task["resources"].as_array_mut().unwrap().push(licenses);
    fixture.launch(&scheduler, &offer, json!([task])).await;
    fixture.node.clock().settle().await;
    let expected = json!({"cpus": 1.0, "mem": 64.0, "disk": 0.0, "gpus": 0.0, "licenses": 0.0});
    assert_eq!(fixture.get("/state").await.json()["frameworks"][0]["tasks"][0]["resources"], expected);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn conditional_get_returns_304_until_the_state_changes() {
    let fixture = Fixture::paused(Flags::default()).await;
    let mut schedulers = Vec::new();
    for path in ["/state", "/state-summary", "/slaves", "/frameworks", "/tasks", "/roles"] {
        // Wait until the state stops changing.
        fixture.node.clock().settle().await;
        let first = fixture.get(path).await;
        let tag = first.headers["etag"].to_str().unwrap().to_owned();
        let known = async || fixture.ask(Method::GET, path, &[("If-None-Match", &tag)], Vec::new()).await;
        let again = known().await;
        assert_eq!((again.status, again.text()), (304, ""), "{path}");
        assert_eq!(again.headers["etag"], *tag, "{path}");
        let other = fixture.ask(Method::GET, path, &[("If-None-Match", "W/\"x\", \"y\"")], Vec::new()).await;
        assert_eq!((other.status, other.text()), (200, first.text()), "{path}");
        schedulers.push(fixture.framework().await);
        let changed = known().await;
        assert_eq!(changed.status, 200, "{path}");
        assert_ne!(changed.headers["etag"], *tag, "{path}");
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn large_state_is_compressed_for_clients_that_accept_gzip() {
    let fixture = Fixture::start().await;
    let (_agent, agent_id) = large_agent(&fixture, 200_000).await;
    let plain = fixture.get("/state").await;
    assert_eq!(plain.headers["content-length"], &*plain.body.len().to_string());
    let compressed = fixture.ask(Method::GET, "/state", &[("Accept-Encoding", "gzip")], Vec::new()).await;
    assert_eq!(compressed.headers["content-encoding"], "gzip");
    assert_eq!([&plain.headers["vary"], &compressed.headers["vary"]], ["Accept-Encoding"; 2]);
    let mut decompressed = String::new();
    flate2::read::GzDecoder::new(&compressed.body[..]).read_to_string(&mut decompressed).unwrap();
    assert_eq!(decompressed, plain.text());
    assert!(compressed.body.len() < 20_000);
    let jsonp = fixture.get("/state?jsonp=cb").await;
    assert_eq!(jsonp.text(), format!("cb({});", plain.text()));

    // With a large state, a subscriber's first event spans several chunks but is still one record.
    let call = json!({"type": "SUBSCRIBE"}).to_string().into_bytes();
    let mut events = Events::new(fixture.open(Method::POST, "/api/v1", JSON, call).await);
    let state = events.next().await["subscribed"]["get_state"].clone();
    assert_eq!(state["get_agents"]["agents"][0]["agent_info"]["id"]["value"], agent_id);
    assert_eq!(events.next().await, json!({"type": "HEARTBEAT"}));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn lists_support_pagination_and_field_selection() {
    let fixture = Fixture::start().await;
    let (_agent, agent_id) = Peer::agent(&fixture, "cpus:4;mem:1024").await;
    let schedulers = [fixture.framework().await, fixture.framework().await];
    let picked = fixture.get("/slaves?fields=id,hostname").await.json();
    assert_eq!(picked, json!({"slaves": [{"id": agent_id, "hostname": "host1"}], "recovered_slaves": []}));
    assert_eq!(fixture.get("/slaves?offset=1").await.json()["slaves"], json!([]));
    let frameworks = fixture.get("/frameworks?offset=1&limit=1&fields=id,tasks").await.json();
    let all = fixture.get("/frameworks").await.json();
    assert_eq!(all["frameworks"].as_array().unwrap().len(), schedulers.len());
    assert_eq!(frameworks["frameworks"], json!([{"id": all["frameworks"][1]["id"], "tasks": []}]));
    fixture.node.shutdown().await;
}

/// An authorizer that allows everything until the test restricts visibility to one framework.
#[derive(Default)]
struct Changing(Arc<Mutex<Option<String>>>);

struct Only(String);

impl Authorizer for Changing {
    fn approver(&self, subject: &Subject, action: Action) -> Future<Arc<dyn Approver>> {
        match &*self.0.lock() {
            Some(name) if action == Action::ViewFramework => Future::ready(Arc::new(Only(name.clone()))),
            _ => LocalAuthorizer::default().approver(subject, action),
        }
    }
}

impl Approver for Only {
    fn approved(&self, object: &Object) -> bool {
        object.framework.as_ref().is_some_and(|framework| framework.name == self.0)
    }
}

/// The cache holds an unrestricted rendering of the same state, and only the client's visibility differs.
#[tokio::test]
async fn restricted_client_gets_no_data_cached_for_unrestricted_clients() {
    let only = Arc::new(Mutex::new(None));
    let fixture = Fixture::with(libprocess::Clock::system(), Flags::default(), |components| {
        components.authorizer = Arc::new(Changing(Arc::clone(&only)));
    })
    .await;
    fixture.recovered().await;
    let _agent = Peer::agent(&fixture, "cpus:4;mem:1024").await;
    let mut secret = fixture.subscribe(json!({"user": "u", "name": "secret"})).await;
    secret.expect_subscribed().await;
    let offer = secret.offer().await;
    fixture.launch(&secret, &offer, json!([task("t", &offer, 1.0)])).await;
    let secret_id = secret.framework_id["value"].as_str().unwrap();
    let mut mine = fixture.subscribe(json!({"user": "u", "name": "mine"})).await;
    mine.expect_subscribed().await;
    let read = async || {
        let mut responses = Vec::new();
        for path in ["/state", "/state-summary", "/frameworks"] {
            responses.push(fixture.get(path).await);
        }
        for call in ["GET_STATE", "GET_FRAMEWORKS"] {
            responses.push(fixture.post("/api/v1", &json!({"type": call})).await);
        }
        responses
    };
    let everything = read().await;
    let tag = everything[0].headers["etag"].to_str().unwrap();
    assert!(everything.iter().all(|response| response.text().contains("secret")));
    *only.lock() = Some("mine".to_owned());
    for response in read().await {
        assert!(
            response.text().contains("mine") && !response.text().contains("secret"),
            "{}",
            response.text()
        );
        assert!(!response.text().contains(secret_id), "{}", response.text());
        assert!(!response.headers.contains_key("etag"));
    }
    let known = fixture.ask(Method::GET, "/state", &[("If-None-Match", tag)], Vec::new()).await;
    assert_eq!(known.status, 200);
    *only.lock() = None;
    assert!(read().await.iter().all(|response| response.text().contains("secret")));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn concurrent_readers_all_get_current_state() {
    let fixture = Fixture::start().await;
    for count in 1..=5 {
        let info = json!({"user": "u", "name": "n", "failover_timeout": 3600.0});
        fixture.subscribe(info).await.expect_subscribed().await;
        let responses = futures::future::join_all((0..20).map(|_| fixture.get("/state"))).await;
        for response in responses {
            assert_eq!(response.json()["frameworks"].as_array().unwrap().len(), count);
        }
    }
    fixture.node.shutdown().await;
}

/// Concurrent requests are coalesced, but must never receive state older than the request.
#[tokio::test]
async fn coalesced_reads_never_return_stale_state() {
    let fixture = Fixture::start().await;
    let mut schedulers = Vec::new();
    for _ in 0..20 {
        schedulers.push(fixture.framework().await);
        for state in futures::future::join_all([(); 8].map(|()| fixture.get("/state"))).await {
            assert_eq!(state.json()["frameworks"].as_array().unwrap().len(), schedulers.len());
        }
    }
    fixture.node.shutdown().await;
}

/// Each framework appears either in the initial state or in an event, never in both.
#[tokio::test]
async fn concurrent_subscribers_see_each_framework_exactly_once() {
    const FRAMEWORKS: usize = 30;
    let fixture = Fixture::start().await;
    let subscribe = async {
        let mut streams = Vec::new();
        for _ in 0..FRAMEWORKS {
            let call = json!({"type": "SUBSCRIBE"}).to_string().into_bytes();
            streams.push(Events::new(fixture.open(Method::POST, "/api/v1", JSON, call).await));
        }
        streams
    };
    let come = async {
        let mut schedulers = Vec::new();
        for _ in 0..FRAMEWORKS {
            schedulers.push(fixture.framework().await);
        }
        schedulers
    };
    let (streams, schedulers) = tokio::join!(subscribe, come);
    for mut events in streams {
        let state = events.expect("SUBSCRIBED").await["subscribed"]["get_state"]["get_frameworks"].clone();
        let infos = state["frameworks"].as_array().cloned().unwrap_or_default().into_iter();
        let mut received: Vec<Value> =
            infos.map(|framework| framework["framework_info"]["id"].clone()).collect();
        while received.len() < schedulers.len() {
            let added = events.expect("FRAMEWORK_ADDED").await;
            received.push(added["framework_added"]["framework"]["framework_info"]["id"].clone());
        }
        for scheduler in &schedulers {
            assert_eq!(
                received.iter().filter(|id| **id == scheduler.framework_id).count(),
                1,
                "{received:?}"
            );
        }
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn stalled_subscriber_is_notified_disconnected_and_counted() {
    const EVENT_BYTES: usize = 1 << 20;
    /// More than a connection's buffers can hold.
    const EVENTS_MAX: usize = 200;
    let fixture = Fixture::with(libprocess::Clock::system(), Flags::default(), |components| {
        components.stream_bytes_max = 4 * EVENT_BYTES;
    })
    .await;
    fixture.recovered().await;
    let call = json!({"type": "SUBSCRIBE"}).to_string().into_bytes();
    let mut silent = Events::new(fixture.open(Method::POST, "/api/v1", JSON, call.clone()).await);
    silent.expect("SUBSCRIBED").await;
    assert_eq!(silent.next().await["type"], "HEARTBEAT");
    let mut eager = Events::new(fixture.open(Method::POST, "/api/v1", JSON, call).await);
    eager.expect("SUBSCRIBED").await;
    let mut agent = Peer::start(&fixture, "slave(1)").await;
    let mut events = 0;
    while fixture.metric("master/operator_event_stream_subscribers_cut_off").await != Some(1.0) {
        events += 1;
        assert!(events < EVENTS_MAX, "the stalled subscriber was never disconnected");
        let id = register_large(&mut agent, EVENT_BYTES).await;
        agent.send(UnregisterSlaveMessage { slave_id: id.as_str().into() });
        eager.expect("AGENT_ADDED").await;
        assert_eq!(eager.expect("AGENT_REMOVED").await["agent_removed"]["agent_id"]["value"], id);
    }
    let mut received = Vec::new();
    while let Some(event) = silent.try_next().await {
        received.push(event);
    }
    assert!(received.len() < 2 * events, "{} events of {events} agents", received.len());
    assert!(received.last().unwrap()["cut_off"].as_str().unwrap().contains("subscribe again"));
    let left = async {
        while fixture.metric("master/operator_event_stream_subscribers").await != Some(1.0) {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(TIMEOUT, left).await.unwrap();
    fixture.node.shutdown().await;
}
