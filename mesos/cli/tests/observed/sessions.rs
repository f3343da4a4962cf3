//! Tests of container sessions.

use serde_json::{Value, json};

use crate::harness::{Connection, post_json, request_bytes, shared};

const RECORDIO: (&str, &str) = ("Accept", "application/recordio");
const JSON: (&str, &str) = ("Content-Type", "application/json");

/// Launches a parent container for a session and returns its ID.
fn parent(agent: &str, name: &str) -> Value {
    let id = json!({ "value": name });
    let launch = json!({ "container_id": id, "command": { "value": "exec sleep 600" } });
    let call = json!({ "type": "LAUNCH_CONTAINER", "launch_container": launch });
    assert_eq!(post_json(agent, "/api/v1", &call).status, 200);
    id
}

fn end(agent: &str, id: &Value) {
    let call = json!({ "type": "KILL_CONTAINER", "kill_container": { "container_id": id } });
    assert_eq!(post_json(agent, "/api/v1", &call).status, 200);
}

/// Returns the type and data of the next data record. Each record is one chunk.
fn data(connection: &mut Connection) -> Option<(String, String)> {
    loop {
        let chunk = connection.chunk()?;
        let newline = chunk.iter().position(|byte| *byte == b'\n').expect("a length");
        let record: Value = serde_json::from_slice(&chunk[newline + 1..]).expect("one record in JSON");
        if let Some(data) = record["data"]["data"].as_str() {
            return Some((record["data"]["type"].as_str().unwrap().to_owned(), data.to_owned()));
        }
    }
}

#[test]
fn session_is_a_stream_of_records_in_both_directions() {
    let cluster = shared();
    let agent = cluster.agent(0);
    let parent = parent(agent, "session-streams");
    let id = json!({ "value": "session", "parent": parent });
    let launch = json!({ "container_id": id, "command": { "value": "cat; echo done >&2" } });
    let call =
        json!({ "type": "LAUNCH_NESTED_CONTAINER_SESSION", "launch_nested_container_session": launch });
    let mut output = Connection::open(agent);
    let headers = [JSON, RECORDIO, ("Message-Accept", "application/json")];
    output.send(&request_bytes("POST", "/api/v1", &headers, call.to_string().as_bytes()));
    let head = output.head().expect("a response");
    assert_eq!((head.status, head.header("content-type")), (200, Some("application/recordio")));
    assert_eq!(head.header("message-content-type"), Some("application/json"));
    assert_eq!(head.header("transfer-encoding"), Some("chunked"));

    let mut input = Connection::open(agent);
    input.send(
        b"POST /api/v1 HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\
          Content-Type: application/recordio\r\nMessage-Content-Type: application/json\r\n\r\n",
    );
    let send = |input: &mut Connection, attach: Value| {
        let call = json!({ "type": "ATTACH_CONTAINER_INPUT", "attach_container_input": attach }).to_string();
        let record = format!("{}\n{call}", call.len());
        input.send(format!("{:x}\r\n{record}\r\n", record.len()).as_bytes());
    };
    let stdin = |data: &str| {
        let data = json!({ "type": "STDIN", "data": data });
        json!({ "type": "PROCESS_IO", "process_io": { "type": "DATA", "data": data } })
    };
    send(&mut input, json!({ "type": "CONTAINER_ID", "container_id": id }));
    send(&mut input, stdin("aGVsbG8="));
    assert_eq!(data(&mut output), Some(("STDOUT".to_owned(), "aGVsbG8=".to_owned())));
    send(&mut input, stdin(""));
    assert_eq!(data(&mut output), Some(("STDERR".to_owned(), "ZG9uZQo=".to_owned())));
    assert_eq!(data(&mut output), None);
    // The container has exited, so the agent stops waiting for input.
    assert_eq!(input.response().expect("a response").status, 200);
    end(agent, &parent);
}

#[test]
fn attaching_to_a_container_without_a_terminal_is_500() {
    let cluster = shared();
    let agent = cluster.agent(0);
    let id = parent(agent, "without-a-terminal");
    let call =
        json!({ "type": "ATTACH_CONTAINER_OUTPUT", "attach_container_output": { "container_id": id } });
    let response = post_json(agent, "/api/v1", &call);
    let text = "I/O switchboard server was disabled for this container";
    assert_eq!((response.status, response.text().as_str()), (500, text));
    end(agent, &id);
}
