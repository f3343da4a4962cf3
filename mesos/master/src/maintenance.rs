//! Read access to the maintenance schedule and status.

use std::collections::BTreeMap;
use std::time::Duration;

use libprocess::Pid;
use libprocess::http::Request;
use mesos_access::{Action, Object};
use mesos_api::v1::allocator::InverseOfferStatus;
use mesos_api::v1::machine_info::Mode;
use mesos_api::v1::maintenance::{ClusterStatus, Schedule, cluster_status::DrainingMachine};
use mesos_api::v1::{AgentId, FrameworkId, MachineId};
use mesos_auth::Approvers;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::view::View;

/// Frameworks' responses to inverse offers, by agent.
pub(crate) type Statuses = BTreeMap<AgentId, BTreeMap<FrameworkId, InverseOfferStatus>>;

/// The timeout for the allocator to return inverse offer statuses.
const STATUSES_TIMEOUT: Duration = Duration::from_secs(5);

/// Returns the schedule, omitting machines that the client may not view.
pub(crate) async fn schedule(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
) -> Result<Schedule, Rejection> {
    let action = Action::GetMaintenanceSchedule;
    let approvers = gate::approvers(master, request, &[Action::GetMaintenanceSchedule]).await?;
    let mut windows = Vec::new();
    for window in view.snapshot.schedules.iter().flat_map(|schedule| &schedule.windows) {
        let mut window = window.clone();
        window.machine_ids.retain(|machine| is_visible(&approvers, action, machine));
        if !window.machine_ids.is_empty() {
            windows.push(window);
        }
    }
    Ok(Schedule { windows })
}

/// Returns the draining and down machines that the client may view.
pub(crate) async fn status(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
) -> Result<ClusterStatus, Rejection> {
    let action = Action::GetMaintenanceStatus;
    let approvers = gate::approvers(master, request, &[Action::GetMaintenanceStatus]).await?;
    let statuses = statuses(master).await?;
    let mut status = ClusterStatus::default();
    for machine in view.snapshot.machines.values() {
        let id = &machine.info.id;
        if !is_visible(&approvers, action, id) {
            continue;
        }
        match machine.info.mode() {
            Mode::Up => {}
            Mode::Draining => {
                let responses = machine.agents.keys().filter_map(|agent| statuses.get(agent));
                let statuses = responses.flat_map(|responses| responses.values().cloned()).collect();
                status.draining_machines.push(DrainingMachine { id: id.clone(), statuses });
            }
            Mode::Down => status.down_machines.push(id.clone()),
        }
    }
    Ok(status)
}

fn is_visible(approvers: &Approvers, action: Action, machine: &MachineId) -> bool {
    approvers.allow(action, || Object::any().with_machine(machine.clone()))
}

/// Requests the inverse offer statuses from the allocator. Returns no statuses if the request fails or times
/// out.
async fn statuses(master: &Pid<MasterProcess>) -> Result<Statuses, Rejection> {
    let statuses = gate::ask(master, |master, _cx| master.allocation.inverse_offer_statuses()).await?;
    let in_time = master.node().clock().timeout(STATUSES_TIMEOUT, statuses).await;
    Ok(in_time.and_then(Result::ok).unwrap_or_default())
}
