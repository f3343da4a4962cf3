//! Which jobs are broken, and why.

use std::cmp::Reverse;

use mesos_job_api::view::{
    BrokenJob, EventKind, Explanation, InstanceEvent, InstanceState, InstanceStatus, JobState, OutputLocation,
};
use stout::Time;

use crate::admission::Permission;
use crate::batch::describe_lack_of_room;
use crate::error::Error;
use crate::events::{StoredEvent, StoredSandbox};
use crate::instance::Key;
use crate::job::Job;
use crate::scheduler::Scheduler;

const REASONS_MAX: usize = 10;
const LISTED_EVENTS_MAX: usize = 100;

impl Scheduler {
    /// Returns the visible jobs that need attention, the failed ones first.
    pub fn broken_jobs(&self, visible: Permission<'_>, now: Time) -> Vec<BrokenJob> {
        let jobs = self.state.live_jobs().filter(|job| visible(job.spec()));
        let mut broken: Vec<_> = jobs.filter_map(|job| self.broken_job(job, now)).collect();
        broken.sort_by_key(|job| (job.summary.state != JobState::Failed, job.summary.healthy > 0));
        broken
    }

    fn broken_job(&self, job: &Job, now: Time) -> Option<BrokenJob> {
        let summary = self.summary(job);
        let problem = || {
            self.shown_rows(job, now).find_map(|row| describe(&[(problem_of(&row)?, vec![row.index])]).pop())
        };
        let reason = match summary.state {
            JobState::Unknown => self.problem(&job.spec().role)?,
            JobState::Failed | JobState::Degraded | JobState::RollingBack => problem()
                .or_else(|| summary.rollout.error.clone())
                .or_else(|| job.header.rollback_cause.clone())
                .unwrap_or_else(|| {
                    let step =
                        self.shown_rows(job, now).find_map(|row| row.reason).map(|it| format!(": {it}"));
                    format!(
                        "{} of {} instances are healthy{}",
                        summary.healthy,
                        summary.count,
                        step.unwrap_or_default()
                    )
                }),
            JobState::Deploying => problem()?,
            JobState::Running if let Some(run) = job.last_run_without_room() => describe_lack_of_room(run),
            JobState::Running if summary.pending > 0 || !summary.kind.is_service() => problem()?,
            _ => return None,
        };
        Some(BrokenJob { summary, reason })
    }

    /// Explains the state of a job, or of only one instance.
    ///
    /// # Errors
    ///
    /// Fails if no such job is visible, or it lacks the instance.
    pub fn explain(
        &self,
        name: &str,
        instance: Option<u32>,
        visible: Permission<'_>,
        now: Time,
    ) -> Result<Explanation, Error> {
        let job = self.visible(name, visible)?;
        let is_selected = |index: u32| instance.is_none_or(|selected| selected == index);
        if let Some(index) = instance.filter(|_| !job.instances.keys().any(|key| is_selected(key.index))) {
            return Err(Error::Invalid(format!("job '{name}' has no instance {index}")));
        }
        let rows: Vec<_> = self.shown_rows(job, now).filter(|row| is_selected(row.index)).collect();
        let mut reasons = Vec::from_iter(self.problem(&job.spec().role));
        let change_error = job.header.rollout.error.as_ref().or(job.header.rollback_cause.as_ref());
        reasons.extend(change_error.map(|error| format!("the last change failed: {error}")));
        reasons.extend(describe(&group_problems(&rows)));
        if reasons.is_empty() && instance.is_none() {
            reasons.extend(self.broken_job(job, now).map(|broken| broken.reason));
        }
        let events = self.events(job, &is_selected);
        let of_events = || {
            let failed_task = job.header.rollout.failed_task.as_ref().map(|task| &task.task_id);
            let is_relevant = |event: &&InstanceEvent| {
                let is_its_row = |row: &InstanceStatus| (row.run, row.index) == (event.run, event.instance);
                Some(&event.task_id) == failed_task
                    || rows.iter().any(|row| is_its_row(row) && problem_of(row).is_some())
            };
            let is_failure =
                |event: &&InstanceEvent| matches!(event.kind, EventKind::Failed | EventKind::Unhealthy);
            events.iter().filter(is_failure).filter(is_relevant).find_map(|event| event.output.clone())
        };
        let of_rows =
            || rows.iter().filter(|row| problem_of(row).is_some()).find_map(|row| self.output_of(row));
        let output = if reasons.is_empty() { None } else { of_events().or_else(of_rows) };
        Ok(Explanation { summary: self.summary(job), reasons, events, output })
    }

    fn events(&self, job: &Job, is_selected: &dyn Fn(u32) -> bool) -> Vec<InstanceEvent> {
        let mut all: Vec<(Key, usize, &StoredEvent)> = Vec::new();
        for (key, instance) in job.instances.iter().filter(|(key, _)| is_selected(key.index)) {
            all.extend(instance.events.iter().enumerate().map(|(position, event)| (*key, position, event)));
        }
        all.sort_unstable_by_key(|(key, position, event)| (Reverse(event.time), *key, Reverse(*position)));
        let render = |(key, _, event): (Key, usize, &StoredEvent)| InstanceEvent {
            time: event.time,
            instance: key.index,
            run: key.run,
            task_id: event.task.to_string(),
            kind: event.kind,
            message: event.message.to_string(),
            output: event.sandbox.as_ref().and_then(|sandbox| self.locate(&event.task, sandbox)),
        };
        let skipped = job.header.runs_without_room.iter().filter_map(|number| job.header.run(*number));
        let of_runs = skipped.map(|run| InstanceEvent {
            time: run.time,
            instance: 0,
            run: run.number,
            task_id: String::new(),
            kind: EventKind::Skipped,
            message: describe_lack_of_room(run.number),
            output: None,
        });
        let mut events: Vec<_> = all.into_iter().take(LISTED_EVENTS_MAX).map(render).chain(of_runs).collect();
        events.sort_by_key(|event| Reverse(event.time));
        events.truncate(LISTED_EVENTS_MAX);
        events
    }

    /// Serves the instances that have no stored events, and tasks that have yet to become healthy.
    fn output_of(&self, row: &InstanceStatus) -> Option<OutputLocation> {
        if let Some((task, agent)) = row.task_id.as_ref().zip(row.agent_id.clone()) {
            return self.locate(task, &StoredSandbox { agent, is_group: row.is_group, member: None });
        }
        let sandbox = StoredSandbox {
            agent: row.previous_agent_id.clone().filter(|_| row.failures > 0)?,
            is_group: row.previous_is_group,
            member: row.previous_failed_container.clone(),
        };
        self.locate(row.previous_task_id.as_ref()?, &sandbox)
    }

    fn locate(&self, task: &str, sandbox: &StoredSandbox) -> Option<OutputLocation> {
        let framework = self.state.identity.framework_id.as_ref()?;
        let nested = match &sandbox.member {
            Some(member) => format!("/tasks/{task}.{member}"),
            None if sandbox.is_group => format!("/tasks/{task}"),
            None => String::new(),
        };
        Some(OutputLocation {
            task_id: task.to_owned(),
            container: sandbox.member.clone(),
            agent_id: sandbox.agent.clone(),
            directory: format!("/framework/{framework}/executor/{task}/latest{nested}"),
        })
    }
}

impl Job {
    /// Returns the number of the latest run, if the limit of instances has kept it from starting.
    fn last_run_without_room(&self) -> Option<u64> {
        self.header.runs.last().map(|run| run.number).filter(|it| self.header.runs_without_room.contains(it))
    }
}

/// An instance that keeps crashing has a problem also while its next task runs.
fn problem_of(row: &InstanceStatus) -> Option<String> {
    let is_crashing = row.failures > 0 && row.state != InstanceState::Stopped;
    let crash = || Some(format!("restarted after {}", row.previous_exit.as_ref().filter(|_| is_crashing)?));
    row.problem.clone().or_else(crash)
}

/// Returns the different problems with their instances.
fn group_problems(rows: &[InstanceStatus]) -> Vec<(String, Vec<u32>)> {
    let mut groups: Vec<(String, Vec<u32>)> = Vec::new();
    for (problem, index) in rows.iter().filter_map(|row| Some((problem_of(row)?, row.index))) {
        let has_room = groups.len() < REASONS_MAX;
        match groups.iter_mut().find(|(known, _)| *known == problem) {
            Some((_, instances)) if instances.last() == Some(&index) => {}
            Some((_, instances)) => instances.push(index),
            None if has_room => groups.push((problem, vec![index])),
            None => {}
        }
    }
    groups
}

fn describe(groups: &[(String, Vec<u32>)]) -> Vec<String> {
    let line = |(problem, instances): &(String, Vec<u32>)| match instances.as_slice() {
        [first, others @ ..] if !others.is_empty() => {
            format!("instance {first} and {} more: {problem}", others.len())
        }
        [first, ..] => format!("instance {first}: {problem}"),
        [] => problem.clone(),
    };
    groups.iter().map(line).collect()
}
