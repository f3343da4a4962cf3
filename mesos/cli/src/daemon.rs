//! Commands that use Mesos-style flags instead of clap: `master`, `agent`, `local` and `execute`.

use std::fmt::Display;
use std::future::Future;
use std::io::IsTerminal;
use std::net::SocketAddr;
use std::process::ExitCode;

use anyhow::Context as _;
use futures::FutureExt;
use libprocess::{Exit, Node};
use mesos_agent::{Agent, AgentFlags, Parts};
use mesos_auth::Role;
use mesos_daemon::security::findings;
use mesos_daemon::security::joining::{self, Founded, MasterSetup};
use mesos_daemon::service::ServiceManager;
use mesos_daemon::{logging, reserve};
use mesos_master::{Components, Master};
use stout::flags::Presets;
use stout::flags::{Flags, IgnoredFlag, Parsed, Parser};

use crate::commands::{LocalFlags, execute, local};
use crate::config::Config;
use crate::os::{self, Interrupts};
use crate::output::{self, note};

/// Runs the command if it is one of these; otherwise returns `None`.
pub(crate) fn dispatch(arguments: &[String]) -> Option<ExitCode> {
    let (command, rest) = match arguments.get(1..)? {
        // `mesos help COMMAND` is equivalent to `mesos COMMAND --help`.
        [help, command] if help == "help" => (command, &["--help".to_owned()][..]),
        [help, job, serve] if [help, job, serve] == ["help", "job", "serve"] => {
            (job, &[serve.clone(), "--help".to_owned()][..])
        }
        [command, rest @ ..] => (command, rest),
        [] => return None,
    };
    match command.as_str() {
        "master" => Some(with_flags(
            "mesos master",
            MASTER,
            rest,
            daemon(mesos_master::IGNORED_FLAGS, |flags| {
                joining::prepare(flags, Role::Master, note)?;
                mesos_master::Flags::presets(flags)
            }),
            master,
        )),
        "agent" => Some(with_flags(
            "mesos agent",
            AGENT,
            rest,
            daemon(mesos_agent::IGNORED_FLAGS, |flags| {
                joining::prepare(flags, Role::Agent, note)?;
                AgentFlags::presets(flags)
            }),
            agent,
        )),
        "job" => rest.strip_prefix(&["serve".to_owned()]).map(|rest| {
            with_flags(
                "mesos job serve",
                JOB_SERVER,
                rest,
                daemon(&[], |flags| {
                    joining::prepare(flags, Role::Framework, note)?;
                    mesos_job_server::Flags::presets(flags)
                }),
                job_server,
            )
        }),
        "local" => {
            // Dropped last, after the runtime, so that nothing writes to the directory during its removal.
            let mut directory = None;
            Some(with_flags("mesos local", LOCAL, rest, LocalFlags::configure, |flags: LocalFlags| {
                let images = flags.prepare_images();
                local(flags, images, &mut directory)
            }))
        }
        "execute" => {
            Some(with_flags("mesos execute", EXECUTE, rest, |it| it.presets(Config::presets), execute))
        }
        _ => None,
    }
}

/// Exit status for a usage error, the same as clap's.
pub(crate) const USAGE: u8 = 2;

/// The description and the examples for each command's help.
const MASTER: (&str, &str) = (
    "Run a master, which offers the resources of its agents to frameworks. Ctrl-C stops it.",
    "Every flag can also be set in the environment: --work_dir is MESOS_WORK_DIR. The command line
takes precedence. The other flags of Apache Mesos are ignored with a warning, or rejected with the
reason; the manual lists them.

Examples:
  mesos master --work_dir=/var/lib/mesos                    listen on port 5050 on all interfaces
  mesos master --zk=file:///etc/mesos/zk --quorum=2 --work_dir=/var/lib/mesos    one of three masters
  mesos master --join=TOKEN --work_dir=/var/lib/mesos       one more master of that cluster
  mesos master --ip=127.0.0.1 --port=0 --work_dir=/tmp/m    listen on loopback only, on a free port
  mesos agents --master 10.0.0.1:5050                       list the registered agents

Exit status: 0 after Ctrl-C or SIGTERM, 1 on a fatal error, 2 on an invalid flag.",
);
const AGENT: (&str, &str) = (
    os::AGENT_ABOUT,
    "Every flag can also be set in the environment: --work_dir is MESOS_WORK_DIR. The command line
takes precedence. The other flags of Apache Mesos are ignored with a warning, or rejected with the
reason; the manual lists them.

Examples:
  mesos agent --join=TOKEN --work_dir=/var/lib/mesos-agent  with a token from 'mesos security token'
  mesos agent --master=10.0.0.1:5050 --work_dir=/var/lib/mesos-agent
  mesos agent --master=10.0.0.1:5050 --work_dir=/var/lib/mesos-agent --resources='cpus:4;mem:8192'
  mesos agent --standalone --work_dir=/var/lib/mesos-agent  without a master, for 'mesos containers'
  mesos tasks --master 10.0.0.1:5050                        list running tasks

Exit status: 0 after Ctrl-C, SIGTERM, SIGUSR1 or SIGUSR2, 1 on a fatal error, 2 on an invalid flag.",
);
const JOB_SERVER: (&str, &str) = (
    "Run the job server, the framework behind 'mesos job'. Ctrl-C stops it, and its tasks keep running.",
    "Every flag can also be set in the environment: --work_dir is MESOS_WORK_DIR.

Examples:
  mesos job serve --join=TOKEN --work_dir=/var/lib/mesos-jobs
  mesos job serve --master=10.0.0.1:5050 --work_dir=/var/lib/mesos-jobs
  mesos job serve --master=zk://zk1:2181/mesos --zk=zk://zk1:2181/jobs --quorum=2 --work_dir=jobs

Exit status: 0 after Ctrl-C or SIGTERM, 1 on a fatal error or lost leadership, 2 on an invalid flag.",
);

const LOCAL: (&str, &str) = (
    "Run a cluster of a master, agents and a job server in this process. Ctrl-C shuts down the cluster \
     and its tasks; a second Ctrl-C kills them immediately. The number of agents is limited by ulimit -Hn \
     and memory. Master and agent flags that are not listed here are read from the environment, as \
     MESOS_NAME. On a terminal, the log goes to a file in the work directory; --no-quiet prints it.",
    "Examples:
  mesos local                          one agent; the master listens on 127.0.0.1:5050
  mesos local --agents 3 --port 0      three agents; the master's free port is printed
  mesos local --json                   print all addresses as JSON once the cluster is ready
  mesos local --local_volumes          with storage for 'mesos volumes create'
  mesos run --master 127.0.0.1:5050 'echo hello'

Exit status: 0 after Ctrl-C or SIGTERM, 1 if the cluster fails to start, 2 on an invalid flag.",
);
const EXECUTE: (&str, &str) = (
    "Launch a task or task group, print each status update, and succeed if all tasks finish. Ctrl-C kills \
     the tasks; a second Ctrl-C exits immediately. Task output stays in the sandboxes: read it with \
     'mesos cat', or use 'mesos run' instead.",
    "Examples:
  mesos execute --master=10.0.0.1:5050 --name=hello --command='echo hello'
  mesos execute --master=10.0.0.1:5050 --name=date --command='date -u' --no-shell
  mesos execute --master=10.0.0.1:5050 --task=file:///home/me/task.json
  mesos execute --master=10.0.0.1:5050 --name=s --command='sleep 1000' --kill_after=10secs

Exit status: 0 if every task finished, 1 if any did not or could not be launched, 2 on an invalid
flag, 130 after Ctrl-C before the launch, after a second Ctrl-C, or if --kill_timeout expires, in
which case the tasks may still be running. The command exits at most 10 seconds after that timeout.",
);

/// Makes a parser accept the remaining flags of Apache Mesos, and the address variables of libprocess.
fn daemon(
    ignored: &[IgnoredFlag],
    presets: fn(&mut Presets<'_>) -> Result<(), String>,
) -> impl FnOnce(Parser) -> Parser {
    move |parser| {
        let parser = parser
            .presets(presets)
            .ignoring(ignored.iter().copied())
            .fallback("LIBPROCESS_IP", "ip", &["ip_discovery_command"])
            .fallback("LIBPROCESS_ADVERTISE_IP", "advertise_ip", &[])
            .fallback("LIBPROCESS_ADVERTISE_PORT", "advertise_port", &[]);
        // A daemon that runs as a task inherits the value 0 from its agent.
        match std::env::var_os("LIBPROCESS_PORT").is_some_and(|port| port == "0") {
            true => parser,
            false => parser.fallback("LIBPROCESS_PORT", "port", &[]),
        }
    }
}

/// Parses flags from the arguments and the environment, then calls `run` with them.
fn with_flags<F: Flags, R>(
    program: &str,
    (about, examples): (&str, &str),
    arguments: &[String],
    configure: impl FnOnce(Parser) -> Parser,
    run: impl FnOnce(F) -> R,
) -> ExitCode
where
    R: Future<Output = anyhow::Result<ExitCode>>,
{
    let parser = configure(Parser::new(program, about).environment("MESOS_"));
    match parser.parse::<F>(arguments.iter().cloned()) {
        Ok(Parsed::Help(help)) => {
            let text = format!("{}\n\n{examples}", help.trim_end());
            finish(output::line(text.trim_end()), ExitCode::SUCCESS)
        }
        Ok(Parsed::Version) => {
            finish(output::line(&format!("mesos {}", env!("CARGO_PKG_VERSION"))), ExitCode::SUCCESS)
        }
        Ok(Parsed::Flags { flags, warnings }) => {
            warnings.iter().for_each(|warning| note(&format!("warning: {warning}")));
            // What `run` does before it returns its future happens on the only thread.
            let future = run(flags);
            if let Err(error) = mesos_os::raise_open_files() {
                note(&format!("warning: failed to raise the limit of open files: {error}"));
            }
            if let Err(error) = crate::HEAP.purge_in_background() {
                note(&format!(
                    "warning: failed to start the thread that returns free memory to the OS: {error}"
                ));
            }
            let outcome = crate::runtime().and_then(|runtime| runtime.block_on(future));
            logging::flush();
            match outcome {
                Ok(code) => code,
                Err(error) => output::failure(&error),
            }
        }
        Err(error) => {
            error
                .problems()
                .iter()
                .for_each(|problem| note(&format!("{}{program}: {problem}", logging::error_prefix())));
            // Flags are also read from files, and a supervisor does not restart a daemon after a usage error.
            if mesos_os::shortage::lacks_descriptors() {
                return ExitCode::FAILURE;
            }
            note(&format!("'{program} --help' lists the flags"));
            ExitCode::from(USAGE)
        }
    }
}

fn finish(outcome: anyhow::Result<()>, code: ExitCode) -> ExitCode {
    outcome.map_or_else(|error| output::failure(&error), |()| code)
}

/// Prints the daemon's address. With JSON logging it is logged instead, so that standard error stays valid
/// JSON.
fn announce(program: &str, address: SocketAddr, is_json: bool) {
    if is_json { logging::listening(program, address) } else { note(&format!("{program} at {address}")) }
}

/// Tells the user how to add to a new cluster. Anything but a terminal may be a log, which must not have a token.
fn invite(founded: &Founded, work_dir: &std::path::Path) {
    if !std::io::stderr().is_terminal() {
        return;
    }
    match founded.agent_token() {
        Ok(token) => note(&format!(
            "\nTo add an agent within 24 hours, run this on its machine:\n  mesos agent --work_dir=/var/lib/mesos-agent \
             --join={}\nTo use the cluster from another machine, run this here, and give the token to 'mesos login' there:\n  \
             mesos security token operator NAME --dir {}\n",
            token.reveal(),
            mesos_authority::Authority::held_in(work_dir).display()
        )),
        Err(error) => note(&format!("warning: failed to make a token for agents: {error}")),
    }
}

/// Waits for the end of a daemon's main actor, or for the failure of any essential actor of its node.
async fn until_failure<E: Display>(
    node: &Node,
    ended: impl Future<Output = Result<(), E>>,
) -> anyhow::Result<()> {
    let own = tokio::select! {
        biased;
        own = ended => own,
        failure = node.essential_failure() => return Err(failure.into()),
    };
    match (own, node.essential_failure().now_or_never()) {
        // An actor that has panicked could not state its own reason.
        (_, Some(failure)) if matches!(failure.exit, Exit::Panicked(_)) => Err(failure.into()),
        (own, _) => own.map_err(|reason| anyhow::anyhow!("{reason}")),
    }
}

async fn master(flags: mesos_master::Flags) -> anyhow::Result<ExitCode> {
    if let Err(missing) = flags.check_registry() {
        note(&format!("mesos master: {missing}"));
        return Ok(ExitCode::from(USAGE));
    }
    let mut interrupts = Interrupts::listen()?;
    let verbosity = logging::init(&flags.logging, "mesos-master")?;
    let is_json = flags.logging.is_json();
    let node = flags.node()?.start().await;
    let node = node.with_context(|| format!("cannot listen on port {}", flags.port))?;
    mesos_daemon::security::closing::serve(&node)?;
    mesos_daemon::security::gate::publish_owner_credential(&node)?;
    joining::check(&node, &flags.joining, flags.access.is_secure())?;
    if let Some(work_dir) = &flags.work_dir {
        reserve::keep(&node, reserve::open(work_dir, Role::Master));
    }
    let setup = MasterSetup {
        work_dir: flags.work_dir.as_deref(),
        access: &flags.access,
        zk: flags.zk.as_ref(),
        zk_session_timeout: flags.zk_session_timeout,
        quorum: flags.quorum,
    };
    let work_dir = flags.work_dir.clone().unwrap_or_default();
    joining::start_master(&node, setup, move |founded| invite(&founded, &work_dir))
        .await
        .context("failed to set up the cluster's authority")?;
    let components = Components::load(&node, &flags, verbosity).await?;
    findings::log(&node, &flags, Role::Master);
    let mut master = Master::start_with(&node, flags, components)?;
    announce("mesos master", node.address(), is_json);
    let service = ServiceManager::from_environment();
    service.supervise(&node, master.pinger());
    let result = tokio::select! {
        () = interrupts.next() => Ok(()),
        result = until_failure(&node, master.wait()) => result,
    };
    service.stopping();
    // Always stop cleanly, so that the next leader does not have to wait for the ZooKeeper session to expire.
    master.stop().await;
    node.shutdown().await;
    result.context("the master stopped with a fatal error")?;
    Ok(ExitCode::SUCCESS)
}

async fn agent(mut flags: AgentFlags) -> anyhow::Result<ExitCode> {
    if let Err(missing) = flags.check_master() {
        note(&format!("mesos agent: {missing}"));
        return Ok(ExitCode::from(USAGE));
    }
    let mut interrupts = Interrupts::listen()?;
    let mut leave = os::leave_events()?;
    let mut evacuate = os::evacuate_events()?;
    let verbosity = logging::init(&flags.logging, "mesos-agent")?;
    os::use_standard_umask();
    let is_json = flags.logging.is_json();
    let node = flags.node()?.start().await;
    let node = node.with_context(|| format!("cannot listen on port {}", flags.port))?;
    mesos_daemon::security::closing::serve(&node)?;
    mesos_daemon::security::gate::publish_owner_credential(&node)?;
    joining::check(&node, &flags.joining, flags.access.is_secure())?;
    // Other processes use paths under the work directory, so they must not depend on the current directory.
    flags.work_dir =
        std::path::absolute(&flags.work_dir).context("failed to resolve --work_dir to an absolute path")?;
    let _lock = crate::work_dir::lock(&flags.work_dir)?;
    reserve::keep(&node, reserve::open(&flags.work_dir, Role::Agent));
    let parts = Parts { verbosity, ..mesos_local::helpers::parts() };
    let agent = Agent::start(&node, flags, parts).await?;
    // An agent that only cleans up may have exited already.
    if let Ok(flags) = agent.flags().await {
        findings::log(&node, &flags, Role::Agent);
    }
    announce("mesos agent", node.address(), is_json);
    let service = ServiceManager::from_environment();
    service.supervise(&node, agent.pinger());
    loop {
        tokio::select! {
            () = interrupts.next() => {
                service.stopping();
                break agent.stop().await;
            }
            _ = leave.recv() => break agent.leave().await,
            _ = evacuate.recv() => agent.evacuate(),
            // After an error, nothing is shut down, so tasks survive as they do a crash.
            result = until_failure(&node, agent.finished()) => {
                break result.context("the agent stopped with a fatal error")?;
            }
        }
    }
    node.shutdown().await;
    Ok(ExitCode::SUCCESS)
}

async fn job_server(flags: mesos_job_server::Flags) -> anyhow::Result<ExitCode> {
    let mut interrupts = Interrupts::listen()?;
    logging::init(&flags.logging, "mesos-jobs")?;
    let node = flags.node()?.start().await;
    let node = node.with_context(|| format!("cannot listen on port {}", flags.port))?;
    mesos_daemon::security::closing::serve(&node)?;
    mesos_daemon::security::gate::publish_owner_credential(&node)?;
    joining::check(&node, &flags.joining, flags.access.is_secure())?;
    reserve::keep(&node, reserve::open(&flags.work_dir, Role::Framework));
    mesos_daemon::version::serve(&node)?;
    findings::log(&node, &flags, Role::Framework);
    let modules = tokio::select! {
        modules = flags.load_modules(&node) => modules?,
        () = interrupts.next() => return Ok(ExitCode::SUCCESS),
    };
    let server = mesos_job_server::Server::start_with_modules(&node, &flags, modules).map_err(|failure| {
        let causes: Vec<_> = anyhow::Chain::new(failure.error()).map(ToString::to_string).collect();
        anyhow::anyhow!(causes.join(": "))
    })?;
    announce("mesos job server", node.address(), flags.logging.is_json());
    let service = ServiceManager::from_environment();
    service.supervise(&node, server.pinger());
    let outcome = tokio::select! {
        () = interrupts.next() => Ok(ExitCode::SUCCESS),
        result = until_failure(&node, async { Err(server.failed().await) }) => {
            result.map(|()| ExitCode::SUCCESS).context("the job server stopped")
        }
    };
    service.stopping();
    server.stop().await;
    node.shutdown().await;
    outcome
}

#[cfg(test)]
mod tests {
    use libprocess::Process;

    use super::*;

    struct Collector;

    impl Process for Collector {}

    #[tokio::test]
    async fn panic_of_any_essential_actor_ends_a_daemon_and_is_named() {
        let node = Node::builder().local_only().start().await.unwrap();
        node.spawn_as("gc", Collector).unwrap().tell(|_collector, _cx| panic!("on purpose"));
        let expected = "the essential actor 'gc' has ended: it panicked: on purpose";
        let error = until_failure::<String>(&node, std::future::pending()).await.unwrap_err();
        assert_eq!(format!("{error:#}"), expected);

        let error = until_failure::<String>(&node, async { Ok(()) }).await.unwrap_err();
        assert_eq!(format!("{error:#}"), expected, "the main actor ends without an error of its own");
    }
}
