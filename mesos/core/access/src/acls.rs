//! Access control lists, as operators write them.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use crate::approver::{Judge, List, ObjectApprover};
use crate::{Action, Rule, Subject};

/// What `get_endpoints` can name. Other endpoints have actions of their own.
const PATHS: [&str; 9] = [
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

/// Who may do what: the value of `--acls`.
///
/// There is a list for each [`Action`], or several. The first entry of a list that concerns both the subject and the
/// object decides, also when it forbids. Where none does, `permissive` decides, which is true unless it is said.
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

/// Whom or what an entry concerns.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Entity {
    /// All, and allows them.
    Any,
    /// All, and forbids them.
    None,
    /// Those that it names.
    Some(Vec<String>),
}

/// Why something is no set of access control lists.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("'{field}' {problem}")]
pub struct InvalidAcls {
    /// The field, such as `run_tasks[0].users`.
    pub field: String,
    /// What is wrong with it.
    pub problem: String,
}

impl InvalidAcls {
    fn new(field: &str, problem: impl Into<String>) -> Self {
        Self { field: field.to_owned(), problem: problem.into() }
    }
}

/// Nothing is forbidden.
impl Default for Acls {
    fn default() -> Self {
        Self { permissive: true, lists: BTreeMap::new() }
    }
}

impl Acls {
    /// Reads them in the form that Mesos has.
    ///
    /// # Errors
    ///
    /// Something is not as it must be, or is not known: a misspelled list would protect nothing.
    pub fn from_json(json: &Value) -> Result<Self, InvalidAcls> {
        let mut acls = Self::default();
        for (name, value) in object("acls", json)? {
            if name == "permissive" {
                let wrong = || InvalidAcls::new(name, "must be true or false");
                acls.permissive = value.as_bool().ok_or_else(wrong)?;
                continue;
            }
            let mut rules = Action::ALL.iter().flat_map(|action| action.rules());
            let rule = rules.find(|rule| rule.field == name);
            let rule = rule.ok_or_else(|| InvalidAcls::new(name, "is no access control list"))?;
            let entries = value.as_array().ok_or_else(|| InvalidAcls::new(name, "must be an array"))?;
            let entries = entries.iter().enumerate();
            let list = entries.map(|(index, entry)| Acl::read(rule, &format!("{name}[{index}]"), entry));
            acls.lists.insert(rule.field, list.collect::<Result<_, _>>()?);
        }
        Ok(acls)
    }

    /// Who judges the objects of this subject's action.
    #[must_use]
    pub fn approver(&self, subject: &Subject, action: Action) -> ObjectApprover {
        let judge = match Judge::of_bearer(subject, action) {
            Some(judge) => judge,
            None => {
                let principal = subject.principal.as_deref();
                Judge::Lists(action.rules().iter().map(|rule| self.list(principal, *rule)).collect())
            }
        };
        ObjectApprover { judge }
    }

    /// What of a list concerns a principal, or somebody of whom nothing is known.
    fn list(&self, principal: Option<&str>, rule: Rule) -> List {
        let entries = self.lists.get(rule.field).into_iter().flatten();
        let entries = entries.filter(|acl| acl.principals.concerns(principal));
        let entries = entries.map(|acl| (acl.objects.clone(), acl.principals != Entity::None));
        List { rule, entries: entries.collect(), otherwise: self.permissive }
    }
}

impl Acl {
    fn read(rule: &Rule, path: &str, entry: &Value) -> Result<Self, InvalidAcls> {
        let fields = object(path, entry)?;
        if let Some(unknown) =
            fields.keys().find(|name| !["principals", rule.objects].contains(&name.as_str()))
        {
            return Err(InvalidAcls::new(&format!("{path}.{unknown}"), "is not known"));
        }
        let read = |name: &str| {
            let path = format!("{path}.{name}");
            let value = fields.get(name).ok_or_else(|| InvalidAcls::new(&path, "is missing"))?;
            Ok((Entity::read(&path, value)?, path))
        };
        let ((principals, _), (objects, path)) = (read("principals")?, read(rule.objects)?);
        if let Entity::Some(values) = &objects {
            if !rule.tells_apart() {
                return Err(InvalidAcls::new(
                    &path,
                    "must have the type ANY or NONE: one is as good as another",
                ));
            }
            if rule.objects == "paths"
                && let Some(unknown) = values.iter().find(|value| !PATHS.contains(&value.as_str()))
            {
                let problem = format!("has '{unknown}', which is none of {}", PATHS.join(", "));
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
            return Err(InvalidAcls::new(&format!("{path}.{unknown}"), "is not known"));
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

    /// Whether it says something of this one; without a name it is one of which nothing is known.
    pub(crate) fn concerns(&self, name: Option<&str>) -> bool {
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
    fn what_is_wrong_is_named() {
        let entity = json!({ "values": ["a"] });
        for (acls, expected) in [
            (json!([]), "'acls' must be a JSON object"),
            (json!({ "permissive": 1 }), "'permissive' must be true or false"),
            (json!({ "run_task": [] }), "'run_task' is no access control list"),
            (json!({ "run_tasks": {} }), "'run_tasks' must be an array"),
            (json!({ "run_tasks": [{ "principals": entity }] }), "'run_tasks[0].users' is missing"),
            (
                json!({ "run_tasks": [{ "principals": entity, "users": entity, "roles": entity }] }),
                "'run_tasks[0].roles' is not known",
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
                "'view_flags[0].flags' must have the type ANY or NONE: one is as good as another",
            ),
            (
                json!({ "kill_standalone_containers": [{ "principals": entity, "users": entity }] }),
                "'kill_standalone_containers[0].users' must have the type ANY or NONE: one is as good as another",
            ),
        ] {
            assert_eq!(Acls::from_json(&acls).unwrap_err().to_string(), expected);
        }
        let path = json!({ "get_endpoints": [{ "principals": entity, "paths": { "values": ["/state"] } }] });
        let error = Acls::from_json(&path).unwrap_err().to_string();
        assert!(error.starts_with("'get_endpoints[0].paths' has '/state', which is none of /con"), "{error}");
    }
}
