//! Keeps the stores of keyed actors running in a graceful shutdown, until the keys have saved their state.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;
use tokio::sync::watch;

use super::Node;
use crate::pid::AnyProcess;

/// How long actors that were asked to stop together with the keys may still send to them.
const STOPPING_SENDERS: Duration = Duration::from_millis(50);

/// What an actor is to keyed actors.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StoreRole {
    /// It is a pool, or a key has asked it in `on_start`.
    Probable = 1,
    /// A key has asked it in `on_stop`.
    Certain = 2,
}

#[derive(Default)]
pub(super) struct StoreHold {
    /// The lowest role that must wait, and when the wait began.
    waiting: watch::Sender<Option<(StoreRole, Time)>>,
    /// The highest role of the stores under each supervisor.
    supervisors: Mutex<HashMap<usize, StoreRole>>,
}

impl Node {
    /// Begins the wait. Returns the identities of the stores without a supervisor, and of the others' top supervisors.
    pub(super) fn hold_stores(&self) -> HashSet<usize> {
        let pools = self.managers().unsupervised_pools();
        let mut supervisors = HashMap::new();
        let mut roots = HashSet::new();
        for process in self.processes() {
            if pools.contains(&process.identity()) {
                process.shared().note_store_role(StoreRole::Probable);
            }
            let Some(role) = process.shared().store_role() else { continue };
            let lineage = process.shared().transitions().and_then(|transitions| transitions.lineage());
            for supervisor in lineage.iter().flat_map(|lineage| lineage.identities().skip(1)) {
                let highest = supervisors.entry(supervisor).or_insert(role);
                *highest = role.max(*highest);
            }
            roots.insert(lineage.map_or(process.identity(), |lineage| lineage.root()));
        }
        *self.inner.store_hold.supervisors.lock() = supervisors;
        self.inner.store_hold.waiting.send_replace(Some((StoreRole::Probable, self.now())));
        roots
    }

    pub(super) fn release_stores(&self) {
        self.inner.store_hold.waiting.send_replace(None);
    }

    /// Ends the wait of the actors that no stop hook has asked.
    pub(crate) fn release_probable_stores(&self) {
        self.inner.store_hold.waiting.send_modify(|waiting| {
            *waiting = waiting.map(|(_, began)| (StoreRole::Certain, began));
        });
    }

    /// Notes that keys have rejected a message. Its sender may be an actor that only runs because it waits for them.
    #[cold]
    pub(crate) fn note_message_for_closed_keys(&self) {
        let waiting = *self.inner.store_hold.waiting.borrow();
        if waiting.is_some_and(|(_, began)| self.now() - began >= STOPPING_SENDERS) {
            self.release_probable_stores();
        }
    }

    /// Returns a future that completes when an actor may be stopped, or `None` if that is now. A supervisor whose own
    /// stop has a timeout waits as a whole, so that the wait of its children does not count against it.
    pub(crate) fn store_release(
        &self,
        process: &Arc<dyn AnyProcess>,
        has_timeout: bool,
    ) -> Option<impl Future<Output = ()> + Send + use<>> {
        let StoreHold { waiting, supervisors } = &self.inner.store_hold;
        let current = Some((*waiting.borrow())?);
        let of_children = supervisors.lock().get(&process.identity()).copied().filter(|_| has_timeout);
        let process = Arc::clone(process);
        let is_free = move |waiting: &Option<(StoreRole, Time)>| {
            waiting.is_none_or(|(lowest, _)| process.shared().store_role().max(of_children) < Some(lowest))
        };
        let mut waiting = waiting.subscribe();
        (!is_free(&current)).then_some(async move { drop(waiting.wait_for(is_free).await) })
    }
}
