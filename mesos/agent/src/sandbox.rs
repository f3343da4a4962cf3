//! Exposes sandboxes through the `/files` endpoints.

mod records;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::Context;
use mesos_access::{Action, Object};
use mesos_daemon::files::{Access, Files};
use mesos_workload::RunKey;
use mesos_workload::paths::{id_of, virtual_latest};
pub(crate) use records::remove as remove_access_record;
use tracing::warn;

use crate::process::AgentProcess;
use crate::volumes::volumes;

/// The number of attached sandboxes beyond which those of terminated runs are looked up on disk instead.
const ATTACHED_MAX: usize = 500;

/// A sandbox that `/files` has in memory.
pub(crate) struct Attached {
    run: RunKey,
    directory: PathBuf,
    /// What readers are authorized for.
    object: Object,
}

impl AgentProcess {
    /// Serves the sandboxes that have an access record.
    pub(crate) fn serve_old_sandboxes(&self) {
        let layout = self.workload.layout().clone();
        self.setup.files.add_lookup(Arc::new(move |path| {
            let (directory, object) = records::find(&layout, path)?;
            Some((directory, Access { action: Action::AccessSandbox, object }))
        }));
    }

    /// Returns what the readers of a run's sandbox are authorized for.
    pub(crate) fn sandbox_object(&self, run: &RunKey) -> Object {
        let mut object = Object::any();
        if let Some(framework) = self.workload.framework(&run.framework) {
            object = object.with_framework(framework.info.clone());
        }
        if let Some(executor) = self.workload.executor(&run.framework, &run.executor) {
            object = object.with_executor(executor.info.clone());
        }
        object
    }

    /// Attaches a run's sandbox under its own path and under the executor's `latest` paths.
    pub(crate) fn attach_sandbox(&mut self, cx: &Context<Self>, run: RunKey, directory: PathBuf) {
        let object = self.sandbox_object(&run);
        let access = Access { action: Action::AccessSandbox, object: object.clone() };
        let own = directory.to_string_lossy().into_owned();
        for path in self.latest_paths(&run).into_iter().chain([own]) {
            self.setup.files.attach(path, directory.clone(), Some(access.clone()));
        }
        self.attached.push_back(Attached { run: run.clone(), directory, object });
        self.attach_volumes(&run);
        // Checking two for each new one lets the list shrink, although running ones stay in it.
        self.retire_oldest_sandbox(cx);
        self.retire_oldest_sandbox(cx);
    }

    /// Replaces the oldest attachment with an access record, if there are too many and its run has terminated.
    fn retire_oldest_sandbox(&mut self, cx: &Context<Self>) {
        let is_full = self.attached.len() > ATTACHED_MAX;
        let Some(oldest) = self.attached.pop_front_if(|_| is_full) else { return };
        let executor = self.workload.executor(&oldest.run.framework, &oldest.run.executor);
        if executor.is_some_and(|executor| executor.container_id == oldest.run.container) {
            self.attached.push_back(oldest);
            return;
        }
        // The record may be missing, for example if an earlier release has launched the run.
        let record = move || {
            let written = if oldest.directory.exists() {
                write_access_record(&oldest.directory, &oldest.object)
            } else {
                Ok(())
            };
            (written, oldest)
        };
        cx.run_blocking(record, |agent, _cx, (written, oldest)| match written {
            Ok(()) => agent.setup.files.detach_if_at(agent.all_paths(&oldest), oldest.directory),
            Err(_) => agent.attached.push_back(oldest),
        });
    }

    fn all_paths(&self, attached: &Attached) -> Vec<String> {
        let own = attached.directory.to_string_lossy().into_owned();
        self.latest_paths(&attached.run).into_iter().chain([own]).collect()
    }

    /// Attaches a run's persistent volumes at their paths in the sandbox. This is necessary because `/files`
    /// does not follow symlinks that point outside the sandbox.
    pub(crate) fn attach_volumes(&mut self, run: &RunKey) {
        let Some(executor) = self.workload.executor(&run.framework, &run.executor) else { return };
        let resources = executor.allocated().to_protos();
        let own = executor.directory.to_string_lossy().into_owned();
        let volumes = volumes(self.workload.layout(), &resources);
        if !volumes.is_empty() {
            // An access record does not cover volumes, so this sandbox stays attached until it is removed.
            self.attached.retain(|attached| attached.run != *run);
        }
        for base in self.latest_paths(run).into_iter().chain([own]) {
            for volume in &volumes {
                let path = format!("{base}/{}", volume.path.to_string_lossy());
                self.setup.files.attach(path, volume.directory.clone(), None);
            }
        }
    }

    /// Returns the paths that refer to an executor's latest run.
    fn latest_paths(&self, run: &RunKey) -> Vec<String> {
        let agent = self.workload.info().id.as_ref().map(|id| id.value.clone()).unwrap_or_default();
        let (framework, executor) = (&run.framework.value, &run.executor.value);
        let [sandboxes, _] = self.workload.layout().latest_runs(&agent, framework, executor);
        let virtual_paths = virtual_latest(framework, executor);
        virtual_paths.into_iter().chain([sandboxes.to_string_lossy().into_owned()]).collect()
    }
}

/// Lets `/files` serve a sandbox that is not attached, also after a restart. Logs a failure. Blocks.
pub(crate) fn write_access_record(sandbox: &Path, object: &Object) -> io::Result<()> {
    records::write(sandbox, object).inspect_err(|error| {
        warn!(path = %sandbox.display(), %error, "failed to record who may read a sandbox");
    })
}

/// Detaches a removed directory from `/files`.
pub(crate) fn detach_removed(files: &Files, path: &Path) {
    files.detach(path.to_string_lossy());
    // If this is an executor's directory, the executor no longer has a latest run.
    let parts: Vec<String> = path.iter().map(id_of).collect();
    if let [.., frameworks, framework, executors, executor] = &parts[..]
        && frameworks == "frameworks"
        && executors == "executors"
    {
        files.detach(path.join("runs/latest").to_string_lossy());
        virtual_latest(framework, executor).into_iter().for_each(|path| files.detach(path));
    }
}
