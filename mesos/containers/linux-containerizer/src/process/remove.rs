//! Removes the files of terminated containers, on request and periodically.

use std::path::PathBuf;

use libprocess::{Context, Future, Promise};
use mesos_api::v1;
use mesos_containerizer_api::Id;
use tracing::{info, warn};

use super::ContainerizerProcess;
use crate::runtime::ContainerDir;
use crate::{ContainerError, sandbox};

pub(super) type Deferred =
    Box<dyn FnOnce(&mut ContainerizerProcess, &mut Context<ContainerizerProcess>) + Send>;

impl ContainerizerProcess {
    pub(crate) fn remove(&mut self, cx: &mut Context<Self>, id: &v1::ContainerId) -> Future<()> {
        let id = match Id::new(id) {
            Ok(id) => id,
            Err(error) => return Future::failed(error),
        };
        if self.containers.contains_key(&id) {
            return Future::failed(ContainerError::Running { id: id.to_string() });
        }
        let (promise, removed) = Promise::pair();
        if let Some(waiting) = self.removing.get_mut(&id) {
            waiting.push(Box::new(move |p, cx| promise.associate(p.remove(cx, &id.to_wire()))));
            return removed;
        }
        let remains = self.forget(&id);
        self.removing.insert(id.clone(), Vec::new());
        cx.run_blocking(
            move || remains.remove(),
            move |p, cx, result| {
                match result {
                    Ok(()) => promise.set(()),
                    Err(error) => promise.fail(error),
                }
                for deferred in p.removing.remove(&id).unwrap_or_default() {
                    deferred(p, cx);
                }
            },
        );
        removed
    }

    fn forget(&mut self, id: &Id) -> ContainerFiles {
        let name = id.names().last().cloned().unwrap_or_default();
        let (parent, standalone) = match self.terminated.remove(id) {
            Some(terminated) => (terminated.parent, terminated.standalone),
            // A sandbox can outlive its container's runtime state, for example after a reboot.
            None => {
                let sandboxes = self.options.standalone_sandboxes.as_ref().filter(|_| id.is_root());
                (None, sandboxes.map(|sandboxes| sandboxes.directory.join(&name)))
            }
        };
        self.terminated.retain(|other, _| !other.is_within(id));
        self.standalone_terminated.retain(|other| other != id);
        ContainerFiles { name, parent, standalone, directory: self.runtime.container(id) }
    }

    /// Retries failed isolator cleanups, now and periodically.
    pub(super) fn retry_cleanups(&mut self, cx: &mut Context<Self>) {
        let (isolation, runtime) = (self.options.isolation.clone(), self.runtime.clone());
        cx.run_blocking(
            move || isolation.retry_cleanup(&runtime),
            |p, cx, ()| {
                cx.delay(p.options.cleanup_interval, Self::retry_cleanups);
            },
        );
    }

    /// Repairs the running containers, now and periodically.
    pub(super) fn repair(&mut self, cx: &mut Context<Self>) {
        const INTERVAL: std::time::Duration = std::time::Duration::from_secs(1);
        let (isolation, runtime) = (self.options.isolation.clone(), self.runtime.clone());
        cx.run_blocking(
            move || isolation.repair(&runtime),
            |_, cx, ()| {
                cx.delay(INTERVAL, Self::repair);
            },
        );
    }

    /// Garbage collects expired standalone containers, now and periodically.
    pub(super) fn collect_sandboxes(&mut self, cx: &mut Context<Self>) {
        let Some(sandboxes) = self.options.standalone_sandboxes.clone() else { return };
        let live = self.containers.iter().filter(|(_, container)| container.record.standalone);
        let live: Vec<Id> = live.map(|(id, _)| id.clone()).collect();
        cx.run_blocking(
            move || sandboxes.expired(&live),
            |p, cx, expired| {
                for id in expired {
                    if p.containers.contains_key(&id) {
                        continue;
                    }
                    let removed = p.remove(cx, &id.to_wire());
                    cx.run(removed, move |_, _, removed| match removed {
                        Ok(()) => info!(container = %id, "removed expired sandbox"),
                        Err(error) => warn!(container = %id, %error, "failed to remove expired sandbox"),
                    });
                }
                cx.delay(p.options.cleanup_interval, Self::collect_sandboxes);
            },
        );
    }
}

/// The files of a terminated container.
struct ContainerFiles {
    name: String,
    /// The parent's sandbox, for a nested container.
    parent: Option<PathBuf>,
    /// The sandbox of a standalone container.
    standalone: Option<PathBuf>,
    directory: ContainerDir,
}

impl ContainerFiles {
    fn remove(self) -> Result<(), ContainerError> {
        if let Some(path) = &self.standalone {
            sandbox::remove_sandbox(path).map_err(ContainerError::file("remove", path))?;
        }
        if let Some(parent) = &self.parent {
            let path = parent.join("containers").join(&self.name);
            sandbox::remove_nested(parent, &self.name).map_err(ContainerError::file("remove", path))?;
        }
        self.directory.remove().map_err(ContainerError::file("remove", self.directory.path()))
    }
}
