//! The `EXPLAIN_ROLE` call, which reports why a role is not receiving offers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_allocator::{Explanation, TreeShare};
use mesos_api::ext::v1::role_explanation::framework::State;
use mesos_api::ext::v1::role_explanation::{Framework, Quota};
use mesos_api::ext::v1::{self as ext, Amount, RoleExplanation};
use mesos_api::v1::FrameworkId;
use mesos_resources::{Name, Quantities, Scalar, roles};
use stout::Time;

use super::conditions::{self, Detail};
use crate::authorization::Visibility;
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::quotas;
use crate::view::View;

/// The timeout for the allocator to explain a role.
const EXPLANATION_TIMEOUT: Duration = Duration::from_secs(30);

/// Serves the explanation as JSON over `GET`, for use by web pages.
pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let role = request.query.get("role").map(str::to_owned);
    let role =
        role.ok_or_else(|| Response::bad_request("Missing 'role' query parameter (for example, ?role=web)"))?;
    let explained = explain(&master, &request, &view, role).await?;
    Ok(Response::jsonp(mesos_api::json::to_vec(&explained), request.query.get("jsonp")))
}

/// Asks the allocator why a role is not receiving offers, and returns the parts that the client may view.
pub(super) async fn explain(
    master: &Pid<MasterProcess>,
    request: &Request,
    view: &View,
    role: String,
) -> Result<RoleExplanation, Rejection> {
    roles::validate(&role)
        .map_err(|error| Response::bad_request(format!("Invalid 'explain_role.role': {error}")))?;
    let whitelist = view.identity.role_whitelist.as_ref();
    if whitelist.is_some_and(|known| !known.contains(&role)) {
        return Err(Response::bad_request(format!("Unknown role '{role}': not listed in --roles")));
    }
    let hidden = quotas::hidden(master, request, view).await?;
    let visibility = gate::visibility(master, request).await?;
    if !visibility.role(&role) {
        return Err(Response::forbidden(format!("Not authorized to view role '{role}'")));
    }
    let members = view.snapshot.roles.get(&role).into_iter().flat_map(|members| members.keys());
    let frameworks = members.filter(|id| {
        view.snapshot.framework(id).is_some_and(|framework| visibility.framework(&framework.info))
    });
    let frameworks: BTreeSet<FrameworkId> = frameworks.cloned().collect();
    let asked = gate::ask(master, move |master, _cx| master.allocation.explain(&role, frameworks));
    let asked = asked.await?.ok_or_else(|| {
        Response::not_implemented("this master's allocator does not support role explanations")
    })?;
    let clock = master.node().clock();
    let explained = clock.timeout(EXPLANATION_TIMEOUT, asked).await.and_then(Result::ok);
    let mut explained =
        explained.ok_or_else(|| Response::service_unavailable("the allocator did not respond"))?;
    // If the allocator has a quota that is not in the snapshot, access to it has not been authorized.
    let is_unauthorized = explained.quota.is_some() && !view.snapshot.quotas.contains_key(&explained.role);
    if is_unauthorized || !hidden.is_empty() {
        let own = is_unauthorized || hidden.contains(&explained.role.as_str());
        let above = roles::ancestors(&explained.role).any(|role| hidden.contains(&role));
        redact(&mut explained, own, above);
    }
    explained.reasons.extend(conditions::reasons(&view.snapshot, Detail::of(&visibility)));
    Ok(to_proto(explained, view, &visibility, clock.now()))
}

/// Redacts values from which quotas could be inferred: always the total of all quotas, and optionally the
/// role's `own` quota and those `above` it.
fn redact(explained: &mut Explanation, own: bool, above: bool) {
    explained.headroom_required = Quantities::new();
    let reasons = explained.frameworks.iter_mut().flat_map(|framework| &mut framework.reasons);
    for reason in reasons.filter(|reason| has_amount(reason)) {
        reason.truncate(reason.find(':').unwrap_or_default());
    }
    if own {
        explained.quota = None;
        explained.headroom_required_for_role = Quantities::new();
    }
    if own || above {
        explained.room.clear();
        for reason in explained.reasons.iter_mut().filter(|reason| has_amount(reason)) {
            "a quota has been reached; details are hidden by the 'get_quotas' ACL".clone_into(reason);
        }
        explained.reasons.dedup();
    }
}

/// Returns whether a reason contains an amount such as `cpus:2`. Only quota-related reasons do.
fn has_amount(reason: &str) -> bool {
    reason.split(':').skip(1).any(|rest| rest.starts_with(|first: char| first.is_ascii_digit()))
}

/// Converts an explanation to its wire form, omitting related roles that the client may not view.
fn to_proto(explained: Explanation, view: &View, visibility: &Visibility, now: Time) -> RoleExplanation {
    let frameworks = explained.frameworks.into_iter().map(|framework| Framework {
        name: view.snapshot.framework(&framework.id).map(|framework| framework.info.name.clone()),
        state: Some(state(framework.state) as i32),
        allocated: amounts(&framework.allocated),
        dominant_share: Some(framework.dominant_share),
        filters: Some(framework.filters as u64),
        next_filter_ends_secs: framework.next_expiry.map(|at| at.as_secs_f64() - now.as_secs_f64()),
        since_last_offer_secs: Some(framework.waiting.as_secs_f64()),
        never_offered: Some(!framework.was_offered),
        offerable_agents: framework.offerable_agents.map(|count| count as u64),
        reasons: framework.reasons,
        id: framework.id,
    });
    let shares = |all: Vec<TreeShare>| {
        let visible = all.into_iter().filter(|one| visibility.role(&one.role));
        visible.map(tree_share).collect::<Vec<_>>()
    };
    let quota = explained.quota.map(|quota| Quota {
        guarantee: amounts(&quota.guarantee),
        limits: quota.limits.as_ref().map(named).unwrap_or_default(),
    });
    RoleExplanation {
        role: explained.role,
        quota,
        weight: Some(explained.weight),
        dominant_share: Some(explained.dominant_share),
        allocated: amounts(&explained.allocated),
        reserved: amounts(&explained.reserved),
        charged: amounts(&explained.charged),
        room: named(&explained.room),
        agents: Some(explained.agents as u64),
        headroom_required: amounts(&explained.headroom_required),
        headroom_required_for_role: amounts(&explained.headroom_required_for_role),
        headroom_available: amounts(&explained.headroom_available),
        frameworks: frameworks.collect(),
        reasons: explained.reasons,
        framework_count: Some(explained.framework_count as u64),
        above: shares(explained.hierarchy.above),
        below: shares(explained.hierarchy.below),
        below_count: Some(explained.hierarchy.below_count as u64),
    }
}

fn tree_share(share: TreeShare) -> ext::role_explanation::TreeShare {
    ext::role_explanation::TreeShare {
        role: share.role,
        weight: Some(share.weight),
        dominant_share: Some(share.dominant_share),
        allocated: amounts(&share.allocated),
    }
}

fn state(state: mesos_allocation::FrameworkState) -> State {
    match state {
        mesos_allocation::FrameworkState::Active => State::Active,
        mesos_allocation::FrameworkState::Suppressed => State::Suppressed,
        mesos_allocation::FrameworkState::Inactive => State::Inactive,
        mesos_allocation::FrameworkState::Left => State::Left,
    }
}

fn amount(name: &Name, value: Scalar) -> Amount {
    Amount { name: name.to_string(), value: value.as_f64() }
}

fn amounts(quantities: &Quantities) -> Vec<Amount> {
    quantities.iter().map(|(name, value)| amount(name, value)).collect()
}

fn named(amounts: &BTreeMap<Name, Scalar>) -> Vec<Amount> {
    amounts.iter().map(|(name, value)| amount(name, *value)).collect()
}
