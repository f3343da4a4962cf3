use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use bytes::{Buf, BytesMut};
use futures::FutureExt;
use futures::future::BoxFuture;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::watch;

use super::*;
use crate::http::server::connection::{Server as Common, serve_connection};
use crate::http::server::peer::Transport;
use crate::http::{Delivery, Incoming, Limits, Reply, Request, Response, Service, encode_message};

const NODE: &str = "a@10.0.0.1:5050";

/// A fake transport, through which the test plays the peer.
#[derive(Clone, Default)]
struct Wire(Arc<Mutex<Line>>);

#[derive(Default)]
struct Line {
    unread: BytesMut,
    ended: bool,
    reader: Option<Waker>,
}

impl Wire {
    fn send(&self, from: &str, body: &str) {
        self.0.lock().unread.extend_from_slice(&encode_message(from, "b", "m", body.as_bytes()));
    }
}

impl Transport for Wire {
    fn reset(&self) {}

    fn poll_first_byte(&self, _: &mut Context<'_>) -> Poll<()> {
        let line = self.0.lock();
        if line.unread.is_empty() && !line.ended { Poll::Pending } else { Poll::Ready(()) }
    }

    fn unread_bytes_max(&self) -> usize {
        self.0.lock().unread.len()
    }
}

impl AsyncRead for Wire {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let mut line = self.0.lock();
        if line.unread.is_empty() && !line.ended {
            line.reader = Some(context.waker().clone());
            return Poll::Pending;
        }
        let length = line.unread.len().min(into.remaining());
        into.put_slice(&line.unread[..length]);
        line.unread.advance(length);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Wire {
    fn poll_write(self: Pin<&mut Self>, _: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Poll::Ready(Ok(bytes.len()))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}

#[derive(Default)]
struct Recorder(Mutex<Vec<String>>);

impl Service for Recorder {
    fn message(&self, message: Incoming) -> Delivery {
        self.0.lock().push(String::from_utf8_lossy(&message.body).into_owned());
        Delivery::Delivered
    }

    fn route(&self, _request: Box<Request>) -> Reply {
        Response::ok().into()
    }
}

/// A server whose connections make progress only when the test polls them.
struct Server {
    recorder: Arc<Recorder>,
    common: Arc<Common>,
    stop: watch::Sender<bool>,
}

struct Served {
    wire: Wire,
    serving: BoxFuture<'static, ()>,
}

impl Server {
    fn new() -> Self {
        let recorder = Arc::<Recorder>::default();
        let common = Common::new(Arc::clone(&recorder) as _, Limits::default());
        Self { recorder, common, stop: watch::Sender::new(false) }
    }

    fn accept(&self) -> Served {
        self.accept_from([10, 0, 0, 1])
    }

    fn accept_from(&self, peer_ip: [u8; 4]) -> Served {
        let wire = Wire::default();
        let (address, stopped) = ((peer_ip, 1).into(), self.stop.subscribe());
        let serving = serve_connection(wire.clone(), address, Arc::clone(&self.common), stopped);
        Served { wire, serving: serving.boxed() }
    }

    #[track_caller]
    fn assert_delivered(&self, expected: &[&str]) {
        assert_eq!(*self.recorder.0.lock(), expected);
    }
}

impl Served {
    /// Polls the connection once, and returns whether it has finished.
    fn poll_once(&mut self) -> bool {
        (&mut self.serving).now_or_never().is_some()
    }
}

#[tokio::test]
async fn messages_of_a_broken_connection_precede_those_of_the_next() {
    let server = Server::new();
    let (mut old, mut new) = (server.accept(), server.accept());
    old.wire.send(NODE, "1");
    old.poll_once();
    old.wire.send(NODE, "2");
    old.wire.send(NODE, "3");
    old.wire.0.lock().ended = true;
    new.wire.send(NODE, "4");
    new.poll_once();
    server.assert_delivered(&["1"]);
    old.poll_once();
    new.poll_once();
    server.assert_delivered(&["1", "2", "3", "4"]);
}

#[tokio::test]
async fn connection_that_broke_before_its_first_read_is_also_delivered_first() {
    let server = Server::new();
    let (mut old, mut new) = (server.accept(), server.accept());
    old.wire.send(NODE, "1");
    new.wire.send(NODE, "2");
    new.poll_once();
    server.assert_delivered(&[]);
    old.poll_once();
    new.poll_once();
    server.assert_delivered(&["1", "2"]);
}

#[tokio::test]
async fn open_connection_without_unread_data_causes_no_delay() {
    let server = Server::new();
    let (mut silent, mut old, mut new) = (server.accept(), server.accept(), server.accept());
    silent.poll_once();
    old.wire.send(NODE, "1");
    old.poll_once();
    let part = encode_message(NODE, "b", "m", b"part of it");
    old.wire.0.lock().unread.extend_from_slice(&part[..part.len() - 12]);
    old.poll_once();
    new.wire.send(NODE, "2");
    new.poll_once();
    server.assert_delivered(&["1", "2"]);
}

#[tokio::test]
async fn connection_of_another_node_causes_no_delay() {
    let server = Server::new();
    let (mut other, mut new) = (server.accept(), server.accept());
    other.wire.send("a@10.0.0.1:5051", "1");
    other.poll_once();
    other.wire.send("a@10.0.0.1:5051", "2");
    new.wire.send(NODE, "3");
    new.poll_once();
    server.assert_delivered(&["1", "3"]);
}

#[tokio::test]
async fn impostor_on_another_host_does_not_delay_a_node() {
    let server = Server::new();
    let (mut forger, mut node) = (server.accept_from([10, 0, 0, 2]), server.accept());
    forger.wire.send(NODE, "1");
    forger.poll_once();
    forger.wire.send(NODE, "2");
    node.wire.send(NODE, "3");
    node.poll_once();
    server.assert_delivered(&["1", "3"]);
}

#[tokio::test]
async fn impostor_cannot_delay_a_node_indefinitely() {
    let server = Server::new();
    let (mut forger, mut node) = (server.accept(), server.accept());
    forger.wire.send(NODE, "1");
    forger.poll_once();
    forger.wire.send(NODE, "2");
    node.wire.send(NODE, "3");
    node.poll_once();
    server.assert_delivered(&["1"]);
    let delivered = poll_fn(|context| {
        assert!(node.serving.poll_unpin(context).is_pending());
        if server.recorder.0.lock().len() == 1 { Poll::Pending } else { Poll::Ready(()) }
    });
    timeout(20 * WAIT_MAX, delivered).await.expect("the message was delayed indefinitely");
    server.assert_delivered(&["1", "3"]);
}

#[tokio::test]
async fn closed_connections_leave_no_state() {
    let server = Server::new();
    for _ in 0..3 {
        let mut connection = server.accept();
        for node in 0..2 * NODES_MAX {
            connection.wire.send(&format!("a@10.0.0.1:{node}"), "");
        }
        assert!(!connection.poll_once());
        assert_eq!(server.common.delivery_order.0.lock().by_origin.len(), NODES_MAX);
        connection.wire.0.lock().ended = true;
        assert!(connection.poll_once());
    }
    assert!(server.common.delivery_order.0.lock().by_origin.is_empty());
}
