//! Provisioner metrics.

use std::ops::Add;

use libprocess::Pid;
use libprocess::metrics::{self, Counter, Gauge, PullGauge, Timer};

use super::ProvisionerProcess;
use crate::pull::Progress;
use crate::store::Contents;

/// The provisioner's metrics.
pub(super) struct Metrics {
    /// Duration of image pulls.
    pub(super) pull: Timer,
    /// Bytes freed by removing images.
    pub(super) freed_bytes: Counter,
    /// Number of failed image removals.
    pub(super) prune_errors: Counter,
    /// Number of containers whose root file systems could not be removed.
    pub(super) remove_errors: Counter,
    /// The subset of `remove_errors` that occurred with the `bind` backend.
    pub(super) bind_errors: Counter,
    images: Gauge,
    layers: Gauge,
    bytes: Gauge,
    pulls: Gauge,
    pull_received: Gauge,
    pull_total: Gauge,
    _rooted: PullGauge,
}

impl Metrics {
    /// Registers the metrics. Returns `None` if another provisioner on this node has already done so.
    pub(super) fn register(metrics: &metrics::Metrics, provisioner: Pid<ProvisionerProcess>) -> Option<Self> {
        let rooted = move || {
            let count = provisioner.ask(|p, _cx| {
                p.containers.values().filter(|state| !state.provisions.is_empty()).count() as f64
            });
            async move { count.await.ok() }
        };
        let name = |name: &str| format!("containerizer/mesos/provisioner/{name}");
        Some(Self {
            pull: metrics.timer(name("docker_store/image_pull"), None).ok()?,
            freed_bytes: metrics.counter(name("gc_freed_bytes")).ok()?,
            prune_errors: metrics.counter(name("gc_errors")).ok()?,
            remove_errors: metrics.counter(name("remove_container_errors")).ok()?,
            bind_errors: metrics.counter(name("bind/remove_rootfs_errors")).ok()?,
            images: metrics.gauge(name("images")).ok()?,
            layers: metrics.gauge(name("layers")).ok()?,
            bytes: metrics.gauge(name("store_bytes")).ok()?,
            pulls: metrics.gauge(name("pulls")).ok()?,
            pull_received: metrics.gauge(name("pull_received_bytes")).ok()?,
            pull_total: metrics.gauge(name("pull_size_bytes")).ok()?,
            _rooted: metrics
                .pull_later("containerizer/mesos/filesystem/containers_new_rootfs", rooted)
                .ok()?,
        })
    }

    pub(super) fn measure_pulls(&self, pulls: impl Iterator<Item = Progress> + Clone) {
        self.pulls.set(pulls.clone().count() as f64);
        self.pull_received.set(pulls.clone().map(|pull| pull.received as f64).fold(0.0, f64::add));
        self.pull_total.set(pulls.map(|pull| pull.total as f64).fold(0.0, f64::add));
    }

    pub(super) fn measure(&self, contents: &Contents) {
        self.images.set(contents.images.len() as f64);
        self.layers.set(contents.layers.len() as f64);
        self.bytes.set(contents.layers.values().sum::<u64>() as f64);
    }
}
