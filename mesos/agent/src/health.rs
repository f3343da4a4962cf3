//! Collects the agent's conditions, and keeps the master informed of them.

mod faults;
mod probe;

use std::time::Duration;

use libprocess::{Context, Upid, WireMessage};
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::ext::v1::{AgentConditionsMessage, ConfirmationExtension};
use mesos_api::protobuf;
use mesos_api::v1::AgentId;
pub(crate) use mesos_workload::conditions::Finding;
use mesos_workload::conditions::{Change, Conditions};
use tracing::{info, warn};

use crate::process::AgentProcess;
use faults::Fault;
use probe::Probe;

/// The delay before the next attempt to start the probe's threads.
const START_RETRY_WAIT: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(crate) struct Health {
    pub(crate) conditions: Conditions,
    /// Whether the conditions have ever changed. If not, each registration has said all there is to say.
    has_changed: bool,
    /// The master that takes changes, and the ID that it knows. The agent may be unable to store that ID.
    recipient: Option<(Upid, AgentId)>,
    probe: Option<Probe>,
}

impl Health {
    /// Probes at once, because something has failed.
    pub(crate) fn suspect(&self) {
        if let Some(probe) = &self.probe {
            probe.hurry();
        }
    }

    pub(crate) fn stop_probe(&mut self) {
        self.probe = None;
    }

    /// Sends no changes before the next confirmation, which may come from another release at the same address.
    pub(crate) fn forget_master(&mut self) {
        self.recipient = None;
    }
}

/// The master's confirmation of a registration, with what it has appended.
pub(crate) struct Confirmed<M> {
    pub(crate) message: M,
    pub(crate) accepts_conditions: bool,
}

impl<M: WireMessage> WireMessage for Confirmed<M> {
    fn wire_name() -> &'static str {
        M::wire_name()
    }

    fn encode_wire(&self) -> Vec<u8> {
        self.message.encode_wire()
    }

    fn decode_wire(bytes: &[u8]) -> Result<Self, String> {
        let extension = protobuf::decode::<ConfirmationExtension>(bytes);
        let accepts_conditions = extension.is_ok_and(|extension| extension.accepts_conditions());
        Ok(Self { message: M::decode_wire(bytes)?, accepts_conditions })
    }
}

impl AgentProcess {
    /// Replaces the conditions of `kind` that `source` has reported.
    pub(crate) fn report(
        &mut self,
        cx: &mut Context<Self>,
        source: &'static str,
        kind: Kind,
        findings: Vec<Finding>,
    ) {
        let changes = self.health.conditions.report(source, kind, findings, cx.now());
        if changes.is_empty() {
            return;
        }
        // The master comes first, because the log may be on the disk that has stalled.
        self.health.has_changed = true;
        self.send_conditions(cx);
        for change in changes {
            match change {
                Change::Began(condition) if condition.prevents_launches() => {
                    warn!("this agent cannot start tasks: {condition}");
                }
                Change::Began(condition) => warn!("{condition}"),
                Change::Reworded => {}
                Change::Ended(condition) => {
                    info!(subject = condition.subject(), "resolved: {}", condition.kind().words());
                }
            }
        }
    }

    /// Handles each confirmation, because the registration that it answers may have had older conditions.
    pub(crate) fn resume_conditions(&mut self, cx: &Context<Self>, from: &Upid, id: &AgentId, accepts: bool) {
        if self.is_leader(from) {
            self.health.recipient = accepts.then(|| (from.clone(), id.clone()));
            self.send_conditions(cx);
        }
    }

    fn send_conditions(&self, cx: &Context<Self>) {
        if let Some((master, id)) = self.health.recipient.as_ref().filter(|_| self.health.has_changed) {
            let conditions = self.health.conditions.list();
            cx.send(master, &AgentConditionsMessage { agent_id: id.clone(), conditions });
        }
    }

    pub(crate) fn start_probe(&mut self, cx: &mut Context<Self>) {
        let (work_dir, agent) = (self.setup.flags.work_dir.clone(), cx.pid());
        let publish = move |faults| agent.tell(move |agent, cx| agent.report_faults(cx, faults));
        match Probe::start(work_dir, publish) {
            Ok(probe) => {
                self.health.probe = Some(probe);
                self.report_faults(cx, Vec::new());
            }
            Err(_) => {
                self.report_faults(cx, vec![Fault::no_processes()]);
                cx.delay(START_RETRY_WAIT, Self::start_probe);
            }
        }
    }

    /// Reports the new faults before it ends the old ones, so that the agent is not offered in between.
    fn report_faults(&mut self, cx: &mut Context<Self>, faults: Vec<Fault>) {
        let mut absent = Fault::KINDS.to_vec();
        for Fault { kind, finding } in faults {
            absent.retain(|other| *other != kind);
            self.report(cx, "probe", kind, vec![finding]);
        }
        for kind in absent {
            self.report(cx, "probe", kind, Vec::new());
        }
    }
}
