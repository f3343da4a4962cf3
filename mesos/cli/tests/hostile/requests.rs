//! Tests of invalid requests.

use mesos_api::v1::scheduler;
use mesos_api::{Message, protobuf};
use serde_json::{Value, json};

use crate::harness::{
    Cluster, Connection, Framework, Response, framework_info, get, post, post_json, request, resources,
    shared, task_id,
};

const JSON: &str = "application/json";
const PROTOBUF: &str = "application/x-protobuf";

/// Returns the address and path of each of a cluster's APIs.
fn apis(cluster: &Cluster) -> [(String, &'static str); 4] {
    let (master, agent) = (cluster.master().to_owned(), cluster.agent(0).to_owned());
    [
        (master.clone(), "/api/v1"),
        (master, "/api/v1/scheduler"),
        (agent.clone(), "/api/v1"),
        (agent, "/api/v1/executor"),
    ]
}

#[track_caller]
fn assert_serves(cluster: &Cluster) {
    for address in [cluster.master(), cluster.agent(0)] {
        assert_eq!(get(address, "/health").status, 200);
    }
}

#[test]
fn malformed_body_is_400() {
    let cluster = shared();
    let deep = [b"{\"type\":".repeat(100_000), b"1".to_vec()].concat();
    let lists = b"[".repeat(100_000);
    let bodies: [(&str, &[u8]); 11] = [
        (JSON, b""),
        (JSON, b"{"),
        (JSON, b"[]"),
        (JSON, b"null"),
        (JSON, b"{} {}"),
        (JSON, b"{\"type\":\xff\xfe}"),
        (JSON, b"{\"type\":5}"),
        (JSON, &deep),
        (JSON, &lists),
        (PROTOBUF, b"\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff"),
        // A field whose declared length exceeds the message.
        (PROTOBUF, b"\x0a\xff\xff\xff\xff\x0f"),
    ];
    for (address, path) in apis(&cluster) {
        for (content_type, body) in bodies {
            let response = post(&address, path, content_type, body);
            let begin = String::from_utf8_lossy(&body[..body.len().min(20)]);
            assert_eq!(response.status, 400, "{path} {begin:?}: {}", response.text());
            assert!(!response.body.is_empty() && response.body.len() < 10_000, "{path} {begin:?}");
        }
    }
    assert_serves(&cluster);
}

#[test]
fn call_with_a_missing_or_unknown_type_is_400() {
    let cluster = shared();
    for (address, path) in apis(&cluster) {
        for body in ["{}", r#"{"type":"NO_SUCH_CALL"}"#, r#"{"framework_id":{"value":"x"}}"#] {
            let response = post(&address, path, JSON, body.as_bytes());
            assert_eq!(response.status, 400, "{path} {body}: {}", response.text());
        }
        assert_eq!(post(&address, path, PROTOBUF, b"").status, 400, "{path}");
    }
}

/// The response names the missing field.
#[test]
fn missing_required_field_is_named() {
    let cluster = shared();
    let uuid = "AAAAAAAAAAAAAAAAAAAAAA==";
    for (path, call, field) in [
        ("/api/v1/scheduler", json!({ "type": "SUBSCRIBE" }), "subscribe"),
        ("/api/v1/scheduler", json!({ "type": "SUBSCRIBE", "subscribe": {} }), "framework_info"),
        (
            "/api/v1/scheduler",
            json!({ "type": "SUBSCRIBE", "subscribe": { "framework_info": { "user": "root" } } }),
            "name",
        ),
        ("/api/v1/scheduler", json!({ "type": "REVIVE" }), "framework_id"),
        ("/api/v1/scheduler", json!({ "type": "KILL", "framework_id": task_id("f"), "kill": {} }), "task_id"),
        ("/api/v1/scheduler", json!({ "type": "ACCEPT", "framework_id": task_id("f") }), "accept"),
        (
            "/api/v1/scheduler",
            json!({ "type": "ACKNOWLEDGE", "framework_id": task_id("f"),
                "acknowledge": { "task_id": task_id("t"), "uuid": uuid } }),
            "agent_id",
        ),
        ("/api/v1", json!({ "type": "READ_FILE", "read_file": { "path": "/x" } }), "offset"),
        ("/api/v1", json!({ "type": "TEARDOWN" }), "teardown"),
        ("/api/v1", json!({ "type": "SET_LOGGING_LEVEL", "set_logging_level": { "level": 1 } }), "duration"),
    ] {
        let response = post_json(cluster.master(), path, &call);
        assert_eq!(response.status, 400, "{call}: {}", response.text());
        assert!(response.text().contains(field), "{call}: {}", response.text());
    }
    // The same in protobuf: a FrameworkInfo with a user, but without a name.
    let info = mesos_api::v1::FrameworkInfo { user: "root".to_owned(), ..Default::default() };
    let mut call = scheduler::Call::default();
    call.set_type(scheduler::call::Type::Subscribe);
    call.subscribe = Some(scheduler::call::Subscribe { framework_info: info, ..Default::default() });
    let bytes = without_empty_name(&call);
    let response = post(cluster.master(), "/api/v1/scheduler", PROTOBUF, &bytes);
    assert_eq!(response.status, 400, "{}", response.text());
    assert!(response.text().contains("name"), "{}", response.text());
}

/// Encodes a call, then removes the empty required `name` (field 2) from its `FrameworkInfo`.
fn without_empty_name<M: Message>(call: &M) -> Vec<u8> {
    let bytes = protobuf::encode(call);
    let at = bytes.windows(2).rposition(|pair| pair == [0x12, 0x00]).expect("an empty name");
    let mut bytes = [&bytes[..at], &bytes[at + 2..]].concat();
    // Shorten each enclosing message by two bytes. Their headers all precede the removed field.
    let mut position = 0;
    while position < at {
        let (tag, length) = (bytes[position], usize::from(bytes[position + 1]));
        if tag & 7 == 2 && position + 2 + length > at {
            bytes[position + 1] -= 2;
            position += 2;
        } else {
            position += 2 + if tag & 7 == 2 { length } else { 0 };
        }
    }
    bytes
}

#[test]
fn wrong_media_types_and_methods_get_distinct_statuses() {
    let cluster = shared();
    let body = json!({ "type": "GET_HEALTH" }).to_string();
    let body = body.as_bytes();
    for (address, path) in apis(&cluster) {
        for method in ["GET", "PUT", "DELETE", "PATCH"] {
            let response = request(&address, method, path, &[("Content-Type", JSON)], body);
            assert_eq!((response.status, response.header("allow")), (405, Some("POST")), "{method} {path}");
        }
        assert_eq!(request(&address, "POST", path, &[], body).status, 400, "{path}");
        for content_type in ["text/plain", "application/jsonl", ""] {
            let expected = if content_type.is_empty() { [400, 415] } else { [415, 415] };
            let status = post(&address, path, content_type, body).status;
            assert!(expected.contains(&status), "{path} {content_type:?}: {status}");
        }
    }
    for address in [cluster.master(), cluster.agent(0)] {
        assert_eq!(post(address, "/api/v1", "Application/JSON; charset=utf-8", body).status, 200);
        let check = |accept: &str, expected: u16| {
            let headers = [("Content-Type", JSON), ("Accept", accept)];
            let response = request(address, "POST", "/api/v1", &headers, body);
            assert_eq!(response.status, expected, "{accept}: {}", response.text());
        };
        check("text/html", 406);
        check("", 406);
        check("application/json;q=0", 406);
        check("text/html, */*", 200);
        check("APPLICATION/*", 200);
    }
    let subscribe =
        json!({ "type": "SUBSCRIBE", "subscribe": { "framework_info": framework_info("refused") } });
    let headers = [("Content-Type", JSON), ("Accept", "text/html")];
    let response =
        request(cluster.master(), "POST", "/api/v1/scheduler", &headers, subscribe.to_string().as_bytes());
    assert_eq!(response.status, 406);
    let recordio = post(cluster.agent(0), "/api/v1", "application/recordio", b"");
    assert_eq!(recordio.status, 400, "{}", recordio.text());
}

#[test]
fn calls_before_subscribing_or_on_the_wrong_stream_are_rejected() {
    let cluster = shared();
    let call = json!({ "type": "REVIVE", "framework_id": { "value": "no-such-framework" } });
    assert_eq!(post_json(cluster.master(), "/api/v1/scheduler", &call).status, 400);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("streams"));
    let mut subscribe =
        json!({ "type": "SUBSCRIBE", "subscribe": { "framework_info": framework_info("x") } });
    let headers = [("Content-Type", JSON), ("Mesos-Stream-Id", framework.stream_id.as_str())];
    let body = subscribe.to_string();
    let response = request(cluster.master(), "POST", "/api/v1/scheduler", &headers, body.as_bytes());
    assert_eq!(response.status, 400, "SUBSCRIBE must not carry a stream ID");
    subscribe["framework_id"] = task_id("other");
    assert_eq!(
        post_json(cluster.master(), "/api/v1/scheduler", &subscribe).status,
        400,
        "mismatched framework IDs"
    );
    let old = framework.stream_id.clone();
    drop(framework.fail_over());
    let new = std::mem::replace(&mut framework.stream_id, old);
    assert_eq!(framework.try_call(json!({ "type": "REVIVE" })).status, 400, "the stream was replaced");
    framework.stream_id = new;
    // These operations are unknown to the master.
    for (kind, status) in [("ACKNOWLEDGE_OPERATION_STATUS", 202), ("RECONCILE_OPERATIONS", 200)] {
        let mut call = json!({ "type": kind });
        call[kind.to_lowercase()] = json!({ "agent_id": task_id("a"), "uuid": "AAAAAAAAAAAAAAAAAAAAAA==",
            "operation_id": task_id("o") });
        assert_eq!(framework.try_call(call).status, status, "{kind}");
    }
    let executor = |kind: &str, member: Value| {
        let mut call =
            json!({ "type": kind, "framework_id": framework.id, "executor_id": task_id("nobody") });
        call[kind.to_lowercase()] = member;
        post_json(cluster.agent(0), "/api/v1/executor", &call).status
    };
    assert_eq!(executor("SUBSCRIBE", json!({})), 400);
    assert_eq!(executor("MESSAGE", json!({ "data": "" })), 400);
}

/// A subscription with an invalid `FrameworkInfo` gets an ERROR event, and its stream is closed.
#[test]
fn rejected_frameworks_get_the_reason() {
    let cluster = shared();
    let multi = json!([{ "type": "MULTI_ROLE" }]);
    for (change, part) in [
        (json!({ "role": "a//b" }), "a//b"),
        (json!({ "role": "/a" }), "/a"),
        (json!({ "role": ".." }), ".."),
        (json!({ "role": "-a" }), "-a"),
        (json!({ "role": "a b" }), "a b"),
        (json!({ "roles": ["a"] }), "MULTI_ROLE"),
        (json!({ "role": "a", "capabilities": multi }), "role"),
        (json!({ "roles": ["a", "a"], "capabilities": multi }), "a"),
        (json!({ "failover_timeout": 1e300 }), "failover_timeout"),
    ] {
        let mut info = framework_info("refused");
        for (key, value) in change.as_object().expect("members") {
            info[key] = value.clone();
        }
        let call = json!({ "type": "SUBSCRIBE", "subscribe": { "framework_info": info } });
        let mut events = crate::harness::Events::open(cluster.master(), "/api/v1/scheduler", &[], &call)
            .unwrap_or_else(|response| panic!("{change}: {response:?}"));
        let event = events.next().expect("an event");
        assert_eq!(event["type"], "ERROR", "{change}: {event}");
        assert!(event["error"]["message"].as_str().is_some_and(|text| text.contains(part)), "{event}");
        assert!(events.next().is_none(), "{change}");
    }
}

#[test]
fn body_over_the_limit_is_413() {
    let cluster = shared();
    for (address, path) in apis(&cluster) {
        let mut connection = Connection::open(&address);
        // Send only the head: the declared length is enough for a rejection.
        let head = format!(
            "POST {path} HTTP/1.1\r\nHost: localhost\r\nContent-Type: {JSON}\r\nContent-Length: 10000000000\r\n\r\n"
        );
        connection.send(head.as_bytes());
        assert_eq!(connection.response().map(|response| response.status), Some(413), "{path}");
    }
    // A chunked body declares no length.
    let mut connection = Connection::open(cluster.master());
    let head = format!(
        "POST /api/v1 HTTP/1.1\r\nHost: localhost\r\nContent-Type: {JSON}\r\nTransfer-Encoding: chunked\r\n\r\n"
    );
    connection.send(head.as_bytes());
    let chunk = [b"1000000\r\n".to_vec(), vec![b' '; 16 << 20], b"\r\n".to_vec()].concat();
    // The server discards data sent after its response, or closes the connection.
    (0..6).take_while(|_| connection.send(&chunk)).for_each(drop);
    if let Some(response) = connection.response() {
        assert_eq!(response.status, 413);
    }
    assert_serves(&cluster);
}

#[test]
fn head_over_the_limit_is_rejected() {
    let cluster = shared();
    let long = "x".repeat(1 << 20);
    let many: String = (0..10_000).map(|number| format!("X-{number}: y\r\n")).collect();
    for head in [
        format!("GET /{long} HTTP/1.1\r\nHost: localhost\r\n\r\n"),
        format!("GET /state HTTP/1.1\r\nHost: localhost\r\nX: {long}\r\n\r\n"),
        format!("GET /state HTTP/1.1\r\nHost: localhost\r\n{many}\r\n"),
    ] {
        let mut connection = Connection::open(cluster.master());
        connection.send(head.as_bytes());
        let status = connection.response().map(|response: Response| response.status);
        assert!(status.is_none_or(|status| [400, 414, 431].contains(&status)), "{status:?}");
    }
    assert_serves(&cluster);
}

#[test]
fn malformed_http_is_rejected() {
    let cluster = shared();
    for bytes in [
        &b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03"[..],
        b"nonsense\r\n\r\n",
        b"GET state HTTP/1.1\r\n\r\n",
        b"GET /state HTTP/9.9\r\n\r\n",
        b"POST /api/v1 HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
        b"POST /api/v1 HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab",
        b"POST /api/v1 HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
        b"\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\r\n\r\n",
    ] {
        let mut connection = Connection::open(cluster.master());
        connection.send(bytes);
        connection.finish();
        if let Some(response) = connection.response() {
            assert!(
                (400..506).contains(&response.status),
                "{:?}: {response:?}",
                String::from_utf8_lossy(bytes)
            );
        }
    }
    assert_serves(&cluster);
}

#[test]
fn operator_calls_on_unknown_objects_are_rejected() {
    let cluster = shared();
    let agent = task_id("no-such-agent");
    for (call, status) in [
        (json!({ "type": "TEARDOWN", "teardown": { "framework_id": task_id("nobody") } }), 400),
        (json!({ "type": "MARK_AGENT_GONE", "mark_agent_gone": { "agent_id": agent } }), 404),
        (json!({ "type": "READ_FILE", "read_file": { "path": "/etc/passwd", "offset": 0 } }), 404),
        (json!({ "type": "LIST_FILES", "list_files": { "path": "/no/such" } }), 404),
        (json!({ "type": "UNKNOWN" }), 501),
    ] {
        let response = post_json(cluster.master(), "/api/v1", &call);
        assert_eq!(response.status, status, "{call}: {}", response.text());
    }
    let reserve = json!({ "agent_id": agent, "resources": resources(1.0, 1.0) });
    let call = json!({ "type": "RESERVE_RESOURCES", "reserve_resources": reserve });
    let status = post_json(cluster.master(), "/api/v1", &call).status;
    assert!([400, 501].contains(&status), "{status}");
}
