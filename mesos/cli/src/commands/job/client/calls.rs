//! The routes of the job API, with their types.

use anyhow::{Context, Result, ensure};
use mesos_daemon::requests::encode;
use mesos_job_api::view::{
    AgentWait, BrokenJob, Definition, DrainQuery, DrainVerdict, Endpoint, Explanation, History,
    InstanceStatus, Plan, ServerStatus, Status, Summary,
};
use mesos_job_api::{Change, Rollout, Volumes};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::{Access, Client, decode};
use crate::commands::job::file::JobFile;

/// The longest list of agents that is sent in a URL.
const QUERY_BYTES_MAX: usize = 8000;

impl Client {
    pub(crate) async fn server_status(&self) -> Result<ServerStatus> {
        self.get("server").await
    }

    pub(crate) async fn jobs(&self) -> Result<Vec<Summary>> {
        self.get("jobs").await
    }

    pub(crate) async fn broken_jobs(&self) -> Result<Vec<BrokenJob>> {
        self.get("problems").await
    }

    pub(crate) async fn status(&self, job: &str) -> Result<Status> {
        let mut status: Status = self.get(&format!("jobs/{}", encode(job))).await?;
        if let Some(spec) = status.full_spec.take() {
            status.spec = spec;
        }
        Ok(status)
    }

    pub(crate) async fn run(&self, job: &str, number: u64) -> Result<Vec<InstanceStatus>> {
        self.get(&format!("jobs/{}/runs/{number}", encode(job))).await
    }

    pub(crate) async fn history(&self, job: &str) -> Result<History> {
        self.get(&format!("history/{}", encode(job))).await
    }

    /// Returns a stored version, by default the current one.
    pub(crate) async fn definition(&self, job: &str, version: Option<u64>) -> Result<Definition> {
        let version = version.map(|number| number.to_string());
        self.get(&with_query(&format!("definitions/{}", encode(job)), &[("version", version.as_deref())]))
            .await
    }

    pub(crate) async fn explanation(&self, job: &str, instance: Option<u32>) -> Result<Explanation> {
        let instance = instance.map(|index| index.to_string());
        self.get(&with_query(&format!("explain/{}", encode(job)), &[("instance", instance.as_deref())])).await
    }

    pub(crate) async fn endpoints(&self, job: Option<&str>, port: Option<&str>) -> Result<Vec<Endpoint>> {
        self.get(&with_query("endpoints", &[("job", job), ("port", port)])).await
    }

    /// Returns the endpoints in the format of Prometheus' HTTP service discovery.
    pub(crate) async fn prometheus_targets(&self, job: Option<&str>, port: Option<&str>) -> Result<Value> {
        self.get(&with_query("endpoints", &[("job", job), ("port", port), ("format", Some("prometheus"))]))
            .await
    }

    pub(crate) async fn drain_verdict(&self, agents: &[String]) -> Result<DrainVerdict> {
        let path = with_query("drain", &[("agents", Some(&agents.join(",")))]);
        if path.len() <= QUERY_BYTES_MAX {
            return self.get(&path).await;
        }
        let body = serde_json::to_string(&DrainQuery { agents: agents.to_vec() })?;
        decode(&self.request(Access::Query, "drain-verdict", &body).await?)
    }

    /// Returns what applying a job file would change.
    pub(in crate::commands::job) async fn plan(&self, file: &JobFile, volumes: Volumes) -> Result<Plan> {
        self.post_file("plan", file, volumes).await
    }

    pub(in crate::commands::job) async fn apply(&self, file: &JobFile, volumes: Volumes) -> Result<Rollout> {
        self.post_file("apply", file, volumes).await
    }

    async fn post_file<T: DeserializeOwned>(
        &self,
        path: &str,
        file: &JobFile,
        volumes: Volumes,
    ) -> Result<T> {
        ensure!(
            !file.spec.has_masks() || self.server_status().await?.keeps_masked_secrets,
            "{}: this job server would replace a secret with its mask '***'; write the secret's value, or upgrade the server",
            file.origin.path.display()
        );
        let path = with_query(path, &[("change_volumes", (volumes == Volumes::MayChange).then_some("true"))]);
        self.post(&path, &file.text).await.map_err(|error| file.origin.explain(error))
    }

    /// Changes an existing job. A job file goes to [`apply`](Self::apply) instead.
    pub(crate) async fn change(&self, job: &str, change: &Change) -> Result<Rollout> {
        let (action, arguments) = change.to_action().context("a job file is not an action")?;
        self.post(&format!("jobs/{}/{action}", encode(job)), &arguments.to_string()).await
    }

    /// Returns what the server has waited for.
    pub(crate) async fn stop_waiting(&self) -> Result<AgentWait> {
        self.post("stop-waiting", "").await
    }

    /// Returns the job log as one entry.
    pub(crate) async fn backup(&self) -> Result<Vec<u8>> {
        Ok(self.request(Access::Write, "backup", "").await?.into())
    }
}

/// Appends the parameters that have a value.
fn with_query(path: &str, parameters: &[(&str, Option<&str>)]) -> String {
    let pairs = parameters.iter().filter_map(|(name, value)| Some(format!("{name}={}", encode((*value)?))));
    let query = Vec::from_iter(pairs).join("&");
    if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") }
}
