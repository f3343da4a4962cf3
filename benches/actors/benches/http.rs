//! How many HTTP requests a second, and how much processor time is one?
//!
//! Each server is a process of its own, so that the time of the clients does not count; what counts is
//! processor time a request. All answer the same five bytes, over connections that stay open.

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

/// They are short, and one differs from the next by more than the libraries do.
const ROUNDS_PER_ROUND: usize = 20;

/// The servers that no limit is about take part in one of so many rounds.
const ROUNDS_PER_OTHER: usize = 4;

/// So many times the processor time of bare hyper a request may take.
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
        // The two that are compared come first, each of them before the other in turns.
        let others = (2..servers.len()).filter(|_| round % ROUNDS_PER_OTHER == 0);
        for who in [round % 2, 1 - round % 2].into_iter().chain(others) {
            let (server, samples) = (&mut servers[who], &mut samples[who]);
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

/// A server in a process of its own, which ends with this handle.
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
            .expect("this program starts");
        let input = child.stdin.take().expect("it is piped");
        let output = BufReader::new(child.stdout.take().expect("it is piped"));
        let mut server = Self { child, input, output, address: String::new() };
        server.address = server.line();
        server
    }

    /// Its processor time so far.
    fn cpu_ns(&mut self) -> u64 {
        writeln!(self.input, "cpu").expect("the server lives");
        self.line().parse().expect("the server prints a number")
    }

    fn line(&mut self) -> String {
        let mut line = String::new();
        self.output.read_line(&mut line).expect("the server lives");
        line.trim().to_owned()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // It is gone already, or goes now.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// What a server process prints when it is asked for its processor time, until nobody asks any more.
fn answer_for_cpu_time(address: impl std::fmt::Display) -> ExitCode {
    println!("{address}");
    for line in std::io::stdin().lines() {
        if line.is_err() {
            break;
        }
        println!("{}", crate::measure::cpu_ns());
    }
    ExitCode::SUCCESS
}
