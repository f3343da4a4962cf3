//! Offer operations on resources, and their status updates.

pub(crate) mod authorization;
pub(crate) mod checkpoint;
pub(crate) mod conversion;
pub(crate) mod feedback;
pub(crate) mod replay;
pub(crate) mod storage;
pub(crate) mod updates;
