//! Human-readable differences between two agent infos.

use mesos_api::json;
use mesos_api::v1::{AgentInfo, Attribute};

use super::{kind, port, resources};
use crate::attributes::format_attribute;

/// Returns a short description of each change, with the old and new values.
pub(super) fn list(previous: &AgentInfo, current: &AgentInfo) -> Vec<String> {
    let mut changes = Vec::new();
    let both = [previous, current];
    for (name, [from, to]) in [
        ("hostname", both.map(|info| info.hostname.clone())),
        ("port", both.map(|info| port(info).to_string())),
        ("domain", both.map(|info| info.domain.as_ref().map_or_else(|| "none".to_owned(), json::to_string))),
        ("checkpoint", both.map(|info| info.checkpoint.unwrap_or(false).to_string())),
    ] {
        if from != to {
            changes.push(format!("{name} changed from {from} to {to}"));
        }
    }
    let [before, after] = both.map(resources);
    for old in before.iter() {
        match after.iter().find(|new| kind(new) == kind(old)) {
            Some(new) if new == old => {}
            Some(new) => changes.push(format!("resource {old} became {new}")),
            None => changes.push(format!("resource {old} is missing")),
        }
    }
    let added = after.iter().filter(|new| !before.iter().any(|old| kind(old) == kind(new)));
    changes.extend(added.map(|new| format!("resource {new} is new")));
    let [missing, added] = [[previous, current], [current, previous]].map(|[of, than]| more(of, than));
    changes.extend(missing.into_iter().map(|old| format!("attribute {old} is missing")));
    changes.extend(added.into_iter().map(|new| format!("attribute {new} is new")));
    changes
}

/// Returns the multiset difference of the attributes in `of` and `than`.
fn more(of: &AgentInfo, than: &AgentInfo) -> Vec<String> {
    let mut others: Vec<&Attribute> = than.attributes.iter().collect();
    let mut more = Vec::new();
    for attribute in &of.attributes {
        match others.iter().position(|other| *other == attribute) {
            Some(position) => drop(others.swap_remove(position)),
            None => more.push(format_attribute(attribute)),
        }
    }
    more
}
