//! The commands of the manual, with a client that follows discovery.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;
use std::thread;
use std::time::Duration;

use mesos_testing::{free_port, skip};

use crate::harness::{Daemon, Scratch, finish, get, get_json, mesos};

const REQUEST_INTERVAL: Duration = Duration::from_millis(50);
const PAGE: &str = include_str!("../../../docs/getting-started.md");

#[test]
fn client_sees_no_failure_during_an_update_and_a_rollback() {
    if Command::new("python3").arg("--version").output().is_err() {
        return skip("the example service requires python3");
    }
    let section = PAGE.split_once("## Run a service").unwrap().1.split("```").nth(1).unwrap();
    let [_, "mesos local &", init, apply, edit, update] = section.lines().collect::<Vec<_>>()[..] else {
        panic!("{section}")
    };
    let (scratch, port) = (Scratch::new(), free_port().to_string());
    let ports = [(); 8].map(|()| free_port()).map(|port| format!("{port}-{port}")).join(",");
    let mut local = mesos(&scratch);
    local.arg("local").env("MESOS_PORT", &port).env("MESOS_RESOURCES", format!("ports:[{ports}]"));
    let mut local = Daemon::spawn(&scratch, "local", local);
    local.until_printed("the cluster", |output| output.find("ready"));

    let master = format!("127.0.0.1:{port}");
    let path =
        format!("{}:/usr/bin:/bin", Path::new(env!("CARGO_BIN_EXE_mesos")).parent().unwrap().display());
    let run = |line: &str, code| {
        let finished = finish(
            Command::new("sh")
                .args(["-c", line])
                .current_dir(scratch.path())
                .env_clear()
                .envs([("PATH", &path), ("MESOS_MASTER", &master)]),
        );
        assert_eq!(finished.code, Some(code), "{line}: {finished:?}");
        finished.stderr
    };
    let pages = || {
        let endpoints = get_json(&master, "/jobs/v1/endpoints?job=web&port=http&format=prometheus");
        let endpoints = endpoints.as_array().unwrap();
        assert!(endpoints.len() >= 3, "{endpoints:?}");
        BTreeSet::from_iter(endpoints.iter().map(|it| get(it["targets"][0].as_str().unwrap(), "/").text()))
    };
    run(&format!("{init} && {apply}"), 0);
    let mut seen = pages();
    thread::scope(|scope| {
        let operator = scope.spawn(|| {
            run(&format!("{edit} && {update}"), 0);
            let error = run(&format!("sed -i s/python3/missing/ web.toml && {update}"), 1);
            assert!(error.contains("rolled back to version 2") && error.contains("status 127"), "{error}");
        });
        while !operator.is_finished() {
            seen.extend(pages());
            thread::sleep(REQUEST_INTERVAL);
        }
    });
    assert_eq!(Vec::from_iter(seen), ["goodbye\n", "hello\n"]);
    assert_eq!(Vec::from_iter(pages()), ["goodbye\n"]);
}
