//! Keyed actors and pools.

use std::sync::atomic::{AtomicU32, Ordering};

use libprocess::bounded::{Bound, Refused};
use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
use libprocess::{Address, TimedAskErrorKind};

use super::*;

const MINUTE: Duration = Duration::from_secs(60);

fn sessions(node: &Node, idle_timeout: Duration) -> (Keyed<u32, Session>, Events) {
    let session = Session::default();
    let events = session.events.clone();
    (Keyed::builder(idle_timeout, move |_| session.clone()).spawn(node), events)
}

fn note(to: &impl Address<Session>, event: &'static str) {
    to.try_tell(move |session, _| session.events.push(event)).unwrap();
}

#[tokio::test]
async fn messages_during_an_idle_stop_go_to_the_successor_in_order() {
    let (clock, node) = paused().await;
    let (keyed, events) = sessions(&node, 10 * SECOND);
    note(&keyed.get(1), "first");
    clock.advance(11 * SECOND).await;
    assert_eq!(events.take(), ["start", "first"]);
    note(&keyed.get(1), "second");
    note(&keyed.get(1), "third");
    clock.advance(2 * SECOND).await;
    assert_eq!(events.take(), ["stop", "finalize", "start", "second", "third"]);
    clock.advance(11 * SECOND).await;
    assert_eq!((events.take(), keyed.active()), (vec!["stop", "finalize"], 0));
}

#[tokio::test]
async fn idle_time_counts_from_the_end_of_the_last_handler_or_reply() {
    let (clock, node) = paused().await;
    let (keyed, events) = sessions(&node, 10 * SECOND);
    keyed.get(1).send_async(async |_, cx| cx.node().clock().sleep(MINUTE).await.unwrap()).await.unwrap();
    clock.advance(SECOND + MINUTE + 9 * SECOND).await;
    assert_eq!(events.take(), ["start"]);
    let deferred = keyed.get(1).ask_future_timeout(2 * MINUTE, |_, cx| cx.node().clock().sleep(MINUTE));
    clock.advance(MINUTE).await;
    assert_eq!((deferred.await, events.take()), (Ok(()), vec![]));
    clock.advance(11 * SECOND).await;
    assert_eq!(events.take(), ["stop", "finalize"]);
}

#[tokio::test]
async fn failures_lose_only_the_messages_that_cause_them() {
    let (_, node) = paused().await;
    let table = Keyed::builder(Duration::MAX, |_| Table::default()).spawn(&node).get("a");
    for _ in 0..20 {
        table.try_tell(|_, cx| cx.fail("on purpose")).unwrap();
    }
    table.try_tell(|_, cx| cx.terminate()).unwrap();
    table.try_tell(|table, _| table.0.push(1)).unwrap();
    assert_eq!(table.ask_timeout(MINUTE, Table::rows).await, Ok(vec![1]));
}

#[tokio::test]
async fn limit_on_failed_starts_is_reported_to_the_caller() {
    let ((clock, node), starts) = (paused().await, AtomicU32::new(0));
    let create = move |_: &&str| {
        let failing = (starts.fetch_add(1, Ordering::Relaxed) < 7).then_some("start");
        Session { failing, ..Session::default() }
    };
    let session = Keyed::builder(MINUTE, create).start_attempts(5).spawn(&node).get("a");
    let asked = session.ask_timeout(MINUTE, |_, _| ());
    clock.advance(10 * SECOND).await;
    let error = asked.await.unwrap_err();
    assert_eq!(error.kind(), &TimedAskErrorKind::Failed("cannot start process \"a\": start".into()));
    assert!(!error.handler_may_have_run());

    let asked = session.ask_timeout(MINUTE, |_, _| ());
    clock.advance(10 * SECOND).await;
    assert_eq!(asked.await, Ok(()));
}

#[tokio::test]
async fn panic_in_the_factory_affects_only_its_key() {
    let (clock, node) = paused().await;
    let create = |key: &u32| Table(vec![10 / *key]);
    let tables = Keyed::builder(MINUTE, create).start_attempts(1).spawn(&node);
    let asked = tables.get(0).ask_timeout(MINUTE, Table::rows);
    clock.settle().await;
    assert!(asked.await.unwrap_err().to_string().contains("divide by zero"));
    assert_eq!(tables.get(2).ask_timeout(MINUTE, Table::rows).await, Ok(vec![5]));
}

#[tokio::test]
async fn bound_applies_to_each_key_while_its_actor_starts() {
    let (_, node) = paused().await;
    let keyed = Keyed::builder(MINUTE, |_| Session::default()).bounded(Bound::refuse(1)).spawn(&node);
    let tell = |key| keyed.get(key).try_tell(|_, _| ());
    assert_eq!([tell(1), tell(1), tell(2)], [Ok(()), Err(Refused::Full(())), Ok(())]);
}

#[tokio::test]
async fn shutdown_handles_the_queued_messages_and_rejects_new_ones() {
    let (clock, node) = paused().await;
    let (keyed, events) = sessions(&node, MINUTE);
    note(&keyed.get(1), "queued");
    let stopped = keyed.shutdown();
    assert_eq!(keyed.get(1).try_tell(|_, _| ()), Err(Refused::Ended));
    clock.advance(2 * SECOND).await;
    assert_eq!(stopped.await, Ok(()));
    assert_eq!(events.take(), ["start", "queued", "stop", "finalize"]);
    assert_eq!(keyed.shutdown().await, Ok(()));
}

#[tokio::test]
async fn stuck_actor_is_terminated_at_the_shutdown_timeout() {
    let (clock, node) = paused().await;
    let pool = Pool::builder(1, Table::default).spawn(&node);
    pool.send_async(async |_, _| std::future::pending().await).await.unwrap();
    let behind = pool.ask_timeout(MINUTE, Table::rows);
    let stopped = pool.shutdown();
    clock.advance(5 * SECOND).await;
    let error = stopped.await.unwrap_err().to_string();
    assert_eq!(error, "1 'process' actors did not stop cleanly, and 1 messages were dropped");
    assert!(!behind.await.unwrap_err().handler_may_have_run());
}

#[tokio::test]
async fn messages_fail_after_the_node_has_shut_down() {
    let (_, node) = paused().await;
    let (keyed, _) = sessions(&node, MINUTE);
    let queued = keyed.get(1).ask_timeout(MINUTE, |_, _| ());
    node.shutdown().await;
    assert_eq!(queued.await.unwrap_err().kind(), &TimedAskErrorKind::Abandoned);
    assert_eq!(keyed.get(2).try_tell(|_, _| ()), Err(Refused::Ended));
}

#[tokio::test]
async fn supervised_keyed_actors_run_only_while_the_earlier_children_do() {
    let ((clock, node), session) = (paused().await, Session::default());
    let (events, database) = (session.events.clone(), session.clone());
    let database = ChildSpec::new("database", move || database.clone());
    let to_database = database.handle();
    let (keyed, child) = Keyed::builder(MINUTE, move |_: &u32| session.clone()).supervised(&node, "sessions");
    note(&keyed.get(1), "early");
    let top = node.spawn(Supervisor::new(Strategy::RestForOne).child(database).child(child));
    clock.advance(SECOND).await;
    assert_eq!(events.take(), ["start"]);
    clock.advance(SECOND).await;
    assert_eq!(events.take(), ["start", "early"]);

    to_database.tell(|_, cx| cx.fail("on purpose"));
    clock.advance(2 * SECOND).await;
    assert_eq!(events.take(), ["finalize", "stop", "finalize", "start"]);
    note(&keyed.get(1), "again");
    top.shutdown();
    clock.advance(2 * SECOND).await;
    assert_eq!(events.take(), ["start", "again", "stop", "finalize"]);
    clock.advance(SECOND).await;
    assert_eq!(events.take(), ["stop", "finalize"]);
}

#[tokio::test]
async fn no_message_waits_behind_a_slow_worker_while_another_is_idle() {
    let (clock, node) = paused().await;
    let pool = Pool::builder(3, Table::default).spawn(&node);
    pool.send_async(async |_, cx| cx.node().clock().sleep(MINUTE).await.unwrap()).await.unwrap();
    // The second worker becomes slow without the pool's knowledge.
    let second = pool.ask_timeout(MINUTE, |_, cx| cx.pid()).await.unwrap();
    clock.settle().await;
    second.tell_async(async |_, cx| cx.node().clock().sleep(MINUTE).await.unwrap());
    clock.settle().await;
    for row in 0..10 {
        pool.try_tell(move |table, _| table.0.push(row)).unwrap();
        clock.settle().await;
        assert_eq!(pool.queued(), 0);
    }
    assert_eq!(pool.ask_timeout(MINUTE, Table::rows).await, Ok((0..10).collect()));
}

#[tokio::test]
async fn pool_runs_as_many_handlers_at_once_as_it_has_workers_and_replaces_failed_ones() {
    let ((clock, node), created) = (paused().await, Arc::new(AtomicU32::new(0)));
    let counter = Arc::clone(&created);
    let pool = Pool::builder(4, move || Table(vec![counter.fetch_add(1, Ordering::Relaxed)])).spawn(&node);
    pool.try_tell(|_, _| panic!("on purpose")).unwrap();
    clock.settle().await;
    assert_eq!(created.load(Ordering::Relaxed), 5);
    for row in 0..10 {
        pool.send_async(async move |table, cx| table.insert(cx, row).await).await.unwrap();
    }
    for expected in [6, 2, 0] {
        clock.settle().await;
        assert_eq!(pool.queued(), expected);
        clock.advance(SECOND).await;
    }
}

/// Real threads and a real clock: the actors stop after every few messages, or after a millisecond without one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_senders_lose_nothing_to_stopping_actors() {
    const EACH: u32 = 2000;
    let node = Node::builder().local_only().start().await.unwrap();
    let keyed = Keyed::builder(Duration::ZERO, |_: &u32| Table::default()).spawn(&node);
    let mut senders = tokio::task::JoinSet::new();
    for sender in 0..4 {
        let keyed = keyed.clone();
        senders.spawn(async move {
            let next = Arc::new(AtomicU32::new(0));
            for number in 0..EACH {
                let next = Arc::clone(&next);
                let handle = move |_: &mut Table, cx: &mut Context<Table>| {
                    next.compare_exchange(number, number + 1, Ordering::Relaxed, Ordering::Relaxed).unwrap();
                    if number % 7 == 0 {
                        cx.terminate();
                    }
                };
                keyed.get(sender % 2).try_tell(handle).unwrap();
                if number % 20 == 0 {
                    tokio::time::sleep(Duration::from_millis(1)).await;
                }
            }
            next
        });
    }
    let counts = senders.join_all().await;
    assert!(node.shutdown_gracefully(10 * MINUTE).await);
    assert!(counts.iter().all(|count| count.load(Ordering::Relaxed) == EACH));
}

#[tokio::test]
async fn supervised_pool_holds_back_the_next_child_and_reports_a_failed_start() {
    for failing in [None, Some("start")] {
        let ((clock, node), session) = (paused().await, Session { failing, ..Session::default() });
        let (pool, child) = Pool::builder(2, move || session.clone()).supervised(&node, "pool");
        let next = ChildSpec::new("next", Table::default);
        let to_next = next.handle();
        let started = node.spawn(Supervisor::new(Strategy::RestForOne).child(child).child(next)).started();
        clock.settle().await;
        assert!(to_next.pid().is_none());
        clock.advance(MINUTE).await;
        let expected =
            failing.map(|_| "cannot start child 'pool': cannot start process pool: start".to_owned());
        assert_eq!(started.await.err().map(|error| error.to_string()), expected);
        assert_eq!(pool.started().await.is_ok(), failing.is_none());
    }
}

#[tokio::test]
async fn shutdown_waits_for_deferred_replies_but_not_for_a_supervisor_that_never_starts_the_pool() {
    let (clock, node) = paused().await;
    let pool = Pool::builder(1, Table::default).spawn(&node);
    let deferred = pool.ask_future_timeout(MINUTE, |_, cx| {
        let (promise, reply) = libprocess::Promise::pair();
        cx.spawn_timer(SECOND, |_, _| promise.set(()));
        reply
    });
    let (unstarted, _child) = Pool::builder(1, Table::default).supervised(&node, "pool");
    let stops = libprocess::collect([pool.shutdown(), unstarted.shutdown()]);
    clock.advance(5 * SECOND).await;
    assert_eq!(deferred.await, Ok(()));
    assert!(stops.await.is_ok());
}
