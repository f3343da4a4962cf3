//! Registration of handlers for remote asks.

use std::any::Any;
use std::sync::Arc;

use super::Request;
use super::ask::server::{IncomingRequest, Replies};
use crate::context::RequestHandler;
use crate::{AsyncMessageHandler, Context, Future, Process, Promise};

/// Handlers for [remote asks](crate::remote::RemotePid::ask). Requires the `remote` feature.
#[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
impl<P: Process> Context<P> {
    /// Installs the handler for requests of type `Q`, replacing any for the same name. Its result is the reply.
    ///
    /// Any client that can connect to the node can send requests, unless [TLS](crate::tls) requires a certificate.
    pub fn install_request<Q: Request>(
        &mut self,
        handler: impl Fn(&mut P, &mut Context<P>, Q) -> Q::Reply + Send + Sync + 'static,
    ) {
        self.install_request_future(move |process, cx, request: Q| {
            Future::ready(handler(process, cx, request))
        });
    }

    /// Like [`Context::install_request`], for an [async handler](AsyncMessageHandler). Once it has started, it
    /// finishes even if its caller goes away, unless you [say otherwise](Request::CANCEL_ON_DROP).
    pub fn install_request_async<Q: Request>(&mut self, handler: impl AsyncMessageHandler<P, Q, Q::Reply>) {
        self.install_responder(Replies::InTurn, move |_, cx, request: Q| {
            let (promise, reply) = Promise::pair();
            cx.queue_async_with(Some(promise), handler.clone(), (request,));
            reply
        });
    }

    /// Like [`Context::install_request`], for a handler that returns a future of the reply. The actor handles other
    /// messages in the meantime. If the caller goes away, the future's promise is no longer
    /// [wanted](Promise::is_wanted), but its operation goes on, unless you [say otherwise](Request::CANCEL_ON_DROP).
    pub fn install_request_future<Q: Request>(
        &mut self,
        handler: impl Fn(&mut P, &mut Context<P>, Q) -> Future<Q::Reply> + Send + Sync + 'static,
    ) {
        self.install_responder(Replies::AnyTime, handler);
    }

    fn install_responder<Q: Request>(
        &mut self,
        replies: Replies,
        handler: impl Fn(&mut P, &mut Context<P>, Q) -> Future<Q::Reply> + Send + Sync + 'static,
    ) {
        let respond: RequestHandler<P> = Arc::new(move |process, cx, incoming| {
            let incoming: Box<dyn Any> = incoming;
            let incoming = incoming.downcast::<IncomingRequest>().expect("there is one kind of request");
            incoming.respond(cx, replies, |cx, request: Q| handler(process, cx, request));
        });
        self.set_request_handler(Q::NAME, respond);
    }
}
