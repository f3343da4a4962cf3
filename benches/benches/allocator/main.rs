//! Benchmark of allocation cycle time.
//!
//! Run with `cargo bench --bench allocator [-- --quick]`. It is modeled on Mesos' own allocator benchmarks:
//! up to 50,000 agents and 5,000 frameworks, sharing one role or with one role each. It times the pure core
//! by process CPU time. Cycles that offer every agent report the median of five runs.
//!
//! The `bare` column is the baseline: one pass that copies and sums the resources of all agents.

mod cluster;
mod constraints;
#[path = "../../peers/src/counting_allocator.rs"]
mod counting_allocator;
mod cycles;
mod heterogeneous;
mod idle;
mod memory;
mod metrics;
mod timing;

use std::process::ExitCode;

use bars::Limit;

/// Results that have limits, printed at the end.
#[derive(Default)]
pub(crate) struct Bars(Vec<String>);

impl Bars {
    pub(crate) fn at_most(&mut self, name: &str, limit: f64, figure: f64) {
        self.0.push(Limit::AtMost(limit).bar(&format!("allocator/{name}"), figure));
    }
}

/// The scale of the benchmark clusters.
#[derive(Clone, Copy)]
pub(crate) struct Plan {
    quick: bool,
}

impl Plan {
    /// Returns `full`, scaled down in a `--quick` run.
    pub(crate) fn scaled(self, full: usize) -> usize {
        if self.quick { (full / 50).max(2) } else { full }
    }
}

fn main() -> ExitCode {
    let plan = Plan { quick: bars::is_quick() };
    let mut bars = Bars::default();
    cycles::measure(plan, &mut bars);
    heterogeneous::measure(plan, &mut bars);
    constraints::measure(plan, &mut bars);
    idle::measure(plan, &mut bars);
    metrics::measure(plan);
    // Runs last because counting allocations slows down everything after it.
    memory::measure(plan);
    bars::print_bars(&bars.0);
    ExitCode::SUCCESS
}
