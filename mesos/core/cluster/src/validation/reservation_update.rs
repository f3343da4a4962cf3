//! Validation of RESERVE operations that have a `source`.

use mesos_api::v1::Resource;
use mesos_api::v1::offer::operation::Reserve;
use mesos_api::v1::resource::{ReservationInfo, reservation_info};

use super::operation::Requester;
use super::{ValidationResult, agent_support};
use crate::Agent;

/// Returns the reservations that an update removes and those that it adds.
pub(crate) fn changes(update: &Reserve) -> (&[ReservationInfo], &[ReservationInfo]) {
    let [old, new] =
        [&update.source, &update.resources].map(|all| all.first().map_or(&[][..], |it| &it.reservations));
    let common = old.iter().zip(new).take_while(|(old, new)| old == new).count();
    (&old[common..], &new[common..])
}

pub(crate) fn check(update: &Reserve, requester: Requester<'_>, agent: &Agent) -> ValidationResult {
    agent_support::require(agent, "source", 10)?;
    for (field, resources) in [("source", &update.source), ("resources", &update.resources)] {
        if resources.windows(2).any(|pair| pair[0].reservations != pair[1].reservations) {
            return Err(format!("All of '{field}' must have the same reservations"));
        }
    }
    let (removed, added) = changes(update);
    if removed.iter().chain(added).any(|it| it.r#type() != reservation_info::Type::Dynamic) {
        return Err("Static reservations cannot be changed".to_owned());
    }
    let existing = agent.total.persistent_volumes().to_protos();
    for volume in &update.source {
        let Some(id) = persistence_id(volume) else { continue };
        let obstacle = if !matches!(requester, Requester::Operator(_)) {
            "only an operator can do so"
        } else if volume.provider_id.is_some() {
            "it belongs to a resource provider"
        } else if !agent.is_connected() {
            "the agent is disconnected"
        } else if existing.iter().filter(|it| persistence_id(it) == Some(id)).count() > 1 {
            "another volume on the agent has the same ID"
        } else {
            continue;
        };
        return Err(format!("Cannot change the reservation of persistent volume '{id}': {obstacle}"));
    }
    Ok(())
}

fn persistence_id(resource: &Resource) -> Option<&str> {
    Some(&resource.disk.as_ref()?.persistence.as_ref()?.id)
}
