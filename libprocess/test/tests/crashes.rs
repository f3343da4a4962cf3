//! Tests of node crashes and the state that survives them.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use libprocess::disk::Disk;
use libprocess::{Context, Future, Process, Upid};
use libprocess_test::{DiskLoss, SimulatedDisk, Simulation, check};

use crate::support::{listen, ms, numbers, pid, secs, send_numbers};

/// Appends each received number to a file, and syncs after every fifth.
struct Log {
    disk: SimulatedDisk,
    finalized: Arc<AtomicU32>,
}

impl Process for Log {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw("Say", |log, _cx, _from, body| {
            log.disk.append("log", body).unwrap();
            if body[0] % 5 == 4 {
                log.disk.sync("log").unwrap();
                log.disk.sync_dir("").unwrap();
            }
        });
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.finalized.fetch_add(1, Ordering::Relaxed);
    }
}

impl Drop for Log {
    fn drop(&mut self) {
        // A write during the teardown of a crashed node must have no effect.
        let _ = self.disk.write("log", b"flushed while it was dropped");
    }
}

#[test]
fn crashed_node_keeps_exactly_its_synced_data() {
    check(0..20, |sim| {
        let finalized = Arc::new(AtomicU32::new(0));
        let counts = Arc::clone(&finalized);
        let node = sim.node("a", move |boot| {
            let log = Log { disk: boot.disk.clone(), finalized: Arc::clone(&counts) };
            boot.node.spawn_as("log", log).unwrap();
        });
        let (test, _) = listen(sim, "test", &[]);
        let count = u8::try_from(sim.random_range(1..30)).unwrap();
        send_numbers(sim, test, &pid(sim, node, "log"), 0..count);
        sim.run_for(secs(1));
        let disk = sim.disk(node).unwrap();
        assert_eq!(disk.read("log").unwrap().len(), usize::from(count));
        sim.crash(node);
        assert!(disk.read("log").is_err());
        let left = sim.disk(node).unwrap().read("log").unwrap_or_default();
        assert!(left.into_iter().eq(0..count / 5 * 5));
        assert_eq!(finalized.load(Ordering::Relaxed), 0);
    });
}

/// Acknowledges a number only after it is durable.
struct DurableLog(SimulatedDisk);

impl Process for DurableLog {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw("Say", |log, cx, from, body| {
            log.0.append("numbers", body).unwrap();
            log.0.sync("numbers").unwrap();
            log.0.sync_dir("").unwrap();
            cx.send_raw(&Upid::new("test", from.address()), "Say", body.to_vec());
        });
    }
}

#[test]
fn crash_between_operations_acknowledges_only_durable_data() {
    let (mut acknowledged, mut lost) = (0, 0);
    for seed in 0..60 {
        let sim = &mut Simulation::new(seed);
        let node = sim.node("a", |boot| {
            boot.node.spawn_as("promises", DurableLog(boot.disk.clone())).unwrap();
        });
        let (test, received) = listen(sim, "test", &[]);
        let changes = sim.random_range(0..12);
        sim.crash_at_change(node, changes);
        if seed % 2 == 0 {
            sim.set_disk_loss(node, DiskLoss::Drawn);
        }
        send_numbers(sim, test, &pid(sim, node, "promises"), [1, 2, 3]);
        sim.run_for(secs(1));
        assert_eq!(sim.is_up(node), changes >= 9);
        let left = sim.disk(node).unwrap().read("numbers").unwrap_or_default();
        let received = numbers(&received);
        assert!(left.starts_with(&received) && [1, 2, 3].starts_with(&left), "{left:?} {received:?}");
        acknowledged += received.len();
        lost += 3 - left.len();
    }
    assert!(acknowledged > 0 && lost > 0);
}

#[test]
fn restart_keeps_the_address_and_increments_the_restart_count() {
    let sim = &mut Simulation::new(1);
    let starts = Arc::new(AtomicU32::new(0));
    let counts = Arc::clone(&starts);
    let node = sim.node("a", move |boot| {
        assert_eq!(boot.restarts, counts.fetch_add(1, Ordering::Relaxed));
    });
    let address = sim.get(node).unwrap().address();
    let old = sim.get(node).unwrap().clone();
    sim.restart(node);
    assert_eq!(sim.get(node).unwrap().address(), address);
    assert_eq!(starts.load(Ordering::Relaxed), 2);
    assert!(old.spawn_as("late", Idle).is_err(), "the old node has terminated");
    sim.restart_with(node, |boot| drop(boot.node.spawn_as("other", Idle).unwrap()));
    assert!(sim.get(node).unwrap().spawn_as("other", Idle).is_err());
}

struct Idle;

impl Process for Idle {}

#[test]
fn crash_causes_one_exit_and_messages_arrive_after_restart() {
    check(0..50, |sim| {
        let (b, received_by_b) = listen(sim, "b", &[]);
        let to_b = pid(sim, b, "b");
        let (a, received_by_a) = listen(sim, "a", std::slice::from_ref(&to_b));
        sim.run_for(secs(1));
        send_numbers(sim, a, &to_b, [1, 2]);
        let wait = sim.random_duration(std::time::Duration::ZERO..secs(1));
        sim.run_for(wait);
        let before = numbers(&received_by_b);
        assert!([1, 2].starts_with(&before));
        sim.restart(b);
        sim.run_for(secs(1));
        assert_eq!(numbers(&received_by_a), [255]);
        send_numbers(sim, a, &to_b, [3]);
        sim.run_for(secs(1));
        assert_eq!(numbers(&received_by_b), [before, vec![3]].concat());
    });
}

#[test]
fn futures_of_a_crashed_node_are_abandoned() {
    let sim = &mut Simulation::new(1);
    let id = sim.node("a", |_| {});
    let node = sim.get(id).unwrap().clone();
    let pid = node.spawn(Idle);
    let never = pid.ask_future(|_, _| libprocess::Promise::<()>::new().future());
    let background = node.run(std::future::pending::<()>());
    let wait = pid.wait();
    drop((node, pid));
    sim.settle();
    sim.crash(id);
    for future in [never, background] {
        assert_eq!(sim.wait(secs(1), future), Some(Err(libprocess::FutureError::Abandoned)));
    }
    assert_eq!(sim.wait(secs(1), wait), Some(Ok(())));
}

struct Asserts(Option<Upid>);

impl Process for Asserts {
    fn initialize(&mut self, _cx: &mut Context<Self>) {
        assert!(self.0.is_some(), "on purpose");
    }
}

#[test]
#[should_panic(expected = "the process asserts@10.0.0.1:5050 panicked: on purpose")]
fn panic_in_an_actor_fails_the_simulation() {
    let mut sim = Simulation::new(1);
    sim.node("a", |boot| drop(boot.node.spawn_as("asserts", Asserts(None)).unwrap()));
    sim.run_for(secs(1));
}

/// Panics in a callback, where libprocess catches the panic and continues.
struct PanickingCallback;

impl Process for PanickingCallback {
    fn initialize(&mut self, _cx: &mut Context<Self>) {
        Future::ready(()).on_any(|_| panic!("on purpose"));
    }
}

#[test]
#[should_panic(expected = "a callback panicked: on purpose")]
fn panic_in_a_callback_fails_the_simulation() {
    let mut sim = Simulation::new(1);
    sim.node("a", |boot| drop(boot.node.spawn_as("calls-back", PanickingCallback).unwrap()));
    sim.run_for(secs(1));
}

#[test]
fn tolerated_panic_terminates_only_its_actor() {
    let mut sim = Simulation::new(1);
    sim.tolerate_panics();
    let node = sim.node("a", |boot| drop(boot.node.spawn_as("asserts", Asserts(None)).unwrap()));
    sim.run_for(secs(1));
    assert!(sim.get(node).unwrap().spawn_as("asserts", Idle).is_ok());
}

struct TokioSpawner;

impl Process for TokioSpawner {
    fn initialize(&mut self, _cx: &mut Context<Self>) {
        tokio::spawn(async {});
    }
}

#[test]
#[should_panic(expected = "node 'a' was spawned with tokio::spawn")]
fn task_spawned_on_tokio_is_detected() {
    let mut sim = Simulation::new(1);
    sim.node("a", |boot| drop(boot.node.spawn(TokioSpawner)));
    sim.run_for(secs(1));
}

#[test]
#[should_panic(expected = "livelock in the simulation")]
fn livelock_is_detected() {
    let mut sim = Simulation::new(1);
    sim.node("a", |boot| {
        boot.node.run(std::future::poll_fn(|cx| {
            cx.waker().wake_by_ref();
            std::task::Poll::<()>::Pending
        }));
    });
    sim.run_for(secs(1));
}

#[test]
fn slow_disk_delays_writes_and_a_crash_loses_those_in_flight() {
    check(0..5, |sim| {
        let node = sim.node("a", |_boot| {});
        sim.set_disk_latency(node, ms(10)..ms(20));
        let write = |sim: &Simulation, name: &'static str| {
            let disk = sim.disk(node).unwrap();
            sim.get(node).unwrap().run_blocking(move || disk.replace(name, b"x").unwrap())
        };
        let mut written = write(sim, "first");
        assert_eq!(sim.wait(ms(9), &mut written), None);
        assert_eq!(sim.wait(ms(11), written), Some(Ok(())));
        let _interrupted = write(sim, "second");
        sim.run_for(ms(9));
        sim.crash(node);
        assert_eq!(sim.disk(node).unwrap().list("").unwrap(), ["first"]);
    });
}
