//! A closed agent recognizes a custom executor in a Docker container, and takes it for no owner.

use mesos_testing::Lan;
use serde_json::json;

use super::engine::{Engine, IMAGE};
use super::{cluster, file, read};
use crate::harness::{executor_task, until};

#[test]
fn executor_without_a_token_reaches_only_the_executor_api() {
    let Some(engine) = Engine::start() else { return };
    let (cluster, mut framework) = cluster(&engine.socket(), &["--ip=0.0.0.0"]);
    let agent = cluster.agent(0).replace("127.0.0.1", &Lan::ip(0).to_string());
    let script = format!(
        "for path in state api/v1/executor; do busybox wget -q http://{agent}/$path; done 2>&1; sleep 1000"
    );
    for network in ["HOST", "BRIDGE"] {
        let offer = framework.offer_of(1.0);
        let mut task = executor_task(network, &offer, network, &script);
        task["executor"]["container"] =
            json!({ "type": "DOCKER", "docker": { "image": IMAGE, "network": network } });
        framework.launch(&offer, &[task]);
        let whose = json!({ "agent_id": offer["agent_id"], "executor_id": { "value": network } });
        let output = until("both responses", || {
            Some(read(&file(&cluster, &framework, &whose, "stdout"))).filter(|it| it.lines().count() == 2)
        });
        let (state, api) = output.split_once('\n').unwrap();
        assert!(state.contains("403") && api.contains("405"), "{network}: {output}");
    }
    framework.teardown();
    cluster.until_no_containers(0);
}
