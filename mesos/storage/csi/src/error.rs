//! Errors from connecting to and calling a plugin.

use std::time::Duration;

use libprocess_grpc::{ChannelError, Code};

use crate::wire::Version;

/// An error from a CSI call.
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum CallError {
    /// The plugin returned an error status, or the call timed out.
    #[error("{call} failed with {code:?} on attempt {tries}: {message}")]
    Status {
        /// The RPC name.
        call: &'static str,
        /// The gRPC status code.
        code: Code,
        /// The gRPC status message.
        message: String,
        /// The number of attempts made.
        tries: u32,
    },
    /// The plugin's response violates the specification.
    #[error("invalid {call} response from the plugin: {reason}")]
    Answer {
        /// The RPC name.
        call: &'static str,
        /// The reason that the response was rejected.
        reason: String,
    },
    /// The client has shut down and makes no more calls.
    #[error("failed to send {call}: {reason}")]
    Ended {
        /// The RPC name.
        call: &'static str,
        /// The cause of the shutdown.
        reason: String,
    },
}

impl CallError {
    /// Returns the gRPC status code, if the call failed with one.
    #[must_use]
    pub fn code(&self) -> Option<Code> {
        match self {
            Self::Status { code, .. } => Some(*code),
            _ => None,
        }
    }
}

/// An error from connecting to a plugin.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ConnectError {
    /// The endpoint is not a valid address.
    #[error(transparent)]
    Address(#[from] ChannelError),
    /// The plugin did not become ready in time.
    #[error("timed out after {} seconds waiting for the CSI plugin at {endpoint}: {reason}", patience.as_secs())]
    Silent {
        /// The plugin's endpoint.
        endpoint: String,
        /// The timeout that expired.
        patience: Duration,
        /// The last error.
        reason: String,
    },
    /// The server implements none of the supported CSI versions.
    #[error(
        "the server at {endpoint} implements none of the supported CSI versions ({}, {} and {})",
        Version::V1,
        Version::V0_2,
        Version::V0_1
    )]
    Version {
        /// The server's endpoint.
        endpoint: String,
    },
    /// The plugin responded to a startup call with an error.
    #[error("the CSI plugin at {endpoint} failed its readiness check")]
    Probe {
        /// The plugin's endpoint.
        endpoint: String,
        /// The error from the call.
        source: CallError,
    },
}
