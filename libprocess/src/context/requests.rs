//! Requests that select their handler by name, and come from a layer that does not know the actor's type.

use std::any::Any;
use std::borrow::Cow;
use std::sync::Arc;

use super::Context;
use crate::Process;
use crate::runner::Body;

/// A request that its handler downcasts and answers.
pub(crate) trait NamedRequest: Any + Send {
    fn name(&self) -> Cow<'_, str>;

    /// Called when the request's turn has come. Returns `None` if it has answered itself instead.
    fn admit(self: Box<Self>) -> Option<Box<dyn NamedRequest>>;

    fn refuse(self: Box<Self>, reason: RequestRefusal);
}

/// The reason why a request does not reach a handler.
pub(crate) enum RequestRefusal {
    MailboxFull,
    NoHandler,
}

pub(crate) type RequestHandler<P> = Arc<dyn Fn(&mut P, &mut Context<P>, Box<dyn NamedRequest>) + Send + Sync>;

impl<P: Process> Context<P> {
    pub(crate) fn set_request_handler(&mut self, name: &'static str, handler: RequestHandler<P>) {
        self.extra().handlers.requests.insert(name, handler);
    }
}

impl<P: Process> Body<P> {
    pub(crate) fn handle_request(&mut self, request: Box<dyn NamedRequest>) {
        let Some(request) = request.admit() else { return };
        let handler = self.cx.extra.as_ref().and_then(|extra| extra.handlers.requests.get(&*request.name()));
        match handler {
            Some(handler) => Arc::clone(handler)(&mut self.process, &mut self.cx, request),
            None => request.refuse(RequestRefusal::NoHandler),
        }
    }
}
