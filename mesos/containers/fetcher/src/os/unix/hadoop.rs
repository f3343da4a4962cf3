//! Fetching through the Hadoop client.

use std::env;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use tokio::io::{AsyncBufReadExt, AsyncRead, BufReader};
use tokio::process::{Child, Command};
use tokio::time::timeout;

use crate::FetchOptions;
use crate::error::ItemError;
use crate::progress::unless_stalled;

/// Prefixes of variables hidden from the client. The agent's settings may contain secrets, and the task's
/// user can read the client's environment.
const HIDDEN_PREFIXES: [&str; 2] = ["MESOS_", "LIBPROCESS_"];

/// A failure of the Hadoop client. Each message continues a sentence that names the client.
#[derive(Debug, thiserror::Error)]
pub(crate) enum HadoopError {
    #[error("is required for this scheme but failed to start (see --hadoop_home)")]
    Start(#[source] io::Error),
    #[error("could not be waited for")]
    Wait(#[source] io::Error),
    #[error("failed with {0}; see stderr")]
    Exit(ExitStatus),
    #[error("did not copy anything")]
    NoOutput,
    #[error("made no progress for {0:?}")]
    Timeout(Duration),
}

/// Copies a file or directory with the Hadoop client, and forwards its stderr to that of this process.
pub(crate) async fn copy(url: &str, path: &Path, options: &FetchOptions) -> Result<(), ItemError> {
    let program = program(options);
    let failed = |source| ItemError::Hadoop { program: program.clone(), source };
    let mut client =
        Client(command(&program, url, path).spawn().map_err(HadoopError::Start).map_err(failed)?);
    let errors =
        client.0.stderr.take().map(|errors| tokio::spawn(forward(errors, url.to_owned(), io::stderr())));
    let ended = unless_stalled(client.0.wait(), path, options.hadoop_timeout).await;
    drop(client);
    if let Some(errors) = errors {
        // A process that the client left behind can hold the pipe open.
        let _ = timeout(Duration::from_secs(1), errors).await;
    }
    match ended {
        Some(Ok(status)) if !status.success() => Err(failed(HadoopError::Exit(status))),
        Some(Ok(_)) if !path.exists() => Err(failed(HadoopError::NoOutput)),
        Some(Ok(_)) => Ok(()),
        Some(Err(error)) => Err(failed(HadoopError::Wait(error))),
        None => Err(failed(HadoopError::Timeout(options.hadoop_timeout))),
    }
}

/// Copies the client's messages without the credentials of `url`, which it repeats in errors.
async fn forward(errors: impl AsyncRead + Unpin, url: String, mut output: impl Write) {
    let redacted = mesos_api::redact::uri(&url);
    let login = redacted.split_once("***").and_then(|(scheme, rest)| url.strip_circumfix(scheme, rest));
    let mut lines = BufReader::new(errors).split(b'\n');
    while let Ok(Some(line)) = lines.next_segment().await {
        let line = String::from_utf8_lossy(&line);
        let line = login
            .filter(|login| !login.is_empty())
            .map_or(line.to_string(), |login| line.replace(login, "***"));
        let _ = writeln!(output, "{line}");
    }
}

fn program(options: &FetchOptions) -> PathBuf {
    let of_environment = || env::var_os("HADOOP_HOME").filter(|home| !home.is_empty()).map(PathBuf::from);
    let home = options.hadoop_home.clone().or_else(of_environment);
    home.map_or_else(|| "hadoop".into(), |home| home.join("bin/hadoop"))
}

fn command(program: &Path, url: &str, path: &Path) -> Command {
    let mut command = Command::new(program);
    command.args(["fs", "-copyToLocal", url]).arg(path);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped()).process_group(0);
    for (name, _) in env::vars_os() {
        if HIDDEN_PREFIXES.iter().any(|prefix| name.as_encoded_bytes().starts_with(prefix.as_bytes())) {
            command.env_remove(name);
        }
    }
    command
}

/// Kills the client's process group on drop. The client is a script, so its children must be killed too.
struct Client(Child);

impl Drop for Client {
    fn drop(&mut self) {
        // `id` is `Some` until the child is reaped, and the pid cannot be reused before then.
        if let Some(id) = self.0.id() {
            let _ = killpg(Pid::from_raw(id.cast_signed()), Signal::SIGKILL);
        }
    }
}

#[cfg(test)]
mod tests {
    #[tokio::test]
    async fn forwarded_messages_have_no_credentials() {
        let mut output = Vec::new();
        super::forward(&b"`s3a://k:s/t@b/a': No such file\nk"[..], "s3a://k:s/t@b/a".into(), &mut output)
            .await;
        assert_eq!(output, b"`s3a://***@b/a': No such file\nk\n");
    }
}
