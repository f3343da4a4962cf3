//! Durable actors in simulations.

mod faults;
mod reminders;
mod state;
mod watches;

use std::time::Duration;

use libprocess::request;
use libprocess_cluster::{Cluster, ClusterBuilder, Durable, Turn, TypedKeys, TypedPid, kind};
use libprocess_test::{NodeId, Simulation};
use serde::{Deserialize, Serialize};

const TTL: Duration = Duration::from_secs(2);
const SECOND: Duration = Duration::from_secs(1);
const IDLE: Duration = Duration::from_secs(3);
const LIMIT: Duration = Duration::from_secs(120);

request!(struct Append(u64) -> usize);
request!(struct Read -> Entries);
request!(struct Remind { item: u64, delay: Duration } -> ());
request!(struct Repeat { item: u64, period: Duration } -> ());
request!(struct Cancel(u64) -> ());
request!(
    /// The reminder of an item. Some keys misbehave in its handler.
    struct Ring(u64) -> ()
);
request!(struct Delete -> ());
request!(
    /// Appends, and then makes the state impossible to store.
    struct Spoil(u64) -> ()
);

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
struct Entries {
    items: Vec<u64>,
    /// The items of the reminders that have fired, with the time in nanoseconds.
    rung: Vec<(u64, i64)>,
    level: f64,
}

#[derive(Default)]
struct Journal(Entries);

kind!(durable Journal as "journals" {
    Append => append,
    Read => read,
    Remind => remind,
    Repeat => repeat,
    Cancel => cancel,
    Ring => ring,
    Delete => delete,
    Spoil => spoil,
});

impl Durable for Journal {
    type State = Entries;

    fn state(&mut self) -> &mut Entries {
        &mut self.0
    }
}

impl Journal {
    async fn append(&mut self, _cx: &mut Turn<Self>, Append(item): Append) -> usize {
        self.0.items.push(item);
        self.0.items.len()
    }

    async fn read(&mut self, _cx: &mut Turn<Self>, _: Read) -> Entries {
        self.0.clone()
    }

    async fn remind(&mut self, cx: &mut Turn<Self>, Remind { item, delay }: Remind) {
        self.0.items.push(item);
        cx.remind(&item.to_string(), delay, &Ring(item));
    }

    async fn repeat(&mut self, cx: &mut Turn<Self>, Repeat { item, period }: Repeat) {
        cx.remind_every(&item.to_string(), period, &Ring(item));
    }

    async fn cancel(&mut self, cx: &mut Turn<Self>, Cancel(item): Cancel) {
        cx.cancel_reminder(&item.to_string());
    }

    async fn ring(&mut self, cx: &mut Turn<Self>, Ring(item): Ring) {
        self.0.rung.push((item, cx.now().as_nanos()));
        match (cx.key(), item) {
            ("panicking", 13) => panic!("intended"),
            ("spoiling", 13) => self.0.level = f64::NAN,
            ("deleting", 13) => {
                cx.delete();
                cx.remind("next", SECOND, &Ring(1));
            }
            ("slow", _) => cx.node().clock().sleep(SECOND).await.unwrap(),
            _ => {}
        }
    }

    async fn delete(&mut self, cx: &mut Turn<Self>, _: Delete) {
        cx.delete();
    }

    async fn spoil(&mut self, _cx: &mut Turn<Self>, Spoil(item): Spoil) {
        self.0.items.push(item);
        self.0.level = f64::NAN;
    }
}

/// Both stores, each on a node of its own.
#[derive(Clone)]
struct Stores {
    leases: libprocess_cluster::store::SimulatedStore,
    lease_node: NodeId,
    states: libprocess_cluster::state::SimulatedStore,
    state_node: NodeId,
}

struct Member {
    id: NodeId,
    cluster: Cluster,
    journals: TypedKeys<Journal>,
}

impl Stores {
    fn new(sim: &mut Simulation) -> Self {
        let leases = libprocess_cluster::store::SimulatedStore::new();
        let served = leases.clone();
        let lease_node = sim.node("leases", move |boot| served.serve(&boot.node));
        let states = libprocess_cluster::state::SimulatedStore::new();
        let served = states.clone();
        let state_node = sim.node("states", move |boot| served.serve(&boot.node));
        Self { leases, lease_node, states, state_node }
    }

    fn builder(&self) -> ClusterBuilder {
        Cluster::builder()
            .store(self.leases.clone())
            .state_store(self.states.clone())
            .shards(4)
            .lease_ttl(TTL)
    }

    /// Starts a node, and joins after `prepare`.
    fn join<T>(
        sim: &mut Simulation,
        builder: ClusterBuilder,
        prepare: impl FnOnce(&Cluster) -> T,
    ) -> (NodeId, Cluster, T) {
        let id = sim.node("node", |_| ());
        let cluster = builder.spawn(sim.get(id).unwrap()).unwrap();
        let prepared = prepare(&cluster);
        wait(sim, cluster.join()).unwrap();
        (id, cluster, prepared)
    }

    fn member(&self, sim: &mut Simulation) -> Member {
        let register = |cluster: &Cluster| cluster.register(IDLE, |_| Journal::default()).unwrap();
        let (id, cluster, journals) = Self::join(sim, self.builder(), register);
        Member { id, cluster, journals }
    }

    fn client(&self, sim: &mut Simulation) -> Member {
        let (id, cluster, journals) = Self::join(sim, self.builder().client_only(), Cluster::kind);
        Member { id, cluster, journals }
    }
}

fn wait<T>(sim: &mut Simulation, future: impl Future<Output = T>) -> T {
    sim.wait(LIMIT, future).expect("timed out")
}

fn read(sim: &mut Simulation, journal: &TypedPid<Journal>) -> Entries {
    wait(sim, journal.ask(&Read)).unwrap()
}
