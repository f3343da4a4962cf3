//! News of tasks, and how long the master takes to hand them on.

use std::thread;
use std::time::{Duration, Instant};

use bench_support::returning::Agents;
use libprocess::{Context, Node, Process, Upid};
use mesos_api::internal::{ReregisterFrameworkMessage, StatusUpdateMessage};

use crate::cluster;

/// So many come in a second.
pub(crate) const RATE: u32 = 500;

/// Between two of them. It is no whole number of milliseconds: else they would meet the timers of the master always, or never.
const PAUSE: Duration = Duration::from_micros(1_000_000 / RATE as u64 - 3);

/// After so many it is told how long they took.
pub(crate) const WINDOW: usize = 1_000;

/// Has agents of the master's node send updates for ever. Both sides are in the process of the master: what is measured is
/// the time from the moment in which an update is there for the master to the moment in which it is on its way to the
/// scheduler.
pub(crate) fn send(node: &Node, agents: Agents, count: usize) {
    let master = Upid::new("master", node.address());
    node.spawn(Scheduler { master, window: Window::new() });
    thread::spawn(move || {
        let mut due = Instant::now();
        for number in 0u64.. {
            due += PAUSE;
            thread::sleep(due.saturating_duration_since(Instant::now()));
            // From one end of the cluster to the other.
            let agent = (number as usize).wrapping_mul(7_919) % count;
            agents.say(agent, &cluster::update(agent, number + 1));
        }
    });
}

/// The scheduler of the first framework, a driver.
struct Scheduler {
    master: Upid,
    window: Window,
}

impl Process for Scheduler {
    const ID_PREFIX: &'static str = "scheduler";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|scheduler, _cx, _from, message: StatusUpdateMessage| {
            if let Some(sent) = message.update.status.timestamp {
                scheduler.window.add(sent, cluster::now());
            }
        });
        cx.send(
            &self.master,
            &ReregisterFrameworkMessage { framework: cluster::framework(0), failover: true },
        );
    }
}

/// Updates one after the other.
struct Window {
    begun: f64,
    took: Vec<f64>,
}

impl Window {
    fn new() -> Self {
        Self { begun: cluster::now(), took: Vec::with_capacity(WINDOW) }
    }

    /// Prints when the window began, and the median and the 99th percentile in microseconds, when it is full.
    fn add(&mut self, sent: f64, now: f64) {
        self.took.push((now - sent) * 1e6);
        if self.took.len() == WINDOW {
            self.took.sort_by(f64::total_cmp);
            println!("{} {} {}", self.begun, self.took[WINDOW / 2], self.took[WINDOW * 99 / 100]);
            *self = Self::new();
        }
    }
}
