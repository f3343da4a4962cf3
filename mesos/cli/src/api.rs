//! Client for the v1 operator API of masters and agents.

use std::sync::Once;
use std::time::Duration;

use anyhow::{Context as _, bail};
use libprocess::http::{
    Body, Client, ClientError, ClientResponse, HeaderMap, Method, Reader, StatusCode, basic_authorization,
    header,
};
use mesos_api::ext::v1 as ext;
use mesos_api::media::RECORDIO;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{agent, master};
use mesos_api::{ContentType, Message};
use mesos_job_api::ErrorCode;
use mesos_job_api::spec::Problem;
use tokio::time::{Instant, sleep, timeout};

use crate::address::Address;
use crate::args::{Login, Master};
use crate::leader::Leader;
use crate::leader::usable_redirect;
use crate::output::plain;
use crate::transport;

/// Maximum size of a response body.
const RESPONSE_BYTES_MAX: usize = 1 << 30;

/// Minimum read timeout of an event stream. The master sends a heartbeat every 15 seconds, even when idle.
const EVENT_TIMEOUT: Duration = Duration::from_secs(60);

/// Maximum number of redirects to follow between masters.
const REDIRECTS_MAX: usize = 3;

/// The delay between requests while no master is ready to lead.
const RETRY_DELAY: Duration = Duration::from_millis(250);

/// The bodies of 503 responses that precede any processing of the request. Mesos has no error codes.
const NOT_READY: [&str; 5] = [
    "No leader elected",
    "Master has not finished recovery",
    "Agent has not finished recovery",
    "Process 'slave(1)' is not running",
    "Process 'jobs' is not running",
];

/// The responses to a call that is unknown, and to a route that is missing or disabled.
const REFUSALS: [StatusCode; 4] =
    [StatusCode::BAD_REQUEST, StatusCode::FORBIDDEN, StatusCode::NOT_FOUND, StatusCode::NOT_IMPLEMENTED];

const MASTER: &str = "master";

/// Error for a 404 response: the requested object does not exist on the daemon.
#[derive(Debug)]
pub(crate) struct NotFound {
    daemon: String,
    /// The daemon's explanation, which may be empty.
    pub(crate) text: String,
    /// The error code of a job server.
    pub(crate) code: Option<String>,
}

impl std::fmt::Display for NotFound {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "not found on {}", self.daemon)
    }
}

impl std::error::Error for NotFound {}

/// A job server has refused a field of a job file.
#[derive(Debug)]
pub(crate) struct InvalidField(pub(crate) Problem);

impl std::fmt::Display for InvalidField {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for InvalidField {}

/// The daemon does not support or does not allow the request.
#[derive(Debug)]
pub(crate) struct Refused(String);

impl std::fmt::Display for Refused {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Refused {}

/// A failed request that some callers handle specially, with its message.
#[derive(Debug)]
pub(crate) enum RequestError {
    /// The credentials are missing or invalid.
    Unauthorized(String),
    /// The connection failed after the request may have been sent.
    NoResponse(String),
    /// The connection could not be established.
    Unreachable(String),
    /// The request was not processed, because the leader is unknown, unreachable or recovering.
    NoLeader(String),
}

impl std::fmt::Display for RequestError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (Self::Unauthorized(text)
        | Self::NoResponse(text)
        | Self::Unreachable(text)
        | Self::NoLeader(text)) = self;
        f.write_str(text)
    }
}

impl std::error::Error for RequestError {}

/// A client for the v1 API of one daemon.
#[derive(Clone)]
pub(crate) struct Api {
    client: Client,
    login: Login,
    address: Address,
    /// The kind of daemon and the flag that selects it, for error messages.
    role: &'static str,
    flag: &'static str,
    response_timeout: Duration,
}

impl Api {
    /// Creates a client for the master given on the command line. ZooKeeper lists a crashed leader until its
    /// session expires, so an unreachable one is looked up again until the timeout.
    pub(crate) async fn master(master: &Master) -> anyhow::Result<Self> {
        transport::name_master(&master.master);
        let find = || async {
            let address = master.master.address(master.timeout).await?;
            anyhow::Ok(
                Self::new(MASTER, " (--master)", address, master.timeout).with_credentials(&master.login),
            )
        };
        if !matches!(master.master, Leader::Elected(_)) {
            return find().await;
        }
        retry_without_leader(MASTER, master.timeout, || async {
            let api = find().await?;
            api.require_master().await.map_err(unreachable_leader)?;
            Ok(api)
        })
        .await
    }

    /// Creates a client with a request and read timeout. `flag` is appended to the address in error messages.
    pub(crate) fn new(
        role: &'static str,
        flag: &'static str,
        address: Address,
        response_timeout: Duration,
    ) -> Self {
        Self { client: transport::client(), login: Login::default(), address, role, flag, response_timeout }
    }

    /// Returns this client with the credentials from `login`.
    pub(crate) fn with_credentials(self, login: &Login) -> Self {
        Self { login: login.clone(), ..self }
    }

    /// Creates a client for an agent listed by this master.
    pub(crate) fn agent(&self, listed: &Agent) -> anyhow::Result<Self> {
        let (id, pid) = (listed.agent_info.id.clone().unwrap_or_default(), listed.pid());
        // Assume that the agent uses TLS if its master does.
        let address = pid.rsplit_once('@').and_then(|(_, to)| self.address.redirected(&format!("//{to}")));
        let address =
            address.with_context(|| format!("the master reports an invalid PID '{pid}' for agent '{id}'"))?;
        Ok(Self { address, role: "agent", flag: "", ..self.clone() })
    }

    /// Returns a copy with effectively no timeout, for calls that block until an event occurs.
    pub(crate) fn without_timeout(&self) -> Self {
        Self { response_timeout: Duration::from_secs(365 * 24 * 3600), ..self.clone() }
    }

    /// Returns a copy for a daemon that is known to be the right one, so that a 404 is [`NotFound`].
    pub(crate) fn identified(&self) -> Self {
        Self { flag: "", ..self.clone() }
    }

    /// Returns the request and read timeout.
    pub(crate) fn response_timeout(&self) -> Duration {
        self.response_timeout
    }

    /// Sends a call after checking that the daemon is a master.
    pub(crate) async fn call_master(&self, call: master::Call) -> anyhow::Result<master::Response> {
        self.require_master().await?;
        self.call(&call).await
    }

    /// Fails if the address given as the master is not a master. An agent accepts calls in the same wire
    /// format and would interpret them as different calls.
    pub(crate) async fn require_master(&self) -> anyhow::Result<()> {
        if self.role != MASTER {
            return Ok(());
        }
        self.require_route("/master/health").await
    }

    /// Fails if the daemon lacks `path`, which only the expected kind of daemon serves.
    pub(crate) async fn require_route(&self, path: &str) -> anyhow::Result<()> {
        let response = self.request(Method::GET, path, HeaderMap::new(), Vec::new()).await?;
        if response.status == StatusCode::NOT_FOUND {
            bail!("{} is not a Mesos {}: {path} returned 404", self.name(), self.role);
        }
        Ok(())
    }

    /// Sends a call to the master's extension API, which Apache Mesos does not have.
    pub(crate) async fn call_extension(&self, call: &ext::Call) -> anyhow::Result<ext::Response> {
        let body = self.raw_extension(call, ContentType::Protobuf).await?;
        let decoded = ContentType::Protobuf.decode(&body);
        decoded.with_context(|| format!("{} returned an invalid response", self.name()))
    }

    /// Like [`Self::call_extension`], but returns the raw response body in the `accept` format.
    pub(crate) async fn raw_extension(
        &self,
        call: &ext::Call,
        accept: ContentType,
    ) -> anyhow::Result<Vec<u8>> {
        self.require_master().await?;
        self.raw_at("/api/ext/v1", call, accept).await
    }

    /// Sends a call to the agent's extension API and returns the raw response body in the `accept` format.
    pub(crate) async fn raw_agent_extension(
        &self,
        call: &ext::AgentCall,
        accept: ContentType,
    ) -> anyhow::Result<Vec<u8>> {
        self.raw_at("/api/ext/v1", call, accept).await
    }

    /// Sends a call to the storage API of a master or agent.
    pub(crate) async fn call_storage(&self, call: &ext::StorageCall) -> anyhow::Result<ext::StorageResponse> {
        self.call_at("/api/ext/v1/storage", call).await
    }

    /// Sends a call to the master's secret store.
    pub(crate) async fn call_secrets(&self, call: &ext::SecretCall) -> anyhow::Result<ext::SecretResponse> {
        self.leader().await?.identified().call_at("/api/ext/v1/secrets", call).await
    }

    async fn call_at<R: Message>(&self, path: &str, call: &impl Message) -> anyhow::Result<R> {
        self.require_master().await?;
        let body = self.raw_at(path, call, ContentType::Protobuf).await;
        let body = body.map_err(|error| match error.downcast_ref() {
            Some(NotFound { daemon, text, .. }) if !text.is_empty() => {
                anyhow::anyhow!("{daemon} returned {}: {text}", StatusCode::NOT_FOUND)
            }
            _ => error,
        })?;
        let decoded = ContentType::Protobuf.decode(&body);
        decoded.with_context(|| format!("{} returned an invalid response", self.name()))
    }

    /// Returns an agent's storage. Fails with [`NotFound`] if the agent has no storage API.
    pub(crate) async fn storage(&self) -> anyhow::Result<ext::AgentStorage> {
        let decoded = ContentType::Json.decode(&self.endpoint(Method::GET, "/storage").await?);
        decoded.with_context(|| format!("{} returned an invalid response", self.name()))
    }

    /// Sends an agent call.
    pub(crate) async fn call_agent(&self, call: &agent::Call) -> anyhow::Result<agent::Response> {
        self.call(call).await
    }

    async fn call<C: Message, R: Message>(&self, call: &C) -> anyhow::Result<R> {
        let body = self.raw(call, ContentType::Protobuf).await?;
        let decoded = ContentType::Protobuf.decode(&body);
        decoded
            .with_context(|| format!("{} did not return a valid Mesos {} response", self.name(), self.role))
    }

    /// Sends a call and returns the raw response body in the `accept` format.
    pub(crate) async fn raw(&self, call: &impl Message, accept: ContentType) -> anyhow::Result<Vec<u8>> {
        self.raw_at("/api/v1", call, accept).await
    }

    async fn raw_at(&self, path: &str, call: &impl Message, accept: ContentType) -> anyhow::Result<Vec<u8>> {
        let (daemon, response) = self.post(path, call, accept).await?;
        daemon.read(response).await
    }

    /// Subscribes to the leading master's events. Returns a client for that master and a stream of records in
    /// the `accept` format, which must be read through that client.
    pub(crate) async fn subscribe(&self, accept: ContentType) -> anyhow::Result<(Self, ClientResponse)> {
        self.require_master().await?;
        let call = master::Call::subscribe();
        let (master, events) = self.post("/api/v1", &call, accept).await?;
        Ok((Self { response_timeout: master.response_timeout.max(EVENT_TIMEOUT), ..master }, events))
    }

    /// Posts a call, following redirects to the leading master. Retries until the timeout while
    /// there is none. Returns the daemon that handled the call and the response.
    pub(crate) async fn post(
        &self,
        path: &str,
        call: &impl Message,
        accept: ContentType,
    ) -> anyhow::Result<(Self, ClientResponse)> {
        let mut headers = HeaderMap::new();
        let protobuf = header::HeaderValue::from_static(ContentType::Protobuf.name());
        headers.insert(header::CONTENT_TYPE, protobuf);
        headers.insert(header::ACCEPT, header::HeaderValue::from_static(accept.name()));
        let body = ContentType::Protobuf.encode(call);
        retry_without_leader(self.role, self.response_timeout, || {
            self.send_to_leader(Method::POST, path, &headers, &body)
        })
        .await
    }

    pub(crate) async fn send_to_leader(
        &self,
        method: Method,
        path: &str,
        headers: &HeaderMap,
        body: &[u8],
    ) -> anyhow::Result<(Self, ClientResponse)> {
        let mut daemon = self.clone();
        for redirects in 0..=REDIRECTS_MAX {
            let response = daemon.request(method.clone(), path, headers.clone(), body.to_vec()).await;
            // The others redirect to a crashed leader until its ZooKeeper session expires.
            let response = if redirects > 0 { response.map_err(unreachable_leader) } else { response }?;
            if response.status == StatusCode::TEMPORARY_REDIRECT {
                let leader = response.header("location").and_then(|to| daemon.address.redirected(to));
                let Some(leader) = leader else {
                    bail!("{} is not the leader and did not redirect to one", daemon.name())
                };
                daemon.address = usable_redirect(leader, &response).await;
                continue;
            }
            let response = daemon.check_status(response).await?;
            return Ok((daemon, response));
        }
        bail!("too many redirects between masters, starting from {}", self.name())
    }

    /// Sends an agent call whose response is a stream of protobuf records.
    pub(crate) async fn stream(&self, call: &agent::Call) -> anyhow::Result<ClientResponse> {
        let protobuf = header::HeaderValue::from_static(ContentType::Protobuf.name());
        let mut headers = HeaderMap::new();
        headers.insert(header::CONTENT_TYPE, protobuf.clone());
        headers.insert(header::ACCEPT, header::HeaderValue::from_static(RECORDIO));
        headers.insert("message-accept", protobuf);
        let body = ContentType::Protobuf.encode(call);
        let response = self.request(Method::POST, "/api/v1", headers, body).await?;
        self.check_status(response).await
    }

    /// Streams protobuf records to an agent until it responds.
    pub(crate) async fn send_stream(&self, records: Reader) -> anyhow::Result<()> {
        let mut headers = HeaderMap::new();
        headers.insert(header::CONTENT_TYPE, header::HeaderValue::from_static(RECORDIO));
        let protobuf = header::HeaderValue::from_static(ContentType::Protobuf.name());
        headers.insert("message-content-type", protobuf);
        headers.extend(self.authorization_header()?);
        let url = self.address.url("/api/v1");
        match self.client.request(Method::POST, &url, headers, Body::Stream(records)).await {
            Ok(response) => self.check_status(response).await.map(drop),
            // The agent may have responded and closed the connection in mid-request. If it is down, other
            // requests report that.
            Err(_) => Ok(()),
        }
    }

    /// Sends a GET request and returns the streaming response.
    pub(crate) async fn get(&self, path: &str) -> anyhow::Result<ClientResponse> {
        self.open(Method::GET, path).await
    }

    /// Sends a request without a body and returns the streaming response.
    pub(crate) async fn open(&self, method: Method, path: &str) -> anyhow::Result<ClientResponse> {
        let response = self.request(method, path, HeaderMap::new(), Vec::new()).await?;
        self.check_status(response).await
    }

    /// Posts a stream and returns the complete response body.
    pub(crate) async fn upload(
        &self,
        path: &str,
        content_type: &'static str,
        body: Reader,
    ) -> anyhow::Result<Vec<u8>> {
        let headers =
            HeaderMap::from_iter([(header::CONTENT_TYPE, header::HeaderValue::from_static(content_type))]);
        let response = self.request(Method::POST, path, headers, Body::Stream(body)).await?;
        self.read(self.check_status(response).await?).await
    }

    /// Sends a request without a body and returns the complete response body.
    pub(crate) async fn endpoint(&self, method: Method, path: &str) -> anyhow::Result<Vec<u8>> {
        self.read(self.open(method, path).await?).await
    }

    /// Returns the next chunk of a response body, or `None` at its end.
    pub(crate) async fn chunk(&self, response: &mut ClientResponse) -> anyhow::Result<Option<Vec<u8>>> {
        let Ok(chunk) = timeout(self.response_timeout, response.chunk()).await else {
            bail!("{} stalled in mid-response for {}", self.name(), self.timeout_text());
        };
        let cut = || format!("{} returned a truncated response", self.name());
        Ok(chunk.transpose().map_err(cause).with_context(cut)?.map(Vec::from))
    }

    /// Sends one request, and returns the response whatever its status.
    pub(crate) async fn request(
        &self,
        method: Method,
        path: &str,
        mut headers: HeaderMap,
        body: impl Into<Body>,
    ) -> anyhow::Result<ClientResponse> {
        match self.authorization_header()? {
            Some(authorization) => headers.extend([authorization]),
            None => transport::prepare_for(&self.address).await,
        }
        // A job server has no streams.
        if let Some(token) = self.login.token().filter(|_| !path.starts_with("/jobs/")) {
            crate::stored_login::presentation::keep_presenting(
                &self.client,
                self.address.url("/api/v1"),
                &token,
            );
        }
        let url = self.address.url(path);
        match timeout(self.response_timeout, self.client.request(method, &url, headers, body)).await {
            Ok(Ok(response)) => Ok(response),
            Ok(Err(error @ ClientError::Connect { .. })) => {
                let how =
                    if transport::has_login() { " with the TLS certificate of 'mesos login'" } else { "" };
                Err(cause(error)
                    .context(RequestError::Unreachable(format!("cannot reach {}{how}", self.name()))))
            }
            Ok(Err(error)) => {
                let hint = if self.may_use_tls() {
                    " (after a TLS alert, check whether the certificate is revoked or expired)"
                } else {
                    " (if it requires TLS, run 'mesos login' or set MESOS_CONFIG)"
                };
                Err(anyhow::anyhow!("{}{hint}", cause(error))
                    .context(RequestError::NoResponse(format!("{} did not respond", self.name()))))
            }
            Err(_) => bail!("{} did not respond within {} (--timeout)", self.name(), self.timeout_text()),
        }
    }

    fn authorization_header(&self) -> anyhow::Result<Option<(header::HeaderName, header::HeaderValue)>> {
        let value = match self.login.token() {
            Some(token) => Some(token.authorization().map_err(anyhow::Error::msg)?),
            None => self.login.credential().map(|it| basic_authorization(&it.principal, &it.secret)),
        };
        Ok(value.map(|value| (header::AUTHORIZATION, value)))
    }

    /// Converts an unsuccessful HTTP status into an error.
    async fn check_status(&self, response: ClientResponse) -> anyhow::Result<ClientResponse> {
        let status = response.status;
        if status.is_success() {
            return Ok(response);
        }
        let code = response.header(ErrorCode::HEADER).map(str::to_owned);
        // If the address came from a flag, a 404 more likely means that it points to some other server.
        if status == StatusCode::NOT_FOUND && self.flag.is_empty() {
            let text = self.error_text(response).await.unwrap_or_default();
            bail!(NotFound { daemon: self.name(), text, code });
        }
        if status == StatusCode::UNAUTHORIZED {
            if self.login.token().is_some() {
                let reason = token_problem(&response).unwrap_or("it has no --oidc_issuer");
                bail!(RequestError::Unauthorized(format!(
                    "{} rejected the token: {}",
                    self.name(),
                    plain(reason)
                )));
            }
            let advice = self.error_text(response).await.unwrap_or_default();
            let problem = match self.login.credential() {
                _ if advice.contains("'mesos login'") => &format!("requires authentication: {advice}"),
                Some(credential) if credential.secret.is_empty() => {
                    "requires a secret: pass --secret or set MESOS_SECRET"
                }
                Some(_) => "rejected the credentials: check --principal and --secret",
                None => "requires authentication: pass credentials with --principal and --secret",
            };
            bail!(RequestError::Unauthorized(format!("{} {problem}", self.name())));
        }
        if let Some(field) = response.header(ErrorCode::FIELD_HEADER).map(plain) {
            let template_line =
                response.header(ErrorCode::TEMPLATE_LINE_HEADER).and_then(|line| line.parse().ok());
            let text = self.error_text(response).await?;
            let text = text.strip_prefix(&format!("{field}: ")).unwrap_or(&text).to_owned();
            bail!(InvalidField(Problem { field, template_line, text }));
        }
        let mut text = self.error_text(response).await?;
        if status == StatusCode::FORBIDDEN && text.is_empty() {
            text = "the ACLs do not allow this for your principal, or its object does not exist".to_owned();
        }
        let message =
            format!("{} returned {status}{}{text}", self.name(), if text.is_empty() { "" } else { ": " });
        let is_not_ready =
            code.as_deref() == Some(ErrorCode::NoLeader.as_str()) || NOT_READY.contains(&text.as_str());
        if status == StatusCode::SERVICE_UNAVAILABLE && is_not_ready {
            bail!(RequestError::NoLeader(message));
        }
        if REFUSALS.contains(&status) {
            bail!(Refused(message));
        }
        bail!(message)
    }

    async fn error_text(&self, response: ClientResponse) -> anyhow::Result<String> {
        Ok(crate::output::multiline(String::from_utf8_lossy(&self.read(response).await?).trim()))
    }

    /// Reads a complete response body.
    pub(crate) async fn read(&self, mut response: ClientResponse) -> anyhow::Result<Vec<u8>> {
        let mut body = Vec::new();
        while let Some(chunk) = self.chunk(&mut response).await? {
            if body.len() + chunk.len() > RESPONSE_BYTES_MAX {
                bail!("the response from {} exceeds {RESPONSE_BYTES_MAX} bytes", self.name());
            }
            body.extend(chunk);
        }
        Ok(body)
    }

    /// Describes the daemon for error messages.
    pub(crate) fn name(&self) -> String {
        format!("the {} at {}{}", self.role, self.address, self.flag)
    }

    fn timeout_text(&self) -> String {
        stout::duration::format(self.response_timeout)
    }

    /// Returns a client for the master that this one redirects to.
    pub(crate) async fn leader(&self) -> anyhow::Result<Self> {
        self.require_master().await?;
        let call = master::Call::get_health();
        Ok(self.post("/api/v1", &call, ContentType::Protobuf).await?.0)
    }

    pub(crate) fn url(&self, path: &str) -> String {
        self.address.url(path)
    }

    /// Returns whether requests may use TLS.
    pub(crate) fn may_use_tls(&self) -> bool {
        transport::has_login() || self.url("").starts_with("https:")
    }

    /// Returns whether the daemon responds without TLS.
    pub(crate) async fn accepts_plaintext(&self) -> bool {
        let url = format!("http://{}/health", self.address.authority());
        Self { client: Client::new(), ..self.clone() }.probe(&url).await == Some(StatusCode::OK)
    }

    /// Returns the status of a GET request without a password, or `None` if there is no response.
    pub(crate) async fn probe(&self, url: &str) -> Option<StatusCode> {
        let request = self.client.request(Method::GET, url, HeaderMap::new(), "");
        Some(timeout(self.response_timeout, request).await.ok()?.ok()?.status)
    }
}

/// Returns the reason in the challenge of a `Bearer` authenticator.
fn token_problem(response: &ClientResponse) -> Option<&str> {
    let mut challenges = response.headers.get_all(header::WWW_AUTHENTICATE).iter();
    challenges.find_map(|value| value.to_str().ok()?.split_once("error_description=\"")?.1.split('"').next())
}

/// Repeats `attempt` for up to `limit` while it fails with [`RequestError::NoLeader`].
pub(crate) async fn retry_without_leader<T, F>(
    role: &str,
    limit: Duration,
    attempt: impl Fn() -> F,
) -> anyhow::Result<T>
where
    F: Future<Output = anyhow::Result<T>>,
{
    static NOTE: Once = Once::new();
    let began = Instant::now();
    loop {
        match attempt().await {
            Err(error)
                if matches!(error.downcast_ref(), Some(RequestError::NoLeader(_)))
                    && began.elapsed() + RETRY_DELAY < limit =>
            {
                if began.elapsed() >= Duration::from_secs(1) {
                    let limit = stout::duration::format(limit);
                    let awaited =
                        if role == "agent" { "the agent".to_owned() } else { format!("a leading {role}") };
                    NOTE.call_once(|| crate::output::note(&format!("waiting up to {limit} for {awaited}")));
                }
                sleep(RETRY_DELAY).await;
            }
            result => return result,
        }
    }
}

/// Converts a failure to connect to the leader into [`RequestError::NoLeader`].
fn unreachable_leader(error: anyhow::Error) -> anyhow::Error {
    match error.downcast_ref() {
        Some(RequestError::Unreachable(_)) => RequestError::NoLeader(format!("{error:#}")).into(),
        _ => error,
    }
}

/// Returns the root cause of an error. The intermediate layers only repeat the context that callers add.
fn cause(error: ClientError) -> anyhow::Error {
    let error = anyhow::Error::new(error);
    anyhow::anyhow!("{}", error.root_cause())
}
