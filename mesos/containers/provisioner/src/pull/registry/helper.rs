//! Docker credential helpers.

use std::io;
use std::process::Stdio;

use mesos_images::Login;
use serde::Deserialize;
use tokio::io::AsyncWriteExt;
use tokio::process::Command;

use super::RegistryError;
use crate::pull::sanitize;

/// The user name with which a helper marks its secret as an identity token.
const TOKEN_USER: &str = "<token>";

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Response {
    username: String,
    secret: String,
}

/// Runs `docker-credential-NAME get` from `PATH`.
pub(super) async fn login(name: &str, server: &str) -> Result<Login, RegistryError> {
    run(&format!("docker-credential-{name}"), server).await
}

async fn run(program: &str, server: &str) -> Result<Login, RegistryError> {
    let failed = |source| RegistryError::Helper { program: program.to_owned(), source };
    let mut command = Command::new("/bin/sh");
    // systemd gives a service no `HOME`, where helpers look for their configuration.
    if std::env::var_os("HOME").is_none()
        && let Ok(Some(user)) = nix::unistd::User::from_uid(nix::unistd::geteuid())
    {
        command.env("HOME", user.dir);
    }
    // The puller has no umask, and helpers cache secrets in files.
    let mut child = command
        .args(["-c", r#"umask 077 && exec "$0" get"#, program])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
        .map_err(failed)?;
    if let Some(mut stdin) = child.stdin.take() {
        // A helper that exits without reading explains why in its output.
        let _ = stdin.write_all(server.as_bytes()).await;
    }
    let output = child.wait_with_output().await.map_err(failed)?;
    if !output.status.success() {
        let message = sanitize(&String::from_utf8_lossy(&[output.stdout, output.stderr].concat()));
        return Err(failed(io::Error::other(message)));
    }
    match serde_json::from_slice(&output.stdout) {
        Ok(Response { username, secret }) if username == TOKEN_USER => Ok(Login::IdentityToken(secret)),
        Ok(Response { username, secret }) => Ok(Login::Password { user: username, password: secret }),
        Err(_) => Err(failed(io::Error::other("expected JSON with Username and Secret"))),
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
            ("echo hunter2", Err("expected JSON with Username and Secret")),
        ] {
            // Another thread's child could inherit a file that this process writes, which would make it busy.
            let write = ["-c", r#"printf '#!/bin/sh\n%s\n' "$1" >"$0"; chmod +x "$0""#, &program, script];
            assert!(Command::new("sh").args(write).status().await.unwrap().success());
            let expected = expected.map_err(|reason| format!("{program} failed: {reason}"));
            assert_eq!(
                run(&program, "host:5000").await.map_err(|error| stout::error::chain(&error)),
                expected
            );
        }
    }
}
