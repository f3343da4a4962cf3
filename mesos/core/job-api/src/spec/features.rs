//! The features that a job needs of its agents.

use std::collections::BTreeSet;

use mesos_task_options::features::Feature;

use super::{Network, Source, Spec, Volume};

impl Spec {
    /// Returns the features that an agent needs to run this definition as it is written.
    pub fn required_features(&self) -> BTreeSet<Feature> {
        let is_mounted =
            |volume: &Volume| volume.read_only || matches!(volume.source, Source::HostPath { .. });
        let is_required = |feature: &Feature| match feature {
            Feature::TaskOptions => self.needs_task_options(),
            // An agent announces it together with `TaskOptions`.
            Feature::TaskOptions2 => false,
            Feature::Images => self.images().next().is_some(),
            Feature::OciProcess => self.has_oci_images(),
            // Image support includes them.
            Feature::Mounts => self.images().next().is_none() && self.volumes.iter().any(is_mounted),
            Feature::BridgeNetwork => self.network == Network::Bridge,
        };
        Feature::ALL.into_iter().filter(is_required).collect()
    }

    /// Returns whether its executor must act on task options.
    pub fn needs_task_options(&self) -> bool {
        self.is_group() || self.probes().any(|(_, probe)| *probe.https || !probe.headers.is_empty())
    }
}
