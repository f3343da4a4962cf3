//! Simulated agents that register with a real master and serve fixed storage.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;

use mesos_api::internal::ReregisterSlaveMessage;
use mesos_api::v1::AgentInfo;
use mesos_resources::Resources;
use stout::WireMessage;

use crate::harness::request;

/// Registers an agent whose ID and hostname are `name`. It responds to `GET /storage` with `status` and
/// `body`, and never responds to a storage call. The master needs a long `--agent_ping_timeout`.
pub(crate) fn register(master: &str, name: &str, resources: &str, status: u16, body: &str) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let from = format!("slave(1)@{}", listener.local_addr().expect("an address"));
    let storage: Arc<str> = response(status, body).into();
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let storage = Arc::clone(&storage);
            thread::spawn(move || serve(&stream, &storage));
        }
    });
    let slave = AgentInfo {
        hostname: name.to_owned(),
        resources: Resources::parse(resources, "*").expect("resources").to_protos(),
        id: Some(name.into()),
        checkpoint: Some(true),
        ..AgentInfo::default()
    };
    let message = ReregisterSlaveMessage { slave, version: Some("1.5.2".to_owned()), ..Default::default() };
    let path = format!("/master/{}", ReregisterSlaveMessage::wire_name());
    let response = request(master, "POST", &path, &[("Libprocess-From", &from)], &message.encode_wire());
    assert_eq!(response.status, 202);
}

fn response(status: u16, body: &str) -> String {
    format!(
        "HTTP/1.1 {status} Mock\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
}

/// Serves a connection until the client closes it.
fn serve(mut stream: &TcpStream, storage: &str) -> std::io::Result<()> {
    let mut reader = BufReader::new(stream);
    loop {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if reader.read_line(&mut head)? == 0 {
                return Ok(());
            }
        }
        if !head.starts_with("GET ") {
            // A message from the master or a storage call.
            return reader.read_to_end(&mut Vec::new()).map(drop);
        }
        stream.write_all(storage.as_bytes())?;
    }
}
