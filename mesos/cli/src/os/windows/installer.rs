//! `mesos agent service`: installs the agent as a Windows service.

mod plan;

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context, Result, ensure};
use clap::{Parser, Subcommand};
use mesos_windows::service::installation::Installed;
use plan::{Plan, Step};

use crate::output::{self, line, note};

const DEFAULT_NAME: &str = "mesos-agent";

/// Install or remove the agent's Windows service. This needs an administrator
#[derive(Debug, Parser)]
#[command(name = "mesos agent service", no_binary_name = true)]
struct Arguments {
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Create or update the service, protect its files, and open its port in the firewall
    #[command(after_help = r"Example:
  mesos agent service install --master=10.0.0.1:5050 --work_dir=C:\mesos\work --log_dir=C:\mesos\log")]
    Install {
        /// Name of the service
        #[arg(long, default_value = DEFAULT_NAME, value_parser = name)]
        name: String,
        /// Print the commands for permissions and the firewall, and change nothing
        #[arg(long)]
        dry_run: bool,
        /// The agent's flags, with absolute paths
        #[arg(allow_hyphen_values = true, trailing_var_arg = true)]
        flags: Vec<String>,
    },
    /// Stop the service, which kills its tasks, and remove it and its firewall rule. Its files stay
    Uninstall {
        /// Name of the service
        #[arg(long, default_value = DEFAULT_NAME, value_parser = name)]
        name: String,
    },
}

fn name(text: &str) -> Result<String, &'static str> {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    // For netsh, the rule named "all" stands for all rules.
    let is_valid =
        (1..=64).contains(&text.len()) && text.bytes().all(is_allowed) && !text.eq_ignore_ascii_case("all");
    is_valid.then(|| text.to_owned()).ok_or("expected up to 64 letters, digits and '-_', and not 'all'")
}

pub(super) fn main(arguments: &[String]) -> ExitCode {
    let outcome = match Arguments::parse_from(arguments).action {
        Action::Install { name, dry_run, flags } => install(&name, dry_run, flags),
        Action::Uninstall { name } => uninstall(&name),
    };
    outcome.map_or_else(|error| output::failure(&error), |()| ExitCode::SUCCESS)
}

fn folder(variable: &str) -> Result<PathBuf> {
    std::env::var_os(variable).map(PathBuf::from).with_context(|| format!("%{variable}% is not set"))
}

fn find(name: &str) -> Result<Option<Installed>> {
    Installed::find(name).context("failed to open the service; run this command as an administrator")
}

fn install(name: &str, dry_run: bool, flags: Vec<String>) -> Result<()> {
    // Only administrators can write there, so no task can replace the program.
    let program = folder("ProgramFiles")?.join(name).join("mesos.exe");
    let plan = Plan::new(name, &program, &flags)?;
    plan.check_files()?;
    if dry_run {
        return plan.steps.iter().try_for_each(|step| line(&step.to_string()));
    }
    if let Some(service) = find(name)? {
        ensure!(
            service.is_stopped()?,
            "the service is running; stop it with 'net stop {name}', which kills its tasks"
        );
    }
    copy_program(&program)
        .with_context(|| format!("failed to copy this program to {}", program.display()))?;
    for directory in &plan.directories {
        std::fs::create_dir_all(directory)
            .with_context(|| format!("failed to create {}", directory.display()))?;
    }
    // The service's account exists only once the service does.
    let arguments = [vec!["agent".to_owned(), "--service".to_owned()], flags].concat();
    let service =
        Installed::register(name, &program, &arguments).context("failed to register the service")?;
    if let Err(error) = plan.steps.iter().try_for_each(run) {
        // It must not start at the next boot with unprotected files.
        service.remove().context("failed to remove the incomplete service")?;
        return Err(error.context("the service was not installed"));
    }
    note(&format!("installed the service; start it with 'net start {name}'"));
    Ok(())
}

fn copy_program(target: &Path) -> std::io::Result<()> {
    let own = std::env::current_exe()?;
    if mesos_os::canonicalize(target).ok() == Some(mesos_os::canonicalize(&own)?) {
        return Ok(());
    }
    target.parent().map_or(Ok(()), std::fs::create_dir_all)?;
    // A new file has the permissions of its directory.
    stout::fs::write_atomic(target, &std::fs::read(own)?)
}

fn uninstall(name: &str) -> Result<()> {
    let service = find(name)?.with_context(|| format!("there is no service '{name}'"))?;
    service.remove().context("failed to remove the service")?;
    run(&Step::close_port(name))
}

fn run(step: &Step) -> Result<()> {
    use std::os::windows::process::CommandExt;
    let program = folder("SystemRoot")?.join("System32").join(step.program);
    // netsh parses its command line itself, and needs the quotes after the equals sign.
    let output = Command::new(program).raw_arg(&step.arguments).output();
    let output = output.with_context(|| format!("failed to run '{step}'"))?;
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).trim().to_owned();
    ensure!(output.status.success() || step.may_fail, "'{step}' failed: {text}");
    Ok(())
}
