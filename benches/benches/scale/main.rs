//! Checks that no cost on an agent grows faster than its work, with real daemons and tasks.
//!
//! Run with `cargo bench --bench scale [-- linux|posix|memory]`, as root. `linux` and `posix` compare 100 with 1,000
//! tasks under that launcher, and run by default. `memory` runs 100,000 short tasks. A number replaces the
//! larger count.

mod growth;
mod plateau;

use std::process::ExitCode;

use bench_support::arguments::Syntax;
use bench_support::binary;
use bench_support::host::Host;

const LAUNCHERS: [&str; 2] = ["linux", "posix"];

/// Both measurements run a tenth of the count at a time.
const COUNT_MIN: usize = 10;

fn main() -> ExitCode {
    let syntax =
        Syntax { program_flag: None, parts: &["linux", "posix", "memory"], count_min: Some(COUNT_MIN) };
    let arguments = syntax.read();
    let Some(host) = Host::current() else { return Host::run_inside() };
    let mesos = host.install(&binary::mesos());
    let scaled = |usual: usize| arguments.count.unwrap_or(if bars::is_quick() { usual / 50 } else { usual });
    let mut bars = Vec::new();
    for launcher in LAUNCHERS.into_iter().filter(|launcher| arguments.selects(launcher, true)) {
        bars.extend(growth::measure(&host, &mesos, launcher, scaled(1_000)));
    }
    if arguments.selects("memory", false) {
        bars.extend(plateau::measure(&host, &mesos, scaled(100_000)));
    }
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}
