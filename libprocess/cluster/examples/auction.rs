//! An auction with an actor for each lot. Bids and closing times survive crashes, and anyone can watch a lot live.
//!
//! ```sh
//! cargo run -p libprocess-cluster --example auction
//! curl localhost:8080/lots/vase --json '{"seconds": 60}'
//! curl -N localhost:8080/lots/vase/events &
//! curl localhost:8080/lots/vase/bids --json '{"bidder": "ann", "cents": 500}'
//! ```
//!
//! For a cluster, start it several times, each with its own `HTTP_ADDRESS`, and all with the same
//! `LEASE_STORE=etcd://127.0.0.1:2379/auction` and `STATE_STORE=postgres://USER@127.0.0.1/DATABASE`.

use std::env;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use futures::{FutureExt, StreamExt, TryFutureExt};
use libprocess::remote::Request;
use libprocess::{Node, request};
use libprocess_cluster::{Cluster, Durable, Handles, Turn, TypedKeys, kind, state, store};
use serde::{Deserialize, Serialize};

request!(struct Open { seconds: u32 } -> Result<(), Refusal>);
request!(struct Bid { bidder: String, cents: u64 } -> Result<(), Refusal>);
request!(struct Close -> ());
request!(struct Show -> Result<Lot, Refusal>);

#[derive(Debug, Serialize, Deserialize, thiserror::Error)]
enum Refusal {
    #[error("the lot already exists")]
    Exists,
    #[error("there is no such lot")]
    Unknown,
    #[error("the lot is not open")]
    NotOpen,
    #[error("a bid must exceed {0} cents")]
    TooLow(u64),
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct Lot {
    /// In seconds since the Unix epoch.
    closes_at: Option<f64>,
    is_closed: bool,
    leader: Option<String>,
    cents: u64,
}

kind!(durable Lot as "lots" { Open => open, Bid => bid, Close => close, Show => show });

impl Durable for Lot {
    type State = Self;

    fn state(&mut self) -> &mut Self {
        self
    }
}

impl Lot {
    async fn open(&mut self, cx: &mut Turn<Self>, Open { seconds }: Open) -> Result<(), Refusal> {
        if self.closes_at.is_some() {
            return Err(Refusal::Exists);
        }
        self.closes_at = Some(cx.now().as_secs_f64() + f64::from(seconds));
        cx.remind("close", Duration::from_secs(seconds.into()), &Close);
        Ok(())
    }

    async fn bid(&mut self, cx: &mut Turn<Self>, bid: Bid) -> Result<(), Refusal> {
        if self.is_closed || self.closes_at.is_none_or(|end| end <= cx.now().as_secs_f64()) {
            return Err(Refusal::NotOpen);
        }
        if bid.cents <= self.cents {
            return Err(Refusal::TooLow(self.cents));
        }
        self.leader = Some(bid.bidder);
        self.cents = bid.cents;
        Ok(())
    }

    async fn close(&mut self, _cx: &mut Turn<Self>, _: Close) {
        self.is_closed = true;
    }

    async fn show(&mut self, _cx: &mut Turn<Self>, _: Show) -> Result<Lot, Refusal> {
        self.closes_at.map(|_| self.clone()).ok_or(Refusal::Unknown)
    }
}

type Lots = State<TypedKeys<Lot>>;

async fn ask<Q, T: Serialize>(State(lots): Lots, Path(name): Path<String>, Json(request): Json<Q>) -> Response
where
    Q: Request<Reply = Result<T, Refusal>>,
    Lot: Handles<Q>,
{
    let reply = lots.get(name).ask(&request);
    match reply.await {
        Ok(Ok(reply)) => Json(reply).into_response(),
        Ok(Err(Refusal::Unknown)) => StatusCode::NOT_FOUND.into_response(),
        Ok(Err(refusal)) => (StatusCode::CONFLICT, refusal.to_string()).into_response(),
        Err(error) if error.handler_may_have_run() => {
            (StatusCode::BAD_GATEWAY, error.to_string()).into_response()
        }
        Err(error) => (StatusCode::SERVICE_UNAVAILABLE, error.to_string()).into_response(),
    }
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let node = Node::builder().start().await?;
    let mut builder = Cluster::builder();
    if let Ok(url) = env::var("LEASE_STORE") {
        builder = builder.store(store::from_url(&url)?);
    }
    if let Ok(url) = env::var("STATE_STORE") {
        builder = builder.state_store(state::from_url(&url)?);
    }
    let cluster = builder.spawn(&node)?;
    let lots = cluster.register(Duration::from_secs(60), |_activation| Lot::default())?;
    let address = env::var("HTTP_ADDRESS").unwrap_or_else(|_| "127.0.0.1:8080".to_owned());
    let listener = tokio::net::TcpListener::bind(address).await?;
    cluster.join().await?;

    let interrupted = tokio::signal::ctrl_c().unwrap_or_else(drop).shared();
    let end = interrupted.clone();
    let events = async move |State(lots): Lots, Path(name): Path<String>| {
        Sse::new(lots.get(name).watch().take_until(end).map(|update| match update {
            Ok(update) => Event::default().id(update.revision.to_string()).json_data(update.state),
            Err(error) => Ok(Event::default().event("error").data(error.to_string())),
        }))
    };
    let routes = Router::new()
        .route("/lots/{name}", get(|lots, name| ask(lots, name, Json(Show))).post(ask::<Open, ()>))
        .route("/lots/{name}/bids", post(ask::<Bid, ()>))
        .route("/lots/{name}/events", get(events));
    println!("listening on http://{}; end with Ctrl-C", listener.local_addr()?);
    axum::serve(listener, routes.with_state(lots)).with_graceful_shutdown(interrupted).await?;
    cluster.leave().await?;
    node.shutdown().await;
    Ok(())
}
