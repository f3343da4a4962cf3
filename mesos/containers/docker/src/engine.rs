//! Client for the Docker Engine API. Every call has a timeout. Requests and responses are untyped JSON.

mod transport;
mod version;

use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE;
use futures::future::BoxFuture;
use mesos_images::Login;
use reqwest::header::{CONNECTION, HeaderName, UPGRADE};
use reqwest::{Client, Method, Response, Upgraded};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use self::transport::{Request, read};
use self::version::ApiVersion;

/// A longer progress message of a pull is malformed.
const PROGRESS_BYTES_MAX: usize = 1 << 20;

/// Upper limit on the timeout of nonessential calls.
const NONESSENTIAL_TIMEOUT_MAX: Duration = Duration::from_secs(5);

/// Engine error messages end up in status updates, so they are truncated to this length.
const MESSAGE_CHARS_MAX: usize = 1000;

/// A failed call to the Docker engine.
#[derive(Debug, thiserror::Error)]
#[error("the Docker engine failed to {operation}: {cause}")]
pub struct EngineError {
    operation: &'static str,
    pub(crate) cause: Cause,
}

#[derive(Debug, PartialEq, thiserror::Error)]
pub(crate) enum Cause {
    #[error("no response within {}", stout::duration::format(*.0))]
    TimedOut(Duration),
    #[error("{message} ({code})")]
    Rejected { code: u16, message: String },
    /// The engine is unreachable or its response is invalid.
    #[error("{0}")]
    Transport(String),
}

impl Cause {
    fn rejected(code: u16, message: &str) -> Self {
        Self::Rejected { code, message: truncated(message) }
    }

    fn transport(error: impl ToString) -> Self {
        Self::Transport(truncated(&error.to_string()))
    }
}

fn truncated(text: &str) -> String {
    text.trim().chars().take(MESSAGE_CHARS_MAX).collect()
}

impl EngineError {
    pub(crate) fn is_not_found(&self) -> bool {
        matches!(self.cause, Cause::Rejected { code: 404, .. })
    }

    pub(crate) fn is_timeout(&self) -> bool {
        matches!(self.cause, Cause::TimedOut(_))
    }
}

type EngineResult<T> = Result<T, EngineError>;

/// The socket and request timeout of a Docker engine.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Engine {
    pub(crate) socket: PathBuf,
    pub(crate) timeout: Duration,
    /// The negotiated version, which clones share.
    #[serde(skip)]
    version: Arc<Mutex<Option<ApiVersion>>>,
    /// Built with the first request, and shared by clones.
    #[serde(skip)]
    client: Arc<OnceLock<Client>>,
}

/// A container's output stream. Each frame has a stream number, three zero bytes, a big-endian `u32` length
/// and the data.
pub(crate) type Attached = Upgraded;

impl Engine {
    pub(crate) fn new(socket: PathBuf, timeout: Duration) -> Self {
        Self { socket, timeout, version: Arc::default(), client: Arc::default() }
    }

    fn client(&self) -> Result<&Client, Cause> {
        if let Some(client) = self.client.get() {
            return Ok(client);
        }
        let client = transport::client(&self.socket)?;
        Ok(self.client.get_or_init(|| client))
    }

    fn negotiated(&self) -> std::sync::MutexGuard<'_, Option<ApiVersion>> {
        self.version.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn negotiate(&self) -> Result<ApiVersion, Cause> {
        let response = transport::send(self.client()?, Request::new(Method::GET, "/version")).await?;
        let version = ApiVersion::negotiate(&object(&read(response).await?)?)?;
        *self.negotiated() = Some(version);
        Ok(version)
    }

    /// Sends a request in the negotiated version. If the engine rejects it, it may have been replaced since.
    async fn send(&self, request: Request) -> Result<Response, Cause> {
        let known = *self.negotiated();
        let version = match known {
            Some(version) => version,
            None => self.negotiate().await?,
        };
        match transport::send(self.client()?, request.clone().versioned(version)).await {
            Err(rejected @ Cause::Rejected { code: 400, .. }) => match self.negotiate().await {
                Ok(new) if new != version => transport::send(self.client()?, request.versioned(new)).await,
                _ => Err(rejected),
            },
            outcome => outcome,
        }
    }

    /// Sends a request and passes the complete response body to `parse`.
    async fn call<T>(
        &self,
        operation: &'static str,
        timeout: Duration,
        request: Request,
        parse: fn(&[u8]) -> Result<T, Cause>,
    ) -> EngineResult<T> {
        parse(&self.fetch(operation, timeout, request).await?)
            .map_err(|cause| EngineError { operation, cause })
    }

    fn fetch(
        &self,
        operation: &'static str,
        timeout: Duration,
        request: Request,
    ) -> BoxFuture<'_, EngineResult<Vec<u8>>> {
        Box::pin(within(timeout, operation, async { read(self.send(request).await?).await }))
    }

    /// Sends a request and discards the response body.
    async fn perform(&self, operation: &'static str, request: Request) -> EngineResult<()> {
        self.fetch(operation, self.timeout, request).await.map(drop)
    }

    /// Checks that the engine is reachable and supports the minimum API version.
    pub(crate) async fn check_version(&self) -> EngineResult<()> {
        let timeout = self.timeout.min(NONESSENTIAL_TIMEOUT_MAX);
        within(timeout, "report a supported version", Box::pin(self.negotiate())).await.map(drop)
    }

    pub(crate) async fn info(&self) -> EngineResult<Value> {
        self.call("report its features", self.timeout, Request::new(Method::GET, "/info"), object).await
    }

    /// Inspects an image. Returns `None` if the engine does not have it.
    pub(crate) async fn image(&self, image: &str) -> EngineResult<Option<Value>> {
        let request = Request::new(Method::GET, format!("/images/{image}/json"));
        found(self.call("look up the image", self.timeout, request, object).await)
    }

    pub(crate) async fn pull(
        &self,
        image: &str,
        login: Option<Login>,
        timeout: Duration,
    ) -> EngineResult<()> {
        let credentials = match login {
            None | Some(Login::Helper { .. }) => json!({}),
            Some(Login::Password { user, password }) => json!({ "username": user, "password": password }),
            Some(Login::Token(token)) => json!({ "registrytoken": token }),
            Some(Login::IdentityToken(token)) => json!({ "identitytoken": token }),
        };
        let request = Request::new(Method::POST, "/images/create")
            .query("fromImage", image)
            .header(HeaderName::from_static("x-registry-auth"), URL_SAFE.encode(credentials.to_string()));
        let operation = "pull the image";
        let mut response = within(timeout, operation, self.send(request)).await?;
        // The engine responds with 200 as soon as the pull starts. It then sends a line for each step, and for a failure.
        let mut line = Vec::new();
        loop {
            let next = async { response.chunk().await.map_err(transport::failure) };
            let Some(chunk) = within(timeout, operation, next).await? else {
                return check_progress(&line).map_err(|cause| EngineError { operation, cause });
            };
            for part in chunk.split_inclusive(|byte| *byte == b'\n') {
                line.extend_from_slice(part);
                if line.ends_with(b"\n") || line.len() > PROGRESS_BYTES_MAX {
                    check_progress(&std::mem::take(&mut line))
                        .map_err(|cause| EngineError { operation, cause })?;
                }
            }
        }
    }

    pub(crate) async fn create(&self, name: &str, body: Value) -> EngineResult<()> {
        let request = Request::new(Method::POST, "/containers/create").query("name", name).json(&body);
        self.perform("create the container", request).await
    }

    /// Attaches to the container and returns its output from this point on.
    pub(crate) async fn attach(&self, name: &str) -> EngineResult<Attached> {
        let request =
            container(Method::POST, name, "/attach").header(CONNECTION, "Upgrade").header(UPGRADE, "tcp");
        let request = request.query("stream", true).query("stdout", true).query("stderr", true);
        let call = async { self.send(request).await?.upgrade().await.map_err(transport::failure) };
        within(self.timeout, "attach to the container", Box::pin(call)).await
    }

    pub(crate) async fn start(&self, name: &str) -> EngineResult<()> {
        self.perform("start the container", container(Method::POST, name, "/start")).await
    }

    pub(crate) async fn inspect(&self, name: &str) -> EngineResult<Value> {
        self.call("inspect the container", self.timeout, container(Method::GET, name, "/json"), object).await
    }

    /// Waits for the container to exit and returns its exit code. Also times out if the container is still
    /// running.
    pub(crate) async fn wait(&self, name: &str) -> EngineResult<u8> {
        let exit_code = |body: &[u8]| match object(body)?["StatusCode"].as_i64() {
            Some(code) => Ok(u8::try_from(code).unwrap_or(u8::MAX)),
            None => Err(Cause::transport("the response has no 'StatusCode'")),
        };
        self.call(
            "report the container's exit status",
            self.timeout,
            container(Method::POST, name, "/wait"),
            exit_code,
        )
        .await
    }

    pub(crate) async fn signal(&self, name: &str, signal: &str) -> EngineResult<()> {
        self.perform("signal the container", container(Method::POST, name, "/kill").query("signal", signal))
            .await
    }

    /// Stops a container, killing it after `grace`. Succeeds if it has already exited or does not exist.
    pub(crate) async fn stop(&self, name: &str, grace: Duration) -> EngineResult<()> {
        let request = container(Method::POST, name, "/stop").query("t", grace.as_secs_f64().ceil() as i32);
        found(self.fetch("stop the container", self.timeout.saturating_add(grace), request).await).map(drop)
    }

    /// Removes a container and its anonymous volumes. Succeeds if it does not exist.
    pub(crate) async fn remove(&self, name: &str) -> EngineResult<()> {
        let request = container(Method::DELETE, name, "").query("v", true).query("force", true);
        found(self.perform("remove the container", request).await).map(drop)
    }

    pub(crate) async fn update(&self, name: &str, body: Value) -> EngineResult<()> {
        self.perform("update the container's limits", container(Method::POST, name, "/update").json(&body))
            .await
    }

    pub(crate) async fn stats(&self, name: &str) -> EngineResult<Value> {
        let request = container(Method::GET, name, "/stats").query("stream", false).query("one-shot", true);
        let measured = |body: &[u8]| {
            let stats = object(body)?;
            // An engine that cannot collect statistics returns zeros, which would look like a counter reset.
            match stats["cpu_stats"]["cpu_usage"]["total_usage"].as_u64() {
                None | Some(0) => Err(Cause::transport("no statistics are available")),
                Some(_) => Ok(stats),
            }
        };
        self.call(
            "report the container's statistics",
            self.timeout.min(NONESSENTIAL_TIMEOUT_MAX),
            request,
            measured,
        )
        .await
    }

    /// Lists all containers, running or not, that have the label `name=value`.
    pub(crate) async fn list(&self, label: String) -> EngineResult<Vec<Value>> {
        let request = Request::new(Method::GET, "/containers/json")
            .query("all", true)
            .query("filters", json!({ "label": [label] }));
        self.call("list containers", self.timeout, request, |body| {
            serde_json::from_slice(body).map_err(Cause::transport)
        })
        .await
    }

    /// Starts a command in a container and returns its exec ID.
    pub(crate) async fn exec(&self, name: &str, config: Value) -> EngineResult<String> {
        const OPERATION: &str = "start a command in the container";
        let id = |body: &[u8]| {
            object(body)?["Id"]
                .as_str()
                .map(str::to_owned)
                .ok_or_else(|| Cause::transport("the response has no 'Id'"))
        };
        let id = self
            .call(OPERATION, self.timeout, container(Method::POST, name, "/exec").json(&config), id)
            .await?;
        let start = Request::new(Method::POST, format!("/exec/{id}/start")).json(&json!({ "Detach": true }));
        self.perform(OPERATION, start).await.map(|()| id)
    }

    pub(crate) async fn inspect_exec(&self, id: &str) -> EngineResult<Value> {
        let request = Request::new(Method::GET, format!("/exec/{id}/json"));
        self.call("inspect a command in the container", self.timeout, request, object).await
    }
}

fn container(method: Method, name: &str, action: &str) -> Request {
    Request::new(method, format!("/containers/{name}{action}"))
}

/// Fails with the error that a progress message of a pull reports.
fn check_progress(line: &[u8]) -> Result<(), Cause> {
    for message in serde_json::Deserializer::from_slice(line).into_iter::<Value>() {
        let message = message.map_err(Cause::transport)?;
        if let Some(error) = message["errorDetail"]["message"].as_str().or(message["error"].as_str()) {
            return Err(Cause::transport(error));
        }
    }
    Ok(())
}

fn object(body: &[u8]) -> Result<Value, Cause> {
    serde_json::from_slice(body).map(Value::Object).map_err(Cause::transport)
}

async fn within<T>(
    timeout: Duration,
    operation: &'static str,
    call: impl Future<Output = Result<T, Cause>>,
) -> EngineResult<T> {
    let outcome = tokio::time::timeout(timeout, call).await.unwrap_or(Err(Cause::TimedOut(timeout)));
    outcome.map_err(|cause| EngineError { operation, cause })
}

/// Maps a "not found" error to `None`.
pub(crate) fn found<T>(result: EngineResult<T>) -> EngineResult<Option<T>> {
    match result {
        Err(error) if error.is_not_found() => Ok(None),
        result => result.map(Some),
    }
}

#[cfg(test)]
mod tests;
