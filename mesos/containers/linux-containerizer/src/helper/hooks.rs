//! Runs the hooks of a container's devices.

use std::fs::File;
use std::io::{self, Write};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use mesos_linux::KernelError;
use mesos_linux::namespaces::with_mounts_of;
use serde_json::json;

use crate::gpus::{Hook, HookStage};
use crate::launch_info::Hooks;
use crate::program;

/// The timeout of a hook that has none.
const TIMEOUT: Duration = Duration::from_secs(600);

/// A file in the bundle that is not empty once the hooks have run. Each check of a task enters its image again.
const DONE: &str = "hooks_done";

/// Hooks whose view of the host was captured before the container's namespaces were created.
pub(super) struct PendingHooks<'a> {
    hooks: &'a Hooks,
    host_mounts: File,
    done: File,
    pid: u32,
}

impl<'a> PendingHooks<'a> {
    /// Returns the hooks unless they have run, after waiting for another process that runs them.
    pub(super) fn of(hooks: &'a Hooks) -> Result<Option<Self>, KernelError> {
        let path = hooks.bundle.join(DONE);
        let capture = || {
            let done = File::options().append(true).create(true).open(&path)?;
            done.lock()?;
            if done.metadata()?.len() > 0 {
                return Ok(None);
            }
            let pid =
                std::fs::read_link("/proc/self")?.to_string_lossy().parse().map_err(io::Error::other)?;
            Ok(Some(Self { hooks, host_mounts: File::open("/proc/self/ns/mnt")?, done, pid }))
        };
        capture().map_err(|cause| KernelError::new("lock", &path, cause))
    }

    /// Runs them. The container's mounts must exist, and its root must still be the host's.
    pub(super) fn run(mut self) -> Result<(), KernelError> {
        let Hooks { id, bundle, hooks } = self.hooks;
        let version = Hooks::OCI_VERSION;
        let state = json!({ "ociVersion": version, "id": id, "status": "creating", "pid": self.pid, "bundle": bundle });
        let mut ordered: Vec<&Hook> = hooks.iter().collect();
        ordered.sort_by_key(|hook| hook.hook_name);
        for hook in ordered {
            let run = || run(hook, state.to_string());
            let outcome = match hook.hook_name {
                HookStage::CreateContainer => run(),
                _ => with_mounts_of(&self.host_mounts, run),
            };
            outcome.map_err(|cause| KernelError::new("run the hook", &hook.path, cause))?;
        }
        self.done.write_all(b"done\n").map_err(|cause| KernelError::new("write", Path::new(DONE), cause))
    }
}

/// A hook runs as root, so it gets nothing of the container's environment or working directory.
fn run(hook: &Hook, state: String) -> io::Result<()> {
    let mut command = Command::new(&hook.path);
    if let Some((name, arguments)) = hook.args.split_first() {
        command.arg0(name).args(arguments);
    }
    command
        .env_clear()
        .envs(hook.env.iter().filter_map(|variable| variable.split_once('=')))
        .current_dir("/");
    let timeout = hook.timeout.map_or(TIMEOUT, |seconds| Duration::from_secs(seconds.get().into()));
    program::output(command, state, timeout).map(drop)
}
