//! The checks that keep the names and the capacity of a server from one team's use against another.

use mesos_job_api::spec::{INSTANCES_MAX, Problem, Spec};

use super::{DEFINITION_BYTES_MAX, JOBS_MAX, Permission};
use crate::error::Error;
use crate::job::Job;
use crate::scheduler::Scheduler;

impl Scheduler {
    /// A name stays with its owner while it has tasks of a lost log, volumes, or jobs whose files use it.
    pub(super) fn check_owner(&self, spec: &Spec, allowed: Permission<'_>) -> Result<(), Error> {
        let purged = self.state.jobs.get(&spec.name).filter(|job| job.header.is_purged);
        let is_kept = |job: &&Job| job.is_purged_with_volumes() || self.is_referenced(&spec.name);
        let has_foreign_remains = purged.filter(is_kept).is_some_and(|job| {
            // An earlier release has kept only the role.
            let user = job.spec().user.clone().or(spec.user.clone());
            !allowed(&Spec { user, ..Spec::clone(job.spec()) })
        });
        let inherited = self.unclaimed.get(&spec.name).into_iter().flat_map(|tasks| tasks.values());
        let mut remaining = inherited
            .filter(|found| found.may_be_running() || found.local_volumes(&self.inventory).is_some());
        let has_foreign_tasks = remaining.any(|found| {
            found.user.is_some() && !allowed(&Spec { user: found.user.clone(), ..spec.clone() })
        });
        // The master forgets a task that has ended, but not its volumes.
        let roles = self.inventory.roles_of_inherited_volumes(&format!("{}.", spec.name));
        let has_foreign_volumes = self.state.job(&spec.name).is_none()
            && roles.into_iter().any(|role| !allowed(&Spec { role: role.to_owned(), ..spec.clone() }));
        if has_foreign_remains || has_foreign_tasks || has_foreign_volumes {
            let text =
                "belongs to an earlier job that you may not manage, whose tasks, volumes or clients remain";
            return Err(Error::Field(Problem::new("name", text)));
        }
        Ok(())
    }

    /// Returns the users of a name's tasks that may be running, and that no job has claimed.
    pub(crate) fn inherited_users(&self, name: &str) -> std::collections::BTreeSet<String> {
        let inherited = self.unclaimed.get(name).into_iter().flat_map(|tasks| tasks.values());
        inherited.filter(|found| found.may_be_running()).filter_map(|found| found.user.clone()).collect()
    }

    pub(crate) fn is_referenced(&self, name: &str) -> bool {
        self.agenda.users_of(name).any(|user| user != name)
    }

    /// A role with a quota limit gets at most half of what the other roles leave of each limit of the server.
    pub(super) fn check_share(
        &self,
        spec: &Spec,
        instances: usize,
        is_new_file: bool,
        allowed: Permission<'_>,
    ) -> Result<(), Error> {
        let is_administrator = || allowed(&Spec { user: Some("root".to_owned()), ..spec.clone() });
        if self.inventory.awaits_quotas() && self.may_exceed_share(spec, instances) && !is_administrator() {
            let text = "a job of this size depends on its role's quota, and the master has not responded yet; try again";
            return Err(Error::Invalid(text.to_owned()));
        }
        let Some(team) = self.inventory.quotas.limited_ancestor(&spec.role) else { return Ok(()) };
        match self.exceeded_share(spec, instances, team, is_new_file).filter(|_| !is_administrator()) {
            Some((what, most)) => Err(Error::Invalid(format!(
                "role '{team}' has a quota limit, so it can have at most {most} {what}: half of what the other roles leave"
            ))),
            None => Ok(()),
        }
    }

    /// Returns whether the verdict on a job with this many instances depends on the quotas.
    pub(crate) fn may_exceed_share(&self, spec: &Spec, instances: usize) -> bool {
        let team = spec.role.split('/').next().unwrap_or_default();
        self.exceeded_share(spec, instances, team, true).is_some()
    }

    /// What a job already has is never too much.
    pub(super) fn exceeded_share(
        &self,
        spec: &Spec,
        instances: usize,
        team: &str,
        is_new_file: bool,
    ) -> Option<(&'static str, usize)> {
        let usages = &self.agenda.usages;
        let own = usages.of_team(team);
        let others = usages.total() - own;
        let before = usages.of_job_in(&spec.name, team);
        let instances = own.instances - before.instances + instances;
        let growing = [
            (before.jobs == 0).then_some(("jobs", own.jobs + 1, JOBS_MAX.saturating_sub(others.jobs))),
            (instances > own.instances).then_some((
                "instances",
                instances,
                (INSTANCES_MAX as usize).saturating_sub(others.instances),
            )),
            is_new_file.then_some((
                "bytes of job files",
                own.bytes - before.bytes,
                DEFINITION_BYTES_MAX.saturating_sub(others.bytes),
            )),
        ];
        growing
            .into_iter()
            .flatten()
            .find(|(_, used, left)| *used > left / 2)
            .map(|(what, _, left)| (what, left / 2))
    }
}
