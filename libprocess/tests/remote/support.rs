//! A process that records events, and a raw byte-level peer.

use std::net::SocketAddr;
use std::time::Duration;

use libprocess::{Context, Node, Pid, Process, Upid};
use tokio::io::AsyncReadExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

/// Far longer than any of these tests needs on a busy machine.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(20);

/// Records `note` messages and exits, and replies to `ask` with a `note` that has the same body.
#[derive(Default)]
pub(crate) struct Recorder {
    pub(crate) notes: Vec<(Upid, Vec<u8>)>,
    pub(crate) exits: Vec<Upid>,
}

impl Process for Recorder {
    const ID_PREFIX: &'static str = "recorder";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw("note", |recorder, _cx, from, body| {
            recorder.notes.push((from.clone(), body.to_vec()))
        });
        cx.install_raw("ask", |_recorder, cx, from, body| cx.send_raw(from, "note", body.to_vec()));
    }

    fn exited(&mut self, _cx: &mut Context<Self>, pid: &Upid) {
        self.exits.push(pid.clone());
    }
}

pub(super) async fn node() -> Node {
    Node::builder().start().await.unwrap()
}

/// Polls until the recorder satisfies the predicate. Socket traffic cannot be awaited through the test clock.
pub(crate) async fn until(
    pid: &Pid<Recorder>,
    is_wanted: impl Fn(&mut Recorder) -> bool + Copy + Send + 'static,
) {
    let wanted = async {
        while !pid.ask(move |recorder, _cx| is_wanted(recorder)).await.unwrap() {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    timeout(TIMEOUT, wanted).await.expect("timed out waiting for the condition");
}

pub(crate) async fn bodies(pid: &Pid<Recorder>) -> Vec<Vec<u8>> {
    pid.ask(|recorder, _cx| recorder.notes.iter().map(|(_, body)| body.clone()).collect()).await.unwrap()
}

/// A raw listener that a node can send to, and that never responds.
pub(super) struct RawPeer(TcpListener);

impl RawPeer {
    pub(super) async fn open() -> Self {
        Self(TcpListener::bind("127.0.0.1:0").await.unwrap())
    }

    pub(super) fn address(&self) -> SocketAddr {
        self.0.local_addr().unwrap()
    }

    pub(super) fn upid(&self) -> Upid {
        Upid::new("you(1)", self.address())
    }

    pub(super) async fn accept(&self) -> TcpStream {
        timeout(TIMEOUT, self.0.accept()).await.expect("timed out waiting for a connection").unwrap().0
    }
}

/// Reads until the input ends with `end`.
pub(super) async fn read_to(stream: &mut TcpStream, end: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::new();
    let reading = async {
        while !bytes.ends_with(end) {
            let count = stream.read_buf(&mut bytes).await.unwrap();
            assert_ne!(count, 0, "the connection ended after {}", String::from_utf8_lossy(&bytes));
        }
    };
    timeout(TIMEOUT, reading).await.expect("timed out waiting for the expected bytes");
    bytes
}

/// Waits for the connection to close, and asserts that no data arrives first.
pub(super) async fn assert_ends(stream: &mut TcpStream) {
    let mut bytes = Vec::new();
    let _ = timeout(TIMEOUT, stream.read_to_end(&mut bytes)).await.expect("the connection was not closed");
    assert_eq!(String::from_utf8_lossy(&bytes), "");
}
