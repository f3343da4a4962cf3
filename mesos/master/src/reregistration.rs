//! Decoding of agent reregistration messages outside the master actor.

use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind};

use bytes::Bytes;
use libprocess::{Context, Node, Pid, Process, Upid};
use mesos_cluster::{Input, ReportReader};

use crate::process::MasterProcess;
use crate::reachability::PortCheck;

/// The number of decoder actors. It is independent of the CPU count, so that simulations behave the same on
/// every machine.
const DECODERS: usize = 16;

/// The maximum number of reports that are decoded ahead of the master. Without a limit, the decoders would
/// starve the master of CPU and leave all of its serial work for the end. A higher limit only adds to
/// the peak memory.
const IN_FLIGHT_MAX: usize = 256;

/// An actor that decodes agents' reports.
#[derive(Default)]
pub(crate) struct Decoder(ReportReader);

impl Process for Decoder {
    const ID_PREFIX: &'static str = "report-reader";
}

/// The pool of decoders.
#[derive(Default)]
pub(crate) struct Decoders {
    pids: Vec<Pid<Decoder>>,
    /// The number of reports dispatched to decoders and not yet returned.
    in_flight: usize,
    waiting: VecDeque<(Upid, Bytes)>,
}

impl Decoders {
    pub(crate) fn start(node: &Node) -> Self {
        Self { pids: (0..DECODERS).map(|_| node.spawn(Decoder::default())).collect(), ..Self::default() }
    }

    pub(crate) fn terminate(&self) {
        self.pids.iter().for_each(Pid::terminate);
    }

    /// Returns the decoder for an agent. It is always the same one, so that the agent's latest report is
    /// applied last.
    fn of(&self, agent: &Upid) -> Option<&Pid<Decoder>> {
        let mut hasher = DefaultHasher::new();
        agent.hash(&mut hasher);
        self.pids.get(hasher.finish() as usize % DECODERS)
    }

    /// Dispatches queued reports, but only once there is enough capacity to justify waking the decoders.
    fn dispatch(&mut self, cx: &Context<MasterProcess>) {
        if self.in_flight > IN_FLIGHT_MAX / 2 {
            return;
        }
        while self.in_flight < IN_FLIGHT_MAX
            && let Some((from, message)) = self.waiting.pop_front()
            && let Some(decoder) = self.of(&from)
        {
            let master = cx.pid();
            decoder.tell(move |decoder, _cx| decoder.read(from, message, &master));
            self.in_flight += 1;
        }
    }
}

impl Decoder {
    fn read(&mut self, from: Upid, message: Bytes, master: &Pid<MasterProcess>) {
        // Catch panics: a terminated decoder would never free its in-flight slots, which would block all
        // other agents.
        let report = catch_unwind(AssertUnwindSafe(|| self.0.read(&message).map(Box::new)));
        let mut report =
            report.unwrap_or_else(|_| Err("internal error while decoding the message".to_owned()));
        drop(message);
        master.tell(move |master, cx| {
            master.decoders.in_flight -= 1;
            master.decoders.dispatch(cx);
            let hostname = report.as_ref().ok().map(|report| report.hostname().to_owned());
            if let Ok(report) = &mut report
                && crate::security::is_hostname_unproven(cx.node(), &from, report.hostname())
            {
                report.mark_hostname_unproven();
            }
            master.renew_connection(cx, &from);
            master.handle_agent_registration(
                cx,
                &from,
                hostname,
                PortCheck::AfterAdmission,
                |peer, principal| Input::ReregisterAgent { peer, principal, report },
            );
        });
    }
}

impl MasterProcess {
    /// Queues a reregistration message to be decoded and passed to the model.
    pub(crate) fn queue_reregistration(&mut self, cx: &mut Context<Self>, from: &Upid, message: &Bytes) {
        self.decoders.waiting.push_back((from.clone(), message.clone()));
        self.decoders.dispatch(cx);
    }
}
