//! Tests that kill the plugin, agent or master before or after a call that changes a volume. The agent's
//! checkpoints fall between these points.

use std::fs;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::{Value, json};

use super::{Storage, named};
use crate::harness::{command_task, launch, until};

const CREATING: [&str; 1] = ["CreateVolume"];
const PUBLISHING: [&str; 3] = ["ControllerPublishVolume", "NodeStageVolume", "NodePublishVolume"];
const DELETING: [&str; 4] =
    ["NodeUnpublishVolume", "NodeUnstageVolume", "ControllerUnpublishVolume", "DeleteVolume"];

#[derive(Debug, Clone, Copy)]
enum Victim {
    Plugin,
    Agent,
    Master,
}

/// A crash point: the victim, "before" or "after", and the CSI call.
type Point = (Victim, &'static str, &'static str);

/// A volume's life cycle, with a crash in some of its three phases.
struct LifeCycle<'a> {
    storage: Storage,
    points: &'a [Point],
    /// Terminal operation updates. They are acknowledged last, so that no acknowledgement is lost in a crash.
    terminal_updates: Vec<Value>,
}

impl LifeCycle<'_> {
    /// Applies operations that trigger `calls`, then returns the next offer with a disk of the type and size
    /// `next`, and that disk.
    fn accept(
        &mut self,
        offer: &Value,
        operations: &[Value],
        calls: &[&str],
        next: (&str, f64),
    ) -> (Value, Value) {
        let point = self.points.iter().find(|(.., call)| calls.contains(call));
        if let Some((_, when, call)) = point {
            self.storage.cluster.scratch.file("storage/stop", &format!("{when} {call}"));
        }
        self.storage.framework.accept(offer, operations);
        if let Some((victim, ..)) = point {
            self.crash(*victim);
        }
        for id in operations.iter().filter_map(|operation| operation["id"]["value"].as_str()) {
            let status = self.storage.next_status(id);
            assert_eq!(status["state"], "OPERATION_FINISHED", "{:?}: {status}", self.points);
            self.terminal_updates.push(status);
        }
        if calls == PUBLISHING {
            self.storage.framework.updates_to_end("first");
        }
        self.storage.disk(next.0, next.1)
    }

    fn crash(&mut self, victim: Victim) {
        let storage = &mut self.storage;
        let stopped = format!("{}/stopped", storage.root);
        let plugin = until("the plugin to stop", || fs::read_to_string(&stopped).ok()?.parse().ok());
        let provider = json!({ "type": "org.apache.mesos.rp.local.storage", "name": storage.name() });
        assert_eq!(
            storage.configure("REMOVE_RESOURCE_PROVIDER_CONFIG", provider),
            409,
            "the provider is in use"
        );
        match victim {
            Victim::Plugin => kill(Pid::from_raw(plugin), Signal::SIGKILL).unwrap(),
            Victim::Agent => {
                storage.cluster.agent_daemon(0).kill();
                storage.cluster.restart_agent(0);
            }
            Victim::Master => {
                storage.cluster.restart_master();
                storage.framework.fail_over();
            }
        }
        fs::remove_file(stopped).unwrap();
    }

    /// Returns the number of volumes that the plugin has.
    fn volumes(&self) -> usize {
        fs::read_dir(&self.storage.root).unwrap().flatten().filter(|entry| entry.path().is_dir()).count()
    }

    fn create(&mut self) -> (Value, Value) {
        let (offer, mut raw) = self.storage.disk("RAW", 1024.0);
        (raw["role"], raw["reservation"]) = ("storage".into(), json!({}));
        raw["scalar"]["value"] = 40.0.into();
        let create = json!({ "source": raw, "target_type": "MOUNT" });
        let operations = [
            named("reserve", json!({ "type": "RESERVE", "reserve": { "resources": [raw] } })),
            named("disk", json!({ "type": "CREATE_DISK", "create_disk": create })),
        ];
        self.accept(&offer, &operations, &CREATING, ("MOUNT", 40.0))
    }

    /// Runs one task that the crash may kill, then one that must find the volume's earlier data.
    fn run_tasks(&mut self, offer: &Value, volume: &Value) -> Value {
        let id = volume["disk"]["source"]["id"].as_str().unwrap();
        self.storage.cluster.scratch.file(&format!("storage/{id}/file"), "hello");
        let task = |name: &str, offer: &Value| {
            let mut task = command_task(name, offer, "grep hello data/file");
            task["resources"].as_array_mut().unwrap().push(volume.clone());
            launch(&[task])
        };
        let create = named("volume", json!({ "type": "CREATE", "create": { "volumes": [volume] } }));
        let (offer, _) = self.accept(offer, &[create, task("first", offer)], &PUBLISHING, ("MOUNT", 40.0));
        self.storage.framework.accept(&offer, &[task("second", &offer)]);
        let end = self.storage.framework.updates_to_end("second").pop().unwrap();
        assert_eq!(end["state"], "TASK_FINISHED", "{:?}: {end}", self.points);
        self.storage.disk("MOUNT", 40.0).0
    }

    fn delete(&mut self, offer: &Value, disk: &Value, volume: &Value) {
        let mut free = disk.clone();
        free["role"] = "*".into();
        free.as_object_mut().unwrap().remove("reservation");
        let operations = [
            named("destroy", json!({ "type": "DESTROY", "destroy": { "volumes": [volume] } })),
            named("unreserve", json!({ "type": "UNRESERVE", "unreserve": { "resources": [disk] } })),
            named("delete", json!({ "type": "DESTROY_DISK", "destroy_disk": { "source": free } })),
        ];
        self.accept(offer, &operations, &DELETING, ("RAW", 1024.0));
        self.terminal_updates.iter().for_each(|status| self.storage.acknowledge(status));
        self.storage.until_no_operations();
    }
}

fn run_life_cycles(cycles: &[Vec<Point>]) {
    let (mut leaks, mut duplicates) = (0, 0);
    for points in cycles {
        println!("{points:?}");
        let storage = Storage::new();
        let Some(provider) = storage.provider_in_python("1") else { return };
        assert_eq!(storage.configure("ADD_RESOURCE_PROVIDER_CONFIG", json!({ "info": provider })), 200);
        let mut cycle = LifeCycle { storage, points, terminal_updates: Vec::new() };
        let (offer, disk) = cycle.create();
        duplicates += cycle.volumes() - 1;
        let mut volume = disk.clone();
        volume["disk"]["persistence"] = json!({ "id": "data" });
        volume["disk"]["volume"] = json!({ "container_path": "data", "mode": "RW" });
        let offer = cycle.run_tasks(&offer, &volume);
        cycle.delete(&offer, &disk, &volume);
        leaks += cycle.volumes();
    }
    println!(
        "crash points {}, leaked volumes {leaks}, duplicate volumes {duplicates}",
        cycles.concat().len()
    );
    assert_eq!((leaks, duplicates), (0, 0));
}

#[test]
fn no_volume_is_leaked_or_duplicated_when_each_component_is_killed_once() {
    run_life_cycles(&[vec![
        (Victim::Agent, "after", "CreateVolume"),
        (Victim::Plugin, "after", "NodePublishVolume"),
        (Victim::Master, "after", "DeleteVolume"),
    ]]);
}

#[test]
#[ignore = "takes minutes"]
fn no_volume_is_leaked_or_duplicated_at_any_crash_point() {
    let mut cycles = Vec::new();
    for victim in [Victim::Agent, Victim::Master, Victim::Plugin] {
        for (when, at) in
            ["before", "after"].into_iter().flat_map(|when| (0..DELETING.len()).map(move |at| (when, at)))
        {
            let calls = [CREATING.get(at), PUBLISHING.get(at), DELETING.get(at)];
            cycles.push(calls.into_iter().flatten().map(|call| (victim, when, *call)).collect());
        }
    }
    run_life_cycles(&cycles);
}
