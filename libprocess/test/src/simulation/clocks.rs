//! The nodes' clocks. Usually only one node is active at an instant, so a clock is updated only when it may
//! be read.

use libprocess::Time;

use super::Simulation;
use crate::NodeId;

impl Simulation {
    /// Updates a node's clock and fires its due timers. Called before any of its tasks run.
    pub(super) fn wake(&mut self, id: NodeId) {
        let Some(running) = &mut self.machines[id.index()].running else { return };
        if !running.awake {
            running.awake = true;
            let now = self.world.lock().now;
            running.clock.advance_to(now);
        }
    }

    /// Updates all clocks before control returns to the test, which may read any of them.
    pub(super) fn wake_all(&mut self) {
        (0..self.machines.len()).for_each(|index| self.wake(NodeId::new(index)));
    }

    /// Marks all nodes as idle once nothing is runnable, and returns the time of the earliest timer.
    pub(super) fn mark_idle(&mut self) -> Option<Time> {
        for machine in &mut self.machines {
            let Some(running) = &mut machine.running else { continue };
            if !running.awake {
                continue;
            }
            running.awake = false;
            assert!(
                !running.has_stray_tasks(),
                "a task on node '{}' was spawned with tokio::spawn, which a simulation does not run; use \
                 Context::run or Node::run",
                machine.name
            );
            let next = running.clock.next_timer();
            if next != running.alarm {
                if let Some(due) = std::mem::replace(&mut running.alarm, next) {
                    self.alarms.remove(&(due, machine.id));
                }
                self.alarms.extend(next.map(|due| (due, machine.id)));
            }
        }
        self.alarms.first().map(|(due, _)| *due)
    }

    /// Wakes the nodes that have a timer due by `time`.
    pub(super) fn fire_timers(&mut self, time: Time) {
        while let Some(&(due, id)) = self.alarms.first()
            && due <= time
        {
            self.alarms.pop_first();
            let machine = &mut self.machines[id.index()];
            // The alarm may belong to an earlier incarnation.
            if machine.running.as_mut().and_then(|running| running.alarm.take_if(|at| *at == due)).is_some() {
                self.world.lock().note(format_args!("{} timer", machine.name));
                self.wake(id);
            }
        }
    }
}
