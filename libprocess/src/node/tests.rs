//! Tests of message order, termination, links and timers on a node.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::mpsc;

use super::*;
use crate::{Context, FutureError};

#[cfg(feature = "http")]
mod endpoints;
mod panics;
#[cfg(feature = "remote")]
mod remote;
mod runtime_shutdown;
mod termination;
#[cfg(not(feature = "remote"))]
mod without_remote;

#[derive(Default)]
struct Recorder {
    seen: Vec<u64>,
    exits: Vec<Upid>,
    finalized: Option<Arc<Mutex<bool>>>,
}

impl Process for Recorder {
    const ID_PREFIX: &'static str = "recorder";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw("number", |recorder, _cx, _from, body| {
            recorder.seen.push(std::str::from_utf8(body).unwrap().parse().unwrap());
        });
    }

    fn exited(&mut self, _cx: &mut Context<Self>, pid: &Upid) {
        self.exits.push(pid.clone());
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        if let Some(finalized) = &self.finalized {
            *finalized.lock() = true;
        }
    }
}

async fn node() -> Node {
    Node::builder().start().await.unwrap()
}

async fn paused_node() -> (Clock, Node) {
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).start().await.unwrap();
    (clock, node)
}

#[tokio::test]
async fn events_of_one_sender_keep_their_order() {
    let node = node().await;
    let pid = node.spawn(Recorder::default());
    for n in 0..10_000 {
        pid.tell(move |recorder, _cx| recorder.seen.push(n));
    }
    let seen = pid.ask(|recorder, _cx| std::mem::take(&mut recorder.seen)).await.unwrap();
    assert!(seen.into_iter().eq(0..10_000));
}

#[tokio::test]
async fn handles_are_equal_only_for_the_same_process() {
    let node = node().await;
    let first = node.spawn_as("x", Recorder::default()).unwrap();
    assert_eq!(first, first.clone());
    first.terminate();
    first.wait().await.unwrap();
    let second = node.spawn_as("x", Recorder::default()).unwrap();
    assert_eq!(first.upid(), second.upid());
    assert_ne!(first, second);
}

#[tokio::test]
async fn generated_ids_are_sequential_and_explicit_ids_are_unique() {
    let node = node().await;
    assert_eq!(node.spawn(Recorder::default()).upid().id(), "recorder(1)");
    assert_eq!(node.spawn(Recorder::default()).upid().id(), "recorder(2)");
    node.spawn_as("master", Recorder::default()).unwrap();
    let refused = node.spawn_as("master", Recorder::default()).unwrap_err();
    assert_eq!(refused, SpawnError::IdInUse("master".into()));
    assert_eq!(node.spawn_as("", Recorder::default()), Err(SpawnError::EmptyId));
}

#[tokio::test]
async fn terminate_skips_queued_messages_unless_told_to_drain() {
    for (at_once, expected) in [(true, 0), (false, 3)] {
        let node = node().await;
        let count = Arc::new(Mutex::new(0));
        let pid = node.spawn(Recorder::default());
        let held = pid.clone();
        // Send from a handler, so that everything is queued before the actor continues.
        let done = Arc::clone(&count);
        pid.tell(move |_recorder, _cx| {
            for _ in 0..3 {
                let done = Arc::clone(&done);
                held.tell(move |_recorder, _cx| *done.lock() += 1);
            }
            if at_once {
                held.terminate()
            } else {
                held.terminate_after_queued()
            }
            held.tell(|_recorder, _cx| panic!("no message may run after termination"));
        });
        pid.wait().await.unwrap();
        assert_eq!(*count.lock(), expected);
        assert_eq!(pid.ask(|_recorder, _cx| ()).await, Err(FutureError::Abandoned));
    }
}

#[tokio::test]
async fn finalize_runs_before_linked_processes_are_notified() {
    let (clock, node) = paused_node().await;
    let finalized = Arc::new(Mutex::new(false));
    let ending = node.spawn(Recorder { finalized: Some(Arc::clone(&finalized)), ..Recorder::default() });
    let linker = node.spawn(Recorder::default());
    let linked = ending.upid().clone();
    linker.tell(move |_recorder, cx| {
        cx.link(&linked);
        cx.link(&linked);
    });
    clock.settle().await;
    ending.terminate();
    clock.settle().await;
    assert!(*finalized.lock());
    let exits = linker.ask(|recorder, _cx| recorder.exits.clone()).await.unwrap();
    assert_eq!(exits, [ending.upid().clone()], "linking twice notifies only once");
}

#[tokio::test]
async fn terminated_process_is_not_found_and_releases_its_id() {
    let node = node().await;
    // Run on a worker, which may defer the cleanup of a terminated process.
    let found = node.run({
        let node = node.clone();
        async move {
            let ending = node.spawn(Recorder::default());
            let id = ending.upid().id().to_owned();
            ending.terminate();
            ending.wait().await.unwrap();
            let found = node.find::<Recorder>(&id);
            (found, node.spawn_as(&id, Recorder::default()).is_ok(), node.find::<Recorder>(&id).is_some())
        }
    });
    assert_eq!(found.await.unwrap(), (None, true, true));
}

#[tokio::test]
async fn link_to_a_missing_process_reports_an_exit() {
    let (clock, node) = paused_node().await;
    let linker = node.spawn(Recorder::default());
    let nobody = Upid::new("nobody", node.address());
    let linked = nobody.clone();
    linker.tell(move |_recorder, cx| cx.link(&linked));
    clock.settle().await;
    assert_eq!(linker.ask(|recorder, _cx| recorder.exits.clone()).await.unwrap(), [nobody]);
}

#[tokio::test]
async fn panic_terminates_only_the_panicking_process() {
    let node = node().await;
    let (failing, other) = (node.spawn(Recorder::default()), node.spawn(Recorder::default()));
    let answer = failing.ask(|_recorder, _cx| -> u8 { panic!("on purpose") });
    assert_eq!(answer.await, Err(FutureError::Abandoned));
    failing.wait().await.unwrap();
    assert_eq!(other.ask(|_recorder, _cx| 1).await, Ok(1));
}

#[tokio::test]
async fn delay_uses_the_node_clock() {
    let (clock, node) = paused_node().await;
    let pid = node.spawn(Recorder::default());
    pid.tell(|_recorder, cx| {
        cx.delay(Duration::from_secs(10), |recorder, _cx| recorder.seen.push(10));
    });
    clock.settle().await;
    clock.advance(Duration::from_secs(9)).await;
    assert!(pid.ask(|recorder, _cx| recorder.seen.is_empty()).await.unwrap());
    clock.advance(Duration::from_secs(1)).await;
    assert_eq!(pid.ask(|recorder, _cx| recorder.seen.clone()).await.unwrap(), [10]);
}

#[tokio::test]
async fn settle_waits_for_chains_of_dispatches_and_futures() {
    fn again(recorder: &mut Recorder, cx: &mut Context<Recorder>) {
        recorder.seen.push(recorder.seen.len() as u64);
        if recorder.seen.len() < 100 {
            cx.run(tokio::task::yield_now(), |recorder, cx, ()| again(recorder, cx));
        }
    }
    let (clock, node) = paused_node().await;
    let pid = node.spawn(Recorder::default());
    pid.tell(again);
    clock.settle().await;
    // The chain has finished, so the very next message sees the final count.
    assert_eq!(pid.ask(|recorder, _cx| recorder.seen.len()).await, Ok(100));
}

#[tokio::test]
async fn blocking_result_is_delivered_to_the_process() {
    let (clock, node) = paused_node().await;
    let pid = node.spawn(Recorder::default());
    pid.tell(|_recorder, cx| cx.run_blocking(|| 42, |recorder, _cx, n| recorder.seen.push(n)));
    clock.settle().await;
    assert_eq!(pid.ask(|recorder, _cx| recorder.seen.clone()).await.unwrap(), [42]);
}

#[tokio::test]
async fn deferred_callback_runs_on_the_process() {
    let node = node().await;
    let pid = node.spawn(Recorder::default());
    let record = pid.defer(|recorder, _cx, n| recorder.seen.push(n));
    std::thread::spawn(move || record(5)).join().unwrap();
    assert_eq!(pid.ask(|recorder, _cx| recorder.seen.clone()).await.unwrap(), [5]);
}

#[tokio::test]
async fn shutdown_waits_for_every_process() {
    let node = node().await;
    let (ended, mut ends) = mpsc::unbounded_channel();
    struct Ender(mpsc::UnboundedSender<()>);
    impl Process for Ender {
        fn finalize(&mut self, _cx: &mut Context<Self>) {
            let _ = self.0.send(());
        }
    }
    for _ in 0..10 {
        node.spawn(Ender(ended.clone()));
    }
    node.shutdown().await;
    for _ in 0..10 {
        ends.try_recv().unwrap();
    }
    assert_eq!(node.spawn_as("late", Recorder::default()).unwrap_err(), SpawnError::ShuttingDown);
}

#[tokio::test]
async fn wait_and_exit_futures_can_be_discarded() {
    let node = node().await;
    let process = node.spawn(Recorder::default());
    let (wait, exit) = (process.wait(), process.exit());
    wait.discard();
    exit.discard();
    assert_eq!((wait.await, exit.await), (Err(FutureError::Discarded), Err(FutureError::Discarded)));
}

#[tokio::test]
async fn io_task_runs_on_tokio_is_settled_and_stops_with_the_node() {
    let (clock, node) = paused_node().await;
    let ((begun, thread), (kept, dropped)) = (crate::Promise::pair(), crate::Promise::<()>::pair());
    node.run_io(async move {
        let _kept = kept;
        begun.set(std::thread::current().id());
        std::future::pending::<()>().await;
    });
    clock.settle().await;
    assert!(thread.state().has_ended());
    assert_eq!(thread.await, Ok(std::thread::current().id()));
    node.shutdown().await;
    assert_eq!(dropped.await, Err(FutureError::Abandoned));

    let (late, never) = crate::Promise::pair();
    node.run_io(async move { late.set(()) });
    assert_eq!(never.await, Err(FutureError::Abandoned));
}
