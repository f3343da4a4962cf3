//! The ACCEPT call up to authorization: validation of its offers and operations.

use std::sync::Arc;

use mesos_access::{Action, Object, Subject};
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::Type;
use mesos_api::v1::scheduler::call;
use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{AgentId, FrameworkId, OperationState, TaskInfo, TaskState};
use mesos_resources::{Resources, format, validate};

use crate::cluster::Cluster;
use crate::offers::acceptance::{Acceptance, Planned, PlannedTask};
use crate::operations::authorization::auth_requests_for;
use crate::operations::feedback::OperationRef;
use crate::operations::storage::convert_to_legacy_type;
use crate::pending::PendingAuthorization;
use crate::step::Step;
use crate::tasks::status::MasterUpdate;
use crate::validation;
use crate::validation::check::infer_health_check_type;

/// Returns the tasks that an operation launches.
fn tasks_of(operation: &Operation) -> &[TaskInfo] {
    match operation.r#type() {
        Type::Launch => operation.launch.as_ref().map_or(&[], |launch| &launch.task_infos),
        Type::LaunchGroup => operation.launch_group.as_ref().map_or(&[], |launch| &launch.task_group.tasks),
        _ => &[],
    }
}

impl Cluster {
    pub(crate) fn accept(&mut self, id: &FrameworkId, accept: call::Accept, cx: &mut Step<'_>) {
        for operation in accept.operations.iter().filter(|it| it.r#type() == Type::Launch) {
            match tasks_of(operation).is_empty() {
                false => self.counters.messages_launch_tasks += 1,
                true => self.counters.messages_decline_offers += 1,
            }
        }
        if let Err(error) = validation::offer::accepted(&accept.offer_ids, id, &self.state) {
            self.reject_acceptance(id, &accept, &error, cx);
            return;
        }
        let mut offered = Resources::new();
        let mut place = None;
        for offer in &accept.offer_ids {
            let number = self.state.offer(offer).map(|offer| offer.number);
            if let Some(offer) = number.and_then(|number| self.take_offer(number)) {
                offered += &offer.resources;
                place = Some((offer.agent.clone(), offer.role.clone()));
            }
        }
        let Some((agent, role)) = place else { return };
        let mut plan = Vec::with_capacity(accept.operations.len());
        for operation in accept.operations {
            if let Some(planned) = self.plan(id, operation, &role, cx) {
                plan.push(planned);
            }
        }
        let mut acceptance =
            Acceptance { framework: id.clone(), agent, offered, filters: accept.filters, plan };
        let auth_requests = self.prepare_authorization(&mut acceptance);
        let subject = self.framework(id).map(|framework| Subject::of_framework(&framework.info));
        let place = (acceptance.framework.clone(), acceptance.agent.clone());
        let token = self.authorize(
            subject.unwrap_or_default(),
            auth_requests,
            PendingAuthorization::Accept(acceptance),
            cx,
        );
        if self.authorizations.contains_key(&token) {
            if let Some(framework) = self.framework_mut(&place.0) {
                framework.accepting.insert(token);
            }
            if let Some(agent) = self.agent_mut(&place.1) {
                agent.accepting.insert(token);
            }
        }
    }

    /// Rejects an ACCEPT call with invalid offers. Any valid offers are recovered, and the tasks and
    /// operations are dropped.
    fn reject_acceptance(&mut self, id: &FrameworkId, accept: &call::Accept, error: &str, cx: &mut Step<'_>) {
        cx.warn(format!("ACCEPT call of framework {id} used invalid offers: {error}"));
        for offer in &accept.offer_ids {
            if let Some(offer) = self.state.offer(offer).filter(|offer| *offer.framework == *id) {
                self.return_offer(offer.number, None, false, cx);
            }
        }
        let message = format!("Task launched with invalid offers: {error}");
        for task in accept.operations.iter().flat_map(tasks_of) {
            self.drop_task(id, task, Reason::InvalidOffers, &message, cx);
        }
        for operation in accept.operations.iter().filter(|operation| operation.id.is_some()) {
            let message = format!("Operation attempted with invalid offers: {error}");
            self.drop_operation(
                id,
                &OperationRef::of(operation),
                OperationState::OperationDropped,
                &message,
                cx,
            );
        }
    }

    /// Runs the initial validation of an operation and fills in the fields that later checks need.
    fn plan(
        &mut self,
        id: &FrameworkId,
        mut operation: Operation,
        role: &str,
        cx: &mut Step<'_>,
    ) -> Option<Planned> {
        let r#type = operation.r#type();
        let validated = match validate::operation(&mut operation) {
            Err(error) => Err(error.to_string()),
            Ok(()) if matches!(r#type, Type::Launch | Type::LaunchGroup) && operation.id.is_some() => {
                Err("The `id` field was set on this operation, but launch operations report through task \
                     status updates"
                    .to_owned())
            }
            Ok(()) => convert_to_legacy_type(&mut operation),
        };
        if let Err(error) = validated {
            let reason = match r#type {
                Type::LaunchGroup => Reason::TaskGroupInvalid,
                _ => Reason::TaskInvalid,
            };
            for task in tasks_of(&operation) {
                self.fail_task(id, task, reason, &error, cx);
            }
            if tasks_of(&operation).is_empty() {
                let named = OperationRef::of(&operation);
                self.drop_operation(id, &named, OperationState::OperationError, &error, cx);
            }
            return None;
        }
        format::allocate_all(&mut operation, role);
        let waiting = |info: TaskInfo| PlannedTask { info: Arc::new(info), listed: false };
        match operation.r#type() {
            Type::Launch => {
                let tasks = operation.launch.unwrap_or_default().task_infos;
                Some(Planned::Launch(tasks.into_iter().map(|task| waiting(complete(task, id))).collect()))
            }
            Type::LaunchGroup => {
                let launch = operation.launch_group.unwrap_or_default();
                let executor = Box::new(launch.executor);
                let tasks = launch.task_group.tasks.into_iter().map(|mut task| {
                    task.executor.get_or_insert_with(|| (*executor).clone());
                    waiting(task)
                });
                let tasks = tasks.collect();
                Some(Planned::LaunchGroup { executor, tasks })
            }
            Type::Reserve
            | Type::Unreserve
            | Type::Create
            | Type::Destroy
            | Type::GrowVolume
            | Type::ShrinkVolume => Some(Planned::Convert { operation: Box::new(operation), auth_count: 0 }),
            Type::CreateVolume
            | Type::DestroyVolume
            | Type::CreateBlock
            | Type::DestroyBlock
            | Type::CreateDisk
            | Type::DestroyDisk => Some(Planned::Storage { operation: Box::new(operation), auth_count: 0 }),
            Type::Unknown => None,
        }
    }

    /// Marks the tasks as pending and returns the authorization requests, in order.
    fn prepare_authorization(&mut self, acceptance: &mut Acceptance) -> Vec<(Action, Object)> {
        let Acceptance { framework: id, agent, plan, .. } = acceptance;
        let Some(info) = self.framework(id).map(|framework| Arc::clone(&framework.info)) else {
            return Vec::new();
        };
        let mut all = Vec::new();
        for planned in plan {
            match planned {
                Planned::Launch(tasks) | Planned::LaunchGroup { tasks, .. } => {
                    for task in tasks {
                        task.listed = self.add_pending(id, agent, &task.info);
                        let object = Object::any()
                            .with_task_info(Arc::clone(&task.info))
                            .with_framework(Arc::clone(&info));
                        all.push((Action::RunTask, object));
                    }
                }
                Planned::Convert { operation, auth_count } | Planned::Storage { operation, auth_count } => {
                    let requested = auth_requests_for(operation);
                    *auth_count = requested.len();
                    all.extend(requested);
                }
            }
        }
        all
    }

    fn add_pending(&mut self, id: &FrameworkId, agent: &AgentId, task: &Arc<TaskInfo>) -> bool {
        let Some(framework) = self.framework_mut(id) else { return false };
        if framework.pending_tasks.contains_key(&task.task_id) {
            return false;
        }
        framework.pending_tasks.insert(task.task_id.clone(), Arc::clone(task));
        // The task's own agent ID may be wrong, so track it under the agent of the offers.
        if let Some(agent) = self.agent_mut(agent) {
            agent.pending_tasks.entry(id.clone()).or_default().insert(task.task_id.clone(), Arc::clone(task));
        }
        true
    }

    /// Reports a task that never reached its agent as TASK_DROPPED or TASK_LOST.
    pub(crate) fn drop_task(
        &mut self,
        id: &FrameworkId,
        task: &TaskInfo,
        reason: Reason,
        message: &str,
        cx: &mut Step<'_>,
    ) {
        let aware = self.framework(id).is_some_and(|it| it.capabilities.partition_aware);
        let state = if aware { TaskState::TaskDropped } else { TaskState::TaskLost };
        self.report_unlaunched_task(id, task, state, reason, message, cx);
    }

    /// Reports an invalid or unauthorized task as TASK_ERROR.
    pub(crate) fn fail_task(
        &mut self,
        id: &FrameworkId,
        task: &TaskInfo,
        reason: Reason,
        message: &str,
        cx: &mut Step<'_>,
    ) {
        self.report_unlaunched_task(id, task, TaskState::TaskError, reason, message, cx);
    }

    pub(crate) fn report_unlaunched_task(
        &mut self,
        id: &FrameworkId,
        task: &TaskInfo,
        state: TaskState,
        reason: Reason,
        message: &str,
        cx: &mut Step<'_>,
    ) {
        let update = MasterUpdate {
            framework: id,
            agent: Some(&task.agent_id),
            task: &task.task_id,
            executor: None,
            state,
            reason,
            message,
        }
        .update(cx);
        self.counters.count_terminal_state(id, state);
        self.counters.count_terminal_reason(state, Source::Master, reason);
        self.forward(id, update, None, cx);
    }
}

/// Fills in the task fields that older schedulers omit.
fn complete(mut task: TaskInfo, framework: &FrameworkId) -> TaskInfo {
    if let Some(executor) = &mut task.executor {
        executor.framework_id.get_or_insert_with(|| framework.clone());
    }
    if let Some(check) = &mut task.health_check {
        infer_health_check_type(check);
    }
    task
}
