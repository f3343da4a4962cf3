//! The directory of agents that a scheduler can read with its own credentials: their states, features and conditions.

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_api::ext::v1::AgentDirectory;
use mesos_api::ext::v1::agent_directory::Agent;
use mesos_api::ext::v1::agent_directory::agent::{FeatureSource, State};
use mesos_api::v1::{AgentId, TimeInfo};
use mesos_cluster::Snapshot;
use mesos_daemon::media;

use super::conditions::Detail;
use super::scheduler_access::{Caller, authentication_guard};
use crate::feature_inference::Inferred;
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    if let Some((name, _)) = request.query.iter().next() {
        return Err(Response::bad_request(format!("unknown query parameter '{name}'")));
    }
    let content_type = media::acceptable(&request)?;
    let caller = Caller::identify(&master, &request, authentication_guard(&view.identity.flags)).await?;
    let inferred = gate::ask(&master, MasterProcess::infer_features).await?;
    let (now, is_drain_locked) =
        gate::ask(&master, |master, cx| (cx.now(), master.drain_lock.is_held(cx.now()))).await?;
    let detail = Detail::ask(&master, &request, &view.snapshot).await;
    let renderer = view.identity.renderer.clone();
    let job_servers = crate::endpoints::job_server_principals(&view.identity).unwrap_or_default();
    let is_job_server =
        matches!(&caller, Caller::Authenticated(principal) if job_servers.contains(principal));
    let respond = move || {
        let mut directory = directory(&view.snapshot, &inferred, detail);
        directory.quota_usage = super::quota_usage::of(&view.snapshot, &caller, is_job_server);
        directory.drain_locked = is_drain_locked.then_some(true);
        directory.time = Some(TimeInfo { nanoseconds: now.as_nanos() });
        media::respond(content_type, &directory)
    };
    gate::work(&renderer, respond).await
}

fn directory(snapshot: &Snapshot, inferred: &Inferred, detail: Detail) -> AgentDirectory {
    let mut directory =
        AgentDirectory { may_be_incomplete: Some(snapshot.may_lack_agents), ..AgentDirectory::default() };
    directory.agents.extend(snapshot.agents.values().map(|agent| registered(agent, inferred, detail)));
    for (id, info) in snapshot.recovered_agents.iter() {
        let mut expected = entry(id, State::Expected);
        expected.hostname = Some(info.hostname.clone());
        directory.agents.push(expected);
    }
    for (state, agents) in
        [(State::Unreachable, &snapshot.unreachable_agents), (State::Gone, &snapshot.gone_agents)]
    {
        for (id, since) in agents {
            let mut absent = entry(id, state);
            absent.since = Some(TimeInfo { nanoseconds: since.as_nanos() });
            directory.agents.push(absent);
        }
    }
    for agent in &mut directory.agents {
        if let Some(deactivation) = snapshot.deactivated_agents.get(&agent.agent_id) {
            agent.deactivated = Some(true);
            agent.draining = deactivation.drain.map(|_| true);
        }
    }
    directory
}

fn entry(id: &AgentId, state: State) -> Agent {
    let mut entry = Agent { agent_id: id.clone(), ..Agent::default() };
    entry.set_state(state);
    entry
}

fn registered(agent: &mesos_cluster::Agent, inferred: &Inferred, detail: Detail) -> Agent {
    let mut entry = entry(&agent.id, State::Registered);
    entry.hostname = Some(agent.info.hostname.clone());
    entry.conditions = detail.conditions(agent);
    if let Some(announcement) = &agent.announcement {
        entry.release.clone_from(&announcement.release);
        entry.features.clone_from(&announcement.features);
        entry.set_feature_source(FeatureSource::Announced);
    } else if let Some(features) = inferred.of(agent) {
        entry.features = features.iter().map(|feature| feature.name().to_owned()).collect();
        entry.set_feature_source(FeatureSource::Inferred);
    }
    entry
}
