//! Offers: their creation, rescission and acceptance.

pub(crate) mod accept;
pub(crate) mod acceptance;
pub(crate) mod introduction;
pub(crate) mod lifecycle;
pub(crate) mod offer;
pub(crate) mod shown_offer;
