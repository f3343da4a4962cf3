//! The lifecycle of connections between nodes, and its effect on messages and links.

use libprocess::http::encode_message;
use libprocess::{Node, Pid};
use serde_json::Value;
use tokio::io::AsyncReadExt;
use tokio::time::timeout;

use super::support::{RawPeer, Recorder, TIMEOUT, assert_ends, bodies, node, read_to, until};

/// The terminator of a message with a body; `HEAD_END` is that of one without.
const BODY_END: &[u8] = b"\r\n0\r\n\r\n";
const HEAD_END: &[u8] = b"\r\n\r\n";

async fn send(pid: &Pid<Recorder>, to: &RawPeer, name: &'static str, body: &'static [u8]) {
    let to = to.upid();
    pid.ask(move |_recorder, cx| cx.send_raw(&to, name, body.to_vec())).await.unwrap();
}

async fn recorder() -> (Node, Pid<Recorder>) {
    let node = node().await;
    let pid = node.spawn(Recorder::default());
    (node, pid)
}

async fn exits(pid: &Pid<Recorder>) -> usize {
    pid.ask(|recorder, _cx| recorder.exits.len()).await.unwrap()
}

#[tokio::test]
async fn simplex_messages_match_the_bytes_of_cpp_libprocess() {
    let lines = include_str!("../samples/libprocess.jsonl").lines();
    let samples = lines.map(|line| serde_json::from_str::<Value>(line).unwrap());
    let sent: Vec<_> = samples.filter(|sample| sample["kind"] == "sent").collect();
    assert!(!sent.is_empty());
    for sample in sent {
        let raw_peer = RawPeer::open().await;
        let node = Node::builder().simplex().start().await.unwrap();
        let pid = node.spawn_as("slave-observer(1)", Recorder::default()).unwrap();
        send(&pid, &raw_peer, "mesos.internal.PingSlaveMessage", &[8, 1]).await;
        send(&pid, &raw_peer, "mesos.internal.PongSlaveMessage", b"").await;
        let mut stream = raw_peer.accept().await;
        let measured = sample["bytes"].as_str().unwrap();
        let measured = measured.replace("127.0.0.1:5050", &node.address().to_string());
        let mut came = vec![0; measured.len()];
        timeout(TIMEOUT, stream.read_exact(&mut came)).await.unwrap().unwrap();
        assert_eq!(String::from_utf8(came).unwrap(), measured);
    }
}

#[tokio::test]
async fn messages_of_any_length_keep_their_order() {
    const MESSAGES: usize = 3000;
    let (there, receiver) = recorder().await;
    let (here, sender) = recorder().await;
    let length = |number: usize| [0, 50, 20_000, 100, 200_000, 1][number % 6].max(8);
    let to = receiver.upid().clone();
    let sending = here.clone();
    here.run(async move {
        for number in 0..MESSAGES {
            let mut body = number.to_le_bytes().to_vec();
            body.resize(length(number), 7);
            sending.send_raw(sender.upid(), &to, "note", body);
            sending.wait_for_capacity(&to).await;
        }
    });
    until(&receiver, |recorder| recorder.notes.len() == MESSAGES).await;
    for (number, body) in bodies(&receiver).await.into_iter().enumerate() {
        assert_eq!((body.first_chunk(), body.len()), (Some(&number.to_le_bytes()), length(number)));
    }
    here.shutdown().await;
    there.shutdown().await;
}

#[tokio::test]
async fn connection_without_a_link_is_reused_and_then_closed() {
    let raw_peer = RawPeer::open().await;
    let (_node, pid) = recorder().await;
    send(&pid, &raw_peer, "first", b"1").await;
    let mut stream = raw_peer.accept().await;
    read_to(&mut stream, BODY_END).await;
    send(&pid, &raw_peer, "second", b"2").await;
    read_to(&mut stream, BODY_END).await;
    assert_ends(&mut stream).await;
}

/// Otherwise a message could overtake one that was sent before it.
#[tokio::test]
async fn new_connection_waits_for_the_previous_one_to_close() {
    let raw_peer = RawPeer::open().await;
    let (_node, pid) = recorder().await;
    send(&pid, &raw_peer, "first", b"1").await;
    let mut old = raw_peer.accept().await;
    read_to(&mut old, BODY_END).await;
    assert_ends(&mut old).await;
    send(&pid, &raw_peer, "second", b"2").await;
    assert!(futures::FutureExt::now_or_never(raw_peer.accept()).is_none());
    drop(old);
    read_to(&mut raw_peer.accept().await, BODY_END).await;
}

#[tokio::test]
async fn links_keep_the_connection_open_and_each_gets_one_exit() {
    let raw_peer = RawPeer::open().await;
    let (node, one) = recorder().await;
    let two = node.spawn(Recorder::default());
    for pid in [&one, &two] {
        let to = raw_peer.upid();
        pid.ask(move |_recorder, cx| (cx.link(&to), cx.link(&to))).await.unwrap();
    }
    let mut stream = raw_peer.accept().await;
    send(&one, &raw_peer, "m", b"").await;
    read_to(&mut stream, HEAD_END).await;
    drop(stream);
    for pid in [&one, &two] {
        until(pid, |recorder| !recorder.exits.is_empty()).await;
        assert_eq!(exits(pid).await, 1);
    }
}

#[tokio::test]
async fn relink_replaces_the_connection_without_an_exit() {
    let raw_peer = RawPeer::open().await;
    let (_node, pid) = recorder().await;
    let to = raw_peer.upid();
    pid.ask(move |_recorder, cx| cx.link(&to)).await.unwrap();
    let mut old = raw_peer.accept().await;
    let to = raw_peer.upid();
    pid.ask(move |_recorder, cx| cx.relink(&to)).await.unwrap();
    let mut new = raw_peer.accept().await;
    assert_ends(&mut old).await;
    drop(old);
    send(&pid, &raw_peer, "m", b"x").await;
    read_to(&mut new, BODY_END).await;
    assert_eq!(exits(&pid).await, 0);
    drop(new);
    until(&pid, |recorder| !recorder.exits.is_empty()).await;
    assert_eq!(exits(&pid).await, 1);
}

/// Simulates a firewall that has dropped the connection's state: it neither works nor closes.
#[tokio::test]
async fn dead_connection_does_not_block_its_replacement() {
    let raw_peer = RawPeer::open().await;
    let (_node, pid) = recorder().await;
    let to = raw_peer.upid();
    pid.ask(move |_recorder, cx| cx.link(&to)).await.unwrap();
    let _dead = raw_peer.accept().await;
    let to = raw_peer.upid();
    pid.ask(move |_recorder, cx| cx.relink(&to)).await.unwrap();
    send(&pid, &raw_peer, "m", b"x").await;
    read_to(&mut raw_peer.accept().await, BODY_END).await;
    assert_eq!(exits(&pid).await, 0);
}

/// Otherwise the data would arrive after later messages.
#[tokio::test]
async fn unsent_data_of_a_dead_connection_is_discarded() {
    const LONG: usize = 32 << 20;
    let raw_peer = RawPeer::open().await;
    let (node, pid) = recorder().await;
    node.send_raw(pid.upid(), &raw_peer.upid(), "long", vec![7; LONG]);
    let mut dead = raw_peer.accept().await;
    dead.read_u8().await.unwrap(); // The transfer has started.
    let to = raw_peer.upid();
    pid.ask(move |_recorder, cx| cx.relink(&to)).await.unwrap();
    send(&pid, &raw_peer, "m", b"x").await;
    read_to(&mut raw_peer.accept().await, b"\r\nx\r\n0\r\n\r\n").await;
    let mut rest = Vec::new();
    let end = timeout(TIMEOUT, dead.read_to_end(&mut rest)).await.expect("the connection was not closed");
    assert_eq!(end.map_err(|error| error.kind()), Err(std::io::ErrorKind::ConnectionReset));
}

#[tokio::test]
async fn failed_relink_reports_an_exit_to_all_links() {
    let raw_peer = RawPeer::open().await;
    let (node, one) = recorder().await;
    let two = node.spawn(Recorder::default());
    let to = raw_peer.upid();
    one.ask(move |_recorder, cx| cx.link(&to)).await.unwrap();
    let _old = raw_peer.accept().await;
    let to = raw_peer.upid();
    drop(raw_peer);
    two.ask(move |_recorder, cx| cx.relink(&to)).await.unwrap();
    for pid in [&one, &two] {
        until(pid, |recorder| !recorder.exits.is_empty()).await;
        assert_eq!(exits(pid).await, 1);
    }
}

#[tokio::test]
async fn sender_can_wait_for_capacity_to_a_slow_peer() {
    const LONG: usize = 8 << 20;
    let raw_peer = RawPeer::open().await;
    let (node, pid) = recorder().await;
    node.wait_for_capacity(&raw_peer.upid()).await; // The queue is empty.
    for _ in 0..6 {
        node.send_raw(pid.upid(), &raw_peer.upid(), "m", vec![7; LONG]);
    }
    let stream = raw_peer.accept().await;
    let to = raw_peer.upid();
    let mut capacity = Box::pin(node.wait_for_capacity(&to));
    assert!(futures::FutureExt::now_or_never(&mut capacity).is_none());
    let mut read = 0;
    let mut buffer = vec![0; 1 << 20];
    let mut stream = stream;
    let reading = async {
        while read < 6 * LONG {
            read += stream.read(&mut buffer).await.unwrap();
        }
    };
    timeout(TIMEOUT, async { tokio::join!(reading, capacity) }).await.expect("the queue drains");
}

#[tokio::test]
async fn message_to_a_missing_process_does_not_affect_others() {
    let (_there, receiver) = recorder().await;
    let (here, sender) = recorder().await;
    let gone = libprocess::Upid::new("gone", receiver.upid().address());
    for to in [&gone, receiver.upid(), &gone, receiver.upid()] {
        here.send_raw(sender.upid(), to, "note", b"x".to_vec());
    }
    until(&receiver, |recorder| recorder.notes.len() == 2).await;
}

/// C++ libprocess responds to the same bytes in the same way.
#[tokio::test]
async fn message_to_a_dead_process_returns_404() {
    let (node, _pid) = recorder().await;
    let mut stream = tokio::net::TcpStream::connect(node.address()).await.unwrap();
    let message = encode_message("me@127.0.0.1:1", "gone", "m", b"x");
    tokio::io::AsyncWriteExt::write_all(&mut stream, &message).await.unwrap();
    let response = read_to(&mut stream, HEAD_END).await;
    assert!(response.starts_with(b"HTTP/1.1 404 Not Found\r\n"));
}
