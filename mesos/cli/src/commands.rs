//! Implementations of the subcommands.

mod agent_name;
mod api;
mod backup;
mod command_info;
mod containers;
mod doctor;
mod events;
mod execute;
mod explain;
mod files;
mod images;
mod job;
mod join;
mod launcher;
mod list;
mod local;
mod log;
mod log_levels;
mod login;
mod maintenance;
mod manual;
mod module;
mod operations;
mod problems;
mod ps;
mod pull_progress;
mod quota;
mod run;
mod secrets;
pub(crate) mod security;
mod status;
mod version;
mod volumes;
mod weights;

use std::process::ExitCode;
use std::time::Duration;

pub(crate) use execute::{ExecuteFlags, execute};
pub(crate) use local::images::Support as ImageSupport;
pub(crate) use local::{LocalFlags, local};

use crate::args::operations::{
    Agents, ChangeAgents, ChangeFrameworks, ChangeTasks, Frameworks, Operations, Tasks,
};
use crate::args::{Api, Command, Explain, Files, Images, Quota, Weights};
use crate::os::Interrupts;
use crate::output;
use crate::temporary::Temporary;

/// Runs a command. If it creates a temporary directory, that is stored in `directory`, which the caller must
/// drop only after the runtime has shut down.
pub(crate) async fn perform(command: Command, directory: &mut Option<Temporary>) -> anyhow::Result<ExitCode> {
    if !matches!(command, Command::Login(_)) {
        crate::stored_login::keep_fresh().await;
        join::renewal::renew_if_due().await;
    }
    match command {
        Command::Login(args) => join::login(args).await?,
        Command::Run(args) => return run::run(args, directory).await,
        Command::Agents(Agents { change: Some(ChangeAgents::Gone(args)), .. }) => {
            operations::gone(args).await?
        }
        Command::Agents(Agents { features: true, list: args, .. }) => {
            show(args.watch, || list::directory::features(&args.what)).await?;
        }
        Command::Agents(Agents { awaited: true, job_servers, list: args, .. }) => {
            show(args.watch, || list::directory::awaited(&args.what, &job_servers)).await?;
        }
        Command::Agents(Agents { list: args, .. }) => show(args.watch, || list::agents(&args.what)).await?,
        Command::Frameworks(Frameworks { change: Some(ChangeFrameworks::Teardown(args)), .. }) => {
            operations::teardown(args).await?;
        }
        Command::Frameworks(Frameworks { list: args, .. }) => {
            show(args.watch, || list::frameworks(&args.what)).await?;
        }
        Command::Operations(Operations { change: Some(change), .. }) => operations::operate(change).await?,
        Command::Operations(Operations { list: args, .. }) => {
            show(args.watch, || operations::list(&args.what)).await?;
        }
        Command::Volumes(args) => volumes::volumes(args).await?,
        Command::Job(command) => return job::job(command).await,
        Command::Tasks(Tasks { change: Some(ChangeTasks::Kill(args)), .. }) => operations::kill(args).await?,
        Command::Tasks(Tasks { list: args, .. }) => show(args.watch, || list::tasks(&args.what)).await?,
        Command::Roles(args) => show(args.watch, || list::roles(&args.what)).await?,
        Command::Problems(args) => show(args.watch, || problems::problems(&args.what)).await?,
        Command::Explain(Explain::Job(args)) => job::explain(&args).await?,
        Command::Ps(args) => show(args.watch, || ps::ps(&args.what)).await?,
        Command::State(args) => show(args.watch, || list::state(&args.what.master)).await?,
        Command::Events(args) => events::events(args).await?,
        Command::Explain(Explain::Role(args)) => explain::role(args).await?,
        Command::Quota(Quota::List(args)) => show(args.watch, || quota::list(&args.what)).await?,
        Command::Quota(Quota::Set(args)) => quota::set(args).await?,
        Command::Quota(Quota::Remove(args)) => quota::remove(args).await?,
        Command::Weights(Weights::List(args)) => show(args.watch, || weights::list(&args.what)).await?,
        Command::Weights(Weights::Set(args)) => weights::set(args).await?,
        Command::Maintenance(command) => maintenance::maintenance(command).await?,
        Command::Security(command) => return security::security(command).await,
        Command::Secrets(command) => secrets::secrets(command).await?,
        Command::Doctor(args) => return doctor::doctor(args).await,
        Command::Containers(command) => return containers::containers(command).await,
        Command::Images(Images::List(args)) => images::list(args).await?,
        Command::Images(Images::Prune(args)) => images::prune(args).await?,
        Command::Ls(args) | Command::Files(Files::Ls(args)) => files::ls(args).await?,
        Command::Cat(args) | Command::Files(Files::Cat(args)) => files::cat(args).await?,
        Command::Tail(args) | Command::Files(Files::Tail(args)) => files::tail(args).await?,
        Command::Backup(command) => backup::backup(command).await?,
        Command::Log(command) => log::log(command).await?,
        Command::LogLevels(args) => log_levels::log_levels(args).await?,
        Command::CsiPlugin(args) => crate::os::csi_plugin(args).await?,
        Command::Version(args) => version::version(args).await?,
        Command::Resolve(args) => {
            output::line(&crate::leader::resolve(&args.master, args.timeout).await?.to_string())?
        }
        Command::Api(Api::Descriptors) => api::descriptors()?,
        Command::Api(Api::Protos { directory }) => api::protos(&directory)?,
        Command::Api(Api::Openapi { daemon }) => api::openapi(daemon)?,
        Command::Module(command) => return module::module(command).await,
        Command::Api(Api::Call(args)) => api::call(args).await?,
        Command::Completion(args) => manual::completion(args)?,
        Command::Man(args) => manual::man(args)?,
        Command::Local(_) | Command::Master(_) | Command::Agent(_) | Command::Execute(_) => {
            anyhow::bail!("this command parses its own flags and must be the first argument after 'mesos'")
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Prints the output of `text` once or, given an interval, repeatedly until Ctrl-C.
async fn show<T>(interval: Option<Duration>, text: impl Fn() -> T) -> anyhow::Result<()>
where
    T: Future<Output = anyhow::Result<Vec<u8>>>,
{
    let mut now = text().await?;
    let Some(interval) = interval else { return output::print(&now) };
    let mut interrupts = Interrupts::listen()?;
    loop {
        output::redraw(&now)?;
        let next = async {
            tokio::time::sleep(interval).await;
            // Keep watching after an error, so that the output resumes when the master is back.
            text().await.unwrap_or_else(|error| format!("{error:#}\n").into_bytes())
        };
        now = tokio::select! {
            () = interrupts.next() => return Ok(()),
            next = next => next,
        };
    }
}
