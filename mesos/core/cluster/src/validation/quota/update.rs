//! Validation of UPDATE_QUOTA, which sets quotas with limits.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::ext::v1::{Amount, QuotaConfig};
use mesos_registry::RoleQuota;
use mesos_resources::{Name, Scalar, roles};

use super::super::ValidationResult;
use crate::snapshot::Snapshot;

/// The maximum number of roles per call, and of resources per list.
const LISTED_MAX: usize = 1000;

/// Validates and returns the quotas that will replace those of their roles.
///
/// # Errors
///
/// Returns an error that names the invalid field, or the two roles whose limits conflict.
pub fn update(
    configs: &[QuotaConfig],
    whitelist: Option<&BTreeSet<String>>,
    state: &Snapshot,
) -> Result<Vec<RoleQuota>, String> {
    const FIELD: &str = "update_quota.quota_configs";
    if configs.is_empty() {
        return Err(format!("'{FIELD}' must not be empty"));
    }
    if configs.len() > LISTED_MAX {
        return Err(format!("'{FIELD}' has {} roles, but the maximum is {LISTED_MAX}", configs.len()));
    }
    let mut named = BTreeSet::new();
    for (at, config) in configs.iter().enumerate() {
        let field = format!("{FIELD}[{at}]");
        validate_config(&field, config, whitelist)?;
        if !named.insert(&config.role) {
            return Err(format!("'{field}.role' is a duplicate of role '{}'", config.role));
        }
    }
    let quotas: Vec<RoleQuota> = configs.iter().map(RoleQuota::from_config).collect();
    let mut all: BTreeMap<&str, &RoleQuota> =
        state.quotas.iter().map(|(role, quota)| (role.as_str(), quota)).collect();
    all.extend(quotas.iter().map(|quota| (quota.role(), quota)));
    limits_of_nested_roles(&all)?;
    Ok(quotas)
}

fn validate_config(
    field: &str,
    config: &QuotaConfig,
    whitelist: Option<&BTreeSet<String>>,
) -> ValidationResult {
    let role = &config.role;
    roles::validate(role).map_err(|error| format!("'{field}.role' is not a valid role: {error}"))?;
    if role == roles::DEFAULT {
        return Err(format!("'{field}.role' must not be the default role '*', which cannot have a quota"));
    }
    if whitelist.is_some_and(|known| !known.contains(role)) {
        return Err(format!("'{field}.role' is '{role}', which is not listed in --roles"));
    }
    amounts(&format!("{field}.guarantees"), &config.guarantees)?;
    amounts(&format!("{field}.limits"), &config.limits)?;
    if config.guarantee_is_limit() {
        return Err(format!("'{field}.guarantee_is_limit' must not be set; use SET_QUOTA for such quotas"));
    }
    let quota = RoleQuota::from_config(config);
    let guarantee = quota.guarantee();
    if roles::is_hierarchical(role) && !guarantee.is_empty() {
        return Err(format!(
            "'{field}.guarantees' must be empty: only top-level roles can have guarantees; nested role \
             '{role}' can only have limits"
        ));
    }
    for (name, limit) in quota.limits.iter().flatten() {
        let guaranteed = guarantee.get(name);
        if guaranteed > *limit {
            return Err(format!(
                "'{field}.limits[{name}]' is {limit}, which is less than the guarantee of {guaranteed} for \
                 role '{role}'"
            ));
        }
    }
    Ok(())
}

fn amounts(field: &str, all: &[Amount]) -> ValidationResult {
    if all.len() > LISTED_MAX {
        return Err(format!("'{field}' has {} resources, but the maximum is {LISTED_MAX}", all.len()));
    }
    let mut named = BTreeSet::new();
    for Amount { name, value } in all {
        if name.is_empty() {
            return Err(format!("'{field}' has an entry without a resource name"));
        }
        if !(0.0..=Scalar::MAX.as_f64()).contains(value) {
            return Err(format!("'{field}[{name}]' is {value}, which is not a valid amount"));
        }
        if *value > 0.0 && Scalar::from_f64(*value).is_zero() {
            return Err(format!(
                "'{field}[{name}]' is {value}, which would round to 0; the minimum is 0.001"
            ));
        }
        if name == Name::PORTS.as_str() {
            return Err(format!(
                "'{field}' contains range resource '{name}', but quotas support only scalar resources"
            ));
        }
        if !named.insert(name) {
            return Err(format!("'{field}' contains duplicate resource '{name}'"));
        }
    }
    Ok(())
}

/// Checks that no role's limit exceeds that of an ancestor.
fn limits_of_nested_roles(all: &BTreeMap<&str, &RoleQuota>) -> ValidationResult {
    for (role, quota) in all {
        for ancestor in roles::ancestors(role).filter_map(|ancestor| all.get(ancestor)) {
            let Some(limits) = &ancestor.limits else { continue };
            for (name, limit) in quota.limits.iter().flatten() {
                if let Some(ancestor_limit) =
                    limits.get(name).filter(|ancestor_limit| *ancestor_limit < limit)
                {
                    return Err(format!(
                        "The {name} limit of role '{role}' ({limit}) would exceed the limit of its \
                         ancestor '{}' ({ancestor_limit})",
                        ancestor.role()
                    ));
                }
            }
        }
    }
    Ok(())
}
