//! The on-disk layout of containers' root file systems.
//!
//! | Path under `<work_dir>/provisioner` | Contents |
//! |---|---|
//! | `containers/<id>/` | A container, with its nested containers in `containers/<child>/` |
//! | `.../<id>.json` | The image and layers of one of its root file systems |
//! | `.../<id>.rootfs` | That root file system |
//! | `.../<id>.upper`, `.../<id>.work` | The overlay's upper and work directories |
//!
//! Mesos keeps the last three under `backends/<backend>/`, which takes five more directories. Creating and
//! removing those would be a significant part of the cost of a short-lived container.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use mesos_api::v1::ContainerId;
use mesos_images::{ImageName, LayerId};
use mesos_linux::mounts::unmount;
use serde::{Deserialize, Serialize};

use crate::Backend;
use crate::backend::Rootfs;
use crate::mounts::unmount_all;
use crate::store::private_directory;

const RECORD_SIZE_MAX: u64 = 16 << 20;
const DEPTH_MAX: usize = 32;

/// A container's ID as a list of components, starting with the root container.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Container(Vec<String>);

impl Container {
    /// Returns `None` if the ID cannot be used as a path.
    pub(crate) fn new(id: &ContainerId) -> Option<Self> {
        let (mut names, mut next) = (Vec::new(), Some(id));
        while let Some(id) = next {
            let value = &id.value;
            if value.is_empty()
                || value.len() > 255
                || value.contains(['/', '\0', '.'])
                || names.len() == DEPTH_MAX
            {
                return None;
            }
            names.insert(0, value.clone());
            next = id.parent.as_deref();
        }
        Some(Self(names))
    }

    /// Returns the containers in which this one is nested.
    pub(crate) fn ancestors(&self) -> impl Iterator<Item = Self> {
        (1..self.0.len()).map(|depth| Self(self.0[..depth].to_vec()))
    }

    pub(crate) fn is_within(&self, other: &Self) -> bool {
        self.0.len() > other.0.len() && self.0.starts_with(&other.0)
    }
}

impl std::fmt::Display for Container {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0.join("."))
    }
}

/// One root file system of a container.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Provision {
    pub(crate) id: String,
    pub(crate) image: ImageName,
    /// Ordered from the base layer up.
    pub(crate) layers: Vec<LayerId>,
    pub(crate) backend: Backend,
}

/// A container found on disk.
#[derive(Debug)]
pub(crate) struct Found {
    pub(crate) container: Container,
    pub(crate) required_layers: RequiredLayers,
}

/// The layers that a recovered container needs.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum RequiredLayers {
    Recorded(Vec<Provision>),
    /// The agent that created the container left no records, so it may need any layer that existed at this
    /// time.
    AllBefore(SystemTime),
}

/// The directory that holds all containers' root file systems.
#[derive(Debug, Clone)]
pub(crate) struct Containers {
    path: PathBuf,
}

impl Containers {
    pub(crate) fn open(path: &Path) -> io::Result<Self> {
        private_directory(path)?;
        Ok(Self { path: path.canonicalize()? })
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    fn directory(&self, container: &Container) -> PathBuf {
        container.0.iter().fold(self.path.clone(), |path, name| path.join("containers").join(name))
    }

    pub(crate) fn rootfs(&self, container: &Container, provision: &Provision) -> Rootfs {
        Rootfs::named(&self.directory(container).join(&provision.id))
    }

    /// Records a root file system before it is created. Each has its own file, since several can be created
    /// concurrently.
    pub(crate) fn record(&self, container: &Container, provision: &Provision) -> io::Result<()> {
        let directory = self.directory(container);
        fs::create_dir_all(&directory)?;
        let text = serde_json::to_vec(provision).map_err(io::Error::other)?;
        // No sync is needed, because containers do not survive a reboot.
        let partial = directory.join(&provision.id);
        fs::write(&partial, text)?;
        fs::rename(&partial, partial.with_extension("json"))
    }

    /// Removes all root file systems of a container and its nested containers.
    pub(crate) fn remove(&self, container: &Container) -> io::Result<()> {
        let directory = self.directory(container);
        // Unmount directly first. The mount table grows with the number of containers on the host, and
        // usually lists no other mounts of this one.
        for entry in fs::read_dir(&directory).into_iter().flatten().flatten() {
            let path = entry.path();
            if Rootfs::is_rootfs_path(&path) {
                let _ = unmount(&path);
            }
        }
        // `remove_dir` does not descend into mounts, where it would delete files of images.
        stout::fs::remove_dir(&directory).or_else(|_| {
            unmount_all(&directory)?;
            stout::fs::remove_dir(&directory)
        })
    }

    /// Returns all containers that have root file systems, parents first.
    pub(crate) fn list(&self) -> io::Result<Vec<Found>> {
        let mut all = Vec::new();
        let mut waiting = vec![Container(Vec::new())];
        while let Some(parent) = waiting.pop() {
            let entries = match fs::read_dir(self.directory(&parent).join("containers")) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                entries => entries?,
            };
            for entry in entries {
                let entry = entry?;
                let Ok(name) = entry.file_name().into_string() else { continue };
                if !entry.file_type()?.is_dir() || parent.0.len() == DEPTH_MAX {
                    continue;
                }
                let container = Container([parent.0.as_slice(), &[name]].concat());
                let required_layers = self.required_layers(&container)?;
                waiting.push(container.clone());
                all.push(Found { container, required_layers });
            }
        }
        all.sort_by(|a, b| a.container.cmp(&b.container));
        Ok(all)
    }

    fn required_layers(&self, container: &Container) -> io::Result<RequiredLayers> {
        let directory = self.directory(container);
        let paths = fs::read_dir(&directory)?.map(|entry| Ok(entry?.path()));
        let paths = paths.collect::<io::Result<Vec<PathBuf>>>()?;
        let has_rootfs = paths.iter().any(|path| Rootfs::is_rootfs_path(path) || path.ends_with("backends"));
        let records = paths.into_iter().filter(|path| path.extension().is_some_and(|kind| kind == "json"));
        let read = |path| serde_json::from_str(&stout::fs::read_text(path, RECORD_SIZE_MAX).ok()?).ok();
        let provisions: Option<Vec<Provision>> = records.map(read).collect();
        match provisions {
            // With no records and no root file system, this is only the parent directory of a nested
            // container.
            Some(provisions) if !provisions.is_empty() || !has_rootfs => {
                Ok(RequiredLayers::Recorded(provisions))
            }
            _ => Ok(RequiredLayers::AllBefore(directory.metadata()?.modified()?)),
        }
    }
}

/// Returns the layers that these root file systems use.
pub(crate) fn layers(provisions: &[Provision]) -> BTreeSet<LayerId> {
    provisions.iter().flat_map(|provision| provision.layers.iter().cloned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(names: &[&str]) -> ContainerId {
        let parent = |parent: Option<ContainerId>, name: &&str| {
            Some(ContainerId { value: (*name).to_owned(), parent: parent.map(Box::new) })
        };
        names.iter().fold(None, parent).unwrap()
    }

    #[test]
    fn containers_are_listed_with_their_required_layers() {
        let directory = tempfile::tempdir().unwrap();
        let containers = Containers::open(directory.path()).unwrap();
        let provision = Provision {
            id: "1".into(),
            image: ImageName::parse("a", &Default::default()).unwrap(),
            layers: vec![format!("{:064x}", 1).parse().unwrap()],
            backend: Backend::Copy,
        };
        let nested = Container::new(&id(&["a", "b"])).unwrap();
        let later = Provision { id: "2".into(), ..provision.clone() };
        containers.record(&nested, &later).unwrap();
        containers.record(&nested, &provision).unwrap();
        // A container from an agent that left no records.
        fs::create_dir_all(directory.path().join("containers/old/backends/copy/rootfses/x")).unwrap();
        let found = containers.list().unwrap();
        let shown: Vec<String> = found.iter().map(|found| found.container.to_string()).collect();
        assert_eq!(shown, ["a", "a.b", "old"]);
        assert_eq!(found[0].required_layers, RequiredLayers::Recorded(Vec::new()));
        let RequiredLayers::Recorded(mut held) = found[1].required_layers.clone() else {
            panic!("{found:?}")
        };
        held.sort_by(|a, b| a.id.cmp(&b.id));
        assert_eq!(held, [provision, later]);
        assert!(matches!(found[2].required_layers, RequiredLayers::AllBefore(_)));
        containers.remove(&found[0].container).unwrap();
        containers.remove(&found[0].container).unwrap();
        assert_eq!(containers.list().unwrap().len(), 1);
    }

    #[test]
    fn ids_that_are_unsafe_as_paths_are_rejected() {
        for name in ["", "..", "a/b", "a.b"] {
            assert_eq!(Container::new(&id(&["a", name])), None, "{name}");
        }
    }
}
