//! Command-line arguments of `mesos`.

pub(crate) mod backup;
pub(crate) mod containers;
pub(crate) mod csi;
mod device_login;
mod doctor;
#[cfg(all(test, unix))]
mod example_tests;
mod examples;
mod help;
mod images;
pub(crate) mod job;
pub(crate) mod join;
pub(crate) mod log;
mod login;
pub(crate) mod maintenance;
pub(crate) mod module;
pub(crate) mod operations;
mod program;
mod quota;
mod run;
pub(crate) mod secrets;
pub(crate) mod security;
pub(crate) mod volumes;
mod weights;

use std::time::Duration;

use clap::builder::NonEmptyStringValueParser as Name;
use clap::error::ErrorKind;
use clap::{Args as ClapArgs, CommandFactory, FromArgMatches, Parser, Subcommand};
use mesos_resources::Resources;
use stout::duration;

pub(crate) use crate::args::device_login::DeviceLogin;
pub(crate) use crate::args::doctor::{Doctor, EarlierRelease};
pub(crate) use crate::args::images::{Images, ListImages, PruneImages};
pub(crate) use crate::args::login::Login;
pub(crate) use crate::args::program::{
    Api, ApiCall, Completion, DescribedDaemon, LogLevels, Man, Resolve, Version,
};
pub(crate) use crate::args::quota::{Amounts, Quota, RemoveQuota, SetQuota};
pub(crate) use crate::args::run::{Run, VolumeMount};
pub(crate) use crate::args::weights::{SetWeights, Weights};
use crate::config::Config;
use crate::leader::Leader;

const DEFAULT_MASTER: &str = "127.0.0.1:5050";

/// A cluster manager: run a command on a temporary cluster, start master and agent daemons, or inspect a
/// running cluster.
#[derive(Debug, Parser)]
#[command(name = "mesos", version, arg_required_else_help = true, max_term_width = 100)]
#[command(after_help = examples::ALL)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
#[allow(clippy::large_enum_variant, reason = "only one instance is ever created")]
pub(crate) enum Command {
    /// Run a command as a task, print its output, and exit with its status
    #[command(after_help = examples::RUN)]
    Run(Run),
    /// Run a local cluster in this process until Ctrl-C
    #[command(disable_help_flag = true)]
    Local(RawArgs),
    /// Run a master (see 'mesos master --help' for flags)
    #[command(disable_help_flag = true)]
    Master(RawArgs),
    /// Run an agent (see 'mesos agent --help' for flags)
    #[command(disable_help_flag = true)]
    Agent(RawArgs),
    /// Launch and monitor a task or task group (see 'mesos execute --help' for flags)
    #[command(disable_help_flag = true)]
    Execute(RawArgs),
    /// Run services, batch jobs and scheduled jobs
    #[command(subcommand, after_help = examples::job::ALL)]
    Job(job::Job),
    /// List agents, or mark agents as gone
    #[command(after_help = examples::AGENTS)]
    Agents(operations::Agents),
    /// List frameworks, or tear one down
    #[command(after_help = examples::FRAMEWORKS)]
    Frameworks(operations::Frameworks),
    /// List tasks, or kill one
    #[command(after_help = examples::TASKS)]
    Tasks(operations::Tasks),
    /// List the jobs and agents that need attention
    #[command(after_help = examples::PROBLEMS)]
    Problems(Watched<job::Server>),
    /// List running tasks with their memory usage and CPU time
    #[command(after_help = examples::PS)]
    Ps(Watched<List>),
    /// List active roles with their weights and allocated resources
    #[command(after_help = examples::ROLES)]
    Roles(Watched<List>),
    /// Manage the fair-share weights of roles
    #[command(subcommand, after_help = examples::WEIGHTS_SET)]
    Weights(Weights),
    /// Explain why a job is failing, or a role is not receiving offers
    #[command(subcommand)]
    Explain(Explain),
    /// Manage the quota guarantees and limits of roles
    #[command(subcommand, after_help = examples::QUOTA_SET)]
    Quota(Quota),
    /// Schedule machine maintenance and drain agents
    #[command(subcommand, after_help = examples::MAINTENANCE)]
    Maintenance(maintenance::Maintenance),
    /// Back up or restore the registry and the job log
    #[command(subcommand, after_help = examples::BACKUP)]
    Backup(backup::Backup),
    /// Make tokens and certificates, and check a cluster's security
    #[command(subcommand, after_help = examples::security::ALL)]
    Security(security::Security),
    /// Log in with a token or an OpenID Connect provider, or open the web UI
    #[command(after_help = examples::security::LOGIN)]
    Login(join::Login),
    /// Store secrets for the tasks of a role
    #[command(subcommand, after_help = examples::security::SECRETS)]
    Secrets(secrets::Secrets),
    /// Check this machine and the cluster for problems, and print how to fix them
    #[command(after_help = examples::DOCTOR)]
    Doctor(Doctor),
    /// List pending resource operations, or manage reservations and persistent volumes
    #[command(after_help = examples::OPERATIONS)]
    Operations(operations::Operations),
    /// List, create, resize, snapshot and destroy storage volumes
    #[command(after_help = examples::volumes::ALL)]
    Volumes(volumes::Volumes),
    /// Print the master's full cluster state as JSON
    #[command(after_help = examples::STATE)]
    State(Watched<List>),
    /// Stream cluster events until Ctrl-C
    #[command(after_help = examples::EVENTS)]
    Events(List),
    /// Launch, inspect, enter and stop containers on an agent; no master required
    #[command(subcommand, after_help = examples::CONTAINERS)]
    Containers(containers::Containers),
    /// Manage the container images cached on agents
    #[command(subcommand, after_help = examples::IMAGES_PRUNE)]
    Images(Images),
    /// Browse task sandboxes; 'mesos ls', 'mesos cat' and 'mesos tail' are shortcuts
    #[command(subcommand, after_help = examples::FILES)]
    Files(Files),
    /// List the files in a task's sandbox
    #[command(after_help = examples::LS)]
    Ls(Ls),
    /// Print a file from a task's sandbox
    #[command(after_help = examples::CAT)]
    Cat(Cat),
    /// Print the last lines of a file in a task's sandbox, optionally following it
    #[command(after_help = examples::TAIL)]
    Tail(Tail),
    /// Inspect a replicated log, such as the master's registry, or run a replica
    #[command(subcommand, after_help = examples::LOG)]
    Log(log::Log),
    /// Temporarily change per-module log levels on a running master or agent
    #[command(after_help = examples::LOG_LEVELS)]
    LogLevels(LogLevels),
    /// Run a CSI plugin that provides volumes on this machine's disks
    #[command(after_help = examples::CSI_PLUGIN)]
    CsiPlugin(csi::CsiPlugin),
    /// Print the version of this program or of a running daemon
    #[command(after_help = examples::VERSION)]
    Version(Version),
    /// Print the address of the leading master
    #[command(after_help = examples::RESOLVE)]
    Resolve(Resolve),
    /// Create and test modules, which extend the daemons in any language
    #[command(subcommand, after_help = examples::module::ALL)]
    Module(module::Module),
    /// Send operator API calls, or get the API's protobuf and OpenAPI descriptions
    #[command(subcommand, after_help = examples::API)]
    Api(Api),
    /// Print a shell completion script
    #[command(after_help = examples::COMPLETION)]
    Completion(Completion),
    /// Generate man pages for all commands
    #[command(after_help = examples::MAN)]
    Man(Man),
}

/// Unparsed arguments, for commands that have their own flag parser.
#[derive(Debug, ClapArgs)]
pub(crate) struct RawArgs {
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, hide = true)]
    pub(crate) arguments: Vec<String>,
}

/// Options for connecting to a master.
#[derive(Clone, Debug, ClapArgs)]
pub(crate) struct Master {
    /// Address of any master (requests are redirected to the leader), several separated by commas, or a ZooKeeper URL:
    /// zk://HOST:PORT,HOST:PORT/PATH
    #[arg(long, env = "MESOS_MASTER", default_value = DEFAULT_MASTER, value_name = "HOST:PORT")]
    #[arg(hide_env_values = true)]
    pub(crate) master: Leader,
    /// Maximum time to wait for a response from a master or agent
    #[arg(long, default_value = "30secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
    #[command(flatten)]
    pub(crate) login: Login,
}

/// Subcommands of `mesos explain`.
#[derive(Debug, Subcommand)]
pub(crate) enum Explain {
    /// Show a role's quota, share, headroom and filters, and why it is not receiving offers
    #[command(after_help = examples::EXPLAIN)]
    Role(ExplainArgs),
    /// Show what is wrong with a job, its recent events, and the end of the failed task's output
    #[command(after_help = examples::job::EXPLAIN)]
    Job(job::Explain),
}

#[derive(Debug, ClapArgs)]
pub(crate) struct ExplainArgs {
    /// Name of the role
    #[arg(value_name = "ROLE")]
    pub(crate) name: String,
    #[command(flatten)]
    pub(crate) master: Master,
    /// Print the master's response as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

impl Args {
    /// Parses the command line. On error, prints a usage message and exits.
    pub(crate) fn read(arguments: Vec<String>) -> Self {
        Self::try_read(arguments).unwrap_or_else(|error| error.exit())
    }

    fn try_read(arguments: Vec<String>) -> Result<Self, clap::Error> {
        let mut command = help::with_groups(Self::command());
        if let [_, job, verb, ..] = &arguments[..]
            && job == "job"
            && ["delete", "destroy", "purge", "remove", "rm"].contains(&verb.as_str())
        {
            let text = format!(
                "unrecognized subcommand '{verb}'; to remove a job, run 'mesos job stop JOB --purge'\n"
            );
            return Err(clap::Error::raw(ErrorKind::InvalidSubcommand, text));
        }
        // These create the file that `MESOS_CONFIG` may already name.
        let is_init = arguments.get(1..3).is_some_and(|words| words == ["security", "init"]);
        let is_login = arguments.get(1).is_some_and(|word| word == "login");
        let loaded = if is_init || is_login { Ok(Config::default()) } else { Config::load() };
        let config = loaded.map_err(|problem| {
            match command.try_get_matches_from_mut(&arguments) {
                // --help and --version work even if the config file is invalid.
                Err(early_exit) if !early_exit.use_stderr() => early_exit,
                _ => command.error(ErrorKind::ValueValidation, problem),
            }
        })?;
        let mut args = Self::from_arg_matches(&config.defaults(command).try_get_matches_from(arguments)?)?;
        if let Command::Run(run) = &mut args.command {
            run.complete(&config).map_err(|problem| {
                // `build` gives the subcommand its full name for the usage line.
                let mut all = Self::command();
                all.build();
                let command = all.find_subcommand_mut("run").map(std::mem::take).unwrap_or(all);
                command.bin_name("mesos run").error(ErrorKind::TooManyValues, problem)
            })?;
        }
        Ok(args)
    }
}

/// Adds `--watch` to a listing command.
#[derive(Debug, ClapArgs)]
pub(crate) struct Watched<A: ClapArgs> {
    #[command(flatten)]
    pub(crate) what: A,
    /// Refresh the output at this interval (2secs if no value is given) until Ctrl-C
    #[arg(long, short, value_name = "DURATION", value_parser = duration::parse)]
    #[arg(num_args = 0..=1, require_equals = true, default_missing_value = "2secs")]
    pub(crate) watch: Option<Duration>,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct List {
    #[command(flatten)]
    pub(crate) master: Master,
    /// Print the master's response as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct ListAll {
    #[command(flatten)]
    pub(crate) list: List,
    /// Include completed entries
    #[arg(long, short)]
    pub(crate) all: bool,
}

/// Options that identify a task's sandbox.
#[derive(Debug, ClapArgs)]
pub(crate) struct SandboxArgs {
    #[command(flatten)]
    pub(crate) master: Master,
    /// ID of the task's framework, if the task ID is not unique across frameworks
    #[arg(long, value_name = "ID", value_parser = Name::new())]
    pub(crate) framework: Option<String>,
    /// Task ID or a unique prefix of it
    #[arg(value_parser = Name::new())]
    pub(crate) task: String,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct Ls {
    #[command(flatten)]
    pub(crate) place: SandboxArgs,
    /// Directory or file, relative to the sandbox
    #[arg(default_value = "")]
    pub(crate) path: String,
    /// Print the agent's response as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct Cat {
    #[command(flatten)]
    pub(crate) place: SandboxArgs,
    /// File to print, relative to the sandbox
    #[arg(default_value = "stdout")]
    pub(crate) path: String,
}

#[derive(Debug, ClapArgs)]
pub(crate) struct Tail {
    #[command(flatten)]
    pub(crate) place: SandboxArgs,
    /// File to print, relative to the sandbox
    #[arg(default_value = "stdout")]
    pub(crate) path: String,
    /// Number of lines to print from the end of the file
    #[arg(long, short = 'n', default_value_t = 10)]
    pub(crate) lines: usize,
    /// Keep printing as the file grows, until Ctrl-C
    #[arg(long, short)]
    pub(crate) follow: bool,
}

/// Subcommands of `mesos files`.
#[derive(Debug, Subcommand)]
pub(crate) enum Files {
    /// List the files in a task's sandbox
    #[command(alias = "list", after_help = examples::LS)]
    Ls(Ls),
    /// Print a file from a task's sandbox
    #[command(after_help = examples::CAT)]
    Cat(Cat),
    /// Print the last lines of a file in a task's sandbox, optionally following it
    #[command(after_help = examples::TAIL)]
    Tail(Tail),
}

fn resources(text: &str) -> Result<Resources, String> {
    let items: Vec<_> =
        text.split(';').map(|item| in_megabytes(item).unwrap_or_else(|| item.to_owned())).collect();
    Resources::parse(&items.join(";"), "*").map_err(|error| error.to_string())
}

/// Converts an amount of memory or disk that has a unit, as in a job file.
fn in_megabytes(item: &str) -> Option<String> {
    let (name, amount) = item.rsplit_once(':')?;
    let is_size = matches!(name.split('(').next()?.trim(), "mem" | "disk");
    let amount = amount.trim().to_ascii_uppercase();
    let scaled =
        |(unit, factor): (&str, f64)| Some(amount.strip_suffix(unit)?.trim().parse::<f64>().ok()? * factor);
    let megabytes = [("MB", 1.0), ("GB", 1024.0), ("TB", 1024.0 * 1024.0)].into_iter().find_map(scaled)?;
    is_size.then(|| format!("{name}:{megabytes}"))
}

fn variable(text: &str) -> Result<(String, String), &'static str> {
    match text.split_once('=') {
        Some(("", _)) => Err("the variable name is missing"),
        Some((name, value)) => Ok((name.to_owned(), value.to_owned())),
        None => Err("expected NAME=VALUE"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clap_definition_is_valid() {
        use clap::CommandFactory;
        Args::command().debug_assert();
    }

    #[test]
    fn arguments_after_dashes_are_passed_verbatim() {
        let args = Args::try_parse_from(["mesos", "run", "--quiet", "--", "ls", "-l", "--all"]).unwrap();
        let Command::Run(run) = args.command else { panic!("{args:?}") };
        assert_eq!((run.command.as_slice(), run.program.join(" ").as_str()), (&[][..], "ls -l --all"));
    }

    #[test]
    fn shell_command_is_one_argument_and_flags_may_follow() {
        let read = |words: &str| {
            Args::try_read(words.split(' ').map(str::to_owned).collect()).map_err(|error| error.to_string())
        };
        let Ok(Args { command: Command::Run(run) }) = read("mesos run true --quiet --name n") else {
            panic!()
        };
        assert_eq!((run.command, run.quiet, run.name.as_str()), (vec!["true".to_owned()], true, "n"));
        for (words, part) in [
            ("mesos run echo a", "quote it, as in 'mesos run \"echo a\"'"),
            ("mesos run echo -- a", "specify only one"),
            ("mesos run echo -n", "-n"),
            ("mesos run --", "COMMAND"),
            ("mesos run --volume a:x --volume b:x/y true", "'x' and 'x/y' overlap"),
        ] {
            let problem = read(words).err().unwrap_or_default();
            assert!(problem.contains(part), "{words}: {problem}");
        }
    }

    #[test]
    fn sizes_can_have_units() {
        assert_eq!(resources("cpus:1;mem:1.5GB;disk(r): 10 mb"), resources("cpus:1;mem:1536;disk(r):10"));
        assert!(resources("mem:1GB").is_ok() && resources("mem:-1GB").is_err());
    }

    #[test]
    fn environment_variable_requires_name_and_equals_sign() {
        assert!(variable("A=b=c").is_ok_and(|it| it == ("A".to_owned(), "b=c".to_owned())));
        assert!(variable("A").is_err() && variable("=b").is_err());
    }
}
