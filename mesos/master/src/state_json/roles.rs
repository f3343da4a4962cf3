//! The `/roles` document.

use std::collections::BTreeMap;

use mesos_cluster::RoleQuota;
use mesos_daemon::model::Resources;
use serde::Serialize;

use crate::authorization::Visibility;
use crate::roles::visible;
use crate::view::View;

/// The roles, with their frameworks and resources.
#[derive(Serialize)]
pub(crate) struct Roles<'a> {
    roles: Vec<Role<'a>>,
}

#[derive(Serialize)]
struct Role<'a> {
    name: &'a str,
    weight: f64,
    resources: Resources,
    frameworks: Vec<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    quota: Option<Quota<'a>>,
}

#[derive(Serialize)]
struct Quota<'a> {
    role: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    principal: Option<&'a str>,
    guarantee: Resources,
    /// Omitted when empty, because Mesos 1.5 has no quota limits.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    limits: BTreeMap<&'a str, f64>,
}

impl<'a> Quota<'a> {
    fn new(quota: &'a RoleQuota) -> Self {
        let info = &quota.info;
        let limits = quota.limits.iter().flatten();
        let guarantee = mesos_resources::Resources::from_protos(info.guarantee.iter().cloned());
        Self {
            role: info.role(),
            principal: info.principal.as_deref(),
            guarantee: Resources::from(&guarantee.unwrap_or_default()),
            limits: limits.map(|(name, limit)| (name.as_str(), limit.as_f64())).collect(),
        }
    }
}

impl<'a> Roles<'a> {
    pub(crate) fn new(view: &'a View, visibility: &Visibility) -> Self {
        let roles = visible(view, visibility).into_iter().map(|role| Role {
            name: role.name,
            weight: role.weight,
            resources: Resources::from(&role.resources),
            frameworks: role.frameworks.into_iter().map(|id| id.value.as_str()).collect(),
            quota: role.quota.map(Quota::new),
        });
        Self { roles: roles.collect() }
    }
}
