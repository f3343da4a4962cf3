//! Configuration of the fetcher.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

/// Settings that apply to all URIs on an agent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FetchOptions {
    /// The base directory for relative paths.
    pub frameworks_home: Option<PathBuf>,
    /// A download fails if it receives less than one byte per second over this period.
    pub stall_timeout: Duration,
    /// A PEM file of certificates to trust in addition to the system's.
    pub ca_file: Option<PathBuf>,
    /// Whether to require a trusted server certificate that matches the host name.
    pub verify_tls: bool,
    /// The directory that contains `bin/hadoop`. Falls back to `HADOOP_HOME`, then to `PATH`.
    pub hadoop_home: Option<PathBuf>,
    /// The Hadoop client fails if its output does not grow for this period.
    pub hadoop_timeout: Duration,
}

impl Default for FetchOptions {
    fn default() -> Self {
        Self {
            frameworks_home: None,
            stall_timeout: Duration::from_mins(1),
            ca_file: None,
            verify_tls: true,
            hadoop_home: None,
            hadoop_timeout: Duration::from_mins(30),
        }
    }
}
