use libprocess::bounded::Bound;
use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
use libprocess::{Address, Future, Pid, Promise, Recipient, TimedAskError, TimedAskErrorKind};

use super::*;

const HOUR: Duration = Duration::from_secs(3600);

fn facts<T: std::fmt::Debug>(result: Result<T, TimedAskError>) -> (TimedAskErrorKind, bool) {
    let error = result.unwrap_err();
    (error.kind().clone(), error.handler_may_have_run())
}

/// The first ask times out in its handler, which finishes. The others time out in the mailbox, and never run.
async fn check_timeouts(clock: &Clock, table: impl Address<Table>) {
    let timeout = SECOND / 2;
    let started = table.ask_async_timeout(timeout, async |table, cx| table.insert(cx, 1).await);
    let plain = table.ask_timeout(timeout, |table, _| table.0.push(2));
    let awaiting = table.ask_async_timeout(timeout, async |table, _| table.0.push(3));
    let deferred = table.ask_future_timeout(timeout, |table, _| {
        table.0.push(4);
        Future::ready(())
    });
    let typed = Recipient::new(&table, |table, _, row| table.0.push(row)).ask_timeout(timeout, 5);
    clock.advance(timeout).await;
    assert_eq!(facts(started.await), (TimedAskErrorKind::Timeout(timeout), true));
    for queued in [plain, awaiting, deferred, typed] {
        assert_eq!(facts(queued.await), (TimedAskErrorKind::Timeout(timeout), false));
    }
    clock.advance(SECOND).await;
    table.try_tell(|table, _| table.0.push(6)).unwrap();
    table.send(|table, _| table.0.push(7)).await.unwrap();
    table.send_async(async |table, _| table.0.push(8)).await.unwrap();
    assert_eq!(table.ask_timeout(Duration::MAX, Table::rows).await, Ok(vec![1, 6, 7, 8]));
}

#[tokio::test]
async fn every_kind_of_ask_times_out_on_every_handle_and_says_whether_it_ran() {
    let (clock, node) = paused().await;
    check_timeouts(&clock, node.spawn(Table::default())).await;
    for bound in [Bound::wait(8), Bound::refuse(8), Bound::drop_oldest(8)] {
        check_timeouts(&clock, node.spawn_bounded(Table::default(), bound)).await;
    }
    for spec in [ChildSpec::new("a", Table::default), ChildSpec::new("b", Table::default).keep_mailbox()] {
        let child = spec.handle();
        node.spawn(Supervisor::new(Strategy::OneForOne).child(spec)).started().await.unwrap();
        check_timeouts(&clock, child).await;
    }
    let group = node.group("tables");
    group.join(&node.spawn(Table::default()));
    check_timeouts(&clock, group).await;
    check_timeouts(&clock, Pool::builder(1, Table::default).spawn(&node)).await;
    check_timeouts(&clock, Keyed::builder(HOUR, |_| Table::default()).spawn(&node).get(1)).await;
}

#[tokio::test]
async fn timeout_covers_the_wait_for_capacity() {
    let (clock, node) = paused().await;
    for (bound, expected) in [
        (Bound::wait(1), TimedAskErrorKind::Timeout(SECOND / 2)),
        (Bound::refuse(1), TimedAskErrorKind::MailboxFull),
    ] {
        let table = node.spawn_bounded(Table::default(), bound);
        table.send_async(async |table, cx| table.insert(cx, 1).await).await.unwrap();
        clock.settle().await;
        table.try_tell(|table, _| table.0.push(2)).unwrap();
        let late = node.run(table.ask_timeout(SECOND / 2, |table, _| table.0.push(3)));
        clock.advance(SECOND).await;
        assert_eq!(facts(late.await.unwrap()), (expected, false));
        assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 2]));
    }
}

#[tokio::test]
async fn exit_tells_the_message_that_ran_from_those_behind_it() {
    let (_, node) = paused().await;
    let table = node.spawn_as("table", Table::default()).unwrap();
    let panicking = table.ask_timeout(HOUR, |_, _| panic!("on purpose"));
    let behind = table.ask_timeout(HOUR, Table::rows);
    assert_eq!(facts::<()>(panicking.await), (TimedAskErrorKind::Abandoned, true));
    assert_eq!(facts(behind.await), (TimedAskErrorKind::Abandoned, false));
    let error = table.ask_timeout(HOUR, Table::rows).await.unwrap_err();
    let expected = "the actor terminated or dropped the message; the handler has not run";
    assert_eq!(error.to_string(), format!("failed to ask {table}: {expected}"));

    let empty = node.group::<Table>("empty");
    assert_eq!(facts(empty.ask_timeout(HOUR, Table::rows).await), (TimedAskErrorKind::Abandoned, false));
    let failed =
        node.spawn(Table::default()).ask_future_timeout(HOUR, |_, _| Future::<()>::failed("no disk"));
    assert_eq!(facts(failed.await), (TimedAskErrorKind::Failed("no disk".into()), true));
}

#[tokio::test]
async fn dropping_withdraws_a_queued_message_and_cancels_a_running_one_on_request() {
    let (clock, node) = paused().await;
    let table = node.spawn(Table::default());
    let endless = table.ask_async_timeout(SECOND, async |_, _| std::future::pending::<()>().await);
    drop(table.ask_timeout(HOUR, |table, _| table.0.push(1)));
    let endless = node.run(endless.cancel_on_drop());
    clock.advance(SECOND).await;
    assert_eq!(facts(endless.await.unwrap()), (TimedAskErrorKind::Timeout(SECOND), true));
    assert_eq!(table.ask(Table::rows).await, Ok(vec![]));
    assert_eq!(clock.next_timer(), None, "a completed ask leaves no timer");
}

/// Has each actor of `path` ask the next one from an async handler, and returns the first error.
fn relay(mut path: Vec<Pid<Table>>) -> std::pin::Pin<Box<dyn std::future::Future<Output = Relayed> + Send>> {
    Box::pin(async move {
        if path.is_empty() {
            return Ok(());
        }
        path.remove(0).ask_async_timeout(HOUR, async move |_, _| relay(path).await).await?
    })
}

type Relayed = Result<(), TimedAskError>;

#[tokio::test]
async fn cycle_of_asks_is_an_error_that_names_the_actors() {
    let (clock, node) = paused().await;
    let [a, b, c] = ["a", "b", "c"].map(|id| node.spawn_as(id, Table::default()).unwrap());
    for (path, expected) in [
        (vec![&a, &a], "a -> a"),
        (vec![&a, &b, &a], "b -> a -> b"),
        (vec![&a, &b, &c, &a], "c -> a -> b -> c"),
        (vec![&a, &b, &c, &b], "c -> b -> c"),
    ] {
        let relayed = node.run(relay(path.into_iter().cloned().collect()));
        clock.advance(SECOND).await;
        let error = relayed.await.unwrap().unwrap_err();
        assert!(!error.handler_may_have_run());
        let TimedAskErrorKind::Cycle(actors) = error.kind() else { panic!("{error}") };
        let ids: Vec<_> = actors.iter().map(|actor| actor.split_once('@').unwrap().0).collect();
        assert_eq!(format!("{} -> {}", ids.join(" -> "), ids[0]), expected);
        assert!(error.to_string().contains("the asks form a cycle: "), "{error}");
    }
    assert_eq!(relay(vec![a, b, c]).await, Ok(()));
}

#[tokio::test]
async fn cycle_is_found_through_keyed_actors() {
    let (clock, node) = paused().await;
    let accounts = Keyed::builder(HOUR, |_| Table::default()).spawn(&node);
    let bank = node.spawn(Table::default());
    let account = accounts.get(1);
    let asked = accounts.get(1).ask_async_timeout(HOUR, async move |_, _| {
        bank.ask_async_timeout(HOUR, async move |_, _| account.ask_timeout(HOUR, Table::rows).await).await?
    });
    let asked = node.run(asked);
    clock.advance(SECOND).await;
    let (kind, _) = facts(asked.await.unwrap().unwrap());
    let TimedAskErrorKind::Cycle(actors) = &kind else { panic!("{kind}") };
    assert!(actors.len() == 2 && actors.contains(&"process 1".to_owned()), "{kind}");
}

#[tokio::test]
async fn asks_that_can_make_progress_are_not_a_cycle() {
    let (clock, node) = paused().await;
    let (a, b) = (node.spawn(Table::default()), node.spawn(Table::default()));

    // `a` waits for a deferred reply, which does not hold `b`.
    let (release, released) = Promise::pair();
    let to_b = b.clone();
    let first = a.ask_async(async move |_, _| to_b.ask_future_timeout(HOUR, |_, _| released).await);
    clock.settle().await;
    let to_a = a.clone();
    let second = b.ask_async(async move |_, _| to_a.ask_timeout(HOUR, Table::rows).await);
    clock.settle().await;
    release.set(());
    assert_eq!((first.await, second.await), (Ok(Ok(())), Ok(Ok(vec![]))));

    // `a` has begun to await an ask, but has handed it over.
    let to_a = a.clone();
    let third = b.ask_async(async move |table, cx| {
        table.insert(cx, 1).await;
        to_a.ask_timeout(HOUR, Table::rows).await
    });
    let handed_over = a.ask_async(async move |_, _| {
        let mut ask = b.ask_timeout(HOUR, Table::rows);
        assert!(futures::poll!(&mut ask).is_pending());
        [ask]
    });
    let [handed_over] = handed_over.await.unwrap();
    clock.advance(SECOND).await;
    assert_eq!((third.await, handed_over.await), (Ok(Ok(vec![])), Ok(vec![1])));

    // A worker asks its own pool, which has another one.
    for (size, is_ok) in [(2, true), (1, false)] {
        let pool = Pool::builder(size, Table::default).spawn(&node);
        let own = pool.clone();
        let asked = pool.ask_async_timeout(HOUR, async move |_, _| own.ask_timeout(HOUR, Table::rows).await);
        clock.advance(SECOND).await;
        assert_eq!(asked.await.unwrap().is_ok(), is_ok);
    }
}

#[tokio::test]
async fn ask_before_the_supervisor_has_started_times_out_on_the_clock_of_its_node() {
    let (clock, node) = paused().await;
    let spec = ChildSpec::new("table", Table::default).keep_mailbox();
    let asked = spec.handle().ask_async_timeout(HOUR, async |_, _| std::future::pending::<()>().await);
    node.spawn(Supervisor::new(Strategy::OneForOne).child(spec));
    clock.advance(HOUR).await;
    assert_eq!(facts(asked.await), (TimedAskErrorKind::Timeout(HOUR), true));
}
