//! Validates a container's CSI volumes. Nested and standalone containers do not pass the master's validation.

use std::path::{Path, PathBuf};

use mesos_api::v1::Volume;
use mesos_api::v1::volume::Mode;
use mesos_api::v1::volume::source::csi_volume::StaticProvisioning;
use mesos_api::v1::volume::source::csi_volume::volume_capability::{AccessType, access_mode};
use mesos_api::v1::volume::source::{CsiVolume, Type};
use mesos_containerizer_api::secrets;

use super::VolumeKey;
use crate::isolator::volumes::volumes;
use crate::isolator::{BoxError, Launch};

/// A volume to publish for a container.
pub(super) struct Request<'a> {
    pub(super) key: VolumeKey,
    pub(super) volume: &'a CsiVolume,
    pub(super) is_block: bool,
    /// The entries of `ContainerInfo.volumes` that mount it, with their indexes.
    pub(super) mounts: Vec<(usize, &'a Volume)>,
}

/// A published volume that is missing or of the wrong kind.
#[derive(Debug, thiserror::Error)]
#[error("failed to use volume '{}' of plugin '{}' at {}", key.volume_id, key.plugin, path.display())]
pub(super) struct UnusableVolume {
    key: VolumeKey,
    path: PathBuf,
    source: BoxError,
}

impl Request<'_> {
    pub(super) fn is_read_only(&self) -> bool {
        self.mounts.iter().all(|(_, mount)| mount.mode() == Mode::Ro)
    }

    /// Checks that the published path matches the volume's access type.
    pub(super) fn check_published(&self, path: &Path) -> Result<(), UnusableVolume> {
        let source = match path.metadata().map(|found| found.is_dir()) {
            Ok(true) if self.is_block => "expected a device for the access type 'block'".into(),
            Ok(false) if !self.is_block => "expected a directory for the access type 'mount'".into(),
            Ok(_) => return Ok(()),
            Err(error) => error.into(),
        };
        Err(UnusableVolume { key: self.key.clone(), path: path.to_owned(), source })
    }
}

/// Returns one request for each distinct CSI volume of a container.
pub(super) fn requests<'a>(launch: &Launch<'a>) -> Result<Vec<Request<'a>>, String> {
    let mut all: Vec<Request<'a>> = Vec::new();
    for (index, mount) in volumes(launch) {
        let failed = |problem: &str| format!("volume '{}': {problem}", mount.container_path);
        let Some(new) = request(index, mount).map_err(|problem| failed(&problem))? else { continue };
        match all.iter_mut().find(|known| known.key == new.key) {
            Some(known) if known.volume == new.volume => known.mounts.extend(new.mounts),
            Some(_) => {
                return Err(failed(
                    "another volume has the same 'volume_id' but a different 'static_provisioning'",
                ));
            }
            None => all.push(new),
        }
    }
    Ok(all)
}

/// Returns the request for a volume, or `None` if it is not a CSI volume.
fn request(index: usize, mount: &Volume) -> Result<Option<Request<'_>>, String> {
    let Some(source) = &mount.source else { return Ok(None) };
    let volume = match (source.r#type() == Type::CsiVolume, &source.csi_volume) {
        (true, Some(volume)) => volume,
        (true, None) => return Err("'source.csi_volume' is required for the type CSI_VOLUME".into()),
        (false, Some(_)) => return Err("'source.csi_volume' requires the 'source.type' CSI_VOLUME".into()),
        (false, None) => return Ok(None),
    };
    if mount.host_path.is_some() || mount.image.is_some() {
        return Err("'source' cannot be combined with 'host_path' or 'image'".into());
    }
    if volume.plugin_name.is_empty() {
        return Err("'plugin_name' must not be empty".into());
    }
    let provisioning = volume.static_provisioning.as_ref().ok_or("'static_provisioning' is required")?;
    if provisioning.volume_id.is_empty() {
        return Err("'volume_id' must not be empty".into());
    }
    let capability = &provisioning.volume_capability;
    let access_type =
        capability.access_type.as_ref().ok_or("'volume_capability' requires 'block' or 'mount'")?;
    match capability.access_mode.mode() {
        access_mode::Mode::Unknown => return Err("'access_mode.mode' must not be UNKNOWN".into()),
        mode @ (access_mode::Mode::SingleNodeReaderOnly | access_mode::Mode::MultiNodeReaderOnly)
            if mount.mode() != Mode::Ro =>
        {
            return Err(format!("'mode' must be RO for the access mode {}", mode.as_str_name()));
        }
        _ => {}
    }
    check_secrets(provisioning)?;
    let key = VolumeKey { plugin: volume.plugin_name.clone(), volume_id: provisioning.volume_id.clone() };
    let is_block = matches!(access_type, AccessType::Block(_));
    Ok(Some(Request { key, volume, is_block, mounts: vec![(index, mount)] }))
}

/// Checks that all secrets are resolved and are text, as CSI requires.
fn check_secrets(provisioning: &StaticProvisioning) -> Result<(), String> {
    for (field, all) in [
        ("node_stage_secrets", &provisioning.node_stage_secrets),
        ("node_publish_secrets", &provisioning.node_publish_secrets),
    ] {
        for (name, secret) in all {
            let failed = |problem: &str| format!("entry '{name}' of '{field}': {problem}");
            let value = secrets::resolve(secret).map_err(|problem| failed(&problem.to_string()))?;
            str::from_utf8(&value).map_err(|_| failed("the secret is not valid UTF-8"))?;
        }
    }
    Ok(())
}
