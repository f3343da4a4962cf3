//! Tests of slow, half-closed and dropped connections.

use std::net::TcpStream;

use serde_json::json;

use crate::harness::{Connection, Events, Framework, framework_info, get, request_bytes, shared, until};

#[test]
fn slow_connections_do_not_block_other_clients() {
    let cluster = shared();
    let body = json!({ "type": "GET_HEALTH" }).to_string();
    let whole = request_bytes("POST", "/api/v1", &[("Content-Type", "application/json")], body.as_bytes());
    let mut slow: Vec<_> = (0..300).map(|_| Connection::open(cluster.master())).collect();
    let mut sent = 0;
    // Send everything but the last byte, a few bytes at a time.
    for part in whole[..whole.len() - 1].chunks(16) {
        for connection in &mut slow {
            assert!(connection.send(part));
        }
        sent += part.len();
        assert_eq!(get(cluster.master(), "/health").status, 200, "after {sent} bytes");
    }
    for connection in &mut slow {
        connection.send(&whole[whole.len() - 1..]);
        assert_eq!(connection.response().expect("a response").status, 200);
    }
}

#[test]
fn request_on_a_half_closed_connection_gets_a_response() {
    let cluster = shared();
    let body = json!({ "type": "GET_STATE" }).to_string();
    let mut connection = Connection::open(cluster.master());
    connection.send(&request_bytes(
        "POST",
        "/api/v1",
        &[("Content-Type", "application/json")],
        body.as_bytes(),
    ));
    connection.finish();
    let response = connection.response().expect("a response");
    assert_eq!((response.status, &response.json()["type"]), (200, &json!("GET_STATE")));
    assert!(connection.is_closed());
}

#[test]
fn connection_with_a_truncated_request_is_closed() {
    let cluster = shared();
    for part in
        ["", "GET", "GET /state HTTP/1.1\r\nHost:", "POST /api/v1 HTTP/1.1\r\nContent-Length: 10\r\n\r\nabc"]
    {
        let mut connection = Connection::open(cluster.master());
        connection.send(part.as_bytes());
        connection.finish();
        let response = connection.response();
        assert!(response.as_ref().is_none_or(|response| response.status >= 400), "{part:?}: {response:?}");
    }
    assert_eq!(get(cluster.master(), "/health").status, 200);
}

/// A framework whose connection breaks is disconnected, and is removed if its failover timeout is zero.
#[test]
fn disconnected_framework_is_removed_after_its_failover_timeout() {
    let cluster = shared();
    let mut info = framework_info("vanishing");
    info["failover_timeout"] = json!(0.0);
    let call = json!({ "type": "SUBSCRIBE", "subscribe": { "framework_info": info } });
    let mut events = Events::open(cluster.master(), "/api/v1/scheduler", &[], &call).expect("a stream");
    let id = events.next().expect("an event")["subscribed"]["framework_id"]["value"].clone();
    drop(events);
    let mut witness = Framework::subscribe(cluster.master(), framework_info("witness"));
    until("the framework to complete", || {
        let frameworks = witness.ask_master("GET_FRAMEWORKS");
        let over = frameworks["completed_frameworks"].as_array()?;
        over.iter().any(|row| row["framework_info"]["id"]["value"] == id).then_some(())
    });
    // Its offered resources go to other frameworks.
    witness.offer();
}

#[test]
fn connection_churn_does_not_affect_the_master() {
    let cluster = shared();
    for round in 0..500 {
        let mut stream = TcpStream::connect(cluster.master()).expect("failed to connect to the master");
        if round % 2 == 0 {
            use std::io::Write;
            // Disconnect before the response is written.
            let _ = stream.write_all(b"GET /state HTTP/1.1\r\nHost: localhost\r\n\r\n");
        }
    }
    assert_eq!(get(cluster.master(), "/health").status, 200);
}
