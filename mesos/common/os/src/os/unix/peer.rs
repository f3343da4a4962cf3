//! Who is at the other end of a TCP connection within this machine.
//!
//! The kernel knows the user of each socket. Whether that socket belongs to a container follows from its cgroup.

mod cgroups;
mod holder;
mod namespaces;
mod table;

use std::ffi::CString;
use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

pub use cgroups::{is_in_container, mark_container};
use nix::unistd::{Group, Uid, User, geteuid, getgrouplist};
pub use table::keep_recognizing_root;

use crate::Place;

/// The group whose members count as owners of a daemon that runs as root.
const OWNERS: &str = "mesos";

/// The unit of times in `/proc`, and the position of the start time after the name in `/proc/PID/stat`.
const TICK: Duration = Duration::from_millis(10);
const START_TIME_FIELD: usize = 19;

/// An open socket on this machine.
#[derive(Debug)]
pub struct LocalPeer {
    socket: table::Socket,
    holder: OnceLock<holder::Holder>,
}

impl LocalPeer {
    /// Returns the socket at `peer` that is connected to `local`, unless it is elsewhere or has been closed.
    #[must_use]
    pub fn connected(local: SocketAddr, peer: SocketAddr) -> Option<Self> {
        table::find(peer, Some(local)).map(|socket| Self { socket, holder: OnceLock::new() })
    }

    /// Returns the socket that listens on `address`, which must be one of this machine.
    #[must_use]
    pub fn listening(address: SocketAddr) -> Option<Self> {
        table::find(address, None).map(|socket| Self { socket, holder: OnceLock::new() })
    }

    /// Like [`connected`](Self::connected), for a socket in another network namespace. This reads all of `/proc`.
    #[must_use]
    pub fn connected_from_namespace(local: SocketAddr, peer: SocketAddr) -> Option<Self> {
        let mut namespaces = namespaces::with_address(peer.ip()).into_iter();
        let socket = namespaces
            .find_map(|processes| table::find_beside(&directory(*processes.first()?), peer, Some(local)))?;
        Some(Self { socket, holder: OnceLock::new() })
    }

    /// Returns whether a container on this machine has the address in a network namespace of its own. This reads all of
    /// `/proc`.
    #[must_use]
    pub fn is_address_of_container(ip: IpAddr) -> bool {
        let place = |process| cgroups::place(None, || holder::Holder::Process(process));
        namespaces::with_address(ip)
            .into_iter()
            .flatten()
            .any(|process| matches!(place(process), Place::Containers(_)))
    }

    /// Returns the socket that listens on `address` in the network namespace of a process.
    #[must_use]
    pub fn listening_beside(process: u32, address: SocketAddr) -> Option<Self> {
        let socket = table::find_beside(&directory(process), address, None)?;
        Some(Self { socket, holder: OnceLock::new() })
    }

    /// Returns the Unix domain socket of a process and its user, unless the process that now has that ID has started
    /// after the connection was `accepted`.
    #[must_use]
    pub fn of_process(process: u32, user: u32, accepted: Instant) -> Option<Self> {
        let (open_for, holder) = (accepted.elapsed(), holder::Holder::Process(process));
        (age(process)? + TICK >= open_for)
            .then(|| Self { socket: table::Socket::of_user(user), holder: holder.into() })
    }

    /// Returns the ID of the user who has created the socket.
    #[must_use]
    pub fn user(&self) -> u32 {
        self.socket.user
    }

    /// Returns a process that has the socket open. This may read all of `/proc`.
    #[must_use]
    pub fn process(&self) -> Option<u32> {
        match self.holder() {
            holder::Holder::Process(pid) => Some(pid),
            holder::Holder::Hidden | holder::Holder::Missing => None,
        }
    }

    /// Returns where the socket is. This may read all of `/proc`.
    #[must_use]
    pub fn place(&self) -> Place {
        cgroups::place(self.socket.cgroup, || self.holder())
    }

    /// Returns whether the socket is an owner's: one of this process's user, of root or, if this process runs as root,
    /// of a member of the group `mesos`, outside containers. This may read all of `/proc`, and the user database.
    #[must_use]
    pub fn is_owner(&self) -> bool {
        let (own, user) = (geteuid(), Uid::from_raw(self.user()));
        (user == own || user.is_root() || own.is_root() && is_in_owners_group(user))
            && matches!(self.place(), Place::Outside | Place::Hidden)
    }

    fn holder(&self) -> holder::Holder {
        *self.holder.get_or_init(|| holder::find(self.socket.inode))
    }
}

/// Returns whether every daemon on this machine takes this process for its owner.
#[must_use]
pub fn owns_every_daemon() -> bool {
    static OWNS: OnceLock<bool> = OnceLock::new();
    *OWNS.get_or_init(|| geteuid().is_root() && !is_in_container())
}

/// Returns the directories with the files that let an owner into the daemons of this machine, each named after its port.
/// This user's comes first. There are none where the kernel identifies the owner.
#[must_use]
pub fn owner_credential_directories() -> Vec<PathBuf> {
    Vec::new()
}

fn directory(process: u32) -> PathBuf {
    format!("/proc/{process}").into()
}

fn age(process: u32) -> Option<Duration> {
    let stat = fs::read(directory(process).join("stat")).ok()?;
    let stat = String::from_utf8_lossy(&stat);
    let ticks: f64 = stat.rsplit_once(')')?.1.split_whitespace().nth(START_TIME_FIELD)?.parse().ok()?;
    let uptime: f64 = fs::read_to_string("/proc/uptime").ok()?.split_whitespace().next()?.parse().ok()?;
    Some(Duration::try_from_secs_f64(uptime).ok()?.saturating_sub(TICK.mul_f64(ticks)))
}

fn is_in_owners_group(user: Uid) -> bool {
    let groups = || {
        let user = User::from_uid(user).ok()??;
        getgrouplist(&CString::new(user.name).ok()?, user.gid).ok()
    };
    let owners = Group::from_name(OWNERS).ok().flatten();
    owners.is_some_and(|owners| groups().is_some_and(|groups| groups.contains(&owners.gid)))
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn own_connection_is_an_owners_until_it_is_closed() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (server, peer) = listener.accept().unwrap();
        let local = server.local_addr().unwrap();
        let found = LocalPeer::connected(local, peer).unwrap();
        assert_eq!((found.user(), found.process()), (geteuid().as_raw(), Some(std::process::id())));
        assert!(found.is_owner());
        drop(client);
        assert!(LocalPeer::connected(local, peer).is_none());
    }

    #[test]
    fn process_that_is_younger_than_a_connection_is_not_its_peer() {
        let (own, user) = (std::process::id(), geteuid().as_raw());
        assert!(LocalPeer::of_process(own, user, Instant::now()).is_some_and(|found| found.is_owner()));
        let before_start = Instant::now().checked_sub(age(own).unwrap() + Duration::from_secs(1)).unwrap();
        assert!(LocalPeer::of_process(own, user, before_start).is_none());
    }

    #[test]
    fn listener_is_not_taken_for_the_other_end_of_a_connection() {
        let listener = TcpListener::bind("0.0.0.0:0").unwrap();
        let address = SocketAddr::from(([127, 0, 0, 1], listener.local_addr().unwrap().port()));
        assert!(LocalPeer::listening(address).is_some_and(|found| found.is_owner()));
        assert!(LocalPeer::connected(([127, 0, 0, 1], 9).into(), address).is_none());
    }
}
