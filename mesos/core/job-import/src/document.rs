//! Finds the apps and jobs in the input.

use serde_json::Value;

use crate::job_file::JobFile;
use crate::names::Names;
use crate::node::Node;
use crate::report::Report;
use crate::{Error, Import, Job, chronos, marathon};

const JOBS_MAX: usize = 10_000;
const FILE_BYTES_MAX: usize = 256 << 10;
const ID_BYTES_MAX: usize = 1024;
const NO_PODS: &str = "pods are not supported; write a job for each container";

#[derive(Clone, Copy)]
enum Source {
    Marathon,
    Chronos,
}

/// A conversion in progress.
struct Document<'a> {
    report: &'a Report,
    names: Names,
    jobs: Vec<Job>,
    rejected: Vec<(String, Error)>,
}

pub(crate) fn convert(value: &Value) -> Result<Import, Error> {
    let report = Report::default();
    let mut document =
        Document { report: &report, names: Names::default(), jobs: Vec::new(), rejected: Vec::new() };
    let root = Node::new(value, String::new(), &report);
    let definitions = if value.is_array() { root.items()? } else { vec![root] };
    for definition in &definitions {
        document.add_definition(definition)?;
    }
    if let (Some((_, error)), []) = (document.rejected.first(), document.jobs.as_slice()) {
        return Err(error.clone());
    }
    Ok(Import { jobs: document.jobs, omitted: report.take(""), rejected: document.rejected })
}

impl Document<'_> {
    fn add_definition(&mut self, node: &Node<'_>) -> Result<(), Error> {
        let has = |key| node.value.get(key).is_some();
        if has("containers") {
            node.get("containers")?.report(NO_PODS);
        } else if node.value["run"].is_object() {
            node.get("run")?
                .report("Metronome jobs are not supported; write a job with kind = \"scheduled\"");
        } else if has("apps") || has("groups") || has("pods") {
            self.add_group(node, "/")?;
        } else if has("id") {
            self.add_app(node, "/")?;
        } else if has("name") {
            let name = node.get("name")?.required_text()?;
            self.add_job(node, Source::Chronos, name.to_owned())?;
        } else if has("app") {
            self.add_app(&node.get("app")?, "/")?;
            self.report.add_remaining(node, &marathon::GROUP_RULES);
        } else {
            return Err(node.invalid("a Marathon app or group with an 'id', or a Chronos job with a 'name'"));
        }
        Ok(())
    }

    fn add_group(&mut self, group: &Node<'_>, parent: &str) -> Result<(), Error> {
        let id = absolute_id(&group.get("id")?, parent)?;
        for app in group.get("apps")?.items()? {
            self.add_app(&app, &id)?;
        }
        for child in group.get("groups")?.items()? {
            self.add_group(&child, &id)?;
        }
        for pod in group.get("pods")?.items()? {
            pod.report(NO_PODS);
        }
        self.report.add_remaining(group, &marathon::GROUP_RULES);
        Ok(())
    }

    fn add_app(&mut self, app: &Node<'_>, parent: &str) -> Result<(), Error> {
        let id = app.get("id")?;
        id.required_text()?;
        self.add_job(app, Source::Marathon, absolute_id(&id, parent)?)
    }

    fn add_job(&mut self, outer: &Node<'_>, source: Source, origin: String) -> Result<(), Error> {
        if self.jobs.len() + self.rejected.len() == JOBS_MAX {
            return Err(Error::TooManyJobs);
        }
        outer.consume();
        if let Err(error) = self.convert_job(outer, source, origin.clone()) {
            self.rejected.push((origin, error));
        }
        Ok(())
    }

    fn convert_job(&mut self, outer: &Node<'_>, source: Source, origin: String) -> Result<(), Error> {
        let report = Report::default();
        let node = Node::new(outer.value, outer.path.clone(), &report);
        let (name_key, command_key, rules) = match source {
            Source::Marathon => ("id", "cmd", &marathon::APP_RULES),
            Source::Chronos => ("name", "command", &chronos::RULES),
        };

        let name = self.names.assign(&origin);
        let name_field = node.get(name_key)?;
        name_field.consume();
        if name != origin.trim_start_matches('/') {
            name_field.report(format!("the job is named '{name}'"));
        }
        let mut file = JobFile::default();
        file.set("name", name.as_str());
        file.set("edition", 2);
        match source {
            Source::Marathon => marathon::convert(&node, &name, &origin, &mut file)?,
            Source::Chronos => chronos::convert(&node, &mut file)?,
        }
        if !["command", "args", "image"].iter().any(|key| file.has(key)) {
            let reason = format!("{origin:?} was not imported, because it has no command or Docker image");
            outer.get(command_key)?.report(reason);
            return Ok(());
        }

        report.add_remaining(&node, rules);
        let omitted = report.take(&node.path);
        let toml = file.render(&origin, &omitted);
        if toml.len() > FILE_BYTES_MAX {
            outer
                .get(name_key)?
                .report(format!("the file of '{name}' exceeds 256 kB; shorten it before use"));
        }
        self.jobs.push(Job { name, origin, toml, omitted });
        Ok(())
    }
}

/// Resolves a Marathon ID against the ID of the enclosing group.
fn absolute_id(field: &Node<'_>, parent: &str) -> Result<String, Error> {
    let id = field.text()?.unwrap_or_default();
    let base = if id.starts_with('/') { "" } else { parent };
    if base.len() + id.len() > ID_BYTES_MAX {
        return Err(field.invalid("an ID of up to 1024 bytes"));
    }
    let mut segments = Vec::new();
    for segment in base.split('/').chain(id.split('/')) {
        match segment {
            "" | "." => {}
            ".." => {
                segments.pop();
            }
            _ => segments.push(segment),
        }
    }
    Ok(format!("/{}", segments.join("/")))
}
