//! Benchmarks of messaging, run for each library in turn.

use std::process::ExitCode;
use std::sync::mpsc;
use std::time::Duration;

use tokio::runtime::{Builder, Handle, Runtime};

use crate::bare::Tokio;
use crate::child::Program;
use crate::library::Library;
use crate::measure::Sample;
use crate::ours::Libprocess;
use crate::peers::actix::Actix;
use crate::peers::kameo::Kameo;
use crate::peers::ractor::Ractor;
use crate::peers::xtra::Xtra;
use crate::report::{BASELINE, Figure, OURS, Results, Role, Row};
use crate::{Plan, call, work};

/// Far longer than any sample takes; exceeding it indicates a hang.
const SAMPLE_WAIT_MAX: Duration = Duration::from_secs(120);

/// The limits for an ask from a tokio task against the fastest crate, with a synchronous and an async handler.
const SYNC_RATIO_MAX: f64 = 0.8;
const ASYNC_RATIO_MAX: f64 = 1.0;

#[derive(Clone, Copy)]
enum Work {
    Tell { producers: u64 },
    Ask { clients: u64 },
    Latency { clients: u64 },
    TokioAsk { clients: u64, awaits: bool },
    RemoteAsk,
    TimerLateness,
    PingPong,
    Pairs,
    Ring,
    FanOut,
    LifeCycle,
    Timers,
}

/// Each row's name and metric, its workload, and its operations per round.
const ROWS: [(Row, Work, u64); 18] = [
    (Row::new("tell_1", Figure::Wall), Work::Tell { producers: 1 }, 1_000_000),
    (Row::new("tell_4", Figure::Wall), Work::Tell { producers: 4 }, 1_000_000),
    (Row::new("ask_1", Figure::Wall), Work::Ask { clients: 1 }, 100_000),
    (Row::new("ask_100", Figure::Wall), Work::Ask { clients: 100 }, 300_000),
    (
        Row::new("tokio_ask_1", Figure::Wall).at_most(SYNC_RATIO_MAX).limited_by_tokio(),
        Work::TokioAsk { clients: 1, awaits: false },
        100_000,
    ),
    (
        Row::new("tokio_ask_100", Figure::Wall).at_most(SYNC_RATIO_MAX).limited_by_tokio(),
        Work::TokioAsk { clients: 100, awaits: false },
        300_000,
    ),
    (
        Row::new("async_1", Figure::Wall).at_most(ASYNC_RATIO_MAX),
        Work::TokioAsk { clients: 1, awaits: true },
        50_000,
    ),
    (
        Row::new("async_100", Figure::Wall).at_most(ASYNC_RATIO_MAX),
        Work::TokioAsk { clients: 100, awaits: true },
        300_000,
    ),
    (Row::new("remote_ask", Figure::Wall), Work::RemoteAsk, 10_000),
    (Row::new("ping_pong", Figure::Wall), Work::PingPong, 500_000),
    (Row::new("two_pairs", Figure::Wall), Work::Pairs, 1_000_000),
    (Row::new("ring", Figure::Wall), Work::Ring, 300_000),
    (Row::new("fan_out", Figure::Wall), Work::FanOut, 500_000),
    (Row::new("spawn", Figure::Wall), Work::LifeCycle, 100_000),
    (Row::new("timers", Figure::Cpu), Work::Timers, 100_000),
    (Row::new("ask_1_p99", Figure::P99), Work::Latency { clients: 1 }, 100_000),
    (Row::new("ask_100_p99", Figure::P99), Work::Latency { clients: 100 }, 300_000),
    (Row::new("timer_late", Figure::P99), Work::TimerLateness, 400),
];

type Measure = fn(Work, u64) -> Sample;

const COMPETITORS: [(&str, Role, Measure); 8] = [
    ("call", Role::Floor, call),
    ("tokio", Role::Tokio, sample::<Tokio>),
    (OURS, Role::Ours, sample::<Libprocess>),
    ("actix", Role::Crate, sample::<Actix<2>>),
    ("actix (1)", Role::Crate, sample::<Actix<1>>),
    ("ractor", Role::Crate, sample::<Ractor>),
    ("kameo", Role::Crate, sample::<Kameo>),
    ("xtra", Role::Crate, sample::<Xtra>),
];

/// Samples are noisy, so those that limits depend on, which are cheap, are taken more often. Third-party
/// crates run in only one of this many rounds, except for the fastest in each row.
const ROUNDS_PER_CRATE: usize = 4;

pub(crate) fn measure(plan: &Plan) -> Vec<String> {
    let rows: Vec<_> = ROWS.into_iter().filter(|(row, ..)| plan.wants(row.name)).collect();
    if rows.is_empty() {
        return Vec::new();
    }
    let mut roles = Vec::new();
    for (name, role, _) in COMPETITORS {
        roles.push((name, role));
        if role == Role::Ours && plan.baseline.is_some() {
            roles.push((BASELINE, Role::Baseline));
        }
    }
    let mut results = Results::new(&roles, rows.iter().map(|(row, ..)| *row));
    let (current, rounds) = (Program::current(), plan.rounds);
    for round in 0..rounds {
        eprintln!("actors: round {} of {rounds}", round + 1);
        for (at, (row, work, count)) in rows.iter().enumerate() {
            for turn in 0..roles.len() {
                let turn = (turn + round) % roles.len();
                let (name, role) = roles[turn];
                let takes_part = match role {
                    Role::Floor => is_call(*work),
                    Role::Crate => round % ROUNDS_PER_CRATE == 0 || results.fastest_crate(at) == Some(turn),
                    Role::Tokio | Role::Ours | Role::Baseline => true,
                };
                let (program, name) = match (role, &plan.baseline) {
                    (Role::Baseline, Some(baseline)) => (baseline, OURS),
                    _ => (&current, name),
                };
                let sample = takes_part.then(|| {
                    let count = plan.scaled(*count).to_string();
                    Sample::from_figures(&program.figures(&["--sample", name, row.name, &count]))
                });
                results.add(at, turn, sample.unwrap_or_default());
            }
        }
    }
    println!("\nMessaging: wall/cpu ns per operation, best of {rounds} rounds");
    results.print()
}

/// Prints the results of one sample.
pub(crate) fn child(name: &str, row: &str, count: &str) -> ExitCode {
    let competitor = COMPETITORS.iter().find(|(other, ..)| *other == name);
    let work = ROWS.iter().find(|(other, ..)| other.name == row);
    let (Some((_, _, measure)), Some((_, work, _)), Ok(count)) = (competitor, work, count.parse()) else {
        eprintln!("unknown library '{name}', unknown row '{row}' or invalid count '{count}'");
        return ExitCode::FAILURE;
    };
    let figures = measure(*work, count).figures();
    println!("{}", figures.map(|figure| figure.to_string()).join(" "));
    ExitCode::SUCCESS
}

/// Returns the two-worker runtime used for every tokio-based library.
pub(crate) fn runtime() -> Runtime {
    Builder::new_multi_thread().worker_threads(2).enable_all().build().expect("failed to start the runtime")
}

fn sample<L: Library>(work: Work, count: u64) -> Sample {
    on_client(move |library: L, tokio| async move {
        // The first run warms up the allocator; the second is measured.
        run(work, library.clone(), &tokio, count).await;
        run(work, library, &tokio, count).await
    })
}

/// Starts a library, runs `work` as its client and stops the library.
pub(crate) fn on_client<L, T, F>(work: impl FnOnce(L, Handle) -> F) -> T
where
    L: Library,
    T: Send + 'static,
    F: Future<Output = T> + Send + 'static,
{
    let runtime = runtime();
    let library = L::start(runtime.handle());
    let (done, result) = mpsc::channel();
    let work = work(library.clone(), runtime.handle().clone());
    library.client(0, async move {
        // The receiver is gone only if the process is exiting.
        let _ = done.send(work.await);
    });
    let result = result.recv_timeout(SAMPLE_WAIT_MAX).expect("the workload timed out or panicked");
    library.stop(runtime.handle());
    result
}

async fn run<L: Library>(work: Work, library: L, tokio: &Handle, count: u64) -> Sample {
    match work {
        Work::Tell { producers } => work::tell(library, producers, count).await,
        Work::Ask { clients } => work::ask(library, clients, count, false).await,
        Work::Latency { clients } => work::ask(library, clients, count, true).await,
        Work::TokioAsk { clients, awaits } => work::tokio_ask(library, tokio, clients, count, awaits).await,
        Work::RemoteAsk => work::remote_ask(library, tokio, count).await,
        Work::TimerLateness => work::timer_lateness(library, count).await,
        Work::PingPong => work::ring_pass(library, 2, count).await,
        Work::Pairs => work::pairs(library, count).await,
        Work::Ring => work::ring_pass(library, work::ACTOR_COUNT, count).await,
        Work::FanOut => work::fan_out(library, count).await,
        Work::LifeCycle => work::life_cycle(library, count).await,
        Work::Timers => work::timers(library, count).await,
    }
}

/// Returns whether the workload has a plain function call equivalent.
fn is_call(work: Work) -> bool {
    matches!(work, Work::Tell { producers: 1 } | Work::Ask { clients: 1 } | Work::PingPong | Work::Ring)
}

fn call(work: Work, count: u64) -> Sample {
    match work {
        Work::Ask { .. } => call::ask(count),
        Work::PingPong => call::ring(2, count),
        Work::Ring => call::ring(work::ACTOR_COUNT, count),
        _ => call::tell(count),
    }
}
