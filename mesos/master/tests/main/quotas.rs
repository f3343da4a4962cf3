//! Tests of quotas and weights through the v1 API and the older endpoints.

use libprocess::http::Method;
use serde_json::{Value, json};

use crate::fixture::{Fixture, TestResponse};
use crate::peer::Peer;

fn guarantee(cpus: f64) -> Value {
    json!([{"name": "cpus", "type": "SCALAR", "scalar": {"value": cpus}}])
}

async fn send(fixture: &Fixture, method: Method, path: &str, body: &str) -> TestResponse {
    fixture.ask(method, path, &[], body.as_bytes().to_vec()).await
}

#[tokio::test]
async fn quota_can_be_set_read_and_removed() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let set = |role: &str, cpus: f64, force: bool| {
        json!({"type": "SET_QUOTA",
            "set_quota": {"quota_request": {"role": role, "guarantee": guarantee(cpus), "force": force}}})
    };
    let rejected = fixture.post("/api/v1", &set("q", 3.0, false)).await;
    assert_eq!(rejected.status, 409, "{}", rejected.text());
    assert_eq!(fixture.post("/api/v1", &set("q", 3.0, true)).await.status, 200);
    assert_eq!(fixture.post("/api/v1", &set("q", 1.0, false)).await.status, 400);
    let shown = fixture.operator(json!({"type": "GET_QUOTA"})).await["get_quota"]["status"].clone();
    assert_eq!(shown["infos"][0]["role"], "q");
    assert_eq!(shown["infos"][0]["guarantee"][0]["scalar"]["value"], 3.0);
    let old = fixture.get("/master/quota").await.json();
    assert_eq!(old["infos"][0]["guarantee"][0]["scalar"]["value"], 3.0, "{old}");
    let roles = fixture.get("/roles").await.json();
    assert_eq!(roles["roles"][0]["quota"]["role"], "q", "{roles}");
    assert_eq!(roles["roles"][0]["quota"]["guarantee"]["cpus"], 3.0, "{roles}");
    let remove = json!({"type": "REMOVE_QUOTA", "remove_quota": {"role": "q"}});
    assert_eq!(fixture.post("/api/v1", &remove).await.status, 200);
    assert_eq!(fixture.post("/api/v1", &remove).await.status, 400);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn quota_endpoint_accepts_the_v0_format() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let request = json!({"role": "q", "guarantee": guarantee(1.0)}).to_string();
    assert_eq!(send(&fixture, Method::POST, "/quota", &request).await.status, 200);
    for (method, path, body, status) in [
        (Method::POST, "/quota", "garbage", 400),
        (Method::POST, "/quota", "[]", 400),
        (Method::POST, "/quota", request.as_str(), 400),
        (Method::PUT, "/quota", "", 405),
        (Method::DELETE, "/quota", "", 400),
        (Method::DELETE, "/quota/other", "", 400),
        (Method::DELETE, "/quota/%71", "", 200),
        (Method::DELETE, "/master/quota/q", "", 400),
        (Method::HEAD, "/quota", "", 200),
        (Method::HEAD, "/weights", "", 200),
    ] {
        let response = send(&fixture, method.clone(), path, body).await;
        assert_eq!(response.status, status, "{method} {path} {body}: {}", response.text());
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn weights_can_be_set_and_read() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let put = async |body: &str, status: u16| {
        let response = send(&fixture, Method::PUT, "/weights", body).await;
        assert_eq!(response.status, status, "{body}: {}", response.text());
    };
    put(r#"[{"role": "a", "weight": 2.0}]"#, 200).await;
    put(r#"[{"role": "a", "weight": 0}]"#, 400).await;
    put(r#"[{"role": "a", "weight": -1}]"#, 400).await;
    put(r#"{"role": "a", "weight": 1}"#, 400).await;
    put("[]", 200).await;
    assert_eq!(fixture.get("/weights").await.json(), json!([{"role": "a", "weight": 2.0}]));
    let update = json!({"type": "UPDATE_WEIGHTS",
        "update_weights": {"weight_infos": [{"role": "b", "weight": 0.5}]}});
    assert_eq!(fixture.post("/api/v1", &update).await.status, 200);
    let shown = fixture.operator(json!({"type": "GET_WEIGHTS"})).await["get_weights"]["weight_infos"].clone();
    assert_eq!(shown, json!([{"role": "a", "weight": 2.0}, {"role": "b", "weight": 0.5}]));
    assert_eq!(fixture.get("/weights/b").await.json(), json!([{"role": "b", "weight": 0.5}]));
    let roles = fixture.get("/roles").await.json();
    assert_eq!(roles["roles"][0]["weight"], 2.0, "{roles}");
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn role_is_explained() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let mut scheduler = fixture.framework().await;
    scheduler.offer().await;
    let explain = |role: &str| json!({"type": "EXPLAIN_ROLE", "explain_role": {"role": role}});
    let response = fixture.post("/master/api/ext/v1", &explain("*")).await;
    assert_eq!(response.status, 200, "{}", response.text());
    let explained = response.json()["explain_role"].clone();
    assert_eq!(explained["role"], "*");
    assert_eq!(explained["agents"], 1);
    assert_eq!(explained["frameworks"][0]["state"], "ACTIVE");
    assert_eq!(explained["dominant_share"], 1.0);
    let reasons = &explained["frameworks"][0]["reasons"];
    assert!(
        reasons.as_array().is_some_and(|reasons| !reasons.is_empty()),
        "expected a reason, because all resources are offered: {explained}"
    );

    let request = json!({"role": "q", "guarantee": guarantee(1.5)}).to_string();
    assert_eq!(send(&fixture, Method::POST, "/quota", &request).await.status, 200);
    let explained = fixture.post("/api/ext/v1", &explain("q")).await.json()["explain_role"].clone();
    assert_eq!(explained["quota"]["guarantee"], json!([{"name": "cpus", "value": 1.5}]));
    assert_eq!(explained["headroom_required_for_role"], json!([{"name": "cpus", "value": 1.5}]));
    for (call, status) in [
        (json!({}), 400),
        (json!({"type": "EXPLAIN_ROLE"}), 400),
        (json!({"type": "UNKNOWN"}), 501),
        (explain("a/"), 400),
    ] {
        let response = fixture.post("/api/ext/v1", &call).await;
        assert_eq!(response.status, status, "{call}: {}", response.text());
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn quotas_with_limits_can_be_set_and_read() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let update = |configs: Value| json!({"type": "UPDATE_QUOTA", "update_quota": {"quota_configs": configs}});
    let both = json!([
        {"role": "a", "guarantees": [{"name": "cpus", "value": 1.0}], "limits": [{"name": "cpus", "value": 2.0}]},
        {"role": "a/b", "limits": [{"name": "mem", "value": 0.0}]},
    ]);
    let response = fixture.post("/api/ext/v1", &update(both)).await;
    assert_eq!(response.status, 200, "{}", response.text());
    for (configs, status, part) in [
        (json!([]), 400, "'update_quota.quota_configs' must not be empty"),
        (json!([{"role": "a/b", "guarantees": [{"name": "cpus", "value": 1.0}]}]), 400, "[0].guarantees'"),
        (json!([{"role": "c", "guarantees": [{"name": "cpus", "value": 1.5}]}]), 409, "cpus:2.5"),
    ] {
        let response = fixture.post("/api/ext/v1", &update(configs)).await;
        assert_eq!(response.status, status, "{}", response.text());
        assert!(response.text().contains(part), "{part}: {}", response.text());
    }
    let shown = fixture.post("/api/ext/v1", &json!({"type": "GET_QUOTA"})).await.json();
    let configs = &shown["get_quota"]["quota_configs"];
    assert_eq!(configs[0]["limits"][0]["value"], 2.0, "{shown}");
    assert_eq!(configs[1]["limits"][0]["value"], 0.0, "{shown}");
    let roles = fixture.get("/roles").await.json();
    assert_eq!(roles["roles"][0]["quota"]["limits"], json!({"cpus": 2.0}), "{roles}");
    let of_one = fixture.get("/quota/a/b").await.json();
    assert_eq!(of_one["infos"].as_array().map(Vec::len), Some(1), "{of_one}");
    assert_eq!(of_one["infos"][0]["role"], "a/b");
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn role_explanation_is_available_over_get() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let mut scheduler = fixture.framework().await;
    scheduler.offer().await;
    let explained = fixture.get("/roles/explain?role=*").await.json();
    assert_eq!(explained["role"], "*");
    let framework = &explained["frameworks"][0];
    assert_eq!((&framework["offerable_agents"], &framework["never_offered"]), (&json!(0), &json!(false)));
    assert!(framework["name"].is_string(), "{explained}");
    assert_eq!(explained["above"][0]["dominant_share"], 1.0, "{explained}");
    for (method, path, status) in [
        (Method::GET, "/roles/explain", 400),
        (Method::GET, "/roles/explain?role=a//b", 400),
        (Method::POST, "/roles/explain?role=a", 405),
        (Method::HEAD, "/master/roles/explain?role=a", 200),
    ] {
        assert_eq!(send(&fixture, method.clone(), path, "").await.status, status, "{method} {path}");
    }
    fixture.node.shutdown().await;
}
