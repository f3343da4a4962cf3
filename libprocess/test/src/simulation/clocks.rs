//! The clocks of the nodes. At most instants only one node has something to do, so a clock is set only when it may be read.

use libprocess::Time;

use super::Simulation;
use crate::NodeId;

impl Simulation {
    /// Sets the clock of a node, before anything of it runs; that fires what is due.
    pub(super) fn wake(&mut self, id: NodeId) {
        let Some(running) = &mut self.machines[id.index()].running else { return };
        if !running.awake {
            running.awake = true;
            let now = self.world.lock().now;
            running.clock.advance_to(now);
        }
    }

    /// Sets all clocks, before the test goes on, which may use any.
    pub(super) fn wake_all(&mut self) {
        (0..self.machines.len()).for_each(|index| self.wake(NodeId::new(index)));
    }

    /// Leaves the nodes alone, as nothing can run; says when the first of them has a timer.
    pub(super) fn rest(&mut self) -> Option<Time> {
        for machine in &mut self.machines {
            let Some(running) = &mut machine.running else { continue };
            if !running.awake {
                continue;
            }
            running.awake = false;
            assert!(
                !running.has_stray_tasks(),
                "something on node '{}' was given to tokio::spawn, where a simulation does not run it: \
                 Context::run and Node::run do",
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

    /// Wakes the nodes that have a timer by this time.
    pub(super) fn fire_timers(&mut self, time: Time) {
        while let Some(&(due, id)) = self.alarms.first()
            && due <= time
        {
            self.alarms.pop_first();
            let machine = &mut self.machines[id.index()];
            // It may be that of a life that has ended.
            if machine.running.as_mut().and_then(|running| running.alarm.take_if(|at| *at == due)).is_some() {
                self.world.lock().note(format_args!("{} timer", machine.name));
                self.wake(id);
            }
        }
    }
}
