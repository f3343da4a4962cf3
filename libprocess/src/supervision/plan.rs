//! A supervisor's decision logic, as a state machine without actors or clocks.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use libprocess_stout::Time;

use super::pace::{Limit, Pace};
use super::{Restart, StartFailed, Strategy, TooManyRestarts};
use crate::Exit;

#[cfg(test)]
mod tests;

/// The key of a child. Keys increase in the order that children are added.
pub(super) type Key = u64;

/// An action for the supervisor to perform.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Effect {
    Start(Key),
    /// Start the child, and report to the plan when it has started. Later children wait for that.
    StartInOrder(Key),
    /// The initial children have started, or one of them cannot.
    StartupFinished(Result<(), StartFailed>),
    /// An initial child keeps failing to start, and is tried again.
    StartupOverdue(StartFailed),
    /// Stop the child, and report its exit to the plan.
    End(Key),
    /// Remove the child, which has exited permanently.
    Forget(Key),
    /// Consult the plan again at this time.
    Wake(Time),
    /// All children have exited. Terminate the supervisor, with this error unless it was asked to stop.
    Finish(Option<TooManyRestarts>),
}

/// The state of a supervisor's children and the actions planned for them.
///
/// Methods feed events in, and [`Plan::next`] returns the resulting effects one at a time.
#[derive(Debug)]
pub(super) struct Plan {
    pub(super) strategy: Strategy,
    pub(super) pace: Pace,
    /// Whether independent children stop concurrently when the supervisor stops.
    pub(super) parallel_shutdown: bool,
    phase: Phase,
    members: BTreeMap<Key, Member>,
    keys: Key,
    /// The times of the restarts within the current period.
    restarts: VecDeque<Time>,
    /// Indexes by state: the waiting members, the members that are due to stop, and the number that are
    /// stopping.
    waiting: BTreeSet<(Time, Key)>,
    stop_queue: BTreeSet<Key>,
    ending: usize,
    forgotten: VecDeque<Key>,
    wake: Option<Time>,
    /// The children whose starts the others wait for.
    starting: BTreeSet<Key>,
    /// The waiting children that one of those awaits, and that therefore cannot wait for it.
    awaited: BTreeSet<Key>,
    /// The initial children that have not started yet.
    unstarted: BTreeSet<Key>,
    startup: Startup,
}

#[derive(Debug)]
enum Startup {
    InProgress,
    /// This effect has not been returned yet.
    Overdue(StartFailed),
    /// Neither has this one.
    Failed(StartFailed),
    Reported,
}

#[derive(Debug)]
enum Phase {
    Running,
    Stopping(Option<TooManyRestarts>),
    Finished,
}

#[derive(Debug)]
struct Member {
    name: String,
    restart: Restart,
    /// The number of consecutive failures without a stable run in between.
    failures: u32,
    /// Whether the child was added at run time and has never been started.
    is_new: bool,
    /// The number of exits of an initial child before its first successful start.
    failed_starts: usize,
    first_failed_at: Option<Time>,
    state: State,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    /// Not running, and due to start at `until`.
    Waiting {
        until: Time,
    },
    Running {
        since: Time,
    },
    /// Running, but queued to be stopped. It then restarts at `again`, or is removed if that is `None`.
    StopQueued {
        again: Option<Time>,
    },
    /// Asked to stop, and not yet exited.
    Ending {
        again: Option<Time>,
    },
}

impl Plan {
    pub(super) fn new(strategy: Strategy) -> Self {
        Self {
            strategy,
            pace: Pace::default(),
            parallel_shutdown: false,
            phase: Phase::Running,
            members: BTreeMap::new(),
            keys: 0,
            restarts: VecDeque::new(),
            waiting: BTreeSet::new(),
            stop_queue: BTreeSet::new(),
            ending: 0,
            forgotten: VecDeque::new(),
            wake: None,
            starting: BTreeSet::new(),
            awaited: BTreeSet::new(),
            unstarted: BTreeSet::new(),
            startup: Startup::InProgress,
        }
    }

    /// Appends one of the children that the supervisor was created with.
    pub(super) fn add_initial(&mut self, name: String, restart: Restart, now: Time) -> Key {
        let key = self.add(name, restart, now);
        if let Some(member) = self.members.get_mut(&key) {
            member.is_new = false;
            self.unstarted.insert(key);
        }
        key
    }

    /// Records that a child has started.
    pub(super) fn started(&mut self, key: Key) {
        self.starting.remove(&key);
        self.unstarted.remove(&key);
    }

    /// Records that an initial child, or one of its own children, will never start.
    pub(super) fn fail_startup(&mut self, key: Key, last: &Exit) {
        self.report_startup(key, last, Startup::Failed);
    }

    /// Records that an initial child keeps failing to start. Only the children that depend on it go on waiting.
    pub(super) fn note_overdue(&mut self, key: Key, last: &Exit) {
        self.report_startup(key, last, Startup::Overdue);
        if self.strategy == Strategy::OneForOne {
            self.starting.remove(&key);
        }
    }

    fn report_startup(&mut self, key: Key, last: &Exit, report: fn(StartFailed) -> Startup) {
        if let (Startup::InProgress | Startup::Overdue(_), Some(member)) =
            (&self.startup, self.members.get(&key))
        {
            let name = format!("child '{}'", member.name);
            self.startup = report(StartFailed { name, last: last.clone() });
        }
    }

    /// Appends a child and schedules it to start.
    pub(super) fn add(&mut self, name: String, restart: Restart, now: Time) -> Key {
        let key = self.keys;
        self.keys += 1;
        match self.phase {
            Phase::Running => {
                let member = Member {
                    name,
                    restart,
                    failures: 0,
                    is_new: true,
                    failed_starts: 0,
                    first_failed_at: None,
                    state: State::Waiting { until: now },
                };
                self.members.insert(key, member);
                self.waiting.insert((now, key));
            }
            Phase::Stopping(_) | Phase::Finished => self.forgotten.push_back(key),
        }
        key
    }

    /// Schedules a child to stop permanently.
    pub(super) fn end(&mut self, key: Key) {
        match self.members.get(&key).map(|member| member.state) {
            Some(State::Waiting { .. }) => self.forget(key),
            Some(State::Running { .. } | State::StopQueued { .. }) => {
                self.set(key, State::StopQueued { again: None })
            }
            Some(State::Ending { .. }) => self.set(key, State::Ending { again: None }),
            None => {}
        }
    }

    /// Schedules all children to stop, and then the supervisor.
    pub(super) fn stop(&mut self) {
        if self.is_running() {
            self.stop_because(None);
        }
    }

    fn stop_because(&mut self, failure: Option<TooManyRestarts>) {
        self.phase = Phase::Stopping(failure);
        let keys: Vec<_> = self.members.keys().copied().collect();
        keys.into_iter().for_each(|key| self.end(key));
    }

    /// Records that a child exited or failed to start.
    pub(super) fn ended(&mut self, key: Key, exit: &Exit, now: Time) {
        let Some(member) = self.members.get_mut(&key) else { return };
        let since = match member.state {
            State::Running { since } => since,
            State::StopQueued { again: Some(until) } | State::Ending { again: Some(until) } => {
                return self.set(key, State::Waiting { until });
            }
            State::StopQueued { again: None } | State::Ending { again: None } => return self.forget(key),
            State::Waiting { .. } => return,
        };
        let again = match member.restart {
            Restart::Permanent => true,
            Restart::Transient => !exit.is_normal(),
            Restart::Temporary => false,
        };
        if self.unstarted.contains(&key) {
            member.failed_starts += 1;
            let failing_for = now - *member.first_failed_at.get_or_insert(now);
            if again && self.pace.is_start_overdue(member.failed_starts, failing_for) {
                self.note_overdue(key, exit);
            } else if !again && !exit.is_normal() {
                self.fail_startup(key, exit);
            }
        }
        if !again {
            return self.forget(key);
        }
        self.restart(key, exit, since, now);
    }

    /// Schedules the restart of a child that ran from `since` until `now`, unless that exceeds the intensity.
    fn restart(&mut self, key: Key, exit: &Exit, since: Time, now: Time) {
        let Some(member) = self.members.get_mut(&key) else { return };
        let stable = now - since >= self.pace.reset_after();
        member.failures = if stable { 1 } else { member.failures.saturating_add(1) };
        let until = now + self.pace.delay(member.failures);
        if let Some(Limit { restarts_max, within }) = self.pace.limit {
            self.restarts.push_back(now);
            while self.restarts.pop_front_if(|at| now - *at > within).is_some() {}
            if self.restarts.len() > restarts_max {
                let error =
                    TooManyRestarts { child: member.name.clone(), last: exit.clone(), restarts_max, within };
                self.forget(key);
                self.stop_because(Some(error));
                return;
            }
        }
        self.set(key, State::Waiting { until });
        match self.strategy {
            Strategy::OneForOne => {}
            Strategy::OneForAll => self.queue_restarts(0, until),
            Strategy::RestForOne => self.queue_restarts(key, until),
        }
    }

    /// Schedules the running children from `from` onward to stop and to restart at `until`.
    fn queue_restarts(&mut self, from: Key, until: Time) {
        let running =
            self.members.range(from..).filter(|(_, member)| matches!(member.state, State::Running { .. }));
        let stop_queue: Vec<_> = running
            .map(|(key, member)| (*key, (member.restart != Restart::Temporary).then_some(until)))
            .collect();
        stop_queue.into_iter().for_each(|(key, again)| self.set(key, State::StopQueued { again }));
    }

    fn set(&mut self, key: Key, state: State) {
        let Some(member) = self.members.get_mut(&key) else { return };
        let before = std::mem::replace(&mut member.state, state);
        self.unindex(key, before);
        match state {
            State::Waiting { until } => _ = self.waiting.insert((until, key)),
            State::StopQueued { .. } => _ = self.stop_queue.insert(key),
            State::Ending { .. } => self.ending += 1,
            State::Running { .. } => {}
        }
    }

    fn forget(&mut self, key: Key) {
        if let Some(member) = self.members.remove(&key) {
            self.unindex(key, member.state);
            self.unstarted.remove(&key);
            self.forgotten.push_back(key);
        }
    }

    /// Removes a member from the index of its state.
    fn unindex(&mut self, key: Key, state: State) {
        match state {
            State::Waiting { until } => {
                self.waiting.remove(&(until, key));
                self.awaited.remove(&key);
            }
            State::StopQueued { .. } => _ = self.stop_queue.remove(&key),
            State::Ending { .. } => self.ending -= 1,
            State::Running { .. } => _ = self.starting.remove(&key),
        }
    }

    /// Returns the next effect that is due, if any.
    pub(super) fn next(&mut self, now: Time) -> Option<Effect> {
        if let Some(key) = self.forgotten.pop_front() {
            return Some(Effect::Forget(key));
        }
        // Children that depend on each other stop one at a time, and none starts in the meantime.
        let orderly = self.strategy != Strategy::OneForOne || !(self.parallel_shutdown || self.is_running());
        if orderly && self.ending > 0 {
            return None;
        }
        if let Some(&key) = self.stop_queue.last() {
            let again = match self.members.get(&key).map(|member| member.state) {
                Some(State::StopQueued { again }) => again,
                _ => None,
            };
            self.set(key, State::Ending { again });
            return Some(Effect::End(key));
        }
        match &mut self.phase {
            Phase::Running => self.finish_startup().or_else(|| self.next_start(now)),
            Phase::Stopping(failure) if self.members.is_empty() => {
                let failure = failure.take();
                self.phase = Phase::Finished;
                Some(Effect::Finish(failure))
            }
            Phase::Stopping(_) | Phase::Finished => None,
        }
    }

    /// A supervisor that is stopping reports nothing here, because its exit has the reason.
    fn finish_startup(&mut self) -> Option<Effect> {
        if matches!(self.startup, Startup::InProgress) && !self.unstarted.is_empty() {
            return None;
        }
        match std::mem::replace(&mut self.startup, Startup::Reported) {
            Startup::InProgress => Some(Effect::StartupFinished(Ok(()))),
            Startup::Overdue(failure) => {
                self.startup = Startup::InProgress;
                Some(Effect::StartupOverdue(failure))
            }
            Startup::Failed(failure) => Some(Effect::StartupFinished(Err(failure))),
            Startup::Reported => None,
        }
    }

    /// Returns the waiting child that starts next, with the time at which it is due.
    fn next_waiting(&self, now: Time) -> Option<(Time, Key)> {
        let mut waiting = self.waiting.iter().copied();
        if !self.awaited.is_empty() {
            return waiting.find(|(_, key)| self.awaited.contains(key));
        }
        if self.strategy != Strategy::OneForOne {
            return waiting.min_by_key(|(_, key)| *key).filter(|_| self.starting.is_empty());
        }
        // Independent children wait for each other only until their first start.
        if !self.starting.is_empty() {
            return waiting.find(|(_, key)| !self.unstarted.contains(key));
        }
        let first_due = self.unstarted.iter().find_map(|key| match self.state(*key) {
            Some(State::Waiting { until }) if until <= now => Some((until, *key)),
            _ => None,
        });
        first_due.or_else(|| waiting.next())
    }

    fn next_start(&mut self, now: Time) -> Option<Effect> {
        let (until, key) = self.next_waiting(now)?;
        if until <= now {
            self.set(key, State::Running { since: now });
            let is_new = std::mem::take(&mut self.members.get_mut(&key)?.is_new);
            let is_ordered = match self.strategy {
                Strategy::OneForOne => self.unstarted.contains(&key),
                Strategy::OneForAll | Strategy::RestForOne => !is_new,
            };
            if !is_ordered {
                return Some(Effect::Start(key));
            }
            self.starting.insert(key);
            return Some(Effect::StartInOrder(key));
        }
        if self.wake.is_some_and(|wake| wake > now && wake <= until) {
            return None; // An early enough wakeup is already scheduled.
        }
        self.wake = Some(until);
        Some(Effect::Wake(until))
    }

    /// Returns `true` if other children wait for this one to start.
    pub(super) fn awaits_start_of(&self, key: Key) -> bool {
        self.starting.contains(&key)
    }

    pub(super) fn starting(&self) -> impl Iterator<Item = Key> {
        self.starting.iter().copied()
    }

    /// Lets a child start out of order, because a starting child awaits it.
    pub(super) fn start_early(&mut self, key: Key) {
        if matches!(self.state(key), Some(State::Waiting { .. })) {
            self.awaited.insert(key);
        }
    }

    pub(super) fn is_running(&self) -> bool {
        matches!(self.phase, Phase::Running)
    }

    /// Returns `true` if the child is running or will be started again.
    pub(super) fn retains(&self, key: Key) -> bool {
        !matches!(
            self.state(key),
            None | Some(State::StopQueued { again: None } | State::Ending { again: None })
        )
    }

    pub(super) fn state(&self, key: Key) -> Option<State> {
        self.members.get(&key).map(|member| member.state)
    }
}
