//! What an operator says about fetching.

use std::path::PathBuf;
use std::time::Duration;

use libprocess::http::Client;
use serde::{Deserialize, Serialize};

/// What holds for all URIs of an agent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FetchOptions {
    /// Where relative paths are looked up.
    pub frameworks_home: Option<PathBuf>,
    /// How long a download may stand still: it fails when less than a byte a second arrived over this time.
    pub stall_timeout: Duration,
    /// Certificates, as PEM, that are trusted beside those of the system.
    pub ca_file: Option<PathBuf>,
    /// Whether a server must show a certificate that is trusted, and made for it.
    pub verify_tls: bool,
    /// The directory with `bin/hadoop`. Without it `HADOOP_HOME` counts, and then `PATH`.
    pub hadoop_home: Option<PathBuf>,
    /// How long Hadoop's client may take for one URI.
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

impl FetchOptions {
    pub(crate) fn client(&self) -> Client {
        match &self.ca_file {
            _ if !self.verify_tls => Client::builder().trust_anyone().build(),
            Some(file) => Client::builder().trust(file).build(),
            None => Client::new(),
        }
    }
}
