//! The handlers of the routes under `/access`.

use std::io;
use std::sync::Arc;
use std::time::Instant;

use futures::FutureExt;
use futures::future::{BoxFuture, try_join_all};
use libprocess::http::{HeaderMap, Method, Reply, Request, Response, Route};
use libprocess::{Context, Node};
use mesos_auth::{ON_BEHALF_OF, Role};
use mesos_authority::{SignedPolicy, Token};
use mesos_os::LocalPeer;
use serde::Serialize;
use serde::de::DeserializeOwned;
use stout::error::chain;
use tracing::{info, warn};

use super::{
    Access, AccessProcess, CLOSE_PATH, DETAILS_PATH, Details, ENROL_PATH, Enrolment, FOUND_PATH, MOVE_PATH,
    Move, PATH_PREFIX, REOPEN_PATH, STATUS_PATH, TRUST_PATH,
};
use crate::security::gate::{Gate, Networks, Stage};
use crate::security::{client_of, joining};

const BODY_BYTES_MAX: usize = 4 << 20;

type Outcome = Result<Response, Response>;
type Handler = fn(Call) -> BoxFuture<'static, Outcome>;

const ROUTES: [(&str, Method, &str, Handler); 7] = [
    (DETAILS_PATH, Method::GET, "Lists the clients that closing would cut off.", |it| it.details().boxed()),
    (FOUND_PATH, Method::POST, "Makes a master create the cluster's authority (POST).", |it| {
        it.found().boxed()
    }),
    (ENROL_PATH, Method::POST, "Makes an open daemon join an authority (POST).", |it| it.enrol().boxed()),
    (TRUST_PATH, Method::POST, "Stores trusted networks (POST).", |it| it.trust().boxed()),
    (MOVE_PATH, Method::POST, "Moves the connections to other members to TLS (POST).", |it| {
        it.relink().boxed()
    }),
    (CLOSE_PATH, Method::POST, "Closes a daemon that has joined (POST).", |it| it.close().boxed()),
    (REOPEN_PATH, Method::POST, "Opens a closed daemon to everyone (POST).", |it| it.reopen().boxed()),
];

pub(super) fn install(cx: &mut Context<AccessProcess>) {
    let route = |path: &str| Route::new(path.trim_start_matches(PATH_PREFIX)).body_bytes_max(BODY_BYTES_MAX);
    let node = cx.node().clone();
    cx.serve_with(
        route(STATUS_PATH).help("Returns whom the daemon admits, as JSON."),
        move |request: Request| {
            let outcome = require(&Method::GET, &request).and_then(|()| json(&Access::of(&node)));
            outcome.unwrap_or_else(|refusal| refusal)
        },
    );
    let started = Instant::now();
    for (path, method, help, handler) in ROUTES {
        let node = cx.node().clone();
        cx.serve_with(route(path).help(help), move |request: Request| {
            let call = require(&method, &request).and_then(|()| Call::new(&node, started, request));
            let outcome = async move { handler(call?).await };
            Reply::later(outcome.map(|outcome| outcome.unwrap_or_else(|refusal| refusal)))
        });
    }
}

/// A request to a daemon that is closed, or open because of its inherited state.
struct Call {
    node: Node,
    /// When the daemon started.
    started: Instant,
    gate: Arc<Gate>,
    request: Request,
}

impl Call {
    fn new(node: &Node, started: Instant, request: Request) -> Result<Self, Response> {
        let gate = Gate::of(node).filter(|gate| gate.stage() != Stage::Open).cloned();
        let gate = gate.ok_or_else(|| Response::conflict("This daemon's flags decide whom it admits"))?;
        Ok(Self { node: node.clone(), started, gate, request })
    }

    async fn details(self) -> Outcome {
        // An open daemon shows more than this to everyone.
        if self.gate.is_closed() {
            self.require_owner_or_master().await?;
        }
        let revision = self.blocking(|gate| {
            let policy = gate.directory().map(SignedPolicy::read).transpose()?.flatten();
            policy.map(|policy| Ok(policy.contents()?.revision)).transpose()
        });
        let mut visitors = self.gate.visitors().await;
        if self.gate.role() == Role::Agent {
            // Executors keep working.
            let others = self.blocking(move |_| {
                visitors.retain(|visitor| !LocalPeer::is_address_of_container(visitor.ip));
                Ok(visitors)
            });
            visitors = others.await?;
        }
        json(&Details {
            uptime: self.started.elapsed(),
            policy_revision: revision.await?,
            directory: self.gate.directory().and_then(|directory| std::path::absolute(directory).ok()),
            visitors,
        })
    }

    async fn found(self) -> Outcome {
        if !self.is_from_owner().await {
            return Err(Response::forbidden("Only the master's user and root may do this, on its machine"));
        }
        if self.gate.role() != Role::Master {
            return Err(Response::conflict("Only a master can create the authority"));
        }
        let directory =
            joining::found(&self.node).await.map_err(|error| Response::conflict(chain(&error)))?;
        json(&std::path::absolute(directory).map_err(|error| failed(&error))?)
    }

    /// Anyone may ask, because anyone can run commands through an open daemon.
    async fn enrol(self) -> Outcome {
        if self.gate.is_closed() {
            return Err(Response::conflict("This daemon is closed; restart it with --join"));
        }
        let Enrolment { token } = self.parse()?;
        // Any other text would be taken for the path of a file.
        if !Token::looks_like(&token) {
            return Err(Response::bad_request("This is not a token"));
        }
        let token = Token::read(&token).map_err(|error| Response::bad_request(error.to_string()))?;
        if self.gate.membership().is_some() {
            return Err(Response::conflict("This daemon has joined an authority already"));
        }
        joining::join(&self.node, &token).await.map_err(|error| Response::conflict(error.to_string()))?;
        info!(peer = %self.request.peer, "joined the cluster's authority on request");
        self.status()
    }

    async fn trust(self) -> Outcome {
        self.require_owner_or_master().await?;
        let networks: Networks = self.parse()?;
        let stored = networks.clone();
        self.blocking(move |gate| gate.store_trusted_networks(stored)).await?;
        info!(peer = %self.request.peer, %networks, "stored the trusted networks");
        self.status()
    }

    async fn relink(self) -> Outcome {
        self.require_owner_or_master().await?;
        self.require_membership()?;
        let Move { servers, agents } = self.parse()?;
        // A connection that fails would break its links, and one that falls back to plain text would fail later.
        let client = &client_of(&self.node);
        let greet = |server| async move {
            let url = format!("https://{server}/health");
            let response = client.request(Method::GET, &url, HeaderMap::new(), "").await;
            response.map(drop).map_err(|error| Response::conflict(chain(&error)))
        };
        try_join_all(servers.iter().filter(|server| **server != self.node.address()).map(greet)).await?;
        servers.iter().chain(&agents).for_each(|member| self.node.reconnect(*member));
        self.gate.renew_connections();
        self.status()
    }

    async fn close(self) -> Outcome {
        self.require_owner_or_master().await?;
        self.require_membership()?;
        self.blocking(Gate::close).await?;
        info!(peer = %self.request.peer, "this daemon is now closed");
        self.status()
    }

    async fn reopen(self) -> Outcome {
        self.require_owner_or_master().await?;
        if self.gate.directory().is_none() {
            return Err(Response::conflict("This daemon keeps no state; start it with --profile=open"));
        }
        self.blocking(Gate::reopen).await?;
        warn!(peer = %self.request.peer, "this daemon is now open to everyone");
        self.status()
    }

    async fn is_from_owner(&self) -> bool {
        let Request { connection, headers, principal, .. } = &self.request;
        principal.is_none()
            && !self.request.is_forwarded()
            && !headers.contains_key(ON_BEHALF_OF)
            && self.gate.caller(connection).await.is_owner
    }

    async fn require_owner_or_master(&self) -> Result<(), Response> {
        let is_master =
            matches!(self.request.certificate.as_deref().and_then(Role::of), Some((Role::Master, _)));
        if is_master && !self.request.headers.contains_key(ON_BEHALF_OF) || self.is_from_owner().await {
            return Ok(());
        }
        Err(Response::forbidden(
            "Only this daemon's owners and the masters may do this: use 'mesos security close'",
        ))
    }

    fn require_membership(&self) -> Result<(), Response> {
        self.gate
            .membership()
            .map(drop)
            .ok_or_else(|| Response::conflict("This daemon has not joined an authority"))
    }

    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Gate) -> io::Result<T> + Send + 'static,
    ) -> Result<T, Response> {
        let gate = Arc::clone(&self.gate);
        let done = self.node.run_blocking(move || work(&gate)).await;
        done.map_err(|error| failed(&error))?.map_err(|error| failed(&error))
    }

    fn parse<T: DeserializeOwned>(&self) -> Result<T, Response> {
        // The parser's message can quote a token.
        serde_json::from_slice(&self.request.body)
            .map_err(|_| Response::bad_request("The request's body is invalid"))
    }

    fn status(&self) -> Outcome {
        json(&Access::of(&self.node))
    }
}

fn require(method: &Method, request: &Request) -> Result<(), Response> {
    match request.method == method {
        true => Ok(()),
        false => Err(Response::method_not_allowed(&[method.as_str()], &request.method)),
    }
}

fn json(body: &impl Serialize) -> Outcome {
    serde_json::to_vec(body).map(Response::json).map_err(|error| failed(&error))
}

fn failed(error: &impl std::fmt::Display) -> Response {
    Response::internal_server_error(error.to_string())
}
