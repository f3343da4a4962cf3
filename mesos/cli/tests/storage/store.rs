//! A storage system that all agents of a cluster can reach, served by `python/store_plugin.py`.

use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};

use super::provider_flags;
use crate::harness::{Cluster, Daemon, descriptors, interpreter, post_json};

pub(super) struct Store {
    pub(super) cluster: Cluster,
    plugins: Vec<Daemon>,
    python: PathBuf,
}

impl Store {
    /// Starts a master without agents. Returns `None` if Python is not available.
    pub(super) fn new() -> Option<Self> {
        let python = interpreter()?;
        Some(Self { cluster: Cluster::separate(0, &[], &[]), plugins: Vec::new(), python })
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.cluster.scratch.path().join("store").join(name)
    }

    /// Starts the plugin for the next agent, and returns its endpoint.
    fn start_plugin(&mut self, mode: &str) -> String {
        let (scratch, node) = (&self.cluster.scratch, self.plugins.len().to_string());
        let socket = scratch.join(&format!("{node}.sock"));
        let mut command = std::process::Command::new(&self.python);
        command.args([
            "-B",
            concat!(env!("CARGO_MANIFEST_DIR"), "/tests/python/store_plugin.py"),
            mode,
            &node,
        ]);
        command.args([&socket, &scratch.join("store"), &descriptors(scratch)]);
        command.env("GRPC_ENABLE_FORK_SUPPORT", "0").current_dir(scratch.path());
        self.plugins.push(Daemon::spawn(scratch, &format!("plugin-{node}"), command));
        format!("unix://{socket}")
    }

    /// Adds an agent that offers the store's volumes as disks. `mode` is how the plugin publishes them.
    pub(super) fn add_provider(&mut self, mode: &str) {
        let variables = json!([
            { "name": "CSI_ENDPOINT", "value": self.start_plugin(mode) },
            { "name": "MESOS_CSI_REFRESH_INTERVAL", "value": "200ms" },
        ]);
        let command = json!({ "environment": { "variables": variables } });
        let containers = json!([{ "services": ["CONTROLLER_SERVICE", "NODE_SERVICE"], "command": command }]);
        let plugin = json!({ "type": "com.example.store", "name": "store", "containers": containers });
        let kind = "org.apache.mesos.rp.local.storage";
        let provider = json!({ "type": kind, "name": "store", "storage": { "plugin": plugin } });
        let directory = format!("providers-{}", self.plugins.len());
        let flags = provider_flags(&self.cluster.scratch, &directory);
        self.cluster.scratch.file(&format!("{directory}/store.json"), &provider.to_string());
        self.cluster.add_agent(&flags.each_ref().map(String::as_str));
        self.cluster.until_agents(self.plugins.len());
    }

    /// Adds an agent that mounts the store's volumes as external volumes of the plugin "store".
    pub(super) fn add_external(&mut self) {
        let endpoints = json!([{ "csi_service": "NODE_SERVICE", "endpoint": self.start_plugin("link") }]);
        let (scratch, number) = (&self.cluster.scratch, self.plugins.len());
        let directory = scratch.join(&format!("plugins-{number}"));
        fs::create_dir(&directory).unwrap();
        let config = json!({ "type": "store", "endpoints": endpoints });
        fs::write(format!("{directory}/store.json"), config.to_string()).unwrap();
        let flags = [
            format!("--csi_plugin_config_dir={directory}"),
            format!("--cgroups_root={}", scratch.cgroups_root()),
            "--isolation=filesystem/linux,volume/csi".to_owned(),
        ];
        self.cluster.add_agent(&flags.each_ref().map(String::as_str));
        self.cluster.until_agents(number);
    }

    /// Returns the published volumes, each as `VOLUME@AGENT`.
    pub(super) fn published(&self) -> Vec<String> {
        let entries = fs::read_dir(self.path("published")).unwrap();
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect()
    }

    /// Returns the state of an agent's provider, or `null` if it has none yet.
    pub(super) fn provider(&self, agent: usize) -> Value {
        let call = json!({ "type": "GET_STORAGE" });
        let response = post_json(self.cluster.agent(agent), "/api/ext/v1/storage", &call);
        if response.status == 200 { response.json()["storage"]["providers"][0].clone() } else { Value::Null }
    }

    /// Returns the first agent as the master lists it.
    pub(super) fn listed_agent(&self) -> Value {
        let agents = post_json(self.cluster.master(), "/api/v1", &json!({ "type": "GET_AGENTS" })).json();
        agents["get_agents"]["agents"][0].clone()
    }
}
