//! Read access to quotas and weights, and conversion of quota requests.

use std::sync::Arc;

use libprocess::Pid;
use libprocess::http::Request;
use libprocess::http::Response;
use mesos_access::{Action, Object};
use mesos_api::ext::v1::QuotaConfig;
use mesos_api::v1::WeightInfo;
use mesos_api::v1::master::call::UpdateQuota;
use mesos_api::v1::quota::{QuotaInfo, QuotaRequest, QuotaStatus};
use mesos_auth::Approvers;
use mesos_cluster::{OperatorAction, RoleQuota, validation};

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::view::View;

/// Returns the quotas that the client may view, in the Mesos format.
pub(crate) async fn status(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
) -> Result<QuotaStatus, Rejection> {
    let approvers = gate::approvers(master, request, &[Action::GetQuota]).await?;
    Ok(QuotaStatus {
        infos: visible(&approvers, view).map(|quota| (*quota.info).clone()).collect(),
        configs: visible(&approvers, view).map(RoleQuota::to_mesos_config).collect(),
    })
}

/// Returns the quotas that the client may view, including their limits.
pub(crate) async fn configs(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
) -> Result<Vec<QuotaConfig>, Rejection> {
    let approvers = gate::approvers(master, request, &[Action::GetQuota]).await?;
    Ok(visible(&approvers, view).map(RoleQuota::to_config).collect())
}

fn visible<'a>(approvers: &'a Approvers, view: &'a View) -> impl Iterator<Item = &'a RoleQuota> {
    view.snapshot.quotas.values().filter(|quota| is_visible(approvers, &quota.info))
}

/// Returns the roles whose quota the client may not view.
pub(crate) async fn hidden<'a>(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &'a View,
) -> Result<Vec<&'a str>, Rejection> {
    let approvers = gate::approvers(master, request, &[Action::GetQuota]).await?;
    let all = view.snapshot.quotas.values();
    Ok(all.filter(|quota| !is_visible(&approvers, &quota.info)).map(RoleQuota::role).collect())
}

fn is_visible(approvers: &Approvers, info: &Arc<QuotaInfo>) -> bool {
    approvers.allow(Action::GetQuota, || Object::of_value(info.role()).with_quota(Arc::clone(info)))
}

/// Returns the weights that the client may view.
pub(crate) async fn weights(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
) -> Result<Vec<WeightInfo>, Rejection> {
    let approvers = gate::approvers(master, request, &[Action::ViewRole]).await?;
    let all = view.snapshot.weights.iter();
    let all = all.map(|(role, weight)| WeightInfo { role: Some(role.clone()), weight: *weight });
    let may_see = |info: &WeightInfo| {
        approvers.allow(Action::ViewRole, || Object::of_value(info.role()).with_weight(info.clone()))
    };
    Ok(all.filter(may_see).collect())
}

/// Converts a quota request to an operator action, independently of its sender.
pub(crate) fn set(request: QuotaRequest) -> OperatorAction {
    let force = request.force();
    OperatorAction::SetQuota { info: validation::quota::requested(request), force }
}

/// Rejects a limit that a role already exceeds, as Mesos does without `force`.
pub(crate) async fn check_consumption(
    master: &Pid<MasterProcess>,
    view: &View,
    request: &Request,
    call: &UpdateQuota,
) -> Result<(), Rejection> {
    let approvers = gate::approvers(master, request, &[Action::UpdateQuota]).await?;
    // The update itself rejects the other roles, without revealing their consumption.
    let checked = call.quota_configs.iter().filter(|it| {
        !it.limits.is_empty() && approvers.allow(Action::UpdateQuota, || Object::of_value(&*it.role))
    });
    for config in checked {
        for (name, amount) in view.snapshot.consumed_by(&config.role).iter() {
            if let Some(limit) =
                config.limits.get(name.as_str()).filter(|limit| limit.value < amount.as_f64())
            {
                return Err(Response::bad_request(format!(
                    "Role '{}' is already consuming {amount} {name}, more than the limit {}; use 'force' to override this check",
                    config.role, limit.value
                )));
            }
        }
    }
    Ok(())
}
