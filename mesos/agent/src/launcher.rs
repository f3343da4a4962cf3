//! Who launches a container: its users are authorized, and its secrets are resolved, for that principal.

use std::path::Path;
use std::sync::Arc;

use mesos_access::{Action, Subject, users};
use mesos_api::oci::ProcessOptions;
use mesos_api::v1::{FrameworkInfo, Volume, container_info};
use mesos_containerizer_api::{ContainerClass, ContainerConfig, UserPolicy};
use mesos_modules::Requester;
use mesos_workload::{Executor, Framework, Workload};

use crate::os;
use crate::process::Setup;

/// The origin of a launch.
#[derive(Clone, Debug)]
pub(crate) struct Launcher {
    subject: Subject,
    /// The framework that owns the root container. A standalone container has none.
    framework: Option<FrameworkInfo>,
    role: Option<String>,
    agent_id: String,
}

/// Closes the other ways to root's access: setuid programs, the Docker engine, and host paths that nobody has listed.
fn confine(setup: &Setup, config: &mut ContainerConfig) -> Result<(), String> {
    config.no_new_privileges = true;
    let Some(container) = &config.container else { return Ok(()) };
    let is_of_host = |volume: &Volume| match &volume.source {
        Some(source) => source.host_path.is_some(),
        None => volume.host_path.as_ref().is_some_and(|path| Path::new(path).is_absolute()),
    };
    let what = if container.r#type() == container_info::Type::Docker {
        "a Docker container"
    } else if setup.flags.allowed_host_paths == "/" && container.volumes.iter().any(is_of_host) {
        "a host path, unless --allowed_host_paths lists it,"
    } else {
        return Ok(());
    };
    Err(format!("{what} needs the permission to run as root"))
}

impl Launcher {
    /// Describes a launch by an operator, or else by the owner's framework.
    pub(crate) fn new(
        workload: &Workload,
        owner: Option<(&Framework, &Executor)>,
        operator: Option<Subject>,
    ) -> Self {
        let framework = owner.map(|(framework, _)| framework.info.clone());
        let of_framework = || framework.as_ref().map(Subject::of_framework).unwrap_or_default();
        let role = owner.and_then(|(_, executor)| {
            executor.allocated().iter().find_map(|resource| resource.allocation_role().map(str::to_owned))
        });
        let agent_id = workload.info().id.clone().unwrap_or_default().value;
        Self { subject: operator.unwrap_or_else(of_framework), framework, role, agent_id }
    }

    /// Checks that the launcher may run processes as `user`.
    pub(crate) async fn check_user(&self, setup: &Setup, user: &str) -> Result<(), String> {
        let object = users::object(user, self.framework.as_ref());
        match setup.authorizer.authorize(&self.subject, Action::RunTask, object).await {
            Ok(true) => Ok(()),
            _ => Err(format!("Not authorized to run as user '{user}'")),
        }
    }

    /// Limits the image's `USER` to those that the launcher may use, and replaces secret references with their
    /// values. Without a resolver the references remain, and isolators reject them.
    pub(crate) async fn prepare(
        &self,
        setup: &Setup,
        config: &mut ContainerConfig,
        user: Option<String>,
    ) -> Result<(), String> {
        if self.is_limited_member(setup).await {
            confine(setup, config)?;
        }
        if config.class == ContainerClass::Debug && !setup.flags.use_image_user {
            // It matters only if the target runs as a user of its image.
            let policy = self.user_policy(setup, &self.subject_or_framework()).await;
            config.image_users = Some(policy.unwrap_or_else(|_| UserPolicy(Arc::new(|_| false))));
        } else if config.class != ContainerClass::Debug && ProcessOptions::of(&config.command).is_some() {
            self.prepare_oci_user(setup, config).await?;
        } else if setup.flags.use_image_user {
            config.image_users = Some(self.user_policy(setup, &self.subject).await?);
        }
        let built_in = || setup.secret_store.as_ref().map(|store| store.resolver(&self.agent_id));
        let Some(secrets) = setup.extensions.secrets.clone().or_else(built_in) else { return Ok(()) };
        let mut requester = Requester::default();
        requester.principal.clone_from(&self.subject.principal);
        requester.role.clone_from(&self.role);
        requester.user = Some(user.unwrap_or_else(mesos_os::user_name));
        requester.framework_id = self.framework.as_ref().and_then(|it| it.id.clone()).map(|id| id.value);
        secrets.resolve_for(&requester, &mut config.command, config.container.as_mut()).await
    }

    /// Returns whether the launcher is a member of a closed cluster that may not run as root.
    async fn is_limited_member(&self, setup: &Setup) -> bool {
        setup.identity.gate.as_ref().is_some_and(|gate| gate.is_closed())
            && self.subject.principal.is_some()
            && !self.subject.is_owner()
            && self.check_user(setup, "root").await.is_err()
    }

    /// Without authentication, an executor's requests have no principal.
    fn subject_or_framework(&self) -> Subject {
        match self.framework.as_ref().filter(|_| self.subject.principal.is_none()) {
            Some(framework) => Subject::of_framework(framework),
            None => self.subject.clone(),
        }
    }

    /// Limits the users of the image under every profile, and finds an owner for a user that the host lacks.
    async fn prepare_oci_user(&self, setup: &Setup, config: &mut ContainerConfig) -> Result<(), String> {
        let policy = self.user_policy(setup, &self.subject_or_framework()).await?;
        if let Some(user) = &config.user
            && let Some(owner) = os::owner_for(user)
        {
            // The image can give a name any ID, such as that of another team.
            let is_name = user.split(':').any(|part| part.parse::<u32>().is_err());
            if is_name && (setup.flags.access.is_secure() || !policy.0("root")) {
                return Err(format!("user '{user}' does not exist on the agent"));
            }
            if !policy.0(owner) {
                return Err(format!(
                    "user '{user}' does not exist, and run_tasks does not allow '{owner}' to own its container"
                ));
            }
            config.user_without_account = config.user.replace(owner.to_owned());
        }
        config.image_users = Some(policy);
        Ok(())
    }

    async fn user_policy(&self, setup: &Setup, subject: &Subject) -> Result<UserPolicy, String> {
        let approver = setup.authorizer.approver(subject, Action::RunTask).await;
        let approver = approver.map_err(|error| format!("failed to authorize the image's user: {error}"))?;
        let framework = self.framework.clone();
        Ok(UserPolicy(Arc::new(move |user| approver.approved(&users::object(user, framework.as_ref())))))
    }
}
