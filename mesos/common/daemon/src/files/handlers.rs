//! HTTP handlers for `/files`.

use std::fs::File;
use std::io::Read;

use bytes::Bytes;
use libprocess::http::{Operation, Reply, Request, Response, Route, Writer, pipe};
use libprocess::{Context, Node};
use mesos_api::v1::FileInfo;
use mesos_auth::subject_of;
use serde_json::{Value, json};
use stout::Time;
use tracing::debug;

use super::content::{self, READ_BYTES_MAX};
use super::listing::mode_text;
use super::process::FilesProcess;
use crate::operations::{GET, get_json};
use crate::{endpoint, requests};

type Handler = fn(&mut FilesProcess, &mut Context<FilesProcess>, Request) -> Reply;

fn operation(path: &str) -> Operation {
    match path.trim_end_matches(".json") {
        "browse" => get_json("FileList").required_query(&["path"]),
        "read" => get_json("FileChunk").required_query(&["path"]).query(&["offset", "length"]),
        "download" => GET.returns("*/*", "Binary").required_query(&["path"]),
        _ => get_json("TextByName"),
    }
}

/// Installs each endpoint under its name and its legacy `.json` alias.
pub(super) fn install(cx: &mut Context<FilesProcess>) {
    let rows: [(&str, &str, &'static str, Handler); 4] = [
        ("browse", "browse.json", "Lists the directory 'path' as JSON.", browse),
        (
            "read",
            "read.json",
            "Returns up to 'length' bytes of the file 'path', starting at 'offset', as JSON.",
            read,
        ),
        ("download", "download.json", "Downloads the file 'path'.", download),
        (
            "debug",
            "debug.json",
            "Returns the attached virtual paths and their real paths as JSON.",
            debug_paths,
        ),
    ];
    for (path, old_path, help, handler) in rows {
        for path in [path, old_path] {
            let route = cx.node().in_pages_realm(Route::new(path).help(help).operations(&[operation(path)]));
            cx.route_with(route.cancel_on_disconnect(), move |process, cx, request| {
                requests::logged(request, |request| handler(process, cx, request))
            });
        }
    }
}

fn browse(process: &mut FilesProcess, cx: &mut Context<FilesProcess>, request: Request) -> Reply {
    let Some(path) = path_of(&request) else { return no_path().into() };
    let infos = process.browse(cx.node().clone(), path, subject_of(request.principal.as_ref()));
    Reply::later(async move {
        match infos.await {
            Ok(infos) => as_json(&request, &infos.iter().map(model).collect()),
            Err(error) => error.into(),
        }
    })
}

fn read(process: &mut FilesProcess, cx: &mut Context<FilesProcess>, request: Request) -> Reply {
    let Some(path) = path_of(&request) else { return no_path().into() };
    let (offset, length) = match (number(&request, "offset"), number(&request, "length")) {
        (Ok(offset), Ok(length)) => (offset, length),
        (Err(refused), _) | (_, Err(refused)) => return refused.into(),
    };
    // A request without an offset asks only for the file size.
    let length = if offset.is_none() { Some(0) } else { length };
    let subject = subject_of(request.principal.as_ref());
    let chunk = process.read(cx.node().clone(), path, offset.unwrap_or(0), length, subject);
    Reply::later(async move {
        match chunk.await {
            Ok(chunk) => {
                let offset = offset.unwrap_or(chunk.size);
                as_json(&request, &json!({ "offset": offset, "data": chunk.text() }))
            }
            Err(error) => error.into(),
        }
    })
}

fn download(process: &mut FilesProcess, cx: &mut Context<FilesProcess>, request: Request) -> Reply {
    let Some(path) = path_of(&request) else { return no_path().into() };
    let node = cx.node().clone();
    let subject = subject_of(request.principal.as_ref());
    let opened = process.with(node.clone(), path, subject, |located| {
        let (file, size) = content::open(located, "download")?;
        let path = if located.relative.is_empty() { &located.root } else { &located.relative };
        let name = path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
        Ok((file, size, name))
    });
    Reply::later(async move {
        match opened.await {
            Ok((file, size, name)) => attachment(&node, file, size, &name),
            Err(error) => error.into(),
        }
    })
}

fn debug_paths(process: &mut FilesProcess, _cx: &mut Context<FilesProcess>, request: Request) -> Reply {
    let allowed = endpoint::authorize(&*process.authorizer, &request, "/files/debug");
    let paths: serde_json::Map<String, Value> = process
        .table
        .iter()
        .map(|(virtual_path, path)| (virtual_path.to_owned(), path.display().to_string().into()))
        .collect();
    Reply::later(async move {
        match allowed.await {
            Ok(()) => as_json(&request, &paths.into()),
            Err(refused) => refused,
        }
    })
}

fn path_of(request: &Request) -> Option<String> {
    request.query.get("path").filter(|path| !path.is_empty()).map(str::to_owned)
}

fn no_path() -> Response {
    Response::bad_request("Expecting 'path=value' in query.\n")
}

/// Parses a numeric query parameter. The value -1 is treated as absent.
fn number(request: &Request, name: &str) -> Result<Option<u64>, Response> {
    let Some(text) = request.query.get(name) else { return Ok(None) };
    match text.parse::<i64>() {
        Ok(-1) => Ok(None),
        Ok(number) => u64::try_from(number)
            .map(Some)
            .map_err(|_| Response::bad_request(format!("Negative {name} provided: {number}.\n"))),
        Err(error) => Err(Response::bad_request(format!("Failed to parse {name}: {error}.\n"))),
    }
}

fn as_json(request: &Request, value: &Value) -> Response {
    Response::jsonp(value.to_string(), request.query.get("jsonp"))
}

fn model(info: &FileInfo) -> Value {
    let modified = Time::from_nanos(info.mtime.map_or(0, |time| time.nanoseconds));
    json!({
        "path": info.path,
        "nlink": info.nlink(),
        "size": info.size(),
        "mtime": modified.as_secs_f64(),
        "mode": mode_text(info.mode()),
        "uid": info.uid(),
        "gid": info.gid(),
    })
}

fn attachment(node: &Node, file: File, size: u64, name: &str) -> Response {
    let (writer, reader) = pipe(2 * READ_BYTES_MAX as usize);
    node.run(copy(node.clone(), file, size, writer));
    let is_plain = |c: char| c.is_ascii_graphic() && !matches!(c, '"' | ';' | ',' | '\\');
    let name: String = name.chars().map(|c| if is_plain(c) { c } else { '_' }).collect();
    Response::stream(media_type(&name), reader)
        .with_header("Content-Disposition", format!("attachment; filename={name}"))
}

/// Streams the first `size` bytes of the file (its size when opened), applying backpressure from the client.
async fn copy(node: Node, mut file: File, size: u64, writer: Writer) {
    let mut left = size;
    while left > 0 {
        let read = node.run_blocking(move || {
            let mut chunk = Vec::new();
            let read = (&mut file).take(left.min(READ_BYTES_MAX)).read_to_end(&mut chunk);
            read.map(|_| (file, chunk))
        });
        match read.await {
            Ok(Ok((same, chunk))) => {
                file = same;
                left -= chunk.len() as u64;
                if chunk.is_empty() || !writer.write(Bytes::from(chunk)) {
                    return;
                }
            }
            Ok(Err(error)) => return writer.fail(format!("failed to read the file: {error}")),
            Err(error) => return debug!(%error, "download aborted: node is shutting down"),
        }
        writer.drained().await;
    }
}

fn media_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map(|(_, extension)| extension) {
        Some("txt" | "log") => "text/plain",
        Some("html" | "htm") => "text/html",
        Some("css") => "text/css",
        Some("csv") => "text/csv",
        Some("js") => "application/javascript",
        Some("json") => "application/json",
        Some("xml") => "application/xml",
        Some("pdf") => "application/pdf",
        Some("gz" | "tgz") => "application/gzip",
        Some("tar") => "application/x-tar",
        Some("zip") => "application/zip",
        Some("gif") => "image/gif",
        Some("jpeg" | "jpg") => "image/jpeg",
        Some("png") => "image/png",
        Some("svg") => "image/svg+xml",
        _ => "application/octet-stream",
    }
}
