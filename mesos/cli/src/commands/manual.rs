//! `mesos completion` and `mesos man`: generate shell completions and man pages.

use anyhow::Context as _;
use clap::{Arg, ArgAction, Command, CommandFactory};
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
    print(&script)
}

pub(super) fn man(args: Man) -> anyhow::Result<()> {
    let written = std::fs::create_dir_all(&args.directory)
        .and_then(|()| clap_mangen::generate_to(full_command(), &args.directory));
    written.with_context(|| format!("cannot write to {}", args.directory.display()))
}
