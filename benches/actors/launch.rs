//! Builds and runs `benches/peers`, which is outside the workspace, for `cargo bench --bench actors`.

use std::io;
use std::process::{Command, ExitCode};

const MANIFEST: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../peers/Cargo.toml");

fn main() -> io::Result<ExitCode> {
    let arguments: Vec<_> = std::env::args_os().skip(1).collect();
    // Cargo passes `--bench` for `cargo bench`, and not for `cargo test --benches`.
    let profile = if arguments.iter().any(|argument| argument == "--bench") { "release" } else { "dev" };
    let status = Command::new(env!("CARGO"))
        .args(["run", "--manifest-path", MANIFEST, "--profile", profile, "--"])
        .args(arguments)
        .status()?;
    Ok(if status.success() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
