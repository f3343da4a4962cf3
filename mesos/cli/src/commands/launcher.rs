//! The scheduler behind `mesos run` and `mesos execute`. It launches its tasks once, on the first valid offer that
//! fits, and reports their progress.

pub(super) mod deadline;
pub(super) mod expiry;
pub(super) mod waits;

use std::time::Duration;

use mesos_api::v1::agent_info::capability::Type as AgentCapability;
use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::scheduler::call;
use mesos_api::v1::scheduler::event::Subscribed;
use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{
    AgentId, ExecutorInfo, Filters, FrameworkId, Offer, TaskGroupInfo, TaskInfo, TaskStatus,
};
use mesos_resources::Resources;
use mesos_scheduler::{Driver, Running, Scheduler};
use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::agent_name::agents;
use crate::api::Api;
use crate::output::{multiline, plain};

/// Interval at which a kill is retried until the task terminates. A newly started master knows only the tasks
/// of agents that have reregistered.
pub(super) const KILL_INTERVAL: Duration = Duration::from_secs(1);

/// Time for which an offer that does not fit is refused. A larger offer is not affected.
const NO_FIT_FILTER: Filters = Filters { refuse_seconds: Some(300.0) };

/// Maximum time to wait for an agent's capabilities.
const CAPABILITIES_TIMEOUT: Duration = Duration::from_secs(2);

/// The tasks to launch: independent tasks, or a task group with its executor.
#[derive(Clone)]
pub(super) struct Plan {
    pub(super) tasks: Vec<TaskInfo>,
    pub(super) group: Option<ExecutorInfo>,
}

/// Volumes to attach to the first task of a plan.
#[derive(Clone)]
pub(super) struct Attachments {
    pub(super) agent: AgentId,
    /// The volumes' resources, with their container paths and modes.
    pub(super) resources: Resources,
}

impl Attachments {
    fn are_in(&self, offer: &Offer) -> bool {
        offer.agent_id == self.agent && unallocated(offer).is_some_and(|all| all.contains(&self.resources))
    }
}

/// A progress event from the scheduler.
pub(super) enum LaunchEvent {
    /// No master is accepting the subscription, for the given reason.
    Unavailable(String),
    Subscribed(FrameworkId),
    /// A call was rejected. This is not necessarily fatal.
    Rejected(String),
    /// None of the offers fits: the required resources and those of each offer.
    NoFit {
        needed: String,
        offers: Vec<String>,
    },
    Launched(AgentId),
    /// The agent does not support limits, so the tasks were launched without them.
    LimitsOmitted,
    /// The offer was rescinded before the launch reached the master. No task has started, and another offer is awaited.
    Rescinded,
    Update(Box<TaskStatus>),
    /// A fatal framework error.
    Error(String),
}

/// The message for [`LaunchEvent::Rescinded`].
pub(super) const RESCINDED: &str = "the master rescinded the offer before the launch; waiting for another";

/// The message for [`LaunchEvent::LimitsOmitted`].
pub(super) const LIMITS_OMITTED: &str =
    "the agent lacks TASK_RESOURCE_LIMITS, so it may limit the task to its request (--resources)";

enum Stage {
    AwaitingOffer,
    /// The master has dropped this many of the tasks because of an invalid offer.
    Launched {
        dropped: usize,
    },
}

pub(super) struct Launcher {
    plan: Plan,
    stage: Stage,
    attachments: Option<Attachments>,
    /// The master to ask whether an agent supports limits, if the tasks may run without them.
    optional_limits: Option<(Api, Handle)>,
    events: mpsc::UnboundedSender<LaunchEvent>,
}

impl Launcher {
    pub(super) fn new(plan: Plan) -> (Self, mpsc::UnboundedReceiver<LaunchEvent>) {
        let (events, receiver) = mpsc::unbounded_channel();
        (
            Self { plan, stage: Stage::AwaitingOffer, attachments: None, optional_limits: None, events },
            receiver,
        )
    }

    /// Restricts the launch to offers that contain these volumes.
    pub(super) fn with_attachments(self, attachments: Option<Attachments>) -> Self {
        Self { attachments, ..self }
    }

    /// Omits the tasks' limits on an agent that does not support them, according to `master`.
    pub(super) fn with_optional_limits(self, master: Api) -> Self {
        let has_limits = self.plan.tasks.iter().any(|task| !task.limits.is_empty());
        Self { optional_limits: has_limits.then(|| (master, Handle::current())), ..self }
    }

    fn launch(&self, driver: &Driver, offer: Offer) {
        let (driver, attachments) = (driver.clone(), self.attachments.clone());
        let (mut plan, agent) = (self.plan.clone(), offer.agent_id.clone());
        let accept = move |plan: Plan| {
            let operation = plan.operation(&offer, attachments.as_ref());
            driver.accept([offer.id], vec![operation], forever());
        };
        let Some((master, runtime)) = &self.optional_limits else { return accept(plan) };
        let (master, events) = (master.clone(), self.events.clone());
        runtime.spawn(async move {
            if lacks_limits(&master, &agent).await {
                plan.tasks.iter_mut().for_each(|task| task.limits.clear());
                let _ = events.send(LaunchEvent::LimitsOmitted);
            }
            accept(plan);
        });
    }

    fn emit(&self, events: LaunchEvent) {
        // The receiver may already have been dropped.
        let _ = self.events.send(events);
    }
}

impl Scheduler for Launcher {
    fn subscribed(&mut self, _driver: &Driver, subscribed: Subscribed) {
        self.emit(LaunchEvent::Subscribed(subscribed.framework_id));
    }

    fn offers(&mut self, driver: &Driver, offers: Vec<Offer>) {
        if let Stage::Launched { .. } = self.stage {
            driver.decline(offers.into_iter().map(|offer| offer.id), forever());
            return;
        }
        let plan = &self.plan;
        let needed = plan.resources();
        let (offers, others): (Vec<_>, Vec<_>) = offers
            .into_iter()
            .partition(|offer| self.attachments.as_ref().is_none_or(|all| all.are_in(offer)));
        let on_offer: Vec<_> = offers.iter().map(|offer| text(&offer.resources)).collect();
        let mut rest: Vec<_> = others.into_iter().map(|offer| offer.id).collect();
        let mut chosen = None;
        for offer in offers {
            match &chosen {
                None if plan.fits(&offer) => chosen = Some(offer),
                _ => rest.push(offer.id),
            }
        }
        match chosen {
            Some(offer) => {
                let agent = offer.agent_id.clone();
                self.launch(driver, offer);
                driver.suppress(Vec::new());
                self.stage = Stage::Launched { dropped: 0 };
                self.emit(LaunchEvent::Launched(agent));
            }
            None if on_offer.is_empty() => {}
            None => self.emit(LaunchEvent::NoFit { needed, offers: on_offer }),
        }
        if !rest.is_empty() {
            driver.decline(rest, Some(NO_FIT_FILTER));
        }
    }

    fn update(&mut self, driver: &Driver, status: TaskStatus) {
        let is_dropped = status.source() == Source::Master && status.reason() == Reason::InvalidOffers;
        match &mut self.stage {
            Stage::Launched { dropped } if is_dropped => {
                *dropped += 1;
                if *dropped == self.plan.tasks.len() {
                    self.stage = Stage::AwaitingOffer;
                    driver.revive(Vec::new());
                    self.emit(LaunchEvent::Rescinded);
                }
            }
            _ => self.emit(LaunchEvent::Update(Box::new(status))),
        }
    }

    fn unavailable(&mut self, _driver: &Driver, reason: String) {
        self.emit(LaunchEvent::Unavailable(plain(&reason)));
    }

    fn refused(&mut self, _driver: &Driver, kind: call::Type, text: String) {
        // If the launch is rejected, there is nothing to wait for. Other calls are retried, or their events
        // are redelivered.
        let text = multiline(&text);
        self.emit(match kind {
            call::Type::Accept => LaunchEvent::Error(text),
            _ => LaunchEvent::Rejected(format!("{}: {text}", kind.as_str_name())),
        });
    }

    fn error(&mut self, _driver: &Driver, text: String) {
        self.emit(LaunchEvent::Error(multiline(&text)));
    }
}

/// Returns whether the master lists the agent without support for `TaskInfo.limits`. If it does not list
/// the agent, its validation of the launch decides.
async fn lacks_limits(master: &Api, id: &AgentId) -> bool {
    let Ok(Ok(listed)) = tokio::time::timeout(CAPABILITIES_TIMEOUT, agents(master)).await else {
        return false;
    };
    listed.iter().find(|agent| agent.agent_info.id.as_ref() == Some(id)).is_some_and(|agent| {
        agent.capabilities.iter().all(|it| it.r#type() != AgentCapability::TaskResourceLimits)
    })
}

/// Maximum number of offers listed in a message.
const OFFERS_MAX: usize = 3;

/// Describes the required resources and the offers that were too small.
pub(super) fn describe_no_fit(needed: &str, offers: &[String]) -> String {
    let listed = offers.get(..OFFERS_MAX).unwrap_or(offers).join(", or ");
    match offers.len() {
        1 => format!("the task needs {needed}, but the offer has {listed}"),
        count @ 2..=OFFERS_MAX => format!("the task needs {needed}, but the {count} offers have {listed}"),
        count => format!("the task needs {needed}, but the {count} offers have {listed}, ..."),
    }
}

/// Tears down the framework, which makes the master kill its remaining tasks.
///
/// # Errors
///
/// Returns the reason if the master did not confirm the teardown.
pub(super) async fn teardown(running: Running, timeout: Duration) -> Result<(), String> {
    running.driver().teardown();
    match tokio::time::timeout(timeout, running.wait()).await {
        Ok(result) => result.map(drop).map_err(|error| plain(&error.to_string())),
        Err(_) => Err("the master did not respond".to_owned()),
    }
}

/// Resolves at the given time, or never.
pub(super) async fn until(at: Option<Instant>) {
    match at {
        Some(at) => tokio::time::sleep_until(at).await,
        None => std::future::pending().await,
    }
}

fn text(resources: &[mesos_api::v1::Resource]) -> String {
    match Resources::from_protos(resources.iter().cloned()) {
        Ok(mut resources) => {
            resources.unallocate();
            plain(&resources.to_string())
        }
        Err(error) => plain(&error.to_string()),
    }
}

fn unallocated(offer: &Offer) -> Option<Resources> {
    let mut resources = Resources::from_protos(offer.resources.clone()).ok()?;
    resources.unallocate();
    Some(resources)
}

/// Returns a filter that declines resources effectively forever, since nothing else will be launched.
fn forever() -> Option<Filters> {
    Some(Filters { refuse_seconds: Some(365.0 * 24.0 * 3600.0) })
}

impl Plan {
    /// Returns the resources of each task, followed by those of the group's executor.
    fn parts(&self) -> impl Iterator<Item = &Vec<mesos_api::v1::Resource>> {
        let tasks = self.tasks.iter().map(|task| &task.resources);
        tasks.chain(self.group.iter().map(|executor| &executor.resources))
    }

    fn resources(&self) -> String {
        text(&self.parts().flatten().cloned().collect::<Vec<_>>())
    }

    /// Returns whether the offer can hold all tasks and the executor together.
    fn fits(&self, offer: &Offer) -> bool {
        self.place(offer).is_some()
    }

    /// Assigns offered resources to each of the [parts](Self::parts), or returns `None` if they do not fit.
    fn place(&self, offer: &Offer) -> Option<Vec<Resources>> {
        let mut left = unallocated(offer)?;
        self.parts()
            .map(|part| {
                let wanted = Resources::from_protos(part.clone()).ok()?;
                let found = left.find(&wanted)?;
                left -= &found;
                Some(found)
            })
            .collect()
    }

    /// Builds the operation that launches the plan on an offer that it [fits](Self::fits).
    fn operation(mut self, offer: &Offer, attachments: Option<&Attachments>) -> Operation {
        let mut places = self.place(offer).unwrap_or_default().into_iter();
        for task in &mut self.tasks {
            task.agent_id = offer.agent_id.clone();
            task.resources = places.next().unwrap_or_default().to_protos();
        }
        if let (Some(task), Some(attachments)) = (self.tasks.first_mut(), attachments) {
            task.resources.extend(attachments.resources.to_protos());
        }
        let Some(mut executor) = self.group else {
            return Operation::launch(operation::Launch { task_infos: self.tasks });
        };
        executor.resources = places.next().unwrap_or_default().to_protos();
        executor.framework_id = Some(offer.framework_id.clone());
        let task_group = TaskGroupInfo { tasks: self.tasks };
        Operation::launch_group(operation::LaunchGroup { executor, task_group })
    }
}
