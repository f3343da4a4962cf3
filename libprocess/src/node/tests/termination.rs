//! Tests that terminated actors and nodes leave nothing behind.

use std::sync::Weak;
use std::sync::atomic::{AtomicBool, Ordering};

use super::*;

/// Sets a flag when it is dropped.
struct Held(Arc<AtomicBool>);

impl Drop for Held {
    fn drop(&mut self) {
        self.0.store(true, Ordering::SeqCst);
    }
}

struct Holder {
    _held: Held,
}

impl Process for Holder {}

/// Waits until the value has no strong references. The last one may be dropped on another thread.
pub(super) async fn is_freed<T>(weak: &Weak<T>) -> bool {
    for _ in 0..1000 {
        if weak.strong_count() == 0 {
            return true;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    false
}

#[tokio::test(flavor = "multi_thread")]
async fn process_is_dropped_before_its_exit_is_reported() {
    let node = node().await;
    for _ in 0..50 {
        let dropped = Arc::new(AtomicBool::new(false));
        let pid = node.spawn(Holder { _held: Held(Arc::clone(&dropped)) });
        pid.terminate();
        pid.wait().await.unwrap();
        assert!(dropped.load(Ordering::SeqCst));
    }
}

#[tokio::test]
async fn panic_in_a_dropped_message_does_not_suppress_the_exit() {
    struct Bomb;
    impl Drop for Bomb {
        fn drop(&mut self) {
            panic!("on purpose");
        }
    }
    let (clock, node) = paused_node().await;
    let pid = node.spawn(Recorder::default());
    let waiting = pid.wait();
    let held = pid.clone();
    pid.tell(move |_recorder, cx| {
        let bomb = Bomb;
        held.tell(move |_recorder, _cx| drop(bomb));
        cx.terminate();
    });
    waiting.await.unwrap();
    clock.settle().await;
}

#[tokio::test]
async fn clock_settles_after_a_background_future_panics() {
    let (clock, node) = paused_node().await;
    let result = node.run(async { panic!("on purpose") });
    tokio::time::timeout(Duration::from_secs(5), clock.settle()).await.expect("the clock should settle");
    assert_eq!(result.await, Err::<(), _>(FutureError::Abandoned));
}

/// A value that panics when it is dropped, used as a panic payload.
struct PanickingPayload;

impl Drop for PanickingPayload {
    fn drop(&mut self) {
        panic!("on purpose, too");
    }
}

#[tokio::test]
async fn panic_payload_that_panics_on_drop_kills_no_thread() {
    let node = node().await;
    let throw = || std::panic::panic_any(PanickingPayload);
    let threads = std::thread::available_parallelism().unwrap().get();
    let ends = async {
        for _ in 0..2 * threads {
            let clumsy = node.spawn(Recorder::default());
            clumsy.tell(move |_recorder, _cx| throw());
            assert_eq!(clumsy.exit().await, Ok(Exit::Panicked("no text".into())));
            assert_eq!(node.run(async move { throw() }).await, Err::<(), _>(FutureError::Abandoned));
        }
        node.spawn(Recorder::default()).ask(|_recorder, _cx| ()).await
    };
    let last = tokio::time::timeout(Duration::from_secs(60), ends).await.expect("all threads should survive");
    assert_eq!(last, Ok(()));
}

#[tokio::test]
async fn generated_ids_skip_explicit_ones() {
    let node = node().await;
    node.spawn_as("recorder(1)", Recorder::default()).unwrap();
    let generated = node.spawn(Recorder::default());
    assert_eq!(generated.upid().id(), "recorder(2)");
    assert_eq!(generated.ask(|_recorder, _cx| 1).await, Ok(1));
}

/// Pending timers, handlers that hold their own `Pid`, and links to live actors must not keep a stopped node
/// in memory.
#[tokio::test]
async fn node_is_freed_after_shutdown() {
    let (_clock, node) = paused_node().await;
    let other = super::node().await;
    let linked = other.spawn(Recorder::default()).upid().clone();
    let pid = node.spawn(Recorder::default());
    let me = pid.upid().clone();
    pid.ask(move |_recorder, cx| {
        cx.link(&linked);
        cx.link(&me);
        cx.delay(Duration::from_secs(1 << 20), |_recorder, _cx| {});
        let held = cx.pid();
        cx.install_raw("held", move |_recorder, _cx, _from, _body| drop(held.clone()));
    })
    .await
    .unwrap();
    node.shutdown().await;
    let inner = Arc::downgrade(&node.inner);
    drop((node, pid));
    assert!(is_freed(&inner).await);
}

/// Covers a test that ends without calling `shutdown`. The clock's thread must exit too.
#[test]
fn node_is_freed_with_its_runtime() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let (inner, waiting) = runtime.block_on(async {
        let (_clock, node) = paused_node().await;
        let other = super::node().await;
        let linked = other.spawn(Recorder::default()).upid().clone();
        let pid = node.spawn(Recorder::default());
        let near = node.spawn(Recorder::default()).upid().clone();
        let seen = pid.ask(move |_recorder, cx| {
            cx.link(&linked);
            cx.link(&near);
            cx.delay(Duration::from_secs(1 << 20), |_recorder, _cx| {});
            cx.run(std::future::pending::<()>(), |_recorder, _cx, ()| {});
        });
        seen.await.unwrap();
        (Arc::downgrade(&node.inner), pid.wait())
    });
    drop(runtime);
    assert_eq!(futures::executor::block_on(waiting), Ok(()));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    assert!(runtime.block_on(is_freed(&inner)));
}

/// The first link's exit notification is still queued when the second link is created.
#[tokio::test]
async fn renewed_link_is_removed_when_its_owner_terminates() {
    let (clock, node) = paused_node().await;
    let linker = node.spawn(Recorder::default());
    let later = Upid::new("later", node.address());
    let linked = linker
        .ask(move |_recorder, cx| {
            cx.link(&later);
            let linked = cx.node().spawn_as("later", Recorder::default()).unwrap();
            cx.link(&later);
            linked
        })
        .await
        .unwrap();
    clock.settle().await;
    assert_eq!(linker.ask(|recorder, _cx| recorder.exits.len()).await, Ok(1));
    linker.terminate();
    linker.wait().await.unwrap();
    let shared = Arc::downgrade(&linker.shared);
    drop(linker);
    assert!(is_freed(&shared).await, "the linked process still holds a reference");
    assert_eq!(linked.ask(|recorder, _cx| recorder.exits.len()).await, Ok(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn exit_reaches_a_waiter_that_races_with_termination() {
    let node = node().await;
    for round in 0..5000 {
        let pid = node.spawn(Recorder::default());
        let waiting = pid.clone();
        let waiter = node.run(async move {
            // Vary the timing relative to the termination.
            for _ in 0..round % 100 {
                std::hint::spin_loop();
            }
            (waiting.wait().await, waiting.exit().await)
        });
        pid.terminate();
        assert_eq!(waiter.await.unwrap(), (Ok(()), Ok(Exit::Normal)));
    }
}

#[tokio::test]
async fn dropped_exit_waiters_do_not_accumulate() {
    let node = node().await;
    let pid = node.spawn(Recorder::default());
    let patient = pid.wait();
    for _ in 0..1000 {
        drop((pid.wait(), pid.exit()));
    }
    assert!(pid.shared.awaited() <= 3);
    pid.terminate();
    assert_eq!((patient.await, pid.shared.awaited()), (Ok(()), 0));
}
