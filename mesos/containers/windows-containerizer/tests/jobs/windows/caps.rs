//! The effects of the caps, which only Windows itself has.

use std::time::Duration;

use mesos_api::v1::{CommandInfo, Resource};
use mesos_containerizer_api::ContainerConfig;
use mesos_containerizer_api::ExitStatus::Exited;
use mesos_windows_containerizer::Options;

use super::fixture::{Fixture, id, json, probe};

fn scalar(name: &str, value: f64) -> Vec<Resource> {
    vec![json(&format!(r#"{{"name": "{name}", "type": "SCALAR", "scalar": {{"value": {value}}}}}"#))]
}

async fn capped(isolator: &str, resources: Vec<Resource>, command: CommandInfo) -> Fixture {
    let f = Fixture::with(Options { isolation: isolator.parse().unwrap(), ..Options::default() }).await;
    f.jobs.launch(&id("a"), ContainerConfig { resources, ..f.config(command) }).await.unwrap();
    f
}

pub(super) async fn cpu_cap_is_enforced_measured_and_updated() {
    let f = capped("windows/cpu", scalar("cpus", 0.5), probe(&["spin"])).await;
    let assert_capped = async |cap: f64| {
        let before = f.jobs.usage(&id("a")).await.unwrap();
        tokio::time::sleep(Duration::from_secs(10)).await;
        let after = f.jobs.usage(&id("a")).await.unwrap();
        let used = (after.cpus_user_time_secs() - before.cpus_user_time_secs())
            / (after.timestamp - before.timestamp);
        assert!(used > 0.0 && used < cap * 1.2, "used {used} of {cap} CPUs");
    };
    assert_capped(0.5).await;
    f.jobs.update(&id("a"), scalar("cpus", 0.2), Default::default(), [].into()).await.unwrap();
    assert_capped(0.2).await;
}

pub(super) async fn memory_cap_is_enforced_and_updated() {
    let f = capped("windows/mem", scalar("mem", 64.0), probe(&["serve", "0"])).await;
    f.launch("a.over", probe(&["allocate", "200"])).await;
    assert_eq!(f.wait("a.over").await, Exited(1));
    f.jobs.update(&id("a"), scalar("mem", 512.0), Default::default(), [].into()).await.unwrap();
    f.launch("a.within", probe(&["allocate", "200"])).await;
    assert_eq!(f.wait("a.within").await, Exited(0));
}
