//! Tests of `libprocess-cluster`.

mod behavior;
#[cfg(unix)]
mod contract;
#[cfg(unix)]
mod engines;
mod faults;
#[cfg(unix)]
mod processes;
