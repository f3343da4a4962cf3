//! Lists the processes of one container without reading every process on the host.
//!
//! If each of many containers scanned `/proc` when it is stopped, the total cost would be quadratic.

use std::io::{self, Read};
use std::os::fd::AsRawFd;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fmt, fs};

use nix::sys::socket::{self, AddressFamily, SockFlag, SockType, UnixAddr, sockopt};
use nix::unistd::geteuid;
use stout::proc::{self, Stat};

/// How long to wait for the agent before scanning the host.
const AGENT_TIMEOUT: Duration = Duration::from_secs(5);

/// The last line of a complete response from the agent.
const END: &str = "end\n";

/// A source of process information that includes all processes of a container.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum ProcessList {
    /// All processes on the host.
    #[default]
    Host,
    /// The members of the cgroup in this directory, and of its descendants.
    Cgroup(PathBuf),
    /// The name of an abstract Unix socket. On connection, the agent sends the [`response`](Self::response) for
    /// the caller's container.
    Agent(String),
}

impl ProcessList {
    /// The environment variable that passes a list to an executor.
    pub const VARIABLE: &str = "MESOS_PROCESS_LIST";

    /// Parses the displayed form of a list. Any other text selects the host.
    pub fn parse(text: &str) -> Self {
        match text.split_once(':') {
            Some(("cgroup", path)) => Self::Cgroup(path.into()),
            Some(("agent", name)) => Self::Agent(name.to_owned()),
            _ => Self::Host,
        }
    }

    /// Returns the agent's response that lists `pids`.
    pub fn response(pids: impl Iterator<Item = u32>) -> String {
        pids.map(|pid| format!("{pid}\n")).chain([END.to_owned()]).collect()
    }

    /// Returns the current processes. If the source is unavailable, this and all later calls scan the host.
    ///
    /// # Errors
    ///
    /// Returns an error if `/proc` cannot be read.
    pub fn read(&mut self) -> io::Result<Vec<Stat>> {
        let pids = match self {
            Self::Host => return proc::snapshot(),
            Self::Cgroup(directory) => members(directory),
            Self::Agent(name) => ask_agent(name),
        };
        let Ok(pids) = pids else {
            *self = Self::Host;
            return proc::snapshot();
        };
        Ok(pids.into_iter().filter_map(|pid| proc::stat(pid).ok()?).collect())
    }
}

impl fmt::Display for ProcessList {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Host => formatter.write_str("host"),
            Self::Cgroup(directory) => write!(formatter, "cgroup:{}", directory.display()),
            Self::Agent(name) => write!(formatter, "agent:{name}"),
        }
    }
}

fn members(cgroup: &Path) -> io::Result<Vec<u32>> {
    let mut pids = parse_pids(&fs::read_to_string(cgroup.join("cgroup.procs"))?)?;
    for entry in fs::read_dir(cgroup)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            pids.extend(members(&entry.path())?);
        }
    }
    Ok(pids)
}

fn ask_agent(name: &str) -> io::Result<Vec<u32>> {
    let socket = socket::socket(AddressFamily::Unix, SockType::Stream, SockFlag::SOCK_CLOEXEC, None)?;
    let mut stream = UnixStream::from(socket);
    // The write timeout also applies to connecting.
    stream.set_write_timeout(Some(AGENT_TIMEOUT))?;
    stream.set_read_timeout(Some(AGENT_TIMEOUT))?;
    socket::connect(stream.as_raw_fd(), &UnixAddr::new_abstract(name.as_bytes())?)?;
    // Any user can bind the name while the agent is down.
    let owner = socket::getsockopt(&stream, sockopt::PeerCredentials)?.uid();
    if owner != 0 && owner != geteuid().as_raw() {
        return Err(io::ErrorKind::PermissionDenied.into());
    }
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    parse_pids(response.strip_suffix(END).ok_or(io::ErrorKind::UnexpectedEof)?)
}

fn parse_pids(lines: &str) -> io::Result<Vec<u32>> {
    lines.lines().map(|line| line.parse().map_err(io::Error::other)).collect()
}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::os::linux::net::SocketAddrExt;
    use std::os::unix::net::{SocketAddr, UnixListener};
    use std::os::unix::process::parent_id;

    use super::*;

    fn pids(list: &mut ProcessList) -> Vec<u32> {
        list.read().unwrap().iter().map(|process| process.pid).collect()
    }

    fn agent(name: &str, response: String) -> ProcessList {
        let name = format!("mesos-test-{name}-{}", std::process::id());
        let listener = UnixListener::bind_addr(&SocketAddr::from_abstract_name(&name).unwrap()).unwrap();
        std::thread::spawn(move || listener.accept().unwrap().0.write_all(response.as_bytes()));
        ProcessList::Agent(name)
    }

    #[test]
    fn displayed_list_parses_to_itself() {
        for list in [ProcessList::Host, ProcessList::Cgroup("/a:b".into()), ProcessList::Agent("a".into())] {
            assert_eq!(ProcessList::parse(&list.to_string()), list);
        }
    }

    #[test]
    fn cgroup_includes_its_descendants_and_omits_exited_processes() {
        let cgroup = tempfile::tempdir().unwrap();
        fs::create_dir(cgroup.path().join("child")).unwrap();
        fs::write(cgroup.path().join("cgroup.procs"), format!("{}\n{}\n", parent_id(), u32::MAX)).unwrap();
        fs::write(cgroup.path().join("child/cgroup.procs"), format!("{}\n", std::process::id())).unwrap();
        assert_eq!(pids(&mut ProcessList::Cgroup(cgroup.path().into())), [parent_id(), std::process::id()]);
    }

    #[test]
    fn agent_names_the_processes() {
        let response = ProcessList::response([std::process::id()].into_iter());
        assert_eq!(pids(&mut agent("complete", response)), [std::process::id()]);
    }

    #[test]
    fn unavailable_source_is_replaced_by_the_host() {
        for mut list in [
            ProcessList::Cgroup("/missing".into()),
            ProcessList::Agent("mesos-test-missing".into()),
            agent("empty", String::new()),
            agent("truncated", "1\n".into()),
        ] {
            assert!(pids(&mut list).contains(&std::process::id()));
            assert_eq!(list, ProcessList::Host);
        }
    }
}
