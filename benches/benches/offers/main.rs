//! Benchmark of the master's end-to-end CPU cost per offer.
//!
//! Run with `cargo bench --bench offers [-- --quick]`. A master in a child process offers all its agents
//! every second to 50 schedulers that decline everything. The result is the master's CPU time per offer,
//! including background work such as pinging agents. A run takes 90 seconds.

mod master;
mod schedulers;

use std::process::ExitCode;
use std::time::Duration;

use bars::Limit;
use bench_support::synthetic::{Agents, PING_INTERVAL};
use master::Master;
use mesos_api::ContentType;
use schedulers::{DeclineMode, Schedulers};

const AGENTS: [usize; 2] = [1_000, 5_000];
const SCHEDULERS: usize = 50;

/// Mesos 1.5.2 takes about 225 µs on a comparable machine.
const MICROS_PER_OFFER_MAX: f64 = 22.5;

/// Content type, decline mode and number of allocation cycles to measure. The first variant is compared with
/// the limit and runs long enough for every agent to be pinged.
const VARIANTS: [(ContentType, DeclineMode, u32); 4] = [
    (ContentType::Protobuf, DeclineMode::AllAtOnce, 15),
    (ContentType::Protobuf, DeclineMode::OneByOne, 2),
    (ContentType::Json, DeclineMode::AllAtOnce, 2),
    (ContentType::Json, DeclineMode::OneByOne, 2),
];

/// The same allocator as `mesos master`.
#[global_allocator]
static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if arguments.iter().any(|argument| argument == master::FLAG) {
        return master::child(&arguments);
    }
    let quick = bars::is_quick();
    let runtime = tokio::runtime::Runtime::new().expect("failed to start the runtime");
    let bars = runtime.block_on(measure(quick));
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}

async fn measure(quick: bool) -> Vec<String> {
    let interval = Duration::from_millis(if quick { 100 } else { 1_000 });
    let scaled = |full: usize| if quick { full / 50 } else { full };
    let master = Master::start(interval);
    let mut agents = Agents::start(&master.address).await;
    println!("Master CPU time per offer with {SCHEDULERS} schedulers, in microseconds.");
    println!("The offers of an event are declined in one call, or in one call each.");
    println!("{:>7}{:>24}{:>24}", "", "protobuf", "JSON");
    println!("{:>7}{:>12}{:>12}{:>12}{:>12}", "agents", "one call", "each", "one call", "each");
    let mut bars = Vec::new();
    for count in AGENTS {
        agents.grow(scaled(count), if quick { Duration::ZERO } else { PING_INTERVAL }).await;
        print!("{:>7}", scaled(count));
        for (variant, (content_type, decline_mode, cycles)) in VARIANTS.into_iter().enumerate() {
            let schedulers =
                Schedulers::start(&master.address, scaled(SCHEDULERS), content_type, decline_mode).await;
            let micros = micros_per_offer(&master, &schedulers, cycles).await;
            schedulers.stop().await;
            print!("{micros:>12.1}");
            if variant == 0 {
                let name = format!("offers/{count}/us_per_offer");
                bars.push(Limit::AtMost(MICROS_PER_OFFER_MAX).bar(&name, micros));
            }
        }
        println!();
    }
    agents.stop().await;
    bars
}

/// Returns the CPU time per offer from the start of one allocation cycle until `cycles` cycles later.
async fn micros_per_offer(master: &Master, schedulers: &Schedulers, cycles: u32) -> f64 {
    // Skip the first cycle, in which not all schedulers have subscribed yet.
    schedulers.allocation().await;
    let (offers, cpu) = (schedulers.allocation().await, master.cpu());
    let mut last = offers;
    for _ in 0..cycles {
        last = schedulers.allocation().await;
    }
    (master.cpu() - cpu).as_secs_f64() * 1e6 / (last - offers) as f64
}
