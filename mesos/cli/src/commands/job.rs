//! `mesos job`.

mod client;
mod diff;
mod drain_search;
mod exec;
mod explain;
mod file;
mod files;
mod history;
mod import;
mod logs;
mod migration;
mod plan;
mod reactivation;
mod rollout;
mod run;
mod status;
mod top;

use std::process::ExitCode;

use mesos_job_api::Change;

use super::show;
use crate::args::job::Job;
pub(super) use client::Client;
pub(super) use drain_search::{JobSearch, job_frameworks};
pub(super) use explain::explain;
pub(super) use migration::Affected;
pub(super) use reactivation::Reactivated;

pub(super) async fn job(command: Job) -> anyhow::Result<ExitCode> {
    match command {
        Job::Init(args) => file::init(&args),
        Job::Import(args) => import::import(&args),
        Job::Validate { paths, json } => files::validate(&paths, json),
        Job::History(args) => history::history(&args).await,
        Job::Show { job, version } => history::show(&job, version).await,
        Job::Top(args) => show(args.watch, || top::top(&args.what)).await,
        Job::Plan(args) => plan::plan(&args).await,
        Job::Apply(args) => rollout::apply(&args).await,
        Job::List(args) => show(args.watch, || status::list(&args.what)).await,
        Job::Status(args) => show(args.watch, || status::status(&args.what)).await,
        Job::Logs(args) => logs::logs(args).await,
        Job::Exec(args) => return exec::exec(args).await,
        Job::Run { job, parameters } => return run::run(&job, parameters).await,
        Job::Endpoints(args) => status::endpoints(&args).await,
        Job::Scale { job, count } => rollout::change(&job, Change::Scale { count }).await,
        Job::Restart { job, pull } => rollout::change(&job, Change::Restart { pull }).await,
        Job::Promote(job) => rollout::change(&job, Change::Promote {}).await,
        Job::Rollback { job, to, change_volumes } => {
            rollout::change(&job, Change::Rollback { version: to, volumes: change_volumes.into() }).await
        }
        Job::Stop { job, purge } => rollout::change(&job, Change::Stop { purge }).await,
        Job::Release { job, instance } => rollout::change(&job, Change::Release { instance }).await,
        Job::Pin { job, instance, agent } => rollout::pin(&job, instance, &agent).await,
        Job::StopWaiting(args) => status::stop_waiting(&args).await,
        Job::Serve(_) => anyhow::bail!("'serve' must directly follow 'mesos job'"),
    }?;
    Ok(ExitCode::SUCCESS)
}
