//! Images of real and of hostile registries.
//!
//! This program is also the one that pulls images, which a test harness could not be. So it brings its own `main`.

mod fixture;
mod hostile;
mod pulling;
mod removing;

use std::process::ExitCode;

fn main() -> ExitCode {
    mesos_testing::main(mesos_provisioner::pull_main, || {
        [pulling::tests(), hostile::tests(), removing::tests()].concat()
    })
}
