//! Behavior of production registries, reproduced by mocks.

use std::collections::{HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use mesos_api::v1::{ContainerId, Secret, secret};
use mesos_images::{Credentials, Digest, Platform, Registries};
use serde_json::{Value, json};

use crate::fixture::{self, run};
use crate::hostile::{Fake, check, file, ok, send, serve};

fixture::tests![
    nested_indexes_are_searched_for_the_platform,
    every_request_is_repeated_when_the_registry_is_busy,
    layer_comes_from_the_registry_if_the_mirror_fails,
    identity_token_is_exchanged_with_the_requested_scope,
    agent_login_is_tried_after_the_task_login,
    private_image_is_served_only_to_holders_of_its_login,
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
        let mut image = fixture::docker(&format!("{registry}/app:1"));
        let value = Some(secret::Value { data: login(task).into_bytes() });
        let secret = Secret { r#type: Some(secret::Type::Value as i32), value, reference: None };
        image.docker.as_mut().unwrap().config = Some(secret);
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

fn private_image_is_served_only_to_holders_of_its_login() {
    let registry = guarded(&["authorization: basic bwu6cmlnahq="], "");
    let image = |password: Option<&str>| {
        let mut image = fixture::docker(&format!("{registry}/app:1"));
        image.docker.as_mut().unwrap().config = password.map(|password| {
            let data = config(registry, &json!({"username": "me", "password": password})).into_bytes();
            let value = Some(secret::Value { data });
            Secret { r#type: Some(secret::Type::Value as i32), value, reference: None }
        });
        image
    };
    run(
        |_| (),
        |mut f| async move {
            f.provisioner.provision_oci(&ContainerId::from("first"), image(Some("right"))).await.unwrap();
            for round in 0..2 {
                let id = |name: &str| ContainerId::from(format!("{name}-{round}").as_str());
                for (name, password) in [("none", None), ("wrong", Some("wrong"))] {
                    f.provisioner.provision_oci(&id(name), image(password)).await.unwrap_err();
                    f.provisioner.provision(&id(&format!("old-{name}")), image(password)).await.unwrap_err();
                }
                f.provisioner.provision(&id("holder"), image(Some("right"))).await.unwrap();
                f = f.restarted().await;
                f.provisioner.recover(Vec::new()).await.unwrap();
            }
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
