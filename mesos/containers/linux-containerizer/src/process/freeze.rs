//! Requests to freeze a container.

use std::time::Duration;

use libprocess::{Context, Future, Promise};
use mesos_api::v1;
use mesos_containerizer_api::{FrozenContainer, Id};

use super::{ContainerizerProcess, State};
use crate::freezer::{Freezer, Target};

impl ContainerizerProcess {
    pub(crate) fn freeze(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
        timeout: Duration,
    ) -> Future<Option<Box<dyn FrozenContainer>>> {
        // The processes behind a proxy belong to an external runtime.
        let can_freeze = |id: &Id| {
            self.containers
                .get(id)
                .is_some_and(|it| matches!(it.state, State::Running) && !it.record.stand_in)
        };
        let Some(id) = Id::new(id).ok().filter(can_freeze) else { return Future::ready(None) };
        let supervisors = id.subtree(&self.containers).filter_map(|(_, container)| container.process());
        let target = Target {
            cgroup: self
                .containers
                .get(&id)
                .and_then(|it| self.options.isolation.launcher_cgroup(&id, &it.record)),
            supervisors: supervisors.map(|process| (process.pid, process.start_ticks)).collect(),
            timeout,
        };
        let (helper, directory) = (self.options.helper.clone(), self.runtime.container(&id));
        let (promise, frozen) = Promise::<Option<Box<dyn FrozenContainer>>>::pair();
        cx.node().run_blocking(move || match Freezer::start(&helper, directory, &target) {
            Ok(freezer) => promise.set(Some(Box::new(freezer))),
            Err(error) => promise.fail(error),
        });
        frozen
    }
}
