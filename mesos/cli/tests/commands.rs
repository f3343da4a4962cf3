//! Tests of the `mesos` subcommands.

mod administration;
mod aliases;
mod bad_servers;
mod execute;
mod flags;
mod help;
mod images;
mod inspection;
mod local;
mod log;
pub(crate) mod mock_agent;
mod operations;
mod output;
mod output_order;
mod quota;
mod release;
mod rescinded_offers;
mod run;
mod settings;
mod shutdown;
mod terminal;
mod volumes;
mod waits;

use std::path::Path;
use std::process::Command;

use crate::harness::{Finished, Scratch, descriptors, finish, get_json, interpreter, mesos, shared};

/// Runs `mesos` with `arguments` and waits for it to exit.
fn call(scratch: &Scratch, arguments: &[&str]) -> Finished {
    finish(mesos(scratch).args(arguments))
}

#[test]
fn version_reports_the_program_and_daemon_versions() {
    let cluster = shared();
    let own = call(&cluster.scratch, &["version"]);
    assert_eq!((own.code, own.stdout), (Some(0), format!("mesos {}\n", env!("CARGO_PKG_VERSION"))));
    let mesos = get_json(cluster.master(), "/version")["version"].as_str().expect("a version").to_owned();
    for (flag, address) in [("--master", cluster.master()), ("--agent", cluster.agent(0))] {
        let result = call(&cluster.scratch, &["version", flag, address]);
        assert_eq!((result.code, result.stdout), (Some(0), format!("mesos {mesos}\n")), "{}", result.stderr);
    }
    let json: serde_json::Value =
        serde_json::from_str(&call(&cluster.scratch, &["version", "--json"]).stdout).unwrap();
    assert_eq!(json["version"], env!("CARGO_PKG_VERSION"));
}

#[test]
fn descriptors_match_mesos() {
    let Some(interpreter) = interpreter() else { return };
    let scratch = Scratch::new();
    let api = Path::new(env!("CARGO_MANIFEST_DIR")).join("../api");
    // Fields newer than the reference tables: one list for Mesos and one for CSI.
    let read = |path: &str| std::fs::read_to_string(api.join(path)).expect("failed to read the table");
    let newer_csi = read("proto/csi/beyond-1.1.tsv");
    let rows = newer_csi.lines().skip_while(|line| line.starts_with('#')).skip(1);
    let newer = read("tests/wire/beyond-1.5.tsv") + &rows.map(|row| format!("{row}\n")).collect::<String>();
    let beyond = scratch.path().join("beyond.tsv");
    std::fs::write(&beyond, newer).expect("a file");
    let arguments = ["--strict", "--descriptor-set", &descriptors(&scratch), "--beyond"];
    let check = api.join("tests/wire/check.py");
    let checked = finish(Command::new(interpreter).arg("-B").arg(check).args(arguments).arg(&beyond));
    assert_eq!(checked.code, Some(0), "{}\n{}", checked.stdout, checked.stderr);
    assert!(
        checked.stdout.contains(" fields and enum values match, 0 missing, 0 differ"),
        "{}",
        checked.stdout
    );
}
