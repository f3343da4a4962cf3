//! The latency of asks while the actors of another type block their threads.
//!
//! Tokio tasks keep every blocking actor busy. A thread outside the runtime starts one task for each measured ask,
//! on a fixed schedule. The latency counts from the time when the ask was due, so a stalled runtime cannot hide its
//! delay by sending less, and tokio's millisecond timer plays no part. It includes the time to wake that thread,
//! which the line `no blocking` shows.

mod blockers;

use std::process::ExitCode;
use std::sync::{Arc, OnceLock};
use std::thread::sleep;
use std::time::{Duration, Instant};

use bars::{Limit, median};
use tokio::runtime::Handle;

use self::blockers::{WithBlockers, blocks};
use crate::Plan;
use crate::bare::Tokio;
use crate::child::Program;
use crate::library::{Actor, Gate, Worker};
use crate::local::runtime;
use crate::measure::Sample;
use crate::ours::Libprocess;
use crate::peers::actix::Actix;
use crate::peers::kameo::Kameo;
use crate::peers::ractor::Ractor;
use crate::peers::xtra::Xtra;
use crate::report::OURS;

const ROW: &str = "blocking_mix";

const BLOCKERS: usize = 32;
/// How long each handler of a blocking actor takes.
const BLOCK: Duration = Duration::from_millis(10);
/// The actors whose asks are measured.
const OTHERS: usize = 100;
const ASKS: u64 = 4000;
const ASK_INTERVAL: Duration = Duration::from_micros(500);
/// How long replies are awaited after the last ask. A missing reply counts as if it had arrived then.
const REPLY_WAIT_MAX: Duration = Duration::from_secs(1);

/// A sample takes seconds, so one is taken for this many rounds of the other rows.
const ROUNDS_PER_SAMPLE: usize = 4;

const P99_MILLISECONDS_MAX: f64 = 1.0;

/// Takes the number of blocking actors and of asks.
type Measure = fn(usize, u32) -> Figures;
/// The median and p99 latency in milliseconds, the missing replies, and the blocking handlers per second.
type Figures = [f64; 4];

const COMPETITORS: [(&str, usize, Measure); 7] = [
    ("no blocking", 0, sample::<Tokio>),
    ("tokio", BLOCKERS, sample::<Tokio>),
    (OURS, BLOCKERS, sample::<Libprocess>),
    ("actix", BLOCKERS, sample::<Actix<2>>),
    ("ractor", BLOCKERS, sample::<Ractor>),
    ("kameo", BLOCKERS, sample::<Kameo>),
    ("xtra", BLOCKERS, sample::<Xtra>),
];

pub(crate) fn measure(plan: &Plan) -> Vec<String> {
    if !plan.wants(ROW) {
        return Vec::new();
    }
    let (rounds, asks) = (plan.rounds.div_ceil(ROUNDS_PER_SAMPLE), plan.scaled(ASKS).to_string());
    let mut samples = COMPETITORS.map(|_| Vec::new());
    for round in 0..rounds {
        eprintln!("{ROW}: round {} of {rounds}", round + 1);
        for ((name, ..), samples) in COMPETITORS.iter().zip(&mut samples) {
            samples.push(Program::current().figures(&["--mix", name, &asks]));
        }
    }
    println!("\n{asks} asks while {BLOCKERS} other actors block for {BLOCK:?}, median of {rounds} rounds");
    println!("{:12}{:>14}{:>14}{:>14}{:>20}", "", "p50 ms", "p99 ms", "no reply", "blocks per second");
    let mut bars = Vec::new();
    for ((name, ..), samples) in COMPETITORS.iter().zip(&samples) {
        let [p50, p99, missing, blocks]: Figures =
            std::array::from_fn(|at| median(samples.iter().map(|figures| figures[at])));
        println!("{name:12}{p50:>14.3}{p99:>14.3}{missing:>14.0}{blocks:>20.0}");
        if *name == OURS {
            bars.push(Limit::AtMost(P99_MILLISECONDS_MAX).bar(&format!("actors/{ROW}/p99_ms"), p99));
        }
    }
    bars
}

/// Prints the figures of one sample.
pub(crate) fn child(name: &str, asks: &str) -> ExitCode {
    let competitor = COMPETITORS.iter().find(|(other, ..)| *other == name);
    let (Some((_, blockers, measure)), Ok(asks)) = (competitor, asks.parse()) else {
        eprintln!("unknown library '{name}' or invalid count '{asks}'");
        return ExitCode::FAILURE;
    };
    println!("{}", measure(*blockers, asks).map(|figure| figure.to_string()).join(" "));
    ExitCode::SUCCESS
}

fn sample<L: WithBlockers>(blockers: usize, asks: u32) -> Figures {
    // Dropping the runtime would wait for its workers, which may never become free.
    let runtime = Box::leak(Box::new(runtime()));
    let library = Box::leak(Box::new(L::start(runtime.handle())));
    let spawn_other = |place| runtime.block_on(library.spawn(place, Worker::new(Gate::new(1))));
    let others: Vec<_> = (0..OTHERS).map(spawn_other).collect();
    let blockers: Vec<_> =
        (0..blockers).map(|place| runtime.block_on(library.spawn_blocker(place))).collect();
    for blocker in blockers {
        runtime.spawn(async move {
            loop {
                L::ask_blocker(&blocker).await;
            }
        });
    }

    // In this warm-up, libprocess moves the blocking type to threads of its own.
    ask_steadily(runtime.handle(), &others, asks / 2);
    let (started, blocks_before) = (Instant::now(), blocks());
    let asks = ask_steadily(runtime.handle(), &others, asks);
    let block_rate = (blocks() - blocks_before) as f64 / started.elapsed().as_secs_f64();

    let missing = || asks.iter().filter(|ask| ask.answered.get().is_none()).count();
    let deadline = Instant::now() + REPLY_WAIT_MAX;
    while missing() > 0 && Instant::now() < deadline {
        sleep(BLOCK);
    }
    let latency = |ask: &Ask| ask.answered.get().unwrap_or(&deadline).duration_since(ask.due);
    let latencies = asks.iter().map(|ask| u32::try_from(latency(ask).as_nanos()).unwrap_or(u32::MAX));
    let sample = Sample::default().with_latencies(latencies.collect());
    [sample.p50 / 1e6, sample.p99 / 1e6, missing() as f64, block_rate]
}

struct Ask {
    due: Instant,
    answered: OnceLock<Instant>,
}

/// Asks the actors in turn, each time from a new task. It does not wait for the replies.
fn ask_steadily(tokio: &Handle, actors: &[impl Actor], count: u32) -> Arc<[Ask]> {
    let started = Instant::now();
    let asks: Arc<[Ask]> =
        (1..=count).map(|n| Ask { due: started + ASK_INTERVAL * n, answered: OnceLock::new() }).collect();
    for (at, actor) in (0..asks.len()).zip(actors.iter().cycle()) {
        let (asks, actor) = (Arc::clone(&asks), actor.clone());
        sleep(asks[at].due.saturating_duration_since(Instant::now()));
        tokio.spawn(async move {
            actor.bump().await;
            asks[at].answered.get_or_init(Instant::now);
        });
    }
    asks
}
