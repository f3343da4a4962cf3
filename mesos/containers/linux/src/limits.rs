//! Resource limits of a process.

use std::io;

use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit, setrlimit};

/// What can be limited, by the names of `setrlimit(2)` without `RLIMIT_`.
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
        io::Error::new(io::ErrorKind::InvalidInput, format!("there is no resource limit '{name}'"))
    })
}

/// Limits the calling process; without a value there is no limit.
///
/// ```
/// mesos_linux::limits::set("CORE", Some(0), Some(0))?;
/// assert_eq!(mesos_linux::limits::get("CORE")?, (Some(0), Some(0)));
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// # Errors
///
/// There is no limit of this name, or the hard one would be raised without the right to.
pub fn set(name: &str, soft: Option<u64>, hard: Option<u64>) -> io::Result<()> {
    let value = |limit: Option<u64>| limit.unwrap_or(RLIM_INFINITY);
    Ok(setrlimit(find(name)?, value(soft), value(hard))?)
}

/// The soft and the hard limit of the calling process.
///
/// # Errors
///
/// There is no limit of this name.
pub fn get(name: &str) -> io::Result<(Option<u64>, Option<u64>)> {
    let (soft, hard) = getrlimit(find(name)?)?;
    let value = |limit: u64| (limit != RLIM_INFINITY).then_some(limit);
    Ok((value(soft), value(hard)))
}
