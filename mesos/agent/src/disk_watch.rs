//! Watches the agent's disks: enforces declared sizes, and relieves pressure.

mod inherited;
mod relief;
mod sizes;

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::sync::Arc;

use libprocess::{Context, Node, Pid};
use mesos_api::footprint::Footprint;
use mesos_containerizer_api::Containerizer;
use mesos_workload::pressure::{Baseline, Level};
use mesos_workload::sizes::{Enforcement, Pace, Sizes};

use self::inherited::Inheritance;
use crate::flags::AgentFlags;
use crate::gc::GarbageCollector;
use crate::health::Finding;
use crate::process::{AgentProcess, Setup};

/// What the agent knows about the disk usage of its containers.
pub(crate) struct DiskWatch {
    sizes: Sizes,
    pace: Pace,
    inheritance: Inheritance,
    baseline: Baseline,
    /// What is too large and keeps running, by root container.
    tolerated: BTreeMap<String, Vec<Finding>>,
}

impl DiskWatch {
    pub(crate) async fn load(node: &Node, flags: &AgentFlags, layout: &mesos_workload::Layout) -> Self {
        Self {
            sizes: Sizes::new(enforcement(flags)),
            pace: Pace::new(flags.container_disk_watch_interval),
            inheritance: Inheritance::read(node, layout).await,
            baseline: Baseline::default(),
            tolerated: BTreeMap::new(),
        }
    }
}

fn enforcement(flags: &AgentFlags) -> Enforcement {
    let has = |names: &[&str]| flags.isolation.split(',').any(|name| names.contains(&name.trim()));
    match flags.enforce_container_disk_quota {
        Some(false) => Enforcement::Off,
        // The file system refuses the writes.
        Some(true) if has(&["disk/xfs"]) => Enforcement::Off,
        Some(true) if has(&["disk/du", "posix/disk"]) => Enforcement::Resources,
        Some(true) | None => Enforcement::Declared,
    }
}

/// The parts of the agent that the two watches use. They run beside its actor, and end with it.
#[derive(Clone)]
struct Watcher {
    agent: Pid<AgentProcess>,
    setup: Arc<Setup>,
    containerizer: Arc<dyn Containerizer>,
    gc: GarbageCollector,
}

impl AgentProcess {
    pub(crate) fn watch_disks(&mut self, cx: &mut Context<Self>) {
        self.inherit_volumes(cx);
        let (setup, containerizer) = (Arc::clone(&self.setup), Arc::clone(&self.containerizer));
        let watcher = Watcher { agent: cx.pid(), setup, containerizer, gc: self.gc.clone() };
        if let Some(provisioner) = &self.setup.provisioner {
            let gc = self.gc.clone();
            provisioner.before_making_room(move || gc.adapt_to(1.0));
        }
        // They fail only if another actor has ended.
        cx.spawn(watcher.clone().watch_sizes(), |_, _, _| ());
        cx.spawn(watcher.watch_pressure(), |_, _, _| ());
    }
}

/// Returns the state of the file system that contains `path`. Blocks.
pub(crate) fn level(path: &Path) -> io::Result<Level> {
    let disk = mesos_os::disk(path)?;
    let bytes = disk.total.saturating_sub(disk.free).saturating_add(disk.available);
    Ok(Level {
        capacity: Footprint { bytes, inodes: disk.inodes },
        free: Footprint { bytes: disk.available, inodes: disk.inodes_free },
    })
}
