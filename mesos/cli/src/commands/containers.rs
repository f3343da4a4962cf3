//! `mesos containers`: manages the containers of one agent, without a master.

pub(super) mod exec;
mod find;
mod list;

use std::process::ExitCode;

use anyhow::{Context as _, bail};
use libprocess::http::StatusCode;
use mesos_api::ContentType;
use mesos_api::v1::agent::{Call, call, response};
use mesos_api::v1::{ContainerId, ContainerInfo, container_info};
use mesos_os::ExitStatus;
use uuid::Uuid;

use crate::api::Api;
use crate::args::containers::{
    AgentArgs, Containers, KillContainer, LaunchContainer, Logs, OneContainer, WaitContainer,
};
use crate::attach::tty_info;
use crate::commands::command_info::{command_info, image_container, uris};
use crate::output::{line, multiline};

pub(super) async fn containers(command: Containers) -> anyhow::Result<ExitCode> {
    match command {
        Containers::Launch(args) => launch(args).await?,
        Containers::List(args) => super::show(args.watch, || list::list(&args.what)).await?,
        Containers::Wait(args) => return wait(args).await,
        Containers::Kill(args) => kill(args).await?,
        Containers::Remove(args) => remove(args).await?,
        Containers::Exec(args) => return exec::exec(args).await,
        Containers::Attach(args) => return exec::attach(args).await,
        Containers::Logs(args) => logs(args).await?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Creates a client for the agent given on the command line.
fn agent(on: &AgentArgs) -> Api {
    Api::new("agent", " (--agent)", on.agent.clone(), on.timeout).with_credentials(&on.login)
}

/// Builds a container with a terminal of the same size as the local one.
fn with_terminal() -> ContainerInfo {
    ContainerInfo {
        r#type: container_info::Type::Mesos as i32,
        tty_info: Some(tty_info().unwrap_or_default()),
        ..ContainerInfo::default()
    }
}

async fn launch(args: LaunchContainer) -> anyhow::Result<()> {
    let name = args.id.map_or_else(|| Uuid::new_v4().to_string(), |name| name.0);
    let container_id = crate::args::containers::ContainerName(name.clone()).id();
    let mut command = command_info(args.command, args.program, args.environment, args.user);
    command.uris = uris(args.uris);
    let container = (args.tty || args.image.is_some() || !args.volumes.is_empty()).then(|| ContainerInfo {
        r#type: container_info::Type::Mesos as i32,
        tty_info: args.tty.then(|| tty_info().unwrap_or_default()),
        volumes: args.volumes,
        ..args.image.as_deref().map(image_container).unwrap_or_default()
    });
    let resources = args.resources.map(|resources| resources.to_protos()).unwrap_or_default();
    let launch = call::LaunchContainer {
        container_id,
        command: Some(command),
        resources,
        container,
        ..Default::default()
    };
    let call = Call::launch_container(launch);
    // The agent responds only after fetching has finished, or with 202 if it launches nothing.
    let (_, response) = agent(&args.on).without_timeout().post("/api/v1", &call, ContentType::Json).await?;
    if response.status == StatusCode::ACCEPTED {
        bail!(
            "container '{name}' is already running, so the command was not launched: choose another --id, \
             or run 'mesos containers kill {name}' first"
        );
    }
    line(&name)
}

/// Waits for a container to terminate and returns its termination.
async fn termination(agent: &Api, id: &ContainerId) -> anyhow::Result<response::WaitContainer> {
    let response = agent.without_timeout().call_agent(&wait_call(id)).await?;
    response.wait_container.context("the agent did not report how the container terminated")
}

fn wait_call(id: &ContainerId) -> Call {
    let wait = call::WaitContainer { container_id: id.clone() };
    Call::wait_container(wait)
}

async fn wait(args: WaitContainer) -> anyhow::Result<ExitCode> {
    let agent = agent(&args.one.on);
    let id = find::find(&agent, &args.one.container).await?;
    if args.json {
        line(&agent.without_timeout().raw(&wait_call(&id), ContentType::Json).await?)?;
        return Ok(ExitCode::SUCCESS);
    }
    let termination = termination(&agent, &id).await?;
    line(&describe(&termination))?;
    Ok(exit_code(&termination))
}

fn describe(termination: &response::WaitContainer) -> String {
    let how = match termination.exit_status.map(ExitStatus::from_wait_status) {
        Some(ExitStatus::Signaled { number, .. }) => format!("was terminated by signal {number}"),
        Some(exited) => exited.to_string(),
        None => "terminated with an unknown exit status".to_owned(),
    };
    match termination.message.as_deref().filter(|message| !message.is_empty()) {
        Some(message) => format!("{how}: {}", multiline(message)),
        None => how,
    }
}

/// Converts a termination to an exit code, following shell conventions.
fn exit_code(termination: &response::WaitContainer) -> ExitCode {
    let code = termination.exit_status.map_or(1, |status| ExitStatus::from_wait_status(status).shell_code());
    ExitCode::from(u8::try_from(code).unwrap_or(1))
}

async fn kill(args: KillContainer) -> anyhow::Result<()> {
    let agent = agent(&args.one.on);
    let container_id = find::find(&agent, &args.one.container).await?;
    let kill = call::KillContainer { container_id, signal: Some(args.signal.number()) };
    let call = Call::kill_container(kill);
    agent.raw(&call, ContentType::Json).await.map(drop)
}

async fn remove(args: OneContainer) -> anyhow::Result<()> {
    let agent = agent(&args.on);
    let id = find::find(&agent, &args.container).await?;
    remove_terminated(&agent, id).await
}

async fn remove_terminated(agent: &Api, container_id: ContainerId) -> anyhow::Result<()> {
    let remove = call::RemoveContainer { container_id };
    let call = Call::remove_container(remove);
    agent.raw(&call, ContentType::Json).await.map(drop)
}

async fn logs(args: Logs) -> anyhow::Result<()> {
    let name = if args.stderr { "stderr" } else { "stdout" };
    let agent = agent(&args.one.on);
    let sandbox = async {
        let id = find::find(&agent, &args.one.container).await?;
        find::sandbox(&agent, &id).await
    };
    super::files::print_tail(sandbox, name, args.lines.unwrap_or(usize::MAX), args.follow).await
}
