//! Resources as agents and tasks have them.

use mesos_api::v1::Resource;
use mesos_api::v1::resource::AllocationInfo;
use mesos_resources::Resources;

/// The resources of a text such as `cpus:20;mem:10240`.
///
/// # Panics
///
/// Panics when the text names none.
pub fn resources(text: &str) -> Vec<Resource> {
    Resources::parse(text, "*").expect("the text is right").to_protos()
}

/// The same, in use.
///
/// # Panics
///
/// As [`resources`].
pub fn allocated(text: &str) -> Vec<Resource> {
    let mut resources = resources(text);
    for resource in &mut resources {
        resource.allocation_info = Some(AllocationInfo { role: Some("*".to_owned()) });
    }
    resources
}
