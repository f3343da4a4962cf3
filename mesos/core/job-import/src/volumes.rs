//! Converts the volumes of Marathon and Chronos.

use serde_json::{Value, json};

use crate::Error;
use crate::job_file::{JobFile, size};
use crate::node::Node;
use crate::task::megabytes;

const VOLUMES_MAX: usize = 63;

struct Volume<'a> {
    path: &'a str,
    source: Source<'a>,
    read_only: bool,
}

enum Source<'a> {
    Local { megabytes: u32 },
    HostPath { path: &'a str },
}

/// Converts `container.volumes`, and returns whether the job has a local volume.
pub(crate) fn convert(container: &Node<'_>, file: &mut JobFile) -> Result<bool, Error> {
    let mut volumes = Vec::new();
    // A relative host path refers to a persistent volume, which may come later in the list.
    let mut entries = container.get("volumes")?.items()?;
    entries.sort_by_key(|entry| entry.value["persistent"].is_null());
    for entry in &entries {
        add(entry, file.has("image"), &mut volumes)?;
    }
    if !volumes.is_empty() {
        file.set("volumes", volumes.iter().map(Volume::table).collect::<Vec<_>>());
    }
    Ok(volumes.iter().any(Volume::is_local))
}

fn add<'a>(entry: &Node<'a>, has_image: bool, volumes: &mut Vec<Volume<'a>>) -> Result<(), Error> {
    let path = entry.get("containerPath")?.required_text()?;
    if let Some(problem) = problem(entry, path, volumes) {
        entry.report(problem);
        return Ok(());
    }
    let mode = entry.get("mode")?;
    let read_only = match mode.text()?.map(str::to_ascii_uppercase).as_deref() {
        None | Some("RW") => false,
        Some("RO") => true,
        Some(_) => return Err(mode.invalid("RO or RW")),
    };

    let persistent = entry.get("persistent")?;
    if persistent.is_present() {
        let size = persistent.get("size")?;
        let megabytes = size.clamp(megabytes(&size)?.unwrap_or(0), 1, u32::MAX);
        persistent.note("the job gets a new, empty volume; copy the data to it");
        volumes.push(Volume { path, source: Source::Local { megabytes }, read_only });
        return Ok(());
    }
    let host_path = entry.get("hostPath")?.text()?.unwrap_or_default();
    if host_path.starts_with('/') {
        if has_image {
            entry.note(
                "the host path must exist, unless the agent's --host_path_volume_force_creation has it",
            );
        }
        volumes.push(Volume { path, source: Source::HostPath { path: host_path }, read_only });
        return Ok(());
    }
    let is_mount_point = has_image && path.starts_with('/');
    match volumes.iter_mut().find(|it| it.is_local() && it.path == host_path) {
        Some(volume) if is_mount_point => {
            volume.path = path;
            volume.read_only |= read_only;
            entry.note("merged with its persistent volume, which is mounted at this path");
        }
        _ => entry.report("host_path must be absolute; use a volume with a size, or the sandbox"),
    }
    Ok(())
}

/// Returns why a volume cannot be added to `volumes`.
fn problem(entry: &Node<'_>, path: &str, volumes: &[Volume<'_>]) -> Option<&'static str> {
    let has = |key| !entry.value[key].is_null();
    let is_same_directory = |other: &Volume<'_>| {
        let is_mounted_here = entry.value["hostPath"] == other.path && other.path != path;
        !is_mounted_here && directory(other.path) == directory(path)
    };
    if has("external") {
        Some("create the volume with `mesos volumes create`, and add it to volumes by name")
    } else if has("secret") {
        Some("secrets cannot be files; pass it as a variable in secrets")
    } else if !is_valid_path(path) || (has("persistent") && path.contains('/')) {
        Some("containerPath is not a valid path for this kind of volume")
    } else if volumes.iter().any(is_same_directory) {
        Some("its path conflicts with that of another volume")
    } else if volumes.len() == VOLUMES_MAX {
        Some("a job has at most 63 volumes")
    } else {
        None
    }
}

/// Returns the name of the sandbox directory from which a local volume is mounted.
fn directory(path: &str) -> String {
    path.trim_matches('/').replace('/', ".")
}

fn is_valid_path(path: &str) -> bool {
    let has_plain_characters = !path.contains(|it: char| it.is_control() || it == '\\');
    let has_plain_parts = path.trim_matches('/').split('/').all(|part| !["", ".", ".."].contains(&part));
    path.len() <= 128 && has_plain_characters && has_plain_parts
}

impl Volume<'_> {
    fn is_local(&self) -> bool {
        matches!(self.source, Source::Local { .. })
    }

    fn table(&self) -> Value {
        let mut table = match self.source {
            Source::Local { megabytes } => json!({ "path": self.path, "size": size(megabytes) }),
            Source::HostPath { path } => json!({ "path": self.path, "host_path": path }),
        };
        if self.read_only {
            table["read_only"] = true.into();
        }
        table
    }
}
