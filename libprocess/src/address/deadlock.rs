//! The detector of asks that wait for each other.
//!
//! An actor whose handler begins to wait for an ask becomes due, and one timer of the node looks at all actors that
//! are. A handler may have polled an ask that it no longer awaits, so the waits of a cycle are first
//! [challenged](Wait::challenge). If the next look finds all of them confirmed, one ask fails. A node whose handlers
//! begin no wait has no timer.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tracing::warn;

use super::waits::Waiter;
use super::{Deadlock, cycle};
use crate::Node;
use crate::future::awaited::{AwaitedAsk, Holder, Queue, Wait};

/// The delay before each look. A cycle ends after one to two of them.
const PATIENCE: Duration = Duration::from_millis(50);
/// The delay after a cycle has been ended, because the next messages often form another. It doubles with each look.
const PATIENCE_MIN: Duration = Duration::from_millis(1);

#[derive(Default)]
pub(crate) struct Detector(Mutex<State>);

#[derive(Default)]
struct State {
    /// The actors that a look has found waiting, by identity.
    waiters: HashMap<usize, Arc<Waiter>>,
    /// Those to look at next. A timer is set unless this is empty.
    due: Vec<Arc<Waiter>>,
    /// How much shorter than [`PATIENCE`] the next delay is.
    haste: Duration,
}

impl State {
    fn remove(&mut self, waiter: &Arc<Waiter>) {
        // A later actor can have the identity of one that has terminated.
        if self.waiters.get(&waiter.identity).is_some_and(|known| Arc::ptr_eq(known, waiter)) {
            self.waiters.remove(&waiter.identity);
        }
    }
}

impl Detector {
    /// Removes an actor that is not due, and no longer waits.
    pub(super) fn forget(&self, waiter: &Arc<Waiter>) {
        self.0.lock().remove(waiter);
    }

    /// Adds an actor that has become due.
    pub(super) fn watch(&self, node: &Node, waiter: &Arc<Waiter>) {
        let mut state = self.0.lock();
        state.due.push(Arc::clone(waiter));
        let (is_first, delay) = (state.due.len() == 1, PATIENCE - state.haste);
        drop(state);
        if is_first {
            let weak = node.downgrade();
            node.clock().after(delay, move || {
                if let Some(node) = weak.upgrade() {
                    node.deadlocks().look(&node);
                }
            });
        }
    }

    /// Returns the actors that are due and still wait.
    fn take_due(&self) -> Vec<Arc<Waiter>> {
        let mut state = self.0.lock();
        let mut due = std::mem::take(&mut state.due);
        state.haste = PATIENCE.saturating_sub((PATIENCE - state.haste) * 2);
        due.retain(|waiter| {
            let mut waits = waiter.state.lock();
            waits.is_due = false;
            if waits.all.is_empty() {
                state.remove(waiter);
            } else {
                state.waiters.insert(waiter.identity, Arc::clone(waiter));
            }
            !waits.all.is_empty()
        });
        due
    }

    fn look(&self, node: &Node) {
        let stuck = Graph::reachable_from(self, self.take_due()).into_stuck();
        let waits_for: Vec<&[usize]> =
            stuck.iter().map(|actor| actor.as_ref().map_or(&[][..], |actor| &actor.edge.takers)).collect();
        for knot in cycle::knots(&waits_for) {
            resolve(self, &stuck, &waits_for, &knot);
        }
        // Their other asks may form further cycles.
        for Stuck { waiter, .. } in stuck.iter().flatten() {
            let was_due = std::mem::replace(&mut waiter.state.lock().is_due, true);
            if !was_due {
                self.watch(node, waiter);
            }
        }
    }
}

/// A snapshot of the wait-for graph. Actors are numbered as they are found, so that a simulation is repeatable.
struct Graph<'a> {
    detector: &'a Detector,
    actors: Vec<Actor>,
    /// The number of each identity.
    numbers: HashMap<usize, usize>,
    /// The queues by their address.
    queues: HashMap<usize, KnownQueue>,
}

struct KnownQueue {
    /// Keeps the address in use.
    _queue: Arc<dyn Queue>,
    takers: Option<Vec<usize>>,
}

struct Actor {
    waiter: Arc<Waiter>,
    /// The value of [`Waits::handlers`](super::waits::Waits::handlers) in the snapshot.
    handlers: u64,
    edges: Vec<Edge>,
}

/// A wait for an ask that only waiting actors can answer.
struct Edge {
    wait: Wait,
    ask: AwaitedAsk,
    /// The actors of which any one could answer.
    takers: Vec<usize>,
}

/// An actor that cannot go on, and the wait that keeps it from doing so.
struct Stuck {
    waiter: Arc<Waiter>,
    handlers: u64,
    edge: Edge,
}

impl<'a> Graph<'a> {
    fn reachable_from(detector: &'a Detector, waiters: Vec<Arc<Waiter>>) -> Self {
        let mut graph =
            Self { detector, actors: Vec::new(), numbers: HashMap::new(), queues: HashMap::new() };
        for waiter in waiters {
            graph.number_of(waiter.identity);
        }
        let mut next = 0;
        while let Some(actor) = graph.actors.get_mut(next) {
            let state = actor.waiter.state.lock();
            let waits = state.all.clone();
            actor.handlers = state.handlers;
            drop(state);
            graph.actors[next].edges = waits.into_iter().filter_map(|wait| graph.edge(wait)).collect();
            next += 1;
        }
        graph
    }

    /// Adds an actor if necessary. Returns `None` if it does not wait.
    fn number_of(&mut self, identity: usize) -> Option<usize> {
        if let Some(number) = self.numbers.get(&identity) {
            return Some(*number);
        }
        let waiter = Arc::clone(self.detector.0.lock().waiters.get(&identity)?);
        self.numbers.insert(identity, self.actors.len());
        self.actors.push(Actor { waiter, handlers: 0, edges: Vec::new() });
        Some(self.actors.len() - 1)
    }

    fn edge(&mut self, wait: Wait) -> Option<Edge> {
        let ask = wait.ask()?;
        let takers = match ask.holder {
            Holder::Mailbox(actor) | Holder::Handler(actor) => vec![self.number_of(actor)?],
            Holder::Queue | Holder::Upstream => self.takers_of(ask.queue.as_ref()?)?,
        };
        Some(Edge { wait, ask, takers })
    }

    /// Returns `None` unless the queue has takers, and all of them wait.
    fn takers_of(&mut self, queue: &Arc<dyn Queue>) -> Option<Vec<usize>> {
        let address = Arc::as_ptr(queue).addr();
        if let Some(known) = self.queues.get(&address) {
            return known.takers.clone();
        }
        let identities = Arc::clone(queue).takers();
        let takers: Option<Vec<_>> = identities.into_iter().map(|actor| self.number_of(actor)).collect();
        let takers = takers.filter(|takers| !takers.is_empty());
        self.queues.insert(address, KnownQueue { _queue: Arc::clone(queue), takers: takers.clone() });
        takers
    }

    /// Returns an entry for each actor, which is `None` if it can go on.
    fn into_stuck(self) -> Vec<Option<Stuck>> {
        let asks: Vec<Vec<&[usize]>> =
            self.actors.iter().map(|actor| actor.edges.iter().map(|edge| &*edge.takers).collect()).collect();
        let hopeless = cycle::hopeless_asks(&asks);
        let stuck = |(Actor { waiter, handlers, mut edges }, ask): (Actor, Option<usize>)| {
            Some(Stuck { waiter, handlers, edge: edges.swap_remove(ask?) })
        };
        self.actors.into_iter().zip(hopeless).map(stuck).collect()
    }
}

/// Challenges the waits of actors that wait only for each other or, if they are confirmed, fails one of their asks.
fn resolve(detector: &Detector, stuck: &[Option<Stuck>], waits_for: &[&[usize]], knot: &[usize]) {
    let actor = |number: usize| stuck[number].as_ref().expect("only stuck actors are in a knot");
    let edges = || knot.iter().map(|number| &actor(*number).edge);
    if !edges().all(|edge| edge.ask.is_confirmed) {
        return edges().for_each(|edge| edge.wait.challenge());
    }
    // All asks of a cycle can have started only if handlers have passed their futures to each other.
    let caller = knot.iter().copied().find(|it| !actor(*it).edge.ask.has_started()).unwrap_or(knot[0]);
    let Edge { ask, takers, .. } = &actor(caller).edge;

    // While these locks are held, no taker can end its handler and start the ask.
    let locked: Vec<_> =
        takers.iter().map(|it| (actor(*it).waiter.state.lock(), actor(*it).handlers)).collect();
    let is_withdrawn = locked.iter().all(|(waits, handlers)| waits.handlers == *handlers) && ask.withdraw();
    drop(locked);
    edges().for_each(|edge| edge.wait.forget_confirmation());
    if !is_withdrawn {
        return;
    }

    let cycle = cycle::through(waits_for, caller);
    let askers = cycle.last().into_iter().chain(&cycle);
    let name = |(asked, asker): (&usize, &usize)| match &actor(*asker).edge.ask.queue {
        Some(queue) => queue.label(),
        None => actor(*asked).waiter.upid.to_string(),
    };
    let deadlock = Deadlock { actors: cycle.iter().zip(askers).map(name).collect() };
    warn!(%deadlock, "failing an ask to end a deadlock");
    detector.0.lock().haste = PATIENCE - PATIENCE_MIN;
    ask.fail(deadlock.into());
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Clock, Process, Promise, Time};

    struct Idle;
    impl Process for Idle {}

    #[tokio::test]
    async fn long_wait_needs_no_timer_and_is_forgotten_when_it_ends() {
        let clock = Clock::paused(Time::EPOCH);
        let node = Node::builder().local_only().clock(clock.clone()).start().await.unwrap();
        let (caller, asked) = (node.spawn(Idle), node.spawn(Idle));
        let (release, released) = Promise::pair();
        let reply = caller.ask_async(async move |_, _| asked.ask_async(async |_, _| released.await).await);
        clock.advance(PATIENCE).await;
        assert_eq!(clock.next_timer(), None);
        assert_eq!(node.deadlocks().0.lock().waiters.len(), 1);
        release.set(());
        assert_eq!(reply.await, Ok(Ok(Ok(()))));
        clock.settle().await;
        assert!(node.deadlocks().0.lock().waiters.is_empty());
    }
}
