//! Docker credential helpers.
//!
//! The agent runs a helper when its puller asks for that login. An agent in a user namespace passes the call on
//! to a [`HelperRunner`].

use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use mesos_images::Login;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::Command;
use tokio::sync::Mutex;

use crate::Puller;
use crate::pull::{Duty, line_of, sanitize};

/// The user name with which a helper marks its secret as an identity token.
const TOKEN_USER: &str = "<token>";

const OUTPUT_BYTES_MAX: u64 = 1 << 20;

/// A login, or a message that says why the helper has none.
pub(crate) type Outcome = Result<Login, String>;

/// A request to a helper for the login at a registry.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Call {
    /// A program in `PATH`.
    program: String,
    server: String,
    timeout: Duration,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Response {
    username: String,
    secret: String,
}

impl Call {
    pub(crate) fn new(name: &str, server: &str, timeout: Duration) -> Self {
        Self { program: format!("docker-credential-{name}"), server: server.to_owned(), timeout }
    }

    /// Runs the helper as a child of this process.
    pub(crate) async fn run(&self) -> Outcome {
        match tokio::time::timeout(self.timeout, self.get()).await {
            Ok(login) => login.map_err(|error| format!("{} failed: {error}", self.program)),
            Err(_) => Err(format!("{} timed out", self.program)),
        }
    }

    async fn get(&self) -> io::Result<Login> {
        let mut command = Command::new("/bin/sh");
        // systemd gives a service no `HOME`, where helpers look for their configuration.
        if std::env::var_os("HOME").is_none()
            && let Ok(Some(user)) = nix::unistd::User::from_uid(nix::unistd::geteuid())
        {
            command.env("HOME", user.dir);
        }
        // Helpers cache secrets in files.
        let mut child = command
            .args(["-c", r#"umask 077 && exec "$0" get"#, &self.program])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        if let Some(mut stdin) = child.stdin.take() {
            // A helper that exits without reading explains why in its output.
            let _ = stdin.write_all(self.server.as_bytes()).await;
        }
        let (stdout, stderr) = tokio::try_join!(read(child.stdout.take()), read(child.stderr.take()))?;
        if !child.wait().await?.success() {
            return Err(io::Error::other(sanitize(&String::from_utf8_lossy(&[stdout, stderr].concat()))));
        }
        match serde_json::from_slice(&stdout) {
            Ok(Response { username, secret }) if username == TOKEN_USER => Ok(Login::IdentityToken(secret)),
            Ok(Response { username, secret }) => Ok(Login::Password { user: username, password: secret }),
            Err(_) => Err(io::Error::other("expected JSON with Username and Secret")),
        }
    }
}

async fn read(pipe: Option<impl AsyncRead + Unpin>) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if let Some(pipe) = pipe
        && pipe.take(OUTPUT_BYTES_MAX).read_to_end(&mut bytes).await? as u64 == OUTPUT_BYTES_MAX
    {
        return Err(io::Error::other("its output is too long"));
    }
    Ok(bytes)
}

/// A process that runs credential helpers with the identity that this one had when it started it. Helpers find
/// the user's keyring by the user's ID, which is 0 in a user namespace.
///
/// The process exits when the last clone is dropped.
#[derive(Debug, Clone)]
pub struct HelperRunner(Arc<Mutex<UnixStream>>);

impl HelperRunner {
    /// Starts the process. This needs no runtime and starts no thread.
    ///
    /// # Errors
    ///
    /// Fails if the program cannot be started.
    pub fn start(puller: &Puller) -> io::Result<Self> {
        let (mut socket, other) = UnixStream::pair()?;
        io::Write::write_all(&mut socket, &line_of(&Duty::RunHelpers)?)?;
        socket.set_nonblocking(true)?;
        let other = OwnedFd::from(other);
        puller.command().stdin(other.try_clone()?).stdout(other).stderr(Stdio::null()).spawn()?;
        Ok(Self(Arc::new(Mutex::new(socket))))
    }

    pub(crate) async fn run(&self, call: Call) -> Outcome {
        let (socket, program) = (Arc::clone(&self.0).lock_owned().await, call.program.clone());
        // A canceled pull must not leave its response for the next one, so the exchange has its own task.
        let exchange = tokio::spawn(async move {
            let mut stream = tokio::net::UnixStream::from_std(socket.try_clone()?)?;
            stream.write_all(&line_of(&call)?).await?;
            let mut line = String::new();
            if BufReader::new(stream).read_line(&mut line).await? == 0 {
                return Err(io::Error::other("the process that runs helpers has exited"));
            }
            Ok(serde_json::from_str::<Outcome>(&line)?)
        });
        let outcome = exchange.await.unwrap_or_else(|error| Err(error.into()));
        outcome.unwrap_or_else(|error| Err(format!("failed to run {program}: {error}")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn helper_output_is_a_login_or_an_error() {
        let directory = tempfile::tempdir().unwrap();
        let program = directory.path().join("helper").display().to_string();
        let password = Login::Password { user: "get".into(), password: "host:5000".into() };
        for (script, expected) in [
            (r#"printf '{"Username":"%s","Secret":"%s"}' "$1" "$(cat)""#, Ok(password)),
            (r#"echo '{"Username":"<token>","Secret":"t"}'"#, Ok(Login::IdentityToken("t".into()))),
            ("echo credentials not found; exit 1", Err("credentials not found")),
            ("exec yes", Err("its output is too long")),
            ("echo hunter2", Err("expected JSON with Username and Secret")),
        ] {
            // Another thread's child could inherit a file that this process writes, which would make it busy.
            let write = ["-c", r#"printf '#!/bin/sh\n%s\n' "$1" >"$0"; chmod +x "$0""#, &program, script];
            assert!(Command::new("sh").args(write).status().await.unwrap().success());
            let expected = expected.map_err(|reason| format!("{program} failed: {reason}"));
            let call = Call { program: program.clone(), server: "host:5000".into(), timeout: Duration::MAX };
            assert_eq!(call.run().await, expected);
        }
    }
}
