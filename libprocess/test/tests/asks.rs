//! Remote asks under crashes and partitions.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use libprocess::remote::{AskError, Protobuf, RemotePid, Request};
use libprocess::{Context, Process};
use libprocess_test::{Simulation, check, sweep};

const SECOND: Duration = Duration::from_secs(1);

#[derive(prost::Message)]
struct Echo {
    #[prost(uint64, tag = "1")]
    value: u64,
}

impl Request for Echo {
    const NAME: &'static str = "test.Echo";
    type Reply = u64;
    type Codec = Protobuf;
}

struct Server;

impl Process for Server {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request_async(async |_, cx, echo: Echo| {
            cx.node().clock().sleep(SECOND).await.unwrap();
            echo.value
        });
    }
}

/// Restarts the caller while the server is working on its requests, among other faults.
fn replies_match_their_requests(sim: &mut Simulation) {
    let server = sim.node("server", |boot| drop(boot.node.spawn_as("echo", Server)));
    let replies = Arc::new(AtomicU32::new(0));
    let counted = Arc::clone(&replies);
    let client = sim.node("client", move |boot| {
        let echo = RemotePid::parse(&boot.node, "echo@server:5050").unwrap().with_timeout(5 * SECOND);
        let (first, replies, clock) =
            (u64::from(boot.restarts) << 32, Arc::clone(&counted), boot.node.clock().clone());
        boot.node.run(async move {
            for value in first.. {
                match echo.ask(&Echo { value }).await {
                    Err(AskError::Timeout | AskError::ConnectionLost | AskError::NotSent(_)) => {
                        clock.sleep(SECOND).await.unwrap()
                    }
                    reply => {
                        assert_eq!(reply, Ok(value));
                        replies.fetch_add(1, Ordering::Relaxed);
                    }
                }
            }
        });
    });
    for _ in 0..20 {
        let wait = sim.random_duration(Duration::ZERO..2 * SECOND);
        sim.run_for(wait);
        sim.heal();
        match sim.random_range(0..4) {
            0 => sim.restart(server),
            1 => sim.partition(client, server),
            _ => sim.restart(client),
        }
    }
    sim.heal();
    replies.store(0, Ordering::Relaxed);
    assert!(sim.run_until(300 * SECOND, || replies.load(Ordering::Relaxed) > 2));
}

#[test]
fn restarted_caller_never_gets_an_earlier_reply() {
    check(0..50, replies_match_their_requests);
}

#[test]
#[ignore = "10,000 seeds; see CONTRIBUTING.md"]
fn replies_match_their_requests_for_many_seeds() {
    sweep(0..10_000, replies_match_their_requests);
}

#[test]
fn asks_replay_from_their_seed() {
    let digest = || {
        let mut sim = Simulation::new(7);
        replies_match_their_requests(&mut sim);
        sim.trace().digest()
    };
    assert_eq!(digest(), digest());
}

#[test]
fn unknown_host_is_an_error() {
    let mut sim = Simulation::new(0);
    let client = sim.node("client", |_| ());
    let ask = RemotePid::parse(sim.get(client).unwrap(), "echo@absent:5050").unwrap().ask(&Echo { value: 1 });
    assert_eq!(sim.wait(SECOND, ask), Some(Err(AskError::Resolve("'absent': unknown host".into()))));
}
