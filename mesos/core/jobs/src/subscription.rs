//! The roles of the subscription, and the suppression of their offers.
//!
//! The master rejects a whole subscription if one role is not allowed. After a rejection, roles are therefore
//! added one at a time, so that one job cannot stop the others.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::scheduler::Call;
use mesos_api::v1::scheduler::call::{Revive, Suppress};
use stout::Time;

use crate::step::Step;

const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The delay before a rejected role is requested again. It starts short, because an outage of the master's
/// authorizer looks like a rejection, and then doubles, because each attempt interrupts the subscription.
const REJECTED_ROLE_DELAY_MIN: Duration = Duration::from_secs(8);
const REJECTED_ROLE_DELAY_MAX: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(crate) struct Subscription {
    link: Link,
    /// The roles that the master last accepted.
    accepted: BTreeSet<String>,
    rejected: BTreeMap<String, Rejection>,
    /// The latest delay of each role that is wanted, and has not been accepted since its rejection.
    delays: BTreeMap<String, Duration>,
    /// Whether new roles are added one at a time.
    is_probing: bool,
    /// Why the link is not up.
    error: Option<String>,
    announced: BTreeMap<String, Announcement>,
}

/// The state of the connection to the master.
#[derive(Debug)]
enum Link {
    Closed {
        retry_at: Time,
    },
    /// The connection tries to subscribe, and follows the leading master by itself.
    Subscribing {
        roles: BTreeSet<String>,
    },
    Up {
        roles: BTreeSet<String>,
    },
}

impl Default for Link {
    fn default() -> Self {
        Self::Closed { retry_at: Time::default() }
    }
}

#[derive(Debug)]
struct Rejection {
    error: String,
    retry_at: Time,
}

/// The latest call about a role's offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Announcement {
    Suppressed,
    /// Revived for the demand of this time.
    Revived(Time),
}

impl Subscription {
    pub(crate) fn is_up(&self) -> bool {
        matches!(self.link, Link::Up { .. })
    }

    /// Returns whether the master has accepted a role on the current connection, so that it can receive offers.
    pub(crate) fn has_role(&self, role: &str) -> bool {
        matches!(&self.link, Link::Up { roles } if roles.contains(role))
    }

    pub(crate) fn is_subscribing(&self) -> bool {
        matches!(self.link, Link::Subscribing { .. })
    }

    pub(crate) fn is_closed(&self) -> bool {
        matches!(self.link, Link::Closed { .. })
    }

    pub(crate) fn requested_roles(&self) -> BTreeSet<String> {
        match &self.link {
            Link::Closed { .. } => BTreeSet::new(),
            Link::Subscribing { roles } | Link::Up { roles } => roles.clone(),
        }
    }

    pub(crate) fn subscribed(&mut self) {
        self.accepted = self.requested_roles();
        self.link = Link::Up { roles: self.accepted.clone() };
        self.error = None;
        self.announced.clear();
    }

    pub(crate) fn disconnected(&mut self, error: String) {
        if self.is_up() {
            self.link = Link::Subscribing { roles: self.requested_roles() };
        }
        self.error = Some(error);
    }

    /// Gives up the connection, and opens another one soon.
    pub(crate) fn close(&mut self, error: String, now: Time) {
        self.link = Link::Closed { retry_at: now + RETRY_DELAY };
        self.error = Some(error);
    }

    /// Makes the next request replace a connection that has not been reported as subscribed.
    pub(crate) fn replace_connection(&mut self) {
        if self.is_subscribing() {
            self.link = Link::default();
        }
    }

    pub(crate) fn forget_error(&mut self) {
        self.error = None;
    }

    pub(crate) fn rejected(&mut self, error: String, now: Time) {
        let new_roles: Vec<_> = self.requested_roles().difference(&self.accepted).cloned().collect();
        match &new_roles[..] {
            [] => self.accepted.clear(),
            [role] => {
                let doubled = self.delays.get(role).map(|delay| (*delay * 2).min(REJECTED_ROLE_DELAY_MAX));
                let delay = doubled.unwrap_or(REJECTED_ROLE_DELAY_MIN);
                self.delays.insert(role.clone(), delay);
                self.rejected.insert(role.clone(), Rejection { error, retry_at: now + delay });
            }
            _ => self.is_probing = true,
        }
        self.close("subscribing again".to_owned(), now);
    }

    pub(crate) fn retry_role(&mut self, role: &str) {
        self.rejected.remove(role);
    }

    /// Returns the master's error if it has recently rejected a role.
    pub(crate) fn rejection(&self, role: &str) -> Option<&str> {
        self.rejected.get(role).map(|rejection| rejection.error.as_str())
    }

    /// Returns why a role cannot receive offers.
    pub(crate) fn problem(&self, role: &str) -> Option<String> {
        match self.rejection(role) {
            Some(error) => {
                Some(format!("the master rejected the job server's principal or this role: {error}"))
            }
            None => self.error().map(|error| format!("not connected to the master: {error}")),
        }
    }

    pub(crate) fn error(&self) -> Option<&str> {
        self.error.as_deref()
    }

    /// Returns the roles for a new connection, if one is needed.
    pub(crate) fn next_request(&mut self, wanted: &BTreeSet<&String>, now: Time) -> Option<Vec<String>> {
        self.rejected.retain(|_, rejection| now < rejection.retry_at);
        self.delays.retain(|role, _| wanted.contains(role) && !self.accepted.contains(role));
        let usable = wanted.iter().copied().filter(|role| !self.rejected.contains_key(*role));
        let (known, mut new): (Vec<_>, Vec<_>) = usable.partition(|role| self.accepted.contains(*role));
        let is_needed = match self.link {
            Link::Closed { retry_at } => retry_at <= now && known.len() + new.len() > 0,
            Link::Subscribing { .. } => false,
            Link::Up { .. } => !new.is_empty(),
        };
        if !is_needed {
            return None;
        }
        if self.is_probing {
            new.truncate(1);
        }
        let roles: BTreeSet<_> = known.into_iter().chain(new).cloned().collect();
        self.link = Link::Subscribing { roles: roles.clone() };
        Some(roles.into_iter().collect())
    }

    /// Like [`next_request`](Self::next_request), for a connection that receives no offers.
    pub(crate) fn next_request_without_roles(&mut self, now: Time) -> Option<Vec<String>> {
        if !matches!(self.link, Link::Closed { retry_at } if retry_at <= now) {
            return None;
        }
        self.link = Link::Subscribing { roles: BTreeSet::new() };
        Some(Vec::new())
    }

    pub(crate) fn set_timers(&self, step: &mut Step) {
        if let Link::Closed { retry_at } = self.link {
            step.wake_at(retry_at);
        }
        for rejection in self.rejected.values() {
            step.wake_at(rejection.retry_at);
        }
    }

    /// Makes the next announcement revive the selected roles, if they have demand.
    pub(crate) fn revive_again(&mut self, is_selected: impl Fn(&str) -> bool) {
        self.announced
            .retain(|role, announcement| *announcement == Announcement::Suppressed || !is_selected(role));
    }

    /// Suppresses idle roles, and revives those with new demand, which also clears their filters.
    pub(crate) fn announce(&mut self, demand: &BTreeMap<&String, Time>, step: &mut Step) {
        if !self.is_up() {
            return;
        }
        for role in &self.accepted {
            let wanted =
                demand.get(role).map_or(Announcement::Suppressed, |time| Announcement::Revived(*time));
            let previous = self.announced.insert(role.clone(), wanted);
            let roles = vec![role.clone()];
            match (previous, wanted) {
                (Some(Announcement::Suppressed), Announcement::Suppressed) => {}
                (Some(Announcement::Revived(before)), Announcement::Revived(latest)) if latest <= before => {}
                (_, Announcement::Suppressed) => step.call(Call::suppress(Suppress { roles })),
                (_, Announcement::Revived(_)) => step.call(Call::revive(Revive { roles })),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejected_role_is_requested_again_with_a_backoff() {
        let role = "web".to_owned();
        let wanted = BTreeSet::from([&role]);
        let mut subscription = Subscription::default();
        let mut requests = Vec::new();
        for second in 0..180 {
            let now = Time::default() + Duration::from_secs(second);
            if subscription.next_request(&wanted, now).is_some() {
                requests.push(second);
                subscription.rejected("Not authorized".to_owned(), now);
            }
        }
        assert_eq!(requests, [0, 8, 24, 56, 116, 176]);
    }
}
