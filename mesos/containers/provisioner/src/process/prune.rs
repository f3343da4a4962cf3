//! Image garbage collection.
//!
//! Removal has two phases. First, unused layers are moved out of the store by renaming them. This is fast,
//! and operations that need a layer wait until it is done. Then the files are deleted, which can take minutes
//! and is resumed if the agent restarts.

use std::collections::BTreeSet;

use libprocess::{Context, Future, Promise};
use mesos_images::gc::{Inventory, KeepReason, Plan, StoredImage, Use, plan};
use tracing::{info, warn};

use super::ProvisionerProcess;
use crate::ProvisionError;
use crate::containers::layers;
use crate::{Prune, PruneReport};

impl ProvisionerProcess {
    pub(crate) fn prune(&mut self, cx: &mut Context<Self>, prune: Prune) -> Future<PruneReport> {
        if !self.recovered {
            return Future::failed(ProvisionError::NotRecovered);
        }
        if self.retiring {
            // Run after the removal in progress.
            let (promise, report) = Promise::pair();
            self.waiting.push(Box::new(move |p, cx| promise.associate(p.prune(cx, prune))));
            return report;
        }
        let mut excluded = prune.excluded;
        excluded.extend(self.options.gc.iter().flat_map(|gc| gc.excluded.iter().cloned()));
        let plan = plan(&self.inventory(), &excluded, prune.wanted);
        if prune.dry_run {
            return Future::ready(report(plan));
        }
        self.retiring = true;
        let store = self.store.clone();
        let (promise, pruned) = Promise::pair();
        let work = move || {
            let names: Vec<_> = plan.images.iter().map(|(name, _)| name.clone()).collect();
            let retired = store.retire(&names, &plan.layers);
            (plan, retired)
        };
        cx.run_blocking(work, move |p, cx, (plan, retired)| {
            p.retiring = false;
            let (images, store) = (&mut p.contents.images, &p.store);
            images.retain(|name, _| !plan.images.iter().any(|(removed, _)| removed == name));
            // After a failure only some layers have been moved, so check the disk.
            let stays = |layer| retired.is_err() && store.has(layer);
            let removed: BTreeSet<_> = plan.layers.iter().filter(|layer| !stays(layer)).collect();
            p.contents.layers.retain(|layer, _| !removed.contains(layer));
            p.measure();
            for deferred in std::mem::take(&mut p.waiting) {
                deferred(p, cx);
            }
            match retired {
                Ok(()) => {
                    if !plan.images.is_empty() || !plan.layers.is_empty() {
                        info!(images = plan.images.len(), freed_bytes = plan.freed_bytes, "removed images");
                    }
                    p.metrics.iter().for_each(|metrics| metrics.freed_bytes.add(plan.freed_bytes));
                    promise.set(report(plan));
                }
                Err(error) => {
                    warn!(%error, "failed to remove images");
                    p.metrics.iter().for_each(|metrics| metrics.prune_errors.inc());
                    promise.fail(ProvisionError::Prune(error));
                }
            }
            p.sweep(cx);
        });
        pruned
    }

    /// Deletes the files of removed layers, and partial downloads.
    fn sweep(&mut self, cx: &mut Context<Self>) {
        self.sweeps += 1;
        let store = self.store.clone();
        let work = move || {
            store.sweep();
            store.drop_downloads();
        };
        cx.run_blocking(work, |p, _cx, ()| {
            p.sweeps -= 1;
            if p.sweeps == 0 {
                p.on_swept.drain(..).for_each(|promise| promise.set(()));
            }
        });
    }

    fn swept(&mut self) -> Future<()> {
        if self.sweeps == 0 {
            return Future::ready(());
        }
        let (promise, swept) = Promise::pair();
        self.on_swept.push(promise);
        swept
    }

    /// Like [`prune`](Self::prune), but resolves only when the files are deleted. Returns whether there were any.
    pub(crate) fn free(&mut self, cx: &mut Context<Self>, wanted: Option<u64>) -> Future<bool> {
        let pid = cx.pid();
        self.prune(cx, Prune { wanted, ..Prune::default() }).and_then(move |report| {
            let has_freed = !report.removed.is_empty() || report.freed_bytes > 0;
            pid.ask_future(|p, _cx| p.swept()).then(move |()| has_freed)
        })
    }

    /// Makes room for a pull that has filled the disk. Its size is not known, so all unused images go.
    pub(super) fn make_room(&mut self, cx: &mut Context<Self>) -> Future<bool> {
        let pid = cx.pid();
        (self.remove_other_garbage)().and_then(move |()| pid.ask_future(|p, cx| p.free(cx, None)))
    }

    /// Removes the layers of earlier ID mappings, unless a container uses them. No image has them, and a user's
    /// cache is rarely pruned.
    pub(super) fn remove_layers_of_other_mappings(&mut self, cx: &mut Context<Self>) -> Future<()> {
        let has_any = || !plan(&self.inventory(), &BTreeSet::new(), Some(0)).layers.is_empty();
        if self.options.id_mapping.is_none() || !has_any() {
            return Future::ready(());
        }
        let (promise, removed) = Promise::pair();
        let pruned = self.prune(cx, Prune { wanted: Some(0), ..Prune::default() });
        // `prune` logs a failure, which must not stop the agent.
        cx.run(async move { drop(pruned.await) }, move |_, _, ()| promise.set(()));
        removed
    }

    fn inventory(&self) -> Inventory {
        let images = self.contents.images.iter().map(|(name, record)| {
            let (digest, layers) = (record.name_digest.clone(), record.layers.clone());
            (name.clone(), StoredImage { digest, layers, last_used: record.last_used() })
        });
        let mut uses = Vec::new();
        for (container, state) in &self.containers {
            let by = KeepReason::Container(container.to_string());
            for made in &state.provisions {
                // If the name has since been pulled again, the container does not need the newer image.
                let current =
                    self.contents.images.get(&made.image).filter(|image| image.layers == made.layers);
                uses.push(Use {
                    by: by.clone(),
                    image: current.map(|image| image.name.clone()),
                    layers: layers(std::slice::from_ref(made)),
                });
            }
            if !state.others.is_empty() {
                uses.push(Use { by, image: None, layers: state.others.clone() });
            }
        }
        for (key, pull) in &self.pulls {
            let (by, image) = (KeepReason::Pull(key.name.to_string()), Some(key.name.clone()));
            uses.push(Use { by, image, layers: pull.layers.clone() });
        }
        Inventory { images: images.collect(), layers: self.contents.layers.clone(), uses }
    }

    /// Periodically removes images to keep the headroom of `--image_gc_config`.
    pub(super) fn watch_disk(&mut self, cx: &mut Context<Self>) {
        let Some(gc) = &self.options.gc else { return };
        let interval = gc.watch_interval;
        cx.delay(interval, move |p, cx| {
            let store = p.store.clone();
            cx.run_blocking(move || store.disk(), |p, cx, disk| p.check_disk_usage(cx, disk));
        });
    }

    fn check_disk_usage(&mut self, cx: &mut Context<Self>, disk: std::io::Result<(f64, u64)>) {
        let headroom = self.options.gc.as_ref().map_or(0.0, |gc| gc.headroom);
        let missing = match disk {
            Ok((usage, bytes)) => (usage + headroom - 1.0).max(0.0) * bytes as f64,
            Err(error) => {
                warn!(%error, "failed to get the disk usage of the image store");
                0.0
            }
        };
        if missing > 0.0 && self.recovered {
            let prune =
                Prune { excluded: BTreeSet::new(), wanted: Some(missing.ceil() as u64), dry_run: false };
            // `prune` logs the outcome.
            drop(self.prune(cx, prune));
        }
        self.watch_disk(cx);
    }
}

fn report(plan: Plan) -> PruneReport {
    PruneReport {
        removed: plan.images,
        freed_bytes: plan.freed_bytes,
        kept: plan.kept,
        held: plan.held.into_iter().map(|(_, bytes, keepers)| (bytes, keepers)).collect(),
    }
}
