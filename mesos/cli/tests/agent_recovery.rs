//! Tests of agent recovery after a crash or a reconfiguration while tasks are running.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::harness::{
    Cluster, Framework, command_task, framework_info, get, get_json, offer_cpus, post_json, resources, until,
};

fn checkpointing(name: &str) -> Value {
    let mut info = framework_info(name);
    info["checkpoint"] = true.into();
    info
}

/// Returns the state of each task that the master knows, by task ID.
fn task_states(master: &str) -> BTreeMap<String, String> {
    let tasks = get_json(master, "/tasks?limit=-1")["tasks"].clone();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let tasks = tasks.as_array().expect("tasks").iter();
    tasks.map(|task| (text(&task["id"]), text(&task["state"]))).collect()
}

#[test]
fn agent_killed_repeatedly_loses_no_task() {
    no_task_is_lost(10, 5);
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_agent_killed_twenty_times_with_a_hundred_tasks_loses_none() {
    no_task_is_lost(100, 20);
}

fn no_task_is_lost(count: usize, restarts: usize) {
    // This many executors can be slow to reregister on a small machine.
    let flags =
        ["--resources=cpus:12;mem:8192;disk:1024;ports:[]", "--executor_reregistration_timeout=15secs"];
    let mut cluster = Cluster::separate(1, &[], &flags);
    let mut framework = Framework::subscribe(cluster.master(), checkpointing("many"));
    let offer = framework.offer_of(10.0);
    let names: Vec<String> = (0..count).map(|number| format!("task-{number}")).collect();
    let tasks: Vec<Value> =
        names.iter().map(|name| command_task(name, &offer, "exec sleep 100000")).collect();
    framework.launch(&offer, &tasks);
    for name in &names {
        framework.updates_to(name, "TASK_RUNNING");
    }
    let agent = offer["agent_id"].clone();
    for restart in 0..restarts {
        cluster.agent_daemon(0).kill();
        cluster.restart_agent(0);
        until("the agent to recover", || {
            std::net::TcpStream::connect(cluster.agent(0)).ok()?;
            let response = get(cluster.agent(0), "/state");
            (response.status == 200 && response.json()["id"] == agent["value"]).then_some(())
        });
        cluster.until_agents(1);
        let states = task_states(cluster.master());
        assert_eq!(states.len(), count, "after restart {restart}");
        let lost: Vec<_> = states.iter().filter(|(_, state)| *state != "TASK_RUNNING").collect();
        assert!(lost.is_empty(), "after restart {restart}: {lost:?}");
    }
    for name in &names {
        framework.kill(name);
    }
    for name in &names {
        let last = framework.updates_to_end(name).pop().expect("an update");
        assert_eq!(last["state"], "TASK_KILLED", "{last}");
    }
}

#[test]
fn agent_shrunk_below_its_task_usage_keeps_the_tasks() {
    let mut cluster = Cluster::separate(1, &[], &[]);
    let mut framework = Framework::subscribe(cluster.master(), checkpointing("large"));
    let large = |id: &str, offer: &Value| {
        let mut task = command_task(id, offer, "exec sleep 100000");
        task["resources"] = resources(1.5, 64.0);
        task
    };
    let before = framework.run(|offer| large("large", offer));
    cluster.agent_daemon(0).kill();

    // Shrinking the agent keeps the task, but requires an explicit policy so that it cannot happen by
    // accident.
    cluster.configure_agent(0, &["--resources=cpus:1;mem:1024;disk:512;ports:[]", "--attributes=rack:b"]);
    cluster.restart_agent(0);
    assert!(!cluster.agent_daemon(0).wait().success());
    let log = cluster.agent_daemon(0).log();
    for part in ["'cpus' decreased from 2 to 1", "`--reconfiguration_policy=any`"] {
        assert!(log.contains(part), "{log}");
    }
    cluster.configure_agent(0, &["--reconfiguration_policy=any"]);
    cluster.restart_agent(0);
    until("the master to see the change", || {
        let agents = get_json(cluster.master(), "/slaves")["slaves"].clone();
        let agent = &agents[0];
        (agent["resources"]["cpus"] == 1.0 && agent["attributes"]["rack"] == "b").then(|| {
            assert_eq!(agent["id"], before["agent_id"]["value"], "the agent kept its id");
        })
    });
    cluster.until_agents(1);
    assert_eq!(
        task_states(cluster.master()),
        BTreeMap::from([("large".to_owned(), "TASK_RUNNING".to_owned())])
    );
    let stored = &get_json(cluster.master(), "/registrar(1)/registry")["slaves"]["slaves"][0]["info"];
    assert_eq!(stored["attributes"][0]["text"]["value"], "b", "{stored}");
    // The task uses more than the agent now has.
    let changed = json!([{ "name": "rack", "type": "TEXT", "text": { "value": "b" } }]);
    let mut offer = framework.offer();
    while offer["attributes"] != changed {
        offer = framework.offer(); // The previous offer was rescinded when the agent was killed.
    }
    assert_eq!(offer_cpus(&offer), 0.0, "{offer}");
    framework.decline(&[offer], 0.0);
    framework.kill("large");
    framework.updates_to("large", "TASK_KILLED");
    let offer = framework.offer_of(1.0);
    assert_eq!(offer_cpus(&offer), 1.0);
}

#[test]
fn agent_shrunk_below_a_reservation_refuses_to_start_and_keeps_it() {
    let mut cluster = Cluster::separate(1, &[], &["--reconfiguration_policy=any"]);
    let agent = |cluster: &Cluster| get_json(cluster.master(), "/slaves")["slaves"][0].clone();
    let id = agent(&cluster)["id"].clone();
    let mut cpus = resources(1.5, 0.0)[0].clone();
    cpus["reservations"] = json!([{ "type": "DYNAMIC", "role": "web" }]);
    let reserve = json!({ "agent_id": { "value": id }, "resources": [cpus] });
    let call = json!({ "type": "RESERVE_RESOURCES", "reserve_resources": reserve });
    assert_eq!(post_json(cluster.master(), "/api/v1", &call).status, 202);
    let file = cluster.scratch.join("agent-0/meta/resources/resources.info");
    until("the reservation to be on disk", || std::fs::metadata(&file).ok());
    cluster.agent_daemon(0).kill();

    cluster.configure_agent(0, &["--resources=cpus:1;mem:1024;disk:512;ports:[]"]);
    cluster.restart_agent(0);
    assert_eq!(cluster.agent_daemon(0).wait().code(), Some(1));
    let log = cluster.agent_daemon(0).log();
    assert!(
        log.lines().any(|line| line.contains("web") && line.contains("its previous `--resources`")),
        "{log}"
    );
    cluster.configure_agent(0, &["--resources=cpus:1.5;mem:1024;disk:512;ports:[]"]);
    cluster.restart_agent(0);
    let back = until("the agent", || Some(agent(&cluster)).filter(|agent| agent["resources"]["cpus"] == 1.5));
    assert_eq!((&back["id"], &back["reserved_resources"]["web"]["cpus"]), (&id, &json!(1.5)));
}
