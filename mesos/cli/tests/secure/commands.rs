//! `mesos security`, and the errors and warnings of the profile.

use std::process::Command;

use serde_json::Value;

use super::fixture::{ADMIN, Secure};
use crate::harness::{Cluster, Scratch, finish, mesos, until};

#[test]
fn init_creates_private_files_and_overwrites_nothing() {
    let Some(secure) = Secure::init("") else { return };
    assert_eq!(
        finish(Command::new("find").args([&secure.scratch.join("security"), "-perm", "/077"])).stdout,
        ""
    );
    let secret = secure.read("security/operators/admin/secret");
    assert!(!secure.read("security/agents/localhost/credentials.json").contains(&secret));
    for (command, error) in [
        ("security init", "is not empty"),
        ("security init --dir other --master ../x", "invalid host"),
        ("security init --dir other --agent 127.0.0.2 --agent 127.0.0.2", "listed twice"),
        ("security add-principal framework ADMIN", "already exists"),
        ("security add-principal operator a/b", "invalid principal"),
        ("security add-principal framework f --role a//b", "invalid value"),
        ("security add-node agent 0.0.0.0", "invalid host"),
        ("security rotate --dir other", "mesos security init"),
        ("security remove localhost", "ambiguous"),
        ("security can admin run_tasks root --acls security/acls.json", "denied"),
        ("security can admin run_tsks root", "did you mean 'run_tasks'"),
        ("master --work_dir=m", "--security_dir requires --profile=secure"),
        (
            "master --work_dir=m --profile=secure --security_dir=security/agents/localhost",
            "the role 'master'",
        ),
        ("master --work_dir=m --profile=secure --ip=127.0.0.77 --port=0", "its certificate is for"),
    ] {
        secure.fail(command, &[], error);
    }
    let decision = secure.succeed("security can admin RUN_TASK nobody --acls security/acls.json", &[]);
    assert_eq!(decision, "allowed: run_tasks[0] is the first match\n");
    finish(Command::new("chmod").args(["-R", "o+rX", &secure.scratch.join("security")]));
    secure.fail("master --work_dir=m --profile=secure", &[], "every user can read");
}

#[test]
fn explicit_flag_overrides_the_profile_with_a_warning_and_a_finding() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.add_master("127.0.0.1", &["--allow_jsonp"]);
    until("an open endpoint", || {
        (secure.client(Some(ADMIN)).get(&secure.masters[0], "/state?jsonp=f").0 == 200).then_some(())
    });
    assert!(secure.masters[0].daemon.log().contains("flag '--allow_jsonp' overrides the value 'false'"));
    secure.fail("security check", &[], "jsonp:");
    secure.scratch.file("security/masters/localhost/acls.json", "{");
    secure.fail("security check", &[], "acls-file:");
}

#[test]
fn check_lists_what_is_open_without_the_profile_and_isolation() {
    let mut cluster = Cluster::separate(1, &["--profile=open"], &["--profile=open", "--launcher=posix"]);
    let checked =
        finish(mesos(&cluster.scratch).args(["security", "check", "--json", "--master", cluster.master()]));
    let report: Value = serde_json::from_str(&checked.stdout).unwrap();
    let ids: Vec<_> =
        report["findings"].as_array().unwrap().iter().filter_map(|it| it["id"].as_str()).collect();
    let expected = "acls agents executors frameworks host-paths hosts http-read http-write jsonp limits peers \
                    privileges processes root sandboxes seccomp tls";
    assert_eq!((checked.code, &*ids.join(" ")), (Some(1), expected));
    assert!(!cluster.daemon().log().contains("security:"), "a daemon on loopback logs no findings");
}

#[test]
fn init_creates_the_configuration_that_the_environment_names() {
    let scratch = Scratch::new();
    let run = |words: &[&str]| {
        let mut command = mesos(&scratch);
        command.env("MESOS_CONFIG", scratch.join(&format!("{ADMIN}/config.toml")));
        finish(command.arg("security").args(words).args(["--dir", &scratch.join("security")]))
    };
    assert_eq!(run(&["init"]).code, Some(0));
    assert!(run(&["rotate", "admin"]).stderr.contains("rotated operator/admin\n"));
    for expected in ["certificates revoked: 1", "nothing to revoke"] {
        assert!(run(&["revoke", "admin"]).stderr.contains(expected), "{expected}");
    }
}
