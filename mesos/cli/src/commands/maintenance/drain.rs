//! `mesos maintenance drain`, `deactivate` and `reactivate`: control whether registered agents get new tasks.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use mesos_api::ContentType;
use mesos_api::v1::master::Call;
use mesos_api::v1::master::call::{DeactivateAgent, DrainAgent, ReactivateAgent};
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{AgentId, DrainState, DurationInfo};
use mesos_jobs::view::{DrainEffect, Interruption, Migration};

use super::{absent, nanoseconds};
use crate::api::Api;
use crate::args::List;
use crate::args::maintenance::{Agents, Drain};
use crate::commands::agent_name::{agents, find, unregistered};
use crate::commands::job::{JobSearch, job_frameworks};
use crate::commands::list;
use crate::output::{line, note, plain, print, table};

/// Interval at which `--wait` polls the master for the drain state.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

const PINNED: &str = "instances with volumes cannot move: drain fewer agents, or use --force";
const UNPROTECTED: &str = "use --migrate to move the tasks first, or --force";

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
    if args.migrate {
        migrate_jobs(&master, &drained, &args).await?;
    } else if !args.force {
        protect_jobs(&master, &drained, &args).await?;
    }
    let unregistered = unregistered(&master, &drained).await?;
    let max_grace_period = args.grace_period.map(|it| DurationInfo { nanoseconds: nanoseconds(it) });
    let mark_gone = args.gone.then_some(true);
    send(&master, &drained, |agent_id| {
        Call::drain_agent(DrainAgent { agent_id, max_grace_period, mark_gone })
    })
    .await?;
    absent::warn(&unregistered);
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

async fn interruptions(jobs: &JobSearch<'_>) -> anyhow::Result<Vec<Interruption>> {
    match jobs.with_tasks().await? {
        Some(affected) => affected.interruptions().await,
        None => Ok(Vec::new()),
    }
}

async fn preview(master: &Api, agents: &[AgentId], args: &Drain) -> anyhow::Result<()> {
    let unregistered = unregistered(master, agents).await?;
    absent::warn(&unregistered);
    let mut tasks = master.call_master(Call::get_tasks()).await?.get_tasks.unwrap_or_default().tasks;
    tasks.retain(|task| agents.contains(&task.agent_id) && !task.state().is_terminal());
    let of_jobs = job_frameworks(master).await?;
    let others = tasks.iter().filter(|task| !of_jobs.contains(&task.framework_id)).count();
    if others > 0 {
        note(&format!(
            "warning: the drain also kills the tasks of other frameworks: {others}; see 'mesos tasks'"
        ));
    }
    let jobs = JobSearch::new(master, agents, args);
    let Some(affected) = jobs.with_tasks().await? else {
        if args.migrate {
            // This fails if the migration would need a job server that is down.
            jobs.without_tasks().await?;
        }
        let subject = if unregistered.is_empty() { "no job has" } else { "no job is known to have" };
        return line(&format!("{subject} a task on these agents"));
    };
    let row = |effect: DrainEffect| {
        let outcome = match effect.migration {
            Migration::Moves => "the tasks move first; the drain waits until other agents take them",
            Migration::Waits => "the drain waits for the tasks",
            Migration::Stays if args.gone => "the tasks stop, and lose their volumes",
            Migration::Stays => "the tasks stop until the agent is reactivated",
        };
        let left = format!("{}/{}", effect.healthy_elsewhere, effect.count);
        [plain(&effect.job), effect.tasks.to_string(), left, outcome.to_owned()]
    };
    let rows: Vec<_> = affected.effects().into_iter().map(row).collect();
    print(table(["JOB", "TASKS", "HEALTHY ELSEWHERE", "WITH --migrate"], &rows).as_bytes())?;
    let mut found = affected.interruptions().await?;
    found.retain(|interruption| !args.force && (interruption.is_pinned || !args.migrate));
    check(&jobs, &found, if args.migrate { PINNED } else { UNPROTECTED })
}

/// Fails if killing the agents' tasks would break a limit that a job file sets.
async fn protect_jobs(master: &Api, agents: &[AgentId], args: &Drain) -> anyhow::Result<()> {
    let jobs = JobSearch::new(master, agents, args);
    match interruptions(&jobs).await {
        Ok(found) => check(&jobs, &found, UNPROTECTED),
        Err(error) => jobs.go_on_unchecked(&error),
    }
}

async fn migrate_jobs(master: &Api, agents: &[AgentId], args: &Drain) -> anyhow::Result<()> {
    absent::await_reregistration(master, agents, args.migrate_timeout).await?;
    let jobs = JobSearch::new(master, agents, args);
    check_pinned(&jobs, interruptions(&jobs).await?, args)?;
    send(master, agents, |agent_id| Call::deactivate_agent(DeactivateAgent { agent_id })).await?;
    move_tasks(&jobs, args).await.context(
        "the agents are deactivated but not drained; repeat the command, omit --migrate to drain them at once, or run \
         'mesos maintenance reactivate'",
    )
}

/// Searches again after each wait, during which an agent can return with more tasks, or another instance can fail.
async fn move_tasks(jobs: &JobSearch<'_>, args: &Drain) -> anyhow::Result<()> {
    let began = Instant::now();
    // More tasks may have been launched until the deactivation.
    let mut found = jobs.with_tasks().await?;
    if found.is_none() {
        found = jobs.without_tasks().await?;
    }
    while let Some(mut affected) = found {
        let has_waited = affected.migrate(began, args.migrate_timeout).await?;
        if !has_waited {
            return check_pinned(jobs, affected.interruptions().await?, args);
        }
        found = jobs.with_tasks().await?;
    }
    Ok(())
}

/// Checks the interruptions that a migration cannot avoid.
fn check_pinned(jobs: &JobSearch<'_>, mut found: Vec<Interruption>, args: &Drain) -> anyhow::Result<()> {
    found.retain(|interruption| interruption.is_pinned && !args.force);
    check(jobs, &found, PINNED)
}

/// Fails for a limit that a job file sets, and warns about other interruptions.
fn check(jobs: &JobSearch<'_>, interruptions: &[Interruption], advice: &str) -> anyhow::Result<()> {
    let explicit: Vec<_> =
        interruptions.iter().filter(|it| it.breaks_min_healthy).map(|it| plain(&it.message)).collect();
    if !explicit.is_empty() {
        bail!("nothing was drained, because {}; {advice}", explicit.join(", and "));
    }
    for interruption in interruptions {
        jobs.warn(&interruption.message);
    }
    Ok(())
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
