//! Role information for the endpoints.

use std::collections::BTreeSet;

use mesos_api::v1::FrameworkId;
use mesos_cluster::RoleQuota;
use mesos_resources::Resources;

use crate::authorization::Visibility;
use crate::view::View;

/// A role and the resources of its frameworks.
#[derive(Clone, Debug)]
pub(crate) struct Role<'a> {
    pub(crate) name: &'a str,
    pub(crate) weight: f64,
    /// The frameworks that are subscribed to the role or hold resources allocated to it.
    pub(crate) frameworks: Vec<&'a FrameworkId>,
    /// The resources that those frameworks use or are offered in this role.
    pub(crate) resources: Resources,
    pub(crate) quota: Option<&'a RoleQuota>,
}

/// Returns the visible roles, sorted by name: those in `--roles` if it is set, and otherwise every role that
/// has a framework, a weight or a quota.
pub(crate) fn visible<'a>(view: &'a View, visibility: &Visibility) -> Vec<Role<'a>> {
    let whitelist = &view.identity.role_whitelist;
    let names: BTreeSet<&str> = match whitelist {
        Some(whitelist) => whitelist.iter().map(String::as_str).collect(),
        None => {
            let state = &view.snapshot;
            let names = state.roles.keys().chain(state.weights.keys()).chain(state.quotas.keys());
            names.map(String::as_str).collect()
        }
    };
    names.into_iter().filter(|name| visibility.role(name)).map(|name| role(view, name)).collect()
}

fn role<'a>(view: &'a View, name: &'a str) -> Role<'a> {
    let frameworks: Vec<&FrameworkId> =
        view.snapshot.roles.get(name).into_iter().flat_map(|of| of.keys()).collect();
    let mut resources = Resources::new();
    for framework in frameworks.iter().filter_map(|id| view.snapshot.framework(id)) {
        for held in framework.used().chain(framework.offered()) {
            resources += held.filter(|resource| resource.allocation_role() == Some(name));
        }
    }
    let weight = view.snapshot.weights.get(name).copied().unwrap_or(1.0);
    let quota = view.snapshot.quotas.get(name);
    Role { name, weight, frameworks, resources, quota }
}
