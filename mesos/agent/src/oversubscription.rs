//! Oversubscription: polls the resource estimator and the QoS controller.

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Pid};
use mesos_api::v1::ResourceUsage;
use mesos_modules::wire::{EstimateRequest, GetCorrectionsRequest};
use mesos_modules::{QosController, Request, ResourceEstimator};
use mesos_resources::Resources;
use mesos_workload::Input;
use tracing::{info, warn};

use crate::process::AgentProcess;
use crate::usage::usage;

impl AgentProcess {
    /// Starts polling the resource estimator and the QoS controller until the agent exits.
    pub(crate) fn start_oversubscription(&self, cx: &Context<Self>) {
        let config = self.setup.extensions.lending.clone();
        if let Some(estimator) = config.estimator {
            cx.node().run(estimate(cx.pid(), estimator, config.estimate_interval));
        }
        if let Some(controller) = config.controller {
            cx.node().run(correct(cx.pid(), controller, config.correction_interval));
        }
    }
}

async fn estimate(agent: Pid<AgentProcess>, estimator: Arc<dyn ResourceEstimator>, interval: Duration) {
    while let Some(usage) = usage_after(&agent, interval).await {
        let response = estimator.estimate(Request::new(EstimateRequest { usage: Some(usage) })).await;
        let resources = match response {
            Ok(response) => {
                Resources::from_protos(response.into_inner().resources).map_err(|error| error.to_string())
            }
            Err(status) => Err(status.message().to_owned()),
        };
        match resources {
            Ok(resources) => agent.tell(move |agent, cx| agent.step(cx, Input::Oversubscribable(resources))),
            Err(reason) => {
                warn!(reason, "resource estimator failed; keeping the previous estimate")
            }
        }
    }
}

async fn correct(agent: Pid<AgentProcess>, controller: Arc<dyn QosController>, interval: Duration) {
    while let Some(usage) = usage_after(&agent, interval).await {
        let request = Request::new(GetCorrectionsRequest { usage: Some(usage) });
        match controller.get_corrections(request).await {
            Ok(response) => {
                for container in response.into_inner().kill {
                    info!(
                        container = container.value,
                        "preempting an executor at the request of the QoS controller"
                    );
                    agent.tell(move |agent, cx| agent.step(cx, Input::Preempt(container)));
                }
            }
            Err(status) => {
                warn!(reason = status.message(), "failed to get corrections from the QoS controller")
            }
        }
    }
}

/// Sleeps for `wait`, then returns the resource usage, or `None` if the agent has exited.
async fn usage_after(agent: &Pid<AgentProcess>, wait: Duration) -> Option<ResourceUsage> {
    agent.node().clock().sleep(wait).await.ok()?;
    let parts = agent.ask(|agent, _cx| (agent.workload.clone(), Arc::clone(&agent.containerizer)));
    let (workload, containerizer) = parts.await.ok()?;
    Some(usage(&workload, &*containerizer).await)
}
