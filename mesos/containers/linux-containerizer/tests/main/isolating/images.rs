//! Tests for containers with images.

use std::fs;

use mesos_api::v1::volume::Mode;
use mesos_api::v1::{CommandInfo, ContainerId, ContainerInfo, Image, Volume, container_info, image};
use mesos_testing::TestImage;

use super::rootfs::run_debug;
use super::{container, isolated};
use crate::fixture::{self, Fixture, exited, nested, shell};

fixture::tests![
    image_is_the_root_of_a_container,
    image_provides_the_default_command,
    nested_containers_can_have_their_own_images,
    image_can_be_mounted_as_a_volume,
    debug_container_uses_the_image_of_its_parent_or_its_parents_task,
    container_with_an_image_outlives_the_agent,
    missing_image_fails_the_launch,
];

const ISOLATORS: &str = "filesystem/linux,namespaces/pid,docker/runtime";

fn docker(name: &str) -> Image {
    let docker = image::Docker { name: name.to_owned(), ..Default::default() };
    Image { r#type: image::Type::Docker as i32, docker: Some(docker), ..Default::default() }
}

pub(super) fn with_docker_image(name: &str) -> Option<ContainerInfo> {
    container(|container| container.mesos = Some(container_info::MesosInfo { image: Some(docker(name)) }))
}

/// Runs a test with an image named `test` available.
fn with_image<T: Future<Output = Fixture>>(test: impl FnOnce(Fixture) -> T) {
    let Some(image) = TestImage::new() else { return };
    isolated(ISOLATORS, |f| {
        let images = f.directory.path().join("images");
        fs::create_dir(&images).unwrap();
        image.save(&images.join("test:latest.tar"), "test:latest");
        test(f)
    });
}

async fn launch(f: &Fixture, id: &ContainerId, command: CommandInfo) {
    let config = mesos_linux_containerizer::ContainerConfig {
        container: with_docker_image("test"),
        ..f.config(id, command)
    };
    f.containerizer.launch(id, config).await.unwrap();
}

fn image_is_the_root_of_a_container() {
    with_image(|f| async {
        let id = ContainerId::from("c");
        let script = "cat /etc/os-release; pwd; echo $GREETING $MESOS_SANDBOX; test ! -e /gone && echo x > $MESOS_SANDBOX/out";
        launch(&f, &id, shell(script)).await;
        assert_eq!(f.wait(&id).await, exited(0), "{}", f.read(&id, "stderr"));
        assert_eq!(f.read(&id, "stdout"), "ID=mesos-test\n/tmp\nhi /mnt/mesos/sandbox\n");
        assert_eq!(f.read(&id, "out"), "x\n");
        // Only the image remains afterward.
        let left = f.directory.path().join("provisioner/containers");
        assert_eq!(fs::read_dir(left).unwrap().count(), 0);
        f
    });
}

fn image_provides_the_default_command() {
    with_image(|f| async {
        let without_shell = CommandInfo { shell: Some(false), ..Default::default() };
        let id = ContainerId::from("a");
        launch(&f, &id, without_shell.clone()).await;
        assert_eq!((f.wait(&id).await, f.read(&id, "stdout").as_str()), (exited(0), "hello\n"));
        let id = ContainerId::from("b");
        launch(&f, &id, CommandInfo { arguments: vec!["other".into()], ..without_shell }).await;
        assert_eq!((f.wait(&id).await, f.read(&id, "stdout").as_str()), (exited(0), "other\n"));
        f
    });
}

fn nested_containers_can_have_their_own_images() {
    with_image(|f| async {
        let root = ContainerId::from("root");
        f.launch(&root, "exec sleep 600").await;
        let child = nested(&root, "child");
        launch(&f, &child, shell("cat /etc/os-release")).await;
        assert_eq!((f.wait(&child).await, f.read(&child, "stdout").as_str()), (exited(0), "ID=mesos-test\n"));
        f
    });
}

fn debug_container_uses_the_image_of_its_parent_or_its_parents_task() {
    with_image(|f| async {
        for (name, image_is_for_task) in [("own", false), ("task", true)] {
            let id = ContainerId::from(name);
            let mut config = f.config(&id, shell("exec sleep 600"));
            (config.container, config.image_is_for_task) = (with_docker_image("test"), image_is_for_task);
            if image_is_for_task {
                config.environment.insert("MESOS_EXECUTOR_AUTHENTICATION_TOKEN".into(), "secret".into());
            }
            f.containerizer.launch(&id, config).await.unwrap();
            let script = "cat /second; pwd; echo $GREETING$MESOS_EXECUTOR_AUTHENTICATION_TOKEN; \
                          test -e $MESOS_SANDBOX/stdout && test ! -e /usr";
            assert_eq!(run_debug(&f, nested(&id, "look"), script).await, "two\n/tmp\nhi\n", "{name}");
        }
        f
    });
}

fn image_can_be_mounted_as_a_volume() {
    with_image(|f| async {
        let id = ContainerId::from("c");
        let volume = Volume {
            container_path: "files".into(),
            image: Some(docker("test")),
            mode: Mode::Rw as i32,
            ..Default::default()
        };
        let mut config = f.config(&id, shell("cat files/etc/os-release"));
        config.container = container(|container| container.volumes = vec![volume]);
        f.containerizer.launch(&id, config).await.unwrap();
        assert_eq!((f.wait(&id).await, f.read(&id, "stdout").as_str()), (exited(0), "ID=mesos-test\n"));
        f
    });
}

fn container_with_an_image_outlives_the_agent() {
    with_image(|f| async {
        let id = ContainerId::from("c");
        let standalone = true;
        let config =
            f.config(&id, shell("while ! test -e $MESOS_SANDBOX/go; do sleep 0.01; done; cat /second"));
        let config = mesos_linux_containerizer::ContainerConfig {
            container: with_docker_image("test"),
            standalone,
            ..config
        };
        f.containerizer.launch(&id, config).await.unwrap();
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        let ended = f.containerizer.wait(&id);
        fs::write(f.sandbox(&id).join("go"), "").unwrap();
        assert_eq!(ended.await, Ok(Some(exited(0))));
        assert_eq!(f.read(&id, "stdout"), "two\n");
        assert_eq!(fs::read_dir(f.directory.path().join("provisioner/containers")).unwrap().count(), 0);
        f
    });
}

fn missing_image_fails_the_launch() {
    with_image(|f| async {
        let id = ContainerId::from("c");
        let mut config = f.config(&id, shell("true"));
        config.container = with_docker_image("none");
        let error = f.containerizer.launch(&id, config).await.unwrap_err().to_string();
        assert!(error.contains("failed to pull image 'none:latest': image not found: neither"), "{error}");
        // A container that is destroyed during provisioning does not start.
        let mut config = f.config(&id, shell("true"));
        config.container = with_docker_image("test");
        let launched = f.containerizer.launch(&id, config);
        f.containerizer.destroy(&id).await.unwrap();
        assert!(launched.await.is_err());
        f
    });
}
