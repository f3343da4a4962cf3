//! Tracks what `mesos run` and `mesos execute` are waiting for, and explains the waits that take long.

use std::time::Duration;

use anyhow::bail;
use futures::stream::{self, LocalBoxStream, StreamExt as _};
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{AgentId, TaskState};
use tokio::time::{sleep, timeout};

use super::LaunchEvent;
use crate::agent_conditions::Conditions;
use crate::api::Api;
use crate::args::Master;
use crate::commands::agent_name::agents;
use crate::output::plain;

/// Time after which a wait is first explained. The interval then doubles up to [`INTERVAL_MAX`], because each
/// explanation queries the master.
const FIRST_INTERVAL: Duration = Duration::from_secs(5);
const INTERVAL_MAX: Duration = Duration::from_secs(60);

/// Maximum time to wait for the response to a query for an explanation.
const QUERY_TIMEOUT: Duration = Duration::from_secs(2);

/// Something to wait for that no event has explained.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Wait {
    Master,
    Offer,
    Start(AgentId),
    Reregistration(AgentId),
    Kill(AgentId),
}

/// The state of the subscription.
#[derive(Clone, Copy)]
enum Link {
    Connecting,
    /// An event has reported why.
    Unavailable,
    Subscribed,
}

/// The progress of the launch.
enum Stage {
    NoOffer,
    /// The command has reported why it cannot use the offers.
    NoFit,
    Staging(AgentId),
    Started(AgentId),
    Unreachable(AgentId),
    Killing(AgentId),
}

pub(in crate::commands) struct Waits {
    master: Master,
    role: String,
    link: Link,
    stage: Stage,
    current: Option<Wait>,
    /// The periodic explanations of `current`.
    explanations: LocalBoxStream<'static, String>,
    last_explanation: Option<String>,
}

impl Waits {
    /// Starts with the wait for the master.
    pub(in crate::commands) fn new(master: Master) -> Self {
        let mut waits = Self {
            master,
            role: "*".to_owned(),
            link: Link::Connecting,
            stage: Stage::NoOffer,
            current: None,
            explanations: stream::pending().boxed_local(),
            last_explanation: None,
        };
        waits.refresh();
        waits
    }

    /// Sets the role that explanations name, before the framework subscribes.
    pub(in crate::commands) fn set_role(&mut self, role: &str) {
        role.clone_into(&mut self.role);
    }

    pub(in crate::commands) fn observe(&mut self, event: &LaunchEvent) {
        match event {
            LaunchEvent::Unavailable(_) => self.link = Link::Unavailable,
            LaunchEvent::Subscribed(_) => self.link = Link::Subscribed,
            LaunchEvent::NoFit { .. } => self.stage = Stage::NoFit,
            LaunchEvent::Launched(agent) => self.stage = Stage::Staging(agent.clone()),
            LaunchEvent::Rescinded => self.stage = Stage::NoOffer,
            LaunchEvent::Update(status) => self.update(status.state()),
            LaunchEvent::LimitsOmitted | LaunchEvent::Rejected(_) | LaunchEvent::Error(_) => {}
        }
        self.refresh();
    }

    /// Records that the command has reported a volume that is in use.
    pub(in crate::commands) fn volume_in_use(&mut self) {
        self.stage = Stage::NoFit;
        self.refresh();
    }

    /// Records that the command has asked the master to kill its tasks.
    pub(in crate::commands) fn killing(&mut self) {
        if let Some(agent) = self.agent() {
            self.stage = Stage::Killing(agent.clone());
        }
        self.refresh();
    }

    /// Resolves with the explanation of a long wait, whenever it changes. This is cancel safe.
    pub(in crate::commands) async fn next(&mut self) -> String {
        while let Some(text) = self.explanations.next().await {
            if self.last_explanation.as_ref() != Some(&text) {
                self.last_explanation = Some(text.clone());
                return text;
            }
        }
        std::future::pending().await
    }

    /// Returns the agent that the tasks were sent to.
    pub(in crate::commands) fn agent(&self) -> Option<&AgentId> {
        match &self.stage {
            Stage::NoOffer | Stage::NoFit => None,
            Stage::Staging(id) | Stage::Started(id) | Stage::Unreachable(id) | Stage::Killing(id) => Some(id),
        }
    }

    fn update(&mut self, state: TaskState) {
        let Some(agent) = self.agent().cloned() else { return };
        self.stage = match (&self.stage, state) {
            (Stage::Killing(_), _) => Stage::Killing(agent),
            (_, TaskState::TaskStaging) => Stage::Staging(agent),
            (_, TaskState::TaskUnreachable) => Stage::Unreachable(agent),
            _ => Stage::Started(agent),
        };
    }

    /// Restarts the explanations if the wait has changed.
    fn refresh(&mut self) {
        let wait = match (self.link, &self.stage) {
            (Link::Connecting, _) => Some(Wait::Master),
            (Link::Unavailable, _) | (_, Stage::NoFit | Stage::Started(_)) => None,
            (_, Stage::NoOffer) => Some(Wait::Offer),
            (_, Stage::Staging(agent)) => Some(Wait::Start(agent.clone())),
            (_, Stage::Unreachable(agent)) => Some(Wait::Reregistration(agent.clone())),
            (_, Stage::Killing(agent)) => Some(Wait::Kill(agent.clone())),
        };
        if wait == self.current {
            return;
        }
        self.current.clone_from(&wait);
        self.last_explanation = None;
        self.explanations = match wait {
            Some(wait) => explanations(wait, self.master.clone(), self.role.clone()),
            None => stream::pending().boxed_local(),
        };
    }
}

fn explanations(wait: Wait, master: Master, role: String) -> LocalBoxStream<'static, String> {
    let intervals = std::iter::successors(Some(FIRST_INTERVAL), |last| Some(INTERVAL_MAX.min(*last * 2)));
    let explain_after = move |interval| {
        let (wait, master, role) = (wait.clone(), master.clone(), role.clone());
        async move {
            sleep(interval).await;
            explain(&wait, &master, &role).await
        }
    };
    stream::iter(intervals).then(explain_after).boxed_local()
}

async fn explain(wait: &Wait, master: &Master, role: &str) -> String {
    let (subject, cause) = match wait {
        Wait::Master => return format!("waiting for the master at {} to respond", master.master),
        Wait::Offer => ("an offer", {
            let found = query(master).await;
            found.map(|(_, agents, conditions)| offer_cause(&agents, &conditions, role))
        }),
        Wait::Start(agent) => ("the task to start", agent_cause(master, agent, FETCHING).await),
        Wait::Reregistration(agent) => ("the agent to reregister", agent_cause(master, agent, "").await),
        Wait::Kill(agent) => ("the task to be killed", agent_cause(master, agent, GRACE).await),
    };
    let cause = cause.unwrap_or_else(|error| format!("cannot list the agents: {error:#}"));
    plain(&format!("waiting for {subject}: {cause}"))
}

/// The likely causes of a wait for an agent that responds.
const FETCHING: &str = ", and may be fetching the task's URIs or image";
const GRACE: &str = ", and the task may be in its grace period";

async fn query(master: &Master) -> anyhow::Result<(Api, Vec<Agent>, Conditions)> {
    let request = async {
        let api = Api::master(master).await?;
        let agents = agents(&api).await?;
        let conditions = Conditions::fetch(&api).await.unwrap_or_default();
        Ok((api, agents, conditions))
    };
    let Ok(response) = timeout(QUERY_TIMEOUT, request).await else {
        bail!("the master at {} does not respond", master.master);
    };
    response
}

fn offer_cause(agents: &[Agent], conditions: &Conditions, role: &str) -> String {
    if agents.is_empty() {
        return "no agent is registered with the master".to_owned();
    }
    if !agents.iter().any(|agent| agent.active) {
        return "no registered agent is active; see 'mesos agents'".to_owned();
    }
    let active = agents.iter().filter(|agent| agent.active).map(|agent| &agent.agent_info);
    let obstacles = active.map(|info| Some((&info.hostname, conditions.obstacle(&info.id.as_ref()?.value)?)));
    if let Some([(hostname, obstacle), ..]) = obstacles.collect::<Option<Vec<_>>>().as_deref() {
        return format!("no agent can start tasks; on {hostname}: {obstacle}");
    }
    format!("the resources may be in use or withheld from the role; see mesos explain role '{role}'")
}

/// Describes the state of an agent. `if_healthy` is appended if it responds.
async fn agent_cause(master: &Master, id: &AgentId, if_healthy: &str) -> anyhow::Result<String> {
    let (api, agents, conditions) = query(master).await?;
    let Some(agent) = agents.iter().find(|agent| agent.agent_info.id.as_ref() == Some(id)) else {
        return Ok(format!("agent {id} is not registered with the master"));
    };
    let name = format!("agent {} ({id})", agent.agent_info.hostname);
    if let Some(obstacle) = conditions.obstacle(&id.value) {
        return Ok(format!("{name} is unhealthy: {obstacle}"));
    }
    let api = api.agent(agent)?;
    let url = api.url("/health");
    Ok(match timeout(QUERY_TIMEOUT, api.probe(&url)).await {
        Ok(Some(_)) => format!("{name} responds{if_healthy}"),
        Ok(None) | Err(_) => format!("{name} does not respond at {url}"),
    })
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::{AgentInfo, TaskStatus};

    use super::*;
    use crate::args::Login;

    fn update(state: TaskState) -> LaunchEvent {
        LaunchEvent::Update(Box::new(TaskStatus { state: state as i32, ..TaskStatus::default() }))
    }

    #[test]
    fn wait_follows_the_launch_and_pauses_while_an_event_explains_it() {
        let master =
            Master { master: "m:1".parse().unwrap(), timeout: Duration::ZERO, login: Login::default() };
        let mut waits = Waits::new(master);
        assert_eq!(waits.current, Some(Wait::Master));
        for (event, expected) in [
            (LaunchEvent::Subscribed("f".into()), Some(Wait::Offer)),
            (LaunchEvent::NoFit { needed: String::new(), offers: Vec::new() }, None),
            (LaunchEvent::Launched("a".into()), Some(Wait::Start("a".into()))),
            (LaunchEvent::Unavailable(String::new()), None),
            (LaunchEvent::Subscribed("f".into()), Some(Wait::Start("a".into()))),
            (update(TaskState::TaskRunning), None),
            (update(TaskState::TaskUnreachable), Some(Wait::Reregistration("a".into()))),
        ] {
            waits.observe(&event);
            assert_eq!(waits.current, expected);
        }
        waits.killing();
        waits.observe(&update(TaskState::TaskKilling));
        assert_eq!(waits.current, Some(Wait::Kill("a".into())));
    }

    #[test]
    fn missing_offer_is_explained_by_a_condition_if_every_agent_has_one() {
        let agent = |id: &str| {
            let agent_info = AgentInfo { id: Some(id.into()), hostname: id.into(), ..AgentInfo::default() };
            Agent { agent_info, active: true, ..Agent::default() }
        };
        let stalled = r#"{"agent_id": {"value": "a"}, "conditions": [{"kind": "DISK_STALLED", "prevents_launches": true}]}"#;
        let conditions = Conditions::new(vec![mesos_api::json::from_str(stalled).unwrap()]);
        assert_eq!(
            offer_cause(&[agent("a")], &conditions, "web"),
            "no agent can start tasks; on a: disk stalled"
        );
        assert!(
            offer_cause(&[agent("a"), agent("b")], &conditions, "web").starts_with("the resources may be")
        );
    }

    #[test]
    fn missing_offer_is_explained_by_the_state_of_the_agents() {
        let offer_cause = |agents: &[Agent], role| offer_cause(agents, &Conditions::default(), role);
        let inactive = Agent::default();
        let active = Agent { active: true, ..Agent::default() };
        assert!(offer_cause(&[], "web").starts_with("no agent is registered"));
        assert!(
            offer_cause(std::slice::from_ref(&inactive), "web").starts_with("no registered agent is active")
        );
        assert!(offer_cause(&[inactive, active], "web").ends_with("mesos explain role 'web'"));
    }
}
