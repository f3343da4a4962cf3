//! Tests of the worker pool and of custom schedulers.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc;
use std::time::Duration;

use parking_lot::Mutex;

use super::{Runnable, Scheduler, TICK, ticks};
use crate::{Node, Process};

struct Noop;

impl Process for Noop {}

async fn node() -> Node {
    Node::builder().start().await.unwrap()
}

/// The woken actor lands in the stalled worker's slot, from which the monitor must take it.
#[tokio::test]
async fn slow_handler_does_not_block_other_processes() {
    let node = node().await;
    let (slow, other) = (node.spawn(Noop), node.spawn(Noop));
    let (release, held) = mpsc::channel::<()>();
    let (told, tells) = mpsc::channel();
    let target = other.clone();
    slow.tell(move |_slow, _cx| {
        target.tell(move |_other, _cx| told.send(()).unwrap());
        held.recv().unwrap();
    });
    let heard = tokio::task::spawn_blocking(move || tells.recv_timeout(Duration::from_secs(30)));
    assert_eq!(heard.await.unwrap(), Ok(()));
    release.send(()).unwrap();
    slow.ask(|_slow, _cx| ()).await.unwrap();
}

#[tokio::test]
async fn reserve_workers_start_when_all_workers_are_blocked() {
    let node = node().await;
    let workers = std::thread::available_parallelism().unwrap().get();
    let (release, held) = mpsc::channel::<()>();
    let held = Arc::new(Mutex::new(held));
    // Block a few extra workers, because another test may have started reserve workers.
    let slow: Vec<_> = (0..workers + 2)
        .map(|_| {
            let held = Arc::clone(&held);
            node.spawn(Noop).ask(move |_slow, _cx| held.lock().recv().unwrap_err())
        })
        .collect();
    let other = node.spawn(Noop).ask(|_other, _cx| ());
    let answer = tokio::time::timeout(Duration::from_secs(30), other).await;
    drop(release);
    assert_eq!(answer, Ok(Ok(())));
    for slow in slow {
        slow.await.unwrap();
    }
}

#[tokio::test]
async fn handlers_and_background_futures_may_use_tokio() {
    let node = node().await;
    let pid = node.spawn(Noop);
    let joined = pid.ask(|_noop, _cx| tokio::spawn(async { 7 })).await.unwrap();
    assert_eq!(joined.await.unwrap(), 7);
    let slept = node.run(async {
        tokio::time::sleep(Duration::from_millis(1)).await;
        8
    });
    assert_eq!(slept.await, Ok(8));
}

/// Passes a message back and forth until the actors terminate.
fn hit(pid: crate::Pid<Noop>, other: crate::Pid<Noop>) {
    let to = pid.clone();
    to.tell(move |_noop, _cx| hit(other, pid));
}

#[tokio::test]
async fn busy_workers_run_the_queue_of_a_blocked_worker() {
    let node = node().await;
    let workers = std::thread::available_parallelism().unwrap().get();
    for _ in 0..8 * workers {
        hit(node.spawn(Noop), node.spawn(Noop));
    }
    for _ in 0..3 {
        let targets = [node.spawn(Noop), node.spawn(Noop)];
        for target in &targets {
            target.ask(|_noop, _cx| ()).await.unwrap();
        }
        let received = node.spawn(Noop).ask(move |_slow, _cx| {
            let (sender, receiver) = mpsc::channel();
            for target in &targets {
                let sender = sender.clone();
                target.tell(move |_noop, _cx| sender.send(()).unwrap());
            }
            targets.map(|_| receiver.recv_timeout(Duration::from_secs(30)))
        });
        assert_eq!(received.await, Ok([Ok(()), Ok(())]));
    }
    node.shutdown().await;
}

#[tokio::test]
async fn busy_pairs_do_not_starve_other_processes() {
    let node = node().await;
    let pairs: Vec<_> = (0..16).map(|_| (node.spawn(Noop), node.spawn(Noop))).collect();
    for (one, other) in &pairs {
        hit(one.clone(), other.clone());
    }
    let asked = node.spawn(Noop);
    for n in 0..100 {
        assert_eq!(asked.ask(move |_noop, _cx| n).await, Ok(n));
    }
    node.shutdown().await;
}

#[derive(Default)]
struct Queue(Mutex<VecDeque<Runnable>>, Mutex<Vec<String>>);

impl Scheduler for Queue {
    fn schedule(&self, runnable: Runnable) {
        self.0.lock().push_back(runnable);
    }

    fn panicked(&self, process: Option<&crate::Upid>, text: &str) {
        self.1.lock().push(format!("{} {text}", process.map_or("-", crate::Upid::id)));
    }
}

impl Queue {
    fn run_all(&self) {
        loop {
            let next = self.0.lock().pop_front();
            match next {
                Some(runnable) => runnable.run(),
                None => return,
            }
        }
    }
}

#[tokio::test]
async fn custom_scheduler_runs_processes_and_futures_on_its_thread() {
    let queue = Arc::new(Queue::default());
    let node = Node::builder().scheduler(Arc::clone(&queue) as Arc<dyn Scheduler>).start().await.unwrap();
    let pid = node.spawn(Noop);
    let here = std::thread::current().id();
    let thread = pid.ask(|_noop, _cx| std::thread::current().id());
    let asked = pid.clone();
    let task = node.run(async move { asked.ask(|_noop, _cx| std::thread::current().id()).await });
    assert!(thread.is_pending() && task.is_pending());
    queue.run_all();
    assert_eq!(thread.await, Ok(here));
    assert_eq!(task.await, Ok(Ok(here)));
}

/// Waits for `count` ticks. Ticks only advance while a handler is running somewhere.
fn pass(count: u64) {
    let until = ticks() + count;
    while ticks() < until {
        std::thread::yield_now();
    }
}

#[tokio::test]
async fn wait_time_counts_scheduling_delay_but_not_handling() {
    let (release, held) = mpsc::channel::<()>();
    let running = node().await.spawn(Noop);
    running.tell(move |_noop, _cx| held.recv().unwrap());

    let queue = Arc::new(Queue::default());
    let node = Node::builder().scheduler(Arc::clone(&queue) as Arc<dyn Scheduler>).start().await.unwrap();
    let pid = node.spawn(Noop);
    let waited = || pid.shared.waited();
    pass(2);
    queue.run_all();
    let initialized = waited();
    assert!(initialized >= 2 * TICK, "{initialized:?}");

    pid.tell(|_noop, _cx| {});
    pass(2);
    pid.tell(|_noop, _cx| {}); // The actor is already runnable.
    pass(2);
    queue.run_all();
    let idle = waited();
    assert!(idle >= initialized + 4 * TICK, "{idle:?}");

    // More messages than fit in one turn.
    (0..200).for_each(|_| pid.tell(|_noop, _cx| {}));
    let turn = queue.0.lock().pop_front().unwrap();
    turn.run();
    let interrupted = waited();
    pass(2);
    queue.run_all();
    assert!(waited() >= interrupted + 2 * TICK, "{:?}", waited());

    let (before, told_at) = (waited(), ticks());
    let (begin, begun) = mpsc::channel();
    pid.tell(move |_noop, _cx| {
        begin.send(ticks()).unwrap();
        pass(2);
    });
    queue.run_all();
    let at_most = TICK * u32::try_from(begun.recv().unwrap() - told_at).unwrap();
    assert!(waited() <= before + at_most, "{:?}", waited());
    assert!(pid.shared.busy() >= 2 * TICK);
    release.send(()).unwrap();
    running.ask(|_noop, _cx| ()).await.unwrap();
}

#[tokio::test]
async fn custom_scheduler_runs_blocking_work_and_is_notified_of_panics() {
    let queue = Arc::new(Queue::default());
    let node = Node::builder().scheduler(Arc::clone(&queue) as Arc<dyn Scheduler>).start().await.unwrap();
    let here = std::thread::current().id();
    let thread = node.run_blocking(|| std::thread::current().id());
    let panicking = node.run_blocking::<()>(|| panic!("in blocking work"));
    node.spawn_as("quiet", Noop).unwrap().tell(|_noop, _cx| panic!("in a handler"));
    assert!(thread.is_pending());
    queue.run_all();
    assert_eq!(thread.await, Ok(here));
    assert_eq!(panicking.await, Err(crate::FutureError::Abandoned));
    assert_eq!(*queue.1.lock(), ["- in blocking work", "quiet in a handler"]);
}

#[tokio::test]
async fn dropping_a_runnable_terminates_its_process() {
    let queue = Arc::new(Queue::default());
    let node = Node::builder().scheduler(Arc::clone(&queue) as Arc<dyn Scheduler>).start().await.unwrap();
    let pid = node.spawn(Noop);
    let (answer, end) = (pid.ask(|_noop, _cx| 1), pid.wait());
    let dropped = std::mem::take(&mut *queue.0.lock());
    drop(dropped);
    assert_eq!(answer.await, Err(crate::FutureError::Abandoned));
    assert_eq!(end.await, Ok(()));
    assert!(node.spawn_as(pid.upid().id(), Noop).is_ok(), "the id is free again");
}

#[tokio::test]
async fn busy_time_is_accurate_for_a_process_with_a_backlog() {
    let node = node().await;
    let pid = node.spawn(Noop);
    let began = ticks();
    for _ in 0..5 {
        pid.tell(|_noop, _cx| {
            let until = ticks() + 2;
            while ticks() < until {
                std::thread::sleep(TICK / 5);
            }
        });
    }
    let busy = pid.ask(|_noop, cx| cx.shared().busy()).await.unwrap();
    assert!((TICK * 10..=TICK * (ticks() - began) as u32).contains(&busy), "{busy:?}");
}
