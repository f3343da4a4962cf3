//! Starts the agent's containerizers, and the DNS server that their containers use.

use std::sync::Arc;

use libprocess::Node;
use mesos_api::v1::Resource;
use mesos_auth::Credential;
use mesos_containerizer_api::{Containerizer, Helper, Logs};
use mesos_coordination::MasterDetector;
use mesos_modules::{Catalogue, Extensions};
use mesos_resource_provider::ExternalVolumes;
use mesos_workload::Options;
use tokio::sync::watch;

use crate::error::{StartError, invalid};
use crate::flags::AgentFlags;
use crate::os::{self, HostGpus, Provisioner};
use crate::{external_volumes, logger};

/// What the containerizers need from the rest of the agent.
pub(super) struct Containers<'a> {
    pub(super) flags: &'a AgentFlags,
    pub(super) options: &'a Options,
    pub(super) catalogue: &'a Catalogue,
    pub(super) extensions: &'a Extensions,
    pub(super) resources: &'a [Resource],
    pub(super) gpus: HostGpus,
    pub(super) csi_volumes: Option<&'a ExternalVolumes>,
    /// Takes the place of the Mesos containerizer.
    pub(super) replacement: Option<Arc<dyn Containerizer>>,
    pub(super) helper: Helper,
    pub(super) docker_executor: Option<Helper>,
    pub(super) agent_id: watch::Receiver<Option<String>>,
    pub(super) detector: &'a dyn MasterDetector,
    pub(super) credential: Option<&'a Credential>,
}

impl Containers<'_> {
    pub(super) async fn start(
        self,
        node: &Node,
    ) -> Result<(Arc<dyn Containerizer>, Option<Provisioner>), StartError> {
        let flags = self.flags;
        let (mappings_sender, broken_mappings) = watch::channel(Default::default());
        let (mesos, provisioner) = match self.replacement {
            Some(containerizer) => (containerizer, None),
            None => {
                let csi = self.csi_volumes.map(|volumes| external_volumes::for_isolator(node, volumes));
                let rotates = flags.container_logger.as_deref() == Some(Logs::LOGROTATE_MODULE);
                let logs = logger::logs(rotates, self.catalogue).map_err(invalid("modules"))?;
                let host = (self.resources, self.gpus);
                let helper = (self.helper.clone(), mappings_sender);
                os::start_containerizer(node, flags, host, helper, logs, self.extensions, csi).await?
            }
        };
        let helper = (&self.helper, broken_mappings);
        os::serve_dns(node, flags, helper, self.agent_id, self.detector, self.credential).await?;
        let composed =
            os::compose_with_docker(node, flags, self.options, self.docker_executor, mesos).await?;
        Ok((composed, provisioner))
    }
}
