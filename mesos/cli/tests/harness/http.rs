//! An HTTP client over raw sockets, so that tests control the exact bytes on the wire.

use std::io::{ErrorKind, Read, Write};
use std::net::{Shutdown, TcpStream};

use serde_json::Value;

use super::wait::TIMEOUT;

/// A connection to a daemon.
pub(crate) struct Connection {
    stream: TcpStream,
    /// Bytes that were received but not yet consumed.
    received: Vec<u8>,
}

/// An HTTP response, or only its head.
#[derive(Debug, Clone)]
pub(crate) struct Response {
    pub(crate) status: u16,
    pub(crate) headers: Vec<(String, String)>,
    pub(crate) body: Vec<u8>,
}

impl Response {
    /// Returns a header by its case-insensitive name.
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(key, _)| key.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
    }

    /// Returns the body as text.
    pub(crate) fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }

    /// Parses the body as JSON.
    #[track_caller]
    pub(crate) fn json(&self) -> Value {
        serde_json::from_slice(&self.body).unwrap_or_else(|error| panic!("{error} in {}", self.text()))
    }
}

impl Connection {
    /// Connects.
    pub(crate) fn open(address: &str) -> Self {
        Self::try_open(address).expect("failed to connect to the daemon")
    }

    /// Connects to a daemon that may have exited.
    pub(crate) fn try_open(address: &str) -> std::io::Result<Self> {
        let stream = TcpStream::connect(address)?;
        stream.set_read_timeout(Some(TIMEOUT)).expect("failed to set the read timeout");
        stream.set_nodelay(true).expect("failed to set TCP_NODELAY");
        Ok(Self { stream, received: Vec::new() })
    }

    /// Sends raw bytes and returns whether that succeeded. A server that closed early may still have
    /// responded.
    pub(crate) fn send(&mut self, bytes: &[u8]) -> bool {
        self.stream.write_all(bytes).is_ok()
    }

    /// Shuts down the write half of the connection.
    pub(crate) fn finish(&mut self) {
        let _ = self.stream.shutdown(Shutdown::Write);
    }

    /// Reads more data. Returns `false` at the end of the stream.
    #[track_caller]
    fn receive(&mut self) -> bool {
        let mut part = [0; 65536];
        match self.stream.read(&mut part) {
            Ok(0) => false,
            Ok(count) => {
                self.received.extend_from_slice(&part[..count]);
                true
            }
            Err(error) if error.kind() == ErrorKind::ConnectionReset => false,
            // A read with a timeout is not restarted after a signal such as SIGCHLD.
            Err(error) if error.kind() == ErrorKind::Interrupted => self.receive(),
            Err(error) => {
                panic!("read failed after {:?}: {error}", String::from_utf8_lossy(&self.received))
            }
        }
    }

    /// Returns whether the connection closes with no more data, blocking until that is known.
    pub(crate) fn is_closed(&mut self) -> bool {
        self.received.is_empty() && !self.receive()
    }

    /// Reads a line without its terminator, or returns `None` if the connection closes first.
    #[track_caller]
    fn line(&mut self) -> Option<String> {
        loop {
            if let Some(end) = self.received.windows(2).position(|pair| pair == b"\r\n") {
                let line = String::from_utf8_lossy(&self.received[..end]).into_owned();
                self.received.drain(..end + 2);
                return Some(line);
            }
            if !self.receive() {
                return None;
            }
        }
    }

    /// Reads `count` bytes, or returns `None` if the connection closes first.
    #[track_caller]
    fn take(&mut self, count: usize) -> Option<Vec<u8>> {
        while self.received.len() < count {
            if !self.receive() {
                return None;
            }
        }
        Some(self.received.drain(..count).collect())
    }

    /// Reads `count` bytes of a body.
    #[track_caller]
    pub(crate) fn bytes(&mut self, count: usize) -> Vec<u8> {
        self.take(count).expect("the body is truncated")
    }

    /// Reads a response head, or returns `None` if the connection closes first.
    #[track_caller]
    pub(crate) fn head(&mut self) -> Option<Response> {
        let line = self.line()?;
        let mut parts = line.splitn(3, ' ');
        assert!(
            parts.next().is_some_and(|version| version.starts_with("HTTP/1.")),
            "invalid status line {line:?}"
        );
        let status = parts.next().and_then(|status| status.parse().ok());
        let status = status.unwrap_or_else(|| panic!("invalid status line {line:?}"));
        let mut headers = Vec::new();
        loop {
            let line = self.line()?;
            if line.is_empty() {
                return Some(Response { status, headers, body: Vec::new() });
            }
            let (name, value) = line.split_once(':').unwrap_or_else(|| panic!("invalid header {line:?}"));
            headers.push((name.to_owned(), value.trim().to_owned()));
        }
    }

    /// Reads a body chunk, or returns `None` at the end of the body.
    #[track_caller]
    pub(crate) fn chunk(&mut self) -> Option<Vec<u8>> {
        let line = self.line()?;
        let size = usize::from_str_radix(&line, 16).unwrap_or_else(|_| panic!("invalid chunk size {line:?}"));
        let chunk = self.take(size)?;
        assert_eq!(self.line().as_deref(), Some(""), "after a chunk");
        (size > 0).then_some(chunk)
    }

    /// Reads a body chunk, or returns `None` if the body or the connection ends first.
    pub(crate) fn try_chunk(&mut self) -> Option<Vec<u8>> {
        let size = usize::from_str_radix(&self.line()?, 16).ok().filter(|size| *size > 0)?;
        let chunk = self.take(size)?;
        self.line()?;
        Some(chunk)
    }

    /// Reads a complete response, or returns `None` if the connection closes first.
    #[track_caller]
    pub(crate) fn response(&mut self) -> Option<Response> {
        let mut response = self.head()?;
        if response.header("transfer-encoding") == Some("chunked") {
            while let Some(chunk) = self.chunk() {
                response.body.extend(chunk);
            }
        } else if let Some(length) = response.header("content-length") {
            let length = length.parse().unwrap_or_else(|_| panic!("invalid Content-Length {length:?}"));
            response.body = self.take(length)?;
        } else {
            while self.receive() {}
            response.body = std::mem::take(&mut self.received);
        }
        Some(response)
    }
}

/// Encodes a request with a Content-Length.
pub(crate) fn request_bytes(method: &str, path: &str, headers: &[(&str, &str)], body: &[u8]) -> Vec<u8> {
    let mut head =
        format!("{method} {path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {}\r\n", body.len());
    for (name, value) in headers {
        head.push_str(&format!("{name}: {value}\r\n"));
    }
    head.push_str("\r\n");
    let mut bytes = head.into_bytes();
    bytes.extend_from_slice(body);
    bytes
}

/// Sends a request on a new connection.
#[track_caller]
pub(crate) fn request(
    address: &str,
    method: &str,
    path: &str,
    headers: &[(&str, &str)],
    body: &[u8],
) -> Response {
    let mut connection = Connection::open(address);
    connection.send(&request_bytes(method, path, headers, body));
    connection.response().unwrap_or_else(|| panic!("no response to {method} {path}"))
}

/// Sends a GET request.
#[track_caller]
pub(crate) fn get(address: &str, path: &str) -> Response {
    request(address, "GET", path, &[], b"")
}

/// Sends a GET request and parses the response as JSON.
#[track_caller]
pub(crate) fn get_json(address: &str, path: &str) -> Value {
    let response = get(address, path);
    assert_eq!(response.status, 200, "{path}: {}", response.text());
    response.json()
}

/// Sends a POST request with the given content type.
#[track_caller]
pub(crate) fn post(address: &str, path: &str, content_type: &str, body: &[u8]) -> Response {
    request(address, "POST", path, &[("Content-Type", content_type)], body)
}

/// Sends a POST request with a JSON body and accepts JSON.
#[track_caller]
pub(crate) fn post_json(address: &str, path: &str, body: &Value) -> Response {
    let headers = [("Content-Type", "application/json"), ("Accept", "application/json")];
    request(address, "POST", path, &headers, body.to_string().as_bytes())
}
