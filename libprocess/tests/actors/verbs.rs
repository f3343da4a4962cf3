//! The same verbs on every handle, and what becomes of an ask that fails.

use std::sync::atomic::{AtomicU32, Ordering};

use libprocess::bounded::Bound;
use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{Backoff, ChildSpec, Strategy, Supervisor};
use libprocess::{Address, Future, Recipient, TimedAskErrorKind};
use tower::ServiceExt;

use super::*;

const MINUTE: Duration = Duration::from_secs(60);

/// A macro, so that a handle's own methods take precedence over those of the trait, as in a program.
macro_rules! check_verbs {
    ($handle:expr) => {{
        let table = $handle;
        table.tell(|table, _| table.0.push(1));
        table.tell_async(async |table, _| table.0.push(2));
        assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 2]));
        assert_eq!(table.ask_async(async |table, _| table.0.len()).await, Ok(2));
        assert_eq!(table.ask_future(|table, _| Future::ready(table.0.len())).await, Ok(2));
        assert_eq!(table.ask_timeout(MINUTE, |table, _| table.0.len()).await, Ok(2));
    }};
}

#[tokio::test]
async fn every_handle_has_tell_and_ask() {
    let (_, node) = paused().await;
    check_verbs!(node.spawn(Table::default()));
    check_verbs!(node.spawn_bounded(Table::default(), Bound::wait(2)));
    check_verbs!(Pool::builder(1, Table::default).spawn(&node));
    check_verbs!(Keyed::builder(MINUTE, |_: &u32| Table::default()).spawn(&node).get(1));
    let group = node.group("tables");
    group.join(&node.spawn(Table::default()));
    check_verbs!(group);
    let plain = ChildSpec::new("plain", Table::default);
    let bounded = ChildSpec::new("bounded", Table::default).bounded(Bound::wait(2));
    let children = (plain.handle(), bounded.handle());
    node.spawn(Supervisor::new(Strategy::OneForOne).child(plain).child(bounded)).started().await.unwrap();
    check_verbs!(children.0);
    check_verbs!(children.1);
}

#[tokio::test]
async fn ask_keeps_its_place_without_being_polled() {
    let (_, node) = paused().await;
    let pool = Pool::builder(1, Table::default).spawn(&node);
    let before = pool.ask(Table::rows);
    pool.tell(|table, _| table.0.push(1));
    assert_eq!(before.await, Ok(vec![]));
}

/// Makes the actor busy for a minute.
async fn occupy(node: &Node, table: &impl Address<Table>) {
    table.tell_async(async |_, cx| cx.node().clock().sleep(MINUTE).await.unwrap());
    node.clock().settle().await;
}

async fn check_expired_ask(node: &Node, table: &impl Address<Table>) {
    occupy(node, table).await;
    let payload = Arc::new(());
    let held = Arc::clone(&payload);
    let expired = table.ask_timeout(SECOND, move |_, _| drop(held));
    assert!(!table.tell(|_, _| ()));
    node.clock().advance(SECOND).await;
    assert_eq!(Arc::strong_count(&payload), 1);
    assert!(table.tell(|_, _| ()));
    assert_eq!(expired.await.unwrap_err().kind(), &TimedAskErrorKind::Timeout(SECOND));
}

#[tokio::test]
async fn expired_ask_frees_its_closure_and_its_place() {
    let (_, node) = paused().await;
    check_expired_ask(&node, &node.spawn_bounded(Table::default(), Bound::wait(1))).await;
    let pool = Pool::builder(1, Table::default).bounded(Bound::refuse(1)).spawn(&node);
    check_expired_ask(&node, &pool).await;
    assert_eq!(pool.queued(), 1);
    // Behind a message that stays.
    let pool = Pool::builder(1, Table::default).spawn(&node);
    occupy(&node, &pool).await;
    pool.tell(|_, _| ());
    (0..1000).for_each(|_| drop(pool.ask_timeout(SECOND, |_, _| ())));
    assert_eq!(pool.queued(), 1);
}

#[tokio::test]
async fn loop_over_refused_asks_lets_other_tasks_run() {
    let (_, node) = paused().await;
    let table = node.spawn_bounded(Table::default(), Bound::refuse(1));
    occupy(&node, &table).await;
    table.tell(|_, _| ());
    let other = tokio::spawn(async {});
    for _ in 0..1000 {
        table.ask_timeout(SECOND, |_, _| ()).await.unwrap_err();
    }
    assert!(other.is_finished());
    let other = tokio::spawn(async {});
    for _ in 0..1000 {
        table.ask(|_, _| ()).await.unwrap_err();
    }
    assert!(other.is_finished());
    let other = tokio::spawn(async {});
    for _ in 0..1000 {
        table.send(|_, _| ()).await.unwrap_err();
    }
    assert!(other.is_finished());
}

/// Gives up on `ask` half way through its handler.
async fn give_up(node: &Node, ask: impl std::future::Future<Output: Send> + Send + 'static) {
    let clock = node.clock().clone();
    let is_late = node.run(async move { clock.timeout(SECOND / 2, ask).await.is_none() });
    node.clock().advance(2 * SECOND).await;
    assert_eq!(is_late.await, Ok(true));
}

async fn check_started_handlers_finish(node: &Node, table: impl Address<Table>) {
    let insert = Recipient::new_async(&table, async |table, cx, row| table.insert(cx, row).await);
    give_up(node, table.ask_async(async |table, cx| table.insert(cx, 1).await)).await;
    give_up(node, table.ask_async_timeout(MINUTE, async |table, cx| table.insert(cx, 2).await)).await;
    give_up(node, insert.ask(3)).await;
    give_up(node, insert.ask(4).withdraw_on_drop()).await;
    give_up(node, insert.clone().into_service().oneshot(5)).await;
    give_up(node, insert.ask(0).cancel_on_drop()).await;
    // Queued handlers.
    occupy(node, &table).await;
    give_up(node, insert.ask(6)).await;
    give_up(node, insert.ask(0).withdraw_on_drop()).await;
    give_up(node, insert.into_service().oneshot(0)).await;
    node.clock().advance(2 * MINUTE).await;
    assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 2, 3, 4, 5, 6]));
}

#[tokio::test]
async fn handler_that_has_started_finishes_unless_its_caller_opts_in_to_canceling_it() {
    let (_, node) = paused().await;
    check_started_handlers_finish(&node, node.spawn(Table::default())).await;
    check_started_handlers_finish(&node, node.spawn_bounded(Table::default(), Bound::wait(8))).await;
    check_started_handlers_finish(&node, Pool::builder(1, Table::default).spawn(&node)).await;
}

#[tokio::test]
async fn retry_repeats_only_an_ask_whose_handler_has_not_run() {
    let (clock, node) = paused().await;
    let (table, attempts) = (node.spawn(Table::default()), Arc::new(AtomicU32::new(0)));
    occupy(&node, &table).await;
    let (own, counter) = (node.clone(), Arc::clone(&attempts));
    let retried = node.run(async move {
        let ask = || {
            counter.fetch_add(1, Ordering::Relaxed);
            table.ask_async_timeout(10 * SECOND, async |_, _| std::future::pending::<()>().await)
        };
        own.retry(10, &Backoff::exponential(8 * SECOND, MINUTE), ask).await
    });
    clock.advance(10 * MINUTE).await;
    assert!(retried.await.unwrap().unwrap_err().handler_may_have_run());
    // At 0, 18, 44 and 86 seconds.
    assert_eq!(attempts.load(Ordering::Relaxed), 4);
}
