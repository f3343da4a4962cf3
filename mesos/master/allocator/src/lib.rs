//! The allocator actor.
//!
//! The actor wraps the pure core in `mesos-allocation`. It passes inputs and the current time to the core,
//! and forwards the core's decisions to a sink. This crate contains no fairness logic.
//!
//! The master depends only on the [`Allocator`] trait. [`HierarchicalAllocator`] is the built-in
//! implementation.
//!
//! ```
//! use libprocess::Node;
//! use mesos_allocator::{Allocator, HierarchicalAllocator, Input, Options};
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let node = Node::builder().start().await?;
//! let allocator = HierarchicalAllocator::start(&node, Options::default(), Box::new(|output| println!("{output:?}")));
//! allocator.apply(Input::UpdateWhitelist(None));
//! node.shutdown().await;
//! # Ok(()) })
//! # }
//! ```
#![forbid(unsafe_code)]

mod metrics;
mod process;

use std::collections::BTreeSet;

use libprocess::{Future, Node, Pid};
use mesos_allocation::Allocation;
pub use mesos_allocation::{Explanation, Input, Options, Output, Quota, TreeShare};
use mesos_api::v1::FrameworkId;

use crate::process::AllocatorProcess;

/// A callback that receives an allocator's decisions. It runs in the allocator actor and must not block.
pub type Sink = Box<dyn Fn(Output) + Send>;

/// An allocator, which decides which resources are offered to which framework.
///
/// Inputs from one caller are processed in order. Outputs are sent to the sink that the allocator was started
/// with.
pub trait Allocator: Send + Sync {
    /// Submits an input to the allocator.
    fn apply(&self, input: Input);

    /// Returns the status of a role and the reasons it is not receiving offers, or `None` if the allocator
    /// does not support this. Only the given frameworks are included.
    ///
    /// The future fails if the allocator has terminated.
    fn explain(&self, role: &str, frameworks: BTreeSet<FrameworkId>) -> Option<Future<Explanation>> {
        let _ = (role, frameworks);
        None
    }
}

/// The hierarchical allocator: dominant resource fairness over a tree of roles, with quotas.
///
/// Queued inputs are processed before the next allocation run, so a burst of inputs causes only one run.
/// Clones are handles to the same allocator.
#[derive(Clone, Debug)]
pub struct HierarchicalAllocator {
    pid: Pid<AllocatorProcess>,
}

impl HierarchicalAllocator {
    /// Starts an allocator on a node.
    pub fn start(node: &Node, options: Options, sink: Sink) -> Self {
        Self { pid: node.spawn(AllocatorProcess::new(options, sink)) }
    }

    /// Runs `read` on the allocator's current state.
    ///
    /// The future fails if the allocator has terminated.
    pub fn read<T: Send + 'static>(&self, read: impl FnOnce(&Allocation) -> T + Send + 'static) -> Future<T> {
        self.pid.ask(|process, _cx| read(&process.allocation))
    }

    /// Terminates the allocator and drops any queued inputs.
    pub fn terminate(&self) {
        self.pid.terminate();
    }

    /// Returns a future that completes when the allocator has terminated.
    pub fn wait(&self) -> Future<()> {
        self.pid.wait()
    }
}

impl Allocator for HierarchicalAllocator {
    fn apply(&self, input: Input) {
        self.pid.tell(move |process, cx| process.accept(cx, input));
    }

    fn explain(&self, role: &str, frameworks: BTreeSet<FrameworkId>) -> Option<Future<Explanation>> {
        let role = role.to_owned();
        Some(self.pid.ask(move |process, cx| {
            process.allocation.explain(&role, |id| frameworks.contains(id), cx.now())
        }))
    }
}
