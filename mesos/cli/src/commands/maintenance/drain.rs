//! `mesos maintenance drain`, `deactivate` and `reactivate`: control whether registered agents get new tasks.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, bail};
use mesos_api::ContentType;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::call::{DeactivateAgent, DrainAgent, ReactivateAgent};
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{AgentId, DrainState, DurationInfo};

use super::lock::DrainLock;
use super::protection::{check_and_lock, check_jobs, move_tasks, preview};
use super::{absent, nanoseconds};
use crate::api::Api;
use crate::args::List;
use crate::args::maintenance::{Agents, Drain};
use crate::commands::agent_name::{agents, find, unregistered};
use crate::commands::job::{JobSearch, Reactivated};
use crate::commands::list;
use crate::output::{note, plain, print};

/// Interval at which `--wait` polls the master for the drain state.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

pub(super) async fn drain(args: Drain) -> anyhow::Result<()> {
    let (master, drained) = resolve(&args.what).await?;
    // The master rejects an unknown agent too, but only after those before it have changed.
    if args.dry_run || drained.len() > 1 {
        absent::require_known(&master, &drained).await?;
    }
    if args.gone {
        warn_of_stranded_volumes(&master, &drained).await?;
    }
    if args.dry_run {
        return preview(&master, &drained, &args).await;
    }
    let lock = prepare(&master, &drained, &args).await?;
    let max_grace_period = args.grace_period.map(|it| DurationInfo { nanoseconds: nanoseconds(it) });
    let mark_gone = args.gone.then_some(true);
    let call = |agent_id| Call::drain_agent(DrainAgent { agent_id, max_grace_period, mark_gone });
    let begin = async {
        let unregistered = unregistered(&master, &drained).await?;
        send(&master, &drained, call).await?;
        absent::warn(&unregistered);
        anyhow::Ok(())
    };
    let begun = begin.await;
    if let Some(lock) = lock {
        lock.release().await;
    }
    begun?;
    while args.wait && !are_drained(&agents(&master).await?, &drained, args.gone)? {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    if args.wait && args.gone {
        absent::require_gone(&master, &drained).await?;
    }
    show(args.what).await
}

/// An agent that is gone cannot be reactivated, so its volumes leave the cluster with it.
async fn warn_of_stranded_volumes(master: &Api, drained: &[AgentId]) -> anyhow::Result<()> {
    for id in unregistered(master, drained).await? {
        note(&plain(&format!(
            "warning: the master cannot list the persistent volumes of agent {id}; once it is gone, it cannot be \
             reactivated, and their data is only on its disks"
        )));
    }
    for agent in agents(master).await? {
        let is_drained = agent.agent_info.id.as_ref().is_some_and(|id| drained.contains(id));
        let disks = agent.total_resources.iter().filter_map(|resource| resource.disk.as_ref());
        let volumes = disks.filter(|disk| disk.persistence.is_some()).count();
        if is_drained && volumes > 0 {
            note(&plain(&format!(
                "warning: agent {} has persistent volumes: {volumes}; once it is gone, it cannot be reactivated, and \
                 their data is only on its disks",
                agent.agent_info.hostname
            )));
        }
    }
    Ok(())
}

/// Protects the jobs as the options ask. Returns a lock if one must be held until the drain has begun.
async fn prepare(master: &Api, agents: &[AgentId], args: &Drain) -> anyhow::Result<Option<DrainLock>> {
    let jobs = JobSearch::new(master, agents, args);
    if !args.migrate {
        return check_and_lock(master, &jobs, args).await;
    }
    absent::await_reregistration(master, agents, args.migrate_timeout).await?;
    check_jobs(&jobs, args).await?;
    send(master, agents, |agent_id| Call::deactivate_agent(DeactivateAgent { agent_id })).await?;
    match move_tasks(master, &jobs, args).await {
        Err(error) if error.is::<Reactivated>() => return Err(error),
        moved => moved.context(
            "the agents are deactivated but not drained; repeat the command, omit --migrate to drain them at once, or \
             run 'mesos maintenance reactivate'",
        )?,
    }
    check_and_lock(master, &jobs, args).await.context("the agents are deactivated but not drained")
}

pub(super) async fn deactivate(args: Agents) -> anyhow::Result<()> {
    let (master, selected) = resolve(&args).await?;
    send(&master, &selected, |agent_id| Call::deactivate_agent(DeactivateAgent { agent_id })).await?;
    show(args).await
}

pub(super) async fn reactivate(args: Agents) -> anyhow::Result<()> {
    let (master, selected) = resolve(&args).await?;
    send(&master, &selected, |agent_id| Call::reactivate_agent(ReactivateAgent { agent_id })).await?;
    show(args).await
}

/// Returns the master client and the IDs of the named agents.
async fn resolve(args: &Agents) -> anyhow::Result<(Api, Vec<AgentId>)> {
    let master = Api::master(&args.master).await?;
    let known = agents(&master).await?;
    let selected = args.agents.iter().map(|name| find(name, &known)).collect::<Result<_, _>>()?;
    Ok((master, selected))
}

/// Sends a call for each agent.
async fn send(master: &Api, agents: &[AgentId], call: impl Fn(AgentId) -> Call) -> anyhow::Result<()> {
    for id in agents {
        master.raw(&call(id.clone()), ContentType::Protobuf).await?;
    }
    Ok(())
}

/// Prints the current list of all agents.
async fn show(args: Agents) -> anyhow::Result<()> {
    print(&list::agents(&List { master: args.master, json: false }).await?)
}

/// Returns whether all of the `drained` agents have finished draining.
fn are_drained(agents: &[Agent], drained: &[AgentId], gone: bool) -> anyhow::Result<bool> {
    let states: BTreeMap<_, _> =
        agents.iter().map(|agent| (agent.agent_info.id.as_ref(), agent.drain_info)).collect();
    for id in drained {
        match states.get(&Some(id)) {
            Some(Some(drain)) if drain.state() == DrainState::Drained => {}
            Some(Some(_)) => return Ok(false),
            Some(None) => bail!("agent '{id}' is no longer draining: it was reactivated"),
            None if gone => {}
            None => bail!("agent '{id}' is not registered: draining resumes when it reregisters"),
        }
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::{DrainConfig, DrainInfo};

    use super::*;
    use crate::commands::agent_name::tests::agent;

    #[test]
    fn name_resolves_to_one_agent_or_is_used_as_id() {
        let two = [agent("id-S1", "A", "10.0.0.1:5051"), agent("id-S20", "b", "10.0.0.1:5052")];
        for (name, expected) in [("a", "id-S1"), ("id-S20", "id-S20"), ("id-S2", "id-S2")] {
            assert_eq!(find(name, &two).unwrap().value, expected);
        }
        assert_eq!(find("10.0.0.1", &two[..1]).unwrap().value, "id-S1");
        assert!(find("10.0.0.1", &two).unwrap_err().to_string().contains("several agents: id-S1, id-S20"));
    }

    #[test]
    fn drain_completes_when_all_agents_are_drained() {
        use DrainState::{Drained, Draining};
        let check = |states: [Option<DrainState>; 2], gone: bool| {
            let mut agents = ["a", "b"].map(|id| agent(id, id, "10.0.0.1:5051"));
            for (agent, state) in agents.iter_mut().zip(states) {
                let config = DrainConfig::default();
                agent.drain_info = state.map(|state| DrainInfo { state: state as i32, config });
            }
            are_drained(&agents, &["a".into(), "b".into()], gone).ok()
        };
        assert_eq!(check([Some(Drained), Some(Drained)], false), Some(true));
        assert_eq!(check([Some(Drained), Some(Draining)], false), Some(false));
        assert_eq!(check([Some(Drained), None], false), None);
        assert_eq!(are_drained(&[], &["a".into()], true).ok(), Some(true));
        assert_eq!(are_drained(&[], &["a".into()], false).ok(), None);
    }
}
