//! Measures durable actors on PostgreSQL, which it starts, and on SQLite. Both wait for the disk.
//!
//! ```sh
//! cargo bench -p libprocess-cluster --bench durable [-- asks|reminders]
//! ```
//!
//! `BENCH_KEYS` (1000), `BENCH_SECONDS` (5) and `BENCH_REMINDERS` (1000000) set the sizes. The databases are in
//! `TMPDIR`, which should be on a real disk.

#[path = "durable/asks.rs"]
mod asks;
#[path = "durable/by_hand.rs"]
mod by_hand;
#[cfg(unix)]
#[path = "../tests/postgres.rs"]
#[expect(dead_code, reason = "the tests use the rest")]
mod postgres;
#[path = "durable/reminders.rs"]
mod reminders;

use std::env;

use libprocess::Node;
use libprocess_cluster::Cluster;

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

fn setting(name: &str, default: u32) -> Result<u32> {
    Ok(env::var(name).map_or(Ok(default), |value| value.parse())?)
}

async fn stop(cluster: Cluster, node: Node) -> Result {
    cluster.leave().await?;
    node.shutdown().await;
    Ok(())
}

#[tokio::main]
async fn main() -> Result {
    if let Ok(url) = env::var(reminders::PROBE_VARIABLE) {
        return reminders::probe(&url).await;
    }
    let part = env::args().skip(1).find(|argument| !argument.starts_with('-'));
    if part.as_ref().is_some_and(|part| part != "asks" && part != "reminders") {
        return Err("expected 'asks', 'reminders' or no argument".into());
    }
    #[cfg(unix)]
    if let Some(server) = postgres::Postgres::start_with("fsync = on") {
        println!("PostgreSQL");
        measure(&server.url(), part.as_deref()).await?;
    }
    let directory = tempfile::tempdir()?;
    println!("SQLite");
    measure(&format!("sqlite:{}", directory.path().join("state.db").display()), part.as_deref()).await
}

async fn measure(url: &str, part: Option<&str>) -> Result {
    if part.is_none_or(|part| part == "asks") {
        asks::compare(url, setting("BENCH_KEYS", 1000)?).await?;
        asks::compare(url, 1).await?;
    }
    if part.is_none_or(|part| part == "reminders") {
        reminders::compare(url, setting("BENCH_REMINDERS", 1_000_000)?).await?;
    }
    Ok(())
}
