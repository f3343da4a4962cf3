mod cached;
#[cfg(unix)]
mod ftp;
#[cfg(unix)]
mod hadoop;
#[cfg(unix)]
mod proxies;
#[cfg(unix)]
mod tls;

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
#[cfg(unix)]
use std::os::unix::fs::symlink;
use std::thread;
use std::time::Duration;

use stout::error::chain;
use tempfile::TempDir;

use super::*;

const SHA256_OF_ABC: &str = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
const SHA512_OF_ABC: &str = "ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a\
                             2192992a274fc1a836ba3c23a3feebbd454d4423643ce80e2a9ac94fa54ca49f";

/// Starts a mock HTTP server that calls the handler with the path of each request.
fn serve(handler: impl Fn(&str, &mut TcpStream) + Send + Sync + 'static) -> SocketAddr {
    serve_heads(move |head, stream| handler(head.split(' ').nth(1).unwrap_or_default(), stream))
}

/// Starts a mock HTTP server that calls the handler with the head of each request.
fn serve_heads(handler: impl Fn(&str, &mut TcpStream) + Send + Sync + 'static) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let handler = std::sync::Arc::new(handler);
    // Each test has its own server, which runs until the test process exits.
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let handler = handler.clone();
            thread::spawn(move || {
                let mut head = Vec::new();
                let mut byte = [0];
                while !head.ends_with(b"\r\n\r\n") && stream.read(&mut byte).is_ok_and(|count| count > 0) {
                    head.push(byte[0]);
                }
                handler(&String::from_utf8_lossy(&head), &mut stream);
            });
        }
    });
    address
}

fn respond_with(stream: &mut TcpStream, status: &str, headers: &str, body: &[u8]) {
    let head =
        format!("HTTP/1.1 {status}\r\nContent-Length: {}\r\nConnection: close\r\n{headers}\r\n", body.len());
    // In some tests the client has already disconnected.
    let _ = stream.write_all(head.as_bytes()).and_then(|()| stream.write_all(body));
}

struct Sandbox(TempDir);

impl Sandbox {
    fn new() -> Self {
        Self(TempDir::new().unwrap())
    }

    fn plan(&self, uris: Vec<Uri>) -> FetchPlan {
        FetchPlan { proxies: Proxies::default(), ..FetchPlan::new(uris, self.0.path()) }
    }

    async fn fetch(&self, uris: Vec<Uri>) -> Result<(), String> {
        let plan = self.plan(uris);
        fetch(&plan, None, |_| {}).await.map_err(|error| chain(&error))
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.path().join(name)).unwrap()
    }

    #[cfg(unix)]
    fn mode(&self, name: &str) -> u32 {
        mesos_os::mode(&self.0.path().join(name).metadata().unwrap()) & 0o7777
    }
}

fn uri(value: impl std::fmt::Display) -> Uri {
    Uri { value: value.to_string(), ..Default::default() }
}

fn tarball(name: &str, content: &str) -> Vec<u8> {
    let mut builder = tar::Builder::new(Vec::new());
    let mut header = tar::Header::new_gnu();
    header.set_size(content.len() as u64);
    header.set_mode(0o644);
    header.set_cksum();
    builder.append_data(&mut header, name, content.as_bytes()).unwrap();
    builder.into_inner().unwrap()
}

#[cfg(unix)]
#[tokio::test]
async fn local_file_is_copied_and_made_executable_on_request() {
    let source = TempDir::new().unwrap();
    let file = source.path().join("run");
    fs::write(&file, "#!/bin/sh").unwrap();
    let sandbox = Sandbox::new();
    let executable =
        Uri { executable: Some(true), output_file: Some("bin/go".into()), ..uri(file.display()) };
    let plain = uri(format!("file://{}", file.display()));
    sandbox.fetch(vec![plain, executable]).await.unwrap();
    assert_eq!((sandbox.read("run"), sandbox.mode("run")), ("#!/bin/sh".into(), 0o644));
    assert_eq!((sandbox.read("bin/go"), sandbox.mode("bin/go")), ("#!/bin/sh".into(), 0o755));
}

#[tokio::test]
async fn relative_path_is_looked_up_in_frameworks_home() {
    let home = TempDir::new().unwrap();
    fs::write(home.path().join("f"), "here").unwrap();
    let sandbox = Sandbox::new();
    let mut plan = sandbox.plan(vec![uri("f")]);
    plan.options.frameworks_home = Some(home.path().to_owned());
    fetch(&plan, None, |_| {}).await.unwrap();
    assert_eq!(sandbox.read("f"), "here");
}

#[tokio::test]
async fn archive_is_extracted_and_kept_unless_extraction_is_disabled() {
    let source = TempDir::new().unwrap();
    let archive = source.path().join("a.tar");
    fs::write(&archive, tarball("inside", "text")).unwrap();
    let (first, second) = (Sandbox::new(), Sandbox::new());
    first.fetch(vec![uri(archive.display())]).await.unwrap();
    assert_eq!(first.read("inside"), "text");
    assert!(first.0.path().join("a.tar").exists());
    second.fetch(vec![Uri { extract: Some(false), ..uri(archive.display()) }]).await.unwrap();
    assert!(!second.0.path().join("inside").exists());
}

#[cfg(unix)]
#[tokio::test]
async fn missing_file_error_has_the_path_and_cause() {
    let error = Sandbox::new().fetch(vec![uri("/no/such/file")]).await.unwrap_err();
    assert!(error.starts_with("failed to fetch '/no/such/file': cannot copy /no/such/file to "), "{error}");
    assert!(error.ends_with("No such file or directory (os error 2)"), "{error}");
    let error = Sandbox::new().fetch(vec![uri("/dev/zero")]).await.unwrap_err();
    assert!(error.ends_with("not a regular file"), "{error}");
}

#[cfg(unix)]
#[tokio::test]
async fn output_does_not_follow_a_link_out_of_the_sandbox() {
    let (outside, sandbox) = (TempDir::new().unwrap(), Sandbox::new());
    let file = outside.path().join("file");
    fs::write(&file, "precious").unwrap();
    symlink(outside.path(), sandbox.0.path().join("way")).unwrap();
    symlink(&file, sandbox.0.path().join("hosts")).unwrap();
    let through = Uri { output_file: Some("way/file".into()), ..uri("/etc/hosts") };
    let error = sandbox.fetch(vec![through]).await.unwrap_err();
    assert!(error.contains("symbolic link"), "{error}");
    sandbox.fetch(vec![uri("/etc/hosts")]).await.unwrap();
    assert_eq!(fs::read_to_string(&file).unwrap(), "precious");
}

#[tokio::test]
async fn download_follows_redirects_and_extracts() {
    let archive = tarball("inside", "from afar");
    let address = serve(move |path, stream| match path {
        "/a.tar?x=1" => respond_with(stream, "302 Found", "Location: b/c\r\n", b""),
        "/b/c" => respond_with(stream, "307 Temporary Redirect", "Location: /d\r\n", b""),
        "/d" => respond_with(stream, "200 OK", "", &archive),
        _ => respond_with(stream, "500 Wrong", "", b""),
    });
    let sandbox = Sandbox::new();
    sandbox.fetch(vec![uri(format!("http://{address}/a.tar?x=1"))]).await.unwrap();
    assert_eq!(sandbox.read("inside"), "from afar");
    assert!(sandbox.0.path().join("a.tar").exists());
}

#[tokio::test]
async fn bad_status_or_redirect_is_reported() {
    let address = serve(|path, stream| match path {
        "/loop" => respond_with(stream, "302 Found", "Location: /loop\r\n", b""),
        "/file" => respond_with(stream, "302 Found", "Location: file:///x\r\n", b""),
        "/204" => respond_with(stream, "204 No Content", "", b""),
        _ => respond_with(stream, "404 Not Found", "", b"no"),
    });
    for (path, text) in [
        ("missing", "the server responded with status 404, expected 200"),
        ("204", "the server responded with status 204, expected 200"),
        ("loop", "the server redirected more than 50 times"),
        ("file", "the server redirected to 'file:///x', which is not an HTTP or FTP URL"),
    ] {
        let uri = uri(format!("http://{address}/{path}"));
        let expected = format!("failed to fetch '{}': {text}", uri.value);
        assert_eq!(Sandbox::new().fetch(vec![uri]).await.unwrap_err(), expected);
    }
}

#[tokio::test]
async fn truncated_transfer_is_an_error() {
    let address = serve(|_, stream| {
        let _ = stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhalf");
    });
    let error = Sandbox::new().fetch(vec![uri(format!("http://{address}/x"))]).await.unwrap_err();
    assert!(error.starts_with(&format!("failed to fetch 'http://{address}/x': ")), "{error}");
}

#[tokio::test]
async fn unreachable_server_is_an_error_with_the_cause() {
    // A bound socket that is not listening reserves the port and refuses connections.
    let closed = tokio::net::TcpSocket::new_v4().unwrap();
    closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let address = closed.local_addr().unwrap();
    let error = Sandbox::new().fetch(vec![uri(format!("http://{address}/x"))]).await.unwrap_err();
    assert!(error.contains("Connection refused"), "{error}");
}

#[tokio::test]
async fn stalled_download_times_out() {
    let address = serve(|path, stream| {
        if path == "/half" {
            let _ = stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhalf");
        }
        let _ = stream.read(&mut [0]);
    });
    for path in ["half", "nothing"] {
        let sandbox = Sandbox::new();
        let mut plan = sandbox.plan(vec![uri(format!("http://{address}/{path}"))]);
        plan.options.stall_timeout = Duration::from_millis(200);
        let error = fetch(&plan, None, |_| {}).await.unwrap_err();
        assert!(
            matches!(error.source, ItemError::Download(download::DownloadError::Stalled(_))),
            "{error:?}"
        );
    }
}

#[tokio::test]
async fn nothing_is_fetched_when_one_uri_is_invalid() {
    let sandbox = Sandbox::new();
    let error = sandbox.fetch(vec![uri("/etc/hosts"), uri("ftp://h")]).await.unwrap_err();
    assert!(error.contains("no path"), "{error}");
    assert_eq!(fs::read_dir(sandbox.0.path()).unwrap().count(), 0);
}

#[tokio::test]
async fn names_need_not_be_ascii() {
    let address = serve(|path, stream| match path {
        "/%41/gr%C3%BC%C3%9F%20dich.tar" => respond_with(stream, "302 Found", "Location: /é\r\n", b""),
        "/%C3%A9" => respond_with(stream, "200 OK", "", &tarball("日本/語", "text")),
        _ => respond_with(stream, "404 Not Found", "", b""),
    });
    let sandbox = Sandbox::new();
    let local = uri(sandbox.0.path().join("日本/語").display());
    let renamed = Uri { output_file: Some("ø/å".into()), ..local };
    sandbox.fetch(vec![uri(format!("http://{address}/%41/grüß dich.tar")), renamed]).await.unwrap();
    assert!(sandbox.0.path().join("grüß dich.tar").exists());
    assert_eq!(sandbox.read("ø/å"), "text");
}

#[tokio::test]
async fn output_file_determines_the_archive_format() {
    let address = serve(|_, stream| respond_with(stream, "200 OK", "", &tarball("inside", "text")));
    let sandbox = Sandbox::new();
    let named = Uri { output_file: Some("in/a.tar".into()), ..uri(format!("http://{address}/get?id=1")) };
    sandbox.fetch(vec![named]).await.unwrap();
    assert_eq!(sandbox.read("inside"), "text");
}

#[tokio::test]
async fn file_is_kept_only_if_its_checksum_matches() {
    let address = serve(|path, stream| respond_with(stream, "200 OK", "", &path.as_bytes()[1..]));
    for checksum in [format!("sha256={SHA256_OF_ABC}"), format!("sha512={SHA512_OF_ABC}").to_uppercase()] {
        let sandbox = Sandbox::new();
        let uris = ["abc", "abd"].map(|name| uri(format!("http://{address}/{name}#{checksum}")));
        let error = sandbox.fetch(uris.into()).await.unwrap_err();
        assert!(error.contains("/abd#") && error.contains("checksum mismatch: expected"), "{error}");
        assert_eq!(sandbox.read("abc"), "abc");
        assert!(!sandbox.0.path().join("abd").exists());
    }
}

#[tokio::test]
async fn credentials_go_only_to_their_server_and_are_never_shown() {
    let echo = |head: &str, stream: &mut TcpStream| {
        let login = head.lines().find_map(|line| line.strip_prefix("Authorization: "));
        respond_with(stream, "200 OK", "", login.unwrap_or("none").as_bytes());
    };
    let other = serve_heads(echo);
    let address = serve_heads(move |head, stream| {
        let own = stream.local_addr().unwrap();
        match head.split(' ').nth(1).unwrap() {
            "/same" => respond_with(stream, "302 Found", &format!("Location: http://{own}/direct\r\n"), b""),
            "/other" => respond_with(stream, "302 Found", &format!("Location: http://{other}/x\r\n"), b""),
            "/direct" => echo(head, stream),
            _ => respond_with(stream, "404 Not Found", "", b""),
        }
    });
    let sandbox = Sandbox::new();
    let uris = ["direct", "same", "other", "missing"]
        .map(|name| uri(format!("http://me:s%40cret@{address}/{name}")));
    let mut log = String::new();
    let error =
        fetch(&sandbox.plan(uris.into()), None, |event| log += &format!("{event:?}")).await.unwrap_err();
    let basic = "Basic bWU6c0BjcmV0";
    assert_eq!(["direct", "same", "other"].map(|name| sandbox.read(name)), [basic, basic, "none"]);
    assert!(chain(&error).starts_with(&format!("failed to fetch 'http://***@{address}/missing'")));
    assert!(!format!("{log} {error:?}").contains("cret"), "{log}");
}
