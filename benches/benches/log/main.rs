//! Benchmark of replicated log throughput, compared with the raw disk.
//!
//! `cargo bench --bench log` appends entries to a one-replica log and a three-replica log. It alternates with
//! a plain write and fsync of the same bytes, so that other disk activity affects all three equally. Data
//! goes under `TMPDIR` if set, otherwise under the current directory; it must not be an in-memory file
//! system.

use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use bars::Limit;
use libprocess::Node;
use mesos_api::v1::{AgentId, AgentInfo, MasterInfo};
use mesos_log::{Log, Network, Options, Writer};
use mesos_registrar::{Registrar, StateStorage};
use mesos_registry::Operation;
use mesos_state::{LogStorage, State};

type Error = Box<dyn std::error::Error>;

/// Entries appended per turn, and turns per variant.
const TURN: usize = 20;
const TURNS: usize = 25;

#[tokio::main]
async fn main() -> ExitCode {
    let trial = std::env::args().any(|argument| argument == "--test");
    match measure(if trial { 1 } else { TURNS }, trial).await {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("log benchmark failed: {error}");
            ExitCode::FAILURE
        }
    }
}

/// The latency of each append.
#[derive(Default)]
struct Times(Vec<Duration>);

impl Times {
    fn median(&mut self) -> f64 {
        self.0.sort_unstable();
        self.0[self.0.len() / 2].as_secs_f64()
    }

    fn print(&mut self, name: &str) {
        let total: Duration = self.0.iter().sum();
        let median = self.median();
        println!(
            "  {name:28} {:8.0} per second   median {:8.3} ms   p99 {:8.3} ms",
            self.0.len() as f64 / total.as_secs_f64(),
            median * 1e3,
            self.0[self.0.len() * 99 / 100].as_secs_f64() * 1e3,
        );
    }
}

async fn measure(turns: usize, trial: bool) -> Result<(), Error> {
    let scratch = match std::env::var_os("TMPDIR") {
        Some(_) => tempfile::tempdir()?,
        None => tempfile::tempdir_in(".")?,
    };
    let (one, three) =
        (group(&scratch.path().join("one"), 1).await?, group(&scratch.path().join("three"), 3).await?);
    let mut bars = Vec::new();
    for size in [100, 10_000, 1_000_000] {
        let data = bytes::Bytes::from(vec![7; size]);
        let mut file = File::create(scratch.path().join("bare"))?;
        let (mut bare, mut single, mut triple) = (Times::default(), Times::default(), Times::default());
        for _ in 0..turns {
            for _ in 0..TURN {
                let started = Instant::now();
                file.write_all(&data)?;
                file.sync_all()?;
                bare.0.push(started.elapsed());
            }
            append(&one.writer, &data, &mut single).await?;
            append(&three.writer, &data, &mut triple).await?;
        }
        println!("entries of {size} bytes");
        bare.print("write and fsync");
        single.print("log with one replica");
        triple.print("log with three replicas");
        bars.push((format!("log/append_{size}_to_write_and_fsync"), single.median() / bare.median()));
    }
    registrar(&scratch.path().join("registrar"), if trial { 500 } else { 50_000 }).await?;
    if !trial {
        for (name, figure) in bars {
            println!("{}", Limit::AtMost(2.25).bar(&name, figure));
        }
    }
    Ok(())
}

async fn append(writer: &Writer, data: &bytes::Bytes, times: &mut Times) -> Result<(), Error> {
    for _ in 0..TURN {
        let started = Instant::now();
        writer.append(data.clone()).await?.ok_or("another writer took over the log")?;
        times.0.push(started.elapsed());
    }
    Ok(())
}

/// A log whose replicas each have their own node and directory.
struct Group {
    writer: Writer,
    _replicas: Vec<(Node, Log)>,
}

async fn group(directory: &Path, size: usize) -> Result<Group, Error> {
    let networks: Vec<Network> = (0..size).map(|_| Network::default()).collect();
    let mut replicas = Vec::new();
    for (number, network) in networks.iter().enumerate() {
        let node = Node::builder().simplex().start().await?;
        let options = Options { quorum: size / 2 + 1, ..Options::default() };
        let log = Log::start(&node, directory.join(number.to_string()), network.clone(), options);
        replicas.push((node, log));
    }
    for network in networks {
        network.set(replicas.iter().map(|(_, log)| log.upid().clone()));
    }
    let writer = replicas[0].1.writer();
    while writer.start().await?.is_none() {}
    Ok(Group { writer, _replicas: replicas })
}

/// Measures the registrar, which batches operations that arrive during a write into the next write.
async fn registrar(directory: &Path, agents: usize) -> Result<(), Error> {
    let node = Node::builder().simplex().start().await?;
    let log = Log::start(&node, directory, Network::default(), Options::default());
    let storage = StateStorage::new(State::new(LogStorage::new(&node, &log)));
    let registrar = Registrar::start(&node, storage, mesos_registrar::Options::default());
    registrar.recover(MasterInfo::default()).await?;
    let id = |number: usize| AgentId::from(format!("6f2bb6b5-8f0c-4a35-9ef7-2f1c3b3d9a10-S{number}"));
    let info = |number| {
        std::sync::Arc::new(AgentInfo {
            id: Some(id(number)),
            hostname: format!("host-{number}"),
            ..AgentInfo::default()
        })
    };
    let print = |name: &str, count: usize, started: Instant| {
        println!("  {name:28} {:8.0} per second", count as f64 / started.elapsed().as_secs_f64());
    };
    println!("registry of {agents} agents on a one-replica log");
    let (few, started) = (agents / 500, Instant::now());
    for number in agents..agents + few {
        registrar.apply(Operation::AdmitAgent(info(number))).await??;
    }
    print("admitted sequentially", few, started);
    let steps: [(&str, &dyn Fn(usize) -> Operation); 3] = [
        ("admitted concurrently", &|number| Operation::AdmitAgent(info(number))),
        ("marked unreachable", &|number| Operation::MarkUnreachable { id: id(number), at: node.now() }),
        ("marked reachable again", &|number| Operation::MarkReachable(info(number))),
    ];
    for (name, operation) in steps {
        let started = Instant::now();
        let replies: Vec<_> = (0..agents).map(|number| registrar.apply(operation(number))).collect();
        for reply in replies {
            reply.await??;
        }
        print(name, agents, started);
    }
    node.shutdown().await;
    Ok(())
}
