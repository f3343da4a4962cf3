//! Tests the crate's public API against the tables and samples in `tests/wire`.

mod constructors;
mod descriptors;
mod dialect;
mod golden;
mod random;
mod required;
mod support;
mod wire_messages;
