//! Authorization and dispatch of operator actions.

use std::sync::Arc;

use mesos_access::{Action, Object, Subject};
use mesos_api::internal::ShutdownMessage;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{AgentId, FrameworkId, MachineId, TaskState};
use mesos_registry::Operation;
use stout::Time;

use super::secrets;
use crate::agents::removal::Departure;
use crate::agents::transition::Transition;
use crate::cluster::Cluster;
use crate::connection::RequestId;
use crate::effect::{Effect, OperatorError, ToAgent};
use crate::input::OperatorAction;
use crate::pending::{PendingAuthorization, Write};
use crate::step::Step;
use crate::validation;

pub(crate) const NO_AGENT: &str = "No agent found with specified ID";
const MARKED_GONE: &str = "Agent has been marked gone";

impl Cluster {
    pub(crate) fn reply(&self, request: RequestId, result: Result<(), OperatorError>, cx: &mut Step<'_>) {
        cx.push(Effect::Reply { request, result });
    }

    pub(crate) fn operator(
        &mut self,
        request: RequestId,
        subject: Subject,
        mut action: OperatorAction,
        cx: &mut Step<'_>,
    ) {
        match &mut action {
            OperatorAction::SetQuota { info, .. } => {
                Arc::make_mut(info).principal.clone_from(&subject.principal);
            }
            OperatorAction::UpdateQuota { configs, .. } => {
                configs.iter_mut().for_each(|config| config.principal.clone_from(&subject.principal));
            }
            _ => {}
        }
        let action = match self.operator_operation(request, &subject, action) {
            Ok(Ok((operation, auth_requests))) => {
                self.authorize(
                    subject,
                    auth_requests,
                    PendingAuthorization::OperatorOperation(operation),
                    cx,
                );
                return;
            }
            Ok(Err(error)) => {
                self.reply(request, Err(error), cx);
                return;
            }
            Err(action) => action,
        };
        match self.validate_action(&action) {
            Ok(auth_requests) => {
                let pending =
                    PendingAuthorization::Operator { request, action, principal: subject.principal.clone() };
                self.authorize(subject, auth_requests, pending, cx);
            }
            Err(error) => self.reply(request, Err(error), cx),
        }
    }

    /// Validates an action and returns its authorization requests.
    fn validate_action(&self, action: &OperatorAction) -> Result<Vec<(Action, Object)>, OperatorError> {
        let invalid = OperatorError::Invalid;
        let about_machines = |action: Action, machines: &[MachineId]| {
            let object = |id: &MachineId| Object::any().with_machine(id.clone());
            machines.iter().map(|id| (action, object(id))).collect::<Vec<_>>()
        };
        Ok(match action {
            OperatorAction::Teardown(id) => {
                let Some(framework) = self.framework(id) else {
                    return Err(invalid("No framework found with specified ID".to_owned()));
                };
                let object = match &framework.info.principal {
                    Some(principal) => {
                        Object::of_value(principal.as_str()).with_framework(framework.info.clone())
                    }
                    None => Object::any(),
                };
                vec![(Action::TeardownFramework, object)]
            }
            OperatorAction::KillTask(kill) => vec![(Action::KillTask, self.check_kill(kill)?)],
            OperatorAction::SetSecret(secret) => secrets::check(&secret.info.role, &secret.info.name)?,
            OperatorAction::RemoveSecret((role, name)) => secrets::check(role, name)?,
            OperatorAction::MarkAgentGone(_) | OperatorAction::ReleaseVolumeOwner(_) => {
                vec![(Action::MarkAgentGone, Object::any())]
            }
            OperatorAction::DrainAgent { config, .. } => {
                Self::check_drain(config)?;
                vec![(Action::DrainAgent, Object::any())]
            }
            OperatorAction::DeactivateAgent(_) => vec![(Action::DeactivateAgent, Object::any())],
            OperatorAction::ReactivateAgent(_) => vec![(Action::ReactivateAgent, Object::any())],
            OperatorAction::SetQuota { info, .. } => self.check_set_quota(info)?,
            OperatorAction::RemoveQuota(role) => self.check_remove_quota(role)?,
            OperatorAction::UpdateQuota { configs, .. } => self.check_update_quota(configs)?,
            OperatorAction::UpdateWeights(infos) => self.check_weights(infos)?,
            OperatorAction::UpdateMaintenanceSchedule(schedule) => {
                validation::maintenance::schedule(schedule, &self.state).map_err(invalid)?;
                // Machines that leave the schedule are authorized too. Without any machines, the action
                // itself still needs authorization.
                let windows = self.state.schedules.iter().chain([schedule]).flat_map(|it| &it.windows);
                let machines: Vec<_> =
                    windows.flat_map(|window| window.machine_ids.iter().cloned()).collect();
                match machines.is_empty() {
                    true => vec![(Action::UpdateMaintenanceSchedule, Object::any())],
                    false => about_machines(Action::UpdateMaintenanceSchedule, &machines),
                }
            }
            OperatorAction::PlanMaintenance { machines, .. } => {
                validation::maintenance::machines(machines).map_err(invalid)?;
                about_machines(Action::UpdateMaintenanceSchedule, machines)
            }
            OperatorAction::StartMaintenance(machines) => {
                self.check_start(machines)?;
                about_machines(Action::StartMaintenance, machines)
            }
            OperatorAction::StopMaintenance(machines) => {
                self.check_stop(machines)?;
                about_machines(Action::StopMaintenance, machines)
            }
            OperatorAction::Reserve { .. }
            | OperatorAction::Unreserve { .. }
            | OperatorAction::CreateVolumes { .. }
            | OperatorAction::DestroyVolumes { .. }
            | OperatorAction::GrowVolume { .. }
            | OperatorAction::ShrinkVolume { .. } => return Err(invalid(NO_AGENT.to_owned())),
        })
    }

    pub(crate) fn operator_authorized(
        &mut self,
        request: RequestId,
        action: OperatorAction,
        principal: Option<String>,
        allowed: bool,
        cx: &mut Step<'_>,
    ) {
        if !allowed {
            self.reply(request, Err(OperatorError::Forbidden), cx);
            return;
        }
        match action {
            OperatorAction::Teardown(id) => self.teardown_by_operator(request, &id, cx),
            OperatorAction::KillTask(kill) => {
                let result = self.kill_by_operator(kill, principal, cx);
                self.reply(request, result, cx);
            }
            OperatorAction::MarkAgentGone(id) => self.mark_gone(Some(request), id, cx),
            OperatorAction::DrainAgent { agent, config } => {
                self.deactivate_agent(request, agent, Some(config), cx);
            }
            OperatorAction::DeactivateAgent(id) => self.deactivate_agent(request, id, None, cx),
            OperatorAction::ReactivateAgent(id) => self.reactivate_agent(request, id, cx),
            OperatorAction::SetQuota { info, force } => self.set_quota(request, info, force, cx),
            OperatorAction::RemoveQuota(role) => self.remove_quota(request, role, cx),
            OperatorAction::UpdateQuota { configs, force } => self.update_quota(request, &configs, force, cx),
            OperatorAction::UpdateWeights(infos) => self.update_weights(request, infos, cx),
            OperatorAction::UpdateMaintenanceSchedule(schedule) => {
                self.update_schedule(request, schedule, cx);
            }
            OperatorAction::PlanMaintenance { machines, unavailability } => {
                self.plan_maintenance(request, machines, unavailability, cx);
            }
            OperatorAction::StartMaintenance(machines) => self.start_maintenance(request, machines, cx),
            OperatorAction::StopMaintenance(machines) => self.stop_maintenance(request, machines, cx),
            OperatorAction::ReleaseVolumeOwner(id) => self.release_volume_owner(request, &id, cx),
            OperatorAction::SetSecret(secret) => self.set_secret(request, secret, cx),
            OperatorAction::RemoveSecret(key) => self.remove_secret(request, key, cx),
            // These are authorized separately, as operator operations.
            OperatorAction::Reserve { .. }
            | OperatorAction::Unreserve { .. }
            | OperatorAction::CreateVolumes { .. }
            | OperatorAction::DestroyVolumes { .. }
            | OperatorAction::GrowVolume { .. }
            | OperatorAction::ShrinkVolume { .. } => {}
        }
    }

    fn teardown_by_operator(&mut self, request: RequestId, id: &FrameworkId, cx: &mut Step<'_>) {
        let result = match self.framework(id) {
            Some(_) => {
                self.remove_framework(id, cx);
                Ok(())
            }
            None => Err(OperatorError::Invalid(format!("No framework found with ID {id}"))),
        };
        self.reply(request, result, cx);
    }

    /// Marks an agent gone. `request` is `None` if this completes a drain with `mark_gone` set.
    pub(crate) fn mark_gone(&mut self, request: Option<RequestId>, id: AgentId, cx: &mut Step<'_>) {
        if self.state.gone_agents.contains_key(&id) {
            self.reply_if_requested(request, Ok(()), cx);
            return;
        }
        let busy = match self.transitions.get(&id) {
            None | Some(Transition::Reregistering) => None,
            Some(Transition::MarkingGone) => Some("already being transitioned to gone"),
            Some(Transition::Removing) => Some("being transitioned to removed"),
            Some(Transition::MarkingUnreachable) => Some("being transitioned to unreachable"),
        };
        let rejection = match busy {
            Some(busy) => OperatorError::Unavailable(format!("Agent '{id}' is {busy}")),
            None if !self.knows_agent(&id) => OperatorError::NotFound(format!("Agent '{id}' not found")),
            None => {
                cx.info(format!("marking agent {id} gone"));
                self.transitions.insert(id.clone(), Transition::MarkingGone);
                let when = cx.now;
                let operation = Operation::MarkGone { id: id.clone(), at: when };
                self.write(operation, Write::MarkGone { request, agent: id, when }, cx);
                return;
            }
        };
        self.reply_if_requested(request, Err(rejection), cx);
    }

    fn reply_if_requested(
        &mut self,
        request: Option<RequestId>,
        result: Result<(), OperatorError>,
        cx: &mut Step<'_>,
    ) {
        match (request, result) {
            (Some(request), result) => self.reply(request, result, cx),
            (None, Err(error)) => cx.warn(format!("failed to mark drained agent gone: {error}")),
            (None, Ok(())) => {}
        }
    }

    pub(crate) fn marked_gone(
        &mut self,
        request: Option<RequestId>,
        id: &AgentId,
        when: Time,
        result: Result<(), String>,
        cx: &mut Step<'_>,
    ) {
        self.end_transition(id, Transition::MarkingGone);
        if let Err(error) = result {
            self.reply_if_requested(request, Err(OperatorError::Conflict(error)), cx);
            return;
        }
        self.forget_deactivation(id);
        // Apache Mesos does not record this in memory for unregistered agents until the next failover.
        self.state.gone_agents.insert(id.clone(), when);
        self.state.recovered_agents.remove(id);
        self.release_volumes_of_gone_agents(cx);
        if self.state.unreachable_agents.remove(id).is_some() {
            let end = (TaskState::TaskGoneByOperator, Reason::AgentRemovedByOperator);
            self.complete_unreachable_tasks(id, end, MARKED_GONE, cx);
        }
        if let Some(agent) = self.agent(id) {
            let to = agent.peer.connection;
            let message = ShutdownMessage { message: Some(MARKED_GONE.to_owned()) };
            cx.send(to, ToAgent::Shutdown(message));
            self.drop_agent(id, Departure::Gone, MARKED_GONE, cx);
        }
        self.reply_if_requested(request, Ok(()), cx);
    }
}
