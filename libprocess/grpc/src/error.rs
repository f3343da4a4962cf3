//! Errors from creating a channel or starting a server.

use std::fmt;

/// An error creating a [`Channel`](crate::Channel).
#[derive(Debug)]
#[non_exhaustive]
pub enum ChannelError {
    /// The target is not a valid server address.
    Target {
        /// The invalid target.
        target: String,
        /// The reason why it is invalid.
        reason: String,
    },
    /// The certificates or keys could not be loaded.
    Tls(String),
}

impl fmt::Display for ChannelError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Target { target, reason } => {
                write!(f, "invalid gRPC server address '{target}': {reason}")
            }
            Self::Tls(reason) => write!(f, "failed to configure TLS for gRPC: {reason}"),
        }
    }
}

impl std::error::Error for ChannelError {}

/// An error starting a [`Server`](crate::Server).
#[derive(Debug)]
#[non_exhaustive]
pub enum ServerError {
    /// The server could not listen on the address.
    Bind {
        /// The address or socket path.
        address: String,
        /// The underlying I/O error.
        error: std::io::Error,
    },
    /// The certificates or keys could not be loaded.
    Tls(String),
}

impl fmt::Display for ServerError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bind { address, error } => write!(f, "failed to listen for gRPC on {address}: {error}"),
            Self::Tls(reason) => write!(f, "failed to configure TLS for gRPC: {reason}"),
        }
    }
}

impl std::error::Error for ServerError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Bind { error, .. } => Some(error),
            Self::Tls(_) => None,
        }
    }
}
