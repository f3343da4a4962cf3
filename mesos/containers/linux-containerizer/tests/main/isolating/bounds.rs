//! Tests for resource limits and for the termination of containers that exceed them.

use std::time::Duration;

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{ContainerId, TaskState};
use mesos_linux_containerizer::IsolationOptions;

use super::{isolated, isolated_with, resource};
use crate::fixture::{self, exited, nested, shell, signalled};

fixture::tests![
    cpus_set_shares_and_an_enforced_quota,
    exceeding_the_memory_limit_terminates_only_that_container,
    memory_is_measured_and_its_hard_limit_is_never_lowered,
    fork_bomb_is_limited_and_its_container_can_be_destroyed,
    cpuset_is_populated_and_block_io_is_reported,
    measured_disk_usage_appears_in_the_statistics,
    unmounted_controllers_are_mounted_on_demand,
];

/// Returns a script that prints files of the container's cgroup.
fn cat_cgroup_files(controller: &str, files: &[&str]) -> String {
    let find =
        format!("c=/sys/fs/cgroup/{controller}$(sed -n 's/^[0-9]*:{controller}://p' /proc/self/cgroup)");
    files.iter().fold(find, |script, file| format!("{script}; cat $c/{file}"))
}

fn cpus_set_shares_and_an_enforced_quota() {
    let isolation = "cgroups/cpu".into();
    let options = IsolationOptions {
        isolation,
        cgroups_enable_cfs: true,
        cgroups_cpu_enable_pids_and_tids_count: true,
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("c");
        let script = cat_cgroup_files("cpu", &["cpu.shares", "cpu.cfs_quota_us", "cpu.cfs_period_us"]);
        let mut config = f.config(&id, shell(&format!("echo $({script}); while :; do :; done")));
        config.resources = vec![resource("cpus", 0.1)];
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!(f.wait_for_file(&id, "stdout").await, "102 10000 100000\n");
        // The container is throttled repeatedly, which limits it to a tenth of a CPU.
        let usage = loop {
            let usage = f.containerizer.usage(&id).await.unwrap();
            if usage.cpus_nr_throttled.is_some_and(|count| count >= 3) {
                break usage;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        };
        assert!(usage.cpus_throttled_time_secs.unwrap() > 0.0 && usage.cpus_user_time_secs.is_some());
        assert_eq!((usage.processes, usage.threads, usage.cpus_limit), (Some(1), Some(1), Some(0.1)));

        f.containerizer
            .update(&id, vec![resource("cpus", 2.0)], Default::default(), Default::default())
            .await
            .unwrap();
        let child = nested(&id, "child");
        assert_eq!(f.run(&child, &cat_cgroup_files("cpu", &["cpu.shares"])).await, exited(0));
        assert_eq!(f.read(&child, "stdout"), "2048\n");
        f
    });
}

fn exceeding_the_memory_limit_terminates_only_that_container() {
    isolated("cgroups/mem", |f| async {
        let (greedy, other) = (ContainerId::from("greedy"), ContainerId::from("other"));
        f.launch(&other, "exec sleep 600").await;
        // The shell survives its child's OOM kill, but the container is still destroyed.
        let mut config = f.config(&greedy, shell("tail /dev/zero; exec sleep 600"));
        config.resources = vec![resource("mem", 32.0)];
        f.containerizer.launch(&greedy, config).await.unwrap();
        let end = f.wait(&greedy).await;
        let expected = (Some(TaskState::TaskFailed), Some(Reason::ContainerLimitationMemory));
        assert_eq!((end.state, end.reason), expected, "{end:?}");
        let message = end.message.unwrap();
        assert!(message.starts_with("Memory limit exceeded: Requested: 32MB Maximum Used: 3"), "{message}");
        assert!(message.contains("MEMORY STATISTICS: \n") && message.contains("total_rss "), "{message}");
        assert_eq!(end.limited_resources[0].name, "mem");
        // The agent asks when it handles the executor's last update, which can be this late.
        let limitation = f.containerizer.limitation(&greedy).await.unwrap();
        assert_eq!(limitation.and_then(|it| it.reason), Some(Reason::ContainerLimitationMemory));
        assert_eq!(f.containerizer.destroy(&other).await.unwrap().unwrap(), signalled(9));
        f
    });
}

/// Returns the soft limit in bytes that the kernel reports after setting it to `mib` MiB. Recent kernels
/// accept the value but ignore it.
fn soft_limit(mib: u64) -> u64 {
    let cgroup = std::path::PathBuf::from(format!("/sys/fs/cgroup/memory/soft-{}", std::process::id()));
    let file = cgroup.join("memory.soft_limit_in_bytes");
    std::fs::create_dir(&cgroup).unwrap();
    let kept = std::fs::write(&file, (mib << 20).to_string()).and_then(|()| std::fs::read_to_string(&file));
    std::fs::remove_dir(&cgroup).unwrap();
    kept.unwrap().trim().parse().unwrap()
}

fn memory_is_measured_and_its_hard_limit_is_never_lowered() {
    isolated("cgroups/mem", |f| async {
        let id = ContainerId::from("c");
        let mut config = f.config(&id, shell("exec sleep 600"));
        config.resources = vec![resource("mem", 64.0)];
        f.containerizer.launch(&id, config).await.unwrap();
        let limits = async |mem| {
            f.containerizer
                .update(&id, vec![resource("mem", mem)], Default::default(), Default::default())
                .await
                .unwrap();
            let child = nested(&id, &format!("for-{mem}"));
            let files = ["memory.soft_limit_in_bytes", "memory.limit_in_bytes"];
            assert_eq!(f.run(&child, &cat_cgroup_files("memory", &files)).await, exited(0));
            let output = f.read(&child, "stdout");
            output.lines().map(|line| line.parse::<u64>().unwrap() >> 20).collect::<Vec<_>>()
        };
        assert_eq!(limits(48.0).await, [soft_limit(48) >> 20, 64]);
        assert_eq!(limits(96.0).await, [soft_limit(96) >> 20, 96]);
        let usage = f.containerizer.usage(&id).await.unwrap();
        assert_eq!(
            (usage.mem_limit_bytes, usage.mem_soft_limit_bytes),
            (Some(96 << 20), Some(soft_limit(96)))
        );
        assert!(usage.mem_total_bytes.unwrap() > 0 && usage.mem_rss_bytes.is_some());
        let pressure = (usage.mem_low_pressure_counter, usage.mem_critical_pressure_counter);
        assert_eq!(pressure, (Some(0), Some(0)));
        f
    });
}

fn fork_bomb_is_limited_and_its_container_can_be_destroyed() {
    let options = IsolationOptions {
        isolation: "cgroups/pids".into(),
        cgroups_pids_max: Some(20),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let id = ContainerId::from("bomb");
        // The subshell exits when it cannot fork, but its children keep running.
        f.launch(&id, "(for i in $(seq 60); do sleep 600 & done); exec sleep 600").await;
        let threads = async || f.containerizer.usage(&id).await.unwrap().threads.unwrap_or_default();
        while threads().await < 19 {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        assert!(threads().await <= 20);
        f.containerizer.destroy(&id).await.unwrap();
        f
    });
}

fn cpuset_is_populated_and_block_io_is_reported() {
    isolated("cgroups/cpuset,cgroups/blkio", |f| async {
        let id = ContainerId::from("c");
        let script = cat_cgroup_files("cpuset", &["cpuset.cpus"]);
        f.launch(
            &id,
            &format!("{script}; dd if=/dev/zero of=file bs=1M count=4 oflag=direct; exec sleep 600"),
        )
        .await;
        assert!(!f.wait_for_file(&id, "stdout").await.trim().is_empty());
        let usage = loop {
            let usage = f.containerizer.usage(&id).await.unwrap();
            if f.read(&id, "stderr").contains("copied") {
                break usage;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        };
        let statistics = usage.blkio_statistics.unwrap();
        assert!(!statistics.throttling.is_empty(), "{statistics:?}");
        f
    });
}

fn measured_disk_usage_appears_in_the_statistics() {
    isolated_with(
        IsolationOptions { isolation: "disk/du".into(), ..IsolationOptions::default() },
        |f| async {
            let id = ContainerId::from("c");
            let script =
                "mkdir -p containers/own; head -c 5M /dev/zero >containers/own/a; echo up; exec sleep 600";
            let mut config = f.config(&id, shell(script));
            config.resources = vec![resource("disk", 10.0)];
            f.containerizer.launch(&id, config).await.unwrap();
            f.wait_for_file(&id, "stdout").await;
            let measured = f.containerizer.measure_disk(&id).await.unwrap().unwrap();
            assert!(!measured.is_inherited && measured.nested.is_empty(), "{measured:?}");
            assert!((5 << 20..6 << 20).contains(&measured.own.bytes), "{measured:?}");
            let usage = f.containerizer.usage(&id).await.unwrap();
            assert_eq!(
                (usage.disk_used_bytes, usage.disk_limit_bytes),
                (Some(measured.own.bytes), Some(10 << 20))
            );
            f
        },
    );
}

/// This is the only test that uses these controllers, so it can unmount them.
fn unmounted_controllers_are_mounted_on_demand() {
    let mounted = || std::fs::read_to_string("/proc/mounts").unwrap();
    let controllers = ["net_cls", "net_prio", "perf_event", "hugetlb"];
    let before = mounted();
    let options = IsolationOptions {
        isolation: "cgroups/net_cls,cgroups/net_prio,cgroups/perf_event,cgroups/hugetlb".into(),
        cgroups_net_cls_primary_handle: Some("0x0012".into()),
        perf_events: Some("task-clock,context-switches".into()),
        perf_interval: Duration::from_millis(50),
        perf_duration: Duration::from_millis(50),
        ..IsolationOptions::default()
    };
    isolated_with(options, |f| async {
        let ids = ["one", "other"].map(ContainerId::from);
        for (id, class) in ids.iter().zip([0x0012_0001, 0x0012_0002]) {
            f.launch(
                id,
                &format!("{}; while :; do :; done", cat_cgroup_files("net_cls", &["net_cls.classid"])),
            )
            .await;
            assert_eq!(f.wait_for_file(id, "stdout").await, format!("{class}\n"));
            let status = f.containerizer.status(id).await.unwrap();
            assert_eq!(status.cgroup_info.unwrap().net_cls.unwrap().classid, Some(class));
        }
        let perf = loop {
            if let Some(perf) = f.containerizer.usage(&ids[0]).await.unwrap().perf {
                break perf;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        };
        // A busy loop gets at least some CPU time in a 50 ms sample.
        assert!(perf.task_clock.is_some_and(|clock| clock > 1.0 && clock < 200.0), "{perf:?}");
        assert!(perf.context_switches.is_some() && perf.duration == 0.05, "{perf:?}");
        f
    });
    for controller in controllers {
        let path = std::path::Path::new("/sys/fs/cgroup").join(controller);
        if !before.contains(&format!("{} ", path.display()))
            && mounted().contains(&format!("{} ", path.display()))
        {
            nix::mount::umount(&path).unwrap();
            std::fs::remove_dir(&path).unwrap();
        }
    }
}
