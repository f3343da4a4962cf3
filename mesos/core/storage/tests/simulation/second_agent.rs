//! A second agent whose provider sees the same storage system. An operator creates and destroys volumes through
//! it. Its resources are not offered to the framework, so the agent only registers and relays claims.

use mesos_api::ext::v1::StorageCall;
use mesos_api::json::from_str;
use mesos_cluster::{ConnectionId, ToAgent};
use mesos_storage::disks::volume_id;
use mesos_storage::provider::{Effect, Input};
use mesos_workload::{self as agent, Phase, Workload};
use rand::RngExt;

use crate::components::{self, claim_event};
use crate::faults::registration;
use crate::provider::Provider;
use crate::world::{Event, Queue, World};

/// The number of volumes that the operator asks for.
const VOLUMES: usize = 4;

pub(crate) struct SecondAgent {
    agent: Workload,
    pub(crate) link: ConnectionId,
    pub(crate) provider: Provider,
    asked: usize,
}

/// An event on the second agent.
#[derive(Debug, Clone)]
#[allow(clippy::large_enum_variant)] // only a few exist at a time
pub(crate) enum SecondEvent {
    Register,
    FromMaster(ToAgent),
    Provider(Input),
    Effect(Effect),
}

impl World {
    pub(crate) fn add_second_agent(&mut self) {
        let (agent, provider) =
            (components::agent(None, self.random.random()), Provider::new("second", self.random.random()));
        self.second = Some(SecondAgent { agent, link: ConnectionId(2 << 32), provider, asked: 0 });
        self.restart_second_agent(false);
    }

    /// Restarts the provider and reconnects the agent, at once or after a long absence.
    pub(crate) fn restart_second_agent(&mut self, is_away: bool) {
        let Some(second) = &mut self.second else { return };
        second.provider.restart(self.random.random());
        second.provider.claim = None;
        self.clear([Queue::InSecond, Queue::SecondPlugin]);
        self.reconnect_second_agent(is_away);
        self.send(Queue::InSecond, Event::Second(SecondEvent::Provider(Input::Subscribed("second".into()))));
    }

    pub(crate) fn reconnect_second_agent(&mut self, is_away: bool) {
        let Some(second) = &mut self.second else { return };
        second.agent.apply(agent::Input::Disconnected, self.now, &mut Vec::new());
        let link = second.link;
        second.link.0 += 1;
        self.apply_to_master(mesos_cluster::Input::AgentDisconnected(link));
        self.clear([Queue::SecondToMaster, Queue::MasterToSecond]);
        match is_away {
            true => self.timers.push((Queue::SecondToMaster, Event::Second(SecondEvent::Register))),
            false => self.send(Queue::SecondToMaster, Event::Second(SecondEvent::Register)),
        }
    }

    /// Creates a volume or, once there are enough, destroys one.
    pub(crate) fn call_second_agent(&mut self) {
        let Some(second) = &mut self.second else { return };
        second.asked += 1;
        let own = second.provider.model.total().iter().find(|disk| disk.volume_name().is_some());
        let call = match own.and_then(volume_id).filter(|_| second.asked > VOLUMES) {
            Some(id) => {
                self.framework.released.insert(id.to_owned());
                format!(r#"{{"type":"DESTROY_VOLUME","destroy_volume":{{"volume_id":"{id}"}}}}"#)
            }
            None if second.asked > VOLUMES => return,
            None => format!(
                r#"{{"type":"CREATE_VOLUME","create_volume":{{"name":"n{}","profile":"fs","bytes":2097152,"role":"r"}}}}"#,
                second.asked
            ),
        };
        let call: StorageCall = from_str(&call).unwrap();
        let request = Input::Request(self.random.random::<[u8; 16]>().into(), Box::new(call), None);
        self.send(Queue::InSecond, Event::Second(SecondEvent::Provider(request)));
    }

    pub(crate) fn deliver_to_second(&mut self, event: SecondEvent) {
        let Some(second) = &mut self.second else { return };
        let input = match event {
            SecondEvent::Register => {
                let input = registration(&second.agent, second.link, "10.0.0.2");
                return self.apply_to_master(input);
            }
            SecondEvent::FromMaster(ToAgent::Registered(it)) => return self.second_registered(it.slave_id),
            SecondEvent::FromMaster(ToAgent::Reregistered(it)) => return self.second_registered(it.slave_id),
            SecondEvent::FromMaster(ToAgent::VolumesClaimed(it)) => second.provider.claimed(it),
            SecondEvent::FromMaster(_) => None,
            SecondEvent::Provider(input) => Some(input),
            SecondEvent::Effect(Effect::Write(write)) => {
                second.provider.write(write);
                return self.send(Queue::InSecond, Event::Second(SecondEvent::Provider(Input::Written)));
            }
            SecondEvent::Effect(call) => {
                let response = self.plugin.respond(&call, &self.framework.released).expect("a response");
                return self.send(Queue::SecondPlugin, Event::Second(SecondEvent::Provider(response)));
            }
        };
        for effect in input.map(|input| second.provider.model.apply(input)).unwrap_or_default() {
            self.perform_on_second(effect);
        }
    }

    fn perform_on_second(&mut self, effect: Effect) {
        let Some(SecondAgent { provider, .. }) = &mut self.second else { return };
        match effect {
            Effect::State(state) => {
                provider.offered.clear();
                provider.offer(&state.resources);
                self.state_updates += 1;
            }
            Effect::Claim { claims, creating } => {
                provider.set_claims(claims, creating);
                self.send_second_claims();
            }
            Effect::After(_, timer) => {
                self.timers
                    .push((Queue::InSecond, Event::Second(SecondEvent::Provider(Input::Timer(timer)))));
            }
            Effect::Respond(..) | Effect::Warn(_) => {}
            Effect::Write(_) => self.send(Queue::InSecond, Event::Second(SecondEvent::Effect(effect))),
            call => self.send(Queue::SecondPlugin, Event::Second(SecondEvent::Effect(call))),
        }
    }

    fn second_registered(&mut self, id: mesos_api::v1::AgentId) {
        let Some(second) = &mut self.second else { return };
        second.agent.apply(agent::Input::Registered(id), self.now, &mut Vec::new());
        self.send_second_claims();
    }

    fn send_second_claims(&mut self) {
        let second = self.second.as_ref().filter(|second| second.agent.phase() == Phase::Running);
        if let Some(event) = second.and_then(|second| claim_event(&second.provider, second.link)) {
            self.send(Queue::SecondToMaster, event);
        }
    }
}
