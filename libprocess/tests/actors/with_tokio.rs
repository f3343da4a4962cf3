//! Actors in an ordinary tokio program: cooperative yielding and paused time.

use libprocess::{Address, Future, TimedAskErrorKind};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout};

use super::*;

const HOUR: Duration = Duration::from_secs(3600);

/// An operation that never has to wait.
#[derive(Clone, Copy)]
enum Ready {
    TokioChannel,
    Future,
    Send,
}

async fn spin(ready: Ready, node: Node) {
    let (sender, mut receiver) = mpsc::unbounded_channel();
    let other = node.spawn(Table::default());
    loop {
        match ready {
            Ready::TokioChannel => {
                sender.send(()).unwrap();
                receiver.recv().await.unwrap();
            }
            Ready::Future => Future::ready(()).await.unwrap(),
            Ready::Send => other.send(|_, _| ()).await.unwrap(),
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn always_ready_async_handler_can_be_canceled_and_terminated() {
    for builder in [Node::builder(), Node::builder().dedicated_workers(), Node::builder().tokio_time()] {
        let node = builder.local_only().start().await.unwrap();
        let test = tokio::spawn(async move {
            for ready in [Ready::TokioChannel, Ready::Future, Ready::Send] {
                let table = node.spawn(Table::default());
                let spin_after = |signal: tokio::sync::oneshot::Sender<()>| {
                    table.ask_async(async move |_, cx| {
                        signal.send(()).unwrap();
                        spin(ready, cx.node().clone()).await;
                    })
                };
                let (signal, spins) = tokio::sync::oneshot::channel();
                let canceled = spin_after(signal);
                spins.await.unwrap();
                canceled.discard();

                let (signal, spins) = tokio::sync::oneshot::channel();
                let terminated = spin_after(signal);
                spins.await.unwrap();
                table.terminate();
                assert!(canceled.await.is_err() && terminated.await.is_err());
            }
        });
        timeout(120 * SECOND, test).await.unwrap().unwrap();
    }
}

/// Runs a test with a default node, once for a pause before the node starts, and once for a pause afterward.
fn with_paused_time(test: impl AsyncFn(Node, Pid<Table>)) {
    for start_paused in [true, false] {
        let runtime =
            tokio::runtime::Builder::new_current_thread().enable_all().start_paused(start_paused).build();
        runtime.unwrap().block_on(async {
            let node = Node::builder().start().await.unwrap();
            let table = node.spawn(Table::default()).started().await.unwrap();
            if !start_paused {
                tokio::time::pause();
                // tokio rounds deadlines up to whole milliseconds since its start.
                sleep(SECOND).await;
            }
            test(node, table).await;
        });
    }
}

#[test]
fn paused_time_stands_still_while_an_actor_has_work() {
    with_paused_time(async |node, table| {
        let began = Instant::now();
        for row in 0..500 {
            timeout(SECOND, table.ask(move |table, _| table.0.push(row))).await.unwrap().unwrap();
        }
        let block = || std::thread::sleep(Duration::from_millis(5));
        timeout(SECOND, node.run_blocking(block)).await.unwrap().unwrap();
        timeout(SECOND, node.run(async move { block() })).await.unwrap().unwrap();
        let pool = libprocess::pool::Pool::builder(1, Table::default).blocking().spawn(&node);
        timeout(SECOND, pool.ask(move |_, _| block())).await.unwrap().unwrap();
        assert_eq!(began.elapsed(), Duration::ZERO);
    });
}

#[test]
fn timers_of_the_node_and_of_tokio_share_the_paused_time() {
    with_paused_time(async |node, table| {
        let (began, began_at) = (Instant::now(), node.now());
        table.tell(|_, cx| drop(cx.spawn_interval(HOUR, |table, _| table.0.push(1))));
        sleep(3 * HOUR + SECOND).await;
        assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 1, 1]));

        let slow = table.ask_async_timeout(SECOND, async |_, _| sleep(HOUR).await);
        assert_eq!(slow.await.unwrap_err().kind(), &TimedAskErrorKind::Timeout(SECOND));
        assert_eq!(began.elapsed().as_secs(), (3 * HOUR + 2 * SECOND).as_secs());
        assert_eq!(node.now() - began_at, began.elapsed());
        assert!(node.shutdown_gracefully(4 * HOUR).await);
    });
}

#[tokio::test]
async fn timer_that_was_set_before_a_pause_follows_the_paused_time() {
    let table = Node::builder().start().await.unwrap().spawn(Table::default());
    table.ask(|_, cx| drop(cx.spawn_interval(HOUR, |table, _| table.0.push(1)))).await.unwrap();
    tokio::time::pause();
    sleep(2 * HOUR + HOUR / 2).await;
    assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 1]));
}

#[tokio::test]
async fn timers_fire_while_the_only_thread_of_tokio_is_blocked() {
    let (node, (sender, fired)) = (Node::builder().start().await.unwrap(), std::sync::mpsc::channel());
    node.spawn(Table::default()).tell(move |_, cx| {
        cx.spawn_timer(Duration::from_millis(1), move |_, _| sender.send(()).unwrap());
    });
    assert_eq!(fired.recv(), Ok(()));
}

#[tokio::test]
async fn tokio_time_excludes_another_clock() {
    let started = Node::builder().tokio_time().clock(Clock::paused(Time::EPOCH)).start().await;
    assert!(started.unwrap_err().to_string().contains("both `tokio_time` and a `clock`"));
}
