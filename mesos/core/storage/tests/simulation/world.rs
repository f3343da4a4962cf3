//! The simulated components, the messages in flight between them, and the scheduling of steps.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use mesos_allocation::Allocation;
use mesos_api::ext::v1::VolumesClaimedMessage;
use mesos_cluster::{Cluster, ConnectionId, Registry, SchedulerEvent};
use mesos_storage::provider::{self, Timer};
use mesos_workload::Workload;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use stout::Time;

use crate::checks::Findings;
use crate::components;
use crate::faults::Fault;
use crate::framework::Framework;
use crate::plugin::Plugin;
use crate::provider::Provider;
use crate::second_agent::{SecondAgent, SecondEvent};

/// The step limit, after which a run is considered not to terminate.
const STEPS_MAX: usize = 6000;

/// An event queue. All queues except the plugins' preserve order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Queue {
    FrameworkToMaster,
    MasterToFramework,
    MasterToAgent,
    AgentToMaster,
    AgentToProvider,
    ProviderToAgent,
    InMaster,
    InAgent,
    InProvider,
    Plugin,
    SecondToMaster,
    MasterToSecond,
    InSecond,
    SecondPlugin,
}

/// An event to deliver to a component.
#[derive(Debug, Clone)]
#[allow(clippy::large_enum_variant)] // only a few exist at a time
pub(crate) enum Event {
    Framework(SchedulerEvent),
    Master(mesos_cluster::Input),
    Agent(mesos_workload::Input),
    Provider(provider::Input),
    ProviderSubscribes,
    Write(provider::Write),
    Call(provider::Effect),
    /// A plugin response, with the call to retry if the response is lost.
    Response(provider::Effect, provider::Input),
    Claimed(VolumesClaimedMessage),
    Second(SecondEvent),
}

impl Event {
    /// Returns whether this is a timer of the periodic refresh, which never stops.
    fn is_periodic(&self) -> bool {
        let (Self::Provider(input) | Self::Second(SecondEvent::Provider(input))) = self else { return false };
        matches!(input, provider::Input::Timer(Timer::Refresh(_) | Timer::RoundTimeout(_)))
    }
}

pub(crate) struct World {
    pub(crate) random: StdRng,
    pub(crate) steps: usize,
    pub(crate) is_traced: bool,
    /// Whether messages were silently lost since the provider last subscribed.
    pub(crate) has_silent_loss: bool,
    pub(crate) now: Time,
    pub(crate) queues: BTreeMap<Queue, VecDeque<Event>>,
    /// Pending timers, which fire when all queues are empty.
    pub(crate) timers: Vec<(Queue, Event)>,
    pub(crate) framework: Framework,
    pub(crate) framework_link: ConnectionId,
    pub(crate) master: Cluster,
    pub(crate) allocator: Allocation,
    pub(crate) registry: Registry,
    pub(crate) agent: Workload,
    pub(crate) agent_link: ConnectionId,
    pub(crate) provider: Provider,
    /// Whether the agent has accepted the provider's connection, and whether the provider has received the
    /// confirmation.
    pub(crate) provider_link: (bool, bool),
    pub(crate) second: Option<SecondAgent>,
    /// The number of state updates that the providers have sent.
    pub(crate) state_updates: usize,
    /// The volumes that both providers offered at the same time.
    pub(crate) offered_twice: BTreeSet<String>,
    /// The operations that the journal has ever recorded as finished.
    pub(crate) finished: BTreeSet<String>,
    pub(crate) plugin: Plugin,
}

impl World {
    /// Creates a world in which the agent and the framework are registered, and the framework is about to
    /// request `disks` disks.
    pub(crate) fn new(seed: u64, disks: usize) -> Self {
        let mut random = StdRng::seed_from_u64(seed);
        let mut world = Self {
            steps: 0,
            is_traced: false,
            has_silent_loss: false,
            now: Time::EPOCH,
            queues: BTreeMap::new(),
            timers: Vec::new(),
            framework: Framework::new(disks),
            framework_link: ConnectionId(0),
            master: components::master(random.random()),
            allocator: Allocation::new(Default::default()),
            registry: Registry::new(),
            agent: components::agent(None, random.random()),
            agent_link: ConnectionId(1 << 32),
            provider: Provider::new(components::PROVIDER, random.random()),
            provider_link: (false, false),
            second: None,
            state_updates: 0,
            offered_twice: BTreeSet::new(),
            finished: BTreeSet::new(),
            plugin: Plugin::new(),
            random,
        };
        world.inject(Fault::MasterCrashes);
        while world.step() {}
        world.steps = 0;
        world.send(Queue::ProviderToAgent, Event::ProviderSubscribes);
        world
    }

    pub(crate) fn send(&mut self, queue: Queue, event: Event) {
        self.queues.entry(queue).or_default().push_back(event);
    }

    /// Runs until time can advance without producing any more work.
    pub(crate) fn run(&mut self, mut fault: impl FnMut(&mut Self) -> Option<Fault>) -> Findings {
        let mut quiet_rounds = 0;
        while quiet_rounds < 3 && self.steps < STEPS_MAX {
            if let Some(fault) = fault(self) {
                self.inject(fault);
                quiet_rounds = 0;
            }
            let activity = (self.framework.asked, self.state_updates);
            if !self.step() {
                let is_quiet =
                    self.timers.iter().all(|(_, it)| it.is_periodic()) && self.framework.open.is_empty();
                quiet_rounds = if is_quiet { quiet_rounds + 1 } else { 0 };
                self.pass_time();
            } else if (self.framework.asked, self.state_updates) != activity {
                quiet_rounds = 0;
            }
        }
        self.check(quiet_rounds == 3)
    }

    pub(crate) fn fire_timers(&mut self) {
        for (queue, event) in std::mem::take(&mut self.timers) {
            self.send(queue, event);
        }
    }

    fn pass_time(&mut self) {
        self.now += Duration::from_secs(10);
        self.fire_timers();
        self.allocate(mesos_allocation::Input::Tick);
        let calls = self.framework.reconcile();
        self.call_master(calls);
    }

    /// Delivers one event. Returns whether any was in flight.
    fn step(&mut self) -> bool {
        self.steps += 1;
        let mut busy: Vec<_> = self.queues.iter_mut().filter(|(_, events)| !events.is_empty()).collect();
        if busy.is_empty() {
            return false;
        }
        let (queue, events) = busy.swap_remove(self.random.random_range(0..busy.len()));
        let at = if matches!(queue, Queue::Plugin | Queue::SecondPlugin) {
            self.random.random_range(0..events.len())
        } else {
            0
        };
        let event = events.remove(at).expect("the lane is not empty");
        if self.is_traced {
            println!("{} {event:?}", self.steps);
        }
        self.deliver(event);
        if let Some(second) = &self.second {
            // A volume that was deleted after it was listed is offered until the next refresh.
            let exists = |id: &&String| self.plugin.volumes.values().any(|volume| volume.id == **id);
            let both = self.provider.offered.intersection(&second.provider.offered);
            self.offered_twice.extend(both.filter(exists).cloned());
        }
        true
    }
}
