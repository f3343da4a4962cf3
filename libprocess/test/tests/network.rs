//! Tests of latency, packet loss, partitions and broken connections.

use std::sync::Arc;

use libprocess::{Context, Process, Upid};
use libprocess_test::{Conditions, Simulation, check};

use crate::support::{listen, ms, numbers, pid, secs, send_numbers};

#[test]
fn messages_have_the_configured_latency_and_arrive_in_order() {
    check(0..20, |sim| {
        let (a, _) = listen(sim, "a", &[]);
        let (b, received) = listen(sim, "b", &[]);
        let conditions = Conditions { latency: ms(10)..ms(50), loss: 0.3, ..Conditions::default() };
        sim.set_conditions_between(a, b, conditions);
        send_numbers(sim, a, &pid(sim, b, "b"), 0..100);
        sim.run_for(ms(10));
        assert!(received.lock().is_empty());
        sim.run_for(secs(300));
        let received = numbers(&received);
        // Eight losses in a row break the connection.
        assert!(received.len() == 100 || sim.trace().as_str().contains("break lost"));
        assert!(received.iter().copied().eq(0..received.len() as u8), "{received:?}");
    });
}

#[test]
fn one_way_cut_does_not_block_the_other_direction() {
    let sim = &mut Simulation::new(1);
    let (a, received_by_a) = listen(sim, "a", &[]);
    let (b, received_by_b) = listen(sim, "b", &[]);
    let patience = secs(100)..secs(101);
    sim.set_conditions(Conditions { patience, ..Conditions::default() });
    let (to_a, to_b) = (pid(sim, a, "a"), pid(sim, b, "b"));
    send_numbers(sim, a, &to_b, [1]);
    send_numbers(sim, b, &to_a, [1]);
    sim.run_for(secs(1));
    sim.cut(a, b);
    send_numbers(sim, a, &to_b, [2]);
    send_numbers(sim, b, &to_a, [2]);
    sim.run_for(secs(50));
    assert_eq!(numbers(&received_by_a), [1, 2]);
    assert_eq!(numbers(&received_by_b), [1]);
    sim.heal();
    sim.run_for(secs(1));
    assert_eq!(numbers(&received_by_b), [1, 2], "the connection survived the cut");
}

#[test]
fn long_partition_causes_exits_on_both_sides_and_short_one_does_not() {
    check(0..50, |sim| {
        let one = pid(sim, sim_id(0), "a");
        let other = pid(sim, sim_id(1), "b");
        let (a, received_by_a) = listen(sim, "a", std::slice::from_ref(&other));
        let (b, received_by_b) = listen(sim, "b", std::slice::from_ref(&one));
        sim.run_for(secs(1));
        // The first link was created before `b` existed.
        let early = numbers(&received_by_a).len();
        assert!(early <= 1);
        sim.partition(a, b);
        sim.run_for(secs(4));
        sim.heal_between(a, b);
        sim.run_for(secs(100));
        assert_eq!(numbers(&received_by_b), [0u8; 0]);
        sim.partition(a, b);
        sim.run_for(secs(100));
        assert_eq!(numbers(&received_by_b), [255]);
        assert_eq!(numbers(&received_by_a), [255]);
    });
}

/// Returns the ID that the node at `index` will have.
fn sim_id(index: usize) -> libprocess_test::NodeId {
    let mut other = Simulation::new(0);
    (0..=index).map(|_| other.add("", |_| {})).last().unwrap()
}

#[test]
fn link_to_unreachable_address_causes_one_exit() {
    let sim = &mut Simulation::new(3);
    let nobody: Upid = "x@10.9.9.9:1".parse().unwrap();
    let b = sim.add("b", |_| {});
    let (_, received) = listen(sim, "a", &[nobody, pid(sim, b, "b")]);
    sim.run_for(secs(60));
    assert_eq!(numbers(&received), [255, 255]);
}

#[test]
fn broken_connection_causes_an_exit_and_the_next_message_reconnects() {
    check(0..20, |sim| {
        let (b, received_by_b) = listen(sim, "b", &[]);
        let to_b = pid(sim, b, "b");
        let (a, received_by_a) = listen(sim, "a", std::slice::from_ref(&to_b));
        sim.run_for(secs(1));
        sim.break_connection(a, b);
        sim.run_for(secs(1));
        assert_eq!(numbers(&received_by_a), [255]);
        send_numbers(sim, a, &to_b, [7]);
        sim.run_for(secs(1));
        assert_eq!(numbers(&received_by_b), [7]);
    });
}

struct Relinker(Upid);

impl Process for Relinker {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.link(&self.0);
        for number in 0..50 {
            cx.send_raw(&self.0, "Say", vec![number]);
        }
        cx.delay(ms(7), |relinker, cx| {
            for number in 50..100 {
                cx.send_raw(&relinker.0, "Say", vec![number]);
            }
            cx.relink(&relinker.0);
            for number in 100..150 {
                cx.send_raw(&relinker.0, "Say", vec![number]);
            }
        });
    }
}

#[test]
fn relink_preserves_order_and_causes_no_exit() {
    check(0..50, |sim| {
        let (b, received) = listen(sim, "b", &[]);
        let to_b = pid(sim, b, "b");
        sim.node("a", move |boot| drop(boot.node.spawn(Relinker(to_b.clone()))));
        sim.run_for(secs(5));
        assert!(sim.trace().as_str().contains("replaced"));
        assert!(numbers(&received).into_iter().eq(0..150));
    });
}

#[test]
fn graceful_shutdown_delivers_messages_in_flight() {
    check(0..20, |sim| {
        let (b, received_by_b) = listen(sim, "b", &[]);
        let (a, _) = listen(sim, "a", &[]);
        let to_a = pid(sim, a, "a");
        let (_, received_by_c) = listen(sim, "c", std::slice::from_ref(&to_a));
        let to_b = pid(sim, b, "b");
        send_numbers(sim, a, &to_b, [1]);
        sim.run_for(secs(1));
        send_numbers(sim, a, &to_b, [2, 3]);
        let node = sim.get(a).unwrap().clone();
        let ending = node.clone();
        let done = node.run(async move { ending.shutdown().await });
        assert_eq!(sim.wait(secs(1), done), Some(Ok(())));
        sim.run_for(secs(1));
        assert_eq!(numbers(&received_by_b), [1, 2, 3]);
        assert_eq!(numbers(&received_by_c), [255]);
        let _ = Arc::strong_count(&received_by_b);
    });
}
