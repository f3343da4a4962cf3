//! The agent's side of the puller process.

use std::io;
use std::path::PathBuf;
use std::process::Stdio;

use mesos_images::LayerId;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, Command};

use crate::Options;
use crate::pull::{Duty, Go, Progress, Pulled, PullerMessage, Request, line_of};

/// Maximum length of a line from the puller. The image configuration is the largest part.
const LINE_LENGTH_MAX: u64 = 16 << 20;

/// Maximum number of bytes read from the puller's stderr.
const STDERR_LENGTH_MAX: u64 = 4096;

/// An error running the puller process.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PullerError {
    #[error("failed to create a staging directory")]
    Staging(#[source] io::Error),
    #[error(transparent)]
    StagingTask(#[from] libprocess::FutureError),
    #[error("failed to start {}", program.display())]
    Start { program: PathBuf, source: io::Error },
    #[error(transparent)]
    Request(io::Error),
    #[error("invalid message from the puller process")]
    Message(#[source] serde_json::Error),
    /// The failure that the puller reported.
    #[error("{0}")]
    Reported(String),
    /// The puller's report that it has run out of blocks or inodes.
    #[error("{0}")]
    OutOfSpace(String),
    #[error("the pull was canceled")]
    Canceled,
    #[error("the puller exceeded its limit of {0} bytes of memory, which no well-formed image needs")]
    OutOfMemory(u64),
    #[error("the puller process exited unexpectedly ({status}): {stderr}")]
    Exited { status: String, stderr: String },
}

impl PullerError {
    pub(crate) fn is_out_of_space(&self) -> bool {
        matches!(self, Self::OutOfSpace(_)) || crate::error::is_out_of_space(self)
    }
}

/// Pulls an image in a child process. `admit` protects the layers from removal, and is awaited without a
/// timeout. Dropping the future kills the process.
pub(crate) async fn pull<F>(
    options: &Options,
    request: Request,
    admit: impl FnOnce(Vec<LayerId>) -> F,
    report: impl Fn(Progress),
) -> Result<Pulled, PullerError>
where
    F: Future<Output = bool>,
{
    let failed = |source| PullerError::Start { program: options.puller.program.clone(), source };
    let mut child = Command::from(options.puller.command())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .map_err(failed)?;
    if let Some(pulled) = run_protocol(&mut child, options, request, admit, report).await? {
        return Ok(pulled);
    }
    let mut stderr_output = Vec::new();
    if let Some(stderr) = child.stderr.take() {
        let _ = stderr.take(STDERR_LENGTH_MAX).read_to_end(&mut stderr_output).await;
    }
    let stderr_output = String::from_utf8_lossy(&stderr_output).trim().to_owned();
    if stderr_output.contains("memory allocation") {
        return Err(PullerError::OutOfMemory(options.limits.memory_max));
    }
    let status = child.wait().await.map_or_else(|error| error.to_string(), |status| status.to_string());
    Err(PullerError::Exited { status, stderr: stderr_output })
}

/// Runs the protocol with the puller. Returns `None` if the puller exited without reporting a result.
async fn run_protocol<F>(
    child: &mut Child,
    options: &Options,
    request: Request,
    admit: impl FnOnce(Vec<LayerId>) -> F,
    report: impl Fn(Progress),
) -> Result<Option<Pulled>, PullerError>
where
    F: Future<Output = bool>,
{
    let (Some(mut stdin), Some(stdout)) = (child.stdin.take(), child.stdout.take()) else { return Ok(None) };
    let line = line_of(&Duty::Pull(Box::new(request))).map_err(PullerError::Request)?;
    // If the puller has exited, the read below detects it.
    let _ = stdin.write_all(&line).await;
    let (mut stdout, mut admit) = (BufReader::new(stdout), Some(admit));
    loop {
        let mut line = Vec::new();
        let read = (&mut stdout).take(LINE_LENGTH_MAX).read_until(b'\n', &mut line).await;
        if !read.is_ok_and(|count| count > 0) {
            return Ok(None);
        }
        match serde_json::from_slice(&line).map_err(PullerError::Message)? {
            PullerMessage::Image(pulled) => return Ok(Some(*pulled)),
            PullerMessage::Failed(problem) => return Err(PullerError::Reported(problem)),
            PullerMessage::OutOfSpace(problem) => return Err(PullerError::OutOfSpace(problem)),
            PullerMessage::Progress(progress) => report(progress),
            PullerMessage::Layers(layers) => {
                if let Some(admit) = admit.take()
                    && !admit(layers).await
                {
                    return Err(PullerError::Canceled);
                }
                let _ = stdin.write_all(&line_of(&Go).map_err(PullerError::Request)?).await;
            }
            PullerMessage::Helper(call) => {
                let outcome = match &options.helper_runner {
                    Some(runner) => runner.run(call).await,
                    None => call.run().await,
                };
                let _ = stdin.write_all(&line_of(&outcome).map_err(PullerError::Request)?).await;
            }
        }
    }
}
