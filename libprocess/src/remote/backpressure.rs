//! Backpressure for senders to a slow peer.

use super::Transport;
use super::peer::LOW_WATER_BYTES;
use crate::{Node, Upid};

impl Node {
    /// Waits until the send queue to the node of `pid` has capacity, or the connection closes.
    ///
    /// Call it between sends to apply backpressure when producing messages faster than the network can carry
    /// them. A connection with more than 256 MiB queued is dropped.
    pub async fn wait_for_capacity(&self, pid: &Upid) {
        let Transport::Sockets(sockets) = &self.remote().transport else { return };
        loop {
            let has_capacity = {
                let peers = sockets.peers.lock();
                match peers.by_address.get(&pid.address()) {
                    Some(peer) if peer.queue.bytes() > LOW_WATER_BYTES => {
                        peer.has_capacity.clone().notified_owned()
                    }
                    _ => return,
                }
            };
            has_capacity.await;
        }
    }
}
