//! HTTP over Unix domain sockets.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::task::{Context, Poll};

use tokio::net::{UnixListener, UnixStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tracing::warn;

use super::server::connection::{Server, serve_connection};
use super::server::peer::Transport;
use super::server::{ACCEPT_RETRY_WAIT, log_panic};
use super::{Admission, Delivery, Inbound, Incoming, Limits, PeerProcess, Reply, Request, Response, Service};

impl Transport for UnixStream {
    fn describe(&self, peer: SocketAddr) -> Inbound {
        let mut inbound = Inbound::new(peer, None, false);
        inbound.process = self.peer_cred().ok().and_then(|credentials| {
            let id = credentials.pid()?.try_into().ok()?;
            Some(PeerProcess {
                id,
                user: credentials.uid(),
                accepted: tokio::time::Instant::now().into_std(),
            })
        });
        inbound
    }

    fn reset(&self) {}

    fn poll_first_byte(&self, context: &mut Context<'_>) -> Poll<()> {
        self.poll_read_ready(context).map(drop)
    }

    /// This orders messages, which are not accepted here.
    fn unread_bytes_max(&self) -> usize {
        0
    }
}

/// A service that is restricted to requests for some paths.
struct Restricted {
    service: Arc<dyn Service>,
    paths: Vec<String>,
}

impl Service for Restricted {
    fn message(&self, _: Incoming) -> Delivery {
        Delivery::NoSuchProcess
    }

    fn admit(&self, request: &mut Request) -> Admission {
        match self.paths.contains(&request.path) {
            true => self.service.admit(request),
            false => Admission::Refused(Response::not_found()),
        }
    }

    fn route(&self, request: Box<Request>) -> Reply {
        self.service.route(request)
    }
}

pub(crate) async fn serve(
    listener: UnixListener,
    paths: Vec<String>,
    service: Arc<dyn Service>,
    limits: Limits,
    stopped: watch::Receiver<bool>,
) {
    let server = Server::new(Arc::new(Restricted { service, paths }), limits);
    let (mut connections, mut stop) = (JoinSet::new(), stopped.clone());
    loop {
        let accepted = tokio::select! {
            _ = stop.wait_for(|stopped| *stopped) => return,
            Some(ended) = connections.join_next() => {
                log_panic(ended);
                continue;
            }
            accepted = listener.accept(), if connections.len() < server.limits.connections_max => accepted,
        };
        match accepted {
            Ok((stream, _)) => {
                let address = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
                connections.spawn(serve_connection(stream, address, Arc::clone(&server), stopped.clone()));
            }
            Err(error) => {
                warn!(%error, "failed to accept a connection");
                tokio::time::sleep(ACCEPT_RETRY_WAIT).await;
            }
        }
    }
}
