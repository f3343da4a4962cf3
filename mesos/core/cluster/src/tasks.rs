//! Tasks and executors: launch, status updates, kill and reconciliation.

pub(crate) mod acknowledge;
mod duplicates;
mod executors;
pub(crate) mod kill;
pub(crate) mod launch;
mod pending_kills;
pub(crate) mod reconcile;
mod sharing;
pub(crate) mod status;
pub(crate) mod task;
pub(crate) mod updates;
