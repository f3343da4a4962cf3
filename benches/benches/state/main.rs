//! Benchmark of the state endpoints and the event stream of a large cluster.
//!
//! Run with `cargo bench --bench state [-- --quick] [AGENTS]`. The master runs in a child process with 20,000
//! agents by default, each with ten running and ten completed tasks. It handles 500 status updates per second
//! throughout, so no two responses are identical. The benchmark measures one client, then 16 clients polling
//! continuously, then a master with a few agents that sends each update to 1,000 subscribers. A run takes
//! several minutes.

mod cluster;
mod documents;
mod events;
mod master;
mod pollers;
mod updates;

use std::process::ExitCode;

use master::Master;

const AGENTS: usize = 20_000;

/// The same allocator as `mesos master`.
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
