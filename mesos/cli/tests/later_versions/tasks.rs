//! Resource limits, completion deadlines, seccomp profiles and IPC modes.

use serde_json::{Value, json};

use crate::harness::*;

/// Starts an agent with the Linux launcher. Returns `None` without root.
fn isolated(isolators: &str, flags: &[&str]) -> Option<Cluster> {
    if !nix::unistd::geteuid().is_root() {
        mesos_testing::skip("isolation requires root");
        return None;
    }
    let mut cluster = Cluster::separate(0, &[], &[]);
    let (isolation, root) =
        (format!("--isolation={isolators}"), format!("--cgroups_root={}", cluster.scratch.cgroups_root()));
    cluster.add_agent(&[&["--launcher=linux", &isolation, &root], flags].concat());
    Some(cluster)
}

#[derive(Clone, Copy)]
enum Launch {
    Alone,
    InGroup,
}

/// Runs a task with additional `fields`, and checks that its last status contains `expected`.
#[track_caller]
fn check(cluster: &Cluster, how: Launch, command: &str, fields: Value, expected: &str) {
    let mut framework = Framework::subscribe(cluster.master(), framework_info("later"));
    let offer = framework.offer_of(1.0);
    let mut task = command_task("task", &offer, command);
    task.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let operation = match how {
        Launch::Alone => launch(&[task]),
        Launch::InGroup => launch_group(&framework.id, "group", executor_resources(), &[task]),
    };
    framework.accept(&offer, &[operation]);
    let last = framework.updates_to_end("task").pop().unwrap().to_string();
    assert!(last.contains(expected), "{fields}: {last}");
    drop(framework);
    cluster.until_no_containers(0);
}

fn linux(info: Value) -> Value {
    json!({ "container": { "type": "MESOS", "linux_info": info } })
}

#[test]
fn memory_limit_replaces_the_request_as_the_hard_limit() {
    let Some(cluster) = isolated("cgroups/cpu,cgroups/mem", &[]) else { return };
    let allocate = "dd if=/dev/zero of=/dev/null bs=200M count=1 iflag=fullblock";
    let limits = |mem: Value| json!({ "limits": { "mem": { "value": mem }, "cpus": { "value": 2.0 } } });
    check(&cluster, Launch::Alone, allocate, limits("Infinity".into()), "TASK_FINISHED");
    assert_eq!(
        get_json(cluster.master(), "/tasks")["tasks"][0]["limits"],
        json!({ "cpus": 2.0, "mem": "Infinity" })
    );
    check(&cluster, Launch::Alone, allocate, limits(512.into()), "TASK_FINISHED");
    check(&cluster, Launch::Alone, allocate, limits(64.into()), "REASON_CONTAINER_LIMITATION_MEMORY");
    check(&cluster, Launch::Alone, allocate, limits(1.into()), "must be at least the mem request");
    let mut fields = limits(512.into());
    check(&cluster, Launch::InGroup, allocate, fields.clone(), "share_cgroups");
    fields["container"] = linux(json!({ "share_cgroups": false }))["container"].take();
    check(&cluster, Launch::InGroup, allocate, fields, "TASK_FINISHED");
}

#[test]
fn task_fails_at_its_max_completion_time() {
    let cluster = Cluster::separate(1, &[], &[]);
    let time = |nanoseconds: i64| json!({ "max_completion_time": { "nanoseconds": nanoseconds } });
    for how in [Launch::Alone, Launch::InGroup] {
        check(&cluster, how, "sleep 1000", time(1_000_000), "REASON_MAX_COMPLETION_TIME_REACHED");
        check(&cluster, how, "true", time(i64::MAX), "TASK_FINISHED");
        check(&cluster, how, "true", time(-1), "must be non-negative");
    }
}

#[test]
fn task_seccomp_profile_replaces_the_default() {
    let profiles = Scratch::new();
    for name in ["mkdir", "symlink"] {
        let rule = json!({ "names": [name, format!("{name}at")], "action": "SCMP_ACT_ERRNO" });
        profiles.file(name, &json!({ "defaultAction": "SCMP_ACT_ALLOW", "syscalls": [rule] }).to_string());
    }
    let directory = format!("--seccomp_config_dir={}", profiles.path().display());
    let Some(cluster) = isolated("linux/seccomp", &[&directory, "--seccomp_profile_name=symlink"]) else {
        return;
    };
    for (how, command, seccomp, expected) in [
        (Launch::Alone, "mkdir d && ! ln -s a b", Value::Null, "TASK_FINISHED"),
        (Launch::Alone, "! mkdir d && ln -s a b", json!({ "profile_name": "mkdir" }), "TASK_FINISHED"),
        (Launch::InGroup, "mkdir d && ln -s a b", json!({ "unconfined": true }), "TASK_FINISHED"),
        (Launch::Alone, "true", json!({ "profile_name": "../mkdir" }), "must be a file in"),
        (Launch::Alone, "true", json!({}), "exactly one"),
    ] {
        check(&cluster, how, command, linux(json!({ "seccomp": seccomp })), expected);
    }
}

#[test]
fn ipc_mode_selects_the_namespace_and_shared_memory() {
    let Some(cluster) = isolated("filesystem/linux,namespaces/ipc", &["--default_container_shm_size=8MB"])
    else {
        return;
    };
    let size = |megabytes: u32| format!("test $(df -m --output=size /dev/shm | tail -1) = {megabytes}");
    let host = std::fs::read_link("/proc/self/ns/ipc").unwrap();
    let shares_host = format!("test $(readlink /proc/self/ns/ipc) = '{}'", host.display());
    let (private, shared) =
        (json!({ "ipc_mode": "PRIVATE", "shm_size": 16 }), json!({ "ipc_mode": "SHARE_PARENT" }));
    for (how, command, info) in [
        (Launch::Alone, format!("{} && ! {shares_host}", size(16)), private),
        (Launch::InGroup, format!("{} && ! {shares_host}", size(8)), shared.clone()),
        (Launch::Alone, shares_host, shared),
    ] {
        check(&cluster, how, &command, linux(info), "TASK_FINISHED");
    }
    check(
        &cluster,
        Launch::Alone,
        "true",
        linux(json!({ "shm_size": 16 })),
        "requires the 'ipc_mode' PRIVATE",
    );
    check(
        &cluster,
        Launch::Alone,
        "true",
        linux(json!({ "seccomp": { "profile_name": "a" } })),
        "linux/seccomp",
    );
}

#[test]
fn volume_group_lets_another_user_write_to_the_parent_sandbox() {
    let Some(cluster) = isolated("filesystem/linux", &["--volume_gid_range=[40000-40000]"]) else { return };
    let source = json!({ "type": "SANDBOX_PATH", "sandbox_path": { "type": "PARENT", "path": "shared" } });
    let fields = json!({
        "command": { "user": "nobody", "value": "touch data/a && test $(stat -c %g data/a) = 40000" },
        "container": { "type": "MESOS", "volumes": [{ "container_path": "data", "mode": "RW", "source": source }] },
    });
    check(&cluster, Launch::InGroup, "", fields.clone(), "TASK_FINISHED");
    assert_eq!(get_json(cluster.agent(0), "/metrics/snapshot")["volume_gid_manager/volume_gids_free"], 0.0);
    check(&cluster, Launch::InGroup, "", fields, "no free group ID");
}
