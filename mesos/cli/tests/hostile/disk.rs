//! Tests with a full disk.

use std::fs;
use std::path::PathBuf;

use mesos_testing::SmallDisk;
use serde_json::json;

use crate::harness::{
    Cluster, Executor, Framework, Scratch, command_task, executor_task, finish, framework_info, get, mesos,
    set_weight, task_id, until, weighted_roles,
};

fn fill_files(directory: &std::path::Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
        let kind = entry.file_type();
        if kind.as_ref().is_ok_and(|kind| kind.is_dir()) {
            fill_files(&entry.path(), found);
        } else if kind.is_ok_and(|kind| kind.is_file()) && entry.file_name() == "fill" {
            found.push(entry.path());
        }
    }
}

/// One task fills the agent's disk while another finishes. The terminal update is delivered
/// at once, and earlier acknowledgements still hold.
#[test]
fn nothing_is_lost_while_the_disk_is_full_as_root() {
    let scratch = Scratch::new();
    let Some(_disk) = SmallDisk::mount(&scratch.path().join("disk"), 8) else { return };
    let mut cluster = Cluster::separate(0, &[], &[]);
    let work_dir = format!("--work_dir={}", scratch.join("disk/work"));
    cluster.add_agent(&[&work_dir, "--gc_disk_headroom=0"]);
    cluster.until_agents(1);
    let mut info = framework_info("full");
    info["checkpoint"] = true.into();
    let mut framework = Framework::subscribe(cluster.master(), info);
    let offer = framework.offer();
    framework.launch(&offer, &[executor_task("ending", &offer, "own", Executor::COMMAND)]);
    let mut executor = Executor::subscribe(cluster.agent(0), &framework.id, "own");
    executor.next_of("LAUNCH");
    let running = executor.update("ending", "TASK_RUNNING");
    assert_eq!(framework.update_of("ending")["uuid"], running);
    assert_eq!(executor.next_of("ACKNOWLEDGED")["uuid"], running);
    let full = cluster.scratch.join("full");
    let fill = cluster.scratch.join("fill");
    let filling =
        format!("while [ ! -e {fill} ]; do sleep 0.05; done; cat /dev/zero > fill; touch {full}; sleep 1000");
    framework.run(|offer| command_task("filling", offer, &filling));
    cluster.scratch.file("fill", "");
    until("the disk to be full", || fs::metadata(&full).ok());

    // Larger than the free space in the last page of the agent's checkpoint file.
    let finished = executor.update_with("ending", "TASK_FINISHED", &"x".repeat(16 << 10));
    let statuses = framework.updates_to_end("ending");
    assert!(statuses.iter().all(|status| status["uuid"] == finished), "{statuses:?}");
    let is_reported = || get(cluster.master(), "/master/agent-conditions").text().contains("DISK_FULL");
    until("the master to know that the disk is full", || is_reported().then_some(()));

    let mut files = Vec::new();
    fill_files(scratch.path(), &mut files);
    assert_eq!(files.len(), 1, "{files:?}");
    files.iter().for_each(|file| fs::File::create(file).map(drop).expect("a file that can be emptied"));
    until("the condition to end", || (!is_reported()).then_some(()));
    let tasks = json!([{ "task_id": task_id("filling") }]);
    framework.call(json!({ "type": "RECONCILE", "reconcile": { "tasks": tasks } }));
    assert_eq!(framework.update_of("filling")["state"], "TASK_RUNNING");
}

#[test]
fn master_on_a_full_disk_reports_it_and_keeps_acknowledged_writes_as_root() {
    let scratch = Scratch::new();
    let Some(disk) = SmallDisk::mount(&scratch.path().join("disk"), 4) else { return };
    let work_dir = format!("--work_dir={}", scratch.join("disk/work"));
    let mut cluster = Cluster::separate(0, &[&work_dir], &[]);
    let role = |number: usize| format!("{number:0200}");
    assert!(set_weight(cluster.master(), &role(0)));
    disk.fill();
    // The log preallocates some space. The master may also exit between two writes, during a truncation.
    let refused =
        (1..1000).find(|number| !set_weight(cluster.master(), &role(*number))).expect("a full disk");
    let assert_reported = |log: &str| {
        let reason = log
            .lines()
            .rfind(|line| line.contains("the master stopped with a fatal error"))
            .expect("a reason");
        assert!(reason.contains("registry") && reason.contains("No space left on device"), "{reason}");
    };
    assert_eq!(cluster.daemon().wait().code(), Some(1));
    assert_reported(&cluster.daemon().log());
    // Simulate a supervisor that keeps restarting it.
    for _ in 0..3 {
        let again = finish(mesos(&scratch).args(["master", "--ip=127.0.0.1", "--port=0", &work_dir]));
        assert_eq!(again.code, Some(1));
        assert_reported(&again.stderr);
    }

    disk.free();
    cluster.restart_master();
    // An unacknowledged write may or may not have been applied, so repeat it.
    assert!(set_weight(cluster.master(), &role(refused)));
    assert_eq!(weighted_roles(cluster.master()), (0..=refused).map(role).collect::<Vec<_>>());
}
