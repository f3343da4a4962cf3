//! Setup of the image provisioner.

use libprocess::Node;
use mesos_images::Registries;
use mesos_images::gc::GcConfig;
use mesos_linux_containerizer::{Helper, Isolation};
use mesos_provisioner::{Options, Provisioner};

use crate::error::{StartError, invalid};
use crate::flags::AgentFlags;

/// Starts the image provisioner, or returns `None` unless `--image_providers` includes docker.
pub(crate) async fn start(
    node: &Node,
    flags: &AgentFlags,
    helper: &Helper,
    isolation: &Isolation,
) -> Result<Option<Provisioner>, StartError> {
    if flags.has_image_provider("appc") {
        tracing::warn!("ignoring appc in --image_providers: tasks with Appc images will fail");
    }
    if !flags.has_image_provider("docker") {
        return Ok(None);
    }
    let isolators = isolation.isolators();
    if let Some(missing) =
        ["filesystem/linux", "docker/runtime"].iter().find(|name| !isolators.contains(name))
    {
        let reason = format!("container images require the '{missing}' isolator; add it to --isolation");
        return Err(StartError::Flag { flag: "image_providers", reason });
    }
    let registries = flags.docker_registries.as_ref().map(Registries::from_json).transpose();
    let gc = flags.image_gc_config.as_ref().map(|config| GcConfig::from_json(config, &flags.docker_registry));
    let options = Options {
        source: flags.docker_registry.clone(),
        registries: registries.map_err(invalid("docker_registries"))?.unwrap_or_default(),
        credentials: flags.docker_config.clone(),
        backend: flags.image_provisioner_backend,
        gc: gc.transpose().map_err(invalid("image_gc_config"))?,
        stall_timeout: flags.fetcher_stall_timeout,
        puller: mesos_linux_containerizer::puller(helper),
        helper_runner: mesos_linux_containerizer::rootless::helper_runner(),
        ..Options::new(&flags.docker_store_dir, flags.work_dir.join("provisioner"))
    };
    let started = Provisioner::start(node, options).await;
    started.map(Some).map_err(invalid("docker_store_dir"))
}

impl AgentFlags {
    pub(crate) fn has_image_provider(&self, name: &str) -> bool {
        self.image_providers
            .iter()
            .flat_map(|names| names.split(','))
            .any(|listed| listed.trim().eq_ignore_ascii_case(name))
    }
}
