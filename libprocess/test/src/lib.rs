//! Deterministic simulation testing for `libprocess` actors: many nodes in one test, driven by one seed.
//!
//! A [`Simulation`] runs unmodified actors on nodes that appear to each other as separate machines. It
//! controls every source of nondeterminism: actor scheduling, message latency, connection failures and time.
//! All of these derive from a seed, on a single thread, without sockets or sleeping, so hours of cluster time
//! pass in moments and a failing seed fails on every run. [`check`] runs a test with many seeds and prints
//! how to replay the first failure; [`sweep()`] uses all cores and reports every failure.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::disk::Disk;
//! use libprocess::{Context, Process, Upid};
//! use libprocess_test::{SimulatedDisk, check};
//!
//! /// Counts requests, and persists the count before it replies.
//! struct Counter {
//!     disk: SimulatedDisk,
//!     count: u8,
//! }
//!
//! impl Process for Counter {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         self.count = self.disk.read("count").map_or(0, |bytes| bytes[0]);
//!         cx.install_raw("Add", |counter, cx, from, _body| {
//!             counter.count += 1;
//!             counter.disk.replace("count", &[counter.count]).unwrap();
//!             cx.send_raw(from, "Added", vec![counter.count]);
//!         });
//!     }
//! }
//!
//! /// Sends a request every second, and checks that the count keeps increasing.
//! struct Client {
//!     counter: Upid,
//!     highest: u8,
//! }
//!
//! impl Process for Client {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.install_raw("Added", |client, _cx, _from, body| {
//!             assert!(body[0] > client.highest, "the counter lost an acknowledged count");
//!             client.highest = body[0];
//!         });
//!         Self::add(cx);
//!     }
//! }
//!
//! impl Client {
//!     fn add(cx: &mut Context<Self>) {
//!         cx.delay(Duration::from_secs(1), |client, cx| {
//!             cx.send_raw(&client.counter, "Add", Vec::new());
//!             Self::add(cx);
//!         });
//!     }
//! }
//!
//! check(0..20, |sim| {
//!     let server = sim.node("server", |boot| {
//!         boot.node.spawn_as("counter", Counter { disk: boot.disk.clone(), count: 0 }).unwrap();
//!     });
//!     let counter = Upid::new("counter", sim.address(server));
//!     let client = sim.node("client", move |boot| {
//!         boot.node.spawn_as("client", Client { counter: counter.clone(), highest: 0 }).unwrap();
//!     });
//!     for _ in 0..5 {
//!         let wait = sim.random_duration(Duration::ZERO..Duration::from_secs(10));
//!         sim.run_for(wait);
//!         if sim.chance(0.5) {
//!             sim.restart(server);
//!         } else {
//!             sim.partition(client, server);
//!             sim.run_for(Duration::from_secs(3));
//!             sim.heal();
//!         }
//!     }
//! });
//! ```
//!
//! The simulation covers:
//!
//! * **Scheduling.** The next task is chosen at random from all runnable actors and background futures on all
//!   nodes.
//! * **Time.** Virtual time stands still while anything is runnable, then jumps to the next event. Each node
//!   has its own clock, which can [have an offset or drift](Skew) and can [jump forward](Simulation::jump_clock).
//!   Only that node and the test should read it: an actor on another node may see a stale value.
//! * **Network.** Messages and links between nodes use ordered connections, as with sockets. Connections have
//!   [latency and packet loss](Conditions), can be [partitioned](Simulation::cut) in one or both directions,
//!   and can break. Linked actors are notified through `exited`.
//! * **Crashes.** A node can [crash](Simulation::crash) without warning and [restart](Simulation::restart).
//! * **Disks.** After a crash, a [`SimulatedDisk`] keeps only the synced data, or optionally [some unsynced
//!   data](DiskLoss) as well. A crash can occur [between two operations](Simulation::crash_at_change). Actors
//!   written against [`Disk`](libprocess::disk::Disk) run on both simulated and real disks. Disks can have
//!   [latency](Simulation::set_disk_latency).
//!
//! It does not cover HTTP between nodes, or anything that bypasses `libprocess`. An actor that reads the
//! system clock, uses system randomness, iterates over a `HashMap` or starts a thread makes its test
//! nondeterministic; seed random number generators with [`Boot::seed`]. Using `tokio::spawn` instead of
//! [`Context::run`](libprocess::Context::run) fails the test, as do tokio's timers.
//!
//! A panic in an actor or in a future's callback, such as a failed assertion, fails the test and reports the
//! seed.

#![forbid(unsafe_code)]

mod check;
mod disk;
mod machine;
mod network;
mod panics;
mod run_queue;
mod simulation;
mod skew;
mod sweep;
mod trace;
mod world;

pub use check::{Finding, check, find};
pub use disk::{DiskLoss, SimulatedDisk};
pub use machine::{Boot, NodeId};
pub use network::Conditions;
pub use simulation::Simulation;
pub use skew::Skew;
pub use sweep::sweep;
pub use trace::Trace;
