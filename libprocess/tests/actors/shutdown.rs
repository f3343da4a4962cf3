use libprocess::bounded::Bound;
use libprocess::pool::Pool;
use libprocess::supervision::{Backoff, ChildSpec, Shutdown, Strategy, Supervisor};
use libprocess::{Address, Promise};

use super::*;

/// Shuts the node down within `seconds` of virtual time, and returns whether that was graceful.
async fn shut_down(node: &Node, seconds: u32) -> bool {
    let stopped = node.run(node.shutdown_gracefully(seconds * SECOND));
    node.clock().advance(seconds * SECOND).await;
    stopped.await.unwrap()
}

#[tokio::test]
async fn supervisor_decides_whether_its_children_stop_in_parallel() {
    let serial = || Supervisor::new(Strategy::OneForOne);
    let dependent = Supervisor::new(Strategy::RestForOne).parallel_shutdown();
    for (supervisor, parallel) in
        [(serial().parallel_shutdown(), true), (serial(), false), (dependent, false)]
    {
        let ((clock, node), session) = (paused().await, Session::default());
        let supervisor = node.spawn(supervisor);
        for number in 0..200 {
            let session = session.clone();
            let spec = ChildSpec::new(format!("s{number}"), move || session.clone());
            supervisor.tell(|supervisor, cx| drop(supervisor.start_child(cx, spec)));
        }
        clock.advance(SECOND).await;
        assert_eq!(shut_down(&node, 2).await, parallel);
        let stops = session.events.take().into_iter().filter(|event| *event == "stop").count();
        assert!(if parallel { stops == 200 } else { (1..=2).contains(&stops) }, "{stops}");
    }
}

#[tokio::test]
async fn queued_messages_pass_through_a_pipeline_before_any_actor_stops() {
    let ((_, node), session) = (paused().await, Session::default());
    let (last, first) = (node.spawn(session.clone()), node.spawn(Table::default()));
    for row in 0..3 {
        let last = last.clone();
        first.tell_async(async move |table, cx| {
            table.insert(cx, row).await;
            last.tell(|session, _| session.events.push("row"));
        });
    }
    assert!(shut_down(&node, 10).await);
    assert_eq!(session.events.take(), ["start", "row", "row", "row", "stop", "finalize"]);
}

#[tokio::test]
async fn stuck_actor_is_terminated_at_the_deadline_and_others_still_stop() {
    let ((_, node), session) = (paused().await, Session::default());
    node.spawn(session.clone());
    let stuck = node.spawn(Table::default());
    stuck.tell_async(async |_, _| std::future::pending().await);
    assert!(!shut_down(&node, 10).await && !stuck.is_alive());
    assert_eq!(session.events.take(), ["start", "stop", "finalize"]);
}

#[tokio::test]
async fn deferred_reply_is_awaited_and_its_loss_is_reported() {
    for (takes, is_graceful) in [(3, true), (7, false)] {
        let (_, node) = paused().await;
        let reply = node.spawn(Table::default()).ask_future(move |_, cx| {
            let (promise, reply) = Promise::pair();
            cx.spawn_timer(takes * SECOND, |_, _| promise.set(()));
            reply
        });
        assert_eq!(shut_down(&node, 10).await, is_graceful);
        assert_eq!(reply.await.is_ok(), is_graceful);
    }
}

#[tokio::test]
async fn reply_that_nobody_awaits_is_not_a_loss() {
    let (clock, node) = paused().await;
    let reply = node.spawn(Table::default()).ask_future(|_, cx| {
        let (promise, reply) = Promise::pair();
        cx.spawn_timer(100 * SECOND, |_, _| promise.set(()));
        reply
    });
    clock.settle().await;
    drop(reply);
    assert!(shut_down(&node, 10).await);
}

#[tokio::test]
async fn reply_lost_to_the_shutdown_timeout_of_a_child_is_reported() {
    let (_, node) = paused().await;
    let spec = ChildSpec::new("table", Table::default).shutdown(Shutdown::Within(SECOND));
    let table = spec.handle();
    node.spawn(Supervisor::new(Strategy::OneForOne).child(spec)).started().await.unwrap();
    let reply = table.ask_async(async |_, _| std::future::pending::<()>().await);
    assert!(!shut_down(&node, 10).await);
    assert!(reply.await.is_err());
}

#[tokio::test]
async fn kept_mailbox_is_delivered_after_a_short_backoff_and_reported_after_a_long_one() {
    for (backoff, is_graceful) in [(3, true), (7, false)] {
        let ((clock, node), events) = (paused().await, Events::default());
        let spec = ChildSpec::new("table", Table::default).keep_mailbox();
        let table = spec.handle();
        let backoff = Backoff::exponential(backoff * SECOND, backoff * SECOND);
        node.spawn(Supervisor::new(Strategy::OneForOne).backoff(backoff).child(spec));
        table.tell(|_, cx| cx.fail("on purpose"));
        clock.settle().await;
        let kept = events.clone();
        table.tell(move |_, _| kept.push("kept"));
        assert_eq!(shut_down(&node, 10).await, is_graceful);
        assert_eq!(events.take().len(), usize::from(is_graceful));
    }
}

async fn check_asks_that_wait_for_capacity(node: Node, table: impl Address<Table>, count: u32) {
    let ask =
        |row| table.ask_async_timeout(1000 * SECOND, async move |table, cx| table.insert(cx, row).await);
    // The shutdown drops the node's own tasks, even one that has not seen its reply yet.
    let callers = Node::builder().local_only().clock(node.clock().clone()).start().await.unwrap();
    let replies: Vec<_> = (0..count).map(|row| callers.run(ask(row))).collect();
    node.clock().settle().await;
    let is_graceful = shut_down(&node, 100).await;
    let replies = futures::future::join_all(replies).await;
    assert_eq!(is_graceful, count < 50);
    assert_eq!(replies.iter().all(|reply| reply == &Ok(Ok(()))), is_graceful);
}

#[tokio::test]
async fn asks_that_wait_for_capacity_are_awaited_and_their_loss_is_reported() {
    for count in [45, 70] {
        let (_, node) = paused().await;
        let table = node.spawn_bounded(Table::default(), Bound::wait(1));
        check_asks_that_wait_for_capacity(node, table, count).await;
        let (_, node) = paused().await;
        let pool = Pool::builder(1, Table::default).bounded(Bound::wait(1)).spawn(&node);
        check_asks_that_wait_for_capacity(node, pool, count).await;
    }
}

#[tokio::test]
async fn flush_to_an_actor_that_has_already_stopped_is_reported() {
    struct Buffer(libprocess::Pid<Table>);

    impl Process for Buffer {
        async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            self.0.wait().await?;
            Ok(self.0.ask(|table, _| table.0.push(1)).await?)
        }
    }

    let (_, node) = paused().await;
    node.spawn(Buffer(node.spawn(Table::default())));
    assert!(!shut_down(&node, 10).await);
}

#[tokio::test]
async fn stop_that_exceeds_its_shutdown_timeout_is_reported() {
    let (_, node) = paused().await;
    let spec = ChildSpec::new("session", Session::default).shutdown(Shutdown::Within(SECOND / 2));
    node.spawn(Supervisor::new(Strategy::OneForOne).child(spec));
    assert!(!shut_down(&node, 10).await);
}

#[tokio::test]
async fn handler_that_blocks_is_left_behind() {
    let node = Node::builder().local_only().start().await.unwrap();
    let (release, held) = std::sync::mpsc::channel::<()>();
    let (promise, blocks) = Promise::pair();
    node.spawn(Table::default()).tell(move |_, _| {
        promise.set(());
        let _ = held.recv();
    });
    blocks.await.unwrap();
    assert!(!node.shutdown_gracefully(Duration::from_millis(10)).await);
    assert!(release.send(()).is_ok(), "the handler is still running");
}
