//! Sends a peer's queue over a connection that is duplex, or may become so.

use std::io;
use std::pin::pin;
use std::sync::Arc;

use tokio::time::timeout;

use super::{CONNECT_TIMEOUT, Output, Task};
use crate::http::Transport;
use crate::remote::duplex::{Channel, Lease, Side};
use crate::tls::Session;

impl Output for Lease {
    async fn write_segment(&mut self, segment: &[u8]) -> io::Result<()> {
        self.0.write(segment).await
    }

    fn is_needed(&self) -> bool {
        self.0.is_needed()
    }
}

impl Task {
    /// Waits until the other node has opened a connection whose address is proven.
    pub(super) async fn proven_incoming(&self) -> Lease {
        if self.sockets.duplex.is_none() {
            return std::future::pending().await;
        }
        loop {
            let lease = self.sockets.peers.lock().incoming.proven(self.address).and_then(Channel::lease);
            match lease {
                Some(lease) => return lease,
                None => self.signals.work.notified().await,
            }
        }
    }

    /// Returns the transport if this node does not offer the duplex protocol.
    pub(super) fn offer_duplex<T: Transport + 'static>(
        &self,
        transport: T,
        session: Option<Session>,
    ) -> Result<Lease, T> {
        let replaced =
            self.replaced.lock().clone().filter(|replaced| replaced.is_duplex() && self.is_current());
        self.sockets.offer_duplex(self.address, transport, session, replaced.as_deref())
    }

    fn is_current(&self) -> bool {
        let peers = self.sockets.peers.lock();
        peers.by_address.get(&self.address).is_some_and(|peer| peer.connection == self.connection)
    }

    pub(super) async fn carry(&self, lease: Lease) -> io::Result<()> {
        let channel = Arc::clone(&lease.0);
        let carried = self.unless_aborted(self.carry_until_done(lease)).await;
        if carried.is_err() {
            channel.abort();
            self.give_up_older_incoming(&channel);
        }
        carried
    }

    /// The other node orders the messages of a broken connection only before those of newer ones.
    fn give_up_older_incoming(&self, broken: &Channel) {
        if broken.side == Side::Outgoing
            && self.is_current()
            && let Some(incoming) = self.sockets.peers.lock().incoming.withdraw(self.address)
        {
            incoming.close();
        }
    }

    async fn carry_until_done(&self, lease: Lease) -> io::Result<()> {
        let channel = Arc::clone(&lease.0);
        let is_carrier = self.established(Some(&channel));
        let mut turn = pin!(async {
            self.close_replaced(&channel).await;
            self.wait_for_predecessor().await;
        });
        tokio::select! {
            biased;
            () = &mut turn => self.write_until_closing(lease).await?,
            // The other node may have moved the other way, and then waits for this channel before it frees the old one.
            closing = channel.closing() => {
                closing?;
                self.begin_close();
                drop(lease);
                turn.await;
            }
        }
        let is_proven = |incoming: &Arc<Channel>| Arc::ptr_eq(incoming, &channel);
        if self.sockets.peers.lock().incoming.proven(self.address).is_some_and(is_proven) {
            return Ok(()); // The node that has opened the connection decides when to close it.
        }
        // A successor closes a duplex connection, once the other node has moved its links away from it.
        if self.is_current() || !is_carrier || !channel.is_duplex() {
            channel.close();
        }
        channel.closing().await?;
        self.wait_for_end(channel.ended()).await
    }

    async fn write_until_closing(&self, mut lease: Lease) -> io::Result<()> {
        let channel = Arc::clone(&lease.0);
        let breaking = async {
            channel.closing().await?;
            self.begin_close();
            channel.ended().await
        };
        tokio::select! {
            biased;
            written = self.write(&mut lease) => written,
            ended = breaking => ended,
        }
    }

    async fn close_replaced(&self, successor: &Arc<Channel>) {
        let replaced = self.replaced.lock().take();
        let Some(replaced) = replaced.filter(|replaced| !Arc::ptr_eq(replaced, successor)) else { return };
        if successor.is_greeting() {
            // Without a response, the other node learns of the change when the old connection ends.
            let _ = timeout(CONNECT_TIMEOUT, successor.answered()).await;
        }
        replaced.close();
    }
}
