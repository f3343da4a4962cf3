//! What the endpoints show of quotas and weights, and what a request for a quota becomes.

use libprocess::Pid;
use libprocess::http::Request;
use mesos_access::{Action, Object};
use mesos_api::ext::v1::QuotaConfig;
use mesos_api::v1::WeightInfo;
use mesos_api::v1::quota::{QuotaInfo, QuotaRequest, QuotaStatus};
use mesos_auth::Approvers;
use mesos_cluster::{OperatorAction, RoleQuota, validation};
use std::sync::Arc;

use crate::gate::{self, Refused};
use crate::process::MasterProcess;
use crate::view::View;

/// The quotas that one may see, as Mesos tells them.
pub(crate) async fn status(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
) -> Result<QuotaStatus, Refused> {
    let approvers = gate::approvers(master, request, &[Action::GetQuota]).await?;
    Ok(QuotaStatus { infos: visible(&approvers, view).map(|quota| (*quota.info).clone()).collect() })
}

/// The quotas that one may see, with their limits.
pub(crate) async fn configs(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
) -> Result<Vec<QuotaConfig>, Refused> {
    let approvers = gate::approvers(master, request, &[Action::GetQuota]).await?;
    Ok(visible(&approvers, view).map(RoleQuota::to_config).collect())
}

fn visible<'a>(approvers: &'a Approvers, view: &'a View) -> impl Iterator<Item = &'a RoleQuota> {
    view.snapshot.quotas.values().filter(|quota| is_visible(approvers, &quota.info))
}

/// The roles with a quota that one may not see.
pub(crate) async fn hidden<'a>(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &'a View,
) -> Result<Vec<&'a str>, Refused> {
    let approvers = gate::approvers(master, request, &[Action::GetQuota]).await?;
    let all = view.snapshot.quotas.values();
    Ok(all.filter(|quota| !is_visible(&approvers, &quota.info)).map(RoleQuota::role).collect())
}

fn is_visible(approvers: &Approvers, info: &Arc<QuotaInfo>) -> bool {
    approvers.allow(Action::GetQuota, || Object::of_value(info.role()).with_quota(Arc::clone(info)))
}

/// The weights that one may see.
pub(crate) async fn weights(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
) -> Result<Vec<WeightInfo>, Refused> {
    let approvers = gate::approvers(master, request, &[Action::ViewRole]).await?;
    let all = view.snapshot.weights.iter();
    let all = all.map(|(role, weight)| WeightInfo { role: Some(role.clone()), weight: *weight });
    let may_see = |info: &WeightInfo| {
        approvers.allow(Action::ViewRole, || Object::of_value(info.role()).with_weight(info.clone()))
    };
    Ok(all.filter(may_see).collect())
}

/// What a request for a quota asks of the model, whoever sends it.
pub(crate) fn set(request: QuotaRequest) -> OperatorAction {
    let force = request.force();
    OperatorAction::SetQuota { info: validation::quota::requested(request), force }
}
