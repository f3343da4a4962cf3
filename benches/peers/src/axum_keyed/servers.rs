//! One counter for each key: in a `Keyed`, in a map of kameo or ractor actors, and in a plain map.
//!
//! Only `Keyed` stops the actors of idle keys. The maps grow without limit.

use std::collections::HashMap;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Path, State};
use axum::routing::{MethodRouter, post};
use kameo::actor::Spawn as _;
use libprocess::keyed::Keyed;
use libprocess::{Address, Node, Process};
use parking_lot::Mutex;
use ractor::{ActorProcessingErr, ActorRuntime, RpcReplyPort};
use tokio::net::TcpListener;

use crate::child::report_cpu_time;
use crate::local::runtime;
use crate::report::OURS;

pub(super) const NAMES: [&str; 4] = ["axum", OURS, "kameo", "ractor"];

type Map<T> = Arc<Mutex<HashMap<u64, T>>>;

/// Serves until standard input is closed.
pub(crate) fn serve(name: &str) -> ExitCode {
    let runtime = runtime();
    let route: MethodRouter = match name {
        "axum" => post(visit_map).with_state(Map::default()),
        OURS => post(visit_keyed).with_state(runtime.block_on(keyed())),
        "kameo" => post(visit_kameo).with_state(Map::default()),
        "ractor" => post(visit_ractor).with_state(Map::default()),
        _ => {
            eprintln!("unknown server '{name}'");
            return ExitCode::FAILURE;
        }
    };
    let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).expect("failed to bind on loopback");
    let address = listener.local_addr().expect("the listener is bound");
    runtime.spawn(async { axum::serve(listener, Router::new().route("/visits/{key}", route)).await });
    report_cpu_time(address)
}

#[derive(Default, kameo::Actor)]
struct Visits(u64);

impl Visits {
    fn add(&mut self) -> u64 {
        self.0 += 1;
        self.0
    }
}

async fn visit_map(State(map): State<Map<Visits>>, Path(key): Path<u64>) -> String {
    let count = map.lock().entry(key).or_default().add();
    count.to_string()
}

impl Process for Visits {}

async fn keyed() -> Keyed<u64, Visits> {
    let node = Node::builder().start().await.expect("failed to start a node on loopback");
    Keyed::builder(Duration::from_secs(600), |_: &u64| Visits::default()).spawn(&node)
}

async fn visit_keyed(State(keyed): State<Keyed<u64, Visits>>, Path(key): Path<u64>) -> String {
    keyed.get(key).ask(|visits, _cx| visits.add()).await.expect("the actor did not reply").to_string()
}

struct Visit;

impl kameo::message::Message<Visit> for Visits {
    type Reply = u64;

    async fn handle(&mut self, _visit: Visit, _context: &mut kameo::message::Context<Self, u64>) -> u64 {
        self.add()
    }
}

async fn visit_kameo(State(map): State<Map<kameo::actor::ActorRef<Visits>>>, Path(key): Path<u64>) -> String {
    let actor = map.lock().entry(key).or_insert_with(|| Visits::spawn(Visits::default())).clone();
    actor.ask(Visit).await.expect("the actor did not reply").to_string()
}

struct Counter;
struct Count(RpcReplyPort<u64>);

impl ractor::Actor for Counter {
    type Msg = Count;
    type State = Visits;
    type Arguments = ();

    async fn pre_start(
        &self,
        _myself: ractor::ActorRef<Count>,
        (): (),
    ) -> Result<Visits, ActorProcessingErr> {
        Ok(Visits::default())
    }

    async fn handle(
        &self,
        _myself: ractor::ActorRef<Count>,
        Count(reply): Count,
        visits: &mut Visits,
    ) -> Result<(), ActorProcessingErr> {
        // The client may have disconnected.
        let _ = reply.send(visits.add());
        Ok(())
    }
}

async fn visit_ractor(State(map): State<Map<ractor::ActorRef<Count>>>, Path(key): Path<u64>) -> String {
    let spawn = || ActorRuntime::spawn_instant(None, Counter, ()).expect("failed to spawn the actor").0;
    let actor = map.lock().entry(key).or_insert_with(spawn).clone();
    ractor::call!(actor, Count).expect("the actor did not reply").to_string()
}
