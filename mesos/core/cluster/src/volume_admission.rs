//! Cluster-wide checks of the volumes that agents create and grow for operators: unique names, and quota limits.

use std::collections::BTreeMap;

use mesos_api::ext::v1::admit_volume_message::Volume;
use mesos_api::ext::v1::{AdmitVolumeMessage, VolumeAdmittedMessage};
use mesos_api::v1::AgentId;
use mesos_resources::{Quantities, Resource, Resources, Scalar, roles};
use stout::Bytes;

use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::effect::ToAgent;
use crate::snapshot::Snapshot;
use crate::step::Step;

/// The maximum number of changes in progress on one agent.
const ADMISSIONS_MAX: usize = 1000;

/// The admitted changes that are in progress, by agent and request.
pub(crate) type Admissions = BTreeMap<AgentId, BTreeMap<u64, Volume>>;

#[derive(Debug, thiserror::Error)]
enum Rejection {
    #[error("volume '{0}' already exists or is being created: choose another name")]
    NameTaken(String),
    #[error(
        "the quota of role '{role}' limits it to disk:{limit}, of which it has {used}, and {needed} more is needed"
    )]
    Limit { role: String, limit: Scalar, used: Scalar, needed: Scalar },
    #[error("the agent has {ADMISSIONS_MAX} volume changes in progress")]
    TooMany,
}

impl Cluster {
    pub(crate) fn admit_volume(
        &mut self,
        from: ConnectionId,
        message: AdmitVolumeMessage,
        cx: &mut Step<'_>,
    ) {
        let Some(agent) = self.agent_connections.get(&from).cloned() else {
            return cx.warn(format!("ignoring a volume change from {from}"));
        };
        let AdmitVolumeMessage { request, volume } = message;
        if let Some(admitted) = self.volume_admissions.get_mut(&agent) {
            admitted.remove(&request);
        }
        let Some(volume) = volume else { return };
        let checked = self.check_volume(&agent, &volume);
        if checked.is_ok() {
            self.volume_admissions.entry(agent).or_default().insert(request, volume);
        }
        let rejection = checked.err().map(|rejection| rejection.to_string());
        cx.send(from, ToAgent::VolumeAdmitted(VolumeAdmittedMessage { request, rejection }));
    }

    fn check_volume(&self, agent: &AgentId, volume: &Volume) -> Result<(), Rejection> {
        if self.volume_admissions.get(agent).is_some_and(|admitted| admitted.len() >= ADMISSIONS_MAX) {
            return Err(Rejection::TooMany);
        }
        if let (None, Some(name)) = (volume.current_bytes, &volume.name) {
            let mut existing = self.state.agents.values().flat_map(|agent| agent.total.iter());
            if existing.any(|disk| disk.volume_name() == Some(name))
                || self.pending_volumes().any(|other| other.name == volume.name)
            {
                return Err(Rejection::NameTaken(name.clone()));
            }
        }
        let needed = addition(volume);
        for role in std::iter::once(volume.role.as_str()).chain(roles::ancestors(&volume.role)) {
            let Some(limit) = self.disk_limit(role, &volume.role) else { continue };
            let pending = self.pending_volumes().filter(|other| is_within(&other.role, role));
            let used = pending.fold(self.state.consumed_by(role).get("disk"), |sum, it| sum + addition(it));
            if used + needed > limit {
                return Err(Rejection::Limit { role: role.to_owned(), limit, used, needed });
            }
        }
        Ok(())
    }

    /// Returns the limit that the quota of `owner` sets on the disk of `role`, which is the same or a descendant.
    fn disk_limit(&self, owner: &str, role: &str) -> Option<Scalar> {
        let quota = self.state.quotas.get(owner)?;
        match &quota.limits {
            Some(limits) => limits.get("disk").copied(),
            None if owner == role => {
                let guarantee = Resources::from_protos(quota.info.guarantee.iter().cloned()).ok()?;
                Some(guarantee.quantities().get("disk")).filter(|limit| !limit.is_zero())
            }
            None => None,
        }
    }

    /// Returns the admitted volumes that are not yet among their agent's resources.
    fn pending_volumes(&self) -> impl Iterator<Item = &Volume> {
        self.volume_admissions.iter().flat_map(|(agent, admitted)| {
            let total = self.agent(agent).map(|agent| &agent.total);
            admitted.values().filter(move |volume| {
                let is_result = |disk: &Resource| {
                    disk.volume_name().is_some_and(|name| name == volume.name())
                        && disk.scalar() >= Some(megabytes(volume.bytes))
                };
                !total.is_some_and(|total| total.iter().any(is_result))
            })
        })
    }
}

impl Snapshot {
    /// Returns the reservations of a role and its descendants, plus the unreserved resources that their tasks use.
    #[must_use]
    pub fn consumed_by(&self, role: &str) -> Quantities {
        let is_own = |other: Option<&str>| other.is_some_and(|other| is_within(other, role));
        let is_used =
            |it: &Resource| it.is_unreserved() && !it.is_revocable() && is_own(it.allocation_role());
        let used =
            self.frameworks.values().flat_map(|framework| framework.used()).map(|all| all.filter(is_used));
        let reserved =
            self.agents.values().map(|agent| agent.total.filter(|it| is_own(it.reservation_role())));
        used.chain(reserved).fold(Quantities::new(), |sum, part| sum + &part.quantities())
    }
}

fn is_within(role: &str, ancestor: &str) -> bool {
    role == ancestor || roles::is_strict_subrole(role, ancestor)
}

fn addition(volume: &Volume) -> Scalar {
    megabytes(volume.bytes.saturating_sub(volume.current_bytes()))
}

fn megabytes(bytes: u64) -> Scalar {
    Scalar::from_f64(bytes as f64 / Bytes::megabytes(1).0 as f64)
}
