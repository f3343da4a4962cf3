//! Tests of each command's help text.

use super::call;
use crate::harness::Scratch;

const COMMANDS: [&str; 32] = [
    "run",
    "local",
    "master",
    "agent",
    "execute",
    "agents",
    "frameworks",
    "tasks",
    "ps",
    "roles",
    "weights",
    "quota",
    "maintenance",
    "doctor",
    "operations",
    "volumes",
    "log-levels",
    "state",
    "events",
    "containers",
    "images",
    "files",
    "ls",
    "cat",
    "tail",
    "log",
    "csi-plugin",
    "version",
    "resolve",
    "api",
    "completion",
    "man",
];

#[test]
fn help_of_each_command_has_examples() {
    let scratch = Scratch::new();
    for command in COMMANDS {
        let help = call(&scratch, &[command, "--help"]);
        assert_eq!((help.code, help.stderr.as_str()), (Some(0), ""), "{command}");
        assert!(help.stdout.contains("Examples:"), "{command}: {}", help.stdout);
        assert!(help.stdout.contains(&format!("  mesos {command}")), "{command}: {}", help.stdout);
        assert!(!help.stdout.contains('\x1b'), "{command}: {}", help.stdout);
        assert_eq!(call(&scratch, &["help", command]).stdout, help.stdout, "{command}");
    }
}

#[test]
fn help_documents_exit_statuses() {
    let scratch = Scratch::new();
    for command in ["run", "local", "master", "agent", "execute"] {
        let help = call(&scratch, &[command, "--help"]).stdout;
        assert!(help.contains("Exit status:"), "{command}: {help}");
    }
    assert!(call(&scratch, &["--help"]).stdout.contains("Exit status:"));
}

/// Every command that contacts a daemon selects it with the same flags.
#[test]
fn connection_flags_are_the_same_for_all_commands() {
    let scratch = Scratch::new();
    for command in [
        "run",
        "agents",
        "frameworks",
        "tasks",
        "ps",
        "roles",
        "volumes",
        "state",
        "events",
        "ls",
        "cat",
        "tail",
        "version",
    ] {
        let help = call(&scratch, &[command, "--help"]).stdout;
        for flag in ["--master <HOST:PORT>", "--timeout <DURATION>"] {
            assert!(help.contains(flag), "{command}: {help}");
        }
    }
}
