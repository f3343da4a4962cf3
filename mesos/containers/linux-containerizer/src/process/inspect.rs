//! Container status and usage queries, which are batched because they usually cover all containers.

use std::collections::VecDeque;
use std::sync::Arc;

use libprocess::{Context, Future, Promise};
use mesos_api::v1;
use mesos_containerizer_api::Id;

use super::ContainerizerProcess;
use crate::ContainerError;
use crate::ancestry::lineage;
use crate::isolator::Subject;
use crate::usage::Processes;
use crate::watch::Identity;

/// The maximum number of inspection threads and of inspections per batch. Reading a few kernel files is
/// cheaper than waking a thread.
const THREADS_MAX: usize = 4;
const BATCH_MAX: usize = 64;

/// Pending status and usage queries.
#[derive(Default)]
pub(super) struct Inspections {
    waiting: VecDeque<Box<dyn FnOnce() + Send>>,
    threads: usize,
}

impl ContainerizerProcess {
    pub(crate) fn status(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
    ) -> Future<v1::ContainerStatus> {
        let found = Id::new(id).ok().and_then(|id| Some((self.containers.get(&id)?, id)));
        let Some((container, own)) = found else {
            return Future::failed(ContainerError::Unknown { id: id.to_string() });
        };
        let mut status = v1::ContainerStatus {
            container_id: Some(id.clone()),
            executor_pid: container.process().map(|process| process.pid),
            ..Default::default()
        };
        let subject = Subject::new(&self.runtime, &own, container.record.clone());
        let isolation = self.options.isolation.clone();
        self.inspect(cx, move || {
            isolation.status(&subject, &mut status);
            status
        })
    }

    /// Finds the closest supervisor among the ancestors of a process. Orphans are reparented to their supervisor.
    pub(crate) fn container_of_process(
        &self,
        cx: &Context<Self>,
        pid: u32,
    ) -> Future<Option<v1::ContainerId>> {
        let supervisors = self.containers.iter().filter_map(|(id, it)| Some((it.process()?, id.clone())));
        let supervisors: Vec<_> = supervisors.collect();
        cx.node().run_blocking(move || {
            lineage(pid).find_map(|ancestor| {
                let process = Identity { pid: ancestor.pid, start_ticks: ancestor.start_ticks };
                supervisors.iter().find(|(supervisor, _)| *supervisor == process).map(|(_, id)| id.to_wire())
            })
        })
    }

    pub(crate) fn usage(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
    ) -> Future<v1::ResourceStatistics> {
        let found = Id::new(id).ok().and_then(|id| Some((self.containers.get(&id)?.record.clone(), id)));
        let Some((record, id)) = found else {
            return Future::failed(ContainerError::Unknown { id: id.to_string() });
        };
        let subtree_entries = id.subtree(&self.containers);
        let helpers: Vec<u32> =
            subtree_entries.filter_map(|(_, container)| Some(container.process()?.pid)).collect();
        let processes = Processes::below(helpers, Arc::clone(&self.scanner));
        let requests = record.resources.limits();
        let limits = record.limits.or(requests).finite();
        let mut statistics = v1::ResourceStatistics {
            timestamp: cx.now().as_secs_f64(),
            cpus_limit: limits.cpus,
            cpus_soft_limit: requests.cpus,
            mem_limit_bytes: limits.mem_bytes,
            ..Default::default()
        };
        let measured = self.containers.get(&id).and_then(|container| container.disk.latest.clone());
        let subject = Subject::new(&self.runtime, &id, record);
        let isolation = self.options.isolation.clone();
        self.inspect(cx, move || {
            isolation.usage(&subject, &processes, &mut statistics);
            // `disk/xfs` has more recent figures.
            if id.is_root() && statistics.disk_statistics.is_empty() {
                super::disk::report(&subject.record, measured.as_ref(), &mut statistics);
            }
            statistics
        })
    }

    fn inspect<T: Clone + Send + Sync + 'static>(
        &mut self,
        cx: &mut Context<Self>,
        query: impl FnOnce() -> T + Send + 'static,
    ) -> Future<T> {
        if self.options.isolation.has_modules() {
            // Do not batch: a hung module would block a batch for the sum of all its timeouts.
            return cx.node().run_blocking(query);
        }
        let (promise, result) = Promise::pair();
        self.inspections.waiting.push_back(Box::new(move || promise.set(query())));
        self.dispatch_inspections(cx);
        result
    }

    fn dispatch_inspections(&mut self, cx: &mut Context<Self>) {
        let Inspections { waiting, threads } = &mut self.inspections;
        if waiting.is_empty() || *threads == THREADS_MAX {
            return;
        }
        *threads += 1;
        let batch: Vec<_> = waiting.drain(..waiting.len().min(BATCH_MAX)).collect();
        let done = cx.node().run_blocking(move || batch.into_iter().for_each(|query| query()));
        cx.run(done, |p, cx, _| {
            p.inspections.threads -= 1;
            p.dispatch_inspections(cx);
        });
    }
}
