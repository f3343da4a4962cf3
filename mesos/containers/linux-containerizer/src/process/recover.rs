//! Container recovery after an agent restart.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use libprocess::{Context, Future, Promise};
use mesos_containerizer_api::{Id, Timeline};
use tracing::{info, warn};

use super::{Container, ContainerizerProcess, HelperState, State, Terminated, Update};
use crate::isolation::{Isolation, Placement};
use crate::isolator::Subject;
use crate::runtime::{ContainerDir, Record, RuntimeDir, TerminationRecord};
use crate::supervisors::Supervisors;
use crate::watch::{self, Identity};
use crate::{ContainerError, ContainerState, Recovered, Termination};

/// A container's checkpointed state in the runtime directory.
struct CheckpointedContainer {
    id: Id,
    record: Option<Record>,
    placement: Placement,
    helper: Option<Identity>,
    termination: Option<Termination>,
}

impl ContainerizerProcess {
    pub(crate) fn recover(&mut self, cx: &mut Context<Self>, checkpointed: Vec<Recovered>) -> Future<()> {
        let (promise, recovered) = Promise::pair();
        let (runtime, isolation) = (self.runtime.clone(), self.options.isolation.clone());
        cx.run_blocking(
            move || scan(&runtime, &isolation),
            move |p, cx, found| match found {
                Ok(found) => {
                    let to_destroy = p.register_recovered(cx, found, &checkpointed);
                    p.recover_isolation(cx, to_destroy, promise);
                }
                Err(error) => promise.fail(ContainerError::file("read", &p.options.runtime_dir)(error)),
            },
        );
        recovered
    }

    /// Recovers the isolators for all containers found, resumes watching their limits, and then destroys the
    /// containers in `to_destroy`.
    fn recover_isolation(&mut self, cx: &mut Context<Self>, to_destroy: Vec<Id>, promise: Promise<()>) {
        let subject =
            |(id, container): (&Id, &Container)| Subject::new(&self.runtime, id, container.record.clone());
        let subjects: Vec<Subject> = self.containers.iter().map(subject).collect();
        let (isolation, destroy_timeout) = (self.options.isolation.clone(), self.options.destroy_timeout);
        let work = move || {
            subjects.iter().for_each(|subject| crate::freezer::thaw_abandoned(&subject.directory));
            let problems = isolation.recover(&subjects, destroy_timeout);
            let watched = subjects.iter().map(|subject| (subject.id.clone(), isolation.watch(subject)));
            (problems, watched.collect::<Vec<_>>())
        };
        cx.run_blocking(work, move |p, cx, (problems, watched)| {
            for problem in problems {
                warn!(problem, "failed to recover part of the container isolation");
                p.count_destroy_error();
            }
            for (id, limit_watches) in watched {
                p.watch_limits(cx, &id, limit_watches);
            }
            let live = p.containers.keys().map(Id::to_wire).collect();
            for id in to_destroy {
                p.begin_destroy(cx, &id);
            }
            p.retry_cleanups(cx);
            if p.options.isolation.needs_repairs() {
                p.repair(cx);
            }
            p.collect_sandboxes(cx);
            match &p.options.provisioner {
                Some(provisioner) => promise.associate(provisioner.recover(live)),
                None => promise.set(()),
            }
        });
    }

    /// Registers the containers found and returns those to destroy.
    fn register_recovered(
        &mut self,
        cx: &mut Context<Self>,
        found: Vec<CheckpointedContainer>,
        checkpointed: &[Recovered],
    ) -> Vec<Id> {
        let mut to_destroy = Vec::new();
        let mut wanted: BTreeMap<Id, &Recovered> = checkpointed
            .iter()
            .filter_map(|recovered| Some((Id::new(&recovered.container_id).ok()?, recovered)))
            .collect();
        for CheckpointedContainer { id, record, placement, helper, termination } in found {
            let claim = wanted.remove(&id);
            let standalone = record.as_ref().filter(|record| record.standalone && id.is_root());
            let standalone = standalone.map(|record| record.directory.clone());
            if let (Some(termination), true) = (termination, standalone.is_some() || !id.is_root()) {
                let parent = self.nested_parent(&id);
                self.standalone_terminated.extend(standalone.is_some().then(|| id.clone()));
                self.terminated.insert(id, Terminated { termination, parent, standalone, once: false });
                continue;
            }
            let claimed = match (&record, claim) {
                (_, Some(_)) => true,
                (Some(record), None) if id.is_root() => record.standalone,
                (Some(record), None) => !record.debug,
                // It may be a task, and it ends with its parent at the latest.
                (None, None) => !id.is_root(),
            };
            let mut record = Record { placement, ..record.unwrap_or_else(|| self.unrecorded(&id, claim)) };
            if let Some(claim) = claim {
                record.resources = claim.resources.clone().into();
            }
            if !claimed || helper.is_none() {
                to_destroy.push(id.clone());
            }
            self.insert_recovered(cx, id, record, helper, claimed, claim.is_some());
        }
        for (id, gone) in wanted {
            warn!(container = %id, pid = gone.pid, "found no runtime state for checkpointed container");
            let message = Some("the container no longer exists".to_owned());
            let termination = Termination { message, ..Termination::default() };
            self.terminated
                .insert(id, Terminated { termination, parent: None, standalone: None, once: true });
        }
        to_destroy
    }

    fn insert_recovered(
        &mut self,
        cx: &mut Context<Self>,
        id: Id,
        record: Record,
        helper: Option<Identity>,
        claimed: bool,
        awaited: bool,
    ) {
        let parent = self.nested_parent(&id);
        let name = id.names().last().map(String::as_str).unwrap_or_default();
        let log_directory =
            parent.map_or_else(|| record.directory.clone(), |parent| parent.join("containers").join(name));
        info!(container = %id, alive = helper.is_some(), orphan = !claimed, "recovered container");
        let update = Update::done(&record);
        let mut timeline = Timeline::default();
        timeline.enter(ContainerState::Running, cx.now());
        let container = Container {
            record,
            log_directory,
            helper: helper.map_or(HelperState::Gone, HelperState::Alive),
            state: State::Running,
            update,
            waiters: Vec::new(),
            cause: None,
            // The agent can wait only after recovery, and the container may terminate before then.
            awaited,
            fetches: false,
            download: None,
            timeline,
            disk: Default::default(),
            alive: None,
        };
        self.containers.insert(id.clone(), container);
        if let Some(helper) = helper {
            let id = id.clone();
            cx.spawn(watch::exited(helper), move |p, cx, ()| p.exited(cx, &id));
        }
    }

    /// Returns a fallback record for a container whose record is lost.
    fn unrecorded(&self, id: &Id, claim: Option<&Recovered>) -> Record {
        let nested = || Some(self.nested_parent(id)?.join("containers").join(id.names().last()?));
        let directory = claim.map(|claim| claim.directory.clone()).or_else(nested);
        Record { directory: directory.unwrap_or_default(), ..Record::default() }
    }

    /// Returns the directory that contains a nested container's sandbox. The parent must have been recovered
    /// already.
    fn nested_parent(&self, id: &Id) -> Option<PathBuf> {
        let parent = id.parent()?;
        match self.containers.get(&parent) {
            Some(container) => Some(container.log_directory.clone()),
            // The parent has terminated, and its sandbox is inside the grandparent's.
            None => {
                let name = parent.names().last()?;
                Some(self.terminated.get(&parent)?.parent.as_ref()?.join("containers").join(name))
            }
        }
    }
}

fn scan(runtime: &RuntimeDir, isolation: &Isolation) -> io::Result<Vec<CheckpointedContainer>> {
    let ids = runtime.list()?;
    let mut found: Vec<_> = ids.into_iter().map(|id| read_container(runtime, isolation, id)).collect();
    // The files that identify a helper may be damaged, so only the processes can show that it has exited.
    let is_in_doubt = |it: &CheckpointedContainer| it.helper.is_none() && it.termination.is_none();
    if found.iter().any(is_in_doubt) {
        let supervisors = Supervisors::find()?;
        for container in found.iter_mut().filter(|it| is_in_doubt(it)) {
            container.helper = supervisors.of(&runtime.container(&container.id));
        }
    }
    Ok(found)
}

/// Reads a container's checkpointed state. Unreadable files count as missing.
fn read_container(runtime: &RuntimeDir, isolation: &Isolation, id: Id) -> CheckpointedContainer {
    let directory = &runtime.container(&id);
    let record = directory.read_json::<Record>(ContainerDir::CONFIG).unwrap_or_else(|error| {
        warn!(container = %id, %error, "failed to read the container's checkpointed config");
        None
    });
    let termination = directory.read_json::<TerminationRecord>(ContainerDir::TERMINATION).ok().flatten();
    let recorded = record.as_ref().map(|record| record.placement.clone()).filter(|it| !it.is_unknown());
    CheckpointedContainer {
        record,
        placement: recorded.unwrap_or_else(|| isolation.find_placement(runtime, &id)),
        helper: helper(directory),
        termination: termination.map(Termination::from),
        id,
    }
}

/// Returns the container's helper if it is still running.
fn helper(directory: &ContainerDir) -> Option<Identity> {
    let pid = directory.read_number::<u32>(ContainerDir::PID).ok().flatten()?;
    let start_ticks = directory.read_number::<u64>(ContainerDir::START_TIME).ok().flatten();
    let identity = Identity::of(pid)?;
    // Start times can repeat after a reboot, so also check that the command line names this directory.
    let same_start = start_ticks.is_none_or(|start_ticks| start_ticks == identity.start_ticks);
    (same_start && is_helper_of(pid, directory.path())).then_some(identity)
}

fn is_helper_of(pid: u32, directory: &Path) -> bool {
    let arguments = std::fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    arguments.split(|byte| *byte == 0).any(|argument| argument == directory.as_os_str().as_encoded_bytes())
}
