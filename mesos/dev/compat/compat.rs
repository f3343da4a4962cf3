//! The programs that `.ci/compat` has extracted, in one executable, because linking each would take minutes.
//!
//! The executable's file name selects the program, so that a program can start itself again.

// A program of an earlier release may get new warnings.
#![allow(warnings)]

// Declares a module for each program, and `PROGRAMS`.
include!(env!("MESOS_COMPAT_PROGRAMS"));

#[cfg(not(test))]
fn main() -> std::process::ExitCode {
    let executable = std::env::current_exe().expect("the executable has a path");
    let program = PROGRAMS.iter().find(|(name, _)| executable.ends_with(name));
    let (_, run) = program.expect("the executable is named for a program");
    run()
}
