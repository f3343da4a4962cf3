//! The checks and the migration that protect jobs from `mesos maintenance drain`.

use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use mesos_api::v1::AgentId;
use mesos_api::v1::master::Call;
use mesos_job_api::view::{DrainEffect, Interruption, Migration};
use tokio::time::{sleep, timeout};

use super::absent;
use super::lock::DrainLock;
use crate::api::Api;
use crate::args::maintenance::Drain;
use crate::commands::agent_name::unregistered;
use crate::commands::job::{Affected, JobSearch, job_frameworks};
use crate::output::{line, note, plain, print, table};

/// Leaves time to begin the drain before the lock expires.
const LOCKED_CHECK_TIME_MAX: Duration = Duration::from_secs(50);

/// How long a check waits for an agent that restarts or follows a new master, if it needs a task there.
const RECONNECTION_TIME_MAX: Duration = Duration::from_secs(15);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

const PINNED: &str = "instances with volumes cannot move: drain fewer agents, or use --force";
const UNPROTECTED: &str = "use --migrate to move the tasks first, or --force";

/// Prints the effect on each job, and fails if the drain would be refused.
pub(super) async fn preview(master: &Api, agents: &[AgentId], args: &Drain) -> anyhow::Result<()> {
    let unregistered = unregistered(master, agents).await?;
    absent::warn(&unregistered);
    let mut tasks = master.call_master(Call::get_tasks()).await?.get_tasks.unwrap_or_default().tasks;
    tasks.retain(|task| agents.contains(&task.agent_id) && !task.state().is_terminal());
    let of_jobs = job_frameworks(master).await?;
    let others = tasks.iter().filter(|task| !of_jobs.contains(&task.framework_id)).count();
    if others > 0 {
        note(&format!(
            "warning: the drain also kills the tasks of other frameworks: {others}; see 'mesos tasks'"
        ));
    }
    let jobs = JobSearch::new(master, agents, args);
    let Some(Findings { affected, interruptions }) = Findings::read_settled(&jobs, args).await? else {
        if args.migrate {
            // This fails if the migration would need a job server that is down.
            jobs.without_tasks().await?;
        }
        let subject = if unregistered.is_empty() { "no job has" } else { "no job is known to have" };
        return line(&format!("{subject} a task on these agents"));
    };
    let row = |effect: DrainEffect| {
        let outcome = match effect.migration {
            Migration::Moves => "the tasks move first; the drain waits until other agents take them",
            Migration::Waits => "the drain waits for the tasks",
            Migration::Stays if args.gone => "the tasks stop, and lose their volumes",
            Migration::Stays => "the tasks stop until the agent is reactivated",
        };
        let left = format!("{}/{}", effect.healthy_elsewhere, effect.count);
        [plain(&effect.job), effect.tasks.to_string(), left, outcome.to_owned()]
    };
    let rows: Vec<_> = affected.effects().into_iter().map(row).collect();
    print(table(["JOB", "TASKS", "HEALTHY ELSEWHERE", "WITH --migrate"], &rows).as_bytes())?;
    check(&jobs, interruptions)
}

/// Checks the jobs for the last time. If one has a limit, returns the lock to hold until the drain has begun.
pub(super) async fn check_and_lock(
    master: &Api,
    jobs: &JobSearch<'_>,
    args: &Drain,
) -> anyhow::Result<Option<DrainLock>> {
    let needs_lock = !args.force && check_jobs(jobs, args).await?;
    if !needs_lock {
        return Ok(None);
    }
    let lock = acquire_lock(master, jobs).await?;
    // The wait has outdated the first check, even if it ended without the lock.
    let checked = async {
        let checked = timeout(LOCKED_CHECK_TIME_MAX, check_again(jobs, args)).await;
        checked.context("nothing was drained, because the last check of the jobs timed out")?
    };
    if let Err(error) = checked.await {
        if let Some(lock) = lock {
            lock.release().await;
        }
        return Err(error);
    }
    Ok(lock)
}

/// During the wait for the lock, an agent can return with tasks, or get new ones after a reactivation.
async fn check_again(jobs: &JobSearch<'_>, args: &Drain) -> anyhow::Result<()> {
    let Some(findings) = Findings::read_settled(jobs, args).await? else { return Ok(()) };
    if let Some(job) = findings.affected.first_unmoved().filter(|_| args.migrate) {
        bail!("nothing was drained, because job {} has a task on the agents again", plain(job));
    }
    check(jobs, findings.interruptions)
}

/// Returns `None` if the drain goes on without the lock.
async fn acquire_lock(master: &Api, jobs: &JobSearch<'_>) -> anyhow::Result<Option<DrainLock>> {
    match DrainLock::acquire(master).await {
        Ok(lock) => Ok(Some(lock)),
        Err(error) => {
            jobs.go_on_despite(&format!("cannot exclude concurrent drains: {error:#}"))?;
            Ok(None)
        }
    }
}

/// Returns whether a migration leaves the risk. It cannot move a pinned task, and it keeps `min_healthy` only as far as
/// the job server knows which tasks are alive.
fn outlasts_migration(interruption: &Interruption) -> bool {
    let is_unverified = interruption.is_in_doubt && !interruption.breaks_min_healthy;
    interruption.is_pinned || is_unverified
}

/// The jobs on the agents, and those of their interruptions that the options do not cover.
struct Findings {
    affected: Affected,
    interruptions: Vec<Interruption>,
}

impl Findings {
    /// Returns `None` if no job has a task on the agents.
    async fn read(jobs: &JobSearch<'_>, args: &Drain) -> anyhow::Result<Option<Self>> {
        let Some(affected) = jobs.with_tasks().await? else { return Ok(None) };
        let mut interruptions = affected.interruptions().await?;
        interruptions
            .retain(|interruption| !args.force && (!args.migrate || outlasts_migration(interruption)));
        Ok(Some(Self { affected, interruptions }))
    }

    /// Like [`read`](Self::read), but waits a short time if a reconnection could end every refusal.
    async fn read_settled(jobs: &JobSearch<'_>, args: &Drain) -> anyhow::Result<Option<Self>> {
        let Some(mut findings) = Self::read(jobs, args).await? else { return Ok(None) };
        let deadline = Instant::now() + RECONNECTION_TIME_MAX;
        if findings.may_pass_soon() {
            note("waiting for an agent to reconnect and report its tasks");
        }
        while findings.may_pass_soon() && Instant::now() < deadline {
            sleep(POLL_INTERVAL).await;
            // Without a new verdict the refusal stands, because the caller might otherwise go on unchecked.
            if let Ok(Some(latest)) = Self::read(jobs, args).await {
                findings = latest;
            }
        }
        Ok(Some(findings))
    }

    fn may_pass_soon(&self) -> bool {
        let refusals = || self.interruptions.iter().filter(|it| it.breaks_min_healthy);
        refusals().next().is_some() && refusals().all(|it| it.is_in_doubt)
    }
}

/// Fails if the drain would break a limit that a job file sets. Returns whether there is such a limit.
pub(super) async fn check_jobs(jobs: &JobSearch<'_>, args: &Drain) -> anyhow::Result<bool> {
    match Findings::read_settled(jobs, args).await {
        Ok(None) => Ok(false),
        Ok(Some(Findings { affected, interruptions })) => {
            check(jobs, interruptions).map(|()| affected.has_minimum())
        }
        Err(error) if args.migrate => Err(error),
        Err(error) => jobs.go_on_unchecked(&error).map(|()| false),
    }
}

/// Fails for a limit that a job file sets, and warns about the other interruptions.
fn check(jobs: &JobSearch<'_>, found: Vec<Interruption>) -> anyhow::Result<()> {
    let refused: Vec<_> = found.iter().filter(|it| it.breaks_min_healthy).collect();
    if !refused.is_empty() {
        let advice = if refused.iter().any(|it| it.is_pinned) { PINNED } else { UNPROTECTED };
        let reasons: Vec<_> = refused.iter().map(|it| plain(&it.message)).collect();
        bail!("nothing was drained, because {}; {advice}", reasons.join(", and "));
    }
    for interruption in found {
        if interruption.is_in_doubt {
            jobs.go_on_despite(&interruption.message)?;
        } else {
            jobs.warn(&interruption.message);
        }
    }
    Ok(())
}

/// Moves the tasks off the deactivated agents. It searches again after each wait, during which an agent can return
/// with more tasks. It does not wait for an instance that was already broken, and only warns about its service.
pub(super) async fn move_tasks(master: &Api, jobs: &JobSearch<'_>, args: &Drain) -> anyhow::Result<()> {
    let began = Instant::now();
    let mut shortfalls = Vec::new();
    // More tasks may have been launched until the deactivation.
    let mut found = jobs.with_tasks().await?;
    if found.is_none() {
        found = jobs.without_tasks().await?;
    }
    while let Some(mut affected) = found {
        if affected.has_minimum() && !args.force {
            // A move can stop a task on which another drain has just counted.
            let lock = acquire_lock(master, jobs).await?;
            let requested = affected.request_moves().await;
            if let Some(lock) = lock {
                lock.release().await;
            }
            requested?;
        }
        let has_waited = affected.migrate(master, began, args.migrate_timeout).await?;
        if !has_waited {
            break;
        }
        shortfalls.extend(affected.shortfalls());
        found = jobs.with_tasks().await?;
    }
    for text in shortfalls {
        note(&format!("warning: {text}"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn migration_covers_a_refusal_but_not_a_minimum_that_cannot_be_checked() {
        let outlasts = |breaks_min_healthy: bool, is_in_doubt: bool| {
            let interruption = serde_json::json!({
                "job": "web",
                "message": "",
                "is_pinned": false,
                "breaks_min_healthy": breaks_min_healthy,
                "is_in_doubt": is_in_doubt,
            });
            outlasts_migration(&serde_json::from_value(interruption).unwrap())
        };
        assert!(outlasts(false, true));
        assert_eq!([outlasts(true, true), outlasts(true, false), outlasts(false, false)], [false; 3]);
    }
}
