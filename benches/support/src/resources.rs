//! Resources for simulated agents and tasks.

use mesos_api::v1::Resource;
use mesos_api::v1::resource::AllocationInfo;
use mesos_resources::Resources;

/// Parses a resource string such as `cpus:20;mem:10240`.
///
/// # Panics
///
/// Panics if the string is invalid.
pub fn resources(text: &str) -> Vec<Resource> {
    Resources::parse(text, "*").expect("invalid resource string").to_protos()
}

/// Like [`resources`], but allocated to the role `*`.
///
/// # Panics
///
/// Panics if the string is invalid.
pub fn allocated(text: &str) -> Vec<Resource> {
    let mut resources = resources(text);
    for resource in &mut resources {
        resource.allocation_info = Some(AllocationInfo { role: Some("*".to_owned()) });
    }
    resources
}
