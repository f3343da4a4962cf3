//! Tests of the system and test clocks.

use super::*;
use std::sync::mpsc;

fn secs(n: u64) -> Duration {
    Duration::from_secs(n)
}

#[tokio::test]
async fn timers_fire_in_order_and_never_early() {
    let clock = Clock::paused(Time::EPOCH);
    let (tx, rx) = mpsc::channel();
    for n in [20, 10, 30] {
        let (tx, reader) = (tx.clone(), clock.clone());
        clock.after(secs(n), move || tx.send((n, reader.now())).unwrap());
    }
    clock.advance(secs(9)).await;
    assert!(rx.try_recv().is_err());
    clock.advance(secs(11)).await;
    let fired: Vec<_> = rx.try_iter().collect();
    assert_eq!(fired, [(10, Time::EPOCH + secs(10)), (20, Time::EPOCH + secs(20))]);
    assert_eq!(clock.now(), Time::EPOCH + secs(20));
}

#[test]
fn paused_clock_starts_no_thread_until_resumed() {
    let clock = Clock::paused(Time::EPOCH);
    let (tx, rx) = mpsc::channel();
    for n in [2, 1, 3] {
        let tx = tx.clone();
        clock.after(secs(n), move || tx.send(n).unwrap());
    }
    let due = clock.next_timer().unwrap();
    assert_eq!(due, Time::EPOCH + secs(1));
    clock.advance_to(due + secs(1));
    assert_eq!(rx.try_iter().collect::<Vec<_>>(), [1, 2]);
    assert!(!clock.shared.state.lock().driven);
    clock.after(Duration::from_millis(1), move || tx.send(4).unwrap());
    clock.resume();
    assert_eq!(rx.recv(), Ok(4));
}

#[tokio::test]
async fn canceled_timer_does_not_fire() {
    let clock = Clock::paused(Time::EPOCH);
    let timer = clock.after(secs(1), || panic!("cancelled"));
    assert!(timer.cancel());
    assert!(!timer.cancel());
    clock.advance(secs(2)).await;
}

#[tokio::test]
async fn timeout_returns_none_at_the_deadline() {
    let clock = Clock::paused(Time::EPOCH);
    let waiting = tokio::spawn({
        let clock = clock.clone();
        async move { clock.timeout(secs(5), std::future::pending::<()>()).await }
    });
    tokio::task::yield_now().await;
    clock.advance(secs(5)).await;
    assert_eq!(waiting.await.unwrap(), None);
    assert_eq!(clock.timeout(secs(5), async { 3 }).await, Some(3));
}

#[tokio::test]
async fn canceled_sleep_removes_its_timer() {
    let clock = Clock::paused(Time::EPOCH);
    let timers = || clock.shared.state.lock().timers.next_due();
    let sleep = clock.sleep(secs(5));
    assert_eq!(timers(), Some(Time::EPOCH + secs(5)));
    sleep.discard();
    assert_eq!(timers(), None);
    assert_eq!(sleep.await, Err(crate::FutureError::Discarded));

    assert_eq!(clock.timeout(secs(5), async { 3 }).await, Some(3));
    assert_eq!(timers(), None);
    let mut given_up = Box::pin(clock.timeout(secs(5), std::future::pending::<()>()));
    assert!(futures::poll!(given_up.as_mut()).is_pending());
    drop(given_up);
    assert_eq!(timers(), None);
}

#[tokio::test]
async fn panic_in_a_timer_does_not_stop_other_timers() {
    let clock = Clock::system();
    clock.after(Duration::ZERO, || panic!("on purpose"));
    let slept = tokio::time::timeout(secs(30), clock.sleep(Duration::from_millis(5))).await;
    assert_eq!(slept, Ok(Ok(())), "the driver should survive the panic");
}

#[tokio::test]
async fn system_clock_fires_timers_automatically() {
    let clock = Clock::system();
    let before = clock.now();
    clock.sleep(Duration::from_millis(5)).await.unwrap();
    assert!(clock.now() >= before + Duration::from_millis(5));
}

#[tokio::test]
async fn advance_handles_queued_messages_before_moving_time() {
    struct Sleeper(mpsc::Sender<()>);
    impl crate::Process for Sleeper {}
    let clock = Clock::paused(Time::EPOCH);
    let node = crate::Node::builder().clock(clock.clone()).start().await.unwrap();
    let (tx, rx) = mpsc::channel();
    let sleeper = node.spawn(Sleeper(tx));
    for _ in 0..200 {
        sleeper.tell(|_sleeper, cx| {
            cx.delay(secs(1), |sleeper, _cx| sleeper.0.send(()).unwrap());
        });
        clock.advance(secs(2)).await;
        assert_eq!(rx.try_iter().count(), 1);
    }
}

#[tokio::test]
async fn no_timer_is_due_after_settle() {
    let clock = Clock::paused(Time::EPOCH);
    let again = clock.clone();
    let (promise, done) = Promise::pair();
    clock.after(Duration::ZERO, move || _ = again.after(Duration::ZERO, move || promise.set(())));
    clock.settle().await;
    assert!(done.state().has_ended());
    assert_eq!(clock.next_timer(), None);
}

#[tokio::test]
async fn earlier_timer_wakes_a_driver_sleeping_for_a_canceled_one() {
    let clock = Clock::system();
    let far = clock.after(secs(100_000), || {});
    while clock.shared.state.lock().wakes_at.is_none() {
        tokio::task::yield_now().await;
    }
    assert!(far.cancel());
    let slept = tokio::time::timeout(secs(30), clock.sleep(Duration::from_millis(1))).await;
    assert_eq!(slept, Ok(Ok(())), "the driver should not wait for the canceled deadline");
}
