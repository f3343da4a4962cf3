//! The agent's side of the puller process.

use std::process::Stdio;

use mesos_images::LayerId;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, Command};

use crate::Puller;
use crate::pull::{GO, Pulled, PullerMessage, Request};

/// Maximum length of a line from the puller. The image configuration is the largest part.
const LINE_LENGTH_MAX: u64 = 16 << 20;

/// Maximum number of bytes read from the puller's stderr.
const STDERR_LENGTH_MAX: u64 = 4096;

/// Pulls an image in a child process. `admit` protects the layers from removal, and is awaited without a
/// timeout. Dropping the future kills the process.
pub(crate) async fn pull<F>(
    puller: &Puller,
    request: &Request,
    admit: impl FnOnce(Vec<LayerId>) -> F,
) -> Result<Pulled, String>
where
    F: Future<Output = bool>,
{
    let failed = |error: std::io::Error| format!("failed to start {}: {error}", puller.program.display());
    let mut command = Command::new(&puller.program);
    if let Some(name) = std::env::args_os().next() {
        command.arg0(name);
    }
    let mut child = command
        .args(&puller.arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .map_err(failed)?;
    let outcome = run_protocol(&mut child, request, admit).await;
    if let Some(pulled) = outcome? {
        return Ok(pulled);
    }
    let mut stderr_output = Vec::new();
    if let Some(stderr) = child.stderr.take() {
        let _ = stderr.take(STDERR_LENGTH_MAX).read_to_end(&mut stderr_output).await;
    }
    let stderr_output = String::from_utf8_lossy(&stderr_output).trim().to_owned();
    if stderr_output.contains("memory allocation") {
        let memory = request.memory_max;
        return Err(format!(
            "the puller exceeded its limit of {memory} bytes of memory, which no well-formed image needs"
        ));
    }
    let status = child.wait().await.map_or_else(|error| error.to_string(), |status| status.to_string());
    Err(format!("the puller process exited unexpectedly ({status}): {stderr_output}"))
}

/// Runs the protocol with the puller. Returns `None` if the puller exited without reporting a result.
async fn run_protocol<F>(
    child: &mut Child,
    request: &Request,
    admit: impl FnOnce(Vec<LayerId>) -> F,
) -> Result<Option<Pulled>, String>
where
    F: Future<Output = bool>,
{
    let (Some(mut stdin), Some(stdout)) = (child.stdin.take(), child.stdout.take()) else { return Ok(None) };
    let mut line = serde_json::to_vec(request).map_err(|error| error.to_string())?;
    line.push(b'\n');
    // If the puller has exited, the read below detects it.
    let _ = stdin.write_all(&line).await;
    let (mut stdout, mut admit) = (BufReader::new(stdout), Some(admit));
    loop {
        let mut line = Vec::new();
        let read = (&mut stdout).take(LINE_LENGTH_MAX).read_until(b'\n', &mut line).await;
        if !read.is_ok_and(|count| count > 0) {
            return Ok(None);
        }
        let message = serde_json::from_slice(&line);
        match message.map_err(|error| format!("invalid message from the puller process: {error}"))? {
            PullerMessage::Image(pulled) => return Ok(Some(pulled)),
            PullerMessage::Failed(problem) => return Err(problem),
            PullerMessage::Layers(layers) => {
                if let Some(admit) = admit.take()
                    && !admit(layers).await
                {
                    return Err("the pull was canceled".to_owned());
                }
                let _ = stdin.write_all(format!("{GO}\n").as_bytes()).await;
            }
        }
    }
}
