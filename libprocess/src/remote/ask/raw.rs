//! Requests that a router passes on to actors without decoding them.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::RwLock;
use tracing::error;

use super::error::AskError;
use super::server::{IncomingRequest, canceled_while_queued};
use super::wire;
use crate::address::Ticket;
use crate::bounded::{Capacity, Refused};
use crate::runner::Body;
use crate::{Address, Node, Process, SpawnError, panic};

pub(super) type Router = Arc<dyn Fn(RawRequest) + Send + Sync>;

/// The routers of a node, by id.
#[derive(Default)]
pub(in crate::remote) struct Routers(RwLock<HashMap<String, Router>>);

impl Routers {
    pub(super) fn get(&self, id: &str) -> Option<Router> {
        self.0.read().get(id).cloned()
    }

    pub(super) fn clear(&self) {
        // They are dropped outside the lock, because they may hold requests.
        let _routers = std::mem::take(&mut *self.0.write());
    }
}

/// An encoded request that a [router](Node::install_router) has received. Dropping it replies with
/// [`AskError::Abandoned`].
pub struct RawRequest(pub(super) IncomingRequest);

/// A condition for a [forwarded](RawRequest::forward) request. It is dropped when the request has been rejected or
/// its handler has finished, so it can also count the requests in flight.
///
/// If the handler [defers its reply](crate::Context::install_request_future), it is kept while the caller waits for
/// that, unless the actor [replies when it stops](Process::REPLIES_WHEN_STOPPING).
pub trait Admission: Send + 'static {
    /// Called on the actor, immediately before the handler.
    ///
    /// # Errors
    ///
    /// An error becomes the reply, and the handler does not run.
    fn check(&self) -> Result<(), AskError>;
}

impl Admission for () {
    fn check(&self) -> Result<(), AskError> {
        Ok(())
    }
}

impl Node {
    /// Passes the [asks](crate::remote::RemotePid::ask_raw) for `id` to `router`, which can answer them or forward them
    /// to any actor of this node. Deadlines and cancellation reach that actor.
    ///
    /// The router runs on the thread that receives the request, and must not block. An actor with the same id takes
    /// precedence. In a graceful shutdown, it receives requests until the [handovers](Node::add_handover) have finished.
    ///
    /// ```
    /// use std::time::Duration;
    ///
    /// use libprocess::keyed::Keyed;
    /// use libprocess::remote::{Json, RemotePid, Request};
    /// use libprocess::{Context, Node, Process, Upid};
    ///
    /// #[derive(serde::Serialize, serde::Deserialize)]
    /// struct Greet;
    ///
    /// impl Request for Greet {
    ///     const NAME: &'static str = "Greet";
    ///     type Reply = String;
    ///     type Codec = Json;
    /// }
    ///
    /// struct User(String);
    ///
    /// impl Process for User {
    ///     fn initialize(&mut self, cx: &mut Context<Self>) {
    ///         cx.install_request(|user, _cx, Greet| format!("I am {}", user.0));
    ///     }
    /// }
    ///
    /// # libprocess::run(async {
    /// # let node = Node::builder().start().await?;
    /// let users = Keyed::builder(Duration::from_secs(60), |name: &String| User(name.clone())).spawn(&node);
    /// node.install_router("users", move |request| {
    ///     let user = users.get(String::from_utf8_lossy(request.payload()).into_owned());
    ///     request.with_content(Greet::NAME.into(), "null".into()).forward(&user, ());
    /// })?;
    /// let router = RemotePid::new(&node, Upid::new("users", node.address()));
    /// assert_eq!(router.ask_raw("GreetUser", "ann".into()).await?, r#""I am ann""#);
    /// # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if the id is empty or another router has it, or if the node is shutting down.
    #[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
    pub fn install_router(
        &self,
        id: &str,
        router: impl Fn(RawRequest) + Send + Sync + 'static,
    ) -> Result<(), SpawnError> {
        self.add_router(id, Arc::new(router))
    }

    fn add_router(&self, id: &str, router: Router) -> Result<(), SpawnError> {
        let mut routers = self.remote().routers.0.write();
        if id.is_empty() {
            return Err(SpawnError::EmptyId);
        }
        if self.is_closing() {
            return Err(SpawnError::ShuttingDown);
        }
        if routers.contains_key(id) {
            return Err(SpawnError::IdInUse(id.to_owned()));
        }
        routers.insert(id.to_owned(), router);
        Ok(())
    }

    /// Removes a [router](Node::install_router), if there is one with this id.
    #[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
    pub fn remove_router(&self, id: &str) {
        let _router = self.remote().routers.0.write().remove(id);
    }
}

impl RawRequest {
    pub(super) fn route(self, router: &Router) {
        if let Err(panic) = panic::catch(|| router(self)) {
            error!(panic = panic.text(), "a router of requests panicked");
        }
    }

    /// Returns the name that selects the handler.
    pub fn name(&self) -> &Bytes {
        &self.0.name
    }

    /// Returns the encoded request.
    pub fn payload(&self) -> &Bytes {
        &self.0.payload
    }

    /// Replaces the name and the payload, such as with those of a request inside an envelope.
    #[must_use]
    pub fn with_content(mut self, name: Bytes, payload: Bytes) -> Self {
        self.0.name = name;
        self.0.payload = payload;
        self
    }

    /// Returns whether the caller has canceled the request or is disconnected, or the deadline has passed.
    pub fn is_canceled(&self) -> bool {
        self.0.reply.discard_requested()
    }

    /// Sends an encoded reply.
    pub fn reply(self, payload: Bytes) {
        self.0.reply.set(wire::payload(payload).map_err(AskError::InvalidReply));
    }

    /// Fails the ask. Errors that only a caller can have, such as a timeout, arrive as [`AskError::Abandoned`].
    pub fn reject(self, error: AskError) {
        self.0.reject(error);
    }

    /// Queues the request for the [handler](crate::Context::install_request) of an actor.
    ///
    /// If the actor does not take it, the caller gets [`AskError::Overloaded`] for a full mailbox,
    /// [`AskError::StartFailed`] for an actor that could not start, and otherwise [`AskError::ShuttingDown`]. A request
    /// that expires or is canceled frees its place at once.
    pub fn forward<P: Process>(mut self, to: &impl Address<P>, admission: impl Admission) {
        if let Some(routed) = &mut self.0.routed {
            routed.admission = Some(Box::new(admission));
        }
        let sink = to.next_mailbox().0;
        let permit = match <dyn Capacity>::try_reserve(&*sink) {
            Ok(permit) => permit,
            Err(Refused::Full(())) => return self.reject(AskError::Overloaded),
            Err(Refused::Ended) => return self.reject(AskError::ShuttingDown),
        };
        let ticket = Arc::<Ticket>::default();
        ticket.note_deadline(self.0.deadline);
        let canceled = Arc::clone(&ticket);
        self.0.reply.on_discard(move || canceled.close());
        let mut queued = Queued { request: Some(self.0), ticket: Arc::clone(&ticket) };
        let dispatch = Box::new(move |body: &mut Body<P>| {
            if let Some(request) = queued.take() {
                body.handle_request(Box::new(request));
            }
        });
        sink.push_ask(permit, ticket, dispatch);
    }
}

/// A request in a mailbox. If it is dropped there, the caller learns that the handler has not run.
struct Queued {
    request: Option<IncomingRequest>,
    ticket: Arc<Ticket>,
}

impl Queued {
    fn take(&mut self) -> Option<IncomingRequest> {
        self.request.take()
    }
}

impl Drop for Queued {
    fn drop(&mut self) {
        let Some(request) = self.take() else { return };
        let error = match self.ticket.start_failure() {
            Some(cause) => AskError::StartFailed(cause.to_string()),
            None if request.reply.discard_requested() => canceled_while_queued(),
            None => AskError::ShuttingDown,
        };
        request.reject(error);
    }
}

impl fmt::Debug for RawRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RawRequest").field("name", self.name()).finish_non_exhaustive()
    }
}
