//! Limits on resource amounts.
//!
//! Sums saturate at [`Scalar::MAX`], about 9e12. Subtracting from a saturated sum leaves it permanently too
//! low, so any amount that could saturate one of the allocator's sums is rejected.

use std::collections::BTreeMap;

use mesos_api::v1::{self, AgentId};
use mesos_resources::{Name, Quantities, Resources, Scalar};

use crate::validation::ValidationResult;

/// The maximum amount of one resource that an agent may have or use, equivalent to ten petabytes of disk.
const AGENT_MAX: f64 = 1e10;
/// The maximum total of one resource over all agents, and over all quota guarantees.
const CLUSTER_MAX: f64 = 3e12;
/// Amounts up to this are not tracked, because even a million agents with this amount cannot saturate a sum.
const SMALL_MAX: f64 = 1e6;

/// An agent's large resource amounts: for each name, the highest total or usage that it has reported.
#[derive(Clone, Debug, Default)]
pub(crate) struct Claim(BTreeMap<Name, Scalar>);

impl Claim {
    /// Returns the claim for an agent's configured resources.
    pub(crate) fn of(info: &v1::AgentInfo) -> Self {
        let mut sum = Quantities::new();
        for resource in &info.resources {
            if let Some(scalar) = &resource.scalar {
                sum.increase(&resource.name.as_str().into(), Scalar::from_f64(scalar.value));
            }
        }
        Self::default().at_least(&sum)
    }

    /// Raises the claim to cover the sum of the given resources, counting shared resources once.
    pub(crate) fn covering<'a>(self, all: impl IntoIterator<Item = &'a Resources>) -> Self {
        let (mut sum, mut shared) = (Quantities::new(), Vec::new());
        for resource in all.into_iter().flat_map(Resources::iter) {
            if resource.is_shared() {
                shared.push(resource);
            } else if let Some(amount) = resource.scalar() {
                sum.increase(resource.name(), amount);
            }
        }
        self.at_least(&(sum + &shared.into_iter().cloned().collect::<Resources>().quantities()))
    }

    fn at_least(mut self, amounts: &Quantities) -> Self {
        for (name, amount) in amounts.iter().filter(|(_, amount)| amount.as_f64() > SMALL_MAX) {
            let most = self.0.entry(name.clone()).or_default();
            *most = amount.max(*most);
        }
        self
    }
}

/// The claims of the registered agents.
#[derive(Debug, Default)]
pub(crate) struct Claims {
    agents: BTreeMap<AgentId, Quantities>,
    sum: Quantities,
}

impl Claims {
    /// Checks that an agent's claim is within the limits. `id` is `None` for a new agent.
    pub(crate) fn check(&self, id: Option<&AgentId>, claim: &Claim) -> ValidationResult {
        for (name, amount) in &claim.0 {
            if amount.as_f64() > AGENT_MAX {
                return Err(format!(
                    "An agent may have or use at most {AGENT_MAX} of '{name}'; use a larger unit"
                ));
            }
            let before = id.and_then(|id| self.agents.get(id)).map(|own| own.get(name)).unwrap_or_default();
            if (self.sum.get(name) - before + *amount).as_f64() > CLUSTER_MAX {
                return Err(format!(
                    "The total of '{name}' over all agents must not exceed {CLUSTER_MAX}; use a larger unit"
                ));
            }
        }
        Ok(())
    }

    /// Records a claim if it is within the limits. Claims are never lowered, because resources that an agent
    /// no longer has may still be in use.
    pub(crate) fn raise(&mut self, id: &AgentId, claim: &Claim) -> ValidationResult {
        self.check(Some(id), claim)?;
        for (name, amount) in &claim.0 {
            let own = self.agents.entry(id.clone()).or_default();
            let more = *amount - own.get(name);
            own.increase(name, more);
            self.sum.increase(name, more);
        }
        Ok(())
    }

    pub(crate) fn remove(&mut self, id: &AgentId) {
        if let Some(own) = self.agents.remove(id) {
            self.sum -= &own;
        }
    }
}

/// Checks that new quota guarantees, added to those of the other roles, are within the limit.
pub(crate) fn guarantees(new: &Quantities, others: &Quantities) -> ValidationResult {
    match new.iter().find(|(name, amount)| (others.get(name) + *amount).as_f64() > CLUSTER_MAX) {
        Some((name, _)) => Err(format!(
            "The total guarantee of '{name}' over all roles must not exceed {CLUSTER_MAX}, even with \
             'force': no cluster can have more"
        )),
        None => Ok(()),
    }
}
