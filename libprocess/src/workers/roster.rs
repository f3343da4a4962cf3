//! The states of a queue's workers, without actors or locks.

use std::collections::VecDeque;

use libprocess_stout::Time;

/// The slots of a queue. Each holds at most one worker, whose handle has the type `W`.
pub(super) struct Roster<W> {
    slots: Vec<State<W>>,
    /// The slots of the idle workers, longest idle first.
    idle: VecDeque<usize>,
    vacant: Vec<usize>,
}

enum State<W> {
    Vacant,
    /// A worker is going to be created, possibly after a backoff.
    Reserved,
    Occupied {
        worker: W,
        activity: Activity,
        has_taken_job: bool,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Activity {
    /// The worker has not come for its first job yet.
    Starting,
    /// The worker will come for a job without being woken.
    Busy,
    Idle {
        since: Time,
    },
    /// The worker has been asked to shut down, and takes no more jobs.
    Stopping,
}

impl<W: Clone> Roster<W> {
    pub(super) fn new(size: usize) -> Self {
        let slots = (0..size).map(|_| State::Vacant).collect();
        Self { slots, idle: VecDeque::new(), vacant: (0..size).rev().collect() }
    }

    pub(super) fn has_vacancy(&self) -> bool {
        !self.vacant.is_empty()
    }

    /// Returns `true` if there is no worker, and none is going to be created.
    pub(super) fn is_deserted(&self) -> bool {
        self.vacant.len() == self.slots.len()
    }

    /// Returns `true` if every slot has a worker.
    pub(super) fn is_complete(&self) -> bool {
        self.workers().count() == self.slots.len()
    }

    /// Returns `true` if a worker has started and still takes jobs.
    pub(super) fn has_active_worker(&self) -> bool {
        (0..self.slots.len())
            .any(|slot| matches!(self.activity(slot), Some(Activity::Busy | Activity::Idle { .. })))
    }

    pub(super) fn workers(&self) -> impl Iterator<Item = &W> {
        self.slots.iter().filter_map(|state| match state {
            State::Occupied { worker, .. } => Some(worker),
            State::Vacant | State::Reserved => None,
        })
    }

    /// Reserves a vacant slot.
    pub(super) fn reserve(&mut self) -> Option<usize> {
        let slot = self.vacant.pop()?;
        self.slots[slot] = State::Reserved;
        Some(slot)
    }

    pub(super) fn occupy(&mut self, slot: usize, worker: W) {
        self.slots[slot] = State::Occupied { worker, activity: Activity::Starting, has_taken_job: false };
    }

    /// Removes a worker that has exited, and keeps its slot reserved. Returns whether it has taken a job.
    pub(super) fn remove(&mut self, slot: usize) -> bool {
        self.set_activity(slot, Activity::Stopping);
        let before = std::mem::replace(&mut self.slots[slot], State::Reserved);
        matches!(before, State::Occupied { has_taken_job: true, .. })
    }

    pub(super) fn vacate(&mut self, slot: usize) {
        self.remove(slot);
        self.slots[slot] = State::Vacant;
        self.vacant.push(slot);
    }

    pub(super) fn activity(&self, slot: usize) -> Option<Activity> {
        match self.slots[slot] {
            State::Occupied { activity, .. } => Some(activity),
            State::Vacant | State::Reserved => None,
        }
    }

    pub(super) fn set_activity(&mut self, slot: usize, next: Activity) {
        let State::Occupied { activity, .. } = &mut self.slots[slot] else { return };
        if let Activity::Idle { .. } = std::mem::replace(activity, next)
            && let Some(position) = self.idle.iter().position(|idle| *idle == slot)
        {
            self.idle.remove(position);
        }
        if let Activity::Idle { .. } = next {
            self.idle.push_back(slot);
        }
    }

    pub(super) fn note_job(&mut self, slot: usize) {
        self.set_activity(slot, Activity::Busy);
        if let State::Occupied { has_taken_job, .. } = &mut self.slots[slot] {
            *has_taken_job = true;
        }
    }

    /// Marks the worker that has been idle longest as busy, and returns it. The caller must wake it.
    pub(super) fn take_idle(&mut self) -> Option<(usize, W)> {
        let slot = *self.idle.front()?;
        self.set_activity(slot, Activity::Busy);
        match &self.slots[slot] {
            State::Occupied { worker, .. } => Some((slot, worker.clone())),
            State::Vacant | State::Reserved => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDLE: Activity = Activity::Idle { since: Time::EPOCH };

    fn full(workers: &[&'static str]) -> Roster<&'static str> {
        let mut roster = Roster::new(workers.len());
        for worker in workers {
            let slot = roster.reserve().unwrap();
            roster.occupy(slot, *worker);
        }
        roster
    }

    #[test]
    fn idle_workers_are_woken_once_in_order_unless_they_have_exited() {
        let mut roster = full(&["a", "b", "c"]);
        for slot in [2, 1, 0] {
            roster.set_activity(slot, IDLE);
        }
        roster.remove(1);
        let woken: Vec<_> = std::iter::from_fn(|| roster.take_idle()).collect();
        assert_eq!(woken, [(2, "c"), (0, "a")]);
    }

    #[test]
    fn slot_of_an_exited_worker_stays_reserved_until_it_is_vacated() {
        let mut roster = full(&["a"]);
        roster.note_job(0);
        assert!(roster.remove(0));
        assert_eq!(roster.reserve(), None);
        roster.vacate(0);
        assert!(roster.is_deserted());
        assert_eq!(roster.reserve(), Some(0));
    }
}
