//! Lists the daemons to query.

use std::net::{IpAddr, SocketAddr, UdpSocket};

use mesos_auth::Role;

use super::leader::LeaderView;
use super::zookeeper::Members;
use crate::address::Address;
use crate::api::Api;
use crate::args::Doctor;
use crate::commands::doctor::within;
use crate::commands::security::check::daemon_kind;
use crate::leader::Leader;

/// A daemon to query.
pub(super) struct Target {
    pub(super) role: Role,
    /// The subject of its findings.
    pub(super) name: String,
    /// The IP address that it advertises, or `None` if it was named on the command line.
    pub(super) ip: Option<IpAddr>,
    /// `None` for a loopback address of another machine, which would lead to the wrong daemon.
    pub(super) address: Option<Address>,
    /// Another address that is known to work.
    pub(super) fallback: Option<Address>,
}

impl Target {
    fn named(role: Role, address: &Address) -> Self {
        let name = format!("{} {address}", daemon_kind(role));
        Self { role, name, ip: None, address: Some(address.clone()), fallback: None }
    }
}

/// Returns a client with the operator's credentials.
pub(super) fn client(kind: &'static str, address: &Address, args: &Doctor) -> Api {
    Api::new(kind, "", address.clone(), args.timeout).with_credentials(&args.login)
}

/// Returns the masters, starting with the leader, then the agents and the job servers.
pub(super) async fn list(
    master: &Leader,
    leader: Option<&LeaderView>,
    members: &Members,
    args: &Doctor,
) -> Vec<Target> {
    let named_master = master.named().first();
    let known = leader.map(|leader| &leader.reached_at).or(named_master);
    let advertised = advertised(leader, members);
    let mut ips: Vec<IpAddr> = advertised.iter().map(|(_, _, address)| address.ip()).collect();
    if let Some(known) = known {
        ips.extend(resolve(known, args).await);
    }
    let has_other_machines = ips.into_iter().any(is_of_another_machine);

    let mut targets = Vec::new();
    for (role, name, socket) in advertised {
        // Assume that all daemons use TLS if the known master does.
        let address = match known {
            Some(known) => known.redirected(&format!("//{socket}")),
            None => socket.to_string().parse().ok(),
        };
        let is_misleading = has_other_machines && socket.ip().is_loopback();
        let address = address.filter(|_| !is_misleading);
        targets.push(Target { role, name, ip: Some(socket.ip()), address, fallback: None });
    }
    match (targets.first_mut(), leader) {
        (Some(first), Some(leader)) => first.fallback = Some(leader.reached_at.clone()),
        (Some(_), None) => {}
        (None, _) => targets.extend(named_master.map(|address| Target::named(Role::Master, address))),
    }
    for agent in &args.agent {
        if !targets.iter().any(|target| target.address.as_ref() == Some(agent)) {
            targets.push(Target::named(Role::Agent, agent));
        }
    }
    targets.extend(args.job_server.iter().map(|address| Target::named(Role::Framework, address)));
    targets
}

/// Returns the role, name and advertised address of each master and registered agent.
fn advertised(leader: Option<&LeaderView>, members: &Members) -> Vec<(Role, String, SocketAddr)> {
    let leading = leader.map(|leader| leader.address);
    let standbys = members.masters.iter().copied().filter(|address| Some(*address) != leading);
    let masters = leading.into_iter().chain(standbys).map(|it| (Role::Master, format!("master {it}"), it));
    let agents = leader.into_iter().flat_map(|leader| &leader.agents);
    masters.chain(agents.filter_map(|agent| Some((Role::Agent, agent.name(), agent.address?)))).collect()
}

async fn resolve(address: &Address, args: &Doctor) -> Vec<IpAddr> {
    let url = address.url("");
    let (_, authority) = url.split_once("://").unwrap_or_default();
    let resolved = within(args.timeout, async { Ok(libprocess::resolve(authority).await?) }).await;
    resolved.into_iter().flatten().map(|socket| socket.ip()).collect()
}

/// A socket can be bound only to an address of this machine. Binding sends nothing.
fn is_of_another_machine(ip: IpAddr) -> bool {
    !ip.is_loopback() && UdpSocket::bind((ip, 0)).is_err()
}
