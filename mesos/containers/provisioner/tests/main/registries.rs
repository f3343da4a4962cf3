//! Behavior of production registries, reproduced by mocks.

use std::collections::{HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use mesos_api::v1::{ContainerId, Image, Secret, secret};
use mesos_images::{Credentials, Digest, Platform, Registries};
use serde_json::{Value, json};

use crate::fixture::{self, Fixture, run};
use crate::hostile::{Fake, check, file, ok, send, serve};

fixture::tests![
    nested_indexes_are_searched_for_the_platform,
    every_request_is_repeated_when_the_registry_is_busy,
    layer_comes_from_the_registry_if_the_mirror_fails,
    identity_token_is_exchanged_with_the_requested_scope,
    agent_login_is_tried_after_the_task_login,
    private_image_is_served_only_to_holders_of_its_login,
    image_that_needs_no_own_login_is_for_everyone,
    naming_a_private_layer_gives_no_access_to_it,
    image_is_unpacked_again_under_another_id_mapping,
    unchanged_tag_costs_no_manifest_download,
];

fn nested_indexes_are_searched_for_the_platform() {
    let fake = Fake::of(&file("f", 10));
    let mut documents = HashMap::new();
    let mut index = |entries: &[(&[u8], Option<&str>)]| {
        let entry = |(document, architecture): &(&[u8], Option<&str>)| {
            let (digest, platform) =
                (Digest::of(document), architecture.map(|name| json!({"os": "linux", "architecture": name})));
            documents.insert(digest.to_string(), document.to_vec());
            json!({"mediaType": "any", "digest": digest, "size": document.len(), "platform": platform})
        };
        json!({"schemaVersion": 2, "manifests": entries.iter().map(entry).collect::<Vec<_>>()})
            .to_string()
            .into_bytes()
    };
    let other = index(&[(b"{}", Some("other"))]);
    let own =
        index(&[(b"{}", Some("unknown")), (&fake.manifest, Some(&Platform::of_this_program().architecture))]);
    let outer = index(&[(&other, None), (&own, None)]);
    let endless = (0..40).fold(own, |inner, _| index(&[(&inner, None)]));
    for (top, expected) in
        [(outer, Ok(())), (other, Err("no image for platform")), (endless, Err("nested indexes"))]
    {
        let (fake, documents) = (fake.clone(), documents.clone());
        let address = serve(move |request, stream| match request.path.split_once("/manifests/") {
            Some((_, reference)) => ok(stream, documents.get(reference).unwrap_or(&top)),
            None => fake.respond(request, stream, |stream| ok(stream, &fake.layer)),
        });
        check(address, |_| (), expected);
    }
}

/// Starts a registry that issues a token for a request that contains all of `required`. It fails the first
/// request for each path with `first_status`, unless that is empty.
fn guarded(required: &'static [&str], first_status: &'static str) -> SocketAddr {
    let (fake, seen) = (Fake::of(&file("f", 10)), Mutex::new(HashSet::new()));
    serve(move |request, stream| {
        if seen.lock().unwrap().insert(request.path.clone()) && !first_status.is_empty() {
            send(stream, first_status, "Retry-After: 0\r\n", b"");
        } else if request.path.starts_with("/token")
            && required.iter().all(|part| request.head.contains(part))
        {
            ok(stream, br#"{"access_token":"sesame"}"#);
        } else if request.path == "/v2/" || request.head.contains("authorization: bearer sesame") {
            fake.respond(request, stream, |stream| ok(stream, &fake.layer));
        } else {
            let realm = format!("http://{}/token", stream.local_addr().unwrap());
            let challenge = format!("WWW-Authenticate: Bearer realm=\"{realm}\",scope=\"mapped\"\r\n");
            send(stream, "401 Unauthorized", &challenge, b"");
        }
    })
}

fn every_request_is_repeated_when_the_registry_is_busy() {
    for status in ["429 Too Many Requests", "503 Service Unavailable"] {
        check(guarded(&[], status), |_| (), Ok(()));
    }
}

fn layer_comes_from_the_registry_if_the_mirror_fails() {
    let fake = Fake::of(&file("f", 10));
    for (status, body) in [("404 Not Found", Vec::new()), ("200 OK", vec![1; fake.layer.len()])] {
        let fake = fake.clone();
        let mirror = serve(move |request, stream| {
            fake.respond(request, stream, |stream| send(stream, status, "", &body))
        });
        let registry = guarded(&[], "");
        let mirrors = Registries::from_json(&json!({registry.to_string(): {"mirrors": [mirror]}})).unwrap();
        check(registry, |options| options.registries = mirrors, Ok(()));
    }
}

fn config(registry: SocketAddr, entry: &Value) -> String {
    json!({"auths": {registry.to_string(): entry}, "credsStore": "not-installed"}).to_string()
}

fn identity_token_is_exchanged_with_the_requested_scope() {
    let registry =
        guarded(&["post /token", "grant_type=refresh_token", "refresh_token=a%2Bb", "pull+mapped"], "");
    for (token, expected) in [("a+b", Ok(())), ("wrong", Err("docker-credential-not-installed failed"))] {
        let credentials = Credentials::parse(&config(registry, &json!({"identitytoken": token}))).unwrap();
        check(registry, |options| options.credentials = credentials, expected);
    }
}

fn agent_login_is_tried_after_the_task_login() {
    // The base64 encoding of `me:right`, in lowercase.
    let registry = guarded(&["authorization: basic bwu6cmlnahq="], "");
    let login = |password| config(registry, &json!({"username": "me", "password": password}));
    for (task, agent, is_pulled) in
        [("right", "wrong", true), ("wrong", "right", true), ("wrong", "wrong", false)]
    {
        let image = with_password(&format!("{registry}/app:1"), Some(task));
        run(
            |options| options.credentials = Credentials::parse(&login(agent)).unwrap(),
            |f| async {
                let provisioned = f.provisioner.provision(&ContainerId::from("c"), image).await;
                assert_eq!(provisioned.is_ok(), is_pulled, "{task}, {agent}: {provisioned:?}");
                f
            },
        );
    }
}

/// Returns a configuration with a login for the registry of the image `name`.
fn login(name: &str, password: &str) -> Value {
    let registry = name.split('/').next().unwrap();
    json!({"auths": {registry: {"username": "me", "password": password}}})
}

fn with_password(name: &str, password: Option<&str>) -> Image {
    let mut image = fixture::docker(name);
    image.docker.as_mut().unwrap().config = password.map(|password| {
        let value = Some(secret::Value { data: login(name, password).to_string().into_bytes() });
        Secret { r#type: Some(secret::Type::Value as i32), value, reference: None }
    });
    image
}

async fn is_served(f: &Fixture, name: &str, password: Option<&str>) -> bool {
    let id = ContainerId::from("c");
    let provisioned = f.provisioner.provision(&id, with_password(name, password)).await;
    f.provisioner.destroy(&id).await.unwrap();
    provisioned.is_ok()
}

/// Starts a registry that accepts the passwords `right` and `other`, and has the repository `public` for
/// everyone. It refuses all requests while the flag is set.
fn with_passwords(fake: Fake) -> (SocketAddr, Arc<AtomicBool>) {
    let is_down = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&is_down);
    let address = serve(move |request, stream| {
        let accepted = ["basic bwu6cmlnahq=", "basic bwu6b3rozxi=", "/v2/public/"];
        if accepted.iter().any(|part| request.head.contains(part)) && !is_down.load(Ordering::SeqCst) {
            fake.respond(request, stream, |stream| ok(stream, &fake.layer));
        } else {
            send(stream, "401 Unauthorized", "WWW-Authenticate: Basic realm=\"tests\"\r\n", b"");
        }
    });
    (address, flag)
}

fn private_image_is_served_only_to_holders_of_its_login() {
    let fake = Fake::of(&file("f", 10));
    let digest = Digest::of(&fake.manifest);
    let (registry, is_down) = with_passwords(fake);
    let names = [":1".into(), format!(":1@{digest}"), format!("@{digest}")];
    let [tag, pinned, by_digest] = names.map(|suffix: String| format!("{registry}/app{suffix}"));
    run(
        |_| (),
        |mut f| async move {
            assert!(is_served(&f, &tag, Some("right")).await);
            assert!(is_served(&f, &pinned, Some("other")).await);
            for _ in 0..2 {
                for name in [&tag, &pinned, &by_digest] {
                    assert!(is_served(&f, name, Some("right")).await, "{name}");
                    assert!(!is_served(&f, name, None).await, "{name}");
                    assert!(!is_served(&f, name, Some("wrong")).await, "{name}");
                }
                f.provisioner
                    .provision_oci(&ContainerId::from("oci"), fixture::docker(&tag))
                    .await
                    .unwrap_err();
                is_down.store(true, Ordering::SeqCst);
                assert!(is_served(&f, &pinned, Some("other")).await);
                f = f.restarted().await;
                f.provisioner.recover(Vec::new()).await.unwrap();
            }
            for record in std::fs::read_dir(f.options.store_dir.join("images")).unwrap() {
                let text = std::fs::read_to_string(record.unwrap().path()).unwrap();
                assert!(text.contains("holders") && !text.contains("right"), "{text}");
            }
            f
        },
    );
}

fn image_that_needs_no_own_login_is_for_everyone() {
    for (repository, of_agent) in [("public", "wrong"), ("app", "right"), ("app", "other")] {
        let (registry, is_down) = with_passwords(Fake::of(&file("f", 10)));
        let name = format!("{registry}/{repository}:1");
        run(
            |options| options.credentials = Credentials::parse(&login(&name, of_agent).to_string()).unwrap(),
            |f| async {
                assert!(is_served(&f, &name, Some("right")).await);
                // The agent knows that its own login works without asking again.
                is_down.store(of_agent == "right", Ordering::SeqCst);
                assert!(is_served(&f, &name, None).await, "{repository}, {of_agent}");
                is_down.store(true, Ordering::SeqCst);
                assert!(is_served(&f, &name, Some("unknown")).await, "{repository}, {of_agent}");
                f
            },
        );
    }
}

fn naming_a_private_layer_gives_no_access_to_it() {
    let fake = Fake::of(&file("f", 10));
    let private = format!("{}/app:1", with_passwords(fake.clone()).0);
    let without_layer = serve(move |request, stream| {
        fake.respond(request, stream, |stream| send(stream, "404 Not Found", "", b""))
    });
    let copy = format!("{without_layer}/copy:1");
    run(
        |options| options.limits.entries_max = 0,
        |mut f| async move {
            // The layer is only downloaded, because it exceeds the limit.
            assert!(!is_served(&f, &private, Some("right")).await);
            assert!(!fixture::is_empty(&f.options.store_dir.join("downloads")));
            f.options.limits.entries_max = 10;
            f = f.restarted().await;
            assert!(!is_served(&f, &copy, None).await);

            assert!(is_served(&f, &private, Some("right")).await);
            assert!(!is_served(&f, &copy, None).await);

            // The layer is left without an image.
            stout::fs::empty_dir(f.options.store_dir.join("images")).unwrap();
            f = f.restarted().await;
            assert!(!is_served(&f, &copy, None).await);
            assert_eq!(f.layers(), 1);
            f
        },
    );
}

fn image_is_unpacked_again_under_another_id_mapping() {
    let (registry, is_down) = with_passwords(Fake::of(&file("f", 10)));
    let name = format!("{registry}/public:1");
    let restart = async |mut f: Fixture, mapping: &str, living: &[&str]| {
        f.options.id_mapping = Some(mapping.to_owned());
        let f = f.restarted().await;
        f.provisioner.recover(living.iter().map(|id| ContainerId::from(*id)).collect()).await.unwrap();
        f
    };
    run(
        |options| options.id_mapping = None,
        |f| async {
            // A record without a mapping serves only until the image can be pulled again.
            assert!(is_served(&f, &name, None).await);
            let f = restart(f, "one", &[]).await;
            is_down.store(true, Ordering::SeqCst);
            assert!(is_served(&f, &name, None).await);
            is_down.store(false, Ordering::SeqCst);
            f.provision("running", &name).await.unwrap();
            assert_eq!(f.layers(), 2);

            is_down.store(true, Ordering::SeqCst);
            let f = restart(f, "one", &["running"]).await;
            assert!(is_served(&f, &name, None).await);
            assert_eq!(f.layers(), 1);

            let f = restart(f, "two", &["running"]).await;
            assert!(!is_served(&f, &name, None).await);
            assert_eq!((f.layers(), f.images().await.len()), (1, 0));
            let f = restart(f, "two", &[]).await;
            assert_eq!(f.layers(), 0);
            f
        },
    );
}

fn unchanged_tag_costs_no_manifest_download() {
    let fake = Arc::new(Mutex::new(Fake::of(&file("first", 10))));
    let downloads = Arc::new(AtomicUsize::new(0));
    let (served, counted) = (Arc::clone(&fake), Arc::clone(&downloads));
    let registry = serve(move |request, stream| {
        let fake = served.lock().unwrap().clone();
        if request.head.starts_with("head ") {
            let digest = format!("Docker-Content-Digest: {}\r\n", Digest::of(&fake.manifest));
            return send(stream, "200 OK", &digest, b"");
        }
        counted.fetch_add(usize::from(request.path.contains("/manifests/")), Ordering::SeqCst);
        fake.respond(request, stream, |stream| ok(stream, &fake.layer));
    });
    let mut image = fixture::docker(&format!("{registry}/app:1"));
    image.cached = Some(false);
    run(
        |_| (),
        |f| async {
            for (container, content, expected) in [("a", "first", 1), ("b", "first", 1), ("c", "second", 2)] {
                *fake.lock().unwrap() = Fake::of(&file(content, 10));
                let provisioned = f.provisioner.provision(&ContainerId::from(container), image.clone()).await;
                assert!(provisioned.unwrap().rootfs.join(content).exists());
                assert_eq!(downloads.load(Ordering::SeqCst), expected, "{container}");
            }
            f
        },
    );
}
