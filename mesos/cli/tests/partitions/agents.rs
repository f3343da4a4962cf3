//! Tests of partitioned agents.

use serde_json::{Value, json};

use super::testbed::{Testbed, until_leader};
use crate::harness::{Framework, command_task, framework_info, get_json, until};

/// Returns the agents that the registry lists as unreachable.
fn unreachable(master: &str) -> Vec<Value> {
    let registry = get_json(master, "/registrar(1)/registry");
    let agents = registry["unreachable"]["slaves"].as_array().into_iter().flatten();
    agents.map(|agent| agent["id"].clone()).collect()
}

#[test]
fn isolated_agent_is_unreachable_and_reregisters_with_its_tasks_as_root() {
    let Some(testbed) = Testbed::new(2) else { return };
    let _master =
        testbed.master(0, &["--quorum=1", "--agent_ping_timeout=1secs", "--max_agent_ping_timeouts=4"]);
    let master = until_leader(0);
    let _agent = testbed.agent(1);
    let mut info = framework_info("aware");
    info["capabilities"] = json!([{ "type": "PARTITION_AWARE" }]);
    let mut framework = Framework::subscribe(&master, info);
    let go = testbed.scratch.join("go");
    let ending = format!("while [ ! -e {go} ]; do sleep 0.05; done; touch {go}.seen");
    framework.run(|offer| command_task("ending", offer, &ending));
    let before = framework.run(|offer| command_task("living", offer, "exec sleep 1000"));

    testbed.lan.isolate(1);
    for task in ["ending", "living"] {
        framework.updates_to(task, "TASK_UNREACHABLE");
    }
    assert_eq!(unreachable(&master), [before["agent_id"].clone()]);
    testbed.scratch.file("go", "");
    until("a task to exit during the partition", || std::fs::metadata(format!("{go}.seen")).ok());

    testbed.lan.heal(1);
    let back = framework.updates_to("living", "TASK_RUNNING").pop().expect("an update");
    assert_eq!(back["agent_id"], before["agent_id"]);
    assert!(unreachable(&master).is_empty());
    framework.updates_to("ending", "TASK_FINISHED");
    framework.kill("living");
    let killed = framework.updates_to("living", "TASK_KILLED").pop().expect("an update");
    assert_eq!(killed["source"], "SOURCE_EXECUTOR", "the task ran until it was killed");
}
