//! Advances simulated time, restarting machines that are down and checking the masters.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use libprocess::Future;
use libprocess_test::{NodeId, Simulation};

use crate::cluster::Cluster;
use crate::quotas;

/// The supervision interval, equal to the allocation interval.
const SUPERVISION_INTERVAL: Duration = Duration::from_secs(1);

/// Maximum downtime of a crashed machine.
const DOWNTIME_MAX: Duration = Duration::from_secs(20);

/// Timeout for a fault-free cluster to reach an expected state.
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(180);

/// Resolves a reply without advancing time. Returns `None` if the actor has terminated.
pub(crate) fn now<T>(sim: &mut Simulation, reply: Future<T>) -> Option<T> {
    sim.settle();
    reply.now_or_never()?.ok()
}

impl Cluster {
    /// Returns the leader according to ZooKeeper.
    pub(crate) fn leader(&self, sim: &mut Simulation) -> Option<NodeId> {
        let leader = now(sim, self.ensemble.ask(|ensemble, _cx| ensemble.leader()))??;
        self.masters.iter().copied().find(|id| sim.address(*id) == leader.address())
    }

    /// Advances time until `condition` succeeds. Panics with its last error on timeout.
    pub(crate) fn run_until<T>(
        &self,
        sim: &mut Simulation,
        condition: impl Fn(&mut Simulation, &Self) -> Result<T, String>,
    ) -> T {
        let end = sim.elapsed() + PROGRESS_TIMEOUT;
        loop {
            match condition(sim, self) {
                Ok(found) => return found,
                Err(reason) => {
                    assert!(sim.elapsed() < end, "after {PROGRESS_TIMEOUT:?} without a fault: {reason}")
                }
            }
            self.run_for(sim, SUPERVISION_INTERVAL);
        }
    }

    /// Advances time and, like a supervisor, restarts machines that crashed or exited.
    pub(crate) fn run_for(&self, sim: &mut Simulation, duration: Duration) {
        let end = sim.elapsed() + duration;
        while sim.elapsed() < end {
            sim.run_for(SUPERVISION_INTERVAL.min(end - sim.elapsed()));
            self.supervise(sim);
            self.watch_masters(sim);
        }
    }

    fn supervise(&self, sim: &mut Simulation) {
        for (id, reason) in self.ended(sim) {
            sim.note(&format!("machine {} exited: {reason}", id.index()));
            sim.crash(id);
        }
        for id in self.all() {
            if sim.is_up(id) {
                continue;
            }
            let now = sim.elapsed();
            let due = self.restart_times.lock().get(&id).copied();
            match due {
                Some(due) if due > now => {}
                Some(_) => {
                    self.restart_times.lock().remove(&id);
                    sim.start(id);
                }
                None => {
                    let wait = sim.random_duration(Duration::ZERO..DOWNTIME_MAX);
                    self.restart_times.lock().insert(id, now + wait);
                }
            }
        }
    }

    /// Returns the masters that exited on their own, with the reasons. Asserts that no agent did.
    fn ended(&self, sim: &Simulation) -> Vec<(NodeId, String)> {
        let running = &mut *self.running.lock();
        for (id, agent) in running.agents.iter().filter(|(id, _)| sim.is_up(**id)) {
            let finished = agent.finished().now_or_never();
            assert!(finished.is_none(), "agent {} exited: {finished:?}", id.index());
        }
        let masters = running.masters.iter_mut().filter(|(id, _)| sim.is_up(**id));
        let ended = masters.filter_map(|(id, running)| {
            let outcome = running.master.wait().now_or_never()?;
            Some((*id, outcome.err().unwrap_or_default()))
        });
        let servers = running.job_servers.iter().filter(|(id, _)| sim.is_up(**id));
        ended.chain(servers.filter_map(|(id, server)| Some((*id, server.failed().now_or_never()?)))).collect()
    }

    /// Checks each master's allocations since the previous check against the quotas.
    fn watch_masters(&self, sim: &mut Simulation) {
        let replies: Vec<_> = self.running.lock().masters.values().map(|it| it.master.snapshot()).collect();
        sim.settle();
        for (running, reply) in self.running.lock().masters.values_mut().zip(replies) {
            let Some(Ok(state)) = reply.now_or_never() else { continue };
            if let Some(before) = running.seen.replace(Arc::clone(&state)) {
                quotas::check(&self.shape.quotas, &before, &state);
            }
        }
    }
}
