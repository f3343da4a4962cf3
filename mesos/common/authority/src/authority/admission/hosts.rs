//! Which names and addresses a daemon's certificate may have.

use std::io;
use std::net::IpAddr;

use super::{AdmissionError, Origin};
use crate::application::Claims;
use crate::authority::member;
use crate::{Authority, Kind, Member};

/// Leaves room for a number in the 64 characters of a certificate's common name.
const NAME_CHARS_MAX: usize = 56;

fn is_ip(host: &str) -> bool {
    host.parse::<IpAddr>().is_ok()
}

/// Every machine has these, so they identify no member.
fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

/// Returns an address, after at most one hostname.
fn requested(claims: &Claims) -> Result<Vec<String>, AdmissionError> {
    let is_valid = match &claims.hosts[..] {
        [address] => is_ip(address),
        [name, address] => is_ip(address) && !name.contains(','),
        _ => false,
    };
    if !is_valid {
        return Err(AdmissionError::Invalid("it must name one address, and at most one hostname".to_owned()));
    }
    // Only an agent needs its hostname certified, because tasks are placed by it.
    let is_kept = |host: &&String| claims.kind == Kind::Agent || is_ip(host) || member::is_hostname(host);
    let hosts = claims.hosts.iter().filter(is_kept).map(|host| match host.parse::<IpAddr>() {
        Ok(ip) => ip.to_canonical().to_string(),
        Err(_) => host.trim_end_matches('.').to_owned(),
    });
    member::resolve(&Vec::from_iter(hosts).join(",")).map_err(AdmissionError::Invalid)
}

impl Authority {
    /// Returns the hosts for an applicant's certificate. An owner can have any.
    pub(super) fn grant_hosts(&self, claims: &Claims, origin: Origin) -> Result<Vec<String>, AdmissionError> {
        let source = origin.address.to_canonical().to_string();
        let excludes = |other: &Member| match other.kind() {
            // The job servers of a shared directory join one by one.
            kind if kind == claims.kind => !other.serves_operators,
            // Only an agent on the same machine may answer in the name of a master or a job server.
            Kind::Master | Kind::JobServer => claims.kind == Kind::Agent && !other.hosts.contains(&source),
            _ => false,
        };
        let mut granted = Vec::new();
        for host in requested(claims)? {
            let is_exclusive = !origin.is_owner && !is_loopback(&host);
            let holder =
                self.members().iter().find(|it| is_exclusive && it.hosts.contains(&host) && excludes(it));
            match holder {
                None => granted.push(host),
                Some(_) if claims.kind != Kind::Agent && !is_ip(&host) => {}
                Some(holder) => {
                    return Err(AdmissionError::Taken(format!(
                        "'{host}' is in the certificate of the {} '{}': set {}, or run 'mesos security remove {}/{}' if \
                         that one is gone",
                        holder.kind(),
                        holder.name,
                        if is_ip(&host) { "another --ip" } else { "another --hostname" },
                        holder.role,
                        holder.name
                    )));
                }
            }
        }
        Ok(granted)
    }

    /// Removes the daemon that had an owner's address and port, and has lost its key.
    pub(super) fn remove_predecessor(&mut self, claims: &Claims) -> io::Result<()> {
        let is_replaced = |member: &Member| {
            member.kind() == claims.kind
                && member.port().is_some_and(|port| Some(port) == claims.port)
                && member.hosts.last() == claims.hosts.last()
        };
        self.members().iter().position(is_replaced).map_or(Ok(()), |index| self.remove(index))
    }

    /// Returns a name for a daemon, from its first host, that no member has.
    pub(super) fn free_name(&self, daemon: &Member) -> String {
        let host = daemon.hosts.first().map_or("", String::as_str);
        let base = match daemon.serves() {
            Some(principal) => format!("{principal}@{host}"),
            None => format!("{host:.NAME_CHARS_MAX$}"),
        };
        let mut named = daemon.clone();
        named.name.clone_from(&base);
        for number in 2_u32.. {
            if !self.members().iter().any(|other| other.conflicts_with(&named)) {
                break;
            }
            named.name = format!("{base}-{number}");
        }
        named.name
    }
}
