//! HTTP throughput and CPU time per request.
//!
//! Each server runs in its own process, so client time is excluded; the main result is CPU time per request.
//! All servers return the same five bytes over keep-alive connections.

mod load;
mod server;

use bars::{Limit, median};

use crate::Plan;
use crate::child::{Program, Server};
use crate::local::runtime;
use crate::measure::{Sample, Stopwatch};
use crate::report::{BASELINE, OURS, baseline_bar, number};

pub(crate) use server::serve;

const CONNECTIONS: u64 = 50;
const REQUESTS: u64 = 20_000;

/// HTTP rounds are short and vary more than the libraries differ, so many are run.
const ROUNDS_PER_ROUND: usize = 5;

/// Servers without a limit run in only one of this many rounds.
const ROUNDS_PER_OTHER: usize = 4;

/// Limit on CPU time per request, as a multiple of bare hyper's.
const HYPER_RATIO_MAX: f64 = 2.5;

pub(crate) fn measure(plan: &Plan) -> Vec<String> {
    if !plan.wants("http") {
        return Vec::new();
    }
    let runtime = runtime();
    let mut names = server::NAMES.to_vec();
    let start = |program: &Program, name: &str| Server::start(program, &["--serve", name]);
    let mut servers: Vec<_> = names.iter().map(|name| start(&Program::current(), name)).collect();
    let mut compared = 2;
    if let Some(baseline) = &plan.baseline {
        names.insert(compared, BASELINE);
        servers.insert(compared, start(baseline, OURS));
        compared += 1;
    }
    let mut samples = vec![Vec::new(); names.len()];
    let requests = plan.scaled(REQUESTS);
    let rounds = ROUNDS_PER_ROUND * plan.rounds;
    for round in 0..rounds {
        eprintln!("http: round {} of {rounds}", round + 1);
        // The compared servers run first, in rotating order.
        let others = (compared..servers.len()).filter(|_| round % ROUNDS_PER_OTHER == 0);
        for variant in (0..compared).map(|turn| (turn + round) % compared).chain(others) {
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
    for (name, samples) in names.iter().zip(&samples) {
        let sample = samples.iter().copied().fold(Sample::default(), Sample::best);
        println!("{name:16}{:>14.0}{:>14}", 1e9 / sample.wall, number(sample.cpu));
    }
    let of = |name: &'static str| {
        names.iter().zip(&samples).filter(move |(other, _)| **other == name).flat_map(|(_, all)| all)
    };
    let against = |name| median(of(OURS).zip(of(name)).map(|(ours, other)| ours.cpu / other.cpu));
    let mut bars = vec![Limit::AtMost(HYPER_RATIO_MAX).bar("actors/http", against(server::HYPER))];
    bars.extend(plan.baseline.is_some().then(|| baseline_bar("http", against(BASELINE))));
    bars
}
