//! Tests of `mesos doctor`. Each finding is provoked through the command, on a simulated machine.

pub(crate) mod cluster;
mod machine;
pub(crate) mod mock;
mod mocked_cluster;
mod quorum;
pub(crate) mod sandbox;
