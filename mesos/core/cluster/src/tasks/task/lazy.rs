//! Lazily decoded tasks, as reported by reregistering agents.

use std::collections::HashMap;
use std::sync::Arc;

use foldhash::fast::RandomState;
use mesos_api::Message;
use mesos_api::protobuf::{self, Value};
use mesos_api::v1::resource::AllocationInfo;
use mesos_api::v1::{self, AgentId, ExecutorId, FrameworkId, Resource, TaskId, TaskState};
use mesos_resources::encode::{Form, encode_allocation};
use mesos_resources::{Resources, format, validate};

use super::Task;

const TYPICAL_RESOURCE_BYTES: usize = 64;

/// A task with only its frequently used fields decoded. A failover can bring in hundreds of thousands of
/// tasks, and fields such as labels are rarely read.
#[derive(Clone, Debug)]
pub(super) struct Lazy {
    pub(super) id: Arc<TaskId>,
    /// Shared by the tasks of a framework on an agent.
    pub(super) framework: Arc<FrameworkId>,
    /// Shared by the tasks on an agent.
    pub(super) agent: Arc<AgentId>,
    pub(super) executor: Option<Box<ExecutorId>>,
    pub(super) state: TaskState,
    pub(super) status_update_state: Option<TaskState>,
    /// The encoded bytes of the remaining `Task` fields.
    rest: Box<[u8]>,
}

impl Lazy {
    pub(super) fn decode(&self, resources: &Resources) -> v1::Task {
        let mut rest = v1::Task::default();
        v1::Task {
            task_id: (*self.id).clone(),
            framework_id: (*self.framework).clone(),
            agent_id: (*self.agent).clone(),
            executor_id: self.executor.as_deref().cloned(),
            state: self.state as i32,
            resources: resources.to_protos(),
            status_update_state: self.status_update_state.map(|state| state as i32),
            // The bytes were checked on receipt. If a string is not valid UTF-8, the remaining fields are
            // dropped.
            ..rest.merge_slice(&self.rest).map(|()| rest).unwrap_or_default()
        }
    }

    /// Appends the fields of the task, without decoding those that are still encoded if it can.
    pub(super) fn encode_into(&self, resources: &Resources, bytes: &mut Vec<u8>) {
        if !protobuf::is_verbatim::<v1::Task>(&self.rest) {
            return self.decode(resources).encode_into(bytes);
        }
        protobuf::put(bytes, field::TASK_ID, &*self.id);
        protobuf::put(bytes, field::FRAMEWORK_ID, &*self.framework);
        if let Some(executor) = &self.executor {
            protobuf::put(bytes, field::EXECUTOR_ID, &**executor);
        }
        protobuf::put(bytes, field::AGENT_ID, &*self.agent);
        prost::encoding::int32::encode(field::STATE, &(self.state as i32), bytes);
        let mut encoded = Vec::with_capacity(TYPICAL_RESOURCE_BYTES);
        for resource in resources.iter() {
            encoded.clear();
            resource.encode(Form::Refined, &mut encoded);
            if let Some(role) = resource.allocation_role() {
                encode_allocation(role, &mut encoded);
            }
            protobuf::put_message(bytes, field::RESOURCES, std::iter::once(encoded.as_slice()));
        }
        if let Some(state) = self.status_update_state {
            prost::encoding::int32::encode(field::STATUS_UPDATE_STATE, &(state as i32), bytes);
        }
        bytes.extend_from_slice(&self.rest);
    }
}

/// Field numbers of the `Task` fields that are decoded eagerly.
mod field {
    pub(super) const TASK_ID: u32 = 2;
    pub(super) const FRAMEWORK_ID: u32 = 3;
    pub(super) const EXECUTOR_ID: u32 = 4;
    pub(super) const AGENT_ID: u32 = 5;
    pub(super) const STATE: u32 = 6;
    pub(super) const RESOURCES: u32 = 7;
    pub(super) const STATUS_UPDATE_STATE: u32 = 9;
}

/// Returns the string in an encoded ID message, which is its only field.
pub(crate) fn id_value(identifier: &[u8]) -> Result<&str, String> {
    let last = protobuf::fields(identifier).filter(|field| field.number == 1).last();
    match last.map(|field| field.value) {
        Some(Value::Bytes(bytes)) => {
            std::str::from_utf8(bytes).map_err(|_| "invalid ID: not valid UTF-8".to_owned())
        }
        _ => Err("invalid ID: expected a string value".to_owned()),
    }
}

/// The capacity of a [`TaskCache`], in bytes of its keys.
const CACHE_BYTES_MAX: usize = 64 << 10;

/// Values that tasks have in common, also with the tasks of other agents.
#[derive(Debug, Default)]
pub(crate) struct TaskCache {
    frameworks: HashMap<Box<str>, Arc<FrameworkId>, RandomState>,
    /// Validated resources, keyed by their encoded fields.
    resources: HashMap<Box<[u8]>, Resources, RandomState>,
    bytes: usize,
}

impl TaskCache {
    /// Makes room for a key of this size.
    fn reserve(&mut self, bytes: usize) {
        if self.bytes + bytes > CACHE_BYTES_MAX {
            *self = Self::default();
        }
        self.bytes += bytes;
    }

    fn framework(&mut self, id: &str) -> Arc<FrameworkId> {
        if let Some(known) = self.frameworks.get(id) {
            return Arc::clone(known);
        }
        self.reserve(id.len());
        Arc::clone(self.frameworks.entry(id.into()).or_insert(Arc::new(id.into())))
    }
}

/// A decoder for one agent's tasks.
pub(crate) struct Reader<'a, R> {
    /// Returns a framework's role, for agents that omit the allocation role.
    role: R,
    cache: &'a mut TaskCache,
    /// The agent and the framework of the previous task.
    agent: Option<Arc<AgentId>>,
    framework: Option<Arc<FrameworkId>>,
    /// The encoded resource fields of the current task.
    resources: Vec<u8>,
    /// The current task's fields that stay encoded.
    rest: Vec<u8>,
}

impl<'a, R: Fn(&FrameworkId) -> Result<Option<String>, String>> Reader<'a, R> {
    pub(crate) fn new(role: R, cache: &'a mut TaskCache) -> Self {
        Self { role, cache, agent: None, framework: None, resources: Vec::new(), rest: Vec::new() }
    }

    /// Decodes a task whose bytes have been [checked](protobuf::check).
    ///
    /// # Errors
    ///
    /// Returns a description of the violated rule.
    pub(crate) fn read(&mut self, task: &[u8]) -> Result<Task, String> {
        let (mut id, mut framework, mut agent, mut executor) = ("", "", "", None);
        let (mut state, mut status_update_state) = (TaskState::default(), None);
        self.resources.clear();
        self.rest.clear();
        for entry in protobuf::fields(task) {
            match (entry.number, entry.value) {
                (field::TASK_ID, Value::Bytes(value)) => id = id_value(value)?,
                (field::FRAMEWORK_ID, Value::Bytes(value)) => framework = id_value(value)?,
                (field::EXECUTOR_ID, Value::Bytes(value)) => executor = Some(id_value(value)?),
                (field::AGENT_ID, Value::Bytes(value)) => agent = id_value(value)?,
                (field::STATE, Value::Varint(value)) => state = state_of(value),
                (field::RESOURCES, Value::Bytes(_)) => self.resources.extend_from_slice(entry.raw),
                (field::STATUS_UPDATE_STATE, Value::Varint(value)) => {
                    status_update_state = Some(state_of(value));
                }
                _ => self.rest.extend_from_slice(entry.raw),
            }
        }
        // These states are valid only in the master, not in an agent's report.
        if matches!(state, TaskState::TaskUnreachable | TaskState::TaskUnknown) {
            state = TaskState::TaskLost;
        }
        let framework = self.framework(framework);
        let resources = self.resources(&framework)?;
        let lazy = Lazy {
            id: Arc::new(id.into()),
            framework,
            agent: self.agent(agent),
            executor: executor.map(|id| Box::new(id.into())),
            state,
            status_update_state,
            rest: self.rest.as_slice().into(),
        };
        Ok(Task::lazy(lazy, resources))
    }

    fn agent(&mut self, id: &str) -> Arc<AgentId> {
        match &self.agent {
            Some(known) if known.value == id => Arc::clone(known),
            _ => Arc::clone(self.agent.insert(Arc::new(id.into()))),
        }
    }

    fn framework(&mut self, id: &str) -> Arc<FrameworkId> {
        match &self.framework {
            Some(known) if known.value == id => Arc::clone(known),
            _ => Arc::clone(self.framework.insert(self.cache.framework(id))),
        }
    }

    fn resources(&mut self, framework: &FrameworkId) -> Result<Resources, String> {
        if let Some(known) = self.cache.resources.get(self.resources.as_slice()) {
            return Ok(known.clone());
        }
        let mut injected = false;
        let mut protos = Vec::new();
        for entry in protobuf::fields(&self.resources) {
            let Value::Bytes(bytes) = entry.value else { continue };
            let mut resource: Resource =
                protobuf::decode(bytes).map_err(|error| protobuf::describe(&error))?;
            validate::resources([&resource])
                .map_err(|error| format!("Task uses invalid resources: {error}"))?;
            format::upgrade(&mut resource);
            injected |= allocate(&mut resource, || (self.role)(framework))?;
            protos.push(resource);
        }
        let resources = Resources::from_protos(protos).map_err(|error| error.to_string())?;
        // A role that was taken from the framework does not apply to other frameworks.
        if !injected {
            self.cache.reserve(self.resources.len());
            self.cache.resources.insert(self.resources.as_slice().into(), resources.clone());
        }
        Ok(resources)
    }
}

/// Sets a resource's allocation role if it has none. Returns whether the role was missing.
pub(crate) fn allocate(
    resource: &mut Resource,
    role: impl FnOnce() -> Result<Option<String>, String>,
) -> Result<bool, String> {
    if resource.allocation_info.as_ref().is_some_and(|info| info.role.is_some()) {
        return Ok(false);
    }
    resource.allocation_info = role()?.map(|role| AllocationInfo { role: Some(role) });
    Ok(true)
}

/// Converts a varint to a state, using the low 32 bits as protobuf does. Unknown values were removed earlier.
fn state_of(number: u64) -> TaskState {
    TaskState::try_from(number as i32).unwrap_or_default()
}
