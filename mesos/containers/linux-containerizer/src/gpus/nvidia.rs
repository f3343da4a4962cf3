//! NVIDIA's GPUs and driver, on a host without a CDI file.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use mesos_linux::cgroups::DeviceRule;
use tracing::warn;

use super::{Edits, Gpu, GpuError, GpuId, Mount};
use crate::program;

/// The directory of the nodes that belong to MIG partitions.
pub(super) const PARTITION_NODES: &str = "/dev/nvidia-caps";

const CONTROL: &str = "/dev/nvidiactl";
const UNIFIED_MEMORY: &str = "/dev/nvidia-uvm";
const OPTIONAL_NODES: [&str; 2] = ["/dev/nvidia-uvm-tools", "/dev/nvidia-modeset"];

/// Initializing many GPUs takes long.
const TIMEOUT: Duration = Duration::from_secs(120);

/// Where CUDA images look for the driver.
const DIRECTORY: &str = "/usr/local/nvidia";
const PROGRAMS: [&str; 5] = [
    "nvidia-smi",
    "nvidia-debugdump",
    "nvidia-persistenced",
    "nvidia-cuda-mps-control",
    "nvidia-cuda-mps-server",
];
const LIBRARY_PREFIXES: [&str; 5] =
    ["libcuda.", "libcudadebugger.", "libnvcuvid.", "libnvidia-", "libnvoptix."];

fn node(minor: u32) -> PathBuf {
    PathBuf::from(format!("/dev/nvidia{minor}"))
}

pub(super) fn minor_of(path: &Path) -> Option<u32> {
    path.to_str()?.rsplit_once("/dev/nvidia")?.1.parse().ok()
}

fn shared_nodes() -> Edits {
    let optional = OPTIONAL_NODES.into_iter().filter(|path| Path::new(path).exists());
    Edits::of_nodes([CONTROL, UNIFIED_MEMORY].into_iter().chain(optional).map(PathBuf::from))
}

/// Returns the devices that a container with this GPU needs.
pub(super) fn all_nodes(minor: u32) -> Edits {
    let mut edits = shared_nodes();
    edits.append(&Edits::of_nodes([node(minor)]));
    edits
}

/// Returns the output of a program, or `None` if it is not installed.
fn run(name: &'static str, arguments: &[&str]) -> Result<Option<String>, GpuError> {
    let Some(path) = program::find(name) else { return Ok(None) };
    let mut command = Command::new(path);
    command.args(arguments).env("LC_ALL", "C");
    program::output(command, String::new(), TIMEOUT).map(Some).map_err(|error| GpuError::Program(name, error))
}

/// Returns the GPUs with the indexes of `nvidia-smi`. Without that program, they have their minor numbers.
pub(super) fn gpus() -> Result<Vec<Gpu>, GpuError> {
    let indexed: Vec<(u32, u32)> = match run("nvidia-smi", &["-q"])? {
        Some(report) => minors_by_index(&report),
        None => (0..255)
            .filter(|minor| DeviceRule::of(&node(*minor)).is_ok())
            .map(|minor| (minor, minor))
            .collect(),
    };
    if !indexed.is_empty() {
        create_nodes(&BTreeSet::from([Path::new(UNIFIED_MEMORY)]));
    }
    let shared = Arc::new(shared_nodes());
    let gpu = |(index, minor): (u32, u32)| Gpu {
        id: GpuId::Minor(minor),
        names: vec![index.to_string()],
        edits: Edits::of_nodes([node(minor)]),
        shared: Arc::clone(&shared),
        cdi_name: None,
    };
    Ok(indexed.into_iter().map(gpu).collect())
}

/// Reads the report of `nvidia-smi -q`, which lists the GPUs in the order of their indexes.
fn minors_by_index(report: &str) -> Vec<(u32, u32)> {
    let fields = report.lines().filter_map(|line| line.split_once(':'));
    let minors = fields.filter(|(name, _)| name.trim() == "Minor Number").map(|(_, value)| value.trim());
    (0..).zip(minors).filter_map(|(index, minor)| Some((index, minor.parse().ok()?))).collect()
}

/// Creates those of NVIDIA's nodes that are missing, as they are after a boot. A container cannot do that.
pub(super) fn create_nodes(paths: &BTreeSet<&Path>) {
    for path in paths.iter().filter(|path| !path.exists()) {
        let minor = minor_of(path).unwrap_or_default().to_string();
        let arguments: &[&str] = match path.to_str().unwrap_or_default() {
            UNIFIED_MEMORY | "/dev/nvidia-uvm-tools" => &["-u", "-c", "0"],
            "/dev/nvidia-modeset" => &["-m"],
            name if name == CONTROL || minor_of(path).is_some() => &["-c", &minor],
            _ => continue,
        };
        if let Err(error) = run("nvidia-modprobe", arguments) {
            warn!(path = %path.display(), error = stout::error::chain(&error), "failed to create a device");
        }
    }
}

/// The host's copy of NVIDIA's libraries and programs, which must match its kernel module.
#[derive(Debug)]
pub struct Driver;

impl Driver {
    /// Returns the edits that give the driver to a container with these variables, if they ask for it. Blocks.
    ///
    /// # Errors
    ///
    /// Fails if they ask for it and the host has none.
    pub fn edits_for(variables: &BTreeMap<String, String>) -> Result<Edits, GpuError> {
        let get = |name: &str| variables.get(name).map_or("", String::as_str);
        let asks = !matches!(get("NVIDIA_VISIBLE_DEVICES"), "" | "void")
            || get("LD_LIBRARY_PATH").contains(DIRECTORY);
        let mut edits = Edits::default();
        if !asks {
            return Ok(edits);
        }
        let cache = run("ldconfig", &["-p"])?.unwrap_or_default();
        let libraries = libraries(&cache);
        if !libraries.contains_key("lib64/libcuda.so.1") {
            return Err(GpuError::NoDriver);
        }
        let programs = PROGRAMS.iter().filter_map(|name| Some((format!("bin/{name}"), program::find(name)?)));
        for (name, path) in libraries.into_iter().chain(programs).filter(|(_, path)| path.exists()) {
            edits.mounts.push(Mount::read_only(path, Path::new(DIRECTORY).join(name)));
        }
        let path = variables.get("PATH").map_or(crate::launcher::DEFAULT_PATH, String::as_str);
        edits.env.push(format!("PATH={}", extended(path, &["bin"])));
        edits.env.push(format!("LD_LIBRARY_PATH={}", extended(get("LD_LIBRARY_PATH"), &["lib", "lib64"])));
        Ok(edits)
    }
}

/// Returns the driver's libraries in the output of `ldconfig -p`, by their paths within [`DIRECTORY`].
fn libraries(cache: &str) -> BTreeMap<String, PathBuf> {
    let entry = |line: &str| {
        let (name, rest) = line.trim().split_once(" (")?;
        let (flags, path) = rest.split_once(") => ")?;
        let is_driver =
            LIBRARY_PREFIXES.iter().any(|prefix| name.starts_with(prefix)) || name.contains("_nvidia.so");
        let directory = if flags.contains("64") { "lib64" } else { "lib" };
        (is_driver && !name.starts_with("libnvidia-container"))
            .then(|| (format!("{directory}/{name}"), path.into()))
    };
    // The loader uses the first entry for a name.
    cache.lines().rev().filter_map(entry).collect()
}

/// Appends those of the driver's subdirectories that a search path lacks.
fn extended(search_path: &str, subdirectories: &[&str]) -> String {
    let mut all: Vec<String> =
        search_path.split(':').filter(|it| !it.is_empty()).map(str::to_owned).collect();
    for directory in subdirectories.iter().map(|name| format!("{DIRECTORY}/{name}")) {
        if !all.contains(&directory) {
            all.push(directory);
        }
    }
    all.join(":")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn index_is_the_position_in_the_report_even_after_a_failed_gpu() {
        let gpu =
            |bus: &str, minor: &str| format!("GPU 00000000:{bus}:00.0\n    Minor Number        : {minor}\n");
        let report = [gpu("07", "2"), gpu("0F", "Unknown Error"), gpu("47", "0")].concat();
        assert_eq!(minors_by_index(&report), [(0, 2), (2, 0)]);
    }

    #[test]
    fn libraries_of_the_driver_are_selected_for_each_word_size() {
        let cache = "5 libs found in cache `/etc/ld.so.cache'
            libcudart.so.12 (libc6,x86-64) => /a/libcudart.so.12
            libcuda.so.1 (libc6,AArch64) => /a/libcuda.so.1
            libcuda.so.1 (libc6,AArch64) => /stale/libcuda.so.1
            libcuda.so.1 (libc6) => /b/libcuda.so.1
            libEGL_nvidia.so.0 (libc6,x86-64, OS ABI: Linux 2.3.99) => /a/libEGL_nvidia.so.0";
        let found = libraries(cache).into_iter().map(|(name, path)| format!("{name} {}", path.display()));
        let expected = [
            "lib/libcuda.so.1 /b/libcuda.so.1",
            "lib64/libEGL_nvidia.so.0 /a/libEGL_nvidia.so.0",
            "lib64/libcuda.so.1 /a/libcuda.so.1",
        ];
        assert_eq!(Vec::from_iter(found), expected);
    }
}
