//! Provisioner tests against real and malicious registries.
//!
//! This binary also serves as the image puller, which the default test harness cannot do, so it has its own
//! `main`.

mod fixture;
mod hostile;
mod prune;
mod pull;
mod registries;

use std::process::ExitCode;

fn main() -> ExitCode {
    mesos_testing::main(mesos_provisioner::pull_main, || {
        [pull::tests(), hostile::tests(), prune::tests(), registries::tests()].concat()
    })
}
