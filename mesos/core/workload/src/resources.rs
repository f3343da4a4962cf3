//! Helpers for resources in protobuf messages.

use mesos_api::v1::{FrameworkInfo, Resource, framework_info::capability::Type, resource::AllocationInfo};
use mesos_resources::{ResourceError, Resources};

use crate::model::has_capability;

/// Sums resources that were validated on arrival. Invalid ones are ignored.
pub(crate) fn collect(resources: &[Resource]) -> Resources {
    resources.iter().filter_map(|one| Resources::from_protos([one.clone()]).ok()).sum()
}

/// Returns the roles of a framework.
pub fn framework_roles(info: &FrameworkInfo) -> Vec<&str> {
    if has_capability(info, Type::MultiRole) {
        info.roles.iter().map(String::as_str).collect()
    } else {
        vec![info.role.as_deref().unwrap_or("*")]
    }
}

/// Validates resources, upgrades them to the current format, and fills in the allocation role, which masters
/// before 1.3 do not set.
///
/// # Errors
///
/// Fails if a resource is invalid or its role cannot be determined.
pub(crate) fn normalize(
    resources: &mut Vec<Resource>,
    framework: &FrameworkInfo,
) -> Result<(), NormalizeError> {
    let roles = framework_roles(framework);
    for resource in resources.iter_mut().filter(|resource| resource.allocation_info.is_none()) {
        let [role] = roles[..] else { return Err(NormalizeError::NoRole { name: resource.name.clone() }) };
        resource.allocation_info = Some(AllocationInfo { role: Some(role.to_owned()) });
    }
    *resources = Resources::from_protos(std::mem::take(resources))?.to_protos();
    Ok(())
}

/// The reason that a task's resources are invalid.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NormalizeError {
    /// The resource has no allocation role, and the framework does not have exactly one role.
    #[error("resource '{name}' is not allocated to one of the framework's roles")]
    NoRole {
        /// The name of the resource.
        name: String,
    },
    /// The resource is invalid.
    #[error(transparent)]
    Invalid(#[from] ResourceError),
}
