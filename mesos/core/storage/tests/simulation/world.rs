//! Who there is, what is on its way between them, and what comes next.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use mesos_allocation::Allocation;
use mesos_api::resource_provider::ResourceProviderState;
use mesos_cluster::{Cluster, ConnectionId, Registry, SchedulerEvent};
use mesos_storage::provider::{self, Model};
use mesos_workload::Workload;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use stout::Time;

use crate::checks::Findings;
use crate::faults::Fault;
use crate::framework::Framework;
use crate::parties;
use crate::plugin::Plugin;

/// A run that is not over by then never is.
const STEPS_MAX: usize = 3000;

/// What is in a lane keeps its order, but for the plugin's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lane {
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
}

/// Something for somebody.
#[derive(Debug, Clone)]
#[allow(clippy::large_enum_variant)] // there are few at a time
pub(crate) enum Event {
    Framework(SchedulerEvent),
    Master(mesos_cluster::Input),
    Agent(mesos_workload::Input),
    Provider(provider::Input),
    ProviderSubscribes,
    Write(provider::Write),
    Call(provider::Effect),
    /// With the call, which is made again if the answer is lost.
    Answer(provider::Effect, provider::Input),
}

pub(crate) struct World {
    pub(crate) random: StdRng,
    pub(crate) steps: usize,
    pub(crate) is_traced: bool,
    /// Whether messages were lost without anybody noticing, since the provider last subscribed.
    pub(crate) has_lost_in_silence: bool,
    pub(crate) now: Time,
    pub(crate) lanes: BTreeMap<Lane, VecDeque<Event>>,
    /// They are due when nothing else happens.
    pub(crate) timers: Vec<(Lane, Event)>,
    pub(crate) framework: Framework,
    pub(crate) framework_link: ConnectionId,
    pub(crate) master: Cluster,
    pub(crate) allocator: Allocation,
    pub(crate) registry: Registry,
    pub(crate) agent: Workload,
    pub(crate) agent_link: ConnectionId,
    pub(crate) provider: Model,
    /// Whether the agent has the provider's connection, and whether the provider knows that.
    pub(crate) provider_link: (bool, bool),
    pub(crate) journal: Vec<ResourceProviderState>,
    /// The operations of which the journal has ever said that they have succeeded.
    pub(crate) finished: BTreeSet<String>,
    pub(crate) plugin: Plugin,
}

impl World {
    /// The agent has an id, and the framework one too; it is about to ask for so many disks.
    pub(crate) fn new(seed: u64, disks: usize) -> Self {
        let mut random = StdRng::seed_from_u64(seed);
        let mut world = Self {
            steps: 0,
            is_traced: false,
            has_lost_in_silence: false,
            now: Time::EPOCH,
            lanes: BTreeMap::new(),
            timers: Vec::new(),
            framework: Framework::new(disks),
            framework_link: ConnectionId(0),
            master: parties::master(random.random()),
            allocator: Allocation::new(Default::default()),
            registry: Registry::new(),
            agent: parties::agent(None, random.random()),
            agent_link: ConnectionId(1 << 32),
            provider: parties::provider(&[], random.random()),
            provider_link: (false, false),
            journal: Vec::new(),
            finished: BTreeSet::new(),
            plugin: Plugin::new(),
            random,
        };
        world.inflict(Fault::MasterCrashes);
        while world.step() {}
        world.steps = 0;
        world.send(Lane::ProviderToAgent, Event::ProviderSubscribes);
        world
    }

    pub(crate) fn send(&mut self, lane: Lane, event: Event) {
        self.lanes.entry(lane).or_default().push_back(event);
    }

    /// Runs until time passes without anybody having anything to say.
    pub(crate) fn run(&mut self, mut fault: impl FnMut(&mut Self) -> Option<Fault>) -> Findings {
        let mut quiet_rounds = 0;
        while quiet_rounds < 3 && self.steps < STEPS_MAX {
            if let Some(fault) = fault(self) {
                self.inflict(fault);
                quiet_rounds = 0;
            }
            let asked = self.framework.asked;
            if !self.step() {
                let is_quiet = self.timers.is_empty() && self.framework.open.is_empty();
                quiet_rounds = if is_quiet { quiet_rounds + 1 } else { 0 };
                self.pass_time();
            } else if self.framework.asked != asked {
                quiet_rounds = 0;
            }
        }
        self.check(quiet_rounds == 3)
    }

    fn pass_time(&mut self) {
        self.now += Duration::from_secs(10);
        for (lane, event) in std::mem::take(&mut self.timers) {
            self.send(lane, event);
        }
        self.allocate(mesos_allocation::Input::Tick);
        let calls = self.framework.reconcile();
        self.call_master(calls);
    }

    /// Whether there was anything on its way.
    fn step(&mut self) -> bool {
        self.steps += 1;
        let mut busy: Vec<_> = self.lanes.iter_mut().filter(|(_, events)| !events.is_empty()).collect();
        if busy.is_empty() {
            return false;
        }
        let (lane, events) = busy.swap_remove(self.random.random_range(0..busy.len()));
        let at = if *lane == Lane::Plugin { self.random.random_range(0..events.len()) } else { 0 };
        let event = events.remove(at).expect("the lane is not empty");
        if self.is_traced {
            println!("{} {event:?}", self.steps);
        }
        self.deliver(event);
        true
    }
}
