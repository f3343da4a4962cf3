//! Checks whether an agent can restart with a different configuration and keep its ID.
//!
//! | Policy | Permitted changes |
//! |---|---|
//! | [`Equal`](Policy::Equal) | None |
//! | [`Additive`](Policy::Additive) | Adding resources, attributes or a domain; increasing amounts and ranges |
//! | [`Auto`](Policy::Auto) | The same, and any change of the amounts that are detected on the host |
//! | [`Any`](Policy::Any) | Anything except the agent's address: hostname, IP address and port |
//!
//! Under every policy, reservations and volumes must fit the new resources, which is checked separately. If
//! the agent has become too small for its tasks, they keep running, and none of its resources are offered
//! until they terminate.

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
    Equal,
    /// Resources and attributes may be added, and ranges may grow.
    Additive,
    /// Like `Additive`, and detected amounts may also shrink.
    #[default]
    Auto,
    /// Resources, attributes and the domain may change in any way.
    Any,
}

impl Policy {
    /// All policies, from the most restrictive to the most permissive.
    pub const ALL: [Policy; 4] = [Policy::Equal, Policy::Additive, Policy::Auto, Policy::Any];

    /// Returns whether detected amounts may change in any way.
    pub(crate) fn follows_the_host(self) -> bool {
        matches!(self, Policy::Auto | Policy::Any)
    }

    /// Returns the policy's name as used in the flag.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Policy::Equal => "equal",
            Policy::Additive => "additive",
            Policy::Auto => "auto",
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
            format!("unknown reconfiguration policy '{text}': expected 'equal', 'additive', 'auto' or 'any'")
        })
    }
}

/// An operator-facing message that describes a rejected change and names the policy that would permit it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Incompatible(pub String);

/// Compares the previous agent info with the current one, which must already have the previous agent's ID.
///
/// # Errors
///
/// Returns the first change that `policy` does not permit.
pub fn check(policy: Policy, previous: &AgentInfo, current: &AgentInfo) -> Result<(), Incompatible> {
    let Err(reason) = check_policy(policy, previous, current) else { return Ok(()) };
    let permits = |policy: &Policy| check_policy(*policy, previous, current).is_ok();
    let hint = match Policy::ALL.iter().find(|policy| permits(policy)) {
        Some(policy) => format!("To keep the agent ID, use `--reconfiguration_policy={policy}`."),
        None => "No reconfiguration policy permits this change.".to_owned(),
    };
    Err(Incompatible(format!("{reason}\n{hint}")))
}

/// Rejects a changed IP address. The master shuts down an agent that reregisters from another address, and
/// running executors connect to the old one.
pub(crate) fn check_ip(previous: Option<&str>, current: &str) -> Result<(), Incompatible> {
    match previous.map(str::trim) {
        Some(previous) if previous != current => Err(Incompatible(format!(
            "IP address changed from {previous} to {current}\nNo reconfiguration policy permits this \
             change. To keep the agent's ID and tasks, use `--ip={previous}` (or \
             `--advertise_ip={previous}`, if the agent used that flag)."
        ))),
        _ => Ok(()),
    }
}

fn check_policy(policy: Policy, previous: &AgentInfo, current: &AgentInfo) -> Result<(), String> {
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
        Policy::Additive | Policy::Auto => {
            additive::check(previous, current).map_err(|change| not_permitted(policy, &change))
        }
        Policy::Any => check_address(previous, current).map_err(|change| not_permitted(policy, &change)),
    }
}

/// Rejects a changed hostname or port. The master treats an agent with a new hostname as a different agent,
/// and running executors connect to the old port.
fn check_address(previous: &AgentInfo, current: &AgentInfo) -> Result<(), String> {
    if previous.hostname != current.hostname {
        return Err(format!("Hostname changed from {} to {}", previous.hostname, current.hostname));
    }
    let ports = [previous, current].map(port);
    if ports[0] != ports[1] {
        return Err(format!("Port changed from {} to {}", ports[0], ports[1]));
    }
    Ok(())
}

fn not_permitted(policy: Policy, change: &str) -> String {
    format!("Configuration change not permitted under `{policy}` policy: {change}")
}

/// Returns whether two agent infos are equivalent, regardless of how resources are ordered or split.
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

/// Returns a resource without its quantity, for matching resources of the same kind.
pub(crate) fn kind(resource: &Resource) -> ResourceProto {
    ResourceProto { scalar: None, ranges: None, set: None, ..resource.to_proto() }
}
