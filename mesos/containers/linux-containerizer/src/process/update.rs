//! Resource and volume updates of running containers.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use libprocess::{Context, Future, Promise};
use mesos_api::v1;
use mesos_containerizer_api::{Id, Limits};
use tracing::warn;

use super::{Container, ContainerizerProcess, HelperState, State};
use crate::isolator::Subject;
use crate::runtime::{ContainerDir, Record};
use crate::volumes::VolumeChange;
use crate::{ContainerError, Volume};

/// The progress of applying the resources and volumes in a container's record.
#[derive(Debug, Default)]
pub(super) struct Update {
    /// The volumes that are known to be present in the sandbox.
    linked: BTreeSet<Volume>,
    /// Whether an update is in progress.
    busy: bool,
    /// The requests that have arrived since the last update started.
    waiting: Vec<Promise<()>>,
}

impl Update {
    /// Creates the state of a container that already matches its record.
    pub(super) fn done(record: &Record) -> Self {
        Self { linked: record.volumes.clone(), ..Self::default() }
    }

    /// Fails the pending updates because the container no longer exists.
    pub(super) fn fail_pending(self, id: &Id) {
        for promise in self.waiting {
            promise.fail(ContainerError::Unknown { id: id.to_string() });
        }
    }
}

impl ContainerizerProcess {
    pub(crate) fn update(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
        resources: &[v1::Resource],
        limits: Limits,
        volumes: BTreeSet<Volume>,
    ) -> Future<()> {
        let found = Id::new(id).ok().filter(Id::is_root);
        let Some((id, container)) = found.and_then(|id| Some((id.clone(), self.containers.get_mut(&id)?)))
        else {
            return Future::failed(ContainerError::Unknown { id: id.to_string() });
        };
        container.record.resources = resources.to_vec().into();
        container.record.limits = limits;
        container.record.volumes = volumes;
        let (promise, updated) = Promise::pair();
        container.update.waiting.push(promise);
        self.advance_update(cx, &id);
        updated
    }

    /// Applies the latest requested state on behalf of all waiting callers, unless an update is in progress.
    pub(super) fn advance_update(&mut self, cx: &mut Context<Self>, id: &Id) {
        let Some(container) = self.containers.get(id) else { return };
        let used = self.volumes_with_fixed_owners(id, &container.record);
        let Some(container) = self.containers.get_mut(id) else { return };
        let Container { record, update, helper, state, .. } = container;
        // The sandbox is not ready until the helper has started, nor are the mounts until the command runs.
        let needs_mounts = record.rootfs.is_some() || !record.volumes.is_empty();
        let is_early =
            *helper == HelperState::Starting || (needs_mounts && matches!(state, State::Launching(_)));
        if is_early || update.busy || update.waiting.is_empty() {
            return;
        }
        update.busy = true;
        let promises = std::mem::take(&mut update.waiting);
        let change = VolumeChange::new(&update.linked, &record.volumes, &used);
        let (id, record, directory) = (id.clone(), record.clone(), self.runtime.container(id));
        let subject = Subject::new(&self.runtime, &id, record.clone());
        let isolation = self.options.isolation.clone();
        let work = move || {
            let applied = match record.rootfs {
                // An external runtime's mounts are fixed until the container terminates.
                _ if record.stand_in && change.adds() => Err(ContainerError::Update {
                    id: subject.id.to_string(),
                    source: "volumes cannot be added to a running Docker container".into(),
                }),
                _ if record.stand_in => Ok(()),
                None => change.apply(&record.directory, record.user.as_deref()),
                Some(_) => change.mount(&subject),
            };
            let mut applied = applied.and_then(|()| isolation.update(&subject));
            if !record.stand_in && record.rootfs.is_none() {
                applied = applied.and_then(|()| change.reveal(&subject));
            }
            // Checkpoint only after success, so that a missing symlink is not considered present after a
            // crash.
            if applied.is_ok()
                && let Err(error) = directory.write_json(ContainerDir::CONFIG, &record)
            {
                warn!(
                    directory = %directory.path().display(), %error,
                    "failed to checkpoint the container's resources"
                );
            }
            applied.map(|()| record.volumes)
        };
        cx.run_blocking(work, move |p, cx, applied| {
            let applied = applied.map_err(Arc::new);
            let failure = applied.as_ref().err().cloned();
            if let Some(container) = p.containers.get_mut(&id) {
                container.update.busy = false;
                if let Ok(linked) = applied {
                    container.update.linked = linked;
                }
            }
            for promise in promises {
                match failure.clone() {
                    None => promise.set(()),
                    Some(error) => {
                        promise.fail(ContainerError::Update { id: id.to_string(), source: error.into() });
                    }
                }
            }
            p.advance_update(cx, &id);
        });
    }

    /// Returns the volume directories that must not be given to a container's user: those of all other containers,
    /// and its own if it keeps their owners.
    pub(super) fn volumes_with_fixed_owners(&self, id: &Id, record: &Record) -> BTreeSet<PathBuf> {
        let others =
            self.containers.iter().filter(|(other, _)| *other != id).map(|(_, container)| &container.record);
        let records = others.chain(record.keeps_volume_owners.then_some(record));
        records.flat_map(|record| &record.volumes).map(|volume| volume.directory.clone()).collect()
    }
}
