//! Static file serving.

pub(super) mod range;

use std::fs::{File, Metadata};
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use bytes::Bytes;
use hyper::header::{
    ACCEPT_RANGES, CONTENT_RANGE, CONTENT_TYPE, ETAG, HeaderValue, IF_NONE_MATCH, IF_RANGE, RANGE,
    X_CONTENT_TYPE_OPTIONS,
};
use hyper::{Method, StatusCode};
use range::RangeSelection;

use super::{Reply, Request, Response, pipe, target};
use crate::os;

/// Files up to this size are sent in one buffer, with a `Content-Length`.
const WHOLE_BYTES_MAX: u64 = 1 << 20;

/// The read size for larger files, which is also the most that is buffered per client.
const CHUNK_BYTES: usize = 64 << 10;

/// Returns a handler for [`Context::serve_with`](crate::Context::serve_with) that serves the files under
/// `root`, or `root` itself if it is a file. `route` is the path of the [`Route`](super::Route), which should
/// be marked as a [directory](super::Route::directory).
///
/// A request for a directory returns its `index.html`. If the path lacks a trailing slash, the client is
/// first redirected to add one, so that relative links in the page resolve correctly. The content type is
/// derived from the file extension. Single byte ranges, `If-None-Match` and `If-Range` are supported. Paths
/// that escape `root`, through `..` or a symbolic link, return 404.
///
/// ```
/// use libprocess::http::{Route, files};
/// use libprocess::{Context, Process};
///
/// struct Ui;
///
/// impl Process for Ui {
///     fn initialize(&mut self, cx: &mut Context<Self>) {
///         let app = Route::new("app").directory().help("Serves the web UI.");
///         cx.serve_with(app, files("app", "/usr/share/cluster/ui"));
///     }
/// }
/// ```
pub fn files(route: &str, root: impl Into<PathBuf>) -> impl Fn(Request) -> Reply + Send + Sync + 'static {
    let route = route.trim_matches('/').to_owned();
    let root = Arc::new(root.into());
    move |request| {
        if request.method != Method::GET && request.method != Method::HEAD {
            return Response::method_not_allowed(&["GET", "HEAD"], &request.method).into();
        }
        let below = request.rest.trim_start_matches('/').strip_prefix(&route).unwrap_or_default().to_owned();
        let root = Arc::clone(&root);
        Reply::later(async move {
            let served = crate::run_blocking(move || serve_path(&root, &below, &request)).await;
            served.unwrap_or_else(|_| Response::internal_server_error("failed to read the file"))
        })
    }
}

fn serve_path(root: &Path, below: &str, request: &Request) -> Response {
    match find(root, below) {
        Ok(Lookup::File(found)) => {
            let (path, file, metadata) = *found;
            respond(&path, file, &metadata, request)
        }
        Ok(Lookup::Directory) => {
            // The `./` prefix keeps the redirect relative, whatever characters the name contains.
            let name = request.path.rsplit('/').next().unwrap_or_default();
            Response::temporary_redirect(&format!("./{name}/"))
        }
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
            Response::forbidden("permission denied")
        }
        // Running out of file descriptors does not mean that the file is missing.
        Err(error) if os::is_out_of_files(&error) => {
            Response::service_unavailable("too many open files; try again later")
        }
        Err(_) => Response::not_found(),
    }
}

enum Lookup {
    File(Box<(PathBuf, File, Metadata)>),
    /// A directory that was requested without a trailing slash.
    Directory,
}

/// Resolves a path relative to `root`.
fn find(root: &Path, below: &str) -> io::Result<Lookup> {
    let root = root.canonicalize()?;
    let below = target::decode(below).map_err(io::Error::other)?;
    let relative = Path::new(below.trim_matches('/'));
    if !relative.components().all(|part| matches!(part, Component::Normal(_))) {
        return Err(io::ErrorKind::NotFound.into());
    }
    let top = relative.is_empty();
    let mut path = if top { root.clone() } else { root.join(relative) }.canonicalize()?;
    let is_directory = path.is_dir();
    if is_directory {
        path = path.join("index.html").canonicalize()?;
    }
    // Reject paths outside the root, and files requested with a trailing slash.
    if !path.starts_with(&root) || (below.ends_with('/') && !is_directory) {
        return Err(io::ErrorKind::NotFound.into());
    }
    if is_directory && !below.ends_with('/') {
        return Ok(Lookup::Directory);
    }
    let file = os::open_nonblocking(&path)?;
    let metadata = file.metadata()?;
    // Reading a FIFO or a device might never end.
    if !metadata.is_file() {
        return Err(io::ErrorKind::NotFound.into());
    }
    Ok(Lookup::File(Box::new((path, file, metadata))))
}

fn respond(path: &Path, file: File, metadata: &Metadata, request: &Request) -> Response {
    let tag = entity_tag(metadata);
    let is_current = |name| request.headers.get(name).is_some_and(|tags| names_tag(tags, &tag));
    let response = |status| Response::new(status).with_header(ETAG, &tag).with_header(ACCEPT_RANGES, "bytes");
    if is_current(IF_NONE_MATCH) {
        return response(StatusCode::NOT_MODIFIED);
    }
    let length = metadata.len();
    let range = request.headers.get(RANGE).and_then(|range| range.to_str().ok());
    // A weak tag was sent with the compressed file, so it cannot validate a range.
    let fits = request.headers.get(IF_RANGE).is_none_or(|known| known.as_bytes() == tag.as_bytes());
    let (response, from, to) = match range::select(range.filter(|_| fits), length) {
        RangeSelection::All => (response(StatusCode::OK), 0, length),
        RangeSelection::Part { from, to } => {
            let range = format!("bytes {from}-{}/{length}", to - 1);
            (response(StatusCode::PARTIAL_CONTENT).with_header(CONTENT_RANGE, range), from, to)
        }
        RangeSelection::Nothing => {
            let range = format!("bytes */{length}");
            return response(StatusCode::RANGE_NOT_SATISFIABLE).with_header(CONTENT_RANGE, range);
        }
    };
    let response = response
        .with_header(CONTENT_TYPE, media_type(path))
        // Prevent MIME sniffing, which could treat an image as an HTML page.
        .with_header(X_CONTENT_TYPE_OPTIONS, "nosniff");
    send(response, file, from, to - from, request.method == Method::HEAD)
}

fn send(mut response: Response, mut file: File, from: u64, length: u64, only_head: bool) -> Response {
    if let Err(error) = file.seek(SeekFrom::Start(from)) {
        return Response::internal_server_error(format!("failed to read the file: {error}"));
    }
    let mut rest = file.take(length);
    if length <= WHOLE_BYTES_MAX {
        let mut bytes = Vec::new();
        return match rest.read_to_end(&mut bytes) {
            Ok(_) => {
                response.body = bytes.into();
                response
            }
            Err(error) => Response::internal_server_error(format!("failed to read the file: {error}")),
        };
    }
    let (writer, reader) = pipe(CHUNK_BYTES);
    response.body = super::Body::Stream(reader);
    if only_head {
        return response;
    }
    tokio::spawn(async move {
        loop {
            let read = crate::run_blocking(move || {
                let mut chunk = vec![0; CHUNK_BYTES];
                let read = rest.read(&mut chunk);
                (
                    rest,
                    read.map(|count| {
                        chunk.truncate(count);
                        Bytes::from(chunk)
                    }),
                )
            });
            match read.await {
                Ok((_, Ok(chunk))) if chunk.is_empty() => return writer.close(),
                Ok((left, Ok(chunk))) => {
                    rest = left;
                    if !writer.write(chunk) {
                        return;
                    }
                    writer.drained().await;
                }
                Ok((_, Err(error))) => return writer.fail(format!("failed to read the file: {error}")),
                Err(_) => return writer.fail("failed to read the file"),
            }
        }
    });
    response
}

/// Returns an entity tag derived from the file's modification time and size.
fn entity_tag(metadata: &Metadata) -> String {
    let modified = metadata.modified().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    format!("\"{:x}-{:x}\"", modified.unwrap_or_default().as_nanos(), metadata.len())
}

fn names_tag(tags: &HeaderValue, tag: &str) -> bool {
    let Ok(tags) = tags.to_str() else { return false };
    tags.split(',').map(str::trim).any(|known| known == "*" || known.trim_start_matches("W/") == tag)
}

/// Returns the media type for a file's extension.
fn media_type(path: &Path) -> &'static str {
    let extension = path.extension().and_then(|extension| extension.to_str()).unwrap_or_default();
    match extension.to_ascii_lowercase().as_str() {
        "html" | "htm" => "text/html; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "json" | "map" => "application/json",
        "txt" | "log" | "md" => "text/plain; charset=utf-8",
        "xml" => "application/xml",
        "csv" => "text/csv; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "jpg" | "jpeg" => "image/jpeg",
        "gif" => "image/gif",
        "ico" => "image/x-icon",
        "webp" => "image/webp",
        "woff" => "font/woff",
        "woff2" => "font/woff2",
        "ttf" => "font/ttf",
        "wasm" => "application/wasm",
        "pdf" => "application/pdf",
        "gz" | "tgz" => "application/gzip",
        "tar" => "application/x-tar",
        "zip" => "application/zip",
        _ => "application/octet-stream",
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;
    use crate::http::Body;

    async fn ask(
        handler: &impl Fn(Request) -> Reply,
        path: &str,
        headers: &[(&'static str, &str)],
    ) -> Response {
        let mut request = Request::get(path);
        for (name, value) in headers {
            request.headers.insert(*name, value.parse().unwrap());
        }
        match handler(request) {
            Reply::Now(response) => response,
            Reply::Later(response) => response.await,
        }
    }

    fn text(response: &Response) -> &str {
        std::str::from_utf8(response.body.full().unwrap_or_default()).unwrap()
    }

    fn header<'a>(response: &'a Response, name: &str) -> &'a str {
        response.headers[name].to_str().unwrap()
    }

    #[cfg(unix)]
    fn site() -> tempfile::TempDir {
        let dir = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(dir.path().join("site/sub dir")).unwrap();
        std::fs::write(dir.path().join("site/index.html"), "<p>start").unwrap();
        std::fs::write(dir.path().join("site/sub dir/a.txt"), "0123456789").unwrap();
        std::fs::write(dir.path().join("secret"), "secret").unwrap();
        std::os::unix::fs::symlink(dir.path().join("secret"), dir.path().join("site/link")).unwrap();
        std::os::unix::fs::symlink("sub dir/a.txt", dir.path().join("site/inner")).unwrap();
        dir
    }

    #[tokio::test]
    async fn files_are_served_by_path_and_directories_by_their_index() {
        let dir = site();
        let handler = files("/app/", dir.path().join("site"));
        for path in ["/ui/app/", "/ui/app//", "/ui/app/index.html"] {
            let response = ask(&handler, path, &[]).await;
            assert_eq!(
                (text(&response), header(&response, "content-type")),
                ("<p>start", "text/html; charset=utf-8")
            );
        }
        assert_eq!(text(&ask(&handler, "/ui/app/sub%20dir/a.txt", &[]).await), "0123456789");
        assert_eq!(text(&ask(&handler, "/ui/app/inner", &[]).await), "0123456789");
        std::fs::write(dir.path().join("site/sub dir/index.html"), "<p>sub").unwrap();
        for (path, location) in [("//ui/app", "./app/"), ("/ui/app/sub%20dir", "./sub%20dir/")] {
            let response = ask(&handler, path, &[]).await;
            assert_eq!((response.status.as_u16(), header(&response, "location")), (307, location), "{path}");
        }
        assert_eq!(text(&ask(&handler, "/ui/app/sub%20dir/", &[]).await), "<p>sub");
        assert_eq!(ask(&handler, "/ui/app/index.html/", &[]).await.status, StatusCode::NOT_FOUND);
        let one = files("one", dir.path().join("site/index.html"));
        assert_eq!(text(&ask(&one, "/ui/one", &[]).await), "<p>start");
    }

    #[tokio::test]
    async fn paths_outside_the_root_are_not_found() {
        let dir = site();
        let handler = files("app", dir.path().join("site"));
        for path in [
            "app/../secret",
            "app/%2e%2e/secret",
            "app/link",
            "app/sub%20dir",
            "app/none",
            "app/a%00b",
            "app/%ff",
        ] {
            let response = ask(&handler, &format!("/ui/{path}"), &[]).await;
            assert_eq!(response.status, StatusCode::NOT_FOUND, "{path}");
        }
        let Reply::Now(response) = handler(Request::post("/ui/app", "")) else { panic!("later") };
        assert_eq!(response.status, StatusCode::METHOD_NOT_ALLOWED);
    }

    #[tokio::test]
    async fn range_and_conditional_requests_are_supported() {
        let dir = site();
        let handler = files("app", dir.path().join("site"));
        let path = "/ui/app/sub%20dir/a.txt";
        let part = ask(&handler, path, &[("range", "bytes=2-4")]).await;
        assert_eq!((part.status, text(&part)), (StatusCode::PARTIAL_CONTENT, "234"));
        assert_eq!(header(&part, "content-range"), "bytes 2-4/10");
        let beyond = ask(&handler, path, &[("range", "bytes=10-")]).await;
        assert_eq!(beyond.status, StatusCode::RANGE_NOT_SATISFIABLE);
        assert_eq!(header(&beyond, "content-range"), "bytes */10");
        let tag = header(&part, "etag").to_owned();
        assert_eq!(ask(&handler, path, &[("if-none-match", &tag)]).await.status, StatusCode::NOT_MODIFIED);
        let (old, weak) = ("\"old\"".to_owned(), format!("W/{tag}"));
        for (known, expected) in
            [(&tag, StatusCode::PARTIAL_CONTENT), (&old, StatusCode::OK), (&weak, StatusCode::OK)]
        {
            let response = ask(&handler, path, &[("range", "bytes=2-4"), ("if-range", known)]).await;
            assert_eq!(response.status, expected, "{known}");
        }
    }

    #[tokio::test]
    async fn large_file_is_streamed() {
        let dir = site();
        let content: Vec<u8> = (0..3 << 20).map(|byte| (byte % 251) as u8).collect();
        std::fs::write(dir.path().join("site/long"), &content).unwrap();
        let handler = files("app", dir.path().join("site"));
        let response = ask(&handler, "/ui/app/long", &[("range", "bytes=1-")]).await;
        let Body::Stream(mut reader) = response.body else { panic!("no stream") };
        let mut read = Vec::new();
        while let Some(chunk) = reader.read().await {
            read.extend_from_slice(&chunk.unwrap());
        }
        assert_eq!(read, content[1..]);
    }
}
