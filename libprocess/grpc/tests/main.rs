//! Integration tests of clients and servers over real sockets.

mod broken_connections;
mod calls;
mod channels;
mod echo;
mod python;
mod simulation;
mod support;
#[cfg(feature = "tls")]
mod tls;
mod tonic_features;
