//! The lifecycle of one Docker container, from creation to exit.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use mesos_linux_containerizer::ProxyProcess;
use nix::sys::signal::Signal;
use nix::unistd::geteuid;
use serde_json::Value;

use super::BoxError;
use super::output::{self, Output};
use super::process::ContainerProcess;
use crate::engine::{Cause, Engine, EngineError};
use crate::translate::{Plan, responses};

/// Delay before retrying a call to an unavailable engine.
const RETRY_WAIT: Duration = Duration::from_millis(500);

/// A started container.
pub(super) struct Container {
    pub(super) engine: Engine,
    pub(super) name: String,
    /// The engine's inspect response from just after the start.
    pub(super) inspected: Value,
    /// The container's main process, if it is visible from this pid namespace.
    pub(super) process: Option<ContainerProcess>,
    stand_in: ProxyProcess,
    /// Whether to remove the container as soon as it has exited.
    removes: bool,
}

impl Container {
    /// Creates and starts the container. On failure, the agent removes anything left in the engine.
    pub(super) async fn start(
        plan: &Plan,
        mut body: Value,
        stand_in: ProxyProcess,
    ) -> Result<(Arc<Self>, Output), BoxError> {
        let (engine, name) = (plan.engine.clone(), plan.name.clone());
        prepare_host_paths(plan, &mut body, &stand_in)?;
        if let Some(assignment) = stand_in.gpus()? {
            super::gpus::add(plan, &mut body, assignment).await?;
        }
        let has_terminal = body["Tty"] == true;
        // The engine would remove the container before its exit status can be read.
        let removes = body["HostConfig"].as_object_mut().and_then(|host| host.remove("AutoRemove"))
            == Some(true.into());
        engine.create(&name, body).await?;
        // Attach before starting so that no output is lost, regardless of the engine's log driver.
        let output = output::copy(engine.attach(&name).await?, has_terminal);
        let _held = stand_in.hold_updates()?;
        engine.start(&name).await?;
        let inspected = engine.inspect(&name).await?;
        stand_in.report_status(&responses::status(&inspected))?;
        let process = ContainerProcess::find(&inspected["State"]["Pid"], &inspected["Id"]);
        Ok((Arc::new(Self { engine, name, inspected, process, stand_in, removes }), output))
    }

    /// Returns the exit code once the container has exited and its output has been written.
    pub(super) async fn wait(self: Arc<Self>, mut output: Output) -> Result<u8, String> {
        let ended = tokio::select! {
            ended = self.exit_code(&mut output) => ended.map_err(|error| error.to_string()),
            () = self.exit_report_timeout() => Err("the Docker engine did not report its exit status".to_owned()),
        };
        let code = ended.map_err(|problem| format!("Container no longer exists: {problem}"))?;
        let _ = tokio::time::timeout(self.engine.timeout, output).await;
        if code != 0
            && let Ok(inspected) = self.engine.inspect(&self.name).await
            && let Some(limitation) = responses::limitation(&inspected)
            && let Err(error) = self.stand_in.report_limitation(&limitation)
        {
            eprintln!("Failed to notify the agent that the container ran out of memory: {error}");
        }
        if self.removes
            && let Err(error) = self.engine.remove(&self.name).await
        {
            eprintln!("Failed to remove the container: {error}");
        }
        Ok(code)
    }

    /// Retries until the engine reports the exit code, since containers can outlive an engine restart.
    async fn exit_code(&self, output: &mut Output) -> Result<u8, EngineError> {
        loop {
            match self.engine.wait(&self.name).await {
                Err(error) if error.is_timeout() => {}
                Err(error) if !error.is_not_found() => tokio::time::sleep(RETRY_WAIT).await,
                ended => return ended,
            }
            if output.is_finished()
                && !self.has_exited()
                && let Ok(attached) = self.engine.attach(&self.name).await
            {
                *output = output::copy(attached, self.inspected["Config"]["Tty"] == true);
            }
        }
    }

    /// Completes one engine timeout after the container's main process has exited.
    async fn exit_report_timeout(&self) {
        while !self.has_exited() {
            tokio::time::sleep(RETRY_WAIT).await;
        }
        tokio::time::sleep(self.engine.timeout).await;
    }

    pub(super) fn has_exited(&self) -> bool {
        let had_exited = self.inspected["State"]["Running"] == false;
        had_exited || self.process.is_some_and(ContainerProcess::has_exited)
    }

    /// Kills the container for `SIGKILL`. Otherwise sends the image's stop signal, or `signal` if it has
    /// none.
    pub(super) async fn signal(self: Arc<Self>, signal: Signal) -> Result<(), String> {
        if signal == Signal::SIGKILL {
            self.kill().await;
            return Ok(());
        }
        let own = self.inspected["Config"]["StopSignal"].as_str();
        let name = own.filter(|name| !name.is_empty()).unwrap_or(signal.as_str());
        self.engine.signal(&self.name, name).await.map_err(|error| error.to_string())
    }

    /// Kills the container both directly, because the engine may hang, and through the engine, because this
    /// process may lack the privileges.
    async fn kill(&self) {
        if let Some(process) = self.process {
            process.kill();
        }
        while let Err(error) = self.engine.signal(&self.name, Signal::SIGKILL.as_str()).await
            && !matches!(error.cause, Cause::Rejected { code: 404 | 409, .. })
        {
            tokio::time::sleep(RETRY_WAIT).await;
        }
    }
}

/// An error preparing the source of a bind mount.
#[derive(Debug, thiserror::Error)]
enum HostPathError {
    #[error("the volume path {0} contains a symbolic link")]
    SymbolicLink(String),
    #[error("failed to mount {0}")]
    Mount(String, #[source] io::Error),
    #[error("failed to create the volume {0}")]
    Create(String, #[source] io::Error),
}

/// Creates missing source directories of bind mounts, as `docker run --volume` does.
fn prepare_host_paths(plan: &Plan, body: &mut Value, stand_in: &ProxyProcess) -> Result<(), HostPathError> {
    let mounts = body.pointer_mut("/HostConfig/Mounts").and_then(Value::as_array_mut).into_iter().flatten();
    for mount in mounts.filter(|mount| mount["Type"] == "bind") {
        let Some(Value::String(path)) = mount.get_mut("Source") else { continue };
        // Containers can write to these directories, and the engine would follow their symlinks to anywhere
        // on the host.
        if plan.volumes.iter().chain([&plan.sandbox]).any(|root| has_link_below(root, Path::new(path))) {
            return Err(HostPathError::SymbolicLink(path.clone()));
        }
        let part = plan
            .volumes
            .iter()
            .find_map(|root| Some((root, Path::new(path.as_str()).strip_prefix(root).ok()?)));
        if let Some((root, part)) = part.filter(|(_, part)| *part != Path::new("") && geteuid().is_root()) {
            // Another container that shares the volume could create a symlink before the engine resolves the
            // path.
            let pinned =
                stand_in.pin(root, part).map_err(|error| HostPathError::Mount(path.clone(), error))?;
            *path = pinned.display().to_string();
        } else if matches!(Path::new(path).try_exists(), Ok(false)) {
            std::fs::create_dir_all(&*path).map_err(|error| HostPathError::Create(path.clone(), error))?;
        }
    }
    Ok(())
}

fn has_link_below(root: &Path, path: &Path) -> bool {
    path.ancestors().take_while(|part| *part != root && part.starts_with(root)).any(Path::is_symlink)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_symlinks_below_the_writable_root_are_detected() {
        let volume = tempfile::tempdir().unwrap();
        let (root, link) = (volume.path(), volume.path().join("link"));
        std::os::unix::fs::symlink("/", &link).unwrap();
        assert!(has_link_below(root, &link) && has_link_below(root, &link.join("missing/below")));
        assert!(!has_link_below(root, &root.join("plain")) && !has_link_below(&link, &link));
        assert!(!has_link_below(&root.join("another"), &link));
    }
}
