//! Command, HTTP and TCP probes.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use libprocess::http::header::HeaderValue;
use libprocess::http::{Client, ClientResponse, HeaderMap, Method};
use mesos_api::FOR_TASK_HEADER;
use mesos_api::v1::network_info::Protocol;
use mesos_api::v1::{CheckInfo, CommandInfo, HealthCheck, check_info, health_check};
use mesos_os::shortage;
use stout::error::chain;
use tokio::net::TcpStream;

use crate::CommandRunner;

/// The same redirect limit as `curl`.
const REDIRECTS_MAX: usize = 50;

/// The limits on reading a body, which may be endless. The check's timeout applies as well.
const BODY_BYTES_MAX: usize = 4 << 20;
const BODY_WAIT_MAX: Duration = Duration::from_secs(20);

/// A method of probing a task.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Probe {
    Command(CommandInfo),
    Http {
        url: String,
        headers: HeaderMap,
    },
    Tcp(SocketAddr),
    /// An out-of-range port. The probe always fails, because ignoring it would leave the task unchecked.
    InvalidPort(u32),
}

/// The parts of an HTTP check's request that a `CheckInfo` or `HealthCheck` cannot describe.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct HttpRequest {
    /// Whether to use HTTPS, with any certificate.
    pub https: bool,
    /// The headers, which may include `Host`.
    pub headers: HeaderMap,
}

/// The result of one probe.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The command exited with this code, which is 128 plus the signal number if a signal terminated it.
    Exited(i32),
    /// The HTTP response had this status code.
    Answered(u16),
    /// The TCP connection succeeded.
    Connected,
    /// The probe timed out.
    TimedOut,
    /// The probe failed for the given reason.
    Failed(String),
    /// The probe was interrupted for a reason unrelated to the task.
    Interrupted,
}

impl Outcome {
    /// Converts a command's wait status to an outcome, with the exit code that a shell would report.
    pub fn of_wait_status(status: i32) -> Self {
        Self::Exited(mesos_os::ExitStatus::from_wait_status(status).shell_code())
    }
}

impl Probe {
    pub(crate) fn of_check(info: &CheckInfo) -> Option<Self> {
        match info.r#type() {
            check_info::Type::Command => info.command.as_ref().map(|c| Self::Command(c.command.clone())),
            check_info::Type::Http => {
                let info = info.http.as_ref()?;
                Some(http("http", LOOPBACK, info.port, info.path.as_deref()))
            }
            check_info::Type::Tcp => Some(tcp(LOOPBACK, info.tcp.as_ref()?.port)),
            check_info::Type::Unknown => None,
        }
    }

    /// Returns the probe of a health check. Old health checks have no type, so it is inferred from their
    /// fields.
    pub(crate) fn of_health_check(info: &HealthCheck) -> Option<Self> {
        let kind = match (info.r#type(), &info.http, &info.command) {
            (health_check::Type::Unknown, Some(_), _) => health_check::Type::Http,
            (health_check::Type::Unknown, None, Some(_)) => health_check::Type::Command,
            (kind, _, _) => kind,
        };
        match kind {
            health_check::Type::Command => info.command.clone().map(Self::Command),
            health_check::Type::Http => {
                let info = info.http.as_ref()?;
                let scheme = info.scheme.as_deref().unwrap_or("http");
                Some(http(scheme, loopback(info.protocol()), info.port, info.path.as_deref()))
            }
            health_check::Type::Tcp => {
                let info = info.tcp.as_ref()?;
                Some(tcp(loopback(info.protocol()), info.port))
            }
            health_check::Type::Unknown => None,
        }
    }

    /// Changes the request of an HTTP probe.
    pub(crate) fn customize(&mut self, request: HttpRequest) {
        let Self::Http { url, headers } = self else { return };
        *headers = request.headers;
        if let Some(rest) = url.strip_prefix("http:").filter(|_| request.https) {
            *url = format!("https:{rest}");
        }
    }

    /// Runs the probe once, for at most `timeout`. A failure on an exhausted host says nothing about the task.
    pub(crate) async fn run(&self, runner: &dyn CommandRunner, timeout: Option<Duration>) -> Outcome {
        let outcome = self.attempt(runner, timeout).await;
        let is_excused = match (self, &outcome) {
            (_, Outcome::Exited(0) | Outcome::Answered(_) | Outcome::Connected | Outcome::Interrupted) => {
                false
            }
            (Self::Command(_), _) => shortage::lacks_descriptors() || host_lacks_processes(),
            (Self::Http { .. } | Self::Tcp(_), _) => shortage::lacks_descriptors(),
            (Self::InvalidPort(_), _) => false,
        };
        if is_excused { Outcome::Interrupted } else { outcome }
    }

    async fn attempt(&self, runner: &dyn CommandRunner, timeout: Option<Duration>) -> Outcome {
        match self {
            Self::Command(command) => runner.run(command, timeout).await,
            Self::Http { url, headers } => {
                runner.in_network(Box::pin(request(url.clone(), headers.clone(), timeout))).await
            }
            Self::Tcp(address) => runner.in_network(Box::pin(within(timeout, connect(*address)))).await,
            Self::InvalidPort(port) => Outcome::Failed(format!("invalid port {port}")),
        }
    }
}

/// Returns whether no process can be started, although the task has not used up its container's own limit.
fn host_lacks_processes() -> bool {
    // A sandbox is named after its container.
    let sandbox = std::env::var("MESOS_DIRECTORY").unwrap_or_default();
    shortage::lacks_processes()
        && !sandbox.rsplit_once('/').is_some_and(|(_, id)| mesos_os::is_at_pid_limit_of(id))
}

const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

fn loopback(protocol: Protocol) -> IpAddr {
    match protocol {
        Protocol::IPv4 => LOOPBACK,
        Protocol::IPv6 => IpAddr::V6(Ipv6Addr::LOCALHOST),
    }
}

fn tcp(address: IpAddr, port: u32) -> Probe {
    u16::try_from(port).map_or(Probe::InvalidPort(port), |port| Probe::Tcp(SocketAddr::new(address, port)))
}

fn http(scheme: &str, address: IpAddr, port: u32, path: Option<&str>) -> Probe {
    let Ok(port) = u16::try_from(port) else { return Probe::InvalidPort(port) };
    let path = path.unwrap_or("");
    let slash = if path.is_empty() || path.starts_with('/') { "" } else { "/" };
    let url = format!("{scheme}://{}{slash}{path}", SocketAddr::new(address, port));
    Probe::Http { url, headers: HeaderMap::new() }
}

/// A timeout is counted in steps, so that at most one of them passes while the container is frozen, as for a snapshot.
const TIMEOUT_STEP: Duration = Duration::from_millis(250);

/// Runs a probe with an optional timeout, and returns [`Outcome::TimedOut`] if it expires.
///
/// # Cancel safety
///
/// As cancel safe as `probe`, which is dropped on timeout.
pub async fn within(timeout: Option<Duration>, probe: impl Future<Output = Outcome>) -> Outcome {
    with_timeout(timeout, probe).await.unwrap_or(Outcome::TimedOut)
}

/// Runs one part of a probe with an optional timeout, and returns `None` if it expires. Time during which the
/// process is frozen does not count.
///
/// # Cancel safety
///
/// As cancel safe as `part`, which is dropped on timeout.
pub async fn with_timeout<T>(timeout: Option<Duration>, part: impl Future<Output = T>) -> Option<T> {
    let Some(mut left) = timeout else { return Some(part.await) };
    let mut part = std::pin::pin!(part);
    loop {
        let step = left.min(TIMEOUT_STEP);
        left -= step;
        match tokio::time::timeout(step, &mut part).await {
            Ok(output) => return Some(output),
            Err(_) if left.is_zero() => return None,
            Err(_) => {}
        }
    }
}

async fn connect(address: SocketAddr) -> Outcome {
    match TcpStream::connect(address).await {
        Ok(_) => Outcome::Connected,
        Err(error) => Outcome::Failed(format!("cannot connect to {address}: {error}")),
    }
}

/// Returns the status code, whatever becomes of the body.
async fn request(url: String, mut headers: HeaderMap, timeout: Option<Duration>) -> Outcome {
    headers.insert(FOR_TASK_HEADER, HeaderValue::from_static("1"));
    // Like `curl -k`, accepts any certificate.
    let client = Client::builder().trust_anyone().build();
    let mut outcome = Outcome::TimedOut;
    let exchange = async {
        match get(&client, url, headers).await {
            Ok(response) => {
                outcome = Outcome::Answered(response.status.as_u16());
                discard_body(response).await;
            }
            Err(problem) => outcome = Outcome::Failed(problem),
        }
    };
    with_timeout(timeout, exchange).await;
    outcome
}

/// Returns the response after following the redirects that stay on the task's host. Another host says nothing
/// about the task.
async fn get(client: &Client, mut url: String, headers: HeaderMap) -> Result<ClientResponse, String> {
    for _ in 0..=REDIRECTS_MAX {
        let response = client.request(Method::GET, &url, headers.clone(), "").await;
        let response = response.map_err(|error| chain(&error))?;
        match (response.status.as_u16(), response.header("location")) {
            (301 | 302 | 303 | 307 | 308, Some(location)) => match redirected(&url, location) {
                Ok(next) if is_same_host(&url, &next) => url = next,
                Ok(_) => return Ok(response),
                Err(error) => return Err(format!("invalid redirect to '{location}': {error}")),
            },
            _ => return Ok(response),
        }
        discard_body(response).await;
    }
    Err(format!("more than {REDIRECTS_MAX} redirects"))
}

/// Reads a body, because a server that writes to a closed connection gets an error or SIGPIPE.
async fn discard_body(mut response: ClientResponse) {
    let read = async {
        let mut bytes = 0;
        while bytes <= BODY_BYTES_MAX
            && let Some(Ok(chunk)) = response.chunk().await
        {
            bytes += chunk.len();
        }
    };
    with_timeout(Some(BODY_WAIT_MAX), read).await;
}

fn is_same_host(one: &str, other: &str) -> bool {
    let host = |url: &str| {
        let host = url::Url::parse(url).ok()?.host_str()?.to_owned();
        let is_loopback = ["localhost", "127.0.0.1", "[::1]"].contains(&host.as_str());
        Some(if is_loopback { "localhost".to_owned() } else { host })
    };
    host(one) == host(other)
}

/// Resolves a `Location` against `base`.
fn redirected(base: &str, location: &str) -> Result<String, url::ParseError> {
    Ok(url::Url::parse(base)?.join(location)?.into())
}

#[cfg(test)]
mod tests {
    use futures::future::BoxFuture;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    /// A runner whose result depends on the command's text.
    struct FakeRunner;

    impl CommandRunner for FakeRunner {
        fn run<'a>(&'a self, command: &'a CommandInfo, timeout: Option<Duration>) -> BoxFuture<'a, Outcome> {
            let known = command.value.as_deref() == Some("known");
            let found = async move { if known { Outcome::Exited(7) } else { std::future::pending().await } };
            Box::pin(within(timeout, found))
        }
    }

    async fn run_probe(probe: Probe, timeout: Option<Duration>) -> Outcome {
        probe.run(&FakeRunner, timeout).await
    }

    #[tokio::test]
    async fn command_probe_uses_the_runner() {
        let command =
            |text: &str| Probe::Command(CommandInfo { value: Some(text.into()), ..Default::default() });
        assert_eq!(run_probe(command("known"), None).await, Outcome::Exited(7));
        assert_eq!(run_probe(command("other"), Some(Duration::ZERO)).await, Outcome::TimedOut);
    }

    #[tokio::test(start_paused = true)]
    async fn time_during_which_the_checker_is_frozen_does_not_count() {
        let frozen = async {
            tokio::task::yield_now().await;
            tokio::time::advance(Duration::from_secs(60)).await;
            tokio::time::sleep(Duration::from_millis(10)).await;
            Outcome::Connected
        };
        assert_eq!(within(Some(Duration::from_secs(2)), frozen).await, Outcome::Connected);
    }

    #[test]
    fn signal_exit_code_matches_the_shell() {
        assert_eq!(Outcome::of_wait_status(7 << 8), Outcome::Exited(7));
        assert_eq!(Outcome::of_wait_status(9), Outcome::Exited(137));
    }

    #[tokio::test]
    async fn tcp_probe_reports_success_and_failure() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        assert_eq!(run_probe(Probe::Tcp(address), None).await, Outcome::Connected);
        // Bind without listening, which reserves the port and refuses connections.
        let closed = tokio::net::TcpSocket::new_v4().unwrap();
        closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        let address = closed.local_addr().unwrap();
        assert!(matches!(run_probe(Probe::Tcp(address), None).await, Outcome::Failed(_)));
    }

    #[tokio::test]
    async fn http_probe_follows_only_redirects_to_its_own_host() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let mut request = vec![0; 4096];
                let count = stream.read(&mut request).await.unwrap();
                let request = String::from_utf8_lossy(&request[..count]).into_owned();
                let response = match request.split(' ').nth(1) {
                    Some("/a") => "302 Found\r\nLocation: b",
                    Some("/away") => "302 Found\r\nLocation: http://login.invalid/",
                    Some("/b") => "404 Not Found",
                    Some("/") => "200 OK",
                    _ => "500 Wrong",
                };
                let response =
                    format!("HTTP/1.1 {response}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
                stream.write_all(response.as_bytes()).await.unwrap();
            }
        });
        let at = |path: Option<&str>| http("http", LOOPBACK, u32::from(address.port()), path);
        assert_eq!(run_probe(at(None), None).await, Outcome::Answered(200));
        assert_eq!(run_probe(at(Some("/a")), None).await, Outcome::Answered(404));
        assert_eq!(run_probe(at(Some("/away")), None).await, Outcome::Answered(302));
        assert_eq!(run_probe(at(Some("x")), None).await, Outcome::Answered(500));
    }

    /// Starts an HTTP probe, and returns it with the server's connection, which has sent the head of a response.
    async fn probe_with_head(headers: &str) -> (tokio::task::JoinHandle<Outcome>, TcpStream) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let probe = http("http", LOOPBACK, listener.local_addr().unwrap().port().into(), None);
        let probe = tokio::spawn(run_probe(probe, Some(Duration::from_secs(15))));
        let (mut stream, _) = listener.accept().await.unwrap();
        assert!(stream.read(&mut [0; 4096]).await.unwrap() > 0);
        stream.write_all(format!("HTTP/1.1 200 OK\r\n{headers}\r\n").as_bytes()).await.unwrap();
        (probe, stream)
    }

    #[tokio::test]
    async fn http_probe_reads_the_whole_body() {
        let (probe, mut stream) = probe_with_head("Content-Length: 3\r\n").await;
        for _ in 0..3 {
            tokio::time::sleep(Duration::from_millis(20)).await;
            assert!(!probe.is_finished());
            stream.write_all(b"x").await.unwrap();
        }
        assert_eq!(probe.await.unwrap(), Outcome::Answered(200));
    }

    #[tokio::test]
    async fn endless_or_broken_body_does_not_change_the_result() {
        let (probe, mut stream) = probe_with_head("").await;
        let mut written = 0;
        while let Ok(count) = stream.write(&vec![b'x'; 1 << 16]).await {
            written += count;
        }
        assert!((BODY_BYTES_MAX..20 * BODY_BYTES_MAX).contains(&written), "{written}");
        assert_eq!(probe.await.unwrap(), Outcome::Answered(200));

        let (probe, stream) = probe_with_head("Content-Length: 3\r\n").await;
        drop(stream);
        assert_eq!(probe.await.unwrap(), Outcome::Answered(200));
    }

    #[tokio::test]
    async fn body_that_outlasts_the_timeout_does_not_change_the_result() {
        let (probe, _stream) = probe_with_head("Content-Length: 3\r\n").await;
        tokio::time::pause();
        assert_eq!(probe.await.unwrap(), Outcome::Answered(200));
    }

    #[test]
    fn probes_are_derived_from_check_definitions() {
        let info = HealthCheck {
            http: Some(health_check::HttpCheckInfo {
                port: 80,
                path: Some("/x".into()),
                protocol: Some(Protocol::IPv6 as i32),
                ..Default::default()
            }),
            ..Default::default()
        };
        assert_eq!(
            Probe::of_health_check(&info),
            Some(Probe::Http { url: "http://[::1]:80/x".into(), headers: HeaderMap::new() })
        );
        assert_eq!(Probe::of_health_check(&HealthCheck::default()), None);
        let info = CheckInfo {
            r#type: Some(check_info::Type::Tcp as i32),
            tcp: Some(check_info::Tcp { port: 70_000 }),
            ..Default::default()
        };
        assert_eq!(Probe::of_check(&info), Some(Probe::InvalidPort(70_000)));
        assert_eq!(http("http", LOOPBACK, 70_000, None), Probe::InvalidPort(70_000));
    }

    #[test]
    fn redirect_location_is_resolved_against_the_request_url() {
        for (location, expected) in [
            ("/x", "http://h:1/x"),
            ("x?y", "http://h:1/a/x?y"),
            ("/in?then=http://h/", "http://h:1/in?then=http://h/"),
            ("../x", "http://h:1/x"),
            ("?y", "http://h:1/a/b?y"),
            ("//other/x", "http://other/x"),
            ("https://other/x", "https://other/x"),
        ] {
            assert_eq!(redirected("http://h:1/a/b?c=/d", location).as_deref(), Ok(expected));
        }
    }
}
