//! What a running daemon does to become or stay a member.

use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use libprocess::Node;
use mesos_auth::Role;
use mesos_authority::{Applicant, JoinError, Joined, Kind};
use mesos_os::LocalPeer;
use tracing::{debug, info, warn};

use super::{applicant_of, blocking, gate_of, is_cut_off, load};
use crate::network::is_on_this_machine;
use crate::security::sync::{Directory, Status};

const RETRY_WAIT_MIN: Duration = Duration::from_secs(1);
const RETRY_WAIT_MAX: Duration = Duration::from_secs(60);
/// The number of masters that a member remembers.
const MASTERS_MAX: usize = 16;

/// The pace of a daemon's attempts.
#[derive(Debug, Default)]
pub(in crate::security) struct Upkeep {
    /// The leader and the time of the last failure, and the wait after it.
    failure: Option<(SocketAddr, Instant, Duration)>,
    /// The leader for which nothing is left to do while the updates from it succeed.
    settled: Option<SocketAddr>,
    /// The leader about which the daemon has last said that it is no member.
    warned: Option<SocketAddr>,
}

impl Upkeep {
    pub(in crate::security) async fn run(
        &mut self,
        node: &Node,
        role: Role,
        directory: Option<&Directory>,
        leader: SocketAddr,
    ) {
        let status = directory.map(Directory::status);
        if directory.is_none() && is_cut_off(node, leader) && self.warned.replace(leader) != Some(leader) {
            warn!(
                master = %leader,
                "security: this daemon has not joined the cluster, so it and a master on another machine refuse each \
                 other: restart it with --join and a token from 'mesos security token', or with --profile=open if the \
                 cluster is open"
            );
        }
        let is_well = status.as_ref().is_some_and(|status| status.error.is_none());
        let failure = self.failure.filter(|failure| failure.0 == leader);
        if is_well && self.settled == Some(leader) || failure.is_some_and(|(_, at, wait)| at.elapsed() < wait)
        {
            return;
        }
        let path = directory.map(|it| it.bundle().directory.clone()).or_else(|| Some(gate_of(node).ok()?.1));
        let Some(path) = path else { return };
        match attend(node, &applicant_of(node, &path, role), status, leader).await {
            Ok(()) => (self.failure, self.settled) = (None, Some(leader)),
            Err(error) => {
                debug!(%error, "failed to get a certificate");
                let wait = failure.map_or(RETRY_WAIT_MIN, |(_, _, wait)| (wait * 2).min(RETRY_WAIT_MAX));
                (self.failure, self.settled) = (Some((leader, Instant::now(), wait)), None);
            }
        }
    }
}

async fn attend(
    node: &Node,
    applicant: &Applicant,
    status: Option<Status>,
    leader: SocketAddr,
) -> Result<(), JoinError> {
    let path = applicant.directory.clone();
    let joined = blocking(node, move || remember_master(&path, leader)).await?;
    let is_expired = status.as_ref().is_some_and(|status| status.certificate.seconds_left() <= 0);
    let is_master = applicant.kind.role() == Role::Master;
    match joined {
        // Others learn the port of a master or a job server from the authority.
        Some(joined)
            if joined.token.is_some()
                && (is_expired || applicant.kind != Kind::Agent && joined.port != applicant.port) =>
        {
            Applicant { hosts: joined.hosts, ..applicant.clone() }.refresh().await.map(drop)
        }
        Some(joined) if joined.token.is_some() => Ok(()),
        _ if is_master => Ok(()),
        None if status.is_some() => Ok(()),
        joined => {
            let is_current = !is_expired && joined.is_some_and(|joined| joined.hosts == applicant.hosts);
            enrol_as_owner(node, applicant, is_current, leader).await
        }
    }
}

/// A member that moves needs a master that still exists.
fn remember_master(directory: &Path, leader: SocketAddr) -> std::io::Result<Option<Joined>> {
    let Some(mut joined) = Joined::read(directory)? else { return Ok(None) };
    if !joined.masters.contains(&leader.to_string()) {
        joined.masters.drain(..joined.masters.len().saturating_sub(MASTERS_MAX - 1));
        joined.masters.push(leader.to_string());
        joined.write(directory)?;
    }
    Ok(Some(joined))
}

/// Another user's process at the master's port must not become the daemon's authority.
async fn enrol_as_owner(
    node: &Node,
    applicant: &Applicant,
    is_current: bool,
    master: SocketAddr,
) -> Result<(), JoinError> {
    let Some((gate, _)) = gate_of(node).ok().filter(|(gate, _)| gate.is_closed()) else { return Ok(()) };
    let is_owners = move || {
        is_on_this_machine(master.ip()) && LocalPeer::listening(master).is_some_and(|it| it.is_owner())
    };
    if !node.run_blocking(is_owners).await.unwrap_or(false)
        || is_current && applicant.shares_authority_with(master).await?
    {
        return Ok(());
    }
    let joined = applicant.join_as_owner(master).await?;
    load(node, gate).await?;
    info!(name = joined.name, %master, "joined the authority of the master on this machine");
    Ok(())
}
