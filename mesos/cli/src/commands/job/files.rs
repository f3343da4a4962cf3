//! The job files that a command names, and `mesos job validate`.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use serde_json::json;

use super::file::{self, JobFile};
use crate::args::job::Paths;
use crate::output::{line, note, plain};

/// Replaces each directory by its job files, in the order of their names.
fn expand(paths: &Paths) -> Result<Vec<PathBuf>> {
    let mut all = Vec::new();
    for path in &paths.files {
        if path == "-" || !path.is_dir() {
            all.push(path.clone());
            continue;
        }
        let entries = std::fs::read_dir(path).and_then(|entries| entries.map(|it| Ok(it?.path())).collect());
        let mut files: Vec<_> = entries.with_context(|| format!("cannot read {}", path.display()))?;
        files.retain(|file: &PathBuf| is_job_file(file) && !file.is_dir());
        ensure!(!files.is_empty(), "{} has no .toml or .json file", path.display());
        files.sort();
        all.extend(files);
    }
    Ok(all)
}

pub(super) fn is_job_file(path: &Path) -> bool {
    let is_hidden = path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."));
    let is_known =
        |extension: &std::ffi::OsStr| ["toml", "json"].iter().any(|it| extension.eq_ignore_ascii_case(it));
    !is_hidden && path.extension().is_some_and(is_known)
}

/// Reads all files, so that an error in one is found before any is applied.
pub(super) fn read_all(paths: &Paths) -> Result<Vec<JobFile>> {
    let paths = expand(paths)?;
    let mut files: Vec<JobFile> = Vec::new();
    let mut origins = HashMap::<String, &Path>::new();
    let mut errors = Vec::new();
    for path in &paths {
        match file::read(path) {
            Ok(file) => match origins.get(&file.spec.name) {
                Some(other) => errors.push(anyhow::anyhow!(
                    "{} and {} both define job {}",
                    other.display(),
                    path.display(),
                    file.spec.name
                )),
                None => {
                    origins.insert(file.spec.name.clone(), path);
                    files.push(file);
                }
            },
            Err(error) => errors.push(error),
        }
    }
    fail_with_all(errors).map(|()| files)
}

/// Prints all errors but the last, which it returns.
pub(super) fn fail_with_all(mut errors: Vec<anyhow::Error>) -> Result<()> {
    let Some(last) = errors.pop() else { return Ok(()) };
    errors.iter().for_each(crate::output::error);
    bail!(last)
}

pub(super) fn validate(paths: &Paths, as_json: bool) -> Result<()> {
    for JobFile { spec, origin, .. } in read_all(paths)? {
        let (path, warnings) = (origin.path.display().to_string(), spec.warnings());
        if as_json {
            line(&json!({ "file": path, "name": spec.name, "warnings": warnings }).to_string())?;
            continue;
        }
        warnings.iter().for_each(|warning| note(&plain(&format!("warning: {path}: {warning}"))));
        line(&plain(&format!("{path}: job {} is valid", spec.name)))?;
    }
    Ok(())
}
