//! HTTP throughput and CPU time per request.
//!
//! Each server runs in its own process, so client time is excluded; the main result is CPU time per request.
//! All servers return the same five bytes over keep-alive connections.

mod load;
mod server;

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdin, ChildStdout, ExitCode, Stdio};

use bars::{Limit, median};

use crate::local::runtime;
use crate::measure::{Sample, Stopwatch};
use crate::report::number;
use crate::{Plan, child};

pub(crate) use server::serve;

const CONNECTIONS: u64 = 50;
const REQUESTS: u64 = 20_000;

/// HTTP rounds are short and vary more than the libraries differ, so many are run.
const ROUNDS_PER_ROUND: usize = 20;

/// Servers without a limit run in only one of this many rounds.
const ROUNDS_PER_OTHER: usize = 4;

/// Limit on CPU time per request, as a multiple of bare hyper's.
const HYPER_RATIO_MAX: f64 = 2.5;

pub(crate) fn measure(plan: &Plan) -> Vec<String> {
    if !plan.wants("http") {
        return Vec::new();
    }
    let runtime = runtime();
    let mut servers = server::NAMES.map(Server::start);
    let mut samples = server::NAMES.map(|_| Vec::new());
    let requests = plan.scaled(REQUESTS);
    let rounds = ROUNDS_PER_ROUND * plan.rounds();
    for round in 0..rounds {
        eprintln!("http: round {} of {rounds}", round + 1);
        // The two compared servers run first, in alternating order.
        let others = (2..servers.len()).filter(|_| round % ROUNDS_PER_OTHER == 0);
        for variant in [round % 2, 1 - round % 2].into_iter().chain(others) {
            let (server, samples) = (&mut servers[variant], &mut samples[variant]);
            let address = server.address.clone();
            let ask = |requests| runtime.block_on(load::run(&address, CONNECTIONS, requests / CONNECTIONS));
            ask(requests / 10);
            let (cpu, watch) = (server.cpu_ns(), Stopwatch::start());
            ask(requests);
            let sample = Sample { cpu: f64::NAN, ..watch.stop(requests) };
            let cpu = (server.cpu_ns() - cpu) as f64 / requests as f64;
            samples.push(Sample { cpu, ..sample });
        }
    }
    println!("\nHTTP requests over {CONNECTIONS} connections, best of {rounds} rounds");
    println!("{:16}{:>14}{:>14}", "", "per second", "cpu ns");
    for (name, samples) in server::NAMES.iter().zip(&samples) {
        let sample = samples.iter().copied().fold(Sample::default(), Sample::best);
        println!("{name:16}{:>14.0}{:>14}", 1e9 / sample.wall, number(sample.cpu));
    }
    let of = |name: &'static str| {
        server::NAMES.iter().zip(&samples).filter(move |(other, _)| **other == name).flat_map(|(_, all)| all)
    };
    let ratios = of(server::OURS).zip(of(server::HYPER)).map(|(ours, hyper)| ours.cpu / hyper.cpu);
    vec![Limit::AtMost(HYPER_RATIO_MAX).bar("actors/http", median(ratios))]
}

/// A server in a child process, killed when this handle is dropped.
struct Server {
    child: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    address: String,
}

impl Server {
    fn start(name: &str) -> Self {
        let mut child = child::command(&["--serve", name])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("failed to start the child process");
        let input = child.stdin.take().expect("stdin is piped");
        let output = BufReader::new(child.stdout.take().expect("stdout is piped"));
        let mut server = Self { child, input, output, address: String::new() };
        server.address = server.line();
        server
    }

    /// Returns the server's CPU time so far.
    fn cpu_ns(&mut self) -> u64 {
        writeln!(self.input, "cpu").expect("failed to write to the server");
        self.line().parse().expect("the server did not print a number")
    }

    fn line(&mut self) -> String {
        let mut line = String::new();
        self.output.read_line(&mut line).expect("failed to read from the server");
        line.trim().to_owned()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // Errors only mean that the process has already exited.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Prints the server's address, then its CPU time for each line of input until standard input is closed.
fn report_cpu_time(address: impl std::fmt::Display) -> ExitCode {
    println!("{address}");
    for line in std::io::stdin().lines() {
        if line.is_err() {
            break;
        }
        println!("{}", crate::measure::cpu_ns());
    }
    ExitCode::SUCCESS
}
