//! Tests of `libprocess-cluster`.

mod behavior;
#[cfg(unix)]
mod certificates;
#[cfg(unix)]
mod contract;
#[cfg(unix)]
mod engines;
#[cfg(unix)]
mod etcd;
mod faults;
mod fixture;
#[cfg(unix)]
mod processes;
#[cfg(unix)]
mod zookeeper;
