//! The weights of roles.

use std::collections::BTreeMap;

use mesos_api::internal::registry::Weight;
use mesos_api::v1::WeightInfo;

use crate::Registry;

impl Registry {
    pub(crate) fn update_weights(&mut self, infos: Vec<WeightInfo>) -> bool {
        let weights = &mut self.contents.weights;
        // If a role appears more than once, the last entry wins.
        let mut new: BTreeMap<String, (usize, WeightInfo)> = BTreeMap::new();
        for (index, info) in infos.into_iter().enumerate() {
            new.insert(info.role().to_owned(), (index, info));
        }
        let mut changed = false;
        for weight in weights.iter_mut() {
            if let Some((_, info)) = new.remove(weight.info.role())
                && weight.info.weight != info.weight
            {
                weight.info = info;
                changed = true;
            }
        }
        changed |= !new.is_empty();
        let mut added: Vec<(usize, WeightInfo)> = new.into_values().collect();
        added.sort_unstable_by_key(|(index, _)| *index);
        weights.extend(added.into_iter().map(|(_, info)| Weight { info }));
        changed
    }
}
