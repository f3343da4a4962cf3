//! `/viewer`: what the user of the web UI may see.

use std::collections::BTreeMap;

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object};
use mesos_cluster::Snapshot;
use mesos_resources::Resources;
use serde_json::json;

use crate::authorization::Visibility;
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

const ACTIONS: &[Action] = &[Action::ViewFlags, Action::AccessMesosLog];

/// Those who may not read the metrics get some of them, computed from only the objects that they may view.
pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let approvers = gate::approvers(&master, &request, ACTIONS).await?;
    let mut viewer = json!({
        "principal": gate::subject(&request).principal,
        "may_view_flags": approvers.allow(Action::ViewFlags, Object::any),
        "may_view_logs": approvers.allow(Action::AccessMesosLog, Object::any),
    });
    if gate::authorize_metrics(&master, &request).await.is_ok() {
        return Ok(Response::json(viewer.to_string()));
    }
    let visibility = gate::visibility(&master, &request).await?;
    let renderer = view.identity.renderer.clone();
    gate::work(&renderer, move || {
        viewer["own_metrics"] = json!(own_metrics(&view.snapshot, &visibility));
        Response::json(viewer.to_string())
    })
    .await
}

fn own_metrics(snapshot: &Snapshot, visibility: &Visibility) -> BTreeMap<String, f64> {
    let mut metrics = Metrics::default();
    metrics.add("elected", 1.0);
    metrics.add("slaves_unreachable", snapshot.unreachable_agents.len() as f64);
    let connection = |is_connected| if is_connected { "connected" } else { "disconnected" };
    for agent in snapshot.agents.values() {
        metrics.add(&format!("slaves_{}", connection(agent.is_connected())), 1.0);
        metrics.add_resources("total", &agent.total);
    }
    for framework in snapshot.frameworks.values().filter(|it| visibility.framework(&it.info)) {
        metrics.add(&format!("frameworks_{}", connection(framework.is_connected())), 1.0);
        let tasks = framework.tasks.values().chain(framework.unreachable_tasks.values());
        for task in tasks.filter(|task| !task.state().is_terminal() && visibility.task(task, &framework.info))
        {
            metrics.add(&task.state().as_str_name().to_lowercase().replace("task_", "tasks_"), 1.0);
            if task.holds_resources() {
                metrics.add_resources("used", &task.resources);
            }
        }
    }
    metrics.0
}

#[derive(Default)]
struct Metrics(BTreeMap<String, f64>);

impl Metrics {
    fn add(&mut self, name: &str, amount: f64) {
        *self.0.entry(format!("master/{name}")).or_default() += amount;
    }

    fn add_resources(&mut self, suffix: &str, resources: &Resources) {
        for name in ["cpus", "mem", "disk", "gpus"] {
            if let Some(amount) = resources.get_scalar(name) {
                self.add(&format!("{name}_{suffix}"), amount.as_f64());
            }
        }
    }
}
