//! `mesos containers exec` and `attach`.

use std::process::ExitCode;

use anyhow::Context as _;
use mesos_api::v1::ContainerId;
use mesos_api::v1::agent::response::WaitContainer;
use mesos_api::v1::agent::{Call, call};
use tokio::task::JoinHandle;
use uuid::Uuid;

use super::{agent, exit_code, find, remove_terminated, termination};
use crate::api::Api;
use crate::args::containers::{AttachContainer, Exec};
use crate::attach::{self, Input, InputEnd};
use crate::commands::command_info::command_info;
use crate::os::Interrupts;
use crate::os::terminal::Raw;
use crate::output::note;

/// A short command can exit before its input is attached. The end of its output then arrives within this time.
const INPUT_ERROR_DELAY: std::time::Duration = std::time::Duration::from_secs(2);

/// Exit status after Ctrl-C, following shell conventions.
pub(crate) const INTERRUPTED: u8 = 130;

/// The reason that a session with a container ended.
enum Outcome {
    /// The container terminated.
    Terminated,
    /// The user detached.
    Detached,
    Interrupted,
}

pub(super) async fn exec(args: Exec) -> anyhow::Result<ExitCode> {
    let agent = agent(&args.on);
    let parent = find::find(&agent, &args.container).await?;
    let Exec { interactive, tty, environment, user, program, .. } = args;
    run_in(agent, parent, Session { interactive, tty, environment, user, program }).await
}

/// A program to run in the namespaces of a container.
pub(crate) struct Session {
    pub(crate) interactive: bool,
    pub(crate) tty: bool,
    pub(crate) environment: Vec<(String, String)>,
    pub(crate) user: Option<String>,
    pub(crate) program: Vec<String>,
}

pub(crate) async fn run_in(agent: Api, parent: ContainerId, args: Session) -> anyhow::Result<ExitCode> {
    let id = ContainerId { value: format!("exec-{}", Uuid::new_v4()), parent: Some(Box::new(parent)) };
    let mut variables = args.environment;
    if args.tty && !variables.iter().any(|(name, _)| name == "TERM") {
        // Full-screen programs need `TERM` to draw anything.
        variables.extend(std::env::var("TERM").ok().map(|term| ("TERM".to_owned(), term)));
    }
    let launch = call::LaunchNestedContainerSession {
        container_id: id.clone(),
        command: Some(command_info(None, args.program, variables, args.user)),
        container: args.tty.then(super::with_terminal),
    };
    let call = Call::launch_nested_container_session(launch);
    let mut interrupts = Interrupts::listen()?;
    let output = tokio::select! {
        output = agent.stream(&call) => attach::streamed(output?)?,
        () = interrupts.next() => return Ok(ExitCode::from(INTERRUPTED)),
    };
    let end = follow(&agent, &id);
    let input = args.interactive.then_some(InputOptions { terminal: args.tty, detachable: false });
    match connect(&agent, &id, output, input, &mut interrupts).await? {
        Outcome::Terminated | Outcome::Detached => {}
        // Closing the connection stops the program.
        Outcome::Interrupted => return Ok(ExitCode::from(INTERRUPTED)),
    }
    let termination = end.await??;
    if termination.exit_status.is_none() {
        note(&super::describe(&termination));
    }
    if let Err(error) = remove_terminated(&agent, id).await {
        // Only warn: the program has finished, and its exit status takes precedence.
        note(&format!("warning: {error:#}"));
    }
    Ok(exit_code(&termination))
}

pub(super) async fn attach(args: AttachContainer) -> anyhow::Result<ExitCode> {
    let agent = agent(&args.one.on);
    let id = find::find(&agent, &args.one.container).await?;
    let attach = call::AttachContainerOutput { container_id: id.clone() };
    let call = Call::attach_container_output(attach);
    let mut interrupts = Interrupts::listen()?;
    let output = agent.stream(&call).await?;
    let end = follow(&agent, &id);
    let input = (!args.no_stdin).then_some(InputOptions { terminal: true, detachable: true });
    match connect(&agent, &id, output, input, &mut interrupts).await? {
        Outcome::Terminated => Ok(exit_code(&end.await??)),
        Outcome::Detached => Ok(ExitCode::SUCCESS),
        Outcome::Interrupted => Ok(ExitCode::from(INTERRUPTED)),
    }
}

/// Starts waiting for the container now. If it terminates together with its parent, its exit status is no
/// longer available afterward.
fn follow(agent: &Api, id: &ContainerId) -> JoinHandle<anyhow::Result<WaitContainer>> {
    let (agent, id) = (agent.clone(), id.clone());
    tokio::spawn(async move { termination(&agent, &id).await })
}

/// Options for forwarding input to a container.
struct InputOptions {
    /// Whether the container has a terminal.
    terminal: bool,
    detachable: bool,
}

/// Relays input and output until the container terminates or the user detaches or interrupts. Restores the
/// terminal before returning.
async fn connect(
    agent: &Api,
    id: &ContainerId,
    output: libprocess::http::ClientResponse,
    input_options: Option<InputOptions>,
    interrupts: &mut Interrupts,
) -> anyhow::Result<Outcome> {
    let mut quit = crate::os::quit_events()?;
    let raw = input_options.as_ref().is_some_and(|input_options| input_options.terminal);
    let _raw = if raw { Raw::enter().context("cannot set up the terminal")? } else { None };
    let input = async {
        let Some(InputOptions { terminal, detachable }) = input_options else {
            return std::future::pending().await;
        };
        let (input, response) = Input::open(agent, id, terminal, detachable);
        let mut response = std::pin::pin!(response);
        let end = tokio::select! {
            end = input.relay() => end?,
            // The agent stopped accepting input.
            response = &mut response => {
                if response.is_err() {
                    tokio::time::sleep(INPUT_ERROR_DELAY).await;
                }
                response.map(|()| InputEnd::Eof)?
            }
        };
        match end {
            InputEnd::Detached => Ok(()),
            // Keep printing output until that stream ends too.
            InputEnd::Eof => std::future::pending().await,
        }
    };
    tokio::select! {
        printed = attach::print(output) => printed.map(|()| Outcome::Terminated),
        left = input => left.map(|()| Outcome::Detached),
        () = interrupts.next() => Ok(Outcome::Interrupted),
        _ = quit.recv() => Ok(Outcome::Interrupted),
    }
}
