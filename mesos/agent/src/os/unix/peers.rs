//! The processes behind the sockets of a client.

use std::net::SocketAddr;

use mesos_daemon::network::is_on_this_machine;
use mesos_daemon::security::gate::Caller;
use mesos_os::LocalPeer;

/// Returns a process that holds the caller's end of its connection, in any network namespace. This blocks.
pub(crate) fn process_of(caller: &Caller) -> Option<u32> {
    if let Some(socket) = &caller.socket {
        return socket.process();
    }
    let ends = caller.ends?;
    LocalPeer::connected_from_namespace(ends.local, ends.peer)?.process()
}

/// Returns the process that listens on `address`, which must be in the network namespace of the caller's `process`. This
/// blocks.
pub(crate) fn listener_of(caller: &Caller, process: u32, address: SocketAddr) -> Option<u32> {
    // A socket that listens on all addresses matches those of other machines too.
    let listener = match caller.socket {
        Some(_) if is_on_this_machine(address.ip()) => LocalPeer::listening(address),
        None if caller.ends?.peer.ip() == address.ip() => LocalPeer::listening_beside(process, address),
        _ => None,
    };
    listener?.process()
}
