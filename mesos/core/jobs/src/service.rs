//! Keeps a service at its count, and replaces outdated tasks.

use std::sync::Arc;
use std::time::Duration;

use crate::instance::{Instance, Key, Outcome, Task};
use crate::job::{Job, RolloutState};
use crate::scheduler::Step;
use crate::spec::Spec;

/// How long a replacement waits for spare resources before the old task makes room for it.
const SURGE_TIMEOUT: Duration = Duration::from_secs(5);

/// The limits of one pass over the instances.
struct Pass<'a> {
    spec: &'a Spec,
    revision: u64,
    is_halted: bool,
    /// How many more instances may start an update.
    slots: u32,
    /// How many more instances may become unavailable.
    spare: u32,
}

impl Spec {
    fn parallel(&self) -> u32 {
        self.update.parallel.unwrap_or(self.count.div_ceil(4))
    }

    fn min_healthy(&self) -> u32 {
        let is_exclusive = self.is_stateful()
            || self.placement.max_per_agent.is_some()
            || self.ports.values().any(|port| *port != 0);
        let default = self.count.saturating_sub(self.parallel()).max((!is_exclusive).into());
        self.update.min_healthy.unwrap_or(default).min(self.count.saturating_sub(self.is_stateful().into()))
    }
}

impl Pass<'_> {
    fn has_current(&self, instance: &Instance) -> bool {
        instance.tasks.iter().any(|task| task.is_current(self.revision))
    }

    fn is_ready(&self, instance: &Instance, step: &mut Step) -> bool {
        let mut healthy =
            instance.tasks.iter().filter(|task| task.is_current(self.revision) && task.is_healthy());
        healthy.any(|task| step.has_reached(task.since + self.spec.update.healthy_for.0))
    }

    /// Returns whether an instance serves with an outdated task, and its update has not started.
    fn is_queued(&self, instance: &Instance) -> bool {
        instance.is_healthy()
            && !self.has_current(instance)
            && instance.pending_since.or(instance.retry_at).is_none()
    }

    fn advance(&mut self, instance: &mut Instance, step: &mut Step) {
        let is_halted =
            self.is_halted && instance.tasks.iter().any(|task| task.is_healthy() && !task.is_evicted);
        let needs_task =
            !self.has_current(instance) && !is_halted && (!self.is_queued(instance) || take(&mut self.slots));
        let needs_room = needs_task
            && instance.is_healthy()
            && (self.spec.is_stateful()
                || step.has_reached(instance.pending_since.unwrap_or(step.now) + SURGE_TIMEOUT));
        let is_replaced = self.is_ready(instance, step) || needs_room && take(&mut self.spare);
        let is_obsolete =
            |task: &Task| !task.is_current(self.revision) && (is_replaced || !task.is_healthy());
        instance.stop(is_obsolete, self.spec.update.drain_delay.0, step);
        // An update that supersedes another can leave two outdated tasks. The older one is the proven one.
        let mut outdated =
            instance.tasks.iter().filter(|task| task.is_healthy() && !task.is_current(self.revision));
        if let Some(surplus) = outdated.nth(1).map(|task| task.id.clone()) {
            instance.stop(|task| task.id == surplus, self.spec.update.drain_delay.0, step);
        }
        instance.request_task(needs_task && (!self.spec.is_stateful() || instance.tasks.is_empty()), step);
    }
}

fn take(budget: &mut u32) -> bool {
    budget.checked_sub(1).map(|rest| *budget = rest).is_some()
}

impl Job {
    pub(crate) fn advance_service(&mut self, step: &mut Step) {
        let (spec, count) = (Arc::clone(self.spec()), self.count());
        self.add_instances(0, count);
        let is_halted = self.header.rollout.state == RolloutState::Failed;
        let mut pass =
            Pass { spec: &spec, revision: self.header.current.revision, is_halted, slots: 0, spare: 0 };
        let (mut healthy, mut ready, mut queued) = (0, 0, 0);
        for (_, instance) in self.instances.range(..Key::permanent(count)) {
            healthy += u32::from(instance.is_healthy());
            ready += u32::from(pass.is_ready(instance, step));
            queued += u32::from(pass.is_queued(instance));
        }
        if let Some(error) = self.rollout_error(ready, step) {
            self.fail_rollout(error, step);
            return self.advance_service(step);
        }
        pass.slots = spec.parallel().saturating_sub(count - ready - queued);
        // Without a master there are no offers, which is no reason to make room.
        pass.spare = if step.is_subscribed { healthy.saturating_sub(spec.min_healthy()) } else { 0 };
        for (key, instance) in &mut self.instances {
            if key.index < count {
                pass.advance(instance, step);
            } else {
                instance.stop(|_| true, spec.update.drain_delay.0, step);
                instance.request_task(false, step);
            }
        }
        self.remove_instances(|key| key.index >= spec.count);
        if ready == count && self.tasks().count() == count as usize {
            self.finish_rollout(step);
        }
    }

    fn rollout_error(&mut self, ready: u32, step: &mut Step) -> Option<String> {
        let (rollout, update) = (&self.header.rollout, self.spec().update);
        if !rollout.state.is_active() || ready == self.count() {
            return None;
        }
        if ready > self.progress.0 {
            self.progress = (ready, step.now);
        }
        let has_given_up = || self.instances.values().any(|it| it.outcome == Some(Outcome::Failed));
        let problem = if rollout.state == RolloutState::InProgress
            && (rollout.failures >= update.max_failures || has_given_up())
        {
            "has too many failed tasks".to_owned()
        } else if step.has_reached(self.progress.1 + update.timeout.0) {
            format!("made no progress for {}", stout::duration::format(update.timeout.0))
        } else {
            return None;
        };
        let cause = self.last_failure().or(self.shortage.as_deref()).map(|it| format!(": {it}"));
        Some(format!("version {} {problem}{}", self.header.current.number, cause.unwrap_or_default()))
    }

    fn fail_rollout(&mut self, error: String, step: &mut Step) {
        let current = &self.header.current;
        let may_roll_back = current.spec.update.auto_rollback && !current.is_stable;
        let Some(stable) =
            self.header.last_stable().filter(|it| may_roll_back && it.revision != current.revision)
        else {
            return self.set_rollout(RolloutState::Failed, Some(error), step);
        };
        self.header.switch_to(stable.clone());
        self.progress = (0, step.now);
        self.instances.values_mut().for_each(Instance::forget_failures);
        self.set_rollout(RolloutState::RollingBack, Some(error), step);
    }

    fn finish_rollout(&mut self, step: &mut Step) {
        match self.header.rollout.state {
            RolloutState::InProgress | RolloutState::Failed => {
                self.set_rollout(RolloutState::Succeeded, None, step)
            }
            RolloutState::RollingBack => {
                self.set_rollout(RolloutState::RolledBack, self.header.rollout.error.clone(), step)
            }
            RolloutState::Succeeded | RolloutState::RolledBack => {}
        }
    }
}
