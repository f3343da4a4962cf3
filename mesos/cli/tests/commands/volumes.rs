//! Tests of `mesos volumes` and `mesos run --volume`.

mod simulated;

use mesos_testing::free_port;
use serde_json::json;

use crate::harness::{Cluster, Daemon, Scratch, Shell, get_json, until};

const MB: u64 = 1 << 20;

#[test]
fn volume_is_created_during_startup_then_grown_restored_and_destroyed() {
    let (scratch, port) = (Scratch::new(), free_port());
    let shell = Shell { scratch: &scratch, master: &format!("127.0.0.1:{port}") };
    let command = shell.command(&format!("local --local_volumes --port={port}"));
    let _local = Daemon::spawn(&scratch, "local", super::local::in_scratch(&scratch, command));
    let created = shell.json("volumes create data --size 32MB");
    assert_eq!((&created["name"], &created["bytes"]), (&json!("data"), &json!(32 * MB)));
    let (host, id) = (created["hostname"].as_str().expect("a host"), created["id"].as_str().expect("an ID"));
    shell.output("run --volume data:here 'echo first > here/file'");
    assert_eq!(shell.rows("volumes"), [format!("data {host} volumes local local 32.0 MB - -")]);
    assert_eq!(shell.json("volumes list --role other"), json!([]));
    assert!(shell.rows("volumes --pools")[0].starts_with(&format!("{host} local yes local ")));
    shell.fails("volumes create data --size 1MB --role other", "'data' already exists");

    assert_eq!(
        shell.output("volumes grow data --size 64MB"),
        "resized volume 'data' from 32.0 MB to 64.0 MB\n"
    );
    shell.fails("volumes grow data --size 64MB", "must exceed the current size of 64MB");
    shell.fails("volumes shrink data --size 8MB", "CSI volumes cannot shrink");
    let snapshot = shell.json("volumes snapshot data");
    let snapshot = snapshot["name"].as_str().expect("a name");
    assert!(snapshot.starts_with("data-"), "{snapshot}");
    assert!(
        shell.rows("volumes --snapshots")[0]
            .starts_with(&format!("{snapshot} data {host} volumes local 64.0 MB"))
    );
    let inspected = shell.json(&format!("volumes inspect {id}"));
    assert_eq!(
        (&inspected["bytes"], &inspected["snapshots"][0]["name"]),
        (&json!(64 * MB), &json!(snapshot))
    );
    assert!(shell.output("volumes inspect data").contains(&format!("CSI ID      {id}\n")));

    shell.output("run --volume data:data 'echo second >> data/file'");
    assert_eq!(shell.json(&format!("volumes create copy --from-snapshot {snapshot}"))["bytes"], 64 * MB);
    assert_eq!(
        shell.output("run --volume data:a --volume copy:b 'cat a/file b/file'"),
        "first\nsecond\nfirst\n"
    );
    shell.output("volumes destroy data");
    shell.fails("run --volume data:data true", "unknown volume 'data'");
    shell.output(&format!("volumes destroy --snapshot {snapshot}"));
    shell.output("volumes destroy copy");
    assert_eq!((shell.json("volumes"), shell.json("volumes --snapshots")), (json!([]), json!([])));
}

#[test]
fn volume_in_use_names_its_task_and_bad_requests_change_nothing() {
    let cluster = Cluster::separate(1, &[], &["--local_volumes", "--isolation=posix/cpu,posix/mem"]);
    let shell = Shell::of(&cluster);
    shell.output("volumes create data --size 32MB --role db");
    let release = cluster.scratch.join("release");
    let hold = format!(
        "run --name holder --volume data:data 'echo held; until [ -e {release} ]; do sleep 0.05; done'"
    );
    let mut holder = Daemon::spawn(&cluster.scratch, "holder", shell.command(&hold));
    holder.until_printed("the task to start", |output| output.contains("held").then_some(()));
    let mut waiter =
        Daemon::spawn(&cluster.scratch, "waiter", shell.command("run -q --volume data:data 'echo next'"));
    assert!(shell.rows("volumes")[0].contains(" task holder-"));
    for (line, part) in [
        ("volumes destroy data", "holder-"),
        ("volumes grow data --size 64MB", "holder-"),
        ("volumes create a/b --size 1MB", "name"),
        ("volumes create new --size 1MB --role *", "role"),
        ("volumes create new --size 900000TB", "409"),
        ("volumes create new --size 1MB --profile fast", "the available profiles are: local"),
        ("volumes create new --size 1MB --provider other", "unknown storage provider 'other'"),
        ("volumes create new --size 1MB --agent nowhere", "unknown agent 'nowhere'"),
        ("volumes create new --from-snapshot none", "unknown snapshot 'none'"),
        ("volumes snapshot data a/b", "name"),
        ("volumes inspect data --role web", "unknown volume 'data'"),
        ("volumes destroy --snapshot none", "unknown snapshot 'none'"),
        ("volumes release nobody", "unknown volume owner 'nobody'"),
        ("run --volume data:data:ro true", "--isolation=filesystem/linux"),
        ("run --volume data:data --role web true", "reserved for role 'db'"),
    ] {
        shell.fails(line, part);
    }
    let message = "waiting for volume 'data', which is in use by task holder-";
    until("the second task to wait", || waiter.log().contains(message).then_some(()));
    cluster.scratch.file("release", "");
    assert!(holder.wait().success() && waiter.wait().success(), "{}", waiter.log());
    assert_eq!(waiter.output(), "next\n");
    assert_eq!(shell.rows("volumes").len(), 1);
    assert_eq!(shell.json("volumes inspect data")["bytes"], 32 * MB);
}

#[test]
fn persistent_volumes_on_agent_disks_are_resized_and_destroyed() {
    let cluster = Cluster::local(2);
    let shell = Shell::of(&cluster);
    let agents = get_json(cluster.master(), "/slaves");
    let [first, second] = [0, 1].map(|number| agents["slaves"][number]["id"].as_str().expect("an agent"));
    for agent in [first, second] {
        shell.output(&format!("operations reserve {agent} db disk:64"));
        shell.output(&format!("operations create-volume {agent} db data --size 32"));
    }
    until("the agents to create the volumes", || (shell.rows("volumes").len() == 2).then_some(()));
    shell.fails("volumes create new --size 1MB", "--local_volumes");
    let ambiguous = shell.exits("volumes destroy data", 1).stderr;
    assert!([first, second, "--agent"].iter().all(|part| ambiguous.contains(part)), "{ambiguous}");
    assert_eq!(shell.json(&format!("volumes destroy data --agent {second}"))["agent_id"], second);

    shell.output("run --volume data:data 'echo kept > data/file'");
    shell.fails("volumes grow data --size 128MB", "less than 96MB free");
    shell.fails("volumes snapshot data", "not a CSI volume");
    assert_eq!(shell.json("volumes grow data --size 64MB")["bytes"], 64 * MB);
    shell.fails("volumes shrink data --size 64MB", "less than the current size");
    assert_eq!(shell.json("volumes shrink data --size 16MB")["bytes"], 16 * MB);
    assert_eq!(shell.output("run --volume data:other 'cat other/file'"), "kept\n");
    shell.output("volumes destroy data");
    assert_eq!(shell.json("volumes"), json!([]));
}

#[test]
fn invalid_arguments_are_usage_errors() {
    let scratch = Scratch::new();
    let shell = Shell { scratch: &scratch, master: "not-an-address" };
    assert!(shell.exits("run --volume data:data true", 2).stderr.contains("MESOS_MASTER"));
    let shell = Shell { master: &format!("127.0.0.1:{}", free_port()), ..shell };
    for (line, part) in [
        ("volumes create data", "--size"),
        ("volumes create data --size 10", "the unit is missing"),
        ("volumes create data --size 0GB", "at least 1MB"),
        ("volumes grow data --size 1500KB", "whole number of megabytes"),
        ("volumes --pools --snapshots", "cannot be used with"),
        ("volumes --owners --role db", "cannot be used with"),
        ("volumes destroy", "VOLUME"),
        ("volumes destroy data --snapshot monday", "cannot be used with"),
        ("run --volume data:/data true", "relative path"),
        ("run --volume data:data --local true", "'--local'"),
        ("run --master m:1 --local true", "'--local'"),
    ] {
        let problem = shell.exits(line, 2).stderr;
        assert!(problem.contains(part), "{line}: {problem}");
    }
}
