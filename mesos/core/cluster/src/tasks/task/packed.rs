//! Tasks as their agent told of them.

use std::sync::Arc;

use mesos_api::Message;
use mesos_api::protobuf::{self, Value};
use mesos_api::v1::resource::AllocationInfo;
use mesos_api::v1::{self, AgentId, ExecutorId, FrameworkId, Resource, TaskId, TaskState};
use mesos_resources::{Resources, format, validate};

use super::Task;

/// What the model asks of a task again and again, and the rest in the bytes that came: there may be hundreds of
/// thousands after a failover, and hardly anybody looks at their labels.
#[derive(Clone, Debug)]
pub(super) struct Packed {
    pub(super) id: Arc<TaskId>,
    /// Shared by the tasks of a framework on an agent.
    pub(super) framework: Arc<FrameworkId>,
    /// Shared by the tasks on an agent.
    pub(super) agent: Arc<AgentId>,
    pub(super) executor: Option<Box<ExecutorId>>,
    pub(super) state: TaskState,
    pub(super) status_update_state: Option<TaskState>,
    /// The fields of the `Task` that were not read.
    rest: Box<[u8]>,
}

impl Packed {
    pub(super) fn unpack(&self, resources: &Resources) -> v1::Task {
        let mut rest = v1::Task::default();
        v1::Task {
            task_id: (*self.id).clone(),
            framework_id: (*self.framework).clone(),
            agent_id: (*self.agent).clone(),
            executor_id: self.executor.as_deref().cloned(),
            state: self.state as i32,
            resources: resources.to_protos(),
            status_update_state: self.status_update_state.map(|state| state as i32),
            // They were checked when they came. Text that is no UTF-8 costs a task what hangs on it.
            ..rest.merge_slice(&self.rest).map(|()| rest).unwrap_or_default()
        }
    }
}

/// The numbers of the fields of `Task` that are read.
mod field {
    pub(super) const TASK_ID: u32 = 2;
    pub(super) const FRAMEWORK_ID: u32 = 3;
    pub(super) const EXECUTOR_ID: u32 = 4;
    pub(super) const AGENT_ID: u32 = 5;
    pub(super) const STATE: u32 = 6;
    pub(super) const RESOURCES: u32 = 7;
    pub(super) const STATUS_UPDATE_STATE: u32 = 9;
}

/// The text of an identifier, which is a message with nothing else.
pub(crate) fn text(identifier: &[u8]) -> Result<&str, String> {
    let last = protobuf::fields(identifier).filter(|field| field.number == 1).last();
    match last.map(|field| field.value) {
        Some(Value::Bytes(text)) => {
            std::str::from_utf8(text).map_err(|_| "an identifier is no UTF-8".to_owned())
        }
        _ => Err("an identifier is no text".to_owned()),
    }
}

/// Reads the tasks of one agent. What a task shares with the one before it is not read again: most have the
/// resources of their neighbours.
pub(crate) struct Reader<'a, R> {
    /// The role of a framework whose agent does not say to which one resources are allocated.
    role: R,
    agent: Option<Arc<AgentId>>,
    framework: Option<Arc<FrameworkId>>,
    resources: Known<'a>,
    /// The resources of the task at hand, as they stand in it.
    found: Vec<&'a [u8]>,
    /// Its fields that are not read.
    rest: Vec<&'a [u8]>,
}

/// Resources, and the bytes that they were read from.
#[derive(Default)]
struct Known<'a> {
    bytes: Vec<&'a [u8]>,
    resources: Resources,
    /// Whether the role is of the framework, so that those of another one differ.
    injected: bool,
}

impl<'a, R: Fn(&FrameworkId) -> Result<Option<String>, String>> Reader<'a, R> {
    pub(crate) fn new(role: R) -> Self {
        Self {
            role,
            agent: None,
            framework: None,
            resources: Known::default(),
            found: Vec::new(),
            rest: Vec::new(),
        }
    }

    /// Reads a task whose bytes were [checked](protobuf::check).
    ///
    /// # Errors
    ///
    /// Names the rule that the task breaks.
    pub(crate) fn read(&mut self, task: &'a [u8]) -> Result<Task, String> {
        let (mut id, mut framework, mut agent, mut executor) = ("", "", "", None);
        let (mut state, mut status_update_state) = (TaskState::default(), None);
        self.found.clear();
        self.rest.clear();
        for entry in protobuf::fields(task) {
            match (entry.number, entry.value) {
                (field::TASK_ID, Value::Bytes(value)) => id = text(value)?,
                (field::FRAMEWORK_ID, Value::Bytes(value)) => framework = text(value)?,
                (field::EXECUTOR_ID, Value::Bytes(value)) => executor = Some(text(value)?),
                (field::AGENT_ID, Value::Bytes(value)) => agent = text(value)?,
                (field::STATE, Value::Varint(value)) => state = state_of(value),
                (field::RESOURCES, Value::Bytes(value)) => self.found.push(value),
                (field::STATUS_UPDATE_STATE, Value::Varint(value)) => {
                    status_update_state = Some(state_of(value));
                }
                _ => self.rest.push(entry.raw),
            }
        }
        // What the agent cannot mean: a state that only the master knows.
        if matches!(state, TaskState::TaskUnreachable | TaskState::TaskUnknown) {
            state = TaskState::TaskLost;
        }
        let framework = self.framework(framework);
        let resources = self.resources(&framework)?;
        let packed = Packed {
            id: Arc::new(id.into()),
            framework,
            agent: self.agent(agent),
            executor: executor.map(|id| Box::new(id.into())),
            state,
            status_update_state,
            rest: self.rest.concat().into(),
        };
        Ok(Task::packed(packed, resources))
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
                    self.resources = Known::default();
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
        self.resources = Known { bytes: self.found.clone(), resources: resources.clone(), injected };
        Ok(resources)
    }
}

/// Allocates a resource of which that is not said. Says whether it was such a one.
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

/// The state of this number, of which protobuf takes the lower half; those without a name were left out before.
fn state_of(number: u64) -> TaskState {
    TaskState::try_from(number as i32).unwrap_or_default()
}
