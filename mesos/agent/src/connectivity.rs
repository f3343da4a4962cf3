//! Detection of network faults between the agent and its master, and recovery from them.
//!
//! TCP doubles its retransmission delay during a partition, so a connection can stay silent for two minutes
//! after the network has healed. An agent that does not hear from its master therefore probes it with new
//! connections, and reregisters as soon as one succeeds after one has failed. A master that is only slow
//! accepts every probe, so its agents keep their backoff.

use std::time::Duration;

use libprocess::{Context, FutureError, TaskHandle};
use mesos_workload::Phase;
use stout::Time;
use tracing::{info, warn};

use crate::process::AgentProcess;

/// The timeout of a probe.
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// The delay between probes while they fail, or while the agent is not registered.
const PROBE_INTERVAL: Duration = Duration::from_secs(2);

/// The part of the total ping timeout after which a ping counts as late. By default, pings arrive after a fifth.
const LATE_PING_DIVISOR: u32 = 4;

/// How long a reachable master may stay silent before the agent warns, and the interval between warnings.
const SILENCE_WARNING_DELAY: Duration = Duration::from_secs(10);
const SILENCE_WARNING_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(crate) struct Connectivity {
    /// The probe that is scheduled or in flight.
    probe: Option<TaskHandle>,
    /// Whether the latest probe failed.
    is_cut: bool,
    /// When to warn that a reachable master has not responded to the registration.
    warning_due: Option<Time>,
}

impl Connectivity {
    pub(crate) fn stop(&mut self) {
        if let Some(probe) = std::mem::take(self).probe {
            probe.cancel();
        }
    }
}

impl AgentProcess {
    /// Starts to watch the network. Call it when registration begins, and whenever the master has responded.
    pub(crate) fn watch_connectivity(&mut self, cx: &mut Context<Self>) {
        self.connectivity.stop();
        self.schedule_probe(cx);
    }

    fn schedule_probe(&mut self, cx: &mut Context<Self>) {
        let delay = match self.registration.ping_timeout() {
            Some(timeout) if !self.connectivity.is_cut => timeout / LATE_PING_DIVISOR,
            _ => Duration::ZERO,
        };
        self.connectivity.probe = Some(cx.spawn_timer(delay.max(PROBE_INTERVAL), Self::probe_master));
    }

    fn probe_master(&mut self, cx: &mut Context<Self>) {
        let Some(leader) = &self.leader else { return };
        let probed = cx.node().probe(leader.pid.address(), PROBE_TIMEOUT);
        self.connectivity.probe = Some(cx.spawn(probed, Self::probed));
    }

    fn probed(&mut self, cx: &mut Context<Self>, outcome: Result<(), FutureError>) {
        let Some(master) = self.leader.as_ref().map(|leader| leader.pid.address()) else { return };
        let was_cut = std::mem::replace(&mut self.connectivity.is_cut, outcome.is_err());
        match outcome {
            Err(cause) if !was_cut => {
                warn!(
                    %master, %cause,
                    "cannot connect to the leading master; check that it runs, and that this machine can reach \
                     the address in its --ip or --advertise_ip"
                );
            }
            Err(_) => {}
            Ok(()) if was_cut => {
                info!(%master, "the master is reachable again; reregistering");
                return self.reregister(cx);
            }
            Ok(()) => self.warn_of_silence(cx),
        }
        self.schedule_probe(cx);
    }

    fn warn_of_silence(&mut self, cx: &Context<Self>) {
        let Some(leader) = self.leader.as_ref().filter(|_| self.workload.phase() == Phase::Disconnected)
        else {
            return;
        };
        let due = self.connectivity.warning_due.get_or_insert(cx.now() + SILENCE_WARNING_DELAY);
        if cx.now() < *due {
            return;
        }
        *due = cx.now() + SILENCE_WARNING_INTERVAL;
        if mesos_daemon::security::joining::is_cut_off(cx.node(), leader.pid.address()) {
            return warn!(master = %leader.pid, "cannot register without --join, or --profile=open in an open cluster");
        }
        let address = cx.node().address();
        warn!(
            master = %leader.pid,
            "the master accepts connections but has not responded to the registration; it must be able to \
             connect to this agent at {address}: open that port, or set --ip or --advertise_ip to an address \
             that it can reach. Both must also have the same TLS settings, and the master must admit this agent: one that was \
             removed, or whose master has a new authority, needs a new token in --join. See 'mesos agents' and the master's log"
        );
    }
}
