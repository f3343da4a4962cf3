//! CNI network configuration files.

use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::isolator::BoxError;
use crate::isolator::InputError;

/// Far larger than any real configuration file.
const SIZE_MAX: u64 = 1 << 20;

/// A network and the plugins that attach a container to it, in invocation order.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Network {
    pub(super) name: String,
    pub(super) version: String,
    pub(super) plugins: Vec<Value>,
}

impl Network {
    /// Parses a configuration file, which describes one plugin or a list of plugins.
    fn parse(text: &str) -> Result<Self, BoxError> {
        let description: Value = serde_json::from_str(text)?;
        let text = |key: &str| description[key].as_str().map(str::to_owned);
        let name = text("name").filter(|name| !name.is_empty()).ok_or("'name' is required")?;
        let mut version = text("cniVersion").unwrap_or_else(|| "0.2.0".to_owned());
        let plugins = match &description["plugins"] {
            Value::Array(plugins) => plugins.clone(),
            _ if description["type"] == "mesos-cni-port-mapper" => {
                // Earlier versions do not support plugin lists.
                version = version.max("0.3.0".to_owned());
                vec![description["delegate"].clone(), port_mapper(&description)?]
            }
            _ => vec![description],
        };
        if plugins.is_empty() || plugins.iter().any(|plugin| !plugin["type"].is_string()) {
            return Err("'type' is required for each plugin".into());
        }
        Ok(Self { name, version, plugins })
    }
}

/// Translates a Mesos port mapper configuration to the standard `portmap` plugin.
fn port_mapper(description: &Value) -> Result<Value, BoxError> {
    let mut plugin = json!({ "type": "portmap", "capabilities": { "portMappings": true } });
    match description["excludeDevices"].as_array().map(Vec::as_slice).unwrap_or_default() {
        [] => {}
        [device] => {
            plugin["conditionsV4"] = json!(["!", "-i", device]);
            plugin["conditionsV6"] = json!(["!", "-i", device]);
        }
        _ => {
            return Err(
                "'excludeDevices' supports only one name; use a trailing + to match all names with that \
                 prefix"
                    .into(),
            );
        }
    }
    Ok(plugin)
}

/// Reads all network configurations in a directory. Also returns the problem with each file that it skipped,
/// because the directory often holds other files of plugins, and backups.
pub(super) fn read(directory: &Path) -> Result<(Vec<Network>, Vec<String>), BoxError> {
    let flag = format!("--network_cni_config_dir {}", directory.display());
    let (mut networks, mut skipped) = (Vec::<Network>::new(), Vec::new());
    let entries = std::fs::read_dir(directory).map_err(|error| InputError::flag(flag, error))?;
    let mut paths: Vec<_> =
        entries.flatten().map(|entry| entry.path()).filter(|path| path.is_file()).collect();
    paths.sort();
    for path in paths {
        let text = stout::fs::read_text(&path, SIZE_MAX).map_err(BoxError::from);
        let problem = match text.and_then(|text| Network::parse(&text)) {
            Ok(network) if networks.iter().all(|other| other.name != network.name) => {
                networks.push(network);
                continue;
            }
            Ok(network) => format!("network '{}' is already defined in another file", network.name),
            Err(error) => stout::error::chain(&*error),
        };
        skipped.push(format!("invalid network configuration {}: {problem}", path.display()));
    }
    Ok((networks, skipped))
}

#[cfg(test)]
mod tests {
    use super::Network;

    #[test]
    fn other_files_and_backups_are_skipped() {
        let directory = tempfile::tempdir().unwrap();
        let good = r#"{"name":"a","type":"bridge"}"#;
        for (name, text) in [("a.conf", good), ("a.conf~", good), ("kubeconfig", "kind: Config")] {
            std::fs::write(directory.path().join(name), text).unwrap();
        }
        let (networks, skipped) = super::read(directory.path()).unwrap();
        assert_eq!(networks.len(), 1);
        assert!(
            matches!(&skipped[..], [a, b] if a.contains("a.conf~") && b.contains("kubeconfig")),
            "{skipped:?}"
        );
    }

    #[test]
    fn single_plugin_and_plugin_list_both_parse() {
        let one = Network::parse(r#"{"name":"a","type":"bridge","x":1}"#).unwrap();
        assert_eq!((one.name.as_str(), one.version.as_str(), one.plugins.len()), ("a", "0.2.0", 1));
        let list = r#"{"name":"b","cniVersion":"1.0.0","plugins":[{"type":"bridge"},{"type":"portmap"}]}"#;
        assert_eq!(Network::parse(list).unwrap().plugins.len(), 2);
        for text in ["", "{}", r#"{"name":"a"}"#, r#"{"name":"a","plugins":[]}"#, r#"{"type":"a"}"#] {
            assert!(Network::parse(text).is_err(), "{text}");
        }
    }
}
