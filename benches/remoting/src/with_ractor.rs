//! ractor with `ractor_cluster`, without encryption.

use std::net::{Ipv4Addr, TcpListener};
use std::time::Duration;

use ractor::{Actor, ActorProcessingErr, ActorRef, RpcReplyPort};
use ractor_cluster::{NodeServer, NodeServerMessage, RactorClusterMessage};

const GROUP: &str = "counters";

#[derive(RactorClusterMessage)]
enum Request {
    #[rpc]
    Bump(RpcReplyPort<u64>),
}

struct Counter;

impl Actor for Counter {
    type Msg = Request;
    type State = u64;
    type Arguments = ();

    async fn pre_start(&self, myself: ActorRef<Request>, (): ()) -> Result<u64, ActorProcessingErr> {
        ractor::pg::join(GROUP.to_owned(), vec![myself.get_cell()]);
        Ok(0)
    }

    async fn handle(
        &self,
        _: ActorRef<Request>,
        request: Request,
        count: &mut u64,
    ) -> Result<(), ActorProcessingErr> {
        let Request::Bump(reply) = request;
        *count += 1;
        Ok(reply.send(*count)?)
    }
}

/// Returns the node and its port.
async fn node(name: &str) -> (ActorRef<NodeServerMessage>, u16) {
    let port = TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).expect("no free port").port();
    let server = NodeServer::new(port, "cookie".into(), name.into(), "localhost".into(), None, None);
    let spawned = Actor::spawn(None, server.with_listen_addr(Ipv4Addr::LOCALHOST.into()), ()).await;
    (spawned.expect("failed to start a node").0, port)
}

pub(crate) async fn serve() -> String {
    let (_node, port) = node("server").await;
    Actor::spawn(None, Counter, ()).await.expect("failed to start the counter");
    format!("127.0.0.1:{port}")
}

pub(crate) async fn measure(server: &str) -> f64 {
    let (node, _) = node("client").await;
    ractor_cluster::client_connect(&node, server.to_owned()).await.expect("failed to connect");
    let counter: ActorRef<Request> = loop {
        match ractor::pg::get_members(&GROUP.to_owned()).pop() {
            Some(cell) => break cell.into(),
            None => tokio::time::sleep(Duration::from_millis(10)).await,
        }
    };
    crate::time(async move || ractor::call!(counter, Request::Bump).expect("no reply")).await
}
