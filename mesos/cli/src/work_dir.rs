//! Locks the agent's work directory. A second agent in it would treat the first one's containers as orphans.

use std::fs::File;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use anyhow::{Context as _, bail};
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, fcntl};
use nix::libc;

/// Locks a work directory until the returned file is closed or this process exits.
///
/// Uses an `fcntl` lock, which children do not inherit. A `flock` lock would outlive a killed agent in any
/// child that is between fork and exec.
pub(crate) fn lock(directory: &Path) -> anyhow::Result<File> {
    let path = directory.join("agent.lock");
    let failed = || format!("cannot lock '{}' in --work_dir", path.display());
    stout::fs::create_dir_durable(directory).context("invalid flag --work_dir")?;
    let file = File::options().create(true).append(true).mode(0o600).open(&path).with_context(failed)?;
    let whole = libc::flock { l_type: libc::F_WRLCK as _, l_whence: 0, l_start: 0, l_len: 0, l_pid: 0 };
    match fcntl(&file, FcntlArg::F_SETLK(&whole)) {
        Ok(_) => Ok(file),
        Err(Errno::EAGAIN | Errno::EACCES) => bail!(
            "another agent is running in '{}': stop it, or give this agent its own --work_dir and \
             --runtime_dir",
            directory.display()
        ),
        Err(error) => Err(error).with_context(failed),
    }
}
