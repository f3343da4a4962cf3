//! Reading what agents say when they come back, beside the master's process.

use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::panic::{AssertUnwindSafe, catch_unwind};

use bytes::Bytes;
use libprocess::{Context, Node, Pid, Process, Upid};
use mesos_cluster::{Input, ReportReader};

use crate::process::MasterProcess;

/// How many read at a time, if there are as many cores. It does not depend on the machine, so that a simulation takes
/// the same course everywhere.
const READERS: usize = 16;

/// So many reports are read ahead of the master at most. Readers that ran on would take the cores from it, and leave
/// it alone with its part in the end.
const AHEAD_MAX: usize = 1024;

/// Reads reports of agents.
#[derive(Default)]
pub(crate) struct Reader(ReportReader);

impl Process for Reader {
    const ID_PREFIX: &'static str = "report-reader";
}

/// All that read.
#[derive(Default)]
pub(crate) struct Readers {
    pids: Vec<Pid<Reader>>,
    /// How many reports they were given that have not come back.
    ahead: usize,
    waiting: VecDeque<(Upid, Bytes)>,
}

impl Readers {
    pub(crate) fn start(node: &Node) -> Self {
        Self { pids: (0..READERS).map(|_| node.spawn(Reader::default())).collect(), ..Self::default() }
    }

    pub(crate) fn terminate(&self) {
        self.pids.iter().for_each(Pid::terminate);
    }

    /// The one for this agent, always the same: what it says last counts, and comes last.
    fn of(&self, agent: &Upid) -> Option<&Pid<Reader>> {
        let mut hasher = DefaultHasher::new();
        agent.hash(&mut hasher);
        self.pids.get(hasher.finish() as usize % READERS)
    }

    /// Hands out what waits, once there is room for so much that it is worth to wake the readers.
    fn hand_out(&mut self, cx: &Context<MasterProcess>) {
        if self.ahead > AHEAD_MAX / 2 {
            return;
        }
        while self.ahead < AHEAD_MAX
            && let Some((from, message)) = self.waiting.pop_front()
            && let Some(reader) = self.of(&from)
        {
            let master = cx.pid();
            reader.tell(move |reader, _cx| reader.read(from, message, &master));
            self.ahead += 1;
        }
    }
}

impl Reader {
    fn read(&mut self, from: Upid, message: Bytes, master: &Pid<MasterProcess>) {
        // A reader that ended would keep its place among those ahead, and all other agents would wait for it.
        let report = catch_unwind(AssertUnwindSafe(|| self.0.read(&message).map(Box::new)));
        let report = report.unwrap_or_else(|_| Err("the master has failed to read it".to_owned()));
        drop(message);
        master.tell(move |master, cx| {
            master.readers.ahead -= 1;
            master.readers.hand_out(cx);
            master.agent_joins(cx, &from, |peer, principal| Input::ReregisterAgent {
                peer,
                principal,
                report,
            });
        });
    }
}

impl MasterProcess {
    /// Has a report read, and tells the model what it says.
    pub(crate) fn agent_reports(&mut self, cx: &mut Context<Self>, from: &Upid, message: &Bytes) {
        self.readers.waiting.push_back((from.clone(), message.clone()));
        self.readers.hand_out(cx);
    }
}
