//! Tests of tasks with container images, and of `mesos images`.

use mesos_testing::TestImage;
use serde_json::{Value, json};

use super::call;
use crate::harness::{Cluster, Scratch, get, get_json, resources, task_id};

#[test]
fn tasks_run_in_images_that_can_be_listed_and_pruned() {
    let Some(image) = TestImage::new() else { return };
    let images = Scratch::new();
    image.save(&images.path().join("test:1.tar"), "test:1");
    let flag = |name: &str, value: &std::path::Path| format!("--{name}={}", value.display());
    let agent_flags = [
        "--image_providers=docker".to_owned(),
        "--isolation=filesystem/linux,docker/runtime".to_owned(),
        "--launcher=posix".to_owned(),
        flag("docker_registry", images.path()),
        flag("docker_store_dir", &images.path().join("store")),
    ];
    let agent_flags: Vec<&str> = agent_flags.iter().map(String::as_str).collect();
    let cluster = Cluster::separate(1, &[], &agent_flags);
    let master = format!("--master={}", cluster.master());
    let mesos = |arguments: &[&str]| call(&cluster.scratch, &[arguments, &[&master]].concat());

    // A command task, whose executor is a host program.
    let script = "cat /etc/os-release; pwd; echo $GREETING $A; id -u; echo x > $MESOS_SANDBOX/out";
    let task = ["execute", "--docker_image=test:1", "--resources=cpus:0.1;mem:32"];
    let done = mesos(
        &[&task[..], &["--name=command", "--env={\"A\":\"b\"}", &format!("--command={script}")]].concat(),
    );
    assert_eq!(done.code, Some(0), "{}\n{}", done.stdout, done.stderr);
    let direct = call(&cluster.scratch, &["images", "list", "--agent", cluster.agent(0)]);
    assert!(direct.stdout.contains("test:1") && direct.stdout.contains(cluster.agent(0)), "{direct:?}");
    let numbers = get_json(cluster.agent(0), "/metrics/snapshot");
    for name in [
        "filesystem/containers_new_rootfs",
        "provisioner/remove_container_errors",
        "provisioner/bind/remove_rootfs_errors",
    ] {
        assert!(numbers[format!("containerizer/mesos/{name}")].is_number(), "{name}: {numbers}");
    }
    let page = get(cluster.agent(0), "/metrics").text();
    assert!(!page.contains("in /metrics/snapshot"), "a metric has no description:\n{page}");
    let printed = mesos(&["cat", "command"]);
    assert_eq!(
        printed.stdout,
        "ID=mesos-test\n/tmp\nhi b\n0\n",
        "{}",
        mesos(&["cat", "command", "stderr"]).stdout
    );
    assert_eq!(mesos(&["cat", "command", "out"]).stdout, "x\n");
    let done = mesos(&[&task[..], &["--name=image"]].concat());
    assert_eq!(done.code, Some(0), "{}\n{}", done.stdout, done.stderr);
    assert_eq!(mesos(&["cat", "image"]).stdout, "hello\n");

    let image = json!({ "type": "DOCKER", "docker": { "name": "test:1" } });
    let member = json!({
        "name": "member",
        "task_id": task_id("member"),
        "resources": resources(0.1, 32.0),
        "command": { "value": "test -e /second" },
        "container": { "type": "MESOS", "mesos": { "image": image } },
    });
    let group = json!({ "tasks": [member] }).to_string();
    let done = mesos(&["execute", &format!("--task_group={group}")]);
    assert_eq!(done.code, Some(0), "{}\n{}", done.stdout, done.stderr);

    let listed = mesos(&["images", "list"]);
    assert!(listed.stdout.starts_with("IMAGE   SIZE"), "{}{}", listed.stdout, listed.stderr);
    assert!(listed.stdout.contains("test:1  "), "{}", listed.stdout);
    let response: Value = serde_json::from_str(&mesos(&["images", "list", "--json"]).stdout).expect("JSON");
    assert_eq!(response["list_images"]["images"][0]["layers"], 2);
    let kept = mesos(&["images", "prune", "--exclude", "test:1"]);
    assert!(kept.stdout.contains("kept: it is excluded"), "{}{}", kept.stdout, kept.stderr);
    assert!(mesos(&["images", "prune", "--dry-run"]).stdout.contains("would be removed"));
    let pruned = mesos(&["images", "prune"]);
    assert!(pruned.stdout.contains("MB freed or pending deletion"), "{}{}", pruned.stdout, pruned.stderr);
    assert_eq!(mesos(&["images", "list"]).stdout.lines().count(), 1);
    let unknown = mesos(&["images", "list", "nobody"]);
    assert_eq!(unknown.code, Some(1));
    assert!(unknown.stderr.contains("unknown agent 'nobody'"), "{}", unknown.stderr);
}
