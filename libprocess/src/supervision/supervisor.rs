//! The actor that starts, stops and restarts its children.

mod startup;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use tracing::{info, warn};

use super::error::UncleanStop;
use super::handle::Handle;
use super::pace::Limit;
use super::plan::{Effect, Key, Plan, State};
use super::spec::{AnyChild, NotStarted};
use super::{Backoff, Child, ChildSpec, Strategy};
use crate::pid::AnyProcess;
use crate::{Context, Exit, Process, Timer};

/// How long a supervisor waits for a terminated child to exit before it assumes that a handler is stuck and
/// moves on.
pub(super) const STUCK_AFTER: Duration = Duration::from_secs(5);

/// An actor that starts, monitors and restarts child actors. See the [module documentation](super).
///
/// By default it never gives up. It restarts a child at once, and [backs off](Supervisor::backoff) if the child keeps
/// failing.
pub struct Supervisor {
    plan: Plan,
    children: BTreeMap<Key, Entry>,
    /// An index of the children by name.
    names: BTreeSet<(String, Key)>,
    /// The children to add when the supervisor initializes.
    initial_children: Vec<Box<dyn AnyChild>>,
    /// The first child that has lost work since the supervisor began to stop.
    unclean_stop: Option<UncleanStop>,
}

struct Entry {
    child: Box<dyn AnyChild>,
    /// Incremented for each instance that is started or released, to recognize stale notifications.
    generation: u64,
    /// Whether the child was added at run time and has never been started.
    is_new: bool,
    deadline: Option<Timer>,
    /// The instance whose exit has not been handled yet.
    instance: Option<Arc<dyn AnyProcess>>,
}

impl Entry {
    /// Forgets an instance that has exited or has been given up on.
    fn release_instance(&mut self) {
        self.generation += 1;
        self.instance = None;
        if let Some(deadline) = self.deadline.take() {
            deadline.cancel();
        }
    }
}

/// The state of a supervised child.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ChildState {
    /// The child is running.
    Running,
    /// The child is waiting to be started or restarted.
    Waiting,
    /// The child has been, or is about to be, asked to stop.
    Ending,
}

impl Supervisor {
    /// Creates a supervisor with no children.
    #[must_use]
    pub fn new(strategy: Strategy) -> Self {
        Self {
            plan: Plan::new(strategy),
            children: BTreeMap::new(),
            names: BTreeSet::new(),
            initial_children: Vec::new(),
            unclean_stop: None,
        }
    }

    /// Sets the restart intensity: the supervisor fails if its children together need more than
    /// `restarts_max` restarts within the period. With a limit of zero, the first failure of a child fails
    /// the supervisor. By default there is no limit.
    ///
    /// The default delays are shortened so that a child that keeps failing reaches the limit. A
    /// [backoff](Supervisor::backoff) that you set is not, so long delays can keep the limit from being reached.
    #[must_use]
    #[doc(alias = "max_restarts")]
    pub fn intensity(mut self, restarts_max: usize, within: Duration) -> Self {
        self.plan.pace.limit = Some(Limit { restarts_max, within });
        self
    }

    /// Sets the delay before a child is restarted. By default the first restart has none, and then the delay doubles
    /// from 100 milliseconds to 10 seconds.
    #[must_use]
    pub fn backoff(mut self, backoff: Backoff) -> Self {
        self.plan.pace.backoff = Some(backoff);
        self
    }

    /// Stops all children concurrently when the supervisor shuts down, instead of one at a time.
    ///
    /// This applies to [`Strategy::OneForOne`]. With the other strategies, children depend on each other and
    /// always stop in reverse order.
    #[must_use]
    pub fn parallel_shutdown(mut self) -> Self {
        self.plan.parallel_shutdown = true;
        self
    }

    /// Adds a child. Children start in the order they are added.
    #[must_use]
    pub fn child<P: Process, H: Handle<P>>(mut self, spec: ChildSpec<P, H>) -> Self {
        self.initial_children.push(Box::new(spec));
        self
    }

    /// Adds a child to a running supervisor, as its last child. The child starts immediately unless other
    /// children that it depends on are about to be started. If another actor has its id, even a child that is
    /// waiting to be restarted, the new child is rejected, and the returned handle behaves like that of a permanently
    /// stopped child.
    ///
    /// ```
    /// use libprocess::supervision::{ChildSpec, Restart, Strategy, Supervisor};
    /// use libprocess::{Node, Process};
    ///
    /// struct Job(u32);
    /// impl Process for Job {}
    ///
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// # let node = Node::builder().start().await.unwrap();
    /// let jobs = node.spawn(Supervisor::new(Strategy::OneForOne));
    /// let job = jobs.ask(|jobs, cx| {
    ///     let spec = ChildSpec::new("job", || Job(1)).unnamed().restart(Restart::Temporary);
    ///     jobs.start_child(cx, spec)
    /// });
    /// let pid = job.await?.up().await?;
    /// assert_eq!(pid.ask(|job, _cx| job.0).await?, 1);
    /// # Ok::<(), libprocess::FutureError>(())
    /// # }).unwrap();
    /// ```
    pub fn start_child<P: Process, H: Handle<P>>(
        &mut self,
        cx: &mut Context<Self>,
        spec: ChildSpec<P, H>,
    ) -> Child<P, H> {
        let handle = spec.handle();
        self.add_new(cx, Box::new(spec));
        handle
    }

    fn add_new(&mut self, cx: &mut Context<Self>, child: Box<dyn AnyChild>) {
        let holder = child.is_named().then(|| self.holder_of_id(cx, child.name())).flatten();
        match holder {
            None => self.add(cx, child, true),
            Some(holder) => {
                warn!(supervisor = %cx.upid(), child = child.name(), "rejecting a child whose id is in use");
                if holder.identity() != child.identity() {
                    child.close();
                }
            }
        }
        self.run(cx);
    }

    /// Returns the child that has this id or will have it again.
    fn holder_of_id(&mut self, cx: &mut Context<Self>, id: &str) -> Option<&dyn AnyChild> {
        let key =
            self.keys_of(id).find(|key| self.plan.retains(*key) && self.children[key].child.is_named())?;
        // The caller may know of an exit whose notification is still queued.
        let Entry { instance, generation, .. } = &self.children[&key];
        if let Some(exit) = instance.as_ref().and_then(|instance| instance.shared().exit_reason()) {
            self.ended(cx, key, *generation, &exit);
        }
        self.children.get(&key).map(|entry| &*entry.child)
    }

    /// Returns the children with this name, in the order they were added.
    fn keys_of(&self, name: &str) -> impl Iterator<Item = Key> {
        self.names.range((name.to_owned(), Key::MIN)..=(name.to_owned(), Key::MAX)).map(|(_, key)| *key)
    }

    /// Gracefully stops the child with this name and removes it. Returns `false` if there is no such child.
    pub fn stop_child(&mut self, cx: &mut Context<Self>, name: &str) -> bool {
        let Some(key) = self.keys_of(name).next() else { return false };
        self.plan.end(key);
        self.run(cx);
        true
    }

    /// Returns the names and states of the children, in the order they were added. Permanently stopped
    /// children are not included.
    pub fn children(&self) -> Vec<(&str, ChildState)> {
        let children = self.children.iter().filter_map(|(key, entry)| {
            let state = match self.plan.state(*key)? {
                State::Waiting { .. } => ChildState::Waiting,
                State::Running { .. } => ChildState::Running,
                State::StopQueued { .. } | State::Ending { .. } => ChildState::Ending,
            };
            Some((entry.child.name(), state))
        });
        children.collect()
    }

    fn add(&mut self, cx: &Context<Self>, child: Box<dyn AnyChild>, is_new: bool) {
        let add = if is_new { Plan::add } else { Plan::add_initial };
        let key = add(&mut self.plan, child.name().to_owned(), child.restart(), cx.now());
        child.adopt(cx.node(), Self::on_awaited(cx, key));
        self.names.insert((child.name().to_owned(), key));
        self.children.insert(key, Entry { child, generation: 0, is_new, deadline: None, instance: None });
    }

    /// Performs all effects that are currently due.
    fn run(&mut self, cx: &mut Context<Self>) {
        while let Some(effect) = self.plan.next(cx.now()) {
            match effect {
                Effect::Start(key) | Effect::StartInOrder(key) => {
                    if !self.start(cx, key) {
                        return;
                    }
                }
                Effect::StartupFinished(outcome) => {
                    cx.shared().track_transitions().finish_start(outcome.map_err(Into::into));
                }
                Effect::StartupOverdue(failure) => {
                    cx.shared().track_transitions().note_overdue(failure.into());
                }
                Effect::End(key) => self.end(cx, key),
                Effect::Forget(key) => {
                    if let Some(entry) = self.children.remove(&key) {
                        self.names.remove(&(entry.child.name().to_owned(), key));
                        if entry.child.close() {
                            self.note_loss(entry.child.name(), None);
                        }
                    }
                }
                Effect::Wake(at) => {
                    let wait = at - cx.now();
                    cx.delay(wait, Self::run);
                }
                Effect::Finish(None) => match self.unclean_stop.take() {
                    None => cx.terminate(),
                    Some(error) => {
                        cx.shared().note_lost_work();
                        cx.fail(error);
                    }
                },
                Effect::Finish(Some(error)) => cx.fail(error),
            }
        }
    }

    /// Starts a child. Returns `true` if the supervisor can proceed to the next effect immediately.
    fn start(&mut self, cx: &mut Context<Self>, key: Key) -> bool {
        let Some(entry) = self.children.get_mut(&key) else { return true };
        entry.generation += 1;
        let generation = entry.generation;
        // An earlier instance may still hold the id, if it belonged to a previous supervisor or was given up
        // on.
        let free =
            cx.hook(move |supervisor: &mut Self, cx, _exit| supervisor.start_late(cx, key, generation));
        if entry.child.await_previous(free) {
            return true;
        }
        let is_new = std::mem::take(&mut entry.is_new);
        let ended =
            cx.hook(move |supervisor: &mut Self, cx, exit| supervisor.ended(cx, key, generation, &exit));
        let lineage = crate::pid::lineage::Lineage::of_supervisor(&*cx.pid().shared);
        let exit = match entry.child.start(cx.node(), Some(lineage), ended) {
            Ok(instance) => {
                entry.instance = Some(Arc::clone(&instance));
                if self.plan.awaits_start_of(key) {
                    Self::await_start(cx, key, generation, instance);
                }
                return true;
            }
            Err(NotStarted::IdInUse(error)) if is_new => {
                warn!(supervisor = %cx.upid(), %error, "rejecting a child whose id is in use");
                self.plan.end(key);
                self.plan.ended(key, &Exit::Normal, cx.now());
                return true;
            }
            Err(NotStarted::IdInUse(error)) => Exit::Failed(error.into()),
            Err(NotStarted::Ended(exit)) => exit,
            Err(NotStarted::ShuttingDown) => {
                cx.terminate();
                return false;
            }
        };
        // Handle this as a new message, so that a child that can never start does not monopolize a worker.
        cx.pid().notify(move |supervisor, cx| supervisor.ended(cx, key, generation, &exit));
        false
    }

    /// Starts a child whose id has just become free, if it should still be running.
    fn start_late(&mut self, cx: &mut Context<Self>, key: Key, generation: u64) {
        if self.current(key, generation).is_none() {
            return;
        }
        match self.plan.state(key) {
            Some(State::Running { .. }) => {
                if self.start(cx, key) {
                    self.run(cx);
                }
            }
            _ => self.ended(cx, key, generation, &Exit::Normal),
        }
    }

    fn ended(&mut self, cx: &mut Context<Self>, key: Key, generation: u64, exit: &Exit) {
        let Some(entry) = self.current(key, generation) else { return };
        let has_started = entry.has_started();
        let has_lost_work = entry.instance.as_ref().is_some_and(|it| it.shared().has_lost_work());
        entry.release_instance();
        let child = entry.child.name().to_owned();
        if has_lost_work || !exit.is_normal() && has_started {
            self.note_loss(&child, Some(exit));
        }
        if has_started {
            self.plan.started(key);
        }
        self.plan.ended(key, exit, cx.now());
        match self.plan.state(key) {
            Some(_) => warn!(supervisor = %cx.upid(), child, %exit, "child exited; restarting it"),
            None if !exit.is_normal() => {
                warn!(supervisor = %cx.upid(), child, %exit, "child failed; not restarting it")
            }
            None => info!(supervisor = %cx.upid(), child, %exit, "child exited"),
        }
        self.run(cx);
    }

    /// Makes a supervisor that is stopping exit with a failure.
    fn note_loss(&mut self, child: &str, exit: Option<&Exit>) {
        if !self.plan.is_running() {
            let cause = exit.filter(|exit| !exit.is_normal()).cloned();
            self.unclean_stop.get_or_insert(UncleanStop { child: child.to_owned(), cause });
        }
    }

    /// Returns the child's entry, unless `generation` refers to an earlier instance.
    fn current(&mut self, key: Key, generation: u64) -> Option<&mut Entry> {
        self.children.get_mut(&key).filter(|entry| entry.generation == generation)
    }

    fn end(&mut self, cx: &mut Context<Self>, key: Key) {
        let Some(entry) = self.children.get_mut(&key) else { return };
        let generation = entry.generation;
        let has_timeout = entry.child.shutdown().timeout().is_some();
        if let Some(instance) = &entry.instance {
            if self.plan.retains(key) {
                instance.shared().track_transitions().note_restarting();
            } else if let Some(released) = cx.node().store_release(instance, has_timeout) {
                let supervisor = cx.pid();
                cx.node().run(async move {
                    released.await;
                    supervisor.notify(move |supervisor, cx| {
                        if supervisor.current(key, generation).is_some_and(|entry| entry.instance.is_some()) {
                            supervisor.end(cx, key);
                        }
                    });
                });
                return;
            }
        }
        // The instance enforces its own shutdown timeout.
        entry.child.end();
        if let Some(timeout) = entry.child.shutdown().timeout() {
            let give_up =
                move |supervisor: &mut Self, cx: &mut Context<Self>| supervisor.give_up(cx, key, generation);
            entry.deadline = Some(cx.delay(timeout.saturating_add(STUCK_AFTER), give_up));
        }
    }

    /// Stops waiting for a child that does not exit.
    fn give_up(&mut self, cx: &mut Context<Self>, key: Key, generation: u64) {
        let Some(entry) = self.current(key, generation) else { return };
        let child = entry.child.name().to_owned();
        warn!(supervisor = %cx.upid(), child, "terminated child did not exit in time; continuing without it");
        entry.release_instance();
        self.note_loss(&child, None);
        self.plan.ended(key, &Exit::Normal, cx.now());
        self.run(cx);
    }
}

impl Process for Supervisor {
    const ID_PREFIX: &'static str = "supervisor";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.shared().track_transitions().extend_start();
        for child in std::mem::take(&mut self.initial_children) {
            self.add(cx, child, false);
        }
        self.run(cx);
    }

    /// Stops the children in reverse order, and then the supervisor.
    fn shutdown(&mut self, cx: &mut Context<Self>) {
        self.plan.stop();
        self.run(cx);
    }

    /// Terminates any remaining children immediately.
    fn finalize(&mut self, _cx: &mut Context<Self>) {
        for entry in self.children.values().rev() {
            entry.child.terminate_now();
        }
    }
}

impl fmt::Debug for Supervisor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Supervisor")
            .field("strategy", &self.plan.strategy)
            .field("children", &self.children())
            .finish_non_exhaustive()
    }
}
