//! Several job files at once, and the history that their changes leave.

use super::{SERVICE, write};
use crate::harness::{Cluster, Shell, finish};

#[track_caller]
fn error_of(shell: &Shell<'_>, words: &str) -> String {
    let finished = finish(&mut shell.command(words));
    assert_ne!(finished.code, Some(0), "{finished:?}");
    finished.stderr
}

#[test]
fn history_shows_results_and_changes_without_secrets() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    for secret in ["first-secret", "second-secret"] {
        write(&shell, "web", &[SERVICE, &format!("secrets.KEY.value = '{secret}'")]);
        shell.output("job apply web.toml");
    }
    write(&shell, "web", &["command = 'exit 42'", "update.max_failures = 1"]);
    error_of(&shell, "job apply web.toml");
    let history = shell.output("job history web");
    for part in [
        "version 3: failed, 20",
        "status 42",
        "-> \"exit 42\"",
        "version 2 (current): succeeded",
        "~ secrets.KEY",
    ] {
        assert!(history.contains(part), "{part}: {history}");
    }
    assert!(!format!("{history}{}", shell.json("job history web")).contains("-secret"), "{history}");
    let rollback = finish(&mut shell.command("job rollback web"));
    assert!(
        rollback.stderr.starts_with("rolling back from version 2 to the settings of version 1\n  ~ secrets"),
        "{rollback:?}"
    );
    assert_eq!(shell.json("job history web")["current"], 4);
}

#[test]
fn directory_is_checked_whole_before_any_job_is_applied() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    std::fs::create_dir(shell.scratch.join("all")).unwrap();
    let file =
        |path: &str, name: &str, rest: &str| shell.scratch.file(path, &format!("name = '{name}'\n{rest}"));
    file("all/a.toml", "a", SERVICE);
    file("all/b.TOML", "b", "command = ['sleep', '9']");
    file("all/c.toml", "a", SERVICE);
    file("all/notes.txt", "", "");
    let errors = error_of(&shell, "job apply all");
    assert!(errors.contains("a list belongs in 'args'") && errors.contains("both define job a"), "{errors}");
    assert_eq!(shell.json("job list").as_array().unwrap().len(), 0);

    file("all/b.TOML", "b", "command = 'exit 1'\nupdate.max_failures = 1");
    file("all/c.toml", "c", SERVICE);
    assert_eq!(shell.output("job validate all --json").lines().count(), 3);
    assert_eq!(shell.output("job plan all").matches("create job").count(), 3);
    assert!(error_of(&shell, "job apply all").contains("not applied: c"));
    shell.output("job apply -f all/a.toml -f all/c.toml");
    assert_eq!(shell.json("job list").as_array().unwrap().len(), 3);

    shell.scratch.file("web.yaml", "name: web");
    for (words, hint) in [
        ("job validate web.yaml", "not YAML"),
        ("job run web.toml", "mesos job apply"),
        ("job delete a", "--purge"),
    ] {
        assert!(error_of(&shell, words).contains(hint), "{words}");
    }
    assert!(shell.output("job exec -it a -- echo inside").contains("inside"));
}
