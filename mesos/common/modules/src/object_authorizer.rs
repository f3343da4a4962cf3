//! Authorizer modules that decide on each object.

use std::sync::Arc;

use libprocess::{Future, Node, Promise};
use mesos_access::{Acls, Action, Object, Subject};
use mesos_api::redact;
use mesos_api::v1::{Task, TaskInfo};
use mesos_auth::{Approver, Authorizer};
use tonic::Request;
use tracing::info;

use crate::access::wire_subject;
use crate::requester::metadata_value;
use crate::wire::{AuthorizationObject, AuthorizeRequest};
use crate::{CallError, ObjectAuthorizer};

/// The key in a call's metadata that has each image of a container to be launched.
const IMAGE: &str = "mesos-image";

/// The actions that have no object, so that the module's decision can stand in for an approver.
const WITHOUT_OBJECT: [Action; 3] = [Action::ViewFlags, Action::SetLogLevel, Action::ViewResourceProvider];

pub(crate) struct ObjectModuleAuthorizer {
    node: Node,
    module: String,
    service: Arc<dyn ObjectAuthorizer>,
    /// The module's ACLs, which filter lists.
    lists: Option<Arc<dyn Authorizer>>,
}

/// The same decision for every object.
struct Uniform(bool);

impl Approver for Uniform {
    fn approved(&self, _: &Object) -> bool {
        self.0
    }

    fn approves_all(&self) -> bool {
        self.0
    }
}

impl ObjectModuleAuthorizer {
    pub(crate) fn new(
        node: &Node,
        module: &str,
        service: Arc<dyn ObjectAuthorizer>,
        lists: Option<Arc<dyn Authorizer>>,
    ) -> Self {
        Self { node: node.clone(), module: module.to_owned(), service, lists }
    }
}

/// Returns whether a subject is an executor or a resource provider, which may use its own containers only.
fn has_only_a_token(subject: &Subject) -> bool {
    subject.principal.is_none() && !subject.claims.is_empty()
}

impl Authorizer for ObjectModuleAuthorizer {
    fn approver(&self, subject: &Subject, action: Action) -> Future<Arc<dyn Approver>> {
        if has_only_a_token(subject) {
            return Future::ready(Arc::new(Acls::default().approver(subject, action)));
        }
        match &self.lists {
            Some(lists) if !WITHOUT_OBJECT.contains(&action) => lists.approver(subject, action),
            _ => self
                .authorize(subject, action, Object::any())
                .then(|allowed| Arc::new(Uniform(allowed)) as Arc<dyn Approver>),
        }
    }

    fn authorize(&self, subject: &Subject, action: Action, object: Object) -> Future<bool> {
        if has_only_a_token(subject) {
            return Future::ready(Acls::default().approver(subject, action).approved(&object));
        }
        let (module, service, subject) = (self.module.clone(), Arc::clone(&self.service), subject.clone());
        let (promise, allowed) = Promise::pair();
        self.node.run(promise.try_fulfil(async move {
            let (action, principal) = (action.name(), subject.principal.as_deref());
            let request = AuthorizeRequest {
                subject: wire_subject(&subject),
                action: action.to_owned(),
                object: (!object.is_any()).then(|| wire_object(&object)),
            };
            let mut request = Request::new(request);
            for image in object.images().into_iter().filter_map(metadata_value) {
                request.metadata_mut().append(IMAGE, image);
            }
            let response = service.authorize(request).await;
            let response = response.map_err(|status| CallError::new(&module, &status))?.into_inner();
            if !response.allowed && !response.reason.is_empty() {
                info!(module, principal, action, reason = response.reason, "module denied a request");
            }
            Ok::<_, CallError>(response.allowed)
        }));
        allowed
    }

    fn decides_on_objects(&self) -> bool {
        true
    }
}

fn wire_object(object: &Object) -> AuthorizationObject {
    let task = |task: &Task| Task {
        container: task.container.as_ref().map(redact::container),
        health_check: task.health_check.as_deref().map(redact::health_check),
        ..task.clone()
    };
    let task_info = |task: &TaskInfo| {
        let mut task = TaskInfo {
            command: task.command.as_ref().map(redact::command),
            container: task.container.as_ref().map(redact::container),
            executor: task.executor.as_ref().map(redact::executor),
            health_check: task.health_check.as_ref().map(|check| *redact::health_check(check)),
            ..task.clone()
        };
        if let Some(check) = task.check.as_mut().and_then(|check| check.command.as_mut()) {
            check.command = redact::command(&check.command);
        }
        task
    };
    let role = || object.quota.as_ref()?.role.clone();
    AuthorizationObject {
        value: object.value.as_deref().map(str::to_owned).or_else(role),
        framework: object.framework.as_deref().cloned().map(Box::new),
        task: object.task.as_deref().map(task).map(Box::new),
        task_info: object.task_info.as_deref().map(task_info).map(Box::new),
        executor: object.executor.as_deref().map(redact::executor).map(Box::new),
        resource: object.resource.as_deref().cloned(),
        command: object.command.as_deref().map(redact::command).map(Box::new),
        container_id: object.container.as_deref().cloned(),
        machine_id: object.machine.as_deref().cloned(),
        weight: object.weight.as_deref().cloned(),
        quota_guarantee: object.quota.iter().flat_map(|quota| quota.guarantee.clone()).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn module_sees_the_task_but_not_its_secrets() {
        let secret =
            r#"{"name":"P","type":"SECRET","secret":{"type":"VALUE","value":{"data":"aHVudGVyMg=="}}}"#;
        let command = format!(r#"{{"value":"backup","environment":{{"variables":[{secret}]}}}}"#);
        let task = format!(
            r#"{{"name":"t","task_id":{{"value":"t"}},"agent_id":{{"value":"a"}},"command":{command},
                "health_check":{{"command":{command}}},"check":{{"command":{{"command":{command}}}}}}}"#
        );
        let task: TaskInfo = mesos_api::json::from_str(&task).unwrap();
        let sent = wire_object(&Object::any().with_task_info(task)).task_info.unwrap();
        let sent = mesos_api::json::to_string(&*sent);
        assert!(sent.contains("backup") && !sent.contains("aHVudGVyMg"), "{sent}");
    }
}
