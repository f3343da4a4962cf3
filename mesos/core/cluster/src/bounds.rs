//! How much of a resource there may be.
//!
//! Sums stop at [`Scalar::MAX`], about 9e12. What is taken from one that has stopped leaves too little, for good: so
//! no amount is let in that could bring a sum of the allocator there.

use std::collections::BTreeMap;

use mesos_api::v1::{self, AgentId};
use mesos_resources::{Name, Quantities, Resources, Scalar};

use crate::validation::Verdict;

/// So much of one name may an agent have or use: ten petabytes of disk.
const AGENT_MAX: f64 = 1e10;
/// So much may all agents have, and all roles be guaranteed.
const CLUSTER_MAX: f64 = 3e12;
/// Up to this an amount is not counted: a million agents may have it.
const SMALL_MAX: f64 = 1e6;

/// The large amounts of an agent: for each name the most that it has said to have or to use.
#[derive(Clone, Debug, Default)]
pub(crate) struct Claim(BTreeMap<Name, Scalar>);

impl Claim {
    /// Of what an agent was started with.
    pub(crate) fn of(info: &v1::AgentInfo) -> Self {
        let mut sum = Quantities::new();
        for resource in &info.resources {
            if let Some(scalar) = &resource.scalar {
                sum.increase(&resource.name.as_str().into(), Scalar::from_f64(scalar.value));
            }
        }
        Self::default().at_least(&sum)
    }

    /// Raised to the sum of some resources, in which what is shared counts once.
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
    /// Whether there is room for the claim of an agent; a new one has no id.
    pub(crate) fn check(&self, id: Option<&AgentId>, claim: &Claim) -> Verdict {
        for (name, amount) in &claim.0 {
            if amount.as_f64() > AGENT_MAX {
                return Err(format!(
                    "An agent may have or use at most {AGENT_MAX} of '{name}'; count it in a larger unit"
                ));
            }
            let before = id.and_then(|id| self.agents.get(id)).map(|own| own.get(name)).unwrap_or_default();
            if (self.sum.get(name) - before + *amount).as_f64() > CLUSTER_MAX {
                return Err(format!(
                    "All agents together may have at most {CLUSTER_MAX} of '{name}'; count it in a larger unit"
                ));
            }
        }
        Ok(())
    }

    /// Enters a claim if there is room. None is lowered: what an agent has no more may still be in use.
    pub(crate) fn raise(&mut self, id: &AgentId, claim: &Claim) -> Verdict {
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

/// Checks new guarantees beside those of the other roles.
pub(crate) fn guarantees(new: &Quantities, others: &Quantities) -> Verdict {
    match new.iter().find(|(name, amount)| (others.get(name) + *amount).as_f64() > CLUSTER_MAX) {
        Some((name, _)) => Err(format!(
            "All roles together may be guaranteed at most {CLUSTER_MAX} of '{name}', also with 'force': no cluster has more"
        )),
        None => Ok(()),
    }
}
