//! How fast are our actors beside those of other crates, and beside no library at all?
//!
//! `cargo bench --bench actors [-- FILTER... | --quick]`. A filter is a part of a row's name, such as
//! `tell` or `http`.
//!
//! Every library does the same work: what an actor keeps and does with a message is [`library::Worker`],
//! the same struct for all; what is sent, how much of it and how it is checked is one generic function
//! a row in [`work`]; the file of a library holds only how that library says it. All have two worker
//! threads: `tokio` is a task that reads an unbounded channel, and `call` a function call, which are the
//! baselines. Mailboxes are unbounded, as ours are by default. actix has no pool of threads: it stands
//! here spread over two arbiters, and, as `actix (1)`, with actors and clients on one thread.
//!
//! Criterion measures one function for long, then the next. On a machine whose speed drifts by a fifth
//! that compares moments and not libraries, so the timing here is plain: in each round every library
//! does every row, one after the other and each round beginning with another one. The table has the best
//! of the rounds; what is held against a limit is the median of the ratios of each. A run takes some minutes.
//!
//! Each sample is made by a process of its own: the memory that one library has left behind, or has not, would else be
//! the luck of the next, and a factor of two where actors are made.

mod bare;
mod call;
mod child;
mod counting;
mod http;
mod idle;
mod library;
mod local;
mod measure;
mod ours;
mod peers;
mod remote;
mod report;
mod work;

use std::process::ExitCode;

/// What a run measures, and how long it takes over it.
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

    /// So many operations instead of `full`.
    pub(crate) fn scaled(&self, full: u64) -> u64 {
        if self.quick { full / 50 } else { full }
    }
}

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    // What is measured in processes of their own is this program once more.
    match arguments.iter().map(String::as_str).collect::<Vec<_>>().as_slice() {
        ["--sample", name, row, count] => return local::child(name, row, count),
        ["--idle", name] => return idle::child(name),
        ["--serve", name] => return http::serve(name),
        _ => {}
    }
    let filters = arguments.into_iter().filter(|argument| !argument.starts_with("--")).collect();
    let plan = Plan { filters, quick: bars::is_quick() };

    let mut bars = local::measure(&plan);
    bars.extend(idle::measure(&plan));
    bars.extend(remote::measure(&plan));
    bars.extend(http::measure(&plan));
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}
