//! The Linux launcher, which tracks a container's processes with a cgroup.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::{Duration, Instant, SystemTime};

use mesos_containerizer_api::Id;
use mesos_linux::KernelError;
use mesos_linux::cgroups::{Cgroup, Hierarchies, Hierarchy};
use tracing::warn;

use crate::helper::SUPERVISE;
use crate::isolation::IsolationOptions;
use crate::isolator::BoxError;
use crate::launch_info::LaunchInfo;

/// A younger empty cgroup may belong to a container that another agent is creating.
const ORPHAN_AGE_MIN: Duration = Duration::from_secs(60);

/// Control files of every v1 cgroup whose names are also valid container IDs.
const TAKEN: [&str; 2] = ["tasks", "notify_on_release"];

/// Appended to such an ID to form the cgroup name. It cannot collide, because container IDs contain no
/// periods.
const SUFFIX: &str = ".container";

/// Places each container in a cgroup that its processes cannot escape, and uses that cgroup to kill them.
#[derive(Debug)]
pub(crate) struct LinuxLauncher {
    hierarchy: Hierarchy,
    root: PathBuf,
}

impl LinuxLauncher {
    pub(crate) fn new(options: &IsolationOptions) -> Result<Self, BoxError> {
        if !crate::rootless::is_privileged() {
            return Err("the linux launcher requires root privileges: start the agent as root, or use \
                 --launcher=posix"
                .into());
        }
        let hierarchies = Hierarchies::mounted()?;
        let hierarchy = hierarchies.find("freezer").or_else(|| hierarchies.unified()).ok_or(
            "neither the cgroups v1 freezer nor cgroups v2 is mounted: mount one, or use --launcher=posix",
        )?;
        let launcher = Self { hierarchy, root: options.cgroups_root.clone() };
        Cgroup::new(&launcher.hierarchy, &launcher.root).create_as_parent()?;
        Ok(launcher)
    }

    pub(crate) fn hierarchy(&self) -> &Hierarchy {
        &self.hierarchy
    }

    pub(crate) fn prepare(cgroup: Cgroup, info: &mut LaunchInfo) -> Result<(), KernelError> {
        cgroup.create()?;
        cgroup.mark_as_container()?;
        info.join(&cgroup)?;
        info.launcher = Some(cgroup);
        Ok(())
    }

    /// Destroys orphaned containers that are known only by their cgroups, within `timeout` in total. Returns
    /// the failures.
    ///
    /// Another agent may use the same root cgroup. Its containers are recognized by their supervisors, whose
    /// command lines name them.
    pub(crate) fn destroy_orphans(&self, known: &BTreeSet<Id>, timeout: Duration) -> Vec<String> {
        let mut children = match Cgroup::new(&self.hierarchy, &self.root).children() {
            Ok(children) => children,
            Err(error) => return vec![error.to_string()],
        };
        // Filter before listing supervisors: another agent may start one right afterward and populate its
        // cgroup.
        children.retain(|cgroup| !is_being_made(cgroup));
        let (supervised, begun) = (supervised(), Instant::now());
        let mut problems = Vec::new();
        for cgroup in children {
            let name = cgroup.path().file_name().and_then(|name| name.to_str()).unwrap_or_default();
            let name = name.trim_suffix(SUFFIX).to_owned();
            let is_known = Id::from_names(vec![name.clone()]).is_none_or(|id| known.contains(&id));
            if is_known || supervised.contains(&name) {
                continue;
            }
            warn!(cgroup = %cgroup.path().display(), "destroying unknown orphan container");
            let left = timeout.saturating_sub(begun.elapsed());
            problems.extend(cgroup.destroy(left).err().map(|stuck| stuck.to_string()));
        }
        problems
    }
}

/// Returns a container's cgroup path relative to the root cgroup. Nested containers are under `mesos` in
/// their parent's cgroup.
pub(crate) fn cgroup_of(names: &[String]) -> PathBuf {
    let free = |name: &String| format!("{name}{}", if TAKEN.contains(&name.as_str()) { SUFFIX } else { "" });
    names.iter().map(free).collect::<Vec<_>>().join("/mesos/").into()
}

fn is_being_made(cgroup: &Cgroup) -> bool {
    let made = std::fs::metadata(cgroup.path()).and_then(|metadata| metadata.modified());
    let age = made.ok().and_then(|made| SystemTime::now().duration_since(made).ok()).unwrap_or_default();
    age < ORPHAN_AGE_MIN && cgroup.is_empty().unwrap_or(true)
}

/// Returns the names of all root containers that have a supervisor, regardless of agent.
fn supervised() -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for process in stout::proc::snapshot().unwrap_or_default() {
        let line = std::fs::read(format!("/proc/{}/cmdline", process.pid)).unwrap_or_default();
        let line = String::from_utf8_lossy(&line).into_owned();
        let mut arguments = line.split('\0').skip_while(|argument| *argument != SUPERVISE).skip(1);
        let Some((_, containers)) = arguments.next().and_then(|path| path.split_once("/containers/")) else {
            continue;
        };
        // The runtime directory's own path may contain `containers` as well.
        names.extend(containers.split('/').map(str::to_owned));
    }
    names
}
