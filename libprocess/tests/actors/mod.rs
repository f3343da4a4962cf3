//! Async handlers, owned tasks, supervision, keyed actors, pools, timeouts, shutdown and delivery.

mod added_children;
mod blocking;
mod deadlocks;
mod delivery;
mod handlers;
mod keyed_shutdown;
mod losses;
mod on_demand;
mod outages;
mod saved_state;
mod shutdown;
mod slow_transitions;
mod startup;
mod tasks;
#[cfg(target_os = "linux")]
mod thread_shortage;
mod timed_asks;
mod verbs;
mod with_tokio;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess::{Address, Clock, Context, Failure, Node, Pid, Process, Time};

pub(crate) const SECOND: Duration = Duration::from_secs(1);

async fn paused() -> (Clock, Node) {
    let clock = Clock::paused(Time::EPOCH);
    (clock.clone(), Node::builder().local_only().clock(clock).start().await.unwrap())
}

#[derive(Default)]
pub(crate) struct Table(pub(crate) Vec<u32>);

impl Process for Table {}

impl Table {
    /// Takes one second.
    async fn insert(&mut self, cx: &mut Context<Self>, row: u32) {
        cx.node().clock().sleep(SECOND).await.unwrap();
        self.0.push(row);
    }

    pub(crate) fn rows(&mut self, _: &mut Context<Self>) -> Vec<u32> {
        self.0.clone()
    }
}

#[derive(Clone, Default)]
struct Events(Arc<Mutex<Vec<&'static str>>>);

impl Events {
    fn push(&self, event: &'static str) {
        self.0.lock().unwrap().push(event);
    }

    fn take(&self) -> Vec<&'static str> {
        std::mem::take(&mut self.0.lock().unwrap())
    }
}

/// Takes one second to start and one to stop.
#[derive(Clone, Default)]
struct Session {
    events: Events,
    failing: Option<&'static str>,
}

impl Session {
    async fn step(&self, clock: &Clock, name: &'static str) -> Result<(), Failure> {
        clock.sleep(SECOND).await?;
        self.events.push(name);
        if self.failing == Some(name) { Err(name.into()) } else { Ok(()) }
    }
}

impl Process for Session {
    async fn on_start(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        self.step(cx.node().clock(), "start").await
    }

    async fn on_stop(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        self.step(cx.node().clock(), "stop").await
    }

    fn finalize(&mut self, _: &mut Context<Self>) {
        self.events.push("finalize");
    }
}
