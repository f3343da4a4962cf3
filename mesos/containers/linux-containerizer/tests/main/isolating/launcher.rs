//! Tests for tracking and killing containers through their cgroups.

use std::fs;
use std::process::Command;

use mesos_api::v1::ContainerId;
use mesos_linux_containerizer::{ContainerClass, Isolation, IsolationOptions, Recovered};

use super::{Cgroups, isolated};
use crate::fixture::{self, nested, run_with, shell, signalled};

fixture::tests![
    daemonized_processes_are_killed_with_their_container,
    deeply_nested_containers_are_destroyed_with_their_ancestor,
    frozen_container_can_be_killed,
    container_id_may_match_a_cgroup_control_file,
    containers_survive_a_restart_and_orphans_do_not,
    no_file_descriptors_leak_after_many_containers,
    unusable_isolators_are_rejected_with_the_reason,
];

fn daemonized_processes_are_killed_with_their_container() {
    isolated("posix/cpu", |f| async {
        let id = ContainerId::from("c");
        // The process is neither a child of a container process nor in the same session as one.
        let script = "(setsid sh -c '(setsid sh -c \"echo up; exec sleep 600\" &) &' &); exec sleep 600";
        f.launch(&id, script).await;
        f.wait_for_file(&id, "stdout").await;
        assert_eq!(f.containerizer.destroy(&id).await, Ok(Some(signalled(9))));
        f
    });
}

fn container_id_may_match_a_cgroup_control_file() {
    isolated("cgroups/cpu", |f| async {
        let id = ContainerId::from("tasks");
        f.launch(&id, "exec sleep 600").await;
        assert_eq!(f.run(&nested(&id, "notify_on_release"), "true").await, fixture::exited(0));
        f
    });
}

fn frozen_container_can_be_killed() {
    isolated("posix/cpu", |f| async {
        let id = ContainerId::from("c");
        f.launch(&id, "sed -n 's/^[0-9]*:freezer://p' /proc/self/cgroup; exec sleep 600").await;
        let cgroup = f.wait_for_file(&id, "stdout").await;
        let state = format!("/sys/fs/cgroup/freezer{}/freezer.state", cgroup.trim());
        fs::write(&state, "FROZEN").unwrap();
        fixture::until(|| fs::read_to_string(&state).unwrap() == "FROZEN\n").await;
        assert_eq!(f.containerizer.kill(&id, mesos_linux_containerizer::Signal::SIGKILL).await, Ok(true));
        assert_eq!(f.wait(&id).await, signalled(9));
        f
    });
}

fn deeply_nested_containers_are_destroyed_with_their_ancestor() {
    isolated("cgroups/cpu,cgroups/mem", |f| async {
        let mut id = ContainerId::from("root");
        f.launch(&id, "exec sleep 600").await;
        let mut all = vec![id.clone()];
        for depth in 0..5 {
            id = nested(&id, &format!("level-{depth}"));
            f.launch(&id, "exec sleep 600").await;
            all.push(id.clone());
        }
        assert_eq!(f.containerizer.containers().await.unwrap().len(), all.len());
        // Destroying the third level also destroys its descendants, but not its ancestors.
        f.containerizer.destroy(&all[2]).await.unwrap();
        assert_eq!(f.containerizer.containers().await.unwrap().len(), 2);
        f
    });
}

fn containers_survive_a_restart_and_orphans_do_not() {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("creating cgroups requires root");
    }
    let cgroups = Cgroups::new();
    let options = IsolationOptions {
        isolation: "cgroups/mem,cgroups/cpu".into(),
        launcher: Some("linux".into()),
        cgroups_root: (&cgroups.0).into(),
        ..IsolationOptions::default()
    };
    run_with(Isolation::new(options).unwrap(), |f| async {
        let (kept, debug) = (ContainerId::from("kept"), nested(&ContainerId::from("kept"), "debug"));
        f.launch(&kept, "exec sleep 600").await;
        let mut config = f.config(&debug, shell("exec sleep 600"));
        config.class = ContainerClass::Debug;
        f.containerizer.launch(&debug, config).await.unwrap();
        let pid = f.containerizer.status(&kept).await.unwrap().executor_pid.unwrap();

        // A process that no agent knows about.
        let mut orphan = Command::new("sleep").arg("600").spawn().unwrap();
        let freezer = fs::canonicalize(format!("/sys/fs/cgroup/freezer/{}", cgroups.0)).unwrap();
        fs::create_dir(freezer.join("orphan")).unwrap();
        fs::write(freezer.join("orphan/cgroup.procs"), orphan.id().to_string()).unwrap();

        let f = f.restarted().await;
        let recovered = Recovered {
            container_id: kept.clone(),
            pid,
            directory: f.sandbox(&kept),
            resources: vec![super::resource("mem", 32.0)],
        };
        f.containerizer.recover(vec![recovered]).await.unwrap();
        assert!(!orphan.wait().unwrap().success() && !freezer.join("orphan").exists());
        f.containerizer.wait(&debug).await.unwrap();
        assert!(f.containerizer.usage(&kept).await.unwrap().mem_total_bytes.unwrap() > 0);
        assert_eq!(f.containerizer.destroy(&kept).await, Ok(Some(signalled(9))));
        f
    });
}

fn no_file_descriptors_leak_after_many_containers() {
    isolated("cgroups/cpu,cgroups/mem,filesystem/linux,namespaces/pid", |f| async {
        let open = || {
            let links = fs::read_dir("/proc/self/fd")
                .unwrap()
                .filter_map(|entry| fs::read_link(entry.ok()?.path()).ok());
            links
                .filter(|path| {
                    path.to_string_lossy().contains(&f.directory.path().display().to_string())
                        || path.to_string_lossy().contains("memory.")
                })
                .count()
        };
        for number in 0..10 {
            f.run(&ContainerId::from(format!("c{number}").as_str()), "true").await;
        }
        // A watch ends when it is notified that its cgroup was removed.
        while open() > 0 {
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        f
    });
}

fn unusable_isolators_are_rejected_with_the_reason() {
    let make = |isolation: &str| {
        let options = IsolationOptions {
            isolation: isolation.into(),
            launcher: Some("posix".into()),
            ..IsolationOptions::default()
        };
        Isolation::new(options).map(|isolation| isolation.isolators().join(","))
    };
    assert_eq!(
        make("posix/cpu").unwrap(),
        "filesystem/posix,posix/cpu,volume/sandbox_path,environment_secret"
    );
    for (isolation, text) in [
        ("namespaces/pid", "'namespaces/pid' cannot be used: filesystem/linux is required"),
        ("linux/seccomp", "a profile is required"),
        ("nonsense", "unknown isolator 'nonsense'"),
    ] {
        let error = make(isolation).unwrap_err().to_string();
        assert!(error.starts_with("invalid flag --isolation: ") && error.contains(text), "{error}");
    }
}
