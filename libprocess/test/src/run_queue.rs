//! The run queue shared by all nodes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use libprocess::Upid;
use libprocess::runtime::{Runnable, Scheduler};
use parking_lot::Mutex;

use crate::NodeId;
use crate::world::World;

/// The global run queue.
#[derive(Default)]
pub(crate) struct RunQueue {
    queues: Mutex<Queues>,
}

#[derive(Default)]
struct Queues {
    /// Unordered, because the next task is chosen at random.
    ready: Vec<(NodeId, Runnable)>,
    /// The tasks of each paused node.
    paused: BTreeMap<NodeId, Vec<Runnable>>,
    /// The tasks of crashed nodes.
    dead: Vec<Runnable>,
    panics: Vec<String>,
}

impl RunQueue {
    /// Returns the number of runnable tasks.
    pub(crate) fn len(&self) -> usize {
        self.queues.lock().ready.len()
    }

    /// Removes and returns the task at `index`.
    pub(crate) fn take(&self, index: usize) -> (NodeId, Runnable) {
        self.queues.lock().ready.swap_remove(index)
    }

    /// Holds back a node's tasks.
    pub(crate) fn pause(&self, node: NodeId) {
        let queues = &mut *self.queues.lock();
        let tasks = queues.ready.extract_if(.., |(of, _)| *of == node).map(|(_, runnable)| runnable);
        queues.paused.entry(node).or_default().extend(tasks);
    }

    pub(crate) fn resume(&self, node: NodeId) {
        let queues = &mut *self.queues.lock();
        let tasks = queues.paused.remove(&node).unwrap_or_default();
        queues.ready.extend(tasks.into_iter().map(|runnable| (node, runnable)));
    }

    pub(crate) fn is_paused(&self, node: NodeId) -> bool {
        self.queues.lock().paused.contains_key(&node)
    }

    /// Moves a node's tasks out of the run queue.
    fn remove(&self, node: NodeId) {
        self.pause(node);
        let queues = &mut *self.queues.lock();
        let tasks = queues.paused.remove(&node).unwrap_or_default();
        queues.dead.extend(tasks);
    }

    /// Drops the tasks of crashed nodes, including any that dropping them schedules.
    pub(crate) fn drop_dead_tasks(&self) {
        loop {
            let dead = std::mem::take(&mut self.queues.lock().dead);
            if dead.is_empty() {
                return;
            }
            drop(dead); // Outside the lock, because dropping a task may schedule others.
        }
    }

    /// Returns the panics since the last call.
    pub(crate) fn panics(&self) -> Vec<String> {
        std::mem::take(&mut self.queues.lock().panics)
    }
}

/// The scheduler of one incarnation of a node, which feeds the global run queue.
pub(crate) struct NodeScheduler {
    node: NodeId,
    ready: Arc<RunQueue>,
    world: Arc<Mutex<World>>,
    dead: AtomicBool,
}

impl NodeScheduler {
    pub(crate) fn new(node: NodeId, ready: Arc<RunQueue>, world: Arc<Mutex<World>>) -> Self {
        Self { node, ready, world, dead: AtomicBool::new(false) }
    }

    /// Stops running the node's tasks.
    pub(crate) fn end(&self) {
        self.dead.store(true, Ordering::SeqCst);
        self.ready.remove(self.node);
    }
}

impl Scheduler for NodeScheduler {
    fn schedule(&self, runnable: Runnable) {
        let queues = &mut *self.ready.queues.lock();
        if self.dead.load(Ordering::SeqCst) {
            queues.dead.push(runnable);
        } else if let Some(paused) = queues.paused.get_mut(&self.node) {
            paused.push(runnable);
        } else {
            queues.ready.push((self.node, runnable));
        }
    }

    fn blocking_time(&self) -> Duration {
        self.world.lock().random_disk_latency(self.node)
    }

    fn panicked(&self, process: Option<&Upid>, text: &str) {
        let panic = match process {
            Some(process) => format!("the process {process} panicked: {text}"),
            None => format!("a background future panicked: {text}"),
        };
        self.ready.queues.lock().panics.push(panic);
    }
}
