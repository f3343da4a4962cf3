//! What closing the cluster would cut off. Nothing here reads a clock, a file or a socket.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use mesos_auth::Role;
use mesos_daemon::security::gate::{Activity, Networks, Visitor};

use super::survey::{Cluster, Daemon};
use crate::commands::security::check::abbreviate;

/// A reason not to close the cluster. Its text may come from a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Obstacle {
    pub(super) subject: String,
    pub(super) problem: String,
    pub(super) fix: &'static str,
}

impl Obstacle {
    pub(super) fn new(subject: String, problem: &str, fix: &'static str) -> Self {
        Self { subject, problem: problem.to_owned(), fix }
    }
}

/// Returns the daemons that cannot be closed, and the current and recent clients that would be refused.
pub(super) fn before_closing(cluster: &Cluster, stored: Option<&Networks>) -> Vec<Obstacle> {
    let members = Members::of(cluster);
    // A driver can be silent for longer than a master remembers it.
    let drivers = cluster.drivers.keys().filter(|driver| !driver.ip().is_loopback()).flat_map(|&driver| {
        let visitor = Visitor {
            ip: driver.ip(),
            activity: Activity::Messages(driver),
            is_connected: true,
            idle: Duration::ZERO,
        };
        let masters =
            cluster.open().filter(move |it| it.role == Role::Master && it.access.address.ip() != driver.ip());
        masters.map(move |master| (master, visitor.clone()))
    });
    let strangers = visitors(cluster)
        .filter(|(daemon, it)| !members.include(it) && !members.succeed(daemon, it))
        .chain(drivers);
    cluster.unusable.iter().cloned().chain(describe(cluster, strangers, stored)).collect()
}

/// Returns the connections without a certificate that are still open. With `of_members`, only those of daemons.
pub(super) fn plain_connections(cluster: &Cluster, of_members: bool) -> Vec<Obstacle> {
    let members = Members::of(cluster);
    let remains = |visitor: &Visitor| visitor.is_connected && (!of_members || members.include(visitor));
    describe(cluster, visitors(cluster).filter(|(_, visitor)| remains(visitor)), None)
}

fn visitors(cluster: &Cluster) -> impl Iterator<Item = (&Daemon, Visitor)> {
    cluster
        .open()
        .flat_map(|daemon| daemon.details.visitors.iter().map(move |visitor| (daemon, visitor.clone())))
}

/// The addresses of the daemons that will have certificates.
struct Members {
    addresses: BTreeSet<SocketAddr>,
    /// When the last one at each address has started.
    starts: BTreeMap<IpAddr, Option<Instant>>,
    own_ip: Option<IpAddr>,
}

impl Members {
    fn of(cluster: &Cluster) -> Self {
        let addresses = cluster.daemons.iter().map(|daemon| daemon.access.address);
        let mut starts = BTreeMap::new();
        for Daemon { access, details, queried_at, .. } in &cluster.daemons {
            let latest: &mut Option<Instant> = starts.entry(access.address.ip()).or_default();
            *latest = queried_at.checked_sub(details.uptime).max(*latest);
        }
        Self {
            starts,
            own_ip: addresses.clone().next().map(|address| address.ip()),
            addresses: addresses.collect(),
        }
    }

    /// Returns whether a visitor may have been a member before its upgrade, whose requests had no mark.
    fn succeed(&self, visited: &Daemon, visitor: &Visitor) -> bool {
        let seen = visited.queried_at.checked_sub(visitor.idle);
        !visitor.is_connected && self.starts.get(&visitor.ip).is_some_and(|started| seen < *started)
    }

    fn include(&self, visitor: &Visitor) -> bool {
        match visitor.activity {
            Activity::Messages(sender) => self.addresses.contains(&sender),
            Activity::Daemon => visitor.ip.is_loopback() || self.starts.contains_key(&visitor.ip),
            // This command, and the operator's earlier ones.
            Activity::Requests => !visitor.is_connected && Some(visitor.ip) == self.own_ip,
            Activity::Scheduler => false,
        }
    }
}

/// Merges the visitors outside the trusted networks. `stored` replaces the networks that the daemons have stored.
fn describe<'a>(
    cluster: &Cluster,
    visitors: impl Iterator<Item = (&'a Daemon, Visitor)>,
    stored: Option<&Networks>,
) -> Vec<Obstacle> {
    let mut used = BTreeMap::<_, BTreeSet<String>>::new();
    for (daemon, Visitor { ip, activity, .. }) in visitors {
        let networks = [&daemon.access.trusted_networks, stored.unwrap_or(&daemon.access.stored_networks)];
        if !networks.iter().any(|networks| networks.contains(ip)) {
            used.entry((ip, activity)).or_default().insert(daemon.name());
        }
    }
    let obstacle = |((ip, activity), daemons): ((IpAddr, Activity), BTreeSet<String>)| {
        let trust = "add its address to --trusted-networks";
        let (subject, fix) = match activity {
            Activity::Messages(sender) => match cluster.drivers.get(&sender) {
                Some(name) => (format!("framework '{name}' at {ip}"), trust),
                None => (format!("the process with port {} at {ip}", sender.port()), trust),
            },
            Activity::Scheduler => (format!("a framework at {ip}"), trust),
            Activity::Daemon => {
                (format!("a daemon at {ip}"), "if it is a job server, name it with --job-server")
            }
            Activity::Requests => (
                format!("a client at {ip}"),
                "add its address to --trusted-networks, or pass --force and then give it a token for 'mesos login'",
            ),
        };
        let daemons = abbreviate(&Vec::from_iter(daemons.iter().map(String::as_str)));
        Obstacle::new(subject, &format!("it uses {daemons} without a credential"), fix)
    };
    used.into_iter().map(obstacle).collect()
}
