//! Model containers. Their executors run on a different node than the agent, so they survive its crashes.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;

use libprocess::{Future, Node, Pid, Promise};
use mesos_api::v1::{ContainerId, ContainerStatus, Resource, ResourceStatistics};
use mesos_containerizer_api::Limits;
use mesos_linux_containerizer::Signal;
use mesos_linux_containerizer::{
    Attachment, ContainerConfig, ContainerError, ContainerSummary, Containerizer, Launched, Recovered,
    Termination, Volume,
};
use parking_lot::Mutex;

use crate::executor::Executor;
use crate::ledger::SharedLedger;

/// CPUs per machine. Each task needs one.
pub(crate) const CPUS: usize = 2;

/// The containers of one agent, which persist across its restarts.
pub(crate) struct Machine {
    /// The node on which executors run.
    place: Node,
    ledger: SharedLedger,
    containers: Mutex<BTreeMap<String, Container>>,
}

enum Container {
    Launching,
    Running {
        executor: Pid<Executor>,
        waiters: Vec<Promise<Option<Termination>>>,
        task: Option<String>,
    },
    /// The termination, kept until the first waiter takes it.
    Ended(Termination),
}

impl Machine {
    pub(crate) fn new(place: Node, ledger: SharedLedger) -> Arc<Self> {
        Arc::new(Self { place, ledger, containers: Mutex::default() })
    }

    fn start(self: &Arc<Self>, id: &str, config: &ContainerConfig) -> bool {
        let containers = &mut *self.containers.lock();
        // It may have been destroyed in the meantime.
        if !matches!(containers.get(id), Some(Container::Launching)) {
            return false;
        }
        let executor = Executor::new(Arc::clone(self), id, &config.environment, Arc::clone(&self.ledger));
        let executor = self.place.spawn(executor);
        let running = Container::Running { executor, waiters: Vec::new(), task: None };
        containers.insert(id.to_owned(), running);
        true
    }

    /// Records that a container's task started or terminated. Detects resources that were offered twice.
    pub(crate) fn set_task(&self, id: &str, now: Option<String>) {
        let containers = &mut *self.containers.lock();
        if let Some(Container::Running { task, .. }) = containers.get_mut(id) {
            *task = now;
        }
        let busy = containers.values().filter(|one| matches!(one, Container::Running { task: Some(_), .. }));
        let busy = busy.count();
        assert!(busy <= CPUS, "{busy} tasks are running on a machine with {CPUS} CPUs");
    }

    /// Records that a container's command exited.
    pub(crate) fn ended(&self, id: &str, termination: Termination) {
        let container = self.containers.lock().remove(id);
        let Some(Container::Running { waiters, .. }) = container else { return };
        if waiters.is_empty() {
            self.containers.lock().insert(id.to_owned(), Container::Ended(termination));
        } else {
            waiters.into_iter().for_each(|waiter| waiter.set(Some(termination.clone())));
        }
    }

    fn destroy(&self, id: &str) -> Option<Termination> {
        let container = self.containers.lock().remove(id)?;
        match container {
            Container::Launching => None,
            Container::Ended(termination) => Some(termination),
            Container::Running { executor, waiters, .. } => {
                executor.terminate();
                let killed = Termination { status: Some(9), ..Termination::default() };
                waiters.into_iter().for_each(|waiter| waiter.set(Some(killed.clone())));
                Some(killed)
            }
        }
    }

    /// Kills all containers, as when the machine goes down.
    pub(crate) fn kill_all(&self) {
        let all: Vec<String> = self.containers.lock().keys().cloned().collect();
        for id in all {
            if let Some(termination) = self.destroy(&id) {
                self.containers.lock().insert(id, Container::Ended(termination));
            }
        }
    }

    /// Returns the tasks that are actually running.
    pub(crate) fn tasks(&self) -> Vec<String> {
        let task = |container: &Container| match container {
            Container::Running { task, .. } => task.clone(),
            Container::Launching | Container::Ended(_) => None,
        };
        self.containers.lock().values().filter_map(task).collect()
    }

    /// Returns the number of containers.
    pub(crate) fn count(&self) -> usize {
        self.containers.lock().len()
    }
}

/// The containerizer of one run of an agent.
pub(crate) struct ModelContainerizer {
    pub(crate) node: Node,
    pub(crate) machine: Arc<Machine>,
}

fn unknown<T: Send + 'static>(id: &ContainerId) -> Future<T> {
    Future::failed(ContainerError::Unknown { id: id.value.clone() })
}

/// Fails a call that the simulated cluster deliberately omits. The containerizer tests cover these calls.
fn not_modeled<T: Send + 'static>() -> Future<T> {
    Future::failed("the simulated containerizer does not support this call")
}

impl Containerizer for ModelContainerizer {
    fn recover(&self, checkpointed: Vec<Recovered>) -> Future<()> {
        let wanted: BTreeSet<String> =
            checkpointed.into_iter().map(|container| container.container_id.value).collect();
        let mut containers = self.machine.containers.lock();
        for (id, container) in std::mem::take(&mut *containers) {
            match container {
                Container::Running { executor, task, .. } if wanted.contains(&id) => {
                    containers.insert(id, Container::Running { executor, waiters: Vec::new(), task });
                }
                Container::Running { executor, .. } => executor.terminate(),
                Container::Ended(termination) if wanted.contains(&id) => {
                    containers.insert(id, Container::Ended(termination));
                }
                Container::Launching if wanted.contains(&id) => {
                    let termination = Termination { never_ran: true, ..Termination::default() };
                    containers.insert(id, Container::Ended(termination));
                }
                Container::Ended(_) | Container::Launching => {}
            }
        }
        for id in wanted {
            let message = Some("the container no longer exists".to_owned());
            containers
                .entry(id)
                .or_insert(Container::Ended(Termination { message, ..Termination::default() }));
        }
        Future::ready(())
    }

    fn launch(&self, id: &ContainerId, config: ContainerConfig) -> Future<Launched> {
        let id = id.value.clone();
        if self.machine.containers.lock().insert(id.clone(), Container::Launching).is_some() {
            return Future::failed(format!("{id} was launched twice"));
        }
        let machine = Arc::clone(&self.machine);
        let pid_file: Option<PathBuf> = config.pid_checkpoint.clone();
        let written = self.node.run_blocking(move || {
            if let Some(path) = pid_file {
                stout::fs::create_dir_durable(path.parent().expect("the path has a parent"))?;
                stout::fs::write_atomic(&path, b"1")?;
            }
            std::io::Result::Ok(())
        });
        written.and_then(move |written| match written {
            Err(error) => Future::failed(error.to_string()),
            Ok(()) if machine.start(&id, &config) => Future::ready(Launched::New),
            Ok(()) => Future::failed(format!("{id} was destroyed during launch")),
        })
    }

    fn wait(&self, id: &ContainerId) -> Future<Option<Termination>> {
        let containers = &mut *self.machine.containers.lock();
        match containers.remove(&id.value) {
            None => Future::ready(None),
            Some(Container::Ended(termination)) => Future::ready(Some(termination)),
            Some(Container::Launching) => {
                containers.insert(id.value.clone(), Container::Launching);
                Future::ready(None)
            }
            Some(Container::Running { executor, mut waiters, task }) => {
                let (promise, ended) = Promise::pair();
                waiters.push(promise);
                containers.insert(id.value.clone(), Container::Running { executor, waiters, task });
                ended
            }
        }
    }

    fn destroy(&self, id: &ContainerId) -> Future<Option<Termination>> {
        Future::ready(self.machine.destroy(&id.value))
    }

    fn update(&self, id: &ContainerId, _: Vec<Resource>, _: Limits, _: BTreeSet<Volume>) -> Future<()> {
        match self.machine.containers.lock().get(&id.value) {
            Some(Container::Running { .. }) => Future::ready(()),
            _ => unknown(id),
        }
    }

    fn status(&self, id: &ContainerId) -> Future<ContainerStatus> {
        match self.machine.containers.lock().get(&id.value) {
            Some(Container::Running { .. }) => Future::ready(ContainerStatus {
                container_id: Some(id.clone()),
                ..ContainerStatus::default()
            }),
            _ => unknown(id),
        }
    }

    fn limitation(&self, _: &ContainerId) -> Future<Option<Termination>> {
        Future::ready(None)
    }

    fn containers(&self) -> Future<Vec<ContainerSummary>> {
        not_modeled()
    }

    fn destroy_because(&self, _: &ContainerId, _: Termination) -> Future<Option<Termination>> {
        not_modeled()
    }

    fn kill(&self, _: &ContainerId, _: Signal) -> Future<bool> {
        not_modeled()
    }

    fn remove(&self, _: &ContainerId) -> Future<()> {
        not_modeled()
    }

    fn attach(&self, _: &ContainerId) -> Future<Attachment> {
        not_modeled()
    }

    fn usage(&self, _: &ContainerId) -> Future<ResourceStatistics> {
        not_modeled()
    }
}
