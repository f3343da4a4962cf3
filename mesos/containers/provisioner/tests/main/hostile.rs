//! Tests against mock registries that are malicious or broken.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use mesos_images::Digest;
use mesos_provisioner::Options;
use serde_json::json;
use tar::{Builder, EntryType, Header};

use crate::fixture::{self, is_empty, run};

fixture::tests![
    pull_from_a_well_behaved_mock_succeeds,
    token_is_fetched_and_sent,
    full_disk_fails_a_pull_and_not_the_next_as_root,
    pull_on_a_full_disk_removes_only_unused_images_as_root,
    unresponsive_registry_times_out,
    slow_download_times_out,
    redirect_loop_fails,
    endless_manifest_is_rejected,
    endless_token_is_rejected,
    manifest_that_exhausts_memory_kills_only_the_puller,
    expired_token_is_replaced,
    redirect_target_cannot_request_a_token,
    credentials_follow_no_redirect_within_another_origin,
    configuration_with_a_digest_mismatch_is_rejected,
    manifest_with_a_digest_mismatch_is_rejected,
    layer_with_a_digest_mismatch_is_rejected,
    size_mismatch_is_detected,
    interrupted_download_is_resumed,
    oversized_partial_download_is_discarded,
    decompression_bomb_hits_the_limit,
    layer_with_path_traversal_is_rejected,
];

/// The relevant parts of an HTTP request.
pub(crate) struct Request {
    pub(crate) path: String,
    /// The start offset from the `Range` header.
    offset: usize,
    /// The request head and body, in lowercase.
    pub(crate) head: String,
}

/// Starts a mock server that passes each request to the handler until the test process exits.
pub(crate) fn serve(respond: impl Fn(&Request, &mut TcpStream) + Send + Sync + 'static) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let respond = Arc::new(respond);
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let respond = Arc::clone(&respond);
            thread::spawn(move || {
                let mut head = Vec::new();
                let mut byte = [0];
                while !head.ends_with(b"\r\n\r\n") && stream.read(&mut byte).is_ok_and(|count| count > 0) {
                    head.push(byte[0]);
                }
                let mut head = String::from_utf8_lossy(&head).to_lowercase();
                let length =
                    head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
                let _ = (&mut stream).take(length.unwrap_or(0)).read_to_string(&mut head);
                let path = head.split(' ').nth(1).unwrap_or_default().to_owned();
                let range = head.split("range: bytes=").nth(1).and_then(|range| range.split('-').next());
                let offset = range.and_then(|offset| offset.parse().ok()).unwrap_or(0);
                respond(&Request { path, offset, head }, &mut stream);
            });
        }
    });
    address
}

/// Sends a response, ignoring errors because the client may have disconnected.
pub(crate) fn send(stream: &mut TcpStream, status: &str, headers: &str, body: &[u8]) {
    let length = body.len();
    let head = format!("HTTP/1.1 {status}\r\nContent-Length: {length}\r\nConnection: close\r\n{headers}\r\n");
    let _ = stream.write_all(head.as_bytes()).and_then(|()| stream.write_all(body));
}

pub(crate) fn ok(stream: &mut TcpStream, body: &[u8]) {
    send(stream, "200 OK", "", body);
}

fn endless(stream: &mut TcpStream) {
    let head = "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n";
    let (mut sent, zeros) = (stream.write_all(head.as_bytes()), vec![b' '; 1 << 20]);
    while sent.is_ok() {
        sent = stream.write_all(&zeros);
    }
}

/// An image with one layer.
#[derive(Clone)]
pub(crate) struct Fake {
    pub(crate) manifest: Vec<u8>,
    config: Vec<u8>,
    pub(crate) layer: Vec<u8>,
}

impl Fake {
    /// `compressed` is the layer blob that the registry serves, and `claimed` is its size according to the
    /// manifest.
    fn new(content: &[u8], compressed: Vec<u8>, claimed: usize) -> Self {
        let config = json!({
            "architecture": "amd64", "os": "linux", "config": {},
            "rootfs": {"type": "layers", "diff_ids": [Digest::of(content)]},
        });
        let config = config.to_string().into_bytes();
        let blob = |kind: &str, bytes: &[u8], size: usize| json!({"mediaType": format!("application/vnd.oci.image.{kind}"), "digest": Digest::of(bytes), "size": size});
        let manifest = json!({
            "schemaVersion": 2,
            "config": blob("config.v1+json", &config, config.len()),
            "layers": [blob("layer.v1.tar+zstd", &compressed, claimed)],
        });
        Self { manifest: manifest.to_string().into_bytes(), config, layer: compressed }
    }

    pub(crate) fn of(content: &[u8]) -> Self {
        Self::new(content, content.to_vec(), content.len())
    }

    /// Responds like a well-behaved registry, but delegates layer requests to `layer`.
    pub(crate) fn respond(
        &self,
        request: &Request,
        stream: &mut TcpStream,
        layer: impl FnOnce(&mut TcpStream),
    ) {
        if request.path == "/v2/" {
            ok(stream, b"{}");
        } else if request.path.contains("/manifests/") {
            ok(stream, &self.manifest);
        } else if request.path.ends_with(Digest::of(&self.config).hex()) {
            ok(stream, &self.config);
        } else {
            layer(stream);
        }
    }
}

pub(crate) fn file(name: &str, size: usize) -> Vec<u8> {
    let mut archive = Builder::new(Vec::new());
    let mut header = Header::new_ustar();
    header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
    header.set_entry_type(EntryType::Regular);
    header.set_mode(0o644);
    header.set_uid(0);
    header.set_gid(0);
    header.set_size(size as u64);
    header.set_cksum();
    archive.append(&header, vec![b'x'; size].as_slice()).unwrap();
    archive.into_inner().unwrap()
}

/// Asserts the outcome of a pull, and that it leaves no temporary files.
pub(crate) fn check(address: SocketAddr, change: impl FnOnce(&mut Options), expected: Result<(), &str>) {
    run(change, |f| async {
        let provisioned = f.provision("c", &format!("{address}/evil:1")).await;
        match (provisioned, expected) {
            (Ok(_), Ok(())) => assert_eq!(f.layers(), 1),
            (Err(error), Err(expected)) => {
                assert!(error.contains(expected), "{error}");
                assert!(error.contains("failed to pull image '127.0.0.1:") && error.len() < 2000, "{error}");
                assert_eq!(f.layers(), 0);
            }
            (provisioned, expected) => panic!("{provisioned:?} instead of {expected:?}"),
        }
        assert!(is_empty(&f.options.store_dir.join("staging")));
        assert!(!f.directory.path().join("store/evil").exists());
        f
    });
}

fn short_timeout(options: &mut Options) {
    options.stall_timeout = Duration::from_millis(500);
}

fn pull_from_a_well_behaved_mock_succeeds() {
    let content = file("f", 10);
    let fake = Fake::of(&content);
    let address =
        serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &fake.layer)));
    check(address, |_| (), Ok(()));
    let compressed = zstd::encode_all(content.as_slice(), 1).unwrap();
    let fake = Fake::new(&content, compressed.clone(), compressed.len());
    let address =
        serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &fake.layer)));
    check(address, |_| (), Ok(()));
}

fn token_is_fetched_and_sent() {
    let fake = Fake::of(&file("f", 10));
    let address = serve(move |request, stream| {
        if request.path.starts_with("/token") {
            ok(stream, br#"{"token":"sesame"}"#);
        } else if request.head.contains("authorization: bearer sesame") {
            fake.respond(request, stream, |stream| ok(stream, &fake.layer));
        } else {
            let host = stream.local_addr().unwrap();
            let challenge = format!("WWW-Authenticate: Bearer realm=\"http://{host}/token\"\r\n");
            send(stream, "401 Unauthorized", &challenge, b"");
        }
    });
    check(address, |_| (), Ok(()));
}

fn full_disk_fails_a_pull_and_not_the_next_as_root() {
    let fake = Fake::of(&file("f", 200 << 10));
    let address =
        serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &fake.layer)));
    let name = format!("{address}/large:1");
    // No free space, too little to download the layer, and too little to unpack it.
    for free_bytes in [0, 100 << 10, 300 << 10] {
        let directory = tempfile::tempdir().unwrap();
        let Some(disk) = mesos_testing::SmallDisk::mount(directory.path(), 2) else { return };
        run(
            |options| options.store_dir = directory.path().join("store"),
            |f| async {
                std::fs::write(directory.path().join("room"), vec![1; free_bytes]).unwrap();
                disk.fill();
                std::fs::remove_file(directory.path().join("room")).unwrap();
                let error = f.provision("c", &name).await.unwrap_err();
                assert!(error.contains("No space left on device"), "{free_bytes}: {error}");
                assert_eq!((f.layers(), f.images().await.len()), (0, 0));
                assert!(is_empty(&f.options.store_dir.join("staging")));
                disk.free();
                let rootfs = f.provision("c", &name).await.unwrap().rootfs;
                assert!(std::fs::read(rootfs.join("f")).unwrap() == vec![b'x'; 200 << 10]);
                f
            },
        );
    }
}

fn pull_on_a_full_disk_removes_only_unused_images_as_root() {
    let [used, unused, new] = ["used", "unused", "new"].map(|name| {
        let fake = Fake::of(&file(name, if name == "unused" { 800 << 10 } else { 200 << 10 }));
        let address =
            serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &fake.layer)));
        format!("{address}/{name}:1")
    });
    let directory = tempfile::tempdir().unwrap();
    let Some(disk) = mesos_testing::SmallDisk::mount(directory.path(), 4) else { return };
    run(
        |options| options.store_dir = directory.path().join("store"),
        |f| async {
            f.provision("runs", &used).await.unwrap();
            f.provision("gone", &unused).await.unwrap();
            f.provisioner.destroy(&"gone".into()).await.unwrap();
            disk.fill();
            f.provision("next", &new).await.unwrap();
            let images = f.images().await;
            assert!(images.len() == 2 && images.contains(&used) && images.contains(&new), "{images:?}");
            assert!(!f.provisioner.remove_oldest().await.unwrap());
            f
        },
    );
}

fn unresponsive_registry_times_out() {
    let silent = |_: &Request, stream: &mut TcpStream| drop(stream.read(&mut [0]));
    let started = Instant::now();
    check(serve(silent), short_timeout, Err("did not respond within 500ms"));
    // The registry hangs only on the layer request.
    let fake = Fake::of(&file("f", 10));
    let address = serve(move |request, stream| {
        fake.respond(request, stream, |stream| drop(stream.read(&mut [0])));
    });
    check(address, short_timeout, Err("did not respond within 500ms"));
    assert!(started.elapsed() < Duration::from_secs(20));
}

fn slow_download_times_out() {
    let fake = Fake::of(&file("f", 10_000));
    let drip = |stream: &mut TcpStream| {
        let mut sent = stream.write_all(b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n");
        while sent.is_ok() {
            thread::sleep(Duration::from_millis(50));
            sent = stream.write_all(b"x");
        }
    };
    let address = serve(move |request, stream| fake.respond(request, stream, drip));
    check(address, |options| options.stall_timeout = Duration::from_secs(1), Err("the download stalled"));
}

fn redirect_loop_fails() {
    let turn = |request: &Request, stream: &mut TcpStream| {
        send(stream, "307 Temporary Redirect", &format!("Location: {}\r\n", request.path), b"");
    };
    check(serve(turn), |_| (), Err("redirect"));
}

fn little_memory(options: &mut Options) {
    options.limits.memory_max = 100 << 20;
}

fn endless_manifest_is_rejected() {
    let address = serve(|request, stream| match request.path.as_str() {
        "/v2/" => ok(stream, b"{}"),
        _ => endless(stream),
    });
    check(address, |_| (), Err("the manifest exceeds the limit"));
}

fn endless_token_is_rejected() {
    let address = serve(|request, stream| match request.path.as_str() {
        "/v2/" => {
            let host = stream.local_addr().unwrap();
            let challenge = format!("WWW-Authenticate: Bearer realm=\"http://{host}/token\"\r\n");
            send(stream, "401 Unauthorized", &challenge, b"");
        }
        _ => endless(stream),
    });
    check(address, |_| (), Err("the token exceeds the limit"));
}

fn manifest_that_exhausts_memory_kills_only_the_puller() {
    let manifest = format!("[{}0]", "[0],".repeat(1_000_000));
    check(serve(move |_, stream| ok(stream, manifest.as_bytes())), little_memory, Err("bytes of memory"));
}

fn challenge(stream: &mut TcpStream) {
    let host = stream.local_addr().unwrap();
    let header = format!("WWW-Authenticate: Bearer realm=\"http://{host}/token\",service=\"s\"\r\n");
    send(stream, "401 Unauthorized", &header, b"");
}

fn expired_token_is_replaced() {
    let (fake, valid) = (Fake::of(&file("f", 10)), AtomicUsize::new(0));
    let address = serve(move |request, stream| {
        let token = format!("t{}", valid.load(Ordering::SeqCst));
        if request.path == "/token?scope=repository%3aevil%3apull&service=s" {
            ok(stream, json!({ "access_token": token }).to_string().as_bytes());
        } else if request.head.contains(&format!("authorization: bearer {token}\r\n")) {
            // Each token is valid for one request.
            valid.fetch_add(1, Ordering::SeqCst);
            fake.respond(request, stream, |stream| ok(stream, &fake.layer));
        } else {
            challenge(stream);
        }
    });
    check(address, |_| (), Ok(()));
}

fn redirect_target_cannot_request_a_token() {
    let other = serve(|request, stream| match request.path.starts_with("/token") {
        true => send(stream, "403 Forbidden", "", b"the token service was called"),
        false => challenge(stream),
    });
    let address = serve(move |request, stream| match request.path.as_str() {
        "/v2/" => ok(stream, b"{}"),
        path => send(stream, "307 Temporary Redirect", &format!("Location: http://{other}{path}\r\n"), b""),
    });
    check(address, |_| (), Err("the registry denied access"));
}

fn credentials_follow_no_redirect_within_another_origin() {
    let fake = Fake::of(&file("f", 10));
    let layer = fake.layer.clone();
    let store = serve(move |request, stream| match request.path.as_str() {
        _ if request.head.contains("authorization:") => {
            send(stream, "400 Bad Request", "", b"got credentials")
        }
        "/first" => send(stream, "302 Found", "Location: /second\r\n", b""),
        _ => ok(stream, &layer),
    });
    let address = serve(move |request, stream| {
        if request.path.starts_with("/token") {
            ok(stream, br#"{"token":"sesame"}"#);
        } else if request.head.contains("authorization: bearer sesame") {
            let location = format!("Location: http://{store}/first\r\n");
            fake.respond(request, stream, |stream| send(stream, "307 Temporary Redirect", &location, b""));
        } else {
            challenge(stream);
        }
    });
    check(address, |_| (), Ok(()));
}

fn configuration_with_a_digest_mismatch_is_rejected() {
    let fake = Fake::of(&file("f", 10));
    let address = serve(move |request, stream| match request.path.contains("/blobs/") {
        true => ok(stream, &[&fake.config[..], b" "].concat()),
        false => fake.respond(request, stream, |_| ()),
    });
    check(address, |_| (), Err("digest mismatch for the image configuration"));
}

fn manifest_with_a_digest_mismatch_is_rejected() {
    let fake = Fake::of(&file("f", 10));
    let address = serve(move |request, stream| {
        if request.path.contains("/manifests/") {
            let other = format!("Docker-Content-Digest: {}\r\n", Digest::of(b"other"));
            return send(stream, "200 OK", &other, &fake.manifest);
        }
        fake.respond(request, stream, |stream| ok(stream, &fake.layer));
    });
    check(address, |_| (), Err("as reported by the registry"));
    run(
        |_| (),
        |f| async {
            let by_digest = format!("{address}/evil@{}", Digest::of(b"wanted"));
            let error = f.provision("c", &by_digest).await.unwrap_err();
            assert!(error.contains("digest") || error.contains("as reported by the registry"), "{error}");
            f
        },
    );
}

fn layer_with_a_digest_mismatch_is_rejected() {
    let content = file("f", 10);
    let fake = Fake::of(&content);
    let mut other = content.clone();
    other[600] = b'y';
    let address = serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &other)));
    check(address, |_| (), Err(": digest mismatch: expected sha256:"));
    // The layer matches the manifest but not the configuration.
    let fake = Fake::new(b"other", content.clone(), content.len());
    let address =
        serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &fake.layer)));
    check(address, |_| (), Err("layer content digest mismatch"));
}

fn size_mismatch_is_detected() {
    let content = file("f", 10);
    let fake = Fake::new(&content, content.clone(), content.len() - 1);
    let address =
        serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &fake.layer)));
    check(address, |_| (), Err("the manifest specifies 2047 bytes, but the registry reports 2048"));
    // The registry sends more than the manifest specifies, without a `Content-Length`.
    let fake = Fake::of(&content);
    let address = serve(move |request, stream| fake.respond(request, stream, endless));
    check(address, |_| (), Err("the registry sent more data than expected"));
}

fn interrupted_download_is_resumed() {
    let content = file("f", 3_000_000);
    let fake = Fake::of(&content);
    let offsets = Arc::new(Mutex::new(Vec::new()));
    let (seen, length) = (Arc::clone(&offsets), content.len());
    let address = serve(move |request, stream| {
        fake.respond(request, stream, |stream| {
            seen.lock().unwrap().push(request.offset);
            let rest = &fake.layer[request.offset..];
            let range = format!("Content-Range: bytes {}-{}/{length}\r\n", request.offset, length - 1);
            let head =
                format!("HTTP/1.1 206 Partial Content\r\nContent-Length: {}\r\n{range}\r\n", rest.len());
            // Send a million bytes, then drop the connection.
            let _ = stream.write_all(head.as_bytes());
            let _ = stream.write_all(&rest[..rest.len().min(1_000_000)]);
        });
    });
    check(address, |_| (), Ok(()));
    let offsets = offsets.lock().unwrap();
    assert!(offsets.len() >= 4 && offsets.windows(2).all(|pair| pair[0] < pair[1]), "{offsets:?}");
}

/// A registry that served the wrong content for a digest has left a partial download that is larger than the
/// layer.
fn oversized_partial_download_is_discarded() {
    let fake = Fake::of(&file("f", 10));
    let name = Digest::of(&fake.layer).hex().to_owned();
    let address = serve(move |request, stream| {
        fake.respond(request, stream, |stream| match request.offset {
            0 => ok(stream, &fake.layer),
            _ => send(stream, "416 Range Not Satisfiable", "", b""),
        });
    });
    run(
        |_| (),
        |f| async {
            std::fs::write(f.options.store_dir.join("downloads").join(name), [b'x'; 5000]).unwrap();
            f.provision("c", &format!("{address}/decent:1")).await.unwrap();
            f
        },
    );
}

fn decompression_bomb_hits_the_limit() {
    let content = file("f", 20_000_000);
    let compressed = zstd::encode_all(content.as_slice(), 1).unwrap();
    assert!(compressed.len() < 10_000);
    let fake = Fake::new(&content, compressed.clone(), compressed.len());
    let address =
        serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &fake.layer)));
    check(
        address,
        |options| options.limits.bytes_max = 1_000_000,
        Err("the unpacked image exceeds the limit of 1000000 bytes"),
    );
}

fn layer_with_path_traversal_is_rejected() {
    let fake = Fake::of(&file("../../../../../evil", 10));
    let address =
        serve(move |request, stream| fake.respond(request, stream, |stream| ok(stream, &fake.layer)));
    check(address, |_| (), Err("rejected layer entry '../../../../../evil': the path contains '..'"));
}
