//! Supervision trees, which restart actors that fail.
//!
//! A [`Supervisor`] is an actor that manages child actors. It starts its children in order, creating each one
//! with a closure. When a child exits, the supervisor restarts it, and possibly others, according to its
//! [`Strategy`]. A [`Backoff`] delays the restart of a child that keeps failing, so the child runs again after
//! an outage of any length. If you set a [restart limit](Supervisor::intensity) and it is exceeded, the supervisor
//! stops its children in reverse order and fails with [`TooManyRestarts`], which escalates the problem to its own
//! supervisor or monitors.
//!
//! A child keeps its id, and therefore its address, across restarts. A [`Pid`](crate::Pid) refers to one
//! instance and is useless once that instance terminates, whereas a [`Child`] always refers to the current
//! instance.
//!
//! # Examples
//!
//! ```
//! use libprocess::supervision::{ChildSpec, Restart, Strategy, Supervisor};
//! use libprocess::{Node, Process};
//!
//! #[derive(Default)]
//! struct Store(Vec<u32>);
//! impl Process for Store {}
//!
//! struct Cleaner;
//! impl Process for Cleaner {}
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let node = Node::builder().start().await?;
//! let store = ChildSpec::new("store", Store::default);
//! let cleaner = ChildSpec::new("cleaner", || Cleaner).restart(Restart::Transient);
//! let handle = store.handle();
//!
//! let supervisor = Supervisor::new(Strategy::RestForOne).child(store).child(cleaner);
//! let supervisor = node.spawn_as("supervisor", supervisor)?;
//!
//! let first = handle.up().await?;
//! first.tell(|_store, _cx| panic!("the disk is full"));
//! first.wait().await?;
//! let second = handle.up().await?;
//! assert_ne!(first, second);
//! assert_eq!(first.upid(), second.upid());
//!
//! // Stop the children in reverse order, and then the supervisor.
//! supervisor.shutdown();
//! assert!(supervisor.exit().await?.is_normal());
//! assert_eq!(handle.pid(), None);
//! # Ok(()) })
//! # }
//! ```
//!
//! A supervisor can be the child of another supervisor, which then restarts the whole subtree. Children
//! created from clones of one [`ChildSpec`] share its handle:
//!
//! ```
//! use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
//! use libprocess::{Node, Process};
//!
//! struct Reader;
//! impl Process for Reader {}
//!
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! # let node = Node::builder().start().await.unwrap();
//! let reader = ChildSpec::new("reader", || Reader);
//! let handle = reader.handle();
//! let input = ChildSpec::supervisor("input", move || {
//!     Supervisor::new(Strategy::OneForAll).child(reader.clone())
//! });
//! node.spawn(Supervisor::new(Strategy::OneForOne).child(input));
//! assert_eq!(handle.up().await?.upid().id(), "reader");
//! # Ok::<(), libprocess::FutureError>(())
//! # }).unwrap();
//! ```
//!
//! # Startup
//!
//! A supervisor creates each child only after the previous one has started, which includes its
//! [`on_start`](crate::Process::on_start) and, for a nested supervisor, all of its children. Children that restart
//! together do so in the same way. The supervisor handles messages in the meantime, including a shutdown.
//!
//! If a child sends an ask to a later sibling while it starts, or waits for it to be up, that sibling starts at once. A start
//! that takes long is logged.
//!
//! A child that fails to start is restarted like any other. With [`Strategy::OneForOne`], the later children do not
//! wait for its backoff. [`Pid::started`](crate::Pid::started) on a supervisor completes when all of its children have
//! started. It fails with the cause if one of them is not restarted, or has kept failing for 30 seconds without starting
//! once. With a [restart limit](Supervisor::intensity), that many restarts take the place of the 30 seconds. The
//! supervisor goes on trying, and a later call succeeds once the child has started.
//!
//! A child that is [added later](Supervisor::start_child) does not hold back the next one.
//!
//! # Graceful shutdown
//!
//! Calling [`Pid::shutdown`](crate::Pid::shutdown) on a supervisor stops its children one at a time, in
//! reverse start order, or [all at once](Supervisor::parallel_shutdown).
//! Each child is asked to [shut down](crate::Process::shutdown) after its queued
//! messages, and is terminated if it exceeds its [`Shutdown`] timeout. A nested supervisor stops its whole
//! subtree before the next sibling is stopped. Calling [`Pid::terminate`](crate::Pid::terminate) on a
//! supervisor terminates the whole tree immediately, without waiting.
//!
//! After a shutdown, the supervisor's [exit reason](crate::Pid::exit) is normal only if nothing was lost. It is a
//! failure that names the child if one has failed, if its [`on_stop`](crate::Process::on_stop) was skipped or cut off,
//! or if it has lost a queued message or a reply.
//!
//! For an actor per user or session, see [`keyed`](crate::keyed), and for interchangeable workers,
//! [`pool`](crate::pool).

mod backoff;
mod child;
mod error;
mod handle;
mod kept_mailbox;
mod pace;
mod plan;
mod spec;
mod supervisor;
#[cfg(test)]
mod tests;

use std::time::Duration;

pub use backoff::Backoff;
pub use child::Child;
pub(crate) use error::StartFailed;
pub use error::TooManyRestarts;
pub use handle::Handle;
pub(crate) use pace::START_PATIENCE;
pub use spec::ChildSpec;
pub use supervisor::{ChildState, Supervisor};

/// The restart strategy, which selects the children to restart when one of them needs a restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Strategy {
    /// Restart only the child that exited.
    OneForOne,
    /// Restart all children. The others are stopped first, in reverse order.
    OneForAll,
    /// Restart the child that exited and those started after it, which are stopped first.
    RestForOne,
}

/// The restart policy, which determines whether a child is restarted after it exits.
///
/// A child that is not restarted is removed from its supervisor. A child that was stopped as part of a
/// sibling's restart is started again unless it is temporary.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum Restart {
    /// Always restart the child.
    #[default]
    Permanent,
    /// Restart the child if it failed or panicked, but not after a normal exit.
    Transient,
    /// Never restart the child.
    Temporary,
}

/// The shutdown timeout: how long a child may take to stop.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[doc(alias = "timeout")]
pub enum Shutdown {
    /// Terminate the child immediately, dropping its queued messages.
    AtOnce,
    /// Ask the child to [shut down](crate::Process::shutdown), and terminate it if it is still running after
    /// this timeout.
    Within(Duration),
    /// Wait indefinitely. This is meant for supervisors, which enforce timeouts on their own children.
    Patient,
}

impl Shutdown {
    pub(crate) fn timeout(self) -> Option<Duration> {
        match self {
            Self::AtOnce => Some(Duration::ZERO),
            Self::Within(timeout) => Some(timeout),
            Self::Patient => None,
        }
    }
}

impl Default for Shutdown {
    /// Returns a timeout of five seconds.
    fn default() -> Self {
        Self::Within(Duration::from_secs(5))
    }
}
