//! Integration tests of the agent with a fake master, fake executors and real containers.
//!
//! This binary also serves as the container helper. A helper must be single-threaded, which rules out the
//! standard test harness, so the binary has its own `main`.

mod apache_masters;
mod attach;
mod disk;
mod fixture;
mod health;
mod http_api;
mod interrupted_launch;
mod leader_changes;
mod master;
mod old_sandboxes;
mod recovery;
mod registration;
mod tasks;
mod v0_executors;

use std::process::ExitCode;

fn main() -> ExitCode {
    mesos_testing::main(mesos_linux_containerizer::launch_main, || {
        [
            registration::tests(),
            leader_changes::tests(),
            apache_masters::tests(),
            tasks::tests(),
            old_sandboxes::tests(),
            recovery::tests(),
            interrupted_launch::tests(),
            disk::tests(),
            health::tests(),
            http_api::tests(),
            attach::tests(),
            v0_executors::tests(),
        ]
        .concat()
    })
}
