//! Whether an agent may start with another configuration and stay the same agent.
//!
//! | policy | what may change |
//! |---|---|
//! | [`Equal`](Policy::Equal) | nothing |
//! | [`Additive`](Policy::Additive) | resources and attributes are added, amounts and ranges grow, a domain is given |
//! | [`Any`](Policy::Any) | all but what others find the agent by: host name, IP address and port |
//!
//! Whatever the policy, reservations and volumes must fit the new resources; that is checked apart. Tasks
//! stay where the agent has become too small for them, and nothing is offered of it until they end.

mod additive;
mod changes;
#[cfg(test)]
mod tests;

use std::fmt;

use mesos_api::json;
use mesos_api::v1::{AgentInfo, Attribute, Resource as ResourceProto};
use mesos_resources::{Resource, Resources};

/// `--reconfiguration_policy`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Policy {
    /// Nothing may change.
    #[default]
    Equal,
    /// Resources and attributes may be added, and ranges may grow.
    Additive,
    /// Resources, attributes and the domain may change in any way.
    Any,
}

impl Policy {
    /// All policies, each of which permits what the one before it does.
    pub const ALL: [Policy; 3] = [Policy::Equal, Policy::Additive, Policy::Any];

    /// As the flag has it.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Policy::Equal => "equal",
            Policy::Additive => "additive",
            Policy::Any => "any",
        }
    }
}

impl fmt::Display for Policy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl std::str::FromStr for Policy {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = Policy::ALL.into_iter().find(|policy| policy.name() == text);
        found.ok_or_else(|| {
            format!("unknown reconfiguration policy '{text}', expected 'equal', 'additive' or 'any'")
        })
    }
}

/// What is not allowed to change, and which policy permits it, as the operator reads it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Incompatible(pub String);

/// Compares the agent that was with the one that starts; the id is that of the old one already.
///
/// # Errors
///
/// The first change that `policy` does not allow.
pub fn check(policy: Policy, previous: &AgentInfo, current: &AgentInfo) -> Result<(), Incompatible> {
    let Err(reason) = verdict(policy, previous, current) else { return Ok(()) };
    let permits = |policy: &Policy| verdict(*policy, previous, current).is_ok();
    let hint = match Policy::ALL.iter().find(|policy| permits(policy)) {
        Some(policy) => format!("The agent may keep its id with `--reconfiguration_policy={policy}`."),
        None => "No reconfiguration policy permits that.".to_owned(),
    };
    Err(Incompatible(format!("{reason}\n{hint}")))
}

/// The master shuts an agent down that comes back from another address, and running executors call the old one.
pub(crate) fn check_ip(previous: Option<&str>, current: &str) -> Result<(), Incompatible> {
    match previous.map(str::trim) {
        Some(previous) if previous != current => Err(Incompatible(format!(
            "IP address changed from {previous} to {current}\nNo reconfiguration policy permits that. The agent keeps \
             its id and its tasks with `--ip={previous}` (or `--advertise_ip={previous}`, if it had that)."
        ))),
        _ => Ok(()),
    }
}

fn verdict(policy: Policy, previous: &AgentInfo, current: &AgentInfo) -> Result<(), String> {
    match policy {
        Policy::Equal if same(previous, current) => Ok(()),
        Policy::Equal => {
            const LINE: &str = "\n------------------------------------------------------------";
            Err(format!(
                "Incompatible agent info detected: {}. \n{LINE}\nOld agent info:\n{}\n{LINE}\nNew agent info:\n{}\n{LINE}",
                changes::list(previous, current).join(", "),
                json::to_string(previous),
                json::to_string(current),
            ))
        }
        Policy::Additive => additive::check(previous, current),
        Policy::Any => same_place(policy, previous, current),
    }
}

/// The master takes an agent for another one when its host has another name, and running executors
/// know the agent by its port.
fn same_place(policy: Policy, previous: &AgentInfo, current: &AgentInfo) -> Result<(), String> {
    if previous.hostname != current.hostname {
        let text = format!("Hostname changed from {} to {}", previous.hostname, current.hostname);
        return refused(policy, &text);
    }
    let ports = [previous, current].map(port);
    if ports[0] != ports[1] {
        return refused(policy, &format!("Port changed from {} to {}", ports[0], ports[1]));
    }
    Ok(())
}

fn refused(policy: Policy, text: &str) -> Result<(), String> {
    Err(format!("Configuration change not permitted under `{policy}` policy: {text}"))
}

/// Whether two descriptions mean the same: resources in any order and split in any way.
pub fn same(a: &AgentInfo, b: &AgentInfo) -> bool {
    fn sorted(attributes: &[Attribute]) -> Vec<String> {
        let mut texts: Vec<String> = attributes.iter().map(json::to_string).collect();
        texts.sort_unstable();
        texts
    }
    a.hostname == b.hostname
        && port(a) == port(b)
        && a.id == b.id
        && a.domain == b.domain
        && a.checkpoint.unwrap_or(false) == b.checkpoint.unwrap_or(false)
        && resources(a) == resources(b)
        && sorted(&a.attributes) == sorted(&b.attributes)
}

fn resources(info: &AgentInfo) -> Resources {
    crate::resources::collect(&info.resources)
}

fn port(info: &AgentInfo) -> i32 {
    info.port.unwrap_or(5051)
}

/// What a resource is, whatever its amount.
fn kind(resource: &Resource) -> ResourceProto {
    ResourceProto { scalar: None, ranges: None, set: None, ..resource.to_proto() }
}
