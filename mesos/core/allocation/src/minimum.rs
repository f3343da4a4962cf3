//! The minimum resources of an offer: the master's default, or a framework's own for a role.

use std::collections::BTreeMap;

use mesos_api::v1::FrameworkInfo;
use mesos_resources::{Name, Quantities, Resource, Scalar, Value};

use crate::Allocation;
use crate::framework::Framework;
use crate::table::FrameworkKey;

/// Returns the minimums in a framework's offer filters, by role.
pub(crate) fn minimums_of(info: &FrameworkInfo) -> BTreeMap<String, Vec<Quantities>> {
    let roles = info.offer_filters.iter().filter_map(|(role, filters)| {
        let alternatives = filters.min_allocatable_resources.as_ref()?.quantities.iter().map(|set| {
            set.quantities.iter().map(|(name, it)| (name.as_str(), Scalar::from_f64(it.value))).collect()
        });
        Some((role.clone(), alternatives.collect()))
    });
    roles.collect()
}

impl Allocation {
    pub(crate) fn minimum_for<'a>(&'a self, framework: &'a Framework, role: &str) -> &'a [Quantities] {
        framework.minimums.get(role).unwrap_or(&self.options.min_allocatable_resources)
    }

    /// Returns a minimum that every offer to any framework meets.
    pub(crate) fn common_minimum(&self) -> &[Quantities] {
        if self.below_default_minimum.is_empty() { &self.options.min_allocatable_resources } else { &[] }
    }

    /// Records whether a framework accepts offers that the default minimum would withhold.
    pub(crate) fn refresh_minimum(&mut self, key: FrameworkKey) {
        let default = &self.options.min_allocatable_resources;
        let meets_default = |set: &Quantities| default.iter().any(|least| set.contains(least));
        let mut minimums = self.frameworks.get(key).into_iter().flat_map(|it| it.minimums.values());
        if minimums.any(|sets| sets.is_empty() || !sets.iter().all(meets_default)) {
            self.below_default_minimum.insert(key);
        } else {
            self.below_default_minimum.remove(&key);
        }
    }
}

/// Returns whether `resources` meet the minimum for an offer.
pub(crate) fn is_allocatable<'r>(
    least: &[Quantities],
    resources: impl IntoIterator<Item = &'r Resource> + Clone,
) -> bool {
    resources.clone().into_iter().next().is_some()
        && (least.is_empty()
            || least
                .iter()
                .any(|set| set.iter().all(|(name, amount)| has_at_least(resources.clone(), name, amount))))
}

/// Each number in a range and each item in a set counts as 1.
fn has_at_least<'r>(resources: impl IntoIterator<Item = &'r Resource>, name: &Name, amount: Scalar) -> bool {
    let count =
        |count: u64| Scalar::from_thousandths(i64::try_from(count).unwrap_or(i64::MAX).saturating_mul(1000));
    let named = resources.into_iter().filter(|resource| resource.name() == name);
    let all = named.map(|resource| match resource.value() {
        Value::Scalar(scalar) => *scalar,
        Value::Ranges(ranges) => count(ranges.count()),
        Value::Set(items) => count(items.len() as u64),
    });
    all.sum::<Scalar>() >= amount
}

#[cfg(test)]
mod tests {
    use mesos_resources::Resources;

    use super::*;
    use crate::Options;

    #[test]
    fn resources_below_the_minimum_are_not_allocatable() {
        let mut options = Options::default();
        let check = |options: &Options, resources: &str| {
            is_allocatable(&options.min_allocatable_resources, &Resources::parse(resources, "*").unwrap())
        };
        assert!(!check(&options, "cpus:0.005;mem:16;ports:[1-100]"));
        assert!(check(&options, "cpus:0.005;mem:32"));
        assert!(check(&options, "cpus:0.01"));
        let two_ports = [("ports", Scalar::from_f64(2.0))].into_iter().collect();
        options.min_allocatable_resources = vec![two_ports];
        assert!(check(&options, "ports:[5-6]") && !check(&options, "cpus:9;ports:[5-5]"));
        options.min_allocatable_resources.clear();
        assert!(check(&options, "ports:[5-5]"));
    }
}
