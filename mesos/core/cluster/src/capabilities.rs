//! Framework and agent capabilities.

use mesos_api::v1::{agent_info, framework_info};

/// The capabilities of a framework.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
#[allow(missing_docs)] // fields are named after the protobuf enum values
pub struct FrameworkCapabilities {
    pub revocable_resources: bool,
    pub task_killing_state: bool,
    pub gpu_resources: bool,
    pub shared_resources: bool,
    pub partition_aware: bool,
    pub multi_role: bool,
    pub reservation_refinement: bool,
    pub region_aware: bool,
}

impl FrameworkCapabilities {
    /// Converts from the protobuf form, ignoring unknown capabilities.
    #[must_use]
    pub fn new(capabilities: &[framework_info::Capability]) -> Self {
        use framework_info::capability::Type;
        let mut result = Self::default();
        for capability in capabilities {
            match capability.r#type() {
                Type::Unknown => {}
                Type::RevocableResources => result.revocable_resources = true,
                Type::TaskKillingState => result.task_killing_state = true,
                Type::GpuResources => result.gpu_resources = true,
                Type::SharedResources => result.shared_resources = true,
                Type::PartitionAware => result.partition_aware = true,
                Type::MultiRole => result.multi_role = true,
                Type::ReservationRefinement => result.reservation_refinement = true,
                Type::RegionAware => result.region_aware = true,
            }
        }
        result
    }
}

/// The capabilities of an agent.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
#[allow(missing_docs)] // fields are named after the protobuf enum values
pub struct AgentCapabilities {
    pub multi_role: bool,
    pub hierarchical_role: bool,
    pub reservation_refinement: bool,
    pub resource_provider: bool,
    pub resize_volume: bool,
    pub agent_operation_feedback: bool,
    pub agent_draining: bool,
    pub task_resource_limits: bool,
}

impl AgentCapabilities {
    /// Converts from the protobuf form, ignoring unknown capabilities.
    #[must_use]
    pub fn new(capabilities: &[agent_info::Capability]) -> Self {
        use agent_info::capability::Type;
        let mut result = Self::default();
        for capability in capabilities {
            match capability.r#type() {
                Type::Unknown => {}
                Type::MultiRole => result.multi_role = true,
                Type::HierarchicalRole => result.hierarchical_role = true,
                Type::ReservationRefinement => result.reservation_refinement = true,
                Type::ResourceProvider => result.resource_provider = true,
                Type::ResizeVolume => result.resize_volume = true,
                Type::AgentOperationFeedback => result.agent_operation_feedback = true,
                Type::AgentDraining => result.agent_draining = true,
                Type::TaskResourceLimits => result.task_resource_limits = true,
            }
        }
        result
    }

    /// Converts to the protobuf form.
    #[must_use]
    pub fn to_proto(self) -> Vec<agent_info::Capability> {
        use agent_info::capability::Type;
        [
            (self.multi_role, Type::MultiRole),
            (self.hierarchical_role, Type::HierarchicalRole),
            (self.reservation_refinement, Type::ReservationRefinement),
            (self.resource_provider, Type::ResourceProvider),
            (self.resize_volume, Type::ResizeVolume),
            (self.agent_operation_feedback, Type::AgentOperationFeedback),
            (self.agent_draining, Type::AgentDraining),
            (self.task_resource_limits, Type::TaskResourceLimits),
        ]
        .into_iter()
        .filter(|(has, _)| *has)
        .map(|(_, r#type)| agent_info::Capability { r#type: Some(r#type as i32) })
        .collect()
    }
}
