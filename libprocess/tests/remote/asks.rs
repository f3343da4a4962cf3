//! Typed asks between nodes.

use std::time::Duration;

use libprocess::bounded::Bound;
use libprocess::remote::{AskError, Json, RemotePid, Request};
use libprocess::{Clock, Context, Future, Node, NodeBuilder, Pid, Process, Promise, Time, Upid};
use serde::{Deserialize, Serialize};
use tokio::task::JoinHandle;

use super::relay::eventually;
use crate::actors::{SECOND, Table};

macro_rules! request {
    ($type:ident $fields:tt, $name:literal, $reply:ty) => {
        #[derive(Serialize, Deserialize)]
        pub(crate) struct $type $fields;

        impl Request for $type {
            const NAME: &'static str = $name;
            type Reply = $reply;
            type Codec = Json;
        }
    };
}

request!(Halve(pub(crate) u32), "Halve", Result<u32, String>);
request!(OtherRequest(String), "Halve", ());
request!(OtherReply(u32), "Halve", bool);
request!(Hang(), "Hang", ());
request!(Fail(), "Fail", ());
request!(Unknown(), "Unknown", ());
request!(Write(u32), "Write", ());
request!(Watch(), "Watch", ());

#[derive(Default)]
pub(crate) struct Server {
    hanging: Option<Promise<()>>,
}

impl Process for Server {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request(
            |_, _, Halve(number)| if number % 2 == 0 { Ok(number / 2) } else { Err("odd".into()) },
        );
        cx.install_request_future(|_, _, Fail()| Future::failed("no space"));
        cx.install_request_async(async |server, _, Hang()| {
            server.hanging.take().unwrap().set(());
            std::future::pending().await
        });
    }
}

struct Nodes {
    here: Node,
    there: Node,
}

impl Nodes {
    async fn start() -> Self {
        Self::start_with(Node::builder).await
    }

    async fn start_with(builder: fn() -> NodeBuilder) -> Self {
        let start = async || builder().clock(Clock::paused(Time::EPOCH)).start().await.unwrap();
        Self { here: start().await, there: start().await }
    }

    fn remote(&self, id: &str) -> RemotePid {
        RemotePid::parse(&self.here, &format!("{id}@localhost:{}", self.there.address().port())).unwrap()
    }

    /// Spawns a server, and returns an ask that it is handling forever.
    async fn hang(&self, id: &str) -> JoinHandle<Result<(), AskError>> {
        let (hanging, is_hanging) = Promise::pair();
        self.there.spawn_bounded_as(id, Server { hanging: Some(hanging) }, Bound::wait(1)).unwrap();
        let ask = tokio::spawn(self.remote(id).with_timeout(SECOND).cancel_on_drop().ask(&Hang()));
        is_hanging.await.unwrap();
        ask
    }
}

#[tokio::test]
async fn replies_and_errors_are_typed_on_another_node_and_on_the_same() {
    let nodes = Nodes::start().await;
    let server = nodes.there.spawn_as("server", Server::default()).unwrap();
    for server in [nodes.remote("server"), RemotePid::new(&nodes.there, server.upid().clone())] {
        assert_eq!(server.with_timeout(Duration::MAX).ask(&Halve(8)).await, Ok(Ok(4)));
        assert_eq!(server.ask(&Halve(7)).await, Ok(Err("odd".into())));
        assert_eq!(server.ask(&Fail()).await, Err(AskError::Failed("no space".into())));
        assert_eq!(server.ask(&Unknown()).await, Err(AskError::NoHandler("Unknown".into())));
        assert!(matches!(
            server.ask(&OtherRequest("x".repeat(1 << 20))).await,
            Err(AskError::InvalidRequest(_))
        ));
        assert!(matches!(server.ask(&OtherReply(2)).await, Err(AskError::InvalidReply(_))));
    }
    assert_eq!(nodes.remote("absent").ask(&Halve(2)).await, Err(AskError::NoSuchProcess));
}

#[tokio::test]
async fn cancel_on_drop_lets_a_drop_or_either_deadline_interrupt_the_handler() {
    let nodes = Nodes::start().await;
    nodes.hang("dropped").await.abort();
    let late = nodes.hang("late").await;
    nodes.here.clock().advance(SECOND).await;
    assert_eq!(late.await.unwrap(), Err(AskError::Timeout));
    for id in ["dropped", "late"] {
        assert_eq!(nodes.remote(id).ask(&Halve(2)).await, Ok(Ok(1)));
    }
    let _silent_caller = nodes.hang("expired").await;
    nodes.there.clock().advance(SECOND).await;
    assert_eq!(nodes.remote("expired").ask(&Halve(2)).await, Ok(Ok(1)));
}

#[tokio::test]
async fn overload_exit_and_shutdown_are_reported_without_a_timeout() {
    let nodes = Nodes::start().await;
    let ask = nodes.hang("a").await;
    let server = nodes.there.find_bounded::<Server>("a").unwrap();
    server.try_tell(|_, _| ()).unwrap();
    assert_eq!(nodes.remote("a").ask(&Halve(2)).await, Err(AskError::Overloaded));
    server.terminate();
    assert_eq!(ask.await.unwrap(), Err(AskError::Abandoned));

    let ask = nodes.hang("b").await;
    nodes.there.run(nodes.there.shutdown_gracefully(SECOND));
    nodes.there.clock().settle().await;
    assert_eq!(nodes.remote("b").ask(&Halve(2)).await, Err(AskError::ShuttingDown));
    nodes.here.shutdown().await;
    assert_eq!(ask.await.unwrap(), Err(AskError::ConnectionLost));
}

#[tokio::test]
async fn local_only_node_neither_listens_nor_connects() {
    let there = Nodes::start().await.there;
    Node::builder().bind(there.address()).local_only().start().await.expect("it does not bind the address");
    let here = Node::builder().local_only().start().await.unwrap();
    let server = RemotePid::new(&here, Upid::new("server", there.address()));
    assert!(matches!(server.ask(&Halve(2)).await, Err(AskError::NotSent(_))));
    for text in ["a", "@host:1", "a@host", "a@:1", "a@host:65536", "a@::1:1", "a@http://host:1"] {
        assert!(RemotePid::parse(&here, text).is_err(), "{text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn graceful_shutdown_delivers_the_replies_in_flight() {
    request!(Stop(), "Stop", String);
    for _ in 0..10 {
        let nodes = Nodes::start().await;
        let server = nodes.there.spawn_as("a", Server::default()).unwrap();
        let installed = server.ask(|_, cx| {
            cx.install_request(|_, cx, Stop()| {
                tokio::spawn(cx.node().shutdown_gracefully(SECOND));
                "x".repeat(1 << 20)
            });
        });
        installed.await.unwrap();
        assert_eq!(nodes.remote("a").ask(&Stop()).await.map(|reply| reply.len()), Ok(1 << 20));
    }
}

/// A table that is writing row 1, while the request for row 2 is queued.
struct Writes {
    table: Pid<Table>,
    asks: [JoinHandle<Result<(), AskError>>; 2],
    /// Becomes unwanted when the server learns that a later request's caller has gone.
    watcher: Promise<()>,
    watch: JoinHandle<Result<(), AskError>>,
}

impl Writes {
    async fn begin(nodes: &Nodes, configure: fn(&RemotePid) -> RemotePid) -> Self {
        let table = nodes.there.spawn_as("table", Table::default()).unwrap();
        let (starts, mut started) = tokio::sync::mpsc::unbounded_channel();
        let installed = table.ask(|_, cx| {
            cx.install_request_async(async move |table: &mut Table, cx: &mut Context<Table>, Write(row)| {
                let written = cx.node().clock().sleep(2 * SECOND);
                _ = starts.send(());
                written.await.unwrap();
                table.0.push(row);
            });
        });
        installed.await.unwrap();
        let remote = configure(&nodes.remote("table").with_timeout(3 * SECOND));
        let first = tokio::spawn(remote.ask(&Write(1)));
        started.recv().await.unwrap();
        let second = tokio::spawn(remote.ask(&Write(2)));
        eventually(|| table.queued_dispatches() > 0).await;

        let (watchers, mut watching) = tokio::sync::mpsc::unbounded_channel();
        let installed = nodes.there.spawn_as("news", Table::default()).unwrap().ask(|_, cx| {
            cx.install_request_future(move |_, _, Watch()| {
                let (watcher, news) = Promise::pair();
                watchers.send(watcher).unwrap();
                news
            });
        });
        installed.await.unwrap();
        let watch = tokio::spawn(nodes.remote("news").with_timeout(3 * SECOND).ask(&Watch()));
        Self { table, asks: [first, second], watcher: watching.recv().await.unwrap(), watch }
    }

    async fn drop_asks(&mut self) {
        for ask in self.asks.iter_mut().chain([&mut self.watch]) {
            ask.abort();
            assert!(ask.await.unwrap_err().is_cancelled());
        }
    }

    /// Waits until the server knows that the caller has gone, and lets the table work.
    async fn rows(self, nodes: &Nodes) -> Vec<u32> {
        eventually(|| !self.watcher.is_wanted()).await;
        assert!(!self.watcher.discard_requested());
        for _ in 0..2 {
            nodes.there.clock().settle().await;
            nodes.there.clock().advance(2 * SECOND).await;
        }
        self.table.ask(Table::rows).await.unwrap()
    }
}

#[tokio::test]
async fn dropped_ask_finishes_if_it_has_started_and_is_skipped_otherwise() {
    let nodes = Nodes::start().await;
    let mut writes = Writes::begin(&nodes, RemotePid::clone).await;
    writes.drop_asks().await;
    assert_eq!(writes.rows(&nodes).await, [1]);
}

#[tokio::test]
async fn late_ask_finishes_if_it_has_started_and_is_skipped_otherwise() {
    let nodes = Nodes::start().await;
    let mut writes = Writes::begin(&nodes, RemotePid::clone).await;
    nodes.here.clock().advance(3 * SECOND).await;
    for ask in &mut writes.asks {
        assert_eq!(ask.await.unwrap(), Err(AskError::Timeout));
    }
    assert_eq!(writes.rows(&nodes).await, [1]);
}

#[tokio::test]
async fn disconnected_ask_finishes_if_it_has_started_and_is_skipped_otherwise() {
    for builder in [Node::builder, || Node::builder().simplex()] {
        let nodes = Nodes::start_with(builder).await;
        let writes = Writes::begin(&nodes, RemotePid::clone).await;
        nodes.here.shutdown().await;
        assert_eq!(writes.rows(&nodes).await, [1]);
    }
}

#[tokio::test]
async fn run_to_completion_keeps_a_queued_request_whose_caller_has_gone() {
    let nodes = Nodes::start().await;
    let mut writes = Writes::begin(&nodes, RemotePid::run_to_completion).await;
    writes.drop_asks().await;
    nodes.here.shutdown().await;
    assert_eq!(writes.rows(&nodes).await, [1, 2]);
}

#[tokio::test]
async fn author_can_let_a_caller_interrupt_the_handler() {
    #[derive(Serialize, Deserialize)]
    struct Search;

    impl Request for Search {
        const NAME: &'static str = "Search";
        const CANCEL_ON_DROP: bool = true;
        type Reply = ();
        type Codec = Json;
    }

    let nodes = Nodes::start().await;
    let (hanging, is_hanging) = Promise::pair();
    let server = nodes.there.spawn_as("index", Server { hanging: Some(hanging) }).unwrap();
    let installed = server.ask(|_, cx| {
        cx.install_request_async(async |server, _, Search| {
            server.hanging.take().unwrap().set(());
            std::future::pending().await
        });
    });
    installed.await.unwrap();
    let search = tokio::spawn(nodes.remote("index").ask(&Search));
    is_hanging.await.unwrap();
    search.abort();
    assert_eq!(nodes.remote("index").ask(&Halve(2)).await, Ok(Ok(1)));
}
