//! Networks that an operator has described.

use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::isolator::Problem;

/// No description is anywhere near that long.
const SIZE_MAX: u64 = 1 << 20;

/// A network, and the plugins that connect a container to it, one after another.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Network {
    pub(super) name: String,
    pub(super) version: String,
    pub(super) plugins: Vec<Value>,
}

impl Network {
    /// A file describes one plugin, or a list of them.
    fn parse(text: &str) -> Result<Self, String> {
        let description: Value = serde_json::from_str(text).map_err(|error| error.to_string())?;
        let text = |key: &str| description[key].as_str().map(str::to_owned);
        let name = text("name").filter(|name| !name.is_empty()).ok_or("it has no 'name'")?;
        let mut version = text("cniVersion").unwrap_or_else(|| "0.2.0".to_owned());
        let plugins = match &description["plugins"] {
            Value::Array(plugins) => plugins.clone(),
            _ if description["type"] == "mesos-cni-port-mapper" => {
                // Older ones know no lists of plugins.
                version = version.max("0.3.0".to_owned());
                vec![description["delegate"].clone(), port_mapper(&description)?]
            }
            _ => vec![description],
        };
        if plugins.is_empty() || plugins.iter().any(|plugin| !plugin["type"].is_string()) {
            return Err("a plugin has no 'type'".to_owned());
        }
        Ok(Self { name, version, plugins })
    }
}

/// The standard plugin that does what a description asks of the port mapper of Mesos.
fn port_mapper(description: &Value) -> Result<Value, String> {
    let mut plugin = json!({ "type": "portmap", "capabilities": { "portMappings": true } });
    match description["excludeDevices"].as_array().map(Vec::as_slice).unwrap_or_default() {
        [] => {}
        [device] => {
            plugin["conditionsV4"] = json!(["!", "-i", device]);
            plugin["conditionsV6"] = json!(["!", "-i", device]);
        }
        _ => {
            return Err(
                "'excludeDevices' takes one name; with a + at its end it means all that begin so".into()
            );
        }
    }
    Ok(plugin)
}

/// All networks that a directory describes.
pub(super) fn read(directory: &Path) -> Result<Vec<Network>, Problem> {
    let failed =
        |error: &dyn std::fmt::Display| format!("--network_cni_config_dir {}: {error}", directory.display());
    let mut networks: Vec<Network> = Vec::new();
    let entries = std::fs::read_dir(directory).map_err(|error| failed(&error))?;
    let mut paths: Vec<_> =
        entries.flatten().map(|entry| entry.path()).filter(|path| path.is_file()).collect();
    paths.sort();
    for path in paths {
        let wrong = |problem: String| format!("network in {}: {problem}", path.display());
        let text = stout::fs::read_text(&path, SIZE_MAX).map_err(|error| wrong(error.to_string()))?;
        let network = Network::parse(&text).map_err(wrong)?;
        if networks.iter().any(|other| other.name == network.name) {
            return Err(wrong(format!("another file describes '{}', too", network.name)).into());
        }
        networks.push(network);
    }
    Ok(networks)
}

#[cfg(test)]
mod tests {
    use super::Network;

    #[test]
    fn one_plugin_or_a_list_make_a_network() {
        let one = Network::parse(r#"{"name":"a","type":"bridge","x":1}"#).unwrap();
        assert_eq!((one.name.as_str(), one.version.as_str(), one.plugins.len()), ("a", "0.2.0", 1));
        let list = r#"{"name":"b","cniVersion":"1.0.0","plugins":[{"type":"bridge"},{"type":"portmap"}]}"#;
        assert_eq!(Network::parse(list).unwrap().plugins.len(), 2);
        for text in ["", "{}", r#"{"name":"a"}"#, r#"{"name":"a","plugins":[]}"#, r#"{"type":"a"}"#] {
            assert!(Network::parse(text).is_err(), "{text}");
        }
    }
}
