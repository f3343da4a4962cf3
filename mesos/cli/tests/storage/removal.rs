//! Tests of the permanent removal of an external resource provider.

use serde_json::{Value, json};

use super::{Storage, named};
use crate::harness::{Cluster, Connection, command_task, launch, post_json, request, request_bytes, until};

const PATH: &str = "/api/v1/resource_provider";
const JSON: (&str, &str) = ("Content-Type", "application/json");

/// An external provider with a 100 MB RAW disk and a license. It stays connected until dropped.
struct ExternalProvider {
    agent: String,
    events: Connection,
    stream: String,
    id: Value,
}

fn subscription(id: Option<&Value>) -> Value {
    let mut info = json!({ "type": "com.example", "name": "tape" });
    if let Some(id) = id {
        info["id"] = id.clone();
    }
    json!({ "type": "SUBSCRIBE", "subscribe": { "resource_provider_info": info } })
}

impl ExternalProvider {
    fn subscribe(agent: &str) -> Self {
        let (events, head) = until("the agent to accept providers", || {
            let mut events = Connection::open(agent);
            events.send(&request_bytes("POST", PATH, &[JSON], subscription(None).to_string().as_bytes()));
            events.head().filter(|head| head.status == 200).map(|head| (events, head))
        });
        let stream = head.header("Mesos-Stream-Id").unwrap().to_owned();
        let mut provider = Self { agent: agent.to_owned(), events, stream, id: Value::Null };
        provider.id = provider.next("subscribed")["provider_id"].clone();
        let id = &provider.id;
        let resources = json!([
            { "name": "disk", "type": "SCALAR", "scalar": { "value": 100 }, "provider_id": id,
                "disk": { "source": { "type": "RAW", "profile": "fs" } } },
            { "name": "licenses", "type": "SCALAR", "scalar": { "value": 1 }, "provider_id": id },
        ]);
        let version = json!({ "value": "AAAAAAAAAAAAAAAAAAAAAQ==" });
        provider.call("UPDATE_STATE", json!({ "resources": resources, "resource_version_uuid": version }));
        provider
    }

    /// Returns the payload of the next event, which must be of type `kind`.
    fn next(&mut self, kind: &str) -> Value {
        let record = String::from_utf8(self.events.chunk().unwrap()).unwrap();
        let event: Value = serde_json::from_str(record.split_once('\n').unwrap().1).unwrap();
        assert!(event[kind].is_object(), "{event}");
        event[kind].clone()
    }

    fn call(&self, kind: &str, part: Value) {
        let call = json!({ "type": kind, "resource_provider_id": self.id, kind.to_lowercase(): part });
        let headers = [JSON, ("Mesos-Stream-Id", &self.stream)];
        let response = request(&self.agent, "POST", PATH, &headers, call.to_string().as_bytes());
        assert_eq!(response.status, 202, "{}", response.text());
    }
}

impl Storage {
    fn mark_gone(&self, id: &Value) -> u16 {
        self.configure("MARK_RESOURCE_PROVIDER_GONE", json!({ "resource_provider_id": id }))
    }

    /// Returns the master's GET_AGENTS response.
    fn agent_at_master(&self) -> String {
        post_json(self.cluster.master(), "/api/v1", &json!({ "type": "GET_AGENTS" })).text()
    }
}

#[test]
fn marking_a_provider_gone_terminates_its_operations() {
    for restarts in [false, true] {
        let mut storage = Storage::new();
        let mut provider = ExternalProvider::subscribe(storage.cluster.agent(0));
        let id = provider.id.clone();
        let (offer, raw) = storage.disk("RAW", 100.0);
        let create =
            json!({ "type": "CREATE_DISK", "create_disk": { "source": raw, "target_type": "MOUNT" } });
        storage.framework.accept(&offer, &[named("disk", create)]);
        provider.next("apply_operation");
        assert_eq!(storage.mark_gone(&id), 409, "the provider is connected");
        drop(provider);
        if restarts {
            // After this restart, only the master knows the operation.
            storage.cluster.agent_daemon(0).kill();
            storage.cluster.restart_agent(0);
            until("the agent to listen", || Connection::try_open(storage.cluster.agent(0)).ok());
        }
        until("the provider to be removed", || (storage.mark_gone(&id) == 200).then_some(()));
        let status = storage.next_status("disk");
        assert_eq!(status["state"], "OPERATION_GONE_BY_OPERATOR", "{status}");
        assert_eq!(status["resource_provider_id"], id);
        storage.acknowledge(&status);
        storage.until_no_operations();
        let agent = storage.agent_at_master();
        assert!(!agent.contains(id["value"].as_str().unwrap()), "{agent}");
        assert_eq!(post_json(storage.cluster.agent(0), PATH, &subscription(Some(&id))).status, 410);
        assert_eq!(storage.mark_gone(&json!({ "value": "nobody" })), 404);

        // The allocator offers the new provider's disk and nothing from the removed one.
        let _next = ExternalProvider::subscribe(storage.cluster.agent(0));
        let (offer, _) = storage.disk("RAW", 100.0);
        assert!(!offer.to_string().contains(id["value"].as_str().unwrap()), "{offer}");
    }
}

#[test]
fn provider_cannot_be_marked_gone_while_a_task_uses_its_resources() {
    let mut storage = Storage::new();
    let mut provider = ExternalProvider::subscribe(storage.cluster.agent(0));
    let id = provider.id.clone();
    let (offer, _) = storage.disk("RAW", 100.0);
    let license = offer["resources"].as_array().unwrap().iter().find(|it| it["name"] == "licenses");
    let mut task = command_task("user", &offer, "sleep 1000");
    task["resources"].as_array_mut().unwrap().extend(license.cloned());
    storage.framework.accept(&offer, &[launch(&[task])]);
    // Resources are published once for the executor and once for its task.
    for _ in 0..2 {
        let uuid = provider.next("publish_resources")["uuid"].clone();
        provider.call("UPDATE_PUBLISH_RESOURCES_STATUS", json!({ "uuid": uuid, "status": "OK" }));
    }
    storage.framework.updates_to("user", "TASK_RUNNING");
    drop(provider);
    until("the agent to notice the disconnection", || {
        (!storage.agent_at_master().contains("RAW")).then_some(())
    });
    assert_eq!(storage.mark_gone(&id), 409);
    storage.framework.kill("user");
    storage.framework.updates_to_end("user");
    until("the provider to be removed", || (storage.mark_gone(&id) == 200).then_some(()));
}

#[test]
fn marking_a_provider_gone_requires_permission_to_configure_providers() {
    let rule = json!({ "principals": { "type": "ANY" }, "resource_providers": { "type": "NONE" } });
    let acls = format!("--acls={}", json!({ "modify_resource_provider_configs": [rule] }));
    let storage = Storage::on(Cluster::separate(0, &[], &[]), &[&acls]);
    assert_eq!(storage.mark_gone(&json!({ "value": "any" })), 403);
}
