//! Publishing of volumes on this node.

use std::fmt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess_grpc::Code;
use mesos_api::csi::v1::volume_capability::AccessType;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_api::csi::v1::{
    ControllerPublishVolumeRequest, ControllerUnpublishVolumeRequest, NodePublishVolumeRequest,
    NodeStageVolumeRequest, NodeUnpublishVolumeRequest, NodeUnstageVolumeRequest,
};
use mesos_storage::volume::{Action, Goal, Steps, Volume};
use tracing::{info, warn};

use super::mounts::{Health, Mounts};
use super::{DiskError, Secrets, Volumes, VolumesError, ignore_not_found, layout, text};
use crate::wire::Version;

/// How long to wait for an attached volume to become idle if the node is at its limit, and how often to look.
/// The task that used it may be just finishing.
const IDLE_WAIT: Duration = Duration::from_secs(5);
const IDLE_POLL: Duration = Duration::from_millis(250);

/// Arguments for publishing one volume that are not part of its record.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct PublishOptions {
    /// Whether to publish the volume read-only even if its access mode allows writing.
    pub read_only: bool,
    /// Secrets for `NodeStageVolume`, in addition to the plugin's.
    pub stage_secrets: Secrets,
    /// Secrets for `NodePublishVolume`, in addition to the plugin's.
    pub publish_secrets: Secrets,
}

impl fmt::Debug for PublishOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Omit the secrets.
        f.debug_struct("PublishOptions").field("read_only", &self.read_only).finish_non_exhaustive()
    }
}

impl Volumes {
    /// Publishes a volume on this node and returns its target path. Call this before each use: a volume that is
    /// already published is verified, and mounted again if its mount has vanished.
    ///
    /// # Errors
    ///
    /// Fails if a step fails. Completed steps are kept, and a retry resumes at the failed step.
    pub async fn publish(&self, id: &str) -> Result<PathBuf, VolumesError> {
        self.publish_with(id, &PublishOptions::default()).await
    }

    /// Like [`publish`](Self::publish), with options. They must not change while the volume is published,
    /// except for the secrets.
    ///
    /// # Errors
    ///
    /// See [`publish`](Self::publish).
    pub async fn publish_with(&self, id: &str, options: &PublishOptions) -> Result<PathBuf, VolumesError> {
        let mut slot = self.lock(id).await?;
        let volume = slot.as_mut().ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        self.mount(id, volume, options).await?;
        Ok(self.target(id))
    }

    /// Removes the `lost+found` directory of a published volume if it is empty, because programs such as `initdb`
    /// refuse to use a directory that has it. `fsck` creates it again when it needs it.
    pub async fn remove_lost_and_found(&self, id: &str) {
        let path = self.target(id).join("lost+found");
        // It usually does not exist.
        let _ = self.pid.node().run_blocking(move || std::fs::remove_dir(path)).await;
    }

    /// Publishes a volume, and keeps it published and locked while `work` uses its target path.
    ///
    /// # Errors
    ///
    /// Fails if the volume cannot be published, or if its mount has vanished when the work ends.
    pub async fn with_published<F: Future>(
        &self,
        id: &str,
        work: impl FnOnce(PathBuf) -> F,
    ) -> Result<F::Output, VolumesError> {
        let mut slot = self.lock(id).await?;
        let volume = slot.as_mut().ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        self.mount(id, volume, &PublishOptions::default()).await?;
        self.remove_lost_and_found(id).await;
        let output = work(self.target(id)).await;
        self.with_mounts(id, |mounts| mounts.verify()).await?;
        Ok(output)
    }

    /// Deletes the contents of a volume, or of a directory in it, so that the next user cannot read them.
    /// Succeeds if the volume no longer exists. A volume with a read-only access mode is left as it is.
    ///
    /// # Errors
    ///
    /// Fails if the volume cannot be published or a file cannot be removed.
    pub async fn wipe(&self, id: &str, directory: Option<&Path>) -> Result<(), VolumesError> {
        // Hold the lock throughout, so that the volume is not published to a container during the wipe.
        let mut slot = self.lock(id).await?;
        let volume = slot.as_mut().ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        if is_read_only(volume) {
            return Ok(());
        }
        if let Err(error) = self.mount(id, volume, &PublishOptions::default()).await {
            let is_gone = error.code() == Some(Code::NotFound) && self.is_missing(id, volume).await;
            return if is_gone { Ok(()) } else { Err(error) };
        }
        let path = directory.map_or_else(|| self.target(id), |directory| self.target(id).join(directory));
        self.with_mounts(id, move |mounts| {
            stout::fs::empty_dir(path).map_err(DiskError::Wipe)?;
            // If the mount vanished meanwhile, the wrong directory was emptied.
            mounts.verify()
        })
        .await
    }

    /// Unpublishes a volume from this node.
    ///
    /// # Errors
    ///
    /// Fails if a step fails.
    pub async fn unpublish(&self, id: &str) -> Result<(), VolumesError> {
        match self.lock_for_teardown(id).await?.as_mut() {
            Some(volume) => self.detach(id, volume).await,
            None => Ok(()),
        }
    }

    pub(super) async fn detach(&self, id: &str, volume: &mut Volume) -> Result<(), VolumesError> {
        self.transition(id, volume, Goal::Created, &PublishOptions::default()).await?;
        let id = id.to_owned();
        self.ask(move |process| process.detach(&id)).await
    }

    /// Publishes a locked volume and verifies the result.
    pub(super) async fn mount(
        &self,
        id: &str,
        volume: &mut Volume,
        options: &PublishOptions,
    ) -> Result<(), VolumesError> {
        self.reserve_attachment(id).await?;
        // The record also passes through the attachment if an earlier version of the plugin lacked that step.
        let may_lack_attachment = volume.is_attached()
            && self.options.capabilities.publish_unpublish_volume
            && volume.record().publish_volume_info.is_empty();
        match self.resume_mount(id, volume, options).await {
            Err(error) if may_lack_attachment && is_rejected_by_node(&error) => {
                warn!(volume = id, %error, "volume may not be attached; attaching it");
                self.execute(id, volume, Action::ControllerPublish, options).await?;
                self.write(id, volume).await?;
                self.resume_mount(id, volume, options).await
            }
            mounted => mounted,
        }
    }

    /// Makes the calls that the volume's record and mounts show to be missing.
    async fn resume_mount(
        &self,
        id: &str,
        volume: &mut Volume,
        options: &PublishOptions,
    ) -> Result<(), VolumesError> {
        let was_started = volume.is_attached();
        let needs_staging = was_started && self.with_mounts(id, |mounts| Ok(mounts.needs_staging())).await?;
        let mut is_lost = false;
        if volume.is_published() {
            match self.with_mounts(id, |mounts| Ok(mounts.health())).await? {
                Health::Lost(reason) => {
                    warn!(volume = id, reason, "volume is no longer mounted; publishing it again");
                    is_lost = true;
                }
                // The plugin would reject `NodePublishVolume`, and containers may be using the mount.
                _ if needs_staging => {}
                health => self.republish(id, volume, options, &health).await?,
            }
        } else if needs_staging {
            self.reach(id, volume, Goal::Unmounted, options).await?;
        }
        loop {
            for goal in Volume::goals_before_use(is_lost) {
                self.reach(id, volume, *goal, options).await?;
            }
            match self.with_mounts(id, |mounts| mounts.verify()).await {
                // The plugin may have relied on an earlier step whose mount has vanished.
                Err(error) if was_started && !is_lost => {
                    warn!(volume = id, %error, "volume is not mounted; publishing it again");
                    is_lost = true;
                }
                verified => return verified,
            }
        }
    }

    /// Repeats `NodePublishVolume`, with which a plugin can repair what the agent cannot see.
    async fn republish(
        &self,
        id: &str,
        volume: &mut Volume,
        options: &PublishOptions,
        health: &Health,
    ) -> Result<(), VolumesError> {
        let Err(error) = self.execute(id, volume, Action::NodePublish, options).await else { return Ok(()) };
        // Other containers may be using the volume, and must not fail because the plugin is restarting.
        let is_harmless =
            matches!(error.code(), Some(Code::Unavailable | Code::Aborted | Code::AlreadyExists));
        if !is_harmless || *health != Health::Mounted {
            return Err(error);
        }
        warn!(volume = id, %error, "failed to publish a volume again; using its existing mount");
        Ok(())
    }

    /// Like [`transition`](Self::transition), but detaches idle volumes if the plugin can attach no more.
    async fn reach(
        &self,
        id: &str,
        volume: &mut Volume,
        goal: Goal,
        options: &PublishOptions,
    ) -> Result<(), VolumesError> {
        loop {
            match self.transition(id, volume, goal, options).await {
                // The node's actual limit may be lower than the reported one.
                Err(VolumesError::Call(
                    error @ crate::CallError::Status {
                        call: "ControllerPublishVolume",
                        code: Code::ResourceExhausted,
                        ..
                    },
                )) => {
                    if !self.detach_idle_volume().await? {
                        return Err(error.into());
                    }
                }
                done => return done,
            }
        }
    }

    /// Counts a volume against the node's limit, and detaches idle volumes if that is reached.
    async fn reserve_attachment(&self, id: &str) -> Result<(), VolumesError> {
        let limit = self.features().max_volumes;
        loop {
            let id = id.to_owned();
            if self.ask(move |process| process.attach(id, limit)).await? {
                return Ok(());
            }
            if !self.detach_idle_volume().await? {
                return Err(VolumesError::AttachLimit(limit.unwrap_or_default()));
            }
        }
    }

    /// Detaches the least recently published volume that no container uses. Returns whether there was one.
    async fn detach_idle_volume(&self) -> Result<bool, VolumesError> {
        let Some(host) = &self.extras.host else { return Ok(false) };
        let deadline = self.pid.node().now() + IDLE_WAIT;
        let mut failed = Vec::new();
        loop {
            for (id, entry) in self.ask(|process| process.attached()).await? {
                // Waiting for the lock could deadlock with that volume's own search.
                let Some(mut slot) = entry.try_lock().filter(|_| !failed.contains(&id)) else { continue };
                let Some(volume) = slot.as_mut() else { continue };
                // A container that starts after this check publishes the volume again.
                if host.is_in_use(&id).await.unwrap_or(true) {
                    continue;
                }
                info!(volume = id, "detaching an idle volume because the node has reached its limit");
                match self.detach(&id, volume).await {
                    Ok(()) => return Ok(true),
                    Err(_) => failed.push(id),
                }
            }
            if self.pid.node().now() >= deadline {
                return Ok(false);
            }
            self.sleep(IDLE_POLL).await?;
        }
    }

    async fn with_mounts<T: Send + 'static>(
        &self,
        id: &str,
        work: impl FnOnce(Mounts) -> Result<T, DiskError> + Send + 'static,
    ) -> Result<T, VolumesError> {
        let mounts = Mounts::new(&self.options.layout, id, self.options.capabilities.stage_unstage_volume);
        self.on_disk(move || work(mounts)).await
    }

    async fn write(&self, id: &str, volume: &Volume) -> Result<(), VolumesError> {
        let (layout, id, record) = (self.options.layout.clone(), id.to_owned(), volume.record().clone());
        self.on_disk(move || layout.write(&id, &record)).await
    }

    /// Returns the staging path to pass to the plugin, which is empty if it does not stage volumes.
    pub(super) fn staging_path(&self, id: &str) -> Result<String, VolumesError> {
        match self.options.capabilities.stage_unstage_volume {
            true => text(&self.options.layout.staging(id)),
            false => Ok(String::new()),
        }
    }

    /// Makes lifecycle calls until the volume reaches the goal.
    async fn transition(
        &self,
        id: &str,
        volume: &mut Volume,
        goal: Goal,
        options: &PublishOptions,
    ) -> Result<(), VolumesError> {
        let steps = Steps {
            controller_publish: self.options.capabilities.publish_unpublish_volume,
            node_stage: self.options.capabilities.stage_unstage_volume,
        };
        let before = volume.record().clone();
        while let Some(action) = volume.next(goal, steps, &self.options.boot_id) {
            self.write(id, volume).await?;
            if let Err(error) = self.execute(id, volume, action, options).await {
                warn!(volume = id, ?action, %error, "volume state transition failed");
                return Err(error);
            }
            volume.finish(action, &self.options.boot_id);
        }
        if *volume.record() != before {
            self.write(id, volume).await?;
        }
        Ok(())
    }

    async fn execute(
        &self,
        id: &str,
        volume: &mut Volume,
        action: Action,
        options: &PublishOptions,
    ) -> Result<(), VolumesError> {
        let (controller, node_service) = (&self.options.controller, &self.options.node_service);
        let record = volume.record().clone();
        let (volume_id, node_id) = (id.to_owned(), self.options.capabilities.node_id.clone());
        let (publish_context, volume_context) = (record.publish_volume_info, record.volume_attributes);
        let volume_capability = record.volume_capability;
        let (target, staging) = (self.target(id), self.options.layout.staging(id));
        let (staging_target_path, readonly) =
            (self.staging_path(id)?, options.read_only || is_read_only(volume));
        let secrets = async |more: &Secrets| -> Result<Secrets, VolumesError> {
            Ok(self.secrets().await?.into_iter().chain(more.clone()).collect())
        };
        match action {
            Action::ControllerPublish => {
                let request = ControllerPublishVolumeRequest {
                    volume_id,
                    node_id,
                    volume_capability,
                    readonly: readonly && self.features().publish_readonly,
                    secrets: self.secrets().await?,
                    volume_context,
                };
                volume.set_publish_context(controller.call(request).await?.publish_context);
            }
            Action::NodeStage => {
                self.on_disk(move || layout::create_directory(&staging)).await?;
                let request = NodeStageVolumeRequest {
                    volume_id,
                    publish_context,
                    staging_target_path,
                    volume_capability,
                    secrets: secrets(&options.stage_secrets).await?,
                    volume_context,
                };
                node_service.call(request).await?;
            }
            Action::NodePublish => {
                // Since CSI 1.0, the plugin creates the last component of the target path.
                let is_block = matches!(&volume_capability, Some(it) if matches!(it.access_type, Some(AccessType::Block(_))));
                let must_exist =
                    node_service.version() != Version::V1 || self.features().target_path_exists && !is_block;
                let directory = target.parent().filter(|_| !must_exist).unwrap_or(&target).to_owned();
                if !volume.is_published() {
                    self.on_disk(move || layout::create_directory(&directory)).await?;
                }
                if !self.options.capabilities.stage_unstage_volume {
                    // A later version of the plugin would take a directory that an earlier one has left for a
                    // staged volume. The removal fails if there is none, or if it is still mounted.
                    self.on_disk(move || Ok(std::fs::remove_dir(staging).ok())).await?;
                }
                let request = NodePublishVolumeRequest {
                    volume_id,
                    publish_context,
                    staging_target_path,
                    target_path: text(&target)?,
                    volume_capability,
                    readonly,
                    secrets: secrets(&options.publish_secrets).await?,
                    volume_context,
                };
                node_service.call(request).await?;
            }
            Action::NodeUnpublish => {
                self.with_mounts(id, |mounts| mounts.clear_remains()).await?;
                let request = NodeUnpublishVolumeRequest { volume_id, target_path: text(&target)? };
                ignore_not_found(node_service.call(request).await)?;
                self.on_disk(move || layout::remove_empty(&target)).await?;
            }
            Action::NodeUnstage => {
                let request = NodeUnstageVolumeRequest { volume_id, staging_target_path };
                ignore_not_found(node_service.call(request).await)?;
                self.on_disk(move || layout::remove_empty(&staging)).await?;
            }
            Action::ControllerUnpublish => {
                let request =
                    ControllerUnpublishVolumeRequest { volume_id, node_id, secrets: self.secrets().await? };
                ignore_not_found(controller.call(request).await)?;
            }
        }
        Ok(())
    }
}

/// Returns whether the node service has rejected a volume in a way that a missing attachment can explain.
fn is_rejected_by_node(error: &VolumesError) -> bool {
    matches!(
        error,
        VolumesError::Call(crate::CallError::Status {
            call: "NodeStageVolume" | "NodePublishVolume",
            code: Code::InvalidArgument | Code::FailedPrecondition | Code::NotFound,
            ..
        })
    )
}

/// Returns whether a volume's access mode forbids writing.
fn is_read_only(volume: &Volume) -> bool {
    let mode = volume.capability().and_then(|capability| capability.access_mode.as_ref());
    mode.is_some_and(|it| matches!(it.mode(), Mode::SingleNodeReaderOnly | Mode::MultiNodeReaderOnly))
}
