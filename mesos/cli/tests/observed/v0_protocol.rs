//! Byte-level tests of the v0 protocol. `clients.rs` tests it with drivers.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};

use mesos_api::v1::FrameworkInfo;
use mesos_api::{internal, json, protobuf};

use crate::harness::{Connection, TIMEOUT, framework_info, get, get_json, shared};

/// A fake libprocess peer that receives messages on its own port.
struct Peer {
    listener: TcpListener,
    pid: String,
}

impl Peer {
    fn new(id: &str) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let pid = format!("{id}@{}", listener.local_addr().expect("an address"));
        Self { listener, pid }
    }

    /// Accepts a connection and reads one request. Returns the stream, the head lines and the body.
    fn receive(&self) -> (TcpStream, Vec<String>, Vec<u8>) {
        let (mut stream, _) = self.listener.accept().expect("a connection");
        stream.set_read_timeout(Some(TIMEOUT)).expect("failed to set the read timeout");
        let mut received = Vec::new();
        let end = |received: &[u8]| received.windows(5).position(|part| part == b"0\r\n\r\n");
        while end(&received).is_none() {
            let mut part = [0; 4096];
            let count = stream.read(&mut part).expect("a request");
            assert!(count > 0, "{:?}", String::from_utf8_lossy(&received));
            received.extend_from_slice(&part[..count]);
        }
        let head = received.windows(4).position(|part| part == b"\r\n\r\n").expect("a head");
        let lines = String::from_utf8_lossy(&received[..head]).lines().map(str::to_owned).collect();
        let chunk = &received[head + 4..];
        let size = chunk.windows(2).position(|part| part == b"\r\n").expect("a size");
        let length = usize::from_str_radix(&String::from_utf8_lossy(&chunk[..size]), 16).expect("a size");
        let body = chunk[size + 2..][..length].to_vec();
        stream.write_all(b"HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n").expect("a response");
        (stream, lines, body)
    }
}

fn register() -> Vec<u8> {
    let framework: FrameworkInfo = json::from_str(&framework_info("old").to_string()).expect("a framework");
    protobuf::encode(&internal::RegisterFrameworkMessage { framework })
}

/// The reply to a message is another message, sent on a connection that the replying side opens.
#[test]
fn reply_to_a_message_arrives_on_a_new_connection() {
    let cluster = shared();
    let leader = get_json(cluster.master(), "/state")["leader"].as_str().expect("a PID").to_owned();
    assert_eq!(leader, format!("master@{}", cluster.master()));
    let body = register();
    for old in [true, false] {
        let peer = Peer::new(&format!("scheduler-{}", uuid::Uuid::new_v4()));
        let pid = &peer.pid;
        let mut request = if old {
            format!(
                "POST /master/mesos.internal.RegisterFrameworkMessage HTTP/1.0\r\nLibprocess-From: {pid}\r\n\
                 Connection: Keep-Alive\r\nContent-Length: {}\r\n\r\n",
                body.len()
            )
            .into_bytes()
        } else {
            format!(
                "POST /master/mesos.internal.RegisterFrameworkMessage HTTP/1.1\r\nUser-Agent: libprocess/{pid}\r\n\
                 Libprocess-From: {pid}\r\nConnection: Keep-Alive\r\nHost: \r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n",
                body.len()
            )
            .into_bytes()
        };
        request.extend_from_slice(&body);
        if !old {
            request.extend_from_slice(b"\r\n0\r\n\r\n");
        }
        let mut connection = Connection::open(cluster.master());
        connection.send(&request);
        assert_eq!(connection.response().expect("a response").status, 202);

        let (_stream, lines, body) = peer.receive();
        let id = pid.split('@').next().expect("an id");
        assert_eq!(lines[0], format!("POST /{id}/mesos.internal.FrameworkRegisteredMessage HTTP/1.1"));
        for line in [
            format!("User-Agent: libprocess/{leader}"),
            format!("Libprocess-From: {leader}"),
            "Connection: Keep-Alive".to_owned(),
            "Host: ".to_owned(),
            "Transfer-Encoding: chunked".to_owned(),
        ] {
            let found = lines.iter().any(|found| found.trim_end().eq_ignore_ascii_case(line.trim_end()));
            assert!(found, "{line:?} is not among {lines:?}");
        }
        let registered: internal::FrameworkRegisteredMessage = protobuf::decode(&body).expect("a message");
        assert_eq!(registered.master_info.pid.as_deref(), Some(leader.as_str()));
    }
}

/// The status is 202 for any message as long as the target actor exists.
#[test]
fn messages_get_202_or_404() {
    let cluster = shared();
    for (head, status) in [
        ("POST /master/no.such.Message HTTP/1.1\r\nLibprocess-From: a@127.0.0.1:1\r\n\r\n", 202),
        ("POST /master/no.such.Message HTTP/1.1\r\nUser-Agent: libprocess/a@127.0.0.1:1\r\n\r\n", 202),
        ("POST /master/no.such.Message HTTP/1.1\r\nlibprocess-from: garbage\r\n\r\n", 202),
        ("POST /master HTTP/1.1\r\nLibprocess-From: a@127.0.0.1:1\r\n\r\n", 202),
        ("POST /master/api/v1 HTTP/1.1\r\nLibprocess-From: a@127.0.0.1:1\r\n\r\n", 202),
        ("POST /nobody/mesos.scheduler.Call HTTP/1.1\r\nLibprocess-From: a@127.0.0.1:1\r\n\r\n", 404),
    ] {
        let mut connection = Connection::open(cluster.master());
        connection.send(head.as_bytes());
        let response = connection.response().expect("a response");
        assert_eq!((response.status, response.body.len()), (status, 0), "{head}");
    }
    assert_eq!(get(cluster.master(), "/state").status, 200);
}
