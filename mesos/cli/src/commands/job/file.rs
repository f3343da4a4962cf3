//! Reads and writes job files.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow, bail};
use mesos_job_api::Spec;
use mesos_job_api::spec::{FILE_BYTES_MAX, FileError, Problem, document, line_of};
use serde_json::{Map, Value, json};

use crate::api::InvalidField;
use crate::args::job::{Init, Template};
use crate::config::Config;
use crate::output::{line, multiline, note, plain};

pub(super) fn init(args: &Init) -> Result<()> {
    let template = match args.kind {
        Template::Service => include_str!("templates/service.toml"),
        Template::Batch => include_str!("templates/batch.toml"),
        Template::Scheduled => include_str!("templates/scheduled.toml"),
        Template::System => include_str!("templates/system.toml"),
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

/// Reads a file, or standard input for `-`.
pub(super) fn read_input(path: &Path, bytes_max: usize) -> Result<String> {
    if path == "-" {
        let mut bytes = Vec::new();
        std::io::stdin()
            .take(bytes_max as u64 + 1)
            .read_to_end(&mut bytes)
            .context("cannot read standard input")?;
        if bytes.starts_with(&[0xff, 0xfe]) || bytes.starts_with(&[0xfe, 0xff]) {
            bail!("standard input is UTF-16; convert it to UTF-8");
        }
        return String::from_utf8(bytes).context("standard input is not UTF-8");
    }
    Ok(stout::fs::read_text(path, bytes_max as u64)?)
}

/// A valid job file.
pub(super) struct JobFile {
    pub(super) spec: Spec,
    /// What the server gets: the file with its templates, and with a team's defaults.
    pub(super) text: String,
    pub(super) origin: Origin,
}

/// The files as they were written, in which errors are located.
pub(super) struct Origin {
    pub(super) path: PathBuf,
    text: String,
    /// The files that hold templates, by the field that has their content.
    sources: BTreeMap<String, PathBuf>,
}

impl Origin {
    pub(super) fn locate(&self, problem: &Problem) -> anyhow::Error {
        let Problem { field, template_line, text } = problem;
        let message = match self.sources.get(field).zip(*template_line) {
            Some((source, line)) => format!("{}: line {line}: {text}", source.display()),
            None if field.is_empty() => format!("{}: {text}", self.path.display()),
            None => format!(
                "{}: line {}: {problem}",
                self.path.display(),
                line_of(&self.text, field, *template_line)
            ),
        };
        anyhow!(multiline(&message))
    }

    /// Adds the file and the line to a server's error about a field.
    pub(super) fn explain(&self, error: anyhow::Error) -> anyhow::Error {
        match error.downcast_ref() {
            Some(InvalidField(problem)) => self.locate(problem),
            None => error,
        }
    }

    /// Replaces each `source` with the content of that file.
    fn insert_templates(&mut self, job: &mut Map<String, Value>) -> Result<()> {
        let files = job.get_mut("files").and_then(Value::as_array_mut).into_iter().flatten();
        for (index, file) in files.enumerate() {
            let Some(file) = file.as_object_mut().filter(|it| it.get("template").is_none_or(Value::is_null))
            else {
                continue;
            };
            let Some(source) = file.get("source").and_then(Value::as_str) else { continue };
            let path = self.path.parent().unwrap_or(Path::new("")).join(source);
            let template = stout::fs::read_text(&path, FILE_BYTES_MAX as u64).map_err(|error| {
                let field = format!("files[{index}].source");
                self.locate(&Problem { field, template_line: None, text: stout::error::chain(&error) })
            })?;
            file.remove("source");
            file.insert(
                "template".to_owned(),
                template.trim_start_matches('\u{feff}').replace("\r\n", "\n").into(),
            );
            self.sources.insert(format!("files[{index}].template"), path);
        }
        Ok(())
    }
}

pub(super) fn read(path: &Path) -> Result<JobFile> {
    let text = read_input(path, FILE_BYTES_MAX)?;
    let mut origin = Origin { path: path.to_owned(), text: text.clone(), sources: BTreeMap::new() };
    // The volumes may lack just a team's role, and the files their templates.
    let is_final = |error: &FileError| !["volumes", "files"].iter().any(|key| error.field.starts_with(key));
    if let Some(error) = Spec::parse(&text).err().filter(is_final) {
        bail!(multiline(&format!("{}: {error}{}", path.display(), hint(path, &text, &error))));
    }
    let written = document(&text)?.as_object().cloned().unwrap_or_default();
    let mut job = written.clone();
    add_team_defaults(&mut job, &Config::load().map_err(anyhow::Error::msg)?);
    origin.insert_templates(&mut job)?;
    let text = if job == written { text } else { Value::Object(job).to_string() };
    match Spec::parse(&text) {
        Ok(spec) => Ok(JobFile { spec, text, origin }),
        Err(FileError { field, template_line, problem, .. }) => {
            Err(origin.locate(&Problem { field, template_line, text: problem }))
        }
    }
}

/// Recognizes the habits of other tools.
fn hint(path: &Path, text: &str, error: &FileError) -> &'static str {
    match document(text) {
        Err(_)
            if path
                .extension()
                .is_some_and(|it| it.eq_ignore_ascii_case("yaml") || it.eq_ignore_ascii_case("yml")) =>
        {
            "; a job file is TOML or JSON, not YAML: see 'mesos job init'"
        }
        Ok(job) if error.field == "command" && job["command"].is_array() => {
            "; 'command' is one line for the shell, and a list belongs in 'args'"
        }
        _ => "",
    }
}

/// Gives a job the role and user of a team's member or a login, where it has none.
fn add_team_defaults(job: &mut Map<String, Value>, config: &Config) {
    // A login's user is the only one that it may use.
    if config.role.is_none() && config.login_dir.is_none() {
        if let Some(user) = config.user.as_ref().filter(|_| job.get("user").is_none_or(Value::is_null)) {
            note(&plain(&format!(
                "warning: user '{user}' in config.toml is ignored, because that file has no role; set 'user' in the job file"
            )));
        }
        return;
    }
    for (key, default) in [("role", config.role.as_ref()), ("user", config.user.as_ref())] {
        if let Some(default) = default.filter(|_| job.get(key).is_none_or(Value::is_null)) {
            job.insert(key.to_owned(), json!(default));
        }
    }
}
