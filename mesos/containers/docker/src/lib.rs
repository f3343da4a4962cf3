//! The Docker containerizer and its executor.
//!
//! [`start`] wraps the Mesos containerizer. The wrapper runs containers of type `DOCKER` on a Docker engine
//! and forwards all others.
//!
//! For each Docker container, the Mesos containerizer runs a [proxy process](mesos_linux_containerizer::ProxyProcess) on
//! the host, [`executor_main`], which pulls the image, starts the container, copies its output and exits with
//! it. For a command task, the proxy is also the executor. Sandboxes, fetching, logs and recovery therefore
//! work as for any other container, and the agent itself calls the engine only to collect statistics and to
//! resize, stop and remove containers. Every call has a timeout.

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
