//! The watching node's side of the sessions: one task for each owner polls it, and passes its notices on.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;

use bytes::Bytes;
use futures::future::select;
use libprocess::remote::AskError;
use parking_lot::Mutex;

use super::backlog::Notice;
use super::feeds::{OPEN, POLL, POLL_WAIT};
use super::follower::Follower;
use super::wire::{self, Subscribe};
use crate::routes::Route;
use crate::shared::Shared;
use crate::signal::Signal;

/// The sessions that take subscriptions, by the lease of the owner.
#[derive(Default)]
pub(super) struct Sessions(Mutex<BTreeMap<u64, Arc<Session>>>);

#[derive(Default)]
struct Session {
    stage: Signal<Stage>,
    /// If both are locked, this is locked after [`Sessions`].
    table: Mutex<Table>,
}

#[derive(Default, Clone)]
enum Stage {
    #[default]
    Opening,
    Open(u64),
    Failed(AskError),
}

#[derive(Default)]
struct Table {
    entries: BTreeMap<u64, Entry>,
    last_number: u64,
    /// The subscriptions of whose end the owner has yet to be told.
    ended: Vec<u64>,
}

struct Entry {
    follower: Arc<Follower>,
    /// The owner of the key when it was subscribed to.
    owner: Arc<Route>,
    /// Set when the entry is dropped. The follower then subscribes again.
    is_interrupted: Arc<Signal<bool>>,
}

impl Drop for Entry {
    fn drop(&mut self) {
        self.is_interrupted.update(|is_interrupted| *is_interrupted = true);
    }
}

/// The place of a key in a session, until it is dropped.
pub(super) struct Subscription {
    session: Arc<Session>,
    number: u64,
    is_interrupted: Arc<Signal<bool>>,
}

impl Sessions {
    /// Enters a key into the session with its owner.
    pub(super) fn enter(shared: &Arc<Shared>, follower: &Arc<Follower>, owner: Arc<Route>) -> Subscription {
        let is_interrupted = Arc::default();
        let mut sessions = shared.watches.sessions.0.lock();
        let session = sessions.entry(owner.lease).or_insert_with(|| {
            let session = Arc::<Session>::default();
            shared.node.run(run(Arc::clone(shared), Arc::clone(&session), Arc::clone(&owner)));
            session
        });
        let mut table = session.table.lock();
        table.last_number += 1;
        let number = table.last_number;
        let entry =
            Entry { follower: Arc::clone(follower), owner, is_interrupted: Arc::clone(&is_interrupted) };
        table.entries.insert(number, entry);
        Subscription { session: Arc::clone(session), number, is_interrupted }
    }
}

impl Subscription {
    /// Waits until the session is open, and returns the request for the key.
    pub(super) async fn request(&self) -> Result<Subscribe, AskError> {
        let opened = self.session.stage.wait_for(|stage| match stage {
            Stage::Opening => None,
            Stage::Open(session) => Some(Ok(Subscribe { session: *session, number: self.number })),
            Stage::Failed(error) => Some(Err(error.clone())),
        });
        opened.await
    }

    /// Waits until changes of the key may go unreported.
    pub(super) async fn interrupted(&self) {
        self.is_interrupted.wait_until(|is_interrupted| *is_interrupted).await;
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        let mut table = self.session.table.lock();
        table.entries.remove(&self.number);
        table.ended.push(self.number);
    }
}

/// Runs a session until it fails or has no subscription.
async fn run(shared: Arc<Shared>, session: Arc<Session>, owner: Arc<Route>) {
    let polling = pin!(session.keep_polling(&shared, &owner));
    let following = pin!(session.follow_routes(&shared));
    if let Err(error) = select(polling, following).await.factor_first().0 {
        shared.watches.sessions.0.lock().remove(&owner.lease);
        session.stage.update(|stage| *stage = Stage::Failed(error));
        session.table.lock().entries.clear();
    }
}

impl Session {
    async fn keep_polling(&self, shared: &Shared, owner: &Route) -> Result<(), AskError> {
        let router = owner.router.with_timeout(3 * POLL_WAIT);
        let opened = router.ask_raw(OPEN, Bytes::new()).await?;
        let number = wire::decode_numbers(&opened).next().ok_or_else(malformed)?;
        self.stage.update(|stage| *stage = Stage::Open(number));
        while let Some(ended) = self.begin_poll(shared, owner) {
            let poll = wire::encode_numbers([number].into_iter().chain(ended));
            let mut notices = router.ask_raw(POLL, poll).await?;
            while !notices.is_empty() {
                let (number, notice) = wire::take_notice(&mut notices).ok_or_else(malformed)?;
                self.pass_on(number, notice);
            }
        }
        Ok(())
    }

    /// Returns the subscriptions that have ended, or closes the session if there is nothing left to do.
    fn begin_poll(&self, shared: &Shared, owner: &Route) -> Option<Vec<u64>> {
        let mut sessions = shared.watches.sessions.0.lock();
        let mut table = self.table.lock();
        if table.entries.is_empty() && table.ended.is_empty() {
            sessions.remove(&owner.lease);
            return None;
        }
        Some(std::mem::take(&mut table.ended))
    }

    fn pass_on(&self, number: u64, notice: Notice) {
        let mut table = self.table.lock();
        match notice {
            // The lock keeps a state from following those of the key's next subscription.
            Notice::Changed(snapshot) => _ = table.entries.get(&number).map(|it| it.follower.show(snapshot)),
            Notice::Interrupted(_) => _ = table.entries.remove(&number),
        }
    }

    /// Interrupts the subscriptions of the keys that have moved. Returns once this node has left.
    async fn follow_routes(&self, shared: &Shared) -> Result<(), AskError> {
        let mut seen = None;
        loop {
            let changed = shared.routes.wait_for(|routes| {
                (Some(routes.version) != seen).then_some((routes.version, routes.is_closed))
            });
            let (version, is_closed) = changed.await;
            if is_closed {
                return Err(AskError::ShuttingDown);
            }
            seen = Some(version);
            self.table.lock().entries.retain(|_, entry| entry.follower.is_owned_by(&entry.owner));
        }
    }
}

fn malformed() -> AskError {
    AskError::InvalidReply("the reply of a session is malformed".to_owned())
}
