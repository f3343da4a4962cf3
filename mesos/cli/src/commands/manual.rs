//! `mesos completion` and `mesos man`: generate shell completions and man pages.

#[cfg(all(test, unix))]
mod reference;

use anyhow::Context as _;
use clap::{Arg, ArgAction, Command, CommandFactory};
use clap_complete::Shell;
use stout::flags::{FlagSpec, Flags};

use super::{ExecuteFlags, LocalFlags};
use crate::args::{Args, Completion, Man};
use crate::output::print;

/// Returns the full command tree, including the flags of commands that have their own parser.
fn full_command() -> Command {
    Args::command()
        .mut_subcommand("master", with::<mesos_master::Flags>)
        .mut_subcommand("agent", with::<mesos_agent::AgentFlags>)
        .mut_subcommand("job", |job| job.mut_subcommand("serve", with::<mesos_job_server::Flags>))
        .mut_subcommand("local", with::<LocalFlags>)
        .mut_subcommand("execute", with::<ExecuteFlags>)
}

fn with<F: Flags>(command: Command) -> Command {
    let flag = |spec: FlagSpec| {
        let flag = Arg::new(spec.name).long(spec.name).help(spec.help).help_heading(spec.group);
        match spec.boolean {
            true => flag.action(ArgAction::SetTrue),
            false => flag.value_name(spec.hint),
        }
    };
    command.args(F::specs().into_iter().map(flag))
}

pub(super) fn completion(args: Completion) -> anyhow::Result<()> {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut full_command(), "mesos", &mut script);
    let job_names = match args.shell {
        Shell::Bash => include_str!("manual/job-names.bash"),
        Shell::Fish => include_str!("manual/job-names.fish"),
        Shell::Zsh => return print(with_job_names_for_zsh(&String::from_utf8(script)?).as_bytes()),
        _ => "",
    };
    script.extend(job_names.replace("JOB_COMMANDS", &commands_with_job().join(" ")).bytes());
    print(&script)
}

/// Returns the subcommands of `mesos job` whose first argument is the name of a stored job.
fn commands_with_job() -> Vec<String> {
    let command = Args::command();
    let all = command.find_subcommand("job").into_iter().flat_map(Command::get_subcommands);
    let is_job = |argument: &Arg| argument.get_value_names().is_some_and(|names| names == ["JOB"]);
    all.filter(|it| it.get_positionals().next().is_some_and(is_job))
        .map(|it| it.get_name().to_owned())
        .collect()
}

/// The generated script names each argument by its help, and completes files for it.
fn with_job_names_for_zsh(script: &str) -> String {
    let lines = script.lines().map(|line| match line.contains(" -- Name of the job") {
        true => line.replace(":_default'", ":_mesos_jobs'"),
        false => line.to_owned(),
    });
    let script = Vec::from_iter(lines).join("\n") + "\n";
    script.replacen("\n_mesos() {", concat!("\n", include_str!("manual/job-names.zsh"), "\n_mesos() {"), 1)
}

pub(super) fn man(args: Man) -> anyhow::Result<()> {
    let written = std::fs::create_dir_all(&args.directory)
        .and_then(|()| clap_mangen::generate_to(full_command(), &args.directory));
    written.with_context(|| format!("cannot write to {}", args.directory.display()))
}
