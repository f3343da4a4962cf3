//! Tests of program aliases, the configuration file, shell completion and typo suggestions.

use std::os::unix::process::CommandExt;
use std::process::Command;

use super::call;
use crate::harness::{Cluster, Framework, Scratch, command_task, finish, framework_info, mesos, shared};

#[test]
fn mesos_program_names_work_as_aliases() {
    let cluster = Cluster::local(1);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("names"));
    framework.run(|offer| command_task("names-1", offer, "echo hello"));
    framework.updates_to_end("names-1");
    let named = |name: &str, arguments: &[&str]| {
        let done = finish(mesos(&cluster.scratch).arg0(name).args(arguments));
        assert_eq!(done.code, Some(0), "{name}: {}", done.stderr);
        done.stdout
    };
    let master = format!("--master={}", cluster.master());
    let of_framework = format!("--framework={}", framework.id());
    let cat = named("mesos-cat", &[&master, &of_framework, "--task=names-1", "--file=stdout"]);
    assert_eq!(cat, "hello\n");
    assert_eq!(named("mesos-resolve", &[cluster.master()]), format!("{}\n", cluster.master()));
    assert!(named("/usr/bin/mesos-ps", &[&master]).starts_with("USER "));
}

#[test]
fn master_is_read_from_the_configuration_file() {
    let cluster = shared();
    let scratch = Scratch::new();
    std::fs::create_dir(scratch.path().join("mesos")).expect("a directory");
    scratch.file("mesos/config.toml", &format!("master = '{}'\n", cluster.master()));
    let agents = call(&scratch, &["agents"]);
    assert_eq!((agents.code, agents.stdout.lines().count()), (Some(0), 3), "{}", agents.stderr);
    // The environment overrides the file.
    let other = finish(mesos(&scratch).arg("agents").env("MESOS_MASTER", "127.0.0.1:1"));
    assert!(other.code == Some(1) && other.stderr.contains("127.0.0.1:1"), "{}", other.stderr);
    let wrong = scratch.file("wrong.toml", "mastr = 'm:1'\n");
    let refused = finish(mesos(&scratch).arg("agents").env("MESOS_CONFIG", &wrong));
    assert_eq!(refused.code, Some(2));
    assert!(refused.stderr.contains(&wrong) && refused.stderr.contains("mastr"), "{}", refused.stderr);
    let help = finish(mesos(&scratch).args(["agents", "--help"]).env("MESOS_CONFIG", &wrong));
    assert!(help.code == Some(0) && help.stdout.contains("--master"), "{help:?}");
}

#[test]
fn completions_and_man_pages_cover_all_commands() {
    let scratch = Scratch::new();
    for shell in ["bash", "zsh", "fish"] {
        let script = call(&scratch, &["completion", shell]);
        assert_eq!(script.code, Some(0), "{}", script.stderr);
        for word in ["maintenance", "recovery_agent_removal_limit", "csi-plugin"] {
            assert!(script.stdout.contains(word), "{shell}: no {word}");
        }
        if shell == "bash" {
            let file = scratch.file("completion", &script.stdout);
            let checked = finish(Command::new("bash").args(["-n", &file]));
            assert_eq!((checked.code, checked.stderr.as_str()), (Some(0), ""));
        }
    }
    let pages = scratch.join("man");
    let written = call(&scratch, &["man", &pages]);
    assert_eq!(written.code, Some(0), "{}", written.stderr);
    for (page, part) in [("mesos", "weights"), ("mesos-agent", "work_dir"), ("mesos-quota-set", "guarantee")]
    {
        let text = std::fs::read_to_string(format!("{pages}/{page}.1")).unwrap_or_default();
        assert!(text.contains(part), "{page}: {text}");
    }
}

#[test]
fn mistyped_command_gets_a_suggestion() {
    let scratch = Scratch::new();
    for (typed, meant) in [("tsaks", "tasks"), ("mantenance", "maintenance"), ("role", "roles")] {
        let refused = call(&scratch, &[typed]);
        assert!(
            refused.code == Some(2) && refused.stderr.contains(&format!("'{meant}'")),
            "{}",
            refused.stderr
        );
    }
}
