//! Time passes in a cluster: what has ended is started again, and the masters are watched.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use libprocess::Future;
use libprocess_test::{NodeId, Simulation};

use crate::cluster::Cluster;
use crate::quotas;

/// How often a supervisor looks: as often as resources are allocated.
const SUPERVISION_INTERVAL: Duration = Duration::from_secs(1);

/// How long a machine that has crashed may take to be up again.
const DOWN_MAX: Duration = Duration::from_secs(20);

/// How long a cluster in which nothing goes wrong may take to get anywhere.
const WAIT_MAX: Duration = Duration::from_secs(180);

/// An answer, which takes no time; none from a process that has ended.
pub(crate) fn now<T>(sim: &mut Simulation, answer: Future<T>) -> Option<T> {
    sim.settle();
    answer.now_or_never()?.ok()
}

impl Cluster {
    /// The master that ZooKeeper takes for the leader.
    pub(crate) fn leader(&self, sim: &mut Simulation) -> Option<NodeId> {
        let leader = now(sim, self.ensemble.ask(|ensemble, _cx| ensemble.leader()))??;
        self.masters.iter().copied().find(|id| sim.address(*id) == leader.address())
    }

    /// Lets time pass until there is something; fails with the reason why not, if that takes too long.
    pub(crate) fn run_until<T>(
        &self,
        sim: &mut Simulation,
        look: impl Fn(&mut Simulation, &Self) -> Result<T, String>,
    ) -> T {
        let end = sim.elapsed() + WAIT_MAX;
        loop {
            match look(sim, self) {
                Ok(found) => return found,
                Err(reason) => assert!(sim.elapsed() < end, "after {WAIT_MAX:?} without a fault: {reason}"),
            }
            self.run_for(sim, SUPERVISION_INTERVAL);
        }
    }

    /// Lets time pass, and starts again what has crashed or ended, as a supervisor would.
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
            sim.note(&format!("master {} has ended: {reason}", id.index()));
            sim.crash(id);
        }
        for id in self.all() {
            if sim.is_up(id) {
                continue;
            }
            let now = sim.elapsed();
            let due = self.returns.lock().get(&id).copied();
            match due {
                Some(due) if due > now => {}
                Some(_) => {
                    self.returns.lock().remove(&id);
                    sim.start(id);
                }
                None => {
                    let wait = sim.draw_duration(Duration::ZERO..DOWN_MAX);
                    self.returns.lock().insert(id, now + wait);
                }
            }
        }
    }

    /// Masters that have ended by themselves, and why. Agents never do.
    fn ended(&self, sim: &Simulation) -> Vec<(NodeId, String)> {
        let running = &mut *self.running.lock();
        for (id, agent) in running.agents.iter().filter(|(id, _)| sim.is_up(**id)) {
            let finished = agent.finished().now_or_never();
            assert!(finished.is_none(), "agent {} has ended: {finished:?}", id.index());
        }
        let masters = running.masters.iter_mut().filter(|(id, _)| sim.is_up(**id));
        let ended = masters.filter_map(|(id, running)| {
            let outcome = running.master.wait().now_or_never()?;
            Some((*id, outcome.err().unwrap_or_default()))
        });
        ended.collect()
    }

    /// Holds what each master has done since the last look against the quotas.
    fn watch_masters(&self, sim: &mut Simulation) {
        let answers: Vec<_> = self.running.lock().masters.values().map(|it| it.master.snapshot()).collect();
        sim.settle();
        for (running, answer) in self.running.lock().masters.values_mut().zip(answers) {
            let Some(Ok(state)) = answer.now_or_never() else { continue };
            if let Some(before) = running.seen.replace(Arc::clone(&state)) {
                quotas::check(&self.shape.quotas, &before, &state);
            }
        }
    }
}
