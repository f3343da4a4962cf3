//! Recovery of checkpointed state at agent startup.
//!
//! [`read`] parses the checkpoints through a caller-provided [`Disk`].
//! [`Workload::recover`](crate::Workload::recover) then decides whether the agent keeps its ID and which
//! executors it restores.

mod disk;
mod host;
mod reader;
mod recover;
mod state;

pub use disk::{Disk, MemoryDisk};
pub use host::{Host, Liveness};
pub use reader::{OnDamage, RecoveryError, read};
pub use recover::{Recovered, RecoveredContainer};
pub use state::{
    CheckpointedAgent, CheckpointedExecutor, CheckpointedFramework, CheckpointedResources, CheckpointedRun,
    CheckpointedState, CheckpointedTask, Damage,
};
