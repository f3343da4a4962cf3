//! The host state that outlives an agent.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use mesos_api::v1::{ContainerId, NetworkInfo};
use mesos_linux::mounts;
use mesos_linux_containerizer::{ContainerConfig, Containerizer, Isolation, IsolationOptions, Options};
use mesos_provisioner::{Provisioner, Source};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::fixture::{options, processes_with, provisioner_of, shell};
use crate::isolating::images::with_docker_image;
use crate::isolating::networks::PLUGINS;
use crate::isolating::resource;

/// The maximum number of polls while waiting for background cleanup.
const POLLS_MAX: usize = 1500;

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Machine {
    pub(super) directory: PathBuf,
    cgroups: String,
    registry: String,
}

impl Machine {
    pub(super) fn new(directory: &Path, cgroups: &str, registry: &str) -> Self {
        for name in ["networks", "tmp"] {
            fs::create_dir(directory.join(name)).unwrap();
        }
        // Allocates addresses without creating network devices.
        let ipam = json!({ "subnet": "10.9.0.0/16", "dataDir": directory.join("addresses") });
        let plugin = json!({ "type": "host-local", "ipam": ipam });
        let network = json!({ "name": "wire", "cniVersion": "0.4.0", "plugins": [plugin] });
        fs::write(directory.join("networks/wire.conflist"), network.to_string()).unwrap();
        Self { directory: directory.to_owned(), cgroups: cgroups.to_owned(), registry: registry.to_owned() }
    }

    /// Starts an agent and waits for its recovery.
    pub(super) async fn agent(&self) -> Agent {
        let node = Node::builder().start().await.unwrap();
        let isolation = Isolation::new(IsolationOptions {
            isolation: "filesystem/linux,namespaces/pid,docker/runtime,network/cni,cgroups".into(),
            launcher: Some("linux".into()),
            cgroups_root: (&self.cgroups).into(),
            work_dir: self.directory.clone(),
            network_cni_config_dir: Some(self.directory.join("networks")),
            network_cni_plugins_dir: Some(PLUGINS.into()),
            ..IsolationOptions::default()
        });
        let provisioner = provisioner_of(&node, &self.directory, Source::default()).await;
        let options = Options {
            isolation: isolation.unwrap(),
            provisioner: Some(provisioner.clone()),
            ..options(&self.directory)
        };
        let containerizer = mesos_linux_containerizer::start(&node, options);
        containerizer.recover(Vec::new()).await.unwrap();
        Agent { machine: self.clone(), node, containerizer, provisioner }
    }

    pub(super) fn count(&self, directory: &str) -> usize {
        fs::read_dir(self.directory.join(directory)).unwrap().count()
    }

    /// Returns whether the store contains anything besides the bystander's two-layer image.
    pub(super) fn has_more_than_one_image(&self) -> bool {
        ["store/images", "store/layers", "store/downloads"].map(|name| self.count(name)) != [1, 2, 0]
    }

    /// Returns the total size of the files in all layers.
    pub(super) fn bytes_of_layers(&self) -> u64 {
        let layers = below(&self.directory.join("store/layers"), 1);
        let paths = layers.iter().flat_map(|layer| below(&layer.join("rootfs"), 3));
        paths.flat_map(fs::symlink_metadata).filter(fs::Metadata::is_file).map(|file| file.len()).sum()
    }

    /// Lists the mounts, cgroups, processes and files, including layers, images and addresses. A container's
    /// processes are represented by its cgroup, which cannot be removed before they exit.
    pub(super) fn inventory(&self) -> BTreeSet<String> {
        let named = |kind: &'static str| move |path: PathBuf| format!("{kind} {}", path.display());
        let mut all: BTreeSet<_> = below(&self.directory, 3).into_iter().map(named("file")).collect();
        all.extend(mounts::below(&self.directory).unwrap().into_iter().map(named("mount")));
        for hierarchy in below(Path::new("/sys/fs/cgroup"), 1) {
            let cgroups = below(&hierarchy.join(&self.cgroups), 1);
            all.extend(cgroups.into_iter().filter(|path| path.is_dir()).map(named("cgroup")));
        }
        let processes = processes_with(&self.directory.display().to_string());
        all.extend(processes.iter().map(|pid| format!("process {pid}")));
        all
    }

    /// Returns the inventory once it is a subset of `expected`, or after a timeout.
    pub(super) async fn inventory_within(&self, expected: &BTreeSet<String>) -> BTreeSet<String> {
        for _ in 0..POLLS_MAX {
            let found = self.inventory();
            if found.is_subset(expected) {
                return found;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        self.inventory()
    }
}

fn below(directory: &Path, depth: usize) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
        found.push(entry.path());
        if depth > 1 {
            found.extend(below(&entry.path(), depth - 1));
        }
    }
    found
}

/// Unmounts anything that a failed test leaves below a directory.
pub(super) struct Mounts<'a>(pub(super) &'a Path);

impl Drop for Mounts<'_> {
    fn drop(&mut self) {
        for mount in mounts::below(self.0).unwrap_or_default() {
            let _ = mounts::unmount(&mount);
        }
    }
}

/// The container-related components of an agent.
pub(super) struct Agent {
    machine: Machine,
    node: Node,
    pub(super) containerizer: Arc<dyn Containerizer>,
    pub(super) provisioner: Provisioner,
}

impl Agent {
    pub(super) async fn launch(&self, id: &ContainerId, image: &str, script: &str) {
        let mut container = with_docker_image(&format!("{}/{image}:1", self.machine.registry)).unwrap();
        let standalone = id.parent.is_none();
        if standalone {
            container.network_infos = vec![NetworkInfo { name: Some("wire".into()), ..Default::default() }];
        }
        let config = ContainerConfig {
            container: Some(container),
            standalone,
            resources: vec![resource("cpus", 1.0), resource("mem", 128.0)],
            ..ContainerConfig::new(shell(script), self.machine.directory.join("sandboxes").join(&id.value))
        };
        self.containerizer.launch(id, config).await.unwrap();
    }

    pub(super) async fn stop(&self) {
        self.node.shutdown().await;
    }
}
