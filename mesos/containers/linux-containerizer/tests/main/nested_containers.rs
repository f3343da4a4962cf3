//! Tests for nested containers.

use mesos_api::v1::volume::{Mode, Source, source};
use mesos_api::v1::{ContainerId, ContainerInfo, Resource, Volume, container_info};
use mesos_linux_containerizer::Signal;
use mesos_linux_containerizer::{ContainerClass, ContainerError, Volume as PersistentVolume};

use crate::fixture::{self, container_error, exited, nested, run, shell, signalled};

fixture::tests![
    nested_sandbox_and_termination_remain_until_removal,
    parent_termination_destroys_all_descendants,
    nested_launch_requires_a_parent_and_supported_resources,
    debug_container_works_in_its_parents_sandbox,
    volumes_can_refer_to_the_parents_sandbox,
    destroying_a_container_does_not_affect_its_siblings,
];

fn nested_sandbox_and_termination_remain_until_removal() {
    run(|f| async {
        let root = ContainerId::from("root");
        f.launch(&root, "exec sleep 600").await;
        let child = nested(&root, "child");
        f.launch(&child, "pwd; exec sleep 600").await;
        assert_eq!(f.wait_for_file(&child, "stdout").await, format!("{}\n", f.sandbox(&child).display()));
        let error = f.containerizer.remove(&child).await.unwrap_err();
        assert!(matches!(container_error(&error), ContainerError::Running { .. }), "{error}");
        assert_eq!(f.containerizer.kill(&child, Signal::SIGTERM).await, Ok(true));
        for _ in 0..2 {
            assert_eq!(f.wait(&child).await, signalled(15));
        }
        assert_eq!(f.containerizer.destroy(&child).await, Ok(Some(signalled(15))));
        let error = f.containerizer.launch(&child, f.config(&child, shell("true"))).await.unwrap_err();
        assert!(error.to_string().contains("has not been removed"), "{error}");
        assert!(f.runtime(&child).join("termination").exists());
        f.containerizer.remove(&child).await.unwrap();
        f.containerizer.remove(&child).await.unwrap();
        assert_eq!(f.containerizer.wait(&child).await, Ok(None));
        assert!(!f.runtime(&child).exists() && !f.sandbox(&child).exists());
        f
    });
}

fn parent_termination_destroys_all_descendants() {
    run(|f| async {
        let root = ContainerId::from("root");
        f.launch(&root, "while ! [ -e go ]; do sleep 0.01; done; exit 7").await;
        let child = nested(&root, "child");
        f.launch(&child, "exec sleep 600").await;
        let grandchild = nested(&child, "grandchild");
        f.launch(&grandchild, "exec sleep 600").await;
        let waits = [f.containerizer.wait(&child), f.containerizer.wait(&grandchild)];
        std::fs::write(f.sandbox(&root).join("go"), "").unwrap();
        assert_eq!(f.wait(&root).await, exited(7));
        for wait in waits {
            assert_eq!(wait.await, Ok(Some(signalled(9))));
        }
        assert_eq!(f.containerizer.wait(&child).await, Ok(None));
        assert!(!f.runtime(&root).exists());
        f
    });
}

fn nested_launch_requires_a_parent_and_supported_resources() {
    run(|f| async {
        let child = nested(&ContainerId::from("absent"), "child");
        let error = f.containerizer.launch(&child, f.config(&child, shell("true"))).await.unwrap_err();
        assert!(matches!(container_error(&error), ContainerError::UnknownParent { .. }), "{error}");

        let root = ContainerId::from("root");
        f.launch(&root, "exec sleep 600").await;
        let child = nested(&root, "child");
        let mut config = f.config(&child, shell("true"));
        config.resources = vec![Resource::default()];
        let error = f.containerizer.launch(&child, config).await.unwrap_err();
        assert!(error.to_string().contains("cannot have its own resources"), "{error}");
        f
    });
}

fn debug_container_works_in_its_parents_sandbox() {
    run(|f| async {
        let root = ContainerId::from("root");
        f.launch(&root, "exec sleep 600").await;
        let child = nested(&root, "child");
        let mut config = f.config(&child, shell("pwd; touch seen"));
        config.class = ContainerClass::Debug;
        f.containerizer.launch(&child, config).await.unwrap();
        assert_eq!(f.wait(&child).await, exited(0));
        assert_eq!(f.read(&child, "stdout"), format!("{}\n", f.sandbox(&root).display()));
        assert!(f.sandbox(&root).join("seen").exists());

        let other = nested(&root, "other");
        let mut config = f.config(&other, shell("true"));
        config.class = ContainerClass::Debug;
        config.container = Some(ContainerInfo {
            r#type: container_info::Type::Mesos as i32,
            volumes: vec![Volume::default()],
            ..Default::default()
        });
        let error = f.containerizer.launch(&other, config).await.unwrap_err().to_string();
        assert!(error.contains("cannot have its own volumes"), "{error}");
        f
    });
}

fn volumes_can_refer_to_the_parents_sandbox() {
    run(|f| async {
        let root = ContainerId::from("root");
        let volume = f.directory.path().join("volume");
        std::fs::create_dir(&volume).unwrap();
        let mut config = f.config(&root, shell("exec sleep 600"));
        config.volumes = [PersistentVolume { path: "data".into(), directory: volume.clone() }].into();
        f.containerizer.launch(&root, config).await.unwrap();

        let child = nested(&root, "child");
        let sandbox_path = source::SandboxPath {
            r#type: Some(source::sandbox_path::Type::Parent as i32),
            path: "data".into(),
        };
        let source = Source {
            r#type: Some(source::Type::SandboxPath as i32),
            sandbox_path: Some(sandbox_path),
            ..Default::default()
        };
        let shared = Volume {
            mode: Mode::Rw as i32,
            container_path: "my/data".into(),
            source: Some(source),
            ..Default::default()
        };
        let container = |volume: &Volume| ContainerInfo {
            r#type: container_info::Type::Mesos as i32,
            volumes: vec![volume.clone()],
            ..Default::default()
        };
        let mut config = f.config(&child, shell("echo x > my/data/file"));
        config.container = Some(container(&shared));
        f.containerizer.launch(&child, config.clone()).await.unwrap();
        assert_eq!(f.wait(&child).await, exited(0));
        assert_eq!(std::fs::read_to_string(volume.join("file")).unwrap(), "x\n");

        let other = nested(&root, "other");
        let host = Volume { source: None, host_path: Some("/etc".into()), ..shared.clone() };
        let read_only = Volume { mode: Mode::Ro as i32, ..shared };
        for (volume, text) in
            [(host, "require --isolation=filesystem/linux"), (read_only, "read-only volumes require")]
        {
            config.container = Some(container(&volume));
            let error = f.containerizer.launch(&other, config.clone()).await.unwrap_err().to_string();
            assert!(error.contains(text), "{error}");
        }
        let more = PersistentVolume { path: "more".into(), directory: volume.clone() };
        f.containerizer.update(&root, Vec::new(), Default::default(), [more].into()).await.unwrap();
        assert!(f.sandbox(&root).join("more/file").exists() && !f.sandbox(&root).join("data").exists());
        f
    });
}

fn destroying_a_container_does_not_affect_its_siblings() {
    run(|f| async {
        let root = ContainerId::from("root");
        f.launch(&root, "exec sleep 600").await;
        let (one, other) = (nested(&root, "one"), nested(&root, "other"));
        f.launch(&one, "exec sleep 600").await;
        f.launch(&other, "exec sleep 600").await;
        assert_eq!(f.containerizer.destroy(&one).await, Ok(Some(signalled(9))));
        let living: Vec<_> =
            f.containerizer.containers().await.unwrap().into_iter().map(|c| c.container_id).collect();
        assert_eq!(living, [root, other.clone()]);
        assert_eq!(f.containerizer.kill(&other, Signal::SIGTERM).await, Ok(true));
        assert_eq!(f.wait(&other).await, signalled(15));
        f
    });
}
