//! Tests of HTTP paths, methods and connections.

use serde_json::json;

use crate::harness::{Cluster, Connection, curl, get, get_json, post_json, request, request_bytes, shared};

/// A path without a route is handled by the route with the longest matching prefix.
#[test]
fn longest_path_prefix_is_served() {
    let cluster = shared();
    let call = json!({ "type": "GET_HEALTH" });
    for (address, path) in [
        (cluster.master(), "/api/v1/operator"),
        (cluster.master(), "/master/api/v1/operator"),
        (cluster.agent(0), "/api/v1/state"),
        (cluster.agent(0), "/slave(1)/api/v1/state"),
    ] {
        let response = post_json(address, path, &call);
        assert_eq!(response.status, 200, "{path}: {}", response.text());
        assert_eq!(response.json()["get_health"]["healthy"], true);
    }
}

#[test]
fn frameworks_with_a_trailing_slash_is_not_found() {
    let cluster = shared();
    let response = get(cluster.master(), "/master/frameworks/");
    assert_eq!((response.status, response.text().as_str()), (404, ""));
    assert_eq!(get(cluster.master(), "/master/frameworks").status, 200);
    assert_eq!(get(cluster.master(), "/no/such/path").status, 404);
    assert_eq!(get(cluster.master(), "/master/../state").status, 404);
}

#[test]
fn paths_work_without_the_process_id_and_with_a_json_suffix() {
    let cluster = shared();
    for path in ["/state", "/master/state", "/state.json", "/master/state.json", "/master/state?x=y"] {
        assert_eq!(get_json(cluster.master(), path)["activated_slaves"], 2.0, "{path}");
    }
    for path in ["/state", "/slave(1)/state", "/slave%281%29/state", "/state.json", "/slave(1)/state.json"] {
        assert!(get_json(cluster.agent(0), path)["attributes"].is_object(), "{path}");
    }
    for path in ["/tasks", "/tasks.json", "/roles", "/roles.json", "/slaves", "/frameworks", "/state-summary"]
    {
        get_json(cluster.master(), path);
    }
    let response = post_json(cluster.master(), "/api/v1?what=ever", &json!({ "type": "GET_HEALTH" }));
    assert_eq!(response.status, 200);
}

#[test]
fn leader_redirects_to_itself_without_a_scheme() {
    let cluster = Cluster::separate(0, &["--hostname=leader.example"], &[]);
    let state = get_json(cluster.master(), "/state");
    let expected = format!("//leader.example:{}", state["leader_info"]["port"]);
    assert_eq!(state["leader_info"]["hostname"], "leader.example");
    let mut connection = Connection::open(cluster.master());
    for method in ["HEAD", "GET"] {
        connection.send(&request_bytes(method, "/master/redirect", &[], b""));
        let head =
            if method == "HEAD" { connection.head() } else { connection.response() }.expect("a response");
        assert_eq!((head.status, head.header("location")), (307, Some(expected.as_str())), "{method}");
    }
}

#[test]
fn get_of_the_scheduler_api_of_the_leader_is_405() {
    let cluster = shared();
    let response = get(cluster.master(), "/api/v1/scheduler");
    assert_eq!((response.status, response.header("allow")), (405, Some("POST")));
}

#[test]
fn connection_is_closed_on_request() {
    let cluster = shared();
    let mut connection = Connection::open(cluster.master());
    connection.send(&request_bytes("GET", "/version", &[("Connection", "close")], b""));
    assert_eq!(connection.response().unwrap().status, 200);
    assert!(connection.is_closed());
}

#[test]
fn connection_is_kept_alive() {
    let cluster = shared();
    let mut connection = Connection::open(cluster.master());
    // Sequential requests, then pipelined ones.
    for count in [1, 1, 3] {
        let request = request_bytes("GET", "/version", &[], b"");
        connection.send(&request.repeat(count));
        for _ in 0..count {
            assert_eq!(connection.response().unwrap().status, 200);
        }
    }
}

#[test]
fn http_1_0_supports_keep_alive() {
    let cluster = shared();
    let mut connection = Connection::open(cluster.master());
    for _ in 0..2 {
        connection.send(b"GET /version HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n");
        let response = connection.response().unwrap();
        assert_eq!(response.status, 200);
        assert_ne!(response.header("connection"), Some("close"));
    }
    let mut connection = Connection::open(cluster.master());
    connection.send(b"GET /version HTTP/1.0\r\n\r\n");
    assert_eq!(connection.response().unwrap().status, 200);
    assert!(connection.is_closed());
}

#[test]
fn request_body_can_be_chunked() {
    let cluster = shared();
    let mut connection = Connection::open(cluster.master());
    connection.send(b"POST /api/v1 HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n");
    connection.send(b"Transfer-Encoding: chunked\r\n\r\n");
    connection.send(b"8\r\n{\"type\":\r\n");
    connection.send(b"d;extension=1\r\n\"GET_HEALTH\"}\r\n");
    connection.send(b"0\r\n\r\n");
    let response = connection.response().unwrap();
    assert_eq!(response.status, 200, "{}", response.text());
    assert_eq!(response.json()["get_health"]["healthy"], true);
}

#[test]
fn long_responses_are_compressed_when_gzip_is_accepted() {
    let cluster = shared();
    let response = request(cluster.master(), "GET", "/state", &[("Accept-Encoding", "gzip")], b"");
    assert_eq!((response.status, response.header("content-encoding")), (200, Some("gzip")));
    assert!(response.body.starts_with(&[0x1f, 0x8b]));
    let response = get(cluster.master(), "/state");
    assert_eq!(response.header("content-encoding"), None);
}

/// curl requests compressed responses, sends `Expect` before long bodies, and can use older HTTP versions.
#[test]
fn curl_requests_succeed() {
    let cluster = shared();
    let url = |path: &str| format!("http://{}{path}", cluster.master());
    let Some(state) = curl(&["--compressed", &url("/state")]) else { return };
    let state: serde_json::Value = serde_json::from_str(&state.stdout).expect("JSON");
    assert_eq!(state["activated_slaves"], 2.0);
    let call = format!("{}{}", json!({ "type": "GET_HEALTH" }), " ".repeat(2 << 20));
    let path = cluster.scratch.file("call.json", &call);
    let (data, call_url) = (format!("@{path}"), url("/api/v1"));
    let post = ["--header", "Content-Type: application/json", "--data-binary", &data, &call_url];
    for form in [&[][..], &["--http1.0"], &["--header", "Transfer-Encoding: chunked"]] {
        let response = curl(&[form, &post].concat()).expect("curl is installed").stdout;
        assert_eq!(response, r#"{"type":"GET_HEALTH","get_health":{"healthy":true}}"#, "{form:?}");
    }
    let head = curl(&["--head", &url("/master/redirect")]).expect("curl is installed").stdout;
    assert!(head.starts_with("HTTP/1.1 307 "), "{head}");
}
