//! The cached results of offer constraints.
//!
//! Each agent has one bit for each constrained role of each framework. The bits are computed when the agent or
//! the constraints change, so an allocation run evaluates no constraint.

use std::sync::Arc;

use mesos_api::v1::FrameworkId;

use crate::table::{AgentKey, ConstraintKey, Key};
use crate::{Allocation, Constraints};

/// A bit set of constraint keys.
#[derive(Debug, Default)]
pub(crate) struct ConstraintSet(Vec<u64>);

impl ConstraintSet {
    pub(crate) fn contains(&self, key: ConstraintKey) -> bool {
        self.0.get(key.at() / 64).is_some_and(|word| word >> (key.at() % 64) & 1 == 1)
    }

    pub(crate) fn set(&mut self, key: ConstraintKey, present: bool) {
        let (index, bit) = (key.at() / 64, 1 << (key.at() % 64));
        if present && index >= self.0.len() {
            self.0.resize(index + 1, 0);
        }
        if let Some(word) = self.0.get_mut(index) {
            *word = if present { *word | bit } else { *word & !bit };
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.0.iter().map(|word| word.count_ones() as usize).sum()
    }

    /// Calls `visit` for each key that is not in `other`.
    pub(crate) fn for_each_except(&self, other: &Self, mut visit: impl FnMut(ConstraintKey)) {
        for (index, word) in self.0.iter().enumerate() {
            let mut rest = word & !other.0.get(index).unwrap_or(&0);
            while rest != 0 {
                visit(ConstraintKey::new(index * 64 + rest.trailing_zeros() as usize));
                rest &= rest - 1;
            }
        }
    }
}

impl Allocation {
    pub(crate) fn set_constraints(&mut self, id: &FrameworkId, constraints: Constraints) {
        let Some(framework) = self.frameworks.key(id).and_then(|key| self.frameworks.get_mut(key)) else {
            return;
        };
        framework.constraints.retain(|role, key| {
            let unchanged = self.constraints.get(*key) == constraints.0.get(role);
            if !unchanged {
                self.constraints.remove(*key);
                self.agents.iter_mut().for_each(|(_, agent)| agent.excluded_by.set(*key, false));
                self.dirty_agents.mark_all_dirty();
            }
            unchanged
        });
        for (role, groups) in constraints.0 {
            framework.constraints.entry(role).or_insert_with(|| {
                let key = self.constraints.insert(Arc::clone(&groups));
                for (_, agent) in self.agents.iter_mut() {
                    agent.excluded_by.set(key, !groups.allow(&agent.info));
                }
                key
            });
        }
    }

    /// Evaluates all constraints for a new or changed agent.
    pub(crate) fn refresh_exclusions(&mut self, agent: AgentKey) {
        let Some(agent) = self.agents.get_mut(agent) else { return };
        for (key, groups) in self.constraints.iter() {
            agent.excluded_by.set(key, !groups.allow(&agent.info));
        }
    }
}
