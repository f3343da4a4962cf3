//! A node behind a TCP relay, which counts its connections and can stall them.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use libprocess::{Node, NodeBuilder, Pid};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::watch;

use super::support::{Recorder, TIMEOUT};

pub(crate) struct Relayed {
    pub(crate) node: Node,
    pub(crate) recorder: Pid<Recorder>,
    /// The address at which the node really listens.
    _socket: TcpSocket,
    open: Arc<AtomicUsize>,
    stalls: watch::Sender<()>,
}

impl Relayed {
    pub(crate) async fn start(builder: NodeBuilder) -> Self {
        let relay = TcpListener::bind("127.0.0.1:0").await.unwrap();
        // A socket that is bound but does not listen reserves the port for the node.
        let socket = TcpSocket::new_v4().unwrap();
        socket.set_reuseaddr(true).unwrap();
        socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        let real = socket.local_addr().unwrap();
        let node =
            builder.bind(real).advertise_port(relay.local_addr().unwrap().port()).start().await.unwrap();
        let (open, stalls) = (Arc::new(AtomicUsize::new(0)), watch::Sender::new(()));
        let (count, stalled) = (Arc::clone(&open), stalls.clone());
        tokio::spawn(async move {
            while let Ok((mut near, _)) = relay.accept().await {
                let Ok(mut far) = TcpStream::connect(real).await else { continue };
                let (count, mut stalled) = (Arc::clone(&count), stalled.subscribe());
                count.fetch_add(1, Ordering::SeqCst);
                tokio::spawn(async move {
                    tokio::select! {
                        _ = tokio::io::copy_bidirectional(&mut near, &mut far) => {}
                        _ = stalled.changed() => std::future::pending().await,
                    }
                    count.fetch_sub(1, Ordering::SeqCst);
                });
            }
        });
        let recorder = node.spawn_as("recorder", Recorder::default()).unwrap();
        Self { node, recorder, _socket: socket, open, stalls }
    }

    /// Returns the number of open connections to the node.
    pub(crate) fn connections(&self) -> usize {
        self.open.load(Ordering::SeqCst)
    }

    /// Makes the existing connections to the node carry nothing, not even their end.
    pub(crate) fn stall(&self) {
        self.stalls.send_replace(());
    }

    pub(crate) fn send(&self, to: &Self, body: impl Into<Vec<u8>>) {
        self.node.send_raw(self.recorder.upid(), to.recorder.upid(), "note", body.into());
    }

    pub(crate) async fn link(&self, to: &Self) {
        let to = to.recorder.upid().clone();
        self.recorder.ask(move |_, cx| cx.link(&to)).await.unwrap();
    }

    pub(crate) async fn relink(&self, to: &Self) {
        let to = to.recorder.upid().clone();
        self.recorder.ask(move |_, cx| cx.relink(&to)).await.unwrap();
    }

    pub(crate) async fn exits(&self) -> usize {
        self.recorder.ask(|recorder, _cx| recorder.exits.len()).await.unwrap()
    }
}

pub(crate) async fn eventually(holds: impl Fn() -> bool) {
    let waiting = async {
        while !holds() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, waiting).await.expect("timed out waiting for the condition");
}

/// Returns a socket that refuses connections, and a builder for a node that advertises its port.
pub(crate) fn behind_nat() -> (TcpSocket, NodeBuilder) {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let builder = Node::builder().advertise_port(socket.local_addr().unwrap().port());
    (socket, builder)
}
