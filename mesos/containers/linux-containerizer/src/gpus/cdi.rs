//! Reads the GPUs in CDI files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::Deserialize;
use serde_json::Value;
use tracing::warn;
use yaml_rust2::{Yaml, YamlLoader};

use super::{Edits, Gpu, GpuError, GpuId, nvidia};

/// Far larger than the file of any real host.
const FILE_SIZE_MAX: u64 = 16 << 20;

/// The device that stands for all GPUs of its file.
const ALL: &str = "all";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Spec {
    cdi_version: String,
    kind: String,
    devices: Vec<Device>,
    #[serde(default)]
    container_edits: Edits,
    #[serde(default, rename = "annotations")]
    _annotations: Value,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Device {
    name: String,
    #[serde(default)]
    container_edits: Edits,
    #[serde(default, rename = "annotations")]
    _annotations: Value,
}

/// Returns the devices of the class `gpu`. A later directory overrides an earlier one.
pub(super) fn gpus(directories: &[PathBuf]) -> Result<Vec<Gpu>, GpuError> {
    let mut by_name = BTreeMap::new();
    for directory in directories {
        let mut defined = BTreeMap::new();
        for path in files(directory)? {
            let invalid = |problem| GpuError::CdiFile { path: path.clone(), problem };
            let text =
                stout::fs::read_text(&path, FILE_SIZE_MAX).map_err(|error| invalid(error.to_string()))?;
            let gpus = match parse(&text) {
                Err(problem) if !text.contains("/gpu") => {
                    warn!(path = %path.display(), problem, "ignoring an invalid CDI file that has no GPUs");
                    continue;
                }
                parsed => parsed.map_err(invalid)?,
            };
            for gpu in gpus {
                if let Some(other) = defined.insert(gpu.cdi_name.clone(), path.clone()) {
                    return Err(invalid(format!(
                        "{} also defines the device '{}'",
                        other.display(),
                        gpu.name()
                    )));
                }
                by_name.insert(gpu.cdi_name.clone(), gpu);
            }
        }
    }
    Ok(distinct(by_name.into_values().collect()))
}

fn files(directory: &Path) -> Result<BTreeSet<PathBuf>, GpuError> {
    let entries = match std::fs::read_dir(directory) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(BTreeSet::new()),
        entries => entries.map_err(|error| GpuError::File(directory.to_owned(), error))?,
    };
    let is_spec =
        |path: &PathBuf| path.extension().is_some_and(|it| it == "json" || it == "yaml") && path.is_file();
    Ok(entries.flatten().map(|entry| entry.path()).filter(is_spec).collect())
}

/// Parses YAML, of which JSON is a subset.
fn parse(text: &str) -> Result<Vec<Gpu>, String> {
    let documents = YamlLoader::load_from_str(text).map_err(|error| error.to_string())?;
    let document = documents.into_iter().next().map_or(Value::Null, |yaml| to_json(yaml, ""));
    if document["kind"].as_str().is_some_and(|kind| !kind.ends_with("/gpu")) {
        return Ok(Vec::new());
    }
    let spec: Spec = serde_json::from_value(document).map_err(|error| error.to_string())?;
    if !["0.", "1."].iter().any(|major| spec.cdi_version.trim_start_matches('v').starts_with(major)) {
        return Err(format!("cdiVersion '{}' is not supported", spec.cdi_version));
    }
    let shared = Arc::new(spec.container_edits);
    let has_others = spec.devices.iter().any(|device| device.name != ALL);
    let gpu = |Device { name, container_edits: edits, .. }| {
        let qualified = format!("{}={name}", spec.kind);
        let index = name.strip_prefix("gpu").filter(|rest| rest.parse::<u32>().is_ok()).map(str::to_owned);
        let own = if has_others { &edits } else { &merged(&shared, &edits) };
        Gpu {
            id: id(own, &qualified),
            names: index.into_iter().chain([name, qualified.clone()]).collect(),
            edits,
            shared: Arc::clone(&shared),
            cdi_name: Some(qualified),
        }
    };
    // A file for one GPU may have no other device. One for managing all GPUs is not for tasks.
    let is_one_gpu =
        |device: &Device| device.name != ALL || !has_others && !spec.kind.starts_with("management.");
    Ok(spec.devices.into_iter().filter(is_one_gpu).map(gpu).collect())
}

fn merged(first: &Edits, second: &Edits) -> Edits {
    let mut all = first.clone();
    all.append(second);
    all
}

/// Converts the value of `key`. Like the reference implementation, it accepts a number where text is expected.
fn to_json(yaml: Yaml, key: &str) -> Value {
    let is_text = matches!(key, "name" | "args" | "options");
    match yaml {
        Yaml::Integer(number) if is_text => number.to_string().into(),
        Yaml::Integer(number) => number.into(),
        Yaml::Boolean(flag) => flag.into(),
        Yaml::String(text) | Yaml::Real(text) => text.into(),
        Yaml::Array(items) => items.into_iter().map(|item| to_json(item, key)).collect(),
        Yaml::Hash(members) => {
            let member = |(key, value): (Yaml, Yaml)| {
                let key = key.into_string()?;
                let value = to_json(value, &key);
                (!value.is_null()).then_some((key, value))
            };
            members.into_iter().filter_map(member).collect()
        }
        Yaml::Null | Yaml::Alias(_) | Yaml::BadValue => Value::Null,
    }
}

fn id(edits: &Edits, qualified_name: &str) -> GpuId {
    let paths: BTreeSet<_> = edits.device_nodes.iter().map(|node| node.host_path().to_owned()).collect();
    let minors: Vec<u32> = paths.iter().filter_map(|path| nvidia::minor_of(path)).collect();
    let is_partition = paths.iter().any(|path| path.starts_with(nvidia::PARTITION_NODES));
    match minors[..] {
        [minor] if !is_partition => GpuId::Minor(minor),
        _ if paths.is_empty() => GpuId::Nodes(vec![qualified_name.into()]),
        _ => GpuId::Nodes(paths.into_iter().collect()),
    }
}

/// Merges the devices that are other names of one GPU, such as its UUID, and orders the GPUs by index.
fn distinct(mut devices: Vec<Gpu>) -> Vec<Gpu> {
    devices.sort_by_key(|gpu| gpu.name().parse().unwrap_or(u32::MAX));
    let mut gpus: Vec<Gpu> = Vec::new();
    for device in devices {
        match gpus.iter_mut().find(|gpu| gpu.id == device.id) {
            Some(gpu) => gpu.names.extend(device.names),
            None => gpus.push(device),
        }
    }
    gpus
}

#[cfg(test)]
mod tests {
    use super::*;

    const SPEC: &str = "\
cdiVersion: 0.5.0
kind: nvidia.com/gpu
devices:
- {name: 0, containerEdits: {deviceNodes: [{path: /dev/nvidia2}, {path: /dev/dri/card1}]}}
- {name: '10', containerEdits: {deviceNodes: [{path: /dev/nvidia1}], hooks: null}}
- {name: gpu2, containerEdits: {deviceNodes: [{path: /dev/nvidia0}]}}
- {name: '3:0', containerEdits: {deviceNodes: [{path: /dev/nvidia3}, {path: /dev/nvidia-caps/nvidia-cap1}]}}
- {name: '3:1', containerEdits: {deviceNodes: [{path: /dev/nvidia3}, {path: /dev/nvidia-caps/nvidia-cap2}]}}
- {name: GPU-abc, containerEdits: {deviceNodes: [{path: /dev/nvidia2}, {path: /dev/dri/card1}]}}
- {name: all, containerEdits: {deviceNodes: [{path: /dev/nvidia0}, {path: /dev/nvidia1}, {path: /dev/nvidia2}]}}
";

    /// Reads files, each of which has the index of its directory.
    fn read(files: &[(usize, &str, &str)]) -> Result<Vec<Gpu>, GpuError> {
        let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
        for (index, name, text) in files {
            std::fs::write(directories[*index].path().join(name), text).unwrap();
        }
        gpus(&directories.each_ref().map(|directory| directory.path().to_owned()))
    }

    #[test]
    fn each_gpu_is_counted_once_whatever_the_form_of_the_file() {
        let documents = YamlLoader::load_from_str(SPEC).unwrap();
        let json = serde_json::to_string_pretty(&to_json(documents[0].clone(), "")).unwrap();
        let windows = format!("\u{feff}---\r\n{}", SPEC.replace('\n', "\r\n"));
        for (name, text) in [("a.yaml", SPEC), ("a.yaml", &windows), ("a.json", &json.replace("  ", "\t"))] {
            let others = "cdiVersion: 9.0.0\nkind: vendor.com/nic\nnew: 1";
            let gpus =
                read(&[(0, name, text), (0, "b.yaml", others), (0, "c.json", "{"), (0, "a.old", SPEC)])
                    .unwrap();
            assert_eq!(Vec::from_iter(gpus.iter().map(Gpu::name)), ["0", "2", "10", "3:0", "3:1"]);
            assert_eq!(
                Vec::from_iter(gpus[..3].iter().map(|gpu| &gpu.id)),
                [2, 0, 1].map(GpuId::Minor).each_ref()
            );
            assert_eq!(gpus[0].names, ["0", "nvidia.com/gpu=0", "GPU-abc", "nvidia.com/gpu=GPU-abc"]);
        }
    }

    #[test]
    fn later_directory_overrides_and_a_conflict_within_one_is_an_error() {
        let newer = SPEC.replace("nvidia2", "nvidia7");
        assert_eq!(read(&[(0, "a.yaml", SPEC), (1, "a.yaml", &newer)]).unwrap()[0].id, GpuId::Minor(7));
        let error = read(&[(0, "a.yaml", SPEC), (0, "b.yaml", &newer)]).unwrap_err().to_string();
        assert!(error.contains("a.yaml also defines the device '0'"), "{error}");
    }

    #[test]
    fn invalid_file_of_gpus_is_an_error_that_names_it() {
        for (text, problem) in [
            (SPEC.replace("0.5.0", "2.0.0"), "'2.0.0' is not supported"),
            (SPEC.replace("hooks: null", "hook: []"), "unknown field `hook`"),
            (SPEC.replace("devices:", "devices: ["), "line"),
            (format!("kind: a/gpu\ndevices: {}", "[".repeat(100_000)), "recursion"),
        ] {
            let error = read(&[(0, "gpu.yaml", &text)]).unwrap_err().to_string();
            assert!(error.contains("gpu.yaml: ") && error.contains(problem), "{error}");
        }
    }
}
