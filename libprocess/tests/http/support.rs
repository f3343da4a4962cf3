//! A server with the routes that the samples were recorded against, and a raw byte-level client.

use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess::http::{
    Delivery, Incoming, Limits, Method, Reply, Request, Response, Service, StatusCode, Writer, pipe, serve,
};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Notify, mpsc};
use tokio::time::timeout;

/// Far longer than any of these tests needs on a busy machine.
pub(super) const TIMEOUT: Duration = Duration::from_secs(20);

/// The pipe capacity of the `/open` streams.
pub(super) const STREAM_BYTES_MAX: usize = 1 << 20;

/// A service with two processes: `master`, which is the delegate, and `slave-observer(1)`.
pub(super) struct Sample {
    pub(super) messages: Mutex<Vec<Incoming>>,
    /// Releases the response of `/gate`.
    pub(super) gate: Arc<Notify>,
    /// Receives the writers of the `/open` streams.
    opened: mpsc::UnboundedSender<Writer>,
}

impl Service for Sample {
    fn message(&self, message: Incoming) -> Delivery {
        if message.id != "master" && message.id != "slave-observer(1)" {
            return Delivery::NoSuchProcess;
        }
        self.messages.lock().unwrap().push(message);
        Delivery::Delivered
    }

    fn route(&self, request: Box<Request>) -> Reply {
        let route = request.path.trim_prefix("/master").to_owned();
        match route.as_str() {
            "/api/v1" if request.method != Method::POST => {
                Response::method_not_allowed(&["POST"], &request.method).into()
            }
            "/acc" | "/api/v1" => Response::accepted().into(),
            "/fail" => Response::internal_server_error("boom").into(),
            "/panic" => panic!("on purpose"),
            "/echo" => Response::text(format!("[{}]", String::from_utf8_lossy(&request.body))).into(),
            "/peer" => Response::text(request.peer.to_string()).into(),
            "/len" => {
                let length = request.query.get("n").and_then(|n| n.parse().ok()).unwrap_or(0);
                Response::text("x".repeat(length)).into()
            }
            "/stream" => stream(&["5\nhello", "20\n{\"type\":\"HEARTBEAT\"}"]),
            "/large-stream" => stream(&["x"; 3000]),
            "/open" => {
                let (writer, reader) = pipe(STREAM_BYTES_MAX);
                self.opened.send(writer).unwrap();
                Response::stream("application/json", reader).into()
            }
            "/gate" => {
                let gate = Arc::clone(&self.gate);
                Reply::later(async move {
                    gate.notified().await;
                    Response::text("opened")
                })
            }
            "/auth" => match request.header("authorization") {
                Some("Basic dTpz") => Response::text("p=u").into(),
                _ => Response::unauthorized(["Basic realm=\"realm-x\""]).into(),
            },
            "/auth2" => Response::text("p=none").into(),
            _ => Response::not_found().into(),
        }
    }
}

fn stream(writes: &[&'static str]) -> Reply {
    let (writer, reader) = pipe(STREAM_BYTES_MAX);
    for write in writes {
        assert!(writer.write(*write));
    }
    Response::stream("application/json", reader).into()
}

/// A server that runs for the duration of a test.
pub(super) struct Server {
    pub(super) address: SocketAddr,
    pub(super) sample: Arc<Sample>,
    opened: mpsc::UnboundedReceiver<Writer>,
    stop: Arc<Notify>,
    task: tokio::task::JoinHandle<()>,
}

impl Server {
    pub(super) async fn start() -> Self {
        Self::with(Limits::default()).await
    }

    pub(super) async fn with(limits: Limits) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        let (opening, opened) = mpsc::unbounded_channel();
        let gate = Arc::new(Notify::new());
        let sample = Arc::new(Sample { messages: Mutex::default(), gate, opened: opening });
        let stop = Arc::new(Notify::new());
        let stopped = Arc::clone(&stop);
        let service = Arc::clone(&sample);
        let shutdown = async move { stopped.notified().await };
        let task = tokio::spawn(serve(listener, service, limits, None, shutdown));
        Self { address, sample, opened, stop, task }
    }

    pub(super) async fn raw(&self) -> Raw {
        Raw::to(self.address).await
    }

    /// Requests `/open` and reads the response head. Returns the connection and the stream's writer.
    pub(super) async fn open_stream(&mut self) -> (Raw, Writer) {
        let mut raw = self.raw().await;
        raw.send("GET /open HTTP/1.1\r\nHost: h\r\n\r\n").await;
        let writer = self.opened().await;
        assert_eq!(raw.head().await.status, "200 OK");
        (raw, writer)
    }

    /// Returns the writer of the next requested stream.
    pub(super) async fn opened(&mut self) -> Writer {
        timeout(TIMEOUT, self.opened.recv()).await.unwrap().unwrap()
    }

    /// Waits until `count` messages have been delivered.
    pub(super) async fn delivered(&self, count: usize) -> Vec<Incoming> {
        let all = async {
            while self.sample.messages.lock().unwrap().len() < count {
                tokio::task::yield_now().await;
            }
        };
        timeout(TIMEOUT, all).await.unwrap();
        self.sample.messages.lock().unwrap().clone()
    }

    pub(super) async fn stop(self) {
        self.stop.notify_one();
        timeout(TIMEOUT, self.task).await.unwrap().unwrap();
    }
}

/// A TCP connection to the server.
pub(super) struct Raw(pub(super) BufReader<TcpStream>);

/// The status line and headers of a response, with header names in lowercase.
pub(super) struct Head {
    pub(super) status: String,
    pub(super) headers: HashMap<String, String>,
}

impl Head {
    pub(super) fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(&name.to_ascii_lowercase()).map(String::as_str)
    }

    pub(super) fn code(&self) -> StatusCode {
        self.status[..3].parse().unwrap()
    }
}

impl Raw {
    pub(super) async fn to(address: SocketAddr) -> Self {
        let stream = TcpStream::connect(address).await.unwrap();
        stream.set_nodelay(true).unwrap();
        Self(BufReader::new(stream))
    }

    /// Sends a GET request with one header, and returns the status and text of the response.
    pub(super) async fn get(&mut self, path: &str, header: &str) -> (u16, String) {
        let (head, body) = self.ask(format!("GET {path} HTTP/1.1\r\nHost: h\r\n{header}\r\n\r\n")).await;
        (head.code().as_u16(), String::from_utf8(body).unwrap())
    }

    pub(super) async fn send(&mut self, bytes: impl AsRef<[u8]>) {
        self.0.write_all(bytes.as_ref()).await.unwrap();
    }

    /// Reads the head of a response.
    pub(super) async fn head(&mut self) -> Head {
        let first = self.line().await;
        let status = first.split_once(' ').unwrap_or_else(|| panic!("no status in {first:?}")).1.to_owned();
        let mut headers = HashMap::new();
        loop {
            let line = self.line().await;
            if line.is_empty() {
                return Head { status, headers };
            }
            let (name, value) = line.split_once(':').unwrap();
            headers.insert(name.to_ascii_lowercase(), value.trim().to_owned());
        }
    }

    /// Reads a line, without its terminator.
    pub(super) async fn line(&mut self) -> String {
        let mut line = String::new();
        timeout(TIMEOUT, self.0.read_line(&mut line)).await.unwrap().unwrap();
        assert!(line.ends_with("\r\n"), "the connection ended in {line:?}");
        line.trim_end().to_owned()
    }

    pub(super) async fn exactly(&mut self, length: usize) -> Vec<u8> {
        let mut bytes = vec![0; length];
        timeout(TIMEOUT, self.0.read_exact(&mut bytes)).await.unwrap().unwrap();
        bytes
    }

    /// Reads one chunk of a chunked body; the last one is empty.
    pub(super) async fn chunk(&mut self) -> Vec<u8> {
        let length = usize::from_str_radix(&self.line().await, 16).unwrap();
        let bytes = self.exactly(length).await;
        assert_eq!(self.exactly(2).await, b"\r\n");
        bytes
    }

    /// Reads a response that has a `Content-Length`.
    pub(super) async fn read_response(&mut self) -> (Head, Vec<u8>) {
        let head = self.head().await;
        let length = head.header("content-length").map_or(0, |length| length.parse().unwrap());
        let body = self.exactly(length).await;
        (head, body)
    }

    /// Sends a request and reads a response that has a `Content-Length`.
    pub(super) async fn ask(&mut self, request: impl AsRef<[u8]>) -> (Head, Vec<u8>) {
        self.send(request).await;
        self.read_response().await
    }

    /// Reads until the server closes or resets the connection.
    pub(super) async fn rest(&mut self) -> Vec<u8> {
        let mut rest = Vec::new();
        // An error also ends the read, and the bytes read so far are kept.
        let _ = timeout(TIMEOUT, self.0.read_to_end(&mut rest))
            .await
            .expect("the server did not close the connection");
        rest
    }

    pub(super) async fn assert_kept_open(&mut self) {
        assert_eq!(self.ask("GET /acc HTTP/1.1\r\nHost: h\r\n\r\n").await.0.status, "202 Accepted");
    }

    pub(super) async fn assert_closed(&mut self) {
        assert_eq!(String::from_utf8_lossy(&self.rest().await), "");
    }
}
