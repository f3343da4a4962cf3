//! `mesos login --ui`: serves the web UI to a browser that has neither the cluster's CA nor a certificate.

use std::net::{Ipv4Addr, SocketAddr};
use std::process::Stdio;
use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use futures::FutureExt as _;
use futures::future::{BoxFuture, Shared};
use libprocess::http::{
    self, Body, ClientResponse, Delivery, HeaderMap, Inbound, Incoming, Limits, Method, Reply, Request,
    Response, Service, StatusCode, Writer, header,
};
use mesos_os::LocalPeer;
use parking_lot::Mutex;
use tokio::net::TcpListener;

use crate::api::{Api, RequestError};
use crate::args::Master;
use crate::os::Interrupts;
use crate::output::{line, note};

const LOCAL_NAMES: [&str; 2] = ["127.0.0.1", "localhost"];
const PIPE_BYTES_MAX: usize = 1 << 20;

/// The headers of a request that the master gets. It needs the last two for its own checks against cross-site requests.
const REQUEST_HEADERS: [&str; 9] = [
    "accept",
    "accept-encoding",
    "content-type",
    "if-none-match",
    "last-event-id",
    "message-accept",
    "range",
    "origin",
    "sec-fetch-site",
];

/// The headers of a response that concern only the connection to the master.
const CONNECTION_HEADERS: [&str; 6] =
    ["connection", "content-length", "date", "keep-alive", "transfer-encoding", "www-authenticate"];

/// Serves the leader's UI on a loopback port until Ctrl-C.
pub(super) async fn serve(master: Master, port: u16) -> Result<()> {
    let mut interrupts = Interrupts::listen()?;
    let leader = Api::master(&master).await?.leader().await?;
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port))
        .await
        .with_context(|| format!("cannot listen on port {port} (--port)"))?;
    let address = listener.local_addr()?;
    ensure!(
        LocalPeer::listening(address).is_some(),
        "this system does not tell which user opens a connection; import the certificate into a browser instead"
    );
    let url = format!("http://{address}/");
    line(&url)?;
    note("serving the web UI to this user only; press Ctrl-C to stop");
    open_browser(&url);
    let proxy = Proxy(Arc::new(Upstream { master, leader: Mutex::new(leader) }));
    tokio::select! {
        () = http::serve(listener, Arc::new(proxy), Limits::default(), None, std::future::pending()) => {}
        () = interrupts.next() => {}
    }
    Ok(())
}

/// Without a display, `xdg-open` would start a text browser on this terminal.
fn open_browser(url: &str) {
    let variable = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty());
    let of_desktop =
        || variable("DISPLAY").or_else(|| variable("WAYLAND_DISPLAY")).map(|_| "xdg-open".into());
    let Some(program) = variable("BROWSER").or_else(of_desktop) else { return };
    let mut command = tokio::process::Command::new(&program);
    command.arg(url).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    if let Err(error) = command.spawn() {
        note(&format!("warning: cannot start {}: {error}", program.display()));
    }
}

/// The server in front of it rejects cross-site requests that may change state.
struct Proxy(Arc<Upstream>);

impl Service for Proxy {
    fn message(&self, _message: Incoming) -> Delivery {
        Delivery::NoSuchProcess
    }

    fn route(&self, request: Box<Request>) -> Reply {
        let upstream = Arc::clone(&self.0);
        Reply::later(async move {
            if !request.header("host").is_some_and(is_local_host) {
                return Response::forbidden("This port serves only the names 127.0.0.1 and localhost");
            }
            if request.is_forwarded() || !is_from_owner(&request.connection).await {
                return Response::forbidden("This port serves only the user who has run 'mesos login --ui'");
            }
            match upstream.send(&request).await {
                Ok(response) => relay(response),
                Err(error) => Response::new(StatusCode::BAD_GATEWAY).with_text(format!("{error:#}")),
            }
        })
    }
}

fn is_local_host(host: &str) -> bool {
    let name = host.split_once(':').map_or(host, |(name, _)| name);
    LOCAL_NAMES.iter().any(|local| local.eq_ignore_ascii_case(name))
}

async fn is_from_owner(connection: &Inbound) -> bool {
    let identify = |local: SocketAddr, peer| -> Shared<BoxFuture<'static, bool>> {
        let is_owner = move || LocalPeer::connected(local, peer).is_some_and(|it| it.is_owner());
        libprocess::run_blocking(is_owner).map(Result::unwrap_or_default).boxed().shared()
    };
    match connection.local.and_then(|local| connection.note(|| identify(local, connection.peer))) {
        Some(lookup) => lookup.clone().await,
        None => false,
    }
}

struct Upstream {
    master: Master,
    leader: Mutex<Api>,
}

impl Upstream {
    /// Sends a request to the leader. It is repeated only if the previous leader cannot have processed it.
    async fn send(&self, request: &Request) -> Result<ClientResponse> {
        let known = self.leader.lock().clone();
        match forward(&known, request).await {
            Ok(response) if response.status == StatusCode::TEMPORARY_REDIRECT => {}
            Err(error) if matches!(error.downcast_ref(), Some(RequestError::Unreachable(_))) => {}
            Err(_) if request.method == Method::GET => {}
            outcome => return outcome,
        }
        let leader = Api::master(&self.master).await?.leader().await?;
        self.leader.lock().clone_from(&leader);
        forward(&leader, request).await
    }
}

async fn forward(leader: &Api, request: &Request) -> Result<ClientResponse> {
    let listed = request.headers.iter().filter(|(name, _)| REQUEST_HEADERS.contains(&name.as_str()));
    let mut headers: HeaderMap = listed.map(|(name, value)| (name.clone(), value.clone())).collect();
    if let Some(host) = request.headers.get(header::HOST) {
        headers.insert("x-forwarded-host", host.clone());
    }
    let mut target = request.path.clone();
    if !request.query.is_empty() {
        target.push('?');
        target +=
            &url::form_urlencoded::Serializer::new(String::new()).extend_pairs(request.query.iter()).finish();
    }
    leader.request(request.method.clone(), &target, headers, Body::Full(request.body.clone())).await
}

fn relay(mut from_master: ClientResponse) -> Response {
    let mut response = Response::new(from_master.status);
    response.headers = std::mem::take(&mut from_master.headers);
    for name in CONNECTION_HEADERS {
        response.headers.remove(name);
    }
    if ![StatusCode::NO_CONTENT, StatusCode::NOT_MODIFIED].contains(&response.status) {
        let (writer, reader) = http::pipe(PIPE_BYTES_MAX);
        response.body = Body::Stream(reader);
        tokio::spawn(copy(from_master, writer));
    }
    response
}

async fn copy(mut from_master: ClientResponse, to_browser: Writer) {
    loop {
        let chunk = tokio::select! {
            chunk = from_master.chunk() => chunk,
            () = to_browser.closed() => return,
        };
        match chunk {
            Some(Ok(chunk)) => _ = to_browser.write(chunk),
            Some(Err(error)) => return to_browser.fail(error.to_string()),
            None => return,
        }
        to_browser.drained().await;
    }
}
