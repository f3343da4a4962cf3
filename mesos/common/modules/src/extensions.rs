//! The extensions of an agent.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;

use crate::remote::{Remotes, extension};
use crate::{
    AccessModules, Catalogue, ContainerLogger, DiskProfileAdaptor, Extension, FixedResourceEstimator, Hooks,
    Isolator, LoadQosController, ModuleError, ModuleFlags, QosController, ResourceEstimator, Secrets,
};

/// The minimum interval between calls to the QoS controller. Each call requires measuring the usage of every
/// container.
const CORRECTION_INTERVAL_MIN: Duration = Duration::from_secs(1);

/// The extensions of an agent. Empty by default.
#[derive(Clone, Default)]
pub struct Extensions {
    /// The hooks that decorate tasks and executors.
    pub hooks: Hooks,
    /// The resolver for secret references.
    pub secrets: Option<Secrets>,
    /// Isolators to run in addition to the built-in ones.
    pub isolators: Vec<Extension<dyn Isolator>>,
    /// The logger that receives a copy of container output.
    pub logger: Option<Extension<dyn ContainerLogger>>,
    /// The source of disk profiles.
    pub disk_profile_adaptor: Option<Arc<dyn DiskProfileAdaptor>>,
    /// The resource estimator and QoS controller for oversubscription.
    pub lending: Oversubscription,
    /// The authentication and authorization modules.
    pub access: AccessModules,
}

/// The values of other agent flags that can name modules.
#[derive(Debug, Clone, Copy, Default)]
pub struct OtherFlags<'a> {
    /// `--isolation`. Names that are not listed as modules are ignored.
    pub isolation: &'a str,
    /// `--container_logger`, unless it names a built-in logger.
    pub container_logger: Option<&'a str>,
    /// `--disk_profile_adaptor`, unless it names a built-in adaptor.
    pub disk_profile_adaptor: Option<&'a str>,
    /// `--http_authenticators`. Names that are not listed as modules are ignored.
    pub http_authenticators: &'a str,
    /// `--authorizer`. Ignored unless it is listed as a module.
    pub authorizer: &'a str,
}

/// The extensions that offer an agent's unused resources as revocable and reclaim them (oversubscription).
#[derive(Clone, Default)]
pub struct Oversubscription {
    /// The estimator of resources that are available for oversubscription.
    pub estimator: Option<Arc<dyn ResourceEstimator>>,
    /// The polling interval of the estimator.
    pub estimate_interval: Duration,
    /// The QoS controller, which selects containers to kill when they interfere with others.
    pub controller: Option<Arc<dyn QosController>>,
    /// The polling interval of the QoS controller.
    pub correction_interval: Duration,
}

impl fmt::Debug for Oversubscription {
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
    /// Loads the extensions that the flags name. Remote modules are started if necessary and queried with
    /// `GetInfo`.
    ///
    /// # Errors
    ///
    /// Fails if a module is not listed, lacks the required service, has invalid parameters, or does not
    /// respond.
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
        let lending = Oversubscription {
            estimator,
            estimate_interval: flags.oversubscribed_resources_interval,
            controller,
            correction_interval: flags.qos_correction_interval_min.max(CORRECTION_INTERVAL_MIN),
        };
        let authenticators = [others.http_authenticators];
        let access =
            AccessModules::load_named(&mut remotes, node, catalogue, &authenticators, others.authorizer);
        Ok(Self { hooks, secrets, isolators, logger, disk_profile_adaptor, lending, access: access.await? })
    }
}
