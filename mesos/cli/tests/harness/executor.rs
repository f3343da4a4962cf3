//! A mock executor driven by the test.

use mesos_api::json;
use mesos_api::v1::TaskStatus;
use serde_json::{Value, json};

use super::events::Events;
use super::http::{Response, post_json};
use super::wait::until;

/// An executor API client. The real executor command only sleeps; the test can act in its place because the
/// agent identifies an executor by its IDs alone.
pub(crate) struct Executor {
    agent: String,
    ids: Value,
    pub(crate) events: Events,
}

impl Executor {
    /// The placeholder command for a mock executor.
    pub(crate) const COMMAND: &str = "exec sleep 1000";

    /// Subscribes, retrying until the agent knows the executor.
    #[track_caller]
    pub(crate) fn subscribe(agent: &str, framework_id: &Value, executor: &str) -> Self {
        let ids = json!({ "framework_id": framework_id, "executor_id": { "value": executor } });
        let mut call = ids.clone();
        call["type"] = "SUBSCRIBE".into();
        call["subscribe"] = json!({});
        let events = until("the agent to know the executor", || {
            Events::open(agent, "/api/v1/executor", &[], &call).ok()
        });
        let mut executor = Self { agent: agent.to_owned(), ids, events };
        executor.next_of("SUBSCRIBED");
        executor
    }

    /// Returns the payload of the next event, which must be of type `kind`.
    #[track_caller]
    pub(crate) fn next_of(&mut self, kind: &str) -> Value {
        let event = self.events.next().unwrap_or_else(|| panic!("the stream ended before {kind}"));
        assert_eq!(event["type"], kind, "{event}");
        event[kind.to_lowercase()].clone()
    }

    /// Makes a call, filling in the framework and executor IDs.
    #[track_caller]
    pub(crate) fn call(&self, mut call: Value) -> Response {
        for (key, value) in self.ids.as_object().expect("ids") {
            call[key] = value.clone();
        }
        post_json(&self.agent, "/api/v1/executor", &call)
    }

    /// Sends a status update and returns its UUID in base64.
    #[track_caller]
    pub(crate) fn update(&self, task: &str, state: &str) -> Value {
        self.update_with(task, state, "")
    }

    /// Sends a status update with a message and returns its UUID in base64.
    #[track_caller]
    pub(crate) fn update_with(&self, task: &str, state: &str, message: &str) -> Value {
        let uuid = uuid::Uuid::new_v4().into_bytes().to_vec();
        let status = TaskStatus { uuid: Some(uuid), ..TaskStatus::default() };
        let uuid: Value = serde_json::from_str(&json::to_string(&status)).expect("JSON");
        let status = json!({
            "task_id": { "value": task },
            "state": state,
            "source": "SOURCE_EXECUTOR",
            "message": message,
            "uuid": uuid["uuid"],
        });
        let response = self.call(json!({ "type": "UPDATE", "update": { "status": status } }));
        assert_eq!(response.status, 202, "{}", response.text());
        uuid["uuid"].clone()
    }
}
