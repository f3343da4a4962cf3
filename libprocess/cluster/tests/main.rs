//! Tests of `libprocess-cluster`.

#[cfg(unix)]
mod auction;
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
mod outages;
#[cfg(unix)]
mod postgres;
#[cfg(unix)]
mod processes;
#[cfg(unix)]
mod state_contract;
mod tells;
#[cfg(unix)]
mod zookeeper;
