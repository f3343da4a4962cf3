//! Stub for builds without an HTTP server: the node does not listen on any address.

use std::io;
use std::net::SocketAddr;

use super::Node;
use crate::tls::Tls;

#[derive(Debug, Default)]
pub(super) struct Settings;

pub(super) struct Listener {
    pub(super) address: SocketAddr,
}

pub(super) struct Server;

pub(super) struct PendingServer;

impl Listener {
    pub(super) fn bind(
        address: SocketAddr,
        _listens: bool,
        _: &Settings,
        _: Option<&Tls>,
    ) -> io::Result<Self> {
        Ok(Self { address })
    }
}

impl Server {
    pub(super) fn new(_settings: Settings, _listener: Listener) -> (Self, PendingServer) {
        (Self, PendingServer)
    }

    pub(super) fn stop(&self) {}

    pub(super) async fn stopped(&self) {}
}

impl PendingServer {
    pub(super) fn start(self, _node: &Node, _tls: Option<Tls>) {}
}
