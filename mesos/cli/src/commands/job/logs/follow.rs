//! `mesos job logs --follow`. An instance has two tasks during an update, so each task is followed to its end.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use mesos_jobs::spec::Kind;
use mesos_jobs::view::{InstanceStatus, Status};
use tokio::sync::{mpsc, watch};
use tokio::time::{sleep, timeout};

use super::{TaskRef, file_name, rows};
use crate::args::Master;
use crate::args::job::Logs;
use crate::commands::files::last_lines_of;
use crate::commands::job::client::{Client, NoJob};
use crate::follow::{Follower, Piece};
use crate::output::{Screen, note, plain};
use crate::sandbox::Sandbox;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long the output of a terminated task may take to reach its file.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of chunks that may wait to be printed.
const CHUNKS_MAX: usize = 16;

struct Chunk {
    task: String,
    data: Vec<u8>,
}

pub(super) async fn follow_instance(client: &Client, args: &Logs, status: Status) -> Result<()> {
    let (chunks, received) = mpsc::channel(CHUNKS_MAX);
    let tasks = Tasks { args, chunks, seen: BTreeSet::new(), live: BTreeMap::new() };
    tokio::try_join!(tasks.watch(client, status), print(received)).map(drop)
}

/// Prints until every reader has ended.
async fn print(mut chunks: mpsc::Receiver<Chunk>) -> Result<()> {
    let mut screen = Screen::default();
    let mut unfinished_line_of = None;
    while let Some(Chunk { task, data }) = chunks.recv().await {
        if unfinished_line_of.take().is_some_and(|other| other != task) {
            screen.write(b"\n".to_vec()).await?;
        }
        if !data.ends_with(b"\n") {
            unfinished_line_of = Some(task);
        }
        screen.write(data).await?;
    }
    Ok(())
}

/// The tasks of the instance that have a reader, or had one.
struct Tasks<'a> {
    args: &'a Logs,
    chunks: mpsc::Sender<Chunk>,
    seen: BTreeSet<String>,
    /// Dropping a sender notifies the reader that its task has terminated.
    live: BTreeMap<String, watch::Sender<()>>,
}

impl Tasks<'_> {
    /// Starts a reader for each new task, until no further one can follow.
    async fn watch(mut self, client: &Client, mut status: Status) -> Result<()> {
        let mut current = rows(client, self.args, &status).await?;
        if current.is_empty() && self.args.instance >= status.spec.count {
            bail!(
                "instance {} does not exist; see 'mesos job status {}'",
                self.args.instance,
                status.summary.name
            );
        }
        self.begin(&current, &status);
        loop {
            self.update(&current, &status);
            if self.live.is_empty() && has_ended(self.args, &status) {
                return Ok(());
            }
            sleep(POLL_INTERVAL).await;
            let began = Instant::now();
            match client.status(&self.args.job.name).await {
                Ok(latest) => status = latest,
                Err(error) if error.is::<NoJob>() => return Ok(()),
                // The readers do not need the server.
                Err(_) => continue,
            }
            current = rows(client, self.args, &status).await.unwrap_or_default();
            // The status of a large job is costly.
            sleep((began.elapsed() * 4).min(POLL_INTERVAL * 8)).await;
        }
    }

    /// Starts with the last lines of the live tasks, or else of the latest terminated one.
    fn begin(&mut self, rows: &[InstanceStatus], status: &Status) {
        let mut first: Vec<_> = rows.iter().filter_map(|row| TaskRef::current(row, status)).collect();
        if first.is_empty() {
            first.extend(rows.iter().rev().find_map(|row| TaskRef::previous(row, status)));
        }
        for task in first {
            self.start_reader(task, self.args.lines);
        }
        self.seen.extend(rows.iter().filter_map(|row| row.previous_task_id.clone()));
    }

    fn update(&mut self, rows: &[InstanceStatus], status: &Status) {
        for row in rows {
            for task in [TaskRef::previous(row, status), TaskRef::current(row, status)].into_iter().flatten()
            {
                if !self.seen.contains(&task.id) {
                    note(&plain(&format!("following task {}", task.id)));
                    self.start_reader(task, usize::MAX);
                }
            }
        }
        self.live.retain(|id, _| rows.iter().any(|row| row.task_id.as_ref() == Some(id)));
    }

    fn start_reader(&mut self, task: TaskRef, lines: usize) {
        let (sender, is_live) = watch::channel(());
        self.seen.insert(task.id.clone());
        self.live.insert(task.id.clone(), sender);
        let reader = Reader {
            master: self.args.job.server.master.clone(),
            file: file_name(self.args),
            task,
            lines,
            is_live,
            chunks: self.chunks.clone(),
        };
        tokio::spawn(async move {
            if let Err(error) = reader.read().await {
                note(&plain(&format!(
                    "warning: cannot read the output of task {}: {error:#}",
                    reader.task.id
                )));
            }
        });
    }
}

/// Returns whether the followed run is over. A service and a schedule always have another task to come.
fn has_ended(args: &Logs, status: &Status) -> bool {
    match (args.run, status.summary.kind) {
        (Some(number), _) => !status.runs.iter().any(|run| run.number == number && run.is_active()),
        (None, Kind::Batch) => !status.runs.iter().any(|run| run.is_active()),
        (None, Kind::Service | Kind::Scheduled) => false,
    }
}

/// Follows the file of one task.
struct Reader {
    master: Master,
    file: &'static str,
    task: TaskRef,
    /// The number of existing lines to start with.
    lines: usize,
    /// Closed when the task has terminated.
    is_live: watch::Receiver<()>,
    chunks: mpsc::Sender<Chunk>,
}

impl Reader {
    async fn read(&self) -> Result<()> {
        let (sandbox, offset) = self.open().await?;
        let (end, is_over) = watch::channel(false);
        let mut follower =
            Follower::start(sandbox.clone(), self.file, self.lines == usize::MAX, is_over).await?;
        follower.seek(offset);
        let report_end = async {
            // Nothing is ever sent, so this returns when the channel closes.
            let _ = self.is_live.clone().changed().await;
            let _ = timeout(FLUSH_TIMEOUT, sandbox.exited()).await;
            end.send_replace(true);
            std::future::pending().await
        };
        let copy = async {
            while let Some(piece) = follower.next().await? {
                match piece {
                    Piece::Data(data) => self.chunks.send(Chunk { task: self.task.id.clone(), data }).await?,
                    Piece::Lost(loss) => note(&loss.warning(self.file)),
                }
            }
            Ok(())
        };
        tokio::select! {
            result = copy => result,
            () = report_end => Ok(()),
        }
    }

    /// Waits until the file exists, and returns the offset to start at.
    async fn open(&self) -> Result<(Sandbox, u64)> {
        loop {
            let has_terminated = self.is_live.has_changed().is_err();
            let opened = async {
                let sandbox = self.task.sandbox(&self.master).await?;
                let (offset, _) = last_lines_of(&sandbox, self.file, self.lines).await?;
                Ok((sandbox, offset))
            };
            match opened.await {
                Err(_) if !has_terminated => sleep(POLL_INTERVAL).await,
                outcome => return outcome,
            }
        }
    }
}
