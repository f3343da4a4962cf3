//! The commands that change a job, and their progress.

use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use mesos_daemon::requests::encode;
use mesos_jobs::view::Status;
use mesos_jobs::{Rollout, RolloutState};
use serde_json::{Value, json};

use super::client::{Client, NoJob};
use super::status::headline;
use crate::args::job::{File, Named, Server, Waited};
use crate::output::{line, note, plain};

const POLL_INTERVAL: Duration = Duration::from_millis(250);

struct Submission<'a> {
    server: &'a Server,
    job: &'a str,
    detach: bool,
    removes: bool,
}

pub(super) async fn apply(Waited { what, detach }: &Waited<File>) -> Result<()> {
    let (text, spec) = super::file::read(&what.file)?;
    Submission { server: &what.server, job: &spec.name, detach: *detach, removes: false }
        .send("apply", &text)
        .await
}

pub(super) async fn change(
    Waited { what, detach }: &Waited<Named>,
    action: &str,
    arguments: Value,
) -> Result<()> {
    let submission = Submission {
        server: &what.server,
        job: &what.name,
        detach: *detach,
        removes: arguments["purge"] == true,
    };
    submission.send(&format!("jobs/{}/{action}", encode(&what.name)), &arguments.to_string()).await
}

impl Submission<'_> {
    async fn send(&self, path: &str, body: &str) -> Result<()> {
        let client = Client::new(self.server).await?;
        let rollout: Rollout = client.post(path, body).await?;
        if !rollout.state.is_active() {
            note("the job is unchanged");
        }
        if self.detach {
            return self.report(&json!(rollout), &format!("{}: the change is stored", self.job));
        }
        let status = match self.wait(&client, rollout.id).await {
            Err(error) if self.removes && error.is::<NoJob>() => {
                return self.report(
                    &json!({ "name": self.job, "state": "removed" }),
                    &format!("{}: removed", self.job),
                );
            }
            status => status?,
        };
        self.report(&json!(status.summary), &headline(&status))?;
        let error = plain(status.summary.rollout.error.as_deref().unwrap_or_default());
        if status.summary.rollout.failures > 0 && !error.is_empty() {
            note(&format!(
                "for a failed task's output, run 'mesos job logs {} --previous --stderr'",
                self.job
            ));
        }
        match status.summary.rollout.state {
            RolloutState::Succeeded => Ok(()),
            RolloutState::RolledBack => {
                bail!("rolled back to version {}, because {error}", status.summary.version)
            }
            _ => bail!("job {} failed: {error}", self.job),
        }
    }

    fn report(&self, json: &Value, text: &str) -> Result<()> {
        if self.server.json { line(&json.to_string()) } else { line(text) }
    }

    /// Prints the progress until the rollout ends. It outlasts a failover of the server.
    async fn wait(&self, client: &Client, rollout: u64) -> Result<Status> {
        let (mut printed, mut last_contact) = (Vec::new(), Instant::now());
        loop {
            let began = Instant::now();
            match client.status(self.job).await {
                Ok(status) if status.summary.rollout.id != rollout => {
                    bail!("a later change has superseded this one")
                }
                Ok(status) if !status.summary.rollout.state.is_active() => return Ok(status),
                Ok(status) => {
                    let lines = progress(&status);
                    lines.iter().filter(|text| !printed.contains(*text)).for_each(|text| note(text));
                    (printed, last_contact) = (lines, Instant::now());
                }
                Err(error) if error.is::<NoJob>() || last_contact.elapsed() > client.timeout => {
                    return Err(error.context("the change is stored, but its progress is unknown"));
                }
                Err(_) => {}
            }
            // The status of a large job is costly.
            tokio::time::sleep((began.elapsed() * 4).clamp(POLL_INTERVAL, POLL_INTERVAL * 8)).await;
        }
    }
}

/// Returns the headline, and the first problem apart from the usual wait for an offer.
fn progress(status: &Status) -> Vec<String> {
    let problem = status.instances.iter().find_map(|it| match (&*it.state, it.reason.as_deref()?) {
        ("backoff", reason) => Some(format!("  instance {}: {}", it.index, reason.split_once(" after ")?.1)),
        ("pending", reason) if !reason.starts_with("waiting for an offer") => {
            Some(format!("  instance {}: {reason}", it.index))
        }
        _ => None,
    });
    [headline(status)].into_iter().chain(problem.as_deref().map(plain)).collect()
}
