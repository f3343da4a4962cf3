//! Lazily decoded tasks, as reported by reregistering agents.

use std::sync::Arc;

use mesos_api::Message;
use mesos_api::protobuf::{self, Value};
use mesos_api::v1::resource::AllocationInfo;
use mesos_api::v1::{self, AgentId, ExecutorId, FrameworkId, Resource, TaskId, TaskState};
use mesos_resources::{Resources, format, validate};

use super::Task;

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

/// A decoder for one agent's tasks. Values shared with the previous task are reused, since adjacent tasks
/// usually have the same resources.
pub(crate) struct Reader<'a, R> {
    /// Returns a framework's role, for agents that omit the allocation role.
    role: R,
    agent: Option<Arc<AgentId>>,
    framework: Option<Arc<FrameworkId>>,
    resources: CachedResources<'a>,
    /// The encoded resources of the current task.
    found: Vec<&'a [u8]>,
    /// The current task's fields that stay encoded.
    rest: Vec<&'a [u8]>,
}

/// Decoded resources, with the bytes that they were decoded from.
#[derive(Default)]
struct CachedResources<'a> {
    bytes: Vec<&'a [u8]>,
    resources: Resources,
    /// Whether the role was taken from the framework, in which case other frameworks cannot reuse the
    /// resources.
    injected: bool,
}

impl<'a, R: Fn(&FrameworkId) -> Result<Option<String>, String>> Reader<'a, R> {
    pub(crate) fn new(role: R) -> Self {
        Self {
            role,
            agent: None,
            framework: None,
            resources: CachedResources::default(),
            found: Vec::new(),
            rest: Vec::new(),
        }
    }

    /// Decodes a task whose bytes have been [checked](protobuf::check).
    ///
    /// # Errors
    ///
    /// Returns a description of the violated rule.
    pub(crate) fn read(&mut self, task: &'a [u8]) -> Result<Task, String> {
        let (mut id, mut framework, mut agent, mut executor) = ("", "", "", None);
        let (mut state, mut status_update_state) = (TaskState::default(), None);
        self.found.clear();
        self.rest.clear();
        for entry in protobuf::fields(task) {
            match (entry.number, entry.value) {
                (field::TASK_ID, Value::Bytes(value)) => id = id_value(value)?,
                (field::FRAMEWORK_ID, Value::Bytes(value)) => framework = id_value(value)?,
                (field::EXECUTOR_ID, Value::Bytes(value)) => executor = Some(id_value(value)?),
                (field::AGENT_ID, Value::Bytes(value)) => agent = id_value(value)?,
                (field::STATE, Value::Varint(value)) => state = state_of(value),
                (field::RESOURCES, Value::Bytes(value)) => self.found.push(value),
                (field::STATUS_UPDATE_STATE, Value::Varint(value)) => {
                    status_update_state = Some(state_of(value));
                }
                _ => self.rest.push(entry.raw),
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
            rest: self.rest.concat().into(),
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
            _ => {
                if self.resources.injected {
                    self.resources = CachedResources::default();
                }
                Arc::clone(self.framework.insert(Arc::new(id.into())))
            }
        }
    }

    fn resources(&mut self, framework: &FrameworkId) -> Result<Resources, String> {
        if self.resources.bytes == self.found {
            return Ok(self.resources.resources.clone());
        }
        let mut injected = false;
        let mut protos = Vec::with_capacity(self.found.len());
        for bytes in &self.found {
            let mut resource: Resource =
                protobuf::decode(bytes).map_err(|error| protobuf::describe(&error))?;
            validate::resources([&resource])
                .map_err(|error| format!("Task uses invalid resources: {error}"))?;
            format::upgrade(&mut resource);
            injected |= allocate(&mut resource, || (self.role)(framework))?;
            protos.push(resource);
        }
        let resources = Resources::from_protos(protos).map_err(|error| error.to_string())?;
        self.resources =
            CachedResources { bytes: self.found.clone(), resources: resources.clone(), injected };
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
