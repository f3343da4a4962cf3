//! Tests that run real job objects. This program is also the helper and the command of their containers.

#[cfg(windows)]
mod windows;
#[cfg(windows)]
use windows::main;

#[cfg(not(windows))]
fn main() {
    println!("no tests on this platform: .ci/windows runs the tests of job objects under Wine");
}
