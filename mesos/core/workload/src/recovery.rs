//! Recovery of checkpointed state at agent startup.
//!
//! [`read`] parses the checkpoints through a caller-provided [`Disk`].
//! [`Workload::recover`](crate::Workload::recover) then decides whether the agent keeps its ID and which
//! executors it restores.

mod disk;
mod found;
mod reader;
mod recover;

pub use disk::{Disk, MemoryDisk};
pub use found::{Found, FoundAgent, FoundExecutor, FoundFramework, FoundResources, FoundRun, FoundTask};
pub use reader::{RecoveryError, read};
pub use recover::{Recovered, RecoveredContainer};
