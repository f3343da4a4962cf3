//! The output for `mesos job logs --follow` and `mesos job run`. An instance has two tasks during an update, so each task is followed to its end.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::{Result, bail};
use mesos_job_api::spec::Kind;
use mesos_job_api::view::{InstanceState, InstanceStatus, Status};
use tokio::sync::{mpsc, watch};
use tokio::time::{sleep, timeout};

use super::all::{Labeler, latest_tasks};
use super::{Instances, Stream, TaskRef, rows};
use crate::api::NotFound;
use crate::args::Master;
use crate::args::job::Named;
use crate::commands::files::last_lines_of;
use crate::commands::job::client::{Client, NoJob};
use crate::follow::{Follower, Piece};
use crate::output::{self, Screen, note, plain};
use crate::sandbox::Sandbox;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long the output of a terminated task may take to reach its file.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of chunks that may wait to be printed.
const CHUNKS_MAX: usize = 16;

/// The output to follow.
#[derive(Clone, Copy)]
pub(crate) struct Following<'a> {
    pub(crate) job: &'a Named,
    pub(crate) run: Option<u64>,
    pub(crate) instances: Instances,
    pub(crate) container: Option<&'a str>,
    /// The first is printed to standard output, and any other to standard error, unless the lines are labeled.
    pub(crate) streams: &'a [Stream],
    /// The number of existing lines to start with.
    pub(crate) lines: usize,
}

struct Chunk {
    task: String,
    data: Vec<u8>,
    is_diagnostic: bool,
}

pub(crate) async fn follow(client: &Client, args: Following<'_>, status: Status) -> Result<()> {
    let (chunks, received) = mpsc::channel(CHUNKS_MAX);
    let tasks = Tasks { args, chunks, seen: BTreeSet::new(), live: BTreeMap::new() };
    tokio::try_join!(tasks.watch(client, status), print(received)).map(drop)
}

/// Prints until every reader has ended.
async fn print(mut chunks: mpsc::Receiver<Chunk>) -> Result<()> {
    let mut screen = Screen::default();
    let mut unfinished_line_of = None;
    while let Some(Chunk { task, data, is_diagnostic }) = chunks.recv().await {
        if is_diagnostic {
            output::write(output::Stream::Err, data).await?;
            continue;
        }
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
    args: Following<'a>,
    chunks: mpsc::Sender<Chunk>,
    seen: BTreeSet<String>,
    /// Dropping a sender notifies the reader that its task has terminated.
    live: BTreeMap<String, watch::Sender<()>>,
}

impl Tasks<'_> {
    /// Starts a reader for each new task, until no further one can follow.
    async fn watch(mut self, client: &Client, mut status: Status) -> Result<()> {
        let Following { job, run, instances, .. } = self.args;
        let mut current = rows(client, &status, run, instances).await?;
        if let Instances::One(index) = instances
            && current.is_empty()
            && index >= status.spec.count
        {
            bail!("instance {index} does not exist; see 'mesos job status {}'", job.name);
        }
        let mut reported = BTreeSet::new();
        if self.args.lines < usize::MAX {
            self.begin(&current, &status)?;
        }
        loop {
            self.update(&current, &status);
            let is_waiting = |row: &&InstanceStatus| run.is_some() && row.state == InstanceState::Pending;
            for problem in current.iter().filter(is_waiting).filter_map(|row| row.problem.clone()) {
                if reported.insert(problem.clone()) {
                    note(&plain(&format!("waiting: {problem}")));
                }
            }
            if self.live.is_empty() && has_ended(run, &status) {
                return Ok(());
            }
            sleep(POLL_INTERVAL).await;
            let began = Instant::now();
            match client.status(&job.name).await {
                Ok(latest) => status = latest,
                Err(error) if error.is::<NoJob>() => return Ok(()),
                // The readers do not need the server.
                Err(_) => continue,
            }
            current = rows(client, &status, run, instances).await.unwrap_or_default();
            // The status of a large job is costly.
            sleep((began.elapsed() * 4).min(POLL_INTERVAL * 8)).await;
        }
    }

    /// Starts with the last lines of the live tasks, or else of the latest terminated one.
    fn begin(&mut self, rows: &[InstanceStatus], status: &Status) -> Result<()> {
        let mut first = match self.args.instances {
            Instances::AllLabeled => latest_tasks(rows, status, false)?,
            _ => rows.iter().filter_map(|row| TaskRef::current(row, status)).collect(),
        };
        if first.is_empty() {
            first.extend(rows.iter().rev().find_map(|row| TaskRef::previous(row, status)));
        }
        for task in first {
            self.start_reader(task, self.args.lines);
        }
        self.seen.extend(rows.iter().filter_map(|row| row.previous_task_id.clone()));
        Ok(())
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
        let is_labeled = matches!(self.args.instances, Instances::AllLabeled);
        let failed_member = task.failed_member.as_deref().filter(|_| is_labeled);
        for (position, stream) in self.args.streams.iter().enumerate() {
            let reader = Reader {
                master: self.args.job.server.master.clone(),
                file: stream.file(),
                is_diagnostic: position > 0 && !is_labeled,
                is_labeled,
                task: task.clone(),
                container: self.args.container.or(failed_member).map(str::to_owned),
                lines,
                is_live: is_live.clone(),
                chunks: self.chunks.clone(),
            };
            tokio::spawn(async move {
                if let Err(error) = reader.read().await {
                    let Reader { file, task, .. } = &reader;
                    note(&plain(&format!("warning: cannot read the {file} of task {}: {error:#}", task.id)));
                }
            });
        }
    }
}

/// Returns whether the followed run is over. A service and a schedule always have another task to come.
fn has_ended(run: Option<u64>, status: &Status) -> bool {
    match (run, status.summary.kind) {
        (Some(number), _) => !status.runs.iter().any(|run| run.number == number && run.is_active()),
        (None, Kind::Batch) => !status.runs.iter().any(|run| run.is_active()),
        (None, Kind::Service | Kind::System | Kind::Scheduled) => false,
    }
}

/// Follows the file of one task.
struct Reader {
    master: Master,
    file: &'static str,
    is_diagnostic: bool,
    is_labeled: bool,
    task: TaskRef,
    container: Option<String>,
    /// The number of existing lines to start with.
    lines: usize,
    /// Closed when the task has terminated.
    is_live: watch::Receiver<()>,
    chunks: mpsc::Sender<Chunk>,
}

impl Reader {
    async fn read(&self) -> Result<()> {
        let (sandbox, offset) = match self.open().await {
            // A task of a group never starts if an init step fails.
            Err(error) if self.task.is_group && error.is::<NotFound>() => return Ok(()),
            opened => opened?,
        };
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
            let mut labeler = self.is_labeled.then(|| Labeler::new(&self.task.id, self.file));
            while let Some(piece) = follower.next().await? {
                match (piece, &mut labeler) {
                    (Piece::Data(data), Some(labeler)) => self.send(labeler.push(&data)).await?,
                    (Piece::Data(data), None) => self.send(data).await?,
                    (Piece::Lost(loss), _) => note(&loss.warning(self.file)),
                }
            }
            self.send(labeler.map(|mut labeler| labeler.flush()).unwrap_or_default()).await
        };
        tokio::select! {
            result = copy => result,
            () = report_end => Ok(()),
        }
    }

    async fn send(&self, data: Vec<u8>) -> Result<()> {
        if !data.is_empty() {
            self.chunks
                .send(Chunk { task: self.task.id.clone(), data, is_diagnostic: self.is_diagnostic })
                .await?;
        }
        Ok(())
    }

    /// Waits until the file exists, and returns the offset to start at.
    async fn open(&self) -> Result<(Sandbox, u64)> {
        loop {
            let has_terminated = self.is_live.has_changed().is_err();
            let opened = async {
                let sandbox = self.task.sandbox(&self.master, self.container.as_deref()).await?;
                sandbox.read(self.file, u64::MAX >> 1).await?;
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
