//! The time of one ask over loopback, with one in flight.
//!
//! Run `cargo run --release --manifest-path benches/remoting/Cargo.toml`. Each process has a tokio runtime with two
//! workers. kameo and ractor have one node per process, so the comparison with them uses two processes. In a virtual
//! machine, waking an idle core can take several times as long as an ask, which hides all differences. The limits
//! therefore apply with both processes on one core. This needs `taskset`.

mod bare_hyper;
mod ours;
mod with_kameo;
mod with_ractor;

use std::io::{BufRead, BufReader, Read};
use std::process::{Command, Stdio};
use std::time::Instant;

use bars::Limit;

const ROUNDS: usize = 9;
const WARM_UP: u64 = 500;
const ASKS: u64 = 5_000;

const HYPER: &str = "hyper";
const OURS: &str = "libprocess";
const ROUTED: &str = "routed";
const IN_TWO_PROCESSES: [&str; 4] = [HYPER, OURS, "kameo", "ractor"];
const IN_ONE_PROCESS: [&str; 3] = [HYPER, OURS, ROUTED];

#[derive(Clone, Copy)]
enum Cores {
    One,
    All,
}

/// Starts a counter, and returns what a client needs to reach it.
async fn serve(name: &str) -> String {
    match name {
        HYPER => bare_hyper::serve().await,
        "kameo" => with_kameo::serve().await,
        "ractor" => with_ractor::serve().await,
        _ => ours::serve().await,
    }
}

/// Returns the microseconds of one ask.
async fn measure(name: &str, server: &str) -> f64 {
    match name {
        HYPER => bare_hyper::measure(server).await,
        "kameo" => with_kameo::measure(server).await,
        "ractor" => with_ractor::measure(server).await,
        _ => ours::measure(server).await,
    }
}

/// `ask` must increment the counter and return its value.
async fn time(mut ask: impl AsyncFnMut() -> u64) -> f64 {
    let mut began = Instant::now();
    for expected in 1..=WARM_UP + ASKS {
        assert_eq!(ask().await, expected);
        if expected == WARM_UP {
            began = Instant::now();
        }
    }
    began.elapsed().as_secs_f64() * 1e6 / ASKS as f64
}

fn child(arguments: Vec<String>) {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build();
    let runtime = runtime.expect("failed to start the runtime");
    let working = runtime.spawn(async move {
        match &arguments[..] {
            [role, name] if role == "serve" => serve(name).await,
            [_, name, server] => measure(name, server).await.to_string(),
            [_, name] if name == ROUTED => ours::measure_routed().await.to_string(),
            [_, name] => measure(name, &serve(name).await).await.to_string(),
            _ => panic!("this benchmark takes no arguments"),
        }
    });
    println!("{}", runtime.block_on(working).expect("the benchmark has failed"));
    // The parent closes this when it no longer needs the server.
    let _ = std::io::stdin().read(&mut [0]);
    std::process::exit(0);
}

/// Runs this program, and passes its first line to `then` while it runs.
fn with_child<T>(cores: Cores, arguments: &[&str], then: impl FnOnce(&str) -> T) -> T {
    let program = std::env::current_exe().expect("this program has no path");
    let mut command = Command::new(&program);
    if let Cores::One = cores {
        command = Command::new("taskset");
        command.args(["--cpu-list", "0"]).arg(program);
    }
    let mut child = command
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("failed to start");
    let line = child.stdout.take().and_then(|output| BufReader::new(output).lines().next()?.ok());
    let result = then(&line.expect("the child process has failed"));
    child.wait().expect("failed to wait for the child process");
    result
}

/// Prints the median of each competitor, and returns a function that looks it up.
fn compare<const N: usize>(
    title: &str,
    names: [&'static str; N],
    sample: impl Fn(&str) -> f64,
) -> impl Fn(&str) -> f64 {
    let rounds: Vec<_> = (0..ROUNDS).map(|_| names.map(&sample)).collect();
    let medians: [f64; N] =
        std::array::from_fn(|index| bars::median(rounds.iter().map(|round| round[index])));
    println!("\n{title:<30}{:>8}{:>14}", "us", "times hyper");
    for (name, median) in names.iter().zip(medians) {
        println!("{name:<30}{median:>8.1}{:>14.2}", median / medians[0]);
    }
    move |name| names.iter().zip(medians).find(|(known, _)| **known == name).expect("an unknown name").1
}

fn main() {
    let arguments: Vec<_> = std::env::args().skip(1).collect();
    if !arguments.is_empty() {
        return child(arguments);
    }
    let number = |line: &str| line.parse().expect("the child process did not print a number");
    let one =
        compare("in one process", IN_ONE_PROCESS, |name| with_child(Cores::All, &["measure", name], number));
    let across = |cores, name: &str| {
        with_child(cores, &["serve", name], |server| with_child(cores, &["measure", name, server], number))
    };
    let two = compare("in two processes on one core", IN_TWO_PROCESSES, |name| across(Cores::One, name));
    let _ = compare("in two processes on any core", IN_TWO_PROCESSES, |name| across(Cores::All, name));
    let bars = [
        Limit::AtMost(1.1).bar("remoting/one_process/times_hyper", one(OURS) / one(HYPER)),
        Limit::AtMost(1.2).bar("remoting/one_process/routed_times_remote", one(ROUTED) / one(OURS)),
        Limit::AtMost(1.1).bar("remoting/two_processes/times_hyper", two(OURS) / two(HYPER)),
        Limit::AtMost(1.0).bar("remoting/two_processes/times_kameo", two(OURS) / two("kameo")),
        Limit::AtMost(1.0).bar("remoting/two_processes/times_ractor", two(OURS) / two("ractor")),
        Limit::AtMost(1.1).bar("remoting/store_load_with_many_keys", ours::growth_of_store_load()),
    ];
    println!("\n{}", bars.join("\n"));
}
