//! A log on three machines: one writes as fast as it can, and removes what is old now and then; another reads along,
//! without getting in its way.
//!
//! Each machine is a node of its own here, with its own directory. A follower sees every entry, the last one at the
//! latest once there is a later one. It would miss what is removed before it comes to it, so the writer removes only
//! what was read.
//!
//! ```text
//! cargo run --release --example replicated_log
//! ```

use std::error::Error;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

use libprocess::Node;
use mesos_log::{Log, Network, Options, Reader, Writer};

/// So many entries are written.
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
    println!("{ENTRIES} entries written by one machine, undisturbed");
    let begin = reader.beginning().await?;
    println!("all of them read by another in {rounds} rounds; its log begins at {begin} now");
    for (node, _) in machines {
        node.shutdown().await;
    }
    Ok(())
}

/// Starts three replicas and tells each of the others.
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
    // The follower sees the last entry once there is something behind it.
    writer.append("end").await?.ok_or("another writer has started")?;
    Ok(())
}

/// Reads all entries; says in how many rounds.
async fn follow(reader: &Reader, unread: &AtomicU64) -> Result<u64, Box<dyn Error>> {
    let (mut seen, mut rounds) = (0, 0);
    while seen < ENTRIES {
        // It fails as long as there is nothing to read.
        let Ok(end) = reader.catchup().await else { continue };
        let next = unread.load(Ordering::Relaxed);
        if next > end {
            continue;
        }
        for entry in reader.read(next, end).await? {
            seen += 1;
            assert_eq!(entry.data, seen.to_string(), "each entry comes once, and in its turn");
        }
        unread.store(end + 1, Ordering::Relaxed);
        rounds += 1;
    }
    Ok(rounds)
}
