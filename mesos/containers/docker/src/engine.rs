//! The calls to a Docker engine, each with a deadline.

mod transport;

use std::io;
use std::path::PathBuf;
use std::pin::pin;
use std::time::Duration;

use bollard::auth::DockerCredentials;
use bollard::container::AttachContainerResults;
use bollard::errors::Error;
use bollard::exec::StartExecOptions;
use bollard::models::{
    ContainerCreateBody, ContainerInspectResponse, ContainerStatsResponse, ContainerSummary,
    ContainerUpdateBody, ExecConfig, ExecInspectResponse,
};
use bollard::query_parameters::{
    AttachContainerOptions, CreateContainerOptions, CreateImageOptions, KillContainerOptions,
    ListContainersOptions, RemoveContainerOptions, StatsOptions, StopContainerOptions,
};
use bollard::{API_DEFAULT_VERSION, Docker};
use futures::{Stream, StreamExt, TryStreamExt};
use serde::{Deserialize, Serialize};

/// The oldest API that measures a container at once: that of Docker 20.10.
const API_VERSION_MIN: (u32, u32) = (1, 41);

/// The longest wait for an answer that the agent can do without.
const GLANCE_MAX: Duration = Duration::from_secs(5);

/// What the engine says ends up in status updates, and is cut here.
const MESSAGE_CHARS_MAX: usize = 1000;

/// Why the engine has not done something.
#[derive(Debug, thiserror::Error)]
#[error("the Docker engine failed to {doing}: {cause}")]
pub struct EngineError {
    doing: &'static str,
    pub(crate) cause: Cause,
}

#[derive(Debug, PartialEq, thiserror::Error)]
pub(crate) enum Cause {
    #[error("no answer within {}", stout::duration::format(*.0))]
    TimedOut(Duration),
    #[error("{message} ({code})")]
    Refused { code: u16, message: String },
    /// It cannot be reached, or not be understood.
    #[error("{0}")]
    Broken(String),
}

impl From<Error> for Cause {
    fn from(error: Error) -> Self {
        let cut = |text: String| text.trim().chars().take(MESSAGE_CHARS_MAX).collect();
        match error {
            Error::DockerResponseServerError { status_code, message } => {
                Self::Refused { code: status_code, message: cut(message) }
            }
            error => Self::Broken(cut(error.to_string())),
        }
    }
}

impl EngineError {
    pub(crate) fn is_not_found(&self) -> bool {
        matches!(self.cause, Cause::Refused { code: 404, .. })
    }

    pub(crate) fn is_timeout(&self) -> bool {
        matches!(self.cause, Cause::TimedOut(_))
    }
}

type Answer<T> = Result<T, EngineError>;

/// Where an engine listens, and how long it is waited for.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Engine {
    pub(crate) socket: PathBuf,
    pub(crate) timeout: Duration,
}

impl Engine {
    fn client(&self) -> Result<Docker, Error> {
        let socket = self.socket.clone();
        let send = move |request| transport::send(socket.clone(), request);
        // The client's own timeout covers only the head of an answer.
        Docker::connect_with_custom_transport(
            send,
            Some("http://docker"),
            u32::MAX.into(),
            API_DEFAULT_VERSION,
        )
    }

    /// Fails unless there is an engine that is new enough.
    pub(crate) async fn check_version(&self) -> Answer<()> {
        let call = async {
            let version = self.client()?.version().await?.api_version.unwrap_or_default();
            let numbers = version.split_once('.').and_then(|(a, b)| a.parse().ok().zip(b.parse().ok()));
            if numbers < Some(API_VERSION_MIN) {
                return Err(io::Error::other(format!(
                    "its API is '{version}'; Docker 20.10 or later is needed"
                ))
                .into());
            }
            Ok(())
        };
        within(self.timeout.min(GLANCE_MAX), "tell a usable version", call).await
    }

    pub(crate) async fn has_image(&self, image: &str) -> Answer<bool> {
        let call = async { self.client()?.inspect_image(image).await };
        Ok(found(within(self.timeout, "look for the image", call).await)?.is_some())
    }

    pub(crate) async fn pull(
        &self,
        image: &str,
        login: Option<DockerCredentials>,
        timeout: Duration,
    ) -> Answer<()> {
        let options = CreateImageOptions { from_image: Some(image.to_owned()), ..Default::default() };
        let call = async {
            self.client()?.create_image(Some(options), None, login).map_ok(drop).try_collect().await
        };
        within(timeout, "pull the image", call).await
    }

    pub(crate) async fn create(&self, name: &str, body: ContainerCreateBody) -> Answer<()> {
        let options = CreateContainerOptions { name: Some(name.to_owned()), ..Default::default() };
        let call = async { self.client()?.create_container(Some(options), body).await.map(drop) };
        within(self.timeout, "create the container", call).await
    }

    /// What the container prints from now on.
    pub(crate) async fn attach(&self, name: &str) -> Answer<AttachContainerResults> {
        let options =
            AttachContainerOptions { stream: true, stdout: true, stderr: true, ..Default::default() };
        let call = async { self.client()?.attach_container(name, Some(options)).await };
        within(self.timeout, "attach to the container", call).await
    }

    pub(crate) async fn start(&self, name: &str) -> Answer<()> {
        let call = async { self.client()?.start_container(name, None).await };
        within(self.timeout, "start the container", call).await
    }

    pub(crate) async fn inspect(&self, name: &str) -> Answer<ContainerInspectResponse> {
        let call = async { self.client()?.inspect_container(name, None).await };
        within(self.timeout, "inspect the container", call).await
    }

    /// The exit code. It times out, too, if the container just goes on running.
    pub(crate) async fn wait(&self, name: &str) -> Answer<u8> {
        let call = async {
            match first(self.client()?.wait_container(name, None)).await {
                Err(Error::DockerContainerWaitError { code, .. }) => Ok(code),
                answer => answer.map(|ended| ended.status_code),
            }
        };
        let code = within(self.timeout, "tell how the container ended", call).await?;
        Ok(u8::try_from(code).unwrap_or(u8::MAX))
    }

    pub(crate) async fn signal(&self, name: &str, signal: &str) -> Answer<()> {
        let options = KillContainerOptions { signal: signal.to_owned() };
        let call = async { self.client()?.kill_container(name, Some(options)).await };
        within(self.timeout, "signal the container", call).await
    }

    /// Ends a container, by force after `grace`. That it has ended, or is not there, is as good.
    pub(crate) async fn stop(&self, name: &str, grace: Duration) -> Answer<()> {
        let options = StopContainerOptions { t: Some(grace.as_secs_f64().ceil() as i32), signal: None };
        let call = async { self.client()?.stop_container(name, Some(options)).await };
        found(within(self.timeout.saturating_add(grace), "stop the container", call).await).map(drop)
    }

    /// Removes a container, if it is there, with those of its volumes that have no name.
    pub(crate) async fn remove(&self, name: &str) -> Answer<()> {
        let options = RemoveContainerOptions { v: true, force: true, link: false };
        let call = async { self.client()?.remove_container(name, Some(options)).await };
        found(within(self.timeout, "remove the container", call).await).map(drop)
    }

    pub(crate) async fn update(&self, name: &str, body: ContainerUpdateBody) -> Answer<()> {
        let call = async { self.client()?.update_container(name, body).await };
        within(self.timeout, "change the limits of the container", call).await
    }

    pub(crate) async fn stats(&self, name: &str) -> Answer<ContainerStatsResponse> {
        let options = StatsOptions { stream: false, one_shot: true };
        let call = async {
            let stats = first(self.client()?.stats(name, Some(options))).await?;
            // An engine that cannot measure answers with zeros, which would look like counters that begin anew.
            match stats.cpu_stats.as_ref().and_then(|cpu| cpu.cpu_usage.as_ref()?.total_usage) {
                None | Some(0) => Err(io::Error::other("it has no figures").into()),
                Some(_) => Ok(stats),
            }
        };
        within(self.timeout.min(GLANCE_MAX), "measure the container", call).await
    }

    /// The containers with a label, `name=value`, whether they run or not.
    pub(crate) async fn list(&self, label: String) -> Answer<Vec<ContainerSummary>> {
        let filters = Some([("label".to_owned(), vec![label])].into());
        let options = ListContainersOptions { all: true, filters, ..Default::default() };
        let call = async { self.client()?.list_containers(Some(options)).await };
        within(self.timeout, "list containers", call).await
    }

    /// Starts a command in a container; gives its id.
    pub(crate) async fn exec(&self, name: &str, config: ExecConfig) -> Answer<String> {
        let call = async {
            let client = self.client()?;
            let id = client.create_exec(name, config).await?.id;
            client.start_exec(&id, Some(StartExecOptions { detach: true, ..Default::default() })).await?;
            Ok(id)
        };
        within(self.timeout, "start a command in the container", call).await
    }

    pub(crate) async fn inspect_exec(&self, id: &str) -> Answer<ExecInspectResponse> {
        let call = async { self.client()?.inspect_exec(id).await };
        within(self.timeout, "inspect a command in the container", call).await
    }
}

/// Makes a call. It is boxed since the engine's messages are large, and would be part of every future above.
fn within<T>(
    timeout: Duration,
    doing: &'static str,
    call: impl Future<Output = Result<T, Error>>,
) -> impl Future<Output = Answer<T>> {
    let call = Box::pin(call);
    async move {
        let cause = match tokio::time::timeout(timeout, call).await {
            Ok(Ok(answer)) => return Ok(answer),
            Ok(Err(error)) => error.into(),
            Err(_) => Cause::TimedOut(timeout),
        };
        Err(EngineError { doing, cause })
    }
}

async fn first<T>(answers: impl Stream<Item = Result<T, Error>>) -> Result<T, Error> {
    pin!(answers).next().await.unwrap_or_else(|| Err(io::Error::other("its answer is empty").into()))
}

/// `None` if the engine does not have what was asked about.
pub(crate) fn found<T>(answer: Answer<T>) -> Answer<Option<T>> {
    match answer {
        Err(error) if error.is_not_found() => Ok(None),
        answer => answer.map(Some),
    }
}

#[cfg(test)]
mod tests;
