//! Tests that require a machine with all controllers in cgroups v2 and its temporary directory on XFS with
//! project quotas. `.ci/guest` boots one.

use std::fs;
use std::time::Duration;

use mesos_api::v1::{ContainerId, Resource};
use mesos_linux_containerizer::{ContainerConfig, IsolationOptions, Volume};
use serde_json::json;

use super::tasks::{MEMORY_HOG, assert_memory_limited, launch, usage_when};
use super::{isolated, isolated_with, resource};
use crate::fixture::{self, Fixture, exited, nested, shell};

fixture::tests![
    memory_limit_is_enforced_in_v2,
    cpu_quota_is_enforced_in_v2,
    own_cgroup_shows_the_current_limit_in_v2,
    perf_events_are_counted_in_v2,
    other_v2_controllers_are_enabled_and_block_io_is_measured,
    xfs_limits_sandbox_and_volume_separately,
    xfs_kills_a_container_over_its_quota_on_request,
    xfs_only_measures_without_enforcement_and_reuses_project_ids,
];

pub(super) fn tests_if_in_guest() -> Vec<mesos_testing::Test> {
    if std::env::var_os("MESOS_TEST_GUEST").is_some() { tests() } else { Vec::new() }
}

/// A shell expression for the path of the container's cgroup.
const CGROUP: &str = "/sys/fs/cgroup/unified$(sed -n 's/^0:://p' /proc/self/cgroup)/..";

fn memory_limit_is_enforced_in_v2() {
    isolated("cgroups/mem", |f| async {
        let [greedy, other] = ["greedy", "other"].map(ContainerId::from);
        launch(&f, &other, ("mem", 64.0), &format!("cat {CGROUP}/memory.max; exec sleep 600")).await;
        launch(&f, &greedy, ("mem", 32.0), &format!("{MEMORY_HOG}; exec sleep 600")).await;
        assert_memory_limited(&f, &greedy, "32MB").await;
        assert_eq!(f.wait_for_file(&other, "stdout").await, "67108864\n");
        usage_when(&f, &other, |usage| usage.mem_total_bytes > Some(0) && usage.mem_rss_bytes > Some(0))
            .await;
        f
    });
}

fn own_cgroup_shows_the_current_limit_in_v2() {
    isolated("cgroups/mem", |f| async {
        let id = ContainerId::from("c");
        let file = format!("{}/memory.max", CGROUP.trim_end_matches("/.."));
        let script =
            format!("cat {file}; until grep 134217728 {file} >raised; do sleep 0.1; done; exec sleep 600");
        launch(&f, &id, ("mem", 64.0), &script).await;
        assert_eq!(f.wait_for_file(&id, "stdout").await, "67108864\n");
        let raised =
            f.containerizer.update(&id, vec![resource("mem", 128.0)], Default::default(), Default::default());
        raised.await.unwrap();
        assert_eq!(f.wait_for_file(&id, "raised").await, "134217728\n");
        f
    });
}

fn cpu_quota_is_enforced_in_v2() {
    let options = IsolationOptions {
        isolation: "cgroups/cpu".into(),
        cgroups_enable_cfs: true,
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("c");
        launch(&f, &id, ("cpus", 0.2), &format!("cat {CGROUP}/cpu.max; while :; do :; done")).await;
        assert_eq!(f.wait_for_file(&id, "stdout").await, "20000 100000\n");
        let usage = usage_when(&f, &id, |usage| usage.cpus_nr_throttled >= Some(3)).await;
        assert!(usage.cpus_throttled_time_secs > Some(0.0), "{usage:?}");
        f
    });
}

fn perf_events_are_counted_in_v2() {
    let options = IsolationOptions {
        isolation: "cgroups/all".into(),
        perf_events: Some("task-clock".into()),
        perf_interval: Duration::from_millis(200),
        perf_duration: Duration::from_millis(200),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("c");
        f.launch(&id, "wc -l </proc/self/cgroup; while :; do :; done").await;
        assert_eq!(f.wait_for_file(&id, "stdout").await, "1\n", "a cgroups v1 hierarchy was mounted");
        usage_when(&f, &id, |usage| usage.perf.as_ref().is_some_and(|perf| perf.task_clock > Some(0.0)))
            .await;
        f
    });
}

fn other_v2_controllers_are_enabled_and_block_io_is_measured() {
    isolated("cgroups/all", |f| async {
        let id = ContainerId::from("c");
        let write = "dd if=/dev/zero of=file bs=1M count=2 conv=fsync";
        f.launch(&id, &format!("{write}; cat {CGROUP}/cgroup.controllers; exec sleep 600")).await;
        assert_eq!(f.wait_for_file(&id, "stdout").await, "cpuset cpu io memory hugetlb pids\n");
        let disks = f.containerizer.usage(&id).await.unwrap().blkio_statistics.unwrap().throttling;
        let mut bytes = disks.iter().flat_map(|disk| &disk.io_service_bytes);
        assert!(bytes.any(|bytes| bytes.value >= Some(2 << 20)), "{disks:?}");
        f
    });
}

fn xfs(range: &str, enforce: bool) -> IsolationOptions {
    IsolationOptions {
        isolation: "disk/xfs".into(),
        work_dir: std::env::temp_dir(),
        xfs_project_range: range.into(),
        enforce_container_disk_quota: enforce,
        ..IsolationOptions::default()
    }
}

/// Returns whether the container can write a file of the given size, and then removes the file.
async fn fits(f: &Fixture, id: &ContainerId, path: &str, megabytes: u32) -> bool {
    let (writer, path) = (nested(id, "writer"), f.sandbox(id).join(path));
    let script = format!("dd if=/dev/zero of={} bs=1M count={megabytes}", path.display());
    let end = f.run(&writer, &script).await;
    // Truncate first, because XFS frees unlinked files lazily.
    fs::write(&path, "").unwrap();
    fs::remove_file(path).unwrap();
    f.containerizer.remove(&writer).await.unwrap();
    end == exited(0)
}

fn xfs_limits_sandbox_and_volume_separately() {
    isolated_with(xfs("[100-199]", true), |f| async {
        let directory = f.directory.path().join("volume");
        fs::create_dir_all(directory.join("old")).unwrap();
        fs::write(directory.join("old/file"), vec![1; 3 << 20]).unwrap();
        let disk =
            json!({ "persistence": { "id": "v" }, "volume": { "container_path": "data", "mode": "RW" } });
        let disk =
            Resource { disk: Some(mesos_api::json::from_value(&disk).unwrap()), ..resource("disk", 8.0) };
        let id = ContainerId::from("c");
        let config = ContainerConfig {
            resources: vec![resource("disk", 2.0), disk.clone()],
            volumes: [Volume { path: "data".into(), directory }].into(),
            standalone: true,
            ..f.config(&id, shell("exec sleep 600"))
        };
        f.containerizer.launch(&id, config.clone()).await.unwrap();
        for (path, megabytes, expected) in
            [("a", 1, true), ("a", 3, false), ("data/a", 4, true), ("data/a", 6, false)]
        {
            assert_eq!(fits(&f, &id, path, megabytes).await, expected, "{megabytes} MB in {path}");
        }

        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        f.containerizer
            .update(&id, vec![resource("disk", 4.0), disk], Default::default(), config.volumes)
            .await
            .unwrap();
        assert!(fits(&f, &id, "a", 3).await && !fits(&f, &id, "a", 5).await);
        let usage = f.containerizer.usage(&id).await.unwrap();
        assert_eq!(usage.disk_limit_bytes, Some(4 << 20));
        assert!(usage.disk_statistics[1].used_bytes >= Some(3 << 20), "{usage:?}");
        f
    });
}

fn xfs_kills_a_container_over_its_quota_on_request() {
    let container_disk_watch_interval = std::time::Duration::from_millis(50);
    let options = IsolationOptions {
        xfs_kill_containers: true,
        container_disk_watch_interval,
        ..xfs("[300-399]", true)
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("c");
        launch(&f, &id, ("disk", 1.0), "dd if=/dev/zero of=a bs=1M count=3; exec sleep 600").await;
        let end = f.containerizer.wait(&id).await.unwrap().unwrap();
        assert!(end.message.unwrap().contains("exceeds quota"));
        f
    });
}

fn xfs_only_measures_without_enforcement_and_reuses_project_ids() {
    isolated_with(xfs("[200-200]", false), |f| async {
        let [first, second] = ["first", "second"].map(ContainerId::from);
        launch(&f, &first, ("disk", 1.0), "dd if=/dev/zero of=a bs=1M count=3; exec sleep 600").await;
        usage_when(&f, &first, |usage| usage.disk_used_bytes >= Some(3 << 20)).await;
        f.containerizer.destroy(&first).await.unwrap();

        let config =
            ContainerConfig { resources: vec![resource("disk", 1.0)], ..f.config(&second, shell("true")) };
        let error = f.containerizer.launch(&second, config.clone()).await.unwrap_err().to_string();
        assert!(error.contains("no free project ID in --xfs_project_range"), "{error}");
        f.containerizer.remove(&first).await.unwrap();
        // XFS frees files in the background.
        while f.containerizer.launch(&second, config.clone()).await.is_err() {}
        f
    });
}
