//! Benchmark of libprocess actors against other actor crates and against plain tokio.
//!
//! Run with `cargo bench --bench actors [-- ARGUMENTS]`; `benches/README.md` describes the arguments.
//! libprocess has its default settings in every row.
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

mod axum_keyed;
mod bare;
mod blocking_mix;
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
mod plan;
mod remote;
mod report;
mod work;

use std::process::ExitCode;

use plan::Plan;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    // The benchmark re-executes itself for measurements that need their own process. It starts a baseline in the
    // same way, so these arguments and their output must stay compatible between releases.
    match arguments.as_slice() {
        ["--sample", name, row, count] => return local::child(name, row, count),
        ["--idle", name] => return idle::child(name),
        ["--keys"] => return keys::child(),
        ["--serve", name] => return http::serve(name),
        ["--axum", name] => return axum_keyed::serve(name),
        ["--mix", name, count] => return blocking_mix::child(name, count),
        _ => {}
    }
    let plan = match Plan::parse(&arguments) {
        Ok(plan) => plan,
        Err(error) => {
            eprintln!("{error}\n{}", plan::USAGE);
            return ExitCode::FAILURE;
        }
    };

    let mut bars = local::measure(&plan);
    bars.extend(idle::measure(&plan));
    bars.extend(keys::measure(&plan));
    bars.extend(remote::measure(&plan));
    bars.extend(http::measure(&plan));
    axum_keyed::measure(&plan);
    bars.extend(blocking_mix::measure(&plan));
    bars::print_bars(&bars);
    ExitCode::SUCCESS
}
