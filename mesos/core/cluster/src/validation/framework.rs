//! Validation of `FrameworkInfo`.

use std::collections::BTreeSet;

use mesos_api::v1::FrameworkInfo;
use mesos_resources::roles::{ancestors, of_framework};
use mesos_resources::validate;

use super::{ValidationResult, id, with_context};
use crate::capabilities::FrameworkCapabilities;
use crate::support::text::braces;

/// The longest duration that Mesos can represent (2^63 - 1 nanoseconds), in seconds.
const DURATION_SECONDS_MAX: f64 = i64::MAX as f64 / 1e9;
/// The maximum depth of a framework's role.
const LEVELS_MAX: usize = 32;
/// The maximum number of roles per framework, including their ancestors.
const ROLES_MAX: usize = 20_000;
/// The maximum number of quantities in a role's offer filters.
const FILTER_QUANTITIES_MAX: usize = 1000;

/// Validates a framework's ID, if it has one, its roles and its offer filters.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn info(info: &FrameworkInfo) -> ValidationResult {
    if let Some(name) = info.id.as_ref().filter(|name| !name.value.is_empty()) {
        with_context(id::id(&name.value), "'FrameworkInfo.id' is not a valid ID")?;
    }
    roles(info)?;
    offer_filters(info)?;
    tree(info)
}

fn offer_filters(info: &FrameworkInfo) -> ValidationResult {
    for (role, filters) in &info.offer_filters {
        let field = format!("'FrameworkInfo.offer_filters' of role '{role}'");
        let sets = filters.min_allocatable_resources.as_ref().map_or(&[][..], |it| &it.quantities);
        let all = || sets.iter().flat_map(|set| &set.quantities);
        if sets.iter().any(|set| set.quantities.is_empty()) {
            return Err(format!("{field} has an empty set of quantities"));
        }
        if all().count() > FILTER_QUANTITIES_MAX {
            return Err(format!("{field} has more than {FILTER_QUANTITIES_MAX} quantities"));
        }
        if let Some((name, amount)) = all().find(|(_, it)| !(0.0..f64::INFINITY).contains(&it.value)) {
            return Err(format!("{field} has the invalid quantity {} for '{name}'", amount.value));
        }
    }
    Ok(())
}

/// Limits the size of a framework's role tree. Ancestor roles also take up memory in the allocator.
fn tree(info: &FrameworkInfo) -> ValidationResult {
    let mut all = BTreeSet::new();
    for role in of_framework(info) {
        let levels = role.split('/').count();
        if levels > LEVELS_MAX {
            return Err(format!("Role '{role}' has {levels} levels, but the maximum is {LEVELS_MAX}"));
        }
        all.extend(ancestors(role).chain([role]));
        if all.len() > ROLES_MAX {
            return Err(format!(
                "'FrameworkInfo.roles' may contain at most {ROLES_MAX} roles, including their ancestors"
            ));
        }
    }
    Ok(())
}

fn roles(info: &FrameworkInfo) -> ValidationResult {
    if !FrameworkCapabilities::new(&info.capabilities).multi_role {
        if !info.roles.is_empty() {
            return Err(
                "'FrameworkInfo.roles' must not be set when the framework is not MULTI_ROLE capable".into()
            );
        }
        return validate::role(info.role.as_deref().unwrap_or("*"))
            .map_err(|error| format!("'FrameworkInfo.role' is not a valid role: {error}"));
    }
    if info.role.is_some() {
        return Err("'FrameworkInfo.role' must not be set when the framework is MULTI_ROLE capable".into());
    }
    let mut seen = BTreeSet::new();
    let twice: BTreeSet<_> = info.roles.iter().filter(|role| !seen.insert(*role)).collect();
    if !twice.is_empty() {
        return Err(format!("'FrameworkInfo.roles' contains duplicate items: {}", braces(twice)));
    }
    for role in &info.roles {
        validate::role(role)
            .map_err(|error| format!("'FrameworkInfo.roles' contains invalid role: {error}"))?;
    }
    Ok(())
}

/// Checks that the failover timeout is a representable duration.
///
/// # Errors
///
/// Returns an error that includes the invalid timeout.
pub fn failover_timeout(info: &FrameworkInfo) -> ValidationResult {
    let seconds = info.failover_timeout();
    if seconds.abs() <= DURATION_SECONDS_MAX {
        Ok(())
    } else {
        Err(format!("The framework failover_timeout ({seconds}) is invalid"))
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::framework_info::{Capability, capability::Type};

    use super::*;

    fn single(role: &str) -> FrameworkInfo {
        FrameworkInfo { role: Some(role.into()), ..FrameworkInfo::default() }
    }

    fn multi(roles: &[&str]) -> FrameworkInfo {
        FrameworkInfo {
            roles: roles.iter().map(|role| (*role).to_owned()).collect(),
            capabilities: vec![Capability { r#type: Some(Type::MultiRole as i32) }],
            ..FrameworkInfo::default()
        }
    }

    #[test]
    fn valid_roles_are_accepted() {
        for framework in
            [FrameworkInfo::default(), single("*"), single("a/b"), multi(&[]), multi(&["a", "a/b", "*"])]
        {
            assert_eq!(info(&framework), Ok(()));
        }
    }

    #[test]
    fn error_describes_the_violated_rule() {
        let cases = [
            (single("a//b"), "'FrameworkInfo.role' is not a valid role: "),
            (single("/a"), "'FrameworkInfo.role' is not a valid role: "),
            (single("a/"), "'FrameworkInfo.role' is not a valid role: "),
            (single(".."), "'FrameworkInfo.role' is not a valid role: "),
            (single("-a"), "'FrameworkInfo.role' is not a valid role: "),
            (single("a b"), "'FrameworkInfo.role' is not a valid role: "),
            (single(""), "'FrameworkInfo.role' is not a valid role: "),
            (multi(&["a", "-b"]), "'FrameworkInfo.roles' contains invalid role: "),
            (multi(&["a", "b", "a"]), "'FrameworkInfo.roles' contains duplicate items: { a }"),
            (
                FrameworkInfo { role: Some("a".into()), ..multi(&["a"]) },
                "'FrameworkInfo.role' must not be set when the framework is MULTI_ROLE capable",
            ),
            (
                FrameworkInfo { roles: vec!["a".into()], ..FrameworkInfo::default() },
                "'FrameworkInfo.roles' must not be set when the framework is not MULTI_ROLE capable",
            ),
            (
                FrameworkInfo { id: Some("a/b".into()), ..FrameworkInfo::default() },
                "'FrameworkInfo.id' is not a valid ID: 'a/b' contains invalid characters",
            ),
        ];
        for (framework, error) in cases {
            let found = info(&framework).unwrap_err();
            assert!(found.starts_with(error), "{found}");
        }
    }

    #[test]
    fn role_depth_and_count_are_limited() {
        assert_eq!(info(&single(&["a"; 32].join("/"))), Ok(()));
        assert!(info(&single(&["a"; 33].join("/"))).unwrap_err().contains("has 33 levels"));
        let many = |below: &str| FrameworkInfo {
            roles: (0..10_000).map(|number| format!("r{number}{below}")).collect(),
            ..multi(&[])
        };
        assert_eq!(info(&many("")), Ok(()));
        assert!(info(&many("/a/b")).unwrap_err().contains("at most 20000 roles"));
    }

    #[test]
    fn failover_timeout_must_be_a_valid_duration() {
        for (seconds, fine) in
            [(0.0, true), (1e9, true), (1e10, false), (f64::NAN, false), (f64::INFINITY, false)]
        {
            let framework = FrameworkInfo { failover_timeout: Some(seconds), ..FrameworkInfo::default() };
            assert_eq!(failover_timeout(&framework).is_ok(), fine, "{seconds}");
        }
    }
}
