//! The features of agents that announce none, as those of Apache Mesos.
//!
//! The master asks such an agent over HTTP, once for each registration, and only when a client wants to know.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use libprocess::Context;
use libprocess::http::{Client, ClientError, HeaderMap, Method, StatusCode};
use mesos_api::v1::AgentId;
use mesos_cluster::Agent;
use mesos_task_options::features::{Feature, Settings};
use serde_json::Value;
use stout::Time;
use tracing::warn;

use crate::process::MasterProcess;
use crate::webui::agent_url;

const IN_FLIGHT_MAX: usize = 32;
const TIMEOUT: Duration = Duration::from_secs(5);
/// The least time between two searches for such agents, and between two attempts for one of them.
const SEARCH_INTERVAL: Duration = Duration::from_millis(200);
const RETRY_DELAY: Duration = Duration::from_secs(15);
const FLAGS_BYTES_MAX: usize = 4 << 20;

/// The results so far, by agent.
#[derive(Clone, Default)]
pub(crate) struct Inferred(Arc<BTreeMap<AgentId, Entry>>);

#[derive(Clone)]
struct Entry {
    /// The registration that it is about. An agent may return with other flags, or as another release.
    registered: Time,
    outcome: Outcome,
}

#[derive(Clone)]
enum Outcome {
    Pending,
    Failed { retry_at: Time },
    Known(BTreeSet<Feature>),
}

#[derive(Default)]
pub(crate) struct FeatureInference {
    inferred: Inferred,
    queued: Vec<AgentId>,
    in_flight: usize,
    next_search_at: Time,
}

fn registered_at(agent: &Agent) -> Time {
    agent.reregistered_time.unwrap_or(agent.registered_time)
}

impl Inferred {
    fn outcome(&self, agent: &Agent) -> Option<&Outcome> {
        self.0
            .get(&agent.id)
            .filter(|entry| entry.registered == registered_at(agent))
            .map(|entry| &entry.outcome)
    }

    pub(crate) fn of(&self, agent: &Agent) -> Option<&BTreeSet<Feature>> {
        match self.outcome(agent)? {
            Outcome::Known(features) => Some(features),
            Outcome::Pending | Outcome::Failed { .. } => None,
        }
    }
}

impl MasterProcess {
    /// Returns what is known, and starts to ask the other agents.
    pub(crate) fn infer_features(&mut self, cx: &mut Context<Self>) -> Inferred {
        if self.feature_inference.next_search_at <= cx.now() {
            self.feature_inference.next_search_at = cx.now() + SEARCH_INTERVAL;
            self.queue_silent_agents(cx.now());
            self.ask_queued_agents(cx);
        }
        self.feature_inference.inferred.clone()
    }

    fn queue_silent_agents(&mut self, now: Time) {
        let FeatureInference { inferred, queued, .. } = &mut self.feature_inference;
        let mut entries = BTreeMap::new();
        for agent in self.cluster.state().agents.values().filter(|agent| agent.announcement.is_none()) {
            let outcome = match inferred.outcome(agent) {
                Some(Outcome::Failed { retry_at }) if *retry_at <= now => None,
                outcome => outcome.cloned(),
            };
            if outcome.is_none() {
                queued.push(agent.id.clone());
            }
            let outcome = outcome.unwrap_or(Outcome::Pending);
            entries.insert(agent.id.clone(), Entry { registered: registered_at(agent), outcome });
        }
        *inferred = Inferred(Arc::new(entries));
    }

    fn ask_queued_agents(&mut self, cx: &mut Context<Self>) {
        while self.feature_inference.in_flight < IN_FLIGHT_MAX
            && let Some(id) = self.feature_inference.queued.pop()
        {
            let Some(agent) = self.cluster.state().agent(&id) else { continue };
            let registered = registered_at(agent);
            let asked = ask(self.client.clone(), agent_url(cx.node(), &agent.peer.pid));
            self.feature_inference.in_flight += 1;
            let clock = cx.node().clock().clone();
            cx.spawn(async move { clock.timeout(TIMEOUT, asked).await }, move |master, cx, response| {
                let outcome = match response {
                    Some(Ok(features)) => Outcome::Known(features),
                    _ => {
                        warn!(agent = %id, "cannot infer the features of an agent, which does not respond over HTTP");
                        Outcome::Failed { retry_at: cx.now() + RETRY_DELAY }
                    }
                };
                let entries = Arc::make_mut(&mut master.feature_inference.inferred.0);
                if let Some(entry) = entries.get_mut(&id).filter(|entry| entry.registered == registered) {
                    entry.outcome = outcome;
                }
                master.feature_inference.in_flight -= 1;
                master.ask_queued_agents(cx);
            });
        }
    }
}

/// `agent` is the URL of the agent's process.
async fn ask(client: Client, agent: String) -> Result<BTreeSet<Feature>, ClientError> {
    let response = client.request(Method::GET, &format!("{agent}/flags"), HeaderMap::new(), "").await?;
    if response.status == StatusCode::OK
        && let Ok(body) = serde_json::from_slice::<Value>(&response.bytes(FLAGS_BYTES_MAX).await?)
    {
        return Ok(Settings::of_flags(&body["flags"]).features());
    }
    // The master has no credentials for agents, and assumes the features that it cannot rule out.
    Ok([Feature::Images, Feature::Mounts].into())
}
