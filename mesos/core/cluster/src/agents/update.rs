//! Handling of `UpdateSlaveMessage`, which reports revocable resources, resource providers and operations.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use imbl::OrdMap;
use mesos_allocation::Input as Allocate;
use mesos_api::internal::reconcile_operations_message::Operation as UnknownOperation;
use mesos_api::internal::update_slave_message::ResourceProvider;
use mesos_api::internal::{ReconcileOperationsMessage, UpdateSlaveMessage};
use mesos_api::v1::{self, AgentId, FrameworkId, Operation, ResourceProviderId, ResourceProviderInfo, Uuid};
use mesos_resources::{Resource, Resources, is_operation_terminal, operation_provider_id};

use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::effect::ToAgent;
use crate::operations::replay::replay;
use crate::operations::storage::used_by;
use crate::resource_limits::Claim;
use crate::step::Step;
use crate::support::wire::is_uuid;

/// The validated content of the message.
struct Report {
    /// The new revocable resources, if the message updates them.
    oversubscribed: Option<Resources>,
    /// The new resource providers, if the message updates them.
    providers: Option<Providers>,
    version: Option<Vec<u8>>,
    /// The operations known to the agent, by UUID.
    operations: BTreeMap<Vec<u8>, Operation>,
}

struct Providers {
    total: Resources,
    known: OrdMap<ResourceProviderId, (Arc<ResourceProviderInfo>, Vec<u8>)>,
}

fn uuid(uuid: &Uuid) -> Result<Vec<u8>, String> {
    if is_uuid(&uuid.value) { Ok(uuid.value.clone()) } else { Err(format!("'{uuid}' is not a valid UUID")) }
}

fn resources(protos: Vec<mesos_api::v1::Resource>) -> Result<Resources, String> {
    Resources::from_protos(protos).map_err(|error| error.to_string())
}

fn read(message: UpdateSlaveMessage) -> Result<Report, String> {
    // Agents older than 1.5 send only revocable resources and do not set the flag.
    let oversubscribed = match message.update_oversubscribed_resources.unwrap_or(true) {
        true => Some(resources(message.oversubscribed_resources)?),
        false => None,
    };
    let mut operations = message.operations.unwrap_or_default().operations;
    let providers = match message.resource_providers {
        None => None,
        Some(list) => Some(read_providers(list.providers, &mut operations)?),
    };
    let operations = operations
        .into_iter()
        .map(|operation| Ok((uuid(&operation.uuid)?, operation)))
        .collect::<Result<_, String>>()?;
    let version = message.resource_version_uuid.as_ref().map(uuid).transpose()?;
    Ok(Report { oversubscribed, providers, version, operations })
}

fn read_providers(list: Vec<ResourceProvider>, operations: &mut Vec<Operation>) -> Result<Providers, String> {
    let mut providers = Providers { total: Resources::new(), known: OrdMap::new() };
    for provider in list {
        providers.total += resources(provider.total_resources)?;
        operations.extend(provider.operations.operations);
        let Some(info) = provider.info else { continue };
        let id = info.id.clone().ok_or("resource provider ID is missing")?;
        let version = uuid(&provider.resource_version_uuid)?;
        if providers.known.insert(id.clone(), (Arc::new(info), version)).is_some() {
            return Err(format!("duplicate resource provider '{id}'"));
        }
    }
    Ok(providers)
}

impl Cluster {
    pub(crate) fn update_agent(
        &mut self,
        from: ConnectionId,
        message: UpdateSlaveMessage,
        cx: &mut Step<'_>,
    ) {
        self.counters.messages_update_slave += 1;
        let Some(id) = self.sender(from, Some(&message.slave_id)) else {
            cx.warn(format!("ignoring update of agent {} from {from}", message.slave_id));
            return;
        };
        match read(message) {
            Ok(report) => self.apply_agent_update(&id, report, cx),
            Err(error) => cx.warn(format!("ignoring update of agent {id}: {error}")),
        }
    }

    fn apply_agent_update(&mut self, id: &AgentId, mut report: Report, cx: &mut Step<'_>) {
        let replayed = self.replay_provider_destroys(id, &mut report);
        let Some(agent) = self.agent(id) else { return };
        let own = |item: &Resource| item.provider_id().is_none();
        // An agent without providers sends an empty list after it registers, which must not rescind its offers.
        if agent.resource_providers.is_empty() && agent.total.iter().all(own) {
            report.providers.take_if(|it| it.known.is_empty() && it.total.is_empty());
        }
        let revocable = match &report.oversubscribed {
            Some(revocable) => revocable.clone(),
            None => agent.total.filter(|item| own(item) && item.is_revocable()),
        };
        let provided = match &report.providers {
            Some(providers) => providers.total.clone(),
            None => agent.total.filter(|item| !own(item)),
        };
        let total = agent.total.filter(|item| own(item) && !item.is_revocable()) + revocable + provided;
        let known: BTreeSet<&Vec<u8>> = agent.operations.keys().collect();
        let same_operations = known.into_iter().eq(report.operations.keys());
        if total == agent.total
            && report.providers.is_none()
            && report.version.as_ref().is_none_or(|version| agent.resource_version.as_ref() == Some(version))
            && same_operations
        {
            return;
        }
        let adopted = report.operations.iter().filter(|(uuid, _)| !agent.operations.contains_key(*uuid));
        let adopted: Vec<_> = adopted.map(|(_, operation)| used_by(&operation.info)).collect();
        let claim = Claim::default().covering([&total]).covering(agent.used.values().chain(&adopted));
        if let Err(error) = self.claims.raise(id, &claim) {
            cx.warn(format!("ignoring update of agent {id}: {error}"));
            return;
        }
        let revocable_changed = report.oversubscribed.is_some();
        let providers_changed = report.providers.is_some();
        let Some(agent) = self.agent_mut(id) else { return };
        agent.checkpointed = total.filter(|item| own(item) && item.needs_checkpointing());
        agent.total = total;
        if let Some(version) = report.version {
            agent.resource_version = Some(version);
        }
        if let Some(providers) = report.providers {
            agent.resource_providers = providers.known;
        }
        let used = self.compare_operations(id, report.operations, cx);
        self.send_replayed(id, replayed, cx);
        if !used.is_empty() {
            // Report the adopted operations' resources as used before updating the total, so that they are
            // not offered in between.
            let (agent, total) = (id.clone(), Resources::new());
            cx.allocate(Allocate::AddResourceProvider { agent, total, used });
        }
        let Some(agent) = self.agent(id) else { return };
        // Update the total before rescinding offers, so that stale resources are not offered in between.
        cx.allocate(Allocate::UpdateAgent {
            id: id.clone(),
            info: agent.description(),
            capabilities: None,
            total: Some(agent.total.clone()),
        });
        let affected: Vec<_> = agent
            .offers
            .iter()
            .filter(|offer| {
                providers_changed
                    || revocable_changed
                        && self.state.offers.get(*offer).is_some_and(|offer| {
                            offer.resources.iter().any(|resource| resource.is_revocable())
                        })
            })
            .copied()
            .collect();
        for offer in affected {
            self.return_offer(offer, None, true, cx);
        }
    }

    /// Applies the DESTROY operations that providers have missed to their report, and returns them.
    fn replay_provider_destroys(&mut self, id: &AgentId, report: &mut Report) -> Vec<v1::offer::Operation> {
        let Some(Providers { total, known }) = &mut report.providers else { return Vec::new() };
        let version_of = |volume: &Resource| {
            known.get(volume.to_proto().provider_id.as_ref()?).map(|(_, version)| version)
        };
        let missed =
            self.take_missed_provider_destroys(id, |uuid| report.operations.contains_key(uuid), version_of);
        replay(&missed, total)
    }

    /// Adopts operations sent by a previous master, and reconciles those that the agent did not report.
    /// Returns the resources used by the adopted operations, by framework.
    fn compare_operations(
        &mut self,
        id: &AgentId,
        mut reported: BTreeMap<Vec<u8>, Operation>,
        cx: &mut Step<'_>,
    ) -> BTreeMap<FrameworkId, Resources> {
        let mut used = BTreeMap::new();
        let Some(agent) = self.agent_mut(id) else { return used };
        let (mut missing, mut terminal) = (Vec::new(), Vec::new());
        for (uuid, operation) in agent.operations.clone() {
            let Some(current) = reported.remove(&uuid) else {
                let provider = operation_provider_id(&operation.info).ok().flatten();
                missing.push(UnknownOperation {
                    operation_uuid: Uuid { value: uuid },
                    resource_provider_id: provider.map(Into::into),
                    operation_id: operation.info.id.clone(),
                });
                continue;
            };
            // The converted resources are already part of the new total.
            if is_operation_terminal(current.latest_status.state())
                && !is_operation_terminal(operation.latest_status.state())
            {
                let mut operation = v1::Operation::clone(&operation);
                operation.latest_status = current.latest_status;
                let operation = Arc::new(operation);
                agent.operations.insert(uuid, Arc::clone(&operation));
                terminal.push(operation);
            }
        }
        for operation in terminal {
            self.count_terminal_operation(operation.info.r#type(), operation.latest_status.state());
            self.complete_storage_operation(id, &operation, true, cx);
            self.forward_latest_status(id, &operation, cx);
        }
        for operation in reported.into_values() {
            self.adopt_operation(id, operation, &mut used, cx);
        }
        if let (false, Some(to)) = (missing.is_empty(), self.connected_agent(id)) {
            let message = ReconcileOperationsMessage { operations: missing };
            cx.send(to, ToAgent::ReconcileOperations(message));
        }
        used
    }

    /// Tracks an operation that was sent to the agent before a failover.
    fn adopt_operation(
        &mut self,
        id: &AgentId,
        mut operation: Operation,
        all_used: &mut BTreeMap<FrameworkId, Resources>,
        cx: &mut Step<'_>,
    ) {
        if is_operation_terminal(operation.latest_status.state()) && operation.latest_status.uuid.is_none() {
            // The operation is terminal and needs no acknowledgement.
            return;
        }
        operation.agent_id = Some(id.clone());
        // A completed framework no longer tracks its operations.
        operation.framework_id.take_if(|owner| self.state.completed_frameworks.contains(owner));
        self.track_operation(id, operation.clone());
        if is_operation_terminal(operation.latest_status.state()) {
            self.forward_latest_status(id, &operation, cx);
        } else if let Some(owner) = operation.framework_id {
            let used = used_by(&operation.info);
            self.use_resources(&owner, id, &used);
            if !used.is_empty() {
                *all_used.entry(owner).or_default() += used;
            }
        }
    }

    /// Forwards an operation's latest status. The agent has already sent it once and may not retry for a long
    /// time.
    fn forward_latest_status(&mut self, id: &AgentId, operation: &Operation, cx: &mut Step<'_>) {
        if operation.latest_status.uuid.is_some() {
            self.forward_operation_status(id, &operation.uuid.value, &operation.latest_status, cx);
        }
    }
}
