//! Read-only calls about the master itself.

use std::time::Duration;

use libprocess::http::Response;
use mesos_access::{Action, Object};
use mesos_api::v1::master::call::{GetMetrics, ListFiles, ReadFile};
use mesos_api::v1::master::response::{
    self, GetFlags, GetHealth, GetLoggingLevel, GetMaintenanceSchedule, GetMaintenanceStatus, GetMaster,
    GetMetrics as Metrics, GetQuota, GetVersion, GetWeights,
};
use mesos_api::v1::{Flag, Metric, master};
use mesos_daemon::media;
use mesos_daemon::version::version_info;

use super::Incoming;
use crate::gate::{self, Rejection};
use crate::maintenance;
use crate::quotas;

fn respond(incoming: &Incoming, response: &master::Response) -> Response {
    media::respond(incoming.content_type, response)
}

/// Handles `GET_HEALTH`: a master that responds is healthy.
pub(super) fn health(incoming: &Incoming) -> Response {
    let response = master::Response::get_health(GetHealth { healthy: true });
    respond(incoming, &response)
}

pub(super) async fn flags(incoming: Incoming) -> Result<Response, Rejection> {
    let approvers = gate::approvers(&incoming.master, &incoming.request, &[Action::ViewFlags]).await?;
    if !approvers.allow(Action::ViewFlags, Object::any) {
        return Err(Response::forbidden("Not authorized to view the flags"));
    }
    let values = mesos_daemon::security::effective_flags(&incoming.view.identity.flags);
    let flags =
        values.into_iter().map(|(name, value)| Flag { name, value: value.as_str().map(str::to_owned) });
    let response = master::Response::get_flags(GetFlags { flags: flags.collect() });
    Ok(respond(&incoming, &response))
}

/// Returns all metrics of the node, omitting those that are not available within the timeout.
pub(super) async fn metrics(incoming: Incoming, call: GetMetrics) -> Result<Response, Rejection> {
    gate::authorize_metrics(&incoming.master, &incoming.request).await?;
    let timeout = match call.timeout.map(|timeout| u64::try_from(timeout.nanoseconds)) {
        None => None,
        Some(Ok(nanoseconds)) => Some(Duration::from_nanos(nanoseconds)),
        Some(Err(_)) => return Err(Response::bad_request("'get_metrics.timeout' must not be negative")),
    };
    let snapshot = incoming.master.node().metrics().snapshot(timeout).await;
    let metrics = snapshot.into_iter().map(|(name, value)| Metric { name, value: Some(value) });
    let response = master::Response::get_metrics(Metrics { metrics: metrics.collect() });
    Ok(respond(&incoming, &response))
}

pub(super) fn master(incoming: &Incoming) -> Response {
    let view = &incoming.view;
    let get_master = GetMaster {
        master_info: Some(view.identity.info.clone()),
        start_time: Some(view.identity.start_time.as_secs_f64()),
        elected_time: view.elected_time.map(|time| time.as_secs_f64()),
    };
    respond(incoming, &master::Response::get_master(get_master))
}

pub(super) async fn maintenance_schedule(incoming: Incoming) -> Result<Response, Rejection> {
    let schedule = maintenance::schedule(&incoming.master, &incoming.request, &incoming.view).await?;
    let response = master::Response::get_maintenance_schedule(GetMaintenanceSchedule { schedule });
    Ok(respond(&incoming, &response))
}

pub(super) async fn maintenance_status(incoming: Incoming) -> Result<Response, Rejection> {
    let status = maintenance::status(&incoming.master, &incoming.request, &incoming.view).await?;
    let response = master::Response::get_maintenance_status(GetMaintenanceStatus { status });
    Ok(respond(&incoming, &response))
}

pub(super) async fn quota(incoming: Incoming) -> Result<Response, Rejection> {
    let status = quotas::status(&incoming.master, &incoming.request, &incoming.view).await?;
    let response = master::Response::get_quota(GetQuota { status });
    Ok(respond(&incoming, &response))
}

pub(super) async fn weights(incoming: Incoming) -> Result<Response, Rejection> {
    let weight_infos = quotas::weights(&incoming.master, &incoming.request, &incoming.view).await?;
    let response = master::Response::get_weights(GetWeights { weight_infos });
    Ok(respond(&incoming, &response))
}

pub(super) fn version(incoming: &Incoming) -> Response {
    let get_version = GetVersion { version_info: version_info() };
    respond(incoming, &master::Response::get_version(get_version))
}

pub(super) async fn logging_level(incoming: Incoming) -> Result<Response, Rejection> {
    let logging = gate::ask(&incoming.master, |master, _cx| master.logging.clone()).await?;
    let level = logging.level().await.map_err(|error| Response::internal_server_error(error.to_string()))?;
    let response = master::Response::get_logging_level(GetLoggingLevel { level });
    Ok(respond(&incoming, &response))
}

pub(super) async fn list_files(incoming: Incoming, call: ListFiles) -> Result<Response, Rejection> {
    let files = gate::ask(&incoming.master, |master, _cx| master.files.clone()).await?;
    let listed = files.browse(call.path, gate::subject(&incoming.request)).await;
    let file_infos = listed.map_err(|error| Response::internal_server_error(error.to_string()))?;
    let list_files = response::ListFiles { file_infos: file_infos.map_err(Response::from)? };
    Ok(respond(&incoming, &master::Response::list_files(list_files)))
}

pub(super) async fn read_file(incoming: Incoming, call: ReadFile) -> Result<Response, Rejection> {
    let files = gate::ask(&incoming.master, |master, _cx| master.files.clone()).await?;
    let read = files.read(call.path, call.offset, call.length, gate::subject(&incoming.request)).await;
    let chunk = read.map_err(|error| Response::internal_server_error(error.to_string()))?;
    let chunk = chunk.map_err(Response::from)?;
    let read_file = response::ReadFile { size: chunk.size, data: chunk.data };
    Ok(respond(&incoming, &master::Response::read_file(read_file)))
}
