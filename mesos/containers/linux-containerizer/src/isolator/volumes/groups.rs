//! `--volume_gid_range`: assigns a group to each volume that containers of several users may share.
//!
//! A group ID is free again once its volume's directory no longer exists.

use std::collections::BTreeMap;
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use libprocess::Node;
use libprocess::metrics::PullGauge;
use mesos_api::v1::volume::source::sandbox_path::Type;
use mesos_linux::mounts::{Missing, PathHandle};
use stout::interval::IntervalSet;

use super::{persistent, volumes};
use crate::isolator::InputError;
use crate::isolator::{BoxError, Isolator, Launch};
use crate::launch_info::{LaunchInfo, RootedPath};
use crate::runtime::Record;
use crate::sandbox;

/// The maximum nesting of directories in a volume.
const DEPTH_MAX: usize = 256;

struct Groups {
    range: IntervalSet<u32>,
    checkpoint: PathBuf,
    assigned: Arc<Mutex<BTreeMap<u32, PathBuf>>>,
    gauges: OnceLock<Vec<PullGauge>>,
}

pub(crate) fn create(range: &str, work_dir: &Path) -> Result<Box<dyn Isolator>, BoxError> {
    let range: IntervalSet<u32> = range.parse()?;
    if range.is_empty() || range.contains(0) {
        return Err("the range must not be empty or include 0".into());
    }
    let checkpoint = work_dir.join("volume_gids.json");
    let assigned =
        stout::fs::read_if_exists(&checkpoint)?.map(|bytes| serde_json::from_slice(&bytes)).transpose();
    let assigned = assigned.map_err(|error| InputError::file(&checkpoint, error))?.unwrap_or_default();
    Ok(Box::new(Groups {
        range,
        checkpoint,
        assigned: Arc::new(Mutex::new(assigned)),
        gauges: OnceLock::new(),
    }))
}

fn shared_persistent_volumes(record: &Record) -> Vec<RootedPath> {
    let shared = record.resources.iter().filter(|it| it.shared.is_some());
    let paths = shared.filter_map(|it| Some(Path::new(&it.disk.as_ref()?.volume.as_ref()?.container_path)));
    paths.filter_map(|path| Some(persistent(record, path)?.0)).collect()
}

/// Returns a container's shared persistent volumes, and the volumes from a parent that runs as another user.
fn shared_volumes(launch: &Launch<'_>) -> Vec<RootedPath> {
    let record = &launch.subject.record;
    let mut all = shared_persistent_volumes(record);
    let Some(parent) = launch.parent.map(|it| &it.record) else { return all };
    let sources = volumes(launch).filter_map(|(_, volume)| volume.source.as_ref()?.sandbox_path.as_ref());
    for source in sources.filter(|it| it.r#type() == Type::Parent) {
        let volume = match persistent(parent, Path::new(&source.path)) {
            Some((place, _)) => RootedPath::at(place.root),
            None => RootedPath::new(&parent.directory, &source.path),
        };
        if parent.user != record.user || shared_persistent_volumes(parent).contains(&volume) {
            all.push(volume);
        }
    }
    all
}

/// Gives a group access to a tree. The top directory changes last, so it marks the tree as complete.
fn share(file: &PathHandle, group: u32, depth: usize) -> io::Result<()> {
    let (path, metadata) = (file.path(), fs::metadata(file.path())?);
    let added = if metadata.is_dir() {
        if depth == DEPTH_MAX {
            return Err(io::Error::other(format!("it has more than {DEPTH_MAX} levels")));
        }
        let directory = File::open(&path)?;
        for entry in
            fs::read_dir(&path)?.flatten().filter(|it| it.file_type().is_ok_and(|it| !it.is_symlink()))
        {
            match PathHandle::within(&directory, entry.file_name().as_ref(), Missing::Fail) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                child => share(&child?, group, depth + 1)?,
            }
        }
        0o2070
    } else if metadata.is_file() && metadata.nlink() == 1 {
        0o060
    } else {
        return Ok(()); // A hard link or a device could give access to data outside the volume.
    };
    fs::set_permissions(&path, Permissions::from_mode(metadata.mode() & 0o1777 | added))?;
    chown(path, None, Some(group))
}

impl Groups {
    fn allocate(&self, path: PathBuf) -> Result<u32, BoxError> {
        let mut assigned = self.assigned.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((group, _)) = assigned.iter().find(|(_, it)| **it == path) {
            return Ok(*group);
        }
        let mut updated = assigned.clone();
        updated.retain(|_, it| it.exists());
        let group = self.range.iter().find(|it| !updated.contains_key(it));
        let group =
            group.ok_or("no free group ID in --volume_gid_range: widen the range or shorten --gc_delay")?;
        updated.insert(group, path);
        stout::fs::write_atomic(&self.checkpoint, &serde_json::to_vec(&updated)?)?;
        *assigned = updated;
        Ok(group)
    }

    fn assign(&self, RootedPath { root, path }: &RootedPath) -> Result<u32, BoxError> {
        let top = PathHandle::within(
            sandbox::open_directory(root)?,
            &Path::new(".").join(path),
            Missing::MakeDirectory,
        )?;
        let group = self.allocate(root.join(path))?;
        if fs::metadata(top.path())?.gid() != group && !top.is_read_only()? {
            share(&top, group, 0)?;
        }
        Ok(group)
    }
}

impl Isolator for Groups {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let Some(target) = launch.debug_target()? {
            info.groups = target.into_workload_isolation().groups;
        } else if sandbox::owner(launch.subject.record.user.as_deref())?
            .is_some_and(|(user, _)| !user.is_root())
        {
            for volume in shared_volumes(launch).iter().filter(|it| it.root.is_dir()) {
                let failed = |error| InputError::file(volume.root.join(&volume.path), error);
                info.groups.push(self.assign(volume).map_err(failed)?);
            }
        }
        Ok(())
    }

    fn register_metrics(&self, node: &Node) {
        let (total, assigned) = (self.range.count() as f64, Arc::clone(&self.assigned));
        let free = move || {
            let assigned = assigned.lock().unwrap_or_else(PoisonError::into_inner);
            total - assigned.values().filter(|it| it.exists()).count() as f64
        };
        let gauges = [
            node.metrics().pull("volume_gid_manager/volume_gids_total", move || total),
            node.metrics().pull("volume_gid_manager/volume_gids_free", free),
        ];
        self.gauges.get_or_init(|| gauges.into_iter().flatten().collect());
    }
}
