//! The GPUs of a container.

use std::collections::BTreeMap;

use mesos_linux_containerizer::gpus::Edits;
use serde_json::{Value, json};

use super::push;

/// Asks the engine to apply CDI devices itself.
pub(crate) fn request(body: &mut Value, names: &[String]) {
    push(&mut body["HostConfig"]["DeviceRequests"], json!({ "Driver": "cdi", "DeviceIDs": names }));
}

/// Returns whether the response to `/info` is that of an engine with CDI.
pub(crate) fn supports_cdi(info: &Value) -> bool {
    info["CDISpecDirs"].as_array().is_some_and(|directories| !directories.is_empty())
}

/// Returns the variables that a container of an inspected image will have.
pub(crate) fn variables(image: &Value, body: &Value) -> BTreeMap<String, String> {
    let all = [&image["Config"]["Env"], &body["Env"]].into_iter().filter_map(Value::as_array).flatten();
    let pairs = all.filter_map(|variable| variable.as_str()?.split_once('='));
    pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

/// Adds devices, mounts, groups, and the variables that the command does not set. The engine has no field for hooks.
pub(crate) fn apply(body: &mut Value, edits: &Edits) {
    let own = variables(&Value::Null, body);
    for (name, value) in edits.variables().filter(|(name, _)| !own.contains_key(*name)) {
        push(&mut body["Env"], json!(format!("{name}={value}")));
    }
    let host = &mut body["HostConfig"];
    for node in &edits.device_nodes {
        let (outside, access) = (node.host_path(), node.permissions());
        let device =
            json!({ "PathOnHost": outside, "PathInContainer": node.path, "CgroupPermissions": access });
        push(&mut host["Devices"], device);
    }
    for mount in &edits.mounts {
        let (target, read_only) = (&mount.container_path, mount.options.iter().any(|option| option == "ro"));
        let mount = match mount.is_bind() {
            true => {
                json!({ "Type": "bind", "Source": mount.host_path, "Target": target, "ReadOnly": read_only })
            }
            false => json!({ "Type": mount.kind, "Target": target, "ReadOnly": read_only }),
        };
        push(&mut host["Mounts"], mount);
    }
    for group in &edits.additional_gids {
        push(&mut host["GroupAdd"], json!(group.to_string()));
    }
}
