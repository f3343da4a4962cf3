//! Quotas with limits, as UPDATE_QUOTA sets them.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::ext::v1::{Amount, QuotaConfig};
use mesos_registry::RoleQuota;
use mesos_resources::{Name, Scalar, roles};

use super::super::Verdict;
use crate::snapshot::Snapshot;

/// So many roles may one call name, and so many resources each of their lists.
const LISTED_MAX: usize = 1000;

/// Checks quotas that are to take the place of those that their roles have, and returns them.
///
/// # Errors
///
/// Names the field that breaks a rule, or the two roles whose limits contradict each other.
pub fn update(
    configs: &[QuotaConfig],
    whitelist: Option<&BTreeSet<String>>,
    state: &Snapshot,
) -> Result<Vec<RoleQuota>, String> {
    const FIELD: &str = "update_quota.quota_configs";
    if configs.is_empty() {
        return Err(format!("'{FIELD}' names no role"));
    }
    if configs.len() > LISTED_MAX {
        return Err(format!("'{FIELD}' names {} roles, and may name {LISTED_MAX}", configs.len()));
    }
    let mut named = BTreeSet::new();
    for (at, config) in configs.iter().enumerate() {
        let field = format!("{FIELD}[{at}]");
        one(&field, config, whitelist)?;
        if !named.insert(&config.role) {
            return Err(format!("'{field}.role' names role '{}' a second time", config.role));
        }
    }
    let quotas: Vec<RoleQuota> = configs.iter().map(RoleQuota::from_config).collect();
    let mut all: BTreeMap<&str, &RoleQuota> =
        state.quotas.iter().map(|(role, quota)| (role.as_str(), quota)).collect();
    all.extend(quotas.iter().map(|quota| (quota.role(), quota)));
    limits_of_nested_roles(&all)?;
    Ok(quotas)
}

fn one(field: &str, config: &QuotaConfig, whitelist: Option<&BTreeSet<String>>) -> Verdict {
    let role = &config.role;
    roles::validate(role).map_err(|error| format!("'{field}.role' is no role: {error}"))?;
    if role == roles::DEFAULT {
        return Err(format!("'{field}.role' is '*', the role of everybody, which can have no quota"));
    }
    if whitelist.is_some_and(|known| !known.contains(role)) {
        return Err(format!("'{field}.role' is '{role}', which is not among --roles"));
    }
    amounts(&format!("{field}.guarantees"), &config.guarantees)?;
    amounts(&format!("{field}.limits"), &config.limits)?;
    if config.guarantee_is_limit() {
        return Err(format!("'{field}.guarantee_is_limit' cannot be set: SET_QUOTA makes such quotas"));
    }
    let quota = RoleQuota::from_config(config);
    let guarantee = quota.guarantee();
    if roles::is_hierarchical(role) && !guarantee.is_empty() {
        return Err(format!(
            "'{field}.guarantees' must be empty: only roles at the top can be guaranteed something, and '{role}' \
             is below another one; it can have limits"
        ));
    }
    for (name, most) in quota.limits.iter().flatten() {
        let guaranteed = guarantee.get(name);
        if guaranteed > *most {
            return Err(format!(
                "'{field}.limits[{name}]' is {most}, which is less than the {guaranteed} that role '{role}' is \
                 guaranteed"
            ));
        }
    }
    Ok(())
}

fn amounts(field: &str, all: &[Amount]) -> Verdict {
    if all.len() > LISTED_MAX {
        return Err(format!("'{field}' names {} resources, and may name {LISTED_MAX}", all.len()));
    }
    let mut named = BTreeSet::new();
    for Amount { name, value } in all {
        if name.is_empty() {
            return Err(format!("'{field}' has an amount without the name of a resource"));
        }
        if !(0.0..=Scalar::MAX.as_f64()).contains(value) {
            return Err(format!("'{field}[{name}]' is {value}, which is no amount"));
        }
        if *value > 0.0 && Scalar::from_f64(*value).is_zero() {
            return Err(format!("'{field}[{name}]' is {value}, which would count as 0: the least is 0.001"));
        }
        if name == Name::PORTS.as_str() {
            return Err(format!("'{field}' names {name}, which are ranges: quotas are for scalars only"));
        }
        if !named.insert(name) {
            return Err(format!("'{field}' names {name} twice"));
        }
    }
    Ok(())
}

/// No role may be allowed more than a role above it.
fn limits_of_nested_roles(all: &BTreeMap<&str, &RoleQuota>) -> Verdict {
    for (role, quota) in all {
        for above in roles::ancestors(role).filter_map(|above| all.get(above)) {
            let Some(limits) = &above.limits else { continue };
            for (name, most) in quota.limits.iter().flatten() {
                if let Some(least) = limits.get(name).filter(|least| *least < most) {
                    return Err(format!(
                        "The limit of role '{role}' for {name} would be {most}, more than the {least} of role \
                         '{}' above it",
                        above.role()
                    ));
                }
            }
        }
    }
    Ok(())
}
