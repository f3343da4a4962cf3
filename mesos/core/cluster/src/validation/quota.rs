//! Validation of role quotas and weights.

mod update;

pub use update::update;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_api::v1::quota::QuotaInfo;
use mesos_api::v1::{WeightInfo, value};
use mesos_registry::RoleQuota;
use mesos_resources::{Quantities, Resources, format, roles, validate};

use super::ValidationResult;
use crate::snapshot::Snapshot;

/// Validates a new quota for a role that has none.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn set(info: &QuotaInfo, whitelist: Option<&BTreeSet<String>>, state: &Snapshot) -> ValidationResult {
    const WHAT: &str = "Failed to validate set quota request";
    validate::resources(&info.guarantee)
        .map_err(|error| format!("{WHAT}: QuotaInfo with invalid resource: {error}"))?;
    content(info).map_err(|error| format!("{WHAT}: {error}"))?;
    // This rejects, for example, more resource names than an agent may have.
    Resources::from_protos(info.guarantee.iter().cloned())
        .map_err(|error| format!("{WHAT}: QuotaInfo with invalid resource: {error}"))?;
    let role = info.role();
    if whitelist.is_some_and(|known| !known.contains(role)) {
        return Err(format!("{WHAT}: Unknown role '{role}'"));
    }
    if state.quotas.contains_key(role) {
        return Err(format!("{WHAT}: Cannot set quota for role '{role}' which already has quota"));
    }
    let quota = RoleQuota::from(info.clone());
    tree(state.quotas.values().chain([&quota])).map_err(|error| format!("{WHAT}: {error}"))?;
    if roles::is_hierarchical(role) {
        return Err(format!("Setting quota on nested role '{role}' is not supported yet"));
    }
    Ok(())
}

/// Checks that a role's quota can be removed.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn remove(role: &str, whitelist: Option<&BTreeSet<String>>, state: &Snapshot) -> ValidationResult {
    if whitelist.is_some_and(|known| !known.contains(role)) {
        return Err(format!("Failed to validate remove quota request: Unknown role '{role}'"));
    }
    if !state.quotas.contains_key(role) {
        return Err(format!("Failed to remove quota: Role '{role}' has no quota set"));
    }
    let left = state.quotas.iter().filter(|(name, _)| *name != role).map(|(_, quota)| quota);
    tree(left).map_err(|error| format!("Failed to remove quota: {error}"))
}

fn content(info: &QuotaInfo) -> ValidationResult {
    let Some(role) = &info.role else { return Err("QuotaInfo must specify a role".to_owned()) };
    roles::validate(role).map_err(|error| format!("QuotaInfo with invalid role: {error}"))?;
    if role == roles::DEFAULT {
        return Err("QuotaInfo must not specify the default '*' role".to_owned());
    }
    if info.guarantee.is_empty() {
        return Err("QuotaInfo with empty 'guarantee'".to_owned());
    }
    let mut names = BTreeSet::new();
    for resource in &info.guarantee {
        // Check both reservation formats.
        let reserved = !resource.reservations.is_empty()
            || resource.reservation.is_some()
            || resource.role.as_deref().is_some_and(|role| role != roles::DEFAULT);
        let broken = if reserved {
            "must not contain any ReservationInfo"
        } else if resource.disk.is_some() {
            "must not contain DiskInfo"
        } else if resource.revocable.is_some() {
            "must not contain RevocableInfo"
        } else if resource.r#type() != value::Type::Scalar {
            "must not include non-scalar resources"
        } else if !names.insert(resource.name.as_str()) {
            return Err(format!("QuotaInfo contains duplicate resource name '{}'", resource.name));
        } else {
            continue;
        };
        return Err(format!("QuotaInfo {broken}"));
    }
    Ok(())
}

/// Checks that each role's guarantee covers the sum of its children's guarantees.
fn tree<'a>(quotas: impl Iterator<Item = &'a RoleQuota>) -> ValidationResult {
    let quotas: BTreeMap<&str, Quantities> = quotas.map(|quota| (quota.role(), quota.guarantee())).collect();
    let mut children: BTreeMap<&str, Quantities> = BTreeMap::new();
    for (role, quantities) in &quotas {
        if let Some(parent) = roles::parent(role) {
            *children.entry(parent).or_default() += quantities;
        }
    }
    let none = Quantities::new();
    for (parent, sum) in children {
        let own = quotas.get(parent).unwrap_or(&none);
        if !own.contains(&sum) {
            return Err(format!(
                "Invalid quota configuration. Parent role '{parent}' with quota {own} does not contain the \
                 sum of its children's resources ({sum})"
            ));
        }
    }
    Ok(())
}

/// Returns the total guarantee with these quotas applied and the cluster's capacity, if the capacity is
/// insufficient. The capacity is the sum of the active agents' resources, excluding static reservations.
/// Dynamic reservations count because they can be released.
#[must_use]
pub fn capacity_shortfall(quotas: &[RoleQuota], state: &Snapshot) -> Option<(Quantities, Quantities)> {
    let changed: BTreeSet<&str> = quotas.iter().map(RoleQuota::role).collect();
    let others = state.quotas.values().filter(|quota| !changed.contains(quota.role()));
    // A nested role's guarantee is part of its ancestors' guarantees.
    let top_level = others.chain(quotas).filter(|quota| !roles::is_hierarchical(quota.role()));
    let wanted = top_level.fold(Quantities::new(), |sum, quota| sum + &quota.guarantee());
    let mut found = Quantities::new();
    for agent in state.agents.values().filter(|agent| agent.is_active()) {
        if found.contains(&wanted) {
            break;
        }
        let own = Resources::from_protos(agent.info.resources.iter().cloned()).unwrap_or_default();
        found += &own.unreserved().quantities();
    }
    (!found.contains(&wanted)).then_some((wanted, found))
}

/// Validates new weights and trims the whitespace around their role names.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn weights(infos: &mut [WeightInfo], whitelist: Option<&BTreeSet<String>>) -> ValidationResult {
    const WHAT: &str = "Failed to validate update weights request JSON";
    for info in infos {
        let role = info.role().trim().to_owned();
        roles::validate(&role).map_err(|error| format!("{WHAT}: Invalid role '{role}': {error}"))?;
        if whitelist.is_some_and(|known| !known.contains(&role)) {
            return Err(format!("{WHAT}: Unknown role '{role}'"));
        }
        if !(info.weight > 0.0 && info.weight.is_finite()) {
            let weight = info.weight;
            return Err(format!(
                "{WHAT} for role '{role}': Invalid weight '{weight}': Weights must be positive"
            ));
        }
        info.role = Some(role);
    }
    Ok(())
}

/// Converts a quota request to a `QuotaInfo`.
#[must_use]
pub fn requested(request: mesos_api::v1::quota::QuotaRequest) -> Arc<QuotaInfo> {
    let mut info = QuotaInfo { role: request.role, guarantee: request.guarantee, principal: None };
    info.guarantee.iter_mut().for_each(format::upgrade);
    Arc::new(info)
}
