//! Tests of nested container sessions and terminal attachment over HTTP. They need no master.

use std::collections::VecDeque;
use std::time::Duration;

use libprocess::http::{Body, Client, ClientResponse, HeaderMap, Method, Writer, pipe};
use mesos_agent::AgentFlags;
use mesos_api::v1::agent::process_io::{control, data};
use mesos_api::v1::agent::{ProcessIo, process_io};
use mesos_api::{ContentType, recordio};
use serde_json::{Value, json};

use crate::fixture::{self, Fixture, run};

fixture::tests![
    session_has_input_output_and_an_exit_status,
    session_is_destroyed_when_its_connection_closes,
    stalled_client_blocks_only_its_own_session,
    terminal_of_a_standalone_container_outlives_the_agent,
    invalid_input_records_are_rejected,
    idle_output_stream_sends_heartbeats,
    containerizer_debug_reports_container_states,
];

const RECORDIO: &str = "application/recordio";

/// The client side of a container's output stream.
struct Stream {
    response: ClientResponse,
    content_type: ContentType,
    decoder: recordio::Decoder,
    records: VecDeque<Vec<u8>>,
}

impl Stream {
    async fn open(fixture: &Fixture, call: &Value, content_type: ContentType) -> Result<Self, u16> {
        let headers = [
            ("content-type", "application/json"),
            ("accept", RECORDIO),
            ("message-accept", content_type.name()),
        ];
        let response = fixture.request(Method::POST, "/api/v1", &headers, call.to_string()).await;
        if response.status != 200 {
            return Err(response.status.as_u16());
        }
        assert_eq!(response.header("content-type"), Some(RECORDIO));
        assert_eq!(response.header("message-content-type"), Some(content_type.name()));
        let decoder = recordio::Decoder::new(1 << 20);
        Ok(Self { response, content_type, decoder, records: VecDeque::new() })
    }

    async fn next(&mut self) -> Option<ProcessIo> {
        while self.records.is_empty() {
            let chunk = self.response.chunk().await?.unwrap();
            self.records.extend(self.decoder.push(&chunk).unwrap());
        }
        self.records.pop_front().map(|record| self.content_type.decode(&record).unwrap())
    }

    /// Reads until either stream contains `text`, and returns the output as `[stdout, stderr]`.
    async fn until(&mut self, text: &str) -> [String; 2] {
        let mut printed = [String::new(), String::new()];
        while !printed.iter().any(|stream| stream.contains(text)) {
            let Some(record) = self.next().await else { panic!("the stream closed after {printed:?}") };
            if let Some(data) = record.data {
                let stream = usize::from(data.r#type() == data::Type::Stderr);
                printed[stream].push_str(&String::from_utf8_lossy(data.data()));
            }
        }
        printed
    }

    async fn end(&mut self) {
        while self.next().await.is_some() {}
    }
}

/// The client side of a container's input stream.
struct Input {
    writer: Writer,
    response: tokio::task::JoinHandle<(u16, String)>,
}

impl Input {
    fn open(fixture: &Fixture, id: &Value) -> Self {
        let (writer, reader) = pipe(1 << 20);
        let mut headers = HeaderMap::new();
        headers.insert("content-type", RECORDIO.parse().unwrap());
        headers.insert("message-content-type", "application/json".parse().unwrap());
        let url = format!("http://{}/api/v1", fixture.node.address());
        let response = tokio::spawn(async move {
            let response =
                Client::new().request(Method::POST, &url, headers, Body::Stream(reader)).await.unwrap();
            let status = response.status.as_u16();
            (status, String::from_utf8_lossy(&response.bytes(1 << 20).await.unwrap()).into_owned())
        });
        let input = Self { writer, response };
        input.send(&json!({ "type": "CONTAINER_ID", "container_id": id }));
        input
    }

    fn send(&self, attach: &Value) {
        let call = json!({ "type": "ATTACH_CONTAINER_INPUT", "attach_container_input": attach });
        assert!(self.writer.write(recordio::encode(call.to_string().as_bytes())));
    }

    fn process_io(&self, process_io: &Value) {
        self.send(&json!({ "type": "PROCESS_IO", "process_io": process_io }));
    }

    /// Sends base64-encoded `text` to stdin.
    fn type_in(&self, text: &str) {
        self.process_io(&json!({ "type": "DATA", "data": { "type": "STDIN", "data": text } }));
    }

    fn resize(&self, rows: u32, columns: u32) {
        let size = json!({ "window_size": { "rows": rows, "columns": columns } });
        self.process_io(&json!({ "type": "CONTROL", "control": { "type": "TTY_INFO", "tty_info": size } }));
    }

    async fn finish(self) -> (u16, String) {
        self.writer.close();
        self.response.await.unwrap()
    }
}

fn launch(id: &str, command: &str, container: &Value) -> Value {
    let launch =
        json!({ "container_id": { "value": id }, "command": { "value": command }, "container": container });
    json!({ "type": "LAUNCH_CONTAINER", "launch_container": launch })
}

fn within(parent: &str, id: &str) -> Value {
    json!({ "value": id, "parent": { "value": parent } })
}

fn session(id: &Value, command: &str) -> Value {
    let launch = json!({ "container_id": id, "command": { "value": command } });
    json!({ "type": "LAUNCH_NESTED_CONTAINER_SESSION", "launch_nested_container_session": launch })
}

async fn post(fixture: &Fixture, call: &Value) -> u16 {
    fixture.post("/api/v1", &call.to_string()).await.status.as_u16()
}

async fn exit_status(fixture: &Fixture, id: &Value) -> Value {
    let wait = json!({ "type": "WAIT_CONTAINER", "wait_container": { "container_id": id } });
    fixture.ask(&wait.to_string()).await["wait_container"]["exit_status"].clone()
}

fn session_has_input_output_and_an_exit_status() {
    run(|fixture| async move {
        let agent = fixture.agent(fixture.flags()).await;
        assert_eq!(post(&fixture, &launch("root", "exec sleep 600", &Value::Null)).await, 200);
        for (name, content_type) in [("a", ContentType::Json), ("b", ContentType::Protobuf)] {
            let id = within("root", name);
            let call = session(&id, "read line; echo out $line; echo err $line >&2; cat; exit 5");
            let mut output = Stream::open(&fixture, &call, content_type).await.unwrap();
            assert_eq!(Stream::open(&fixture, &call, content_type).await.err(), Some(202));
            let input = Input::open(&fixture, &id);
            input.type_in("aGVsbG8K");
            let mut printed = output.until("hello").await;
            while printed.iter().any(String::is_empty) {
                let more = output.until("hello").await;
                printed = [0, 1].map(|stream| format!("{}{}", printed[stream], more[stream]));
            }
            assert_eq!(printed, ["out hello\n", "err hello\n"]);
            let (status, text) = Input::open(&fixture, &id).finish().await;
            assert_eq!((status, text.as_str()), (409, "Multiple input connections are not allowed"));
            input.process_io(
                &json!({ "type": "CONTROL", "control": { "type": "HEARTBEAT", "heartbeat": {} } }),
            );
            input.type_in("bW9yZQo=");
            output.until("more\n").await;
            // Empty data closes stdin.
            input.type_in("");
            output.end().await;
            assert_eq!(input.finish().await.0, 200);
            assert_eq!(exit_status(&fixture, &id).await, 5 << 8);
        }
        agent.stop().await;
    });
}

fn session_is_destroyed_when_its_connection_closes() {
    run(|fixture| async move {
        let agent = fixture.agent(fixture.flags()).await;
        post(&fixture, &launch("root", "exec sleep 600", &Value::Null)).await;
        let id = within("root", "session");
        let call = session(&id, "echo up; exec sleep 600");
        let mut output = Stream::open(&fixture, &call, ContentType::Json).await.unwrap();
        output.until("up").await;
        drop(output);
        assert_eq!(exit_status(&fixture, &id).await, 9);
        let orphan = session(&within("nobody", "session"), "true");
        assert_eq!(Stream::open(&fixture, &orphan, ContentType::Json).await.err(), Some(400));
        agent.stop().await;
    });
}

fn stalled_client_blocks_only_its_own_session() {
    run(|fixture| async move {
        let agent = fixture.agent(fixture.flags()).await;
        post(&fixture, &launch("root", "exec sleep 600", &Value::Null)).await;
        let call = |name: &str, command: &str| session(&within("root", name), command);
        let endless = call("endless", "exec yes");
        let _held = Stream::open(&fixture, &endless, ContentType::Protobuf).await.unwrap();
        let long = call("long", "seq 1 300000");
        let mut output = Stream::open(&fixture, &long, ContentType::Protobuf).await.unwrap();
        let mut all = Vec::new();
        while let Some(record) = output.next().await {
            all.extend_from_slice(record.data.unwrap_or_default().data());
        }
        let expected: String = (1..=300_000).map(|number| format!("{number}\n")).collect();
        assert!(all == expected.as_bytes(), "got {} bytes, expected {}", all.len(), expected.len());
        agent.stop().await;
    });
}

fn terminal_of_a_standalone_container_outlives_the_agent() {
    run(|mut fixture| async move {
        fixture.agent(fixture.flags()).await;
        let terminal =
            json!({ "type": "MESOS", "tty_info": { "window_size": { "rows": 30, "columns": 100 } } });
        let script = "while read line; do stty size; done; exit 3";
        assert_eq!(post(&fixture, &launch("shell", script, &terminal)).await, 200);
        fixture.crash().await;
        let agent = fixture.agent(fixture.flags()).await;
        let id = json!({ "value": "shell" });
        let attach =
            json!({ "type": "ATTACH_CONTAINER_OUTPUT", "attach_container_output": { "container_id": id } });
        let mut output = Stream::open(&fixture, &attach, ContentType::Json).await.unwrap();
        let input = Input::open(&fixture, &id);
        input.type_in("Cg==");
        output.until("30 100").await;
        input.resize(40, 120);
        input.type_in("Cg==");
        output.until("40 120").await;
        // Ctrl-D.
        input.type_in("BA==");
        output.end().await;
        assert_eq!(input.finish().await.0, 200);
        assert_eq!(exit_status(&fixture, &id).await, 3 << 8);
        agent.stop().await;
    });
}

fn invalid_input_records_are_rejected() {
    run(|fixture| async move {
        let agent = fixture.agent(fixture.flags()).await;
        post(&fixture, &launch("plain", "exec sleep 600", &Value::Null)).await;
        let refused = async |id: &Value| Input::open(&fixture, id).finish().await;
        let disabled = (500, "I/O switchboard server was disabled for this container".to_owned());
        assert_eq!(refused(&json!({ "value": "plain" })).await, disabled);
        assert_eq!(refused(&json!({ "value": "nobody" })).await.0, 404);
        let id = within("plain", "session");
        let mut output = Stream::open(&fixture, &session(&id, "cat"), ContentType::Json).await.unwrap();
        let input = Input::open(&fixture, &id);
        input.process_io(&json!({ "type": "DATA", "data": { "type": "STDOUT", "data": "" } }));
        let (status, text) = input.finish().await;
        assert_eq!((status, text.as_str()), (400, "Expecting 'process_io.data.type' to be 'STDIN'"));
        let input = Input::open(&fixture, &id);
        input.resize(1, 1);
        assert_eq!(input.finish().await.0, 400);
        let input = Input::open(&fixture, &id);
        input.writer.write("5\nhello");
        assert_eq!(input.finish().await.0, 400);
        // The session still works after the rejected records.
        let input = Input::open(&fixture, &id);
        input.type_in("b2s=");
        input.type_in("");
        output.until("ok").await;
        output.end().await;
        assert_eq!(exit_status(&fixture, &id).await, 0);
        agent.stop().await;
    });
}

fn idle_output_stream_sends_heartbeats() {
    run(|fixture| async move {
        let flags = AgentFlags { http_heartbeat_interval: Duration::from_millis(10), ..fixture.flags() };
        let agent = fixture.agent(flags).await;
        post(&fixture, &launch("root", "exec sleep 600", &Value::Null)).await;
        let call = session(&within("root", "silent"), "exec sleep 600");
        let mut output = Stream::open(&fixture, &call, ContentType::Json).await.unwrap();
        for _ in 0..2 {
            let record = output.next().await.unwrap();
            assert_eq!(record.r#type(), process_io::Type::Control);
            let control = record.control.unwrap();
            assert_eq!(control.r#type(), control::Type::Heartbeat);
            assert_eq!(control.heartbeat.unwrap().interval.unwrap().nanoseconds, 10_000_000);
        }
        agent.stop().await;
    });
}

fn containerizer_debug_reports_container_states() {
    run(|fixture| async move {
        let agent = fixture.agent(fixture.flags()).await;
        assert_eq!(fixture.get("/containerizer/debug").await, json!({ "pending": [], "containers": [] }));
        post(&fixture, &launch("c", "exec sleep 600", &Value::Null)).await;
        let debug = fixture.get("/slave(1)/containerizer/debug").await;
        assert_eq!(debug["pending"], json!([]));
        let container = &debug["containers"][0];
        assert_eq!(container["state"], "RUNNING");
        let states: Vec<&Value> =
            container["states"].as_array().unwrap().iter().map(|one| &one["state"]).collect();
        assert_eq!(states, ["PREPARING", "RUNNING"]);
        assert!(container["states"][0]["secs"].as_f64().unwrap() > 0.0);
        agent.stop().await;
    });
}
