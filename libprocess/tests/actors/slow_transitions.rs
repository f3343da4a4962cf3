//! Starts that wait for each other, long drains, and replies that a stop hook sends.

use libprocess::pool::Pool;
use libprocess::supervision::{Child, ChildSpec, Restart, Shutdown, Strategy, Supervisor};
use libprocess::{Address, Pid, Promise};

use super::*;

/// Awaits a future in its start.
struct Waiter(Box<dyn Fn() -> std::pin::Pin<Box<dyn Future<Output = ()> + Send>> + Send + Sync>);

impl Process for Waiter {
    async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        self.0().await;
        Ok(())
    }
}

fn awaiting_up(child: Child<Table>) -> Waiter {
    Waiter(Box::new(move || {
        let child = child.clone();
        Box::pin(async move { drop(child.up().await.unwrap()) })
    }))
}

#[tokio::test]
async fn child_that_an_earlier_one_awaits_starts_out_of_order() {
    for strategy in [Strategy::OneForOne, Strategy::RestForOne] {
        let (clock, node) = paused().await;
        let settings = ChildSpec::new("settings", Table::default);
        let to_settings = settings.handle();
        let (pool, pool_child) = Pool::builder(1, Session::default).supervised(&node, "pool");
        let api = ChildSpec::new("api", move || awaiting_up(to_settings.clone()));
        let nested = ChildSpec::supervisor("nested", move || Supervisor::new(strategy).child(api.clone()));
        let migration = ChildSpec::new("migration", move || {
            let pool = pool.clone();
            Waiter(Box::new(move || {
                let asked = pool.ask(|_, _| ());
                Box::pin(async { asked.await.unwrap() })
            }))
        });
        let last = ChildSpec::new("last", Table::default);
        let to_last = last.handle();
        // An actor that the supervisor does not wait for changes nothing.
        let outsider = ChildSpec::new("outsider", move || awaiting_up(to_last.clone()));
        let to_last = last.handle();
        let top = Supervisor::new(strategy)
            .child(nested)
            .child(migration)
            .child(last)
            .child(settings)
            .child(pool_child);
        let started = node.spawn(top).started();
        clock.settle().await;
        node.spawn(Supervisor::new(strategy).child(outsider));
        clock.settle().await;
        assert!(to_last.pid().is_none());
        clock.advance(SECOND).await;
        assert!(!started.is_pending() && started.await.is_ok());
    }
}

#[tokio::test]
async fn drain_of_a_child_is_limited_only_while_it_stalls() {
    let stops: [fn(&Pid<Table>); 2] = [Pid::shutdown, Pid::terminate_after_queued];
    for (shutdown, stop) in [Shutdown::default(), Shutdown::AtOnce].into_iter().zip(stops) {
        for stalls in [false, true] {
            let ((clock, node), events) = (paused().await, Events::default());
            let spec = ChildSpec::new("table", Table::default).restart(Restart::Transient).shutdown(shutdown);
            let child = spec.handle();
            node.spawn(Supervisor::new(Strategy::OneForOne).child(spec));
            let table = child.up().await.unwrap();
            for row in 0..30 {
                let events = events.clone();
                table.tell_async(async move |table, cx| {
                    table.insert(cx, row).await;
                    events.push("row");
                });
            }
            if stalls {
                table.tell_async(async |_, _| std::future::pending().await);
            }
            stop(&table);
            clock.advance(41 * SECOND).await;
            assert_eq!((events.take().len(), table.is_alive()), (30, false));
        }
    }
}

/// Answers its long polls when it stops, and then flushes for 11 seconds.
#[derive(Default)]
struct Feed<const AT_ONCE: bool>(Vec<Promise<Time>>);

impl<const AT_ONCE: bool> Process for Feed<AT_ONCE> {
    const REPLIES_WHEN_STOPPING: bool = AT_ONCE;

    async fn on_stop(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        self.0.drain(..).for_each(|poll| poll.set(cx.now()));
        Ok(cx.node().clock().sleep(11 * SECOND).await?)
    }
}

/// Returns when the poll is answered.
async fn shut_down_feed<const AT_ONCE: bool>() -> Duration {
    let (clock, node) = paused().await;
    let answered = node.spawn(Feed::<AT_ONCE>::default()).ask_future(|feed, _| {
        let (poll, answered) = Promise::pair();
        feed.0.push(poll);
        answered
    });
    let stopped = node.run(node.shutdown_gracefully(20 * SECOND));
    clock.advance(21 * SECOND).await;
    assert!(stopped.await.unwrap());
    answered.await.unwrap() - Time::EPOCH
}

#[tokio::test]
async fn parked_reply_takes_no_time_from_the_stop_hook() {
    assert_eq!(shut_down_feed::<false>().await, 10 * SECOND);
    assert_eq!(shut_down_feed::<true>().await, Duration::ZERO);
}
