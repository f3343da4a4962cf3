//! Compression of request and response bodies.

use std::io::{Read, Write};
use std::path::PathBuf;

use flate2::Compression;
use flate2::read::GzDecoder;
use flate2::write::GzEncoder;
use libprocess::http::{Limits, Route, files};
use libprocess::{Context, Node, Process};

use super::support::{Raw, Server};

async fn post_compressed(raw: &mut Raw, body: &[u8]) -> (String, Vec<u8>) {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(body).unwrap();
    let compressed = encoder.finish().unwrap();
    let head = format!(
        "POST /echo HTTP/1.1\r\nHost: h\r\nContent-Encoding: gzip\r\nContent-Length: {}\r\n\r\n",
        compressed.len()
    );
    let (head, body) = raw.ask([head.as_bytes(), &compressed].concat()).await;
    (head.status, body)
}

#[tokio::test]
async fn bodies_from_1024_bytes_are_compressed_if_the_client_accepts_gzip() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    for (length, accept, compressed) in [
        (1023, "gzip", false),
        (1024, "deflate, GZIP", true),
        (200_000, "*", true),
        (1024, "gzip;q=0", false),
        (1024, "", false),
    ] {
        let request = format!("GET /len?n={length} HTTP/1.1\r\nHost: h\r\nAccept-Encoding: {accept}\r\n\r\n");
        let (head, body) = raw.ask(request).await;
        assert_eq!(head.header("content-encoding"), compressed.then_some("gzip"), "{length} for {accept}");
        let mut text = String::new();
        if compressed {
            assert!(body.len() < 1024);
            assert_eq!(head.header("vary"), Some("Accept-Encoding"));
            GzDecoder::new(&body[..]).read_to_string(&mut text).unwrap();
        } else {
            text = String::from_utf8(body).unwrap();
        }
        assert_eq!(text, "x".repeat(length));
    }
}

struct Pages(PathBuf);

impl Process for Pages {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.serve_with(Route::new("app").directory(), files("app", &self.0));
    }
}

#[tokio::test]
async fn range_is_not_compressed_and_compressed_file_has_a_weak_etag() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("a.txt"), "0123456789".repeat(500)).unwrap();
    let node = Node::builder().start().await.unwrap();
    node.spawn_as("pages", Pages(dir.path().to_owned())).unwrap();
    let mut raw = Raw::to(node.address()).await;
    let mut ask = async |more: &str| {
        raw.ask(format!("GET /pages/app/a.txt HTTP/1.1\r\nHost: h\r\nAccept-Encoding: gzip\r\n{more}\r\n"))
            .await
    };
    let (part, body) = ask("Range: bytes=1-2000\r\n").await;
    assert_eq!((part.header("content-encoding"), body.len()), (None, 2000));
    let strong = part.header("etag").unwrap().to_owned();
    let (whole, _) = ask("").await;
    assert_eq!(whole.header("content-encoding"), Some("gzip"));
    assert_eq!(whole.header("etag").unwrap(), format!("W/{strong}"));
    node.shutdown().await;
}

#[tokio::test]
async fn streams_are_never_compressed() {
    let server = Server::start().await;
    let mut raw = server.raw().await;
    raw.send("GET /large-stream HTTP/1.1\r\nHost: h\r\nAccept-Encoding: gzip\r\n\r\n").await;
    assert_eq!(raw.head().await.header("content-encoding"), None);
    for _ in 0..3000 {
        assert_eq!(raw.chunk().await, b"x");
    }
    assert_eq!(raw.chunk().await, b"");
}

#[tokio::test]
async fn decompressed_request_size_is_limited() {
    let mut limits = Limits::default();
    limits.request_bytes_max = 1 << 20;
    let server = Server::with(limits).await;
    let mut raw = server.raw().await;
    let (status, body) = post_compressed(&mut raw, &vec![b'z'; 1 << 20]).await;
    assert_eq!((status.as_str(), body.len()), ("200 OK", (1 << 20) + 2));
    let (status, _) = post_compressed(&mut raw, &vec![b'z'; (1 << 20) + 1]).await;
    assert_eq!(status, "413 Payload Too Large");
    raw.assert_kept_open().await;
}
