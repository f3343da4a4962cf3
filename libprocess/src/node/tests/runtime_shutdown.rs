//! Tests that tokio's timer driver outlives the handlers and tasks of a node. Polling a timer later panics.

use std::sync::mpsc::{self, Receiver, Sender};
use std::task::Waker;

use tokio::runtime::{Builder, Runtime};

use super::*;
use crate::panic;

/// How long a probe waits for the runtime to be dropped. The wait always expires if the node is correct.
const DROP_WAIT: Duration = Duration::from_millis(200);

/// Work that is in progress when the runtime is dropped.
struct Probe {
    started: Sender<()>,
    runtime_dropped: Receiver<()>,
    outcome: Sender<Result<(), String>>,
}

impl Probe {
    /// Blocks the thread until the runtime has had time to shut down, and then polls a tokio timer.
    fn run(self) {
        self.started.send(()).unwrap();
        let _ = self.runtime_dropped.recv_timeout(DROP_WAIT);
        let polled = panic::catch(|| {
            let sleep = std::pin::pin!(tokio::time::sleep(Duration::from_secs(3600)));
            let _ = sleep.poll(&mut std::task::Context::from_waker(Waker::noop()));
        });
        self.outcome.send(polled.map_err(|panic| panic.text().to_owned())).unwrap();
    }
}

/// Starts a probe with `start`, calls `stop` while the probe runs, and then drops the runtime.
fn check(start: fn(&Node, Probe), stop: fn(&Runtime, Node)) {
    for mut builder in [Builder::new_current_thread(), Builder::new_multi_thread()] {
        let runtime = builder.worker_threads(2).enable_all().build().unwrap();
        let node = runtime
            .block_on(Node::builder().runtime_shutdown_timeout(Duration::from_secs(60)).start())
            .unwrap();
        let (started, has_started) = mpsc::channel();
        let (report_drop, runtime_dropped) = mpsc::channel();
        let (outcome, polled) = mpsc::channel();
        start(&node, Probe { started, runtime_dropped, outcome });
        has_started.recv().unwrap();
        stop(&runtime, node);
        drop(runtime);
        drop(report_drop);
        assert_eq!(polled.recv().unwrap(), Ok(()));
    }
}

fn in_a_task(node: &Node, probe: Probe) {
    node.run(async move { probe.run() });
}

fn in_a_handler(node: &Node, probe: Probe) {
    node.spawn(Recorder::default()).tell(move |_recorder, _cx| probe.run());
}

fn keep_running(_runtime: &Runtime, _node: Node) {}

#[test]
fn runtime_waits_for_blocking_work_beyond_the_timeout() {
    for mut builder in [Builder::new_current_thread(), Builder::new_multi_thread()] {
        let runtime = builder.worker_threads(2).enable_all().build().unwrap();
        let node =
            runtime.block_on(Node::builder().runtime_shutdown_timeout(Duration::ZERO).start()).unwrap();
        let (finish, finished) = mpsc::channel();
        drop(node.run_blocking(move || {
            std::thread::sleep(DROP_WAIT);
            finish.send(()).unwrap();
        }));
        drop(runtime);
        assert_eq!(finished.try_recv(), Ok(()));
    }
}

#[test]
fn runtime_waits_for_a_running_handler() {
    check(in_a_handler, keep_running);
}

#[test]
fn runtime_waits_for_a_handler_after_a_canceled_shutdown() {
    check(in_a_handler, |runtime, node| {
        runtime.block_on(async { _ = futures::poll!(Box::pin(node.shutdown())) });
    });
}

#[test]
fn runtime_waits_for_a_running_task() {
    check(in_a_task, keep_running);
}

/// This is how a daemon stops: it shuts its node down and drops it before the runtime.
#[test]
fn runtime_waits_for_a_task_that_outlives_its_node() {
    check(in_a_task, |runtime, node| {
        runtime.block_on(node.shutdown());
        let inner = Arc::downgrade(&node.inner);
        drop(node);
        assert!(runtime.block_on(termination::is_freed(&inner)));
    });
}

#[test]
fn stuck_handler_does_not_block_the_shutdown_of_the_runtime() {
    let runtime = Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
    let pid = runtime.block_on(node()).spawn(Recorder::default());
    let (started, has_started) = mpsc::channel();
    let (release, held) = mpsc::channel::<()>();
    runtime.spawn(async move {
        pid.ask(|_recorder, _cx| ()).await.unwrap();
        pid.ask(move |_recorder, _cx| (started.send(()), held.recv())).await
    });
    has_started.recv().unwrap();
    drop(runtime);
    assert!(release.send(()).is_ok(), "the handler is still running");
}
