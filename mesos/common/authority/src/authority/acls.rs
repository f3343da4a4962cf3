//! The ACL entries of members. Entries that an operator has written are kept, and take precedence.

use mesos_access::{Action, ENDPOINT_PATHS, Rule};
use mesos_auth::Role;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Member;

/// The permissions of a new operator or framework.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Grants {
    /// The users that it may run tasks as.
    pub users: Vec<String>,
    /// Whether it may run tasks as every user, including root and the users of images.
    pub any_user: bool,
    /// The resource roles of a framework.
    pub roles: Vec<String>,
    /// Whether an operator may only view the cluster.
    pub read_only: bool,
}

/// Returns ACLs that allow only the registration of agents, which already requires an agent's certificate.
pub(super) fn strict() -> Value {
    let any = json!({ "type": "ANY" });
    let mut acls = json!({ "permissive": false });
    // Some lists allow everything if they are omitted.
    for rule in Action::ALL.iter().flat_map(|action| action.rules()) {
        acls[rule.field] = json!([]);
    }
    acls["register_agents"] = json!([{ "principals": any, "agents": any }]);
    acls
}

fn is_read(rule: &Rule) -> bool {
    rule.field.starts_with("view_") || rule.field.starts_with("get_")
}

/// Returns the objects on which a member may perform an action.
fn objects(member: &Member, grants: &Grants, action: Action, rule: &Rule) -> Option<Value> {
    let any = json!({ "type": "ANY" });
    Some(match (member.role, action) {
        (Role::Master | Role::Agent, _) | (_, Action::RegisterAgent) => return None,
        (Role::Operator, Action::GetEndpointWithPath) if grants.read_only => {
            json!({ "values": Vec::from_iter(ENDPOINT_PATHS.iter().filter(|path| **path != "/logging/toggle")) })
        }
        (Role::Operator, _) if grants.read_only => return is_read(rule).then_some(any),
        (_, Action::RunTask) if grants.any_user => any,
        (_, Action::RunTask) => json!({ "values": grants.users }),
        (Role::Operator, _) => any,
        (_, Action::UnreserveResources | Action::DestroyVolume) => json!({ "values": [member.name] }),
        (
            _,
            Action::RegisterFramework
            | Action::ReserveResources
            | Action::CreateVolume
            | Action::ResizeVolume
            | Action::CreateBlockDisk
            | Action::DestroyBlockDisk
            | Action::CreateMountDisk
            | Action::DestroyMountDisk,
        ) => json!({ "values": grants.roles }),
        _ => return None,
    })
}

pub(super) fn grant(acls: &mut Value, member: &Member, grants: &Grants) {
    for &action in Action::ALL {
        for rule in action.rules() {
            let Some(objects) = objects(member, grants, action, rule) else { continue };
            append(acls, rule, std::slice::from_ref(&member.name), objects);
        }
    }
}

pub(super) fn append(acls: &mut Value, rule: &Rule, principals: &[String], objects: Value) {
    let entry = json!({ "principals": { "values": principals }, rule.objects: objects });
    match &mut acls[rule.field] {
        Value::Array(entries) => entries.push(entry),
        omitted => *omitted = json!([entry]),
    }
}

pub(super) fn revoke(acls: &mut Value, principal: &str) {
    for entries in
        acls.as_object_mut().into_iter().flat_map(|it| it.values_mut()).filter_map(Value::as_array_mut)
    {
        entries.retain(|entry| entry["principals"] != json!({ "values": [principal] }));
        for names in
            entries.iter_mut().filter_map(|entry| entry.pointer_mut("/principals/values")?.as_array_mut())
        {
            names.retain(|name| name != principal);
        }
    }
}
