//! Why a plugin did not do what it was asked for.

use std::time::Duration;

use libprocess_grpc::{ChannelError, Code};

use crate::wire::Version;

/// Why a call has no answer that one can go on with.
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum CallError {
    /// The plugin says that it could not, or said nothing in time.
    #[error("{call} failed with {code:?} after {tries} tries: {message}")]
    Status {
        /// The call.
        call: &'static str,
        /// What the plugin says.
        code: Code,
        /// And why.
        message: String,
        /// How often it was asked.
        tries: u32,
    },
    /// The plugin's answer breaks the specification.
    #[error("the plugin's answer to {call} makes no sense: {reason}")]
    Answer {
        /// The call.
        call: &'static str,
        /// What is wrong with the answer.
        reason: String,
    },
    /// No calls are made any more.
    #[error("{call} was not made: {reason}")]
    Ended {
        /// The call.
        call: &'static str,
        /// What has ended.
        reason: String,
    },
}

impl CallError {
    /// The status, if the plugin gave one.
    #[must_use]
    pub fn code(&self) -> Option<Code> {
        match self {
            Self::Status { code, .. } => Some(*code),
            _ => None,
        }
    }
}

/// Why there is no plugin to talk to.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ConnectError {
    /// The address is none.
    #[error(transparent)]
    Address(#[from] ChannelError),
    /// Nobody answered.
    #[error("no plugin was ready at {endpoint} within {} seconds: {reason}", patience.as_secs())]
    Silent {
        /// Where it should be.
        endpoint: String,
        /// How long we waited.
        patience: Duration,
        /// What happened last.
        reason: String,
    },
    /// It speaks another language.
    #[error(
        "what listens at {endpoint} speaks none of the versions {}, {} and {} of CSI",
        Version::V1,
        Version::V0_2,
        Version::V0_1
    )]
    Version {
        /// Where it is.
        endpoint: String,
    },
    /// It answers, but fails.
    #[error("the plugin at {endpoint} does not get ready")]
    Probe {
        /// Where it is.
        endpoint: String,
        /// What it says.
        source: CallError,
    },
}
