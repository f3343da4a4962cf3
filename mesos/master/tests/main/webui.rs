//! Tests of the web UI and the master endpoints that support it.

use libprocess::http::Method;
use mesos_api::v1::TaskState;
use serde_json::{Value, json};

use crate::fixture::Fixture;
use crate::peer::{Peer, task, update};

const PATH: &str = "/api/ext/v1";

#[tokio::test]
async fn web_ui_assets_are_served_with_a_content_security_policy() {
    let fixture = Fixture::start().await;
    for path in ["/", "/master", "/master/"] {
        let page = fixture.get(path).await;
        assert!(page.status == 200 && page.text().starts_with("<!doctype html>"), "{path}: {}", page.text());
        assert!(page.headers["content-security-policy"].to_str().unwrap().starts_with("default-src 'none'"));
    }
    let style = fixture.get("/static/style.css").await;
    assert_eq!(
        (style.status, style.headers["content-type"].to_str().unwrap()),
        (200, "text/css; charset=utf-8")
    );
    assert_eq!(fixture.get("/master/static/pages/tasks.js").await.status, 200);
    let tag = style.headers["etag"].to_str().unwrap().to_owned();
    let again = fixture.ask(Method::GET, "/static/style.css", &[("If-None-Match", &tag)], Vec::new()).await;
    assert_eq!((again.status, again.body.len()), (304, 0));
    for path in ["/static/none.js", "/static/../Cargo.toml", "/static/"] {
        assert_eq!(fixture.get(path).await.status, 404, "{path}");
    }
    assert_eq!(fixture.post("/", &json!({})).await.status, 405);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn task_list_supports_filters_and_pagination() {
    let fixture = Fixture::start().await;
    let (agent, agent_id) = Peer::agent(&fixture, "cpus:8;mem:4096").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    let tasks: Vec<Value> = ["web.1", "web.2", "db"].map(|id| task(id, &offer, 0.5)).to_vec();
    fixture.launch(&scheduler, &offer, json!(tasks)).await;
    let framework = scheduler.framework_id["value"].as_str().unwrap().to_owned();
    for (time, id, state) in [(1.0, "db", TaskState::TaskRunning), (2.0, "web.1", TaskState::TaskFailed)] {
        let mut message = update(&agent, &agent_id, &framework, id, state);
        message.update.status.timestamp = Some(time);
        message.update.timestamp = time;
        agent.send(message);
        scheduler.events.expect("UPDATE").await;
    }
    let list = async |wanted: Value| {
        let response = fixture.post(PATH, &json!({"type": "LIST_TASKS", "list_tasks": wanted})).await.json();
        assert_eq!(response["type"], "LIST_TASKS");
        let returned = response["list_tasks"].clone();
        let ids =
            returned["tasks"].as_array().into_iter().flatten().map(|task| task["task_id"]["value"].clone());
        (returned["total"].as_u64().unwrap(), ids.collect::<Vec<Value>>(), returned)
    };
    let (total, ids, returned) = list(json!({})).await;
    // A task without a status sorts as the newest.
    assert_eq!((total, ids), (3, vec![json!("web.2"), json!("web.1"), json!("db")]));
    assert_eq!(returned["frameworks"], json!([{"id": framework, "name": "test"}]));
    assert_eq!(returned["agents"], json!([{"id": agent_id, "name": "host1"}]));
    assert_eq!(list(json!({"oldest_first": true, "offset": 1, "limit": 1})).await.1, [json!("web.1")]);
    assert_eq!(list(json!({"search": "WEB"})).await.0, 2);
    assert_eq!(list(json!({"agent_id": {"value": "nobody"}})).await.0, 0);
    assert_eq!(list(json!({"framework_id": {"value": "nobody"}})).await.0, 0);
    assert_eq!(list(json!({"task_id": {"value": "db"}})).await.1, [json!("db")]);
    let (total, ids, returned) = list(json!({"states": ["TASK_FAILED"]})).await;
    assert_eq!((total, ids), (1, vec![json!("web.1")]));
    // The counts still include tasks in other states.
    assert_eq!(returned["counts"].as_array().unwrap().len(), 3);
    let call = json!({"type": "LIST_TASKS", "list_tasks": {"limit": -1}});
    assert_eq!(fixture.post(PATH, &call).await.status, 400);
    assert_eq!(fixture.post(PATH, &json!({"type": "LIST_TASKS"})).await.json()["list_tasks"]["total"], 3);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn offers_are_listed_with_the_names_of_their_frameworks() {
    let fixture = Fixture::start().await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:8;mem:4096").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    let list = async |wanted: Value| {
        fixture.post(PATH, &json!({"type": "LIST_OFFERS", "list_offers": wanted})).await.json()["list_offers"]
            .clone()
    };
    let returned = list(json!({})).await;
    assert_eq!((&returned["total"], &returned["offers"][0]["id"]), (&json!(1), &offer["id"]));
    assert_eq!(returned["frameworks"], json!([{"id": scheduler.framework_id["value"], "name": "test"}]));
    assert_eq!(list(json!({"limit": 0})).await, json!({"total": 1}));
    assert_eq!(list(json!({"agent_id": {"value": "nobody"}})).await, json!({"total": 0}));
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn agent_endpoints_are_proxied_through_the_master() {
    let fixture = Fixture::start().await;
    let (agent, id) = Peer::agent(&fixture, "cpus:8;mem:4096").await;
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("page.html"), "<p>hello").unwrap();
    let files = mesos_daemon::files::Files::start(
        &agent.node,
        std::sync::Arc::new(mesos_auth::LocalAuthorizer::default()),
    );
    files.unwrap().attach("/sandbox", directory.path(), None);
    let read =
        fixture.get(&format!("/agents/{id}/files/read?path=/sandbox/page.html&offset=0&jsonp=f")).await;
    assert_eq!(read.json(), json!({"offset": 0, "data": "<p>hello"}));
    // An HTML file from a sandbox must not be treated as one of the master's pages.
    let page = fixture.get(&format!("/agents/{id}/files/download?path=/sandbox/page.html")).await;
    assert_eq!((page.status, page.text()), (200, "<p>hello"));
    assert!(page.headers["content-security-policy"].to_str().unwrap().starts_with("sandbox"));
    assert_eq!(page.headers["content-type"], "application/octet-stream");
    assert!(page.headers["content-disposition"].to_str().unwrap().starts_with("attachment"));
    let missing = fixture.get(&format!("/agents/{id}/files/read?path=/none")).await;
    assert_eq!(missing.status, 404);
    let unknown = fixture.get("/agents/nobody/state").await;
    assert_eq!((unknown.status, unknown.text()), (404, "No agent 'nobody' is registered with this master"));
    for path in ["api/v1", "logging/toggle", "files/../logging/toggle", ""] {
        assert_eq!(fixture.get(&format!("/agents/{id}/{path}")).await.status, 404, "{path}");
    }
    assert_eq!(fixture.get("/agents").await.status, 400);
    agent.node.shutdown().await;
    let gone = fixture.get(&format!("/agents/{id}/files/browse?path=/sandbox")).await;
    assert!(matches!(gone.status, 502 | 404) && gone.text().len() > 10, "{}: {}", gone.status, gone.text());
    fixture.node.shutdown().await;
}
