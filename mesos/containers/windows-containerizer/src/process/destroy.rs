//! Stops containers and reports their termination.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use libprocess::{Context, Future, Promise};
use mesos_containerizer_api::{
    ContainerError, ContainerState, ExitStatus, Id, Recovered, Signal, Termination,
};
use tracing::{info, warn};

use super::{Container, ContainerizerProcess, Outcome, Terminated};
use crate::interrupt;

impl ContainerizerProcess {
    /// Records the termination of the previous agent's containers.
    pub(crate) fn recover(&mut self, cx: &mut Context<Self>, checkpointed: &[Recovered]) {
        for id in checkpointed.iter().filter_map(|container| Id::new(&container.container_id).ok()) {
            let message =
                "The container was killed when the agent exited: Windows containers do not outlive the agent";
            let termination = Termination { message: Some(message.to_owned()), ..Termination::default() };
            self.terminated.insert(id, Terminated { termination, sandbox: None });
        }
        self.collect_sandboxes(cx);
    }

    pub(crate) fn wait(&mut self, id: &Id) -> Future<Option<Termination>> {
        if let Some(container) = self.containers.get_mut(id) {
            let (promise, termination) = Promise::pair();
            container.waiters.push(promise);
            return termination;
        }
        Future::ready(match self.terminated.get(id) {
            Some(Terminated { termination, sandbox: Some(_) }) => Some(termination.clone()),
            _ => self.terminated.remove(id).map(|terminated| terminated.termination),
        })
    }

    pub(crate) fn destroy(
        &mut self,
        cx: &Context<Self>,
        id: &Id,
        cause: Option<Termination>,
    ) -> Future<Option<Termination>> {
        if let Some(container) = self.containers.get_mut(id) {
            container.cause = container.cause.take().or(cause);
        }
        self.stop(cx, id);
        self.wait(id)
    }

    /// Stops a container and those nested in it.
    fn stop(&mut self, cx: &Context<Self>, id: &Id) {
        for (_, container) in
            self.containers.range_mut(id..).take_while(|(other, _)| *other == id || other.is_within(id))
        {
            container.timeline.enter(ContainerState::Destroying, cx.now());
            container.launch.stop.send_replace(true);
        }
    }

    pub(crate) fn kill(&mut self, cx: &Context<Self>, id: &Id, signal: Signal) -> Future<bool> {
        let Some(container) = self.containers.get(id) else { return Future::ready(false) };
        if ![Signal::SIGKILL, Signal::SIGTERM, Signal::SIGINT].contains(&signal) {
            return Future::failed(ContainerError::UnsupportedSignal { signal });
        }
        if signal == Signal::SIGKILL || container.launching.is_some() {
            self.stop(cx, id);
            return Future::ready(true);
        }
        let (options, launch, pid) =
            (Arc::clone(&self.options), Arc::clone(&container.launch), container.pid);
        launch.interrupted.store(true, Ordering::Relaxed);
        let sent = cx.node().run(async move { interrupt::send(&options.helper, pid, &launch.job).await });
        sent.and_then(|sent| sent.map_or_else(Future::failed, |()| Future::ready(true)))
    }

    pub(super) fn exited(&mut self, cx: &Context<Self>, id: &Id, outcome: Outcome, cleaned: io::Result<()>) {
        if let Err(error) = cleaned {
            warn!(container = %id, %error, "failed to kill all processes of the container");
            self.metrics.iter().for_each(|metrics| metrics.destroy_errors.inc());
        }
        if let Some(container) = self.containers.get_mut(id) {
            container.outcome = Some(outcome);
        }
        self.stop(cx, id);
        // Children terminate before their parents.
        for id in std::iter::successors(Some(id.clone()), Id::parent) {
            if id.subtree(&self.containers).count() == 1
                && let Some(outcome) =
                    self.containers.get_mut(&id).and_then(|container| container.outcome.take())
                && let Some(container) = self.containers.remove(&id)
            {
                self.finish(id, container, outcome);
            }
        }
    }

    fn finish(&mut self, id: Id, container: Container, outcome: Outcome) {
        let Container { launch, launching, waiters, cause, .. } = container;
        if id.is_root() {
            self.terminated.retain(|other, _| !other.is_within(&id));
        }
        let mut termination = cause.unwrap_or_default();
        match outcome {
            Ok(status) => {
                termination.status = status.map(ExitStatus::wait_status);
                info!(container = %id, status = termination.status, "container terminated");
                let sandbox =
                    (!id.is_root() || launch.config.standalone).then(|| launch.log_directory.clone());
                if sandbox.is_some() || waiters.is_empty() {
                    self.terminated.insert(id, Terminated { termination: termination.clone(), sandbox });
                }
            }
            Err(error) => {
                warn!(container = %id, %error, "failed to launch container");
                termination.message.get_or_insert_with(|| error.cause_first());
                if let Some(promise) = launching {
                    promise.fail(error);
                }
            }
        }
        waiters.into_iter().for_each(|waiter| waiter.set(Some(termination.clone())));
    }
}
