//! Access control lists (ACLs) and their JSON format.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use crate::approver::{List, ObjectApprover, Policy};
use crate::{Action, Rule, Subject};

/// The paths that `get_endpoints` accepts. Other endpoints have dedicated actions.
pub const ENDPOINT_PATHS: &[&str] = &[
    "/containerizer/debug",
    "/containers",
    "/files/debug",
    "/files/debug.json",
    "/logging/toggle",
    "/metrics/snapshot",
    "/monitor/statistics",
    "/monitor/statistics.json",
    "/registrar(1)/registry",
];

/// The access control lists given by `--acls`.
///
/// Each [`Action`] has one or more lists. The first entry of a list that matches both the subject and the
/// object decides, whether it allows or denies. If no entry matches, `permissive` decides; it defaults to
/// true.
///
/// ```
/// use mesos_access::{Acls, Action, Object, Subject};
/// use serde_json::json;
///
/// let acls = Acls::from_json(&json!({
///     "permissive": false,
///     "reserve_resources": [{"principals": {"values": ["ops"]}, "roles": {"values": ["eng/%"]}}],
/// }))?;
/// let approver = acls.approver(&Subject::named("ops"), Action::ReserveResources);
/// assert!(approver.approved(&Object::of_value("eng/web")));
/// assert!(!approver.approved(&Object::of_value("eng")));
/// # Ok::<(), mesos_access::InvalidAcls>(())
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Acls {
    permissive: bool,
    lists: BTreeMap<&'static str, Vec<Acl>>,
}

/// One entry of a list.
#[derive(Clone, Debug, PartialEq)]
struct Acl {
    principals: Entity,
    objects: Entity,
}

/// The principals or objects that an entry matches.
#[derive(Clone, Debug, PartialEq, Hash)]
pub(crate) enum Entity {
    /// Matches everything and allows it.
    Any,
    /// Matches everything and denies it.
    None,
    /// Matches the listed names.
    Some(Vec<String>),
}

/// An error in the ACL configuration.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("'{field}' {problem}")]
pub struct InvalidAcls {
    /// The field, such as `run_tasks[0].users`.
    pub field: String,
    /// A description of the problem.
    pub problem: String,
}

/// The outcome of one access control list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decision {
    /// The list's name.
    pub list: &'static str,
    /// The index of the first matching entry. Without one, `permissive` decides.
    pub entry: Option<usize>,
    /// Whether the list allows the request.
    pub allowed: bool,
}

impl InvalidAcls {
    fn new(field: &str, problem: impl Into<String>) -> Self {
        Self { field: field.to_owned(), problem: problem.into() }
    }
}

/// Allows everything.
impl Default for Acls {
    fn default() -> Self {
        Self { permissive: true, lists: BTreeMap::new() }
    }
}

impl Acls {
    /// Parses ACLs in the Mesos JSON format.
    ///
    /// # Errors
    ///
    /// Fails if a field is invalid or unknown. Unknown fields are rejected because a misspelled list would
    /// protect nothing.
    pub fn from_json(json: &Value) -> Result<Self, InvalidAcls> {
        let mut acls = Self::default();
        for (name, value) in object("acls", json)? {
            if name == "permissive" {
                let wrong = || InvalidAcls::new(name, "must be true or false");
                acls.permissive = value.as_bool().ok_or_else(wrong)?;
                continue;
            }
            let mut rules = Action::ALL
                .iter()
                .flat_map(|action| action.rules().iter().copied().chain(action.alternative_rule()));
            let rule = rules.find(|rule| rule.field == name);
            let rule = rule.ok_or_else(|| InvalidAcls::new(name, "is not a known access control list"))?;
            let entries = value.as_array().ok_or_else(|| InvalidAcls::new(name, "must be an array"))?;
            let entries = entries.iter().enumerate();
            let list = entries.map(|(index, entry)| Acl::read(&rule, &format!("{name}[{index}]"), entry));
            acls.lists.insert(rule.field, list.collect::<Result<_, _>>()?);
        }
        Ok(acls)
    }

    /// Returns the approver for `subject` performing `action`.
    #[must_use]
    pub fn approver(&self, subject: &Subject, action: Action) -> ObjectApprover {
        let Some(action) = self.governing(action) else {
            return ObjectApprover { policy: Policy::Lists(Vec::new()) };
        };
        let policy = match Policy::for_token_bearer(subject, action) {
            Some(policy) => policy,
            None => {
                let lists = action.rules().iter().map(|rule| self.list(subject, *rule)).collect();
                let alternative =
                    action.alternative_rule().map(|rule| List { default: false, ..self.list(subject, rule) });
                match alternative.filter(|list| !list.entries.is_empty()) {
                    Some(alternative) => Policy::Either(lists, alternative),
                    None => Policy::Lists(lists),
                }
            }
        };
        ObjectApprover { policy }
    }

    /// Returns the entries of a list that match a subject or one of its groups.
    fn list(&self, subject: &Subject, rule: Rule) -> List {
        let entries = self.lists.get(rule.field).into_iter().flatten();
        let entries = entries.filter(|acl| {
            acl.principals.matches(subject.principal.as_deref())
                || subject.groups().any(|group| acl.principals.matches(Some(group)))
        });
        let entries = entries.map(|acl| (acl.objects.clone(), acl.principals != Entity::None));
        List { rule, entries: entries.collect(), default: self.permissive }
    }

    /// Returns the action whose lists decide, or `None` if everything is allowed. This keeps the meaning of
    /// ACLs that were written before some lists existed.
    fn governing(&self, action: Action) -> Option<Action> {
        if action.rules().iter().any(|rule| self.lists.contains_key(rule.field)) {
            return Some(action);
        }
        match action {
            Action::KillTask => Some(Action::TeardownFramework),
            Action::MarkResourceProviderGone => Some(Action::ModifyResourceProviderConfig),
            Action::CreateBlockDisk
            | Action::DestroyBlockDisk
            | Action::CreateMountDisk
            | Action::DestroyMountDisk
            | Action::ViewResourceProvider => None,
            _ => Some(action),
        }
    }

    /// Returns whether a request that matches no entry is allowed.
    pub fn is_permissive(&self) -> bool {
        self.permissive
    }

    /// Returns the decision of each list for an action on a named object. All of them must allow it.
    pub fn explain(&self, principal: &str, action: Action, object: Option<&str>) -> Vec<Decision> {
        let decide = |rule: &Rule| {
            let (list, object) =
                (self.list(&Subject::named(principal), *rule), object.filter(|_| rule.names_objects()));
            let mut entries = self.lists.get(rule.field).into_iter().flatten();
            let entry = entries.position(|acl| {
                acl.principals.matches(Some(principal)) && list.matches(&acl.objects, object)
            });
            Decision { list: rule.field, entry, allowed: list.allows(object) }
        };
        self.governing(action).into_iter().flat_map(Action::rules).map(decide).collect()
    }

    /// Returns whether a list has any entries.
    #[must_use]
    pub fn has_entries(&self, rule: &Rule) -> bool {
        self.lists.get(rule.field).is_some_and(|entries| !entries.is_empty())
    }
}

impl Acl {
    fn read(rule: &Rule, path: &str, entry: &Value) -> Result<Self, InvalidAcls> {
        let fields = object(path, entry)?;
        if let Some(unknown) =
            fields.keys().find(|name| !["principals", rule.objects].contains(&name.as_str()))
        {
            return Err(InvalidAcls::new(&format!("{path}.{unknown}"), "is not a known field"));
        }
        let read = |name: &str| {
            let path = format!("{path}.{name}");
            let value = fields.get(name).ok_or_else(|| InvalidAcls::new(&path, "is missing"))?;
            Ok((Entity::read(&path, value)?, path))
        };
        let ((principals, _), (objects, path)) = (read("principals")?, read(rule.objects)?);
        if let Entity::Some(values) = &objects {
            if !rule.names_objects() {
                return Err(InvalidAcls::new(
                    &path,
                    "must have the type ANY or NONE: this list cannot name individual objects",
                ));
            }
            if rule.objects == "paths"
                && let Some(unknown) = values.iter().find(|value| !ENDPOINT_PATHS.contains(&value.as_str()))
            {
                let problem = format!(
                    "contains unsupported path '{unknown}': expected one of {}",
                    ENDPOINT_PATHS.join(", ")
                );
                return Err(InvalidAcls::new(&path, problem));
            }
        }
        Ok(Self { principals, objects })
    }
}

impl Entity {
    fn read(path: &str, json: &Value) -> Result<Self, InvalidAcls> {
        let fields = object(path, json)?;
        if let Some(unknown) = fields.keys().find(|name| !["type", "values"].contains(&name.as_str())) {
            return Err(InvalidAcls::new(&format!("{path}.{unknown}"), "is not a known field"));
        }
        let wrong = || InvalidAcls::new(&format!("{path}.values"), "must be an array of strings");
        let values = match fields.get("values") {
            None => Vec::new(),
            Some(values) => {
                let values = values.as_array().ok_or_else(wrong)?.iter();
                values
                    .map(|value| value.as_str().map(str::to_owned).ok_or_else(wrong))
                    .collect::<Result<_, _>>()?
            }
        };
        match fields.get("type").map(Value::as_str) {
            None | Some(Some("SOME")) => Ok(Self::Some(values)),
            Some(Some("ANY")) => Ok(Self::Any),
            Some(Some("NONE")) => Ok(Self::None),
            _ => Err(InvalidAcls::new(&format!("{path}.type"), "must be SOME, ANY or NONE")),
        }
    }

    /// Returns whether the entity matches `name`. `None` is an unknown principal or object.
    pub(crate) fn matches(&self, name: Option<&str>) -> bool {
        match (self, name) {
            (Self::Any | Self::None, _) => true,
            (Self::Some(_), None) => false,
            (Self::Some(values), Some(name)) => values.iter().any(|value| value == name),
        }
    }
}

fn object<'a>(path: &str, json: &'a Value) -> Result<&'a Map<String, Value>, InvalidAcls> {
    json.as_object().ok_or_else(|| InvalidAcls::new(path, "must be a JSON object"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn error_names_the_invalid_field() {
        let entity = json!({ "values": ["a"] });
        for (acls, expected) in [
            (json!([]), "'acls' must be a JSON object"),
            (json!({ "permissive": 1 }), "'permissive' must be true or false"),
            (json!({ "run_task": [] }), "'run_task' is not a known access control list"),
            (json!({ "run_tasks": {} }), "'run_tasks' must be an array"),
            (json!({ "run_tasks": [{ "principals": entity }] }), "'run_tasks[0].users' is missing"),
            (
                json!({ "run_tasks": [{ "principals": entity, "users": entity, "roles": entity }] }),
                "'run_tasks[0].roles' is not a known field",
            ),
            (
                json!({ "run_tasks": [{ "principals": { "values": "a" }, "users": entity }] }),
                "'run_tasks[0].principals.values' must be an array of strings",
            ),
            (
                json!({ "run_tasks": [{ "principals": { "type": "ALL" }, "users": entity }] }),
                "'run_tasks[0].principals.type' must be SOME, ANY or NONE",
            ),
            (
                json!({ "view_flags": [{ "principals": entity, "flags": entity }] }),
                "'view_flags[0].flags' must have the type ANY or NONE: this list cannot name individual \
                 objects",
            ),
            (
                json!({ "kill_standalone_containers": [{ "principals": entity, "users": entity }] }),
                "'kill_standalone_containers[0].users' must have the type ANY or NONE: this list cannot \
                 name individual objects",
            ),
        ] {
            assert_eq!(Acls::from_json(&acls).unwrap_err().to_string(), expected);
        }
        let path = json!({ "get_endpoints": [{ "principals": entity, "paths": { "values": ["/state"] } }] });
        let error = Acls::from_json(&path).unwrap_err().to_string();
        assert!(
            error.starts_with(
                "'get_endpoints[0].paths' contains unsupported path '/state': expected one of /con"
            ),
            "{error}"
        );
    }

    #[test]
    fn omitted_later_list_keeps_the_meaning_of_older_acls() {
        let entry = |principal: &str, objects: &str| json!([{ "principals": { "values": [principal] }, objects: { "type": "ANY" } }]);
        for (action, list, objects, when_omitted) in [
            (Action::KillTask, "kill_tasks", "users", [true, false]),
            (
                Action::MarkResourceProviderGone,
                "mark_resource_providers_gone",
                "resource_providers",
                [true, false],
            ),
            (Action::ViewResourceProvider, "view_resource_providers", "resource_providers", [true, true]),
            (Action::CreateBlockDisk, "create_block_disks", "roles", [true, true]),
            (Action::DestroyBlockDisk, "destroy_block_disks", "roles", [true, true]),
            (Action::CreateMountDisk, "create_mount_disks", "roles", [true, true]),
            (Action::DestroyMountDisk, "destroy_mount_disks", "roles", [true, true]),
            (Action::DestroyRawDisk, "destroy_raw_disks", "roles", [false, false]),
            (Action::ResizeVolume, "resize_volumes", "roles", [false, false]),
        ] {
            let decisions = |acls: &Value| {
                let acls = Acls::from_json(acls).unwrap();
                ["old", "new"].map(|name| {
                    acls.approver(&Subject::maybe_named(Some(name)), action).approved(&crate::Object::any())
                })
            };
            let mut acls = json!({
                "permissive": false,
                "teardown_frameworks": entry("old", "framework_principals"),
                "modify_resource_provider_configs": entry("old", "resource_providers"),
            });
            assert_eq!(decisions(&acls), when_omitted, "{list}");
            acls[list] = entry("new", objects);
            assert_eq!(decisions(&acls), [false, true], "{list}");
        }
    }
}
