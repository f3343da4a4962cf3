//! Collections, ID generation and small helpers.

pub(crate) mod history;
pub(crate) mod id_map;
pub(crate) mod ids;
pub(crate) mod text;
pub(crate) mod wire;
