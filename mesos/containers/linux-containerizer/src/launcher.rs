//! Starts a container's helper and performs the launch handshake with it.

pub(crate) mod linux;
mod zygotes;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use mesos_api::oci::ProcessOptions;
use mesos_api::v1;
use mesos_api::v1::environment::variable;
use mesos_containerizer_api::Id;
use mesos_linux::namespaces::Children;
use mesos_os::ProcessList;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::unix::pipe;
use tokio::sync::watch;
use zygotes::Supervisor;
pub(crate) use zygotes::{Zygote, Zygotes};

use crate::helper::{FETCHED, LAUNCHER, Spec, SwitchboardSpec, TASK};
use crate::isolator::{Launch, LimitWatch, Subject};
use crate::launch_info::LaunchInfo;
use crate::logger::{self, Copies};
use crate::runtime::{ContainerDir, RuntimeDir};
use crate::volumes::VolumeChange;
use crate::watch::Identity;
use crate::{ContainerClass, ContainerConfig, ContainerError, Options, WindowSize, rootless, sandbox};

/// Longer responses from a helper are truncated.
const RESPONSE_SIZE_MAX: u64 = 128 * 1024;

/// The executor's authentication token, which must not reach programs from its task's image.
const EXECUTOR_TOKEN: &str = "MESOS_EXECUTOR_AUTHENTICATION_TOKEN";

/// Tells the command executor to stop its task with the signal of this number, and to send it only to the task's
/// main process.
const TASK_STOP_SIGNAL: &str = "MESOS_TASK_STOP_SIGNAL";

/// Unless a container sets this variable, its home directory is its sandbox.
const HOME: &str = "HOME";

pub(crate) const DEFAULT_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// Everything needed to start a container.
pub(crate) struct Plan {
    pub(crate) id: Id,
    pub(crate) config: ContainerConfig,
    pub(crate) process: Option<ProcessOptions>,
    /// The setup that its persistent volumes need.
    pub(crate) volumes: VolumeChange,
    /// The sandbox; for a debug container, that of its parent.
    pub(crate) sandbox: PathBuf,
    /// The sandbox of the parent of a nested container.
    pub(crate) parent: Option<PathBuf>,
    /// The directory of `stdout` and `stderr`.
    pub(crate) log_directory: PathBuf,
    pub(crate) subject: Subject,
    /// The parent of a nested container.
    pub(crate) within: Option<Subject>,
    /// A channel that closes when the container is destroyed.
    pub(crate) alive: watch::Receiver<()>,
}

/// A helper that is waiting for the byte that releases the command.
pub(crate) struct Spawned {
    pub(crate) process: Identity,
    pub(crate) handshake: Handshake,
    /// Futures that resolve when the container exceeds a limit.
    pub(crate) limit_watches: Vec<LimitWatch>,
}

/// The pipes to and from a newly started helper.
pub(crate) struct Handshake {
    go: pipe::Sender,
    response: pipe::Receiver,
}

impl Handshake {
    /// Releases the helper and waits until the command is about to run. Returns the reason if the launch
    /// fails.
    pub(crate) async fn go(mut self) -> Result<(), String> {
        // If the helper has exited, reading its response shows that.
        let _ = self.go.write_all(b"g").await;
        drop(self.go);
        let mut response = Vec::new();
        let read = self.response.take(RESPONSE_SIZE_MAX).read_to_end(&mut response).await;
        let response = String::from_utf8_lossy(&response);
        match (response.strip_prefix(crate::helper::FAILED), read) {
            _ if response == FETCHED => Ok(()),
            (Some(problem), _) => Err(problem.to_owned()),
            (None, Err(error)) => Err(format!("failed to read the helper's response: {error}")),
            (None, Ok(_)) => Err("the helper sent no response".to_owned()),
        }
    }
}

/// Creates a container's directories and files, starts its helper, and checkpoints the pid. Blocks, but must
/// still run within a tokio runtime, which registers the pipes to the helper.
pub(crate) fn spawn(plan: &Plan, options: &Options, zygotes: &Zygotes) -> Result<Spawned, ContainerError> {
    let spec = prepare(plan, options)?;
    let spawned = start(plan, options, zygotes, &spec)?;
    checkpoint(plan, spawned.process)?;
    // The command has not started yet.
    Ok(Spawned { limit_watches: options.isolation.watch(&plan.subject), ..spawned })
}

fn prepare(plan: &Plan, options: &Options) -> Result<Spec, ContainerError> {
    let user = plan.config.user.as_deref();
    match (&plan.parent, plan.id.names().last()) {
        (Some(parent), Some(name)) => sandbox::create_nested(parent, name, user),
        _ => sandbox::create(&plan.sandbox, user),
    }
    .map_err(ContainerError::file("create the sandbox", &plan.log_directory))?;
    match plan.config.rootfs.is_some() || plan.subject.record.stand_in {
        // These containers get mounts instead of symlinks.
        true => plan.volumes.change_owner(&plan.sandbox)?,
        false => plan.volumes.apply(&plan.sandbox, user)?,
    }
    let directory = &plan.subject.directory;
    // Remove any files left by a previous container with the same ID.
    directory.remove().map_err(ContainerError::file("remove", directory.path()))?;
    directory.create().map_err(ContainerError::file("create", directory.path()))?;
    let write = |name: &str| ContainerError::file("write", directory.file(name));
    // Write this first, so that recovery can identify any container that has left files behind.
    directory.write_json(ContainerDir::CONFIG, &plan.subject.record).map_err(write(ContainerDir::CONFIG))?;
    let launch = Launch {
        subject: &plan.subject,
        config: &plan.config,
        process: plan.process.as_ref(),
        parent: plan.within.as_ref(),
        alive: &plan.alive,
    };
    let mut isolation = options.isolation.prepare(&launch)?;
    let mut task = (plan.config.image_is_for_task && isolation.rootfs.is_some()).then(|| isolation.split());
    if let Some(task) = &mut task {
        // The executor must not have the task's variables, but a debug container inherits them.
        task.environment.extend(plain_variables(&plan.config.command));
        if let Some(sandbox) = task.sandbox.as_ref().filter(|_| !plan.config.environment.contains_key(HOME)) {
            task.environment.entry(HOME.into()).or_insert_with(|| sandbox.display().to_string());
        }
    }
    let spec = spec(plan, options, isolation, task)?;
    directory.write_json(ContainerDir::LAUNCH_INFO, &spec).map_err(write(ContainerDir::LAUNCH_INFO))?;
    Ok(spec)
}

fn spec(
    plan: &Plan,
    options: &Options,
    isolation: LaunchInfo,
    task: Option<LaunchInfo>,
) -> Result<Spec, ContainerError> {
    let rejected = |what: String| ContainerError::Unsupported { id: plan.id.to_string(), what };
    let mut command = match &isolation.image {
        Some(_) => isolation.complete(&plan.config.command).map_err(|error| rejected(error.to_string()))?,
        None if plan.config.command.value.as_deref().unwrap_or_default().is_empty() => {
            return Err(rejected(
                "the command is empty, and using the image's command requires --isolation=docker/runtime"
                    .into(),
            ));
        }
        None => plan.config.command.clone(),
    };
    // Other processes in that namespace could reach the host's files through `/proc/<client>/root`.
    if matches!(isolation.children, Children::In(_)) && mesos_fetcher::needs_hadoop(&command.uris) {
        return Err(rejected(
            "a container that shares its parent's PID namespace cannot fetch with Hadoop".into(),
        ));
    }
    let mut environment = environment(plan, &isolation, task.is_some() || plan.subject.record.stand_in)?;
    if task.is_some() {
        environment.insert(LAUNCHER.into(), task_launcher(plan, options));
    }
    if let Some(process) = task.as_ref().and_then(|task| task.process.as_ref()) {
        environment.insert(TASK_STOP_SIGNAL.into(), process.stop_signal.to_string());
    }
    let process_list = match &isolation.launcher {
        Some(cgroup) => ProcessList::Cgroup(cgroup.path().to_owned()),
        None => ProcessList::Agent(RuntimeDir::new(&options.runtime_dir).process_list_socket()),
    };
    // Only the command executor signals a task itself.
    if plan.config.image_is_for_task {
        environment.insert(ProcessList::VARIABLE.into(), process_list.to_string());
    }
    // Variables that are withheld from a privileged command still configure its logs.
    let logs = options
        .logs
        .of(&environment)
        .and_then(|logs| logs.of(&plain_variables(&plan.config.command)))
        .map_err(rejected)?;
    let copies = match &options.logger {
        Some(logger) => logger::copies(logger, &plan.subject, &plan.config)
            .map_err(|problem| rejected(problem.to_string()))?,
        None => Copies::default(),
    };
    // The spec stores the environment only once, already merged.
    command.environment = None;
    // Inside the agent's user namespace, its user is root.
    let is_root_inside = |user: &String| plan.subject.record.has_image && rootless::user() == Some(user);
    Ok(Spec {
        hook_variables: hook_variables(&plan.config, &isolation),
        command: mesos_api::json::to_string(&command),
        environment,
        sandbox: plan.sandbox.clone(),
        log_directory: plan.log_directory.clone(),
        user: plan.config.user.clone().filter(|user| !is_root_inside(user)),
        fetcher: options.fetcher.clone(),
        fetcher_cache: options.fetcher_cache.clone(),
        cache_owner: cache_owner(plan, task.as_ref().unwrap_or(&isolation)),
        stdout: logs.stdout,
        stderr: logs.stderr,
        copies,
        switchboard: switchboard(&plan.config),
        isolation,
        task,
        stand_in: plan.subject.record.stand_in,
        waits_for_orphans: !plan.id.is_root() && plan.config.class != ContainerClass::Debug,
        requires_program: plan.config.standalone,
        process_list: process_list.to_string(),
    })
}

/// Returns the owner of the cache entries that a container uses. A nested container's downloads can be
/// tampered with by the other containers under its root, so they are not shared outside that root.
fn cache_owner(plan: &Plan, workload: &LaunchInfo) -> String {
    let mut user = plan.config.user.clone().unwrap_or_default();
    if let Some(identity) = workload.process_identity() {
        user = format!("{user}:{}", identity.user);
    }
    if plan.id.is_root() { user } else { format!("{user}\0{}", plan.id.root()) }
}

/// Returns the switchboard settings for a container that has a terminal or is a session.
pub(crate) fn switchboard(config: &ContainerConfig) -> Option<SwitchboardSpec> {
    let terminal = config.container.as_ref().and_then(|container| container.tty_info.as_ref());
    (config.session || terminal.is_some()).then(|| SwitchboardSpec {
        session: config.session,
        terminal: terminal.is_some(),
        window: terminal.and_then(WindowSize::of),
    })
}

/// Returns the parent container's environment, or an empty one if it is no longer available.
fn parent_environment(directory: &ContainerDir) -> BTreeMap<String, String> {
    // `<parent>/containers/<id>`
    let parent = directory.path().parent().and_then(Path::parent).map(ContainerDir::at);
    let spec = parent.and_then(|parent| parent.read_json::<Spec>(ContainerDir::LAUNCH_INFO).ok()?);
    let Some(Spec { mut environment, task, .. }) = spec else { return BTreeMap::new() };
    environment.remove(ProcessList::VARIABLE);
    if let Some(task) = task {
        environment.retain(|name, _| ![LAUNCHER, EXECUTOR_TOKEN].contains(&name.as_str()));
        environment.extend(task.environment);
    }
    environment
}

/// Returns the command line that starts a task in an image, one argument per line.
fn task_launcher(plan: &Plan, options: &Options) -> String {
    // In the executor, `/proc/self/exe` may refer to a different program.
    let own = options.helper.program == Path::new("/proc/self/exe");
    let program = own.then(|| std::env::current_exe().ok()).flatten();
    let program = program.unwrap_or_else(|| options.helper.program.clone());
    // The kernel appends this suffix if the executable has been replaced, for example by an upgrade.
    let mut words = vec![program.display().to_string().trim_end_matches(" (deleted)").to_owned()];
    words.extend(options.helper.arguments.iter().cloned());
    words.extend([TASK.to_owned(), plan.subject.directory.path().display().to_string()]);
    words.join("\n")
}

/// Returns the variables of the container's command.
fn environment(
    plan: &Plan,
    isolation: &LaunchInfo,
    stays_root: bool,
) -> Result<BTreeMap<String, String>, ContainerError> {
    let environment = match &isolation.process {
        Some(process) => process.environment.clone(),
        None => merge_variables(plan, isolation, stays_root)?,
    };
    for (name, value) in &environment {
        if name.is_empty() || name.contains(['=', '\0']) || value.contains('\0') {
            let what = format!("invalid name or value for environment variable '{}'", name.escape_debug());
            return Err(ContainerError::Unsupported { id: plan.id.to_string(), what });
        }
    }
    Ok(environment)
}

/// Merges the base environment, the sandbox variable, the isolators' variables and the command's own. Later
/// ones take precedence.
///
/// A proxy process, or a command whose image applies to its task, keeps running as root and must not receive
/// any of the task's variables.
fn merge_variables(
    plan: &Plan,
    isolation: &LaunchInfo,
    stays_root: bool,
) -> Result<BTreeMap<String, String>, ContainerError> {
    let mut environment = match plan.config.class {
        // A debug container inherits its parent's environment.
        ContainerClass::Debug => parent_environment(&plan.subject.directory),
        ContainerClass::Default if !plan.id.is_root() && plan.config.command.inherits_hook_variables() => {
            let path = plan.subject.root.file(ContainerDir::LAUNCH_INFO);
            root_hook_variables(&plan.subject).map_err(ContainerError::file("read", path))?
        }
        ContainerClass::Default => BTreeMap::new(),
    };
    environment.extend(plan.config.environment.clone());
    let sandbox = isolation.sandbox.as_ref().unwrap_or(&plan.sandbox);
    environment.insert("MESOS_SANDBOX".into(), sandbox.display().to_string());
    environment.extend(isolation.environment.clone());
    if !stays_root {
        environment.extend(plain_variables(&plan.config.command));
    }
    environment.entry("PATH".into()).or_insert_with(|| DEFAULT_PATH.into());
    // A plugin and a proxy are parts of the agent.
    if !plan.subject.record.stand_in && plan.config.shared_directories.is_empty() {
        environment.entry(HOME.into()).or_insert_with(|| sandbox.display().to_string());
    }
    Ok(environment)
}

/// Returns the variables that hooks have added, with the values of secrets.
pub(crate) fn hook_variables(config: &ContainerConfig, isolation: &LaunchInfo) -> BTreeMap<String, String> {
    let value = |name| config.environment.get(name).or_else(|| isolation.environment.get(name));
    config.hook_variables.iter().filter_map(|name| Some((name.clone(), value(name)?.clone()))).collect()
}

/// Returns the variables that hooks have given to the root of a nested container.
pub(crate) fn root_hook_variables(subject: &Subject) -> io::Result<BTreeMap<String, String>> {
    let root: Option<Spec> = subject.root.read_json(ContainerDir::LAUNCH_INFO)?;
    Ok(root.map(|spec| spec.hook_variables).unwrap_or_default())
}

/// Returns the command's variables, except secrets, which an isolator resolves.
pub(crate) fn plain_variables(command: &v1::CommandInfo) -> BTreeMap<String, String> {
    let all = command.environment.iter().flat_map(|environment| &environment.variables);
    let plain = all.filter(|variable| variable.r#type() != variable::Type::Secret);
    plain.map(|variable| (variable.name.clone(), variable.value().to_owned())).collect()
}

fn start(plan: &Plan, options: &Options, zygotes: &Zygotes, spec: &Spec) -> Result<Spawned, ContainerError> {
    let helper = &options.helper;
    let start = || {
        let directory = &plan.subject.directory;
        let Supervisor { process, go, response } =
            match rootless::zygote().filter(|_| !plan.subject.record.has_image) {
                Some(outside) => outside.fork(directory)??,
                None => zygotes.supervisor(helper, spec.isolation.leaves_host_root(), directory)?,
            };
        let (go, response) =
            (pipe::Sender::from_owned_fd(go.into())?, pipe::Receiver::from_owned_fd(response.into())?);
        io::Result::Ok(Spawned { process, handshake: Handshake { go, response }, limit_watches: Vec::new() })
    };
    start().map_err(|source| ContainerError::Helper {
        id: plan.id.to_string(),
        program: helper.program.clone(),
        source,
    })
}

/// Checkpoints the helper's pid. If this fails, the helper sees end of input and exits.
fn checkpoint(plan: &Plan, process: Identity) -> Result<(), ContainerError> {
    let directory = &plan.subject.directory;
    let (pid, start) = (process.pid.to_string(), process.start_ticks.to_string());
    for (name, text) in [(ContainerDir::START_TIME, &start), (ContainerDir::PID, &pid)] {
        directory.write(name, text).map_err(ContainerError::file("write", directory.file(name)))?;
    }
    if let Some(path) = &plan.config.pid_checkpoint {
        let parent = path.parent().map_or(Ok(()), stout::fs::create_dir_durable);
        parent
            .and_then(|()| stout::fs::write_atomic(path, pid.as_bytes()))
            .map_err(ContainerError::file("write", path))?;
    }
    Ok(())
}

/// Rejects configurations that this containerizer does not support.
pub(crate) fn check(id: &Id, config: &ContainerConfig, options: &Options) -> Result<(), ContainerError> {
    let reject = |what: &str| Err(ContainerError::Unsupported { id: id.to_string(), what: what.into() });
    let mesos = config.container.as_ref().and_then(|container| container.mesos.as_ref());
    let has_image = mesos.is_some_and(|mesos| mesos.image.is_some());
    if !has_image && config.command.value.as_deref().unwrap_or_default().is_empty() {
        return reject("the command is empty");
    }
    let text = |text: &String| text.contains('\0');
    if config.command.value.iter().any(text) || config.command.arguments.iter().any(text) {
        return reject("the command contains a NUL byte");
    }
    if let Some(container) = &config.container {
        if container.r#type() == v1::container_info::Type::Docker {
            return reject("Docker containers require an agent with --containerizers=docker,mesos");
        }
        if config.class == ContainerClass::Debug && !container.volumes.is_empty() {
            return reject("a debug container shares its parent's mounts and cannot have its own volumes");
        }
        let wants_images = has_image || container.volumes.iter().any(|volume| volume.image.is_some());
        if wants_images && options.provisioner.is_none() {
            return reject("container images require an agent with --image_providers=docker");
        }
        if let Some((field, isolator)) = options.isolation.missing_for(container) {
            return reject(&format!("{field} requires an agent with {isolator} in --isolation"));
        }
    }
    let can_limit =
        |resource: &v1::Resource| id.names().len() == 2 && ["cpus", "mem"].contains(&resource.name.as_str());
    if !id.is_root() && !config.resources.iter().all(can_limit) {
        return reject(
            "a nested container cannot have its own resources, except cpus and mem in a direct child of \
             the root",
        );
    }
    mesos_fetcher::validate(&config.command.uris, None)
        .or_else(|_| mesos_fetcher::validate(&config.command.uris, Some(Path::new("/"))))
        .map_err(|error| ContainerError::Fetch { id: id.to_string(), source: error.into() })
}
