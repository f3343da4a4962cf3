//! The commands that change a job, and their progress.

use std::time::{Duration, Instant};

use anyhow::{Result, bail, ensure};
use mesos_job_api::spec::Kind;
use mesos_job_api::view::{JobState, Status, Summary};
use mesos_job_api::{Change, Rollout, RolloutState, RunState};
use serde_json::{Value, json};

use super::client::{Client, NoJob};
use super::file::JobFile;
use super::status::{download_progress, headline};
use crate::api::Api;
use crate::args::job::{File, Named, Server, Waited};
use crate::commands::agent_name;
use crate::output::{line, note, plain};

/// The polls of a rollout begin at the shorter interval, because most changes of small jobs end within it.
const POLL_INTERVAL_MIN: Duration = Duration::from_millis(5);
const POLL_INTERVAL: Duration = Duration::from_millis(250);

const PULL_QUERY_INTERVAL: Duration = Duration::from_secs(2);

/// A change that has been sent.
struct Submission<'a> {
    server: &'a Server,
    job: &'a str,
    detach: bool,
    /// Whether the job disappears when the change is complete.
    removes: bool,
    scales: bool,
}

pub(super) async fn apply(args: &Waited<File>) -> Result<()> {
    let mut files = super::files::read_all(&args.what.paths)?.into_iter();
    let client = Client::new(&args.what.server).await?;
    while let Some(file) = files.next() {
        if let Err(error) = apply_one(&client, args, file).await {
            let skipped: Vec<_> = files.map(|file| file.spec.name).collect();
            if !skipped.is_empty() {
                note(&format!("not applied: {}", skipped.join(", ")));
            }
            return Err(error);
        }
    }
    Ok(())
}

async fn apply_one(client: &Client, Waited { what, detach }: &Waited<File>, file: JobFile) -> Result<()> {
    for warning in file.spec.warnings() {
        note(&plain(&format!("warning: {warning}")));
    }
    let rollout = client.apply(&file, what.change_volumes.into()).await?;
    let submission = Submission {
        server: &what.server,
        job: &file.spec.name,
        detach: *detach,
        removes: false,
        scales: false,
    };
    submission.follow(client, rollout).await
}

pub(super) async fn pin(job: &Waited<Named>, instance: u32, agent: &str) -> Result<()> {
    let master = Api::master(&job.what.server.master).await?;
    let agents = agent_name::agents(&master).await?;
    let id = agent_name::find(agent, &agents)?;
    if !agents.iter().any(|known| known.agent_info.id.as_ref() == Some(&id)) {
        bail!("'{}' matches no registered agent; see 'mesos agents'", plain(agent));
    }
    change(job, Change::Pin { instance, agent: id.value }).await
}

pub(super) async fn change(Waited { what, detach }: &Waited<Named>, change: Change) -> Result<()> {
    let client = Client::new(&what.server).await?;
    if let Change::Rollback { version, .. } = change {
        super::history::preview_rollback(&client, &what.name, version).await;
    }
    let rollout = client.change(&what.name, &change).await?;
    if matches!(change, Change::Restart { pull: false })
        && let Ok(status) = client.status(&what.name).await
        && let Some(image) = &status.spec.image
    {
        note(&plain(&match status.digests.get(image) {
            Some(digest) => format!("image {image} stays at {digest}; --pull resolves its tag again"),
            None => format!("agents use their cached copy of image {image}; --pull makes them pull it again"),
        }));
    }
    if matches!(change, Change::Stop { .. })
        && let Ok(status) = client.status(&what.name).await
        && !status.used_by.is_empty()
    {
        note(&plain(&format!(
            "warning: the files of these jobs use its endpoints: {}",
            status.used_by.join(", ")
        )));
    }
    let removes = matches!(change, Change::Stop { purge: true });
    Submission {
        server: &what.server,
        job: &what.name,
        detach: *detach,
        removes,
        scales: matches!(change, Change::Scale { .. }),
    }
    .follow(&client, rollout)
    .await
}

impl Submission<'_> {
    async fn follow(&self, client: &Client, rollout: Rollout) -> Result<()> {
        if !rollout.state.is_active() {
            note("the job is unchanged");
        }
        if self.detach {
            return self.report(&json!(rollout), &format!("{}: the change is stored", self.job));
        }
        let status = match self.wait(client, rollout.id).await {
            Err(error) if self.removes && error.is::<NoJob>() => {
                let removed = json!({ "name": self.job, "state": "removed" });
                return self.report(&removed, &format!("{}: removed", self.job));
            }
            status => status?,
        };
        self.report(&json!(status.summary), &headline(&status))?;
        self.judge(&status)
    }

    /// Turns the end of a rollout into the command's result.
    fn judge(&self, status: &Status) -> Result<()> {
        let job = self.job;
        let rollout = &status.summary.rollout;
        let Summary { healthy, count, .. } = status.summary;
        if let Some(problem) = &status.canary_problem {
            bail!("the canaries are not ready: {}", plain(problem));
        }
        if status.summary.state == JobState::AwaitingPromotion {
            ensure!(
                !self.scales || healthy >= count as usize,
                "only {healthy} of {count} instances are healthy; see 'mesos job status {job}'"
            );
            note(&format!(
                "the canaries are healthy; run 'mesos job promote {job}' or 'mesos job rollback {job}'"
            ));
            return Ok(());
        }
        if rollout.state == RolloutState::Succeeded {
            if status.summary.kind == Kind::System && status.summary.done < count as usize {
                let left = count as usize - status.summary.done;
                note(&format!(
                    "warning: {left} of {count} agents have no room for this version; see 'mesos job status {job}'"
                ));
            }
            if let Some(run) = status.summary.last_result.filter(|run| run.state == RunState::Failed)
                && status.summary.state == JobState::Failed
            {
                let number = run.number;
                note(&format!(
                    "warning: run {number} has failed; 'mesos job restart {job}' tries the current version"
                ));
            }
            return Ok(());
        }
        if let Some(failed) = rollout.failed_task.as_ref().filter(|failed| failed.has_started) {
            let container =
                failed.container.as_ref().map(|name| format!(" --container {name}")).unwrap_or_default();
            let command =
                plain(&format!("mesos job logs {job} --task {}{container} --stderr", failed.task_id));
            note(&format!("for the output of the failed task, run '{command}'"));
        }
        let error = plain(rollout.error.as_deref().unwrap_or_default());
        if rollout.state == RolloutState::RolledBack {
            bail!("rolled back to version {}, because {error}", status.summary.version);
        }
        bail!("job {job} failed: {error}")
    }

    fn report(&self, json: &Value, text: &str) -> Result<()> {
        if self.server.json { line(&json.to_string()) } else { line(text) }
    }

    /// Prints the progress until the rollout ends. It outlasts a failover of the server or the master.
    async fn wait(&self, client: &Client, rollout: u64) -> Result<Status> {
        let mut printed = Vec::new();
        let waiting_since = Instant::now();
        let mut last_contact = waiting_since;
        let mut last_pull_query = waiting_since;
        let mut pull = None;
        loop {
            let began = Instant::now();
            match client.status(self.job).await {
                Ok(status) if status.summary.rollout.id != rollout => {
                    bail!("a later change has superseded this one")
                }
                Ok(status) if awaits_only_promotion(&status, self.scales, waiting_since.elapsed()) => {
                    return Ok(status);
                }
                Ok(status) if status.summary.rollout.state.is_active() => {
                    let mut lines = progress(&status);
                    if last_pull_query.elapsed() >= PULL_QUERY_INTERVAL {
                        pull = download_progress(self.server, &status).await.map(|text| format!("  {text}"));
                        last_pull_query = Instant::now();
                    }
                    lines.extend(pull.clone());
                    for text in lines.iter().filter(|text| !printed.contains(*text)) {
                        note(text);
                    }
                    printed = lines;
                    last_contact = Instant::now();
                }
                Ok(status) => match doubt(&status) {
                    None => return Ok(status),
                    Some(cause) if last_contact.elapsed() > client.timeout => {
                        bail!("the change is stored, but the state of the tasks is unknown: {}", plain(cause))
                    }
                    Some(_) => {}
                },
                Err(error) if error.is::<NoJob>() || last_contact.elapsed() > client.timeout => {
                    return Err(error.context("the change is stored, but its progress is unknown"));
                }
                Err(_) => {}
            }
            let interval = (waiting_since.elapsed() / 4).clamp(POLL_INTERVAL_MIN, POLL_INTERVAL);
            // The status of a large job is costly.
            tokio::time::sleep((began.elapsed() * 4).clamp(interval, POLL_INTERVAL * 8)).await;
        }
    }
}

/// Returns whether the canaries, and after scaling the other instances, are healthy or have had their time.
fn awaits_only_promotion(status: &Status, scales: bool, waited: Duration) -> bool {
    let is_scaled = !scales || status.summary.healthy >= status.summary.count as usize;
    let is_complete = is_scaled && status.canary_problem.is_none();
    let limit = status.spec.update.timeout.0.saturating_add(status.spec.observation_time());
    // Without a master, the state becomes unknown.
    let is_waiting = status.summary.state == JobState::AwaitingPromotion || status.canary_problem.is_some();
    is_waiting && (is_complete || waited >= limit)
}

/// Returns why a job that should be running may not be, although its rollout has succeeded.
fn doubt(status: &Status) -> Option<&str> {
    let has_ended = matches!(status.summary.state, JobState::Stopped | JobState::Succeeded | JobState::Idle);
    let has_succeeded = status.summary.rollout.state == RolloutState::Succeeded;
    status.warning.as_deref().filter(|_| has_succeeded && !has_ended)
}

/// Returns the headline, and the first problem.
fn progress(status: &Status) -> Vec<String> {
    let latest_run = status.runs.last().map_or(0, |run| run.number);
    let problem = status.instances.iter().filter(|row| row.run == latest_run).find_map(|row| {
        let problem = row.problem.as_deref()?;
        Some(plain(&format!("  instance {}: {problem}", row.index)))
    });
    let warning = status.warning.as_ref().map(|warning| plain(&format!("  {warning}")));
    let wait = status.waiting.as_ref().map(|wait| plain(&format!("  {wait}")));
    let canary = status.canary_problem.as_ref().map(|problem| plain(&format!("  {problem}")));
    [headline(status)].into_iter().chain(problem.or(warning).or(wait).or(canary)).collect()
}
