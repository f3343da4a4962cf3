//! The roles of the subscription, and the suppression of their offers.
//!
//! The master rejects a whole subscription if one role is not allowed. After a rejection, roles are therefore
//! added one at a time, so that one job cannot stop the others.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::scheduler::Call;
use mesos_api::v1::scheduler::call::{Revive, Suppress};
use stout::Time;

use crate::scheduler::Step;

const RETRY_DELAY: Duration = Duration::from_secs(1);
const REJECTED_ROLE_DELAY: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(crate) struct Subscription {
    pub(crate) is_up: bool,
    /// The roles of the open connection.
    requested: Option<BTreeSet<String>>,
    /// The roles that the master last accepted.
    accepted: BTreeSet<String>,
    /// The error for each rejected role, and when to try it again.
    rejected: BTreeMap<String, (String, Time)>,
    is_probing: bool,
    retry_at: Time,
    error: Option<String>,
    /// The demand for which each role was last revived, or `None` if it is suppressed.
    announced: BTreeMap<String, Option<Time>>,
}

impl Subscription {
    pub(crate) fn subscribed(&mut self) {
        (self.is_up, self.error) = (true, None);
        self.accepted = self.requested.clone().unwrap_or_default();
        self.announced.clear();
    }

    pub(crate) fn disconnected(&mut self, error: String) {
        (self.is_up, self.error) = (false, Some(error));
    }

    /// Gives up the connection, and opens another one soon.
    pub(crate) fn close(&mut self, error: String, now: Time) {
        (self.requested, self.retry_at) = (None, now + RETRY_DELAY);
        self.disconnected(error);
    }

    pub(crate) fn rejected(&mut self, error: String, now: Time) {
        let requested = self.requested.take().unwrap_or_default();
        match Vec::from_iter(requested.difference(&self.accepted))[..] {
            [] => self.accepted.clear(),
            [role] => drop(self.rejected.insert(role.clone(), (error, now + REJECTED_ROLE_DELAY))),
            _ => self.is_probing = true,
        }
        self.close("subscribing again".to_owned(), now);
    }

    pub(crate) fn retry_role(&mut self, role: &str) {
        self.rejected.remove(role);
    }

    /// Returns why a role cannot receive offers.
    pub(crate) fn problem(&self, role: &str) -> Option<String> {
        match self.rejected.get(role) {
            Some((error, _)) => {
                Some(format!("the master rejected the job server's principal or this role: {error}"))
            }
            None => self.error.as_ref().map(|error| format!("not connected to the master: {error}")),
        }
    }

    /// Returns the roles for a new connection, if one is needed.
    pub(crate) fn next_request(
        &mut self,
        wanted: &BTreeSet<&String>,
        step: &mut Step,
    ) -> Option<Vec<String>> {
        self.rejected.retain(|_, (_, until)| !step.has_reached(*until));
        let usable = wanted.iter().copied().filter(|role| !self.rejected.contains_key(*role));
        let (known, new): (Vec<_>, Vec<_>) = usable.partition(|role| self.accepted.contains(*role));
        let is_needed = match self.requested {
            Some(_) => self.is_up && !new.is_empty(),
            None => known.len() + new.len() > 0 && step.has_reached(self.retry_at),
        };
        if !is_needed {
            return None;
        }
        let added = new.into_iter().take(if self.is_probing { 1 } else { usize::MAX });
        self.is_up = false;
        Some(
            self.requested
                .insert(known.into_iter().chain(added).cloned().collect())
                .iter()
                .cloned()
                .collect(),
        )
    }

    /// Suppresses idle roles, and revives those with new demand, which also clears their filters.
    pub(crate) fn announce(&mut self, demand: &BTreeMap<&String, Time>, step: &mut Step) {
        for role in self.accepted.iter().filter(|_| self.is_up) {
            let (latest, roles) = (demand.get(role).copied(), vec![role.clone()]);
            match (self.announced.insert(role.clone(), latest), latest) {
                (Some(None), None) => {}
                (_, None) => step.call(Call::suppress(Suppress { roles })),
                (before, _) if before.flatten() < latest => step.call(Call::revive(Revive { roles })),
                _ => {}
            }
        }
    }
}
