//! The routes under `/security`.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use libprocess::http::{Method, Reply, Request, Response, Route};
use libprocess::{Context, Node};
use mesos_auth::Role;
use mesos_authority::{InstallError, SignedPolicy};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tracing::info;

use super::{
    AgentCount, BODY_BYTES_MAX, CERTIFICATE_ROUTE, Comparison, Directory, POLICY_ROUTE, PUBLISH_ROUTE,
    REQUESTS_PER_SECOND, Renewal, Shared, SyncProcess, Version,
};
use crate::requests::Audit;

/// How long a response waits for the number of agents.
const COUNT_TIMEOUT: Duration = Duration::from_secs(1);

pub(in crate::security) type Outcome = Result<Response, Response>;
type Handler = fn(Server, Request) -> BoxFuture<'static, Outcome>;

#[derive(Clone)]
struct Server {
    node: Node,
    directory: Arc<Directory>,
    agent_count: Arc<OnceLock<AgentCount>>,
}

pub(super) fn install(
    cx: &mut Context<SyncProcess>,
    role: Role,
    shared: &Arc<Shared>,
    agent_count: &Arc<OnceLock<AgentCount>>,
) {
    let node = cx.node().clone();
    let mut serve = |path: &str, help: &'static str, handler: Handler| {
        let (node, shared, agent_count) = (node.clone(), Arc::clone(shared), Arc::clone(agent_count));
        let route = Route::new(path).help(help).body_bytes_max(BODY_BYTES_MAX).cancel_on_disconnect();
        cx.serve_with(route, move |request: Request| {
            let server = shared.directory(&node).map(|directory| Server {
                node: node.clone(),
                directory,
                agent_count: Arc::clone(&agent_count),
            });
            Reply::later(async move {
                let Some(server) = server else {
                    return Response::not_found().with_text("This daemon has not joined an authority");
                };
                handler(server, request).await.unwrap_or_else(|refusal| refusal)
            })
        });
    };
    serve(
        "status",
        "Returns the state of the daemon's policy and certificate as JSON.",
        |server, request| {
            async move { require(Method::GET, &request).and_then(|()| json(&server.directory.status())) }
                .boxed()
        },
    );
    if role != Role::Master {
        return;
    }
    serve(PUBLISH_ROUTE, "Installs a policy that the cluster's CA has signed (POST).", |server, request| {
        server.publish(request).boxed()
    });
    serve(POLICY_ROUTE, "Exchanges the security policy with a daemon (POST).", |server, request| {
        server.compare(request).boxed()
    });
    serve(CERTIFICATE_ROUTE, "Renews a daemon's certificate (POST).", |server, request| {
        server.renew(request).boxed()
    });
}

impl Server {
    /// The policy's signature is its authorization.
    async fn publish(self, request: Request) -> Outcome {
        let unsigned =
            |_| Response::forbidden("This endpoint requires a policy that the cluster's CA has signed");
        let policy: SignedPolicy = parse(&request).map_err(unsigned)?;
        Audit::new(&request, "PUBLISH_POLICY", policy.digest()).of(self.install(policy)).await?;
        json(&self.directory.status())
    }

    async fn compare(self, request: Request) -> Outcome {
        self.directory.daemon_of(&request).ok_or_else(not_a_daemon)?;
        let theirs: Comparison = parse(&request)?;
        if let Some((seat, policy)) = Shared::of(&self.node).seat().zip(theirs.policy.clone()) {
            seat.reconcile(&self.node, policy).await.map_err(failed)?;
        }
        if let Some(policy) = theirs.policy.filter(|_| theirs.revision > self.directory.revision()) {
            self.install(policy).await?;
        }
        let interval = self.interval().await;
        let policy = self.directory.policy_after(theirs.revision);
        let Version { revision, digest } = self.directory.status().policy;
        json(&Comparison { revision, policy, digest: Some(digest), interval })
    }

    /// Returns the time between a daemon's requests at which all agents together stay within the rate.
    async fn interval(&self) -> Option<Duration> {
        let count = self.agent_count.get()?;
        let agents = self.node.clock().timeout(COUNT_TIMEOUT, count()).await.flatten()?;
        Duration::try_from_secs_f64(agents as f64 / REQUESTS_PER_SECOND).ok()
    }

    async fn renew(self, request: Request) -> Outcome {
        let old = Arc::clone(self.directory.daemon_of(&request).ok_or_else(not_a_daemon)?);
        let Renewal { public_key } = parse(&request)?;
        let principal = old.common_name.clone();
        let renewed = self.node.run_blocking(move || self.directory.renew(&old, &public_key));
        let chain = renewed.await.map_err(failed)?.map_err(failed)?;
        let chain = chain
            .ok_or_else(|| Response::conflict("the masters have no CA; see 'mesos security delegate'"))?;
        info!(principal, peer = %request.peer, "renewed a daemon's certificate");
        Ok(Response::text(chain))
    }

    async fn install(&self, policy: SignedPolicy) -> Result<(), Response> {
        let directory = Arc::clone(&self.directory);
        let installed = self.node.run_blocking(move || directory.install_policy(&policy));
        installed.await.map_err(failed)?.map_err(|error| match error {
            InstallError::Signature => Response::forbidden(error.to_string()),
            InstallError::Outdated { .. } => Response::conflict(error.to_string()),
            _ => failed(error),
        })
    }
}

fn require(method: Method, request: &Request) -> Result<(), Response> {
    match request.method == method {
        true => Ok(()),
        false => Err(Response::method_not_allowed(&[method.as_str()], &request.method)),
    }
}

pub(in crate::security) fn parse<T: DeserializeOwned>(request: &Request) -> Result<T, Response> {
    require(Method::POST, request)?;
    serde_json::from_slice(&request.body)
        .map_err(|error| Response::bad_request(format!("invalid request: {error}")))
}

pub(in crate::security) fn json(body: &impl Serialize) -> Outcome {
    serde_json::to_vec(body).map(Response::json).map_err(failed)
}

fn not_a_daemon() -> Response {
    Response::forbidden("This endpoint requires the certificate of a master, an agent or a job server")
}

pub(in crate::security) fn failed(error: impl std::fmt::Display) -> Response {
    Response::internal_server_error(error.to_string())
}
