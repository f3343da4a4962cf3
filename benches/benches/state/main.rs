//! What does it cost to read the state of a large cluster, and to hear of what happens there?
//!
//! `cargo bench --bench state [-- --quick] [AGENTS]`. The master, in a process of its own, has 20,000 agents unless told
//! otherwise, with ten tasks on each that run and ten that are over, and takes in 500 status updates a second all the while:
//! no two answers are the same. First one reader asks, then sixteen do so without a pause, then a master with a few agents
//! tells a thousand subscribers of each update. A run takes some minutes.

mod client;
mod cluster;
mod documents;
mod events;
mod master;
mod pollers;
mod updates;

use std::process::ExitCode;

use master::Master;

const AGENTS: usize = 20_000;

/// As in `mesos master`.
#[global_allocator]
static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let given = |flag: &str| arguments.iter().any(|argument| argument == flag);
    if given(master::FLAG) {
        return master::child(&arguments);
    }
    if given(pollers::FLAG) {
        return pollers::child(&arguments);
    }
    let quick = bars::is_quick();
    let agents = arguments.iter().find_map(|argument| argument.parse().ok());
    let agents = agents.unwrap_or(if quick { AGENTS / 100 } else { AGENTS });
    let mut bars = Vec::new();
    {
        let mut master = Master::start(agents);
        bars.extend(documents::measure(&master));
        bars.extend(pollers::measure(&mut master, quick));
    }
    bars.extend(events::measure(quick));
    println!();
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}
