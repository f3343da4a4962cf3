//! Relays the claims on CSI volumes between their owners and the leading master.

use std::collections::BTreeMap;
use std::time::Duration;

use libprocess::{Context, Future, Pid, Promise, Upid};
use mesos_api::ext::v1::volumes_claimed_message::Denial;
use mesos_api::ext::v1::{AdmitVolumeMessage, ClaimVolumesMessage, VolumeOwner, VolumesClaimedMessage};
use mesos_resource_provider::StorageHost;
use mesos_workload::Phase;
use rand::RngExt;
use tracing::warn;

use crate::process::AgentProcess;
use crate::volumes;

/// The request number with which the agent tests whether a master supports a message.
pub(crate) const PROBE: u64 = 0;

/// The delay before a rejected request is repeated.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// The latest claims of each owner on this agent. They are sent again to each new master, whose registry may be
/// empty.
#[derive(Default)]
pub(crate) struct Claims {
    /// Whether the current master has responded to the probe.
    pub(crate) is_supported: bool,
    owners: BTreeMap<String, Claim>,
}

struct Claim {
    owner: VolumeOwner,
    /// The number of the request that was sent last.
    request: u64,
    /// The owner's pending call.
    response: Option<Promise<Option<Vec<Denial>>>>,
}

/// The agent as seen by its storage providers and external volumes.
pub(crate) struct Host(pub(crate) Pid<AgentProcess>);

impl StorageHost for Host {
    fn claim(&self, owner: VolumeOwner) -> Future<Option<Vec<Denial>>> {
        let (promise, response) = Promise::pair();
        self.0.tell(|agent, cx| {
            let id = owner.id.clone();
            agent.claims.owners.insert(id.clone(), Claim { owner, request: PROBE, response: Some(promise) });
            agent.send_claim(cx, &id);
        });
        response
    }

    fn users(&self, volume_id: &str) -> Future<Vec<String>> {
        let id = volume_id.to_owned();
        self.0.ask(move |agent, _cx| volumes::describe_users(&agent.workload, &id))
    }

    fn freeze(&self, volume_id: &str) -> Future<mesos_csi::Frozen> {
        let (promise, frozen) = Promise::pair();
        self.0.node().run(promise.try_fulfil(crate::freeze::users_of(self.0.clone(), volume_id.to_owned())));
        frozen
    }
}

impl AgentProcess {
    /// Tests whether a master supports claims and admissions. This precedes registration on the same connection,
    /// so the response, if any, precedes the confirmation.
    pub(crate) fn probe_claims(&self, cx: &Context<Self>, master: &Upid) {
        if self.setup.local_providers.is_some() || self.setup.external_volumes.is_some() {
            cx.send(master, &ClaimVolumesMessage { request: PROBE, owner: None });
            cx.send(master, &AdmitVolumeMessage { request: PROBE, volume: None });
        }
    }

    pub(crate) fn send_claims(&mut self, cx: &Context<Self>) {
        for id in self.claims.owners.keys().cloned().collect::<Vec<_>>() {
            self.send_claim(cx, &id);
        }
    }

    fn send_claim(&mut self, cx: &Context<Self>, id: &str) {
        let is_registered = self.workload.phase() == Phase::Running;
        let Some(claim) = self.claims.owners.get_mut(id).filter(|_| is_registered) else { return };
        if !self.claims.is_supported {
            return claim.response.take().into_iter().for_each(|promise| promise.set(None));
        }
        // A random number cannot match the response to a request from before a restart.
        claim.request = self.rng.random_range(PROBE + 1..=u64::MAX);
        let message = ClaimVolumesMessage { request: claim.request, owner: Some(claim.owner.clone()) };
        self.send_to_master(cx, &message);
    }

    pub(crate) fn volumes_claimed(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        message: VolumesClaimedMessage,
    ) {
        if !self.is_leader(from) {
            return;
        }
        if message.request == PROBE {
            if !std::mem::replace(&mut self.claims.is_supported, true) {
                self.send_claims(cx);
            }
            return;
        }
        let mut owners = self.claims.owners.iter_mut();
        let Some((id, claim)) = owners.find(|(_, claim)| claim.request == message.request) else { return };
        if let Some(reason) = message.rejection {
            warn!(owner = claim.owner.name(), reason, "the master rejected volume claims; retrying");
            let id = id.clone();
            cx.delay(RETRY_DELAY, move |agent, cx| agent.send_claim(cx, &id));
        } else if let Some(promise) = claim.response.take() {
            promise.set(Some(message.denials));
        }
    }
}
