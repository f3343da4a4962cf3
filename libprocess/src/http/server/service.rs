//! The interface between a server and its application.

use crate::http::{Admission, Arrival, BodyPolicy, Delivery, Incoming, Reply, Request};
use crate::http::{MessageOrigin, Verdict};
use crate::tls::Tls;

/// A handler for the messages and requests that a [server](crate::http::serve) receives.
///
/// All methods are called on a connection's task, in the order in which that connection received the input.
/// They must not block; return a [`Reply::Later`] for slow work.
pub trait Service: Send + Sync + 'static {
    /// Queues a message for its process.
    fn message(&self, message: Incoming) -> Delivery;

    /// Like [`message`](Self::message), but borrows the message's fields instead of copying them. Most
    /// messages are delivered through this method.
    fn deliver(&self, arrival: Arrival<'_>) -> Delivery {
        self.message(arrival.into())
    }

    /// Decides whether to accept a request to a route and how to read its body, before any of the body is
    /// read. Called a second time for a request that had to wait.
    fn admit(&self, _request: &mut Request) -> Admission {
        Admission::Granted(BodyPolicy::default())
    }

    /// Responds to a request that was admitted.
    ///
    /// The path starts with `/` and contains no `/..`. The request has not been authenticated. Unlike that of a
    /// [route](crate::http::Route), the reply is dropped if the client disconnects.
    fn route(&self, request: Box<Request>) -> Reply;

    /// Decides whether to deliver a message. The default accepts all.
    fn check_message(&self, _origin: &MessageOrigin<'_>) -> Verdict {
        Verdict::Accept
    }

    /// Returns the TLS configuration that a server without one accepts beside plain text. See
    /// [`AccessPolicy::tls`](crate::http::AccessPolicy::tls).
    fn tls(&self) -> Option<Tls> {
        None
    }
}
