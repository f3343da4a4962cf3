//! The simulation's event loop and its API for tests.

mod clocks;
mod failures;

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::net::SocketAddr;
use std::ops::Range;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use libprocess::{Node, Time};
use parking_lot::Mutex;

use crate::disk::Drive;
use crate::machine::{Boot, Machine, NodeId, Running};
use crate::network::Arrival;
use crate::run_queue::RunQueue;
use crate::world::World;
use crate::{Skew, Trace, panics};

/// The limit on task runs at one instant. Exceeding it indicates a livelock.
const RUNS_PER_INSTANT_MAX: u64 = 250_000;

/// A deterministic simulation of a cluster. All nodes run on one thread, and scheduling, the network and time
/// derive from a seed.
///
/// Nodes make progress only while the test [runs the simulation](Simulation::run_for) or
/// [waits](Simulation::wait) for a future. The seed determines which actor or future runs next, how long
/// messages take, and when connections break. When nothing is runnable, time jumps to the next timer or
/// message arrival.
pub struct Simulation {
    seed: u64,
    world: Arc<Mutex<World>>,
    ready: Arc<RunQueue>,
    machines: Vec<Machine>,
    /// The time of each node's next timer.
    alarms: BTreeSet<(Time, NodeId)>,
    calls: BTreeMap<(Time, u64), Call>,
    call_count: u64,
    runs_at_this_instant: u64,
    panics_fail: bool,
}

type Call = Box<dyn FnOnce(&mut Simulation)>;

impl Simulation {
    /// Creates a simulation with no nodes.
    pub fn new(seed: u64) -> Self {
        panics::watch();
        Self {
            seed,
            world: Arc::new(Mutex::new(World::new(seed))),
            ready: Arc::default(),
            machines: Vec::new(),
            alarms: BTreeSet::new(),
            calls: BTreeMap::new(),
            call_count: 0,
            runs_at_this_instant: 0,
            panics_fail: true,
        }
    }

    /// Creates a simulation that behaves identically but records no trace, which is faster.
    pub(crate) fn untraced(seed: u64) -> Self {
        let simulation = Self::new(seed);
        simulation.world.lock().trace = None;
        simulation
    }

    /// Returns the seed.
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Adds a node and starts it. `boot` spawns its actors, now and on every [restart](Self::restart).
    pub fn node(&mut self, name: &str, boot: impl FnMut(&Boot) + 'static) -> NodeId {
        let id = self.add(name, boot);
        self.start(id);
        id
    }

    /// Adds a node without starting it.
    pub fn add(&mut self, name: &str, boot: impl FnMut(&Boot) + 'static) -> NodeId {
        let address = NodeId::new(self.machines.len()).address();
        let id = self.world.lock().add_host(name, address);
        self.machines.push(Machine {
            id,
            name: name.to_owned(),
            drive: Drive::new(id, Arc::clone(&self.world)),
            skew: Skew::default(),
            boot: Some(Box::new(boot)),
            starts: 0,
            running: None,
        });
        id
    }

    /// Starts a node that is down.
    ///
    /// # Panics
    ///
    /// Panics if the node cannot start or belongs to another simulation.
    pub fn start(&mut self, id: NodeId) {
        if self.is_up(id) {
            return;
        }
        let (now, seed) = {
            let world = &mut *self.world.lock();
            let name = world.host_name(id).to_owned();
            world.note(format_args!("{name} starts"));
            (world.now, world.random_range(0..u64::MAX))
        };
        let machine = &mut self.machines[id.index()];
        let running = Running::start(machine, now, &self.ready, &self.world)
            .unwrap_or_else(|error| panic!("failed to start the simulated node '{}': {error}", machine.name));
        let boot =
            Boot { node: running.node.clone(), disk: machine.drive.handle(), restarts: machine.starts, seed };
        machine.starts += 1;
        if let Some(mut spawn) = machine.boot.take() {
            running.enter(|| spawn(&boot));
            machine.boot = Some(spawn);
        }
        machine.running = Some(running);
    }

    /// Returns the node, or `None` if it is down.
    pub fn get(&self, id: NodeId) -> Option<&Node> {
        self.machines.get(id.index())?.running.as_ref().map(|running| &running.node)
    }

    /// Returns whether the node has started and not crashed since.
    pub fn is_up(&self, id: NodeId) -> bool {
        self.get(id).is_some()
    }

    /// Returns the node's address, which is stable across restarts.
    pub fn address(&self, id: NodeId) -> SocketAddr {
        id.address()
    }

    /// Returns the simulated time since the start.
    pub fn elapsed(&self) -> Duration {
        self.world.lock().since_start()
    }

    /// Returns the trace so far, which is empty in a [sweep](crate::sweep()).
    pub fn trace(&self) -> Trace {
        self.world.lock().trace.clone().unwrap_or_default()
    }

    /// Adds a line to the trace.
    pub fn note(&self, text: &str) {
        self.world.lock().note(format_args!("note {}", text.escape_debug()));
    }

    /// Keeps the simulation running when an actor panics. By default, the simulation panics too.
    pub fn tolerate_panics(&mut self) {
        self.panics_fail = false;
    }

    /// Returns a random number in `range`, or its start if it is empty.
    pub fn random_range(&mut self, range: Range<u64>) -> u64 {
        self.world.lock().random_range(range)
    }

    /// Returns a random duration in `range`.
    pub fn random_duration(&mut self, range: Range<Duration>) -> Duration {
        self.world.lock().random_duration(&range)
    }

    /// Returns a random element, or `None` if `choices` is empty.
    pub fn pick<T: Clone>(&mut self, choices: &[T]) -> Option<T> {
        let index = self.world.lock().random_index(choices.len());
        choices.get(index).cloned()
    }

    /// Returns `true` with the given probability.
    pub fn chance(&mut self, probability: f64) -> bool {
        self.world.lock().chance(probability)
    }

    /// Schedules `f` to run on the simulation after `wait` of simulated time.
    pub fn after(&mut self, wait: Duration, f: impl FnOnce(&mut Simulation) + 'static) {
        let due = self.world.lock().now + wait;
        self.call_count += 1;
        self.calls.insert((due, self.call_count), Box::new(f));
    }

    /// Runs the simulation for `duration` of simulated time.
    pub fn run_for(&mut self, duration: Duration) {
        let end = self.world.lock().now + duration;
        while self.step(end) {}
        self.wake_all();
    }

    /// Runs until nothing is runnable, without advancing time.
    pub fn settle(&mut self) {
        self.run_for(Duration::ZERO);
    }

    /// Runs until `condition` holds or `limit` has elapsed, and returns whether it holds.
    pub fn run_until(&mut self, limit: Duration, mut condition: impl FnMut() -> bool) -> bool {
        let end = self.world.lock().now + limit;
        loop {
            if condition() {
                return true;
            }
            if !self.step_and_sync_clocks(end) {
                return condition();
            }
        }
    }

    /// Runs until `future` is ready and returns its output, or `None` if the timeout `limit` expires first.
    ///
    /// Use it to query an actor from a test: `sim.wait(limit, pid.ask(...))`.
    pub fn wait<F: Future>(&mut self, limit: Duration, future: F) -> Option<F::Output> {
        let end = self.world.lock().now + limit;
        let woken = Arc::new(Woken(AtomicBool::new(true)));
        let waker = Waker::from(Arc::clone(&woken));
        let mut future = pin!(future);
        loop {
            while woken.0.swap(false, Ordering::SeqCst) {
                if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
                    return Some(output);
                }
            }
            if !self.step_and_sync_clocks(end) && !woken.0.load(Ordering::SeqCst) {
                return None;
            }
        }
    }

    /// Takes a step and updates all clocks, so that the test can inspect the nodes.
    fn step_and_sync_clocks(&mut self, end: Time) -> bool {
        let progressed = self.step(end);
        self.wake_all();
        progressed
    }

    /// Runs one task or, if none is runnable, advances time to the next event. Returns `false` if there is no
    /// event by `end`, in which case the time is now `end`.
    fn step(&mut self, end: Time) -> bool {
        if self.run_one() {
            return true;
        }
        let next = self.next_time().filter(|next| *next <= end);
        let before = self.world.lock().now;
        self.advance_to(next.unwrap_or(end).max(before));
        let panics = self.panics();
        self.note_panics(panics);
        next.is_some() || self.ready.len() > 0
    }

    fn run_one(&mut self) -> bool {
        let count = self.ready.len();
        if count == 0 {
            return false;
        }
        let index = {
            let world = &mut *self.world.lock();
            world.random_index(count)
        };
        let (node, runnable) = self.ready.take(index);
        self.world.lock().trace_run(node, index, count);
        self.wake(node);
        runnable.run();
        self.runs_at_this_instant += 1;
        assert!(
            self.runs_at_this_instant <= RUNS_PER_INSTANT_MAX,
            "livelock in the simulation: tasks ran {RUNS_PER_INSTANT_MAX} times without time advancing"
        );
        let panics = self.panics();
        if self.machines.get(node.index()).is_some_and(|machine| machine.drive.has_died()) {
            self.crash(node); // Ignore any panic after the simulated crash.
            return true;
        }
        self.note_panics(panics);
        true
    }

    /// Returns the panics since the last call.
    fn panics(&self) -> Vec<String> {
        let (of_processes, all) = (self.ready.panics(), panics::take());
        // Prefer the reports that name the actor.
        if of_processes.is_empty() { all } else { of_processes }
    }

    fn note_panics(&self, panics: Vec<String>) {
        for panic in panics {
            self.world.lock().note(format_args!("panic {}", panic.escape_debug()));
            assert!(!self.panics_fail, "{panic}");
        }
    }

    /// Returns the time of the next event.
    fn next_time(&mut self) -> Option<Time> {
        let timers = self.mark_idle().into_iter();
        let calls = self.calls.first_key_value().map(|((due, _), _)| *due);
        timers.chain(calls).chain(self.world.lock().next_event()).min()
    }

    fn advance_to(&mut self, time: Time) {
        {
            let world = &mut *self.world.lock();
            if time > world.now {
                self.runs_at_this_instant = 0;
            }
            world.now = time;
        }
        self.fire_timers(time);
        loop {
            let arrival = {
                let world = &mut *self.world.lock();
                let Some(event) = world.pop_due() else { break };
                world.handle_event(event)
            };
            self.deliver(arrival);
        }
        while let Some(entry) = self.calls.first_entry()
            && entry.key().0 <= time
        {
            let call = entry.remove();
            self.wake_all();
            call(self);
        }
    }

    /// Delivers a notification to a node. The world's lock must not be held.
    fn deliver(&mut self, arrival: Option<Arrival>) {
        if let Some(node) = arrival.as_ref().map(Arrival::node).filter(|node| self.ready.is_paused(*node))
            && let Some(running) = &mut self.machines[node.index()].running
        {
            return running.unread.extend(arrival);
        }
        match arrival {
            Some(Arrival::Message { node, port, message }) => {
                self.wake(node);
                let (from, to) = (&message.from, &message.to);
                if !port.deliver(from, to.id(), &message.name, message.body) {
                    self.world.lock().note(format_args!("absent {to}"));
                }
            }
            Some(Arrival::Disconnected { node, port, peer }) => {
                self.wake(node);
                port.disconnected(peer);
            }
            Some(Arrival::Refused { node, port, peer }) => {
                self.wake(node);
                port.refused(peer);
            }
            None => {}
        }
    }
}

impl Drop for Simulation {
    fn drop(&mut self) {
        for machine in &mut self.machines {
            if let Some(running) = machine.running.take() {
                running.kill(&self.ready, &self.world);
            }
        }
    }
}

impl std::fmt::Debug for Simulation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Simulation")
            .field("seed", &self.seed)
            .field("elapsed", &self.elapsed())
            .finish_non_exhaustive()
    }
}

struct Woken(AtomicBool);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::SeqCst);
    }
}
