//! Memory usage while a million keys pass through a `Keyed` with a limit on its active actors.

use std::process::ExitCode;
use std::time::Duration;

use bars::Limit;
use libprocess::keyed::Keyed;
use libprocess::{Address, Node, Process};

use crate::child::Program;
use crate::report::baseline_bar;
use crate::{Plan, counting_allocator};

const KEYS: u64 = 1_000_000;
const ACTIVE_MAX: usize = 10_000;
/// The keys that are asked at the same time.
const BATCH: u64 = 100;
/// The peak over all keys, as a multiple of the peak over their first tenth.
const GROWTH_MAX: f64 = 1.1;

struct Visits(u64);

impl Process for Visits {}

pub(crate) fn measure(plan: &Plan) -> Vec<String> {
    if !plan.wants("keyed_bytes") || plan.quick {
        return Vec::new();
    }
    let figures = Program::current().figures(&["--keys"]);
    let (early, overall) = (figures[0], figures[1]);
    println!(
        "\nPeak bytes with {ACTIVE_MAX} active keys: {early:.0} for a tenth of {KEYS} keys, {overall:.0} for all"
    );
    let mut bars = vec![Limit::AtMost(GROWTH_MAX).bar("actors/keyed_bytes/growth", overall / early)];
    if let Some(baseline) = &plan.baseline {
        let bytes = baseline.figures(&["--keys"])[1];
        println!("The baseline needs {bytes:.0} for all");
        bars.push(baseline_bar("keyed_bytes", overall / bytes));
    }
    bars
}

/// Prints the peak after a tenth of the keys, and after all of them.
pub(crate) fn child() -> ExitCode {
    counting_allocator::start();
    let (early, overall) = libprocess::run(visit_keys()).expect("the runtime starts");
    println!("{early} {overall}");
    ExitCode::SUCCESS
}

async fn visit_keys() -> (isize, isize) {
    let node = Node::builder().start().await.expect("the node starts");
    let keyed =
        Keyed::builder(Duration::from_secs(3600), |_: &u64| Visits(0)).max_active(ACTIVE_MAX).spawn(&node);
    let (mut early, mut overall) = (0, 0);
    for first in (0..KEYS).step_by(BATCH as usize) {
        let visit = |key| keyed.get(key).ask(|visits, _| visits.0 += 1);
        let replies: Vec<_> = (first..first + BATCH).map(visit).collect();
        for reply in replies {
            reply.await.expect("the actor replies");
        }
        assert!(keyed.active() <= ACTIVE_MAX);
        overall = overall.max(counting_allocator::bytes());
        if first < KEYS / 10 {
            early = overall;
        }
    }
    (early, overall)
}
