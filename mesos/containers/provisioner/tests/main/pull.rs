//! Pulling images from a real registry and from directories.

use std::fs;

use mesos_api::v1::{ContainerId, Image, Secret, secret};
use mesos_images::{Credentials, Registries, Source};
use mesos_provisioner::Backend;
use mesos_testing::{Access, Registry};
use serde_json::json;

use crate::fixture::{self, check, docker, is_empty, run, shared};

fixture::tests![
    image_is_pulled_once_for_all_containers,
    all_manifest_formats_yield_the_same_image,
    backends_create_root_file_systems_as_root,
    private_registry_requires_credentials_and_a_trusted_certificate,
    certificate_can_have_a_dns_name_for_the_registry,
    mirrors_are_tried_first,
    images_are_loaded_from_a_directory,
    destroying_a_container_fails_its_provisioning,
    parent_without_an_image_leaves_no_directory,
];

fn image_is_pulled_once_for_all_containers() {
    let Some(shared) = shared() else { return };
    let name = format!("{}/test/image:1", shared.registry.host());
    run(
        |_| (),
        |f| async {
            let (a, b) = tokio::join!(f.provision("a", &name), f.provision("b", &name));
            let (a, b) = (a.unwrap(), b.unwrap());
            check(&a);
            check(&b);
            assert_ne!(a.rootfs, b.rootfs);
            let pulled = f.provisioner.images().await.unwrap();
            assert_eq!((pulled.len(), pulled[0].layers, pulled[0].containers.len()), (1, 2, 2));
            assert!(pulled[0].bytes > 100_000 && pulled[0].digest.is_some());
            assert!(is_empty(&f.options.store_dir.join("staging")));
            // Later requests use the stored image, even after an agent restart.
            let f = f.restarted().await;
            f.provisioner.recover(vec!["a".into()]).await.unwrap();
            while b.rootfs.exists() {
                tokio::time::sleep(std::time::Duration::from_millis(5)).await;
            }
            check(&a);
            let before = f.provisioner.images().await.unwrap()[0].pulled;
            check(&f.provision("c", &name).await.unwrap());
            let newest = Image { cached: Some(false), ..docker(&name) };
            assert_eq!(f.provisioner.images().await.unwrap()[0].pulled, before);
            f.provisioner.provision(&ContainerId::from("c"), newest).await.unwrap();
            assert!(f.provisioner.images().await.unwrap()[0].pulled > before);
            assert_eq!(f.layers(), 2);
            f.provisioner.destroy(&ContainerId::from("a")).await.unwrap();
            assert!(!a.rootfs.exists());
            f
        },
    );
}

fn all_manifest_formats_yield_the_same_image() {
    let Some(shared) = shared() else { return };
    let host = shared.registry.host();
    for format in ["oci", "v2s1"] {
        shared.registry.push(&shared.image, &format!("formats/{format}:1"), format);
    }
    run(
        |_| (),
        |f| async {
            for format in ["oci", "v2s1"] {
                check(&f.provision("c", &format!("{host}/formats/{format}:1")).await.unwrap());
            }
            let images = f.provisioner.images().await.unwrap();
            // Layers are shared across manifest formats, except for schema 1.
            check(&f.provision("c", &format!("{host}/test/image:1")).await.unwrap());
            assert_eq!(f.layers(), 4);
            for image in images {
                let by_digest = format!("{host}/{}@{}", image.name.repository(), image.digest.unwrap());
                check(&f.provision("c", &by_digest).await.unwrap());
            }
            assert_eq!((f.layers(), f.images().await.len()), (4, 5));
            let error = f.provision("c", &format!("{host}/test/none:1")).await.unwrap_err();
            assert!(error.contains("the registry returned an error: manifest unknown"), "{error}");
            f
        },
    );
}

fn backends_create_root_file_systems_as_root() {
    let Some(shared) = shared() else { return };
    let name = format!("{}/test/image:1", shared.registry.host());
    run(
        |options| options.backend = None,
        |f| async {
            let made = f.provision("a", &name).await.unwrap();
            check(&made);
            fs::write(made.rootfs.join("second"), "changed").unwrap();
            let other = f.provision("a", &name).await.unwrap();
            check(&other);
            // Mounts survive an agent restart and are removed with the container.
            let f = f.restarted().await;
            assert_eq!(fs::read_to_string(made.rootfs.join("second")).unwrap(), "changed");
            f.provisioner.recover(vec!["a".into()]).await.unwrap();
            f.provisioner.destroy(&ContainerId::from("a")).await.unwrap();
            assert!(is_empty(&f.options.provisioner_dir.join("containers")));
            assert_eq!(f.layers(), 2);
            f
        },
    );
    run(
        |options| options.backend = Some(Backend::Bind),
        |f| async {
            let error = f.provision("a", &name).await.unwrap_err();
            assert!(
                error.contains("the image has 2 layers, but the bind backend supports only one"),
                "{error}"
            );
            f
        },
    );
}

fn private_registry_requires_credentials_and_a_trusted_certificate() {
    let Some(shared) = shared() else { return };
    let Some(registry) = Registry::start(Access { tls: true, password: true }) else { return };
    registry.push(&shared.image, "private:1", "v2s2");
    let host = registry.host();
    let name = format!("{host}/private:1");
    let known = json!({(host.as_str()): {"ca_file": registry.ca_file()}});
    let login = |password: &str| {
        json!({"auths": {(host.as_str()): {"username": "mesos", "password": password}}}).to_string()
    };
    let with_secret = |password: &str| {
        let value = secret::Value { data: login(password).into_bytes() };
        let config =
            Secret { r#type: Some(secret::Type::Value as i32), value: Some(value), ..Default::default() };
        let mut image = docker(&name);
        image.docker.as_mut().unwrap().config = Some(config);
        image
    };
    run(
        |options| options.registries = Registries::from_json(&known).unwrap(),
        |f| async {
            let error = f.provision("a", &name).await.unwrap_err();
            assert!(error.contains("check the name of the image and the credentials"), "{error}");
            let wrong =
                f.provisioner.provision(&"a".into(), with_secret("wrong")).await.unwrap_err().to_string();
            assert!(wrong.contains("credentials") && !wrong.contains("wrong"), "{wrong}");
            check(&f.provisioner.provision(&"a".into(), with_secret("secret")).await.unwrap());
            f
        },
    );
    run(
        |options| {
            options.registries = Registries::from_json(&known).unwrap();
            options.credentials = Credentials::parse(&login("secret")).unwrap();
        },
        |f| async {
            check(&f.provision("a", &name).await.unwrap());
            f
        },
    );
    // The certificate is not trusted.
    run(
        |options| {
            options.registries =
                Registries::from_json(&json!({(host.as_str()): {"plain_http": false}})).unwrap();
            options.credentials = Credentials::parse(&login("secret")).unwrap();
        },
        |f| async {
            let error = f.provision("a", &name).await.unwrap_err();
            assert!(error.contains("certificate"), "{error}");
            f
        },
    );
}

fn certificate_can_have_a_dns_name_for_the_registry() {
    let Some(shared) = shared() else { return };
    let Some(registry) = Registry::start(Access { tls: true, password: false }) else { return };
    registry.push(&shared.image, "image:1", "v2s2");
    let host = registry.host().replace("127.0.0.1", "localhost");
    let known = json!({(host.as_str()): {"ca_file": registry.ca_file(), "plain_http": false}});
    run(
        |options| options.registries = Registries::from_json(&known).unwrap(),
        |f| async {
            check(&f.provision("a", &format!("{host}/image:1")).await.unwrap());
            f
        },
    );
}

fn mirrors_are_tried_first() {
    let Some(shared) = shared() else { return };
    let host = shared.registry.host();
    // The first mirror is unreachable, and the registry itself does not exist.
    let mirrors = json!({"registry.invalid:5000": {"mirrors": ["127.0.0.1:1", host]}});
    run(
        |options| {
            options.registries = Registries::from_json(&mirrors).unwrap();
            options.source = "registry.invalid:5000".parse().unwrap();
        },
        |f| async {
            check(&f.provision("a", "test/image:1").await.unwrap());
            assert_eq!(f.images().await, ["registry.invalid:5000/test/image:1"]);
            f
        },
    );
}

fn images_are_loaded_from_a_directory() {
    let Some(shared) = shared() else { return };
    let images = tempfile::tempdir().unwrap();
    fs::create_dir(images.path().join("a")).unwrap();
    shared.image.save(&images.path().join("a/saved:1.tar"), "a/saved:1");
    std::os::unix::fs::symlink(shared.image.layout(), images.path().join("layout")).unwrap();
    run(
        |options| options.source = Source::Directory(images.path().to_owned()),
        |f| async {
            check(&f.provision("c", "a/saved:1").await.unwrap());
            check(&f.provision("c", "layout:test").await.unwrap());
            assert_eq!(f.layers(), 2);
            for (name, text) in [
                ("none", "image not found: neither"),
                ("layout:other", "image 'layout:other' not found; available: test"),
            ] {
                let error = f.provision("c", name).await.unwrap_err();
                assert!(error.contains(name) && error.contains(text), "{error}");
            }
            f
        },
    );
}

fn destroying_a_container_fails_its_provisioning() {
    let Some(shared) = shared() else { return };
    let name = format!("{}/test/image:1", shared.registry.host());
    run(
        |_| (),
        |f| async {
            let id = ContainerId::from("a");
            let provisioned = f.provisioner.provision(&id, docker(&name));
            f.provisioner.destroy(&id).await.unwrap();
            let error = provisioned.await.unwrap_err().to_string();
            assert_eq!(error, "container a was destroyed while its image was being prepared");
            // The ID can be reused.
            check(&f.provision("a", &name).await.unwrap());
            f
        },
    );
}

fn parent_without_an_image_leaves_no_directory() {
    let Some(shared) = shared() else { return };
    let name = format!("{}/test/image:1", shared.registry.host());
    run(
        |_| (),
        |f| async {
            let parent = ContainerId::from("parent");
            let nested = ContainerId { value: "nested".to_owned(), parent: Some(Box::new(parent.clone())) };
            let rootfs = f.provisioner.provision(&nested, docker(&name)).await.unwrap().rootfs;
            let directory = rootfs.ancestors().find(|path| path.ends_with("parent")).unwrap();
            f.provisioner.destroy(&nested).await.unwrap();
            f.provisioner.destroy(&parent).await.unwrap();
            assert!(!directory.exists());
            f
        },
    );
}
