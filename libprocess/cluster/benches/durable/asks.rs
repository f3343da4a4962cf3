//! The rate of asks that change the state, with one caller for each key.

use std::sync::Arc;
use std::time::{Duration, Instant};

use libprocess::{Node, request};
use libprocess_cluster::{Cluster, ClusterPid, Durable, Turn, kind, state};
use serde::{Deserialize, Serialize};
use tokio::task::JoinSet;

use crate::by_hand::{Account, Database};
use crate::{Result, setting, stop};

const IDLE_TIMEOUT: Duration = Duration::from_secs(600);

request!(
    /// The reply is the new balance.
    pub(crate) struct Deposit -> u64
);

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Balance {
    pub(crate) cents: u64,
}

kind!(durable Balance as "balances" { Deposit => deposit });

impl Durable for Balance {
    type State = Self;

    fn state(&mut self) -> &mut Self {
        self
    }
}

impl Balance {
    async fn deposit(&mut self, _cx: &mut Turn<Self>, _: Deposit) -> u64 {
        self.cents += 1;
        self.cents
    }
}

pub(crate) async fn compare(url: &str, keys: u32) -> Result {
    println!("  busy keys: {keys}");
    let pool_sizes: &[usize] = if url.starts_with("postgres") && keys > 1 { &[16, 64] } else { &[1] };
    let mut best = 0.0_f64;
    for &connections in pool_sizes {
        let rate = by_hand(url, keys, connections).await?;
        println!("    by hand, pool of {connections:<2} {rate:>9.0} asks/s");
        best = best.max(rate);
    }
    let rate = durable(url, keys).await?;
    println!("    durable             {rate:>9.0} asks/s");
    println!("    ratio to the best   {:>9.2}", rate / best);
    Ok(())
}

async fn durable(url: &str, keys: u32) -> Result<f64> {
    let node = Node::builder().start().await?;
    let cluster = Cluster::builder().state_store(state::from_url(url)?).spawn(&node)?;
    let balances = cluster.register(IDLE_TIMEOUT, |_activation| Balance::default())?;
    cluster.join().await?;
    let rate = rate((0..keys).map(|key| balances.get(key.to_string()).untyped().clone()).collect()).await?;
    stop(cluster, node).await?;
    Ok(rate)
}

async fn by_hand(url: &str, keys: u32, connections: usize) -> Result<f64> {
    let database = Arc::new(Database::create(url, connections).await?);
    let node = Node::builder().start().await?;
    let cluster = Cluster::builder().spawn(&node)?;
    let create = move |activation| Account::new(database.clone(), &activation);
    let accounts = cluster.keyed("accounts", IDLE_TIMEOUT, create)?;
    cluster.join().await?;
    let rate = rate((0..keys).map(|key| accounts.get(key.to_string())).collect()).await?;
    stop(cluster, node).await?;
    Ok(rate)
}

/// Returns the asks per second, after a second in which the actors start.
async fn rate(actors: Vec<ClusterPid>) -> Result<f64> {
    ask_for(&actors, Duration::from_secs(1)).await?;
    let start = Instant::now();
    let asks = ask_for(&actors, Duration::from_secs(setting("BENCH_SECONDS", 5)?.into())).await?;
    Ok(asks as f64 / start.elapsed().as_secs_f64())
}

async fn ask_for(actors: &[ClusterPid], duration: Duration) -> Result<u64> {
    let end = Instant::now() + duration;
    let callers: JoinSet<_> = actors.iter().map(|actor| ask_until(actor.clone(), end)).collect();
    callers.join_all().await.into_iter().sum()
}

async fn ask_until(actor: ClusterPid, end: Instant) -> Result<u64> {
    let first = actor.ask(&Deposit).await?;
    let mut asks = 1;
    while Instant::now() < end {
        assert_eq!(actor.ask(&Deposit).await?, first + asks);
        asks += 1;
    }
    Ok(asks)
}
