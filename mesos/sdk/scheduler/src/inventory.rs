//! Reads what the master knows about a framework, for a scheduler that has lost its own state, and what it knows
//! about the agents.

use std::time::Duration;

use bytes::Bytes;
use libprocess::http::{self, ClientResponse, HeaderMap, Method, StatusCode, header};
use libprocess::{Future, Node, Upid};
use mesos_api::ContentType;
use mesos_api::ext::v1::AgentDirectory;
use mesos_api::v1::master::response::GetState;
use mesos_api_client::STREAM_ID;
use mesos_coordination::{LEADER_HEADER, MasterAddress};
use stout::error::chain;

use crate::subscription::{addresses, authorization, describe, leader, origin, resolved};
use crate::{Config, Driver};

const PATH: &str = "/master/api/ext/v1/scheduler/inventory";
const DIRECTORY_PATH: &str = "/master/api/ext/v1/scheduler/agents";
const SUBSCRIPTION_REQUIRED: &str = "mesos-subscription-required";
const LEADER_TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
const RESPONSE_BYTES_MAX: usize = 1 << 30;
const ERROR_BYTES_MAX: usize = 4 << 10;
const REDIRECTS_MAX: usize = 3;

/// The parts of the inventory to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Scope {
    /// The agents. Their `total_resources` has only the persistent volumes of the roles that the principal may use.
    Agents,
    /// Also the frameworks with the configured name and principal, and their tasks.
    AgentsAndTasks,
    /// The same, but each task has only its IDs and its state.
    AgentsAndTaskIds,
}

/// Why the inventory could not be read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// No leading master has responded. Another attempt may succeed.
    Unavailable(String),
    /// The master denies the request or, like Apache Mesos, does not support it.
    Refused(String),
    /// The master hides its state from anonymous callers without a current subscription. Only a [`Reader`] reports this.
    NeedsSubscription(String),
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (Self::Unavailable(text) | Self::Refused(text) | Self::NeedsSubscription(text)) = self;
        f.write_str(text)
    }
}

impl std::error::Error for Error {}

impl Error {
    /// Returns the error for a caller that will not subscribe.
    fn without_subscription(self) -> Self {
        match self {
            Self::NeedsSubscription(text) => Self::Refused(text),
            other => other,
        }
    }
}

/// Reads the inventory from the leading master, with the address and credential in `config`. This needs no
/// subscription.
pub fn read(node: &Node, config: &Config, scope: Scope) -> Future<Result<GetState, Error>> {
    Reader::new(node, config).read(scope).then(|outcome| outcome.map_err(Error::without_subscription))
}

/// Reads the state, the release and the features of each agent, including the absent ones. Like [`read`], this needs
/// no subscription.
pub fn directory(node: &Node, config: &Config) -> Future<Result<AgentDirectory, Error>> {
    Reader::new(node, config).directory().then(|outcome| outcome.map_err(Error::without_subscription))
}

/// Like [`read`] and [`directory`], for a scheduler that can subscribe if the master hides its state.
#[derive(Debug)]
pub struct Reader<'a> {
    node: &'a Node,
    config: &'a Config,
    driver: Option<Driver>,
}

impl<'a> Reader<'a> {
    /// Creates a reader with the address and credential in `config`.
    pub fn new(node: &'a Node, config: &'a Config) -> Self {
        Self { node, config, driver: None }
    }

    /// Sends the stream ID of this driver's subscription with each request, while there is one.
    #[must_use]
    pub fn with_subscription(self, driver: Driver) -> Self {
        Self { driver: Some(driver), ..self }
    }

    /// Reads the inventory from the leading master.
    pub fn read(&self, scope: Scope) -> Future<Result<GetState, Error>> {
        let mut query = url::form_urlencoded::Serializer::new(String::new());
        if scope != Scope::Agents {
            query.append_pair("name", &self.config.framework.name);
        }
        if scope == Scope::AgentsAndTaskIds {
            query.append_pair("tasks", "ids");
        }
        fetch(self, format!("{PATH}?{}", query.finish())).then(decode)
    }

    /// Reads the directory of agents from the leading master.
    pub fn directory(&self) -> Future<Result<AgentDirectory, Error>> {
        fetch(self, DIRECTORY_PATH.to_owned()).then(decode)
    }
}

fn decode<M: mesos_api::Message>(body: Result<Bytes, Error>) -> Result<M, Error> {
    ContentType::Protobuf.decode(&body?).map_err(|error| Error::Refused(chain(&error)))
}

fn fetch(reader: &Reader<'_>, target: String) -> Future<Result<Bytes, Error>> {
    let Reader { node, config, driver } = reader;
    let trusted_servers = node.access_policy().and_then(|policy| policy.trusted_servers());
    let mut headers = HeaderMap::new();
    headers.insert(header::ACCEPT, header::HeaderValue::from_static(ContentType::Protobuf.name()));
    match authorization(config.token.as_ref(), config.credential.as_ref()) {
        Ok(value) => headers.extend(value.map(|value| (header::AUTHORIZATION, value))),
        Err(problem) => return Future::ready(Err(Error::Unavailable(problem))),
    }
    let mut request = Request {
        client: http::Client::builder()
            .tls_from_environment()
            .trust_servers(trusted_servers)
            .access_policy(node.access_policy())
            .build(),
        uses_address: trusted_servers.is_some(),
        headers,
        target,
    };
    let own = Node::clone(node);
    let master = config.master.clone();
    let driver = driver.clone();
    node.run(async move {
        if let Some(driver) = driver
            && let Some(stream_id) = driver.stream_id().await
            && let Ok(value) = header::HeaderValue::from_str(&stream_id)
        {
            request.headers.insert(STREAM_ID, value);
        }
        let mut outcome = Err(Error::Unavailable("no master is configured".to_owned()));
        for master in addresses(&locate(&own, &master).await?) {
            let timed_out = Error::Unavailable(format!("{} has not responded", origin(&master)));
            outcome =
                tokio::time::timeout(RESPONSE_TIMEOUT, request.send(master)).await.unwrap_or(Err(timed_out));
            if !matches!(outcome, Err(Error::Unavailable(_))) {
                break;
            }
        }
        outcome
    })
}

/// Returns the address of a master, which may redirect to the leader.
async fn locate(node: &Node, master: &str) -> Result<String, Error> {
    if !["zk://", "file://"].iter().any(|scheme| master.trim_start().starts_with(scheme)) {
        return Ok(master.to_owned());
    }
    match master.parse::<MasterAddress>().map_err(|error| Error::Refused(error.to_string()))? {
        MasterAddress::Standalone(address) => Ok(address),
        MasterAddress::ZooKeeper(url) => match mesos_coordination::find(node, &url, LEADER_TIMEOUT).await {
            Ok(leader) => Ok(leader.pid.address().to_string()),
            Err(error) => Err(Error::Unavailable(error.to_string())),
        },
    }
}

/// Returns whether repeating the request would not help.
fn is_refusal(status: StatusCode) -> bool {
    status.is_client_error() && !matches!(status, StatusCode::REQUEST_TIMEOUT | StatusCode::TOO_MANY_REQUESTS)
}

struct Request {
    client: http::Client,
    /// Whether masters are identified by their IP addresses.
    uses_address: bool,
    headers: HeaderMap,
    target: String,
}

impl Request {
    async fn send(&self, master: String) -> Result<Bytes, Error> {
        let response = self.get_from_leader(master).await?;
        let status = response.status;
        if status == StatusCode::OK {
            return response
                .bytes(RESPONSE_BYTES_MAX)
                .await
                .map_err(|error| Error::Unavailable(describe(&error)));
        }
        let needs_subscription = response.header(SUBSCRIPTION_REQUIRED).is_some();
        let body = response.bytes(ERROR_BYTES_MAX).await.unwrap_or_default();
        let text = format!("the master responded with {status} {}", String::from_utf8_lossy(&body).trim());
        let text = text.trim_end().to_owned();
        if needs_subscription {
            return Err(Error::NeedsSubscription(text));
        }
        Err(if is_refusal(status) { Error::Refused(text) } else { Error::Unavailable(text) })
    }

    async fn get_from_leader(&self, master: String) -> Result<ClientResponse, Error> {
        let mut master = origin(&if self.uses_address { resolved(master).await } else { master });
        // A master that is starting has no routes yet, which must not be taken for a lack of support.
        if self.get(&master, "/master/health").await?.status != StatusCode::OK {
            return Err(Error::Unavailable(format!("{master} is not a running master")));
        }
        let mut response = self.get(&master, &self.target).await?;
        for _ in 0..REDIRECTS_MAX {
            if response.status != StatusCode::TEMPORARY_REDIRECT {
                break;
            }
            let by_name = response.header("location").and_then(|location| leader(&master, location));
            let pid = response.header(LEADER_HEADER).and_then(|pid| pid.parse::<Upid>().ok());
            let by_address = pid.and_then(|pid| leader(&master, &format!("//{}", pid.address())));
            // Either form may not work from here.
            let mut outcome = Err(Error::Unavailable(format!("{master} did not redirect to a leader")));
            for candidate in by_address.into_iter().chain(by_name) {
                outcome = self.get(&candidate, &self.target).await;
                if outcome.is_ok() {
                    master = candidate;
                    break;
                }
            }
            response = outcome?;
        }
        Ok(response)
    }

    async fn get(&self, master: &str, target: &str) -> Result<ClientResponse, Error> {
        let url = format!("{master}{target}");
        let response = self.client.request(Method::GET, &url, self.headers.clone(), "").await;
        response.map_err(|error| Error::Unavailable(describe(&error)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rate_limit_timeout_and_server_error_are_temporary() {
        let refuses = |code| is_refusal(StatusCode::from_u16(code).unwrap());
        assert_eq!([401, 403, 404].map(refuses), [true; 3]);
        assert_eq!([408, 429, 500, 503].map(refuses), [false; 4]);
    }
}
