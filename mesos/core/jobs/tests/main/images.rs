//! Stock images: their arguments, variables, networks and digests.

use std::collections::BTreeMap;

use mesos_api::v1::{Image, TaskInfo, TaskState};
use mesos_job_api::{Change, Volumes};

use crate::harness::{Condition, Harness};

pub(crate) fn variables(task: &TaskInfo) -> BTreeMap<&str, &str> {
    let all = &task.command.as_ref().unwrap().environment.as_ref().unwrap().variables;
    all.iter().map(|variable| (variable.name.as_str(), variable.value())).collect()
}

fn image(task: &TaskInfo) -> &Image {
    task.container.as_ref().unwrap().mesos.as_ref().unwrap().image.as_ref().unwrap()
}

/// Returns the images of the launches since the last call. A `!` marks one that is pulled even if it is cached.
fn take_images(harness: &mut Harness) -> Vec<String> {
    let describe = |task: &TaskInfo| {
        let image = image(task);
        format!(
            "{}{}",
            image.docker.as_ref().unwrap().name,
            if image.cached == Some(false) { "!" } else { "" }
        )
    };
    harness.cluster.launches.drain(..).map(|(_, task)| describe(&task)).collect()
}

fn push(harness: &mut Harness, digest: &str) {
    harness.cluster.registry.insert("app:1".to_owned(), format!("sha256:{digest}"));
}

#[test]
fn values_are_expanded_only_on_request() {
    let lines = "image = 'a'; entrypoint_args = ['--port=${PORT_HTTP}', '$${HOME}', '$URL']; ports.http = 1005; \
                 env.URL = 'http://${MESOS_JOB_IP}:${PORT_HTTP}'";
    for (expand, arguments, url) in [
        (true, ["--port=1005", "${HOME}", "$URL"], "http://a:1005"),
        (false, ["--port=${PORT_HTTP}", "$${HOME}", "$URL"], "http://${MESOS_JOB_IP}:${PORT_HTTP}"),
    ] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("{lines}; expand = {expand}")).run(2);
        let task = harness.launches()[0];
        let command = task.command.as_ref().unwrap();
        assert_eq!((command.shell, &command.value), (Some(false), &None));
        assert_eq!(command.arguments, arguments);
        assert_eq!(variables(task)["URL"], url);
    }
}

#[test]
fn private_network_maps_the_ports_and_checks_the_own_one() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(
        "image = 'a'; network = 'bridge'; ports.db = { container = 6379, host = 1005 }; health.port = 'db'",
    );
    harness.run(2);
    let task = harness.launches()[0];
    let mapping = &task.container.as_ref().unwrap().network_infos[0].port_mappings[0];
    assert_eq!((mapping.host_port, mapping.container_port), (1005, 6379));
    assert_eq!(task.health_check.as_ref().unwrap().tcp.as_ref().unwrap().port, 6379);
    assert_eq!((variables(task)["PORT_DB"], variables(task)["HOST_PORT_DB"]), ("6379", "1005"));
}

#[test]
fn all_tasks_of_a_version_and_its_rollback_run_one_digest() {
    let mut harness = Harness::new(&["a", "b"]);
    push(&mut harness, "old");
    harness.apply("image = 'app:1'; count = 2").run(15);
    assert_eq!(take_images(&mut harness), ["app:1!", "app:1@sha256:old"]);
    assert_eq!(harness.status().digests["app:1"], "sha256:old");

    push(&mut harness, "new");
    let first = harness.tasks().remove(0);
    harness.end_task(&first, TaskState::TaskKilled).run(2);
    harness.fail_over(0).change(Change::Restart { pull: false }).run(30);
    assert_eq!(take_images(&mut harness), ["app:1@sha256:old"; 3]);

    harness.change(Change::Restart { pull: true }).run(30);
    assert_eq!(take_images(&mut harness), ["app:1!", "app:1@sha256:new"]);

    harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay }).run(30);
    assert_eq!(take_images(&mut harness), ["app:1@sha256:old"; 2]);
}

#[test]
fn failed_pull_falls_back_to_the_cached_copy() {
    let mut harness = Harness::new(&["a"]);
    harness.set("a", Condition::DiskFull).apply("image = 'app:1'").run(1);
    harness.set("a", Condition::Normal).run(5);
    assert_eq!(take_images(&mut harness), ["app:1!", "app:1"]);
}

#[test]
fn image_with_a_digest_or_without_a_registry_keeps_its_name() {
    for (name, first) in [("app@sha256:abc", "app@sha256:abc"), ("local", "local!")] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.apply(&format!("image = '{name}'; count = 2")).run(5);
        assert_eq!(take_images(&mut harness), [first, name]);
    }
}
