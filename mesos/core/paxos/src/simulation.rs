//! A simulation of replicas and proposers on a network that drops, duplicates and reorders messages.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    Action, Actions, Change, Coordinator, Effect, Followed, Follower, Outcome, Recovery, Replica, Request,
    Response, Status, Value,
};

/// A seeded random number generator.
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut number = self.0;
        number = (number ^ (number >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        number = (number ^ (number >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((number ^ (number >> 31)) % bound as u64).unwrap()
    }

    fn chance(&mut self, of: usize) -> bool {
        self.below(of) == 0
    }
}

/// A replica's stored changes, in order. Unsynced changes may be lost in a crash.
#[derive(Default)]
struct Disk {
    changes: Vec<Change>,
    synced: usize,
    actions: BTreeMap<u64, Action>,
}

impl Actions for Disk {
    type Error = String;

    fn read(&self, position: u64) -> Result<Action, String> {
        self.actions.get(&position).cloned().ok_or_else(|| format!("no action at position {position}"))
    }
}

impl Disk {
    fn store(&mut self, change: Change) {
        match &change {
            Change::Action(action) => drop(self.actions.insert(action.position, action.clone())),
            Change::Learned { position } => {
                self.actions.get_mut(position).unwrap().performed.as_mut().unwrap().learned = true;
            }
            Change::Truncated { to } => self.actions = self.actions.split_off(to),
            Change::Metadata(_) => {}
        }
        let promise = change.is_promise();
        self.changes.push(change);
        if promise {
            self.synced = self.changes.len();
        }
    }

    fn restart(&mut self, kept: usize) -> Replica {
        let changes = std::mem::take(self).changes;
        let mut replica = Replica::default();
        for change in changes.into_iter().take(kept) {
            replica.restore(&change);
            self.store(change);
        }
        self.synced = kept;
        replica
    }
}

enum Proposer {
    Coordinator(Coordinator<usize>),
    Follower(Follower<usize>),
    Recovery(Recovery<usize>),
}

struct Machine {
    replica: Replica,
    disk: Disk,
    proposers: BTreeMap<u64, Proposer>,
}

#[derive(Clone)]
enum Envelope {
    Ask { to: usize, from: (usize, u64), request: Request },
    Reply { to: (usize, u64), from: usize, response: Response },
}

struct World {
    rng: Rng,
    quorum: usize,
    machines: Vec<Machine>,
    in_flight: Vec<Envelope>,
    next_proposer: u64,
    next_value: u64,
    /// The values that any replica has learned.
    agreed: BTreeMap<u64, Value>,
    written: BTreeSet<u64>,
    followed: u64,
}

impl World {
    fn new(seed: u64, quorum: usize) -> Self {
        let machine =
            || Machine { replica: Replica::default(), disk: Disk::default(), proposers: BTreeMap::new() };
        let machines = (1..2 * quorum).map(|_| machine()).collect();
        let mut world = Self {
            rng: Rng(seed),
            quorum,
            machines,
            in_flight: Vec::new(),
            next_proposer: 0,
            next_value: 0,
            agreed: BTreeMap::new(),
            written: BTreeSet::new(),
            followed: 0,
        };
        (0..world.machines.len()).for_each(|at| world.recover(at));
        world
    }

    fn recover(&mut self, at: usize) {
        let mut out = Vec::new();
        let recovery = Recovery::new(self.quorum, true, self.machines[at].replica.status(), &mut out);
        self.propose(at, Proposer::Recovery(recovery), out);
    }

    fn propose(&mut self, at: usize, proposer: Proposer, out: Vec<Effect>) {
        self.next_proposer += 1;
        let id = self.next_proposer;
        self.machines[at].proposers.insert(id, proposer);
        self.perform(at, id, out);
    }

    fn check(&mut self, action: &Action) {
        let performed = action.performed.as_ref().unwrap();
        if !action.is_tombstone() {
            let agreed = self.agreed.entry(action.position).or_insert_with(|| performed.value.clone());
            assert_eq!(*agreed, performed.value, "two values at position {}", action.position);
        }
    }

    /// Delivers a request to a replica and stores the resulting changes.
    fn handle(&mut self, at: usize, request: Request) -> Option<Response> {
        if let Request::Learned(action) = &request {
            self.check(action);
        }
        let machine = &mut self.machines[at];
        let mut changes = Vec::new();
        let response = machine.replica.handle(request, &machine.disk, &mut changes).unwrap();
        changes.into_iter().for_each(|change| machine.disk.store(change));
        response
    }

    fn perform(&mut self, at: usize, id: u64, effects: Vec<Effect>) {
        let mut out = Vec::new();
        for effect in effects {
            match effect {
                Effect::Ask(request) => self.send(at, id, &request),
                Effect::Learn { action, everywhere } => {
                    self.handle(at, Request::Learned(action.clone()));
                    if everywhere {
                        self.send(at, id, &Request::Learned(action));
                    }
                }
                Effect::FindMissing { to } => {
                    let missing = self.machines[at].replica.missing(0..=to);
                    match self.machines[at].proposers.get_mut(&id).unwrap() {
                        Proposer::Coordinator(it) => drop(it.missing(missing, &mut out)),
                        Proposer::Follower(it) => it.missing(missing, &mut out),
                        Proposer::Recovery(it) => it.missing(missing, &mut out),
                    }
                }
                Effect::Update(metadata) => {
                    let machine = &mut self.machines[at];
                    let change = machine.replica.update(metadata.status, metadata.promised);
                    machine.disk.store(change);
                }
                // Paused proposers are eventually retried like all others.
                Effect::Pause => {}
            }
        }
        if !out.is_empty() {
            self.perform(at, id, out);
        }
        let proposers = &mut self.machines[at].proposers;
        match proposers.get(&id) {
            Some(Proposer::Recovery(it)) if it.is_done() => drop(proposers.remove(&id)),
            Some(Proposer::Follower(it)) => {
                if let Some(followed) = it.outcome() {
                    proposers.remove(&id);
                    if let Followed::Through(end) = followed {
                        assert!(self.machines[at].replica.missing(0..=end).is_empty());
                        self.followed += 1;
                    }
                }
            }
            _ => {}
        }
    }

    fn send(&mut self, at: usize, id: u64, request: &Request) {
        for to in 0..self.machines.len() {
            self.in_flight.push(Envelope::Ask { to, from: (at, id), request: request.clone() });
        }
    }

    fn deliver(&mut self, envelope: Envelope) {
        match envelope {
            Envelope::Ask { to, from, request } => {
                if let Some(response) = self.handle(to, request) {
                    self.in_flight.push(Envelope::Reply { to: from, from: to, response });
                }
            }
            Envelope::Reply { to: (at, id), from, response } => {
                let mut out = Vec::new();
                let outcome = match self.machines[at].proposers.get_mut(&id) {
                    None => return,
                    Some(Proposer::Coordinator(it)) => it.receive(from, response, &mut out),
                    Some(Proposer::Follower(it)) => {
                        it.receive(from, response, &mut out);
                        None
                    }
                    Some(Proposer::Recovery(it)) => {
                        it.receive(from, response, &mut out);
                        None
                    }
                };
                self.perform(at, id, out);
                if let Some(Outcome::Written { position }) = outcome {
                    self.written.insert(position);
                }
            }
        }
    }

    /// Starts a proposer, or makes one retry, write or run for election.
    fn step_proposer(&mut self, at: usize) {
        let choice = self.rng.below(8);
        let machine = &mut self.machines[at];
        let ids: Vec<u64> = machine.proposers.keys().copied().collect();
        let mut out = Vec::new();
        if machine.replica.status() == Status::Voting && (ids.is_empty() || choice == 0) && ids.len() < 3 {
            let promised = machine.replica.promised();
            let proposer = if choice.is_multiple_of(2) {
                Proposer::Follower(Follower::new(self.quorum, promised, &mut out))
            } else {
                Proposer::Coordinator(Coordinator::new(self.quorum))
            };
            return self.propose(at, proposer, out);
        }
        if ids.is_empty() {
            return;
        }
        let id = ids[self.rng.below(ids.len())];
        let promised = machine.replica.promised();
        self.next_value += 1;
        let (value, back) = (self.next_value, self.rng.below(20) as u64);
        match machine.proposers.get_mut(&id).unwrap() {
            Proposer::Recovery(it) => it.retry(&mut out),
            Proposer::Follower(it) => it.retry(&mut out),
            Proposer::Coordinator(it) if choice == 1 => it.retry(&mut out),
            Proposer::Coordinator(it) => {
                let value = if value.is_multiple_of(15) {
                    Value::Truncate { to: machine.replica.end().saturating_sub(back) }
                } else {
                    Value::Append(value.to_be_bytes().to_vec().into())
                };
                if it.write(value, &mut out).is_err() {
                    // This is harmless if the coordinator is already elected or busy.
                    let _ = it.elect(promised, &mut out);
                }
            }
        }
        self.perform(at, id, out);
    }

    fn crash(&mut self, at: usize) {
        let machine = &mut self.machines[at];
        machine.proposers.clear();
        let unsynced = machine.disk.changes.len() - machine.disk.synced;
        let kept = machine.disk.synced + self.rng.below(unsynced + 1);
        machine.replica = machine.disk.restart(kept);
        self.recover(at);
    }

    /// Erases a disk, provided that the previously lost one has been recovered. Some replicas may not be
    /// voting yet. All requests in flight are retried before the replica recovers.
    fn lose_disk(&mut self, at: usize) {
        let whole = |machine: &Machine| matches!(machine.replica.status(), Status::Voting | Status::Starting);
        if !self.machines.iter().all(whole) {
            return;
        }
        self.in_flight.clear();
        self.machines[at] =
            Machine { replica: Replica::default(), disk: Disk::default(), proposers: BTreeMap::new() };
        for (other, id) in self.proposers() {
            let mut out = Vec::new();
            match self.machines[other].proposers.get_mut(&id).unwrap() {
                Proposer::Coordinator(it) => it.retry(&mut out),
                Proposer::Follower(it) => it.retry(&mut out),
                Proposer::Recovery(it) => it.retry(&mut out),
            }
            self.perform(other, id, out);
        }
        self.recover(at);
    }

    fn run(&mut self, steps: usize, disks: bool) {
        for _ in 0..steps {
            let at = self.rng.below(self.machines.len());
            match self.rng.below(400) {
                0 => self.crash(at),
                1 if disks => self.lose_disk(at),
                2..40 => self.step_proposer(at),
                _ if self.in_flight.is_empty() => self.step_proposer(at),
                _ if self.in_flight.len() > 300 => self.in_flight.truncate(100),
                _ => {
                    let picked = self.rng.below(self.in_flight.len());
                    let envelope = self.in_flight.swap_remove(picked);
                    if self.rng.chance(30) {
                        continue;
                    }
                    if self.rng.chance(30) {
                        self.in_flight.push(envelope.clone());
                    }
                    self.deliver(envelope);
                }
            }
        }
    }

    /// Checks that, once faults stop, a new coordinator finds every acknowledged write.
    fn check_end(&mut self) {
        self.in_flight.clear();
        (0..self.machines.len()).for_each(|at| self.crash(at));
        for _ in 0..200 {
            while !self.in_flight.is_empty() {
                let envelope = self.in_flight.remove(0);
                self.deliver(envelope);
            }
            if self.machines.iter().all(|machine| machine.proposers.is_empty()) {
                self.propose(0, Proposer::Coordinator(Coordinator::new(self.quorum)), Vec::new());
            }
            for (at, id) in self.proposers() {
                let promised = self.machines[at].replica.promised();
                let mut out = Vec::new();
                match self.machines[at].proposers.get_mut(&id).unwrap() {
                    Proposer::Recovery(it) => it.retry(&mut out),
                    Proposer::Follower(it) => it.retry(&mut out),
                    Proposer::Coordinator(it) => match it.elect(promised, &mut out) {
                        Ok(Some(Outcome::Elected { last })) => return self.check_written(at, last),
                        Ok(_) => {}
                        Err(_) => it.retry(&mut out),
                    },
                }
                self.perform(at, id, out);
            }
        }
        panic!("no coordinator could be elected");
    }

    fn proposers(&self) -> Vec<(usize, u64)> {
        let machines = self.machines.iter().enumerate();
        machines.flat_map(|(at, machine)| machine.proposers.keys().map(move |id| (at, *id))).collect()
    }

    fn check_written(&self, at: usize, last: u64) {
        let machine = &self.machines[at];
        assert!(machine.replica.missing(0..=last).is_empty());
        for position in self.written.range(machine.replica.begin()..) {
            assert!(*position <= last, "position {position} is lost");
            let action = machine.disk.read(*position).unwrap();
            assert_eq!(action.performed.unwrap().value, self.agreed[position], "at {position}");
        }
    }
}

/// Totals over many runs, to detect a simulation that makes no progress.
#[derive(Debug, Default)]
struct Seen {
    written: usize,
    followed: u64,
    truncated: usize,
}

fn simulate(seeds: std::ops::Range<u64>, quorum: usize, steps: usize, disks: bool) -> Seen {
    let mut seen = Seen::default();
    for seed in seeds {
        let result = std::panic::catch_unwind(|| {
            let mut world = World::new(seed, quorum);
            world.run(steps, disks);
            world.check_end();
            let truncated = usize::from(world.machines.iter().all(|machine| machine.replica.begin() > 0));
            (world.written.len(), world.followed, truncated)
        });
        let Ok((written, followed, truncated)) = result else { panic!("seed {seed}, quorum {quorum}") };
        seen.written += written;
        seen.followed += followed;
        seen.truncated += truncated;
    }
    assert!(seen.written > 0 && seen.followed > 0 && seen.truncated > 0, "{seen:?}");
    seen
}

#[test]
fn log_stays_consistent_under_network_faults_and_crashes() {
    simulate(0..150, 2, 4000, false);
    simulate(0..50, 3, 4000, false);
    simulate(0..50, 1, 2000, false);
}

#[test]
fn log_stays_consistent_when_replicas_lose_their_disks() {
    simulate(0..150, 2, 4000, true);
}

/// `cargo test --release -p mesos-paxos -- --ignored`
#[test]
#[ignore = "long: cargo test --release -p mesos-paxos -- --ignored"]
fn log_stays_consistent_for_ten_thousand_seeds() {
    simulate(0..10_000, 2, 4000, true);
    simulate(0..5_000, 3, 6000, true);
}
