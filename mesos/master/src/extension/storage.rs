//! The storage API at `/api/ext/v1/storage`, which lists and releases the owners of CSI volumes.

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object};
use mesos_api::ext::v1::storage_call::Type;
use mesos_api::ext::v1::{StorageCall, StorageResponse, VolumeOwner};
use mesos_cluster::OperatorAction;
use mesos_daemon::media;

use crate::gate::{self, Rejection};
use crate::operator_actions;
use crate::process::MasterProcess;

/// Handles a call. The first check that fails determines the error response.
pub(crate) async fn call(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter(&master, &request).await?;
    let call: StorageCall = media::decode_call(&request)?;
    let invalid = |text: &str| Response::bad_request(format!("Failed to validate ext::StorageCall: {text}"));
    let content_type = media::acceptable(&request)?;
    match call.r#type() {
        Type::Unknown => Err(invalid("Expecting 'type' to be present")),
        Type::ListOwners => {
            let approvers = gate::approvers(&master, &request, &[Action::ViewFlags]).await?;
            if !approvers.allow(Action::ViewFlags, Object::any) {
                return Err(Response::forbidden("Not authorized to list volume owners"));
            }
            let renderer = view.identity.renderer.clone();
            let list = move || {
                let owners = view.snapshot.volume_owners.values().map(|it| VolumeOwner::clone(it)).collect();
                media::respond(content_type, &StorageResponse { owners, ..StorageResponse::default() })
            };
            gate::work(&renderer, list).await
        }
        Type::ReleaseOwner => {
            let release =
                call.release_owner.ok_or_else(|| invalid("Expecting 'release_owner' to be present"))?;
            operator_actions::run(&master, &request, OperatorAction::ReleaseVolumeOwner(release.owner_id))
                .await?;
            Ok(media::respond(content_type, &StorageResponse::default()))
        }
        other => Err(invalid(&format!("{} must be sent to an agent", other.as_str_name()))),
    }
}
