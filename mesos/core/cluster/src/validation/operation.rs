//! Validation of offer operations from frameworks and operators.

use std::collections::BTreeSet;

use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{Create, Destroy, Reserve, Type, Unreserve};
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_resources::{Resource, Resources, consumed, conversions, roles};

use super::{ValidationResult, resource, with_context};
use crate::agents::agent::Agent;
use crate::capabilities::AgentCapabilities;
use crate::frameworks::framework::Framework;
use crate::support::text::braces;

/// The requester of an operation.
#[derive(Clone, Copy, Debug)]
pub enum Requester<'a> {
    /// A framework, using offered resources.
    Framework(&'a Framework),
    /// An operator, using unallocated resources.
    Operator(Option<&'a str>),
}

impl Requester<'_> {
    fn principal(&self) -> Option<&str> {
        match self {
            Self::Framework(framework) => framework.info.principal.as_deref(),
            Self::Operator(principal) => *principal,
        }
    }

    fn roles(&self) -> Option<&BTreeSet<String>> {
        match self {
            Self::Framework(framework) => Some(&framework.roles),
            Self::Operator(_) => None,
        }
    }
}

fn of_one_provider(protos: &[mesos_api::v1::Resource]) -> Result<Resources, String> {
    let resources = resource::resources(protos).map_err(|error| format!("Invalid resources: {error}"))?;
    with_context(resource::one_provider(&resources), "Invalid resources")?;
    if resources
        .iter()
        .any(|it| !it.is_persistent_volume() && it.disk().is_some_and(|disk| disk.volume.is_some()))
    {
        return Err(
            "Invalid resources: only a task or executor may set 'disk.volume' on a BLOCK disk".to_owned()
        );
    }
    if resources.is_empty() {
        return Err("Invalid resources: no resources specified".to_owned());
    }
    Ok(resources)
}

fn fits_agent(item: &Resource, agent: AgentCapabilities, what: &str, done: &str) -> ValidationResult {
    let role = item.reservation_role().unwrap_or(roles::DEFAULT);
    if !agent.hierarchical_role && roles::is_hierarchical(role) {
        return Err(format!(
            "{what} {item} with reservation for hierarchical role '{role}' cannot be {done} on an agent \
             without HIERARCHICAL_ROLE capability"
        ));
    }
    if !agent.reservation_refinement && item.has_refined_reservations() {
        return Err(format!(
            "{what} {item} with reservation refinement cannot be {done} on an agent without \
             RESERVATION_REFINEMENT capability"
        ));
    }
    Ok(())
}

/// Validates a storage operation. CREATE_DISK and DESTROY_DISK must be those without a Mesos 1.5 equivalent.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn storage(operation: &Operation) -> ValidationResult {
    let (field, types) = match operation.r#type() {
        Type::CreateVolume => {
            let target = operation.create_volume.as_ref().map(|create| create.target_type());
            if !matches!(target, Some(SourceType::Mount | SourceType::Path)) {
                return Err("'create_volume.target_type' must be MOUNT or PATH".to_owned());
            }
            ("source", &[SourceType::Raw][..])
        }
        Type::CreateBlock | Type::CreateDisk | Type::DestroyDisk => ("source", &[SourceType::Raw][..]),
        Type::DestroyVolume => ("volume", &[SourceType::Mount, SourceType::Path][..]),
        Type::DestroyBlock => ("block", &[SourceType::Block][..]),
        _ => return Err("The operation is not a storage operation".to_owned()),
    };
    let proto = consumed(operation).ok_or("The operation does not specify a resource")?;
    let disk = Resource::from_proto(proto.clone()).map_err(|error| format!("Invalid resource: {error}"))?;
    if disk.provider_id().is_none() {
        return Err(format!("'{field}' is not managed by a resource provider"));
    }
    if !disk.disk_source().is_some_and(|source| types.contains(&source)) {
        let names: Vec<&str> = types.iter().map(|source| source.as_str_name()).collect();
        return Err(format!("'{field}' is not a {} disk resource", names.join(" or ")));
    }
    if disk.is_persistent_volume() {
        return Err(format!("'{field}' has a persistent volume, which must be destroyed first"));
    }
    if disk.disk().is_some_and(|disk| disk.volume.is_some()) {
        return Err(format!("'{field}' must not have 'disk.volume' set"));
    }
    let source = disk.disk().and_then(|disk| disk.source.as_ref());
    let (has_id, has_profile) = source.map_or((false, false), |it| (it.id.is_some(), it.profile.is_some()));
    let target_profile = operation.create_disk.as_ref().map(|create| create.target_profile());
    match operation.r#type() {
        Type::CreateDisk if !has_id || has_profile => {
            Err("'create_disk.target_profile' requires a 'source' that has an ID and no profile".to_owned())
        }
        Type::CreateDisk if target_profile == Some("") => {
            Err("'create_disk.target_profile' must not be empty".to_owned())
        }
        Type::DestroyDisk if !has_id => {
            Err("'destroy_disk.source' is a storage pool; only a RAW disk with an ID can be destroyed"
                .to_owned())
        }
        _ => Ok(()),
    }
}

/// Validates a RESERVE operation.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn reserve(reserve: &Reserve, requester: Requester<'_>, agent: AgentCapabilities) -> ValidationResult {
    let resources = of_one_provider(&reserve.resources)?;
    for item in &resources {
        if !item.is_dynamically_reserved() {
            return Err(format!("Resource {item} is not dynamically reserved"));
        }
        fits_agent(item, agent, "Resource", "reserved")?;
        reserved_by(item, requester)?;
        match requester.roles() {
            Some(roles) => reserved_for(item, roles)?,
            None if item.allocation_role().is_some() => {
                return Err(
                    "A reserve operation was attempted with an allocated resource, but the operator API \
                     only allows reservations to be made to unallocated resources"
                        .to_owned(),
                );
            }
            None => {}
        }
        if item.is_persistent_volume() && reserve.source.is_empty() {
            return Err(format!("A persistent volume {item} must already be reserved"));
        }
    }
    if requester.roles().is_some() {
        with_context(resource::allocated_to_one_role(&resources), "Invalid reservation resources")?;
    }
    Ok(())
}

fn reserved_by(item: &Resource, requester: Requester<'_>) -> ValidationResult {
    let Some(principal) = requester.principal() else { return Ok(()) };
    match item.reservations().last().and_then(|reservation| reservation.principal.as_deref()) {
        None => Err(format!(
            "A reserve operation was attempted by principal '{principal}', but there is a reserved resource \
             in the request with no principal set"
        )),
        Some(named) if named != principal => Err(format!(
            "A reserve operation was attempted by authenticated principal '{principal}', which does not \
             match a reserved resource in the request with principal '{named}'"
        )),
        Some(_) => Ok(()),
    }
}

fn reserved_for(item: &Resource, roles: &BTreeSet<String>) -> ValidationResult {
    let role = item.reservation_role().unwrap_or(roles::DEFAULT);
    let Some(allocated) = item.allocation_role() else {
        return Err(format!(
            "A reserve operation was attempted on unallocated resource {item}, but frameworks can only \
             perform reservations on allocated resources"
        ));
    };
    if allocated != role {
        return Err(format!(
            "A reserve operation was attempted for a resource with role '{role}', but the resource was \
             allocated to role '{allocated}'"
        ));
    }
    if !roles.contains(role) {
        return Err(format!(
            "A reserve operation was attempted for a resource allocated to role '{allocated}', but the \
             framework only has roles '{}'",
            braces(roles)
        ));
    }
    Ok(())
}

/// Validates an UNRESERVE operation.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn unreserve(unreserve: &Unreserve) -> ValidationResult {
    for item in &of_one_provider(&unreserve.resources)? {
        if !item.is_dynamically_reserved() {
            return Err(format!("Resource {item} is not dynamically reserved"));
        }
        if item.is_persistent_volume() {
            return Err(format!(
                "A dynamically reserved persistent volume {item} cannot be unreserved directly. Please \
                 destroy the persistent volume first then unreserve the resource"
            ));
        }
    }
    Ok(())
}

/// Validates a CREATE operation on an agent.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn create(create: &Create, requester: Requester<'_>, agent: &Agent) -> ValidationResult {
    let volumes = of_one_provider(&create.volumes)?;
    with_context(resource::persistent_volumes(&volumes), "Not a persistent volume")?;
    let mut unallocated = volumes.clone();
    unallocated.unallocate();
    resource::unique_persistence_ids(&(&agent.checkpointed + &unallocated))?;
    for volume in &volumes {
        if let Some(source @ (SourceType::Block | SourceType::Raw)) = volume.disk_source() {
            return Err(format!(
                "Persistent volume {volume} cannot be created on a {} disk, which has no filesystem",
                source.as_str_name()
            ));
        }
        if let Requester::Framework(framework) = requester
            && volume.is_shared()
            && !framework.capabilities.shared_resources
        {
            return Err(format!(
                "Create volume operation for '{volume}' has been attempted by framework '{}' with no \
                 SHARED_RESOURCES capability",
                framework.id
            ));
        }
        fits_agent(volume, agent.capabilities, "Volume", "created")?;
        created_by(volume, requester)?;
    }
    if requester.roles().is_some() {
        with_context(resource::allocated_to_one_role(&volumes), "Invalid volume resources")?;
    }
    Ok(())
}

fn created_by(volume: &Resource, requester: Requester<'_>) -> ValidationResult {
    let Some(principal) = requester.principal() else { return Ok(()) };
    let persistence = volume.disk().and_then(|disk| disk.persistence.as_ref());
    match persistence.and_then(|persistence| persistence.principal.as_deref()) {
        None => Err(format!(
            "Create volume operation attempted by principal '{principal}', but there is a volume in the \
             operation with no principal set in 'disk.persistence'"
        )),
        Some(named) if named != principal => Err(format!(
            "Create volume operation attempted by authenticated principal '{principal}', which does not \
             match a volume in the operation with principal '{named}' set in 'disk.persistence'"
        )),
        Some(_) => Ok(()),
    }
}

/// Validates a DESTROY operation on an agent.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn destroy(destroy: &Destroy, agent: &Agent) -> ValidationResult {
    let mut volumes = of_one_provider(&destroy.volumes)?;
    volumes.unallocate();
    with_context(resource::persistent_volumes(&volumes), "Not a persistent volume")?;
    for volume in &volumes {
        let one = Resources::from(volume.clone());
        if volume.provider_id().is_none() && !agent.checkpointed.contains(&one) {
            return Err("Persistent volumes not found".to_owned());
        }
    }
    Ok(())
}

/// Returns the volume of a GROW_VOLUME or SHRINK_VOLUME operation.
pub(crate) fn resized(operation: &Operation) -> Option<&mesos_api::v1::Resource> {
    match operation.r#type() {
        Type::GrowVolume => operation.grow_volume.as_ref().map(|it| &it.volume),
        Type::ShrinkVolume => operation.shrink_volume.as_ref().map(|it| &it.volume),
        _ => None,
    }
}

/// Validates a GROW_VOLUME or SHRINK_VOLUME operation on an agent.
pub(crate) fn resize(operation: &Operation, agent: &Agent) -> ValidationResult {
    conversions(operation).map_err(|error| error.to_string())?;
    let mut volume = of_one_provider(resized(operation).map_or(&[], std::slice::from_ref))?;
    with_context(resource::persistent_volumes(&volume), "Invalid persistent volume")?;
    // Such an agent would delete the volume's data and create an empty volume of the new size.
    if !agent.capabilities.resize_volume {
        return Err(format!(
            "Volume {volume} cannot be resized on an agent without RESIZE_VOLUME capability"
        ));
    }
    volume.unallocate();
    if !agent.checkpointed.contains(&volume) {
        return Err(format!("Persistent volume {volume} not found"));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
