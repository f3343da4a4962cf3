//! The principal that each framework belongs to, which outlives a master failover.
//!
//! A framework gets its owner when it first subscribes with authentication. If the registry has none, the agents
//! that run its tasks name its principal, so an unknown ID waits until they have reregistered.

use std::collections::BTreeMap;

use mesos_api::ext::v1::FrameworkOwner;
use mesos_api::v1::FrameworkId;
use mesos_registry::{Operation, Registry};
use stout::Time;

use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::input::Subscribe;
use crate::pending::Write;
use crate::step::Step;

#[derive(Debug, Default)]
pub(crate) struct Owners {
    stored: BTreeMap<FrameworkId, Owner>,
    /// The authorized subscriptions that wait for their framework's owner to become known.
    held: BTreeMap<ConnectionId, (FrameworkId, Subscribe)>,
}

#[derive(Debug)]
struct Owner {
    principal: String,
    /// When this master was elected, or the framework last subscribed or was removed.
    seen: Time,
}

impl Owners {
    pub(crate) fn recover(registry: &Registry, now: Time) -> Self {
        let owner = |principal: &String| Owner { principal: principal.clone(), seen: now };
        let stored = registry.framework_owners().iter().map(|(id, principal)| (id.clone(), owner(principal)));
        Self { stored: stored.collect(), held: BTreeMap::new() }
    }

    pub(crate) fn disconnect(&mut self, connection: ConnectionId) {
        self.held.remove(&connection);
    }
}

impl Cluster {
    pub(super) fn owner_of(&self, id: &FrameworkId) -> Option<&str> {
        let stored = self.owners.stored.get(id).map(|owner| owner.principal.as_str());
        stored.or_else(|| self.framework(id)?.info.principal.as_deref())
    }

    /// Returns whether an agent may still report who owns a framework.
    pub(super) fn awaits_owner(&self, id: &FrameworkId) -> bool {
        !self.state.recovered_agents.is_empty()
            && !self.owners.stored.contains_key(id)
            && !self.state.frameworks.contains_key(id)
    }

    pub(super) fn hold_subscription(&mut self, id: FrameworkId, subscribe: Subscribe, cx: &mut Step<'_>) {
        let connection = subscribe.peer.connection();
        cx.info(format!(
            "delaying the subscription of {id} until agents have reregistered: its owner is unknown"
        ));
        self.subscribing.insert(connection);
        self.owners.held.insert(connection, (id, subscribe));
    }

    /// Continues the subscriptions that need not wait any more.
    pub(crate) fn release_subscriptions(&mut self, cx: &mut Step<'_>) {
        let ready = self.owners.held.iter().filter(|(_, (id, _))| !self.awaits_owner(id));
        let ready: Vec<ConnectionId> = ready.map(|(connection, _)| *connection).collect();
        for connection in ready {
            if let Some((_, subscribe)) = self.owners.held.remove(&connection) {
                self.subscription_authorized(subscribe, true, cx);
            }
        }
    }

    /// Records the authenticated principal of a subscription that is being accepted.
    pub(super) fn set_owner(&mut self, id: &FrameworkId, principal: Option<String>, cx: &mut Step<'_>) {
        let Some(principal) = principal else { return };
        let owner = Owner { principal: principal.clone(), seen: cx.now };
        if self.owners.stored.insert(id.clone(), owner).is_none() {
            let owner = FrameworkOwner { framework_id: id.clone(), principal };
            self.write(Operation::SetFrameworkOwner(owner), Write::FrameworkOwners, cx);
        }
    }

    /// Forgets the owner of a removed framework, unless an absent agent may still have its sandboxes or tasks.
    pub(super) fn release_owner(&mut self, id: &FrameworkId, cx: &mut Step<'_>) {
        let Some(owner) = self.owners.stored.get_mut(id) else { return };
        owner.seen = cx.now;
        let has_absent_agents = !self.state.recovered_agents.is_empty()
            || !self.state.unreachable_agents.is_empty()
            || self
                .framework(id)
                .is_some_and(|it| it.agents().any(|agent| self.connected_agent(agent).is_none()));
        if !has_absent_agents {
            self.remove_owners(vec![id.clone()], cx);
        }
    }

    /// Forgets the owners of the frameworks that have been absent for as long as an agent may be.
    pub(crate) fn prune_owners(&mut self, cx: &mut Step<'_>) {
        let is_expired = |(id, owner): &(&FrameworkId, &Owner)| {
            !self.state.frameworks.contains_key(*id)
                && cx.now - owner.seen > self.options.registry_max_agent_age
        };
        let expired: Vec<_> =
            self.owners.stored.iter().filter(is_expired).map(|(id, _)| id.clone()).collect();
        if !expired.is_empty() {
            self.remove_owners(expired, cx);
        }
    }

    fn remove_owners(&mut self, frameworks: Vec<FrameworkId>, cx: &mut Step<'_>) {
        for id in &frameworks {
            self.owners.stored.remove(id);
        }
        self.write(Operation::RemoveFrameworkOwners(frameworks), Write::FrameworkOwners, cx);
    }
}
