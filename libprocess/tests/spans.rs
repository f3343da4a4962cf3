//! The sender's span at level `INFO`. This is a separate test binary because the subscriber is global.

use std::sync::Once;
use std::time::Duration;

use libprocess::bounded::Bound;
use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::{Address, Context, Node, Pid, Process, Promise};
use tracing::level_filters::LevelFilter;
use tracing::{Instrument, Span, info_span};
use tracing_subscriber::prelude::*;
use tracing_subscriber::registry::{LookupSpan, Registry};

const MINUTE: Duration = Duration::from_secs(60);

struct Quiet;

impl Process for Quiet {}

async fn node() -> Node {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| tracing_subscriber::registry().with(LevelFilter::INFO).init());
    Node::builder().local_only().start().await.unwrap()
}

/// Returns the names of the current span and its ancestors.
fn scope() -> Vec<&'static str> {
    let names = Span::current().with_subscriber(|(id, dispatch)| {
        let span = dispatch.downcast_ref::<Registry>()?.span(id)?;
        Some(span.scope().map(|span| span.name()).collect())
    });
    names.flatten().unwrap_or_default()
}

async fn check_handlers(to: impl Address<Quiet>) {
    let request = async {
        let (promise, told) = Promise::pair();
        to.try_tell(|_, _| promise.set(scope())).unwrap();
        let asked = to.ask_timeout(MINUTE, |_, _| scope());
        let awaited = to.ask_async_timeout(MINUTE, async |_, _| {
            tokio::task::yield_now().await;
            scope()
        });
        [told.await.unwrap(), asked.await.unwrap(), awaited.await.unwrap()]
    };
    assert_eq!(request.instrument(info_span!("request")).await, [["request"]; 3]);
    assert_eq!(to.ask_timeout(MINUTE, |_, _| scope()).await, Ok(vec![]));
}

#[tokio::test]
async fn handlers_run_in_the_span_of_their_sender() {
    let node = node().await;
    check_handlers(node.spawn(Quiet)).await;
    check_handlers(node.spawn_bounded(Quiet, Bound::wait(4))).await;
    check_handlers(node.spawn_bounded(Quiet, Bound::drop_oldest(4))).await;
    check_handlers(Pool::builder(2, || Quiet).spawn(&node)).await;
    check_handlers(Keyed::builder(MINUTE, |_| Quiet).spawn(&node).get(1)).await;
}

#[tokio::test]
async fn span_of_a_scoped_subscriber_can_close_on_the_actor() {
    let pid = node().await.spawn(Quiet);
    let (resume, paused) = Promise::<()>::pair();
    pid.tell_async(async |_, _| paused.await.unwrap());
    let asked = tracing::subscriber::with_default(tracing_subscriber::registry(), || {
        info_span!("job").in_scope(|| info_span!("step").in_scope(|| pid.ask(|_, _| ())))
    });
    resume.set(());
    assert_eq!(asked.await, Ok(()));
    assert_eq!(pid.ask(|_, _| scope()).await, Ok(vec![]));
}

/// How a loop gets from one step to the next.
#[derive(Clone, Copy)]
enum Via {
    Message,
    TokioTask,
}

/// Runs each step in a new span, and completes `done` with the scopes of all steps.
fn step(
    pid: &Pid<Quiet>,
    via: Via,
    mut scopes: Vec<Vec<&'static str>>,
    done: Promise<Vec<Vec<&'static str>>>,
) {
    pid.tell(move |_, cx| {
        scopes.push(scope());
        let pid = cx.pid();
        match via {
            _ if scopes.len() == 500 => done.set(scopes),
            Via::Message => info_span!("step").in_scope(|| step(&pid, via, scopes, done)),
            Via::TokioTask => {
                tokio::spawn(async move { step(&pid, via, scopes, done) }.instrument(info_span!("step")));
            }
        }
    });
}

#[tokio::test]
async fn loop_neither_nests_without_limit_nor_keeps_its_first_span() {
    let pid = node().await.spawn(Quiet);
    for (via, depth_max) in [(Via::Message, 16), (Via::TokioTask, 31)] {
        let (done, scopes) = Promise::pair();
        info_span!("request").in_scope(|| step(&pid, via, Vec::new(), done));
        let scopes = scopes.await.unwrap();
        assert_eq!(scopes.iter().map(Vec::len).max(), Some(depth_max));
        assert_eq!(scopes.iter().filter(|scope| scope.contains(&"request")).count(), depth_max);
    }
}

#[tokio::test]
async fn timers_do_not_keep_the_span_of_the_request_that_set_them() {
    let pid = node().await.spawn(Quiet);
    let (promise, fired) = Promise::pair();
    let request = info_span!("request");
    request.in_scope(|| pid.tell(|_, cx| drop(cx.spawn_timer(Duration::ZERO, |_, _| promise.set(scope())))));
    assert_eq!(fired.await, Ok(vec![]));
}

/// Continues in an async handler inside a new span, `left` more times. Completes `done` with the greatest depth.
fn continue_nested(cx: &mut Context<Quiet>, left: u32, depth: usize, done: Promise<usize>) {
    let depth = depth.max(scope().len());
    let Some(left) = left.checked_sub(1) else { return done.set(depth) };
    info_span!("step")
        .in_scope(|| cx.continue_async(async move |_, cx| continue_nested(cx, left, depth, done)));
}

#[tokio::test]
async fn loop_of_async_handlers_does_not_nest_without_limit() {
    let (done, depth) = Promise::pair();
    node().await.spawn(Quiet).tell(|_, cx| continue_nested(cx, 500, 0, done));
    assert_eq!(depth.await, Ok(63));
}

fn next_job(cx: &mut Context<Quiet>, left: u32, done: Promise<()>) {
    let Some(left) = left.checked_sub(1) else { return done.set(()) };
    info_span!(parent: None, "job").in_scope(|| {
        cx.pid().tell(move |_, cx| {
            assert_eq!(scope(), ["job"]);
            next_job(cx, left, done);
        });
    });
}

#[tokio::test]
async fn new_root_span_starts_a_new_chain() {
    let (done, finished) = Promise::pair();
    node().await.spawn(Quiet).tell(|_, cx| next_job(cx, 50, done));
    assert_eq!(finished.await, Ok(()));
}
