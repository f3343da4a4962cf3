//! Calling a plugin: a program that is told what to do by its environment and its input, and answers in JSON.

use std::io::{Read, Write};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::config::Network;
use crate::isolator::Problem;

/// How long a plugin may take.
const WAIT_MAX: Duration = Duration::from_secs(60);

/// How often is looked whether it has ended.
const INTERVAL: Duration = Duration::from_millis(2);

/// A longer answer is cut.
const ANSWER_SIZE_MAX: u64 = 1 << 20;

/// Where plugins are.
#[derive(Debug)]
pub(super) struct Plugins {
    directories: Vec<PathBuf>,
    path: String,
}

/// What all plugins of a network are told about a container.
#[derive(Debug, Clone)]
pub(super) struct Call {
    pub(super) container: String,
    pub(super) namespace: PathBuf,
    pub(super) interface: String,
    pub(super) mappings: Value,
}

impl Plugins {
    /// Takes directories with colons between them.
    pub(super) fn new(path: &str) -> Result<Self, Problem> {
        let directories: Vec<PathBuf> = std::env::split_paths(path).collect();
        match directories.iter().find(|directory| !directory.is_dir()) {
            Some(missing) => {
                Err(format!("--network_cni_plugins_dir: there is no directory {}", missing.display()).into())
            }
            None => Ok(Self { directories, path: path.to_owned() }),
        }
    }

    fn program(&self, name: &str) -> Result<PathBuf, String> {
        if name.contains('/') {
            return Err(format!("'{name}' is no name of a plugin"));
        }
        let mut programs = self.directories.iter().map(|directory| directory.join(name));
        programs
            .find(|program| program.is_file())
            .ok_or_else(|| format!("there is no plugin '{name}' in {}", self.path))
    }

    /// Whether all that a network needs is there.
    pub(super) fn check(&self, network: &Network) -> Result<(), Problem> {
        for plugin in &network.plugins {
            self.program(plugin["type"].as_str().unwrap_or_default())
                .map_err(|problem| format!("network '{}': {problem}", network.name))?;
        }
        Ok(())
    }

    /// Connects a container to a network, and returns what came of it.
    pub(super) fn add(&self, call: &Call, network: &Network) -> Result<Value, Problem> {
        let mut result = Value::Null;
        for plugin in &network.plugins {
            result = self.call("ADD", call, network, plugin, &result)?;
        }
        Ok(result)
    }

    /// Takes a container from a network; done already is as good.
    pub(super) fn remove(&self, call: &Call, network: &Network, result: &Value) -> Result<(), Problem> {
        let mut removed = Ok(());
        for plugin in network.plugins.iter().rev() {
            // One that fails does not spare the others.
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
    ) -> Result<Value, Problem> {
        let name = plugin["type"].as_str().unwrap_or_default();
        let program = self.program(name)?;
        let mut config = plugin.clone();
        config["name"] = json!(network.name);
        config["cniVersion"] = json!(network.version);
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
        let (succeeded, answer) = run(process, &config).map_err(|error| failed(&error))?;
        let answer: Value = if answer.is_empty() {
            Value::Null
        } else {
            serde_json::from_slice(&answer)
                .map_err(|error| failed(&format!("its answer is no JSON: {error}")))?
        };
        match succeeded {
            true => Ok(answer),
            false => Err(failed(&answer["msg"].as_str().unwrap_or("it does not say why")).into()),
        }
    }
}

/// Runs a plugin within its time; whether it succeeded, and what it wrote.
fn run(mut process: Command, config: &Value) -> std::io::Result<(bool, Vec<u8>)> {
    let mut child = process.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
    let input = config.to_string();
    let (stdin, stdout) = (child.stdin.take(), child.stdout.take());
    // One that does not read has other things to say.
    thread::spawn(move || stdin.map(|mut stdin| stdin.write_all(input.as_bytes())));
    let (tell, told) = mpsc::channel();
    thread::spawn(move || {
        let mut answer = Vec::new();
        let read = stdout.map(|stdout| stdout.take(ANSWER_SIZE_MAX).read_to_end(&mut answer));
        // Nobody waits for one that comes too late.
        let _ = tell.send(read.transpose().map(|_| answer));
    });
    let deadline = Instant::now() + WAIT_MAX;
    let status = loop {
        match child.try_wait()? {
            Some(status) => break status,
            None if Instant::now() >= deadline => {
                let _ = child.kill();
                let _ = child.wait();
                return Err(std::io::Error::other("it took more than a minute"));
            }
            None => thread::sleep(INTERVAL),
        }
    };
    // What it left running may hold on to its output.
    let answer = told.recv_timeout(deadline.saturating_duration_since(Instant::now()));
    let answer = answer.map_err(|_| std::io::Error::other("its answer does not end"))??;
    Ok((status.success(), answer))
}
