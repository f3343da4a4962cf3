//! Integration tests that run real containers.
//!
//! This program also acts as the helper for the containers that it starts. A helper must be single-threaded,
//! which rules out the standard test harness, so it has its own `main`.

mod attach;
#[path = "../../../containerizer-api/tests/contract/mod.rs"]
mod contract;
mod fixture;
mod interrupted_launch;
mod isolating;
mod launch;
mod limits;
mod nested_containers;
mod recovery;
mod removal;
mod zygote;

use std::process::ExitCode;

fn main() -> ExitCode {
    if let Some(code) = isolating::crashes::victim::main() {
        return code;
    }
    mesos_testing::main(mesos_linux_containerizer::launch_main, || {
        [
            launch::tests(),
            nested_containers::tests(),
            recovery::tests(),
            removal::tests(),
            interrupted_launch::tests(),
            zygote::tests(),
            limits::tests(),
            attach::tests(),
            isolating::tests(),
        ]
        .concat()
    })
}
