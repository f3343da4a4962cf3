use std::future::pending;

use futures::{FutureExt, poll};
use libprocess::bounded::Bound;
use libprocess::{Exit, FutureError};

use super::*;

#[tokio::test]
async fn mailbox_waits_for_an_async_handler_and_its_continuations() {
    let (clock, node) = paused().await;
    let table = node.spawn(Table::default());
    table.tell_async(async |table, cx| {
        cx.continue_async(async |table, cx| table.insert(cx, 2).await);
        table.insert(cx, 1).await;
    });
    table.tell(|table, _| table.0.push(3));
    let rows = table.ask(Table::rows);
    clock.advance(SECOND).await;
    assert!(rows.is_pending());
    clock.advance(SECOND).await;
    assert_eq!(rows.await, Ok(vec![1, 2, 3]));
}

#[tokio::test]
async fn bounded_mailbox_holds_back_senders_while_a_handler_waits() {
    let (clock, node) = paused().await;
    let table = node.spawn_bounded(Table::default(), Bound::wait(10));
    let insert = |row| table.send_async(async move |table, cx| table.insert(cx, row).await);
    for row in 0..11 {
        insert(row).await.unwrap();
    }
    clock.settle().await;
    assert_eq!(insert(11).now_or_never(), None);
    clock.advance(SECOND).await;
    assert_eq!(insert(11).now_or_never(), Some(Ok(())));
    clock.advance(11 * SECOND).await;
    assert_eq!(table.ask(Table::rows).await, Ok((0..12).collect()));
}

#[tokio::test]
async fn only_cancel_on_drop_makes_a_drop_cancel_an_ask() {
    let (clock, node) = paused().await;
    let table = node.spawn(Table::default());
    let insert = |row| table.ask_async(async move |table, cx| table.insert(cx, row).await);
    let running = insert(1).cancel_on_drop();
    clock.settle().await;
    drop(insert(2).cancel_on_drop());
    drop(table.ask(|table, _| table.0.push(3)).cancel_on_drop());
    drop(insert(4));
    table.ask(|table, _| table.0.push(5)).discard();
    let discarded = insert(6);
    discarded.discard();
    drop(running);
    clock.advance(10 * SECOND).await;
    assert_eq!(discarded.await, Err(FutureError::Discarded));
    assert_eq!(table.ask(Table::rows).await, Ok(vec![4, 5]));
}

#[tokio::test]
async fn bounded_ask_is_canceled_on_drop() {
    let (clock, node) = paused().await;
    let table = node.spawn_bounded(Table::default(), Bound::wait(1));
    let mut endless = table.ask_async(async |_, _| pending::<()>().await).cancel_on_drop();
    assert!(poll!(&mut endless).is_pending());
    clock.settle().await;
    drop(endless);
    assert_eq!(table.ask(Table::rows).await, Ok(vec![]));
}

#[tokio::test]
async fn hooks_run_in_order_and_report_their_errors() {
    let (clock, node) = paused().await;
    for (failing, expected) in [
        (None, &["start", "message", "stop", "finalize"][..]),
        (Some("start"), &["start", "finalize"]),
        (Some("stop"), &["start", "message", "stop", "finalize"]),
    ] {
        let events = Events::default();
        let session = node.spawn_as("session", Session { events: events.clone(), failing }).unwrap();
        let started = session.started();
        session.tell(|session, _| session.events.push("message"));
        session.shutdown();
        clock.advance(2 * SECOND).await;
        let start_error =
            failing.filter(|hook| *hook == "start").map(|hook| FutureError::Failed(hook.into()));
        assert_eq!(started.await.err(), start_error);
        assert_eq!(session.started().await.err(), start_error);
        assert_eq!(session.exit().await, Ok(failing.map_or(Exit::Normal, |hook| Exit::Failed(hook.into()))));
        assert_eq!(events.take(), expected);
    }
}

#[tokio::test]
async fn spawner_learns_of_a_panic_in_initialize() {
    struct Unconfigured;
    impl Process for Unconfigured {
        fn initialize(&mut self, _: &mut Context<Self>) {
            panic!("no config");
        }
    }
    let error = paused().await.1.spawn(Unconfigured).started().await.unwrap_err();
    assert_eq!(error.to_string(), "it panicked: no config");
}

#[tokio::test]
async fn termination_or_a_panic_drops_the_handler_and_skips_on_stop() {
    let (clock, node) = paused().await;
    for expected in [Exit::Normal, Exit::Panicked("late".into())] {
        let session = Session::default();
        let pid = node.spawn(session.clone());
        let reply =
            pid.ask_async(async |_, cx| assert!(cx.node().clock().sleep(SECOND).await.is_err(), "late"));
        clock.advance(SECOND).await;
        if expected.is_normal() {
            pid.terminate()
        } else {
            clock.advance(SECOND).await
        }
        assert_eq!((reply.await, pid.exit().await), (Err(FutureError::Abandoned), Ok(expected)));
        assert_eq!(session.events.take(), ["start", "finalize"]);
    }
}
