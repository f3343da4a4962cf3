//! Checks that no cost on an agent grows faster than its work, with real daemons and tasks.
//!
//! Run with `cargo bench --bench scale [-- linux|posix|memory]`, as root. `linux` and `posix` compare 100 with 1,000
//! tasks under that launcher, and run by default. `memory` runs 100,000 short tasks. A number replaces the
//! larger count.

mod growth;
mod plateau;

use std::process::ExitCode;

use bench_support::binary;
use bench_support::host::Host;

const LAUNCHERS: [&str; 2] = ["linux", "posix"];

fn main() -> ExitCode {
    let Some(host) = Host::current() else { return Host::run_inside() };
    let mesos = host.install(&binary::mesos());
    let given = |part: &str| std::env::args().any(|argument| argument == part);
    let count = std::env::args().find_map(|argument| argument.parse::<usize>().ok());
    let scaled = |usual: usize| count.unwrap_or(if bars::is_quick() { usual / 50 } else { usual });
    let is_default = !given("memory") && !LAUNCHERS.into_iter().any(given);
    let mut bars = Vec::new();
    for launcher in LAUNCHERS.into_iter().filter(|launcher| is_default || given(launcher)) {
        bars.extend(growth::measure(&host, &mesos, launcher, scaled(1_000)));
    }
    if given("memory") {
        bars.extend(plateau::measure(&host, &mesos, scaled(100_000)));
    }
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}
