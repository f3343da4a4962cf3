//! The auction example: alone on SQLite, and as three processes on etcd and PostgreSQL.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use libprocess::http::header::CONTENT_TYPE;
use libprocess::http::{Client, HeaderMap, Method};
use libprocess_cluster::store::from_url;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use tokio::sync::RwLock;
use tokio::time::{sleep, timeout};

use crate::contract::first_grant;
use crate::engines::Engine;
use crate::postgres::Postgres;
use crate::processes::example;

const LOTS: usize = 12;
const LIMIT: Duration = Duration::from_secs(120);
const PAUSE: Duration = Duration::from_millis(50);

struct Server {
    child: Child,
    address: SocketAddr,
}

impl Server {
    async fn start(directory: &Path, stores: &[(&str, String)]) -> Self {
        let mut command = Command::new(example("auction"));
        command.current_dir(directory).env("HTTP_ADDRESS", "127.0.0.1:0").envs(stores.iter().cloned());
        let mut child = command.stdout(Stdio::piped()).kill_on_drop(true).spawn().expect("the example");
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
        let line = timeout(LIMIT, lines.next_line()).await.unwrap().unwrap().expect("it has not started");
        let address = line.split(['/', ';']).find_map(|part| part.parse().ok()).unwrap();
        Self { child, address }
    }

    /// Returns whether the process has exited successfully.
    async fn end(mut self, signal: &str) -> bool {
        let pid = self.child.id().unwrap().to_string();
        assert!(Command::new("kill").args([signal, &pid]).status().await.unwrap().success());
        timeout(LIMIT, self.child.wait()).await.unwrap().unwrap().success()
    }
}

/// Returns the status and the body. A request without a body is a GET.
async fn call(address: SocketAddr, path: &str, body: Option<Value>) -> Option<(u16, String)> {
    let method = if body.is_some() { Method::POST } else { Method::GET };
    let headers = HeaderMap::from_iter([(CONTENT_TYPE, "application/json".parse().unwrap())]);
    let url = format!("http://{address}/lots/{path}");
    let body = body.map(|body| body.to_string()).unwrap_or_default();
    let response = Client::new().request(method, &url, headers, body).await.ok()?;
    let status = response.status.as_u16();
    Some((status, String::from_utf8(response.bytes(1 << 20).await.ok()?.to_vec()).unwrap()))
}

async fn open(address: SocketAddr, lot: &str, seconds: u32) {
    assert_eq!(call(address, lot, Some(json!({ "seconds": seconds }))).await, Some((200, "null".to_owned())));
}

async fn bid(address: SocketAddr, lot: &str, cents: u64) -> Option<(u16, String)> {
    call(address, &format!("{lot}/bids"), Some(json!({ "bidder": "ann", "cents": cents }))).await
}

struct Events(Lines<BufReader<TcpStream>>);

impl Events {
    async fn of(address: SocketAddr, lot: &str) -> Self {
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(format!("GET /lots/{lot}/events HTTP/1.0\r\n\r\n").as_bytes()).await.unwrap();
        Self(BufReader::new(stream).lines())
    }

    async fn find(&mut self, is_wanted: impl Fn(&Value) -> bool) -> Value {
        loop {
            let line = timeout(LIMIT, self.0.next_line()).await.unwrap().unwrap().unwrap();
            let lot = line.strip_prefix("data: ").and_then(|data| serde_json::from_str(data).ok());
            if let Some(lot) = lot.filter(&is_wanted) {
                return lot;
            }
        }
    }
}

#[tokio::test]
async fn auction_runs_alone_and_closes_a_lot_after_a_crash() {
    let directory = tempfile::tempdir().unwrap();
    let server = Server::start(directory.path(), &[]).await;
    assert_eq!(call(server.address, "vase", None).await.unwrap().0, 404);
    open(server.address, "vase", 3600).await;
    let mut events = Events::of(server.address, "vase").await;
    assert_eq!(events.find(|_| true).await["cents"], 0);
    assert_eq!(bid(server.address, "vase", 500).await.unwrap().0, 200);
    assert_eq!(events.find(|_| true).await["cents"], 500);
    open(server.address, "lamp", 1).await;
    assert!(!server.end("-KILL").await);

    let server = Server::start(directory.path(), &[]).await;
    assert_eq!(bid(server.address, "vase", 500).await, Some((409, "a bid must exceed 500 cents".to_owned())));
    let mut events = Events::of(server.address, "lamp").await;
    events.find(|lot| lot["is_closed"] == true).await;
    assert!(server.end("-INT").await);
    assert!(include_str!("../examples/auction.rs").lines().count() < 150);
}

#[derive(Default)]
struct Bidders {
    /// The server that gets the bids. A change waits for those in flight.
    front: RwLock<Option<SocketAddr>>,
    acknowledged: Mutex<[u64; LOTS]>,
    failures: Mutex<Vec<Option<(u16, String)>>>,
}

impl Bidders {
    /// Before each new bid, repeats the last one that was acknowledged, which must be refused.
    async fn keep_bidding(self: Arc<Self>, lot: usize) {
        for cents in 1.. {
            let front = self.front.read().await;
            let Some(address) = *front else { return };
            let last = self.acknowledged.lock()[lot];
            let repeated = bid(address, &lot.to_string(), last).await;
            assert_ne!(repeated.map(|(status, _)| status), Some(200), "an acknowledged bid is lost");
            match bid(address, &lot.to_string(), cents).await {
                Some((200, _)) => self.acknowledged.lock()[lot] = cents,
                failure => self.failures.lock().push(failure),
            }
            drop(front);
            sleep(PAUSE).await;
        }
    }

    async fn progress(&self) {
        let before = *self.acknowledged.lock();
        let progressing = async {
            while self.acknowledged.lock().iter().zip(before).any(|(now, before)| *now < before + 3) {
                sleep(PAUSE).await;
            }
        };
        timeout(LIMIT, progressing)
            .await
            .unwrap_or_else(|_| panic!("no progress: {:?}", self.failures.lock()));
    }
}

#[tokio::test]
async fn auction_loses_no_bid_or_closing_time_through_a_rolling_restart_and_a_kill() {
    let Some((etcd, postgres)) = Engine::etcd().zip(Postgres::start()) else { return };
    let stores = [("LEASE_STORE", etcd.url("/auction")), ("STATE_STORE", postgres.url())];
    first_grant(&from_url(&stores[0].1).unwrap(), &Node::builder().start().await.unwrap()).await.unwrap();
    let directory = tempfile::tempdir().unwrap();
    let start = || Server::start(directory.path(), &stores);
    let mut servers = vec![start().await, start().await, start().await];
    let bidders = Arc::new(Bidders { front: RwLock::new(Some(servers[2].address)), ..Bidders::default() });
    for lot in 0..LOTS {
        open(servers[0].address, &lot.to_string(), 3600).await;
        open(servers[0].address, &format!("early-{lot}"), lot as u32 / 3).await;
    }
    let bidding = (0..LOTS).map(|lot| tokio::spawn(Arc::clone(&bidders).keep_bidding(lot)));
    let bidding: Vec<_> = bidding.collect();

    for _ in 0..3 {
        bidders.progress().await;
        assert!(servers.remove(0).end("-INT").await);
        servers.push(start().await);
        *bidders.front.write().await = Some(servers[2].address);
    }
    bidders.progress().await;
    assert_eq!(*bidders.failures.lock(), [], "a rolling restart has failed a request");

    let front = servers[2].address;
    let mut watchers = Vec::new();
    for lot in 0..LOTS {
        watchers.push(Events::of(front, &lot.to_string()).await);
        open(front, &format!("late-{lot}"), 2).await;
    }
    assert!(!servers.remove(0).end("-KILL").await);
    bidders.progress().await;
    *bidders.front.write().await = None;
    futures::future::try_join_all(bidding).await.unwrap();

    let acknowledged = *bidders.acknowledged.lock();
    for (lot, mut events) in watchers.into_iter().enumerate() {
        events.find(|it| it["cents"].as_u64() >= Some(acknowledged[lot])).await;
        for name in [format!("early-{lot}"), format!("late-{lot}")] {
            Events::of(front, &name).await.find(|it| it["is_closed"] == true).await;
        }
    }
}
