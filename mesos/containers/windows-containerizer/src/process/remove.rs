//! Removes the sandboxes of terminated containers, on request and periodically.

use libprocess::{Context, Future, FutureError, Promise};
use mesos_containerizer_api::{ContainerError, Id};
use tracing::warn;

use super::{ContainerizerProcess, sandbox_in};

impl ContainerizerProcess {
    pub(crate) fn remove(&mut self, cx: &mut Context<Self>, id: Id) -> Result<Future<()>, ContainerError> {
        if self.containers.contains_key(&id) {
            return Err(ContainerError::Running { id: id.to_string() });
        }
        let (promise, removed) = Promise::pair();
        if let Some(waiters) = self.removing.get_mut(&id) {
            waiters.push(promise);
            return Ok(removed);
        }
        // A sandbox also remains after a failed launch or an agent restart.
        let directory = match id.parent() {
            Some(parent) => {
                self.containers.get(&parent).map(|parent| parent.launch.log_directory.join("containers"))
            }
            None => {
                self.options.standalone_sandboxes.as_ref().map(|(sandboxes, _)| sandboxes.directory.clone())
            }
        };
        let known = self.terminated.remove(&id).and_then(|terminated| terminated.sandbox);
        self.terminated.retain(|other, _| !other.is_within(&id));
        let sandbox = known.or(directory.map(|directory| sandbox_in(&directory, &id)));
        let Some(sandbox) = sandbox else { return Ok(Future::ready(())) };
        self.removing.insert(id.clone(), vec![promise]);
        let remove =
            move || stout::fs::remove_dir(&sandbox).map_err(ContainerError::file("remove", &sandbox));
        cx.run_blocking(remove, move |p, _, result| {
            if let Err(error) = &result {
                warn!(container = %id, %error, "failed to remove sandbox");
            }
            let outcome = result.map_err(|error| FutureError::Failed(error.into()));
            for waiter in p.removing.remove(&id).unwrap_or_default() {
                waiter.complete(outcome.clone());
            }
        });
        Ok(removed)
    }

    /// Garbage collects expired standalone containers, now and periodically.
    pub(super) fn collect_sandboxes(&mut self, cx: &mut Context<Self>) {
        let Some((sandboxes, interval)) = self.options.standalone_sandboxes.clone() else { return };
        let live: Vec<Id> = self.containers.keys().cloned().collect();
        cx.run_blocking(
            move || sandboxes.expired(&live),
            move |p, cx, expired| {
                // This fails for a container that has been relaunched since the scan.
                expired.into_iter().for_each(|id| drop(p.remove(cx, id)));
                cx.delay(interval, Self::collect_sandboxes);
            },
        );
    }
}
