//! Maps `parameters`, which are `docker run` options, to the corresponding fields of the Docker Engine API.

use mesos_api::v1::Parameter;
use serde_json::{Value, json};

use super::push;
use Form::{Device, Entry, Flag, Item, Number, Size, Text, Ulimit};

/// How a parameter's value is parsed and stored.
#[derive(Clone, Copy)]
enum Form {
    Text,
    Flag,
    Number,
    Size,
    /// A string appended to a list.
    Item,
    /// An entry added to a map. The character separates the key from the value.
    Entry(char),
    Ulimit,
    Device,
}

/// The supported parameters, each with its path in the request body. `*` stands for the container's network.
/// Options that would take the container out of the agent's control (`name`, `restart`, `rm`) or let it
/// exceed its resources (`memory`, `cpus`, `publish`) are deliberately omitted.
const KNOWN: &[(&str, &str, Form)] = &[
    ("add-host", "HostConfig.ExtraHosts", Item),
    ("cap-add", "HostConfig.CapAdd", Item),
    ("cap-drop", "HostConfig.CapDrop", Item),
    ("cgroup-parent", "HostConfig.CgroupParent", Text),
    ("cpuset-cpus", "HostConfig.CpusetCpus", Text),
    ("cpuset-mems", "HostConfig.CpusetMems", Text),
    ("device", "HostConfig.Devices", Device),
    ("dns", "HostConfig.Dns", Item),
    ("dns-opt", "HostConfig.DnsOptions", Item),
    ("dns-option", "HostConfig.DnsOptions", Item),
    ("dns-search", "HostConfig.DnsSearch", Item),
    ("entrypoint", "Entrypoint", Item),
    ("env", "Env", Item),
    ("group-add", "HostConfig.GroupAdd", Item),
    ("hostname", "Hostname", Text),
    ("init", "HostConfig.Init", Flag),
    ("ipc", "HostConfig.IpcMode", Text),
    ("label", "Labels", Entry('=')),
    ("log-driver", "HostConfig.LogConfig.Type", Text),
    ("log-opt", "HostConfig.LogConfig.Config", Entry('=')),
    ("memory-swap", "HostConfig.MemorySwap", Size),
    ("memory-swappiness", "HostConfig.MemorySwappiness", Number),
    ("net-alias", "NetworkingConfig.EndpointsConfig.*.Aliases", Item),
    ("network-alias", "NetworkingConfig.EndpointsConfig.*.Aliases", Item),
    ("oom-score-adj", "HostConfig.OomScoreAdj", Number),
    ("pid", "HostConfig.PidMode", Text),
    ("pids-limit", "HostConfig.PidsLimit", Number),
    ("read-only", "HostConfig.ReadonlyRootfs", Flag),
    ("runtime", "HostConfig.Runtime", Text),
    ("security-opt", "HostConfig.SecurityOpt", Item),
    ("shm-size", "HostConfig.ShmSize", Size),
    ("stop-signal", "StopSignal", Text),
    ("sysctl", "HostConfig.Sysctls", Entry('=')),
    ("tmpfs", "HostConfig.Tmpfs", Entry(':')),
    ("ulimit", "HostConfig.Ulimits", Ulimit),
    ("user", "User", Text),
    ("uts", "HostConfig.UTSMode", Text),
    ("volume", "HostConfig.Binds", Item),
    ("volume-driver", "HostConfig.VolumeDriver", Text),
    ("volumes-from", "HostConfig.VolumesFrom", Item),
    ("workdir", "WorkingDir", Text),
];

pub(super) fn add(body: &mut Value, parameters: &[Parameter]) -> Result<(), String> {
    let network = body["HostConfig"]["NetworkMode"].as_str().unwrap_or_default().to_owned();
    for Parameter { key, value } in parameters {
        let Some((_, path, form)) = KNOWN.iter().find(|(name, ..)| name == key) else {
            let known: Vec<_> = KNOWN.iter().map(|(name, ..)| *name).collect();
            return Err(format!("parameter '{key}' is not supported; expected one of {}", known.join(", ")));
        };
        let names = path.split('.').map(|name| if name == "*" { &network } else { name });
        let place = names.fold(&mut *body, |place, name| &mut place[name]);
        put(place, *form, value).map_err(|expected| {
            format!("invalid value '{value}' for parameter '{key}': expected {expected}")
        })?;
    }
    Ok(())
}

/// Parses `text` and stores it in `place`. The error describes the expected format.
fn put(place: &mut Value, form: Form, text: &str) -> Result<(), &'static str> {
    match form {
        Text => *place = json!(text),
        Flag => *place = json!(text.is_empty() || text.parse().map_err(|_| "true or false")?),
        Number => *place = json!(text.parse::<i64>().map_err(|_| "a number")?),
        Size => *place = json!(size(text).ok_or("a size such as 64m")?),
        Item => push(place, json!(text)),
        Entry(between) => {
            let (name, value) = text.split_once(between).unwrap_or((text, ""));
            place[name] = json!(value);
        }
        Ulimit => push(place, ulimit(text).ok_or("NAME=SOFT[:HARD]")?),
        Device => push(place, device(text).ok_or("PATH[:PATH][:rwm]")?),
    }
    Ok(())
}

fn size(text: &str) -> Option<i64> {
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let unit = unit.to_lowercase();
    let power = ["", "k", "m", "g", "t"].iter().position(|known| *known == unit.trim_end_matches('b'))?;
    number.parse::<i64>().ok()?.checked_mul(1 << (10 * power))
}

fn ulimit(text: &str) -> Option<Value> {
    let (name, limits) = text.split_once('=')?;
    let (soft, hard) = limits.split_once(':').unwrap_or((limits, limits));
    Some(json!({ "Name": name, "Soft": soft.parse::<i64>().ok()?, "Hard": hard.parse::<i64>().ok()? }))
}

fn device(text: &str) -> Option<Value> {
    let (outside, inside, rights) = match text.split(':').collect::<Vec<_>>()[..] {
        [path] => (path, path, "rwm"),
        [outside, inside] if inside.starts_with('/') => (outside, inside, "rwm"),
        [path, rights] => (path, path, rights),
        [outside, inside, rights] => (outside, inside, rights),
        _ => return None,
    };
    Some(json!({ "PathOnHost": outside, "PathInContainer": inside, "CgroupPermissions": rights }))
}

#[cfg(test)]
mod tests {
    use bollard_stubs::models::ContainerCreateBody;

    use super::*;

    /// The engine ignores unknown fields, so each is checked against the model of its API.
    #[test]
    fn every_parameter_maps_to_an_api_field_and_is_documented() {
        for (key, _, form) in KNOWN {
            let value = match form {
                Flag => "true",
                Number | Size => "1",
                _ => "a=1",
            };
            let mut body = json!({});
            add(&mut body, &[Parameter { key: (*key).into(), value: value.into() }]).unwrap();
            let typed: ContainerCreateBody = serde_json::from_value(body.clone()).unwrap();
            assert_eq!(json!(typed), body, "{key}");
            assert!(include_str!("../../../../docs/docker.md").contains(&format!("`{key}`")), "{key}");
        }
    }
}
