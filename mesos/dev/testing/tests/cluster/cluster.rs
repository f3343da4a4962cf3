//! The machines of a simulated cluster and the components that run on them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use libprocess::{Pid, Upid};
use libprocess_test::{Boot, NodeId, Simulation};
use mesos_agent::{Agent, AgentFlags, Parts};
use mesos_allocator::HierarchicalAllocator;
use mesos_api::ext::v1::{Amount, QuotaConfig};
use mesos_cluster::Snapshot;
use mesos_daemon::logging::Verbosity;
use mesos_log::{Location, Log, Network};
use mesos_master::{Components, Flags, Master};
use mesos_registrar::{Registrar, StateStorage};
use mesos_registry::{Operation, Registry, RoleQuota};
use mesos_state::{LogStorage, State};
use parking_lot::Mutex;
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use tempfile::TempDir;

use crate::containers::{CPUS, Machine, ModelContainerizer};
use crate::election::{ENSEMBLE, Election, Ensemble, MASTER_SESSION, OTHER_SESSION};
use crate::ledger::SharedLedger;
use crate::registry::{Audited, Seeded, SharedAudit};
use crate::scheduler::{Demand, Scheduler};

/// Each agent's resources other than CPUs.
const RESOURCES: &str = "mem:1024;disk:1024;ports:[31000-31099]";

/// Upper limit on how long a master waits for an agent, or an agent for a ping.
pub(crate) const TIMEOUT_MAX: Duration = Duration::from_secs(45);

/// The size and workload of a cluster.
#[derive(Clone, Debug)]
pub(crate) struct Shape {
    /// Number of masters, each with a log replica.
    pub(crate) masters: usize,
    /// Number of machines that run only a log replica.
    pub(crate) replicas: usize,
    /// The log's quorum: a majority, unless a test misconfigures it on purpose.
    pub(crate) quorum: usize,
    pub(crate) agents: usize,
    pub(crate) schedulers: Vec<Demand>,
    pub(crate) quotas: Vec<QuotaConfig>,
}

/// Returns a CPU quota for a role.
pub(crate) fn quota(role: &str, guarantee: Option<f64>, limit: Option<f64>) -> QuotaConfig {
    let cpus = |value: f64| Amount { name: "cpus".to_owned(), value };
    QuotaConfig {
        role: role.to_owned(),
        guarantees: guarantee.map(cpus).into_iter().collect(),
        limits: limit.map(cpus).into_iter().collect(),
        ..QuotaConfig::default()
    }
}

/// The master from one boot of a machine, and the allocator that it started.
pub(crate) struct RunningMaster {
    pub(crate) master: Master,
    pub(crate) registrar: Registrar,
    /// The master's state at the last check.
    pub(crate) seen: Option<Arc<Snapshot>>,
    /// Set once the master has started its allocator.
    pub(crate) allocator: Arc<Mutex<Option<HierarchicalAllocator>>>,
}

/// The running components, by machine. Each machine adds its own when it boots.
#[derive(Default)]
pub(crate) struct Running {
    pub(crate) masters: BTreeMap<NodeId, RunningMaster>,
    pub(crate) agents: BTreeMap<NodeId, Agent>,
    pub(crate) job_servers: BTreeMap<NodeId, mesos_job_server::Server>,
}

pub(crate) struct Cluster {
    pub(crate) zookeeper: NodeId,
    pub(crate) ensemble: Pid<Ensemble>,
    /// The node on which executors run.
    pub(crate) containers: NodeId,
    pub(crate) masters: Vec<NodeId>,
    pub(crate) replicas: Vec<NodeId>,
    pub(crate) agents: Vec<NodeId>,
    pub(crate) schedulers: Vec<NodeId>,
    pub(crate) machines: Vec<Arc<Machine>>,
    pub(crate) running: Arc<Mutex<Running>>,
    pub(crate) ledger: SharedLedger,
    pub(crate) audit: SharedAudit,
    pub(crate) shape: Shape,
    /// The restart time of each machine that is down.
    pub(crate) restart_times: Mutex<BTreeMap<NodeId, Duration>>,
    pub(crate) broken_disks: Mutex<BTreeSet<NodeId>>,
    /// Holds the agents' work and runtime directories.
    directory: TempDir,
}

impl Cluster {
    /// Adds all machines to the simulation. Those that can crash are not started yet.
    pub(crate) fn new(sim: &mut Simulation, shape: Shape) -> Self {
        let zookeeper = sim.node("zookeeper", |_boot| {});
        let node = sim.get(zookeeper).expect("the node has not started").clone();
        let ensemble = node.spawn_as(ENSEMBLE, Ensemble::default()).expect("the actor ID is in use");
        let containers = sim.node("containers", |_boot| {});
        let place = sim.get(containers).expect("the node has not started").clone();
        let ledger = SharedLedger::default();
        let machines: Vec<_> =
            (0..shape.agents).map(|_| Machine::new(place.clone(), Arc::clone(&ledger))).collect();
        let mut cluster = Self {
            zookeeper,
            ensemble,
            containers,
            masters: Vec::new(),
            replicas: Vec::new(),
            agents: Vec::new(),
            schedulers: Vec::new(),
            machines,
            running: Arc::default(),
            ledger,
            audit: SharedAudit::default(),
            shape,
            restart_times: Mutex::default(),
            broken_disks: Mutex::default(),
            directory: directory(),
        };
        cluster.add_masters(sim);
        cluster.add_agents(sim);
        cluster.add_schedulers(sim);
        cluster
    }

    /// Returns all machines that can crash.
    pub(crate) fn all(&self) -> Vec<NodeId> {
        [&self.masters, &self.replicas, &self.agents, &self.schedulers]
            .into_iter()
            .flatten()
            .copied()
            .collect()
    }

    /// Returns the machines that have a log replica.
    pub(crate) fn replica_hosts(&self) -> Vec<NodeId> {
        [&self.masters[..], &self.replicas].concat()
    }

    fn add_masters(&mut self, sim: &mut Simulation) {
        let (masters, replicas) = (self.shape.masters, self.shape.replicas);
        let quorum = self.shape.quorum;
        let group: Arc<Mutex<Vec<Upid>>> = Arc::default();
        let mut registry = Registry::new();
        let quotas = self.shape.quotas.iter().map(RoleQuota::from_config).collect();
        registry.apply(Operation::UpdateQuotas(quotas)).expect("failed to apply the quotas");
        let initial = Bytes::from(registry.encode());
        let zookeeper = sim.address(self.zookeeper);
        let flags = master_flags(sim);
        for number in 0..masters {
            let flags = flags.clone();
            let (running, audit, initial) =
                (Arc::clone(&self.running), Arc::clone(&self.audit), initial.clone());
            let group = Arc::clone(&group);
            // The ID is known only after the machine is added.
            let id = Arc::new(Mutex::new(None));
            let own = Arc::clone(&id);
            let added = sim.add(&format!("master-{number}"), move |boot| {
                let log = start_log(boot, &group.lock(), quorum);
                let storage = Seeded {
                    storage: LogStorage::new(&boot.node, &log),
                    seed: Mutex::new(u128::from(boot.seed) << 64),
                };
                let storage =
                    Audited::new(StateStorage::new(State::new(storage)), Arc::clone(&audit), initial.clone());
                let registrar = Registrar::start(&boot.node, storage, mesos_registrar::Options::default());
                let started = start_master(
                    boot,
                    flags.clone(),
                    registrar,
                    Election::start(&boot.node, zookeeper, MASTER_SESSION, boot.seed),
                );
                running.lock().masters.insert(own.lock().expect("the machine was added"), started);
            });
            *id.lock() = Some(added);
            self.masters.push(added);
        }
        for number in 0..replicas {
            let group = Arc::clone(&group);
            self.replicas.push(sim.add(&format!("replica-{number}"), move |boot| {
                drop(start_log(boot, &group.lock(), quorum));
            }));
        }
        let all = self.masters.iter().chain(&self.replicas);
        *group.lock() = all.map(|id| Upid::new("log-replica(1)", sim.address(*id))).collect();
    }

    fn add_agents(&mut self, sim: &mut Simulation) {
        let zookeeper = sim.address(self.zookeeper);
        for (number, machine) in self.machines.iter().enumerate() {
            let (machine, running) = (Arc::clone(machine), Arc::clone(&self.running));
            let directory = self.directory.path().join(number.to_string());
            let id = Arc::new(Mutex::new(None));
            let own = Arc::clone(&id);
            let added = sim.add(&format!("agent-{number}"), move |boot| {
                let mut rng = Xoshiro256PlusPlus::seed_from_u64(boot.seed);
                let containerizer =
                    ModelContainerizer { node: boot.node.clone(), machine: Arc::clone(&machine) };
                let parts = Parts {
                    detector: Some(Arc::new(Election::start(
                        &boot.node,
                        zookeeper,
                        OTHER_SESSION,
                        boot.seed,
                    ))),
                    containerizer: Some(Arc::new(containerizer)),
                    seed: Some(rng.random()),
                    is_simulated: true,
                    ..Parts::default()
                };
                let flags = AgentFlags {
                    work_dir: directory.join("work"),
                    runtime_dir: directory.join("run"),
                    launcher_dir: "/model".into(),
                    resources: Some(format!("cpus:{CPUS};{RESOURCES}")),
                    switch_user: false,
                    ..AgentFlags::default()
                };
                let (node, running) = (boot.node.clone(), Arc::clone(&running));
                let id = own.lock().expect("the machine was added");
                running.lock().agents.remove(&id);
                let started = boot.node.run(async move {
                    let agent = Agent::start(&node, flags, parts).await;
                    let agent = agent.unwrap_or_else(|error| panic!("failed to start an agent: {error}"));
                    running.lock().agents.insert(id, agent);
                });
                drop(started);
            });
            *id.lock() = Some(added);
            self.agents.push(added);
        }
    }

    fn add_schedulers(&mut self, sim: &mut Simulation) {
        let zookeeper = sim.address(self.zookeeper);
        for demand in self.shape.schedulers.clone() {
            let ledger = Arc::clone(&self.ledger);
            self.schedulers.push(sim.add(demand.role, move |boot| {
                let election = Election::start(&boot.node, zookeeper, OTHER_SESSION, boot.seed);
                let scheduler =
                    Scheduler::new(demand, election, Arc::clone(&ledger), boot.seed, boot.restarts);
                // Like a real driver, use a new ID after each restart.
                let name = format!("scheduler-{}", boot.restarts);
                boot.node.spawn_as(&name, scheduler).expect("the actor ID is in use");
            }));
        }
    }
}

pub(crate) fn start_log(boot: &Boot, group: &[Upid], quorum: usize) -> Log {
    let network = Network::default();
    network.set(group.iter().cloned());
    let prefix = "registrar/".to_owned();
    let options = mesos_log::Options { quorum, metrics_prefix: prefix, ..mesos_log::Options::default() };
    Log::start(&boot.node, Location::Disk(Arc::new(boot.disk.clone())), network, options)
}

/// Returns flags with timeouts short enough that agents are marked unreachable during a fault, and garbage
/// collected if the date jumps.
fn master_flags(sim: &mut Simulation) -> Flags {
    Flags {
        max_agent_ping_timeouts: sim.random_range(2..4) as u32,
        agent_reregister_timeout: sim.random_duration(Duration::from_secs(10)..TIMEOUT_MAX),
        // Offers pause for this long if too many agents of the registry never return.
        allocator_recovery_timeout: TIMEOUT_MAX * 3,
        registry_gc_interval: Duration::from_secs(10),
        ..Flags::default()
    }
}

fn start_master(boot: &Boot, flags: Flags, registrar: Registrar, election: Election) -> RunningMaster {
    let components = Components::new(&boot.node, &flags, Verbosity::default())
        .expect("failed to create the master's components");
    let allocator: Arc<Mutex<Option<HierarchicalAllocator>>> = Arc::default();
    let slot = Arc::clone(&allocator);
    let (contender, detector) = (Arc::new(election.clone()), Arc::new(election));
    let components = Components {
        registrar: registrar.clone(),
        election: mesos_master::Election { contender, detector },
        allocator: Box::new(move |node, options, sink| {
            let started = HierarchicalAllocator::start(node, options, sink);
            *slot.lock() = Some(started.clone());
            Arc::new(started)
        }),
        id: format!("{:016x}", boot.seed),
        seed: boot.seed,
        ..components
    };
    let master = Master::start_with(&boot.node, flags, components).expect("failed to start the master");
    RunningMaster { master, registrar, seen: None, allocator }
}

/// Creates a directory, in memory if possible because agents sync many small files.
fn directory() -> TempDir {
    tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).expect("a directory")
}
