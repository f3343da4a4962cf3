//! Isolators for what Docker has brought about. None of them needs its engine.

mod driver;
pub(super) mod runtime;
pub(super) mod volume;
