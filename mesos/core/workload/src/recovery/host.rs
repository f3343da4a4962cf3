/// Whether the processes of a container exist.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Liveness {
    /// The process that the agent started for it is running.
    Running {
        /// Its process ID.
        pid: u32,
    },
    /// The host has no such process.
    Ended,
    /// The host cannot tell.
    Unknown,
}

/// What the host shows independently of the checkpoints.
#[derive(Clone, Copy)]
pub struct Host<'a> {
    /// The ID of the current boot.
    pub boot_id: Option<&'a str>,
    /// Looks up a container by its ID. It is only called if the checkpoints leave a doubt.
    pub liveness: &'a dyn Fn(&str) -> Liveness,
}

impl Host<'_> {
    /// A host that shows nothing.
    pub const UNKNOWN: Self = Host { boot_id: None, liveness: &|_| Liveness::Unknown };
}

impl std::fmt::Debug for Host<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Host").field("boot_id", &self.boot_id).finish_non_exhaustive()
    }
}
