//! Connects resource providers to the model, relaying messages in both directions.

mod damage;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::{Context, Future, FutureError, Node};
use mesos_api::v1::{
    AgentId, ContainerId, CsiPluginContainerInfo, Resource, ResourceProviderId, ResourceProviderInfo,
    agent_info,
};
use mesos_containerizer_api::{ContainerConfig, Containerizer};
use mesos_modules::{Catalogue, Extensions};
use mesos_resource_provider::{
    Containers, DiskProfiles, LocalOptions, LocalProviders, Manager, ProfileSource, Report, storage,
};
use mesos_workload::{Input, Layout, ProviderState, ToProvider, Workload};
use stout::error::chain;
use tracing::warn;

use crate::claims::Host;
use crate::error::{StartError, invalid};
use crate::flags::{AgentFlags, message};
use crate::os::LocalVolumes;
use crate::process::AgentProcess;
use crate::volumes::StorageLayouts;

/// The disk profile adaptor that reads profiles from a URI.
pub(crate) const URI_ADAPTOR: &str = "org_apache_mesos_UriDiskProfileAdaptor";

/// An error making the resources of providers available to a container.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PublishError {
    /// The resource provider manager or a provider reported a failure.
    #[error(transparent)]
    Provider(Box<dyn std::error::Error + Send + Sync>),
    #[error("failed to create the volume directory")]
    Directory(#[source] std::io::Error),
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

/// Returns whether the flags enable the `RESOURCE_PROVIDER` capability.
pub(crate) fn is_enabled(flags: &AgentFlags) -> Result<bool, StartError> {
    use agent_info::capability::Type;
    let Some(value) = &flags.agent_features else { return Ok(true) };
    let capabilities =
        value.get("capabilities").and_then(serde_json::Value::as_array).cloned().unwrap_or_default();
    let features: Result<Vec<agent_info::Capability>, String> = capabilities.iter().map(message).collect();
    let features = features.map_err(invalid("agent_features"))?;
    let has = |wanted| features.iter().any(|feature| feature.r#type() == wanted);
    let always = [Type::MultiRole, Type::HierarchicalRole, Type::ReservationRefinement];
    if let Some(missing) = always.into_iter().find(|feature| !has(*feature)) {
        let text = format!("the {} capability is required", missing.as_str_name());
        return Err(invalid("agent_features")(text));
    }
    Ok(has(Type::ResourceProvider) || flags.local_volumes)
}

/// Loads the local resource providers. They start once the agent has an ID.
pub(crate) async fn load(
    node: &Node,
    flags: &AgentFlags,
    work_dir: &Path,
) -> Result<(Option<LocalProviders>, Option<LocalVolumes>), StartError> {
    let (flag, providers) = match &flags.resource_provider_config_dir {
        Some(directory) => ("resource_provider_config_dir", LocalProviders::load(node, directory).await),
        None if flags.local_volumes => ("local_volumes", Ok(LocalProviders::empty(node))),
        None => return Ok((None, None)),
    };
    if !is_enabled(flags)? {
        warn!(
            "--resource_provider_config_dir has no effect: --agent_features does not include \
             RESOURCE_PROVIDER"
        );
    } else if flags.access.authenticate_http_readwrite && flags.jwt_secret_key.is_none() {
        let text = "--jwt_secret_key is required with --authenticate_http_readwrite, because local resource \
             providers authenticate with a token";
        return Err(invalid(flag)(text.to_owned()));
    }
    let providers = providers.map_err(invalid(flag))?;
    if !flags.local_volumes {
        return Ok((Some(providers), None));
    }
    let started = LocalVolumes::start(node, work_dir, flags, &providers).await;
    Ok((Some(providers), Some(started.map_err(invalid("local_volumes"))?)))
}

/// Returns the directory in which the local providers checkpoint their state.
fn meta(layout: &Layout, id: &AgentId) -> PathBuf {
    layout.agent_meta(&id.value).join("resource_providers")
}

/// Returns the paths of the providers whose disks recovered containers may be using. They are needed before
/// those providers subscribe.
pub(crate) async fn recover_layouts(
    providers: Option<&LocalProviders>,
    workload: &Workload,
) -> StorageLayouts {
    let Some((providers, id)) = providers.zip(workload.info().id.as_ref()) else {
        return StorageLayouts::new();
    };
    let recovered = providers.recovered(meta(workload.layout(), id)).await;
    recovered.iter().filter_map(|info| layout_of(workload, info)).collect()
}

fn layout_of(workload: &Workload, info: &ResourceProviderInfo) -> Option<(String, mesos_csi::Layout)> {
    Some((info.id.clone()?.value, storage::layout(&workload.options().work_dir, info)?))
}

/// Returns the disk profiles from the adaptor that the flags select.
pub(crate) fn profiles(
    node: &Node,
    flags: &AgentFlags,
    catalogue: &Catalogue,
    extensions: &Extensions,
) -> Result<DiskProfiles, StartError> {
    if let Some(module) = &extensions.disk_profile_adaptor {
        return Ok(DiskProfiles::fetch(node, ProfileSource::from_module(Arc::clone(module))));
    }
    if flags.disk_profile_adaptor.is_none() {
        return Ok(DiskProfiles::none());
    }
    let parameters = catalogue.parameters(URI_ADAPTOR);
    let source = ProfileSource::from_parameters(
        parameters.iter().map(|(name, value)| (name.as_str(), value.as_str())),
    );
    Ok(DiskProfiles::fetch(node, source.map_err(invalid("modules"))?))
}

/// Runs provider plugins in standalone containers, which outlive the agent.
struct PluginContainers {
    containerizer: Arc<dyn Containerizer>,
    layout: Layout,
    /// Whether to exempt plugins, which mount volumes, from the restrictions for tasks.
    privileged: bool,
}

impl Containers for PluginContainers {
    fn launch(
        &self,
        id: &ContainerId,
        info: CsiPluginContainerInfo,
        shared: &[PathBuf],
    ) -> Future<Result<(), String>> {
        let command = info.command.unwrap_or_default();
        let config = ContainerConfig {
            user: command.user.clone(),
            resources: info.resources,
            container: info.container,
            standalone: true,
            privileged: self.privileged,
            shared_directories: shared.to_vec(),
            // Pass on `PATH` so that the plugin finds the same commands as the operator's shell.
            environment: std::env::var("PATH").map(|path| ("PATH".to_owned(), path)).into_iter().collect(),
            ..ContainerConfig::new(command, self.layout.container(&id.value))
        };
        let launched = self.containerizer.launch(id, config).then(|_| Ok(()));
        launched.recover(|error| Future::ready(Err(chain(&error))))
    }

    fn ended(&self, id: &ContainerId) -> Future<()> {
        self.containerizer.wait(id).then(drop).recover(|_| Future::ready(()))
    }

    fn destroy(&self, id: &ContainerId) -> Future<()> {
        self.containerizer.destroy(id).then(drop).recover(|_| Future::ready(()))
    }
}

impl AgentProcess {
    /// Starts the resource provider manager.
    pub(crate) fn start_manager(&mut self, cx: &mut Context<Self>) {
        let pid = cx.pid();
        self.providers = Some(Manager::start(cx.node(), move |report| {
            pid.tell(move |agent, cx| agent.handle_provider_report(cx, report));
        }));
        if let Some(id) = self.workload.info().id.clone() {
            self.open_registry(cx, &id, true);
        }
        self.watch_storage_records(cx);
    }

    /// Opens the provider registry so that providers can subscribe. This requires an agent ID, because
    /// provider IDs are valid only as long as the agent ID is.
    pub(crate) fn open_registry(&self, cx: &mut Context<Self>, id: &AgentId, has_run_before: bool) {
        let Some(manager) = self.providers.as_ref().filter(|_| self.workload.options().resource_providers)
        else {
            return;
        };
        let opened = manager.open(self.workload.layout().agent_meta(&id.value), has_run_before);
        cx.run(opened, |agent, cx, opened| {
            if let Ok(Err(reason)) = opened {
                agent.exit(cx, reason);
            }
        });
    }

    fn handle_provider_report(&mut self, cx: &mut Context<Self>, report: Report) {
        let input = match report {
            Report::State(state) => {
                self.storage_layouts.extend(layout_of(&self.workload, &state.info));
                let operations = state.operations.into_iter();
                Input::Provider(Box::new(ProviderState {
                    info: state.info,
                    version: state.version,
                    total: state.resources,
                    operations: operations
                        .map(|operation| (operation.uuid.value.clone(), operation))
                        .collect(),
                }))
            }
            Report::Status(id, update) => Input::ProviderStatus(id, update),
            Report::Disconnected(id) => Input::ProviderDisconnected(id),
            Report::Removed(ids) => Input::ProvidersRemoved(ids),
        };
        self.step(cx, input);
        self.inherit_volumes(cx);
    }

    /// Starts the local resource providers, once the agent has an ID.
    pub(crate) fn start_local_providers(&self, cx: &Context<Self>, id: &AgentId) {
        let Some(local) = self.setup.local_providers.clone() else { return };
        if !self.workload.options().resource_providers {
            return;
        }
        let scheme = if cx.node().tls().is_some() { "https" } else { "http" };
        let options = LocalOptions {
            agent: format!("{scheme}://{}/{}", cx.node().address(), cx.upid().id()),
            token: self.setup.identity.provider_token(),
            work_dir: self.workload.options().work_dir.clone(),
            meta: meta(self.workload.layout(), id),
            containers: self.plugin_containers(),
            profiles: self.setup.profiles.clone(),
        };
        let host = Arc::new(Host(cx.pid()));
        cx.node().run(async move { local.start_with(options, host).await });
    }

    pub(crate) fn plugin_containers(&self) -> Arc<dyn Containers> {
        let (containerizer, layout) = (Arc::clone(&self.containerizer), self.workload.layout().clone());
        Arc::new(PluginContainers { privileged: self.setup.flags.access.is_secure(), containerizer, layout })
    }

    /// Stops the local resource providers, the built-in plugin, the external volumes and the manager.
    pub(crate) fn stop_providers(&mut self, cx: &Context<Self>) {
        if let Some(local) = self.setup.local_providers.clone() {
            let built_in = self.local_volumes.take();
            cx.node().run(async move {
                local.stop().await;
                if let Some(built_in) = built_in {
                    built_in.stop().await;
                }
            });
        }
        if let Some(volumes) = &self.setup.external_volumes {
            volumes.stop();
        }
        if let Some(manager) = &self.providers {
            manager.stop();
        }
    }

    pub(crate) fn send_to_provider(&self, id: ResourceProviderId, event: ToProvider) {
        let Some(manager) = &self.providers else { return };
        match event {
            ToProvider::Apply(apply) => manager.apply(id, *apply),
            ToProvider::Acknowledge(acknowledged) => manager.acknowledge(id, acknowledged),
            ToProvider::Reconcile(uuids) => manager.reconcile(id, uuids),
        }
    }

    /// Asks providers to publish the resources that a container is about to use, then creates the directories
    /// of the volumes on them. It also waits for any export or restore of a volume.
    pub(crate) fn publish(&self, node: &Node, resources: &[Resource]) -> Future<Result<(), PublishError>> {
        let published = self.publish_provided(node, resources);
        let volumes = crate::volumes::volumes(self.workload.layout(), resources);
        let Some(released) = self.volume_locks.released(&volumes) else {
            return published;
        };
        node.run(async move {
            released.await;
            published.await?
        })
    }

    fn publish_provided(&self, node: &Node, resources: &[Resource]) -> Future<Result<(), PublishError>> {
        let provided: Vec<Resource> =
            resources.iter().filter(|resource| resource.provider_id.is_some()).cloned().collect();
        let Some(manager) = self.providers.clone().filter(|_| !provided.is_empty()) else {
            return Future::ready(Ok(()));
        };
        let volumes = crate::volumes::volumes(self.workload.layout(), &provided);
        let directories: Vec<PathBuf> = volumes.into_iter().map(|volume| volume.directory).collect();
        let on = node.clone();
        node.run(async move {
            manager.publish(provided).await?.map_err(|error| PublishError::Provider(error.into()))?;
            let made = on.run_blocking(move || directories.iter().try_for_each(std::fs::create_dir_all));
            made.await?.map_err(PublishError::Directory)
        })
    }
}
