//! Calls to a stand-in in the deterministic simulation.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess_grpc::{CallOptions, Code, Runtime, Server};
use libprocess_test::Simulation;

use crate::echo::{Echo, check_all_kinds, say};
use crate::support::World;

const HOUR: Duration = Duration::from_secs(3600);

/// Returns the order in which concurrent calls complete.
fn order_of_replies(seed: u64) -> Vec<String> {
    let mut sim = Simulation::new(seed);
    let id = sim.node("client", |_| ());
    let node = sim.get(id).unwrap().clone();
    let (runtime, channel) = (Runtime::new(&node), Server::builder().add_service(Echo).in_memory(&node));
    let order = Arc::new(Mutex::new(Vec::new()));
    for number in 0..8 {
        let (runtime, channel, order) = (runtime.clone(), channel.clone(), Arc::clone(&order));
        node.run(async move {
            check_all_kinds(&runtime, &channel).await;
            let reply = say(&runtime, &channel, &number.to_string(), CallOptions::default()).await;
            order.lock().unwrap().push(reply.unwrap());
        });
    }
    assert!(sim.run_until(HOUR, || order.lock().unwrap().len() == 8));
    order.lock().unwrap().clone()
}

#[test]
fn seed_decides_the_order_of_calls() {
    let orders = || [1, 2, 3].map(order_of_replies);
    let first = orders();
    assert_eq!(first, orders());
    assert!(first[0] != first[1] || first[1] != first[2], "{first:?}");
}

#[test]
fn deadline_follows_virtual_time() {
    let mut sim = Simulation::new(1);
    let id = sim.node("client", |_| ());
    let world = World::on(sim.get(id).unwrap().clone());
    let channel = world.server().in_memory(&world.node);
    let call = Runtime::new(&world.node).healthy(&channel, "hang", CallOptions::default().deadline(HOUR));
    assert_eq!(sim.wait(2 * HOUR, call).unwrap().unwrap().unwrap_err().code(), Code::DeadlineExceeded);
    assert_eq!(sim.elapsed().as_secs(), HOUR.as_secs());
}
