//! A process that answers the containers while their agent is down.
//!
//! It inherits the agent's sockets, so new queries wait for it, and does nothing while that agent runs.
//! It exits once the next agent of any release listens, no agent of its bridge has containers, or its time is up.

use std::ffi::OsString;
use std::fs::File;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::io;
use std::net::SocketAddr;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::sync::Arc;
use std::time::Duration;

use mesos_containerizer_api::Bridge;
use procfs_core::net::UdpNetEntries;
use procfs_core::{ExplicitSystemInfo, FromReadSI};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use crate::Listener;
use crate::server::{Server, Sockets};
use crate::store::Store;
use crate::upstream::Upstream;

/// The argument with which a program's container helper is the standby.
pub const STANDBY_ARGUMENT: &str = "--dns-standby";

const CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// How to start the standby.
pub struct Standby {
    /// A command that calls [`standby_main`] with the arguments that are added to it.
    pub command: Command,
    /// The directory with an entry for each container.
    pub containers: PathBuf,
    /// How long containers outlive their agent.
    pub lifetime: Duration,
    /// The subnet of the containers.
    pub subnet: Bridge,
}

#[derive(Serialize, Deserialize)]
struct Settings {
    own: Vec<SocketAddr>,
    copy: PathBuf,
    resolver_file: PathBuf,
    lifetime: Duration,
    subnet: String,
}

/// The standby takes over when this is dropped, or its process ends.
pub(crate) struct Presence {
    _pipe: io::PipeWriter,
}

impl Standby {
    /// `own` starts with the address of `sockets`.
    pub(crate) fn start(
        self,
        sockets: &Sockets,
        own: Vec<SocketAddr>,
        copy: PathBuf,
        resolver_file: PathBuf,
    ) -> io::Result<Presence> {
        let Self { mut command, containers, lifetime, subnet } = self;
        // An earlier standby yields to this agent, even if it has served the containers of another.
        let links = containers_of_all(subnet);
        let containers = std::path::absolute(containers)?;
        let link =
            links.join(format!("{:x}", BuildHasherDefault::<DefaultHasher>::default().hash_one(&containers)));
        std::fs::create_dir_all(links)?;
        stout::fs::remove_file(&link)?;
        std::os::unix::fs::symlink(containers, link)?;
        let subnet = subnet.to_string();
        let (reader, pipe) = io::pipe()?;
        command.arg(serde_json::to_string(&Settings { own, copy, resolver_file, lifetime, subnet })?);
        command.stdin(reader).process_group(0);
        command.stdout(OwnedFd::from(sockets.datagrams.try_clone()?));
        command.stderr(OwnedFd::from(sockets.connections.try_clone()?));
        // The runtime reaps it.
        tokio::process::Command::from(command).spawn()?;
        Ok(Presence { _pipe: pipe })
    }
}

/// Runs the standby. Its standard output and error are the sockets, so it reports nothing but its exit status.
pub fn standby_main(arguments: &[OsString]) -> ExitCode {
    let run = || {
        let text = arguments.first().and_then(|it| it.to_str()).unwrap_or_default();
        let settings: Settings = serde_json::from_str(text)?;
        io::copy(&mut io::stdin(), &mut io::sink())?;
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(serve(settings))
    };
    run().map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

async fn serve(settings: Settings) -> io::Result<()> {
    let Settings { own, copy, resolver_file, lifetime, subnet } = settings;
    let subnet: Bridge = subnet.parse().map_err(io::Error::other)?;
    let entries = |directory: PathBuf| std::fs::read_dir(directory).into_iter().flatten().flatten();
    let has_containers =
        || entries(containers_of_all(subnet)).any(|link| entries(link.path()).next().is_some());
    if !has_containers() {
        return Ok(());
    }
    let sockets = Sockets {
        datagrams: io::stdout().as_fd().try_clone_to_owned()?.into(),
        connections: io::stderr().as_fd().try_clone_to_owned()?.into(),
    };
    let address = *own.first().ok_or(io::ErrorKind::InvalidInput)?;
    let listener = Listener { address, is_container: Arc::new(move |client| subnet.contains(client)) };
    let (store, upstream) = (Store::open(copy.clone()).await, Upstream::new(resolver_file, own));
    let server = Server::new(sockets, listener, store.into(), upstream.into(), Arc::default())?;
    // Of two standbys, which take each other for an agent, only the one with this lock exits.
    let turn = File::create(copy.with_extension("lock"))?;
    let started = Instant::now();
    let unneeded = async {
        loop {
            let is_first = turn.try_lock().is_ok();
            sleep(CHECK_INTERVAL).await;
            if is_first && count_sockets(address) > 1 || !has_containers() || started.elapsed() > lifetime {
                break;
            }
        }
    };
    server.run_until(unneeded).await;
    Ok(())
}

/// Returns the directory with a link to the containers of each agent on a bridge.
fn containers_of_all(subnet: Bridge) -> PathBuf {
    format!("/run/cni/{}/agents", subnet.device()).into()
}

/// Returns the number of UDP sockets that receive queries on an IPv4 address. That of a server which is stopping
/// has a peer.
fn count_sockets(address: SocketAddr) -> usize {
    // The parser uses only the byte order.
    let is_little_endian = cfg!(target_endian = "little");
    let host = ExplicitSystemInfo { boot_time_secs: 0, ticks_per_second: 0, page_size: 0, is_little_endian };
    let sockets = UdpNetEntries::from_file("/proc/net/udp", &host).into_iter().flat_map(|table| table.0);
    sockets.filter(|socket| socket.local_address == address && socket.remote_address.port() == 0).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn socket_is_counted_until_it_has_a_peer() {
        let socket = std::net::UdpSocket::bind("127.0.0.1:0").unwrap();
        let address = socket.local_addr().unwrap();
        assert_eq!(count_sockets(address), 1);
        socket.connect(address).unwrap();
        assert_eq!(count_sockets(address), 0);
    }
}
