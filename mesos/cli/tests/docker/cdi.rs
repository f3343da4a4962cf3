//! Tests of GPUs on an engine that applies CDI files itself. Debian's engine is too old for that, so it is a mock.

use std::io::{BufRead, BufReader, Read, Write};
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::mpsc::{self, Receiver, Sender};

use serde_json::{Value, json};

use super::{cluster, expect_terminal, task};
use crate::gpus;

const REFUSAL: &str = "the mock creates no containers";

/// Starts an engine that reports `info`. Returns the bodies of the requests to create a container.
fn mock_engine(socket: &str, info: Value) -> Receiver<Value> {
    let listener = UnixListener::bind(socket).unwrap();
    let (created, bodies) = mpsc::channel();
    std::thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let _ = respond(&client, &info, &created);
        }
    });
    bodies
}

fn respond(mut client: &UnixStream, info: &Value, created: &Sender<Value>) -> std::io::Result<()> {
    let mut reader = BufReader::new(client);
    let head: Vec<String> =
        reader.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
    let length =
        head.iter().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    reader.read_exact(&mut body)?;
    let (status, response) = match head.first().map_or("", String::as_str) {
        line if line.contains("/version") => (200, json!({ "ApiVersion": "1.47", "MinAPIVersion": "1.24" })),
        line if line.contains("/info") => (200, info.clone()),
        line if line.contains("/containers/json") => (200, json!([])),
        line if line.contains("/images/") => (200, json!({ "Id": "sha256:1", "Config": {} })),
        line if line.contains("/containers/create") => {
            let _ = created.send(serde_json::from_slice(&body).unwrap());
            (500, json!({ "message": REFUSAL }))
        }
        _ => (404, json!({ "message": "No such container" })),
    };
    let response = response.to_string();
    let length = response.len();
    write!(
        client,
        "HTTP/1.1 {status} Mock\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{response}"
    )
}

/// Launches a task with a GPU, and returns the `HostConfig` that the engine receives.
fn requested_host_config(host: &gpus::Host, info: Value) -> Value {
    let socket = host.0.join("socket");
    let bodies = mock_engine(&socket, info);
    let [isolation, directories] = host.flags();
    let (cluster, other) = cluster(&socket, &[&isolation.replace("docker/runtime,", ""), &directories]);
    drop(other);
    let mut framework = gpus::subscribe(&cluster);
    let offer = framework.offer();
    framework.launch(&offer, &[gpus::with_gpu(task("t", &offer, "true"))]);
    expect_terminal(&mut framework, "t", "TASK_FAILED", REFUSAL);
    bodies.try_recv().unwrap()["HostConfig"].take()
}

#[test]
fn engine_with_cdi_gets_only_the_name_of_the_allocated_gpu() {
    let Some(host) = gpus::Host::new() else { return };
    let config = requested_host_config(&host, json!({ "CDISpecDirs": ["/etc/cdi"] }));
    assert_eq!(config["DeviceRequests"], json!([{ "Driver": "cdi", "DeviceIDs": ["nvidia.com/gpu=0"] }]));
    let rest = json!([config["Devices"], config["Mounts"]]).to_string();
    assert!(!rest.contains("nvidia") && !rest.contains("libcuda"), "{rest}");
}

#[test]
fn engine_with_cdi_disabled_gets_the_device_nodes() {
    let Some(host) = gpus::Host::new() else { return };
    let config = requested_host_config(&host, json!({ "CDISpecDirs": [] }));
    assert_eq!(config["DeviceRequests"], Value::Null);
    assert!(config["Devices"].to_string().contains("/dev/nvidia1"), "{config}");
}
