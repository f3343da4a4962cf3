//! Queries about live containers.

use std::sync::Arc;

use libprocess::{Context, Future, Time};
use mesos_api::v1::{ContainerStatus, ResourceStatistics};
use mesos_containerizer_api::{Attachment, ContainerError, ContainerSummary, Id, Termination};

use super::{Container, ContainerizerProcess};

impl ContainerizerProcess {
    fn find(&self, id: &Id) -> Result<&Container, ContainerError> {
        self.containers.get(id).ok_or_else(|| ContainerError::Unknown { id: id.to_string() })
    }

    pub(crate) fn status(&self, id: &Id) -> Result<ContainerStatus, ContainerError> {
        Ok(ContainerStatus {
            container_id: Some(id.to_wire()),
            executor_pid: self.find(id)?.pid,
            ..Default::default()
        })
    }

    pub(crate) fn limitation(&self, id: &Id) -> Option<Termination> {
        self.containers.get(id)?.cause.clone()
    }

    pub(crate) fn attach(&self, id: &Id) -> Result<Attachment, ContainerError> {
        let session = self.find(id)?.launch.session.clone();
        Ok(Attachment::new(session.ok_or_else(|| ContainerError::NotAttachable { id: id.to_string() })?))
    }

    pub(crate) fn usage(
        &self,
        cx: &Context<Self>,
        id: &Id,
    ) -> Result<Future<ResourceStatistics>, ContainerError> {
        let container = self.find(id)?;
        let (launch, limits, now) = (Arc::clone(&container.launch), container.limits, cx.now());
        let measure = move || {
            launch.job.usage().map(|usage| ResourceStatistics {
                timestamp: now.as_secs_f64(),
                processes: Some(usage.processes),
                cpus_limit: limits.finite().cpus,
                cpus_user_time_secs: Some(usage.user_time.as_secs_f64()),
                cpus_system_time_secs: Some(usage.system_time.as_secs_f64()),
                mem_limit_bytes: limits.finite().mem_bytes,
                mem_total_bytes: Some(usage.working_set),
                mem_rss_bytes: Some(usage.working_set),
                ..Default::default()
            })
        };
        Ok(cx.node().run_blocking(measure).and_then(|usage| usage.map_or_else(Future::failed, Future::ready)))
    }

    pub(crate) fn containers(&self, now: Time) -> Vec<ContainerSummary> {
        let summary = |Container { launch, timeline, .. }: &Container| ContainerSummary {
            container_id: launch.id.to_wire(),
            directory: launch.config.directory.clone(),
            user: None,
            class: launch.config.class,
            standalone: launch.config.standalone,
            stand_in: false,
            log_directory: launch.log_directory.clone(),
            states: timeline.spent(now),
            download: None,
        };
        self.containers.values().map(summary).collect()
    }
}
