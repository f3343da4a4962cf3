//! A replicated log with three replicas. One writes as fast as it can and periodically truncates old entries;
//! another follows the log without disrupting the writer.
//!
//! Each replica has its own node and directory. A follower sees every entry, although the last one may become
//! visible only after a later one is written. It would miss entries that are truncated before it reaches
//! them, so the writer truncates only entries that have been read.
//!
//! ```text
//! cargo run --release --example replicated_log
//! ```

use std::error::Error;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

use libprocess::Node;
use mesos_log::{Log, Network, Options, Reader, Writer};

/// The number of entries to write.
const ENTRIES: u64 = 500;

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let directory = tempfile::tempdir()?;
    let machines = start(directory.path()).await?;
    let writer = machines[0].1.writer();
    while writer.start().await?.is_none() {}
    // The first position that the follower has not read.
    let unread = AtomicU64::new(1);
    let reader = machines[1].1.reader();
    let ((), rounds) = tokio::try_join!(write(&writer, &unread), follow(&reader, &unread))?;
    println!("{ENTRIES} entries written by one replica without interruption");
    let begin = reader.beginning().await?;
    println!("all entries read by another replica in {rounds} rounds; its log now begins at {begin}");
    for (node, _) in machines {
        node.shutdown().await;
    }
    Ok(())
}

/// Starts three replicas and adds them to one network.
async fn start(directory: &Path) -> Result<Vec<(Node, Log)>, Box<dyn Error>> {
    let network = Network::default();
    let mut machines = Vec::new();
    for number in 1..=3 {
        let node = Node::builder().start().await?;
        let options = Options { quorum: 2, ..Options::default() };
        let log = Log::start(&node, directory.join(format!("machine-{number}")), network.clone(), options);
        machines.push((node, log));
    }
    network.set(machines.iter().map(|(_, log)| log.upid().clone()));
    for (_, log) in &machines {
        log.recovered().await?;
    }
    Ok(machines)
}

async fn write(writer: &Writer, unread: &AtomicU64) -> Result<(), Box<dyn Error>> {
    for number in 1..=ENTRIES {
        writer.append(number.to_string()).await?.ok_or("another writer has started")?;
        if number % 100 == 0 {
            writer.truncate(unread.load(Ordering::Relaxed)).await?.ok_or("another writer has started")?;
        }
    }
    // The follower sees the last entry once another entry follows it.
    writer.append("end").await?.ok_or("another writer has started")?;
    Ok(())
}

/// Reads all entries and returns the number of rounds that took.
async fn follow(reader: &Reader, unread: &AtomicU64) -> Result<u64, Box<dyn Error>> {
    let (mut seen, mut rounds) = (0, 0);
    while seen < ENTRIES {
        // Catching up fails until there is something to read.
        let Ok(end) = reader.catchup().await else { continue };
        let next = unread.load(Ordering::Relaxed);
        if next > end {
            continue;
        }
        for entry in reader.read(next, end).await? {
            seen += 1;
            assert_eq!(entry.data, seen.to_string(), "entries are read once and in order");
        }
        unread.store(end + 1, Ordering::Relaxed);
        rounds += 1;
    }
    Ok(rounds)
}
