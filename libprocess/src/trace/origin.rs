//! Propagation of the trace context from a message's sender to its handler.

use std::future::poll_fn;
use std::pin::Pin;

use tracing::level_filters::LevelFilter;
use tracing::{Span, field, span, trace_span};

use super::carried_span::CarriedSpan;
use super::depth::{self, Hops};
use super::{CURRENT, TARGET, TraceContext, current, enabled};
use crate::Process;
use crate::pid::Shared;
use crate::runner::{Body, Job};

/// A type-erased future.
type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// A guard that sets the thread's trace context until it is dropped.
#[must_use]
pub(crate) struct Scope {
    before: Option<TraceContext>,
}

impl Scope {
    pub(super) fn enter(context: Option<TraceContext>) -> Self {
        Self { before: CURRENT.replace(context) }
    }
}

impl Drop for Scope {
    fn drop(&mut self) {
        CURRENT.set(self.before);
    }
}

/// The trace context and span in which a message is sent.
pub(crate) struct Origin {
    context: Option<TraceContext>,
    span: CarriedSpan,
    /// The number of messages in the chain that led to the span.
    hops: u8,
}

/// The kind of a message, with its name or path.
#[derive(Clone, Copy)]
pub(crate) enum Kind<'a> {
    Dispatch,
    Message(&'a str),
    #[cfg(feature = "http")]
    Request(&'a str),
}

/// Captures the current origin for work that runs later. Returns `None` if tracing is disabled or there is no
/// current context or span.
#[inline]
pub(crate) fn origin() -> Option<Box<Origin>> {
    if enabled() { Origin::capture() } else { None }
}

/// Captures the origin of a message. Returns `None` if its handler needs no span.
#[inline]
pub(crate) fn sender() -> Option<Box<Origin>> {
    if LevelFilter::current() == LevelFilter::OFF { None } else { Origin::capture_sender() }
}

/// Captures the origin for an async handler, which continues the current one.
#[inline]
pub(crate) fn handler_origin() -> Option<Box<Origin>> {
    if LevelFilter::current() == LevelFilter::OFF { None } else { Origin::capture() }
}

impl Origin {
    fn here() -> Self {
        let span = Span::current();
        Self { context: current(), hops: Hops::of(&span), span: CarriedSpan::new(span) }
    }

    #[inline(never)]
    fn capture_sender() -> Option<Box<Self>> {
        let here = Self::here();
        (enabled() || (!here.span.here().is_none() && here.can_nest())).then(|| Box::new(here))
    }

    fn can_nest(&self) -> bool {
        depth::can_nest(self.hops, self.span.here())
    }

    /// Creates an origin for a trace that started outside this program.
    #[cfg(feature = "http")]
    pub(super) fn outside(context: TraceContext) -> Self {
        Self { context: Some(context), span: CarriedSpan::new(Span::none()), hops: 0 }
    }

    #[cfg(feature = "http")]
    pub(crate) fn of_request(context: Option<TraceContext>) -> Self {
        context.map_or_else(Self::here, Self::outside)
    }

    #[inline(never)]
    fn capture() -> Option<Box<Self>> {
        let mut here = Self::here();
        if !depth::can_continue(here.span.here()) {
            here.span = CarriedSpan::new(Span::none());
        }
        (here.context.is_some() || !here.span.here().is_none()).then(|| Box::new(here))
    }

    /// Enters the origin's span and context on this thread.
    pub(crate) fn enter(&self) -> (span::Entered<'_>, Scope, Hops) {
        let span = self.span.here();
        (span.enter(), Scope::enter(self.context), Hops::enter(span, self.hops))
    }

    /// Wraps a future so that it enters the origin whenever it is polled.
    #[cold]
    pub(crate) fn carry<T: 'static>(self: Box<Self>, mut future: BoxFuture<'_, T>) -> BoxFuture<'_, T> {
        Box::pin(poll_fn(move |context| {
            let _here = self.enter();
            future.as_mut().poll(context)
        }))
    }

    /// Creates the child span in which a process handles a message sent from this origin.
    pub(crate) fn child(&self, to: &Shared, kind: Kind<'_>) -> Self {
        let context = TraceContext::child(self.context, &to.node);
        let (kind, name, path): (_, _, Option<&str>) = match kind {
            Kind::Dispatch => ("dispatch", None, None),
            Kind::Message(name) => ("message", Some(name), None),
            #[cfg(feature = "http")]
            Kind::Request(path) => ("request", None, Some(path)),
        };
        let parent_id = self.context.map(|parent| field::display(format!("{:016x}", parent.span_id())));
        let can_nest = self.can_nest();
        let span = trace_span!(
            target: TARGET,
            parent: self.span.here().id().filter(|_| can_nest),
            "message",
            pid = %to.upid(),
            kind,
            name,
            path,
            trace_id = format_args!("{:032x}", context.trace_id()),
            span_id = format_args!("{:016x}", context.span_id()),
            parent_id,
        );
        if !can_nest {
            span.follows_from(self.span.here());
        }
        Self {
            context: Some(context),
            span: CarriedSpan::new(span),
            hops: if can_nest { self.hops + 1 } else { 1 },
        }
    }
}

/// Wraps a closure so that it runs in the span of its sender, or in a child of it if tracing is enabled.
#[inline(never)]
pub(crate) fn dispatch<P: Process, F: FnOnce(&mut Body<P>) + Send>(
    sender: Option<Box<Origin>>,
    job: F,
) -> impl FnOnce(&mut Body<P>) + Send + use<P, F> {
    let has_own_span = enabled();
    move |body: &mut Body<P>| {
        let handled = sender.map(|sender| match has_own_span {
            true => sender.child(body.cx.shared(), Kind::Dispatch),
            false => Origin { context: None, hops: sender.hops.saturating_add(1), span: sender.span },
        });
        let _here = handled.as_ref().map(Origin::enter);
        job(body);
    }
}

/// Like [`dispatch`], for a job that is queued outside the mailbox.
pub(crate) fn job<P: Process>(job: Job<P>) -> Job<P> {
    match sender() {
        None => job,
        sender => Box::new(dispatch(sender, job)),
    }
}

/// Wraps the handler of a named message so that it runs in a child of the current span.
#[cold]
#[inline(never)]
pub(crate) fn message<P: Process>(name: &str, job: Job<P>) -> impl FnOnce(&mut Body<P>) + Send + use<P> {
    let sent = Box::new((Origin::here(), Box::<str>::from(name)));
    move |body: &mut Body<P>| {
        let (origin, name) = &*sent;
        let handled = origin.child(body.cx.shared(), Kind::Message(name));
        let _here = handled.enter();
        job(body);
    }
}
