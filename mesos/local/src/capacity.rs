//! Estimates how many agents fit in one process.

use crate::StartError;

/// The range of ports that agents offer. Each agent needs at least one to itself.
pub(crate) const PORTS_BEGIN: usize = 31_000;
pub(crate) const PORTS_END: usize = 65_536;

/// File descriptors used by an idle agent, counting both ends of its connections to the master.
const FILES_PER_AGENT: u64 = 8;

/// File descriptors used by the rest of the process.
const FILES_RESERVED: u64 = 64;

/// Upper bound on the memory used by an idle agent.
const BYTES_PER_AGENT: u64 = 2 << 20;

/// Checks that there are enough ports, file descriptors and memory for `agents`.
pub(crate) fn check(agents: usize) -> Result<(), StartError> {
    let mut limits = vec![(PORTS_END - PORTS_BEGIN, format!("the ports from {PORTS_BEGIN} upward"))];
    if let Some(files) = mesos_os::open_files_max() {
        let text = format!("a limit of {files} open files (ulimit -Hn)");
        limits.push((count(files.saturating_sub(FILES_RESERVED), FILES_PER_AGENT), text));
    }
    if let Some(bytes) = mesos_os::memory().map(|memory| memory.free) {
        let text = format!("{} MB of available memory", bytes >> 20);
        limits.push((count(bytes, BYTES_PER_AGENT), text));
    }
    check_limits(agents, limits)
}

fn count(all: u64, each: u64) -> usize {
    usize::try_from(all / each).unwrap_or(usize::MAX)
}

fn check_limits(agents: usize, limits: Vec<(usize, String)>) -> Result<(), StartError> {
    match limits.into_iter().min_by_key(|(most, _)| *most) {
        // These are only estimates, so always allow one agent.
        Some((most, limit)) if agents > most.max(1) => {
            Err(StartError::NoRoom { agents, most: most.max(1), limit })
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_names_the_tightest_limit() {
        let check = |agents, expected: Option<&str>| {
            let limits = vec![(20, "the files".to_owned()), (10, "the megabytes".to_owned())];
            let problem = check_limits(agents, limits).err().map(|error| error.to_string());
            assert_eq!(problem.as_deref(), expected, "{agents}");
        };
        check(10, None);
        check(11, Some("11 agents are too many: at most 10 can run with the megabytes"));
    }

    #[test]
    fn one_agent_is_always_allowed() {
        assert!(check_limits(1, vec![(0, "nothing".to_owned())]).is_ok());
        assert!(check(1).is_ok() && check(1_000_000).is_err());
    }
}
