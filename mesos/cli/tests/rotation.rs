//! Tests of the rotating container logger, as configured by the operator and by a task.

use std::fs;

use mesos_testing::TestImage;
use serde_json::{Value, json};

use crate::harness::{Cluster, Framework, command_task, framework_info};

/// Agent flags that rotate at 4 KB and keep one file.
pub(crate) const FLAGS: [&str; 2] = [
    "--container_logger=org_apache_mesos_LogrotateContainerLogger",
    r#"--modules={"libraries": [{"modules": [{"name": "org_apache_mesos_LogrotateContainerLogger",
        "parameters": [{"key": "max_stdout_size", "value": "4KB"}]}]}]}"#,
];

/// Runs a task that requests three compressed rotated files and becomes healthy once they exist.
pub(crate) fn check_task_rotation(framework: &mut Framework, container: Value) {
    let look = "cd $MESOS_SANDBOX && test -s stdout.1.gz -a -s stdout.3.gz -a ! -e stdout.4.gz";
    framework.run(|offer| {
        let mut task = command_task("noisy", offer, "printf %30000s x; exec sleep 600");
        let variable =
            json!({ "name": "CONTAINER_LOGGER_LOGROTATE_STDOUT_OPTIONS", "value": "rotate 3\ncompress" });
        task["command"]["environment"] = json!({ "variables": [variable] });
        task["container"] = container.clone();
        task["kill_policy"] = json!({ "grace_period": { "nanoseconds": 0 } });
        task["health_check"] = json!({
            "type": "COMMAND",
            "command": { "value": look },
            "delay_seconds": 0.0,
            "interval_seconds": 0.1,
            "grace_period_seconds": 50.0,
        });
        task
    });
    let status = framework.update_of("noisy");
    framework.kill("noisy");
    framework.updates_to_end("noisy");
    assert_eq!(status["healthy"], true, "{status}");
}

#[test]
fn task_configures_its_log_rotation() {
    let cluster = Cluster::separate(1, &[], &FLAGS);
    let mut framework = Framework::subscribe(cluster.master(), framework_info("rotation"));
    check_task_rotation(&mut framework, json!({ "type": "MESOS" }));
}

#[test]
fn task_with_an_image_configures_its_log_rotation() {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("images require root");
    }
    let Some(image) = TestImage::new() else { return };
    let mut cluster = Cluster::separate(0, &[], &[]);
    let images = cluster.scratch.path().join("images");
    fs::create_dir(&images).unwrap();
    image.save(&images.join("test:latest.tar"), "test:latest");
    let registry = format!("--docker_registry={}", images.display());
    let cgroups = format!("--cgroups_root={}", cluster.scratch.cgroups_root());
    let flags =
        ["--isolation=filesystem/linux,docker/runtime", "--image_providers=docker", &registry, &cgroups];
    cluster.add_agent(&[&flags[..], &FLAGS].concat());
    let mut framework = Framework::subscribe(cluster.master(), framework_info("rotation"));
    let image = json!({ "type": "DOCKER", "docker": { "name": "test" } });
    check_task_rotation(&mut framework, json!({ "type": "MESOS", "mesos": { "image": image } }));
    cluster.until_no_containers(0);
}
