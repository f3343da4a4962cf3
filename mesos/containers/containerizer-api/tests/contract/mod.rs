//! The behavior that the agent expects of every containerizer. The tests of each one include this file.

use std::path::{Path, PathBuf};

use mesos_api::v1::{CommandInfo, ContainerId};
use mesos_containerizer_api::{ContainerConfig, ContainerError, Containerizer, Launched, Signal};

/// A tar archive with the files `stdout` and `other`.
fn archive() -> Vec<u8> {
    let mut builder = tar::Builder::new(Vec::new());
    for name in ["stdout", "other"] {
        let mut header = tar::Header::new_ustar();
        header.set_size(name.len() as u64);
        header.set_mode(0o644);
        builder.append_data(&mut header, name, name.as_bytes()).unwrap();
    }
    builder.into_inner().unwrap()
}

struct Contract<'a> {
    containers: &'a dyn Containerizer,
    sandbox: &'a Path,
    endless: &'a CommandInfo,
}

fn shell(text: &str) -> CommandInfo {
    CommandInfo { value: Some(text.to_owned()), ..CommandInfo::default() }
}

fn root() -> ContainerId {
    ContainerId::from("root")
}

fn nested(name: &str) -> ContainerId {
    ContainerId { value: name.to_owned(), parent: Some(Box::new(root())) }
}

/// Checks a containerizer without containers. `endless` is a command that runs until it is killed.
pub(crate) async fn check(containers: &dyn Containerizer, sandbox: &Path, endless: &CommandInfo) {
    let contract = Contract { containers, sandbox, endless };
    contract.unknown_container_has_no_state().await;
    contract.launch_is_idempotent().await;
    contract.termination_is_kept_until_the_removal().await;
    contract.second_removal_waits_for_the_first().await;
    contract.launch_waits_for_a_removal().await;
    contract.archive_can_have_an_entry_named_stdout().await;
    contract.destroy_includes_nested_containers().await;
}

impl Contract<'_> {
    async fn launch(&self, id: &ContainerId, command: &CommandInfo) -> Launched {
        self.containers.launch(id, ContainerConfig::new(command.clone(), self.sandbox)).await.unwrap()
    }

    async fn status(&self, id: &ContainerId) -> Option<i32> {
        self.containers.wait(id).await.unwrap()?.status
    }

    fn sandbox_of(&self, id: &ContainerId) -> PathBuf {
        self.sandbox.join("containers").join(&id.value)
    }

    /// Leaves a terminated container whose sandbox takes long to remove.
    async fn abandon(&self, id: &ContainerId) {
        self.launch(id, &shell("exit 0")).await;
        self.status(id).await;
        for number in 0..500 {
            std::fs::create_dir_all(self.sandbox_of(id).join(number.to_string())).unwrap();
        }
    }

    async fn unknown_container_has_no_state(&self) {
        assert_eq!(self.containers.wait(&root()).await, Ok(None));
        assert_eq!(self.containers.destroy(&root()).await, Ok(None));
        assert_eq!(self.containers.kill(&root(), Signal::SIGKILL).await, Ok(false));
        assert_eq!(self.containers.container(&root()).await, Ok(None));
        assert!(self.containers.usage(&root()).await.is_err());
        let orphan = ContainerConfig::new(self.endless.clone(), self.sandbox);
        assert!(self.containers.launch(&nested("orphan"), orphan).await.is_err());
    }

    async fn launch_is_idempotent(&self) {
        assert_eq!(self.launch(&root(), self.endless).await, Launched::New);
        assert_eq!(self.launch(&root(), &shell("exit 1")).await, Launched::Already);
        assert_eq!(self.containers.container(&root()).await.unwrap().unwrap().container_id, root());
        let error = self.containers.remove(&root()).await.unwrap_err();
        assert!(matches!(ContainerError::of(&error), Some(ContainerError::Running { .. })), "{error}");
    }

    async fn termination_is_kept_until_the_removal(&self) {
        let id = nested("short");
        self.launch(&id, &shell("exit 3")).await;
        assert_eq!([self.status(&id).await, self.status(&id).await], [Some(3 << 8); 2]);
        assert!(self.sandbox_of(&id).join("stdout").exists());
        self.containers.remove(&id).await.unwrap();
        assert_eq!(self.containers.wait(&id).await, Ok(None));
        assert!(!self.sandbox_of(&id).exists());
    }

    async fn second_removal_waits_for_the_first(&self) {
        let id = nested("twice");
        self.abandon(&id).await;
        let first = self.containers.remove(&id);
        self.containers.remove(&id).await.unwrap();
        assert!(!self.sandbox_of(&id).exists());
        first.await.unwrap();
    }

    async fn launch_waits_for_a_removal(&self) {
        let id = nested("again");
        self.abandon(&id).await;
        let removed = self.containers.remove(&id);
        self.launch(&id, &shell("exit 0")).await;
        assert_eq!((removed.await, self.status(&id).await), (Ok(()), Some(0)));
        assert_eq!(std::fs::read_dir(self.sandbox_of(&id)).unwrap().count(), 2);
    }

    async fn archive_can_have_an_entry_named_stdout(&self) {
        let (id, path) = (nested("fetch"), self.sandbox.join("with space").join("files.tar"));
        std::fs::create_dir(path.parent().unwrap()).unwrap();
        std::fs::write(&path, archive()).unwrap();
        let value = format!("file://{}", path.display()).replace(' ', "%20");
        let uris = vec![mesos_api::v1::command_info::Uri { value, ..Default::default() }];
        self.launch(&id, &CommandInfo { uris, ..shell("exit 0") }).await;
        assert_eq!(self.status(&id).await, Some(0));
        for name in ["stdout", "other"] {
            assert_eq!(std::fs::read_to_string(self.sandbox_of(&id).join(name)).unwrap(), name);
        }
    }

    async fn destroy_includes_nested_containers(&self) {
        let id = nested("long");
        self.launch(&id, self.endless).await;
        let listed = self.containers.containers().await.unwrap().into_iter().map(|it| it.container_id);
        assert_eq!(Vec::from_iter(listed), [root(), id.clone()]);
        let ended = self.containers.wait(&id);
        assert_eq!(self.containers.destroy(&root()).await.unwrap().unwrap().status, Some(9));
        assert_eq!(ended.await.unwrap().unwrap().status, Some(9));
        assert_eq!(self.containers.containers().await, Ok(Vec::new()));
    }
}
