//! The confinement of tasks under the secure profile.

use mesos_testing::TestImage;
use serde_json::{Value, json};

use super::fixture::Secure;
use crate::harness::{command_task, resources};

pub(super) fn task(command: &str, container: Value) -> Value {
    let mut task = command_task("task", &json!({ "agent_id": { "value": "" } }), command);
    (task["container"], task["resources"]) = (container, resources(1.0, 128.0));
    task["container"]["type"] = "MESOS".into();
    task
}

#[test]
fn task_is_confined_and_sees_no_secret_of_the_agent() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.start(&[]);
    let run = |script: &str| secure.succeed("run --master MASTER", &[script]);
    let other = run("pwd");
    let status = run("id -un; cat /proc/self/status /proc/self/cgroup");
    for expected in [
        "nobody\n",
        "NoNewPrivs:\t1",
        "Seccomp:\t2",
        "CapBnd:\t0000000000000400",
        &secure.scratch.cgroups_root(),
    ] {
        assert!(status.contains(expected), "{expected}: {status}");
    }
    let visible = run("env; cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ; true");
    assert!(!["security/", "security_dir", "SSL_KEY"].iter().any(|it| visible.contains(it)), "{visible}");
    let keys = secure.scratch.join("security/agents/localhost");
    run(&format!(
        "! ls {} && ! cat {keys}/key.pem && ! cat {keys}/jwt.key && ! unshare -U true && touch $MESOS_SANDBOX/a",
        other.trim()
    ));
    let group = json!({ "tasks": [task("touch $MESOS_SANDBOX/a", json!({}))] });
    secure.succeed("execute --task_group", &[&group.to_string()]);
}

#[test]
fn task_cannot_request_more_privileges() {
    let Some(mut secure) = Secure::init("") else { return };
    let allowed = secure.scratch.temporary();
    std::os::unix::fs::symlink("/etc", allowed.join("link")).unwrap();
    secure.start(&[&format!("--allowed_host_paths={}", allowed.display())]);
    secure.fail("run --master MASTER --user root true", &[], "Not authorized");
    secure.fail("containers launch --user root true", &[], "Not authorized");
    let volume = |path: &str| json!({ "volumes": [{ "host_path": allowed.join(path), "container_path": "v", "mode": "RO" }] });
    for (container, error) in [
        (json!({ "linux_info": { "seccomp": { "unconfined": true } } }), "allow_unconfined_seccomp"),
        (
            json!({ "linux_info": { "effective_capabilities": { "capabilities": ["SETUID"] } } }),
            "are allowed",
        ),
        (json!({ "linux_info": { "share_pid_namespace": true } }), "disallow_sharing_agent_pid_namespace"),
        (volume("/etc"), "allowed_host_paths"),
        (volume("../security"), "allowed_host_paths"),
        (volume("link"), "TASK_FAILED"),
    ] {
        secure.fail("execute --task", &[&task("test -e v/passwd", container).to_string()], error);
    }
    secure.succeed("execute --task", &[&task("test -L v/link", volume("")).to_string()]);
}

#[test]
fn command_runs_as_the_user_of_its_image_if_that_is_allowed() {
    let (Some(mut secure), Some(image)) = (Secure::init("--user nobody --user 1234:1235"), TestImage::new())
    else {
        return;
    };
    image.set_user("1234:1235");
    image.save(&secure.scratch.path().join("app:1.tar"), "app:1");
    let [archives, store] = ["", "store"].map(|name| secure.scratch.join(name));
    secure.start(&["--image_providers=docker", "--docker_registry", &archives, "--docker_store_dir", &store]);
    let container = json!({ "mesos": { "image": { "type": "DOCKER", "docker": { "name": "app:1" } } } });
    let script = "touch $MESOS_SANDBOX/a && echo > /dev/stdout && test $(id -u):$(id -g) = 1234:1235";
    secure.succeed("execute --task", &[&task(script, container).to_string()]);
}
