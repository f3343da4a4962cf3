//! The HTTP side of a subscription: its event stream and its ordered calls.

use std::time::Duration;

use libprocess::Upid;
use libprocess::http::{self, ClientResponse, HeaderMap, Method, StatusCode, header};
use mesos_api::media::ContentType;
use mesos_api::recordio::Decoder;
use mesos_api::v1::scheduler::{Call, Event, call};
use mesos_auth::Credential;
use mesos_coordination::LEADER_HEADER;
use tokio::sync::mpsc;
use tokio::time::timeout;

/// The header that associates a call with its subscription.
const STREAM_ID: &str = "mesos-stream-id";

/// The size limit of an event. A larger one closes the subscription.
const EVENT_BYTES_MAX: usize = 64 << 20;

/// The size limit for reading an error response body.
const ERROR_BYTES_MAX: usize = 64 << 10;

/// The reason that a subscription attempt failed.
pub(crate) enum SubscribeError {
    /// The master redirected to this leader.
    Redirected(Redirect),
    /// A transient failure; a retry may succeed.
    Unavailable(String),
    /// The master rejected the framework permanently.
    Refused(String),
}

/// The origins of the leader that a master redirects to.
pub(crate) struct Redirect {
    pub(crate) by_name: String,
    /// Apache Mesos does not send the IP address.
    pub(crate) by_address: Option<String>,
}

/// The events of a subscription that the master has accepted.
pub(crate) struct Events {
    response: ClientResponse,
    decoder: Decoder,
    ready: std::collections::VecDeque<Vec<u8>>,
    content_type: ContentType,
    pub(crate) stream_id: String,
}

/// An HTTP client for scheduler calls.
#[derive(Clone)]
pub(crate) struct Client {
    pub(crate) http: http::Client,
    pub(crate) credential: Option<Credential>,
    pub(crate) content_type: ContentType,
    pub(crate) response_timeout: Duration,
}

/// Returns the scheme and authority of a master, adding the default scheme if it has none.
pub(crate) fn origin(master: &str) -> String {
    let master = master.trim_end_matches('/');
    if master.contains("://") {
        master.to_owned()
    } else {
        format!("{}://{master}", libprocess::tls::scheme())
    }
}

/// Returns a master's origin with an IP address in place of its host name, or unchanged if that does not
/// resolve.
pub(crate) async fn resolved(master: String) -> String {
    let origin = origin(&master);
    let Some((scheme, authority)) = origin.split_once("://") else { return master };
    let found = tokio::net::lookup_host(authority).await.into_iter().flatten();
    found.min_by_key(std::net::SocketAddr::is_ipv6).map_or(master, |address| format!("{scheme}://{address}"))
}

/// Returns the URL of a master's scheduler API.
fn url(master: &str) -> String {
    format!("{}/master/api/v1/scheduler", origin(master))
}

fn headers(content_type: ContentType, stream_id: Option<&str>) -> HeaderMap {
    let mut headers = HeaderMap::new();
    let name = header::HeaderValue::from_static(content_type.name());
    headers.insert(header::ACCEPT, name.clone());
    headers.insert(header::CONTENT_TYPE, name);
    if let Some(Ok(id)) = stream_id.map(header::HeaderValue::from_str) {
        headers.insert(STREAM_ID, id);
    }
    headers
}

impl Client {
    async fn post(&self, url: &str, stream_id: Option<&str>, call: &Call) -> Result<ClientResponse, String> {
        let mut headers = headers(self.content_type, stream_id);
        if let Some(Credential { principal, secret }) = &self.credential {
            headers.insert(header::AUTHORIZATION, http::basic_authorization(principal, secret));
        }
        let sent = self.http.request(Method::POST, url, headers, self.content_type.encode(call));
        match timeout(self.response_timeout, sent).await {
            Ok(response) => response.map_err(|error| describe(&error)),
            Err(_) => Err(format!("no response from {url} within {:?}", self.response_timeout)),
        }
    }

    pub(crate) async fn subscribe(&self, master: &str, call: &Call) -> Result<Events, SubscribeError> {
        let response = self.post(&url(master), None, call).await.map_err(SubscribeError::Unavailable)?;
        let (status, content_type) = (response.status, self.content_type);
        if status == StatusCode::OK {
            let stream_id = response.header(STREAM_ID).unwrap_or_default().to_owned();
            let decoder = Decoder::new(EVENT_BYTES_MAX);
            return Ok(Events { response, decoder, ready: Default::default(), content_type, stream_id });
        }
        if status == StatusCode::TEMPORARY_REDIRECT
            && let Some(by_name) =
                response.header("location").and_then(|location| leader(&origin(master), location))
        {
            let pid = response.header(LEADER_HEADER).and_then(|pid| pid.parse::<Upid>().ok());
            let by_address = pid.and_then(|pid| leader(&by_name, &format!("//{}", pid.address())));
            return Err(SubscribeError::Redirected(Redirect { by_name, by_address }));
        }
        let text = format!("{} responded with {}", origin(master), self.error_message(response).await);
        match status {
            StatusCode::TEMPORARY_REDIRECT | StatusCode::NOT_FOUND | StatusCode::SERVICE_UNAVAILABLE => {
                Err(SubscribeError::Unavailable(text))
            }
            _ => Err(SubscribeError::Refused(text)),
        }
    }

    /// Sends calls in order, each after the response to the previous one, and reports failures to `refused`.
    /// Returns once the sender is dropped and the queue is drained.
    pub(crate) async fn call_in_order(
        self,
        master: String,
        stream_id: String,
        mut calls: mpsc::UnboundedReceiver<Call>,
        refused: impl Fn((call::Type, String)),
    ) {
        while let Some(call) = calls.recv().await {
            if let Err(problem) = self.call(&master, &stream_id, &call).await {
                refused((call.r#type(), problem));
            }
        }
    }

    pub(crate) async fn call(&self, master: &str, stream_id: &str, call: &Call) -> Result<(), String> {
        let response = self.post(&url(master), Some(stream_id), call).await?;
        // The response to RECONCILE_OPERATIONS is also delivered as events.
        if !matches!(response.status, StatusCode::ACCEPTED | StatusCode::OK) {
            return Err(self.error_message(response).await);
        }
        // Drain the body so that the connection can be reused.
        let _ = timeout(self.response_timeout, response.bytes(ERROR_BYTES_MAX)).await;
        Ok(())
    }

    async fn error_message(&self, response: ClientResponse) -> String {
        let status = response.status;
        match timeout(self.response_timeout, response.bytes(ERROR_BYTES_MAX)).await {
            Ok(Ok(text)) if !text.is_empty() => format!("{status}: {}", String::from_utf8_lossy(&text)),
            _ => status.to_string(),
        }
    }
}

/// Resolves a redirect location such as `//host:port/master/api/v1/scheduler` against a master, and returns
/// its origin.
fn leader(master: &str, location: &str) -> Option<String> {
    let leader = url::Url::parse(master).ok()?.join(location).ok()?;
    (location.contains("//") && leader.origin().is_tuple()).then(|| leader.origin().ascii_serialization())
}

/// Formats an error with its root cause.
fn describe(error: &dyn std::error::Error) -> String {
    let mut cause = error.source();
    while let Some(source) = cause.and_then(std::error::Error::source) {
        cause = Some(source);
    }
    cause.map_or_else(|| error.to_string(), |cause| format!("{error}: {cause}"))
}

impl Events {
    /// Returns the next event.
    ///
    /// # Errors
    ///
    /// Returns the reason that the stream closed.
    pub(crate) async fn next(&mut self) -> Result<Event, String> {
        loop {
            if let Some(record) = self.ready.pop_front() {
                let event = self.content_type.decode(&record);
                return event
                    .map_err(|error| format!("failed to decode a scheduler event from the master: {error}"));
            }
            match self.response.chunk().await {
                Some(Ok(chunk)) => {
                    self.ready.extend(self.decoder.push(&chunk).map_err(|error| error.to_string())?);
                }
                Some(Err(error)) => return Err(describe(&error)),
                None => return Err("the master closed the event stream".into()),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn master_address_is_accepted_with_or_without_scheme() {
        for master in ["127.0.0.1:5050", "http://127.0.0.1:5050", "http://127.0.0.1:5050/"] {
            assert_eq!(url(master), "http://127.0.0.1:5050/master/api/v1/scheduler");
        }
        assert_eq!(url("https://m:5050"), "https://m:5050/master/api/v1/scheduler");
    }

    #[test]
    fn location_without_scheme_inherits_the_master_scheme() {
        let check = |master, location, expected: Option<&str>| {
            assert_eq!(leader(master, location).as_deref(), expected, "{location}");
        };
        let path = "//leader:5050/master/api/v1/scheduler";
        check("http://m:1", path, Some("http://leader:5050"));
        check("https://m:1", path, Some("https://leader:5050"));
        check("https://m:1", "http://leader:5050", Some("http://leader:5050"));
        check("http://m:1", "/somewhere", None);
    }
}
