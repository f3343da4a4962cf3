//! Tests of `libprocess-cluster`.

mod behavior;
#[cfg(unix)]
mod contract;
#[cfg(unix)]
mod engines;
mod faults;
mod fixture;
#[cfg(unix)]
mod processes;
