//! Container isolation: the launcher and the selected isolators.

mod defaults;
mod names;
mod options;
mod placement;
mod requirements;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

pub use defaults::{DefaultIsolation, Unenforced};
use mesos_api::v1;
use mesos_containerizer_api::Id;
use mesos_linux::cgroups::{Cgroup, Hierarchies};
use mesos_linux::namespaces::Children;
use mesos_modules::Extension;
pub use options::{BridgeHost, IsolationOptions, PortRange};
pub(crate) use placement::Placement;
use stout::error::chain;

use crate::cgroup_view::Views;
use crate::devices::DeviceOwners;
use crate::helper::Spec;
use crate::isolator::gpu::Gpu;
use crate::isolator::{
    BoxError, Creation, ISOLATORS, Isolator, Launch, LimitWatch, Subject, module, open_files,
    private_sandboxes, volume_groups,
};
use crate::launch_info::LaunchInfo;
use crate::launcher::linux::LinuxLauncher;
use crate::proxy_process::ProxyIsolator;
use crate::runtime::{ContainerDir, Record, RuntimeDir};
use crate::usage::Processes;
use crate::{ContainerError, Termination, oci_process};

/// The name of isolator modules in error messages.
const MODULE: &str = "module";

/// The name, in error messages, of the step that assigns devices to a container's user.
const DEVICE_OWNERS: &str = "device ownership";

/// The isolators that do not apply to a privileged container.
const RESTRICTIONS: [&str; 4] = ["linux/capabilities", "linux/nnp", "linux/seccomp", "docker/seccomp"];

/// The isolators that lead a check or session into a container, which may have started under other flags.
const FOR_SESSIONS: [&str; 4] = ["filesystem/linux", "docker/runtime", "namespaces/pid", "docker/seccomp"];

/// An error in the isolation configuration.
#[derive(Debug, thiserror::Error)]
#[error("invalid flag --{flag}: {reason}")]
pub struct IsolationError {
    /// The offending flag.
    pub flag: &'static str,
    /// The missing prerequisite or the problem with the value.
    pub reason: String,
}

/// The launcher and isolators of an agent. Clones share the same state.
#[derive(Clone)]
pub struct Isolation(Arc<Inner>);

struct Inner {
    names: Vec<&'static str>,
    /// Those of `names` that apply only to containers with images.
    for_images: Vec<&'static str>,
    launcher: Option<LinuxLauncher>,
    /// The placement of a new container with an image.
    placement: Placement,
    isolators: Vec<(&'static str, Box<dyn Isolator>)>,
    proxy_isolators: Vec<(&'static str, Box<dyn Isolator>)>,
    /// The [`FOR_SESSIONS`] isolators, whether or not the flags select them.
    for_sessions: Vec<(&'static str, Box<dyn Isolator>)>,
    device_owners: DeviceOwners,
    views: Views,
}

impl fmt::Debug for Isolation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Isolation({} by {})", self.0.names.join(","), self.launcher_name())
    }
}

impl Isolation {
    /// Creates the launcher and isolators. Blocks the calling thread.
    ///
    /// # Errors
    ///
    /// Fails if the options are invalid or the host lacks a prerequisite. The error suggests a fix.
    pub fn new(options: IsolationOptions) -> Result<Self, IsolationError> {
        Self::with_modules(options, Vec::new())
    }

    /// Like [`new`](Self::new), with isolator modules that run after all built-in isolators.
    ///
    /// # Errors
    ///
    /// See [`new`](Self::new).
    pub fn with_modules(
        mut options: IsolationOptions,
        modules: Vec<Extension<dyn mesos_modules::Isolator>>,
    ) -> Result<Self, IsolationError> {
        let rejected = |flag| move |error: BoxError| IsolationError { flag, reason: chain(&*error) };
        let mut names =
            names::resolve(&options).map_err(|reason| IsolationError { flag: "isolation", reason })?;
        let all_have_mounts = names.contains(&"filesystem/linux");
        let for_images = names::for_images(&options, &names);
        names.extend(&for_images);
        options.isolation = names.join(",");
        let launcher = launcher(&options).map_err(rejected("launcher"))?;
        let mut isolators = Vec::new();
        let mut proxy_isolators: Vec<(_, Box<dyn Isolator>)> = vec![("stand-in", Box::new(ProxyIsolator))];
        for row in ISOLATORS.iter().filter(|row| names.contains(&row.name)) {
            let created = match row.creation {
                Creation::Isolator(create) => create(&options),
                Creation::Gpu => Gpu::new(&options).map(|gpu| {
                    proxy_isolators.push((row.name, Box::new(gpu.clone())));
                    Box::new(gpu) as _
                }),
                Creation::Unsupported(_) | Creation::Ignored(_) => continue,
            };
            let isolator = created.map_err(|error| {
                let reason = format!("'{}' cannot be used: {}", row.name, chain(&*error));
                IsolationError { flag: "isolation", reason }
            })?;
            isolators.push((row.name, isolator));
        }
        if let Some(range) = &options.volume_gid_range {
            let groups = volume_groups::create(range, &options.work_dir);
            isolators.push(("volume groups", groups.map_err(rejected("volume_gid_range"))?));
        }
        if let Some(limit) = options.default_container_open_files {
            let files = open_files::create(limit);
            isolators.push(("open files", files.map_err(rejected("default_container_open_files"))?));
        }
        isolators.extend(modules.into_iter().map(|module| (MODULE, module::create(&options, module))));
        // It comes last, because earlier mounts may have their source in another sandbox.
        let private = private_sandboxes::create(&options, all_have_mounts);
        isolators.extend(private.map(|it| ("private sandboxes", it)));
        let device_owners = DeviceOwners::new(&options.work_dir);
        let placement = Placement {
            root: options.cgroups_root.clone(),
            is_tracked: launcher.is_some(),
            isolators: names.iter().filter(|name| is_limiting(name)).map(|&name| name.to_owned()).collect(),
            caps_cpu: options.cgroups_enable_cfs,
            limits_swap: options.cgroups_limit_swap,
        };
        Ok(Self(Arc::new(Inner {
            names,
            for_images,
            launcher,
            placement,
            isolators,
            proxy_isolators,
            for_sessions: for_sessions(&options),
            device_owners,
            views: Views::new(),
        })))
    }

    /// Creates an isolation that enforces nothing: it tracks processes by ancestry and measures their usage.
    /// Works on any host.
    ///
    /// # Panics
    ///
    /// Never panics: these isolators have no prerequisites.
    #[must_use]
    pub fn posix() -> Self {
        let options = IsolationOptions { launcher: Some("posix".into()), ..IsolationOptions::default() };
        Self::new(options).expect("the posix isolators have no prerequisites")
    }

    /// Returns the launcher's name: `linux` or `posix`.
    #[must_use]
    pub fn launcher_name(&self) -> &'static str {
        if self.0.launcher.is_some() { "linux" } else { "posix" }
    }

    /// Returns the enabled isolators, including implicitly enabled ones.
    #[must_use]
    pub fn isolators(&self) -> &[&'static str] {
        &self.0.names
    }

    pub(crate) fn register_metrics(&self, node: &libprocess::Node) {
        self.0.isolators.iter().for_each(|(_, isolator)| isolator.register_metrics(node));
    }

    pub(crate) fn launcher(&self) -> Option<&LinuxLauncher> {
        self.0.launcher.as_ref()
    }

    /// Returns the placement of a new root container, which has an image or is the executor of a group with images,
    /// or not.
    pub(crate) fn placement(&self, runs_images: bool) -> Placement {
        let mut placement = self.0.placement.clone();
        placement.isolators.retain(|name| runs_images || !self.0.for_images.contains(&name.as_str()));
        placement
    }

    /// Returns the placement of a recovered container whose record has none.
    pub(crate) fn find_placement(&self, runtime: &RuntimeDir, id: &Id) -> Placement {
        let root = id.root();
        let Ok(Some(spec)) = runtime.container(&root).read_json::<Spec>(ContainerDir::LAUNCH_INFO) else {
            // Its launch has not got that far, and only the cleanup remains.
            return self.placement(true);
        };
        let observed =
            Placement::observe(&root, &spec.isolation, &Hierarchies::mounted().unwrap_or_default());
        observed.unwrap_or_else(|| Placement { root: self.0.placement.root.clone(), ..Placement::default() })
    }

    pub(crate) fn has_modules(&self) -> bool {
        self.0.isolators.iter().any(|(name, _)| *name == MODULE)
    }

    /// Returns a field of `container` that would have no effect, and the isolator that it needs.
    pub(crate) fn missing_for(&self, container: &v1::ContainerInfo) -> Option<(&'static str, &'static str)> {
        let has_image = container.mesos.as_ref().is_some_and(|mesos| mesos.image.is_some());
        let applies =
            |name: &&str| self.0.names.contains(name) && (has_image || !self.0.for_images.contains(name));
        requirements::of(container).find(|(_, isolator)| !applies(isolator))
    }

    /// Returns the isolators that apply to a container.
    fn of<'a>(
        &'a self,
        subject: &'a Subject,
    ) -> impl DoubleEndedIterator<Item = &'a (&'static str, Box<dyn Isolator>)> {
        let all = if subject.record.stand_in { &self.0.proxy_isolators } else { &self.0.isolators };
        all.iter().filter(|(name, _)| self.applies(name, &subject.record))
    }

    fn applies(&self, name: &str, record: &Record) -> bool {
        let for_images = &self.0.for_images;
        if is_limiting(name) {
            return record.placement.isolators.contains(name);
        }
        if for_images.contains(&name) {
            return record.has_image;
        }
        let is_replaced = name.starts_with("filesystem/") && for_images.contains(&"filesystem/linux");
        !(is_replaced && record.has_image)
    }

    /// Recovers containers after an agent restart and destroys the cgroups of unknown ones.
    pub(crate) fn recover(&self, subjects: &[Subject], timeout: Duration) -> Vec<String> {
        let mut problems = Vec::new();
        let (proxies, isolated): (Vec<_>, Vec<_>) =
            subjects.iter().cloned().partition(|it| it.record.stand_in);
        for (isolators, subjects) in [(&self.0.isolators, isolated), (&self.0.proxy_isolators, proxies)] {
            for (name, isolator) in isolators {
                let own: Vec<_> =
                    subjects.iter().filter(|it| self.applies(name, &it.record)).cloned().collect();
                let recovered = isolator.recover(&own);
                problems.extend(recovered.err().map(|problem| format!("{name}: {}", chain(&*problem))));
            }
        }
        // Earlier releases did not mark their cgroups.
        let cgroups =
            subjects.iter().filter_map(|subject| self.launcher_cgroup(&subject.id, &subject.record));
        let marked = cgroups.filter(|cgroup| cgroup.path().exists()).map(|cgroup| cgroup.mark_as_container());
        problems
            .extend(marked.filter_map(Result::err).map(|problem| format!("launcher: {}", chain(&problem))));
        // An earlier agent may have raised a limit without its copies.
        subjects
            .iter()
            .filter(|subject| subject.id.is_root())
            .for_each(|subject| self.0.views.update(subject));
        if let Some(launcher) = &self.0.launcher {
            let known: BTreeSet<_> = subjects.iter().map(|subject| subject.id.clone()).collect();
            problems.extend(launcher.destroy_orphans(&known, timeout));
        }
        problems
    }

    pub(crate) fn prepare(&self, launch: &Launch<'_>) -> Result<LaunchInfo, ContainerError> {
        let id = launch.subject.id.to_string();
        // Otherwise the container would run in the host network, although it asked to be isolated from it.
        let mut networks = launch.config.container.iter().flat_map(|container| &container.network_infos);
        if let Some(name) = networks.find_map(|network| network.name.as_ref())
            && !self.0.names.contains(&"network/cni")
            && !self.has_modules()
        {
            let flag = if name == mesos_containerizer_api::Bridge::NETWORK_NAME {
                "bridge_network"
            } else {
                "network_cni_config_dir"
            };
            let what = format!("network '{name}': this agent has no CNI networks; set --{flag}");
            return Err(ContainerError::Unsupported { id, what });
        }
        let mut info = LaunchInfo {
            umask: crate::umask::of_tasks(),
            no_new_privileges: launch.config.no_new_privileges,
            ..LaunchInfo::default()
        };
        let inherited = self.inherited(launch).map_err(isolator_error(launch.subject, "filesystem/linux"))?;
        for &(name, ref isolator) in inherited.into_iter().chain(self.of(launch.subject)) {
            if launch.config.privileged && RESTRICTIONS.contains(&name) {
                continue;
            }
            isolator.prepare(launch, &mut info).map_err(isolator_error(launch.subject, name))?;
        }
        if let Some(cgroup) = self.launcher_cgroup(&launch.subject.id, &launch.subject.record) {
            LinuxLauncher::prepare(cgroup, &mut info).map_err(isolator_error(launch.subject, "launcher"))?;
        }
        let volumes = launch.config.container.iter().flat_map(|container| &container.volumes).enumerate();
        for (index, volume) in volumes {
            if !info.volumes.contains(&index) {
                let what = unclaimed(volume);
                return Err(ContainerError::Unsupported { id, what });
            }
        }
        self.assign_devices(launch.subject)?;
        self.0.views.prepare(launch, &mut info).map_err(isolator_error(launch.subject, "cgroups"))?;
        oci_process::resolve(launch, &mut info).map_err(isolator_error(launch.subject, "docker/runtime"))?;
        Ok(info)
    }

    /// Returns the isolators that a debug container needs to join its target, beyond those that the flags give it.
    fn inherited(&self, launch: &Launch<'_>) -> std::io::Result<Vec<&(&'static str, Box<dyn Isolator>)>> {
        let Some(target) = launch.debug_target()?.filter(|target| target.isolation.has_mounts()) else {
            return Ok(Vec::new());
        };
        let is_needed = |name: &str| {
            (name != "namespaces/pid" || target.isolation.children != Children::Here)
                && self.of(launch.subject).all(|(applied, _)| *applied != name)
        };
        Ok(self.0.for_sessions.iter().filter(|(name, _)| is_needed(name)).collect())
    }

    fn assign_devices(&self, subject: &Subject) -> Result<(), ContainerError> {
        self.0.device_owners.assign(subject).map_err(isolator_error(subject, DEVICE_OWNERS))
    }

    pub(crate) fn watch(&self, subject: &Subject) -> Vec<LimitWatch> {
        self.of(subject).filter_map(|(_, isolator)| isolator.watch(subject)).collect()
    }

    pub(crate) fn limitation(&self, subject: &Subject) -> Option<Termination> {
        self.of(subject).find_map(|(_, isolator)| isolator.limitation(subject))
    }

    pub(crate) fn update(&self, subject: &Subject) -> Result<(), ContainerError> {
        self.assign_devices(subject)?;
        for &(name, ref isolator) in self.of(subject) {
            isolator.update(subject).map_err(isolator_error(subject, name))?;
        }
        self.0.views.update(subject);
        Ok(())
    }

    /// Collects resource statistics, omitting those that cannot be measured.
    pub(crate) fn usage(
        &self,
        subject: &Subject,
        processes: &Processes,
        statistics: &mut v1::ResourceStatistics,
    ) {
        // Cgroups measure neither a nested container separately, nor one that has started without them.
        let is_outside = |name| self.0.names.contains(&name) && !self.applies(name, &subject.record);
        if (!subject.id.is_root() || is_outside("cgroups/cpu") || is_outside("cgroups/mem"))
            && let Ok(measured) = processes.measured()
        {
            measured.add_cpu(statistics);
            measured.add_memory(statistics);
        }
        for (name, isolator) in self.of(subject) {
            if let Err(problem) = isolator.usage(subject, processes, statistics) {
                tracing::debug!(
                    container = %subject.id, isolator = name, problem = %chain(&*problem),
                    "failed to collect resource statistics"
                );
            }
        }
    }

    pub(crate) fn status(&self, subject: &Subject, status: &mut v1::ContainerStatus) {
        for (name, isolator) in self.of(subject) {
            if let Err(problem) = isolator.status(subject, status) {
                tracing::debug!(
                    container = %subject.id, isolator = name, problem = %chain(&*problem),
                    "failed to collect container status"
                );
            }
        }
    }

    /// Returns whether [`repair`](Self::repair) has any work.
    pub(crate) fn needs_repairs(&self) -> bool {
        self.0.names.contains(&"network/cni")
    }

    /// Restores what changes on the host have taken from running containers.
    pub(crate) fn repair(&self, runtime: &RuntimeDir) {
        self.0.isolators.iter().for_each(|(_, isolator)| isolator.repair(runtime));
    }

    /// Retries failed cleanups.
    pub(crate) fn retry_cleanup(&self, runtime: &RuntimeDir) {
        if let Err(error) = self.0.device_owners.restore_due(runtime) {
            tracing::warn!(%error, "failed to restore the devices of a terminated container");
        }
        for (name, isolator) in &self.0.isolators {
            if let Err(problem) = isolator.retry_cleanup(runtime) {
                let problem = chain(&*problem);
                tracing::warn!(isolator = name, %problem, "failed to clean up after a terminated container");
            }
        }
    }

    /// Returns the cgroup that holds a container's processes, unless the launcher uses none.
    pub(crate) fn launcher_cgroup(&self, id: &Id, record: &Record) -> Option<Cgroup> {
        let launcher = self.0.launcher.as_ref().filter(|_| record.placement.is_tracked)?;
        Some(record.placement.cgroup(launcher.hierarchy(), id.names()))
    }

    /// Returns the cgroups that an agent with other flags has given to a container.
    fn foreign_cgroups(&self, subject: &Subject) -> Vec<Cgroup> {
        let (given, known) = (&subject.record.placement, &self.0.placement);
        if given.isolators.is_subset(&known.isolators) && (known.is_tracked || !given.is_tracked) {
            return Vec::new();
        }
        let hierarchies = Hierarchies::mounted().unwrap_or_default().all();
        hierarchies.iter().map(|it| given.cgroup(it, subject.id.names())).filter(Cgroup::exists).collect()
    }

    /// Kills a container's remaining processes and cleans up all isolators. Returns the failures.
    pub(crate) fn cleanup(&self, subject: &Subject, timeout: Duration) -> Vec<String> {
        let mut problems = Vec::new();
        let destroy = |cgroup: Cgroup| cgroup.destroy(timeout).err().map(|stuck| stuck.to_string());
        problems.extend(self.launcher_cgroup(&subject.id, &subject.record).and_then(destroy));
        // Restore the devices while they are still published.
        problems.extend(self.0.device_owners.restore(&subject.id).err().map(|error| error.to_string()));
        for (name, isolator) in self.of(subject).rev() {
            problems.extend(
                isolator.cleanup(subject).err().map(|problem| format!("{name}: {}", chain(&*problem))),
            );
        }
        problems.extend(self.foreign_cgroups(subject).into_iter().filter_map(destroy));
        problems
    }
}

/// Creates the [`FOR_SESSIONS`] isolators. An agent that cannot has started no container that needs them.
fn for_sessions(options: &IsolationOptions) -> Vec<(&'static str, Box<dyn Isolator>)> {
    let isolation = format!("{},filesystem/linux", options.isolation);
    let options = IsolationOptions { isolation, ..options.clone() };
    let rows = ISOLATORS.iter().filter(|row| FOR_SESSIONS.contains(&row.name));
    rows.filter_map(|row| match row.creation {
        Creation::Isolator(create) => Some((row.name, create(&options).ok()?)),
        _ => None,
    })
    .collect()
}

fn is_limiting(isolator: &str) -> bool {
    isolator.starts_with("cgroups/")
}

/// Returns a constructor of an isolator's error for use with `map_err`.
fn isolator_error<E: Into<BoxError>>(
    subject: &Subject,
    isolator: &'static str,
) -> impl FnOnce(E) -> ContainerError {
    move |error| ContainerError::Isolator { id: subject.id.to_string(), isolator, source: error.into() }
}

/// Creates the requested launcher. Returns `None` for the POSIX launcher.
fn launcher(options: &IsolationOptions) -> Result<Option<LinuxLauncher>, BoxError> {
    match options.launcher.as_deref() {
        None => Ok(LinuxLauncher::new(options).ok()),
        Some("posix") => Ok(None),
        Some("linux") => LinuxLauncher::new(options).map(Some),
        Some(other) => Err(format!("unknown launcher '{other}': expected linux or posix").into()),
    }
}

fn unclaimed(volume: &v1::Volume) -> String {
    let path = &volume.container_path;
    let kind = volume.source.as_ref().map(v1::volume::Source::r#type);
    let is_csi = kind == Some(v1::volume::source::Type::CsiVolume)
        || volume.source.as_ref().is_some_and(|source| source.csi_volume.is_some());
    let needs = match kind {
        _ if is_csi => {
            "volumes of type CSI_VOLUME require --isolation=filesystem/linux,volume/csi and --csi_plugin_config_dir"
        }
        Some(v1::volume::source::Type::DockerVolume) => {
            "volumes of type DOCKER_VOLUME require --isolation=docker/volume"
        }
        Some(v1::volume::source::Type::Secret) => "volumes of type SECRET require --isolation=volume/secret",
        _ if volume.image.is_some() => "volumes with an image require --isolation=volume/image",
        _ => "volumes of type HOST_PATH require --isolation=filesystem/linux",
    };
    format!("volume '{path}': {needs}")
}
