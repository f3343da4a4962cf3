//! Leaving networks. An address stays taken until a plugin has given it back, so what fails is written down outside of the
//! container's directory, in a file named after the container, and tried until it succeeds.

use std::path::Path;
use std::sync::PoisonError;

use mesos_linux::mounts::unmount;
use mesos_linux::namespaces::is_namespace;

use super::{Cni, JOINED, Joined, NAMESPACE, call};
use crate::isolator::{Problem, Subject};
use crate::runtime::RuntimeDir;

const NOT_LEFT: &str = "network/cni";

impl Cni {
    /// Takes a container that has ended from its networks.
    pub(super) fn leave(&self, subject: &Subject) -> Result<(), Problem> {
        let (container, namespace) = (subject.id.to_string(), subject.directory.file(NAMESPACE));
        let left = || -> Result<(), Problem> {
            let joined: Vec<Joined> = subject.directory.read_json(JOINED)?.unwrap_or_default();
            // After a crash the file may be a plain one. Plugins refuse that, and do without any.
            let namespace = if is_namespace(&namespace) { namespace.as_path() } else { Path::new("") };
            let Err(problem) = self.remove(&container, namespace, &joined) else { return Ok(()) };
            let not_left = subject.runtime.of_isolator(NOT_LEFT);
            not_left.create()?;
            not_left.write_json(&container, &joined)?;
            Err(format!("{problem}; it will be tried again").into())
        };
        let left = left();
        unmount(&namespace)?;
        left
    }

    /// Tries again for one container, if there is anything to try.
    pub(super) fn leave_again(&self, runtime: &RuntimeDir, container: &str) -> Result<(), Problem> {
        let not_left = runtime.of_isolator(NOT_LEFT);
        // A plugin that hangs for one container holds up no launch of another.
        if !not_left.file(container).exists() {
            return Ok(());
        }
        let _alone = self.retrying.lock().unwrap_or_else(PoisonError::into_inner);
        let joined: Vec<Joined> = not_left.read_json(container)?.unwrap_or_default();
        self.remove(container, Path::new(""), &joined)?;
        Ok(stout::fs::remove_file(not_left.file(container))?)
    }

    pub(super) fn leave_all_again(&self, runtime: &RuntimeDir) -> Result<(), Problem> {
        let mut left = Ok(());
        for entry in std::fs::read_dir(runtime.of_isolator(NOT_LEFT).path()).into_iter().flatten().flatten() {
            // No id has a point: such a file is being written.
            if let Some(container) = entry.file_name().to_str().filter(|name| !name.contains('.')) {
                left = left.and(self.leave_again(runtime, container));
            }
        }
        left
    }

    /// One network that fails does not spare the others.
    fn remove(&self, container: &str, namespace: &Path, joined: &[Joined]) -> Result<(), Problem> {
        let mut removed = Ok(());
        for joined in joined.iter().rev() {
            let call = call(container, namespace, joined);
            removed = removed.and(self.plugins.remove(&call, &joined.network, &joined.result));
        }
        removed
    }
}
