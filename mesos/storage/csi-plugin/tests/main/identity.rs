use mesos_api::csi::v1::*;

use crate::world::World;

#[tokio::test]
async fn get_plugin_info_returns_a_domain_name_and_a_version() {
    let world = World::new().await;
    let info = world.ok(GetPluginInfoRequest::default()).await;
    let is_domain = |name: &str| {
        name.len() <= 63
            && name.split('.').all(|label| {
                let plain = |letter: char| letter.is_ascii_alphanumeric() || letter == '-';
                !label.is_empty()
                    && label.chars().all(plain)
                    && !label.starts_with('-')
                    && !label.ends_with('-')
            })
    };
    assert!(is_domain(&info.name), "{}", info.name);
    assert!(!info.vendor_version.is_empty());
    world.end().await;
}

#[tokio::test]
async fn get_plugin_capabilities_reports_controller_topology_and_expansion() {
    use plugin_capability::{Type, service, volume_expansion};
    let world = World::new().await;
    let response = world.ok(GetPluginCapabilitiesRequest::default()).await;
    let (mut services, mut expansion) = (Vec::new(), Vec::new());
    for capability in response.capabilities {
        match capability.r#type.unwrap() {
            Type::Service(service) => services.push(service.r#type()),
            Type::VolumeExpansion(it) => expansion.push(it.r#type()),
        }
    }
    use service::Type::{ControllerService, VolumeAccessibilityConstraints};
    assert_eq!(services, [ControllerService, VolumeAccessibilityConstraints]);
    assert_eq!(expansion, [volume_expansion::Type::Online]);
    world.end().await;
}

#[tokio::test]
async fn probe_fails_when_the_root_directory_is_missing() {
    let world = World::new().await;
    assert_eq!(world.ok(ProbeRequest::default()).await.ready, Some(true));
    std::fs::remove_dir_all(world.path("volumes")).unwrap();
    assert_eq!(world.code(ProbeRequest::default()).await, libprocess_grpc::Code::FailedPrecondition);
    world.end().await;
}
