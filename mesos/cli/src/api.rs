//! The v1 operator API of a master or an agent, as the commands call it.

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
use tokio::time::timeout;

use crate::address::Address;
use crate::args::{Login, Master};

/// An answer longer than this is not read.
const ANSWER_BYTES_MAX: usize = 1 << 30;

/// Subscribers hear of a master every fifteen seconds, however little happens.
const EVENT_WAIT_MAX: Duration = Duration::from_secs(60);

/// So many redirects are followed, from master to master.
const REDIRECTS_MAX: usize = 3;

const MASTER: &str = "master";

/// The daemon does not have what was asked for.
#[derive(Debug)]
pub(crate) struct NotFound(String);

impl std::fmt::Display for NotFound {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} has no such thing", self.0)
    }
}

impl std::error::Error for NotFound {}

/// A daemon that answers v1 calls.
#[derive(Clone)]
pub(crate) struct Api {
    client: Client,
    /// What it is shown, if it asks who this is.
    authorization: Option<header::HeaderValue>,
    address: Address,
    /// What it is, and which flag names it: for errors.
    role: &'static str,
    flag: &'static str,
    wait_max: Duration,
}

impl Api {
    /// The master that a command line names.
    pub(crate) async fn master(master: &Master) -> anyhow::Result<Self> {
        let address = master.master.address(master.timeout).await?;
        Ok(Self::new(MASTER, " (--master)", address, master.timeout).known_as(&master.login))
    }

    /// A daemon, and how long it may be silent. `flag` is added to its address in errors.
    pub(crate) fn new(role: &'static str, flag: &'static str, address: Address, wait_max: Duration) -> Self {
        Self {
            client: Client::builder().tls_of_environment().build(),
            authorization: None,
            address,
            role,
            flag,
            wait_max,
        }
    }

    /// The same, which is told who this is.
    pub(crate) fn known_as(self, login: &Login) -> Self {
        let authorization = login.credential().map(|one| basic_authorization(&one.principal, &one.secret));
        Self { authorization, ..self }
    }

    /// An agent as this master lists it.
    pub(crate) fn agent(&self, listed: &Agent) -> anyhow::Result<Self> {
        let (id, pid) = (listed.agent_info.id.clone().unwrap_or_default(), listed.pid());
        // It speaks TLS if its master does.
        let address = pid.rsplit_once('@').and_then(|(_, to)| self.address.redirected(&format!("//{to}")));
        let address =
            address.with_context(|| format!("the master gives '{pid}' as the PID of agent '{id}'"))?;
        Ok(Self { address, role: "agent", flag: "", ..self.clone() })
    }

    /// The same one, for calls that it answers when something has happened.
    pub(crate) fn patient(&self) -> Self {
        Self { wait_max: Duration::from_secs(365 * 24 * 3600), ..self.clone() }
    }

    /// How long it may be silent.
    pub(crate) fn wait_max(&self) -> Duration {
        self.wait_max
    }

    /// Calls a master.
    pub(crate) async fn call_master(&self, kind: master::call::Type) -> anyhow::Result<master::Response> {
        self.require_master().await?;
        let call = master::Call { r#type: Some(kind as i32), ..Default::default() };
        self.call(&call).await
    }

    /// Refuses an agent that was named as the master: it takes calls of the same form, and would answer
    /// something else.
    pub(crate) async fn require_master(&self) -> anyhow::Result<()> {
        if self.role != MASTER {
            return Ok(());
        }
        let response = self.request(Method::GET, "/master/health", HeaderMap::new(), Vec::new()).await?;
        if response.status == StatusCode::NOT_FOUND {
            bail!("{} is none: it answers 404 to /master/health", self.name());
        }
        Ok(())
    }

    /// Calls a master for what Mesos does not have.
    pub(crate) async fn call_extension(&self, call: &ext::Call) -> anyhow::Result<ext::Response> {
        let answer = self.raw_extension(call, ContentType::Protobuf).await?;
        let decoded = ContentType::Protobuf.decode(&answer);
        decoded.with_context(|| format!("{} answers something else than it was asked", self.name()))
    }

    /// The same with the body of the answer, in the form asked for.
    pub(crate) async fn raw_extension(
        &self,
        call: &ext::Call,
        accept: ContentType,
    ) -> anyhow::Result<Vec<u8>> {
        self.require_master().await?;
        self.raw_at("/api/ext/v1", call, accept).await
    }

    /// Calls an agent for what Mesos does not have; gives the body of the answer, in the form asked for.
    pub(crate) async fn raw_agent_extension(
        &self,
        call: &ext::AgentCall,
        accept: ContentType,
    ) -> anyhow::Result<Vec<u8>> {
        self.raw_at("/api/ext/v1", call, accept).await
    }

    /// Calls an agent.
    pub(crate) async fn call_agent(&self, call: &agent::Call) -> anyhow::Result<agent::Response> {
        self.call(call).await
    }

    async fn call<C: Message, R: Message>(&self, call: &C) -> anyhow::Result<R> {
        let answer = self.raw(call, ContentType::Protobuf).await?;
        let decoded = ContentType::Protobuf.decode(&answer);
        decoded.with_context(|| format!("{} does not answer as a Mesos {} does", self.name(), self.role))
    }

    /// The body of the answer, in the form asked for.
    pub(crate) async fn raw(&self, call: &impl Message, accept: ContentType) -> anyhow::Result<Vec<u8>> {
        self.raw_at("/api/v1", call, accept).await
    }

    async fn raw_at(&self, path: &str, call: &impl Message, accept: ContentType) -> anyhow::Result<Vec<u8>> {
        let (daemon, response) = self.post(path, call, accept).await?;
        daemon.read(response).await
    }

    /// Subscribes to the events of the master that leads: records in the form asked for. Gives that master, too, from
    /// which they are to be read.
    pub(crate) async fn subscribe(&self, accept: ContentType) -> anyhow::Result<(Self, ClientResponse)> {
        self.require_master().await?;
        let call = master::Call { r#type: Some(master::call::Type::Subscribe as i32), ..Default::default() };
        let (master, events) = self.post("/api/v1", &call, accept).await?;
        Ok((Self { wait_max: master.wait_max.max(EVENT_WAIT_MAX), ..master }, events))
    }

    /// Posts a call to this daemon, or to the master that leads where this one does not. Gives that one and its answer.
    async fn post(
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
        let mut daemon = self.clone();
        for _ in 0..=REDIRECTS_MAX {
            let response = daemon.request(Method::POST, path, headers.clone(), body.clone()).await?;
            if response.status == StatusCode::TEMPORARY_REDIRECT {
                let leader = response.header("location").and_then(|to| daemon.address.redirected(to));
                let Some(leader) = leader else {
                    bail!("{} does not lead, and knows no leader", daemon.name())
                };
                daemon.address = leader;
                continue;
            }
            let response = daemon.accepted(response).await?;
            return Ok((daemon, response));
        }
        bail!("{} is one of masters that redirect to each other without end", self.name())
    }

    /// The answer of an agent that is a stream of records in protobuf, to be read as it comes.
    pub(crate) async fn stream(&self, call: &agent::Call) -> anyhow::Result<ClientResponse> {
        let protobuf = header::HeaderValue::from_static(ContentType::Protobuf.name());
        let mut headers = HeaderMap::new();
        headers.insert(header::CONTENT_TYPE, protobuf.clone());
        headers.insert(header::ACCEPT, header::HeaderValue::from_static(RECORDIO));
        headers.insert("message-accept", protobuf);
        let body = ContentType::Protobuf.encode(call);
        let response = self.request(Method::POST, "/api/v1", headers, body).await?;
        self.accepted(response).await
    }

    /// Sends an agent records in protobuf, as they come, until it answers.
    pub(crate) async fn feed(&self, records: Reader) -> anyhow::Result<()> {
        let mut headers = HeaderMap::new();
        headers.insert(header::CONTENT_TYPE, header::HeaderValue::from_static(RECORDIO));
        let protobuf = header::HeaderValue::from_static(ContentType::Protobuf.name());
        headers.insert("message-content-type", protobuf);
        headers.extend(self.identity());
        let url = self.address.url("/api/v1");
        match self.client.request(Method::POST, &url, headers, Body::Stream(records)).await {
            Ok(response) => self.accepted(response).await.map(drop),
            // It may have answered and closed the connection while more was being sent. If it is gone, others notice.
            Err(_) => Ok(()),
        }
    }

    /// The answer to a GET, to be read as it comes.
    pub(crate) async fn get(&self, path: &str) -> anyhow::Result<ClientResponse> {
        let response = self.request(Method::GET, path, HeaderMap::new(), Vec::new()).await?;
        self.accepted(response).await
    }

    /// All that an endpoint answers to a request without a body.
    pub(crate) async fn endpoint(&self, method: Method, path: &str) -> anyhow::Result<Vec<u8>> {
        let response = self.request(method, path, HeaderMap::new(), Vec::new()).await?;
        self.read(self.accepted(response).await?).await
    }

    /// The next piece of an answer, unless it has ended.
    pub(crate) async fn chunk(&self, response: &mut ClientResponse) -> anyhow::Result<Option<Vec<u8>>> {
        let Ok(chunk) = timeout(self.wait_max, response.chunk()).await else {
            bail!("{} stopped in the middle of its answer for {}", self.name(), self.wait());
        };
        let cut = || format!("{} cut its answer short", self.name());
        Ok(chunk.transpose().map_err(cause).with_context(cut)?.map(Vec::from))
    }

    async fn request(
        &self,
        method: Method,
        path: &str,
        mut headers: HeaderMap,
        body: Vec<u8>,
    ) -> anyhow::Result<ClientResponse> {
        headers.extend(self.identity());
        let url = self.address.url(path);
        match timeout(self.wait_max, self.client.request(method, &url, headers, body)).await {
            Ok(Ok(response)) => Ok(response),
            Ok(Err(error @ ClientError::Connect { .. })) => {
                Err(cause(error).context(format!("cannot reach {}", self.name())))
            }
            Ok(Err(error)) => Err(cause(error).context(format!("{} does not answer", self.name()))),
            Err(_) => bail!("{} does not answer within {} (--timeout)", self.name(), self.wait()),
        }
    }

    fn identity(&self) -> Option<(header::HeaderName, header::HeaderValue)> {
        self.authorization.clone().map(|value| (header::AUTHORIZATION, value))
    }

    /// Makes an error of an answer that does not give what was asked for.
    async fn accepted(&self, response: ClientResponse) -> anyhow::Result<ClientResponse> {
        let status = response.status;
        if status.is_success() {
            return Ok(response);
        }
        // A daemon that was named is more likely to be another server.
        if status == StatusCode::NOT_FOUND && self.flag.is_empty() {
            bail!(NotFound(self.name()));
        }
        if status == StatusCode::UNAUTHORIZED {
            bail!("{} wants to know who this is: name and secret are --principal and --secret", self.name());
        }
        let text = self.read(response).await?;
        let text = crate::output::plain(String::from_utf8_lossy(&text).trim());
        bail!("{} answers {status}{}{text}", self.name(), if text.is_empty() { "" } else { ": " })
    }

    /// All of an answer.
    pub(crate) async fn read(&self, mut response: ClientResponse) -> anyhow::Result<Vec<u8>> {
        let mut answer = Vec::new();
        while let Some(chunk) = self.chunk(&mut response).await? {
            if answer.len() + chunk.len() > ANSWER_BYTES_MAX {
                bail!("the answer of {} is longer than {ANSWER_BYTES_MAX} bytes", self.name());
            }
            answer.extend(chunk);
        }
        Ok(answer)
    }

    fn name(&self) -> String {
        format!("the {} at {}{}", self.role, self.address, self.flag)
    }

    fn wait(&self) -> String {
        stout::duration::format(self.wait_max)
    }
}

/// What is at the bottom of an error: the layers between repeat what we say better.
fn cause(error: ClientError) -> anyhow::Error {
    let error = anyhow::Error::new(error);
    anyhow::anyhow!("{}", error.root_cause())
}
