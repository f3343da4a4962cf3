//! Tests of the job model through its public interface.

mod file;
mod harness;
mod placement;
mod runs;
mod services;
mod stored;
