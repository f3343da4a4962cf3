//! Status updates, and the master's latency in forwarding them.

use std::thread;
use std::time::{Duration, Instant};

use bench_support::agents::Agents;
use libprocess::{Context, Node, Process, Upid};
use mesos_api::internal::{ReregisterFrameworkMessage, StatusUpdateMessage};

use crate::cluster;

/// Updates per second.
pub(crate) const RATE: u32 = 500;

/// Interval between updates. It is not a whole number of milliseconds, so that updates do not run in lockstep
/// with the master's timers.
const PAUSE: Duration = Duration::from_micros(1_000_000 / RATE as u64 - 3);

/// Number of updates per latency report.
pub(crate) const WINDOW: usize = 1_000;

/// Sends updates indefinitely from agents on the master's node. The agents and the scheduler share the
/// master's process, so the measured latency runs from when an update is queued for the master until it is
/// forwarded to the scheduler.
pub(crate) fn send(node: &Node, agents: Agents, count: usize) {
    let master = Upid::new("master", node.address());
    node.spawn(Scheduler { master, window: Window::new() });
    thread::spawn(move || {
        let mut due = Instant::now();
        for number in 0..u64::MAX {
            due += PAUSE;
            thread::sleep(due.saturating_duration_since(Instant::now()));
            // Spread the updates across the whole cluster.
            let agent = (number as usize).wrapping_mul(7_919) % count;
            agents.send(agent, &cluster::update(agent, number + 1));
        }
    });
}

/// The first framework's scheduler, which uses the v0 driver protocol.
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

/// The latencies of consecutive updates.
struct Window {
    started: f64,
    took: Vec<f64>,
}

impl Window {
    fn new() -> Self {
        Self { started: cluster::now(), took: Vec::with_capacity(WINDOW) }
    }

    /// Records a latency. When the window is full, prints its start time and the median and 99th percentile
    /// in microseconds.
    fn add(&mut self, sent: f64, now: f64) {
        self.took.push((now - sent) * 1e6);
        if self.took.len() == WINDOW {
            self.took.sort_by(f64::total_cmp);
            println!("{} {} {}", self.started, self.took[WINDOW / 2], self.took[WINDOW * 99 / 100]);
            *self = Self::new();
        }
    }
}
