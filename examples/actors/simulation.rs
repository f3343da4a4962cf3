//! Deterministic simulation testing: searches for a schedule that breaks an invariant. A server grants a
//! lease to one client at a time while the network partitions and clocks drift. A client that trusts its own
//! clock for the full lease may still hold it after the server has granted it to another; a client that
//! releases it slightly early is safe.
//!
//! ```text
//! cargo run --example simulation
//! ```

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess::{Context, Process, Time, Upid};
use libprocess_test::{Simulation, Skew, check, find};

const LEASE: Duration = Duration::from_secs(10);

/// Grants the lease to one client at a time, timed by its own clock.
#[derive(Default)]
struct Server {
    leased_until: Time,
}

impl Process for Server {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw("Ask", |server, cx, client, number| {
            if server.leased_until <= cx.now() {
                server.leased_until = cx.now() + LEASE;
                cx.send_raw(client, "Leased", number.to_vec());
            }
        });
    }
}

/// The clients that hold the lease, shared so that the test has a global view.
type Holders = Arc<Mutex<BTreeSet<String>>>;

/// Requests the lease repeatedly. It holds a granted lease until `LEASE` after it sent the request.
struct Client {
    server: Upid,
    me: String,
    holders: Holders,
    /// How long before expiry the client releases the lease.
    margin: Duration,
    asked: u8,
    asked_at: Time,
}

impl Process for Client {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw("Leased", |client, cx, _server, number| {
            let until = client.asked_at + (LEASE - client.margin);
            if number.first() == Some(&client.asked) && cx.now() < until {
                let mut holders = client.holders.lock().unwrap();
                holders.insert(client.me.clone());
                assert!(holders.len() == 1, "two clients hold the lease: {holders:?}");
                cx.delay(until - cx.now(), |client, _cx| {
                    client.holders.lock().unwrap().remove(&client.me);
                });
            }
        });
        self.ask(cx);
    }
}

impl Client {
    fn ask(&mut self, cx: &mut Context<Self>) {
        if !self.holders.lock().unwrap().contains(&self.me) {
            self.asked = self.asked.wrapping_add(1);
            self.asked_at = cx.now();
            cx.send_raw(&self.server, "Ask", vec![self.asked]);
        }
        cx.delay(Duration::from_millis(500), Self::ask);
    }
}

/// Simulates a server and three clients for five minutes, with random network partitions.
fn five_minutes(sim: &mut Simulation, margin: Duration) {
    let holders = Holders::default();
    let server = sim.node("server", |boot| drop(boot.node.spawn_as("server", Server::default())));
    let mut clients = Vec::new();
    for name in ["ann", "bob", "eve"] {
        let (server, holders) = (Upid::new("server", sim.address(server)), Arc::clone(&holders));
        let client = sim.add(name, move |boot| {
            let client = Client {
                server: server.clone(),
                me: boot.node.hostname().to_owned(),
                holders: Arc::clone(&holders),
                margin,
                asked: 0,
                asked_at: Time::EPOCH,
            };
            boot.node.spawn(client);
        });
        // Up to 0.1% fast or slow.
        let drift_ppm = i32::try_from(sim.random_range(0..2001)).map_or(0, |ppm| ppm - 1000);
        sim.set_skew(client, Skew { ahead_nanos: 0, drift_ppm });
        sim.start(client);
        clients.push(client);
    }
    while sim.elapsed() < Duration::from_secs(300) {
        if let Some(client) = sim.pick(&clients) {
            sim.cut(server, client);
        }
        let wait = sim.random_duration(Duration::ZERO..Duration::from_secs(10));
        sim.run_for(wait);
        sim.heal();
    }
}

fn main() {
    // With a safety margin the invariant holds for 100 seeds, more than eight hours of simulated time.
    check(0..100, |sim| five_minutes(sim, Duration::from_millis(50)));
    println!("no two clients hold the lease at once if they release it 50 ms early");

    // Without a margin some seed violates the invariant, and that seed reproduces the failure every time.
    let found = find(0..100, |sim| five_minutes(sim, Duration::ZERO));
    let found = found.expect("a slow clock should violate the invariant");
    println!("without a margin: seed {}: {}", found.seed(), found.message());
    let again = find([found.seed()], |sim| five_minutes(sim, Duration::ZERO))
        .expect("the seed should reproduce the failure");
    assert_eq!(found.trace().as_str(), again.trace().as_str());
    println!(
        "the replay produced the same {} trace lines, ending with:\n{}",
        again.trace().lines(),
        again.trace().tail(5)
    );
}
