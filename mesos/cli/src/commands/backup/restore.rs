//! `mesos backup restore`.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use anyhow::{Context, Result, bail, ensure};
use mesos_log::{StorageError, offline};

use super::logs::{Contents, read_log, write_log};
use super::{FORMAT, MANIFEST, Manifest, access, authority, entry_bytes, move_aside, preview};
use crate::args::backup::{Part, Restore};
use crate::os::copy_owner;
use crate::output::{line, note, plain};

const MANIFEST_BYTES_MAX: u64 = 64 << 10;

/// The number of differences that a restore prints without `--dry-run`.
const LINES_MAX: usize = 100;

pub(super) async fn restore(args: &Restore) -> Result<()> {
    let manifest = if args.offline_copy { None } else { Some(read_manifest(&args.directory)?) };
    let targets = [(Part::Registry, &args.master_work_dir), (Part::Jobs, &args.jobs_work_dir)];
    // Nothing changes unless every part can be restored.
    let mut copies = Vec::new();
    for (part, work_dir) in targets {
        let Some(work_dir) = work_dir else { continue };
        let source = args.directory.join(part.directory());
        match &manifest {
            Some(manifest) => check_copy(&args.directory, manifest, part)?,
            None => drop(entry_bytes(&source)?),
        }
        if !args.dry_run {
            check_target(&work_dir.join(part.directory()), args.force)?;
        }
        let contents =
            read_log(&source, part).await.with_context(|| format!("cannot read {}", source.display()))?;
        copies.push((part, work_dir, contents));
    }
    let authority_target = args.master_work_dir.as_ref().filter(|_| args.with_authority);
    if let Some(work_dir) = authority_target {
        authority::check(&args.directory, work_dir, args.force || args.dry_run)?;
    }
    if let Some(work_dir) = &args.master_work_dir
        && authority_target.is_none()
        && manifest.as_ref().is_some_and(|manifest| manifest.closed)
        && !authority::is_known_in(work_dir)
    {
        crate::output::note(authority::MISSING);
    }
    let origin = manifest.as_ref().map_or("the offline copy".to_owned(), |manifest| plain(&manifest.created));
    for (part, work_dir, contents) in &copies {
        let limit = if args.dry_run { usize::MAX } else { LINES_MAX };
        print_preview(*part, &origin, contents, &work_dir.join(part.directory()), limit).await?;
    }
    if args.dry_run {
        return line("nothing was changed");
    }
    for (part, work_dir, contents) in copies {
        let target = work_dir.join(part.directory());
        stout::fs::create_dir_durable(work_dir)?;
        // This comes first, so that an interruption cannot leave a log without the record.
        access::record(part, work_dir, manifest.as_ref().map(|manifest| manifest.closed))
            .with_context(|| format!("cannot write to {}", work_dir.display()))?;
        let replaced = install(part, mark_outdated(contents), work_dir, &target)
            .await
            .with_context(|| format!("cannot restore {} to {}", part.describe(), target.display()))?;
        line(&format!("restored {} of {origin} to {}", part.describe(), target.display()))?;
        if let Some(replaced) = replaced {
            line(&format!("the previous log is now {}", replaced.display()))?;
        }
    }
    if let Some(work_dir) = authority_target {
        let replaced =
            authority::restore(&args.directory, work_dir).context("cannot restore the authority")?;
        line(&format!("restored the authority of {origin}"))?;
        if let Some(replaced) = replaced {
            line(&format!("the previous authority is now {}", replaced.display()))?;
        }
    } else if args.master_work_dir.is_some() && authority::is_in(&args.directory) {
        note("note: if the authority is lost as well, pass --with-authority on one master");
    }
    Ok(())
}

async fn print_preview(part: Part, origin: &str, copy: &Contents, target: &Path, limit: usize) -> Result<()> {
    let current = if target.exists() { Some(read_log(target, part).await) } else { None };
    let basis = match &current {
        Some(Ok(_)) => format!("compared with {}", target.display()),
        Some(Err(error)) => {
            plain(&format!("not compared with {}, which is unreadable ({error:#})", target.display()))
        }
        None => "with no log here to compare".to_owned(),
    };
    line(&format!("{} of {origin}, {basis}:", part.describe()))?;
    let lines = preview::describe(copy, current.and_then(Result::ok).as_ref(), SystemTime::now().into());
    for text in lines.iter().take(limit) {
        line(&format!("  {}", plain(text)))?;
    }
    match lines.len() {
        0 => line("  changes nothing"),
        count if count > limit => line(&format!("  and {} more, which --dry-run lists", count - limit)),
        _ => Ok(()),
    }
}

/// Returns the entry for the restored log, which tells the daemon that the cluster has moved on.
fn mark_outdated(contents: Contents) -> Vec<u8> {
    match contents {
        Contents::Registry(mut registry) => {
            registry.mark_restored();
            registry.encode()
        }
        Contents::Jobs(state) => state.to_backup(None).encode(),
    }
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

/// Puts a log with this entry at `target`, and returns the new name of what was there.
async fn install(part: Part, entry: Vec<u8>, work_dir: &Path, target: &Path) -> Result<Option<PathBuf>> {
    let staging = tempfile::Builder::new().prefix(".restore-").tempdir_in(work_dir)?;
    mesos_os::set_mode(staging.path(), 0o700)?;
    write_log(staging.path(), part, entry).await?;
    // The daemon may run as the owner of its work directory.
    copy_owner(work_dir, staging.path())?;
    for file in fs::read_dir(staging.path())? {
        copy_owner(work_dir, &file?.path())?;
    }
    let replaced = if target.exists() { Some(move_aside(target)?) } else { None };
    fs::rename(staging.path(), target)?;
    stout::fs::sync_dir(work_dir)?;
    Ok(replaced)
}
