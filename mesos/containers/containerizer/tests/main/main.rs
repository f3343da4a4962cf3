//! Integration tests that run real containers.
//!
//! This program also acts as the helper for the containers that it starts. A helper must be single-threaded,
//! which rules out the standard test harness, so it has its own `main`.

mod attaching;
mod fixture;
mod interrupted;
mod isolating;
mod launching;
mod limits;
mod nesting;
mod recovering;
mod removing;
mod zygote;

use std::process::ExitCode;

fn main() -> ExitCode {
    if let Some(code) = isolating::crashes::victim::main() {
        return code;
    }
    mesos_testing::main(mesos_containerizer::launch_main, || {
        [
            launching::tests(),
            nesting::tests(),
            recovering::tests(),
            removing::tests(),
            interrupted::tests(),
            zygote::tests(),
            limits::tests(),
            attaching::tests(),
            isolating::tests(),
        ]
        .concat()
    })
}
