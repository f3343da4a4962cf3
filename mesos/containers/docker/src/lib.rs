//! The Docker containerizer and its executor.
//!
//! [`start`] puts a containerizer in front of the Mesos containerizer. It takes containers of type `DOCKER`, which a
//! Docker engine runs, and passes all others on.
//!
//! For each Docker container the Mesos containerizer runs a [stand-in](mesos_containerizer::StandIn): a process of the
//! machine, [`executor_main`], that pulls the image, starts the container, copies its output, and ends with it. For a
//! command task it is the executor, too. So sandboxes, fetching, logs and recovery are those of all containers, and the
//! agent itself asks the engine only to measure, resize, stop and remove. Every call has a deadline.

#![forbid(unsafe_code)]

mod containerizer;
mod engine;
mod executor;
mod options;
mod translate;

pub use containerizer::start;
pub use engine::EngineError;
pub use executor::executor_main;
pub use options::Options;
