//! Invokes CNI plugins: programs that take parameters from their environment and standard input and respond
//! in JSON.

use std::io::{Read, Write};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::config::Network;
use crate::isolator::BoxError;

/// The timeout for a plugin invocation.
const CALL_TIMEOUT: Duration = Duration::from_secs(60);

/// The interval between checks for the plugin's exit.
const INTERVAL: Duration = Duration::from_millis(2);

/// Longer responses are truncated.
const RESPONSE_SIZE_MAX: u64 = 1 << 20;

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
        let (succeeded, response) = run(process, &config).map_err(|error| failed(&error))?;
        let response: Value = if response.is_empty() {
            Value::Null
        } else {
            serde_json::from_slice(&response)
                .map_err(|error| failed(&format!("its response is not valid JSON: {error}")))?
        };
        match succeeded {
            true => Ok(response),
            false => Err(failed(&response["msg"].as_str().unwrap_or("it gave no error message")).into()),
        }
    }
}

/// Runs a plugin with a timeout. Returns whether it succeeded, and its output.
fn run(mut process: Command, config: &Value) -> std::io::Result<(bool, Vec<u8>)> {
    let mut child = process.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let input = config.to_string();
    let (stdin, stdout) = (child.stdin.take(), child.stdout.take());
    // Ignore write errors: a plugin that does not read its input reports its own failure.
    thread::spawn(move || stdin.map(|mut stdin| stdin.write_all(input.as_bytes())));
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || {
        let mut response = Vec::new();
        let read = stdout.map(|stdout| stdout.take(RESPONSE_SIZE_MAX).read_to_end(&mut response));
        // The receiver is dropped after a timeout.
        let _ = sender.send(read.transpose().map(|_| response));
    });
    let deadline = Instant::now() + CALL_TIMEOUT;
    let status = loop {
        match child.try_wait()? {
            Some(status) => break status,
            None if Instant::now() >= deadline => {
                let _ = child.kill();
                let _ = child.wait();
                return Err(std::io::Error::other("it timed out after one minute"));
            }
            None => thread::sleep(INTERVAL),
        }
    };
    // A process that the plugin left running may hold its output open.
    let response = receiver.recv_timeout(deadline.saturating_duration_since(Instant::now()));
    let response =
        response.map_err(|_| std::io::Error::other("timed out waiting for the end of its output"))??;
    Ok((status.success(), response))
}
