//! Jobs for an executor run: checkpointing, launching its container and updating its resources. Jobs of one
//! run execute in order; jobs of different runs execute concurrently.

use std::collections::BTreeSet;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, FutureError, Node};
use mesos_api::v1::{ContainerId, Resource, TaskId};
use mesos_containerizer_api::Limits;
use mesos_containerizer_api::{ContainerConfig, ContainerError, Launched, Volume};
use mesos_workload::{File, Input, Launch, LaunchError, PrepareError, RunKey, Termination, records};
use stout::error::chain;

use crate::disk::{self, DiskError};
use crate::launcher::Launcher;
use crate::process::AgentProcess;
use crate::sandbox::write_access_record;
use crate::volumes::{devices, volumes};

/// How long a launch waits for its checkpoints. They take many writes, which a busy disk must have time for.
const LAUNCH_WRITES_WAIT_MAX: Duration = Duration::from_secs(20);

/// A job for an executor run.
#[derive(Debug)]
pub(crate) enum RunJob {
    /// Checkpoints the run and launches its container.
    Launch(Box<Launch>),
    /// Writes checkpoints and updates the container's resources.
    Prepare { run: RunKey, files: Vec<File>, resources: Option<Vec<Resource>>, tasks: Vec<TaskId> },
}

impl RunJob {
    /// Returns the key of the queue that the job runs in.
    fn key(&self) -> &String {
        match self {
            RunJob::Launch(launch) => &launch.run.container.value,
            RunJob::Prepare { run, .. } => &run.container.value,
        }
    }
}

impl AgentProcess {
    pub(crate) fn begin_run_job(&mut self, cx: &mut Context<Self>, job: RunJob) {
        let key = job.key().clone();
        if let Some(job) = self.runs.begin(key, job) {
            self.do_run_job(cx, job);
        }
    }

    fn do_run_job(&mut self, cx: &mut Context<Self>, job: RunJob) {
        let key = job.key().clone();
        match job {
            RunJob::Launch(launch) => self.launch(cx, *launch, key),
            RunJob::Prepare { run, files, resources, tasks } => {
                files.iter().filter_map(records::updates_of).for_each(|path| self.checkpoints.abandon(path));
                let written = write_for_launch(cx.node(), move || Ok(disk::write_task_files(&files)?));
                cx.run(written, move |agent, cx, written| match (written, resources) {
                    // The node is shutting down.
                    (Err(_), _) => {}
                    (Ok(Err(error)), _) => {
                        let outcome = Err(PrepareError::Checkpoint(chain(&error)));
                        agent.prepared(cx, run, tasks, outcome);
                    }
                    (Ok(Ok(())), Some(resources)) => agent.update_resources(cx, run, tasks, resources),
                    // The model does not wait for checkpoint-only jobs.
                    (Ok(Ok(())), None) => agent.finish_run_job(cx, &key),
                });
            }
        }
    }

    fn update_resources(
        &mut self,
        cx: &mut Context<Self>,
        run: RunKey,
        tasks: Vec<TaskId>,
        resources: Vec<Resource>,
    ) {
        self.attach_volumes(&run);
        // Use the current allocation: a task may have terminated and released its resources during the write.
        let executor = self.workload.executor_in(&run.container.value);
        let now = executor.map_or(resources, |(_, executor)| executor.allocated().to_protos());
        // The volumes of running tasks stay published. After a restart, their providers start later than this.
        let queued = executor.iter().flat_map(|(_, executor)| &executor.queued);
        let added = queued.filter(|task| tasks.contains(&task.task_id)).flat_map(|task| &task.resources);
        let published = self.publish(cx.node(), &added.cloned().collect::<Vec<_>>());
        let (limits, volumes) = (self.limits_of(&run.container), self.volumes_of(&now));
        let (containerizer, container) = (self.containerizer.clone(), run.container.clone());
        let update = async move {
            published.await??;
            Ok(containerizer.update(&container, now, limits, volumes).await?)
        };
        cx.run(update, move |agent, cx, updated: Result<(), Box<dyn Error + Send + Sync>>| {
            let outcome = updated.map_err(|error| PrepareError::Update(chain(&*error)));
            agent.prepared(cx, run, tasks, outcome);
        });
    }

    fn prepared(
        &mut self,
        cx: &mut Context<Self>,
        run: RunKey,
        tasks: Vec<TaskId>,
        outcome: Result<(), PrepareError>,
    ) {
        let key = run.container.value.clone();
        self.step(cx, Input::Prepared { run, tasks, outcome });
        self.finish_run_job(cx, &key);
    }

    /// Returns the persistent volumes and block devices that a container with these resources gets.
    fn volumes_of(&self, resources: &[Resource]) -> BTreeSet<Volume> {
        let mut all = volumes(self.workload.layout(), resources);
        all.extend(devices(&self.storage_layouts, resources));
        all
    }

    fn limits_of(&self, container: &ContainerId) -> Limits {
        self.workload.executor_in(&container.value).map(|(_, it)| it.limits()).unwrap_or_default().into()
    }

    /// Restricts a container to these resources, including their persistent volumes.
    pub(crate) fn update_container(&self, container: &ContainerId, resources: Vec<Resource>) -> Future<()> {
        let volumes = self.volumes_of(&resources);
        self.containerizer.update(container, resources, self.limits_of(container), volumes)
    }

    fn launch(&mut self, cx: &mut Context<Self>, launch: Launch, key: String) {
        let Launch {
            run,
            files,
            links,
            directory,
            user,
            command,
            container,
            for_command_task,
            resources,
            environment,
            pid_file,
        } = launch;
        let sandbox = directory.clone();
        let object = self.sandbox_object(&run);
        let written = write_for_launch(cx.node(), move || {
            disk::write_files(&files)?;
            disk::make_links(&links)?;
            // The task can run without the record, because its sandbox is attached.
            let _ = write_access_record(&sandbox, &object);
            Ok(())
        });
        let mut config = ContainerConfig {
            user,
            volumes: self.volumes_of(&resources),
            resources,
            environment,
            limits: self.limits_of(&run.container),
            pid_checkpoint: pid_file,
            container,
            image_is_for_task: for_command_task,
            ..ContainerConfig::new(command, directory)
        };
        let (containerizer, id) = (self.containerizer.clone(), run.container.clone());
        let published = self.publish(cx.node(), &config.resources);
        let owner = self.workload.executor_in(&id.value);
        let launcher = Launcher::new(&self.workload, owner, None);
        let owner = owner.map(|(framework, executor)| (framework.info.clone(), executor.info.clone()));
        let setup = Arc::clone(&self.setup);
        let job = async move {
            match written.await {
                Ok(Ok(())) => {}
                Err(FutureError::Abandoned) => return None,
                Ok(Err(error)) => return Some(Err(LaunchError::Checkpoint(chain(&error)))),
                Err(error) => return Some(Err(LaunchError::Checkpoint(chain(&error)))),
            }
            match published.await {
                Ok(Ok(())) => {}
                Err(FutureError::Abandoned) => return None,
                Ok(Err(error)) => return Some(Err(LaunchError::Container(chain(&error)))),
                Err(error) => return Some(Err(LaunchError::Container(chain(&error)))),
            }
            if let Some((framework, executor)) = owner
                && let Err(error) =
                    setup.extend_executor(&mut config, &id, &executor, &framework, &launcher).await
            {
                return Some(Err(LaunchError::Container(chain(&*error))));
            }
            Some(match containerizer.launch(&id, config).await {
                Ok(Launched::New) => Ok(()),
                Ok(Launched::Already) => Err(LaunchError::Container(
                    "a container with this ID has already been launched".to_owned(),
                )),
                Err(FutureError::Abandoned) => return None,
                Err(error) => {
                    let cause = ContainerError::of(&error).map(ContainerError::cause_first);
                    Err(LaunchError::Container(cause.unwrap_or_else(|| chain(&error))))
                }
            })
        };
        cx.run(job, move |agent, cx, outcome| {
            // The containerizer stops with the agent. Recovery determines how far the launch got.
            let Some(outcome) = outcome else { return };
            agent.step(cx, Input::Launched { run: run.clone(), outcome });
            agent.watch(cx, run);
            agent.finish_run_job(cx, &key);
        });
    }

    fn finish_run_job(&mut self, cx: &mut Context<Self>, key: &String) {
        if let Some(next) = self.runs.finish(key) {
            self.do_run_job(cx, next);
        }
    }

    pub(crate) fn inspect_downloads(&self, cx: &mut Context<Self>, run: RunKey) {
        cx.spawn(self.containerizer.container(&run.container), move |agent, cx, found| {
            let since_download = found.ok().flatten().and_then(|container| container.time_since_download());
            agent.step(cx, Input::DownloadsInspected { run, since_download });
        });
    }

    /// Notifies the model when the run's container terminates.
    pub(crate) fn watch(&mut self, cx: &mut Context<Self>, run: RunKey) {
        let ended = self.containerizer.wait(&run.container);
        cx.spawn(ended, move |agent, cx, outcome| {
            let termination = match outcome {
                Ok(termination) => Ok(termination.map(to_model_termination)),
                Err(FutureError::Abandoned) => return,
                Err(error) => Err(chain(&error)),
            };
            agent.notify_hooks(cx, &run);
            agent.step(cx, Input::Terminated { run, termination });
        });
    }
}

impl AgentProcess {
    /// Notifies hooks that an executor was removed, without waiting for them.
    fn notify_hooks(&self, cx: &Context<Self>, run: &RunKey) {
        let hooks = self.setup.extensions.hooks.clone();
        if let Some((framework, executor)) = self.workload.executor_in(&run.container.value)
            && !hooks.is_empty()
        {
            let (framework, executor) = (framework.info.clone(), executor.info.clone());
            cx.node().run(async move { hooks.executor_removed(&executor, &framework).await });
        }
    }
}

/// Runs the writes without which a task must not start, and fails if the disk stalls.
fn write_for_launch(
    node: &Node,
    work: impl FnOnce() -> Result<(), DiskError> + Send + 'static,
) -> Future<Result<(), DiskError>> {
    let stalled = |_| Future::ready(Err(DiskError::Stalled(LAUNCH_WRITES_WAIT_MAX)));
    node.run_blocking(work).after(node.clock(), LAUNCH_WRITES_WAIT_MAX, stalled)
}

/// Converts the containerizer's termination into the model's.
fn to_model_termination(termination: mesos_containerizer_api::Termination) -> Termination {
    Termination {
        status: termination.status,
        state: termination.state,
        reason: termination.reason,
        message: termination.message,
        never_ran: termination.never_ran,
        limited_resources: termination.limited_resources,
    }
}

/// Returns whether an operation failed because the container does not exist.
pub(crate) fn is_unknown(error: &FutureError) -> bool {
    matches!(ContainerError::of(error), Some(ContainerError::Unknown { .. }))
}
