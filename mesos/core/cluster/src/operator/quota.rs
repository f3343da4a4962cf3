//! SET_QUOTA, REMOVE_QUOTA, UPDATE_QUOTA and UPDATE_WEIGHTS.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_access::{Action, Object};
use mesos_allocation::{Input as Allocate, Quota};
use mesos_api::ext::v1::QuotaConfig;
use mesos_api::v1::quota::QuotaInfo;
use mesos_api::v1::{AgentId, WeightInfo};
use mesos_registry::{Operation, RoleQuota};
use mesos_resources::{Quantities, roles};

use crate::cluster::Cluster;
use crate::connection::RequestId;
use crate::effect::OperatorError;
use crate::pending::Write;
use crate::resource_limits;
use crate::step::Step;
use crate::validation::quota;

/// A quota or weight change that is being written to the registry.
#[derive(Debug)]
pub(crate) enum RoleWrite {
    /// New quotas, with the old ones to restore if the write fails.
    Quotas {
        new: Vec<RoleQuota>,
        old: Vec<Option<RoleQuota>>,
    },
    NoQuota(RoleQuota),
    Weights(Vec<WeightInfo>),
}

type AuthRequests = Vec<(Action, Object)>;

impl Cluster {
    pub(crate) fn check_set_quota(&self, info: &Arc<QuotaInfo>) -> Result<AuthRequests, OperatorError> {
        quota::set(info, self.options.roles.as_ref(), &self.state).map_err(OperatorError::Invalid)?;
        Ok(vec![quota_auth_request(info)])
    }

    pub(crate) fn check_remove_quota(&self, role: &str) -> Result<AuthRequests, OperatorError> {
        quota::remove(role, self.options.roles.as_ref(), &self.state).map_err(OperatorError::Invalid)?;
        Ok(self.state.quotas.get(role).map(|quota| quota_auth_request(&quota.info)).into_iter().collect())
    }

    pub(crate) fn check_update_quota(&self, configs: &[QuotaConfig]) -> Result<AuthRequests, OperatorError> {
        let quotas = quota::update(configs, self.options.roles.as_ref(), &self.state);
        Ok(quotas
            .map_err(OperatorError::Invalid)?
            .iter()
            .map(|quota| quota_auth_request(&quota.info))
            .collect())
    }

    /// Validates new weights and returns their authorization requests. An empty update still needs
    /// authorization.
    pub(crate) fn check_weights(&self, infos: &[WeightInfo]) -> Result<AuthRequests, OperatorError> {
        let mut checked = infos.to_vec();
        quota::weights(&mut checked, self.options.roles.as_ref()).map_err(OperatorError::Invalid)?;
        if checked.is_empty() {
            return Ok(vec![(Action::UpdateWeight, Object::any())]);
        }
        Ok(checked.iter().map(|info| (Action::UpdateWeight, Object::of_value(info.role()))).collect())
    }

    pub(crate) fn set_quota(
        &mut self,
        request: RequestId,
        info: Arc<QuotaInfo>,
        force: bool,
        cx: &mut Step<'_>,
    ) {
        // Another quota may have been set during authorization.
        let checked = quota::set(&info, self.options.roles.as_ref(), &self.state);
        let quotas = vec![RoleQuota { info, limits: None }];
        let checked = checked.map_err(OperatorError::Invalid).and_then(|()| {
            match !force && quota::capacity_shortfall(&quotas, &self.state).is_some() {
                true => Err(OperatorError::Conflict(CAPACITY.to_owned())),
                false => Ok(()),
            }
        });
        match checked {
            Ok(()) => self.write_quotas(request, quotas, cx),
            Err(error) => self.reply(request, Err(error), cx),
        }
    }

    pub(crate) fn update_quota(
        &mut self,
        request: RequestId,
        configs: &[QuotaConfig],
        force: bool,
        cx: &mut Step<'_>,
    ) {
        let quotas = match quota::update(configs, self.options.roles.as_ref(), &self.state) {
            Ok(quotas) => quotas,
            Err(error) => return self.reply(request, Err(OperatorError::Invalid(error)), cx),
        };
        // Reducing a guarantee is always allowed, even if the total still exceeds the cluster's capacity.
        if !force
            && quotas.iter().any(|quota| guarantee_increased(quota, self.state.quotas.get(quota.role())))
            && let Some((wanted, found)) = quota::capacity_shortfall(&quotas, &self.state)
        {
            let text = format!(
                "The total quota guarantee ({wanted}) would exceed the cluster's capacity ({found}); use \
                 'force' to override this check"
            );
            return self.reply(request, Err(OperatorError::Conflict(text)), cx);
        }
        self.write_quotas(request, quotas, cx);
    }

    fn write_quotas(&mut self, request: RequestId, new: Vec<RoleQuota>, cx: &mut Step<'_>) {
        let changed: BTreeSet<&str> = new.iter().map(RoleQuota::role).collect();
        let others = self.state.quotas.values().filter(|quota| !changed.contains(quota.role()));
        if let Err(error) = resource_limits::guarantees(&guaranteed(&new), &guaranteed(others)) {
            return self.reply(request, Err(OperatorError::Invalid(error)), cx);
        }
        // Apply the quotas before the write completes, so that concurrent requests are validated against
        // them.
        let old = new.iter().map(|quota| self.replace_quota(quota.role(), Some(quota.clone()))).collect();
        let operation = Operation::UpdateQuotas(new.clone());
        self.write(operation, Write::Role { request, change: RoleWrite::Quotas { new, old } }, cx);
    }

    /// Replaces a role's quota and returns the previous one.
    fn replace_quota(&mut self, role: &str, quota: Option<RoleQuota>) -> Option<RoleQuota> {
        match quota.filter(|quota| !quota.is_none()) {
            Some(quota) => self.state.quotas.insert(role.to_owned(), quota),
            None => self.state.quotas.remove(role),
        }
    }

    pub(crate) fn remove_quota(&mut self, request: RequestId, role: String, cx: &mut Step<'_>) {
        let checked = quota::remove(&role, self.options.roles.as_ref(), &self.state);
        let removed = checked.map(|()| self.state.quotas.remove(&role));
        match removed {
            Ok(Some(quota)) => {
                let operation = Operation::RemoveQuota(role);
                self.write(operation, Write::Role { request, change: RoleWrite::NoQuota(quota) }, cx);
            }
            Ok(None) => self.reply(request, Ok(()), cx),
            Err(error) => self.reply(request, Err(OperatorError::Invalid(error)), cx),
        }
    }

    pub(crate) fn update_weights(
        &mut self,
        request: RequestId,
        mut infos: Vec<WeightInfo>,
        cx: &mut Step<'_>,
    ) {
        match quota::weights(&mut infos, self.options.roles.as_ref()) {
            Ok(()) => {
                let operation = Operation::UpdateWeights(infos.clone());
                self.write(operation, Write::Role { request, change: RoleWrite::Weights(infos) }, cx);
            }
            Err(error) => self.reply(request, Err(OperatorError::Invalid(error)), cx),
        }
    }

    pub(crate) fn role_stored(
        &mut self,
        request: RequestId,
        change: RoleWrite,
        result: Result<(), String>,
        cx: &mut Step<'_>,
    ) {
        if let Err(error) = result {
            match change {
                RoleWrite::Quotas { new, old } => {
                    for (new, old) in new.iter().zip(old) {
                        self.replace_quota(new.role(), old);
                    }
                }
                RoleWrite::NoQuota(quota) => {
                    self.state.quotas.insert(quota.role().to_owned(), quota);
                }
                RoleWrite::Weights(_) => {}
            }
            self.reply(request, Err(OperatorError::Conflict(error)), cx);
            return;
        }
        match change {
            RoleWrite::Quotas { new, old } => self.quotas_stored(&new, &old, cx),
            RoleWrite::NoQuota(quota) => cx.allocate(Allocate::RemoveQuota(quota.role().to_owned())),
            RoleWrite::Weights(infos) => self.weights_stored(infos, cx),
        }
        self.reply(request, Ok(()), cx);
    }

    fn quotas_stored(&mut self, new: &[RoleQuota], old: &[Option<RoleQuota>], cx: &mut Step<'_>) {
        // Update the allocator before rescinding offers, so that the recovered resources go to these roles.
        for quota in new {
            let role = quota.role().to_owned();
            cx.allocate(match quota.is_none() {
                true => Allocate::RemoveQuota(role),
                false => Allocate::SetQuota { role, quota: for_allocator(quota) },
            });
        }
        let changed = || new.iter().zip(old.iter().map(Option::as_ref));
        let narrower: BTreeSet<&str> =
            changed().filter(|(new, old)| limit_decreased(new, *old)).map(|(new, _)| new.role()).collect();
        self.rescind_in_roles(&narrower, cx);
        let grown: Vec<_> =
            changed().filter(|(new, old)| guarantee_increased(new, *old)).map(|(new, _)| new).collect();
        if !grown.is_empty() {
            self.rescind_for_quotas(&grown, cx);
        }
        // A guarantee without limits also caps the role's own allocation. Rescind its offers last, because
        // they count toward the rescinded total above.
        for quota in new.iter().filter(|quota| quota.limits.is_none()) {
            self.rescind_by_role(|role| role == quota.role(), cx);
        }
    }

    /// Rescinds the offers to these roles and their descendants, which may exceed the new limits.
    fn rescind_in_roles(&mut self, named: &BTreeSet<&str>, cx: &mut Step<'_>) {
        if named.is_empty() {
            return;
        }
        let is_affected =
            |role: &str| std::iter::once(role).chain(roles::ancestors(role)).any(|one| named.contains(one));
        self.rescind_by_role(is_affected, cx);
    }

    fn rescind_by_role(&mut self, is_affected: impl Fn(&str) -> bool, cx: &mut Step<'_>) {
        let offers = self.state.offers.iter().filter(|(_, offer)| is_affected(&offer.role));
        for offer in offers.map(|(number, _)| *number).collect::<Vec<_>>() {
            self.return_offer(offer, None, true, cx);
        }
    }

    fn weights_stored(&mut self, infos: Vec<WeightInfo>, cx: &mut Step<'_>) {
        let any_active = infos.iter().any(|info| self.state.roles.contains_key(info.role()));
        for info in &infos {
            self.state.weights.insert(info.role().to_owned(), info.weight);
        }
        cx.allocate(Allocate::UpdateWeights(infos));
        if any_active {
            for agent in self.state.agents.keys().cloned().collect::<Vec<_>>() {
                self.rescind_agent_offers(&agent, cx);
            }
        }
    }

    /// Rescinds offers agent by agent until the rescinded resources cover the guarantees and there is an
    /// agent for each framework in the roles. Resources that appear free do not count, because they may be
    /// offered before the allocator receives the quotas.
    fn rescind_for_quotas(&mut self, quotas: &[&RoleQuota], cx: &mut Step<'_>) {
        let wanted = guaranteed(quotas.iter().copied());
        let members = quotas.iter().flat_map(|quota| {
            let below = self.state.roles.range::<_, String>(format!("{}/", quota.role())..);
            let served = below.take_while(|(role, _)| {
                quota.limits.is_some() && roles::is_strict_subrole(role, quota.role())
            });
            self.state.roles.get(quota.role()).into_iter().chain(served.map(|(_, members)| members))
        });
        let active = |id: &&_| self.state.framework(id).is_some_and(|framework| framework.is_active());
        let frameworks = members.flat_map(|members| members.keys()).filter(active).count();
        let agents = self.state.agents.iter().filter(|(_, agent)| agent.is_active());
        let agents: Vec<AgentId> =
            agents.filter(|(_, agent)| !agent.offers.is_empty()).map(|(id, _)| id.clone()).collect();
        let mut rescinded = Quantities::new();
        for (visited, agent) in agents.iter().enumerate() {
            if visited >= frameworks && rescinded.contains(&wanted) {
                break;
            }
            let offers = self.agent(agent).into_iter().flat_map(|agent| agent.offers.iter());
            for offer in offers.filter_map(|id| self.state.offers.get(id)) {
                rescinded += &offer.resources.quantities();
            }
            self.rescind_agent_offers(agent, cx);
        }
    }
}

const CAPACITY: &str = "Heuristic capacity check for set quota request failed: Not enough available cluster capacity to \
    reasonably satisfy quota request; the force flag can be used to override this check";

/// Converts a quota to the allocator's representation.
pub(crate) fn for_allocator(quota: &RoleQuota) -> Quota {
    Quota { guarantee: quota.guarantee(), limits: quota.limits.clone() }
}

fn guaranteed<'a>(quotas: impl IntoIterator<Item = &'a RoleQuota>) -> Quantities {
    quotas.into_iter().fold(Quantities::new(), |sum, quota| sum + &quota.guarantee())
}

/// Returns whether a role's guarantee is new or has increased.
fn guarantee_increased(new: &RoleQuota, old: Option<&RoleQuota>) -> bool {
    // A role's first SET_QUOTA quota always rescinds offers, whatever its amounts.
    let is_first = old.is_none() && new.limits.is_none();
    is_first || !old.map(RoleQuota::guarantee).unwrap_or_default().contains(&new.guarantee())
}

/// Returns whether any of a role's limits is new or has decreased.
fn limit_decreased(new: &RoleQuota, old: Option<&RoleQuota>) -> bool {
    let before = |name| old.and_then(|old| old.limits.as_ref()?.get(name));
    new.limits.iter().flatten().any(|(name, limit)| before(name).is_none_or(|before| limit < before))
}

fn quota_auth_request(info: &Arc<QuotaInfo>) -> (Action, Object) {
    (Action::UpdateQuota, Object::of_value(info.role()).with_quota(Arc::clone(info)))
}
