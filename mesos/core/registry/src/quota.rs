//! Storage of quotas with limits.
//!
//! The registry of Mesos 1.5 holds only guarantees. Limits are stored in an extension message appended to it.
//! If an Apache Mesos master has changed a quota since then, its value takes precedence.
//!
//! A registry that already has the `quota_configs` of Mesos 1.9 keeps using them instead of the extension.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_api::ext::v1::{Amount, QuotaConfig};
use mesos_api::internal::registry::Quota;
use mesos_api::v1::quota;
use mesos_api::v1::quota::QuotaInfo;
use mesos_api::v1::{Resource, value};
use mesos_resources::{Name, Quantities, Resources, Scalar, roles};

use crate::Registry;

/// The quota of a role.
#[derive(Clone, Debug, PartialEq)]
pub struct RoleQuota {
    /// The role's guarantee and the principal that set it.
    pub info: Arc<QuotaInfo>,
    /// The limits for the role and its descendants, by resource name. Resources that are not listed are
    /// unlimited.
    ///
    /// `None` is a Mesos 1.5 quota, whose guarantee is also its limit.
    pub limits: Option<BTreeMap<Name, Scalar>>,
}

impl From<QuotaInfo> for RoleQuota {
    fn from(info: QuotaInfo) -> RoleQuota {
        RoleQuota { info: Arc::new(info), limits: None }
    }
}

impl RoleQuota {
    /// Converts from the form used in API calls and in the registry.
    #[must_use]
    pub fn from_config(config: &QuotaConfig) -> RoleQuota {
        let guarantee = config.guarantees.iter().map(|Amount { name, value }| Resource {
            name: name.clone(),
            r#type: value::Type::Scalar as i32,
            scalar: Some(value::Scalar { value: *value }),
            ..Resource::default()
        });
        let info = QuotaInfo {
            role: Some(config.role.clone()),
            principal: config.principal.clone(),
            guarantee: guarantee.collect(),
        };
        let limits = config.limits.iter();
        let limits = limits.map(|limit| (Name::from(limit.name.as_str()), Scalar::from_f64(limit.value)));
        RoleQuota { info: Arc::new(info), limits: (!config.guarantee_is_limit()).then(|| limits.collect()) }
    }

    /// Converts to the form used in API calls and in the registry.
    #[must_use]
    pub fn to_config(&self) -> QuotaConfig {
        let amount =
            |(name, amount): (&Name, Scalar)| Amount { name: name.to_string(), value: amount.as_f64() };
        QuotaConfig {
            role: self.role().to_owned(),
            guarantees: self.guarantee().iter().map(amount).collect(),
            limits: self.limits.iter().flatten().map(|(name, limit)| amount((name, *limit))).collect(),
            principal: self.info.principal.clone(),
            guarantee_is_limit: self.limits.is_none().then_some(true),
        }
    }

    /// Converts to the form of Mesos 1.9.
    #[must_use]
    pub fn to_mesos_config(&self) -> quota::QuotaConfig {
        let entry =
            |(name, amount): (&Name, Scalar)| (name.to_string(), value::Scalar { value: amount.as_f64() });
        let guarantees: BTreeMap<_, _> = self.guarantee().iter().map(entry).collect();
        let limits = match &self.limits {
            Some(limits) => limits.iter().map(|(name, limit)| entry((name, *limit))).collect(),
            None => guarantees.clone(),
        };
        quota::QuotaConfig { role: self.role().to_owned(), guarantees, limits }
    }

    /// Returns the role.
    #[must_use]
    pub fn role(&self) -> &str {
        self.info.role()
    }

    /// Returns the guaranteed quantities.
    #[must_use]
    pub fn guarantee(&self) -> Quantities {
        guarantee(&self.info)
    }

    /// Returns whether the quota has neither guarantees nor limits, which is equivalent to no quota.
    #[must_use]
    pub fn is_none(&self) -> bool {
        self.limits.as_ref().is_some_and(BTreeMap::is_empty) && self.guarantee().is_empty()
    }
}

/// Converts a configuration from the form of Mesos 1.9, without validating it.
#[must_use]
pub fn from_mesos_config(config: &quota::QuotaConfig) -> QuotaConfig {
    let amount = |(name, it): (&String, &value::Scalar)| Amount { name: name.clone(), value: it.value };
    QuotaConfig {
        role: config.role.clone(),
        guarantees: config.guarantees.iter().map(amount).collect(),
        limits: config.limits.iter().map(amount).collect(),
        ..QuotaConfig::default()
    }
}

/// Returns the quantities that `info` guarantees.
fn guarantee(info: &QuotaInfo) -> Quantities {
    Resources::from_protos(info.guarantee.iter().cloned()).unwrap_or_default().quantities()
}

impl Registry {
    /// Returns the quotas of all roles.
    #[must_use]
    pub fn quotas(&self) -> Vec<RoleQuota> {
        let extended = self.extension.quota_configs.iter().map(RoleQuota::from_config);
        let mesos_quotas =
            self.contents.quotas.iter().filter(|quota| self.extension_config(quota.info.role()).is_none());
        let mut all: Vec<_> = extended.chain(mesos_quotas.map(|quota| quota.info.clone().into())).collect();
        for config in &self.contents.quota_configs {
            // A role has both kinds only if a master that ignores `quota_configs` has set its quota since.
            if all.iter().all(|quota| quota.role() != config.role) {
                all.push(RoleQuota::from_config(&from_mesos_config(config)));
            }
        }
        all
    }

    /// Sets the given quotas, and removes those that are empty.
    pub(crate) fn update_quotas(&mut self, quotas: &[RoleQuota]) -> bool {
        let mut changed = false;
        for quota in quotas {
            changed |= self.replace_quota(quota);
        }
        changed
    }

    pub(crate) fn remove_quota(&mut self, role: &str) -> bool {
        replace(&mut self.contents.quotas, None, |one| one.info.role() == role)
            | replace(&mut self.extension.quota_configs, None, |one| one.role == role)
            | self.replace_mesos_config(role, None)
    }

    fn replace_mesos_config(&mut self, role: &str, config: Option<quota::QuotaConfig>) -> bool {
        let changed = replace(&mut self.contents.quota_configs, config, |one| one.role == role);
        if self.contents.quota_configs.is_empty() {
            self.contents.minimum_capabilities.retain(|it| it.capability != "QUOTA_V2");
        }
        changed
    }

    fn replace_quota(&mut self, quota: &RoleQuota) -> bool {
        if quota.is_none() {
            return self.remove_quota(quota.role());
        }
        // Mesos 1.5 supports neither limit-only quotas nor quotas on nested roles.
        let is_mesos_compatible =
            quota.limits.is_none() || !(quota.guarantee().is_empty() || roles::is_hierarchical(quota.role()));
        let uses_config = quota.limits.is_some() && !self.contents.quota_configs.is_empty();
        let mesos_quota =
            (is_mesos_compatible && !uses_config).then(|| Quota { info: (*quota.info).clone() });
        let extension = (quota.limits.is_some() && !uses_config).then(|| quota.to_config());
        replace(&mut self.contents.quotas, mesos_quota, |one| one.info.role() == quota.role())
            | replace(&mut self.extension.quota_configs, extension, |one| one.role == quota.role())
            | self.replace_mesos_config(quota.role(), uses_config.then(|| quota.to_mesos_config()))
    }

    fn extension_config(&self, role: &str) -> Option<&QuotaConfig> {
        self.extension.quota_configs.iter().find(|config| config.role == role)
    }

    /// Drops the extension entry of each quota that an Apache Mesos master has changed since it was written.
    pub(crate) fn prune_outdated_quotas(&mut self) {
        let mesos_quotas: BTreeMap<&str, Quantities> =
            self.contents.quotas.iter().map(|quota| (quota.info.role(), guarantee(&quota.info))).collect();
        self.extension.quota_configs.retain(|config| {
            let extended = RoleQuota::from_config(config).guarantee();
            match mesos_quotas.get(config.role.as_str()) {
                Some(mesos_guarantee) => *mesos_guarantee == extended,
                None => extended.is_empty(),
            }
        });
    }
}

/// Replaces the element that matches `is_old` with `new`, or removes it if `new` is `None`. Returns whether
/// anything changed.
fn replace<T: PartialEq>(all: &mut Vec<T>, new: Option<T>, is_old: impl Fn(&T) -> bool) -> bool {
    let Some(new) = new else {
        let count = all.len();
        all.retain(|one| !is_old(one));
        return all.len() != count;
    };
    match all.iter_mut().find(|one| is_old(one)) {
        Some(old) => std::mem::replace(old, new) != *old,
        None => {
            all.push(new);
            true
        }
    }
}

#[cfg(test)]
mod tests {
    use stout::WireMessage;

    use super::*;
    use crate::Operation;

    fn amounts(all: &[(&str, f64)]) -> Vec<Amount> {
        all.iter().map(|(name, value)| Amount { name: (*name).to_owned(), value: *value }).collect()
    }

    fn quota(role: &str, guarantees: &[(&str, f64)], limits: &[(&str, f64)]) -> RoleQuota {
        RoleQuota::from_config(&QuotaConfig {
            role: role.to_owned(),
            guarantees: amounts(guarantees),
            limits: amounts(limits),
            principal: Some("ann".to_owned()),
            guarantee_is_limit: None,
        })
    }

    fn update(registry: &mut Registry, quotas: Vec<RoleQuota>) -> bool {
        registry.apply(Operation::UpdateQuotas(quotas)).unwrap()
    }

    fn round_trip(registry: &Registry) -> Registry {
        Registry::decode(&registry.encode()).unwrap()
    }

    #[test]
    fn limits_round_trip_and_mesos_masters_see_only_supported_guarantees() {
        let both = quota("a", &[("cpus", 1.5)], &[("cpus", 4.0), ("mem", 0.0)]);
        let nested = quota("a/b", &[], &[("cpus", 2.0)]);
        let mut registry = Registry::new();
        assert!(update(&mut registry, vec![both.clone(), nested.clone()]));
        assert!(!update(&mut registry, vec![nested.clone(), both.clone()]), "the quotas are unchanged");
        assert_eq!(round_trip(&registry).quotas(), [both, nested]);
        let mesos_quotas = mesos_api::internal::Registry::decode_wire(&registry.encode()).unwrap().quotas;
        let roles: Vec<_> =
            mesos_quotas.iter().map(|quota| (quota.info.role(), guarantee(&quota.info))).collect();
        assert_eq!(roles, [("a", [("cpus", Scalar::from_f64(1.5))].into_iter().collect())]);
        assert!(update(&mut registry, vec![quota("a", &[], &[]), quota("a/b", &[], &[])]));
        assert!(registry.quotas().is_empty() && registry.to_proto().quotas.is_empty());
    }

    #[test]
    fn later_changes_by_a_mesos_master_take_precedence() {
        let mut registry = Registry::new();
        let names = ["kept", "changed", "removed"];
        update(&mut registry, names.map(|role| quota(role, &[("cpus", 1.0)], &[("cpus", 2.0)])).into());
        // Simulate an Apache Mesos master, which preserves unknown fields.
        registry.contents.quotas.retain(|quota| quota.info.role() != "removed");
        let changed = quota("changed", &[("cpus", 7.0)], &[]).info;
        registry.contents.quotas[1].info = (*changed).clone();
        let read = round_trip(&registry).quotas();
        let roles: Vec<_> = read.iter().map(|quota| (quota.role(), quota.limits.is_some())).collect();
        assert_eq!(roles, [("kept", true), ("changed", false)]);
        assert_eq!(read[1].info, changed);
    }

    #[test]
    fn mesos_quota_replaces_a_quota_with_limits() {
        let mut registry = Registry::new();
        update(&mut registry, vec![quota("a", &[], &[("cpus", 2.0)])]);
        let zero = RoleQuota { limits: None, ..quota("a", &[], &[]) };
        assert!(update(&mut registry, vec![zero.clone()]));
        assert_eq!(round_trip(&registry).quotas(), [zero], "a zero guarantee is still a quota");
        assert_eq!(registry.apply(Operation::RemoveQuota("a".to_owned())), Ok(true));
        assert!(registry.quotas().is_empty());
    }

    #[test]
    fn unknown_fields_are_preserved() {
        let mut bytes = Registry::new().encode();
        let later = [0x62, 2, 0x0a, 0]; // field 12, a message
        bytes.extend(later);
        let mut registry = Registry::decode(&bytes).unwrap();
        update(&mut registry, vec![quota("a", &[], &[("cpus", 2.0)])]);
        let bytes = round_trip(&registry).encode();
        assert_eq!(mesos_api::protobuf::unknown_fields(&bytes, |number| number != 12), later);
    }
}
