//! A standalone agent and a client for its API.

use std::fs::File;
use std::process::{Child, Command};
use std::time::Duration;

use anyhow::{Result, ensure};
use futures::{StreamExt, TryStreamExt};
use libprocess::http::{Client, HeaderMap, Method, header};
use serde_json::{Value, json};

use crate::workspace::{COMMAND, MEMORY_BYTES, Workspace};

/// The agent process, which exits with the benchmark's PID namespace.
pub(crate) struct Agent {
    process: Child,
    port: u16,
    client: Client,
}

impl Agent {
    pub(crate) async fn start(workspace: &Workspace) -> Result<Self> {
        let (port, log) = (mesos_testing::free_port(), workspace.0.join("agent.log"));
        let process = Command::new(env!("CARGO_BIN_EXE_mesos"))
            .args(["agent", "--standalone", "--ip=127.0.0.1"])
            .arg(format!("--port={port}"))
            .arg(format!("--cgroups_root={}", workspace.cgroups_root()))
            .arg(format!("--work_dir={}/work", workspace.0.display()))
            .arg(format!("--docker_store_dir={}/store", workspace.0.display()))
            .arg(format!("--runtime_dir={}/mesos", workspace.run().display()))
            .stderr(File::create(&log)?)
            .spawn()?;
        let mut agent = Self { process, port, client: Client::new() };
        while agent.call("get_containers", json!({})).await.is_err() {
            ensure!(
                agent.process.try_wait()?.is_none(),
                "the agent exited: {}",
                std::fs::read_to_string(log)?
            );
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        Ok(agent)
    }

    pub(crate) fn pid(&self) -> u32 {
        self.process.id()
    }

    /// Makes an API call and returns the JSON response.
    pub(crate) async fn call(&self, name: &str, message: Value) -> Result<Vec<u8>> {
        let json = header::HeaderValue::from_static("application/json");
        let headers = HeaderMap::from_iter([(header::CONTENT_TYPE, json.clone()), (header::ACCEPT, json)]);
        let call = json!({ "type": name.to_uppercase(), name: message }).to_string().into_bytes();
        let url = format!("http://127.0.0.1:{}/api/v1", self.port);
        let response = self.client.request(Method::POST, &url, headers, call).await?;
        let (status, body) = (response.status, response.bytes(usize::MAX).await?);
        ensure!(status.is_success(), "{name}: {status}: {}", String::from_utf8_lossy(&body));
        Ok(body.into())
    }

    pub(crate) async fn launch(&self, id: &str, image: &str, command: &[&str]) -> Result<()> {
        let scalar =
            |name, value: u64| json!({ "name": name, "type": "SCALAR", "scalar": { "value": value } });
        let launch = json!({
            "container_id": { "value": id },
            "command": { "shell": false, "value": command[0], "arguments": command },
            "resources": [scalar("cpus", 1), scalar("mem", MEMORY_BYTES >> 20)],
            "container": { "type": "MESOS", "mesos": { "image": { "type": "DOCKER", "docker": { "name": image } } } },
        });
        self.call("launch_container", launch).await.map(drop)
    }

    /// Waits for a container to exit with the wait status `status`, then removes it.
    pub(crate) async fn reap(&self, id: &str, status: i32) -> Result<()> {
        let container = json!({ "container_id": { "value": id } });
        let ended: Value = serde_json::from_slice(&self.call("wait_container", container.clone()).await?)?;
        ensure!(
            ended["wait_container"]["exit_status"] == status,
            "{id} exited with an unexpected status: {ended}"
        );
        self.call("remove_container", container).await.map(drop)
    }

    /// Launches a container, waits for it and removes it.
    pub(crate) async fn run(&self, id: &str, image: &str) -> Result<()> {
        self.launch(id, image, &[COMMAND]).await?;
        self.reap(id, 0).await
    }
}

/// Runs `work` for `count` container IDs, at most `concurrency` concurrently.
pub(crate) async fn for_each_id(
    count: usize,
    concurrency: usize,
    work: impl AsyncFn(String) -> Result<()>,
) -> Result<()> {
    futures::stream::iter(0..count)
        .map(|number| work(format!("c{number}")))
        .buffer_unordered(concurrency)
        .try_collect()
        .await
}
