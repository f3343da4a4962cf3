//! Tests of authentication, authorization and rate limiting.

use std::time::Duration;

use libprocess::http::Method;
use mesos_api::internal::{
    FrameworkErrorMessage, FrameworkRegisteredMessage, RegisterFrameworkMessage, ReviveOffersMessage,
    ShutdownMessage, SlaveRegisteredMessage,
};
use mesos_api::v1::FrameworkInfo;
use mesos_auth::{Credential, cram_md5};
use mesos_master::{Flags, Master, StartError};
use serde_json::json;

use crate::fixture::{Fixture, JSON, TestResponse};
use crate::peer::{Peer, register};

const ANN: (&str, &str) = ("Authorization", "Basic YW5uOmh1bnRlcjI=");
const BOB: (&str, &str) = ("Authorization", "Basic Ym9iOng=");

/// Starts a master with credentials for `ann` and `bob`.
async fn with_credentials(change: impl FnOnce(&mut Flags)) -> Fixture {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "ann hunter2\nbob x\n").unwrap();
    let mut flags = Flags { credentials: Some(file.path().to_owned()), ..Flags::default() };
    change(&mut flags);
    Fixture::paused(flags).await
}

async fn get(fixture: &Fixture, path: &str, credentials: Option<(&str, &str)>) -> TestResponse {
    fixture.ask(Method::GET, path, credentials.as_slice(), Vec::new()).await
}

#[tokio::test]
async fn protected_realms_require_authentication() {
    let fixture = with_credentials(|flags| {
        flags.access.authenticate_http_readonly = true;
        flags.authenticate_http_frameworks = true;
    })
    .await;
    for path in ["/state", "/flags", "/metrics/snapshot", "/__processes__", "/files/debug", "/agents/a/state"]
    {
        let rejected = get(&fixture, path, None).await;
        assert_eq!(rejected.status, 401, "{path}");
        assert_eq!(rejected.headers["www-authenticate"], "Basic realm=\"mesos-master-readonly\"", "{path}");
        assert_ne!(get(&fixture, path, Some(ANN)).await.status, 401, "{path}");
    }
    assert_eq!(get(&fixture, "/state", Some(("Authorization", "Basic YW5uOng="))).await.status, 401);
    for path in ["/health", "/version", "/", "/help", "/weights", "/logging/toggle"] {
        assert_eq!(get(&fixture, path, None).await.status, 200, "{path}");
    }
    let call = json!({"type": "SUBSCRIBE", "subscribe": {"framework_info": {"user": "u", "name": "f"}}});
    let rejected = fixture.post("/api/v1/scheduler", &call).await;
    assert_eq!(rejected.headers["www-authenticate"], "Basic realm=\"mesos-master-scheduler\"");
    let headers = [JSON[0], ANN];
    let response =
        fixture.open(Method::POST, "/api/v1/scheduler", &headers, call.to_string().into_bytes()).await;
    let mut events = crate::fixture::Events::new(response);
    events.expect("SUBSCRIBED").await;
    let state = get(&fixture, "/state", Some(BOB)).await.json();
    assert_eq!(state["frameworks"][0]["principal"], "ann");
}

#[tokio::test]
async fn acls_restrict_visibility_and_actions() {
    let only = |name: &str| json!({"values": [name]});
    let (any, none) = (json!({"type": "ANY"}), json!({"type": "NONE"}));
    let acls = json!({
        "view_frameworks": [{"principals": only("bob"), "users": none}],
        "register_frameworks": [
            {"principals": any, "roles": only("dev")},
            {"principals": any, "roles": none},
        ],
        "get_quotas": [{"principals": only("bob"), "roles": any}],
        "update_quotas": [{"principals": none, "roles": any}],
        "get_endpoints": [{"principals": only("bob"), "paths": none}],
    });
    let fixture = with_credentials(|flags| {
        flags.access.authenticate_http_readonly = true;
        flags.access.acls = Some(acls.into());
    })
    .await;
    let mut scheduler = fixture.subscribe(json!({"user": "u", "name": "in", "role": "dev"})).await;
    scheduler.events.expect("SUBSCRIBED").await;
    let mut rejected = fixture.subscribe(json!({"user": "u", "name": "out", "role": "ops"})).await;
    let error = rejected.events.expect("ERROR").await;
    assert_eq!(error["error"]["message"], "Not authorized to use roles '{ ops }'");

    let frameworks = async |credentials| {
        get(&fixture, "/state", Some(credentials)).await.json()["frameworks"].as_array().unwrap().len()
    };
    assert_eq!((frameworks(ANN).await, frameworks(BOB).await), (1, 0));
    assert_eq!(get(&fixture, "/metrics/snapshot", Some(ANN)).await.status, 200);
    for path in ["/metrics/snapshot", "/metrics", "/files/debug", "/registrar(1)/registry"] {
        assert_eq!(get(&fixture, path, Some(BOB)).await.status, 403, "{path}");
    }
    let quota =
        json!({"role": "dev", "guarantee": [{"name": "cpus", "type": "SCALAR", "scalar": {"value": 1}}]});
    assert_eq!(fixture.post("/quota", &quota).await.status, 403);
}

fn framework(principal: Option<&str>) -> RegisterFrameworkMessage {
    let principal = principal.map(str::to_owned);
    let framework =
        FrameworkInfo { user: "u".into(), name: "driver".into(), principal, ..Default::default() };
    RegisterFrameworkMessage { framework }
}

/// Starts authenticating a peer.
fn authenticate_peer(
    fixture: &Fixture,
    peer: &Peer,
    principal: &str,
    secret: &str,
) -> libprocess::Future<bool> {
    let credential = Credential { principal: principal.into(), secret: secret.into() };
    cram_md5::authenticate(&peer.node, fixture.master.upid(), peer.upid(), credential)
}

#[tokio::test]
async fn drivers_and_agents_must_authenticate_before_registering() {
    let fixture = with_credentials(|flags| {
        flags.authenticate_frameworks = true;
        flags.authenticate_agents = true;
    })
    .await;
    let mut driver = Peer::start(&fixture, "scheduler-1").await;
    driver.send(framework(None));
    let rejected: FrameworkErrorMessage = driver.expect().await;
    assert_eq!(rejected.message, format!("Framework at {} is not authenticated", driver.upid()));
    assert_eq!(authenticate_peer(&fixture, &driver, "ann", "wrong").await, Ok(false));
    driver.send(framework(None));
    let _: FrameworkErrorMessage = driver.expect().await;
    assert_eq!(authenticate_peer(&fixture, &driver, "ann", "hunter2").await, Ok(true));
    driver.send(framework(Some("bob")));
    let rejected: FrameworkErrorMessage = driver.expect().await;
    assert!(rejected.message.contains("'bob' does not match authenticated principal 'ann'"), "{rejected:?}");
    driver.send(framework(None));
    let _: FrameworkRegisteredMessage = driver.expect().await;
    // A process on another node cannot invalidate the driver's authentication.
    let mut other = Peer::start(&fixture, "other").await;
    let credential = Credential { principal: "ann".into(), secret: "wrong".into() };
    let forged = cram_md5::authenticate(&other.node, fixture.master.upid(), driver.upid(), credential);
    other.round_trip(&fixture).await;
    driver.send(framework(None));
    let _: FrameworkRegisteredMessage = driver.expect().await;
    assert!(forged.is_pending());

    let mut agent = Peer::start(&fixture, "slave(1)").await;
    agent.send(register("cpus:1;mem:64"));
    let rejected: ShutdownMessage = agent.expect().await;
    assert_eq!(rejected.message(), "Agent is not authenticated");
    assert_eq!(authenticate_peer(&fixture, &agent, "bob", "x").await, Ok(true));
    agent.send(register("cpus:1;mem:64"));
    let _: SlaveRegisteredMessage = agent.expect().await;
    let state = fixture.get("/state").await.json();
    assert_eq!(state["frameworks"][0]["principal"], "ann");
}

#[tokio::test]
async fn messages_over_the_rate_limit_are_queued_and_then_dropped() {
    let limits = json!({"limits": [{"principal": "ann", "qps": 1.0, "capacity": 2}]});
    let fixture = Fixture::paused(Flags { rate_limits: Some(limits), ..Flags::default() }).await;
    let mut driver = Peer::start(&fixture, "scheduler-1").await;
    driver.send(framework(Some("ann")));
    let registered: FrameworkRegisteredMessage = driver.expect().await;
    let processed = async || fixture.metric("frameworks/ann/messages_processed").await;
    let framework_id = registered.framework_id;
    for _ in 0..4 {
        driver.send(ReviveOffersMessage { framework_id: framework_id.clone(), ..Default::default() });
    }
    let dropped: FrameworkErrorMessage = driver.expect().await;
    assert_eq!(dropped.message, "Message mesos.internal.ReviveOffersMessage dropped: capacity(2) exceeded");
    assert_eq!(fixture.metric("frameworks/ann/messages_received").await, Some(4.0));
    assert_eq!(processed().await, Some(1.0));
    for done in [2.0, 3.0] {
        fixture.node.clock().advance(Duration::from_secs(1)).await;
        assert_eq!(processed().await, Some(done));
    }
}

#[tokio::test]
async fn master_with_unusable_authentication_settings_fails_to_start() {
    let node = Master::prepare(libprocess::Node::builder()).start().await.unwrap();
    let rejected = |change: fn(&mut Flags)| {
        let mut flags = Flags::default();
        change(&mut flags);
        let error = Master::start(&node, flags).map(drop).unwrap_err();
        assert!(matches!(error, StartError::Access(_)), "{error}");
        error.to_string()
    };
    let text = rejected(|flags| flags.authenticate_agents = true);
    assert_eq!(text, "--authenticate_agents requires --credentials to be set");
    rejected(|flags| flags.access.authenticate_http_readwrite = true);
    rejected(|flags| flags.credentials = Some("/nowhere/at/all".into()));
    node.shutdown().await;
}

#[tokio::test]
async fn role_explanation_hides_amounts_of_unauthorized_quotas() {
    let acls = json!({"get_quotas": [{"principals": {"values": ["bob"]}, "roles": {"type": "NONE"}}]});
    let fixture = with_credentials(|flags| {
        flags.access.authenticate_http_readonly = true;
        flags.access.acls = Some(acls.into());
    })
    .await;
    fixture.recovered().await;
    let (cpus, mem) = (json!({"name": "cpus", "value": 77.125}), json!({"name": "mem", "value": 0}));
    let configs = json!([{"role": "q", "guarantees": [cpus], "limits": [cpus, mem]}]);
    let call = json!({"type": "UPDATE_QUOTA", "update_quota": {"quota_configs": configs, "force": true}});
    assert_eq!(fixture.post("/api/ext/v1", &call).await.status, 200);
    let (_agent, _) = Peer::agent(&fixture, "cpus:2;mem:1024").await;
    let _scheduler = fixture.framework().await;
    for (role, secret) in [("q", "77.125"), ("q/a", "77.125"), ("q/a", "mem:0"), ("*", "cpus:77.125")] {
        for credentials in [ANN, BOB] {
            let returned = get(&fixture, &format!("/roles/explain?role={role}"), Some(credentials))
                .await
                .json()
                .to_string();
            assert_eq!(returned.contains(secret), credentials == ANN, "{returned}");
        }
    }
}
