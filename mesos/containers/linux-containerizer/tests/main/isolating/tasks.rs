//! Tests for nested containers with their own limits, such as the tasks of a task group. They work with
//! cgroups v1 and v2.

use std::time::Duration;

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{ContainerId, ResourceStatistics};
use mesos_linux_containerizer::{ContainerConfig, IsolationOptions};

use super::{isolated, isolated_with, resource};
use crate::fixture::{self, Fixture, nested, shell, signalled};

fixture::tests![
    task_exceeding_its_memory_limit_terminates_alone,
    task_memory_counts_against_the_roots_limit,
    task_is_throttled_to_its_own_cpus,
];

/// A command that allocates 200 MB.
pub(super) const MEMORY_HOG: &str = "dd if=/dev/zero of=/dev/null bs=200M count=1";

pub(super) async fn launch(f: &Fixture, id: &ContainerId, (name, amount): (&str, f64), script: &str) {
    let (resources, standalone) = (vec![resource(name, amount)], id.parent.is_none());
    let config = ContainerConfig { resources, standalone, ..f.config(id, shell(script)) };
    f.containerizer.launch(id, config).await.unwrap();
}

pub(super) async fn usage_when(
    f: &Fixture,
    id: &ContainerId,
    condition: impl Fn(&ResourceStatistics) -> bool,
) -> ResourceStatistics {
    loop {
        let usage = f.containerizer.usage(id).await.unwrap();
        if condition(&usage) {
            return usage;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

pub(super) async fn assert_memory_limited(f: &Fixture, id: &ContainerId, limit: &str) {
    let end = f.wait(id).await;
    assert_eq!(end.reason, Some(Reason::ContainerLimitationMemory), "{end:?}");
    assert!(end.message.as_ref().unwrap().contains(&format!("Requested: {limit} ")), "{end:?}");
}

fn task_exceeding_its_memory_limit_terminates_alone() {
    isolated("cgroups/mem,cgroups/pids", |f| async {
        let root = ContainerId::from("root");
        launch(&f, &root, ("mem", 512.0), "exec sleep 600").await;
        let [greedy, entered, other] = ["greedy", "entered", "other"].map(|name| nested(&root, name));
        launch(&f, &other, ("mem", 32.0), "exec sleep 600").await;
        launch(&f, &entered, ("mem", 48.0), "exec sleep 600").await;
        launch(&f, &greedy, ("mem", 32.0), MEMORY_HOG).await;
        assert_memory_limited(&f, &greedy, "32MB").await;

        // Containers nested in a task count against its limit, even after an agent restart.
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        let check = nested(&entered, "check");
        drop(f.containerizer.launch(&check, f.config(&check, shell(MEMORY_HOG))).await);
        assert_memory_limited(&f, &entered, "48MB").await;
        for id in [&other, &root] {
            assert_eq!(f.containerizer.destroy(id).await, Ok(Some(signalled(9))));
        }
        f
    });
}

fn task_memory_counts_against_the_roots_limit() {
    isolated("cgroups/mem", |f| async {
        let root = ContainerId::from("root");
        launch(&f, &root, ("mem", 40.0), "exec sleep 600").await;
        launch(&f, &nested(&root, "task"), ("mem", 512.0), &format!("{MEMORY_HOG}; exec sleep 600")).await;
        assert_memory_limited(&f, &root, "40MB").await;
        f
    });
}

fn task_is_throttled_to_its_own_cpus() {
    let options = IsolationOptions {
        isolation: "cgroups/cpu".into(),
        cgroups_enable_cfs: true,
        cgroups_cpu_enable_pids_and_tids_count: true,
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let root = ContainerId::from("root");
        launch(&f, &root, ("cpus", 4.0), "exec sleep 600").await;
        let task = nested(&root, "task");
        launch(&f, &task, ("cpus", 0.05), "while :; do :; done").await;
        usage_when(&f, &task, |usage| usage.cpus_nr_throttled >= Some(3)).await;
        let all = f.containerizer.usage(&root).await.unwrap();
        assert_eq!((all.cpus_nr_throttled, all.processes), (Some(0), Some(2)));
        // The root's quota can be lowered below the task's as soon as the task has terminated.
        f.containerizer.destroy(&task).await.unwrap();
        f.containerizer
            .update(&root, vec![resource("cpus", 0.04)], Default::default(), Default::default())
            .await
            .unwrap();
        f
    });
}
