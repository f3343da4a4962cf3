//! `mesos backup restore`.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use mesos_log::{StorageError, offline};

use super::{FORMAT, MANIFEST, Manifest, entry_bytes};
use crate::args::backup::{Part, Restore};
use crate::os::copy_owner;
use crate::output::{line, plain};

const MANIFEST_BYTES_MAX: u64 = 64 << 10;

pub(super) fn restore(args: &Restore) -> Result<()> {
    let manifest = read_manifest(&args.directory)?;
    let targets = [(Part::Registry, &args.master_work_dir), (Part::Jobs, &args.jobs_work_dir)];
    let targets: Vec<_> =
        targets.into_iter().filter_map(|(part, work_dir)| Some((part, work_dir.as_ref()?))).collect();
    // Nothing changes unless every part can be restored.
    for (part, work_dir) in &targets {
        check_copy(&args.directory, &manifest, *part)?;
        check_target(&work_dir.join(part.directory()), args.force)?;
    }
    for (part, work_dir) in targets {
        let target = work_dir.join(part.directory());
        let replaced = install(&args.directory.join(part.directory()), work_dir, &target)
            .with_context(|| format!("cannot restore {} to {}", part.describe(), target.display()))?;
        line(&format!(
            "restored {} of {} to {}",
            part.describe(),
            plain(&manifest.created),
            target.display()
        ))?;
        if let Some(replaced) = replaced {
            line(&format!("the previous log is now {}", replaced.display()))?;
        }
    }
    Ok(())
}

fn read_manifest(backup: &Path) -> Result<Manifest> {
    let not_a_backup = || format!("{} is not a directory from 'mesos backup save'", backup.display());
    let text = stout::fs::read_text(backup.join(MANIFEST), MANIFEST_BYTES_MAX).with_context(not_a_backup)?;
    let manifest: Manifest = serde_json::from_str(&text).with_context(not_a_backup)?;
    ensure!(
        manifest.format == FORMAT,
        "the backup has format {}, which needs a newer version",
        manifest.format
    );
    Ok(manifest)
}

fn check_copy(backup: &Path, manifest: &Manifest, part: Part) -> Result<()> {
    let Some(expected) = manifest.logs.get(part.directory()) else {
        bail!("the backup in {} does not contain {}", backup.display(), part.describe());
    };
    let found = entry_bytes(&backup.join(part.directory()))?;
    ensure!(
        found == *expected,
        "the copy of {} is incomplete: it has {found} of {expected} bytes",
        part.describe()
    );
    Ok(())
}

fn check_target(log: &Path, may_replace: bool) -> Result<()> {
    if !log.exists() {
        return Ok(());
    }
    // Any other error is a reason for the restore.
    if let Err(StorageError::InUse { .. }) = offline::visit(log, None, None, |_| false) {
        bail!("{} is in use: stop its daemon, and those on the other machines", log.display());
    }
    ensure!(may_replace, "{} exists; --force renames it and restores the backup", log.display());
    Ok(())
}

/// Puts a copy of `source` at `target`, and returns the new name of what was there.
fn install(source: &Path, work_dir: &Path, target: &Path) -> Result<Option<PathBuf>> {
    stout::fs::create_dir_durable(work_dir)?;
    let staging = tempfile::Builder::new().prefix(".restore-").tempdir_in(work_dir)?;
    mesos_os::set_mode(staging.path(), 0o700)?;
    // The daemon may run as the owner of its work directory.
    copy_owner(work_dir, staging.path())?;
    for entry in fs::read_dir(source)? {
        let entry = entry?;
        let copy = staging.path().join(entry.file_name());
        stout::fs::write_atomic(&copy, &fs::read(entry.path())?)?;
        copy_owner(work_dir, &copy)?;
    }
    let replaced = if target.exists() { Some(move_aside(target)?) } else { None };
    fs::rename(staging.path(), target)?;
    stout::fs::sync_dir(work_dir)?;
    Ok(replaced)
}

fn move_aside(log: &Path) -> Result<PathBuf> {
    let mut names = (1..=u32::MAX).map(|number| log.with_extension(format!("before-restore-{number}")));
    let unused = names.find(|name| !name.exists()).context("no name is free for the previous log")?;
    fs::rename(log, &unused)?;
    Ok(unused)
}
