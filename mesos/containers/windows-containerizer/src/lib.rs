//! The containerizer for Windows, which runs each container in a job object. Empty on other systems.
//!
//! The agent holds the only handle to each job, so containers end with the agent however it exits. There is therefore
//! no supervisor process and no runtime state: the agent itself fetches URIs and copies output to the sandbox. A nested
//! container's job is nested in its parent's, and shares its limits.

#![cfg(windows)]
#![forbid(unsafe_code)]

mod containerizer;
mod environment;
mod interrupt;
mod isolation;
mod launch;
mod output;
mod process;
mod session;
mod validation;
mod volumes;

use std::time::Duration;

pub use containerizer::start;
pub use interrupt::launch_main;
pub use isolation::Isolation;
use mesos_containerizer_api::{Helper, Logs, StandaloneSandboxes};
use mesos_fetcher::{Cache, FetchOptions};

/// Options that apply to all containers of an agent.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// The limits to enforce.
    pub isolation: Isolation,
    /// Options for fetching URIs.
    pub fetcher: FetchOptions,
    /// The fetcher cache. If unset, URIs that request caching are downloaded every time.
    pub fetcher_cache: Option<Cache>,
    /// Size limits and rotation of a sandbox's `stdout` and `stderr`.
    pub logs: Logs,
    /// The program that calls [`launch_main`].
    pub helper: Helper,
    /// The retention of standalone sandboxes, and the interval between scans for expired ones. If unset, a sandbox is
    /// kept until its container is removed.
    pub standalone_sandboxes: Option<(StandaloneSandboxes, Duration)>,
}
