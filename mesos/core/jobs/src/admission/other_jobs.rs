//! The checks of a job file that involve other jobs.

use std::collections::{BTreeMap, VecDeque};

use mesos_job_api::RolloutState;
use mesos_job_api::spec::{Kind, Problem, Reference, Spec};

use super::Permission;
use crate::error::Error;
use crate::header::Goal;
use crate::job::Job;
use crate::scheduler::Scheduler;

fn refuse(reference: &Reference, text: String) -> Result<(), Error> {
    Err(Error::Field(Problem::in_template(reference.file, reference.dependency.line, text)))
}

/// Returns whether a system job runs on every agent that another job can use.
fn covers(system: &Spec, other: &Spec) -> bool {
    let is_implied = |(name, value)| other.placement.attributes.get(name) == Some(value);
    system.kind == Kind::System && system.placement.attributes.iter().all(is_implied)
}

/// A system job that has failed without a task may never fit, and must not block its ports permanently.
fn claims_ports(job: &Job) -> bool {
    let has_failed = job.spec().kind == Kind::System && job.header.rollout.state == RolloutState::Failed;
    job.is_service() && job.header.goal == Goal::Run && (!has_failed || job.tasks().next().is_some())
}

impl Scheduler {
    /// Names that differ only in case share their DNS records. The tasks of a lost log already do.
    pub(super) fn check_name(&self, spec: &Spec, allowed: Permission<'_>) -> Result<(), Error> {
        if self.state.job(&spec.name).is_some() {
            return Ok(());
        }
        let is_inherited = self.unclaimed.contains_key(&spec.name);
        let mut similar = self.agenda.named_like(&spec.name).filter_map(|name| self.state.job(name));
        if similar.any(|job| !(is_inherited && allowed(job.spec()))) {
            return Err(Error::Field(Problem::new("name", "differs only in case from that of another job")));
        }
        Ok(())
    }

    pub(super) fn check_fixed_ports(&self, spec: &Spec, allowed: Permission<'_>) -> Result<(), Error> {
        if spec.ports.values().all(|port| port.host == 0) {
            return Ok(());
        }
        let others = self.state.live_jobs().filter(|job| claims_ports(job));
        for other in others.map(|job| job.spec()).filter(|other| other.name != spec.name) {
            let is_taken = |number: u16| number != 0 && other.ports.values().any(|port| port.host == number);
            let Some((name, port)) = spec.ports.iter().find(|(_, port)| is_taken(port.host)) else {
                continue;
            };
            if covers(other, spec) || covers(spec, other) {
                let owner =
                    if allowed(other) { format!("job '{}'", other.name) } else { "another job".to_owned() };
                let text = format!("{owner} has port {} on the same agents", port.host);
                return Err(Error::Field(Problem::new(format!("ports.{name}"), text)));
            }
        }
        Ok(())
    }

    pub(super) fn check_references(&self, spec: &Spec, allowed: Permission<'_>) -> Result<(), Error> {
        for reference in spec.references() {
            let name = reference.job(spec);
            let stored = self.state.job(name).map(|job| &**job.spec()).filter(|other| allowed(other));
            let Some(other) = Some(spec).filter(|own| own.name == name).or(stored) else {
                let text =
                    format!("there is no job '{}' that you may manage; apply it first", name.escape_debug());
                return refuse(&reference, text);
            };
            let port = &reference.dependency.port;
            if !other.ports.contains_key(port) {
                return refuse(&reference, format!("job '{name}' has no port '{}'", port.escape_debug()));
            }
        }
        Ok(())
    }

    /// Describes the ports that a definition lacks, although the files of other jobs use them.
    pub(super) fn lost_ports(&self, spec: &Spec, allowed: Permission<'_>) -> Vec<String> {
        let mut warnings = Vec::new();
        for user in self.users_of(&spec.name, allowed) {
            let mut used = user.references().into_iter().map(|reference| reference.dependency);
            if let Some(lost) = used.find(|it| it.job == spec.name && !spec.ports.contains_key(&it.port)) {
                warnings.push(format!(
                    "the files of job '{}' use port '{}', which this version lacks",
                    user.name, lost.port
                ));
            }
        }
        warnings
    }

    /// Each restart changes a job's endpoints, so jobs that restart for each other would never come to rest.
    pub(super) fn check_restart_cycles(&self, spec: &Spec) -> Result<(), Error> {
        // The job through which each job was reached.
        let mut reached_from = BTreeMap::<String, String>::new();
        for reference in spec.references().into_iter().filter(|reference| reference.restarts) {
            let mut open = VecDeque::from([(reference.job(spec).to_owned(), spec.name.clone())]);
            while let Some((name, from)) = open.pop_front() {
                if name == spec.name {
                    let earlier = std::iter::successors(Some(&from), |job| reached_from.get(*job));
                    let mut cycle: Vec<_> = earlier.map(String::as_str).collect();
                    cycle.reverse();
                    let text = format!(
                        "the restarts form a cycle: {} -> {name}; set 'on_change' to a signal, or to \"nothing\"",
                        cycle.join(" -> ")
                    );
                    return refuse(&reference, text);
                }
                let Some(job) = self.state.job(&name).filter(|_| !reached_from.contains_key(&name)) else {
                    continue;
                };
                let next = job.spec().references().into_iter().filter(|next| next.restarts);
                open.extend(next.map(|next| (next.job(job.spec()).to_owned(), name.clone())));
                reached_from.insert(name, from);
            }
        }
        Ok(())
    }
}
