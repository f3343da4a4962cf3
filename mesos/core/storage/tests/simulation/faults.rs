//! Fault injection.
//!
//! Any message can be lost when its connection breaks, as with TCP. Status updates and acknowledgements can
//! also be lost silently.

use mesos_allocation::Allocation;
use mesos_api::v1::resource_provider::call::UpdateState;
use mesos_api::v1::resource_provider::event::PublishResources;
use mesos_cluster::{
    self as master, AgentPeer, ConnectionId, FromAgent, ReportReader, SchedulerEvent, SchedulerPeer,
    Subscribe,
};
use mesos_storage::provider;
use mesos_workload::{self as agent, RegistrationMessage, Workload};
use rand::RngExt;
use rand::rngs::StdRng;

use crate::components::{self, PROVIDER};
use crate::plugin::BROKEN;
use crate::provider::profiles;
use crate::world::{Event, Queue, World};

#[derive(Debug, Clone, Copy)]
pub(crate) enum Fault {
    MasterCrashes,
    AgentCrashes,
    ProviderCrashes,
    PluginCrashes,
    FrameworkDisconnects,
    AgentDisconnects,
    ProviderDisconnects,
    MessagesAreLost,
    MessagesAreDuplicated,
    PluginRefuses,
    /// The plugin's calls in flight take until the next timers fire.
    PluginStalls,
    TimersFireEarly,
    MountsVanish,
    SecondAgentRestarts,
    SecondAgentIsAway,
    /// This and the following variants are not faults, but their effects race with operations in flight.
    OtherProviderUpdates,
    ProfileIsAdded,
    TaskStarts,
    OperatorCalls,
}

use Fault::*;

impl Fault {
    pub(crate) const CRASHES: [Fault; 4] = [MasterCrashes, AgentCrashes, ProviderCrashes, PluginCrashes];

    pub(crate) fn random(random: &mut StdRng) -> Self {
        let kinds: [&[Fault]; 8] = [
            &Self::CRASHES,
            &[FrameworkDisconnects, AgentDisconnects, ProviderDisconnects],
            &[PluginRefuses, OtherProviderUpdates, ProfileIsAdded],
            &[PluginStalls, TimersFireEarly, SecondAgentRestarts, SecondAgentIsAway],
            &[MountsVanish, TaskStarts],
            &[OperatorCalls],
            &[MessagesAreLost],
            &[MessagesAreDuplicated],
        ];
        let kind = kinds[random.random_range(0..kinds.len())];
        kind[random.random_range(0..kind.len())]
    }
}

/// Returns whether the event is a status update or an acknowledgement.
fn is_feedback(event: &Event) -> bool {
    match event {
        Event::Framework(event) => matches!(event, SchedulerEvent::OperationUpdate(_)),
        Event::Master(master::Input::Call { call, .. }) => call.acknowledge_operation_status.is_some(),
        Event::Master(master::Input::Agent { message, .. }) => {
            matches!(**message, FromAgent::OperationUpdate(_))
        }
        Event::Agent(agent::Input::ProviderStatus(..) | agent::Input::AcknowledgeOperation(_))
        | Event::Provider(provider::Input::Acknowledged(_)) => true,
        _ => false,
    }
}

fn is_request(event: &Event) -> bool {
    matches!(
        event,
        Event::Agent(agent::Input::ApplyOperation(_) | agent::Input::ReconcileOperations(_))
            | Event::Provider(provider::Input::Apply(_) | provider::Input::Reconcile(_))
    )
}

/// Returns an agent's registration or reregistration.
pub(crate) fn registration(agent: &Workload, connection: ConnectionId, ip: &str) -> master::Input {
    let peer = AgentPeer { connection, pid: format!("slave(1)@{ip}:5051"), ip: ip.into() };
    match agent.registration("1.5.0") {
        RegistrationMessage::Register(message) => {
            master::Input::RegisterAgent { peer, principal: None, message, announcement: None }
        }
        RegistrationMessage::Reregister(message) => {
            let report = ReportReader::default().read(&mesos_api::protobuf::encode(&*message).into());
            master::Input::ReregisterAgent { peer, principal: None, report: report.map(Box::new) }
        }
    }
}

impl World {
    pub(crate) fn inject(&mut self, fault: Fault) {
        if self.is_traced {
            println!("{fault:?}");
        }
        match fault {
            MasterCrashes => {
                self.clear([Queue::InMaster]);
                self.master = components::master(self.random.random());
                self.allocator = Allocation::new(Default::default());
                self.apply_to_master(master::Input::Recovered(Box::new(self.registry.clone())));
                self.reconnect_agent();
                let is_away = self.random.random();
                self.reconnect_second_agent(is_away);
                self.reconnect_framework();
            }
            AgentCrashes => {
                self.clear([Queue::InAgent]);
                self.provider.claim = None;
                self.agent = components::agent(self.agent.info().id.clone(), self.random.random());
                self.reconnect_agent();
                self.inject(ProviderCrashes);
            }
            ProviderCrashes => {
                self.clear([Queue::InProvider, Queue::Plugin]);
                self.provider.restart(self.random.random());
                self.reconnect_provider();
            }
            PluginCrashes => {
                for event in self.queues.entry(Queue::Plugin).or_default() {
                    if let Event::Response(call, _) = event {
                        *event = Event::Call(call.clone());
                    }
                }
            }
            FrameworkDisconnects => self.reconnect_framework(),
            AgentDisconnects => self.reconnect_agent(),
            ProviderDisconnects => self.reconnect_provider(),
            MessagesAreLost => {
                self.has_silent_loss = true;
                for events in self.queues.values_mut() {
                    events.retain(|event| !is_feedback(event) || self.random.random());
                }
            }
            MessagesAreDuplicated => {
                for events in self.queues.values_mut() {
                    let next =
                        events.front().filter(|event| is_feedback(event) || is_request(event)).cloned();
                    next.into_iter().for_each(|event| events.push_front(event));
                }
            }
            PluginRefuses => self.plugin.refuses = true,
            OtherProviderUpdates => {
                let state = UpdateState { resource_version_uuid: [1; 16].into(), ..Default::default() };
                self.apply_to_agent(components::provided("other", state));
            }
            ProfileIsAdded => {
                self.apply_to_provider(provider::Input::Profiles(profiles(&["fs", "full", BROKEN])))
            }
            PluginStalls => {
                let calls = self.queues.remove(&Queue::Plugin).unwrap_or_default();
                self.timers.extend(calls.into_iter().map(|call| (Queue::Plugin, call)));
            }
            TimersFireEarly => self.fire_timers(),
            MountsVanish => self.plugin.mounts.vanish(),
            SecondAgentRestarts => self.restart_second_agent(false),
            SecondAgentIsAway => self.restart_second_agent(true),
            OperatorCalls => self.call_second_agent(),
            TaskStarts => {
                let resources = self.agent.total_with_providers().persistent_volumes().to_protos();
                let publish = provider::Input::Publish(PublishResources { resources, ..Default::default() });
                self.send(Queue::AgentToProvider, Event::Provider(publish));
            }
        }
    }

    pub(crate) fn clear<const N: usize>(&mut self, queues: [Queue; N]) {
        self.queues.retain(|queue, _| !queues.contains(queue));
        self.timers.retain(|(queue, _)| !queues.contains(queue));
    }

    fn reconnect_framework(&mut self) {
        self.apply_to_master(master::Input::SchedulerDisconnected(self.framework_link));
        self.clear([Queue::FrameworkToMaster, Queue::MasterToFramework]);
        self.framework_link.0 += 1;
        let (peer, subscribe) =
            (SchedulerPeer::Http(self.framework_link), Box::new(self.framework.subscribe()));
        let input = master::Input::Subscribe(Subscribe { peer, principal: None, subscribe, force: true });
        self.send(Queue::FrameworkToMaster, Event::Master(input));
    }

    fn reconnect_agent(&mut self) {
        self.apply_to_master(master::Input::AgentDisconnected(self.agent_link));
        self.apply_to_agent(agent::Input::Disconnected);
        self.clear([Queue::AgentToMaster, Queue::MasterToAgent]);
        self.agent_link.0 += 1;
        let input = registration(&self.agent, self.agent_link, "10.0.0.1");
        self.send(Queue::AgentToMaster, Event::Master(input));
    }

    fn reconnect_provider(&mut self) {
        self.provider_link = (false, false);
        self.has_silent_loss = false;
        self.clear([Queue::AgentToProvider, Queue::ProviderToAgent]);
        self.apply_to_provider(provider::Input::Disconnected);
        self.send(Queue::ProviderToAgent, Event::Agent(agent::Input::ProviderDisconnected(PROVIDER.into())));
        self.send(Queue::ProviderToAgent, Event::ProviderSubscribes);
    }
}
