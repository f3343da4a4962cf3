//! Tests of the scheduler API's calls and status codes.

use libprocess::http::Method;
use serde_json::{Value, json};

use crate::fixture::{Fixture, JSON};
use crate::peer::{Peer, running, task};

const PATH: &str = "/api/v1/scheduler";

fn subscribe(framework_info: Value) -> Value {
    json!({"type": "SUBSCRIBE", "subscribe": {"framework_info": framework_info}})
}

#[tokio::test]
async fn request_is_rejected_by_the_first_failing_check() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let info = json!({"user": "u", "name": "n"});
    let check = async |headers: &[(&str, &str)], body: &str, status: u16, part: &str| {
        let response = fixture.ask(Method::POST, PATH, headers, body.as_bytes().to_vec()).await;
        assert_eq!(response.status, status, "{body}: {}", response.text());
        assert!(response.text().contains(part), "{body}: {}", response.text());
    };
    let rejected = fixture.get(PATH).await;
    assert_eq!((rejected.status, rejected.headers["allow"].to_str().unwrap()), (405, "POST"));
    check(&[], "{}", 400, "Content-Type").await;
    check(&[("Content-Type", "text/plain")], "{}", 415, "application/json").await;
    check(JSON, "{", 400, "").await;
    check(&[("Content-Type", "application/x-protobuf")], "garbage", 400, "").await;
    check(JSON, r#"{"type":"SUBSCRIBE","subscribe":{}}"#, 400, "subscribe.framework_info").await;
    check(JSON, "{}", 400, "'type'").await;
    check(JSON, r#"{"type":"NO_SUCH_CALL"}"#, 400, r#"Unknown call type "NO_SUCH_CALL""#).await;
    check(JSON, r#"{"type":"TEARDOWN"}"#, 400, "'framework_id'").await;
    check(JSON, r#"{"type":"KILL","framework_id":{"value":"f"}}"#, 400, "'kill'").await;
    let mismatch = json!({"type": "SUBSCRIBE", "framework_id": {"value": "a"},
        "subscribe": {"framework_info": {"user": "u", "name": "n", "id": {"value": "b"}}}});
    check(JSON, &mismatch.to_string(), 400, "framework_id").await;
    let acknowledge = json!({"type": "ACKNOWLEDGE", "framework_id": {"value": "f"},
        "acknowledge": {"agent_id": {"value": "a"}, "task_id": {"value": "t"}, "uuid": "AAAA"}});
    check(JSON, &acknowledge.to_string(), 400, "UUID").await;
    let call = subscribe(info).to_string();
    check(&[JSON[0], ("Accept", "text/html")], &call, 406, "Accept").await;
    check(&[JSON[0], ("Mesos-Stream-Id", "x")], &call, 400, "Mesos-Stream-Id").await;
    check(JSON, r#"{"type":"TEARDOWN","framework_id":{"value":"f"}}"#, 400, "cannot be found").await;
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn call_requires_the_current_stream_id() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut first = fixture.framework().await;
    let revive = json!({"type": "REVIVE", "framework_id": first.framework_id});
    let body = revive.to_string().into_bytes();
    let missing = fixture.ask(Method::POST, PATH, JSON, body).await;
    assert_eq!(missing.status, 400, "{}", missing.text());
    assert!(missing.text().contains("Mesos-Stream-Id"));

    fixture.call(&first, json!({"type": "REVIVE"})).await;
    let mut again = fixture.subscribe(json!({"user": "u", "name": "n", "id": first.framework_id})).await;
    again.expect_subscribed().await;
    assert_eq!(again.framework_id, first.framework_id);
    assert_ne!(again.stream_id, first.stream_id);
    let error = first.events.expect("ERROR").await;
    assert_eq!(error["error"]["message"], "Framework failed over");
    assert!(first.events.try_next().await.is_none());
    let outdated = fixture.scheduler_call(&first, json!({"type": "REVIVE"})).await;
    assert_eq!(outdated.status, 400, "{}", outdated.text());
    fixture.call(&again, json!({"type": "SUPPRESS"})).await;
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn unknown_call_type_is_not_implemented() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let scheduler = fixture.framework().await;
    assert_eq!(fixture.scheduler_call(&scheduler, json!({"type": "UNKNOWN"})).await.status, 501);
    fixture.node.shutdown().await;
}

/// Some schedulers read the response, and others wait for events.
#[tokio::test]
async fn reconciled_operations_are_sent_in_the_response_and_as_events() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut scheduler = fixture.framework().await;
    let reconcile = json!({"type": "RECONCILE_OPERATIONS",
        "reconcile_operations": {"operations": [{"operation_id": {"value": "o"}}]}});
    let response = fixture.scheduler_call(&scheduler, reconcile).await;
    assert_eq!(response.status, 200, "{}", response.text());
    let status = json!({"operation_id": {"value": "o"}, "state": "OPERATION_UNKNOWN"});
    let expected =
        json!({"type": "RECONCILE_OPERATIONS", "reconcile_operations": {"operation_statuses": [status]}});
    assert_eq!(response.json(), expected);
    let event = scheduler.events.expect("UPDATE_OPERATION_STATUS").await;
    assert_eq!(event["update_operation_status"]["status"], status);
    // Acknowledging an unknown operation is not an error.
    let acknowledge = json!({"type": "ACKNOWLEDGE_OPERATION_STATUS",
        "acknowledge_operation_status": {"operation_id": {"value": "o"}, "uuid": "AAAAAAAAAAAAAAAAAAAAAA=="}});
    fixture.call(&scheduler, acknowledge).await;
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn calls_of_a_disconnected_framework_are_forbidden() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut scheduler =
        fixture.subscribe(json!({"user": "u", "name": "n", "failover_timeout": 3600.0})).await;
    scheduler.expect_subscribed().await;
    let (id, stream_id) = (scheduler.framework_id.clone(), scheduler.stream_id.clone());
    drop(scheduler.events);
    // Poll until the master notices that the connection closed.
    let revive = json!({"type": "REVIVE", "framework_id": id}).to_string().into_bytes();
    let headers = [JSON[0], ("Mesos-Stream-Id", stream_id.as_str())];
    loop {
        let response = fixture.ask(Method::POST, PATH, &headers, revive.clone()).await;
        if response.status == 403 {
            assert_eq!(response.text(), "Framework is not subscribed");
            break;
        }
        assert_eq!(response.status, 202);
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn rejected_subscription_is_a_stream_with_one_error() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut scheduler = fixture.subscribe(json!({"user": "u", "name": "n", "role": "a//b"})).await;
    let error = scheduler.events.next().await;
    assert_eq!(error["type"], "ERROR");
    assert!(scheduler.events.try_next().await.is_none());
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn task_reaches_the_agent_and_its_updates_reach_the_scheduler() {
    use mesos_api::internal::{RunTaskMessage, StatusUpdateAcknowledgementMessage};

    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (mut agent, agent_id) = Peer::agent(&fixture, "cpus:2;mem:1024;disk:1024;ports:[31000-31005]").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    assert_eq!(offer["agent_id"]["value"], agent_id);
    assert_eq!(offer["hostname"], "host1");
    assert!(offer.get("allocation_info").is_none(), "{offer}");

    fixture.launch(&scheduler, &offer, json!([task("t1", &offer, 1.0)])).await;
    let run: RunTaskMessage = agent.expect().await;
    assert_eq!(run.task.task_id.value, "t1");
    assert_eq!(Some(run.framework.id.unwrap().value.as_str()), scheduler.framework_id["value"].as_str());

    let framework = scheduler.framework_id["value"].as_str().unwrap();
    let message = running(&agent, &agent_id, framework, "t1");
    let uuid = message.update.uuid.clone().unwrap();
    agent.send(message);
    let update = scheduler.events.expect("UPDATE").await;
    assert_eq!(update["update"]["status"]["state"], "TASK_RUNNING");
    assert_eq!(update["update"]["status"]["source"], "SOURCE_EXECUTOR");
    assert_eq!(update["update"]["status"]["agent_id"]["value"], agent_id);

    let state = fixture.get("/state").await.json();
    assert_eq!(state["frameworks"][0]["tasks"][0]["state"], "TASK_RUNNING");
    assert_eq!(state["slaves"][0]["used_resources"]["cpus"], 1.0);

    fixture.call(
        &scheduler,
        json!({"type": "ACKNOWLEDGE", "acknowledge": {"agent_id": offer["agent_id"], "task_id": {"value": "t1"},
            "uuid": update["update"]["status"]["uuid"]}}),
    )
    .await;
    let acknowledged: StatusUpdateAcknowledgementMessage = agent.expect().await;
    assert_eq!(acknowledged.uuid, uuid);
    fixture.node.shutdown().await;
}
