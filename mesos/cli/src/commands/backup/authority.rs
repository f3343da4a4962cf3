//! The copy of the authority in a backup.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use mesos_auth::{Bundle, Role};
use mesos_authority::Authority;
use mesos_daemon::security::gate;

use super::move_aside;
use crate::os::copy_owner;

const DIRECTORY: &str = "authority";

pub(super) const MISSING: &str = "warning: this restores no authority. Unless the master starts with --join or \
    --profile=secure, it creates a new one, and every login and every daemon on another machine needs a new token. To \
    avoid that, save and restore with --with-authority";

pub(super) fn is_in(backup: &Path) -> bool {
    backup.join(DIRECTORY).exists()
}

/// Returns whether a master's work directory has an authority, or a certificate from one.
pub(super) fn is_known_in(work_dir: &Path) -> bool {
    Authority::held_in(work_dir).exists()
        || gate::directory(work_dir, Role::Master).join(Bundle::CERTIFICATE).exists()
}

pub(super) fn save(source: &Path, backup: &Path) -> Result<()> {
    let _lock = Authority::open(source)?;
    copy_tree(source, &backup.join(DIRECTORY), backup)
}

/// Fails unless [`restore`] can proceed.
pub(super) fn check(backup: &Path, work_dir: &Path, may_replace: bool) -> Result<()> {
    ensure!(is_in(backup), "the backup in {} was saved without --with-authority", backup.display());
    let target = Authority::held_in(work_dir);
    ensure!(
        may_replace || !target.exists(),
        "{} exists; --force renames it and restores the backup",
        target.display()
    );
    Ok(())
}

/// Returns the new name of the authority that was there.
pub(super) fn restore(backup: &Path, work_dir: &Path) -> Result<Option<PathBuf>> {
    let target = Authority::held_in(work_dir);
    let parent = target.parent().unwrap_or(work_dir);
    let staging = tempfile::Builder::new().prefix(".restore-").tempdir_in(parent)?;
    let copy = staging.path().join(DIRECTORY);
    copy_tree(&backup.join(DIRECTORY), &copy, work_dir)?;
    let mut authority = Authority::open(&copy).context("the copy is damaged")?;
    // Any of them may have been used or withdrawn since.
    for pending in authority.invitations()? {
        authority.withdraw(&pending.id)?;
    }
    drop(authority);
    let replaced = if target.exists() { Some(move_aside(&target)?) } else { None };
    fs::rename(copy, &target)?;
    stout::fs::sync_dir(parent)?;
    Ok(replaced)
}

/// The copy is private, and has the owner of `model`.
fn copy_tree(from: &Path, to: &Path, model: &Path) -> Result<()> {
    if from.is_dir() {
        mesos_os::create_dir(to, 0o700)?;
        for entry in fs::read_dir(from)? {
            let name = entry?.file_name();
            copy_tree(&from.join(&name), &to.join(&name), model)?;
        }
    } else {
        let bytes = fs::read(from).with_context(|| format!("cannot read {}", from.display()))?;
        stout::fs::write_atomic(to, &bytes)?;
    }
    Ok(copy_owner(model, to)?)
}
