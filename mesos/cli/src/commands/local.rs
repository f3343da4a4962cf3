//! `mesos local`, and the embedded cluster of `mesos run`.

mod announcement;
mod directory;
pub(super) mod images;

use std::io::{self, IsTerminal as _};
use std::net::IpAddr;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use announcement::announce;
use anyhow::{Context as _, bail};
use mesos_agent::AgentFlags;
use mesos_containerizer_api::{Bridge, Logs};
use mesos_local::{Cluster, Options, StartError};
use mesos_modules::ModuleList;
use serde_json::json;
use stout::flags::{Flags, IgnoredFlag, Parsed, Parser, Presets, at_least};

use crate::os::Interrupts;
use crate::temporary::Temporary;

/// The name of the log file in `--log_dir`, without its extension.
const LOG_NAME: &str = "mesos-local";

stout::flags! {
    /// The flags of `mesos local`.
    pub(crate) struct LocalFlags {
        use logging: mesos_daemon::flags::LoggingFlags;

        "Cluster" {
            /// Number of agents to start.
            #[flag(alias("num_agents"), deprecated("num_slaves"), check(at_least(1)))]
            agents: usize = 1,

            /// IP address that the master and agents listen on.
            ip: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST),

            /// Port of the master; 0 selects a free port. Agents always use free ports.
            port: u16 = 5050,

            /// Work directory for the master and agents. Defaults to ~/.local/state/mesos/local/PORT, or for
            /// root /var/lib/mesos-local/PORT, which is removed on exit unless it has volumes.
            work_dir: Option<PathBuf>,

            /// Resources of each agent, such as 'cpus:2;mem:1024'. By default each agent offers all of the
            /// machine's resources.
            resources: Option<String>,

            /// Give each agent a storage provider on this machine's disk, for 'mesos volumes create'.
            local_volumes: bool,

            /// Subnet of a bridge for the private networks and DNS names of jobs, such as 172.30.0.0/20. This needs
            /// root, iptables and the standard CNI plugins.
            bridge_network: Option<Bridge>,

            /// Image providers. By default, containers can have Docker and OCI images, which for a user without root
            /// needs user namespaces. An empty value turns that off.
            image_providers: Option<String>,

            /// Print the master and agent addresses as one line of JSON.
            json: bool,
        }
    }
}

impl LocalFlags {
    /// Makes the parser default to `--quiet` on a terminal, where the log would bury the cluster's address.
    /// Any logging flag disables this, as do `RUST_LOG` and `--json`.
    pub(crate) fn configure(parser: Parser) -> Parser {
        parser.presets(|presets: &mut Presets<'_>| {
            let flags = ["logging_level", "log_format", "log_requests", "log_dir", "quiet", "json"];
            let is_explicit = flags.iter().any(|flag| presets.get(flag).is_some())
                || std::env::var_os("RUST_LOG").is_some();
            if !is_explicit && io::stdout().is_terminal() && io::stderr().is_terminal() {
                presets.replace("quiet", "true");
            }
            Ok(())
        })
    }
}

/// Runs a cluster until interrupted. A default work directory is stored in `directory`, and may be written
/// to until the runtime has shut down.
pub(crate) async fn local(
    mut flags: LocalFlags,
    images: anyhow::Result<()>,
    directory: &mut Option<Temporary>,
) -> anyhow::Result<ExitCode> {
    images?;
    let mut interrupts = Interrupts::listen()?;
    let work_dir = match &flags.work_dir {
        Some(work_dir) => {
            std::path::absolute(work_dir).context("failed to resolve --work_dir to an absolute path")?
        }
        None => directory.insert(directory::take(flags.port)?).path().to_owned(),
    };
    let _lock = crate::work_dir::lock(&work_dir)?;
    if flags.logging.quiet && !flags.json && io::stdout().is_terminal() {
        flags.logging.log_dir.get_or_insert_with(|| work_dir.clone());
    }
    mesos_daemon::logging::init(&flags.logging, LOG_NAME)?;
    // The work directory and the log exist by now, with the user's own umask.
    crate::os::use_standard_umask();
    let reserve = mesos_daemon::reserve::open(&work_dir, mesos_auth::Role::Agent);
    let mut options = Options::new(work_dir);
    options.agents = flags.agents;
    options.ip = flags.ip;
    options.port = flags.port;
    options.agent_resources.clone_from(&flags.resources);
    // MESOS_HOOKS configures the agents.
    let ignored = mesos_master::IGNORED_FLAGS.iter().copied().filter(|flag| flag.name() != "hooks");
    options.master = from_environment("mesos master", &[], ignored)?;
    let given = agent_flags_from_environment()?;
    options.agent = AgentFlags {
        registration_backoff_factor: options.agent.registration_backoff_factor,
        isolation: if given.isolation.is_empty() { options.agent.isolation } else { given.isolation.clone() },
        ..given
    };
    options.agent.local_volumes |= flags.local_volumes;
    options.agent.bridge_network = flags.bridge_network;
    options.agent.image_providers = flags.image_providers.clone().or(options.agent.image_providers);
    let job_flags = job_server_flags(&options);
    let cluster = match Cluster::start_unless(options, interrupts.next()).await {
        Err(StartError::Stopped) => return Ok(ExitCode::SUCCESS),
        started => started.context("cannot start the cluster")?,
    };
    mesos_daemon::reserve::keep(cluster.master_node(), reserve);
    let server = job_flags.and_then(|flags| {
        let flags = mesos_job_server::Flags { master: cluster.master().into(), ..flags };
        mesos_job_server::Server::start_embedded(cluster.master_node(), &flags)
            .map_err(|error| error.to_string())
    });
    let server = server.inspect_err(|error| crate::output::note(&format!("warning: no job server: {error}")));
    // The agent's log has the same line.
    if let Some(unenforced) = cluster.unenforced().await.filter(|_| flags.logging.quiet) {
        crate::output::note(&format!("note: this cluster has {unenforced}"));
    }
    let announced = announce(&flags, &cluster);
    if announced.is_ok() {
        tokio::select! {
            () = interrupts.next() => {}
            failure = cluster.essential_failure() => {
                // Tasks survive as they do a crash, unless their directory is about to be removed.
                if directory.is_some() {
                    cluster.kill().await;
                }
                return Err(failure).context("the cluster stopped with a fatal error");
            }
        }
    }
    if let Ok(server) = server {
        server.stop().await;
    }
    end(&cluster, &mut interrupts).await;
    directory.iter().for_each(directory::report_if_kept);
    announced.map(|()| ExitCode::SUCCESS)
}

/// Shuts down a cluster gracefully, or kills it immediately on an interrupt.
pub(super) async fn end(cluster: &Cluster, interrupts: &mut Interrupts) {
    tokio::select! {
        () = cluster.shutdown() => {}
        () = interrupts.next() => cluster.kill().await,
    }
}

fn agent_flags_from_environment() -> anyhow::Result<AgentFlags> {
    from_environment(
        "mesos agent",
        &["--master=local:5050", "--work_dir=local"],
        mesos_agent::IGNORED_FLAGS.iter().copied(),
    )
}

/// Parses a daemon's flags from the environment and the `given` arguments.
fn from_environment<F: Flags>(
    program: &str,
    given: &[&str],
    ignored: impl Iterator<Item = IgnoredFlag>,
) -> anyhow::Result<F> {
    let parser = Parser::new(program, "").environment("MESOS_").ignoring(ignored);
    match parser.parse::<F>(given.iter().copied()) {
        Ok(Parsed::Flags { flags, warnings }) => {
            warnings.iter().for_each(|warning| crate::output::note(&format!("warning: {warning}")));
            Ok(flags)
        }
        Ok(_) => bail!("unexpected help or version request in the environment"),
        Err(error) => bail!("invalid {program} flags in the environment: {}", error.problems().join("; ")),
    }
}

/// Returns the options for a single-command cluster, with a short shutdown grace period and a temporary
/// directory.
pub(super) fn embedded(directory: &mut Option<Temporary>) -> anyhow::Result<Options> {
    crate::os::use_standard_umask();
    let mut options = Options::new(directory.insert(Temporary::make()?).path());
    options.agent.executor_shutdown_grace_period = Duration::from_secs(1);
    options.agent.cgroups_root = std::env::var("MESOS_CGROUPS_ROOT").unwrap_or_default();
    // Output is lost if a task fills two files between two polls. At the default size, that takes under a second.
    let parameters = ["max_stdout_size", "max_stderr_size"].map(|key| json!({"key": key, "value": "1GB"}));
    let logger = json!({"name": Logs::LOGROTATE_MODULE, "parameters": parameters});
    options.agent.container_logger = Some(Logs::LOGROTATE_MODULE.to_owned());
    options.agent.modules.listed.modules = Some(ModuleList(json!({"libraries": [{"modules": [logger]}]})));
    Ok(options)
}

/// Returns the flags of a job server that shares the master's port and access control.
fn job_server_flags(Options { master, work_dir, .. }: &Options) -> Result<mesos_job_server::Flags, String> {
    if master.authenticate_frameworks || master.authenticate_http_frameworks || master.authorizers != "local"
    {
        return Err("the master restricts frameworks, so use 'mesos job serve'".to_owned());
    }
    Ok(mesos_job_server::Flags {
        work_dir: work_dir.join("jobs"),
        access: master.access.clone(),
        credentials: master.credentials.clone(),
        default_user: crate::os::images::user_outside().map(str::to_owned),
        ..Default::default()
    })
}
