//! Traces on a single node.

use std::time::Duration;

use libprocess::bounded::Bound;
use libprocess::trace::{TraceContext, current};
use libprocess::{Clock, Node, Pid, Promise, Time};
use tracing::info_span;

use super::support::{Quiet, assert_child_of, handled, handled_by, node, subscribe};

/// Runs `f` in a new trace.
fn begin(f: impl FnOnce()) -> TraceContext {
    let context = TraceContext::root();
    context.scope(f);
    context
}

#[tokio::test]
async fn message_is_a_child_of_the_message_whose_handler_sent_it() {
    let node = node().await;
    let [a, b, c] = [(); 3].map(|()| node.spawn(Quiet));
    let (promise, done) = Promise::pair();
    let (to, last) = (b.clone(), c.clone());
    let context = info_span!(target: "trace", "order").in_scope(|| {
        begin(|| {
            a.tell(move |_a, cx| {
                let there = cx.upid().clone();
                to.tell(move |_b, _cx| {
                    let inner = info_span!(target: "trace", "inner");
                    inner.in_scope(|| last.tell(move |_c, _cx| promise.set((current(), there))));
                });
            });
        })
    });
    let (place, _) = done.await.unwrap();
    let [a, b, c] = [&a, &b, &c].map(|pid| handled_by(context, pid));
    assert_eq!(handled(context).len(), 3);
    assert_eq!(a.parent().unwrap().name, "order");
    assert_eq!(b.parent().unwrap().fields, a.fields);
    let inner = c.parent().unwrap();
    assert_eq!((inner.name, inner.parent().unwrap().fields), ("inner", b.fields.clone()));
    assert_eq!(a.field("parent_id"), format!("{:016x}", context.span_id()));
    assert_child_of(&b, &a);
    assert_child_of(&c, &b);
    assert_eq!(c.field("span_id"), format!("{:016x}", place.unwrap().span_id()));
    assert!(
        [a, b, c].iter().all(|recorded| recorded.name == "message" && recorded.field("kind") == "dispatch")
    );
}

#[tokio::test]
async fn message_outside_any_trace_starts_one() {
    let node = node().await;
    let pid = node.spawn(Quiet);
    let one = pid.ask(|_quiet, _cx| current()).await.unwrap().unwrap();
    let two = pid.ask(|_quiet, _cx| current()).await.unwrap().unwrap();
    assert_ne!(one.trace_id(), two.trace_id());
    let recorded = handled_by(one, &pid);
    assert!(recorded.parent().is_none() && recorded.field("parent_id").is_empty(), "{recorded:?}");
    assert_eq!(current(), None);
}

/// Checks that work started by `f` returns to its process as a child span.
async fn check_comes_back(clock: Option<Clock>, f: impl FnOnce(&Pid<Quiet>, Promise<()>) + Send + 'static) {
    subscribe();
    let builder = clock.iter().fold(Node::builder(), |builder, clock| builder.clock(clock.clone()));
    let node = builder.start().await.unwrap();
    let pid = node.spawn(Quiet);
    let (promise, done) = Promise::pair();
    let context = begin(|| pid.tell(move |_quiet, cx| f(&cx.pid(), promise)));
    if let Some(clock) = clock {
        clock.settle().await;
        clock.advance(Duration::from_secs(1)).await;
    }
    done.await.unwrap();
    let handled = handled(context);
    let [first, second] = &handled[..] else { panic!("{handled:?}") };
    assert_child_of(second, first);
    assert_eq!(second.parent().unwrap().fields, first.fields);
}

#[tokio::test]
async fn deferred_and_background_work_is_a_child_of_its_origin() {
    check_comes_back(None, |pid, promise| {
        let promise = std::sync::Mutex::new(Some(promise));
        let deferred = pid.defer(move |_quiet, _cx, ()| promise.lock().unwrap().take().unwrap().set(()));
        std::thread::spawn(move || deferred(()));
    })
    .await;
    check_comes_back(None, |pid, promise| {
        let back = pid.clone();
        pid.node().run(async move {
            tokio::task::yield_now().await;
            back.tell(move |_quiet, _cx| promise.set(()));
        });
    })
    .await;
    check_comes_back(None, |pid, promise| {
        let back = pid.clone();
        pid.node().run_blocking(move || back.tell(move |_quiet, _cx| promise.set(())));
    })
    .await;
}

#[tokio::test]
async fn context_callbacks_are_children_of_the_scheduling_handler() {
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).start().await.unwrap();
    subscribe();
    let pid = node.spawn(Quiet);
    let context = begin(|| {
        pid.tell(|_quiet, cx| {
            cx.delay(Duration::from_secs(1), |_quiet, _cx| {});
            cx.run(async { 1 }, |_quiet, _cx, _one| {});
            cx.run_blocking(|| 2, |_quiet, _cx, _two| {});
        });
    });
    clock.settle().await;
    assert_eq!(handled(context).len(), 3);
    clock.advance(Duration::from_secs(1)).await;
    let handled = handled(context);
    let [first, back @ ..] = &handled[..] else { panic!("{handled:?}") };
    assert_eq!(back.len(), 3);
    back.iter().for_each(|recorded| assert_child_of(recorded, first));
}

#[tokio::test]
async fn messages_to_a_bounded_mailbox_are_traced() {
    let node = node().await;
    for bound in [Bound::wait(10), Bound::refuse(10), Bound::drop_oldest(10)] {
        let pid = node.spawn_bounded(Quiet, bound);
        let context = TraceContext::root();
        let place = context.scope(|| pid.ask(|_quiet, _cx| current())).await.unwrap().unwrap();
        let recorded = handled_by(context, &pid);
        assert_eq!(recorded.field("span_id"), format!("{:016x}", place.span_id()));
        assert_eq!(recorded.field("parent_id"), format!("{:016x}", context.span_id()));
    }
}

#[tokio::test]
async fn panicking_handler_does_not_leak_its_trace_context() {
    let node = node().await;
    let pid = node.spawn(Quiet);
    let end = pid.wait();
    begin(|| pid.tell(|_quiet, _cx| panic!("on purpose")));
    end.await.unwrap();
    // Repeat to reach every worker.
    for _ in 0..100 {
        let found = node.run(async { current() }).await;
        assert_eq!(found, Ok(None));
    }
}

/// Repeats itself through messages or through timers.
fn repeat(cx: &mut libprocess::Context<Quiet>, uses_timer: bool, left: u32, done: Promise<()>) {
    let Some(left) = left.checked_sub(1) else { return done.set(()) };
    let next = move |_: &mut Quiet, cx: &mut libprocess::Context<Quiet>| repeat(cx, uses_timer, left, done);
    match uses_timer {
        true => drop(cx.spawn_timer(Duration::ZERO, next)),
        false => cx.pid().tell(next),
    }
}

#[tokio::test]
async fn spans_of_a_loop_are_linked_instead_of_nested_without_limit() {
    let node = node().await;
    for uses_timer in [false, true] {
        let (pid, (promise, done)) = (node.spawn(Quiet), Promise::pair());
        let context = begin(|| pid.tell(move |_quiet, cx| repeat(cx, uses_timer, 99, promise)));
        done.await.unwrap();
        let handled = handled(context);
        assert_eq!(handled.len(), 100, "the trace continues");
        for (number, pair) in (1..).zip(handled.windows(2)) {
            assert_child_of(&pair[1], &pair[0]);
            let (previous, other) = match number % 16 {
                0 => (pair[1].follows(), pair[1].parent()),
                _ => (pair[1].parent(), pair[1].follows()),
            };
            assert_eq!(previous.unwrap().fields, pair[0].fields, "{number}");
            assert!(other.is_none(), "{number}");
        }
    }
}
