//! Service discovery: the addresses of a job server's tasks, their replication to agents, and DNS answers.
//!
//! The leading job server keeps a [`Feed`]. Each agent that serves DNS polls it for [`Update`]s, applies them to its
//! own [`Directory`], and answers queries from that copy with [`dns::respond`].

#![forbid(unsafe_code)]

mod directory;
pub mod dns;
mod feed;

use std::collections::BTreeSet;

pub use directory::{Directory, Instance, Task};
pub use feed::{Feed, Update};
use serde::{Deserialize, Serialize};

/// The master's route that lists the [`Sources`].
pub const SOURCES_ROUTE: &str = "dns-sources";

/// The path of a job server's feed. Its query parameter `after` is the position of the last [`Update`].
pub const FEED_PATH: &str = "/jobs/v1/discovery";

/// The label of a job server's framework. Any framework can have it, so it is no proof.
pub const FRAMEWORK_LABEL: &str = "mesos.jobs";

/// The framework name of a job server without `--framework_name`.
pub const DEFAULT_NAME: &str = "jobs";

/// `USER._user.ZONE` has the same names as the zone, but only for the jobs of that Unix user.
pub const USERS_LABEL: &str = "_user";

/// The header of a request for the feed in which an agent reports its [`DeadPorts`], as JSON.
pub const DEAD_PORTS_HEADER: &str = "mesos-dead-ports";

/// The ports of an agent that should lead to a container, and do not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeadPorts {
    /// The agent's ID. Several agents can have one address.
    pub agent_id: String,
    /// The ports, which are none if all work.
    pub ports: BTreeSet<u16>,
    /// Why the agent cannot repair them.
    pub reason: String,
}

/// The job servers of a cluster. Of several with one name, the first counts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sources {
    /// The job servers.
    pub sources: Vec<Source>,
}

/// A job server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Source {
    /// The name of its framework.
    pub name: String,
    /// The URL of its leader's web UI.
    pub url: String,
    /// Whether the master knows its principal as that of a job server. Otherwise any framework can claim to be one.
    pub verified: bool,
}

/// Returns the DNS zone of the job server with this framework name.
pub fn zone_of(framework: &str) -> String {
    let is_allowed = |character: char| character.is_ascii_alphanumeric() || character == '_';
    let label: String = framework.chars().take(63).map(|it| if is_allowed(it) { it } else { '-' }).collect();
    format!("{}.mesos", label.to_ascii_lowercase())
}
