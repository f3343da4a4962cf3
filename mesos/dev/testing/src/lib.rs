//! Test fixtures shared by several packages. Only tests depend on this crate.
//!
//! A test binary that starts containers also acts as their launch helper. The standard test harness cannot do
//! that, because a helper must be single-threaded. Such a binary therefore uses this crate's [`main`], lists
//! its tests with [`tests!`], and uses [`Leftovers`] to kill processes that a failed test leaves running.
//!
//! ```no_run
//! # mod inner {
//! use std::process::ExitCode;
//!
//! mesos_testing::tests![truth_is_true];
//!
//! fn truth_is_true() {
//!     assert!(true);
//! }
//!
//! pub fn main() -> ExitCode {
//!     mesos_testing::main(|_arguments| ExitCode::FAILURE, || tests())
//! }
//! # }
//! # fn main() {}
//! ```

#![forbid(unsafe_code)]

mod certificate;
mod cgroup_root;
mod disk;
mod held_launch;
mod lan;
mod registry;
pub mod wire;
mod zookeeper;

use std::ffi::OsString;
use std::net::TcpListener;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU16, Ordering};

use libtest_mimic::{Arguments, Trial};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

pub use certificate::{make_certificate, make_named_certificate};
pub use cgroup_root::CgroupRoot;
pub use disk::SmallDisk;
pub use held_launch::HeldLaunch;
pub use lan::Lan;
pub use registry::{Access, Registry, TestImage};
pub use stout::testing::skip;
pub use zookeeper::ZooKeeper;

/// The first argument that runs a test binary as a launch helper.
pub const LAUNCH: &str = "containerizer-launch";

/// A test and its name.
pub type Test = (&'static str, fn());

/// Defines a function `tests` that returns the given functions as tests, named by their paths.
#[macro_export]
macro_rules! tests {
    ($($name:ident),* $(,)?) => {
        pub(crate) fn tests() -> Vec<$crate::Test> {
            vec![$((concat!(module_path!(), "::", stringify!($name)), $name as fn())),*]
        }
    };
}

/// The entry point of a test binary. Runs `helper` if invoked as a launch helper, and the tests otherwise.
pub fn main(helper: impl FnOnce(Vec<OsString>) -> ExitCode, tests: impl FnOnce() -> Vec<Test>) -> ExitCode {
    let mut arguments = std::env::args_os().skip(1);
    if arguments.next().is_some_and(|first| first == LAUNCH) {
        return helper(arguments.collect());
    }
    let trials = tests().into_iter().map(|(name, test)| {
        Trial::test(name, move || {
            test();
            Ok(())
        })
    });
    libtest_mimic::run(&Arguments::from_args(), trials.collect()).exit_code()
}

/// Returns an unused loopback port, never the same one twice. It is below the ephemeral port range.
pub fn free_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let first = 10_000 + (std::process::id() % 150) as u16 * 100;
    loop {
        let port = first + NEXT.fetch_add(1, Ordering::Relaxed);
        if TcpListener::bind(("127.0.0.1", port)).is_ok() {
            return port;
        }
    }
}

/// Returns the other processes whose command line or environment contains `text`.
///
/// # Panics
///
/// Panics when the processes cannot be listed.
pub fn processes_with(text: &str) -> Vec<u32> {
    let mut found = Vec::new();
    for process in stout::proc::snapshot().expect("failed to list processes") {
        let file = |name: &str| std::fs::read(format!("/proc/{}/{name}", process.pid)).unwrap_or_default();
        let holds = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).contains(text);
        if process.pid != std::process::id() && (holds(file("cmdline")) || holds(file("environ"))) {
            found.push(process.pid);
        }
    }
    found
}

/// A guard that, on drop, kills every process whose command line or environment contains a string, such as a
/// test's directory.
#[derive(Debug)]
pub struct Leftovers(pub String);

impl Drop for Leftovers {
    fn drop(&mut self) {
        for pid in processes_with(&self.0) {
            // It may have exited already.
            let _ = kill(Pid::from_raw(pid as i32), Signal::SIGKILL);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;
    use std::process::Command;

    use super::*;

    #[test]
    fn leftover_process_is_found_by_its_environment_and_killed() {
        let text = format!("leftovers-of-{}", std::process::id());
        let mut child = Command::new("sleep").arg("600").env("MARK", &text).spawn().unwrap();
        let leftovers = Leftovers(text);
        while processes_with(&leftovers.0) != [child.id()] {
            std::thread::yield_now();
        }
        drop(leftovers);
        assert_eq!(child.wait().unwrap().signal(), Some(9));
    }
}
