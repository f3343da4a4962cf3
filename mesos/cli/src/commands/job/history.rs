//! `mesos job history` and `show`, and the preview of a rollback.

use anyhow::Result;
use mesos_job_api::Spec;
use mesos_job_api::view::{StoredVersion, VersionResult, format_time};
use serde_json::json;

use super::client::Client;
use super::diff;
use crate::args::job::Named;
use crate::output::{escape_for_terminal, line, note, plain, print};

pub(super) async fn show(args: &Named, version: Option<u64>) -> Result<()> {
    let client = Client::new(&args.server).await?;
    let definition = client.definition(&args.name, version).await?;
    if args.server.json {
        return line(&json!(definition).to_string());
    }
    print(&escape_for_terminal(definition.file.as_bytes()))
}

pub(super) async fn history(args: &Named) -> Result<()> {
    let history = Client::new(&args.server).await?.history(&args.name).await?;
    if args.server.json {
        return line(&json!(history).to_string());
    }
    for (index, version) in history.versions.iter().enumerate() {
        if index > 0 {
            line("")?;
        }
        describe(version, history.current).iter().try_for_each(|text| line(&plain(text)))?;
    }
    Ok(())
}

fn describe(version: &StoredVersion, current: u64) -> Vec<String> {
    let origin = match (version.time.map(|time| format_time(time, &Spec::default())), &version.author) {
        (Some(time), Some(author)) => format!("{time} by {author}"),
        (Some(time), None) => format!("{time} without a principal"),
        (None, _) => "an earlier release has recorded no time or author".to_owned(),
    };
    let result = match version.result {
        VersionResult::InProgress => "in progress",
        VersionResult::Succeeded => "succeeded",
        VersionResult::Failed => "failed",
        VersionResult::Unproven => "no result",
    };
    let mark = if version.number == current { " (current)" } else { "" };
    let mut lines = vec![format!("version {}{mark}: {result}, {origin}", version.number)];
    lines.extend(version.error.iter().map(|error| format!("  {error}")));
    lines.extend(version.differences.iter().flat_map(diff::describe));
    if version.differences.is_empty() {
        lines.push("  no change of the definition".to_owned());
    }
    lines
}

/// Prints what a rollback will change. The rollback itself reports any error.
pub(super) async fn preview_rollback(client: &Client, job: &str, number: Option<u64>) {
    let Ok(history) = client.history(job).await else { return };
    let number = number.or(history.rollback_target);
    let Some(target) = history.versions.iter().find(|version| Some(version.number) == number) else { return };
    note(&format!(
        "rolling back from version {} to the settings of version {}",
        history.current, target.number
    ));
    target.rollback_differences.iter().flat_map(diff::describe).for_each(|text| note(&plain(&text)));
}
