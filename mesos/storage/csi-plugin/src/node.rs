//! The CSI Node service.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::os::unix::fs::{MetadataExt, symlink};
use std::path::Path;

use libprocess_grpc::Status;
use mesos_api::csi::v1::node_service_capability::rpc::Type as Rpc;
use mesos_api::csi::v1::node_service_capability::{self, Type};
use mesos_api::csi::v1::volume_usage::Unit;
use mesos_api::csi::v1::{
    NodeExpandVolumeRequest, NodeExpandVolumeResponse, NodeGetCapabilitiesRequest,
    NodeGetCapabilitiesResponse, NodeGetInfoRequest, NodeGetInfoResponse, NodeGetVolumeStatsRequest,
    NodeGetVolumeStatsResponse, NodePublishVolumeRequest, NodePublishVolumeResponse, NodeServiceCapability,
    NodeStageVolumeRequest, NodeStageVolumeResponse, NodeUnpublishVolumeRequest, NodeUnpublishVolumeResponse,
    NodeUnstageVolumeRequest, NodeUnstageVolumeResponse, VolumeUsage,
};
use mesos_csi::service::Node;

use crate::commands::run;
use crate::controller::change;
use crate::mounts;
use crate::options::{Backing, PublishBy};
use crate::plugin::Local;
use crate::record::{Access, Attached, FILE_SYSTEMS, Staged, Volume};
use crate::request::{self, Range};
use crate::store::{Store, failed};
use crate::usage;

/// The default file system for images.
const FILE_SYSTEM: &str = "ext4";

/// The placeholder file system type of an image that has been used as a block device and may contain
/// anything.
pub(crate) const UNKNOWN: &str = "unknown";

#[mesos_csi::async_trait]
impl Node for Local {
    async fn node_get_capabilities(
        &self,
        _: NodeGetCapabilitiesRequest,
    ) -> Result<NodeGetCapabilitiesResponse, Status> {
        let capability = |kind: Rpc| NodeServiceCapability {
            r#type: Some(Type::Rpc(node_service_capability::Rpc { r#type: kind.into() })),
        };
        let all =
            [Rpc::StageUnstageVolume, Rpc::GetVolumeStats, Rpc::ExpandVolume, Rpc::SingleNodeMultiWriter];
        Ok(NodeGetCapabilitiesResponse { capabilities: all.map(capability).to_vec() })
    }

    async fn node_get_info(&self, _: NodeGetInfoRequest) -> Result<NodeGetInfoResponse, Status> {
        Ok(NodeGetInfoResponse {
            node_id: self.options.node_id.clone(),
            max_volumes_per_node: 0,
            accessible_topology: Some(self.topology()),
        })
    }

    async fn node_stage_volume(
        &self,
        request: NodeStageVolumeRequest,
    ) -> Result<NodeStageVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        request::path("staging_target_path", &request.staging_target_path)?;
        let usage = request::usage(request.volume_capability.as_ref())?;
        self.work(move |local, catalog, store| {
            let taken = catalog.volumes.values().any(|other| {
                let staged = other.staged.as_ref().filter(|_| other.id != request.volume_id);
                staged.is_some_and(|staged| staged.path == request.staging_target_path)
            });
            let volume = catalog.volume(&request.volume_id)?;
            usage.fits(volume.backing).map_err(Status::failed_precondition)?;
            if taken {
                return Err(Status::already_exists("another volume is staged at 'staging_target_path'"));
            }
            let wanted = Staged { path: request.staging_target_path, usage };
            if volume.staged.as_ref().is_some_and(|staged| *staged != wanted) {
                let text = format!(
                    "volume '{}' is already staged at a different path or with a different capability",
                    volume.id
                );
                return Err(Status::already_exists(text));
            }
            change(volume, store, |volume| volume.staged = Some(wanted.clone()))?;
            local.stage(volume, store, &wanted).inspect_err(|_| {
                // Roll back the failed staging.
                let _ = local.unstage(volume, store, Path::new(&wanted.path));
                let _ = change(volume, store, |volume| volume.staged = None);
            })?;
            Ok(NodeStageVolumeResponse {})
        })
        .await
    }

    async fn node_unstage_volume(
        &self,
        request: NodeUnstageVolumeRequest,
    ) -> Result<NodeUnstageVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        request::path("staging_target_path", &request.staging_target_path)?;
        self.work(move |local, catalog, store| {
            let volume = catalog.volume(&request.volume_id)?;
            let is_there = volume.staged.as_ref().is_some_and(|it| it.path == request.staging_target_path);
            if !is_there {
                return Ok(NodeUnstageVolumeResponse {});
            }
            if let Some(path) = volume.published.keys().next() {
                return Err(Status::failed_precondition(format!(
                    "the volume is still published at '{path}'"
                )));
            }
            local.unstage(volume, store, Path::new(&request.staging_target_path))?;
            change(volume, store, |volume| volume.staged = None)?;
            Ok(NodeUnstageVolumeResponse {})
        })
        .await
    }

    async fn node_publish_volume(
        &self,
        request: NodePublishVolumeRequest,
    ) -> Result<NodePublishVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        request::path("target_path", &request.target_path)?;
        let usage = request::usage(request.volume_capability.as_ref())?;
        self.work(move |local, catalog, store| {
            let taken = catalog.volumes.values().any(|other| {
                other.id != request.volume_id && other.published.contains_key(&request.target_path)
            });
            let volume = catalog.volume(&request.volume_id)?;
            usage.fits(volume.backing).map_err(Status::failed_precondition)?;
            let Some(staged) = volume.staged.clone().filter(|it| it.path == request.staging_target_path)
            else {
                let text = format!("volume '{}' is not staged at 'staging_target_path'", volume.id);
                return Err(Status::failed_precondition(text));
            };
            if staged.usage.access.is_block() != usage.access.is_block() {
                return Err(Status::failed_precondition("the volume is staged with a different access type".to_owned()));
            }
            if taken {
                return Err(Status::already_exists("another volume is published at 'target_path'"));
            }
            let readonly = request.readonly || volume.attached.as_ref().is_some_and(|it| it.readonly);
            if readonly && usage.access.is_block() {
                // A read-only mount of a device node does not prevent writes to the device.
                return Err(Status::failed_precondition("a block device cannot be published read-only"));
            }
            let wanted = Attached { usage, readonly };
            match volume.published.get(&request.target_path) {
                Some(published) if *published == wanted => {}
                Some(_) => {
                    let text = "the volume is already published at 'target_path' with a different capability or \
                         read-only flag";
                    return Err(Status::already_exists(text));
                }
                None if !wanted.usage.shared && !volume.published.is_empty() => {
                    let text = "the volume is already published at another path, and the access mode allows only \
                         one";
                    return Err(Status::failed_precondition(text));
                }
                None => {
                    let (path, wanted) = (request.target_path.clone(), wanted.clone());
                    change(volume, store, |volume| drop(volume.published.insert(path, wanted)))?;
                }
            }
            let target = Path::new(&request.target_path);
            local.publish(volume, store, &staged, target, &wanted).inspect_err(|_| {
                let _ = unpublish(target);
                let _ = change(volume, store, |volume| drop(volume.published.remove(&request.target_path)));
            })?;
            Ok(NodePublishVolumeResponse {})
        })
        .await
    }

    async fn node_unpublish_volume(
        &self,
        request: NodeUnpublishVolumeRequest,
    ) -> Result<NodeUnpublishVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        request::path("target_path", &request.target_path)?;
        self.work(move |_, catalog, store| {
            let volume = catalog.volume(&request.volume_id)?;
            if volume.published.contains_key(&request.target_path) {
                unpublish(Path::new(&request.target_path))?;
                change(volume, store, |volume| drop(volume.published.remove(&request.target_path)))?;
            }
            Ok(NodeUnpublishVolumeResponse {})
        })
        .await
    }

    async fn node_get_volume_stats(
        &self,
        request: NodeGetVolumeStatsRequest,
    ) -> Result<NodeGetVolumeStatsResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        request::volume_path("volume_path", &request.volume_path)?;
        self.work(move |_, catalog, _| {
            let volume = catalog.volume(&request.volume_id)?;
            let usage = match (access_at(volume, &request.volume_path)?, volume.backing) {
                (Access::Block, _) => {
                    let (total, unit) = (volume.capacity, Unit::Bytes.into());
                    vec![VolumeUsage { total, unit, ..VolumeUsage::default() }]
                }
                (_, Backing::Directory) => {
                    usage::of_directory(Path::new(&request.volume_path), volume.capacity)?
                }
                (_, Backing::Image) => usage::of_file_system(Path::new(&request.volume_path))?,
            };
            Ok(NodeGetVolumeStatsResponse { usage, volume_condition: None })
        })
        .await
    }

    async fn node_expand_volume(
        &self,
        request: NodeExpandVolumeRequest,
    ) -> Result<NodeExpandVolumeResponse, Status> {
        request::required("volume_id", &request.volume_id)?;
        request::volume_path("volume_path", &request.volume_path)?;
        let range = Range::read(request.capacity_range.as_ref())?;
        let usage = request.volume_capability.as_ref().map(crate::record::Capability::read).transpose()?;
        self.work(move |_, catalog, store| {
            let volume = catalog.volume(&request.volume_id)?;
            let access = access_at(volume, &request.volume_path)?;
            if usage.is_some_and(|usage| usage.access.is_block() != access.is_block()) {
                return Err(Status::invalid_argument(
                    "'volume_capability' does not match the volume's access type",
                ));
            }
            if !range.holds(volume.capacity) {
                let text = format!(
                    "volume capacity ({} bytes) is out of range: call ControllerExpandVolume first",
                    volume.capacity
                );
                return Err(Status::out_of_range(text));
            }
            if let (Backing::Image, Some(device)) = (volume.backing, mounts::loop_of(&store.content(volume))?)
            {
                let fs_type = volume.fs_type.as_deref().filter(|_| !access.is_block());
                mounts::grow(&device, fs_type, Path::new(&request.volume_path))?;
            }
            Ok(NodeExpandVolumeResponse { capacity_bytes: volume.capacity })
        })
        .await
    }
}

/// Returns the access type of the volume at `path`, or `NOT_FOUND` if it is neither staged nor published
/// there.
fn access_at(volume: &Volume, path: &str) -> Result<Access, Status> {
    let published = volume.published.get(path).map(|published| &published.usage);
    let staged = volume.staged.as_ref().filter(|staged| staged.path == path).map(|staged| &staged.usage);
    let usage = published.or(staged);
    usage.map(|usage| usage.access.clone()).ok_or_else(|| {
        Status::not_found(format!(
            "volume '{}' is not staged or published at 'volume_path' {path}",
            volume.id
        ))
    })
}

/// Detects the file system on an image that was used as a block device. Returns `None` if the image is empty,
/// and fails for any other content, which formatting would destroy.
fn file_system_on(image: &Path) -> Result<Option<String>, Status> {
    if fs::metadata(image).is_ok_and(|found| found.blocks() == 0) {
        return Ok(None);
    }
    let options = ["--probe", "--match-tag=TYPE", "--output=value"].map(Path::new);
    match run("blkid", options.into_iter().chain([image])) {
        Ok(found) if FILE_SYSTEMS.contains(&found.as_str()) => Ok(Some(found)),
        _ => Err(Status::failed_precondition(format!(
            "the volume was written as a block device and has no supported file system ({}): use block \
             access",
            FILE_SYSTEMS.join(", ")
        ))),
    }
}

/// Unmounts and removes a target path.
fn unpublish(target: &Path) -> Result<(), Status> {
    mounts::unmount(target)?;
    mounts::remove_target(target)
}

fn create_directory(path: &Path) -> Result<(), Status> {
    fs::create_dir_all(path).map_err(|error| failed("create", path, &error))
}

impl Local {
    /// Stages a volume. Steps that were completed before a crash or restart are detected and skipped.
    fn stage(&self, volume: &mut Volume, store: &Store, staged: &Staged) -> Result<(), Status> {
        let (path, content) = (Path::new(&staged.path), store.content(volume));
        if self.options.publish_by == PublishBy::Link {
            return Ok(());
        }
        let Access::Mount { fs_type, flags } = &staged.usage.access else {
            change(volume, store, |volume| volume.fs_type = Some(UNKNOWN.to_owned()))?;
            return mounts::attach(&content).map(drop);
        };
        create_directory(path)?;
        if mounts::is_mounted(path)? {
            return Ok(());
        }
        if volume.backing == Backing::Directory {
            return mounts::bind(&content, path, &[], false);
        }
        if volume.fs_type.as_deref() == Some(UNKNOWN) {
            let found = file_system_on(&content)?;
            change(volume, store, |volume| volume.fs_type = found)?;
        }
        let device = mounts::attach(&content)?;
        let fs_type = if fs_type.is_empty() { None } else { Some(fs_type.clone()) };
        let fs_type = match (&volume.fs_type, fs_type) {
            (Some(there), Some(wanted)) if *there != wanted => {
                let text = format!("the volume has file system type {there}, but {wanted} was requested");
                return Err(Status::failed_precondition(text));
            }
            (Some(there), _) => there.clone(),
            (None, wanted) => {
                let wanted = wanted.unwrap_or_else(|| FILE_SYSTEM.to_owned());
                // Forcing is safe: the image can only contain the remains of an interrupted `mkfs`.
                let force = if wanted == "xfs" { "-qf" } else { "-qF" };
                run(&format!("mkfs.{wanted}"), [force, &device])?;
                change(volume, store, |volume| volume.fs_type = Some(wanted.clone()))?;
                wanted
            }
        };
        mounts::mount(&device, path, &fs_type, flags)?;
        // A clone may be larger than its source, and the volume may have been expanded while it was not
        // staged.
        let grown = mounts::grow(&device, Some(&fs_type), path);
        if grown.is_ok() || fs_type == "xfs" {
            return grown;
        }
        // Online resizing requires `CAP_SYS_RESOURCE`, so fall back to resizing offline.
        mounts::unmount_everywhere(path)?;
        // If an earlier detach was deferred, the device has gone with the last mount.
        let device = mounts::attach(&content)?;
        mounts::grow_unmounted(&device)?;
        mounts::mount(&device, path, &fs_type, flags)
    }

    fn unstage(&self, volume: &Volume, store: &Store, path: &Path) -> Result<(), Status> {
        if self.options.publish_by == PublishBy::Link {
            return Ok(());
        }
        mounts::unmount(path)?;
        match volume.backing {
            Backing::Directory => Ok(()),
            Backing::Image => mounts::detach(&store.content(volume)),
        }
    }

    fn publish(
        &self,
        volume: &Volume,
        store: &Store,
        staged: &Staged,
        target: &Path,
        wanted: &Attached,
    ) -> Result<(), Status> {
        let content = store.content(volume);
        if self.options.publish_by == PublishBy::Link {
            return link(&content, target, wanted.readonly);
        }
        if mounts::is_mounted(target)? {
            return Ok(());
        }
        match &wanted.usage.access {
            Access::Mount { .. } => {
                create_directory(target)?;
                // After a reboot nothing is staged, regardless of the record.
                if !mounts::is_mounted(Path::new(&staged.path))? {
                    return Err(Status::failed_precondition("the volume must be staged again"));
                }
                let flags: &[String] = match (&staged.usage.access, volume.backing) {
                    (Access::Mount { flags, .. }, Backing::Directory) => flags,
                    _ => &[],
                };
                mounts::bind(Path::new(&staged.path), target, flags, wanted.readonly)
            }
            Access::Block => {
                let device = mounts::attach(&content)?;
                let parent = target.parent().unwrap_or(target);
                create_directory(parent)?;
                let made = File::options().create(true).append(true).open(target);
                made.map_err(|error| failed("create", target, &error))?;
                mounts::bind(Path::new(&device), target, &[], wanted.readonly)
            }
        }
    }
}

/// Publishes a directory by creating a symbolic link to it at the target path.
fn link(content: &Path, target: &Path, readonly: bool) -> Result<(), Status> {
    if readonly {
        return Err(Status::failed_precondition(
            "a symbolic link cannot be read-only: configure the plugin to mount volumes",
        ));
    }
    if fs::read_link(target).is_ok_and(|to| to == content) {
        return Ok(());
    }
    // Before CSI 1.0, the caller creates the target directory, which must be removed first.
    let failed = |error| failed("create link", target, &error);
    match fs::remove_dir(target) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(failed(error)),
        _ => {}
    }
    create_directory(target.parent().unwrap_or(target))?;
    symlink(content, target).map_err(failed)
}
