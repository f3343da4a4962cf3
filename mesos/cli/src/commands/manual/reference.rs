//! Generates the manual's reference of the command line. `MESOS_UPDATE_PAGES=1` overwrites the page.

use std::collections::{BTreeMap, BTreeSet};

use clap::{Arg, Command, CommandFactory};

use crate::args::Args;

const INTRODUCTION: &str = "# Command line reference

This page is generated from the code. `mesos COMMAND --help` also has examples and exit statuses, and `mesos man DIR` writes manual pages.
";

const TABLE_HEAD: &str = "| Argument | Meaning |\n|---|---|\n";

/// An option of at least this many commands is described only once.
const COMMON_COMMANDS_MIN: usize = 8;

/// The commands that have their own parser, and where their flags are listed.
const FLAG_LISTS: [(&str, &str); 4] = [
    ("mesos master", "[Master flags](master-flags.md)"),
    ("mesos agent", "[Agent flags](agent-flags.md)"),
    ("mesos job serve", "[Job server flags](job-server-flags.md)"),
    ("mesos local", "`mesos local --help`"),
];

/// An argument as it is typed, and its meaning.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    syntax: String,
    meaning: String,
}

impl Row {
    fn of(argument: &Arg) -> Self {
        let syntax = match argument.get_short() {
            Some(short) if argument.get_long().is_some() => format!("-{short}, {argument}"),
            _ => argument.to_string(),
        };
        let mut meaning = sentence(&argument.get_help().unwrap_or_default().to_string());
        if argument.get_action().takes_values() {
            let values = argument.get_possible_values();
            let shown = values.iter().filter(|value| !value.is_hide_set());
            meaning += &listed("Values", shown.map(|value| value.get_name().to_owned()));
            if !argument.is_hide_default_value_set() {
                let defaults = argument.get_default_values().iter();
                meaning += &listed("Default", defaults.map(|value| value.display().to_string()));
            }
        }
        meaning += &listed("Variable", argument.get_env().map(|name| name.display().to_string()));
        Self { syntax, meaning }
    }

    fn long_name(&self) -> Option<&str> {
        self.syntax.split([' ', '[']).find(|word| word.starts_with("--"))
    }

    fn line(&self) -> String {
        format!("| `{}` | {} |\n", self.syntax.replace('|', "\\|"), self.meaning.replace('|', "\\|"))
    }
}

/// Converts help text to one line of Markdown.
fn sentence(help: &str) -> String {
    let text = help.trim_end_matches('.').replace('\n', " ");
    text.replace('<', "&lt;").replace('*', "\\*") + "."
}

fn listed(label: &str, values: impl IntoIterator<Item = String>) -> String {
    let values = Vec::from_iter(values.into_iter().map(|value| format!("`{value}`")));
    if values.is_empty() { String::new() } else { format!(" {label}: {}.", values.join(", ")) }
}

fn rows(command: &Command) -> Vec<Row> {
    let is_shown = |argument: &&Arg| !argument.is_hide_set() && argument.get_id() != "help";
    command.get_arguments().filter(is_shown).map(Row::of).collect()
}

/// Appends the visible commands below `parent`, with their full names.
fn collect<'a>(name: &str, parent: &'a Command, all: &mut Vec<(String, &'a Command)>) {
    for command in parent.get_subcommands().filter(|it| !it.is_hide_set() && it.get_name() != "help") {
        let name = format!("{name} {}", command.get_name());
        all.push((name.clone(), command));
        collect(&name, command, all);
    }
}

fn common_options(commands: &[(String, &Command)]) -> BTreeSet<Row> {
    let mut uses = BTreeMap::<Row, usize>::new();
    for row in commands.iter().flat_map(|(_, command)| rows(command)) {
        *uses.entry(row).or_default() += 1;
    }
    uses.retain(|_, count| *count >= COMMON_COMMANDS_MIN);
    // A name can have several meanings, of which only the most frequent is common.
    let mut rows = Vec::from_iter(uses);
    rows.sort_by_key(|(_, count)| *count);
    let by_name: BTreeMap<String, Row> =
        rows.into_iter().filter_map(|(row, _)| Some((row.long_name()?.to_owned(), row))).collect();
    by_name.into_values().collect()
}

fn section(name: &str, command: &Command, common: &BTreeSet<Row>) -> String {
    let level = if name.matches(' ').count() == 1 { "##" } else { "###" };
    let about = sentence(&command.get_about().unwrap_or_default().to_string());
    let mut section = format!("\n{level} {name}\n\n{about}");
    if let Some((_, list)) = FLAG_LISTS.iter().find(|(known, _)| *known == name) {
        return format!("{section} See {list}.\n");
    }
    let (shared, own): (Vec<Row>, Vec<Row>) = rows(command).into_iter().partition(|row| common.contains(row));
    let names = shared.iter().filter_map(Row::long_name);
    section += &listed("Common options", names.map(str::to_owned));
    section += "\n";
    if !own.is_empty() {
        section += &format!("\n{TABLE_HEAD}{}", String::from_iter(own.iter().map(Row::line)));
    }
    section
}

fn page() -> String {
    let mut root = Args::command();
    root.build();
    let mut commands = Vec::new();
    collect("mesos", &root, &mut commands);
    let common = common_options(&commands);
    let mut page = format!("{INTRODUCTION}\n## Common options\n\n{TABLE_HEAD}");
    page.extend(common.iter().map(Row::line));
    page.extend(commands.iter().map(|(name, command)| section(name, command, &common)));
    page
}

#[test]
fn committed_reference_is_up_to_date() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/cli-reference.md");
    let generated = page();
    if std::env::var_os("MESOS_UPDATE_PAGES").is_some() {
        std::fs::write(file, &generated).unwrap();
    }
    let committed = std::fs::read_to_string(file).unwrap();
    assert!(committed == generated, "{file} is outdated: run this test with MESOS_UPDATE_PAGES=1");
}
