//! Storage operations, which convert one kind of disk to another. A resource provider applies them
//! asynchronously, and the converted resources are offered once the outcome is known.

use mesos_allocation::Input as Allocate;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{CreateBlock, CreateVolume, DestroyBlock, DestroyVolume, Type};
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::{self, AgentId, OperationState};
use mesos_resources::{Conversion, Resources, consumed, is_operation_terminal};

use crate::cluster::Cluster;
use crate::offers::acceptance::Remaining;
use crate::operations::feedback::{OperationRef, check_id};
use crate::resource_limits::Claim;
use crate::step::Step;
use crate::validation;

/// Returns the resources that a storage operation uses while it is pending. Other operations use none.
pub(crate) fn used_by(operation: &Operation) -> Resources {
    let source = consumed(operation).cloned();
    // The operation was validated when it was received.
    Resources::from_protos(source).unwrap_or_default()
}

/// Converts CREATE_DISK and DESTROY_DISK to their Mesos 1.5 equivalents, which all agents and resource
/// providers support. CREATE_DISK with a target profile and DESTROY_DISK of a RAW disk have none, and are left
/// unchanged.
pub(crate) fn convert_to_legacy_type(operation: &mut Operation) -> Result<(), String> {
    match operation.r#type() {
        Type::CreateDisk => {
            let target = operation.create_disk.as_ref().map(|create| create.target_type());
            if !matches!(target, Some(SourceType::Mount | SourceType::Block)) {
                return Err("'create_disk.target_type' must be MOUNT or BLOCK".to_owned());
            }
            let Some(create) = operation.create_disk.take_if(|create| create.target_profile.is_none()) else {
                return Ok(());
            };
            if target == Some(SourceType::Block) {
                operation.create_block = Some(CreateBlock { source: create.source });
                operation.set_type(Type::CreateBlock);
            } else {
                let mut volume = CreateVolume { source: create.source, ..CreateVolume::default() };
                volume.set_target_type(SourceType::Mount);
                operation.create_volume = Some(volume);
                operation.set_type(Type::CreateVolume);
            }
        }
        Type::DestroyDisk => {
            let source =
                consumed(operation).and_then(|disk| Some(disk.disk.as_ref()?.source.as_ref()?.r#type()));
            let Some(destroy) = operation.destroy_disk.take_if(|_| source != Some(SourceType::Raw)) else {
                return Ok(());
            };
            if source == Some(SourceType::Block) {
                operation.destroy_block = Some(DestroyBlock { block: destroy.source });
                operation.set_type(Type::DestroyBlock);
            } else {
                operation.destroy_volume = Some(DestroyVolume { volume: destroy.source });
                operation.set_type(Type::DestroyVolume);
            }
        }
        _ => {}
    }
    Ok(())
}

impl Cluster {
    /// Starts a storage operation of an ACCEPT call, or drops it if it is invalid.
    pub(crate) fn start_storage_operation(
        &mut self,
        remaining: &mut Remaining,
        operation: Operation,
        allowed: bool,
        cx: &mut Step<'_>,
    ) {
        let named = OperationRef::of(&operation);
        if let Err(error) = self.try_start_storage_operation(remaining, operation, allowed, cx) {
            self.drop_operation(&remaining.framework, &named, OperationState::OperationError, &error, cx);
        }
    }

    fn try_start_storage_operation(
        &mut self,
        remaining: &mut Remaining,
        operation: Operation,
        allowed: bool,
        cx: &mut Step<'_>,
    ) -> Result<(), String> {
        let agent = self.agent(&remaining.agent).ok_or("the agent has been removed")?;
        if !agent.capabilities.resource_provider {
            return Err(format!(
                "Not supported on agent {} because it does not have RESOURCE_PROVIDER capability",
                remaining.agent
            ));
        }
        validation::operation::storage(&operation)?;
        let framework = self.framework(&remaining.framework).ok_or("the framework has been removed")?;
        if !allowed {
            let purpose = match operation.r#type() {
                Type::DestroyDisk => "destroy RAW disks",
                Type::DestroyBlock | Type::DestroyVolume => "destroy disks",
                _ => "create disks",
            };
            return Err(format!("Not authorized to {purpose} as '{}'", framework.info.principal()));
        }
        // No capability announces these operations, but exactly the agents that have both of these know them.
        let knows_disk_operations =
            agent.capabilities.resize_volume && agent.capabilities.agent_operation_feedback;
        if matches!(operation.r#type(), Type::CreateDisk | Type::DestroyDisk) && !knows_disk_operations {
            return Err(format!(
                "Agent {} supports neither 'target_profile' nor destroying RAW disks; upgrade the agent",
                agent.id
            ));
        }
        check_id(framework, agent, &operation)?;
        let used = used_by(&operation);
        if !remaining.resources.contains(&used) {
            return Err(format!("{} does not contain {used}", remaining.resources));
        }
        self.send_operation(Some(&remaining.framework), &remaining.agent, operation, cx)?;
        // The resources stay allocated to the framework until the operation is terminal.
        self.use_resources(&remaining.framework, &remaining.agent, &used);
        remaining.resources -= &used;
        Ok(())
    }

    /// Handles a terminal storage operation. `is_in_total` is whether the agent's total already includes the
    /// converted resources.
    pub(crate) fn complete_storage_operation(
        &mut self,
        id: &AgentId,
        operation: &v1::Operation,
        is_in_total: bool,
        cx: &mut Step<'_>,
    ) {
        let used = used_by(&operation.info);
        if used.is_empty() {
            return;
        }
        let framework = operation.framework_id.clone();
        if let Some(framework) = &framework {
            self.free_resources(framework, id, &used);
        }
        let status = &operation.latest_status;
        let mut conversion = None;
        if status.state() == OperationState::OperationFinished && !is_in_total {
            match Resources::from_protos(status.converted_resources.clone()) {
                Ok(converted) => conversion = self.convert_total(id, &used, converted, cx),
                Err(error) => {
                    cx.warn(format!("ignoring converted resources of operation {}: {error}", operation.uuid))
                }
            }
        }
        match (framework, conversion) {
            (Some(framework), None) => self.recover_resources(&framework, id, used, None, cx),
            (Some(framework), Some(conversion)) if self.framework(&framework).is_some() => {
                let converted = conversion.converted.clone();
                cx.allocate(Allocate::UpdateAllocation {
                    framework: framework.clone(),
                    agent: id.clone(),
                    offered: used,
                    conversions: vec![conversion],
                });
                self.recover_resources(&framework, id, converted, None, cx);
            }
            // The resources have no owner, or one that the allocator does not know yet, so send the allocator
            // the new total.
            (framework, Some(_)) => {
                if let Some(agent) = self.agent(id) {
                    cx.allocate(Allocate::UpdateAgent {
                        id: id.clone(),
                        info: agent.description(),
                        capabilities: None,
                        total: Some(agent.total.clone()),
                    });
                }
                if let Some(framework) = framework {
                    self.recover_resources(&framework, id, used, None, cx);
                }
            }
            (None, None) => {}
        }
    }

    /// Replaces an operation's consumed resources with its converted resources in the agent's total. Returns
    /// `None` if the conversion cannot be applied.
    fn convert_total(
        &mut self,
        id: &AgentId,
        used: &Resources,
        mut converted: Resources,
        cx: &mut Step<'_>,
    ) -> Option<Conversion> {
        let bare = |resources: &Resources| {
            let mut resources = resources.clone();
            resources.unallocate();
            resources
        };
        let agent = self.agent(id)?;
        let total = agent.total.convert(&Conversion::new(bare(used), bare(&converted)));
        let total = total.map_err(|error| error.to_string()).and_then(|total| {
            self.claims.raise(id, &Claim::default().covering([&total]))?;
            Ok(total)
        });
        match total {
            Ok(total) => self.set_total(id, total),
            Err(error) => {
                cx.warn(format!("failed to apply the result of an operation on agent {id}: {error}"));
                return None;
            }
        }
        // Resource providers may omit the allocation role.
        let role = used.iter().find_map(|resource| resource.allocation_role());
        if let Some(role) = role.filter(|_| converted.allocations().next().is_none()) {
            converted.allocate(role);
        }
        Some(Conversion::new(used.clone(), converted))
    }

    /// Recovers the resources of a non-terminal operation that is removed along with its agent or framework.
    pub(crate) fn release_storage(&mut self, id: &AgentId, operation: &v1::Operation, cx: &mut Step<'_>) {
        let Some(framework) = &operation.framework_id else { return };
        let used = used_by(&operation.info);
        if !is_operation_terminal(operation.latest_status.state()) && !used.is_empty() {
            self.free_resources(framework, id, &used);
            self.recover_resources(framework, id, used, None, cx);
        }
    }
}
