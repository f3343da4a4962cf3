//! JSON models of tasks and their statuses.

use std::collections::BTreeMap;

use mesos_api::v1;
use mesos_api::v1::TaskState;
use serde::ser::{Serialize, SerializeMap, Serializer};

use super::resources::Resources;
use super::value::{Labels, Proto};

/// The JSON model of a running or completed task.
#[derive(Clone, Copy, Debug)]
pub struct Task<'a>(pub &'a v1::Task);

impl Serialize for Task<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let resources = &self.0.resources[..];
        serialize_task(self.0, &Resources::from(resources), role_of(resources), serializer)
    }
}

/// The same as [`Task`], for a task whose resources are kept beside its message.
#[derive(Clone, Copy, Debug)]
pub struct TaskWithResources<'a> {
    /// The task. Its own list of resources is ignored.
    pub task: &'a v1::Task,
    /// The task's resources.
    pub resources: &'a mesos_resources::Resources,
}

impl Serialize for TaskWithResources<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let role = self.resources.iter().next().and_then(|resource| resource.allocation_role());
        serialize_task(self.task, &Resources::from(self.resources), role.unwrap_or("*"), serializer)
    }
}

fn serialize_task<S: Serializer>(
    task: &v1::Task,
    resources: &Resources,
    role: &str,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let mut map = serializer.serialize_map(None)?;
    map.serialize_entry("id", &task.task_id.value)?;
    map.serialize_entry("name", &task.name)?;
    map.serialize_entry("framework_id", &task.framework_id.value)?;
    map.serialize_entry("executor_id", task.executor_id.as_ref().map_or("", |id| &id.value))?;
    map.serialize_entry("slave_id", &task.agent_id.value)?;
    map.serialize_entry("state", task.state().as_str_name())?;
    map.serialize_entry("resources", resources)?;
    map.serialize_entry("role", role)?;
    let statuses: Vec<TaskStatus<'_>> = task.statuses.iter().map(TaskStatus).collect();
    map.serialize_entry("statuses", &statuses)?;
    if let Some(user) = &task.user {
        map.serialize_entry("user", user)?;
    }
    if let Some(labels) = &task.labels {
        map.serialize_entry("labels", &Labels(labels))?;
    }
    if let Some(discovery) = &task.discovery {
        map.serialize_entry("discovery", &Proto(discovery))?;
    }
    if let Some(container) = &task.container {
        map.serialize_entry("container", &Proto(&mesos_api::redact::container(container)))?;
    }
    if let Some(check) = &task.health_check {
        map.serialize_entry("health_check", &Proto(&**check))?;
    }
    if !task.limits.is_empty() {
        map.serialize_entry("limits", &Limits(&task.limits))?;
    }
    map.end()
}

/// A task that has been launched but has not reached its agent yet. It is shown as staging.
#[derive(Clone, Copy, Debug)]
pub struct PendingTask<'a> {
    /// The task.
    pub task: &'a v1::TaskInfo,
    /// The framework that launched the task.
    pub framework_id: &'a v1::FrameworkId,
}

impl Serialize for PendingTask<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let info = self.task;
        let task = v1::Task {
            task_id: info.task_id.clone(),
            name: info.name.clone(),
            framework_id: self.framework_id.clone(),
            executor_id: info.executor.as_ref().map(|executor| executor.executor_id.clone()),
            agent_id: info.agent_id.clone(),
            state: TaskState::TaskStaging as i32,
            resources: info.resources.clone(),
            labels: info.labels.clone(),
            discovery: info.discovery.clone(),
            container: info.container.clone(),
            limits: info.limits.clone(),
            ..v1::Task::default()
        };
        Task(&task).serialize(serializer)
    }
}

/// The JSON model of resource limits.
struct Limits<'a>(&'a BTreeMap<String, v1::value::Scalar>);

impl Serialize for Limits<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let value =
            |limit: f64| if limit.is_finite() { serde_json::Value::from(limit) } else { "Infinity".into() };
        serializer.collect_map(self.0.iter().map(|(name, limit)| (name, value(limit.value))))
    }
}

/// Returns the role that the resources are allocated to, which is the same for all resources of a task or
/// executor.
pub(super) fn role_of(resources: &[v1::Resource]) -> &str {
    let allocation = resources.first().and_then(|resource| resource.allocation_info.as_ref());
    allocation.map_or("*", |allocation| allocation.role())
}

/// The JSON model of a task status.
#[derive(Clone, Copy, Debug)]
pub struct TaskStatus<'a>(pub &'a v1::TaskStatus);

impl Serialize for TaskStatus<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let status = self.0;
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("state", status.state().as_str_name())?;
        map.serialize_entry("timestamp", &status.timestamp())?;
        if let Some(labels) = &status.labels {
            map.serialize_entry("labels", &Labels(labels))?;
        }
        if let Some(container) = &status.container_status {
            map.serialize_entry("container_status", &ContainerStatus(container))?;
        }
        if let Some(healthy) = status.healthy {
            map.serialize_entry("healthy", &healthy)?;
        }
        map.end()
    }
}

/// The JSON model of a running container's status.
#[derive(Clone, Copy, Debug)]
pub struct ContainerStatus<'a>(pub &'a v1::ContainerStatus);

impl Serialize for ContainerStatus<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let status = self.0;
        let mut map = serializer.serialize_map(None)?;
        if let Some(id) = &status.container_id {
            map.serialize_entry("container_id", &Proto(id))?;
        }
        if !status.network_infos.is_empty() {
            let infos: Vec<NetworkInfo<'_>> = status.network_infos.iter().map(NetworkInfo).collect();
            map.serialize_entry("network_infos", &infos)?;
        }
        if let Some(info) = &status.cgroup_info {
            map.serialize_entry("cgroup_info", &Proto(info))?;
        }
        map.end()
    }
}

/// The JSON model of a container's network configuration.
#[derive(Clone, Copy, Debug)]
pub struct NetworkInfo<'a>(pub &'a v1::NetworkInfo);

impl Serialize for NetworkInfo<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let info = self.0;
        let mut map = serializer.serialize_map(None)?;
        if !info.groups.is_empty() {
            map.serialize_entry("groups", &info.groups)?;
        }
        if let Some(labels) = &info.labels {
            map.serialize_entry("labels", &Labels(labels))?;
        }
        if !info.ip_addresses.is_empty() {
            let addresses: Vec<_> = info.ip_addresses.iter().map(Proto).collect();
            map.serialize_entry("ip_addresses", &addresses)?;
        }
        if let Some(name) = &info.name {
            map.serialize_entry("name", name)?;
        }
        if !info.port_mappings.is_empty() {
            let mappings: Vec<_> = info.port_mappings.iter().map(Proto).collect();
            map.serialize_entry("port_mappings", &mappings)?;
        }
        map.end()
    }
}
