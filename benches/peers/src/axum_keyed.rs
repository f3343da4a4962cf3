//! An axum handler that asks the actor of a key, under load from `wrk`.
//!
//! Each server runs in its own process on loopback, and counts the visits of each key. `wrk` shares the machine
//! with it, so the CPU time of the server separates the libraries better than their throughput does.

mod servers;

use std::process::Command;

use bars::median;

use crate::Plan;
use crate::child::{self, Program, Server};

pub(crate) use servers::serve;

const ROW: &str = "axum_keyed";
const KEYS: u64 = 10_000;
const CONNECTIONS: u64 = 64;
const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/axum_keyed/wrk.lua");

/// The result of one run of `wrk`.
struct Load {
    per_second: f64,
    p50_us: f64,
    p99_us: f64,
    cpu_us: f64,
}

pub(crate) fn measure(plan: &Plan) {
    if !plan.wants(ROW) {
        return;
    }
    if let Err(error) = Command::new("wrk").arg("--version").output() {
        eprintln!(
            "\n{ROW} was not measured: cannot run `wrk`: {error}. Install it with `apt-get install wrk`."
        );
        return;
    }
    let keys = plan.scaled(KEYS);
    let mut servers = servers::NAMES.map(|name| Server::start(&Program::current(), &["--axum", name]));
    // The first load starts the actors.
    for server in &mut servers {
        load(server, keys);
    }
    let mut loads = servers::NAMES.map(|_| Vec::new());
    let rounds = plan.rounds;
    for round in 0..rounds {
        eprintln!("{ROW}: round {} of {rounds}", round + 1);
        for turn in 0..servers.len() {
            let turn = (turn + round) % servers.len();
            loads[turn].push(load(&mut servers[turn], keys));
        }
    }
    println!("\naxum with {keys} keys under wrk, over {CONNECTIONS} connections, median of {rounds} rounds");
    println!("{:12}{:>14}{:>14}{:>14}{:>14}", "", "per second", "p50 us", "p99 us", "cpu us");
    for (name, loads) in servers::NAMES.iter().zip(&loads) {
        let of = |figure: fn(&Load) -> f64| median(loads.iter().map(figure));
        println!(
            "{name:12}{:>14.0}{:>14.0}{:>14.0}{:>14.1}",
            of(|load| load.per_second),
            of(|load| load.p50_us),
            of(|load| load.p99_us),
            of(|load| load.cpu_us),
        );
    }
}

/// Runs `wrk` for one second.
fn load(server: &mut Server, keys: u64) -> Load {
    let mut wrk = Command::new("wrk");
    wrk.args(["--threads=1", "--duration=1s", "--script", SCRIPT])
        .arg(format!("--connections={CONNECTIONS}"))
        .arg(format!("http://{}", server.address))
        .args(["--", &keys.to_string()]);
    let cpu_ns = server.cpu_ns();
    let figures = child::figures(&mut wrk);
    let cpu_us = (server.cpu_ns() - cpu_ns) as f64 / 1e3;
    let [requests, errors, duration_us, p50_us, p99_us] = figures[..] else {
        panic!("unexpected figures from wrk: {figures:?}");
    };
    assert_eq!(errors, 0.0, "requests failed");
    Load { per_second: requests * 1e6 / duration_us, p50_us, p99_us, cpu_us: cpu_us / requests }
}
