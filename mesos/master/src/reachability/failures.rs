//! The agents and drivers to which the master cannot connect.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use libprocess::Upid;
use stout::Time;

/// A failure is forgotten this long after the peer's last attempt. Agents retry at least every two minutes.
const RETENTION: Duration = Duration::from_secs(150);

/// The maximum number of failures. Any client can cause one.
const FAILURES_MAX: usize = 1000;

/// The maximum length of a hostname in DNS.
const HOSTNAME_CHARS_MAX: usize = 253;

/// Why the master's messages do not reach a peer.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub(crate) enum Cause {
    /// No connection can be established. Holds the error.
    #[error("{0}")]
    Connection(String),
    /// The address leads to the agent with this description.
    #[error("that address leads to another agent, {0}")]
    OtherAgent(String),
    #[error("the program there does not respond as an agent")]
    NotAnAgent,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Failure {
    pub(crate) peer: Upid,
    /// Known only for an agent whose registration has arrived.
    pub(crate) hostname: Option<String>,
    pub(crate) cause: Cause,
    pub(crate) since: Time,
    latest: Time,
}

impl Failure {
    pub(crate) fn fix(&self) -> String {
        let address = self.peer.address();
        let advertise = "set the agent's --ip or --advertise_ip (a driver's LIBPROCESS_IP) to an address that the master can reach";
        match self.cause {
            Cause::Connection(_) if address.ip().is_loopback() => advertise.to_owned(),
            Cause::Connection(_) => format!("allow connections from the master to {address}, or {advertise}"),
            Cause::OtherAgent(_) | Cause::NotAnAgent => {
                "set the agent's --ip, --advertise_ip and --advertise_port to an address of its own"
                    .to_owned()
            }
        }
    }

    fn is_current(&self, now: Time) -> bool {
        now < self.latest + RETENTION
    }
}

#[derive(Debug, Default)]
pub(crate) struct Failures(BTreeMap<SocketAddr, Failure>);

impl Failures {
    /// Records a failed attempt. Returns the failure if it is the first one of its address.
    pub(super) fn record(
        &mut self,
        peer: Upid,
        hostname: Option<String>,
        cause: Cause,
        now: Time,
    ) -> Option<&Failure> {
        let address = peer.address();
        let hostname = hostname.map(|name| name.chars().take(HOSTNAME_CHARS_MAX).collect());
        if let Some(known) = self.0.get_mut(&address) {
            known.hostname = hostname.or(known.hostname.take());
            known.cause = cause;
            known.latest = now;
            return None;
        }
        if self.0.len() >= FAILURES_MAX {
            return None;
        }
        Some(self.0.entry(address).or_insert(Failure { peer, hostname, cause, since: now, latest: now }))
    }

    /// Postpones the expiry of an address's failure.
    pub(super) fn renew(&mut self, address: SocketAddr, now: Time) {
        if let Some(failure) = self.0.get_mut(&address) {
            failure.latest = now;
        }
    }

    /// Returns the cause of an address's failure, and forgets a failure that has expired.
    pub(super) fn current(&mut self, address: SocketAddr, now: Time) -> Option<&Cause> {
        if !self.0.get(&address)?.is_current(now) {
            self.0.remove(&address);
        }
        self.0.get(&address).map(|failure| &failure.cause)
    }

    /// Returns whether the address had a failure.
    pub(super) fn remove(&mut self, address: SocketAddr) -> bool {
        self.0.remove(&address).is_some()
    }

    /// Forgets the failures of an agent that is reachable, including those under an earlier IP address.
    pub(super) fn resolve(&mut self, address: SocketAddr, hostname: Option<&str>) {
        self.0.retain(|failed, failure| {
            let has_moved = hostname.is_some()
                && failure.hostname.as_deref() == hostname
                && failed.port() == address.port();
            let is_resolved = match failure.cause {
                Cause::Connection(_) => true,
                Cause::OtherAgent(_) => failure.hostname.as_deref() == hostname,
                Cause::NotAnAgent => false,
            };
            if *failed == address { !is_resolved } else { !has_moved }
        });
    }

    /// Records that an agent at this address has responded to a ping.
    pub(crate) fn responded(&mut self, address: SocketAddr) {
        if self.0.get(&address).is_some_and(|failure| failure.cause == Cause::NotAnAgent) {
            self.0.remove(&address);
        }
    }

    pub(crate) fn all(&self) -> Vec<Failure> {
        self.0.values().cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(failures: &mut Failures, address: &str, hostname: Option<&str>, seconds: u64) -> bool {
        let peer = Upid::new("slave(1)", address.parse().unwrap());
        let now = Time::EPOCH + Duration::from_secs(seconds);
        failures
            .record(peer, hostname.map(str::to_owned), Cause::Connection("refused".to_owned()), now)
            .is_some()
    }

    #[test]
    fn failure_lasts_while_the_peer_retries() {
        let mut failures = Failures::default();
        let address = "10.0.0.2:5051".parse().unwrap();
        assert!(record(&mut failures, "10.0.0.2:5051", Some("a"), 0));
        assert!(!record(&mut failures, "10.0.0.2:5051", None, 100));
        assert!(failures.current(address, Time::EPOCH + Duration::from_secs(249)).is_some());
        assert_eq!(failures.all()[0].hostname.as_deref(), Some("a"));
        assert_eq!(failures.all()[0].since, Time::EPOCH);
        assert!(failures.current(address, Time::EPOCH + Duration::from_secs(250)).is_none());
        assert_eq!(failures.all(), []);
    }

    #[test]
    fn agent_with_a_corrected_address_resolves_only_its_own_failure() {
        let mut failures = Failures::default();
        record(&mut failures, "10.0.0.2:5051", Some("a"), 0);
        record(&mut failures, "10.0.0.2:5052", Some("a"), 0);
        record(&mut failures, "10.0.0.3:5051", None, 0);
        failures.resolve("10.0.1.2:5051".parse().unwrap(), Some("a"));
        let left: Vec<_> = failures.all().iter().map(|it| it.peer.address().to_string()).collect();
        assert_eq!(left, ["10.0.0.2:5052", "10.0.0.3:5051"]);
    }

    #[test]
    fn number_of_failures_is_limited() {
        let mut failures = Failures::default();
        for port in 1..=FAILURES_MAX + 1 {
            record(&mut failures, &format!("10.0.0.2:{port}"), None, 0);
        }
        assert_eq!(failures.all().len(), FAILURES_MAX);
    }
}
