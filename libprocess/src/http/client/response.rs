//! Responses received by the client.

use bytes::{Bytes, BytesMut};
use http_body_util::BodyExt;
use hyper::body::Incoming;
use hyper::{HeaderMap, Method, StatusCode};

use super::ClientError;

/// A response from a server: its status, its headers and a streaming body.
///
/// Dropping it before the end of the body closes the connection.
#[derive(Debug)]
#[non_exhaustive]
pub struct ClientResponse {
    /// The status code.
    pub status: StatusCode,
    /// The response headers. Names are case-insensitive.
    pub headers: HeaderMap,
    body: Incoming,
    method: Method,
    url: String,
}

impl ClientResponse {
    pub(super) fn new(response: hyper::Response<Incoming>, method: Method, url: &str) -> Self {
        let (head, body) = response.into_parts();
        Self { status: head.status, headers: head.headers, body, method, url: url.to_owned() }
    }

    /// Returns the value of a header, or `None` if it is missing or not ASCII.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    /// Returns the next chunk of the body, or `None` at the end. Chunk boundaries do not necessarily match
    /// the server's writes.
    ///
    /// # Errors
    ///
    /// Returns [`ClientError::Body`] if the connection fails before the end of the body.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: no data is lost if the future is dropped.
    pub async fn chunk(&mut self) -> Option<Result<Bytes, ClientError>> {
        loop {
            match self.body.frame().await? {
                // Trailers are not part of the body.
                Ok(frame) => match frame.into_data() {
                    Ok(data) if !data.is_empty() => return Some(Ok(data)),
                    _ => {}
                },
                Err(error) => {
                    let (method, url) = (self.method.clone(), self.url.clone());
                    return Some(Err(ClientError::Body { method, url, source: error.into() }));
                }
            }
        }
    }

    /// Reads the rest of the body, up to a limit of `bytes_max` bytes.
    ///
    /// # Errors
    ///
    /// Returns [`ClientError::Body`] if the connection fails before the end of the body, or
    /// [`ClientError::TooLong`] if the body exceeds the limit.
    pub async fn bytes(mut self, bytes_max: usize) -> Result<Bytes, ClientError> {
        let mut bytes = BytesMut::new();
        while let Some(chunk) = self.chunk().await {
            let chunk = chunk?;
            if bytes.len() + chunk.len() > bytes_max {
                return Err(ClientError::TooLong { method: self.method, url: self.url, bytes_max });
            }
            bytes.extend_from_slice(&chunk);
        }
        Ok(bytes.freeze())
    }
}
