//! Fault injection.

use std::ops::Range;
use std::time::Duration;

use super::Simulation;
use crate::disk::{DiskLoss, SimulatedDisk};
use crate::machine::{Boot, NodeId};
use crate::network::{Conditions, Event};
use crate::skew::Skew;

impl Simulation {
    /// Crashes a node, as if its program were killed. Its actors are not finalized, messages in flight to it
    /// are lost, and its disk keeps only synced data. Actors linked to its actors are notified as soon as the
    /// network allows.
    pub fn crash(&mut self, id: NodeId) {
        let Some(machine) = self.machines.get_mut(id.index()) else { return };
        let Some(running) = machine.running.take() else { return };
        self.world.lock().note(format_args!("{} crashes", machine.name));
        machine.drive.crash(); // Crash the disk first, so that nothing is written during teardown.
        running.kill(&self.ready, &self.world);
    }

    /// Suspends a node until it is [resumed](Self::resume) or crashes, as `SIGSTOP` or a long stall does. Its clock keeps
    /// running and its connections stay open, but none of its tasks run, and what it receives waits.
    pub fn pause(&mut self, id: NodeId) {
        let Some(machine) = self.machines.get(id.index()).filter(|machine| machine.running.is_some()) else {
            return;
        };
        self.world.lock().note(format_args!("{} pauses", machine.name));
        self.ready.pause(id);
    }

    /// Lets a [paused](Self::pause) node run again.
    pub fn resume(&mut self, id: NodeId) {
        let Some(machine) = self.machines.get_mut(id.index()).filter(|_| self.ready.is_paused(id)) else {
            return;
        };
        self.world.lock().note(format_args!("{} resumes", machine.name));
        let arrivals = machine.running.as_mut().map(|running| std::mem::take(&mut running.unread));
        self.ready.resume(id);
        arrivals.into_iter().flatten().for_each(|arrival| self.deliver(Some(arrival)));
    }

    /// Schedules a crash in the middle of a handler. After `changes` more disk changes or syncs, the next one
    /// is not applied and crashes the node. Nothing that the handler does afterward is observable.
    pub fn crash_at_change(&mut self, id: NodeId, changes: u64) {
        if let Some(machine) = self.machines.get(id.index()) {
            machine.drive.crash_after_changes(changes);
        }
    }

    /// Sets how much unsynced data the node's disk loses in future crashes. By default it loses all of it.
    pub fn set_disk_loss(&mut self, id: NodeId, loss: DiskLoss) {
        if let Some(machine) = self.machines.get(id.index()) {
            machine.drive.set_loss(loss);
        }
    }

    /// Restarts a node, crashing it first if it is up.
    pub fn restart(&mut self, id: NodeId) {
        self.crash(id);
        self.start(id);
    }

    /// Restarts a node with a new `boot` closure, which also applies to later restarts.
    pub fn restart_with(&mut self, id: NodeId, boot: impl FnMut(&Boot) + 'static) {
        self.crash(id);
        if let Some(machine) = self.machines.get_mut(id.index()) {
            machine.boot = Some(Box::new(boot));
        }
        self.start(id);
    }

    /// Partitions two nodes from each other in both directions.
    pub fn partition(&mut self, one: NodeId, other: NodeId) {
        self.cut(one, other);
        self.cut(other, one);
    }

    /// Partitions every node in `group` from every node in `others`.
    pub fn split(&mut self, group: &[NodeId], others: &[NodeId]) {
        group.iter().for_each(|one| others.iter().for_each(|other| self.partition(*one, *other)));
    }

    /// Partitions a node from all other nodes.
    pub fn isolate(&mut self, id: NodeId) {
        let others: Vec<NodeId> = self.machines.iter().map(|machine| machine.id).collect();
        self.split(&[id], &others);
    }

    /// Creates a one-way partition from `from` to `to`. Messages in the other direction still arrive until
    /// their connection times out for lack of acknowledgments.
    pub fn cut(&mut self, from: NodeId, to: NodeId) {
        self.world.lock().cut(from, to);
    }

    /// Heals all cuts and partitions.
    pub fn heal(&mut self) {
        self.world.lock().heal_all();
    }

    /// Heals the cuts and partitions between two nodes.
    pub fn heal_between(&mut self, one: NodeId, other: NodeId) {
        let world = &mut *self.world.lock();
        world.heal(one, other);
        world.heal(other, one);
    }

    /// Breaks the connection on which `from` sends to `to`, if there is one.
    pub fn break_connection(&mut self, from: NodeId, to: NodeId) {
        let world = &mut *self.world.lock();
        if let Some(number) = world.connection_between(from, to) {
            world.schedule_at(world.now, Event::Break(number));
        }
    }

    /// Sets the network conditions between all nodes.
    pub fn set_conditions(&mut self, conditions: Conditions) {
        self.world.lock().set_conditions(conditions);
    }

    /// Sets the network conditions from one node to another.
    pub fn set_conditions_between(&mut self, from: NodeId, to: NodeId, conditions: Conditions) {
        self.world.lock().set_conditions_between(from, to, conditions);
    }

    /// Sets a node's clock skew, effective from its next start. This also models a change of the system time,
    /// because [a node's clock](libprocess::Clock::system) reads the system time only once.
    pub fn set_skew(&mut self, id: NodeId, skew: Skew) {
        if let Some(machine) = self.machines.get_mut(id.index()) {
            machine.skew = skew;
        }
    }

    /// Jumps a node's clock forward until its next start, like a virtual machine that catches up after a
    /// pause. All timers in the skipped interval fire at once.
    pub fn jump_clock(&mut self, id: NodeId, by: Duration) {
        let Some(machine) = self.machines.get_mut(id.index()) else { return };
        let Some(running) = &mut machine.running else { return };
        self.world.lock().note(format_args!("{} leaps {by:?}", machine.name));
        let now = self.world.lock().now;
        running.clock.jump(now, by);
    }

    /// Sets the latency of a node's [blocking work](libprocess::Node::run_blocking), which is mostly disk
    /// I/O. Each task gets a random latency from the range, and is lost if the node crashes before it
    /// elapses. The default is zero.
    pub fn set_disk_latency(&mut self, id: NodeId, latency: Range<Duration>) {
        self.world.lock().set_disk_latency(id, latency);
    }

    /// Sets whether all operations on a node's disk fail.
    pub fn set_disk_failing(&mut self, id: NodeId, failing: bool) {
        if let Some(machine) = self.machines.get(id.index()) {
            machine.drive.set_failing(failing);
        }
    }

    /// Returns a node's disk. If the node is down, the disk holds the data that its next start will find.
    pub fn disk(&self, id: NodeId) -> Option<SimulatedDisk> {
        self.machines.get(id.index()).map(|machine| machine.drive.handle())
    }
}
