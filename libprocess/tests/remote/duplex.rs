//! One connection in both directions.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use libprocess::http::{AccessPolicy, MessageOrigin, Verdict, encode_message};
use libprocess::remote::{AskError, Json, RemotePid, Request};
use libprocess::{Context, Node, NodeBuilder, Process, Upid};
use serde::{Deserialize, Serialize};
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::time::sleep;

use super::relay::{Relayed, behind_nat, eventually};
use super::support::{RawPeer, Recorder, bodies, read_to, until};

#[derive(Serialize, Deserialize)]
struct Repeat(String);

impl Request for Repeat {
    const NAME: &'static str = "test.Repeat";
    type Reply = String;
    type Codec = Json;
}

struct Parrot;

impl Process for Parrot {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request(|_, _cx, Repeat(text)| text);
    }
}

async fn repeat(from: &Node, to: &Node, text: &str) -> Result<String, AskError> {
    drop(to.spawn_as("parrot", Parrot));
    RemotePid::new(from, Upid::new("parrot", to.address())).ask(&Repeat(text.to_owned())).await
}

/// Returns two linked nodes that share one connection. The first has opened it.
async fn sharing(builder: fn() -> NodeBuilder) -> (Relayed, Relayed) {
    let (one, other) = (Relayed::start(builder()).await, Relayed::start(builder()).await);
    for (from, to) in [(&one, &other), (&other, &one)] {
        from.link(to).await;
        from.send(to, "hello");
        until(&to.recorder, |recorder| recorder.notes.drain(..).count() == 1).await;
    }
    let is_shared = |opener: &Relayed, acceptor: &Relayed| {
        opener.connections() == 0 && acceptor.node.uses_incoming_connection(opener.node.address())
    };
    eventually(|| is_shared(&one, &other) || is_shared(&other, &one)).await;
    if is_shared(&one, &other) { (one, other) } else { (other, one) }
}

#[tokio::test]
async fn caller_without_a_reachable_port_gets_its_replies() {
    let (_socket, builder) = behind_nat();
    let (caller, server) = (builder.start().await.unwrap(), Relayed::start(Node::builder()).await);
    for text in ["short".to_owned(), "long".repeat(1 << 18)] {
        assert_eq!(repeat(&caller, &server.node, &text).await, Ok(text));
    }
    assert_eq!(server.connections(), 1);
    eventually(|| server.connections() == 0).await;
    assert_eq!(repeat(&caller, &server.node, "again").await.unwrap(), "again");
}

#[tokio::test(flavor = "multi_thread")]
async fn lone_and_concurrent_asks_keep_one_connection_open_past_the_idle_timeout() {
    let (caller, server) = (Node::builder().start().await.unwrap(), Relayed::start(Node::builder()).await);
    let began = std::time::Instant::now();
    for round in (0..).take_while(|_| began.elapsed() < Duration::from_millis(2500)) {
        let texts = Vec::from_iter((0..1 + round % 7 / 6 * 30).map(|length| "x".repeat(100 * length)));
        let replies =
            futures::future::try_join_all(texts.iter().map(|text| repeat(&caller, &server.node, text)));
        assert_eq!(replies.await.unwrap(), texts);
    }
    assert_eq!(server.connections(), 1);
}

#[tokio::test]
async fn request_that_was_never_sent_says_so() {
    let (socket, _) = behind_nat();
    let nobody = Upid::new("parrot", socket.local_addr().unwrap());
    let request = Repeat(String::new());
    for builder in [Node::builder(), Node::builder().simplex()] {
        let node = builder.start().await.unwrap();
        let error = RemotePid::new(&node, nobody.clone()).ask(&request).await.unwrap_err();
        assert!(matches!(&error, AskError::NotSent(cause) if cause.contains("refused")), "{error}");
        assert!(!error.handler_may_have_run());
    }

    let peer = RawPeer::open().await;
    let asking =
        tokio::spawn(RemotePid::new(&Node::builder().start().await.unwrap(), peer.upid()).ask(&request));
    read_to(&mut peer.accept().await, b"0\r\n\r\n").await;
    assert_eq!(asking.await.unwrap(), Err(AskError::ConnectionLost));
}

#[tokio::test]
async fn simplex_node_gets_a_connection_in_each_direction() {
    let (new, old) = (Relayed::start(Node::builder()).await, Relayed::start(Node::builder().simplex()).await);
    for (from, to) in [(&new, &old), (&old, &new)] {
        from.link(to).await;
        from.send(to, "hello");
        assert_eq!(repeat(&from.node, &to.node, "text").await.unwrap(), "text");
        assert_eq!(bodies(&to.recorder).await, [b"hello"]);
    }
    assert_eq!((new.connections(), old.connections()), (1, 1));
    old.node.shutdown().await;
    until(&new.recorder, |recorder| recorder.exits.len() == 1).await;
}

#[tokio::test]
async fn other_nodes_see_one_more_header_in_the_first_message_and_no_heartbeats() {
    let node = Node::builder().heartbeat_timeout(Duration::ZERO).start().await.unwrap();
    let (peer, from) = (RawPeer::open().await, Upid::new("me", node.address()));
    node.send_raw(&from, &peer.upid(), "first", Vec::new());
    let mut stream = peer.accept().await;
    let first = String::from_utf8(read_to(&mut stream, b"\r\n\r\n").await).unwrap();
    let known: String =
        first.split_inclusive('\n').filter(|line| !line.starts_with("Libprocess-Duplex: ")).collect();
    assert_eq!(known.as_bytes(), encode_message(&from.to_string(), "you(1)", "first", b""));
    stream.write_all(b"HTTP/1.1 202 Accepted\r\n\r\n").await.unwrap();
    sleep(Duration::from_millis(300)).await;
    node.send_raw(&from, &peer.upid(), "second", Vec::new());
    assert_eq!(
        read_to(&mut stream, b"\r\n\r\n").await,
        encode_message(&from.to_string(), "you(1)", "second", b"")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_keep_their_order_and_links_hold_while_connections_change() {
    const COUNT: u32 = 3000;
    let (one, other) = (Relayed::start(Node::builder()).await, Relayed::start(Node::builder()).await);
    one.link(&other).await;
    other.link(&one).await;
    for number in 0..COUNT {
        one.send(&other, number.to_be_bytes());
        other.send(&one, number.to_be_bytes());
        if number % 20 == 0 {
            sleep(Duration::from_millis(1)).await;
        }
        if number % 300 == 299 {
            // A relink may lose what takes longer than a second, so nothing may be pending.
            for side in [&one, &other] {
                until(&side.recorder, move |recorder| recorder.notes.len() > number as usize).await;
            }
        }
        if number % 300 == 0 && number % 900 != 300 {
            one.relink(&other).await;
        }
        if number % 300 == 0 && number % 900 != 600 {
            other.relink(&one).await;
        }
    }
    for side in [&one, &other] {
        assert_eq!(bodies(&side.recorder).await, Vec::from_iter((0..COUNT).map(u32::to_be_bytes)));
        assert_eq!(side.exits().await, 0);
    }
    eventually(|| one.connections() + other.connections() == 1).await;
}

#[tokio::test]
async fn connection_stays_open_for_a_link_of_the_node_that_accepted_it() {
    let (opener, acceptor) = sharing(|| Node::builder().heartbeat_timeout(Duration::from_secs(2))).await;
    opener.recorder.terminate();
    sleep(Duration::from_secs(3)).await;
    assert_eq!((opener.connections(), acceptor.connections(), acceptor.exits().await), (0, 1, 0));
    opener.send(&acceptor, "last words");
    opener.node.shutdown().await;
    until(&acceptor.recorder, |recorder| recorder.exits.len() == 1).await;
    assert_eq!(bodies(&acceptor.recorder).await, [b"last words"]);
}

#[tokio::test]
async fn shutdown_of_the_accepting_node_delivers_its_messages_and_breaks_the_link() {
    let (opener, acceptor) = sharing(Node::builder).await;
    let name = "odd[name]{|}";
    opener
        .recorder
        .ask(move |_, cx| cx.install_raw(name, |it, _, from, _| it.notes.push((from.clone(), Vec::new()))))
        .await
        .unwrap();
    acceptor.node.send_raw(acceptor.recorder.upid(), opener.recorder.upid(), name, Vec::new());
    acceptor.node.shutdown().await;
    until(&opener.recorder, |recorder| recorder.exits.len() == 1 && recorder.notes.len() == 1).await;
}

#[tokio::test]
async fn missing_heartbeats_break_the_links_of_both_nodes() {
    let (opener, acceptor) = sharing(|| Node::builder().heartbeat_timeout(Duration::from_secs(2))).await;
    acceptor.stall();
    for side in [&opener, &acceptor] {
        until(&side.recorder, |recorder| recorder.exits.len() == 1).await;
    }
}

#[tokio::test]
async fn relink_by_either_node_replaces_a_dead_connection_without_an_exit() {
    for by_opener in [true, false] {
        let (opener, acceptor) = sharing(Node::builder).await;
        acceptor.stall();
        let (active, passive) = if by_opener { (&opener, &acceptor) } else { (&acceptor, &opener) };
        active.relink(passive).await;
        for (from, to) in [(active, passive), (passive, active)] {
            from.send(to, "again");
            until(&to.recorder, |recorder| recorder.notes.len() == 1).await;
        }
        assert_eq!((active.exits().await, passive.exits().await), (0, 0));
    }
}

#[tokio::test]
async fn node_that_claims_an_address_gets_only_its_own_replies() {
    let (server, victim) = (Relayed::start(Node::builder()).await, Relayed::start(Node::builder()).await);
    let impostor = Node::builder().advertise_port(victim.node.address().port()).start().await.unwrap();
    let spy = impostor.spawn_as("recorder", Recorder::default()).unwrap();
    for round in 1..=3 {
        assert_eq!(repeat(&impostor, &server.node, "mine").await.unwrap(), "mine");
        let mut forger = TcpStream::connect(server.node.address()).await.unwrap();
        let claim =
            format!("Libprocess-From: x@{0}\r\nLibprocess-Duplex: {0} 9000 1 1", victim.node.address());
        let head = format!(
            "POST /__duplex__/libprocess.duplex.Confirm HTTP/1.1\r\n{claim}\r\nContent-Length: 16\r\n\r\n"
        );
        forger.write_all(&[head.as_bytes(), &[0; 16]].concat()).await.unwrap();
        assert!(read_to(&mut forger, b"\r\n\r\n").await.starts_with(b"HTTP/1.1 101"));
        server.link(&victim).await;
        server.send(&victim, "secret");
        until(&victim.recorder, move |recorder| recorder.notes.len() == round).await;
        victim.send(&server, "thanks");
    }
    assert_eq!((bodies(&spy).await.len(), server.exits().await), (0, 0));
}

#[derive(Debug)]
struct RejectAll;

impl AccessPolicy for RejectAll {
    fn check_message(&self, _own: SocketAddr, _origin: &MessageOrigin<'_>) -> Verdict {
        Verdict::Reject("no messages")
    }
}

#[tokio::test]
async fn policy_checks_what_arrives_on_an_outgoing_connection_except_replies() {
    let guarded = Relayed::start(Node::builder().access_policy(Arc::new(RejectAll))).await;
    let server = Node::builder().start().await.unwrap();
    assert_eq!(repeat(&guarded.node, &server, "text").await.unwrap(), "text");

    let peer = RawPeer::open().await;
    let target = peer.upid();
    guarded
        .recorder
        .ask(move |_, cx| (cx.link(&target), cx.send_raw(&target, "hello", Vec::new())))
        .await
        .unwrap();
    let mut stream = peer.accept().await;
    let acceptance = b"HTTP/1.1 101 Switching Protocols\r\nLibprocess-Duplex: 0000020000\r\n\r\n";
    let note = encode_message(&peer.upid().to_string(), "recorder", "note", b"forbidden");
    stream.write_all(&[acceptance, note.as_slice()].concat()).await.unwrap();
    until(&guarded.recorder, |recorder| recorder.exits.len() == 1).await;
    assert_eq!(bodies(&guarded.recorder).await.len(), 0);
}
