//! `mesos job import`.

use std::io::Write;
use std::path::Path;

use anyhow::{Context, Result, anyhow, ensure};
use mesos_job_api::Spec;
use mesos_job_import::{INPUT_BYTES_MAX, Job, Omission};
use serde_json::{Value, json};

use super::file::read_input;
use crate::args::job::Import;
use crate::output::{line, multiline, note, plain};

pub(super) fn import(args: &Import) -> Result<()> {
    let text = read_input(&args.file, INPUT_BYTES_MAX)?;
    let import = mesos_job_import::convert(&text)
        .map_err(|error| anyhow!(multiline(&format!("{}: {error}", args.file.display()))))?;
    let path_of = |job: &Job| args.output.join(format!("{}.toml", job.name));
    for path in import.jobs.iter().map(path_of) {
        ensure!(!path.exists(), "{} exists, so nothing was written; use --output", path.display());
    }
    for job in &import.jobs {
        write(&path_of(job), job)?;
    }
    if args.json {
        let describe = |job: &Job| json!({ "name": job.name, "origin": job.origin, "file": path_of(job), "omitted": to_json(&job.omitted) });
        let jobs = Value::from_iter(import.jobs.iter().map(describe));
        line(&json!({ "jobs": jobs, "omitted": to_json(&import.omitted) }).to_string())?;
    } else {
        for job in &import.jobs {
            line(&plain(&format!("wrote {} from {}", path_of(job).display(), job.origin)))?;
            print(&job.omitted, "  ")?;
        }
        print(&import.omitted, "")?;
    }
    for (origin, error) in &import.rejected {
        note(&plain(&format!("{origin} was not imported: {error}")));
    }
    ensure!(
        import.rejected.is_empty(),
        "{} of the definitions in {} cannot be converted",
        import.rejected.len(),
        args.file.display()
    );
    ensure!(!import.jobs.is_empty(), "{} has nothing that can become a job", args.file.display());
    Ok(())
}

fn write(path: &Path, job: &Job) -> Result<()> {
    let written = path
        .parent()
        .map_or(Ok(()), std::fs::create_dir_all)
        .and_then(|()| std::fs::File::create_new(path))
        // Its variables may hold passwords.
        .and_then(|file| mesos_os::set_mode(path, 0o600).map(|()| file))
        .and_then(|mut file| file.write_all(job.toml.as_bytes()));
    written.with_context(|| format!("cannot create {}", path.display()))?;
    if let Err(error) = Spec::parse(&job.toml) {
        note(&plain(&format!("warning: {} needs a correction: {error}", path.display())));
    }
    Ok(())
}

fn to_json(omitted: &[Omission]) -> Value {
    omitted.iter().map(|Omission { field, reason }| json!({ "field": field, "reason": reason })).collect()
}

fn print(omitted: &[Omission], indent: &str) -> Result<()> {
    omitted
        .iter()
        .try_for_each(|it| line(&plain(&format!("{indent}omitted or changed: {}: {}", it.field, it.reason))))
}
