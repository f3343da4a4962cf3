//! Invokes CNI plugins: programs that take parameters from their environment and standard input and respond
//! in JSON.

use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use serde_json::{Value, json};

use super::config::Network;
use crate::isolator::BoxError;
use crate::program::{self, Errors};

/// The timeout for a plugin invocation.
const CALL_TIMEOUT: Duration = Duration::from_secs(60);

/// The plugin search path.
#[derive(Debug)]
pub(super) struct Plugins {
    directories: Vec<PathBuf>,
    path: String,
}

/// The container parameters passed to every plugin of a network.
#[derive(Debug, Clone)]
pub(super) struct Call {
    pub(super) container: String,
    pub(super) namespace: PathBuf,
    pub(super) interface: String,
    pub(super) mappings: Value,
    /// The container's `NetworkInfo`, or null if it is unknown.
    pub(super) info: Value,
}

impl Plugins {
    /// Parses a colon-separated list of directories.
    pub(super) fn new(path: &str) -> Result<Self, BoxError> {
        let directories: Vec<PathBuf> = std::env::split_paths(path).collect();
        match directories.iter().find(|directory| !directory.is_dir()) {
            Some(missing) => {
                Err(format!("--network_cni_plugins_dir: {} is not a directory", missing.display()).into())
            }
            None => Ok(Self { directories, path: path.to_owned() }),
        }
    }

    fn program(&self, name: &str) -> Result<PathBuf, String> {
        if name.contains('/') {
            return Err(format!("invalid plugin name '{name}': it must not contain a slash"));
        }
        let mut programs = self.directories.iter().map(|directory| directory.join(name));
        programs
            .find(|program| program.is_file())
            .ok_or_else(|| format!("plugin '{name}' was not found in {}", self.path))
    }

    /// Checks that all plugins of a network are installed.
    pub(super) fn check(&self, network: &Network) -> Result<(), BoxError> {
        for plugin in &network.plugins {
            self.program(plugin["type"].as_str().unwrap_or_default())
                .map_err(|problem| format!("network '{}': {problem}", network.name))?;
        }
        Ok(())
    }

    /// Attaches a container to a network and returns the last plugin's result.
    pub(super) fn add(&self, call: &Call, network: &Network) -> Result<Value, BoxError> {
        let mut result = Value::Null;
        for plugin in &network.plugins {
            result = self.call("ADD", call, network, plugin, &result)?;
        }
        Ok(result)
    }

    /// Creates the port mappings of an attached container again.
    pub(super) fn map_ports(&self, call: &Call, network: &Network, result: &Value) -> Result<(), BoxError> {
        let mut mappers = network.plugins.iter().filter(|plugin| plugin["type"] == "portmap");
        mappers.try_for_each(|plugin| self.call("ADD", call, network, plugin, result).map(drop))
    }

    /// Detaches a container from a network. Idempotent.
    pub(super) fn remove(&self, call: &Call, network: &Network, result: &Value) -> Result<(), BoxError> {
        let mut removed = Ok(());
        for plugin in network.plugins.iter().rev() {
            // Call the remaining plugins even if one fails.
            let one = self.call("DEL", call, network, plugin, result);
            removed = removed.and(one.map(drop));
        }
        removed
    }

    fn call(
        &self,
        command: &str,
        call: &Call,
        network: &Network,
        plugin: &Value,
        previous: &Value,
    ) -> Result<Value, BoxError> {
        let name = plugin["type"].as_str().unwrap_or_default();
        let program = self.program(name)?;
        let mut config = plugin.clone();
        config["name"] = json!(network.name);
        config["cniVersion"] = json!(network.version);
        if !call.info.is_null() {
            let mut args = config["args"].as_object().cloned().unwrap_or_default();
            args.insert("org.apache.mesos".to_owned(), json!({ "network_info": call.info }));
            config["args"] = args.into();
        }
        if !previous.is_null() {
            config["prevResult"] = previous.clone();
        }
        let has_mappings = call.mappings.as_array().is_some_and(|mappings| !mappings.is_empty());
        if has_mappings && plugin["capabilities"]["portMappings"] == json!(true) {
            config["runtimeConfig"] = json!({ "portMappings": call.mappings });
        }
        let mut process = Command::new(program);
        process
            .env("CNI_COMMAND", command)
            .env("CNI_CONTAINERID", &call.container)
            .env("CNI_NETNS", &call.namespace)
            .env("CNI_IFNAME", &call.interface)
            .env("CNI_PATH", &self.path);
        let failed = |problem: &dyn std::fmt::Display| {
            format!("plugin '{name}' of network '{}' failed to {command}: {problem}", network.name)
        };
        let ran = program::run(process, config.to_string(), Errors::Discard, CALL_TIMEOUT);
        let (status, response) = ran.map_err(|error| failed(&error))?;
        let response: Value = if response.is_empty() {
            Value::Null
        } else {
            serde_json::from_slice(&response)
                .map_err(|error| failed(&format!("its response is not valid JSON: {error}")))?
        };
        match status.success() {
            true => Ok(response),
            false => Err(failed(&response["msg"].as_str().unwrap_or("it gave no error message")).into()),
        }
    }
}
