//! How long is one allocation cycle, and what does it depend on?
//!
//! `cargo bench --bench allocator [-- --quick]`, in the shape of Mesos' own allocator benchmarks: clusters of
//! up to 50,000 agents and 5,000 frameworks, in one role or in a role each. What is timed is the pure core, by
//! the processor time of this process; of cycles that offer every agent, the median of five.
//!
//! The `bare` column is the limit: one pass over the resources of all agents that copies and sums them up.

mod cluster;
#[path = "../../actors/benches/counting.rs"]
mod counting;
mod cycles;
mod idle;
mod memory;
mod metrics;
mod timing;
mod variety;

use std::process::ExitCode;

use bars::Limit;

/// The figures that have limits, printed at the end.
#[derive(Default)]
pub(crate) struct Bars(Vec<String>);

impl Bars {
    pub(crate) fn at_most(&mut self, name: &str, limit: f64, figure: f64) {
        self.0.push(Limit::AtMost(limit).bar(&format!("allocator/{name}"), figure));
    }
}

/// How large the clusters are.
#[derive(Clone, Copy)]
pub(crate) struct Plan {
    quick: bool,
}

impl Plan {
    /// So many instead of `full`.
    pub(crate) fn scaled(self, full: usize) -> usize {
        if self.quick { (full / 50).max(2) } else { full }
    }
}

fn main() -> ExitCode {
    let plan = Plan { quick: bars::is_quick() };
    let mut bars = Bars::default();
    cycles::measure(plan, &mut bars);
    variety::measure(plan, &mut bars);
    idle::measure(plan, &mut bars);
    metrics::measure(plan);
    // Last: to count slows all that follows.
    memory::measure(plan);
    bars::print_bars(&bars.0);
    ExitCode::SUCCESS
}
