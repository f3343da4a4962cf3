//! Master recovery: loads the registry and waits for the agents in it to reregister.

use std::sync::Arc;
use std::time::Duration;

use mesos_allocation::Input as Allocate;
use mesos_api::v1::{TimeInfo, WeightInfo};
use mesos_registry::{Operation, Registry};
use stout::Time;

use crate::agents::agent::Machine;
use crate::agents::unreachable::UnreachableCause;
use crate::cluster::Cluster;
use crate::effect::Effect;
use crate::frameworks::owners::Owners;
use crate::input::Timer;
use crate::operations::replay::UnconfirmedDestroys;
use crate::operator::drain::Deactivation;
use crate::operator::quota::for_allocator;
use crate::pending::Write;
use crate::snapshot::MachineState;
use crate::step::Step;
use crate::step::time_info;

/// How long an agent that a restored registry lacks may take to register. Agents retry at least once a minute.
const UNKNOWN_AGENTS_WAIT: Duration = Duration::from_secs(60);

impl Cluster {
    pub(crate) fn recover(&mut self, mut registry: Registry, cx: &mut Step<'_>) {
        if self.recovered {
            return;
        }
        self.recovered = true;
        if registry.is_restored() {
            self.review_restored_registry(&mut registry, cx);
        }
        self.unconfirmed_destroys = UnconfirmedDestroys::recover(&registry, cx.now);
        self.hostname_exemptions = registry.hostname_exemptions().clone();
        for quota in registry.quotas() {
            self.state.quotas.insert(quota.role().to_owned(), quota);
        }
        for agent in registry.deactivated_agents() {
            let deactivation = Deactivation { drain: agent.drain_info, since: time_info(cx.now) };
            self.state.deactivated_agents.insert(agent.agent_id.clone(), deactivation);
        }
        registry.volume_owners().for_each(|owner| self.set_volume_owner(owner));
        self.owners = Owners::recover(&registry, cx.now);
        self.state.secrets = registry.secrets().clone().into_iter().collect();
        let registry = registry.to_upgraded_proto();
        for agent in registry.slaves.unwrap_or_default().slaves {
            let info = agent.info;
            if let Some(id) = info.id.clone() {
                self.state.recovered_agents.insert(id, Arc::new(info));
            }
        }
        self.agents_in_registry = self.state.recovered_agents.len();
        // A time in the future was stored under a wrong clock, and would keep its entry from expiring.
        let now = cx.now;
        let stored_time = |time: TimeInfo| Time::from_nanos(time.nanoseconds).min(now);
        for agent in registry.unreachable.unwrap_or_default().slaves {
            self.state.unreachable_agents.insert(agent.id, stored_time(agent.timestamp));
        }
        for agent in registry.gone.unwrap_or_default().slaves {
            self.state.gone_agents.insert(agent.id, stored_time(agent.timestamp));
        }
        for machine in registry.machines.unwrap_or_default().machines {
            let id = Machine::from(&machine.info.id);
            let machine = MachineState { info: machine.info, ..MachineState::default() };
            self.state.machines.insert(id, Arc::new(machine));
        }
        self.state.schedules = registry.schedules;
        cx.after(self.options.registry_gc_interval, Timer::RegistryGc);
        cx.after(self.options.agent_reregister_timeout, Timer::RecoveredAgents);
        let quotas = self.state.quotas.iter();
        let quotas = quotas.map(|(role, quota)| (role.clone(), for_allocator(quota))).collect();
        cx.allocate(Allocate::Recover { expected_agents: self.agents_in_registry, quotas });
        let stored: Vec<WeightInfo> = registry.weights.into_iter().map(|weight| weight.info).collect();
        self.recover_weights(stored, cx);
        // The previous master may have failed between the two writes.
        self.release_volumes_of_gone_agents(cx);
        cx.info(format!(
            "recovered {} agents from the registry; allowing {} for them to reregister",
            self.agents_in_registry,
            stout::duration::format(self.options.agent_reregister_timeout)
        ));
    }

    /// Keeps the decisions of a restored registry from stopping tasks that are newer than it.
    fn review_restored_registry(&mut self, registry: &mut Registry, cx: &mut Step<'_>) {
        cx.warn("the registry was restored from a backup: agents may register that it lacks");
        for agent in registry.deactivated_agents().iter().filter(|agent| agent.drain_info.is_some()) {
            cx.warn(format!("not draining agent {} again; it stays deactivated", agent.agent_id));
        }
        for machine in registry.machines_in_maintenance(cx.now) {
            cx.warn(format!("ending the maintenance of machine {}", Machine::from(&machine)));
        }
        let review = Operation::ReviewRestored(cx.now);
        // The registry never rejects it.
        let _ = registry.apply(review.clone());
        self.write(review, Write::Handover(None), cx);
        self.state.may_lack_agents = true;
        cx.after(UNKNOWN_AGENTS_WAIT, Timer::UnknownAgents);
    }

    /// Loads the weights from the registry, or from `--weights` if the registry has none.
    fn recover_weights(&mut self, stored: Vec<WeightInfo>, cx: &mut Step<'_>) {
        let from_flag = self.options.weights.clone();
        let weights = match (stored.is_empty(), from_flag.is_empty()) {
            (false, false) => {
                cx.warn("ignoring --weights: using the weights stored in the registry");
                stored
            }
            (true, false) => {
                self.write(Operation::UpdateWeights(from_flag.clone()), Write::Weights, cx);
                from_flag
            }
            (_, true) => stored,
        };
        for info in &weights {
            self.state.weights.insert(info.role().to_owned(), info.weight);
        }
        cx.allocate(Allocate::UpdateWeights(weights));
    }

    /// Handles the expiry of the reregistration timeout after a failover.
    pub(crate) fn recovered_agents_expired(&mut self, cx: &mut Step<'_>) {
        self.give_up_awaited_frameworks(cx);
        let missing: Vec<_> = self.state.recovered_agents.keys().cloned().collect();
        if missing.is_empty() {
            return;
        }
        let share = missing.len() as f64 / self.agents_in_registry.max(1) as f64;
        let limit = self.options.recovery_agent_removal_limit;
        if share > limit {
            let names: Vec<_> = missing.iter().map(ToString::to_string).collect();
            cx.push(Effect::Exit(format!(
                "Post-recovery agent removal limit exceeded! After {} there were {} ({}%) agents recovered \
                 from the registry that did not re-register: [ {} ]. The configured removal limit is {}%. \
                 Please investigate or increase this limit to proceed further",
                stout::duration::format(self.options.agent_reregister_timeout),
                missing.len(),
                share * 100.0,
                names.join(", "),
                limit * 100.0
            )));
            return;
        }
        for id in missing {
            // Skip agents that are already reregistering.
            if !self.transitions.contains_key(&id) {
                self.schedule_unreachable(id, UnreachableCause::Failover, cx);
            }
        }
    }
}
