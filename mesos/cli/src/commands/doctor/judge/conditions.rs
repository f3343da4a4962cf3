//! What agents report about their health.

use mesos_api::ext::v1::AgentCondition;
use mesos_api::ext::v1::agent_condition::Kind;

use super::GRANT_ACCESS;
use crate::agent_conditions::describe;
use crate::commands::doctor::cluster::LeaderView;
use crate::commands::doctor::finding::{CLUSTER, Finding};

pub(super) fn judge(leader: &LeaderView) -> Vec<Finding> {
    let conditions = match &leader.conditions {
        Ok(conditions) => conditions,
        Err(reason) => {
            return vec![Finding::unchecked(CLUSTER, "the conditions of the agents", reason, GRANT_ACCESS)];
        }
    };
    let of_agents = leader
        .agents
        .iter()
        .flat_map(|agent| conditions.of(&agent.id).iter().map(|condition| finding(&agent.name(), condition)));
    of_agents.collect()
}

fn finding(agent: &str, condition: &AgentCondition) -> Finding {
    let code = format!("agent-{}", condition.kind().words().replace(' ', "-"));
    let fix = match condition.kind() {
        Kind::DiskPressure | Kind::DiskFull => {
            "'mesos ps' and 'mesos volumes' list what runs and is stored there"
        }
        Kind::DiskFailed | Kind::DiskStalled => "see the kernel's log, and drain the agent to move its tasks",
        Kind::NoProcesses | Kind::NoDescriptors => {
            "the limits are TasksMax and LimitNOFILE in its systemd unit"
        }
        Kind::Oversize | Kind::DamagedRecord | Kind::Unknown => "see the agent's log",
    };
    match condition.prevents_launches() {
        true => Finding::error(&code, agent, describe(condition), fix),
        false => Finding::warning(&code, agent, describe(condition), fix),
    }
}
