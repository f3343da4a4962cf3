//! Fault injection.
//!
//! Any message can be lost when its connection breaks, as with TCP. Status updates and acknowledgements can
//! also be lost silently.

use mesos_allocation::Allocation;
use mesos_api::v1::resource_provider::call::UpdateState;
use mesos_cluster::{
    self as master, AgentPeer, FromAgent, ReportReader, SchedulerEvent, SchedulerPeer, Subscribe,
};
use mesos_storage::provider;
use mesos_workload::{self as agent, Registration};
use rand::RngExt;
use rand::rngs::StdRng;

use crate::parties::{self, PROVIDER};
use crate::world::{Event, Lane, World};

#[derive(Debug, Clone, Copy)]
pub(crate) enum Fault {
    MasterCrashes,
    AgentCrashes,
    ProviderCrashes,
    PluginCrashes,
    FrameworkIsCutOff,
    AgentIsCutOff,
    ProviderIsCutOff,
    MessagesAreLost,
    MessagesAreDoubled,
    PluginRefuses,
    /// This and the next variant are not faults, but their effects race with operations in flight.
    OtherProviderSpeaks,
    ProfileIsAdded,
}

use Fault::*;

impl Fault {
    pub(crate) const CRASHES: [Fault; 4] = [MasterCrashes, AgentCrashes, ProviderCrashes, PluginCrashes];

    pub(crate) fn draw(random: &mut StdRng) -> Self {
        let kinds: [&[Fault]; 5] = [
            &Self::CRASHES,
            &[FrameworkIsCutOff, AgentIsCutOff, ProviderIsCutOff],
            &[PluginRefuses, OtherProviderSpeaks, ProfileIsAdded],
            &[MessagesAreLost],
            &[MessagesAreDoubled],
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

impl World {
    pub(crate) fn inflict(&mut self, fault: Fault) {
        if self.is_traced {
            println!("{fault:?}");
        }
        match fault {
            MasterCrashes => {
                self.clear([Lane::InMaster]);
                self.master = parties::master(self.random.random());
                self.allocator = Allocation::new(Default::default());
                self.tell_master(master::Input::Recovered(Box::new(self.registry.clone())));
                self.reconnect_agent();
                self.reconnect_framework();
            }
            AgentCrashes => {
                self.clear([Lane::InAgent]);
                self.agent = parties::agent(self.agent.info().id.clone(), self.random.random());
                self.reconnect_agent();
                self.inflict(ProviderCrashes);
            }
            ProviderCrashes => {
                self.clear([Lane::InProvider, Lane::Plugin]);
                self.provider = parties::provider(&self.journal, self.random.random());
                self.reconnect_provider();
            }
            PluginCrashes => {
                for event in self.lanes.entry(Lane::Plugin).or_default() {
                    if let Event::Answer(call, _) = event {
                        *event = Event::Call(call.clone());
                    }
                }
            }
            FrameworkIsCutOff => self.reconnect_framework(),
            AgentIsCutOff => self.reconnect_agent(),
            ProviderIsCutOff => self.reconnect_provider(),
            MessagesAreLost => {
                self.has_lost_in_silence = true;
                for events in self.lanes.values_mut() {
                    events.retain(|event| !is_feedback(event) || self.random.random());
                }
            }
            MessagesAreDoubled => {
                for events in self.lanes.values_mut() {
                    let next =
                        events.front().filter(|event| is_feedback(event) || is_request(event)).cloned();
                    next.into_iter().for_each(|event| events.push_front(event));
                }
            }
            PluginRefuses => self.plugin.refuses = true,
            OtherProviderSpeaks => {
                let state = UpdateState { resource_version_uuid: [1; 16].into(), ..Default::default() };
                self.tell_agent(parties::provided("other", state));
            }
            ProfileIsAdded => {
                self.tell_provider(provider::Input::Profiles(parties::profiles(&["fs", "full"])))
            }
        }
    }

    fn clear<const N: usize>(&mut self, lanes: [Lane; N]) {
        self.lanes.retain(|lane, _| !lanes.contains(lane));
        self.timers.retain(|(lane, _)| !lanes.contains(lane));
    }

    fn reconnect_framework(&mut self) {
        self.tell_master(master::Input::SchedulerDisconnected(self.framework_link));
        self.clear([Lane::FrameworkToMaster, Lane::MasterToFramework]);
        self.framework_link.0 += 1;
        let (peer, subscribe) =
            (SchedulerPeer::Http(self.framework_link), Box::new(self.framework.subscribe()));
        let input = master::Input::Subscribe(Subscribe { peer, principal: None, subscribe, force: true });
        self.send(Lane::FrameworkToMaster, Event::Master(input));
    }

    fn reconnect_agent(&mut self) {
        self.tell_master(master::Input::AgentDisconnected(self.agent_link));
        self.tell_agent(agent::Input::Disconnected);
        self.clear([Lane::AgentToMaster, Lane::MasterToAgent]);
        self.agent_link.0 += 1;
        let peer = AgentPeer {
            connection: self.agent_link,
            pid: "slave(1)@10.0.0.1:5051".into(),
            ip: "10.0.0.1".into(),
        };
        let input = match self.agent.registration("1.5.0") {
            Registration::First(message) => master::Input::RegisterAgent { peer, principal: None, message },
            Registration::Again(message) => {
                let report = ReportReader::default().read(&mesos_api::protobuf::encode(&*message).into());
                master::Input::ReregisterAgent { peer, principal: None, report: report.map(Box::new) }
            }
        };
        self.send(Lane::AgentToMaster, Event::Master(input));
    }

    fn reconnect_provider(&mut self) {
        self.provider_link = (false, false);
        self.has_lost_in_silence = false;
        self.clear([Lane::AgentToProvider, Lane::ProviderToAgent]);
        self.tell_provider(provider::Input::Disconnected);
        self.send(Lane::ProviderToAgent, Event::Agent(agent::Input::ProviderGone(PROVIDER.into())));
        self.send(Lane::ProviderToAgent, Event::ProviderSubscribes);
    }
}
