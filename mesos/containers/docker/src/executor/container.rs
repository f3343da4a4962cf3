//! One container, from its creation to its end.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use mesos_containerizer::StandIn;
use nix::sys::signal::Signal;
use nix::unistd::geteuid;
use serde_json::Value;

use super::Problem;
use super::member::Member;
use super::output::{self, Output};
use crate::engine::{Cause, Engine, EngineError};
use crate::translate::{Plan, answers};

/// The wait before an engine that is away is called again.
const RETRY_WAIT: Duration = Duration::from_millis(500);

/// A container that was started.
pub(super) struct Container {
    pub(super) engine: Engine,
    pub(super) name: String,
    /// What it was like right after its start.
    pub(super) inspected: Value,
    /// Its first process, if that could be seen.
    pub(super) process: Option<Member>,
    stand_in: StandIn,
}

impl Container {
    /// What a failure leaves in the engine is the agent's to remove.
    pub(super) async fn start(
        plan: &Plan,
        mut body: Value,
        stand_in: StandIn,
    ) -> Result<(Arc<Self>, Output), Problem> {
        let (engine, name) = (plan.engine.clone(), plan.name.clone());
        prepare_host_paths(plan, &mut body, &stand_in)?;
        engine.create(&name, body).await?;
        // Before the start, so that nothing is missed, whatever log driver the engine has.
        let output = output::copy(engine.attach(&name).await?);
        let _held = stand_in.hold_updates()?;
        engine.start(&name).await?;
        let inspected = engine.inspect(&name).await?;
        stand_in.tell_status(&answers::status(&inspected))?;
        let process =
            inspected["State"]["Pid"].as_i64().and_then(|pid| Member::find(pid, inspected["Id"].as_str()?));
        Ok((Arc::new(Self { engine, name, inspected, process, stand_in }), output))
    }

    /// The exit code, once the container has ended and its output is written.
    pub(super) async fn wait(self: Arc<Self>, mut output: Output) -> Result<u8, String> {
        let ended = tokio::select! {
            ended = self.exit_code(&mut output) => ended.map_err(|error| error.to_string()),
            () = self.long_gone() => Err("the Docker engine does not tell how it ended".to_owned()),
        };
        let code = ended.map_err(|problem| format!("Container is gone, and {problem}"))?;
        let _ = tokio::time::timeout(self.engine.timeout, output).await;
        if code != 0
            && let Ok(inspected) = self.engine.inspect(&self.name).await
            && let Some(limitation) = answers::limitation(&inspected)
            && let Err(error) = self.stand_in.tell_limitation(&limitation)
        {
            eprintln!("The container ran out of memory, and the agent cannot be told: {error}");
        }
        Ok(code)
    }

    /// Asks until the engine knows. Containers can outlive a restart of it.
    async fn exit_code(&self, output: &mut Output) -> Result<u8, EngineError> {
        loop {
            match self.engine.wait(&self.name).await {
                Err(error) if error.is_timeout() => {}
                Err(error) if !error.is_not_found() => tokio::time::sleep(RETRY_WAIT).await,
                ended => return ended,
            }
            if output.is_finished()
                && !self.is_gone()
                && let Ok(attached) = self.engine.attach(&self.name).await
            {
                *output = output::copy(attached);
            }
        }
    }

    /// Ready when the first process has been gone for as long as the engine may take to say so.
    async fn long_gone(&self) {
        while !self.is_gone() {
            tokio::time::sleep(RETRY_WAIT).await;
        }
        tokio::time::sleep(self.engine.timeout).await;
    }

    pub(super) fn is_gone(&self) -> bool {
        let had_ended = self.inspected["State"]["Running"] == false;
        had_ended || self.process.is_some_and(Member::is_gone)
    }

    /// Asks the container to end by the signal of its image, or kills it.
    pub(super) async fn signal(self: Arc<Self>, signal: Signal) -> Result<(), String> {
        if signal == Signal::SIGKILL {
            self.kill().await;
            return Ok(());
        }
        let own = self.inspected["Config"]["StopSignal"].as_str();
        let name = own.filter(|name| !name.is_empty()).unwrap_or(signal.as_str());
        self.engine.signal(&self.name, name).await.map_err(|error| error.to_string())
    }

    /// By our own hand, as the engine may hang; and by the engine, as we may lack the rights.
    async fn kill(&self) {
        if let Some(process) = self.process {
            process.kill().await;
        }
        while let Err(error) = self.engine.signal(&self.name, Signal::SIGKILL.as_str()).await
            && !matches!(error.cause, Cause::Refused { code: 404 | 409, .. })
        {
            tokio::time::sleep(RETRY_WAIT).await;
        }
    }
}

/// Makes directories where something is to be mounted from that is not there, as `docker run --volume` does.
fn prepare_host_paths(plan: &Plan, body: &mut Value, stand_in: &StandIn) -> Result<(), String> {
    let mounts = body.pointer_mut("/HostConfig/Mounts").and_then(Value::as_array_mut).into_iter().flatten();
    for mount in mounts.filter(|mount| mount["Type"] == "bind") {
        let Some(Value::String(path)) = mount.get_mut("Source") else { continue };
        // Containers write there, and the engine would follow a link of theirs to anywhere on the machine.
        if plan.volumes.iter().chain([&plan.sandbox]).any(|root| has_link_below(root, Path::new(path))) {
            return Err(format!("the volume {path} leads through a link"));
        }
        let part = plan
            .volumes
            .iter()
            .find_map(|root| Some((root, Path::new(path.as_str()).strip_prefix(root).ok()?)));
        if let Some((root, part)) = part.filter(|(_, part)| *part != Path::new("") && geteuid().is_root()) {
            // Another container that shares the volume can make a link before the engine looks.
            let pinned =
                stand_in.pin(root, part).map_err(|error| format!("failed to mount {path}: {error}"))?;
            *path = pinned.display().to_string();
        } else if matches!(Path::new(path).try_exists(), Ok(false)) {
            std::fs::create_dir_all(&*path)
                .map_err(|error| format!("failed to create the volume {path}: {error}"))?;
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
    fn links_count_only_below_where_containers_write() {
        let volume = tempfile::tempdir().unwrap();
        let (root, link) = (volume.path(), volume.path().join("link"));
        std::os::unix::fs::symlink("/", &link).unwrap();
        assert!(has_link_below(root, &link) && has_link_below(root, &link.join("missing/below")));
        assert!(!has_link_below(root, &root.join("plain")) && !has_link_below(&link, &link));
        assert!(!has_link_below(&root.join("another"), &link));
    }
}
