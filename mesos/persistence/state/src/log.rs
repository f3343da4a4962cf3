//! Variables in a replicated log.

mod process;
mod snapshots;

use std::collections::BTreeSet;

use libprocess::{Future, Node, Pid};
use mesos_log::Log;

use crate::{Storage, Variable, Version};
use process::{LogStorageProcess, Operation};

/// Keeps variables in a replicated log, in the form that Mesos does.
///
/// The first operation makes this the only one that writes the log; who wrote it before is told that his next
/// operation did not happen, and reads anew what there is with the one after that.
#[derive(Clone, Debug)]
pub struct LogStorage {
    pid: Pid<LogStorageProcess>,
}

impl LogStorage {
    /// Keeps variables in a log that has nothing else in it.
    pub fn new(node: &Node, log: &Log) -> Self {
        Self { pid: node.spawn(LogStorageProcess::new(log)) }
    }
}

impl Storage for LogStorage {
    fn get(&self, name: &str) -> Future<Option<Variable>> {
        let name = name.to_owned();
        self.pid.ask_future(|process, cx| process.order(cx, |done| Operation::Get { name, done }))
    }

    fn set(&self, variable: Variable, replaced: Version) -> Future<bool> {
        self.pid.ask_future(move |process, cx| {
            process.order(cx, |done| Operation::Set { variable, replaced, done })
        })
    }

    fn expunge(&self, variable: Variable) -> Future<bool> {
        self.pid.ask_future(|process, cx| process.order(cx, |done| Operation::Expunge { variable, done }))
    }

    fn names(&self) -> Future<BTreeSet<String>> {
        self.pid.ask_future(|process, cx| process.order(cx, |done| Operation::Names { done }))
    }
}
