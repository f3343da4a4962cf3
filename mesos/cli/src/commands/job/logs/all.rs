//! `mesos job logs --all`: both streams of all instances, with the origin of each line in front of it.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use futures::StreamExt;
use mesos_job_api::view::{InstanceStatus, Status};

use super::{Stream, TaskRef, json};
use crate::api::NotFound;
use crate::args::job::Logs;
use crate::commands::files::Blocks;
use crate::output::{Closed, Screen, note, plain};

pub(super) const STREAMS: &[Stream] = &[Stream::Stdout, Stream::Stderr];
const INSTANCES_MAX: usize = 200;
const CONCURRENCY: usize = 8;
/// While several streams are followed, a longer line is printed in parts.
const LINE_BYTES_MAX: usize = 64 << 10;

fn label(task: &str, file: &str, separator: char) -> String {
    plain(&format!("{task} {file} {separator} "))
}

/// Puts a prefix in front of each line of a stream that shares the screen with others.
pub(super) struct Labeler {
    prefix: String,
    /// The prefix of the later parts of a long line.
    continuation: String,
    is_in_long_line: bool,
    unfinished: Vec<u8>,
}

impl Labeler {
    pub(super) fn new(task: &str, file: &str) -> Self {
        let (prefix, continuation) = (label(task, file, '|'), label(task, file, '+'));
        Self { prefix, continuation, is_in_long_line: false, unfinished: Vec::new() }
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
        let is_continued = std::mem::replace(&mut self.is_in_long_line, !text.ends_with(b"\n"));
        let prefix = if is_continued { &self.continuation } else { &self.prefix };
        [prefix.as_bytes(), text.trim_suffix(b"\n"), b"\n"].concat()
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
    while let Some((task, tails)) = reads.next().await {
        let printed = async {
            for (file, blocks) in tails? {
                if args.job.server.json {
                    json::print(&task.id, file, blocks).await?;
                } else {
                    print_labeled(&mut screen, &label(&task.id, file, '|'), blocks).await?;
                }
            }
            anyhow::Ok(())
        };
        match printed.await {
            Ok(()) => {}
            Err(error) if error.is::<Closed>() => return Err(error),
            Err(error) => {
                failures += 1;
                note(&plain(&format!("warning: cannot read the output of task {}: {error:#}", task.id)));
            }
        }
    }
    ensure!(failures == 0, "the output of {failures} of {} tasks is missing", tasks.len());
    Ok(())
}

/// Nothing else is printed meanwhile, so a long line stays whole.
async fn print_labeled(screen: &mut Screen, prefix: &str, mut blocks: Blocks) -> Result<()> {
    let mut is_in_line = false;
    let outcome = loop {
        let block = match blocks.next().await {
            Ok(Some(block)) => block,
            end => break end.map(drop),
        };
        let mut labeled = Vec::new();
        for part in block.split_inclusive(|byte| *byte == b'\n') {
            if !std::mem::replace(&mut is_in_line, !part.ends_with(b"\n")) {
                labeled.extend_from_slice(prefix.as_bytes());
            }
            labeled.extend_from_slice(part);
        }
        screen.write(labeled).await?;
    };
    if is_in_line {
        screen.write(b"\n".to_vec()).await?;
    }
    outcome
}

async fn read(args: &Logs, task: &TaskRef) -> Result<Vec<(&'static str, Blocks)>> {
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
        tails.push((file, Blocks::of_last_lines(sandbox.clone(), file, args.lines).await?));
    }
    Ok(tails)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_parts_of_a_long_line_are_marked() {
        let mut labeler = Labeler::new("web.0.1", "stdout");
        assert!(labeler.push(&vec![b'x'; LINE_BYTES_MAX]).starts_with(b"web.0.1 stdout | x"));
        assert_eq!(labeler.push(b"x\ny\n"), b"web.0.1 stdout + x\nweb.0.1 stdout | y\n");
    }

    #[test]
    fn line_is_labeled_once_however_it_is_split() {
        let mut labeler = Labeler::new("web.0.1", "stdout");
        let parts = [labeler.push(b"a"), labeler.push(b"b\n\nc"), labeler.flush(), labeler.flush()];
        assert_eq!(parts.concat(), b"web.0.1 stdout | ab\nweb.0.1 stdout | \nweb.0.1 stdout | c\n");
    }
}
