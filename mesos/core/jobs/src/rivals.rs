//! Late tasks whose data has diverged from that of their instance.
//!
//! After a restore, an instance may start on the volumes that the log knows before an agent arrives with a task on
//! others. Both then have writes that the other lacks, so both keep running until the operator selects one. The late
//! task stays out of discovery. It is not stored: every leader finds it in the master's inventory.

use crate::adoption::Found;
use crate::header::Goal;
use crate::instance::Key;
use crate::job::Job;
use crate::step::Step;
use crate::task::Task;

impl Job {
    /// Returns whether the operator must decide about an inherited task that its instance cannot adopt.
    pub(crate) fn is_rival(&self, found: &Found) -> bool {
        let has_launched_since = self.pin(found.key.index).is_none_or(|pin| pin.inherited.is_none());
        found.is_live() && self.header.goal == Goal::Run && has_launched_since && !self.has_released(found)
    }

    pub(crate) fn add_rival(&mut self, found: Found, step: &mut Step) {
        if !self.has_rival(&found.task.id) {
            step.warn(format!("task {}: {}", found.task.id, self.describe_rival(found.key, &found.task)));
            self.rivals.push((found.key, found.task));
        }
    }

    pub(crate) fn has_rival(&self, id: &str) -> bool {
        self.rivals.iter().any(|(_, task)| task.id == id)
    }

    pub(crate) fn remove_rival(&mut self, id: &str) {
        self.rivals.retain(|(_, task)| task.id != id);
    }

    pub(crate) fn rivals_of(&self, index: u32) -> impl Iterator<Item = &Task> {
        self.rivals.iter().filter(move |(key, _)| key.index == index).map(|(_, task)| task)
    }

    pub(crate) fn describe_rival(&self, key: Key, task: &Task) -> String {
        format!(
            "it arrived after a restore with other data on {}, and gets no clients; select the data to keep with \
             'mesos job pin {} {} AGENT', which stops the other task",
            task.hostname,
            self.spec().name,
            key.index
        )
    }
}
