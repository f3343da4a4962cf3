//! How a daemon becomes a member of the cluster's authority, and how a master admits others.
//!
//! * With `--join`, a daemon gets its bundle [before its flags are read](prepare), because they depend on it.
//! * A closed master without one [founds](start_master) an authority, unless its cluster exists already.
//! * A closed agent or job server without one enrols as an owner, if the master is on its machine.

mod flags;
mod founding;
mod holder;
pub(super) mod routes;
mod startup;
pub(super) mod upkeep;

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

pub use flags::{JoinFlags, TokenSource};
pub use founding::{Founded, MasterSetup, start_master};
pub(super) use holder::Seat;
use libprocess::Node;
use mesos_auth::Role;
use mesos_authority::{Applicant, JoinError, Joined, Kind, Token};
pub use startup::prepare;
pub(super) use startup::secure_directory;

use super::gate::Gate;
use super::sync::Shared;
use crate::network::is_on_this_machine;

/// The time within which a daemon notices that a file of its bundle has changed.
const RELOAD_TIME: Duration = Duration::from_millis(1100);

/// Makes a running master the holder of a new authority, and returns its directory. It does not close the master, and
/// can be repeated.
///
/// # Errors
///
/// Fails if the master is a member of an authority that it does not hold, or has no work directory.
pub async fn found(node: &Node) -> io::Result<PathBuf> {
    let seat = Shared::of(node)
        .seat()
        .ok_or_else(|| io::Error::other("a master needs --work_dir to hold an authority"))?;
    if !seat.is_held() && gate_of(node)?.0.membership().is_some() {
        return Err(io::Error::other("this master is a member of an authority that another master holds"));
    }
    seat.hold(node).await?;
    founding::record_in_zookeeper(node, &seat);
    Ok(seat.authority.clone())
}

/// Makes a running daemon a member. It does not close the daemon, and can be repeated.
///
/// # Errors
///
/// Fails if the daemon has no gate or no work directory, or is not admitted.
pub async fn join(node: &Node, token: &Token) -> Result<(), JoinError> {
    let (gate, directory) = gate_of(node)?;
    let applicant = applicant_of(node, &directory, gate.role());
    let is_member = gate.membership().is_some() && applicant.is_in_cluster_of(token);
    if !is_member || Joined::read(&directory)?.is_some_and(|joined| joined.hosts != applicant.hosts) {
        applicant.join(token).await?;
    }
    Ok(load(node, gate).await?)
}

/// Checks that `--join` has had its effect on a daemon whose node has started.
///
/// # Errors
///
/// Fails if the token is unreadable, or the daemon's flags select other means of authentication.
pub fn check(node: &Node, flags: &JoinFlags, is_secure: bool) -> io::Result<()> {
    let Some(source) = flags.join.as_ref().filter(|source| !is_secure && !source.is_empty()) else {
        return Ok(());
    };
    match Gate::of(node) {
        Some(gate) if gate.membership().is_some() => Ok(()),
        Some(_) => Err(io::Error::other(match source.read() {
            Ok(_) => "--join needs --work_dir".to_owned(),
            Err(error) => format!("--join: {error}"),
        })),
        None => Err(io::Error::other(
            "--join has no effect beside credentials, --authenticate_* flags or LIBPROCESS_SSL_ENABLED, which alone \
             decide who gets in: remove one or the other",
        )),
    }
}

/// Returns whether a daemon refuses a master because it has not joined that master's cluster.
#[must_use]
pub fn is_cut_off(node: &Node, master: SocketAddr) -> bool {
    Gate::of(node)
        .is_some_and(|gate| gate.is_closed() && gate.membership().is_none() && !gate.trusts(master.ip()))
        && !is_on_this_machine(master.ip())
}

fn gate_of(node: &Node) -> io::Result<(Arc<Gate>, PathBuf)> {
    let gate =
        Gate::of(node).ok_or_else(|| io::Error::other("this daemon has its own authentication flags"))?;
    let directory = gate.directory().ok_or_else(|| io::Error::other("a daemon needs --work_dir to join"))?;
    Ok((Arc::clone(gate), directory.to_owned()))
}

async fn load(node: &Node, gate: Arc<Gate>) -> io::Result<()> {
    blocking(node, move || gate.load_membership().map(drop)).await
}

async fn blocking<T: Send + 'static>(
    node: &Node,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    node.run_blocking(work).await.map_err(io::Error::other)?
}

fn applicant_of(node: &Node, directory: &Path, role: Role) -> Applicant {
    Applicant {
        directory: directory.to_owned(),
        kind: Kind::of_daemon(role),
        hosts: hosts(Some(node.hostname()), node.address().ip()),
        port: Some(node.address().port()),
    }
}

fn hosts(hostname: Option<&str>, ip: IpAddr) -> Vec<String> {
    let address = ip.to_canonical().to_string();
    let hostname = hostname.map(str::to_ascii_lowercase).filter(|name| *name != address);
    hostname.into_iter().chain([address]).collect()
}
