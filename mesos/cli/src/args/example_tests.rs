//! Checks that every example command in the documentation and help parses.

use std::fs;
use std::path::Path;

use clap::CommandFactory;
use mesos_agent::AgentFlags;
use stout::flags::{Flags, Parsed, Parser};

use super::Args;
use crate::aliases::expand;
use crate::commands::{ExecuteFlags, LocalFlags};

/// Splits a command into words, stopping at a pipe, a redirection, a comment or the next command.
fn words(line: &str) -> Vec<String> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    let mut previous = ' ';
    for c in line.chars() {
        match (quote, c) {
            (Some(open), _) if c == open => quote = None,
            (None, '\'' | '"') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (None, ' ') => words.extend(word.take()),
            (None, '|' | '>' | '<' | ';' | '&') => break,
            (None, '#') if previous == ' ' => break,
            _ => word.get_or_insert_default().push(c),
        }
        previous = c;
    }
    words.extend(word);
    words
}

/// Extracts the commands from these lines, joining lines continued by a backslash or an open quote. Text
/// after three spaces is a description and is dropped.
fn commands<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut whole: Vec<String> = Vec::new();
    let is_continued = |line: &String| {
        line.starts_with("mesos ") && (line.ends_with('\\') || line.matches('\'').count() % 2 == 1)
    };
    for line in lines.map(without_prefix) {
        match whole.last_mut().filter(|last| is_continued(last)) {
            Some(last) => *last = format!("{}{line}", last.trim_end_matches('\\')),
            None => whole.push(line.to_owned()),
        }
    }
    let mut commands = Vec::new();
    for line in &whole {
        let line = line.split("   ").next().unwrap_or(line);
        for (start, _) in line.match_indices("mesos ") {
            let (before, command) = line.split_at(start);
            if before.ends_with("$(") {
                commands.extend(command.split(')').next().map(str::to_owned));
            } else if before.is_empty() || before.ends_with("| ") || before.ends_with("&& ") {
                commands.push(command.to_owned());
            }
        }
    }
    commands
}

/// Removes the indentation, a prompt and variable assignments.
fn without_prefix(line: &str) -> &str {
    let mut line = line.trim();
    while let Some((word, rest)) = line.split_once(' ')
        && (word == "$" || word.starts_with("MESOS_") && word.contains('='))
    {
        line = rest;
    }
    line
}

/// Returns the commands in the fenced and indented code blocks of a Markdown page.
fn commands_in_page(page: &str) -> Vec<String> {
    let mut within = false;
    commands(page.lines().filter(|line| {
        let fence = line.trim_start().starts_with("```");
        within ^= fence;
        !fence && (within || line.starts_with("    "))
    }))
}

/// Collects the examples in the help of a command and its subcommands.
fn collect_help_commands(command: &clap::Command, all: &mut Vec<String>) {
    let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
    all.extend(commands(help.lines()));
    command.get_subcommands().for_each(|command| collect_help_commands(command, all));
}

/// Parses a daemon's flags, and returns the warnings.
fn flags<F: Flags>(arguments: &[String]) -> Result<Vec<String>, String> {
    match Parser::new("mesos", "").parse::<F>(arguments.iter().cloned()) {
        Ok(Parsed::Flags { warnings, .. }) => Ok(warnings),
        Ok(_) => Ok(Vec::new()),
        // Files mentioned in the documentation do not exist here.
        Err(error) => match error.problems().iter().find(|problem| !problem.contains("No such file")) {
            Some(problem) => Err(problem.clone()),
            None => Ok(Vec::new()),
        },
    }
}

/// Parses a command, and returns the warnings.
fn parse(command: &str) -> Result<Vec<String>, String> {
    let arguments = expand(words(command));
    match arguments.get(1).map_or("", String::as_str) {
        "master" => flags::<mesos_master::Flags>(&arguments[2..]),
        "agent" => flags::<AgentFlags>(&arguments[2..]),
        "job" if arguments.get(2).is_some_and(|it| it == "serve") => {
            flags::<mesos_job_server::Flags>(&arguments[3..])
        }
        "local" => flags::<LocalFlags>(&arguments[2..]),
        "execute" => flags::<ExecuteFlags>(&arguments[2..]),
        _ => match Args::try_read(arguments) {
            Err(error) if error.use_stderr() => Err(error.to_string()),
            _ => Ok(Vec::new()),
        },
    }
}

fn check(command: &str) -> Result<(), String> {
    let warnings = parse(command)?;
    if warnings.is_empty() { Ok(()) } else { Err(warnings.join(", ")) }
}

/// Returns the commands in the README and the manual of a source tree.
fn commands_in_documentation(root: &Path) -> Vec<String> {
    let docs = fs::read_dir(root.join("mesos/docs")).unwrap().map(|entry| entry.unwrap().path());
    let pages = docs.filter(|path| path.extension().is_some_and(|end| end == "md"));
    let texts = pages.chain([root.join("README.md")]).map(|page| fs::read_to_string(page).unwrap());
    texts.flat_map(|text| commands_in_page(&text)).collect()
}

fn assert_all_pass<T>(all: &[String], check: fn(&str) -> Result<T, String>) {
    let faults = all.iter().filter_map(|command| Some(format!("{command}\n{}", check(command).err()?)));
    let faults: Vec<String> = faults.collect();
    assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    assert!(all.len() > 100, "only {} commands were found", all.len());
}

#[test]
fn commands_in_documentation_and_help_parse() {
    let mut all = commands_in_documentation(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."));
    collect_help_commands(&Args::command(), &mut all);
    assert_all_pass(&all, check);
}

/// A warning is allowed here, because the command still works.
#[test]
#[ignore = "needs the docs that .ci/compat extracts"]
fn commands_of_the_pinned_release_parse() {
    let root = std::env::var("MESOS_COMPAT_DOCS").expect("MESOS_COMPAT_DOCS names the extracted docs");
    assert_all_pass(&commands_in_documentation(Path::new(&root)), parse);
}

#[test]
fn commands_are_found_after_prompts_variables_and_other_commands() {
    let lines =
        ["$ mesos ps && mesos tasks", "MESOS_SECRET=a mesos agents", "cat $(mesos resolve) | mesos ls"];
    let found: Vec<_> = commands(lines.into_iter()).iter().map(|command| words(command).join(" ")).collect();
    assert_eq!(found, ["mesos ps", "mesos tasks", "mesos agents", "mesos resolve", "mesos ls"]);
}

#[test]
fn invalid_example_commands_are_detected() {
    let page = "Type:\n\n```sh\nmesos tasks --al | wc -l   # all\nmesos agent --mastr=m:1 \\\n    --work_dir='a b'\n```\n\nmesos is\n";
    let found = commands_in_page(page);
    assert_eq!(found, ["mesos tasks --al | wc -l", "mesos agent --mastr=m:1 --work_dir='a b'"]);
    assert_eq!(words(&found[1]), ["mesos", "agent", "--mastr=m:1", "--work_dir=a b"]);
    assert!(check(&found[0]).unwrap_err().contains("--al"));
    assert!(check(&found[1]).unwrap_err().contains("--mastr"));
}
