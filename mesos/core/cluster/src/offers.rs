//! Offers: their creation, rescission and acceptance.

pub(crate) mod accept;
pub(crate) mod acceptance;
pub(crate) mod agent_fields;
pub(crate) mod encoding;
pub(crate) mod lifecycle;
pub(crate) mod offer;
pub(crate) mod overdue;
