//! Copies the task's output to the standard output and error of this process.

use std::time::Duration;

use anyhow::bail;
use mesos_api::v1::{AgentId, ExecutorId, FrameworkId, TaskId};
use tokio::sync::{oneshot, watch};
use tokio::task::JoinHandle;

use super::executor_filter::ExecutorFilter;
use crate::api::Api;
use crate::follow::{Completeness, Follower, Piece};
use crate::output::{Stream, note, write};
use crate::sandbox::Sandbox;

/// Maximum time to wait for the executor to exit after its task. Until then, more output may appear.
const EXECUTOR_EXIT_TIMEOUT: Duration = Duration::from_secs(5);

/// A handle to the background task that copies the output. Dropping it stops the copy.
pub(super) struct Output {
    over: watch::Sender<bool>,
    sandbox: oneshot::Receiver<Sandbox>,
    /// `None` after a failure.
    copying: Option<JoinHandle<anyhow::Result<Copied>>>,
}

/// The state after both streams were copied to their end.
struct Copied {
    filter: ExecutorFilter,
    stdout: Completeness,
    stderr: Completeness,
}

/// Copying failed while the task was running.
#[derive(Debug)]
pub(super) struct AlreadyReported;

impl std::fmt::Display for AlreadyReported {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("copying has failed before")
    }
}

impl Output {
    /// Starts copying from the first byte.
    pub(super) fn start(
        master: Api,
        agent: AgentId,
        framework: FrameworkId,
        task: &TaskId,
        mut filter: ExecutorFilter,
    ) -> Self {
        // The executor of a command task has the task's ID.
        let executor = ExecutorId { value: task.value.clone() };
        let (over, over_receiver) = watch::channel(false);
        let (found, sandbox) = oneshot::channel();
        let copying = tokio::spawn(async move {
            let sandbox = Sandbox::of(&master, &agent, &framework, &executor).await?;
            // `drain` receives this, unless the handle has been dropped.
            let _ = found.send(sandbox.clone());
            let out = copy(sandbox.clone(), "stdout", Stream::Out, over_receiver.clone(), |data| data);
            let err = copy(sandbox, "stderr", Stream::Err, over_receiver, |data| filter.pass(data));
            let (stdout, stderr) = tokio::try_join!(out, err)?;
            Ok(Copied { filter, stdout, stderr })
        });
        Self { over, sandbox, copying: Some(copying) }
    }

    /// Resolves with the error if copying fails while the task is running. The error is returned only once.
    pub(super) async fn broken(&mut self) -> anyhow::Error {
        let Some(copying) = &mut self.copying else { return std::future::pending().await };
        let exited = copying.await;
        self.copying = None;
        match exited {
            Ok(Ok(_)) => std::future::pending().await,
            Ok(Err(error)) => error,
            Err(error) => error.into(),
        }
    }

    /// Copies the remaining output of a terminated task. `message` is that of its terminal status update. A task that
    /// has failed needs no files, because it may never have started.
    ///
    /// # Errors
    ///
    /// Fails unless all output was copied, with [`AlreadyReported`] if [`Self::broken`] has returned the cause.
    pub(super) async fn drain(mut self, message: &str, has_failed: bool) -> anyhow::Result<()> {
        let Some(copying) = &mut self.copying else { bail!(AlreadyReported) };
        let exited = async {
            match (&mut self.sandbox).await {
                Ok(sandbox) => sandbox.exited().await,
                Err(_) => Ok(()),
            }
        };
        // If the agent cannot be queried, copy only the output written so far.
        let _ = tokio::time::timeout(EXECUTOR_EXIT_TIMEOUT, exited).await;
        self.over.send_replace(true);
        let Copied { filter, stdout, stderr } = copying.await??;
        write(Stream::Err, filter.finish(message)).await?;
        let streams = [("stdout", stdout), ("stderr", stderr)].into_iter();
        let mut expected = streams.filter(|(_, found)| !(has_failed && *found == Completeness::Absent));
        expected.try_for_each(|(name, found)| require_complete(name, &found))
    }
}

impl Drop for Output {
    fn drop(&mut self) {
        if let Some(copying) = &self.copying {
            copying.abort();
        }
    }
}

async fn copy(
    sandbox: Sandbox,
    name: &str,
    stream: Stream,
    over: watch::Receiver<bool>,
    mut pass: impl FnMut(Vec<u8>) -> Vec<u8>,
) -> anyhow::Result<Completeness> {
    let mut follower = Follower::start(sandbox, name, true, over).await?.persistent();
    while let Some(piece) = follower.next().await? {
        match piece {
            Piece::Data(data) => write(stream, pass(data)).await?,
            Piece::Lost(loss) => note(&loss.warning(name)),
        }
    }
    follower.completeness().await
}

fn require_complete(name: &str, completeness: &Completeness) -> anyhow::Result<()> {
    let problem = match completeness {
        Completeness::Complete => return Ok(()),
        Completeness::Missing(0) | Completeness::Absent => format!("part of {name} was rotated or removed"),
        Completeness::Missing(bytes) => format!("at least {bytes} bytes of {name} were rotated away"),
        Completeness::Unknown => format!("part of {name} may have been rotated away"),
    };
    bail!("{problem} before being read; write such output to a file or a volume")
}
