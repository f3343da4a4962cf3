//! Compares the master of this workspace with that of another `mesos` binary, over the wire.
//!
//! Run with `cargo bench --bench versions -- --baseline PATH [failover|state]`. The two binaries take turns, each
//! round has a new master, and the medians are reported. The limits apply to a build of release 0.1.1.

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::time::Instant;

use bars::{Limit, median};
use bench_support::agents::Agents;
use bench_support::arguments::Syntax;
use bench_support::binary;
use bench_support::client::{Client, Request};
use bench_support::daemon::{Daemon, free_port, get, until, until_metric};
use bench_support::shape::Shape;
use bench_support::usage::cpu_when_idle;
use libprocess::Node;
use tokio::runtime::Runtime;

const ROUNDS: usize = 15;

const FAILOVER: Shape = Shape::new(10_000, 5, 2);
const STATE: Shape = Shape::new(5_000, 5, 2);

const GET_STATE: &str = r#"{"type":"GET_STATE"}"#;

/// The documents, each with the limit of its ratio.
const DOCUMENTS: [(&str, Request<'static>, f64); 3] = [
    ("state/v0_json", Request::get("/state"), 0.5),
    (
        "state/v1_protobuf",
        Request { path: "/api/v1", call: GET_STATE, accept: "application/x-protobuf" },
        0.5,
    ),
    ("state/v1_json", Request { path: "/api/v1", call: GET_STATE, accept: "application/json" }, 1.1),
];

/// A leading master.
struct Master {
    daemon: Daemon,
    address: String,
}

impl Master {
    fn start(mesos: &Path, directory: &Path) -> Self {
        let port = free_port();
        let mut command = Command::new(mesos);
        command.args(["master", "--ip=127.0.0.1", &format!("--port={port}")]);
        command.arg(format!("--work_dir={}", directory.display()));
        let daemon = Daemon::start(&mut command, &directory.join("master.log"));
        let address = format!("127.0.0.1:{port}");
        until_metric(&address, "master/elected", 1.0);
        until("the registry", || get(&address, "/metrics/snapshot")["registrar/state_store_ms"].is_number());
        Self { daemon, address }
    }

    /// Lets agents reregister, and calls `measure` while they are connected and the master is idle.
    fn with_agents(&self, shape: Shape, measure: impl FnOnce() -> f64) -> f64 {
        let runtime = Runtime::new().expect("failed to start the runtime");
        let node = runtime.block_on(Node::builder().start()).expect("failed to start a node on loopback");
        let pid = format!("master@{}", self.address).parse().expect("invalid master address");
        runtime.block_on(Agents::start(&node, &pid, shape.messages()).reregister());
        cpu_when_idle(|| self.daemon.cpu());
        let figure = measure();
        runtime.block_on(async { node.shutdown().await });
        figure
    }
}

/// Returns a master's CPU time from its start until all agents have reregistered. A predecessor has left them in
/// the registry.
fn failover(mesos: &Path, shape: Shape) -> f64 {
    let directory = tempfile::tempdir().expect("failed to create a directory");
    let run = || {
        let master = Master::start(mesos, directory.path());
        master.with_agents(shape, || master.daemon.cpu().as_secs_f64())
    };
    run();
    run()
}

/// Returns the time of the first request for a document.
fn first_read(mesos: &Path, shape: Shape, request: &Request<'_>) -> f64 {
    let directory = tempfile::tempdir().expect("failed to create a directory");
    let master = Master::start(mesos, directory.path());
    master.with_agents(shape, || {
        let mut client = Client::connect(&master.address);
        let began = Instant::now();
        client.fetch_len(request);
        began.elapsed().as_secs_f64()
    })
}

/// Prints the medians of both binaries, and returns the bar for their ratio.
fn compare(binaries: &[PathBuf; 2], name: &str, limit: f64, measure: impl Fn(&Path) -> f64) -> String {
    let rounds = if bars::is_quick() { 1 } else { ROUNDS };
    let samples: Vec<_> = (0..rounds).map(|_| binaries.each_ref().map(|mesos| measure(mesos))).collect();
    let [ours, baseline] = [0, 1].map(|side| median(samples.iter().map(|sample| sample[side])));
    println!("{name:<20}{ours:>12.3}{baseline:>14.3}{:>8.2}", ours / baseline);
    Limit::AtMost(limit).bar(&format!("versions/{name}"), ours / baseline)
}

fn main() -> ExitCode {
    let syntax = Syntax { program_flag: Some("--baseline"), parts: &["failover", "state"], count_min: None };
    let arguments = syntax.read();
    let Some(baseline) = arguments.program.clone() else {
        println!(
            "Skipped: name another mesos binary with 'cargo bench --bench versions -- --baseline PATH'."
        );
        return ExitCode::SUCCESS;
    };
    let binaries = [binary::mesos(), baseline];
    let scaled =
        |shape: Shape| if bars::is_quick() { Shape { agents: shape.agents / 100, ..shape } } else { shape };
    println!("{:<20}{:>12}{:>14}{:>8}", "", "this, s", "baseline, s", "ratio");
    let mut bars = Vec::new();
    if arguments.selects("failover", true) {
        bars.push(compare(&binaries, "failover/cpu", 2.0 / 3.0, |mesos| failover(mesos, scaled(FAILOVER))));
    }
    if arguments.selects("state", true) {
        for (name, request, limit) in DOCUMENTS {
            bars.push(compare(&binaries, name, limit, |mesos| first_read(mesos, scaled(STATE), &request)));
        }
    }
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}
