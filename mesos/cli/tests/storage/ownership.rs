//! Tests of two agents whose providers list the same volumes.

use std::fs;

use serde_json::json;

use super::store::Store;
use crate::harness::{Shell, finish, get, post_json, until};

/// Waits until the second agent has seen the volume and been refused it.
fn until_withheld(store: &Store, id: &str) {
    until("the second agent to withhold the volume", || {
        std::net::TcpStream::connect(store.cluster.agent(1)).ok()?;
        let provider = store.provider(1);
        assert!(provider["volumes"][0].is_null(), "{provider}");
        provider["notes"][0]
            .as_str()
            .filter(|note| note.contains(id) && note.contains("claimed by"))
            .map(drop)
    });
}

#[test]
fn volume_has_one_owner_until_its_agent_is_marked_gone() {
    let Some(mut store) = Store::new() else { return };
    store.add_provider("link");
    let id =
        Shell::of(&store.cluster).json("volumes create data --size 8MB")["id"].as_str().unwrap().to_owned();
    Shell::of(&store.cluster).output("run --volume data:data 'echo kept > data/file'");
    let first_id = store.listed_agent()["agent_info"]["id"].clone();
    store.add_provider("link");
    until_withheld(&store, &id);

    // Only the registry can tell a new master about an owner that is away.
    store.cluster.agent_daemon(0).kill();
    store.cluster.agent_daemon(1).kill();
    store.cluster.restart_master();
    store.cluster.restart_agent(1);
    until_withheld(&store, &id);

    fs::remove_file(store.cluster.scratch.join("agent-0/meta/slaves/latest")).unwrap();
    store.cluster.restart_agent(0);
    store.cluster.until_agents(2);
    let shell = Shell::of(&store.cluster);
    let listed = until("the agent to inherit its volume", || {
        let done = finish(&mut shell.command("volumes --json"));
        serde_json::from_str::<serde_json::Value>(&done.stdout).ok()?.get(0).cloned()
    });
    assert_ne!(listed["agent_id"], first_id["value"]);
    until("the master to learn of the volume", || {
        get(store.cluster.master(), "/slaves").text().contains(&id).then_some(())
    });
    assert_eq!(shell.output("run --volume data:data 'cat data/file'"), "kept\n");

    let mark_gone = |store: &Store, agent| {
        let call =
            json!({ "type": "MARK_AGENT_GONE", "mark_agent_gone": { "agent_id": { "value": agent } } });
        assert_eq!(post_json(store.cluster.master(), "/api/v1", &call).status, 200);
    };
    mark_gone(&store, first_id["value"].clone());
    assert_eq!(shell.json("volumes --owners").as_array().map(Vec::len), Some(1));
    until_withheld(&store, &id);
    store.cluster.agent_daemon(0).kill();
    mark_gone(&store, listed["agent_id"].clone());
    until("the second agent to offer the volume", || {
        (store.provider(1)["volumes"][0]["id"] == *id).then_some(())
    });
    assert_eq!(fs::read_to_string(store.path("volumes").join(id).join("file")).unwrap(), "kept\n");
}
