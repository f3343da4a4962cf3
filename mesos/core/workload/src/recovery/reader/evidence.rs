//! Decides what a damaged or missing checkpoint means, from the runs that it concerns.

use std::io;
use std::path::{Path, PathBuf};

use super::{OnDamage, Reader, RecoveryError};
use crate::paths::{LATEST, RunId};
use crate::recovery::{Damage, Liveness};

/// Content that a crash cannot explain.
#[derive(Debug, thiserror::Error)]
#[error("{finding}{advice}")]
struct Corruption {
    finding: String,
    /// How to start an agent that refuses the file.
    advice: &'static str,
}

/// Returns the error for corruption that a crash cannot explain, including the possible fixes.
pub(super) fn corrupt(finding: &str) -> io::Error {
    let advice = ". Restore the file, or use --no-strict to skip it, which may terminate the affected tasks";
    io::Error::new(io::ErrorKind::InvalidData, Corruption { finding: finding.to_owned(), advice })
}

/// Returns the error for a record that cannot be decoded. Checkpoints do not record the version that wrote them,
/// so a value from a newer version is indistinguishable from corruption.
pub(super) fn undecodable(error: &impl ToString) -> io::Error {
    let advice = "; the file is corrupt or was written by a newer version: start that version, or use \
                  --no-strict to skip the file";
    io::Error::new(io::ErrorKind::InvalidData, Corruption { finding: error.to_string(), advice })
}

/// An executor run that has a checkpoint directory.
pub(super) struct KnownRun {
    container: String,
    directory: PathBuf,
    sentinel: PathBuf,
}

impl Reader<'_> {
    /// Lists the runs of an agent without reading any file.
    pub(super) fn list_runs(&self, agent: &str) -> Result<Vec<KnownRun>, RecoveryError> {
        let (layout, mut runs) = (self.layout, Vec::new());
        for framework in &self.list("frameworks", &layout.agent_meta(agent).join("frameworks"))? {
            let executors = layout.framework_meta(agent, framework).join("executors");
            for executor in &self.list("executors", &executors)? {
                let directory = layout.executor_meta(agent, framework, executor).join("runs");
                for container in self.list("runs", &directory)?.into_iter().filter(|name| name != LATEST) {
                    let run = RunId { agent, framework, executor, container: &container };
                    let (directory, sentinel) = (layout.run_meta(run), layout.sentinel(run));
                    runs.push(KnownRun { container, directory, sentinel });
                }
            }
        }
        Ok(runs)
    }

    /// Returns whether the host has rebooted. A boot ID can be damaged or outdated, so it must differ from the
    /// current one by more than a missing end, and no container may contradict it.
    pub(super) fn has_rebooted(&mut self) -> Result<bool, RecoveryError> {
        let path = self.layout.boot_id();
        let written = match self.text("the boot ID", &path) {
            Err(_) if self.on_damage == OnDamage::SetAside => None,
            written => written?,
        };
        let Some((written, current)) = written.zip(self.host.boot_id) else { return Ok(false) };
        if current.trim().starts_with(written.trim()) {
            return Ok(false);
        }
        if self.runs.iter().any(|run| matches!(self.liveness(run), Liveness::Running { .. })) {
            let warning =
                format!("ignoring the boot ID in '{}': containers are still running", path.display());
            self.found.warnings.push(warning);
            return Ok(false);
        }
        Ok(true)
    }

    fn liveness(&self, run: &KnownRun) -> Liveness {
        let is_over = self.found.rebooted || self.exists(&run.sentinel);
        if is_over { Liveness::Ended } else { (self.host.liveness)(&run.container) }
    }

    /// Returns the liveness of each run that a file describes, in whole or in part.
    fn concerned(&self, file: &Path) -> impl Iterator<Item = Liveness> {
        let owner = file.parent().unwrap_or(file);
        let is_concerned =
            move |run: &&KnownRun| run.directory.starts_with(owner) || owner.starts_with(&run.directory);
        self.runs.iter().filter(is_concerned).map(|run| self.liveness(run))
    }

    /// Returns the process of the run that a file belongs to, if the agent may rely on it instead of the file.
    pub(super) fn running_process(&self, file: &Path) -> Option<u32> {
        if self.on_damage != OnDamage::SetAside {
            return None;
        }
        self.concerned(file).find_map(|liveness| match liveness {
            Liveness::Running { pid } => Some(pid),
            Liveness::Ended | Liveness::Unknown => None,
        })
    }

    /// Handles an unreadable checkpoint. Returns `None` if recovery goes on without it.
    pub(super) fn tolerate<T>(
        &mut self,
        what: &'static str,
        path: &Path,
        source: io::Error,
    ) -> Result<Option<T>, RecoveryError> {
        let is_of_a_framework = || self.frameworks.as_ref().is_some_and(|root| path.starts_with(root));
        match self.on_damage {
            OnDamage::Skip => {
                self.found.errors += 1;
                self.found
                    .warnings
                    .push(format!("failed to read {what} from '{}': {source}", path.display()));
            }
            OnDamage::SetAside
                if is_of_a_framework() && self.concerned(path).all(|it| it == Liveness::Ended) =>
            {
                self.set_aside(what, path.to_owned(), &source);
            }
            OnDamage::SetAside | OnDamage::Fail => {
                return Err(RecoveryError::Read { what, path: path.to_owned(), source });
            }
        }
        Ok(None)
    }

    pub(super) fn set_aside(&mut self, what: &'static str, path: PathBuf, error: &io::Error) {
        let corruption = error.get_ref().and_then(|error| error.downcast_ref::<Corruption>());
        let finding = corruption.map_or_else(|| error.to_string(), |it| it.finding.clone());
        self.found.errors += 1;
        self.found.set_aside.push(Damage { what, path, finding });
    }

    /// Handles the absence of a checkpoint without which its containers would be destroyed as orphans.
    pub(super) fn require_if_running(&self, what: &'static str, path: &Path) -> Result<(), RecoveryError> {
        let Some(pid) = self.running_process(path) else { return Ok(()) };
        let finding = format!("the file is missing or empty, but its container is running as process {pid}");
        Err(RecoveryError::Read { what, path: path.to_owned(), source: corrupt(&finding) })
    }
}
