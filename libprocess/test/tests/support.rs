//! Actors and helpers shared by the tests.

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Process, Time, Upid};
use libprocess_test::{NodeId, Simulation};
use parking_lot::Mutex;

pub(crate) fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

pub(crate) fn secs(secs: u64) -> Duration {
    Duration::from_secs(secs)
}

/// The events that a [`Listener`] received: local time, sender ID and number.
pub(crate) type Received = Arc<Mutex<Vec<(Time, String, u8)>>>;

/// Records each `Say` message, and each exit as the number 255.
pub(crate) struct Listener {
    pub(crate) received: Received,
    pub(crate) links: Vec<Upid>,
}

impl Process for Listener {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw("Say", |listener, cx, from, body| {
            listener.received.lock().push((cx.now(), from.id().to_owned(), body[0]));
        });
        self.links.iter().for_each(|pid| cx.link(pid));
    }

    fn exited(&mut self, cx: &mut Context<Self>, pid: &Upid) {
        self.received.lock().push((cx.now(), pid.id().to_owned(), 255));
    }
}

/// Adds a node with a listener of the same name.
pub(crate) fn listen(sim: &mut Simulation, name: &'static str, links: &[Upid]) -> (NodeId, Received) {
    let received = Received::default();
    let (writes, links) = (Arc::clone(&received), links.to_vec());
    let node = sim.node(name, move |boot| {
        let listener = Listener { received: Arc::clone(&writes), links: links.clone() };
        boot.node.spawn_as(name, listener).unwrap();
    });
    (node, received)
}

pub(crate) fn pid(sim: &Simulation, node: NodeId, id: &str) -> Upid {
    Upid::new(id, sim.address(node))
}

/// Sends numbers from one node to an actor on another.
pub(crate) fn send_numbers(sim: &Simulation, from: NodeId, to: &Upid, numbers: impl IntoIterator<Item = u8>) {
    let node = sim.get(from).expect("the sender is up");
    let from = Upid::new("test", node.address());
    numbers.into_iter().for_each(|number| node.send_raw(&from, to, "Say", vec![number]));
}

pub(crate) fn numbers(received: &Received) -> Vec<u8> {
    received.lock().iter().map(|(_, _, number)| *number).collect()
}
