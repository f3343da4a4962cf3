//! The object of an authorization request.

use std::fmt;
use std::sync::Arc;

use mesos_api::v1::quota::QuotaInfo;
use mesos_api::v1::{
    CommandInfo, ContainerId, ContainerInfo, ExecutorInfo, FrameworkInfo, MachineId, Resource, Task,
    TaskInfo, WeightInfo,
};

/// The target of an action. The empty object means any object.
///
/// An object can have several parts, such as a task and its framework, and an authorizer uses those that it
/// needs. The parts are reference counted, so building an object does not copy them.
///
/// ```
/// use mesos_access::Object;
/// use mesos_api::v1::FrameworkInfo;
///
/// let framework = FrameworkInfo { user: "root".to_owned(), ..Default::default() };
/// let object = Object::any().with_framework(framework);
/// assert!(!object.is_any());
/// ```
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Object {
    /// A name: a role, a principal, a path.
    pub value: Option<Arc<str>>,
    /// A framework.
    pub framework: Option<Arc<FrameworkInfo>>,
    /// A running or completed task.
    pub task: Option<Arc<Task>>,
    /// A task to be launched.
    pub task_info: Option<Arc<TaskInfo>>,
    /// An executor.
    pub executor: Option<Arc<ExecutorInfo>>,
    /// The quota of a role.
    pub quota: Option<Arc<QuotaInfo>>,
    /// The weight of a role.
    pub weight: Option<Arc<WeightInfo>>,
    /// A resource.
    pub resource: Option<Arc<Resource>>,
    /// A command.
    pub command: Option<Arc<CommandInfo>>,
    /// A container.
    pub container: Option<Arc<ContainerId>>,
    /// The image and volumes of a container to be launched.
    container_info: Option<Arc<ContainerInfo>>,
    /// A machine.
    pub machine: Option<Arc<MachineId>>,
}

/// Generates a builder method for each part.
macro_rules! parts {
    ($( $method:ident $field:ident: $part:ty, $what:literal; )*) => {
        impl Object {
            $(
                #[doc = concat!("Returns the object with ", $what, ".")]
                #[must_use]
                pub fn $method(mut self, part: impl Into<Arc<$part>>) -> Object {
                    self.$field = Some(part.into());
                    self
                }
            )*
        }
    };
}

parts! {
    with_framework framework: FrameworkInfo, "a framework";
    with_task task: Task, "a running or completed task";
    with_task_info task_info: TaskInfo, "a task to be launched";
    with_executor executor: ExecutorInfo, "an executor";
    with_quota quota: QuotaInfo, "the quota of a role";
    with_weight weight: WeightInfo, "the weight of a role";
    with_resource resource: Resource, "a resource";
    with_command command: CommandInfo, "a command";
    with_container container: ContainerId, "a container";
    with_container_info container_info: ContainerInfo, "the image and volumes of a container";
    with_machine machine: MachineId, "a machine";
}

impl Object {
    /// Returns the empty object, which means any object.
    #[must_use]
    pub fn any() -> Object {
        Object::default()
    }

    /// Returns an object identified by a name.
    #[must_use]
    pub fn of_value(value: impl Into<Arc<str>>) -> Object {
        Object { value: Some(value.into()), ..Object::default() }
    }

    /// Returns the names of the images of a [container to be launched](Object::with_container_info), and of its volumes.
    #[must_use]
    pub fn images(&self) -> Vec<&str> {
        let Some(container) = self.container_info.as_deref() else { return Vec::new() };
        let own = container.mesos.iter().filter_map(|mesos| mesos.image.as_ref());
        let of_volumes = container.volumes.iter().filter_map(|volume| volume.image.as_ref());
        let mut names = Vec::from_iter(container.docker.as_ref().map(|docker| docker.image.as_str()));
        for image in own.chain(of_volumes) {
            names.extend(image.docker.as_ref().map(|docker| docker.name.as_str()));
            names.extend(image.appc.as_ref().map(|appc| appc.name.as_str()));
        }
        names
    }

    /// Returns whether this is the empty object, which means any object.
    #[must_use]
    pub fn is_any(&self) -> bool {
        *self == Object::default()
    }
}

/// A short form for messages: the first part that has a name.
impl fmt::Display for Object {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let named: [Option<(&str, &str)>; 8] = [
            self.value.as_ref().map(|value| ("", &**value)),
            self.task.as_ref().map(|task| ("task ", task.task_id.value.as_str())),
            self.task_info.as_ref().map(|task| ("task ", task.task_id.value.as_str())),
            self.executor.as_ref().map(|executor| ("executor ", executor.executor_id.value.as_str())),
            self.container.as_ref().map(|container| ("container ", container.value.as_str())),
            self.framework.as_ref().map(|framework| ("framework ", framework.name.as_str())),
            self.resource.as_ref().map(|resource| ("resource ", resource.name.as_str())),
            self.machine.as_ref().map(|machine| ("machine ", machine.hostname())),
        ];
        match named.into_iter().flatten().next() {
            Some((kind, name)) => write!(formatter, "{kind}'{name}'"),
            None if self.is_any() => formatter.write_str("any object"),
            None => formatter.write_str("an object"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn display_shows_the_most_specific_part() {
        let framework =
            Object::any().with_framework(FrameworkInfo { name: "f".to_owned(), ..Default::default() });
        assert_eq!(framework.to_string(), "framework 'f'");
        assert_eq!(framework.with_task(Task::default()).to_string(), "task ''");
        assert_eq!(Object::any().to_string(), "any object");
        assert_eq!(Object::any().with_weight(WeightInfo::default()).to_string(), "an object");
    }
}
