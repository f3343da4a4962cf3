//! Integration tests of clients and servers over real sockets.

mod broken_connections;
mod calls;
mod channels;
mod support;
#[cfg(feature = "tls")]
mod tls;
