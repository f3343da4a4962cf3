//! `mesos job`.

mod client;
mod file;
mod logs;
mod plan;
mod rollout;
mod status;

use std::process::ExitCode;

use serde_json::json;

use super::show;
use crate::args::job::Job;

pub(super) async fn job(command: Job) -> anyhow::Result<ExitCode> {
    match command {
        Job::Init(args) => file::init(&args),
        Job::Plan(args) => plan::plan(&args).await,
        Job::Apply(args) => rollout::apply(&args).await,
        Job::List(args) => show(args.watch, || status::list(&args.what)).await,
        Job::Status(args) => show(args.watch, || status::status(&args.what)).await,
        Job::Logs(args) => logs::logs(args).await,
        Job::Endpoints(args) => status::endpoints(&args).await,
        Job::Scale { job, count } => rollout::change(&job, "scale", json!({ "count": count })).await,
        Job::Restart(job) => rollout::change(&job, "restart", json!({})).await,
        Job::Rollback { job, to } => rollout::change(&job, "rollback", json!({ "version": to })).await,
        Job::Stop { job, purge } => rollout::change(&job, "stop", json!({ "purge": purge })).await,
        Job::Release { job, instance } => {
            rollout::change(&job, "release", json!({ "instance": instance })).await
        }
        Job::Serve(_) => anyhow::bail!("'serve' must directly follow 'mesos job'"),
    }?;
    Ok(ExitCode::SUCCESS)
}
