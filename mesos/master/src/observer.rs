//! Agent health checks.

use std::time::Duration;

use libprocess::{Context, Pid, Process, Upid};
use mesos_api::internal::{PingSlaveMessage, PongSlaveMessage};
use mesos_api::v1::AgentId;
use mesos_cluster::Input;
use stout::Time;

use crate::process::MasterProcess;

/// The settings for pinging agents.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PingSettings {
    /// The time an agent has to respond, which is also the ping interval.
    pub(crate) timeout: Duration,
    /// The number of consecutive missed pings after which the agent is unreachable.
    pub(crate) timeouts_max: u32,
}

/// The number of ticks per ping interval. Pings are aligned to ticks and sent in batches, because waking the
/// threads for a single ping costs far more than the ping itself.
const TICKS: u32 = 15;

/// The maximum number of agents pinged in one batch, until all [`SLOTS`] are in use. After a failover all
/// agents reregister at once, and keeping that timing would stall the master in every ping interval.
const BATCH_SIZE: usize = 16;

/// The number of slots per ping interval across which the batches are spread.
const SLOTS: u32 = 1500;

/// How often the port of an agent is probed if the pings use the agent's own connection, and so say nothing about it.
const PINGS_PER_PROBE: u32 = 4;

impl PingSettings {
    /// Returns how far ahead of its tick a new agent is pinged, given the number of agents already watched.
    pub(crate) fn offset(self, watched: usize) -> Duration {
        self.timeout / SLOTS * (watched / BATCH_SIZE % SLOTS as usize) as u32
    }

    /// Returns the tick-aligned deadline for a ping that was scheduled for `due` and is sent at `now`.
    fn next(self, due: Option<Time>, now: Time) -> Time {
        let tick = (self.timeout / TICKS).max(Duration::from_nanos(1));
        if let Some(due) = due.filter(|due| now < *due + tick) {
            return due + self.timeout;
        }
        // This is the first ping, or the master stalled. Give the agent the full timeout.
        let past_tick = (now - Time::EPOCH).as_nanos() % tick.as_nanos();
        let to_tick = (tick.as_nanos() - past_tick) % tick.as_nanos();
        now + self.timeout + Duration::from_nanos_u128(to_tick)
    }
}

/// An actor that pings one agent and notifies the master when the agent stops responding.
///
/// Pinging continues after that, so that a late response can still prevent the agent from being marked
/// unreachable.
pub(crate) struct Observer {
    agent: AgentId,
    pid: Upid,
    master: Pid<MasterProcess>,
    ping_settings: PingSettings,
    /// The offset by which the ping schedule has yet to be advanced.
    offset: Duration,
    /// Whether the master considers the agent connected. An agent that receives `false` reregisters.
    connected: bool,
    /// Whether the agent has ever responded.
    has_responded: bool,
    /// Whether the last ping is still unanswered.
    waiting: bool,
    /// The time of the next ping.
    due: Option<Time>,
    timeouts: u32,
    pings_since_probe: u32,
    /// Whether the master has been notified that the agent is unresponsive.
    reported: bool,
}

impl Observer {
    pub(crate) fn new(
        agent: AgentId,
        pid: Upid,
        master: Pid<MasterProcess>,
        ping_settings: PingSettings,
        offset: Duration,
    ) -> Self {
        Self {
            agent,
            pid,
            master,
            ping_settings,
            offset,
            connected: true,
            has_responded: false,
            waiting: false,
            due: None,
            timeouts: 0,
            pings_since_probe: 0,
            reported: false,
        }
    }

    /// Makes subsequent pings ask the agent to reregister.
    pub(crate) fn request_reregistration(&mut self) {
        self.connected = false;
    }

    /// Handles a broken link, after which the master may or may not consider the agent connected.
    pub(crate) fn link_broke(&mut self, connected: bool) {
        self.connected = connected;
        self.report_if_never_responded();
    }

    fn report_if_never_responded(&self) {
        if !self.has_responded {
            let (agent, pid) = (self.agent.clone(), self.pid.clone());
            self.master.tell(move |master, cx| master.never_responded(cx, &agent, pid));
        }
    }

    /// Starts a new count of missed pings. The earlier ones were lost with the agent's previous run or
    /// connection, and the agent has just shown that it is alive.
    pub(crate) fn reregistered(&mut self) {
        self.connected = true;
        self.pong();
    }

    fn ping(&mut self, cx: &mut Context<Self>) {
        cx.send(&self.pid, &PingSlaveMessage { connected: self.connected });
        self.waiting = true;
        let now = cx.now();
        let due = *self.due.insert(self.ping_settings.next(self.due, now));
        if self.offset.is_zero() {
            cx.delay(due - now, Self::timed_out);
        } else {
            cx.delay((due - now).saturating_sub(self.offset), Self::advance_schedule);
        }
    }

    /// Advances the ping schedule, but only if the agent has responded, so that no timeout is cut short.
    fn advance_schedule(&mut self, cx: &mut Context<Self>) {
        if self.waiting {
            let left = self.due.and_then(|due| due.checked_duration_since(cx.now()));
            cx.delay(left.unwrap_or_default(), Self::timed_out);
        } else {
            let offset = std::mem::take(&mut self.offset);
            self.due = self.due.map(|due| due - offset);
            self.ping(cx);
        }
    }

    fn timed_out(&mut self, cx: &mut Context<Self>) {
        if self.waiting {
            self.timeouts += 1;
            self.report_if_never_responded();
            if self.connected && self.has_responded {
                self.request_probe();
            }
            if self.timeouts >= self.ping_settings.timeouts_max && !self.reported {
                self.reported = true;
                self.notify_master(Input::PingsTimedOut);
            }
        } else if cx.node().uses_incoming_connection(self.pid.address()) {
            self.pings_since_probe += 1;
            if self.pings_since_probe >= PINGS_PER_PROBE {
                self.request_probe();
            }
        }
        self.ping(cx);
    }

    fn request_probe(&mut self) {
        self.pings_since_probe = 0;
        let agent = self.agent.clone();
        self.master.tell(move |master, cx| master.probe_agent(cx, &agent));
    }

    fn pong(&mut self) {
        self.waiting = false;
        self.timeouts = 0;
        if std::mem::take(&mut self.reported) {
            self.notify_master(Input::PongReceived);
        }
    }

    fn notify_master(&self, input: fn(AgentId) -> Input) {
        let agent = self.agent.clone();
        self.master.tell(move |master, cx| master.step(cx, input(agent)));
    }
}

impl Process for Observer {
    const ID_PREFIX: &'static str = "slave-observer";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|observer, _cx, from, _: PongSlaveMessage| {
            if from.address() == observer.pid.address() {
                if !std::mem::replace(&mut observer.has_responded, true) {
                    let address = from.address();
                    observer.master.tell(move |master, _cx| master.reachability.failures.responded(address));
                }
                observer.pong();
            }
        });
        self.ping(cx);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pings_of_many_agents_are_spread_across_the_interval() {
        let ping_settings = PingSettings { timeout: Duration::from_secs(15), timeouts_max: 5 };
        let is_leader = [0, 15, 16, 23_999, 24_000].map(|watched| ping_settings.offset(watched).as_millis());
        assert_eq!(is_leader, [0, 0, 10, 14_990, 0]);
    }

    #[test]
    fn pings_align_to_ticks_and_allow_the_full_timeout() {
        let ping_settings = PingSettings { timeout: Duration::from_secs(15), timeouts_max: 5 };
        let at = |millis| Time::EPOCH + Duration::from_millis(millis);
        for (due, now, next) in [
            (None, 1_000, 16_000),
            (None, 1_001, 17_000),
            (None, 1_999, 17_000),
            (Some(17_000), 17_003, 32_000),
            (Some(17_000), 90_500, 106_000),
        ] {
            assert_eq!(ping_settings.next(due.map(at), at(now)), at(next));
        }
    }
}
