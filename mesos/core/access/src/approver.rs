//! Evaluation of access control lists against objects.

use mesos_resources::roles;

use crate::acls::Entity;
use crate::{Action, Object, Rule, Subject, users};

/// Decides on which objects a subject may perform an action, according to the [`Acls`](crate::Acls).
#[derive(Clone, Debug, PartialEq, Hash)]
pub struct ObjectApprover {
    pub(crate) policy: Policy,
}

#[derive(Clone, Debug, PartialEq, Hash)]
pub(crate) enum Policy {
    /// Every list must allow the object.
    Lists(Vec<List>),
    /// Every list must allow the object, unless the action's alternative list does.
    Either(Vec<List>, List),
    /// Implicit authorization of an executor: it may act on the containers nested under its own.
    Within(String),
    /// Implicit authorization of a resource provider: it may act on containers whose ID starts with its
    /// prefix.
    Prefixed(String),
    Nothing,
}

/// The entries of one access control list that match a subject.
#[derive(Clone, Debug, PartialEq, Hash)]
pub(crate) struct List {
    pub(crate) rule: Rule,
    /// The objects of each entry, and whether its principals are allowed (not `NONE`).
    pub(crate) entries: Vec<(Entity, bool)>,
    /// The decision if no entry matches.
    pub(crate) default: bool,
}

impl ObjectApprover {
    /// Returns whether the action is allowed on `object`.
    #[must_use]
    pub fn approved(&self, object: &Object) -> bool {
        let container = object.container.as_deref();
        match &self.policy {
            Policy::Lists(lists) => lists.iter().all(|list| list.approves(object)),
            Policy::Either(lists, alternative) => {
                lists.iter().all(|list| list.approves(object)) || alternative.approves_alternatively(object)
            }
            Policy::Within(root) => container.is_some_and(|id| {
                let mut id = id;
                while let Some(parent) = &id.parent {
                    id = parent;
                }
                id.value == *root
            }),
            Policy::Prefixed(prefix) => container.is_some_and(|id| id.value.starts_with(prefix)),
            Policy::Nothing => false,
        }
    }

    /// Returns whether the action is known to be allowed on every object.
    #[must_use]
    pub fn approves_all(&self) -> bool {
        matches!(&self.policy, Policy::Lists(lists) | Policy::Either(lists, _) if lists.iter().all(List::approves_all))
    }
}

impl Policy {
    /// Returns the implicit policy for a subject that has claims but no principal, or `None` for any other
    /// subject.
    pub(crate) fn for_token_bearer(subject: &Subject, action: Action) -> Option<Self> {
        if subject.principal.is_some() || subject.claims.is_empty() {
            return None;
        }
        let claim = |name: &str| subject.claims.get(name).filter(|value| !value.is_empty()).cloned();
        let policy = match action {
            Action::LaunchNestedContainer
            | Action::WaitNestedContainer
            | Action::KillNestedContainer
            | Action::RemoveNestedContainer
            | Action::LaunchNestedContainerSession
            | Action::AttachContainerOutput => claim("cid").map(Self::Within),
            Action::LaunchStandaloneContainer
            | Action::WaitStandaloneContainer
            | Action::KillStandaloneContainer
            | Action::RemoveStandaloneContainer
            | Action::ViewStandaloneContainer => claim("cid_prefix").map(Self::Prefixed),
            _ => None,
        };
        Some(policy.unwrap_or(Self::Nothing))
    }
}

impl List {
    fn approves(&self, object: &Object) -> bool {
        let allows = |name: Option<&str>| self.allows(name);
        match self.rule.objects {
            "roles" => match &object.framework {
                // Every role of the framework must be allowed.
                Some(framework) if self.rule.field == "register_frameworks" => {
                    let mut roles = roles::of_framework(framework).peekable();
                    if roles.peek().is_none() { allows(None) } else { roles.all(|role| allows(Some(role))) }
                }
                _ => allows(object.value.as_deref()),
            },
            "users" if !self.rule.names_objects() => allows(None),
            "users" if self.rule.field.ends_with("_as_user") => {
                // Attaching to an existing container runs no command, so there is no user to check.
                object.command.as_ref().is_none_or(|command| allows(command.user.as_deref()))
            }
            "users" if self.rule.field == "run_tasks" => {
                let of_images: Vec<_> =
                    object.task_info.iter().flat_map(|task| users::of_images(task)).collect();
                users::of_launch(object).chain(of_images.iter().map(|user| Some(user.as_str()))).all(allows)
            }
            "users" => allows(users::of_object(object)),
            "framework_principals" | "reserver_principals" | "creator_principals" | "paths" => {
                allows(object.value.as_deref())
            }
            _ => allows(None),
        }
    }

    /// Decides by a resource's role or a framework's principal.
    fn approves_alternatively(&self, object: &Object) -> bool {
        let name = match self.rule.objects {
            "roles" => {
                object.resource.as_ref().and_then(|resource| resource.reservations.last()?.role.as_deref())
            }
            _ => object.framework.as_ref().and_then(|framework| framework.principal.as_deref()),
        };
        name.is_some() && self.allows(name)
    }

    /// Returns whether the list allows `name`. `None` is an unknown object.
    pub(crate) fn allows(&self, name: Option<&str>) -> bool {
        let found = self.entries.iter().find(|(objects, _)| self.matches(objects, name));
        found.map_or(self.default, |(objects, allowed)| *allowed && *objects != Entity::None)
    }

    fn approves_all(&self) -> bool {
        for (objects, allowed) in &self.entries {
            match objects {
                Entity::Any => return *allowed,
                Entity::Some(_) if *allowed => {}
                Entity::Some(_) | Entity::None => return false,
            }
        }
        self.default
    }

    pub(crate) fn matches(&self, objects: &Entity, name: Option<&str>) -> bool {
        match (objects, name) {
            (Entity::Some(values), Some(name)) if self.rule.objects == "roles" => {
                values.iter().any(|value| role_matches(value, name))
            }
            _ => objects.matches(name),
        }
    }
}

/// Returns whether a role pattern matches `role`. `a/%` matches all descendants of `a`, but not `a` itself.
fn role_matches(pattern: &str, role: &str) -> bool {
    match pattern.strip_suffix('%').filter(|above| above.ends_with('/')) {
        Some(above) => role.starts_with(above),
        None => role == pattern,
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::framework_info::{Capability, capability};
    use mesos_api::v1::{CommandInfo, ContainerId, ExecutorInfo, FrameworkInfo, Task, TaskInfo};
    use serde_json::{Value, json};

    use super::*;
    use crate::Acls;

    fn approver(acls: Value, subject: &Subject, action: Action) -> ObjectApprover {
        Acls::from_json(&acls).unwrap().approver(subject, action)
    }

    /// Returns whether `principal` may run tasks as `user`. Either may be unknown.
    fn runs(acls: &Value, principal: Option<&str>, user: Option<&str>) -> bool {
        let approver = approver(acls.clone(), &Subject::maybe_named(principal), Action::RunTask);
        let object = match user {
            Some(user) => {
                Object::any().with_framework(FrameworkInfo { user: user.into(), ..Default::default() })
            }
            None => Object::any(),
        };
        let approved = approver.approved(&object);
        assert!(approved || !approver.approves_all(), "{acls} {principal:?} {user:?}");
        approved
    }

    #[test]
    fn first_entry_matching_subject_and_object_decides() {
        let (any, none) = (json!({ "type": "ANY" }), json!({ "type": "NONE" }));
        let some = |name: &str| json!({ "values": [name] });
        let acls = |entries: &[(&Value, &Value)], permissive: bool| {
            let entries: Vec<_> = entries
                .iter()
                .map(|(subject, object)| json!({ "principals": subject, "users": object }))
                .collect();
            json!({ "permissive": permissive, "run_tasks": entries })
        };
        let (ann, root) = (Some("ann"), Some("root"));
        for (entries, permissive, principal, user, expected) in [
            (&[][..], true, ann, root, true),
            (&[], false, ann, root, false),
            (&[(&some("ann"), &any)], false, ann, root, true),
            (&[(&some("ann"), &any)], false, Some("bob"), root, false),
            (&[(&some("ann"), &some("nobody"))], false, ann, root, false),
            (&[(&some("ann"), &some("nobody"))], true, ann, root, true),
            (&[(&some("ann"), &none)], true, ann, root, false),
            (&[(&none, &some("root"))], true, ann, root, false),
            (&[(&none, &some("root"))], true, ann, Some("nobody"), true),
            // Later entries are ignored.
            (&[(&some("ann"), &none), (&some("ann"), &any)], true, ann, root, false),
            (&[(&some("ann"), &some("root")), (&any, &none)], true, ann, root, true),
            (&[(&some("ann"), &some("root")), (&any, &none)], true, ann, Some("nobody"), false),
            // An entry with specific names does not match an unknown principal or user.
            (&[(&some("ann"), &none)], true, None, root, true),
            (&[(&any, &some("root"))], false, None, root, true),
            (&[(&any, &some("root"))], false, ann, None, false),
            (&[(&any, &any)], false, None, None, true),
        ] {
            assert_eq!(
                runs(&acls(entries, permissive), principal, user),
                expected,
                "{entries:?} {principal:?}"
            );
        }
    }

    #[test]
    fn every_list_is_consulted_for_its_action() {
        for action in Action::ALL {
            for rule in action.rules() {
                let entry =
                    json!({ "principals": { "values": ["ann"] }, (rule.objects): { "type": "NONE" } });
                let acls = json!({ (rule.field): [entry] });
                let (ann, bob) = (Subject::named("ann"), Subject::named("bob"));
                // The `_as_user` lists only apply to objects with a command.
                let object = Object::any().with_command(CommandInfo::default());
                assert!(!approver(acls.clone(), &ann, *action).approved(&object), "{action} {rule:?}");
                assert!(approver(acls, &bob, *action).approves_all(), "{action} {rule:?}");
            }
        }
    }

    #[test]
    fn framework_must_be_allowed_all_its_roles() {
        let roles = json!({ "values": ["a/%", "b"] });
        let entry = json!({ "principals": { "type": "ANY" }, "roles": roles });
        let acls = json!({ "permissive": false, "register_frameworks": [entry] });
        let approver = approver(acls, &Subject::unknown(), Action::RegisterFramework);
        let approved = |roles: &[&str]| {
            let capabilities = vec![Capability { r#type: Some(capability::Type::MultiRole as i32) }];
            let roles = roles.iter().map(|role| (*role).to_owned()).collect();
            approver.approved(&Object::any().with_framework(FrameworkInfo {
                capabilities,
                roles,
                ..Default::default()
            }))
        };
        assert!(approved(&["a/x", "a/x/y", "b"]));
        for rejected in [&["a"][..], &["b/x"], &["b", "c"], &["ab/x"], &[]] {
            assert!(!approved(rejected), "{rejected:?}");
        }
        let old = FrameworkInfo { role: Some("b".into()), ..Default::default() };
        assert!(approver.approved(&Object::any().with_framework(old)));
        assert!(!approver.approved(&Object::any().with_framework(FrameworkInfo::default())));
    }

    #[test]
    fn user_falls_back_from_task_to_executor_to_framework() {
        let command = |user: &str| Some(CommandInfo { user: Some(user.into()), ..Default::default() });
        let framework = FrameworkInfo { user: "framework".into(), ..Default::default() };
        let executor = ExecutorInfo { command: command("executor"), ..Default::default() };
        let of = |object: Object| users::of_object(&object).map(str::to_owned);
        let object = Object::any().with_framework(framework);
        assert_eq!(of(object.clone()).as_deref(), Some("framework"));
        let object = object.with_executor(executor.clone());
        assert_eq!(of(object.clone()).as_deref(), Some("executor"));
        let task = TaskInfo { executor: Some(executor), ..Default::default() };
        let task = TaskInfo { command: command("task"), ..task };
        assert_eq!(of(object.clone().with_task_info(task)).as_deref(), Some("task"));
        let task = Task { user: Some("running".into()), ..Default::default() };
        assert_eq!(of(object.with_task(task)).as_deref(), Some("running"));
        assert_eq!(of(Object::any()), None);
    }

    #[test]
    fn task_group_requires_permission_for_executor_user() {
        let entry = json!({ "principals": { "type": "ANY" }, "users": { "values": ["web"] } });
        let acls = json!({ "permissive": false, "run_tasks": [entry] });
        let approver = approver(acls, &Subject::named("ann"), Action::RunTask);
        let command = |user: Option<&str>| CommandInfo { user: user.map(Into::into), ..Default::default() };
        let approved = |executor: Option<CommandInfo>| {
            let executor = ExecutorInfo { command: executor, ..Default::default() };
            let task = TaskInfo { command: Some(command(Some("web"))), ..Default::default() };
            let framework = FrameworkInfo { user: "root".into(), ..Default::default() };
            let object = Object::any().with_task_info(TaskInfo { executor: Some(executor), ..task });
            approver.approved(&object.with_framework(framework))
        };
        assert!(approved(Some(command(Some("web")))));
        assert!(!approved(Some(command(Some("root")))) && !approved(Some(command(None))));
        assert!(!approved(None), "the default executor runs as the framework's user");
    }

    #[test]
    fn task_requires_permission_for_check_users() {
        let entry = json!({ "principals": { "type": "ANY" }, "users": { "values": ["web"] } });
        let acls = json!({ "permissive": false, "run_tasks": [entry] });
        let approver = approver(acls, &Subject::named("ann"), Action::RunTask);
        let approved = |task: Value| {
            let task: TaskInfo = mesos_api::json::from_value(&task).unwrap();
            let framework = FrameworkInfo { user: "web".into(), ..Default::default() };
            approver.approved(&Object::any().with_task_info(task).with_framework(framework))
        };
        let task = |check: &str, command: Value| {
            let mut task = json!({ "name": "t", "task_id": { "value": "t" }, "agent_id": { "value": "a" } });
            task[check] = json!({ "type": "COMMAND", "command": command });
            task
        };
        for (user, expected) in
            [(json!({ "user": "root" }), false), (json!({ "user": "web" }), true), (json!({}), true)]
        {
            assert_eq!(approved(task("health_check", user.clone())), expected, "{user}");
            assert_eq!(approved(task("check", json!({ "command": user }))), expected);
        }
    }

    #[test]
    fn nested_container_requires_permission_for_own_and_parent_user() {
        let list = |user: &str| json!([{ "principals": { "type": "ANY" }, "users": { "values": [user] } }]);
        let acls = json!({
            "permissive": false,
            "launch_nested_containers_as_user": list("inner"),
            "launch_nested_containers_under_parent_with_user": list("outer"),
        });
        let approver = approver(acls, &Subject::named("ann"), Action::LaunchNestedContainer);
        let approved = |inner: Option<&str>, outer: &str| {
            let command = CommandInfo { user: inner.map(str::to_owned), ..Default::default() };
            let framework = FrameworkInfo { user: outer.into(), ..Default::default() };
            approver.approved(&Object::any().with_command(command).with_framework(framework))
        };
        assert!(approved(Some("inner"), "outer"));
        assert!(
            !approved(Some("outer"), "outer")
                && !approved(Some("inner"), "inner")
                && !approved(None, "outer")
        );
    }

    #[test]
    fn token_bearer_can_only_access_its_own_containers() {
        let id = |value: &str, parent: Option<ContainerId>| ContainerId {
            value: value.into(),
            parent: parent.map(Box::new),
        };
        let bearer = |name: &str, value: &str| Subject {
            principal: None,
            claims: [(name.to_owned(), value.to_owned())].into(),
        };
        let approved = |subject: &Subject, action, container: ContainerId| {
            let approver = Acls::default().approver(subject, action);
            assert!(!approver.approves_all());
            approver.approved(&Object::any().with_container(container))
        };
        let executor = bearer("cid", "a");
        let nested = |root: &str| id("c", Some(id("b", Some(id(root, None)))));
        assert!(approved(&executor, Action::KillNestedContainer, nested("a")));
        assert!(!approved(&executor, Action::KillNestedContainer, nested("b")));
        assert!(!approved(&executor, Action::AttachContainerInput, nested("a")));
        assert!(!approved(&executor, Action::KillStandaloneContainer, id("a", None)));
        let provider = bearer("cid_prefix", "p-");
        assert!(approved(&provider, Action::LaunchStandaloneContainer, id("p-1", None)));
        assert!(!approved(&provider, Action::LaunchStandaloneContainer, id("q-1", None)));
        assert!(!approved(&bearer("cid_prefix", ""), Action::LaunchStandaloneContainer, id("q-1", None)));
        assert!(!Acls::default().approver(&executor, Action::ViewFlags).approved(&Object::any()));
    }

    #[test]
    fn alternative_list_allows_only_what_it_names() {
        let entry = |objects: &str, name: &str| json!([{ "principals": { "values": ["ann"] }, objects: { "values": [name] } }]);
        let acls = json!({
            "permissive": false,
            "destroy_volumes_of_roles": entry("roles", "web"),
            "view_frameworks_of_principals": entry("framework_principals", "jobs"),
        });
        let volume = |role: &str| {
            let resource = json!({ "name": "disk", "type": "SCALAR", "reservations": [{ "role": role }] });
            let resource: mesos_api::v1::Resource = mesos_api::json::from_value(&resource).unwrap();
            Object::of_value("web").with_resource(resource)
        };
        let framework = |principal: &str| {
            Object::any()
                .with_framework(FrameworkInfo { principal: Some(principal.into()), ..Default::default() })
        };
        for (principal, action, object, expected) in [
            ("ann", Action::DestroyVolume, volume("web"), true),
            ("ann", Action::DestroyVolume, volume("data"), false),
            ("ann", Action::DestroyVolume, Object::of_value("web"), false),
            ("ann", Action::UnreserveResources, volume("web"), false),
            ("bob", Action::DestroyVolume, volume("web"), false),
            ("ann", Action::ViewFramework, framework("jobs"), true),
            ("ann", Action::ViewFramework, framework("bob"), false),
        ] {
            let approver = approver(acls.clone(), &Subject::named(principal), action);
            assert_eq!(approver.approved(&object), expected, "{principal} {action} {object:?}");
        }
    }
}
