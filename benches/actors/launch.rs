//! Builds and runs the actor benchmark with the feature `peers`, so that `cargo bench --bench actors` needs no flag.

use std::io;
use std::process::{Command, ExitCode};

fn main() -> io::Result<ExitCode> {
    // Cargo passes `--bench` for `cargo bench`, and not for `cargo test --benches`.
    let (bench_flags, arguments): (Vec<_>, Vec<_>) =
        std::env::args_os().skip(1).partition(|argument| argument == "--bench");
    let status = Command::new(env!("CARGO"))
        .arg(if bench_flags.is_empty() { "test" } else { "bench" })
        // The library's users do not get this workspace's profile.
        .env("CARGO_PROFILE_BENCH_LTO", "false")
        .args(["--package=actors-benches", "--features=peers", "--bench=actors-with-peers", "--"])
        .args(arguments)
        .status()?;
    Ok(if status.success() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
