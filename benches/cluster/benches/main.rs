//! Benchmark of task throughput and message encoding in an in-process cluster.
//!
//! `cargo bench --bench cluster` measures the codecs with criterion, then launches real tasks on a real
//! cluster. The master and agents run in this process; executors and commands run as child processes.

mod codec;
mod messages;
mod tasks;

use std::process::ExitCode;

use criterion::Criterion;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().collect();
    // The agents re-execute this program to start their executors.
    if let Some(code) = mesos_local::helpers::dispatch() {
        return code;
    }
    // `cargo test` runs benchmarks as smoke tests: once, at a small scale.
    let trial = arguments.iter().any(|argument| argument == "--test");
    let mut criterion = Criterion::default().configure_from_args();
    codec::measure(&mut criterion);
    criterion.final_summary();
    let figures = match tasks::measure(if trial { 4 } else { 400 }) {
        Ok(figures) => figures,
        Err(error) => {
            eprintln!("cluster benchmark failed: {error}");
            return ExitCode::FAILURE;
        }
    };
    if !trial {
        codec::bars();
        figures.print();
    }
    ExitCode::SUCCESS
}
