//! Tests of the pre-v1 endpoints that modify state.

use libprocess::http::Method;
use serde_json::{Value, json};

use crate::fixture::Fixture;
use crate::peer::Peer;

/// Posts a body without a `Content-Type`, as old clients do.
async fn post(fixture: &Fixture, path: &str, body: &str) -> (u16, String) {
    let response = fixture.ask(Method::POST, path, &[], body.as_bytes().to_vec()).await;
    (response.status, response.text().to_owned())
}

fn disk(with: &Value) -> Value {
    let mut disk =
        json!({"name": "disk", "type": "SCALAR", "scalar": {"value": 64}, "role": "web", "reservation": {}});
    for (key, value) in with.as_object().into_iter().flatten() {
        disk[key] = value.clone();
    }
    disk
}

#[tokio::test]
async fn forms_manage_reservations_and_volumes() {
    let fixture = Fixture::start().await;
    let (_agent, id) = Peer::agent(&fixture, "cpus:2;mem:1024;disk:1024").await;
    let volume =
        disk(&json!({"disk": {"persistence": {"id": "v"}, "volume": {"mode": "RW", "container_path": "v"}}}));
    let form = |field: &str, resource: &Value| format!("slaveId={id}&{field}=[{resource}]");
    let reserved =
        async || fixture.get("/slaves").await.json()["slaves"][0]["reserved_resources_full"].clone();
    for (path, body) in
        [("/reserve", form("resources", &disk(&json!({})))), ("/create-volumes", form("volumes", &volume))]
    {
        assert_eq!(post(&fixture, path, &body).await, (202, String::new()), "{path}");
    }
    assert_eq!(reserved().await["web"][0]["disk"]["persistence"]["id"], "v");
    // The disk cannot be unreserved while it holds a volume.
    assert_eq!(post(&fixture, "/unreserve", &form("resources", &disk(&json!({})))).await.0, 409);
    for (path, body) in [
        ("/destroy-volumes", form("volumes", &volume)),
        ("/master/unreserve", form("resources", &disk(&json!({})))),
    ] {
        assert_eq!(post(&fixture, path, &body).await, (202, String::new()), "{path}");
    }
    assert_eq!(reserved().await, json!({}));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn invalid_forms_are_rejected_with_the_field_name() {
    let fixture = Fixture::start().await;
    let (_agent, id) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let of = |rest: &str| format!("slaveId={id}{rest}");
    for (path, body, part) in [
        ("/reserve", String::new(), "slaveId"),
        ("/reserve", of(""), "resources"),
        ("/reserve", of("&resources=x"), "resources"),
        ("/reserve", of("&resources={}"), "resources"),
        ("/unreserve", of("&resources=[{}]"), "name"),
        ("/create-volumes", of("&resources=[]"), "volumes"),
        ("/destroy-volumes", of("&volumes=[1]"), "volumes"),
        ("/teardown", "frameworkid=x".to_owned(), "frameworkId"),
        ("/machine/down", String::new(), ""),
        ("/machine/up", "{".to_owned(), ""),
        ("/machine/down", r#"[{"ip":"x"}]"#.to_owned(), "IP"),
        ("/maintenance/schedule", "[]".to_owned(), ""),
        ("/maintenance/schedule", r#"{"windows":[{"machine_ids":[]}]}"#.to_owned(), "unavailability"),
        ("/quota", "{}".to_owned(), "role"),
    ] {
        let (status, text) = post(&fixture, path, &body).await;
        assert_eq!(status, 400, "{path} {body}: {text}");
        assert!(!text.is_empty() && text.contains(part), "{path} {body}: {text}");
    }
    for path in ["/reserve", "/unreserve", "/create-volumes", "/destroy-volumes", "/teardown", "/machine/up"]
    {
        assert_eq!(fixture.get(path).await.status, 405, "{path}");
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn teardown_call_removes_the_framework() {
    let fixture = Fixture::start().await;
    let scheduler = fixture.framework().await;
    let call = |id: &Value| json!({"type": "TEARDOWN", "teardown": {"framework_id": id}});
    assert_eq!(fixture.post("/api/v1", &call(&json!({"value": "nobody"}))).await.status, 400);
    fixture.operator_ok(call(&scheduler.framework_id)).await;
    let returned = fixture.operator(json!({"type": "GET_FRAMEWORKS"})).await["get_frameworks"].clone();
    assert_eq!(returned["completed_frameworks"][0]["framework_info"]["id"], scheduler.framework_id);
    fixture.node.shutdown().await;
}
