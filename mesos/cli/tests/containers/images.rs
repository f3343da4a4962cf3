//! Tests of containers whose images were pushed to real registries with skopeo.

use mesos_testing::{Access, Registry, TestImage};
use serde_json::json;

use super::StandaloneAgent;
use crate::harness::{Cluster, finish, get_json, mesos, until};

const FLAGS: [&str; 2] = ["--image_providers=docker", "--isolation=filesystem/linux,docker/runtime"];

#[test]
fn images_from_each_registry_run_as_tasks_and_as_standalone_and_nested_containers() {
    let Some(image) = TestImage::new() else { return };
    let [plain, guarded, secure] = [(false, false), (false, true), (true, true)]
        .map(|(tls, password)| Registry::start(Access { tls, password }).unwrap());
    let login = json!({ "username": "mesos", "password": "secret" });
    let mut cluster = Cluster::separate(0, &[], &[]);
    let flags = [
        format!("--cgroups_root={}", cluster.scratch.cgroups_root()),
        format!(
            "--docker_config={}",
            json!({ "auths": { (guarded.host()): login, (secure.host()): login } })
        ),
        format!("--docker_registries={}", json!({ (secure.host()): { "ca_file": secure.ca_file() } })),
    ];
    cluster.add_agent(&flags.iter().map(String::as_str).chain(FLAGS).collect::<Vec<_>>());
    cluster.until_agents(1);
    let (master, agent) = (format!("--master={}", cluster.master()), format!("--agent={}", cluster.agent(0)));
    let ends_with = |code, arguments: &[&str]| {
        let done = finish(mesos(&cluster.scratch).args(arguments));
        assert_eq!(done.code, Some(code), "{arguments:?}: {done:?}");
    };
    for (id, registry) in [("plain", plain), ("guarded", guarded), ("secure", secure)] {
        registry.push(&image, "test:1", "v2s2");
        let (name, nested) = (format!("{}/test:1", registry.host()), format!("{id}.nested"));
        let task =
            ["execute", &master, "--name=task", "--resources=cpus:0.1;mem:32", "--command=cat /second"];
        ends_with(0, &[&task[..], &[&format!("--docker_image={name}")]].concat());
        for (id, script) in [(id, "exec sleep 600"), (&nested, "cat /second && exit 7")] {
            ends_with(0, &["containers", "launch", &agent, "--id", id, "--image", &name, script]);
        }
        ends_with(7, &["containers", "wait", &agent, &nested]);
        ends_with(0, &["containers", "exec", &agent, id, "cat", "/second"]);
        ends_with(0, &["containers", "kill", &agent, id]);
        ends_with(137, &["containers", "wait", &agent, id]);
    }
    assert_eq!(
        get_json(cluster.agent(0), "/metrics/snapshot")["containerizer/mesos/provisioner/images"],
        3.0
    );
    let is_mounted = || std::fs::read_to_string("/proc/mounts").unwrap().contains(&cluster.scratch.join(""));
    until("the root file systems to be unmounted", || (!is_mounted()).then_some(()));
}

#[test]
fn container_with_an_image_survives_an_agent_crash() {
    let (Some(image), Some(registry)) = (TestImage::new(), Registry::start(Access::default())) else {
        return;
    };
    registry.push(&image, "test:1", "oci");
    let mut standalone = StandaloneAgent::with(&FLAGS.map(String::from));
    let image = format!("--image={}/test:1", registry.host());
    let volume = format!("--volume={}:/go:ro", standalone.scratch.file("go", ""));
    let script = "until test -s /go; do sleep 0.01; done; cat /second; touch /go || exit 7";
    standalone.done(&["launch", "--id=c", &image, &volume, script]);
    standalone.crash(|_| drop(registry));
    assert!(standalone.done(&["list"]).contains("RUNNING"));
    standalone.scratch.file("go", "now");
    assert_eq!(standalone.call(&["wait", "c"]).code, Some(7));
    assert_eq!(standalone.done(&["logs", "c"]), "two\n");

    standalone.done(&["launch", "--id=default", &image]);
    standalone.done(&["wait", "default"]);
    assert_eq!(standalone.done(&["logs", "default"]), "hello\n");
    let failed = standalone.call(&["launch", "--id=missing", &image, "--", "/bin/bash"]);
    assert!(failed.code == Some(1) && failed.stderr.contains("'/bin/bash'"), "{failed:?}");
}
