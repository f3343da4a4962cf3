//! Finds out whether an agent is alive.

use std::time::Duration;

use libprocess::{Context, Pid, Process, Upid};
use mesos_api::internal::{PingSlaveMessage, PongSlaveMessage};
use mesos_api::v1::AgentId;
use mesos_cluster::Input;
use stout::Time;

use crate::process::MasterProcess;

/// How agents are pinged.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pinging {
    /// How long an agent has to answer, and the time between two pings.
    pub(crate) timeout: Duration,
    /// After so many pings in a row without an answer the agent counts as unreachable.
    pub(crate) timeouts_max: u32,
}

/// Agents are pinged together, at so many beats from one ping of an agent to its next: to wake the threads for one alone
/// takes far longer than the ping.
const BEATS: u32 = 15;

/// So many agents are pinged in one go at most, as long as the [`SLOTS`] last. All come at once after a failover, and to ping
/// them as they came would hold up everything else for a long moment, again and again.
const TOGETHER: usize = 16;

/// Into so many parts the time between two pings is cut for that.
const SLOTS: u32 = 1500;

impl Pinging {
    /// How much sooner than its beat an agent is pinged that comes when so many are watched.
    pub(crate) fn lead(self, watched: usize) -> Duration {
        self.timeout / SLOTS * (watched / TOGETHER % SLOTS as usize) as u32
    }

    /// When the answer is due to a ping that is sent now, and was due then: at a beat.
    fn next(self, due: Option<Time>, now: Time) -> Time {
        let beat = (self.timeout / BEATS).max(Duration::from_nanos(1));
        if let Some(due) = due.filter(|due| now < *due + beat) {
            return due + self.timeout;
        }
        // The first one, or the master has stood still: the agent has all of its time.
        let past_beat = (now - Time::EPOCH).as_nanos() % beat.as_nanos();
        let to_beat = (beat.as_nanos() - past_beat) % beat.as_nanos();
        now + self.timeout + Duration::from_nanos_u128(to_beat)
    }
}

/// Pings one agent, and tells the master when it is silent for too long.
///
/// It goes on pinging then: an agent that answers late enough to be noticed, but
/// early enough, is still saved from becoming unreachable.
pub(crate) struct Observer {
    agent: AgentId,
    pid: Upid,
    master: Pid<MasterProcess>,
    pinging: Pinging,
    /// By how much its pings are still to be moved forward.
    lead: Duration,
    /// Whether the master takes the agent for connected. An agent that hears
    /// otherwise registers again.
    connected: bool,
    /// Whether the last ping was not answered yet.
    waiting: bool,
    /// When the next ping is sent.
    due: Option<Time>,
    timeouts: u32,
    /// Whether the master knows that the agent is silent.
    reported: bool,
}

impl Observer {
    pub(crate) fn new(
        agent: AgentId,
        pid: Upid,
        master: Pid<MasterProcess>,
        pinging: Pinging,
        lead: Duration,
    ) -> Self {
        Self {
            agent,
            pid,
            master,
            pinging,
            lead,
            connected: true,
            waiting: false,
            due: None,
            timeouts: 0,
            reported: false,
        }
    }

    /// Notes what to tell the agent in the next ping.
    pub(crate) fn set_connected(&mut self, connected: bool) {
        self.connected = connected;
    }

    fn ping(&mut self, cx: &mut Context<Self>) {
        cx.send(&self.pid, &PingSlaveMessage { connected: self.connected });
        self.waiting = true;
        let now = cx.now();
        let due = *self.due.insert(self.pinging.next(self.due, now));
        if self.lead.is_zero() {
            cx.delay(due - now, Self::timed_out);
        } else {
            cx.delay((due - now).saturating_sub(self.lead), Self::move_forward);
        }
    }

    /// Only an agent that has answered is pinged sooner: no other has less time for it.
    fn move_forward(&mut self, cx: &mut Context<Self>) {
        if self.waiting {
            let left = self.due.and_then(|due| due.checked_duration_since(cx.now()));
            cx.delay(left.unwrap_or_default(), Self::timed_out);
        } else {
            let lead = std::mem::take(&mut self.lead);
            self.due = self.due.map(|due| due - lead);
            self.ping(cx);
        }
    }

    fn timed_out(&mut self, cx: &mut Context<Self>) {
        if self.waiting {
            self.timeouts += 1;
            if self.timeouts >= self.pinging.timeouts_max && !self.reported {
                self.reported = true;
                self.tell_master(Input::PingsTimedOut);
            }
        }
        self.ping(cx);
    }

    fn pong(&mut self) {
        self.waiting = false;
        self.timeouts = 0;
        if std::mem::take(&mut self.reported) {
            self.tell_master(Input::PongReceived);
        }
    }

    fn tell_master(&self, input: fn(AgentId) -> Input) {
        let agent = self.agent.clone();
        self.master.tell(move |master, cx| master.step(cx, input(agent)));
    }
}

impl Process for Observer {
    const ID_PREFIX: &'static str = "slave-observer";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install(|observer, _cx, _from, _: PongSlaveMessage| observer.pong());
        self.ping(cx);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn many_agents_are_spread_over_the_time_between_two_pings() {
        let pinging = Pinging { timeout: Duration::from_secs(15), timeouts_max: 5 };
        let leads = [0, 15, 16, 23_999, 24_000].map(|watched| pinging.lead(watched).as_millis());
        assert_eq!(leads, [0, 0, 10, 14_990, 0]);
    }

    #[test]
    fn pings_come_at_beats_and_leave_an_agent_its_time() {
        let pinging = Pinging { timeout: Duration::from_secs(15), timeouts_max: 5 };
        let at = |millis| Time::EPOCH + Duration::from_millis(millis);
        for (due, now, next) in [
            (None, 1_000, 16_000),
            (None, 1_001, 17_000),
            (None, 1_999, 17_000),
            (Some(17_000), 17_003, 32_000),
            (Some(17_000), 90_500, 106_000),
        ] {
            assert_eq!(pinging.next(due.map(at), at(now)), at(next));
        }
    }
}
