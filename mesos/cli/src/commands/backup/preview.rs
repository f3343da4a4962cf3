//! What a copy would bring back or undo.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::AgentId;
use mesos_jobs::StoredJob;
use mesos_registry::Registry;
use stout::Time;

use super::logs::Contents;

/// The things in a log, each with a description of its state.
type Items = BTreeMap<String, Item>;

#[derive(PartialEq)]
struct Item {
    shown: String,
    /// A part of the state that is too long or too secret to show.
    hidden: String,
}

fn shown(text: impl Into<String>) -> Item {
    Item { shown: text.into(), hidden: String::new() }
}

/// Returns one line for each difference. Without the current log, it lists all that the copy has.
pub(super) fn describe(copy: &Contents, current: Option<&Contents>, now: Time) -> Vec<String> {
    let (copied, current) = (items(copy), current.map(items).unwrap_or_default());
    let names: BTreeSet<_> = copied.keys().chain(current.keys()).collect();
    let mut lines = Vec::new();
    for name in names {
        match (copied.get(name), current.get(name)) {
            (Some(old), Some(new)) if old == new => {}
            (Some(old), Some(new)) if old.shown == new.shown => {
                lines.push(format!("undoes a change of {name}"))
            }
            (Some(old), Some(new)) => {
                lines.push(format!("returns {name} to {} (now {})", old.shown, new.shown))
            }
            (Some(old), None) => lines.push(format!("brings back {name}: {}", old.shown)),
            (None, Some(new)) => lines.push(format!("forgets {name}: {}", new.shown)),
            (None, None) => {}
        }
    }
    if let Contents::Registry(registry) = copy {
        lines.extend(dropped_decisions(registry, now));
    }
    lines
}

fn items(contents: &Contents) -> Items {
    match contents {
        Contents::Registry(registry) => registry_items(registry),
        Contents::Jobs(state) => {
            state.stored_jobs().iter().flat_map(|(name, job)| job_items(name, job)).collect()
        }
    }
}

fn job_items(name: &str, job: &StoredJob) -> Vec<(String, Item)> {
    let state = if job.is_stopped { "stopped".to_owned() } else { format!("count {}", job.spec.count) };
    let item = Item {
        shown: format!("version {}, {state}", job.version),
        hidden: serde_json::json!(*job.spec).to_string(),
    };
    let volumes = job.volume_hosts.iter().map(|(index, host)| {
        (format!("job {name}'s instance {index}"), shown(format!("the volumes on {host}")))
    });
    volumes.chain([(format!("job {name}"), item)]).collect()
}

fn registry_items(registry: &Registry) -> Items {
    let stored = registry.to_proto();
    let mut items = Items::new();
    let state_of = |id: &AgentId, state: &str| {
        let is_deactivated = registry.deactivated_agents().iter().any(|agent| agent.agent_id == *id);
        shown(if is_deactivated { format!("{state}, deactivated") } else { state.to_owned() })
    };
    for info in stored.slaves.unwrap_or_default().slaves.into_iter().map(|agent| agent.info) {
        let id = info.id.unwrap_or_default();
        items.insert(format!("agent {id}"), state_of(&id, &format!("admitted as {}", info.hostname)));
    }
    for agent in stored.unreachable.unwrap_or_default().slaves {
        items.insert(format!("agent {}", agent.id), state_of(&agent.id, "unreachable"));
    }
    for agent in stored.gone.unwrap_or_default().slaves {
        items.insert(format!("agent {}", agent.id), shown("gone"));
    }
    for machine in stored.machines.unwrap_or_default().machines.into_iter().map(|machine| machine.info) {
        let item =
            Item { shown: machine.mode().as_str_name().to_lowercase(), hidden: format!("{machine:?}") };
        items.insert(format!("the maintenance of {}", machine_name(&machine.id)), item);
    }
    for weight in stored.weights {
        items.insert(
            format!("the weight of role {}", weight.info.role()),
            shown(weight.info.weight.to_string()),
        );
    }
    for quota in registry.quotas() {
        let item = Item { shown: "set".to_owned(), hidden: format!("{quota:?}") };
        items.insert(format!("the quota of role {}", quota.role()), item);
    }
    for ((role, name), secret) in registry.secrets() {
        let item = Item { shown: "set".to_owned(), hidden: format!("{:?}", secret.encrypted) };
        items.insert(format!("secret {name} of role {role}"), item);
    }
    for owner in registry.volume_owners() {
        let item =
            Item { shown: format!("{} volumes", owner.claims.len()), hidden: format!("{:?}", owner.claims) };
        items.insert(format!("the claims of {} on {} ({})", owner.name(), owner.hostname(), owner.id), item);
    }
    items
}

fn dropped_decisions(registry: &Registry, now: Time) -> Vec<String> {
    let drained = registry.deactivated_agents().iter().filter(|agent| agent.drain_info.is_some());
    let drains =
        drained.map(|agent| format!("does not drain agent {} again; it stays deactivated", agent.agent_id));
    let machines = registry.machines_in_maintenance(now);
    let ended =
        machines.iter().map(|id| format!("ends the maintenance of {}, which had begun", machine_name(id)));
    drains.chain(ended).collect()
}

fn machine_name(id: &mesos_api::v1::MachineId) -> &str {
    id.hostname.as_deref().unwrap_or(id.ip())
}
