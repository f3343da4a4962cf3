//! Adapters for other actor crates, each following that crate's guide.

pub(crate) mod actix;
pub(crate) mod kameo;
pub(crate) mod ractor;
pub(crate) mod xtra;
