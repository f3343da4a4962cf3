//! All extensions of an agent.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;

use crate::remote::{Remotes, extension};
use crate::{
    AccessModules, Catalogue, ContainerLogger, DiskProfileAdaptor, Extension, FixedResourceEstimator, Hooks,
    Isolator, LoadQosController, ModuleError, ModuleFlags, QosController, ResourceEstimator, Secrets,
};

/// The least time between two questions to a controller: each is answered by measuring all containers.
const CORRECTION_INTERVAL_MIN: Duration = Duration::from_secs(1);

/// The extensions of an agent. The default has none.
#[derive(Clone, Default)]
pub struct Extensions {
    /// What is added to tasks and executors.
    pub hooks: Hooks,
    /// Who knows secrets that are only named.
    pub secrets: Option<Secrets>,
    /// Isolators beside those that there are.
    pub isolators: Vec<Extension<dyn Isolator>>,
    /// Who gets a copy of what containers print.
    pub logger: Option<Extension<dyn ContainerLogger>>,
    /// Who says what kinds of disks there are.
    pub disk_profile_adaptor: Option<Arc<dyn DiskProfileAdaptor>>,
    /// Who lends what is not used, and takes it back.
    pub lending: Lending,
    /// Who finds out who people are, and decides what they may do.
    pub access: AccessModules,
}

/// What other flags say that can name modules.
#[derive(Debug, Clone, Copy, Default)]
pub struct OtherFlags<'a> {
    /// `--isolation`: those that are listed as modules are, the others are not looked at.
    pub isolation: &'a str,
    /// `--container_logger`, if that is not built in.
    pub container_logger: Option<&'a str>,
    /// `--disk_profile_adaptor`, if that is not built in.
    pub disk_profile_adaptor: Option<&'a str>,
    /// `--http_authenticators`: those that are listed as modules are.
    pub http_authenticators: &'a str,
    /// `--authorizer`, if that is listed as a module.
    pub authorizer: &'a str,
}

/// Who lends the resources of an agent that are not used, and takes them back.
#[derive(Clone, Default)]
pub struct Lending {
    /// Says what can be lent.
    pub estimator: Option<Arc<dyn ResourceEstimator>>,
    /// How often it is asked.
    pub estimate_interval: Duration,
    /// Says which containers are in the way of others.
    pub controller: Option<Arc<dyn QosController>>,
    /// How often it is asked.
    pub correction_interval: Duration,
}

impl fmt::Debug for Lending {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Lending")
            .field("estimator", &self.estimator.is_some())
            .field("controller", &self.controller.is_some())
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for Extensions {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Extensions")
            .field("hooks", &self.hooks)
            .field("secrets", &self.secrets)
            .field("isolators", &self.isolators)
            .field("lending", &self.lending)
            .finish_non_exhaustive()
    }
}

impl Extensions {
    /// The extensions that the flags name; modules that run elsewhere are started, and asked who they are.
    ///
    /// # Errors
    ///
    /// When a module is not listed, is for something else, makes no sense, or does not answer.
    pub async fn load(
        node: &Node,
        flags: &ModuleFlags,
        others: OtherFlags<'_>,
        catalogue: &Catalogue,
    ) -> Result<Self, ModuleError> {
        let mut remotes = Remotes::default();
        let mut hooks = Hooks::default();
        let names = flags.hooks.as_deref().unwrap_or_default().split(',').map(str::trim);
        for name in names.filter(|name| !name.is_empty()) {
            let hook = remotes.get(node, name, catalogue.listed(name)?, "Hook").await?;
            hooks = hooks.with(extension(hook, |hook| hook));
        }
        let mut isolators: Vec<Extension<dyn Isolator>> = Vec::new();
        for name in others.isolation.split(',').map(str::trim).filter(|name| catalogue.has(name)) {
            let isolator = remotes.get(node, name, catalogue.listed(name)?, "Isolator").await?;
            isolators.push(extension(isolator, |isolator| isolator));
        }
        let logger: Option<Extension<dyn ContainerLogger>> = match others.container_logger {
            None => None,
            Some(name) => {
                let logger = remotes.get(node, name, catalogue.listed(name)?, "ContainerLogger").await?;
                Some(extension(logger, |logger| logger))
            }
        };
        let disk_profile_adaptor: Option<Arc<dyn DiskProfileAdaptor>> = match others.disk_profile_adaptor {
            None => None,
            Some(name) => Some(remotes.get(node, name, catalogue.listed(name)?, "DiskProfileAdaptor").await?),
        };
        let secrets = match &flags.secret_resolver {
            None => None,
            Some(name) => {
                let resolver = remotes.get(node, name, catalogue.listed(name)?, "SecretResolver").await?;
                Some(Secrets::new(name, resolver))
            }
        };
        let estimator: Option<Arc<dyn ResourceEstimator>> = match flags.resource_estimator.as_deref() {
            None => None,
            Some(name) if name == FixedResourceEstimator::NAME => {
                Some(Arc::new(FixedResourceEstimator::from_parameters(catalogue.parameters(name))?))
            }
            Some(name) => Some(remotes.get(node, name, catalogue.listed(name)?, "ResourceEstimator").await?),
        };
        let controller: Option<Arc<dyn QosController>> = match flags.qos_controller.as_deref() {
            None => None,
            Some(name) if name == LoadQosController::NAME => {
                Some(Arc::new(LoadQosController::from_parameters(catalogue.parameters(name))?))
            }
            Some(name) => Some(remotes.get(node, name, catalogue.listed(name)?, "QosController").await?),
        };
        let lending = Lending {
            estimator,
            estimate_interval: flags.oversubscribed_resources_interval,
            controller,
            correction_interval: flags.qos_correction_interval_min.max(CORRECTION_INTERVAL_MIN),
        };
        let authenticators = [others.http_authenticators];
        let access =
            AccessModules::load_among(&mut remotes, node, catalogue, &authenticators, others.authorizer);
        Ok(Self { hooks, secrets, isolators, logger, disk_profile_adaptor, lending, access: access.await? })
    }
}
