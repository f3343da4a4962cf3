//! The list of commands in `mesos --help`, which clap cannot group.

use clap::Command;

const GROUPS: [(&str, &[&str]); 7] = [
    ("Run work", &["run", "job", "execute", "containers"]),
    ("Run a cluster", &["local", "master", "agent", "csi-plugin"]),
    (
        "Inspect",
        &[
            "problems",
            "explain",
            "doctor",
            "agents",
            "frameworks",
            "tasks",
            "ps",
            "state",
            "events",
            "files",
            "ls",
            "cat",
            "tail",
        ],
    ),
    ("Share resources", &["roles", "weights", "quota", "volumes", "operations"]),
    ("Secure", &["security", "login", "secrets"]),
    ("Maintain", &["maintenance", "backup", "images", "log", "log-levels", "resolve", "version"]),
    ("Extend and set up", &["module", "api", "completion", "man"]),
];

pub(super) fn with_groups(command: Command) -> Command {
    let style = *command.get_styles().get_header();
    let mut list = format!("{style}Commands:{style:#}\n");
    for (title, names) in GROUPS {
        list += &format!(" {style}{title}{style:#}\n");
        for name in names {
            let about = command.find_subcommand(name).and_then(Command::get_about).unwrap_or_default();
            list += &format!("  {name:<13}{about}\n");
        }
    }
    list += "  help         Print this message or the help of the given subcommand(s)\n";
    command.help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{list}\n{style}Options:{style:#}\n{{options}}{{after-help}}"
    ))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    #[test]
    fn each_command_is_in_one_group() {
        let command = crate::args::Args::command();
        let mut defined: Vec<_> = command.get_subcommands().map(Command::get_name).collect();
        let mut grouped: Vec<_> = GROUPS.iter().flat_map(|(_, names)| names.iter().copied()).collect();
        defined.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(grouped, defined);
    }
}
