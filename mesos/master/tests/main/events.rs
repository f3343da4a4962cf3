//! Tests of the event streams of schedulers and operators.

use std::time::Duration;

use libprocess::Clock;
use libprocess::http::Method;
use mesos_api::internal::{
    ExecutorToFrameworkMessage, ExitedExecutorMessage, RegisterSlaveMessage, ReregisterSlaveMessage,
    UnregisterSlaveMessage,
};
use mesos_api::v1::{FrameworkInfo, Task, TaskState};
use mesos_master::Flags;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::fixture::{Events, Fixture, JSON, TIMEOUT};
use crate::peer::{Peer, register, running, task};

const INTERVAL: Duration = Duration::from_secs(15);

async fn operator_events(fixture: &Fixture) -> Events {
    let call = json!({"type": "SUBSCRIBE"}).to_string().into_bytes();
    let response = fixture.open(Method::POST, "/api/v1", JSON, call).await;
    assert_eq!(response.status, 200);
    assert!(response.header("mesos-stream-id").is_none());
    Events::new(response)
}

#[tokio::test]
async fn heartbeats_are_sent_immediately_and_then_every_fifteen_seconds() {
    let fixture = Fixture::paused(Flags::default()).await;
    let mut scheduler = fixture.subscribe(json!({"user": "u", "name": "n"})).await;
    let subscribed = scheduler.events.next().await;
    assert_eq!(subscribed["subscribed"]["heartbeat_interval_seconds"], 15.0);
    assert_eq!(subscribed["subscribed"]["master_info"]["id"], fixture.master.info().id);
    let mut operator = operator_events(&fixture).await;
    let first = operator.next().await;
    assert_eq!(first["type"], "SUBSCRIBED");
    assert_eq!(first["subscribed"]["heartbeat_interval_seconds"], 15.0);
    for _ in 0..3 {
        assert_eq!(scheduler.events.next().await, json!({"type": "HEARTBEAT"}));
        assert_eq!(operator.next().await, json!({"type": "HEARTBEAT"}));
        fixture.node.clock().settle().await;
        fixture.node.clock().advance(INTERVAL).await;
    }
    fixture.node.shutdown().await;
}

/// Some clients treat each HTTP chunk as one record.
#[tokio::test]
async fn each_record_is_one_http_chunk() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut stream = TcpStream::connect(fixture.node.address()).await.unwrap();
    let call =
        json!({"type": "SUBSCRIBE", "subscribe": {"framework_info": {"user": "u", "name": "n"}}}).to_string();
    let request = format!(
        "POST /api/v1/scheduler HTTP/1.1\r\nHost: m\r\nAccept-Encoding: gzip\r\nContent-Type: application/json\r\n\
         Content-Length: {}\r\n\r\n{call}",
        call.len()
    );
    stream.write_all(request.as_bytes()).await.unwrap();
    let mut text = String::new();
    while !text.ends_with("{\"type\":\"HEARTBEAT\"}\r\n") {
        let mut buffer = [0; 4096];
        let read = tokio::time::timeout(TIMEOUT, stream.read(&mut buffer)).await.unwrap().unwrap();
        assert_ne!(read, 0, "{text}");
        text.push_str(std::str::from_utf8(&buffer[..read]).unwrap());
    }
    let (head, body) = text.split_once("\r\n\r\n").unwrap();
    let head = head.to_ascii_lowercase();
    assert!(head.contains("transfer-encoding: chunked") && !head.contains("content-length"), "{head}");
    assert!(head.contains("content-type: application/json"), "{head}");
    let id = head.lines().find_map(|line| line.strip_prefix("mesos-stream-id: ")).unwrap();
    assert_eq!(id.len(), 36);
    let mut rest = body;
    for _ in 0..2 {
        let (size, after) = rest.split_once("\r\n").unwrap();
        let size = usize::from_str_radix(size, 16).unwrap();
        let (chunk, after) = after.split_at(size);
        let (length, record) = chunk.split_once('\n').unwrap();
        assert_eq!(length.parse::<usize>().unwrap(), record.len(), "{chunk}");
        serde_json::from_str::<Value>(record).unwrap();
        rest = after.strip_prefix("\r\n").unwrap();
    }
    assert_eq!(rest, "");
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn stalled_scheduler_is_disconnected() {
    let fixture = Fixture::with(Clock::system(), Flags::default(), |components| {
        components.stream_bytes_max = 1 << 20;
    })
    .await;
    fixture.recovered().await;
    let (agent, agent_id) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let mut scheduler =
        fixture.subscribe(json!({"user": "u", "name": "n", "failover_timeout": 3600.0})).await;
    scheduler.expect_subscribed().await;
    let framework = scheduler.framework_id["value"].as_str().unwrap();
    for _ in 0..40 {
        agent.send(ExecutorToFrameworkMessage {
            slave_id: agent_id.as_str().into(),
            framework_id: framework.into(),
            executor_id: "e".into(),
            data: vec![0; 1 << 19],
        });
    }
    // The scheduler keeps the connection open without reading.
    loop {
        let frameworks = fixture.get("/frameworks").await.json();
        if frameworks["frameworks"][0]["connected"] == json!(false) {
            break;
        }
        tokio::task::yield_now().await;
    }
    let mut read = 0;
    let error = loop {
        match scheduler.events.chunk().await {
            Some(Ok(chunk)) => read += chunk.len(),
            Some(Err(error)) => break error,
            None => panic!("the stream closed without an error after {read} bytes"),
        }
    };
    assert!(!error.is_empty() && read < 40 << 19);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn operator_receives_the_tasks_that_an_unknown_agent_reports() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut events = operator_events(&fixture).await;
    events.expect("SUBSCRIBED").await;

    let RegisterSlaveMessage { mut slave, version, agent_capabilities, .. } = register("cpus:2;mem:512");
    slave.id = Some("a".into());
    let task = Task {
        task_id: "t".into(),
        framework_id: "f".into(),
        agent_id: "a".into(),
        state: TaskState::TaskRunning.into(),
        ..Task::default()
    };
    let agent = Peer::start(&fixture, "slave(1)").await;
    agent.send(ReregisterSlaveMessage {
        slave,
        version,
        agent_capabilities,
        frameworks: vec![FrameworkInfo { id: Some("f".into()), ..FrameworkInfo::default() }],
        tasks: vec![task],
        ..Default::default()
    });
    assert_eq!(events.expect("TASK_ADDED").await["task_added"]["task"]["task_id"]["value"], "t");
    let metrics = fixture.get("/metrics/snapshot").await.json();
    assert_eq!(metrics["master/frameworks//f/tasks/active/task_running"], 1.0);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn operator_receives_the_full_state_and_then_every_change() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (mut agent, agent_id) = Peer::agent(&fixture, "cpus:2;mem:1024;disk:1024").await;
    let mut events = operator_events(&fixture).await;
    let state = events.next().await["subscribed"]["get_state"].clone();
    assert_eq!(state["get_agents"]["agents"][0]["agent_info"]["id"]["value"], agent_id);
    assert_eq!(events.next().await, json!({"type": "HEARTBEAT"}));

    let mut scheduler = fixture.framework().await;
    let added = events.expect("FRAMEWORK_ADDED").await;
    assert_eq!(added["framework_added"]["framework"]["framework_info"]["id"], scheduler.framework_id);

    let offer = scheduler.offer().await;
    fixture.launch(&scheduler, &offer, json!([task("t1", &offer, 1.0)])).await;
    let added = events.expect("TASK_ADDED").await;
    assert_eq!(added["task_added"]["task"]["task_id"]["value"], "t1");
    assert_eq!(added["task_added"]["task"]["state"], "TASK_STAGING");

    let framework = scheduler.framework_id["value"].as_str().unwrap().to_owned();
    agent.send(running(&agent, &agent_id, &framework, "t1"));
    let updated = events.expect("TASK_UPDATED").await;
    assert_eq!(updated["task_updated"]["state"], "TASK_RUNNING");
    assert_eq!(updated["task_updated"]["framework_id"], scheduler.framework_id);

    fixture
        .operator_ok(json!({"type": "TEARDOWN", "teardown": {"framework_id": scheduler.framework_id}}))
        .await;
    events.expect("TASK_UPDATED").await;
    let removed = events.expect("FRAMEWORK_REMOVED").await;
    assert_eq!(removed["framework_removed"]["framework_info"]["id"], scheduler.framework_id);
    let _: mesos_api::internal::RunTaskMessage = agent.expect().await;
    let shutdown: mesos_api::internal::ShutdownFrameworkMessage = agent.expect().await;
    assert_eq!(shutdown.framework_id.value, framework);
    let frameworks = fixture.operator(json!({"type": "GET_FRAMEWORKS"})).await;
    assert_eq!(
        frameworks["get_frameworks"]["completed_frameworks"][0]["framework_info"]["id"],
        scheduler.framework_id
    );
    while let Some(event) = scheduler.events.try_next().await {
        assert_ne!(event["type"], "ERROR", "{event}");
    }

    agent.send(UnregisterSlaveMessage { slave_id: agent_id.as_str().into() });
    let removed = events.expect("AGENT_REMOVED").await;
    assert_eq!(removed["agent_removed"]["agent_id"]["value"], agent_id);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn protobuf_stream_has_the_same_events() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let call = json!({"type": "SUBSCRIBE"}).to_string().into_bytes();
    let headers = [JSON[0], ("Accept", "application/x-protobuf")];
    let mut response = fixture.open(Method::POST, "/api/v1", &headers, call).await;
    assert_eq!(response.header("content-type"), Some("application/x-protobuf"));
    let mut decoder = mesos_api::recordio::Decoder::default();
    let mut records = Vec::new();
    while records.len() < 2 {
        let chunk = tokio::time::timeout(TIMEOUT, response.chunk()).await.unwrap().unwrap().unwrap();
        records.extend(decoder.push(&chunk).unwrap());
    }
    use mesos_api::v1::master::{Event, event::Type};
    let types: Vec<Type> =
        records.iter().map(|record| mesos_api::protobuf::decode::<Event>(record).unwrap().r#type()).collect();
    assert_eq!(types, [Type::Subscribed, Type::Heartbeat]);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn executor_exit_is_reported_as_a_failure_with_its_status() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (mut agent, agent_id) = Peer::agent(&fixture, "cpus:2;mem:1024;disk:1024").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    let mut with_executor = task("t1", &offer, 1.0);
    with_executor.as_object_mut().unwrap().remove("command");
    with_executor["executor"] = json!({"executor_id": {"value": "e"}, "command": {"value": "x"}});
    fixture.launch(&scheduler, &offer, json!([with_executor])).await;
    let _: mesos_api::internal::RunTaskMessage = agent.expect().await;
    agent.send(ExitedExecutorMessage {
        slave_id: agent_id.as_str().into(),
        framework_id: scheduler.framework_id["value"].as_str().unwrap().into(),
        executor_id: "e".into(),
        status: 7 << 8,
    });
    let failure = scheduler.events.expect("FAILURE").await;
    assert_eq!(failure["failure"]["executor_id"]["value"], "e");
    assert_eq!(failure["failure"]["status"], 7 << 8);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn offer_is_rescinded_after_the_offer_timeout() {
    let fixture =
        Fixture::paused(Flags { offer_timeout: Some(Duration::from_secs(2)), ..Flags::default() }).await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    fixture.node.clock().settle().await;
    fixture.node.clock().advance(Duration::from_secs(2)).await;
    let rescinded = scheduler.events.expect("RESCIND").await;
    assert_eq!(rescinded["rescind"]["offer_id"], offer["id"]);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn framework_can_resubscribe_only_within_its_failover_timeout() {
    let fixture = Fixture::paused(Flags::default()).await;
    let info = json!({"user": "u", "name": "n", "failover_timeout": 60.0});
    let mut scheduler = fixture.subscribe(info.clone()).await;
    scheduler.expect_subscribed().await;
    let id = scheduler.framework_id.clone();
    drop(scheduler.events);
    let framework = async || fixture.get("/frameworks").await.json()["frameworks"][0].clone();
    while framework().await["connected"] == json!(true) {
        tokio::task::yield_now().await;
    }
    fixture.node.clock().advance(Duration::from_secs(59)).await;
    assert_eq!(framework().await["id"], id["value"]);
    let mut again = info;
    again["id"] = id.clone();
    let mut scheduler = fixture.subscribe(again).await;
    scheduler.expect_subscribed().await;
    fixture.node.clock().advance(Duration::from_secs(3600)).await;
    assert_eq!(framework().await["connected"], true);
    drop(scheduler.events);
    while framework().await["connected"] == json!(true) {
        tokio::task::yield_now().await;
    }
    fixture.node.clock().advance(Duration::from_secs(60)).await;
    fixture.node.clock().settle().await;
    assert_eq!(fixture.get("/frameworks").await.json()["completed_frameworks"][0]["id"], id["value"]);
    // The ID cannot be reused.
    let mut late = fixture.subscribe(json!({"user": "u", "name": "n", "id": id})).await;
    let error = late.events.next().await;
    assert_eq!(error["error"]["message"], "Framework has been removed");
    fixture.node.shutdown().await;
}
