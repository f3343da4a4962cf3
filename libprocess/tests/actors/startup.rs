use std::sync::atomic::{AtomicU32, Ordering};

use libprocess::Exit;
use libprocess::supervision::{Backoff, ChildSpec, ChildState, Restart, Shutdown, Strategy, Supervisor};

use super::*;

const STRATEGIES: [Strategy; 3] = [Strategy::OneForOne, Strategy::OneForAll, Strategy::RestForOne];

/// Records its name when it is created. Its start fails the first `failures` times.
fn child(name: &'static str, events: &Events, failures: u32) -> ChildSpec<Session> {
    let (events, attempts) = (events.clone(), AtomicU32::new(0));
    ChildSpec::new(name, move || {
        events.push(name);
        let failing = (attempts.fetch_add(1, Ordering::Relaxed) < failures).then_some("start");
        Session { events: events.clone(), failing }
    })
}

#[tokio::test]
async fn each_child_is_created_after_the_start_of_the_previous_one() {
    for strategy in STRATEGIES {
        let ((clock, node), events) = (paused().await, Events::default());
        let (b, c) = (child("b", &events, 0), child("c", &events, 0));
        let nested = ChildSpec::supervisor("nested", move || {
            Supervisor::new(strategy).child(b.clone()).child(c.clone())
        });
        let top = Supervisor::new(strategy)
            .child(child("a", &events, 1))
            .child(nested)
            .child(child("d", &events, 0));
        let started = node.spawn(top).started();
        clock.advance(4 * SECOND).await;
        assert!(started.is_pending());
        clock.advance(SECOND).await;
        assert!(started.await.is_ok());
        let expected = ["a", "start", "finalize", "a", "start", "b", "start", "c", "start", "d", "start"];
        assert_eq!(events.take(), expected, "{strategy:?}");
    }
}

#[tokio::test]
async fn children_that_restart_together_start_in_order() {
    let ((clock, node), events) = (paused().await, Events::default());
    let a = child("a", &events, 0);
    let first = a.handle();
    node.spawn(Supervisor::new(Strategy::RestForOne).child(a).child(child("b", &events, 0)));
    clock.advance(2 * SECOND).await;
    events.take();
    first.tell(|_, cx| cx.fail("on purpose"));
    clock.advance(3 * SECOND).await;
    assert_eq!(events.take(), ["finalize", "stop", "finalize", "a", "start", "b", "start"]);
}

#[tokio::test]
async fn children_without_an_async_start_are_all_running_before_the_first_message() {
    let (_, node) = paused().await;
    for _ in 0..100 {
        let table = |name| ChildSpec::new(name, Table::default).unnamed();
        let nested =
            ChildSpec::supervisor("b", move || Supervisor::new(Strategy::OneForAll).child(table("x")));
        let top =
            Supervisor::new(Strategy::RestForOne).child(table("a")).child(nested.unnamed()).child(table("c"));
        let states =
            node.spawn(top).ask(|top, _| top.children().iter().map(|child| child.1).collect::<Vec<_>>());
        assert_eq!(states.await.unwrap(), [ChildState::Running; 3]);
    }
}

#[tokio::test]
async fn started_reports_a_child_that_cannot_start() {
    let slow = Backoff::exponential(10 * SECOND, 10 * SECOND);
    for strategy in STRATEGIES {
        for (restart, backoff, survives) in [
            (Restart::Permanent, Backoff::none(), false),
            // These restarts are too far apart to exceed the intensity.
            (Restart::Permanent, slow.clone(), true),
            (Restart::Temporary, Backoff::none(), true),
        ] {
            let (clock, node) = paused().await;
            let broken = child("database", &Events::default(), u32::MAX).restart(restart);
            let inner = move || {
                Supervisor::new(strategy)
                    .intensity(3, 5 * SECOND)
                    .backoff(backoff.clone())
                    .child(broken.clone())
            };
            let top =
                Supervisor::new(strategy).intensity(0, SECOND).child(ChildSpec::supervisor("storage", inner));
            let top = node.spawn(top);
            let started = top.started();
            clock.advance(60 * SECOND).await;
            for error in [started.await.unwrap_err(), top.started().await.unwrap_err()] {
                let error = error.to_string();
                assert!(error.contains("'storage'") && error.contains("'database'"), "{error}");
                assert!(error.ends_with(": start"), "{error}");
            }
            assert_eq!(top.is_alive(), survives);
        }
    }
}

/// Never finishes the hook that it names.
struct Stuck(&'static str);

impl Stuck {
    async fn hook(&self, name: &str) -> Result<(), Failure> {
        if self.0 == name { std::future::pending().await } else { Ok(()) }
    }
}

impl Process for Stuck {
    async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        self.hook("start").await
    }

    fn shutdown(&mut self, cx: &mut Context<Self>) {
        if self.0 != "shutdown" {
            cx.terminate();
        }
    }

    async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        self.hook("stop").await
    }
}

#[tokio::test]
async fn supervisor_can_be_shut_down_while_a_child_is_starting() {
    let ((clock, node), events) = (paused().await, Events::default());
    let stuck = ChildSpec::new("stuck", || Stuck("start")).shutdown(Shutdown::Within(SECOND));
    let top = node.spawn(Supervisor::new(Strategy::OneForAll).child(stuck).child(child("later", &events, 0)));
    let started = top.started();
    top.shutdown();
    clock.advance(SECOND).await;
    assert_eq!(top.exit().await, Ok(Exit::Normal));
    assert!(started.await.is_err());
    assert_eq!(events.take(), [""; 0]);
}

#[tokio::test]
async fn every_stop_obeys_the_shutdown_timeout() {
    type Stop = fn(&libprocess::Pid<Stuck>);
    let stops: [(&str, Stop); 4] = [
        ("stop", |pid| pid.tell(|_, cx| cx.terminate())),
        ("stop", |pid| pid.terminate_after_queued()),
        ("stop", |pid| pid.shutdown()),
        ("shutdown", |pid| pid.shutdown()),
    ];
    for (hook, stop) in stops {
        let (clock, node) = paused().await;
        let spec = ChildSpec::new("stuck", move || Stuck(hook)).shutdown(Shutdown::Within(2 * SECOND));
        let child = spec.handle();
        node.spawn(Supervisor::new(Strategy::OneForOne).child(spec)).started().await.unwrap();
        let first = child.pid().unwrap();
        stop(&first);
        clock.advance(SECOND).await;
        assert!(first.is_alive());
        clock.advance(SECOND).await;
        assert!(child.pid().is_some_and(|second| second != first));
    }
}
