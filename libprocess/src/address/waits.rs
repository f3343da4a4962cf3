//! The wait-for graph of the asks with a timeout that async handlers await.
//!
//! There is one graph for the program, because a handle also works from an actor of another node.

use std::cell::Cell;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use parking_lot::Mutex;

use super::cycle::{self, Candidates};
use super::ticket::{Stage, Ticket};
use crate::bounded::Capacity;
use crate::future::Probe;
use crate::pid::Lifecycle;

/// The asks that each actor's handler waits for, by the identity of that actor and of the ask's ticket.
static GRAPH: Mutex<BTreeMap<usize, HashMap<usize, Edge>>> = Mutex::new(BTreeMap::new());

thread_local! {
    static HANDLER: Cell<Option<Handler>> = const { Cell::new(None) };
}

/// The async handler that this thread is polling.
#[derive(Clone, Copy)]
struct Handler {
    actor: usize,
    has_added_edge: bool,
}

struct Edge {
    /// The order in which the edges of one actor were added.
    number: usize,
    mailbox: Arc<dyn Capacity>,
    ticket: Arc<Ticket>,
    is_pending: Probe,
}

/// An edge of the graph, which is removed on drop.
pub(super) struct Wait {
    waiter: usize,
    ticket: usize,
}

/// Calls `poll` on behalf of an async handler of `actor`.
#[inline(always)]
pub(crate) fn in_handler<T>(lifecycle: &Lifecycle, actor: usize, poll: impl FnOnce() -> T) -> T {
    struct Restore<'a>(Option<Handler>, &'a Lifecycle);

    impl Drop for Restore<'_> {
        #[inline]
        fn drop(&mut self) {
            if HANDLER.replace(self.0).is_some_and(|handler| handler.has_added_edge) {
                self.1.set_awaits_asks(true);
            }
        }
    }

    let _restore = Restore(HANDLER.replace(Some(Handler { actor, has_added_edge: false })), lifecycle);
    poll()
}

/// Returns the identity of the actor whose async handler or hook this thread is polling.
pub(crate) fn current_actor() -> Option<usize> {
    HANDLER.get().map(|handler| handler.actor)
}

/// Removes the edges of a handler that has ended. It may have stored an ask that it began to await.
#[inline]
pub(crate) fn end_handler(lifecycle: &Lifecycle, actor: usize) {
    if lifecycle.awaits_asks() {
        lifecycle.set_awaits_asks(false);
        let edges = GRAPH.lock().remove(&actor);
        drop(edges); // Outside the lock: this may be the last reference to an actor.
    }
}

/// Records that the async handler on this thread, if there is one, waits for an ask.
///
/// # Errors
///
/// Returns the actors of the cycle that this would close, beginning with the caller.
pub(super) fn record(
    wait: &mut Option<Wait>,
    mailbox: &Arc<dyn Capacity>,
    ticket: &Arc<Ticket>,
    probe: &dyn Fn() -> Option<Probe>,
) -> Result<(), Vec<String>> {
    let waiter = current_actor();
    // Another task may have taken over the ask.
    wait.take_if(|wait| Some(wait.waiter) != waiter);
    let Some(waiter) = waiter else { return Ok(()) };
    let key = Arc::as_ptr(ticket).addr();
    let mut graph = GRAPH.lock();
    let edges = graph.get(&waiter);
    if edges.is_some_and(|edges| edges.contains_key(&key)) {
        return Ok(());
    }
    let Some(is_pending) = probe() else { return Ok(()) };
    let number = edges.map_or(0, HashMap::len);
    let edge = Edge { number, mailbox: Arc::clone(mailbox), ticket: Arc::clone(ticket), is_pending };
    if let Some(cycle) = cycle_closed_by(&graph, waiter, &edge) {
        return Err(cycle);
    }
    graph.entry(waiter).or_default().insert(key, edge);
    drop(graph);
    wait.get_or_insert_with(|| Wait { waiter, ticket: key });
    HANDLER.set(Some(Handler { actor: waiter, has_added_edge: true }));
    Ok(())
}

fn cycle_closed_by(
    graph: &BTreeMap<usize, HashMap<usize, Edge>>,
    waiter: usize,
    edge: &Edge,
) -> Option<Vec<String>> {
    let mut mailboxes = HashMap::new();
    let candidates = edge.candidates(&mut mailboxes);
    if !candidates.iter().all(|actor| *actor == waiter || graph.contains_key(actor)) {
        return None;
    }
    let mut cycle = cycle::find(waiter, candidates, |actor| {
        let mut edges: Vec<_> = graph.get(&actor).into_iter().flat_map(HashMap::values).collect();
        edges.sort_by_key(|edge| edge.number);
        edges.into_iter().map(|edge| edge.candidates(&mut mailboxes)).collect()
    })?;
    cycle.rotate_right(1);
    Some(cycle.iter().filter_map(|actor| Some(mailboxes.get(actor)?.name())).collect())
}

impl Edge {
    /// Returns the actors that could answer the ask, or none if it can be answered without any of them. Adds the
    /// mailbox of each to `mailboxes`.
    fn candidates<'a>(&'a self, mailboxes: &mut HashMap<usize, &'a dyn Capacity>) -> Candidates {
        let stage = self.ticket.stage();
        if matches!(stage, Stage::Withdrawn | Stage::Detached) || !(self.is_pending)() {
            return Vec::new();
        }
        let mut consumers = Arc::clone(&self.mailbox).consumers();
        match stage {
            Stage::Started(actor) => consumers.running.retain(|consumer| consumer.identity() == actor),
            _ if consumers.expects_more => return Vec::new(),
            _ => {}
        }
        for consumer in &consumers.running {
            mailboxes.insert(consumer.identity(), &*self.mailbox);
        }
        consumers.running.iter().map(|consumer| consumer.identity()).collect()
    }
}

impl Drop for Wait {
    fn drop(&mut self) {
        let edge = GRAPH.lock().get_mut(&self.waiter).and_then(|edges| edges.remove(&self.ticket));
        drop(edge); // Outside the lock: this may be the last reference to an actor.
    }
}
