//! Tests of `libprocess-cluster`.

mod behavior;
#[cfg(unix)]
mod certificates;
#[cfg(unix)]
mod contract;
mod durable;
#[cfg(unix)]
mod engines;
#[cfg(unix)]
mod etcd;
mod faults;
mod fixture;
mod handover;
mod membership;
mod metrics;
#[cfg(unix)]
mod processes;
mod tells;
#[cfg(unix)]
mod zookeeper;
