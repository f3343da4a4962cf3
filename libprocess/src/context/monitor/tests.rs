//! Tests of monitors and exit reasons.

use std::sync::Arc;
use std::time::Duration;

use super::*;
use crate::{Clock, Future, Pid, Promise, Time};

#[derive(Default)]
struct Plain {
    exits: Vec<Exit>,
    linked: Vec<Upid>,
    bomb: bool,
}

impl Process for Plain {
    fn exited(&mut self, _cx: &mut Context<Self>, pid: &Upid) {
        self.linked.push(pid.clone());
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        assert!(!self.bomb, "at last");
    }
}

async fn paused_node() -> (Clock, Node) {
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).start().await.unwrap();
    (clock, node)
}

fn monitor(who: &Pid<Plain>, whom: &Upid) -> Future<Monitor> {
    let whom = whom.clone();
    who.ask(move |_plain, cx| cx.monitor(&whom, |plain, _cx, exit| plain.exits.push(exit)))
}

#[cfg(feature = "remote")]
impl Pid<Plain> {
    async fn wait_until_monitored(&self) {
        while self.shared.hooks() == 0 {
            tokio::task::yield_now().await;
        }
    }
}

fn exits(of: &Pid<Plain>) -> Future<Vec<Exit>> {
    of.ask(|plain, _cx| plain.exits.clone())
}

/// Waits in real time, because the test clock does not track socket I/O.
async fn exit_of_remote(who: &Pid<Plain>, whom: Upid) -> Exit {
    let (promise, exit) = Promise::pair();
    who.tell(move |_plain, cx| _ = cx.monitor(&whom, move |_plain, _cx, exit| promise.set(exit)));
    tokio::time::timeout(Duration::from_secs(20), exit).await.expect("the monitor should fire").unwrap()
}

#[tokio::test]
async fn monitor_reports_the_exit_reason() {
    type End = fn(&Pid<Plain>);
    let cases: [(End, Exit); 7] = [
        (|pid| pid.terminate(), Exit::Normal),
        (|pid| pid.terminate_after_queued(), Exit::Normal),
        (|pid| pid.shutdown(), Exit::Normal),
        (|pid| pid.tell(|_plain, cx| cx.terminate()), Exit::Normal),
        (|pid| pid.tell(|_plain, cx| cx.fail("no disk")), Exit::Failed("no disk".into())),
        (|pid| pid.tell(|_plain, _cx| panic!("oops")), Exit::Panicked("oops".into())),
        (
            |pid| {
                pid.tell(|plain, cx| {
                    plain.bomb = true;
                    cx.fail("first");
                });
            },
            Exit::Failed("first".into()),
        ),
    ];
    let (clock, node) = paused_node().await;
    for (end, expected) in cases {
        let (watcher, watched) = (node.spawn(Plain::default()), node.spawn(Plain::default()));
        monitor(&watcher, watched.upid()).await.unwrap();
        let before = watched.exit();
        end(&watched);
        clock.settle().await;
        assert_eq!(exits(&watcher).await.unwrap(), std::slice::from_ref(&expected));
        assert_eq!(before.await.unwrap(), expected);
        assert_eq!(watched.exit().await.unwrap(), expected, "the exit reason remains available");
        assert_eq!(watched.wait().await, Ok(()));
    }
}

#[tokio::test]
async fn panic_in_finalize_is_reported() {
    let (_clock, node) = paused_node().await;
    let pid = node.spawn(Plain { bomb: true, ..Plain::default() });
    pid.terminate();
    assert_eq!(pid.exit().await.unwrap(), Exit::Panicked("at last".into()));
}

#[tokio::test]
async fn monitor_of_a_missing_process_reports_no_such_process() {
    let (clock, node) = paused_node().await;
    let watcher = node.spawn(Plain::default());
    let ended = node.spawn_as("ended", Plain::default()).unwrap();
    ended.terminate();
    clock.settle().await;
    monitor(&watcher, ended.upid()).await.unwrap();
    monitor(&watcher, &Upid::new("nobody", node.address())).await.unwrap();
    clock.settle().await;
    assert_eq!(exits(&watcher).await.unwrap(), [Exit::NoSuchProcess, Exit::NoSuchProcess]);
}

#[tokio::test]
async fn all_monitors_fire_except_removed_ones() {
    let (clock, node) = paused_node().await;
    let (watcher, watched) = (node.spawn(Plain::default()), node.spawn(Plain::default()));
    let mut monitors = Vec::new();
    for _ in 0..3 {
        monitors.push(monitor(&watcher, watched.upid()).await.unwrap());
    }
    let link = watched.upid().clone();
    watcher.ask(move |_plain, cx| cx.link(&link)).await.unwrap();
    let taken = monitors.remove(1);
    assert_eq!(taken.pid(), watched.upid());
    let back = watcher.ask(move |_plain, cx| (cx.demonitor(&taken), cx.demonitor(&taken)));
    assert_eq!(back.await, Ok((true, false)));
    watched.terminate();
    clock.settle().await;
    assert_eq!(exits(&watcher).await.unwrap(), [Exit::Normal, Exit::Normal]);
    assert_eq!(watcher.ask(|plain, _cx| plain.linked.len()).await, Ok(1), "the link is unaffected");
}

#[tokio::test]
async fn removed_monitor_does_not_fire_for_an_earlier_exit() {
    let (clock, node) = paused_node().await;
    let (watcher, watched) = (node.spawn(Plain::default()), node.spawn(Plain::default()));
    let monitor = monitor(&watcher, watched.upid()).await.unwrap();
    let (gone, has_gone) = std::sync::mpsc::channel();
    let taken_back = watcher.ask(move |_plain, cx| {
        has_gone.recv().unwrap();
        cx.demonitor(&monitor)
    });
    watched.terminate();
    watched.wait().await.unwrap();
    gone.send(()).unwrap();
    assert_eq!(taken_back.await, Ok(true));
    clock.settle().await;
    assert_eq!(exits(&watcher).await.unwrap(), []);
}

#[tokio::test]
async fn monitor_is_removed_when_its_owner_terminates() {
    let (clock, node) = paused_node().await;
    let (watcher, watched) = (node.spawn(Plain::default()), node.spawn(Plain::default()));
    let held = Arc::new(());
    let (kept, whom) = (Arc::clone(&held), watched.upid().clone());
    watcher.tell(move |_plain, cx| _ = cx.monitor(&whom, move |_plain, _cx, _exit| drop(kept)));
    clock.settle().await;
    assert_eq!(Arc::strong_count(&held), 2);
    let hooks = || watched.shared.hooks();
    assert_eq!(hooks(), 1);
    watcher.terminate();
    clock.settle().await;
    assert_eq!((Arc::strong_count(&held), hooks()), (1, 0));
}

#[cfg(feature = "remote")]
#[tokio::test]
async fn monitor_reports_the_exit_reason_of_a_remote_process() {
    type End = fn(&mut Plain, &mut Context<Plain>);
    let cases: [(End, Exit); 3] = [
        (|_plain, cx| cx.terminate(), Exit::Normal),
        (|_plain, cx| cx.fail("no disk\nat all"), Exit::Failed("no disk\nat all".into())),
        (|_plain, _cx| panic!("oops"), Exit::Panicked("oops".into())),
    ];
    let here = Node::builder().start().await.unwrap();
    let there = Node::builder().start().await.unwrap();
    let watcher = here.spawn(Plain::default());
    for (end, expected) in cases {
        let watched = there.spawn_as("a process (of ours)", Plain::default()).unwrap();
        let exit = exit_of_remote(&watcher, watched.upid().clone());
        let ends = async {
            // The exit is only reported once the monitor is registered.
            watched.wait_until_monitored().await;
            watched.tell(end);
        };
        assert_eq!(tokio::join!(exit, ends).0, expected);
    }
    let nobody = Upid::new("nobody", there.address());
    assert_eq!(exit_of_remote(&watcher, nobody).await, Exit::NoSuchProcess);
}

#[cfg(feature = "remote")]
#[tokio::test]
async fn removed_monitor_is_unregistered_from_the_remote_node() {
    let here = Node::builder().start().await.unwrap();
    let there = Node::builder().start().await.unwrap();
    let watched = there.spawn(Plain::default());
    let (one, other) = (here.spawn(Plain::default()), here.spawn(Plain::default()));
    monitor(&one, watched.upid()).await.unwrap();
    watched.wait_until_monitored().await;
    one.terminate();
    one.wait().await.unwrap();
    // Messages to a node are ordered, so this reply proves that the removal has been processed.
    let nobody = Upid::new("nobody", there.address());
    assert_eq!(exit_of_remote(&other, nobody).await, Exit::NoSuchProcess);
    assert_eq!(watched.shared.hooks(), 0);
}

#[cfg(feature = "remote")]
#[tokio::test]
async fn forged_exit_notification_is_ignored() {
    let here = Node::builder().start().await.unwrap();
    let there = Node::builder().start().await.unwrap();
    let (watcher, watched) = (here.spawn(Plain::default()), there.spawn(Plain::default()));
    let exit = exit_of_remote(&watcher, watched.upid().clone());
    let lies = async {
        watched.wait_until_monitored().await;
        for number in 0..1000_u128 {
            for guess in [number, number << 64] {
                let told = format!("{guess} panicked a lie").into_bytes().into();
                here.receive(&Upid::new("any", there.address()), "__monitors__", "libprocess.Exited", told);
            }
        }
        watched.terminate();
    };
    assert_eq!(tokio::join!(exit, lies).0, Exit::Normal);
}

#[tokio::test]
async fn remote_node_shutdown_is_reported_as_connection_lost() {
    let here = Node::builder().start().await.unwrap();
    let there = Node::builder().start().await.unwrap();
    let watcher = here.spawn(Plain::default());
    let watched = there.spawn(Plain::default());
    let (promise, exit) = Promise::pair();
    let whom = watched.upid().clone();
    let set = watcher.ask(move |_plain, cx| {
        let taken_back = cx.monitor(&whom, |_plain, _cx, _exit| panic!("a removed monitor must not fire"));
        cx.monitor(&whom, move |_plain, _cx, exit| promise.set(exit));
        cx.demonitor(&taken_back)
    });
    assert_eq!(set.await, Ok(true));
    there.shutdown().await;
    drop(there);
    let exit = tokio::time::timeout(Duration::from_secs(20), exit).await.expect("the monitor should fire");
    assert_eq!(exit, Ok(Exit::ConnectionLost));
    // Nothing listens at that address anymore.
    assert_eq!(exit_of_remote(&watcher, watched.upid().clone()).await, Exit::ConnectionLost);
}
