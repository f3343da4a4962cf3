//! Containers of real processes.
//!
//! This program is also the helper of the containers that it starts, which a test harness could not
//! be: a helper must not have threads. So it brings its own `main`.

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
