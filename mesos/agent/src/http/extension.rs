//! The extension API at `/api/ext/v1`, which lists and prunes stored images. Apache Mesos does not have it.

use std::collections::BTreeSet;

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_access::Action;
use mesos_api::ext::v1::agent_call::{PruneImages, Type};
use mesos_api::ext::v1::agent_response::{self, ListImages};
use mesos_api::ext::v1::{AgentCall, AgentResponse, HeldLayer, StoredImage};
use mesos_daemon::media;
use mesos_daemon::requests::Audit;
use mesos_images::gc::{KeepReason, names};
use mesos_images::{ImageName, ImageSummary, Prune, PruneReport, Source};

use super::view::View;
use super::{ErrorResponse, common};
use crate::os::Provisioner;
use crate::process::AgentProcess;

/// Handles an extension call. The first check that fails determines the response.
pub(super) async fn call(agent: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    common::is_recovered(&view)?;
    common::is_post(&request)?;
    let call: AgentCall = media::decode_call(&request)?;
    let content_type = media::acceptable(&request)?;
    let response = match call.r#type() {
        Type::Unknown if call.r#type.is_none() => {
            return Err(Response::bad_request(
                "Failed to validate ext::AgentCall: Expecting 'type' to be present",
            ));
        }
        Type::Unknown => return Err(Response::not_implemented("Unsupported call type UNKNOWN")),
        Type::ListImages => list(&view, &request).await?,
        Type::PruneImages => {
            let wanted = call.prune_images.unwrap_or_default();
            let pruned = prune(&view, &request, &wanted);
            let report = match wanted.dry_run() {
                true => pruned.await?,
                false => Audit::new(&request, "PRUNE_IMAGES", "images".to_owned()).of(pruned).await?,
            };
            AgentResponse::prune_images(prune_response(report))
        }
    };
    Ok(media::respond(content_type, &response))
}

/// Returns the provisioner, or `None` if image support is disabled and there is nothing to list or prune.
fn provisioner(view: &View) -> Option<&Provisioner> {
    view.setup.provisioner.as_ref()
}

async fn list(view: &View, request: &Request) -> Result<AgentResponse, ErrorResponse> {
    common::allowed(view, request, Action::ViewFlags).await?;
    let images = match provisioner(view) {
        Some(provisioner) => provisioner.images().await.map_err(|error| common::failed(&error))?,
        None => Vec::new(),
    };
    let list_images = ListImages { images: images.into_iter().map(stored).collect() };
    Ok(AgentResponse::list_images(list_images))
}

/// Prunes images. Also implements `PRUNE_IMAGES` of the operator API.
pub(super) async fn prune(
    view: &View,
    request: &Request,
    wanted: &PruneImages,
) -> Result<PruneReport, ErrorResponse> {
    let source: &Source = &view.setup.flags.docker_registry;
    let excluded = names(&wanted.excluded_images, source)
        .map_err(|error| Response::bad_request(format!("Failed to validate the call: {error}")))?;
    common::allowed(view, request, Action::PruneImages).await?;
    let Some(provisioner) = provisioner(view) else { return Ok(PruneReport::default()) };
    let prune = Prune { excluded, wanted: wanted.wanted_bytes, dry_run: wanted.dry_run() };
    provisioner.prune(prune).await.map_err(|error| common::failed(&error))
}

fn stored(image: ImageSummary) -> StoredImage {
    StoredImage {
        name: image.name.to_string(),
        digest: image.digest.map(|digest| digest.to_string()),
        bytes: Some(image.bytes),
        layers: Some(u32::try_from(image.layers).unwrap_or(u32::MAX)),
        pulled_secs: Some(image.pulled.as_secs_f64()),
        last_used_secs: Some(image.last_used.as_secs_f64()),
        containers: image.containers.into_iter().collect(),
        reasons: Vec::new(),
    }
}

fn prune_response(report: PruneReport) -> agent_response::PruneImages {
    let image = |name: ImageName, bytes: u64, reasons: BTreeSet<KeepReason>| StoredImage {
        name: name.to_string(),
        bytes: Some(bytes),
        reasons: reasons.iter().map(reason).collect(),
        ..Default::default()
    };
    let held = |(bytes, reasons): (u64, BTreeSet<KeepReason>)| HeldLayer {
        bytes: Some(bytes),
        reasons: reasons.iter().map(reason).collect(),
    };
    agent_response::PruneImages {
        removed: report
            .removed
            .into_iter()
            .map(|(name, bytes)| image(name, bytes, BTreeSet::new()))
            .collect(),
        freed_bytes: Some(report.freed_bytes),
        kept: report.kept.into_iter().map(|(name, bytes, reasons)| image(name, bytes, reasons)).collect(),
        held: report.held.into_iter().map(held).collect(),
    }
}

fn reason(keeper: &KeepReason) -> String {
    match keeper {
        KeepReason::Excluded => "it is excluded".to_owned(),
        KeepReason::Container(id) => format!("container {id} uses it"),
        KeepReason::Pull(image) => format!("image {image} is being pulled"),
        KeepReason::Headroom => "there is enough free disk space".to_owned(),
    }
}
