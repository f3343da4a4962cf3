//! Events for subscribers of the operator API.

use std::sync::Arc;

use mesos_api::v1::master::{Event, event};
use mesos_api::v1::{AgentId, FrameworkInfo, TaskState, TaskStatus};

use crate::agents::agent::Agent;
use crate::frameworks::framework::Framework;
use crate::tasks::task::Task;

/// A change to publish on the operator event stream, with the data needed to authorize each subscriber.
#[derive(Clone, Debug)]
pub enum Observation {
    /// A task was launched, or reported by a reregistering agent.
    TaskAdded {
        /// The task.
        task: Arc<Task>,
        /// The task's framework.
        framework: Arc<FrameworkInfo>,
    },
    /// A task's state, health or check result changed.
    TaskUpdated {
        /// The task after the update.
        task: Arc<Task>,
        /// The task's framework.
        framework: Arc<FrameworkInfo>,
        /// The new status.
        status: Box<TaskStatus>,
        /// The latest state, which may be newer than the status.
        state: TaskState,
    },
    /// An agent was added.
    AgentAdded(Arc<Agent>),
    /// An agent was removed. Not emitted for agents marked unreachable or gone.
    AgentRemoved(AgentId),
    /// A framework subscribed for the first time.
    FrameworkAdded(Arc<Framework>),
    /// A framework resubscribed.
    FrameworkUpdated(Arc<Framework>),
    /// A framework was removed.
    FrameworkRemoved(Arc<FrameworkInfo>),
}

impl Observation {
    /// Converts to a v1 event.
    #[must_use]
    pub fn to_event(&self) -> Event {
        match self {
            Self::TaskAdded { task, .. } => {
                Event::task_added(event::TaskAdded { task: task.info().into_owned() })
            }
            Self::TaskUpdated { task, status, state, .. } => Event::task_updated(event::TaskUpdated {
                framework_id: task.framework_id().clone(),
                status: (**status).clone(),
                state: *state as i32,
            }),
            Self::AgentAdded(agent) => Event::agent_added(event::AgentAdded { agent: agent.to_response() }),
            Self::AgentRemoved(id) => Event::agent_removed(event::AgentRemoved { agent_id: id.clone() }),
            Self::FrameworkAdded(framework) => {
                Event::framework_added(event::FrameworkAdded { framework: framework.to_response() })
            }
            Self::FrameworkUpdated(framework) => {
                Event::framework_updated(event::FrameworkUpdated { framework: framework.to_response() })
            }
            Self::FrameworkRemoved(info) => {
                Event::framework_removed(event::FrameworkRemoved { framework_info: (**info).clone() })
            }
        }
    }
}
