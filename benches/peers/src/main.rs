//! Benchmark of libprocess actors against other actor crates and against plain tokio.
//!
//! Run with `cargo bench --bench actors [-- FILTER... | --quick]`. A filter is a substring of a row name,
//! such as `tell` or `http`.
//!
//! Every library does the same work. [`library::Worker`] holds the actor's state and message handling, and
//! each row is one generic function in [`work`] that sends the messages and checks the result. A library's
//! own file contains only the adapter. Every library gets two worker threads. The baselines are `tokio`, a
//! task that reads an unbounded channel, and `call`, a function call. Mailboxes are unbounded, which is the
//! libprocess default. actix has no thread pool, so it is measured both across two arbiters and, as
//! `actix (1)`, with actors and clients on one thread.
//!
//! Criterion measures one function for a long time before the next. On a machine whose speed drifts by 20%,
//! that measures the drift instead of the libraries. So this benchmark interleaves them: in each round every
//! library runs every row, and a different library goes first. The table shows the best round, and limits
//! apply to the median of the per-round ratios. A run takes several minutes.
//!
//! Each sample runs in its own process. Otherwise the heap state left by one library would skew the next, by
//! a factor of two when spawning actors.

mod bare;
mod call;
mod child;
mod counting_allocator;
mod http;
mod idle;
mod keys;
mod library;
mod local;
mod measure;
mod ours;
mod peers;
mod remote;
mod report;
mod work;

use std::process::ExitCode;

/// The rows that a run measures, and at what scale.
pub(crate) struct Plan {
    filters: Vec<String>,
    pub(crate) quick: bool,
}

impl Plan {
    pub(crate) fn wants(&self, row: &str) -> bool {
        self.filters.is_empty() || self.filters.iter().any(|filter| row.contains(filter.as_str()))
    }

    pub(crate) fn rounds(&self) -> usize {
        if self.quick { 1 } else { 3 }
    }

    /// Returns the operation count `full`, scaled down in a `--quick` run.
    pub(crate) fn scaled(&self, full: u64) -> u64 {
        if self.quick { full / 50 } else { full }
    }
}

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    // The benchmark re-executes itself for measurements that need their own process.
    match arguments.iter().map(String::as_str).collect::<Vec<_>>().as_slice() {
        ["--sample", name, row, count] => return local::child(name, row, count),
        ["--idle", name] => return idle::child(name),
        ["--keys"] => return keys::child(),
        ["--serve", name] => return http::serve(name),
        _ => {}
    }
    let filters = arguments.into_iter().filter(|argument| !argument.starts_with("--")).collect();
    let plan = Plan { filters, quick: bars::is_quick() };

    let mut bars = local::measure(&plan);
    bars.extend(idle::measure(&plan));
    bars.extend(keys::measure(&plan));
    bars.extend(remote::measure(&plan));
    bars.extend(http::measure(&plan));
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}
