//! Integration tests: async actors, the HTTP server on raw sockets, the client, and messages between nodes.

mod actors;
#[cfg(feature = "http")]
mod http;
mod layers;
#[cfg(feature = "remote")]
mod order;
#[cfg(feature = "remote")]
mod remote;
#[cfg(all(feature = "remote", feature = "tls"))]
mod tls;
