//! Decoding and validation of an agent's reregistration message.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;
use foldhash::fast::RandomState;
use mesos_api::internal::ReregisterSlaveMessage;
use mesos_api::protobuf::{self, Value};
use mesos_api::v1::{AgentId, AgentInfo, ExecutorInfo, FrameworkId, FrameworkInfo, Resource};
use mesos_resources::{Resources, format};

use crate::agents::announcement::Announcement;
use crate::capabilities::AgentCapabilities;
use crate::frameworks::framework::roles_of;
use crate::resource_limits::Claim;
use crate::tasks::task::{self, Reader, Task, TaskCache, allocate};
use crate::validation;

/// Field numbers of the long lists in `ReregisterSlaveMessage`, and of the path to a completed framework's ID
/// through `Archive.Framework` and `FrameworkInfo`.
mod field {
    pub(super) const TASKS: u32 = 3;
    pub(super) const COMPLETED_FRAMEWORKS: u32 = 5;
    pub(super) const FRAMEWORKS: u32 = 8;
    pub(super) const FRAMEWORK_INFO: u32 = 1;
    pub(super) const ID: u32 = 3;
    pub(super) const COMPLETED_TASKS: u32 = 3;
}

/// A decoded and validated `ReregisterSlaveMessage`.
#[derive(Clone, Debug)]
pub struct AgentReport {
    pub(crate) id: AgentId,
    pub(crate) info: Arc<AgentInfo>,
    pub(crate) checkpointed: Vec<Resource>,
    pub(crate) executors: Vec<ExecutorInfo>,
    /// The tasks of one framework are usually adjacent.
    pub(crate) tasks: Vec<Arc<Task>>,
    pub(crate) frameworks: Vec<Arc<FrameworkInfo>>,
    pub(crate) completed: Vec<CompletedFramework>,
    pub(crate) claim: Claim,
    pub(crate) version: String,
    pub(crate) capabilities: AgentCapabilities,
    pub(crate) resource_version: Option<Vec<u8>>,
    pub(crate) announcement: Option<Arc<Announcement>>,
    pub(crate) has_unproven_hostname: bool,
}

impl AgentReport {
    /// Returns the agent's hostname.
    #[must_use]
    pub fn hostname(&self) -> &str {
        &self.info.hostname
    }

    /// Records that the sender's certificate lacks that hostname.
    pub fn mark_hostname_unproven(&mut self) {
        self.has_unproven_hostname = true;
    }
}

/// A completed framework as archived by an agent. It stays encoded, because the master only needs it if it
/// knows the framework or the agent is deactivated.
#[derive(Clone, Debug)]
pub(crate) struct CompletedFramework {
    pub(crate) id: FrameworkId,
    archived: Bytes,
}

/// A checked `ReregisterSlaveMessage`, with the elements of its long lists still encoded.
#[derive(Default)]
struct Parts<'a> {
    tasks: Vec<&'a [u8]>,
    frameworks: Vec<&'a [u8]>,
    completed: Vec<&'a [u8]>,
    /// The other fields.
    rest: Vec<u8>,
}

impl<'a> Parts<'a> {
    fn of(message: &'a [u8]) -> Self {
        let mut parts = Self::default();
        for entry in protobuf::fields(message) {
            match (entry.number, entry.value) {
                (field::TASKS, Value::Bytes(task)) => parts.tasks.push(task),
                (field::FRAMEWORKS, Value::Bytes(info)) => parts.frameworks.push(info),
                (field::COMPLETED_FRAMEWORKS, Value::Bytes(archived)) => parts.completed.push(archived),
                _ => parts.rest.extend_from_slice(entry.raw),
            }
        }
        parts
    }
}

/// A decoder for agent reregistration messages.
///
/// Decoding is independent of the cluster state and takes about as long as applying the result. After a
/// failover, when all agents reregister at once, it should run on other threads.
#[derive(Debug, Default)]
pub struct ReportReader {
    /// A cache of validated frameworks, keyed by their encoding. Most agents report the same frameworks.
    frameworks: HashMap<Box<[u8]>, Arc<FrameworkInfo>, RandomState>,
    /// The size of the cached encodings in bytes.
    cached_bytes: usize,
    tasks: TaskCache,
}

/// The capacity of a reader's framework cache in bytes.
const CACHE_BYTES_MAX: usize = 128 << 10;

impl ReportReader {
    /// Decodes and validates a message, keeping only the parts that are needed.
    ///
    /// # Errors
    ///
    /// Returns a description of the missing field or the violated rule. All parts of the message must be
    /// valid and consistent with each other.
    pub fn read(&mut self, message: &Bytes) -> Result<AgentReport, String> {
        let checked = protobuf::check::<ReregisterSlaveMessage>(message);
        let bytes = match checked.map_err(|error| protobuf::describe(&error))? {
            Cow::Borrowed(_) => message.clone(),
            Cow::Owned(usual) => usual.into(),
        };
        let parts = Parts::of(&bytes);
        let rest: ReregisterSlaveMessage =
            protobuf::decode(&parts.rest).map_err(|error| protobuf::describe(&error))?;
        let frameworks = parts.frameworks.iter().map(|info| self.framework(info));
        let frameworks: Vec<_> = frameworks.collect::<Result<_, _>>()?;
        let by_id = validation::agent::frameworks(&frameworks)?;
        validation::agent::reregister(&rest, &by_id)?;
        // Agents without MULTI_ROLE omit the allocation role, which is then the framework's only role.
        let only_role = |framework: &FrameworkId| match by_id.get(framework).map(|info| roles_of(info)) {
            Some(roles) if roles.len() == 1 => Ok(roles.first().cloned()),
            _ => Err(format!("resources of framework {framework} have no allocation role")),
        };
        let mut reader = Reader::new(only_role, &mut self.tasks);
        let tasks = parts.tasks.iter().map(|task| reader.read(task).map(Arc::new));
        let tasks: Vec<_> = tasks.collect::<Result<_, _>>()?;
        validation::agent::tasks(&rest, &by_id, &tasks)?;
        let completed =
            parts.completed.iter().map(|archived| CompletedFramework::read(bytes.slice_ref(archived)));
        let completed = completed.collect::<Result<_, _>>()?;
        let mut executors = rest.executor_infos;
        format::upgrade_all(&mut executors);
        for executor in &mut executors {
            let Some(framework) = &executor.framework_id else { continue };
            for resource in &mut executor.resources {
                allocate(resource, || only_role(framework))?;
            }
        }
        let (mut info, mut checkpointed) = (rest.slave, rest.checkpointed_resources);
        format::upgrade_all(&mut info);
        format::upgrade_all(&mut checkpointed);
        // The `AgentInfo` is retained for every agent, so drop the spare capacity.
        info.resources = with_exact_capacity(info.resources);
        let of_executors: Vec<_> = executors
            .iter()
            .filter_map(|it| Resources::from_protos(it.resources.iter().cloned()).ok())
            .collect();
        let of_tasks = tasks.iter().map(|task| -> &Resources { &task.resources });
        Ok(AgentReport {
            claim: Claim::of(&info).covering(of_tasks.chain(&of_executors)),
            id: info.id.clone().ok_or("Agent ID is missing")?,
            info: Arc::new(info),
            checkpointed,
            executors,
            tasks,
            completed,
            version: rest.version.unwrap_or_default(),
            capabilities: AgentCapabilities::new(&rest.agent_capabilities),
            resource_version: rest.resource_version_uuid.map(|uuid| uuid.value),
            announcement: Announcement::read(message)?.map(Arc::new),
            has_unproven_hostname: false,
            frameworks,
        })
    }

    fn framework(&mut self, bytes: &[u8]) -> Result<Arc<FrameworkInfo>, String> {
        if let Some(info) = self.frameworks.get(bytes) {
            return Ok(Arc::clone(info));
        }
        let info: Arc<FrameworkInfo> =
            Arc::new(protobuf::decode(bytes).map_err(|error| protobuf::describe(&error))?);
        validation::framework::info(&info)?;
        self.cached_bytes += bytes.len();
        if self.cached_bytes > CACHE_BYTES_MAX {
            *self = Self::default();
        } else {
            self.frameworks.insert(bytes.into(), Arc::clone(&info));
        }
        Ok(info)
    }
}

impl CompletedFramework {
    fn read(archived: Bytes) -> Result<Self, String> {
        let info = messages(&archived, field::FRAMEWORK_INFO).last().unwrap_or_default();
        // A missing ID becomes the empty ID, which matches no framework.
        let id = messages(info, field::ID).last().map(task::id_value).transpose()?.unwrap_or_default();
        Ok(Self { id: id.into(), archived })
    }

    /// Decodes the framework's description, unless it is invalid.
    pub(crate) fn info(&self) -> Option<FrameworkInfo> {
        protobuf::decode(messages(&self.archived, field::FRAMEWORK_INFO).last()?).ok()
    }

    /// Decodes the framework's tasks, skipping invalid ones.
    pub(crate) fn tasks(&self) -> Vec<Task> {
        let mut cache = TaskCache::default();
        // Completed tasks hold no resources.
        let mut reader = Reader::new(|_: &FrameworkId| Ok(None), &mut cache);
        let tasks = messages(&self.archived, field::COMPLETED_TASKS);
        tasks.filter_map(|task| reader.read(task).ok()).collect()
    }
}

/// Moves the elements to a vector of exact capacity. Shrinking in place would not oblige the memory allocator
/// to release anything.
fn with_exact_capacity<T>(mut list: Vec<T>) -> Vec<T> {
    let mut exact = Vec::with_capacity(list.len());
    exact.append(&mut list);
    exact
}

/// Returns the encoded messages in a singular or repeated field.
fn messages(bytes: &[u8], number: u32) -> impl Iterator<Item = &[u8]> {
    protobuf::fields(bytes).filter_map(move |field| match field.value {
        Value::Bytes(message) if field.number == number => Some(message),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use mesos_api::internal::archive;
    use mesos_api::v1::{ExecutorInfo, Label, Labels, TaskState, TaskStatus, Uuid, framework_info};
    use mesos_api::v1::{Task as TaskProto, resource::AllocationInfo};
    use stout::WireMessage;

    use super::*;

    fn task(id: &str) -> TaskProto {
        let label = Label { key: "tier".into(), value: Some("web".into()) };
        TaskProto {
            name: "a task".into(),
            task_id: id.into(),
            framework_id: "f".into(),
            executor_id: Some("e".into()),
            agent_id: "a".into(),
            state: TaskState::TaskRunning as i32,
            resources: Resources::parse("cpus:0.5;ports:[1-2]", "*").unwrap().to_protos(),
            statuses: vec![TaskStatus { task_id: id.into(), healthy: Some(true), ..TaskStatus::default() }],
            status_update_state: Some(TaskState::TaskStarting as i32),
            status_update_uuid: Some(vec![7; 16]),
            labels: Some(Labels { labels: vec![label] }),
            ..TaskProto::default()
        }
    }

    fn message() -> ReregisterSlaveMessage {
        ReregisterSlaveMessage {
            slave: AgentInfo { id: Some("a".into()), hostname: "h".into(), ..AgentInfo::default() },
            frameworks: vec![FrameworkInfo {
                id: Some("f".into()),
                role: Some("web".into()),
                ..FrameworkInfo::default()
            }],
            executor_infos: vec![ExecutorInfo {
                executor_id: "e".into(),
                framework_id: Some("f".into()),
                resources: Resources::parse("mem:32", "*").unwrap().to_protos(),
                ..ExecutorInfo::default()
            }],
            tasks: vec![task("t"), task("u")],
            ..ReregisterSlaveMessage::default()
        }
    }

    fn read(message: &ReregisterSlaveMessage) -> Result<AgentReport, String> {
        ReportReader::default().read(&message.encode_wire().into())
    }

    fn reencoded(task: &Task) -> TaskProto {
        let mut bytes = Vec::new();
        task.encode_into(&mut bytes);
        protobuf::decode(&bytes).unwrap()
    }

    #[test]
    fn role_of_one_framework_is_not_reused_for_another() {
        let mut reader = ReportReader::default();
        for role in ["web", "batch"] {
            let mut message = message();
            message.frameworks[0].role = Some(role.into());
            let report = reader.read(&message.encode_wire().into()).unwrap();
            assert_eq!(report.tasks[0].role(), Some(role));
        }
    }

    #[test]
    fn inconsistent_report_is_rejected() {
        let rejected = |change: fn(&mut ReregisterSlaveMessage), error: &str| {
            let mut message = message();
            change(&mut message);
            let found = read(&message).unwrap_err();
            assert!(found.contains(error), "{found} instead of {error}");
        };
        assert!(read(&message()).is_ok());
        rejected(|it| it.slave.id = None, "Agent ID is missing");
        rejected(|it| it.slave.id = Some("a/b".into()), "invalid characters");
        rejected(|it| it.frameworks.push(it.frameworks[0].clone()), "duplicate FrameworkID");
        rejected(|it| it.frameworks[0].id = None, "Framework has no FrameworkID");
        rejected(
            |it| it.executor_infos[0].framework_id = Some("g".into()),
            "Executor has an invalid FrameworkID",
        );
        rejected(|it| it.executor_infos.push(it.executor_infos[0].clone()), "duplicate ExecutorID");
        rejected(|it| it.tasks[0].task_id = "".into(), "Task has an invalid TaskID");
        rejected(|it| it.tasks[0].agent_id = "b".into(), "Task has an invalid SlaveID");
        rejected(|it| it.tasks[0].framework_id = "g".into(), "g");
        rejected(|it| it.tasks[0].executor_id = Some("x".into()), "Task has an invalid ExecutorID");
        rejected(|it| it.tasks.push(it.tasks[0].clone()), "duplicate TaskID");
        rejected(|it| it.tasks[1].resources[0].name = "".into(), "Task uses invalid resources");
        rejected(|it| it.resource_version_uuid = Some(Uuid { value: vec![1] }), "is not a valid UUID");
    }

    #[test]
    fn identical_frameworks_are_cached_up_to_a_size_limit() {
        let mut reader = ReportReader::default();
        let mut named = |name: &str| {
            let mut message = message();
            message.frameworks[0].name = name.to_owned();
            reader.read(&message.encode_wire().into()).unwrap().frameworks.remove(0)
        };
        let first = named("one");
        assert_eq!(named("another").name, "another");
        assert!(Arc::ptr_eq(&first, &named("one")));
        let long = named(&"x".repeat(CACHE_BYTES_MAX));
        assert_eq!((Arc::strong_count(&first), Arc::strong_count(&long)), (1, 1));
    }

    #[test]
    fn finished_task_may_refer_to_an_exited_executor() {
        let mut message = message();
        message.executor_infos.clear();
        message.tasks.iter_mut().for_each(|task| task.set_state(TaskState::TaskFinished));
        assert!(read(&message).is_ok());
    }

    /// Agents without MULTI_ROLE omit the allocation role.
    #[test]
    fn tasks_are_preserved_and_get_an_allocation_role() {
        let report = read(&message()).unwrap();
        for (found, mut expected) in report.tasks.iter().zip([task("t"), task("u")]) {
            for resource in &mut expected.resources {
                resource.allocation_info = Some(AllocationInfo { role: Some("web".into()) });
            }
            assert_eq!(*found.info(), expected);
            assert_eq!(reencoded(found), expected);
            let ids = (found.framework_id(), found.agent_id(), found.id());
            assert_eq!(ids, (&expected.framework_id, &expected.agent_id, &expected.task_id));
            assert_eq!(found.executor_id(), expected.executor_id.as_ref());
            assert_eq!(
                (found.state(), found.reported_state()),
                (TaskState::TaskRunning, TaskState::TaskStarting)
            );
            assert_eq!(found.resources.to_protos(), expected.resources);
        }
        let allocation = &report.executors[0].resources[0].allocation_info;
        assert_eq!(allocation.as_ref().unwrap().role(), "web");
    }

    #[test]
    fn multi_role_framework_requires_an_allocation_role() {
        let mut message = message();
        let capability = framework_info::capability::Type::MultiRole as i32;
        message.frameworks[0] = FrameworkInfo {
            id: Some("f".into()),
            roles: vec!["a".into(), "b".into()],
            capabilities: vec![framework_info::Capability { r#type: Some(capability) }],
            ..FrameworkInfo::default()
        };
        assert!(read(&message).unwrap_err().contains("have no allocation role"));
    }

    #[test]
    fn unreachable_state_from_an_agent_becomes_lost() {
        let mut message = message();
        message.tasks[0].set_state(TaskState::TaskUnreachable);
        let report = read(&message).unwrap();
        assert_eq!(report.tasks[0].info().state(), TaskState::TaskLost);
    }

    /// An invalid label must not prevent the agent from reregistering.
    #[test]
    fn task_with_invalid_utf8_keeps_its_essential_fields() {
        let mut bytes = message().encode_wire();
        let at = bytes.windows(4).position(|window| window == b"tier").unwrap();
        bytes[at] = 0xff;
        let report = ReportReader::default().read(&bytes.into()).unwrap();
        let info = report.tasks[0].info();
        assert_eq!((info.labels.as_ref(), &info.task_id), (None, &"t".into()));
        assert_eq!(info.resources.len(), 2);
        assert_eq!(reencoded(&report.tasks[0]), *info);
    }

    #[test]
    fn completed_tasks_are_decoded_on_demand() {
        let finished = TaskProto { state: TaskState::TaskFinished as i32, ..task("over") };
        let mut message = message();
        message.completed_frameworks.push(archive::Framework {
            framework_info: FrameworkInfo { id: Some("g".into()), ..FrameworkInfo::default() },
            pid: None,
            tasks: vec![finished.clone()],
        });
        let report = read(&message).unwrap();
        assert_eq!(report.completed[0].id, "g".into());
        let info = report.completed[0].tasks()[0].info().into_owned();
        assert_eq!((info.labels, info.statuses), (finished.labels, finished.statuses));
    }
}
