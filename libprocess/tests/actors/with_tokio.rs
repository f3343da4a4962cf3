//! Actors in an ordinary tokio program: blocking calls, cooperative yielding and paused time.

use libprocess::{Address, Future, TimedAskErrorKind};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout};

use super::*;

const HOUR: Duration = Duration::from_secs(3600);

/// Uses more than one cooperative budget.
fn block_on_tokio() {
    let (sender, mut receiver) = mpsc::channel(1);
    for number in 0..300 {
        sender.blocking_send(number).unwrap();
        assert_eq!(receiver.blocking_recv(), Some(number));
    }
    tokio::runtime::Handle::current().block_on(async {});
    tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(async {});
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn handlers_can_block_on_tokio_by_default() {
    let table = Node::builder().local_only().start().await.unwrap().spawn(Table::default());
    let asking = tokio::spawn(async move {
        for _ in 0..20 {
            table.ask(|_, _| block_on_tokio()).await.unwrap();
            table.ask_async(async |_, _| block_on_tokio()).await.unwrap();
        }
    });
    asking.await.unwrap();
}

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
    for builder in [Node::builder(), Node::builder().run_on_caller_thread(), Node::builder().tokio_time()] {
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

#[tokio::test(start_paused = true)]
async fn paused_time_stands_still_while_an_actor_has_work() {
    let node = Node::builder().local_only().tokio_time().start().await.unwrap();
    let (table, began) = (node.spawn(Table::default()), Instant::now());
    for row in 0..2000 {
        timeout(SECOND, table.ask(move |table, _| table.0.push(row))).await.unwrap().unwrap();
    }
    let blocking = node.run_blocking(|| std::thread::sleep(Duration::from_millis(5)));
    timeout(SECOND, blocking).await.unwrap().unwrap();
    assert_eq!(began.elapsed(), Duration::ZERO);
}

#[tokio::test(start_paused = true)]
async fn timers_of_the_node_and_of_tokio_share_the_paused_time() {
    let node = Node::builder().local_only().tokio_time().start().await.unwrap();
    let (table, began, began_at) = (node.spawn(Table::default()), Instant::now(), node.now());
    table.tell(|_, cx| drop(cx.spawn_interval(HOUR, |table, _| table.0.push(1))));
    sleep(3 * HOUR + SECOND).await;
    assert_eq!(table.ask(Table::rows).await, Ok(vec![1, 1, 1]));

    let slow = table.ask_async_timeout(SECOND, async |_, _| sleep(HOUR).await);
    assert_eq!(slow.await.unwrap_err().kind(), &TimedAskErrorKind::Timeout(SECOND));
    assert_eq!(began.elapsed(), 3 * HOUR + 2 * SECOND);
    assert_eq!(node.now() - began_at, began.elapsed());
    assert!(node.shutdown_gracefully(4 * HOUR).await);
}

#[tokio::test]
async fn tokio_time_excludes_another_clock() {
    let started = Node::builder().tokio_time().clock(Clock::paused(Time::EPOCH)).start().await;
    assert!(started.unwrap_err().to_string().contains("both `tokio_time` and a `clock`"));
}
