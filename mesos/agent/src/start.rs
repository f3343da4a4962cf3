//! Builds an agent's components from its flags, recovers its state and spawns its process.

mod containers;
mod options;

use std::collections::{HashMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::{Logging, Node, Pid, Upid};
use mesos_access::{Action, Object};
use mesos_auth::Authorizer;
use mesos_containerizer_api::{Containerizer, Helper, Logs};
use mesos_coordination::{LeaderCallback, MasterDetector};
use mesos_daemon::files::{Access, Files};
use mesos_daemon::logging::{self, Verbosity};
use mesos_daemon::security::sync::Synchronizer;
use mesos_daemon::{access, endpoint};
use mesos_modules::{Catalogue, Extensions, OtherFlags};
use mesos_resources::Resources;
use mesos_workload::compatible::Policy;
use mesos_workload::{Program, Workload};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use stout::error::chain;
use tokio::sync::watch;

use self::containers::Containers;
use crate::error::{StartError, invalid};
use crate::executor_environment::HostFiles;
use crate::flags::AgentFlags;
use crate::gc::{GarbageCollector, GcOptions};
use crate::latest_destroy::LatestDestroy;
use crate::process::{AGENT_ID_PREFIX, AgentProcess, Setup};
use crate::recovery::{self, Recovery};
use crate::secret_store::SecretStore;
use crate::updates::Updates;
use crate::{external_volumes, host_resources, os, providers};

/// Components and settings of an agent that do not come from its flags.
#[derive(Clone, Default)]
pub struct Parts {
    /// The authorizer. Defaults to the one that the flags configure.
    pub authorizer: Option<Arc<dyn Authorizer>>,
    /// The master detector. Defaults to one for `--master`.
    pub detector: Option<Arc<dyn MasterDetector>>,
    /// The executor for command tasks. Defaults to `mesos-executor` in `--launcher_dir`.
    pub command_executor: Option<Program>,
    /// The executor for task groups. Defaults to `mesos-default-executor` in `--launcher_dir`.
    pub default_executor: Option<Program>,
    /// The executor for Docker containers. Defaults to `mesos-docker-executor` in `--launcher_dir`.
    pub docker_executor: Option<Helper>,
    /// The parent process of each container. Defaults to the running executable.
    pub container_helper: Option<Helper>,
    /// The containerizer. Defaults to the Mesos containerizer, with the isolation that the flags configure.
    pub containerizer: Option<Arc<dyn Containerizer>>,
    /// Hooks, the secret resolver, oversubscription and other modules. Defaults to those that the flags name.
    pub extensions: Option<Extensions>,
    /// The `/files` service for sandboxes and the log. A node has only one; if `None`, the agent starts it.
    pub files: Option<Files>,
    /// The service that sets the log level. A node has only one; if `None`, the agent starts it.
    pub logging: Option<Logging>,
    /// The control for log verbosity, used if the agent starts the logging service.
    pub verbosity: Verbosity,
    /// The seed for this agent's generated IDs and randomized delays. Defaults to a random seed.
    pub seed: Option<[u8; 32]>,
    /// Whether the agent runs in a simulation, and must therefore not probe the health of the real host.
    pub is_simulated: bool,
}

/// Receives the outcome when the agent exits.
type Finished = watch::Receiver<Option<Result<(), String>>>;

/// Implements [`Agent::start`](crate::Agent::start).
pub(crate) async fn spawn(
    node: &Node,
    flags: AgentFlags,
    parts: Parts,
) -> Result<(Pid<AgentProcess>, Finished), StartError> {
    flags.check().map_err(invalid("executor_reregistration_retry_interval"))?;
    check_certificate(node, &flags)?;
    let started = node.now();
    crate::access::close(node, &flags);
    let id = node.generate_id(AGENT_ID_PREFIX);
    let upid = Upid::new(&id, node.address());
    let detector = match parts.detector {
        Some(detector) => detector,
        None if flags.standalone => Arc::new(NoMaster),
        None => mesos_coordination::detector(node, &flags.master, flags.zk_session_timeout).await?,
    };
    create_directories(node, &flags).await?;
    let (flags, unenforced) = settle(node, flags, parts.containerizer.is_none()).await?;
    os::check_host(node, &flags).await?;
    let programs = [parts.command_executor, parts.default_executor];
    let mut options =
        options::options(&flags, &upid, programs, node.tls().is_some() && !flags.access.is_secure())?;
    let catalogue = Catalogue::read(&flags.modules.listed, &BUILT_IN).map_err(invalid("modules"))?;
    let extensions = match parts.extensions {
        Some(extensions) => extensions,
        None => load_extensions(node, &flags, &catalogue).await?,
    };
    let identity = crate::access::guard(node, &flags, &extensions.access)?;

    let resources = host_resources::resources(&flags).map_err(invalid("resources"))?;
    let info = options::agent_info(node, &flags, &resources.all)?;
    options.detected_resources = resources.detected;
    let gpus = os::HostGpus::find(node, &flags).await?;
    let discovered = host_resources::discovered_gpus(&flags, gpus.count()).map_err(invalid("resources"))?;
    let external_volumes = external_volumes::load(node, &flags, &options.work_dir).await?;
    let (id_sender, agent_id) = watch::channel(None);
    let containers = Containers {
        flags: &flags,
        options: &options,
        catalogue: &catalogue,
        extensions: &extensions,
        resources: &info.resources,
        gpus,
        csi_volumes: external_volumes.as_ref(),
        replacement: parts.containerizer,
        helper: parts.container_helper.unwrap_or_default(),
        docker_executor: parts.docker_executor,
        agent_id,
        detector: &*detector,
        credential: identity.credential.as_ref(),
    };
    let (containerizer, provisioner) = containers.start(node).await?;
    let mut rng = Xoshiro256PlusPlus::from_seed(parts.seed.unwrap_or_else(rand::random));
    let mut workload = Workload::new(options, info, rng.random());
    let Recovery { initial_effects, streams, backlog, damage } =
        recover(node, &flags, &mut workload, discovered, &*containerizer).await?;

    let authorizer = match parts.authorizer {
        Some(authorizer) => authorizer,
        None => {
            let module = extensions.access.authorizer.clone();
            access::authorizer(node, &flags.access, "authorizer", &flags.authorizer, module)?
        }
    };
    let (files, logging) = serve_node(node, &authorizer, parts.files, parts.logging, parts.verbosity)?;
    let work_dir = &workload.options().work_dir;
    attach_files(&files, &flags, work_dir);
    let gc = gc_options(&flags, work_dir, &files);

    let (local_providers, local_volumes) = providers::load(node, &flags, work_dir).await?;
    let storage_layouts = providers::recover_layouts(local_providers.as_ref(), &workload).await;
    let profiles = providers::profiles(node, &flags, &catalogue, &extensions)?;
    let (finished_sender, finished) = watch::channel(None);
    let host_files = HostFiles::find(&flags);
    if let Some(path) = &host_files.socket {
        serve_executor_socket(node, path, &id, &flags).await?;
    }
    if let Some(synchronizer) = Synchronizer::start(node, &flags.access, mesos_auth::Role::Agent)? {
        synchronizer.follow(Arc::clone(&detector));
    }
    let setup = Setup {
        secret_store: flags.access.is_secure().then(|| SecretStore::new(node, &*detector)),
        host_files,
        unenforced,
        freezing: Arc::default(),
        flags,
        authorizer,
        identity,
        detector,
        files,
        logging,
        provisioner,
        version: mesos_daemon::version::MESOS_VERSION.to_owned(),
        started,
        is_simulated: parts.is_simulated,
        local_providers,
        external_volumes,
        profiles,
        extensions,
    };
    let latest_destroy = LatestDestroy::read(node, workload.layout()).await;
    let disks = crate::disk_watch::DiskWatch::load(node, &setup.flags, workload.layout()).await;
    let registration = crate::registration::new(&setup, &workload);
    let checkpoints = backlog.catch_up(node);
    let process = AgentProcess {
        setup: Arc::new(setup),
        workload,
        rng,
        containerizer,
        updates: Updates::start(node, checkpoints.clone(), streams),
        checkpoints,
        gc: GarbageCollector::start(node, gc),
        disks,
        attached: VecDeque::new(),
        metrics: None,
        leader: None,
        registration,
        registration_task: None,
        connectivity: Default::default(),
        connections: HashMap::new(),
        next_connection: 0,
        runs: Default::default(),
        annotations: Default::default(),
        initial_effects,
        pending_inputs: VecDeque::new(),
        stepping: false,
        statistics: VecDeque::new(),
        recovered: false,
        providers: None,
        local_volumes,
        storage_layouts,
        volume_locks: Default::default(),
        claims: Default::default(),
        health: Default::default(),
        admissions: Default::default(),
        latest_destroy,
        finished: finished_sender,
        registered_id: id_sender,
    };
    let pid = node.spawn_as(&id, process)?;
    pid.tell(|agent, cx| agent.report_damage(cx, damage));
    Ok((pid, finished))
}

/// Gives a value to the flags whose defaults depend on the host, and returns those that it cannot enforce.
async fn settle(
    node: &Node,
    mut flags: AgentFlags,
    isolates: bool,
) -> Result<(AgentFlags, Option<String>), StartError> {
    let settled = node.run_blocking(move || {
        os::settle_directories(&mut flags);
        let unenforced = isolates.then(|| os::settle_isolation(&mut flags)).flatten();
        (flags, unenforced)
    });
    let (flags, unenforced) = settled.await.map_err(invalid("isolation"))?;
    if let Some(unenforced) = &unenforced {
        tracing::warn!("this agent has {unenforced}");
    }
    Ok((flags, unenforced))
}

/// Starts the services that the daemons of a node share, unless they are given.
fn serve_node(
    node: &Node,
    authorizer: &Arc<dyn Authorizer>,
    files: Option<Files>,
    logging: Option<Logging>,
    verbosity: Verbosity,
) -> Result<(Files, Logging), StartError> {
    endpoint::guard_metrics(node, authorizer);
    let files = match files {
        Some(files) => files,
        None => Files::start(node, Arc::clone(authorizer))?,
    };
    let logging = match logging {
        Some(logging) => logging,
        None => logging::serve(node, verbosity, Arc::clone(authorizer))?,
    };
    // Another daemon on this node may already serve the same `/version` response.
    let _ = mesos_daemon::version::serve(node);
    Ok((files, logging))
}

async fn serve_executor_socket(
    node: &Node,
    path: &Path,
    id: &str,
    flags: &AgentFlags,
) -> Result<(), StartError> {
    let served = os::serve_executor_socket(node, path, id, flags).await;
    served.map_err(|error| {
        invalid("domain_socket_location")(format!("cannot listen on {}: {error}", path.display()))
    })
}

fn check_certificate(node: &Node, flags: &AgentFlags) -> Result<(), StartError> {
    mesos_daemon::security::check_node(node, &flags.access, mesos_auth::Role::Agent)?;
    let Err(error) = mesos_daemon::security::check_agent_hostname(node, &flags.access) else { return Ok(()) };
    // The master decides whether an agent that it has admitted may keep its name.
    if !mesos_workload::Layout::new(&flags.work_dir).latest_agent().exists() {
        return Err(error.into());
    }
    tracing::warn!("this agent could not register with a new ID: {}", chain(&error));
    Ok(())
}

async fn load_extensions(
    node: &Node,
    flags: &AgentFlags,
    catalogue: &Catalogue,
) -> Result<Extensions, StartError> {
    let adaptor = flags.disk_profile_adaptor.as_deref().filter(|name| *name != providers::URI_ADAPTOR);
    let logger = flags.container_logger.as_deref().filter(|name| *name != Logs::LOGROTATE_MODULE);
    let others = OtherFlags {
        container_logger: logger,
        isolation: &flags.isolation,
        disk_profile_adaptor: adaptor,
        http_authenticators: &flags.access.http_authenticators,
        authorizer: &flags.authorizer,
    };
    Extensions::load(node, &flags.modules, others, catalogue).await.map_err(invalid("modules"))
}

async fn recover(
    node: &Node,
    flags: &AgentFlags,
    workload: &mut Workload,
    gpus: Resources,
    containerizer: &dyn Containerizer,
) -> Result<Recovery, StartError> {
    let policy: Policy = flags.reconfiguration_policy.parse().map_err(invalid("reconfiguration_policy"))?;
    let recovery = recovery::recover(node, workload, gpus, containerizer, policy, flags).await;
    let latest = workload.layout().latest_agent();
    recovery.map_err(|error| StartError::Recovery { reason: chain(&error), latest })
}

fn gc_options(flags: &AgentFlags, work_dir: &Path, files: &Files) -> GcOptions {
    GcOptions {
        delay: flags.gc_delay,
        headroom: flags.gc_disk_headroom,
        watch_interval: flags.disk_watch_interval,
        work_dir: work_dir.to_owned(),
        files: files.clone(),
    }
}

/// Serves the log and the sandboxes of standalone containers under `/files`. `work_dir` is the canonical path.
fn attach_files(files: &Files, flags: &AgentFlags, work_dir: &Path) {
    attach_log(files, flags);
    for work_dir in [&flags.work_dir, work_dir] {
        attach_standalone_sandboxes(files, work_dir.join("containers"));
    }
}

/// The master detector of a standalone agent. It always reports that there is no leader.
struct NoMaster;

impl MasterDetector for NoMaster {
    fn watch(&self, mut notify: LeaderCallback) {
        notify(Ok(None));
    }
}

/// Attaches the agent's log file at `/slave/log`.
fn attach_log(files: &Files, flags: &AgentFlags) {
    if let Some(path) = mesos_daemon::logging::log_file_path(&flags.logging, "mesos-agent") {
        let access = Access { action: Action::AccessMesosLog, object: Object::any() };
        files.attach("/slave/log", path, Some(access));
    }
}

/// Attaches the sandboxes of standalone containers. Executor sandboxes are attached individually, with their
/// owner as the authorization object.
fn attach_standalone_sandboxes(files: &Files, directory: PathBuf) {
    let access = Access { action: Action::AccessSandbox, object: Object::any() };
    files.attach(directory.to_string_lossy().into_owned(), directory, Some(access));
}

/// The Apache Mesos modules that are built into the agent.
const BUILT_IN: [&str; 2] = [providers::URI_ADAPTOR, Logs::LOGROTATE_MODULE];

async fn create_directories(node: &Node, flags: &AgentFlags) -> Result<(), StartError> {
    let work_dir = flags.work_dir.clone();
    let created = node.run_blocking(move || {
        stout::fs::create_dir_durable(&work_dir)?;
        mesos_os::canonicalize(&work_dir)
    });
    created.await.map_err(invalid("work_dir"))?.map_err(invalid("work_dir"))?;
    Ok(())
}
