//! Integration tests of the agent with a fake master, fake executors and real containers.
//!
//! This binary also serves as the container helper. A helper must be single-threaded, which rules out the
//! standard test harness, so the binary has its own `main`.

mod answering;
mod attaching;
mod disk;
mod fixture;
mod interrupted;
mod leaders;
mod master;
mod masters_of_mesos;
mod old_executors;
mod registering;
mod restarting;
mod running;

use std::process::ExitCode;

fn main() -> ExitCode {
    mesos_testing::main(mesos_containerizer::launch_main, || {
        [
            registering::tests(),
            leaders::tests(),
            masters_of_mesos::tests(),
            running::tests(),
            restarting::tests(),
            interrupted::tests(),
            disk::tests(),
            answering::tests(),
            attaching::tests(),
            old_executors::tests(),
        ]
        .concat()
    })
}
