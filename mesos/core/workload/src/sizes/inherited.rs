//! The volumes whose sizes were set when nothing enforced them.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::footprint::bytes_of;
use mesos_api::v1::Resource;
use mesos_resources::Resources;

use crate::Workload;

/// The name of the agent's own resources among those of its providers.
const OWN: &str = "";

/// The role, persistence ID and bytes of a volume.
pub type VolumeSize = (String, String, u64);

/// The volumes that the agent and each of its providers had when they were first seen, by `TYPE/NAME` of the
/// provider. An agent that loses this record thus enforces too little, never too much.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct InheritedVolumes(pub BTreeMap<String, BTreeSet<VolumeSize>>);

impl InheritedVolumes {
    /// Returns whether a volume is inherited, and still has the same size.
    pub fn contains(&self, volume: &Resource) -> bool {
        size_of(volume).is_some_and(|size| self.0.values().any(|volumes| volumes.contains(&size)))
    }

    /// Inherits the volumes of sources that are seen for the first time. Returns whether there are such sources.
    pub fn add_new_sources(&mut self, workload: &Workload) -> bool {
        let known = self.0.len();
        for (source, resources) in sources(workload) {
            self.0.entry(source).or_insert_with(|| sizes(resources));
        }
        self.0.len() > known
    }

    /// Inherits a volume that an earlier release has used, for example during a rollback. Returns whether that is new.
    pub fn adopt(&mut self, workload: &Workload, volume: &Resource) -> bool {
        let Some(size) = size_of(volume).filter(|_| !self.contains(volume)) else { return false };
        let source = sources(workload).find(|(_, resources)| sizes(resources).contains(&size));
        source.is_some_and(|(source, _)| self.0.entry(source).or_default().insert(size))
    }

    /// Forgets the volumes that were destroyed or resized. Returns whether there are any.
    pub fn forget_changed(&mut self, workload: &Workload) -> bool {
        let mut has_changed = false;
        // A provider has no resources while it is disconnected.
        for (source, resources) in sources(workload).filter(|(_, resources)| !resources.is_empty()) {
            let Some(inherited) = self.0.get_mut(&source).filter(|it| !it.is_empty()) else { continue };
            let present = sizes(resources);
            has_changed |= !inherited.is_subset(&present);
            inherited.retain(|volume| present.contains(volume));
        }
        has_changed
    }
}

fn sources(workload: &Workload) -> impl Iterator<Item = (String, &Resources)> {
    let providers = workload.providers().values();
    let providers = providers.map(|it| (format!("{}/{}", it.info.r#type, it.info.name), &it.total));
    providers.chain([(OWN.to_owned(), workload.total())])
}

fn sizes(resources: &Resources) -> BTreeSet<VolumeSize> {
    resources.to_protos().iter().filter_map(size_of).collect()
}

fn size_of(volume: &Resource) -> Option<VolumeSize> {
    let id = volume.disk.as_ref()?.persistence.as_ref()?.id.clone();
    let parsed = mesos_resources::Resource::from_proto(volume.clone()).ok()?;
    Some((parsed.reservation_role()?.to_owned(), id, bytes_of([volume])))
}
