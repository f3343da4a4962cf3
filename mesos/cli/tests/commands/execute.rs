//! Tests of `mesos execute`.

use std::process::Command;

use serde_json::json;

use super::call;
use crate::harness::{Cluster, Scratch, finish, mesos, resources, task_id};

#[test]
fn execute_prints_each_update() {
    let cluster = Cluster::local(1);
    let master = format!("--master={}", cluster.master());
    for content_type in ["--content_type=json", "--content_type=protobuf"] {
        let arguments = ["execute", &master, content_type, "--name=short", "--command=true"];
        let done = call(&cluster.scratch, &[&arguments[..], &["--resources=cpus:0.1;mem:32"]].concat());
        assert_eq!(done.code, Some(0), "{}\n{}", done.stdout, done.stderr);
        for state in ["TASK_STARTING", "TASK_RUNNING", "TASK_FINISHED"] {
            assert_eq!(done.stdout.matches(state).count(), 1, "{}", done.stdout);
        }
    }
    let failed = call(&cluster.scratch, &["execute", &master, "--name=failing", "--command=exit 3"]);
    assert!(failed.code.is_some_and(|code| code != 0), "{failed:?}");
    assert!(failed.stdout.contains("TASK_FAILED: Command exited with status 3"), "{}", failed.stdout);
}

#[test]
fn execute_distinguishes_a_usage_error_from_a_failed_task() {
    let cluster = Cluster::local(1);
    let master = format!("--master={}", cluster.master());
    for (wrong, reason) in [("--name=x", "--command is required"), ("--task={\"x", "--task")] {
        let done = call(&cluster.scratch, &["execute", &master, wrong]);
        assert_eq!(done.code, Some(2), "{}\n{}", done.stdout, done.stderr);
        assert!(done.stderr.contains(reason), "{}", done.stderr);
    }
}

#[test]
fn execute_accepts_a_task_as_json() {
    let cluster = Cluster::local(1);
    let task = json!({
        "name": "json",
        "task_id": task_id("json"),
        "resources": resources(0.1, 32.0),
        "command": { "value": "exit 0" },
    });
    let path = cluster.scratch.file("task.json", &task.to_string());
    let master = format!("--master={}", cluster.master());
    for given in [task.to_string(), format!("file://{path}")] {
        let done = call(&cluster.scratch, &["execute", &master, &format!("--task={given}")]);
        assert_eq!(done.code, Some(0), "{}\n{}", done.stdout, done.stderr);
    }
}

#[test]
fn task_group_completes_when_all_its_tasks_finish() {
    let cluster = Cluster::local(1);
    let group = |commands: [&str; 2]| {
        let task = |(number, command): (usize, &&str)| {
            json!({
                "name": format!("member-{number}"),
                "task_id": task_id(&format!("member-{number}")),
                "resources": resources(0.1, 32.0),
                "command": { "value": command },
            })
        };
        json!({ "tasks": commands.iter().enumerate().map(task).collect::<Vec<_>>() }).to_string()
    };
    let master = format!("--master={}", cluster.master());
    let both = format!("--task_group={}", group(["true", "echo mine"]));
    let done = call(&cluster.scratch, &["execute", &master, &both]);
    assert_eq!(done.code, Some(0), "{}\n{}", done.stdout, done.stderr);
    assert_eq!(done.stdout.matches("TASK_FINISHED").count(), 2, "{}", done.stdout);
    // Each task has its own sandbox.
    assert_eq!(call(&cluster.scratch, &["cat", &master, "member-1", "stdout"]).stdout, "mine\n");
    let failed = call(
        &cluster.scratch,
        &["execute", &master, &format!("--task_group={}", group(["exit 1", "sleep 1000"]))],
    );
    assert!(failed.code.is_some_and(|code| code != 0), "{failed:?}");
    assert!(failed.stdout.contains("TASK_FAILED"), "{}", failed.stdout);
    assert!(failed.stdout.contains("TASK_KILLED"), "{}", failed.stdout);
}

#[test]
fn task_is_killed_after_the_kill_after_timeout() {
    let cluster = Cluster::local(1);
    let master = format!("--master={}", cluster.master());
    let arguments = ["execute", &master, "--name=long", "--command=sleep 1000", "--kill_after=100ms"];
    let killed = call(&cluster.scratch, &arguments);
    assert!(killed.code.is_some_and(|code| code != 0), "{killed:?}");
    assert!(killed.stdout.contains("TASK_KILLED"), "{}", killed.stdout);
}

#[test]
fn execute_applies_rlimits_and_uploads_the_package() {
    let hdfs = Scratch::new();
    std::fs::create_dir(hdfs.path().join("bin")).expect("a directory");
    // The fake HDFS stores a single file.
    let script = format!(
        "#!/bin/sh\nf={}\ncase $2 in -test) test -e $f;; -rm) rm $f;; -copyFromLocal) cp -n $3 $f;; *) cp $f $4;; esac\n",
        hdfs.join("stored")
    );
    // Write the executable from another process. A concurrent fork of this one would inherit the open file,
    // and executing it would then fail.
    let (source, hadoop) = (hdfs.file("script", &script), hdfs.join("bin/hadoop"));
    assert_eq!(finish(Command::new("install").args([&source, &hadoop])).code, Some(0));
    let home = format!("--hadoop_home={}", hdfs.path().display());
    let cluster = Cluster::separate(1, &[], &[&home, "--isolation=posix/rlimits"]);
    let execute = |content: &str, more: &[&str]| {
        let flags = [
            format!("--master={}", cluster.master()),
            format!("--hadoop={hadoop}"),
            format!("--package={}", hdfs.file("package", content)),
            format!("--command=test $(cat package) = {content} && test $(ulimit -n) = 321"),
            r#"--rlimits={"rlimits": [{"type": "RLMT_NOFILE", "soft": 321, "hard": 321}]}"#.to_owned(),
        ];
        finish(
            mesos(&cluster.scratch).args(["execute", "--name=n", "--partition_aware"]).args(flags).args(more),
        )
    };
    let first = execute("first", &[]);
    assert_eq!(first.code, Some(0), "{first:?}");
    assert!(execute("second", &[]).stderr.contains("use --overwrite to replace it"));
    let second = execute("second", &["--overwrite"]);
    assert_eq!(second.code, Some(0), "{second:?}");
}
