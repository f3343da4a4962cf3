//! The CSI Identity service.

use libprocess_grpc::Status;
use mesos_api::csi::v1::plugin_capability::{Service, Type, VolumeExpansion, service, volume_expansion};
use mesos_api::csi::v1::{
    GetPluginCapabilitiesRequest, GetPluginCapabilitiesResponse, GetPluginInfoRequest, GetPluginInfoResponse,
    PluginCapability, ProbeRequest, ProbeResponse,
};
use mesos_csi::service::Identity;

use crate::plugin::Local;

#[mesos_csi::async_trait]
impl Identity for Local {
    async fn get_plugin_info(&self, _: GetPluginInfoRequest) -> Result<GetPluginInfoResponse, Status> {
        Ok(GetPluginInfoResponse {
            name: crate::NAME.to_owned(),
            vendor_version: env!("CARGO_PKG_VERSION").to_owned(),
            ..GetPluginInfoResponse::default()
        })
    }

    async fn get_plugin_capabilities(
        &self,
        _: GetPluginCapabilitiesRequest,
    ) -> Result<GetPluginCapabilitiesResponse, Status> {
        let has = |kind: service::Type| Type::Service(Service { r#type: kind.into() });
        let online = VolumeExpansion { r#type: volume_expansion::Type::Online.into() };
        let all = [
            has(service::Type::ControllerService),
            has(service::Type::VolumeAccessibilityConstraints),
            Type::VolumeExpansion(online),
        ];
        let capabilities = all.map(|kind| PluginCapability { r#type: Some(kind) }).to_vec();
        Ok(GetPluginCapabilitiesResponse { capabilities })
    }

    async fn probe(&self, _: ProbeRequest) -> Result<ProbeResponse, Status> {
        match self.options.root.is_dir() {
            true => Ok(ProbeResponse { ready: Some(true) }),
            false => {
                let root = self.options.root.display();
                Err(Status::failed_precondition(format!("the volume root directory '{root}' does not exist")))
            }
        }
    }
}
