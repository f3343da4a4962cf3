//! Filtering of events for subscribers of the operator API.

use mesos_api::v1::master::Event;
use mesos_cluster::Observation;

use super::state;
use crate::authorization::Visibility;

/// Returns whether a subscriber with this visibility may receive the change.
pub(crate) fn is_visible(observation: &Observation, visibility: &Visibility) -> bool {
    match observation {
        Observation::TaskAdded { task, framework } | Observation::TaskUpdated { task, framework, .. } => {
            visibility.framework(framework) && visibility.task(task, framework)
        }
        Observation::FrameworkAdded(framework) | Observation::FrameworkUpdated(framework) => {
            visibility.framework(&framework.info)
        }
        Observation::FrameworkRemoved(info) => visibility.framework(info),
        Observation::AgentAdded(_) | Observation::AgentRemoved(_) => true,
    }
}

/// Returns the event for a change, omitting resources that the subscriber may not view.
pub(crate) fn event(observation: &Observation, visibility: &Visibility) -> Event {
    let mut event = match observation {
        Observation::FrameworkAdded(it) => Observation::FrameworkAdded(visibility.restrict(it)).to_event(),
        Observation::FrameworkUpdated(it) => {
            Observation::FrameworkUpdated(visibility.restrict(it)).to_event()
        }
        _ => observation.to_event(),
    };
    if let (Observation::FrameworkRemoved(info), Some(removed)) = (observation, &mut event.framework_removed)
        && visibility.is_shared(info)
    {
        removed.framework_info.roles.retain(|role| visibility.role(role));
    }
    if let Some(added) = &mut event.agent_added {
        state::hide_resources(&mut added.agent, visibility);
    }
    event
}
