//! The JSON representation of frameworks, with their tasks, offers and executors.

use std::iter;
use std::sync::Arc;

use mesos_api::v1::scheduler::OfferConstraints;
use mesos_api::v1::{AgentId, ExecutorInfo};
use mesos_cluster::{Framework, Offer, Snapshot, Task};
use mesos_daemon::model::{self, FrameworkDetails, FrameworkSummary, PendingTask, Resources};
use mesos_resources::Resources as Amounts;
use serde::{Serialize, Serializer};

use super::selection::Selection;
use super::text::{close, element, list, open, separate, write};
use crate::authorization::Visibility;
use crate::document::{DocumentBuilder, FragmentCache, ItemFormat};
use crate::view::View;

/// Renders `/frameworks` with all visible frameworks, or only the one with ID `only`.
pub(crate) fn frameworks_document(
    view: &View,
    visibility: &Visibility,
    only: Option<&str>,
    selection: &Selection<'_>,
) -> Vec<u8> {
    let mut builder = DocumentBuilder::default();
    builder.text().push(b'{');
    frameworks(&mut builder, &view.snapshot, visibility, only, selection);
    // Obsolete and always empty, but clients expect it.
    list(&mut builder, "unregistered_frameworks", |_| {});
    close(builder.text());
    builder.write(&FragmentCache::default(), false).0.parts().concat()
}

/// Appends the `frameworks` and `completed_frameworks` members shared by `/frameworks` and `/state`. They
/// list all visible frameworks, or only the one with ID `only`.
pub(super) fn frameworks<'a>(
    builder: &mut DocumentBuilder<'a>,
    snapshot: &'a Snapshot,
    visibility: &Visibility,
    only: Option<&str>,
    selection: &Selection<'_>,
) {
    let is_wanted = |framework: &&'a Arc<Framework>| {
        only.is_none_or(|only| only == framework.id.value) && visibility.framework(&framework.info)
    };
    list(builder, "frameworks", |builder| {
        let known = snapshot.frameworks.values().filter(is_wanted);
        selection
            .page(known)
            .for_each(|framework| append_framework(builder, framework, visibility, selection));
    });
    list(builder, "completed_frameworks", |builder| {
        let completed = snapshot.completed_frameworks.values().filter(is_wanted);
        selection
            .page(completed)
            .for_each(|framework| append_framework(builder, framework, visibility, selection));
    });
}

/// Appends a framework with its tasks, offers and executors.
fn append_framework<'a>(
    builder: &mut DocumentBuilder<'a>,
    framework: &'a Arc<Framework>,
    visibility: &Visibility,
    selection: &Selection<'_>,
) {
    if selection.is_whole() {
        builder.items(iter::once(framework), ItemFormat::json(write_details));
    } else {
        separate(builder.text());
        open(builder.text(), &selection.pick(Details::new(framework)));
    }
    let info = &framework.info;
    let shown = |task: &&'a Arc<Task>| visibility.task(task, info);
    let mut add = |name: &str, fill: &mut dyn FnMut(&mut DocumentBuilder<'a>)| {
        if selection.has(name) {
            list(builder, name, fill);
        }
    };
    add("tasks", &mut |builder| {
        let pending = framework.pending_tasks.values().filter(|task| visibility.pending_task(task, info));
        pending.for_each(|task| element(builder.text(), &PendingTask { task, framework_id: &framework.id }));
        builder.items(framework.tasks.values().filter(shown), ItemFormat::json(write_task));
    });
    add("unreachable_tasks", &mut |builder| {
        builder.items(framework.unreachable_tasks.values().filter(shown), ItemFormat::json(write_task));
    });
    add("completed_tasks", &mut |builder| {
        builder.items(framework.completed_tasks.values().filter(shown), ItemFormat::json(write_task));
    });
    add("offers", &mut |builder| builder.items(framework.offers.values(), ItemFormat::json(write_offer)));
    add("executors", &mut |builder| {
        let all = framework
            .executors
            .iter()
            .flat_map(|(agent, executors)| executors.values().map(move |executor| (agent, executor)));
        let shown = all.filter(|(_, executor)| visibility.executor(executor, info));
        builder.items(shown, ItemFormat::json(write_executor));
    });
    close(builder.text());
}

/// Serializes a framework without its task, offer and executor lists, leaving the object open.
fn write_details(framework: &Arc<Framework>, _number: u32, text: &mut Vec<u8>) {
    open(text, &Details::new(framework));
}

fn write_task(task: &Arc<Task>, _number: u32, text: &mut Vec<u8>) {
    write(text, &TaskJson(task));
}

fn write_offer(offer: &Arc<Offer>, _number: u32, text: &mut Vec<u8>) {
    write(text, &model::Offer(offer.to_proto()));
}

fn write_executor((agent, info): (&AgentId, &Arc<ExecutorInfo>), _number: u32, text: &mut Vec<u8>) {
    write(text, &Executor { info: model::ExecutorInfo(info), slave_id: &agent.value });
}

/// A framework without its tasks.
#[derive(Serialize)]
pub(super) struct Brief<'a> {
    #[serde(flatten)]
    info: FrameworkSummary<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pid: Option<&'a str>,
    used_resources: Resources,
    offered_resources: Resources,
    active: bool,
    connected: bool,
    recovered: bool,
}

impl<'a> Brief<'a> {
    pub(super) fn new(framework: &'a Framework) -> Self {
        Self {
            info: FrameworkSummary(&framework.info),
            pid: framework.pid(),
            used_resources: sum(framework.used()),
            offered_resources: sum(framework.offered()),
            active: framework.is_active(),
            connected: framework.is_connected(),
            recovered: framework.is_recovered(),
        }
    }
}

fn sum<'a>(parts: impl Iterator<Item = &'a Amounts>) -> Resources {
    parts.map(Resources::from).collect()
}

/// The fields of a framework other than its task, offer and executor lists.
#[derive(Serialize)]
struct Details<'a> {
    #[serde(flatten)]
    brief: Brief<'a>,
    #[serde(flatten)]
    details: FrameworkDetails<'a>,
    registered_time: f64,
    unregistered_time: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    reregistered_time: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    offer_constraints: Option<model::Proto<'a, OfferConstraints>>,
    resources: Resources,
}

impl<'a> Details<'a> {
    fn new(framework: &'a Framework) -> Self {
        let reregistered = framework.reregistered_time != framework.registered_time;
        let brief = Brief::new(framework);
        let resources = [brief.used_resources.clone(), brief.offered_resources.clone()].into_iter().collect();
        Self {
            brief,
            details: FrameworkDetails(&framework.info),
            registered_time: framework.registered_time.as_secs_f64(),
            unregistered_time: framework.unregistered_time.map_or(0.0, |time| time.as_secs_f64()),
            reregistered_time: reregistered.then(|| framework.reregistered_time.as_secs_f64()),
            offer_constraints: framework.offer_constraints.as_deref().map(model::Proto),
            resources,
        }
    }
}

/// A task that is decoded lazily when it is serialized.
pub(super) struct TaskJson<'a>(pub(super) &'a Task);

impl Serialize for TaskJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let task = &*self.0.details();
        // The message's own list comes first, because only it has the resources whose amount is zero.
        if task.resources.is_empty() {
            model::TaskWithResources { task, resources: &self.0.resources }.serialize(serializer)
        } else {
            model::Task(task).serialize(serializer)
        }
    }
}

#[derive(Serialize)]
struct Executor<'a> {
    #[serde(flatten)]
    info: model::ExecutorInfo<'a>,
    slave_id: &'a str,
}
