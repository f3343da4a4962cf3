//! Simulated machines and the nodes that run on them.

use std::future::Future;
use std::net::{Ipv4Addr, SocketAddr};
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use libprocess::{Node, Time};
use parking_lot::Mutex;

use crate::disk::{Drive, SimulatedDisk};
use crate::network::{Arrival, Incarnation, Nic};
use crate::run_queue::{NodeScheduler, RunQueue};
use crate::skew::{Skew, SkewedClock};
use crate::world::World;

/// The port of every simulated node, which is the default port of a Mesos master.
const PORT: u16 = 5050;

/// The identifier of a node in a [`Simulation`](crate::Simulation). It stays valid while the node is down.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(usize);

impl NodeId {
    pub(crate) fn new(index: usize) -> Self {
        Self(index)
    }

    /// Returns the node's zero-based index in its simulation.
    pub fn index(self) -> usize {
        self.0
    }

    pub(crate) fn address(self) -> SocketAddr {
        let [_, high, middle, low] = u32::try_from(self.0 + 1).unwrap_or(u32::MAX).to_be_bytes();
        SocketAddr::from((Ipv4Addr::new(10, high, middle, low), PORT))
    }
}

/// The context of a starting node, passed to the closure that spawns its actors.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Boot {
    /// The node.
    pub node: Node,
    /// The node's disk, with the data that was synced before the last crash.
    pub disk: SimulatedDisk,
    /// The number of times the node has started before.
    pub restarts: u32,
    /// A random seed for this start, for the actors' own random number generators.
    pub seed: u64,
}

pub(crate) type BootFn = Box<dyn FnMut(&Boot)>;

pub(crate) struct Machine {
    pub(crate) id: NodeId,
    pub(crate) name: String,
    pub(crate) drive: Arc<Drive>,
    pub(crate) skew: Skew,
    pub(crate) boot: Option<BootFn>,
    pub(crate) starts: u32,
    pub(crate) running: Option<Running>,
}

/// A running node, from a start to a crash.
pub(crate) struct Running {
    pub(crate) node: Node,
    pub(crate) clock: SkewedClock,
    /// Whether its clock is up to date. If so, its timers may have changed since `alarm` was recorded.
    pub(crate) awake: bool,
    /// The true time of its next timer.
    pub(crate) alarm: Option<Time>,
    /// What has arrived during a pause.
    pub(crate) unread: Vec<Arrival>,
    incarnation: Incarnation,
    scheduler: Arc<NodeScheduler>,
    /// Runs no tasks, but shutting it down terminates the node as if its program were killed.
    tokio: tokio::runtime::Runtime,
    tasks: usize,
}

impl Running {
    pub(crate) fn start(
        machine: &Machine,
        now: Time,
        ready: &Arc<RunQueue>,
        world: &Arc<Mutex<World>>,
    ) -> std::io::Result<Self> {
        let tokio = tokio::runtime::Builder::new_current_thread().build()?;
        let incarnation = Incarnation { node: machine.id, number: machine.starts };
        let scheduler = Arc::new(NodeScheduler::new(machine.id, Arc::clone(ready), Arc::clone(world)));
        let clock = SkewedClock::new(now, machine.skew);
        let builder = Node::builder()
            .bind(machine.id.address())
            .hostname(&machine.name)
            .clock(clock.clock.clone())
            .scheduler(Arc::clone(&scheduler) as _)
            .network(Arc::new(Nic::new(incarnation, Arc::clone(world))));
        let node = {
            let _entered = tokio.enter();
            match pin!(builder.start()).poll(&mut Context::from_waker(Waker::noop())) {
                Poll::Ready(node) => node?,
                Poll::Pending => {
                    return Err(std::io::Error::other("the simulated node did not start synchronously"));
                }
            }
        };
        let tasks = tokio.metrics().num_alive_tasks();
        Ok(Self {
            node,
            clock,
            awake: true,
            alarm: None,
            unread: Vec::new(),
            incarnation,
            scheduler,
            tokio,
            tasks,
        })
    }

    /// Returns whether a task was spawned on tokio, where it would never run.
    pub(crate) fn has_stray_tasks(&self) -> bool {
        self.tokio.metrics().num_alive_tasks() > self.tasks
    }

    /// Runs `f` in the node's runtime context, like the main function of its program.
    pub(crate) fn enter<R>(&self, f: impl FnOnce() -> R) -> R {
        let _entered = self.tokio.enter();
        f()
    }

    /// Terminates the node immediately, without a graceful shutdown.
    pub(crate) fn kill(self, ready: &RunQueue, world: &Mutex<World>) {
        self.scheduler.end();
        world.lock().detach(self.incarnation, false);
        drop(self.node);
        self.tokio.shutdown_background();
        ready.drop_dead_tasks();
    }
}
