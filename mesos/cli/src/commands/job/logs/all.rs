//! `mesos job logs --all`: both streams of all instances, with the origin of each line in front of it.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use futures::StreamExt;
use mesos_job_api::view::{InstanceStatus, Status};
use serde_json::json;

use super::{Stream, TaskRef};
use crate::api::NotFound;
use crate::args::job::Logs;
use crate::commands::files::last_lines_of;
use crate::output::{Screen, line, note, plain};

pub(super) const STREAMS: &[Stream] = &[Stream::Stdout, Stream::Stderr];
const INSTANCES_MAX: usize = 200;
const CONCURRENCY: usize = 8;
/// A longer line is printed in parts.
const LINE_BYTES_MAX: usize = 64 << 10;

/// Puts a prefix in front of each line of a stream.
pub(super) struct Labeler {
    prefix: String,
    unfinished: Vec<u8>,
}

impl Labeler {
    pub(super) fn new(task: &str, file: &str) -> Self {
        Self { prefix: plain(&format!("{task} {file}")) + " | ", unfinished: Vec::new() }
    }

    /// Returns the lines that `data` completes.
    pub(super) fn push(&mut self, data: &[u8]) -> Vec<u8> {
        let mut labeled = Vec::new();
        for part in data.split_inclusive(|byte| *byte == b'\n') {
            self.unfinished.extend(part);
            if part.ends_with(b"\n") || self.unfinished.len() >= LINE_BYTES_MAX {
                labeled.extend(self.flush());
            }
        }
        labeled
    }

    /// Returns the unfinished line, if there is one.
    pub(super) fn flush(&mut self) -> Vec<u8> {
        let text = std::mem::take(&mut self.unfinished);
        if text.is_empty() {
            return text;
        }
        [self.prefix.as_bytes(), text.trim_suffix(b"\n"), b"\n"].concat()
    }
}

/// Returns the live tasks, and the last task of each instance that has none.
pub(super) fn latest_tasks(
    rows: &[InstanceStatus],
    status: &Status,
    is_previous: bool,
) -> Result<Vec<TaskRef>> {
    let mut by_instance = BTreeMap::<u32, (Vec<TaskRef>, Option<TaskRef>)>::new();
    for row in rows {
        let (live, previous) = by_instance.entry(row.index).or_default();
        live.extend(TaskRef::current(row, status).filter(|_| !is_previous));
        *previous = TaskRef::previous(row, status).or(previous.take());
    }
    ensure!(
        by_instance.len() <= INSTANCES_MAX,
        "--all reads up to {INSTANCES_MAX} instances, and the job has {}; use --instance",
        by_instance.len()
    );
    let tasks = by_instance.into_values();
    Ok(tasks
        .flat_map(|(live, previous)| if live.is_empty() { Vec::from_iter(previous) } else { live })
        .collect())
}

pub(super) async fn print(args: &Logs, tasks: &[TaskRef]) -> Result<()> {
    ensure!(
        !tasks.is_empty(),
        "no instance has started such a task; see 'mesos job status {}'",
        args.job.name
    );
    let mut reads = futures::stream::iter(tasks)
        .map(|task| async move { (task, read(args, task).await) })
        .buffered(CONCURRENCY);
    let mut screen = Screen::default();
    let mut failures = 0;
    while let Some((task, outcome)) = reads.next().await {
        let Ok(tails) = outcome.inspect_err(|error| {
            failures += 1;
            note(&plain(&format!("warning: cannot read the output of task {}: {error:#}", task.id)));
        }) else {
            continue;
        };
        for (file, text) in tails {
            if args.job.server.json {
                line(&json!({ "task_id": task.id, file: String::from_utf8_lossy(&text) }).to_string())?;
            } else {
                let mut labeler = Labeler::new(&task.id, file);
                screen.write([labeler.push(&text), labeler.flush()].concat()).await?;
            }
        }
    }
    ensure!(failures == 0, "the output of {failures} of {} tasks is missing", tasks.len());
    Ok(())
}

async fn read(args: &Logs, task: &TaskRef) -> Result<Vec<(&'static str, Vec<u8>)>> {
    let sandbox = task
        .sandbox(&args.job.server.master, args.container.as_deref().or(task.failed_member.as_deref()))
        .await?;
    let mut tails = Vec::new();
    for file in STREAMS.iter().map(|stream| stream.file()) {
        if sandbox.read(file, u64::MAX >> 1).await.is_err_and(|error| error.is::<NotFound>()) {
            note(&plain(&format!(
                "task {} has no {file}: it has not started, or its sandbox is removed",
                task.id
            )));
            break;
        }
        let (start, end) = last_lines_of(&sandbox, file, args.lines).await?;
        tails.push((file, sandbox.read_ahead(file, start, end - start).await?.0));
    }
    Ok(tails)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_is_labeled_once_however_it_is_split() {
        let mut labeler = Labeler::new("web.0.1", "stdout");
        let parts = [labeler.push(b"a"), labeler.push(b"b\n\nc"), labeler.flush(), labeler.flush()];
        assert_eq!(parts.concat(), b"web.0.1 stdout | ab\nweb.0.1 stdout | \nweb.0.1 stdout | c\n");
    }
}
