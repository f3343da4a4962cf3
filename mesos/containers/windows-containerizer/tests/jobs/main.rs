//! Tests that run real job objects. This program is also the helper and the command of their containers.

#[cfg(windows)]
mod windows;
#[cfg(windows)]
use windows::main;

#[cfg(not(windows))]
fn main() {
    println!("skipped: job objects require Windows; .ci/windows runs these tests under Wine");
}
