//! Resource limits of a process.

use std::io;

use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit, setrlimit};

/// The supported resources, by their `setrlimit(2)` names without the `RLIMIT_` prefix.
const RESOURCES: [(&str, Resource); 16] = [
    ("AS", Resource::RLIMIT_AS),
    ("CORE", Resource::RLIMIT_CORE),
    ("CPU", Resource::RLIMIT_CPU),
    ("DATA", Resource::RLIMIT_DATA),
    ("FSIZE", Resource::RLIMIT_FSIZE),
    ("LOCKS", Resource::RLIMIT_LOCKS),
    ("MEMLOCK", Resource::RLIMIT_MEMLOCK),
    ("MSGQUEUE", Resource::RLIMIT_MSGQUEUE),
    ("NICE", Resource::RLIMIT_NICE),
    ("NOFILE", Resource::RLIMIT_NOFILE),
    ("NPROC", Resource::RLIMIT_NPROC),
    ("RSS", Resource::RLIMIT_RSS),
    ("RTPRIO", Resource::RLIMIT_RTPRIO),
    ("RTTIME", Resource::RLIMIT_RTTIME),
    ("SIGPENDING", Resource::RLIMIT_SIGPENDING),
    ("STACK", Resource::RLIMIT_STACK),
];

fn find(name: &str) -> io::Result<Resource> {
    let found = RESOURCES.iter().find(|(known, _)| *known == name);
    found.map(|(_, resource)| *resource).ok_or_else(|| {
        io::Error::new(io::ErrorKind::InvalidInput, format!("unknown resource limit '{name}'"))
    })
}

/// Sets a resource limit of the calling process. `None` means unlimited.
///
/// ```
/// mesos_linux::limits::set("CORE", Some(0), Some(0))?;
/// assert_eq!(mesos_linux::limits::get("CORE")?, (Some(0), Some(0)));
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// # Errors
///
/// Fails if `name` is unknown, or if the process lacks the privilege to raise the hard limit.
pub fn set(name: &str, soft: Option<u64>, hard: Option<u64>) -> io::Result<()> {
    let value = |limit: Option<u64>| limit.unwrap_or(RLIM_INFINITY);
    Ok(setrlimit(find(name)?, value(soft), value(hard))?)
}

/// Returns the soft and hard limit of the calling process.
///
/// # Errors
///
/// Fails if `name` is unknown.
pub fn get(name: &str) -> io::Result<(Option<u64>, Option<u64>)> {
    let (soft, hard) = getrlimit(find(name)?)?;
    let value = |limit: u64| (limit != RLIM_INFINITY).then_some(limit);
    Ok((value(soft), value(hard)))
}
