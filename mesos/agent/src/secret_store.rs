//! Resolves secret references with the leading master's store.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use libprocess::http::{Client, HeaderMap, Method};
use libprocess::{Clock, Node};
use mesos_coordination::MasterDetector;
use mesos_daemon::security::client_of;
use mesos_daemon::security::secrets::{Lookup, RESOLVE_ROUTE};
use mesos_modules::wire::{ResolveSecretRequest, ResolveSecretResponse};
use mesos_modules::{Request, Requester, Response, SecretResolver, Secrets, Status, async_trait};
use stout::error::chain;
use tokio::sync::watch;

use crate::registration::watch_leader;

/// Long enough for a master failover, and shorter than the default `--executor_registration_timeout`.
const TIMEOUT: Duration = Duration::from_secs(45);
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
const RESPONSE_BYTES_MAX: usize = 1 << 20;

/// The client of the store.
pub(crate) struct SecretStore {
    client: Client,
    clock: Clock,
    leader: watch::Receiver<Option<SocketAddr>>,
}

/// The reason that an attempt has failed.
enum Failure {
    Temporary(String),
    Final(String),
}

impl SecretStore {
    pub(crate) fn new(node: &Node, detector: &dyn MasterDetector) -> Arc<Self> {
        Arc::new(Self {
            client: client_of(node),
            clock: node.clock().clone(),
            leader: watch_leader(detector),
        })
    }

    /// Returns a resolver for the agent with this ID.
    pub(crate) fn resolver(self: &Arc<Self>, agent_id: &str) -> Secrets {
        Secrets::new(
            "built-in",
            Arc::new(Resolver { store: Arc::clone(self), agent_id: agent_id.to_owned() }),
        )
    }

    async fn get(&self, lookup: &Lookup) -> Result<Vec<u8>, String> {
        let started = self.clock.now();
        loop {
            let attempt = self.clock.timeout(ATTEMPT_TIMEOUT, self.attempt(lookup)).await;
            let problem = match attempt {
                Some(Ok(value)) => return Ok(value),
                Some(Err(Failure::Final(problem))) => return Err(problem),
                Some(Err(Failure::Temporary(problem))) => problem,
                None => "the master does not respond".to_owned(),
            };
            if self.clock.now() - started > TIMEOUT || self.clock.sleep(RETRY_INTERVAL).await.is_err() {
                return Err(problem);
            }
        }
    }

    async fn attempt(&self, lookup: &Lookup) -> Result<Vec<u8>, Failure> {
        let leader = *self.leader.borrow();
        let leader = leader.ok_or_else(|| Failure::Temporary("there is no leading master".to_owned()))?;
        let body = serde_json::to_vec(lookup).map_err(|error| Failure::Final(error.to_string()))?;
        let url = format!("https://{leader}/master/{RESOLVE_ROUTE}");
        let temporary = |error| Failure::Temporary(chain(&error));
        let response =
            self.client.request(Method::POST, &url, HeaderMap::new(), body).await.map_err(temporary)?;
        let status = response.status;
        let body = response.bytes(RESPONSE_BYTES_MAX).await.map_err(temporary)?;
        let problem = || format!("{} ({status})", String::from_utf8_lossy(&body));
        match status.as_u16() {
            200 => Ok(body.to_vec()),
            307 | 503 => Err(Failure::Temporary(problem())),
            _ => Err(Failure::Final(problem())),
        }
    }
}

struct Resolver {
    store: Arc<SecretStore>,
    agent_id: String,
}

#[async_trait]
impl SecretResolver for Resolver {
    async fn resolve_secret(
        &self,
        request: Request<ResolveSecretRequest>,
    ) -> Result<Response<ResolveSecretResponse>, Status> {
        let requester = Requester::of(&request);
        let role =
            requester.role.ok_or_else(|| Status::permission_denied("a standalone container has no role"))?;
        let reference = request.into_inner().secret.and_then(|secret| secret.reference).unwrap_or_default();
        if reference.key.is_some() {
            return Err(Status::invalid_argument("a secret in the master's store has no keys"));
        }
        let lookup = Lookup {
            agent_id: self.agent_id.clone(),
            principal: requester.principal,
            role,
            name: reference.name,
        };
        let value = self.store.get(&lookup).await.map_err(Status::unknown)?;
        Ok(Response::new(ResolveSecretResponse { value }))
    }
}
