//! The GPUs of a host, and what a container needs in order to use them.
//!
//! They come from the files of the Container Device Interface (CDI), or else from NVIDIA's driver.

mod cdi;
mod edits;
mod nvidia;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

pub use edits::{DeviceNode, Edits, Hook, HookStage, Mount};
pub use nvidia::Driver;
use serde::{Deserialize, Serialize};
use stout::error::chain;

/// An error finding GPUs, or the reason that one cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum GpuError {
    /// A CDI file cannot be read or is invalid.
    #[error("CDI file {}: {problem}", path.display())]
    CdiFile {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        problem: String,
    },
    /// One of the host's programs has failed.
    #[error("failed to run {0}")]
    Program(&'static str, #[source] std::io::Error),
    /// The operator has selected a name that no GPU has, or several have.
    #[error("'{name}' does not name exactly one GPU; this host has: {}", if known.is_empty() { "none" } else { known })]
    Unknown {
        /// The GPU's index or name.
        name: String,
        /// The GPUs that were found.
        known: String,
    },
    /// A device, library or hook is not available.
    #[error("cannot use {}", .0.display())]
    File(PathBuf, #[source] std::io::Error),
    /// A CDI device asks for something that is not supported.
    #[error("{0} is not supported")]
    Unsupported(String),
    /// An image asks for NVIDIA's libraries, and the host has none.
    #[error("the image needs NVIDIA's driver, but 'ldconfig -p' lists no libcuda.so.1 on this host")]
    NoDriver,
}

/// Identifies a GPU in checkpoints. One of NVIDIA has the same ID with and without a CDI file.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(untagged)]
pub(crate) enum GpuId {
    /// The N of `/dev/nvidiaN`.
    Minor(u32),
    /// The paths of its device nodes.
    Nodes(Vec<PathBuf>),
}

#[derive(Debug, Clone, PartialEq)]
struct Gpu {
    id: GpuId,
    /// The names that select it, among them its index.
    names: Vec<String>,
    /// What it needs besides `shared`.
    edits: Edits,
    /// What all GPUs of its file or driver need.
    shared: Arc<Edits>,
    /// Its qualified name, if it comes from a CDI file.
    cdi_name: Option<String>,
}

/// The GPUs that an agent may give to containers.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Gpus(Vec<Gpu>);

/// What one container gets.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Assignment {
    /// The qualified CDI names of its GPUs. Empty without a CDI file.
    pub cdi_names: Vec<String>,
    /// The changes to the container.
    pub edits: Edits,
}

impl Gpus {
    /// Finds the GPUs, and keeps those in the comma-separated `selection`. Blocks.
    ///
    /// # Errors
    ///
    /// Fails if a CDI file of GPUs is invalid, `nvidia-smi` fails, or a selected GPU does not exist.
    pub fn discover(cdi_directories: &[PathBuf], selection: Option<&str>) -> Result<Self, GpuError> {
        let mut all = cdi::gpus(cdi_directories)?;
        if all.is_empty() {
            all = nvidia::gpus()?;
        }
        let Some(selection) = selection else { return Ok(Self(all)) };
        let mut selected = BTreeSet::new();
        for name in selection.split(',').map(str::trim) {
            let named: Vec<&Gpu> = all.iter().filter(|gpu| gpu.names.iter().any(|own| own == name)).collect();
            let [found] = named[..] else {
                let known: Vec<_> =
                    all.iter().map(|gpu| gpu.cdi_name.as_deref().unwrap_or(gpu.name())).collect();
                return Err(GpuError::Unknown { name: name.to_owned(), known: known.join(", ") });
            };
            selected.insert(found.id.clone());
        }
        all.retain(|gpu| selected.contains(&gpu.id));
        Ok(Self(all))
    }

    /// Loads NVIDIA's kernel modules if necessary. Then removes the GPUs that a container could not use, and returns
    /// the reasons. Blocks.
    pub fn remove_unusable(&mut self) -> Vec<String> {
        let nodes =
            self.0.iter().flat_map(|gpu| gpu.shared.device_nodes.iter().chain(&gpu.edits.device_nodes));
        nvidia::create_nodes(&nodes.map(DeviceNode::host_path).collect::<BTreeSet<&Path>>());
        let mut problems = Vec::new();
        self.0.retain(|gpu| {
            let checked = gpu.shared.check().and_then(|()| gpu.edits.check());
            let advice = match (&checked, &gpu.cdi_name) {
                (Err(GpuError::Unsupported(_)), _) => "remove that from the CDI file",
                (_, Some(_)) => "generate the CDI file again",
                (_, None) => "install NVIDIA's driver, including the program nvidia-modprobe",
            };
            let problem =
                checked.err().map(|error| format!("GPU {}: {}; {advice}", gpu.name(), chain(&error)));
            let is_usable = problem.is_none();
            problems.extend(problem);
            is_usable
        });
        problems
    }

    /// Returns the number of GPUs.
    #[must_use]
    pub fn count(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = &GpuId> {
        self.0.iter().map(|gpu| &gpu.id)
    }

    /// Returns what a container with these GPUs gets. It keeps the devices of one that is no longer selected.
    pub(crate) fn assignment(&self, ids: &BTreeSet<GpuId>) -> Assignment {
        let mut assignment = Assignment::default();
        for id in ids {
            let Some(gpu) = self.0.iter().find(|gpu| gpu.id == *id) else {
                assignment.edits.append(&match id {
                    GpuId::Minor(minor) => nvidia::all_nodes(*minor),
                    GpuId::Nodes(paths) => Edits::of_nodes(paths.iter().cloned()),
                });
                continue;
            };
            assignment.edits.append(&gpu.shared);
            assignment.edits.append(&gpu.edits);
            assignment.cdi_names.extend(gpu.cdi_name.clone());
        }
        assignment
    }
}

impl Gpu {
    fn name(&self) -> &str {
        self.names.first().map_or("", String::as_str)
    }
}
