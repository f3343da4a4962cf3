//! Benchmark of the overhead that Mesos adds to a CSI plugin.
//!
//! `cargo bench --bench storage` runs a framework, a master, an agent with a storage provider, and a plugin
//! in one process. They communicate over sockets, and the agent writes to the disk that holds `target`. The
//! plugin keeps its volumes in memory. Pass `operations`, `calls` or `listing` after `--` to run only that
//! part.

mod calls;
#[path = "../../peers/src/counting_allocator.rs"]
mod counting_allocator;
mod framework;
mod listing;
mod operations;
mod plugin;
mod testbed;

use std::time::Instant;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

#[tokio::main]
async fn main() -> Result<()> {
    let part = std::env::args().skip(1).find(|argument| !argument.starts_with('-'));
    let is_wanted = |name: &str| part.as_ref().is_none_or(|part| part == name);
    let mut bars = Vec::new();
    if is_wanted("operations") {
        bars.extend(Box::pin(operations::measure()).await?);
    }
    if is_wanted("calls") {
        bars.extend(calls::measure().await?);
    }
    // Runs last because it turns on allocation counting.
    if is_wanted("listing") {
        bars.extend(Box::pin(listing::measure()).await?);
    }
    bars::print_bars(&bars);
    Ok(())
}

/// Returns `count`, scaled down in a smoke test.
fn scaled(count: usize) -> usize {
    if bars::is_quick() { count.div_ceil(50) } else { count }
}

fn milliseconds_since(start: Instant) -> f64 {
    start.elapsed().as_secs_f64() * 1e3
}
