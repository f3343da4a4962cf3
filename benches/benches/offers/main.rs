//! What does an offer cost the master, from end to end?
//!
//! `cargo bench --bench offers [-- --quick]`. A master, in a process of its own, offers all its agents each
//! second to fifty schedulers that decline everything. What counts is the processor time of the master's
//! process for each offer, with all that it does besides, such as pinging agents. A run takes a minute and a half.

mod agents;
mod master;
mod schedulers;

use std::process::ExitCode;
use std::time::Duration;

use bars::Limit;
use mesos_api::ContentType;

use agents::Agents;
use master::Master;
use schedulers::{Answer, Schedulers};

const AGENTS: [usize; 2] = [1_000, 5_000];
const SCHEDULERS: usize = 50;

/// Mesos 1.5.2 takes about 225 of them on such a machine.
const MICROS_PER_OFFER_MAX: f64 = 22.5;

/// Each way to speak with the master, and how many allocations are measured of it. The first one is held
/// against the limit, and lasts until each agent was pinged.
const WAYS: [(ContentType, Answer, u32); 4] = [
    (ContentType::Protobuf, Answer::AllAtOnce, 15),
    (ContentType::Protobuf, Answer::OneByOne, 2),
    (ContentType::Json, Answer::AllAtOnce, 2),
    (ContentType::Json, Answer::OneByOne, 2),
];

/// As in `mesos master`.
#[global_allocator]
static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if arguments.iter().any(|argument| argument == master::FLAG) {
        return master::child(&arguments);
    }
    let quick = bars::is_quick();
    let runtime = tokio::runtime::Runtime::new().expect("threads can be started");
    let bars = runtime.block_on(measure(quick));
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}

async fn measure(quick: bool) -> Vec<String> {
    let interval = Duration::from_millis(if quick { 100 } else { 1_000 });
    let scaled = |full: usize| if quick { full / 50 } else { full };
    let master = Master::start(interval);
    let mut agents = Agents::start(&master.address).await;
    println!("Processor time of the master for an offer to one of {SCHEDULERS} schedulers, in microseconds;");
    println!("an event's offers are declined by one call, or by one call each.");
    println!("{:>7}{:>24}{:>24}", "", "protobuf", "JSON");
    println!("{:>7}{:>12}{:>12}{:>12}{:>12}", "agents", "one call", "each", "one call", "each");
    let mut bars = Vec::new();
    for count in AGENTS {
        agents.grow(scaled(count), if quick { Duration::ZERO } else { agents::PING_INTERVAL }).await;
        print!("{:>7}", scaled(count));
        for (way, (content_type, answer, cycles)) in WAYS.into_iter().enumerate() {
            let schedulers =
                Schedulers::start(&master.address, scaled(SCHEDULERS), content_type, answer).await;
            let micros = micros_per_offer(&master, &schedulers, cycles).await;
            schedulers.stop().await;
            print!("{micros:>12.1}");
            if way == 0 {
                let name = format!("offers/{count}/us_per_offer");
                bars.push(Limit::AtMost(MICROS_PER_OFFER_MAX).bar(&name, micros));
            }
        }
        println!();
    }
    agents.stop().await;
    bars
}

/// From the beginning of an allocation to that of another one, so many later.
async fn micros_per_offer(master: &Master, schedulers: &Schedulers, cycles: u32) -> f64 {
    // In the first one not all schedulers are there yet.
    schedulers.allocation().await;
    let (offers, cpu) = (schedulers.allocation().await, master.cpu());
    let mut last = offers;
    for _ in 0..cycles {
        last = schedulers.allocation().await;
    }
    (master.cpu() - cpu).as_secs_f64() * 1e6 / (last - offers) as f64
}
