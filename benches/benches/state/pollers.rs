//! Clients that poll the state continuously.

use std::process::ExitCode;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use bars::{Limit, median};
use bench_support::child::{self, Child};
use nix::sched::{CpuSet, sched_setaffinity};
use nix::sys::signal::Signal;
use nix::unistd::Pid;

use crate::cluster;
use crate::master::{Master, UpdateLatency};
use bench_support::client::{Client, Request};

/// The argument that runs this program as the pollers. It is followed by the master's address.
pub(crate) const FLAG: &str = "--pollers";

const POLLERS: usize = 16;

/// Number of `/health` requests, and the pause between them.
const CHECKS: usize = 200;
const PAUSE: Duration = Duration::from_millis(4);

/// Limit on the 99th percentile latency of status updates and `/health` during polling, in milliseconds.
const P99_MAX: f64 = 20.0;

/// Number of rounds, each without and then with polling. Many are needed because other load on the machine
/// shows first in the 99th percentile.
const ROUNDS: usize = 11;

/// Interval at which the pollers report the number of bytes read.
const REPORT_INTERVAL: Duration = Duration::from_millis(200);
static READ: AtomicUsize = AtomicUsize::new(0);

pub(crate) fn measure(master: &mut Master, quick: bool) -> Vec<String> {
    let mut pollers = Child::start([FLAG, &master.address]);
    // Wait until every poller has read the state once.
    pollers.line();
    let mut seconds = 0.0;
    let mut turn = |signal| {
        pollers.signal(signal);
        let started = cluster::now();
        let figures = (health(master), master.update_latency(cluster::now()));
        if signal == Signal::SIGCONT {
            seconds += cluster::now() - started;
        }
        figures
    };
    let rounds = (0..if quick { 1 } else { ROUNDS }).map(|_| (turn(Signal::SIGSTOP), turn(Signal::SIGCONT)));
    let (alone, polled): (Vec<_>, Vec<_>) = rounds.unzip();
    let rate = bytes_read(&mut pollers) / 1e9 / seconds;
    println!("{:<14}{:>12}{:>12}{:>16}", "readers", "update, us", "its p99", "/health p99, ms");
    let [_, (health, polled)] = [(0, alone), (POLLERS, polled)].map(|(readers, rounds)| {
        let (health, update_latency): (Vec<f64>, Vec<UpdateLatency>) = rounds.into_iter().unzip();
        let (health, UpdateLatency { median, p99 }) =
            (median(health), UpdateLatency::median_of(&update_latency));
        let each: Vec<String> = update_latency.iter().map(|round| format!("{:.0}", round.p99)).collect();
        println!(
            "{readers:<14}{median:>12.0}{p99:>12.0}{health:>16.3}   p99 of each round: {}",
            each.join(" ")
        );
        (health, p99)
    });
    println!("Total poller throughput: {rate:.2} GB/s.\n");
    vec![
        Limit::AtMost(P99_MAX).bar("state/polled/health_p99_ms", health),
        Limit::AtMost(P99_MAX).bar("state/polled/update_p99_ms", polled / 1e3),
    ]
}

/// Returns the bytes that the pollers have read so far, excluding their first responses.
fn bytes_read(pollers: &mut Child) -> f64 {
    let now = cluster::now();
    loop {
        let line = pollers.line();
        let (time, bytes) = line.split_once(' ').expect("expected two numbers");
        if time.parse::<f64>().expect("invalid timestamp") >= now {
            return bytes.parse().expect("invalid byte count");
        }
    }
}

/// Returns the 99th percentile latency of `/health`, in milliseconds.
fn health(master: &Master) -> f64 {
    let mut client = Client::connect(&master.address);
    let mut check = || {
        thread::sleep(PAUSE);
        let started = Instant::now();
        client.fetch_len(&Request::get("/health"));
        started.elapsed().as_secs_f64() * 1e3
    };
    let mut took: Vec<f64> = (0..CHECKS).map(|_| check()).collect();
    took.sort_by(f64::total_cmp);
    took[CHECKS * 99 / 100]
}

/// Polls the state at low priority on one core until standard input is closed.
pub(crate) fn child(arguments: &[String]) -> ExitCode {
    let address = arguments.iter().skip_while(|argument| *argument != FLAG).nth(1);
    let address = address.expect("the master's address is required").clone();
    // The threads spawned below inherit this thread's priority and affinity.
    stout::lower_priority();
    let mut core = CpuSet::new();
    core.set(thread::available_parallelism().map_or(0, |cores| cores.get() - 1)).expect("invalid core index");
    sched_setaffinity(Pid::from_raw(0), &core).expect("failed to set the CPU affinity");
    let (read, has_read) = mpsc::channel();
    for _ in 0..POLLERS {
        let (address, read) = (address.clone(), read.clone());
        thread::spawn(move || {
            let mut client = Client::connect(&address);
            client.fetch_len(&Request::get("/state"));
            read.send(()).expect("the receiver was dropped");
            loop {
                READ.fetch_add(client.fetch_len(&Request::get("/state")), Ordering::Relaxed);
            }
        });
    }
    has_read.iter().take(POLLERS).for_each(drop);
    println!("reading");
    thread::spawn(|| {
        loop {
            thread::sleep(REPORT_INTERVAL);
            println!("{} {}", cluster::now(), READ.load(Ordering::Relaxed));
        }
    });
    child::serve(async {})
}
