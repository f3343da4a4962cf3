//! An agent that has restarted with other resources or attributes than it has registered with.

use mesos_api::v1::{AgentInfo, Resource as ResourceProto};
use mesos_resources::{Resource, Resources, apply_checkpointed};

use crate::Workload;
use crate::compatible::{Incompatible, Policy, check, kind, same};
use crate::resources::collect;

/// How the agent differs from the one that the master knows.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Reconfiguration {
    None,
    /// Only in detected amounts. These were its resources.
    Detected(Vec<ResourceProto>),
    /// In its flags.
    Configured,
}

impl Workload {
    /// Returns whether the agent info has changed since the agent last registered.
    pub fn is_reconfigured(&self) -> bool {
        self.reconfiguration != Reconfiguration::None
    }

    /// Returns to the previous amounts of detected resources, for a master that cannot update an agent.
    ///
    /// # Errors
    ///
    /// Fails if the agent's flags have changed.
    pub fn undo_reconfiguration(&mut self) -> Result<(), Incompatible> {
        let restored = match &self.reconfiguration {
            Reconfiguration::None => return Ok(()),
            Reconfiguration::Detected(previous) => {
                let total = apply_checkpointed(&collect(previous), &self.checkpointed);
                total.ok().map(|total| (previous.clone(), total))
            }
            Reconfiguration::Configured => None,
        };
        let Some((resources, total)) = restored else {
            return Err(Incompatible(
                "the agent's configuration has changed, but the detected master lacks the AGENT_UPDATE \
                 capability; upgrade the masters to 1.5, or restart the agent with its previous flags"
                    .to_owned(),
            ));
        };
        self.info.resources = resources;
        self.total = total;
        self.reconfiguration = Reconfiguration::None;
        Ok(())
    }

    /// Compares the agent with its `previous` info, and records how it has changed.
    pub(crate) fn reconfigure(&mut self, policy: Policy, previous: &AgentInfo) -> Result<(), Incompatible> {
        let kept = collect(&previous.resources).filter(|resource| !self.is_detected(resource));
        let detected = self.configured().filter(|resource| self.is_detected(resource));
        let remeasured = AgentInfo { resources: (kept + detected).to_protos(), ..previous.clone() };
        check(policy, if policy.follows_the_host() { &remeasured } else { previous }, &self.info)?;
        self.reconfiguration = if same(previous, &self.info) {
            Reconfiguration::None
        } else if same(&remeasured, &self.info) {
            Reconfiguration::Detected(previous.resources.clone())
        } else {
            Reconfiguration::Configured
        };
        Ok(())
    }

    /// Raises detected amounts to what the reservations and volumes in `checkpointed` need. Returns the increase.
    pub(crate) fn cover_reservations(&mut self, checkpointed: &Resources) -> Resources {
        let as_detected = |reserved: &Resource| {
            let detected = self.options.detected_resources.iter().find(|it| it.name() == reserved.name())?;
            Some(ResourceProto { scalar: reserved.to_proto().scalar, ..detected.to_proto() })
        };
        // Not all of them are taken from a detected resource, so measure that with more than enough.
        let configured = self.configured();
        let ample = &configured + &collect(&checkpointed.iter().filter_map(as_detected).collect::<Vec<_>>());
        let Ok(total) = apply_checkpointed(&ample, checkpointed) else { return Resources::new() };
        let needed = &ample.filter(|resource| self.is_detected(resource)) - &total;
        let missing = &needed - &configured;
        if !missing.is_empty() {
            self.info.resources = (&configured + &missing).to_protos();
        }
        missing
    }

    fn is_detected(&self, resource: &Resource) -> bool {
        self.options.detected_resources.iter().any(|detected| kind(detected) == kind(resource))
    }
}
