//! What the ACLs say about the users of providers: whom they name, and whom they deny.

use std::collections::{BTreeSet, HashSet};
use std::path::Path;
use std::sync::Arc;

use mesos_auth::{Bundle, Reloading};
use serde_json::Value;

use super::claims::{Login, unknown_groups};
use crate::access::AccessError;
use crate::flags::AccessFlags;
use crate::security::gate::Gate;

/// The principals and groups to which an entry of the ACLs grants something by name.
pub(super) enum Roster {
    /// Those in `--acls`.
    Fixed(HashSet<String>),
    /// Those in the ACLs of the cluster's authority, which include its teams.
    Authority { names: Reloading<HashSet<String>>, gate: Option<Arc<Gate>> },
}

impl Roster {
    pub(super) fn of(flags: &AccessFlags, gate: Option<&Arc<Gate>>) -> Result<Self, AccessError> {
        if let Some(acls) = &flags.acls {
            return Ok(Self::Fixed(grantees(acls)));
        }
        let directory =
            if flags.is_secure() { Some(&*flags.security_dir) } else { gate.and_then(|it| it.directory()) };
        let Some(directory) = directory else { return Ok(Self::Fixed(HashSet::new())) };
        // A closed daemon gets the file when it joins.
        let read = |path: &Path| match path.exists() {
            true => mesos_auth::json::read::<Value>(path).map(|acls| grantees(&acls)),
            false => Ok(HashSet::new()),
        };
        let names = Reloading::new(&directory.join(Bundle::ACLS), read);
        let names = names.map_err(|error| AccessError::Oidc(error.to_string()))?;
        Ok(Self::Authority { names, gate: gate.cloned() })
    }

    pub(super) fn names(&self, login: &Login) -> bool {
        let is_in = |names: &HashSet<String>| {
            names.contains(&login.name) || login.groups.iter().any(|group| names.contains(group))
        };
        match self {
            Self::Fixed(names) => is_in(names),
            // The file limits nobody until the daemon is a member.
            Self::Authority { gate: Some(gate), .. } if gate.membership().is_none() => false,
            Self::Authority { names, .. } => is_in(&names.get()),
        }
    }
}

fn grantees(acls: &Value) -> HashSet<String> {
    let lists = acls.as_object().into_iter().flat_map(|lists| lists.values());
    let grants = lists.filter_map(Value::as_array).flatten().filter(|entry| !denies(entry));
    let names = grants.filter_map(|entry| entry.pointer("/principals/values")?.as_array()).flatten();
    names.filter_map(Value::as_str).map(str::to_owned).collect()
}

/// An entry denies if its principals or its objects have the type `NONE`.
fn denies(entry: &Value) -> bool {
    entry.as_object().is_some_and(|entities| entities.values().any(|entity| entity["type"] == "NONE"))
}

/// Returns ACLs in which each entry that denies a provider's group also denies its users whose groups are unknown.
pub(crate) fn deny_unknown_groups(acls: &Value) -> Value {
    let mut acls = acls.clone();
    let lists = acls.as_object_mut().into_iter().flat_map(|lists| lists.values_mut());
    for entry in lists.filter_map(Value::as_array_mut).flatten().filter(|entry| denies(entry)) {
        let Some(Value::Array(names)) = entry.pointer_mut("/principals/values") else { continue };
        let providers =
            names.iter().filter_map(|name| name.as_str()?.split_once(':')?.0.strip_suffix("-group"));
        let added: BTreeSet<_> = providers.map(unknown_groups).collect();
        names.extend(added.into_iter().map(Value::from));
    }
    acls
}
