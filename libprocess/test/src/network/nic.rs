//! The adapter between a node and the simulated network.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use libprocess::Upid;
use libprocess::remote::{Network, Port};
use parking_lot::Mutex;

use super::Incarnation;
use crate::world::World;

/// A network interface that replaces sockets for one incarnation of a node.
pub(crate) struct Nic {
    incarnation: Incarnation,
    world: Arc<Mutex<World>>,
}

impl Nic {
    pub(crate) fn new(incarnation: Incarnation, world: Arc<Mutex<World>>) -> Self {
        Self { incarnation, world }
    }
}

impl Network for Nic {
    fn start(&self, port: Port) -> io::Result<()> {
        self.world.lock().attach(self.incarnation, port);
        Ok(())
    }

    fn send(&self, from: &Upid, to: &Upid, name: &str, body: &[u8]) {
        self.world.lock().send(self.incarnation, from, to, name, body);
    }

    fn connect(&self, to: SocketAddr) {
        self.world.lock().connect(self.incarnation, to);
    }

    fn reconnect(&self, to: SocketAddr) {
        self.world.lock().reconnect(self.incarnation, to);
    }

    fn resolve(&self, host: &str) -> Option<IpAddr> {
        self.world
            .lock()
            .network
            .hosts
            .iter()
            .find(|known| known.name == host)
            .map(|known| known.address.ip())
    }

    fn incarnation(&self) -> Option<u64> {
        Some(self.incarnation.number.into())
    }

    fn close(&self) {
        let world = &mut *self.world.lock();
        let name = world.host_name(self.incarnation.node).to_owned();
        world.note(format_args!("{name} closes"));
        world.detach(self.incarnation, true);
    }
}
