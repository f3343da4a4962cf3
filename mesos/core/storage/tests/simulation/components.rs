//! Simulated actors that turn the effects of each model into messages.

use mesos_api::v1::resource_provider::call::UpdateState;
use mesos_api::v1::scheduler::Call;
use mesos_api::v1::{AgentId, AgentInfo, MasterInfo, OperationState, ResourceProviderInfo};
use mesos_cluster::{self as master, Cluster, ConnectionId, FromAgent, ToAgent};
use mesos_resources::Resources;
use mesos_storage::provider::{self, Write};
use mesos_workload::{self as agent, Phase, ProviderState, ToProvider, Workload};

use crate::provider::Provider;
use crate::second_agent::SecondEvent;
use crate::world::{Event, Queue, World};

pub(crate) const PROVIDER: &str = "provider";

pub(crate) fn master(seed: u64) -> Cluster {
    let mut options = master::Options::new(MasterInfo { id: format!("{seed:x}"), ..Default::default() });
    options.seed = seed;
    Cluster::new(options)
}

/// Creates an agent that recovers only its ID. Unlike a real agent, it does not even remember the operations
/// that it dropped.
pub(crate) fn agent(id: Option<AgentId>, seed: [u8; 32]) -> Workload {
    let resources = "cpus:1;mem:1024".parse::<Resources>().unwrap().to_protos();
    let mut options = agent::Options::new("/work", "10.0.0.1:5051");
    options.resource_providers = true;
    let mut agent = Workload::new(
        options,
        AgentInfo { id, resources, hostname: "host".into(), ..Default::default() },
        seed,
    );
    agent.reconnect(&mut Vec::new());
    agent
}

/// Returns the message with a provider's latest claims.
pub(crate) fn claim_event(provider: &Provider, from: ConnectionId) -> Option<Event> {
    let message = Box::new(FromAgent::ClaimVolumes(provider.claim.clone()?));
    Some(Event::Master(master::Input::Agent { from, message }))
}

/// Returns the agent input for a provider's state update.
pub(crate) fn provided(id: &str, state: UpdateState) -> agent::Input {
    agent::Input::Provider(Box::new(ProviderState {
        info: ResourceProviderInfo { id: Some(id.into()), ..Default::default() },
        version: state.resource_version_uuid,
        total: Resources::from_protos(state.resources).unwrap(),
        operations: state.operations.into_iter().map(|it| (it.uuid.value.clone(), it)).collect(),
    }))
}

impl World {
    pub(crate) fn deliver(&mut self, event: Event) {
        match event {
            Event::Framework(event) => {
                let calls = self.framework.handle_event(event);
                self.call_master(calls);
            }
            Event::Master(input) => self.apply_to_master(input),
            Event::Agent(input) => self.apply_to_agent(input),
            Event::Provider(input) | Event::Response(_, input) => self.apply_to_provider(input),
            Event::ProviderSubscribes => {
                self.provider_link.0 = true;
                self.send(
                    Queue::AgentToProvider,
                    Event::Provider(provider::Input::Subscribed(PROVIDER.into())),
                );
            }
            Event::Write(write) => self.write(write),
            Event::Call(call) => {
                if let Some(response) = self.plugin.respond(&call, &self.framework.released) {
                    self.send(Queue::Plugin, Event::Response(call, response));
                }
            }
            Event::Claimed(response) => {
                self.provider.claimed(response).into_iter().for_each(|input| self.apply_to_provider(input));
            }
            Event::Second(event) => self.deliver_to_second(event),
        }
    }

    pub(crate) fn call_master(&mut self, calls: impl IntoIterator<Item = Call>) {
        for call in calls {
            let input = master::Input::Call { from: self.framework_link, call: Box::new(call) };
            self.send(Queue::FrameworkToMaster, Event::Master(input));
        }
    }

    pub(crate) fn apply_to_master(&mut self, input: master::Input) {
        use master::{Effect, Input};
        let mut effects = Vec::new();
        self.master.apply(input, self.now, &mut effects);
        let mut responses = Vec::new();
        for effect in effects {
            match effect {
                Effect::Scheduler { to, event } if to == self.framework_link => {
                    self.send(Queue::MasterToFramework, Event::Framework(*event));
                }
                Effect::Agent { to, message } if to == self.agent_link => self.send_to_agent(*message),
                Effect::Agent { to, message } if self.second.as_ref().is_some_and(|it| it.link == to) => {
                    self.send(Queue::MasterToSecond, Event::Second(SecondEvent::FromMaster(*message)));
                }
                Effect::Allocate(input) => self.allocate(input),
                Effect::Registry { token, operation } => {
                    let result = self.registry.apply(operation).map(drop).map_err(|error| error.to_string());
                    responses.push(Input::RegistryDone { token, result });
                }
                Effect::Authorize { token, auth_requests, .. } => {
                    responses.push(Input::Authorized { token, allowed: vec![true; auth_requests.len()] });
                }
                Effect::Log(_, text) if self.is_traced => println!("  master: {text}"),
                _ => {}
            }
        }
        responses.into_iter().for_each(|response| self.apply_to_master(response));
    }

    pub(crate) fn allocate(&mut self, input: mesos_allocation::Input) {
        let mut outputs = Vec::new();
        self.allocator.accept(input, self.now, &mut outputs);
        if self.allocator.is_run_due() {
            self.allocator.run(self.now, &mut outputs);
        }
        for output in outputs {
            self.send(Queue::InMaster, Event::Master(master::Input::Allocation(output)));
        }
    }

    fn send_to_agent(&mut self, message: ToAgent) {
        let input = match message {
            ToAgent::Registered(it) => agent::Input::Registered(it.slave_id),
            ToAgent::Reregistered(it) => agent::Input::Registered(it.slave_id),
            ToAgent::ApplyOperation(it) => agent::Input::ApplyOperation(it),
            ToAgent::AcknowledgeOperation(it) => agent::Input::AcknowledgeOperation(it),
            ToAgent::ReconcileOperations(it) => agent::Input::ReconcileOperations(it),
            ToAgent::VolumesClaimed(it) => return self.send(Queue::MasterToAgent, Event::Claimed(it)),
            ToAgent::UpdateFramework(_) => return,
            other => panic!("the agent does not expect {other:?}"),
        };
        self.send(Queue::MasterToAgent, Event::Agent(input));
    }

    pub(crate) fn apply_to_agent(&mut self, input: agent::Input) {
        use agent::{Effect, Input};
        let mut effects = Vec::new();
        let is_registration = matches!(input, Input::Registered(_));
        self.agent.apply(input, self.now, &mut effects);
        let from = self.agent_link;
        let from_agent = |message| Event::Master(master::Input::Agent { from, message: Box::new(message) });
        for effect in effects {
            match effect {
                Effect::UpdateResources(it) => {
                    self.send(Queue::AgentToMaster, from_agent(FromAgent::Update(*it)))
                }
                Effect::OperationStatus(it) => {
                    self.send(Queue::AgentToMaster, from_agent(FromAgent::OperationUpdate(*it)))
                }
                Effect::ToProvider(id, word) if id.value == PROVIDER && self.provider_link.0 => {
                    let input = match word {
                        ToProvider::Apply(it) => provider::Input::Apply(it),
                        ToProvider::Acknowledge(it) => provider::Input::Acknowledged(it),
                        ToProvider::Reconcile(it) => provider::Input::Reconcile(it),
                    };
                    self.send(Queue::AgentToProvider, Event::Provider(input));
                }
                Effect::SyncResources { resources, .. } => {
                    self.send(
                        Queue::InAgent,
                        Event::Agent(Input::ResourcesSynced { resources, outcome: Ok(()) }),
                    );
                }
                Effect::After(_, input) => self.timers.push((Queue::InAgent, Event::Agent(*input))),
                _ => {}
            }
        }
        if is_registration {
            self.send_claims();
        }
    }

    fn send_claims(&mut self) {
        let event =
            claim_event(&self.provider, self.agent_link).filter(|_| self.agent.phase() == Phase::Running);
        event.into_iter().for_each(|event| self.send(Queue::AgentToMaster, event));
    }

    pub(crate) fn apply_to_provider(&mut self, input: provider::Input) {
        use provider::{Effect, Input};
        self.provider_link.1 |= matches!(input, Input::Subscribed(_));
        for effect in self.provider.model.apply(input) {
            match effect {
                Effect::State(_) | Effect::Status(_) if !self.provider_link.1 => {}
                Effect::State(state) => {
                    self.provider.offered.clear();
                    self.provider.offer(&state.resources);
                    self.state_updates += 1;
                    self.send(Queue::ProviderToAgent, Event::Agent(provided(PROVIDER, state)))
                }
                Effect::Status(it) => {
                    self.provider.offer(&it.status.converted_resources);
                    self.send(
                        Queue::ProviderToAgent,
                        Event::Agent(agent::Input::ProviderStatus(PROVIDER.into(), it)),
                    );
                }
                Effect::Write(write) => self.send(Queue::InProvider, Event::Write(write)),
                Effect::After(_, timer) => {
                    self.timers.push((Queue::InProvider, Event::Provider(Input::Timer(timer))))
                }
                Effect::Claim { claims, creating } => {
                    self.provider.set_claims(claims, creating);
                    self.send_claims();
                }
                Effect::RefusePublish(..) | Effect::Warn(_) => {}
                call => self.send(Queue::Plugin, Event::Call(call)),
            }
        }
    }

    fn write(&mut self, write: Write) {
        let finished = self
            .provider
            .write(write)
            .operations
            .iter()
            .filter(|it| it.latest_status.state() == OperationState::OperationFinished);
        self.finished.extend(finished.map(|it| it.info.id.clone().unwrap().value));
        self.send(Queue::InProvider, Event::Provider(provider::Input::Written));
    }
}
