//! Storage of variables in a replicated log.

mod process;
mod snapshots;

use std::collections::BTreeSet;

use libprocess::{Future, Node, Pid};
use mesos_log::Log;

use crate::{Storage, Variable, Version};
use process::{LogStorageProcess, Operation};

/// A storage that keeps variables in a replicated log, in the same format as Mesos.
///
/// The first operation makes this storage the log's only writer. The previous writer's next write reports
/// that it was not applied, and its following operation reloads the state from the log.
#[derive(Clone, Debug)]
pub struct LogStorage {
    pid: Pid<LogStorageProcess>,
}

impl LogStorage {
    /// Creates a storage in `log`, which must contain no other data.
    pub fn new(node: &Node, log: &Log) -> Self {
        Self { pid: node.spawn(LogStorageProcess::new(log)) }
    }
}

impl Storage for LogStorage {
    fn get(&self, name: &str) -> Future<Option<Variable>> {
        let name = name.to_owned();
        self.pid.ask_future(|process, cx| process.submit(cx, |done| Operation::Get { name, done }))
    }

    fn set(&self, variable: Variable, replaced: Version) -> Future<bool> {
        self.pid.ask_future(move |process, cx| {
            process.submit(cx, |done| Operation::Set { variable, replaced, done })
        })
    }

    fn expunge(&self, variable: Variable) -> Future<bool> {
        self.pid.ask_future(|process, cx| process.submit(cx, |done| Operation::Expunge { variable, done }))
    }

    fn names(&self) -> Future<BTreeSet<String>> {
        self.pid.ask_future(|process, cx| process.submit(cx, |done| Operation::Names { done }))
    }
}
