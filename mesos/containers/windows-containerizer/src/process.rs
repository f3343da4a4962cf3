//! The containerizer actor, which tracks all containers.

mod destroy;
mod inspect;
mod remove;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::{Context, Future, Process, Promise};
use mesos_api::v1::Resource;
use mesos_containerizer_api::{
    ContainerClass, ContainerConfig, ContainerError, ContainerState, ExitStatus, Id, Launched, Limits,
    Metrics, Termination, Timeline, Volume,
};
use mesos_windows::Job;
use stout::path::Style;
use tokio::sync::watch;
use tracing::info;

use crate::launch::{Launch, Progress};
use crate::session::Session;
use crate::{Options, environment, validation, volumes};

/// Launches, monitors and destroys containers.
pub(crate) struct ContainerizerProcess {
    options: Arc<Options>,
    containers: BTreeMap<Id, Container>,
    /// Terminated containers that can still be waited for.
    terminated: BTreeMap<Id, Terminated>,
    /// Containers whose sandboxes are being removed, with the callers that wait for the result.
    removing: BTreeMap<Id, Vec<Promise<()>>>,
    metrics: Option<Metrics>,
}

struct Container {
    launch: Arc<Launch>,
    /// Set until the command runs.
    launching: Option<Promise<Launched>>,
    pid: Option<u32>,
    limits: Limits,
    volumes: BTreeSet<Volume>,
    timeline: Timeline,
    waiters: Vec<Promise<Option<Termination>>>,
    /// The reason for an externally triggered destroy.
    cause: Option<Termination>,
    /// Set while an exited container waits for the containers nested in it.
    outcome: Option<Outcome>,
}

/// The command's exit status, or the reason that it never started.
type Outcome = Result<Option<ExitStatus>, ContainerError>;

struct Terminated {
    termination: Termination,
    /// The sandbox of a nested or standalone container. An executor's termination is dropped after the first wait.
    sandbox: Option<PathBuf>,
}

impl Process for ContainerizerProcess {
    const ID_PREFIX: &'static str = "containerizer";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.metrics = Metrics::register(cx.node().metrics(), self.options.fetcher_cache.clone());
    }
}

impl ContainerizerProcess {
    pub(crate) fn new(options: Options) -> Self {
        Self {
            options: Arc::new(options),
            containers: BTreeMap::new(),
            terminated: BTreeMap::new(),
            removing: BTreeMap::new(),
            metrics: None,
        }
    }

    pub(crate) fn launch(
        &mut self,
        cx: &mut Context<Self>,
        id: Id,
        config: ContainerConfig,
    ) -> Result<Future<Launched>, ContainerError> {
        if let Some(waiters) = self.removing.get_mut(&id) {
            let ((removal, removed), (promise, launched)) = (Promise::pair(), Promise::pair());
            waiters.push(removal);
            cx.run(removed, move |p, cx, _| {
                promise.associate(p.launch(cx, id, config).unwrap_or_else(Future::failed))
            });
            return Ok(launched);
        }
        if self.containers.contains_key(&id) {
            return Ok(Future::ready(Launched::Already));
        }
        let (session, session_output) = config.session.then(Session::new).unzip();
        let launch = Arc::new(self.plan(&id, config, session)?);
        let limits = launch.config.limits.or(Limits::of(&launch.config.resources));
        if id.is_root() {
            self.options.isolation.apply(&id, &launch.job, limits)?;
        }
        info!(container = %id, sandbox = %launch.config.directory.display(), "launching container");
        let (promise, launched) = Promise::pair();
        let mut container = Container {
            launch: Arc::clone(&launch),
            launching: Some(promise),
            pid: None,
            limits,
            volumes: launch.config.volumes.clone(),
            timeline: Timeline::default(),
            waiters: Vec::new(),
            cause: None,
            outcome: None,
        };
        container.timeline.enter(ContainerState::Preparing, cx.now());
        self.terminated.remove(&id);
        self.containers.insert(id.clone(), container);

        let (options, actor) = (Arc::clone(&self.options), cx.pid());
        let life = async move {
            let report = |progress| {
                let id = launch.id.clone();
                actor.tell(move |p, cx| p.progress(cx, &id, progress));
            };
            (launch.run(&options, session_output, report).await, launch.clean_up().await)
        };
        cx.spawn(life, move |p, cx, (outcome, cleaned)| p.exited(cx, &id, outcome, cleaned));
        Ok(launched)
    }

    /// Validates a launch and creates its job.
    fn plan(
        &self,
        id: &Id,
        mut config: ContainerConfig,
        session: Option<Arc<Session>>,
    ) -> Result<Launch, ContainerError> {
        let unsupported = |what| ContainerError::Unsupported { id: id.to_string(), what };
        if !id.is_root() && self.terminated.contains_key(id) {
            return Err(unsupported(
                "a container with this ID has terminated and has not been removed".to_owned(),
            ));
        }
        validation::check(id, &config).map_err(unsupported)?;
        let parent = self.parent(id)?;
        let log_directory = match &parent {
            Some(parent) => sandbox_in(&parent.log_directory.join("containers"), id),
            None => std::path::absolute(&config.directory)
                .map_err(ContainerError::file("resolve", &config.directory))?,
        };
        let debugged = parent.as_ref().filter(|_| config.class == ContainerClass::Debug);
        config.directory = debugged.map_or(&log_directory, |parent| &parent.config.directory).clone();
        let base = debugged.map_or_else(environment::system, |parent| parent.environment.clone());
        let environment = environment::build(base, &config, &config.directory).map_err(unsupported)?;
        let texts =
            environment.iter().map(|(name, value)| (name.display().to_string(), value.display().to_string()));
        let parent_sandbox = parent.as_ref().map(|parent| parent.config.directory.as_path());
        let volumes = config.container.iter().flat_map(|container| &container.volumes);
        let volumes = volumes.map(|volume| volumes::resolve(volume, &config.directory, parent_sandbox));
        let no_job = |error| ContainerError::Launch {
            id: id.to_string(),
            problem: format!("failed to create a job object: {error}"),
        };
        Ok(Launch {
            id: id.clone(),
            logs: self.options.logs.of(&texts.collect()).map_err(unsupported)?,
            sandbox_volumes: volumes.collect::<Result<_, _>>().map_err(unsupported)?,
            job: Job::new().map_err(no_job)?,
            config,
            log_directory,
            environment,
            parent,
            session,
            stop: watch::Sender::new(false),
            interrupted: false.into(),
            copying: watch::Sender::new(()),
        })
    }

    fn parent(&self, id: &Id) -> Result<Option<Arc<Launch>>, ContainerError> {
        let Some(parent) = id.parent() else { return Ok(None) };
        match self.containers.get(&parent).map(|parent| &parent.launch) {
            None => Err(ContainerError::UnknownParent { id: id.to_string() }),
            Some(parent) if *parent.stop.borrow() => {
                Err(ContainerError::ParentDestroying { id: id.to_string() })
            }
            parent => Ok(parent.cloned()),
        }
    }

    fn progress(&mut self, cx: &Context<Self>, id: &Id, progress: Progress) {
        let Some(container) = self.containers.get_mut(id) else { return };
        let state = match progress {
            Progress::Fetching => ContainerState::Fetching,
            Progress::Fetched { succeeded } => {
                return self.metrics.iter().for_each(|metrics| metrics.fetched(succeeded));
            }
            Progress::Running { pid } => {
                container.pid = pid;
                container.launching.take().into_iter().for_each(|promise| promise.set(Launched::New));
                ContainerState::Running
            }
        };
        if !*container.launch.stop.borrow() {
            container.timeline.enter(state, cx.now());
        }
    }

    /// Changes the caps and volumes of a root container. The mailbox waits, which keeps updates in order.
    pub(crate) async fn update(
        &mut self,
        id: &Id,
        resources: &[Resource],
        limits: Limits,
        wanted: BTreeSet<Volume>,
    ) -> Result<(), ContainerError> {
        let container = self.containers.get_mut(id).filter(|_| id.is_root());
        let container = container.ok_or_else(|| ContainerError::Unknown { id: id.to_string() })?;
        validation::check_resources(resources)
            .map_err(|problem| ContainerError::Update { id: id.to_string(), source: problem.into() })?;
        let limits = limits.or(Limits::of(resources));
        self.options.isolation.apply(id, &container.launch.job, limits)?;
        container.limits = limits;
        if container.volumes != wanted {
            let current = container.volumes.clone();
            let change = move |launch: &Launch| {
                volumes::change(&launch.config.directory, &current, &wanted).map(|()| wanted)
            };
            container.volumes = container.launch.blocking(change).await?;
        }
        Ok(())
    }
}

/// Returns the container's directory in a directory of sandboxes.
fn sandbox_in(directory: &Path, id: &Id) -> PathBuf {
    directory.join(&*Style::Windows.escape(id.names().last().map_or("", String::as_str)))
}
