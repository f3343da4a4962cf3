//! Reads and writes job files.

use std::io::{Read, Write};
use std::path::Path;

use anyhow::{Context, Result, anyhow};
use mesos_jobs::Spec;
use mesos_jobs::spec::{FILE_BYTES_MAX, FileError};
use serde_json::{Map, Value, json};

use crate::args::job::{Init, Template};
use crate::config::Config;
use crate::output::{line, multiline};

pub(super) fn init(args: &Init) -> Result<()> {
    let template = match args.kind {
        Template::Service => include_str!("templates/service.toml"),
        Template::Batch => include_str!("templates/batch.toml"),
        Template::Scheduled => include_str!("templates/scheduled.toml"),
    };
    let text = format!("name = {}\n{template}", json!(args.name));
    Spec::parse(&text).map_err(|error| anyhow!("invalid name: {}", error.problem))?;
    let (extension, text) =
        if args.json { ("json", format!("{:#}\n", toml::from_str::<Value>(&text)?)) } else { ("toml", text) };
    let path = format!("{}.{extension}", args.name);
    let written = std::fs::File::create_new(&path).and_then(|mut file| file.write_all(text.as_bytes()));
    written.with_context(|| format!("cannot create {path}"))?;
    line(&format!("wrote {path}; start it with 'mesos job apply {path}'"))
}

/// Returns the text of a valid job file, and its definition.
pub(super) fn read(path: &Path) -> Result<(String, Spec)> {
    let text = if path == "-" {
        std::io::read_to_string(std::io::stdin().take(FILE_BYTES_MAX as u64 + 1))
            .context("cannot read the job file")?
    } else {
        stout::fs::read_text(path, FILE_BYTES_MAX as u64)?
    };
    let invalid = |error: FileError| anyhow!(multiline(&format!("{}: {error}", path.display())));
    let written = Spec::parse(&text);
    let Some(completed) = with_team_defaults(&text, &Config::load().map_err(anyhow::Error::msg)?) else {
        return Ok((text, written.map_err(invalid)?));
    };
    // Only the file as it was written has useful line numbers, but its volumes may lack just the team's role.
    match (written, Spec::parse(&completed)) {
        (Err(error), _) if !error.field.starts_with("volumes") => Err(invalid(error)),
        (Err(error), Err(other)) => Err(invalid(FileError { line: error.line, ..other })),
        (_, spec) => Ok((completed, spec.map_err(invalid)?)),
    }
}

/// Returns a job file with the role and user of a team's member, where it has none.
fn with_team_defaults(text: &str, config: &Config) -> Option<String> {
    let role = config.role.as_ref()?;
    let text = text.trim_start_matches('\u{feff}');
    let mut job: Map<String, Value> =
        serde_json::from_str(text).ok().or_else(|| toml::from_str(text).ok())?;
    for (key, default) in [("role", Some(role)), ("user", config.user.as_ref())] {
        if let Some(default) = default.filter(|_| job.get(key).is_none_or(Value::is_null)) {
            job.insert(key.to_owned(), json!(default));
        }
    }
    Some(Value::Object(job).to_string())
}
