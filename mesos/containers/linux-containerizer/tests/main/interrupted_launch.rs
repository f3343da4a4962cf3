//! Tests for agents that are killed during a container launch.

use std::time::Duration;

use mesos_api::v1::ContainerId;
use mesos_linux_containerizer::{Helper, Recovered};
use mesos_testing::{HeldLaunch, SmallDisk};

use crate::fixture::{self, Fixture, exited, processes_with, run, shell};

fixture::tests![
    command_never_runs_if_the_agent_dies_before_releasing_it,
    released_command_runs_without_the_agent,
    status_is_kept_on_a_full_disk_as_root,
];

/// The files that a launch writes, in order, before it releases the helper.
const WRITTEN: [&str; 4] = ["config", "launch_info", "start_time", "pid"];

/// Simulates an agent that is killed just after releasing the helper, or just before if `release` is false.
/// Also returns the state that the agent would have checkpointed.
async fn interrupted(f: Fixture, release: bool, script: &str) -> (Fixture, Recovered, HeldLaunch) {
    let (id, runtime_dir) = (ContainerId::from("c"), f.directory.path().join("run"));
    let helper = Helper { program: "/bin/sh".into(), arguments: HeldLaunch::helper_arguments(&runtime_dir) };
    let f = f.restarted_with(helper).await;
    f.containerizer.recover(Vec::new()).await.unwrap();
    let mut config = f.config(&id, shell(script));
    let forked = f.directory.path().join("forked.pid");
    config.pid_checkpoint = Some(forked.clone());
    let launch = f.containerizer.launch(&id, config);
    let held = HeldLaunch::wait(&runtime_dir, release);
    let pid = std::fs::read_to_string(forked).unwrap().parse().unwrap();
    let was = Recovered { directory: f.sandbox(&id), container_id: id, pid, resources: Vec::new() };
    let f = f.restarted().await;
    drop(launch);
    (f, was, held)
}

fn command_never_runs_if_the_agent_dies_before_releasing_it() {
    // Each step is the number of files written, and whether the pid reached the agent's checkpoint.
    let steps = (0..=WRITTEN.len()).map(|written| (written, false)).chain([(WRITTEN.len(), true)]);
    for (written, forked) in steps {
        run(|f| async move {
            let (f, was, held) = interrupted(f, false, "touch ran").await;
            let id = was.container_id.clone();
            for name in &WRITTEN[written..] {
                std::fs::remove_file(f.runtime(&id).join(name)).unwrap();
            }
            held.release();
            f.containerizer.recover(if forked { vec![was] } else { Vec::new() }).await.unwrap();
            let termination = f.containerizer.wait(&id).await.unwrap();
            assert!(termination.is_some() || !forked, "{written}");
            assert!(termination.is_none_or(|end| end.never_ran && end.status.is_none()), "{written}");
            while f.runtime(&id).exists()
                || !processes_with(&f.directory.path().display().to_string()).is_empty()
            {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            assert!(!f.sandbox(&id).join("ran").exists(), "{written}");
            f
        });
    }
}

fn released_command_runs_without_the_agent() {
    for before_recovery in [true, false] {
        run(|f| async move {
            let (f, was, held) = interrupted(f, true, "echo out; exit 7").await;
            let id = was.container_id.clone();
            if before_recovery {
                held.release();
                while !processes_with(&f.directory.path().display().to_string()).is_empty() {
                    tokio::time::sleep(Duration::from_millis(5)).await;
                }
                f.containerizer.recover(vec![was]).await.unwrap();
            } else {
                f.containerizer.recover(vec![was]).await.unwrap();
                held.release();
            }
            assert_eq!(f.wait(&id).await, exited(7));
            assert_eq!(f.read(&id, "stdout"), "out\n");
            f
        });
    }
}

fn status_is_kept_on_a_full_disk_as_root() {
    run(|f| async {
        let Some(disk) = SmallDisk::mount(&f.directory.path().join("run"), 1) else { return f };
        let id = ContainerId::from("c");
        f.launch(&id, "while ! [ -e go ]; do sleep 0.01; done; exit 5").await;
        while !f.runtime(&id).join("command_pid").exists() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        disk.fill();
        std::fs::write(f.sandbox(&id).join("go"), "").unwrap();
        assert_eq!(f.wait(&id).await, exited(5));
        f
    });
}
