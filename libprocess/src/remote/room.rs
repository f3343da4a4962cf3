//! Backpressure for senders to a slow peer.

use super::Way;
use super::peer::ROOM_BYTES;
use crate::{Node, Upid};

impl Node {
    /// Waits until the send queue to the node of `pid` has capacity, or the connection closes.
    ///
    /// Call it between sends to apply backpressure when producing messages faster than the network can carry
    /// them. A connection with more than 256 MiB queued is dropped.
    pub async fn room(&self, pid: &Upid) {
        let Way::Sockets(sockets) = &self.remote().way else { return };
        loop {
            let room = {
                let peers = sockets.peers.lock();
                match peers.by_address.get(&pid.address()) {
                    Some(peer) if peer.queue.bytes() > ROOM_BYTES => peer.room.clone().notified_owned(),
                    _ => return,
                }
            };
            room.await;
        }
    }
}
