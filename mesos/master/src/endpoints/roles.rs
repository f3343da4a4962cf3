//! `/quota` and `/weights`.

use libprocess::Pid;
use libprocess::http::{Method, Request, Response};
use mesos_api::json;
use mesos_api::v1::quota::QuotaRequest;
use mesos_cluster::OperatorAction;
use serde_json::Value;

use super::changes::array;
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::{operator_actions, quotas};

/// `GET` returns all quotas, or one for `/quota/ROLE`. `POST` sets a role's quota. `DELETE /quota/ROLE`
/// removes it.
pub(crate) async fn quota(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    match request.method {
        Method::GET | Method::HEAD => {
            let mut status = quotas::status(&master, &request, &view).await?;
            if let Some(role) = named(&request, "quota/") {
                status.infos.retain(|info| info.role() == role);
            }
            Ok(Response::jsonp(json::v0::to_vec(&status), request.query.get("jsonp")))
        }
        Method::POST => {
            operator_actions::run(&master, &request, quotas::set(parse(&request)?)).await?;
            Ok(Response::ok())
        }
        Method::DELETE => {
            let role = named(&request, "quota/").ok_or_else(|| {
                let path = &request.path;
                let text = format!("Failed to parse remove quota request for path '{path}': missing role");
                Response::bad_request(text)
            })?;
            operator_actions::run(&master, &request, OperatorAction::RemoveQuota(role)).await?;
            Ok(Response::ok())
        }
        ref other => Err(Response::method_not_allowed(&["GET", "HEAD", "POST", "DELETE"], other)),
    }
}

/// `GET` returns all weights, or one for `/weights/ROLE`. `PUT` sets the weights of the given roles.
pub(crate) async fn weights(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    match request.method {
        Method::GET | Method::HEAD => {
            let mut weights = quotas::weights(&master, &request, &view).await?;
            if let Some(role) = named(&request, "weights/") {
                weights.retain(|info| info.role() == role);
            }
            let weights: Vec<Value> = weights.iter().map(json::v0::to_value).collect();
            let json = Value::Array(weights).to_string();
            Ok(Response::jsonp(json, request.query.get("jsonp")))
        }
        Method::PUT => {
            let infos = array(&request.body).map_err(|error| {
                Response::bad_request(format!("Failed to parse update weights request JSON: {error}"))
            })?;
            operator_actions::run(&master, &request, OperatorAction::UpdateWeights(infos)).await?;
            Ok(Response::ok())
        }
        ref other => Err(Response::method_not_allowed(&["GET", "HEAD", "PUT"], other)),
    }
}

fn parse(request: &Request) -> Result<QuotaRequest, Rejection> {
    json::v0::from_slice(&request.body)
        .map_err(|error| Response::bad_request(format!("Failed to parse set quota request JSON: {error}")))
}

/// Returns the role that follows `endpoint` in the path. The role may contain slashes.
fn named(request: &Request, endpoint: &str) -> Option<String> {
    let path = request.path.trim_start_matches('/');
    let role = path.split_once(endpoint).map(|(_, role)| role.trim_matches('/')).unwrap_or_default();
    if role.is_empty() {
        return None;
    }
    // Percent-decode each segment by parsing it as the first segment of a path.
    let parts: Vec<String> = role.split('/').map(|part| Request::get(part).process).collect();
    Some(parts.join("/"))
}
