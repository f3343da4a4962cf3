//! Tests of the job model through its public interface.

mod file;
mod harness;
mod healthy_tasks;
mod placement;
mod recovery;
mod runs;
mod services;
mod simulation;
mod stored;
mod volumes;
