//! The names of an agent's conditions, so that logs, metrics and clients use the same words.

use std::fmt;

use crate::ext::v1::AgentCondition;
use crate::ext::v1::agent_condition::Kind;

impl Kind {
    /// The kinds that this release reports.
    pub const KNOWN: [Self; 8] = [
        Self::DiskPressure,
        Self::DiskFull,
        Self::DiskFailed,
        Self::DiskStalled,
        Self::NoProcesses,
        Self::NoDescriptors,
        Self::Oversize,
        Self::DamagedRecord,
    ];

    /// Returns the name for people, such as "disk full".
    #[must_use]
    pub fn words(self) -> String {
        self.as_str_name().to_lowercase().replace('_', " ")
    }
}

/// Writes the kind, the subject and the message: `disk full (/var/lib/mesos): no inodes are free`.
impl fmt::Display for AgentCondition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.kind().words())?;
        if !self.subject().is_empty() {
            write!(f, " ({})", self.subject())?;
        }
        if !self.message().is_empty() {
            write!(f, ": {}", self.message())?;
        }
        Ok(())
    }
}
