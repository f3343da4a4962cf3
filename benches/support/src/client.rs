//! A minimal HTTP client with negligible overhead.

use std::io::{Read, Write};
use std::net::TcpStream;

/// Read size, about the same as curl's. The kernel may not preempt a read, however low the reader's priority.
const BUFFER_BYTES: usize = 128 << 10;

/// A connection to a daemon.
#[derive(Debug)]
pub struct Client {
    stream: TcpStream,
    buffer: Vec<u8>,
}

/// A request.
#[derive(Debug)]
pub struct Request<'a> {
    /// The path and query.
    pub path: &'a str,
    /// The call as JSON. If empty, the request is a GET.
    pub call: &'a str,
    /// The media type of the response.
    pub accept: &'a str,
}

impl<'a> Request<'a> {
    /// Creates a GET request.
    pub const fn get(path: &'a str) -> Self {
        Self { path, call: "", accept: "*/*" }
    }
}

impl Client {
    /// Connects to `HOST:PORT`.
    pub fn connect(address: &str) -> Self {
        let stream = TcpStream::connect(address).expect("failed to connect to the daemon");
        stream.set_nodelay(true).expect("failed to set TCP_NODELAY");
        Self { stream, buffer: vec![0; BUFFER_BYTES] }
    }

    /// Sends a request, discards the response body and returns its length.
    pub fn fetch_len(&mut self, request: &Request<'_>) -> usize {
        self.read(request, |_| {})
    }

    /// Sends a request and returns the response body.
    pub fn fetch(&mut self, request: &Request<'_>) -> Vec<u8> {
        let mut body = Vec::new();
        self.read(request, |bytes| body.extend_from_slice(bytes));
        body
    }

    fn read(&mut self, request: &Request<'_>, mut take: impl FnMut(&[u8])) -> usize {
        let Request { path, call, accept } = request;
        let (method, body) = match call.len() {
            0 => ("GET", String::new()),
            length => ("POST", format!("Content-Type: application/json\r\nContent-Length: {length}\r\n")),
        };
        let request =
            format!("{method} {path} HTTP/1.1\r\nHost: localhost\r\nAccept: {accept}\r\n{body}\r\n{call}");
        self.stream.write_all(request.as_bytes()).expect("failed to send the request");
        let mut head = Vec::new();
        let (length, body_prefix) = loop {
            let read = self.stream.read(&mut self.buffer).expect("failed to read the response");
            assert_ne!(read, 0, "the daemon has closed the connection");
            head.extend_from_slice(&self.buffer[..read]);
            if let Some(end) = head.windows(4).position(|window| window == b"\r\n\r\n") {
                let text = String::from_utf8_lossy(&head[..end]).to_ascii_lowercase();
                assert!(text.starts_with("http/1.1 200"), "{text}");
                let length = text.lines().find_map(|line| line.strip_prefix("content-length:"));
                let length = length.and_then(|length| length.trim().parse::<usize>().ok());
                break (length.expect("the response has no Content-Length"), head.split_off(end + 4));
            }
        };
        take(&body_prefix);
        let mut left = length - body_prefix.len();
        while left > 0 {
            let read = self.stream.read(&mut self.buffer).expect("failed to read the response body");
            assert_ne!(read, 0, "the response is truncated");
            take(&self.buffer[..read]);
            left -= read;
        }
        length
    }
}
