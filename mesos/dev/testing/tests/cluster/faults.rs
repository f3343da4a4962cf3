//! Fault injection, randomized by the seed.

use std::time::Duration;

use libprocess_test::{Conditions, DiskLoss, NodeId, Simulation, Skew};

use crate::cluster::Cluster;
use crate::operator::Operator;

/// Maximum pause between faults.
const PAUSE_MAX: Duration = Duration::from_secs(15);

/// Approximate duration of a registry write.
const WRITE_TIME: Duration = Duration::from_millis(20);

/// Maximum clock error after a date jump. It exceeds every retention period.
const JUMP_MAX: Duration = Duration::from_hours(60 * 24);

/// A function that injects a fault at a machine.
type Fault = fn(&mut Simulation, &Cluster, NodeId);

/// The machines that a fault can target.
#[derive(Clone, Copy)]
enum Victim {
    Any,
    Agent,
    Scheduler,
    /// The leader, or any master if there is none.
    Leader,
    /// A machine with a log replica.
    Replica,
}

/// The possible faults, each equally likely.
const FAULTS: &[(Victim, Fault)] = &[
    (Victim::Any, crash),
    (Victim::Agent, crash_with_containers),
    (Victim::Scheduler, crash),
    (Victim::Leader, crash),
    (Victim::Replica, crash_while_writing),
    (Victim::Replica, |sim, cluster, _| cut_power(sim, cluster)),
    (Victim::Any, isolate),
    (Victim::Agent, isolate),
    (Victim::Leader, isolate),
    (Victim::Leader, cut_one_way),
    (Victim::Replica, cut_one_way),
    (Victim::Leader, |sim, cluster, id| sim.partition(id, cluster.zookeeper)),
    (Victim::Any, |sim, cluster, _| split(sim, cluster)),
    (Victim::Any, expire_session),
    (Victim::Leader, expire_session),
    (Victim::Agent, slow_disk),
    (Victim::Replica, slow_disk),
    (Victim::Replica, break_disk),
    (Victim::Any, set_date),
    (Victim::Leader, set_date),
    (Victim::Any, jump_clock),
    (Victim::Leader, jump_clock),
    (Victim::Any, |sim, _, _| sim.heal()),
    (Victim::Any, |sim, cluster, _| repair(sim, cluster)),
];

/// Sets up the initial conditions: clock skew, disk loss behavior and possibly a lossy network.
pub(crate) fn prepare(sim: &mut Simulation, cluster: &Cluster) {
    for id in cluster.all() {
        skew(sim, id, Duration::from_secs(10));
        if sim.chance(0.5) {
            sim.set_disk_loss(id, DiskLoss::Drawn);
        }
    }
    if sim.chance(0.3) {
        let latency = Duration::from_millis(1)..Duration::from_millis(200);
        sim.set_conditions(Conditions { latency, loss: 0.01, ..Conditions::default() });
    }
}

/// Injects `count` faults in sequence, then repairs those still in effect.
pub(crate) fn inject(sim: &mut Simulation, cluster: &Cluster, operator: &mut Operator, count: u32) {
    let pause = |sim: &mut Simulation, longest| {
        let pause = sim.random_duration(Duration::ZERO..longest);
        cluster.run_for(sim, pause);
    };
    for _ in 0..count {
        pause(sim, PAUSE_MAX);
        let (victim, fault) = sim.pick(FAULTS).expect("FAULTS is not empty");
        let id = victim.draw(sim, cluster);
        if cluster.replica_hosts().contains(&id) {
            operator.write(sim, cluster);
            pause(sim, WRITE_TIME);
            fault(sim, cluster, id);
            // By now another master may be the leader, or about to be elected.
            pause(sim, 10 * WRITE_TIME);
            operator.write(sim, cluster);
        } else {
            fault(sim, cluster, id);
        }
    }
    pause(sim, PAUSE_MAX);
    repair(sim, cluster);
}

impl Victim {
    fn draw(self, sim: &mut Simulation, cluster: &Cluster) -> NodeId {
        let among = match self {
            Self::Any => cluster.all(),
            Self::Agent => cluster.agents.clone(),
            Self::Scheduler => cluster.schedulers.clone(),
            Self::Leader => cluster.leader(sim).map_or_else(|| cluster.masters.clone(), |id| vec![id]),
            Self::Replica => cluster.replica_hosts(),
        };
        sim.pick(&among).expect("a cluster has machines of each kind")
    }
}

fn crash(sim: &mut Simulation, _: &Cluster, id: NodeId) {
    sim.crash(id);
}

fn crash_with_containers(sim: &mut Simulation, cluster: &Cluster, id: NodeId) {
    sim.crash(id);
    let number = cluster.agents.iter().position(|agent| *agent == id).expect("the machine is an agent");
    cluster.machines[number].kill_all();
}

/// Crashes a machine during disk activity, such as between a write and its sync.
fn crash_while_writing(sim: &mut Simulation, _: &Cluster, id: NodeId) {
    let changes = sim.random_range(0..6);
    sim.crash_at_change(id, changes);
}

/// Crashes all replicas at once, so that they all lose their unsynced data.
fn cut_power(sim: &mut Simulation, cluster: &Cluster) {
    cluster.replica_hosts().into_iter().for_each(|id| sim.crash(id));
}

/// Partitions a machine from the network. An agent can still reach its containers.
fn isolate(sim: &mut Simulation, cluster: &Cluster, id: NodeId) {
    sim.isolate(id);
    sim.heal_between(id, cluster.containers);
}

fn cut_one_way(sim: &mut Simulation, cluster: &Cluster, id: NodeId) {
    let kind = sim.pick(&[Victim::Agent, Victim::Scheduler, Victim::Replica]).expect("the list is not empty");
    let other = kind.draw(sim, cluster);
    if sim.chance(0.5) { sim.cut(id, other) } else { sim.cut(other, id) }
}

/// Splits the cluster into two groups that can reach ZooKeeper but not each other.
fn split(sim: &mut Simulation, cluster: &Cluster) {
    let (some, others): (Vec<_>, Vec<_>) = cluster.all().into_iter().partition(|_| sim.chance(0.3));
    sim.split(&some, &others);
}

pub(crate) fn expire_session(sim: &mut Simulation, cluster: &Cluster, id: NodeId) {
    let client = sim.address(id);
    cluster.ensemble.tell(move |ensemble, cx| ensemble.expire(cx, client));
}

fn slow_disk(sim: &mut Simulation, _: &Cluster, id: NodeId) {
    sim.set_disk_latency(id, Duration::ZERO..Duration::from_secs(3));
}

fn break_disk(sim: &mut Simulation, cluster: &Cluster, id: NodeId) {
    sim.set_disk_failing(id, true);
    cluster.broken_disks.lock().insert(id);
}

/// Offsets a machine's clock by up to `most` in either direction.
fn skew(sim: &mut Simulation, id: NodeId, most: Duration) {
    let ahead_nanos =
        sim.random_duration(Duration::ZERO..2 * most).as_nanos() as i64 - most.as_nanos() as i64;
    // Most clocks drift little. Some drift as much as those of machines that pause occasionally.
    let worst = if sim.chance(0.1) { 100_000 } else { 100 };
    let drift_ppm = sim.random_range(0..2 * worst) as i32 - worst as i32;
    sim.set_skew(id, Skew { ahead_nanos, drift_ppm });
}

/// Makes the date jump forward or backward, and restarts the machine because programs read the date only at
/// startup.
fn set_date(sim: &mut Simulation, _: &Cluster, id: NodeId) {
    skew(sim, id, JUMP_MAX);
    sim.restart(id);
}

/// Advances the monotonic clock that drives timers, which can only jump forward.
fn jump_clock(sim: &mut Simulation, _: &Cluster, id: NodeId) {
    let most = if sim.chance(0.5) { Duration::from_secs(10) } else { Duration::from_hours(1) };
    let by = sim.random_duration(Duration::ZERO..most);
    sim.jump_clock(id, by);
}

/// Repairs all faults except clock errors. A machine whose disk was failing is restarted.
fn repair(sim: &mut Simulation, cluster: &Cluster) {
    sim.heal();
    for id in std::mem::take(&mut *cluster.broken_disks.lock()) {
        sim.set_disk_failing(id, false);
        sim.crash(id);
    }
    for id in cluster.all() {
        sim.crash_at_change(id, u64::MAX);
        sim.set_disk_latency(id, Duration::ZERO..Duration::ZERO);
    }
}
