//! The request and audit logs. Requests are logged if enabled; operator calls that change state are always
//! logged.

use std::net::SocketAddr;
use std::time::Instant;

use futures::FutureExt;
use futures::future::BoxFuture;
use libprocess::Failure;
use libprocess::http::{
    Authentication, Authenticator, Method, Reply, Request, Response, StatusCode, Validity,
};
use tracing::{Level, info};

/// The log target of request lines.
pub const REQUEST: &str = "request";

/// The log target of audit lines.
pub const AUDIT: &str = "audit";

/// Maximum logged length of each client-controlled string.
const TEXT_BYTES_MAX: usize = 1024;

/// Calls `handler` and logs the request once its response starts.
pub fn logged(request: Request, handler: impl FnOnce(Request) -> Reply) -> Reply {
    let Some(entry) = Entry::of(&request) else { return handler(request) };
    let reply = handler(request);
    Reply::later(entry.await_response(reply))
}

/// Logs a request to one of the node's built-in endpoints after its authorization check. The final response
/// is not visible here.
pub(crate) fn checked<F>(request: &Request, check: F) -> impl Future<Output = Result<(), Response>> + use<F>
where
    F: Future<Output = Result<(), Response>>,
{
    let entry = Entry::of(request);
    async move {
        let checked = check.await;
        if let Some(mut entry) = entry {
            entry.status = checked.as_ref().err().map(|refusal| refusal.status);
        }
        checked
    }
}

/// A request log entry. It is written on drop, so that a request is logged even if the client disconnects
/// early.
struct Entry {
    method: Method,
    path: String,
    sender: Sender,
    begun: Instant,
    status: Option<StatusCode>,
}

impl Entry {
    /// Returns `None` if request logging is disabled.
    fn of(request: &Request) -> Option<Self> {
        if !tracing::enabled!(target: REQUEST, Level::INFO) {
            return None;
        }
        let mut path = request.path.clone();
        for (number, (name, value)) in request.query.iter().enumerate() {
            path.extend([if number == 0 { "?" } else { "&" }, name, "=", value]);
        }
        let (method, sender) = (request.method.clone(), Sender::of(request));
        Some(Self { method, path: truncate(path), sender, begun: Instant::now(), status: None })
    }

    async fn await_response(mut self, reply: Reply) -> Response {
        let response = reply.response().await;
        self.status = Some(response.status);
        response
    }
}

impl Drop for Entry {
    fn drop(&mut self) {
        info!(
            target: REQUEST,
            method = self.method.as_str(),
            path = self.path,
            principal = self.sender.principal,
            peer = %self.sender.peer,
            status = self.status.map(|status| status.as_u16()),
            micros = u64::try_from(self.begun.elapsed().as_micros()).unwrap_or(u64::MAX),
            "request"
        );
    }
}

#[derive(Debug)]
struct Sender {
    principal: Option<String>,
    peer: SocketAddr,
}

impl Sender {
    fn of(request: &Request) -> Self {
        let principal = request.principal.as_ref().map(|principal| truncate(principal.to_string()));
        // A route can be open to all, and still get a certificate.
        let principal = principal.or_else(|| request.certificate.as_ref()?.common_name.clone());
        Self { principal, peer: request.peer }
    }
}

/// An authenticator wrapper that logs rejected requests, which never reach a handler.
pub(crate) struct Logged<A>(pub(crate) A);

impl<A: Authenticator> Authenticator for Logged<A> {
    fn scheme(&self) -> String {
        self.0.scheme()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        let log = move |found: &Result<Authentication, Failure>| {
            let status = match found {
                Ok(Authentication::Authenticated(_) | Authentication::Anonymous) => return,
                Ok(Authentication::Forbidden(_)) => StatusCode::FORBIDDEN,
                Ok(Authentication::Throttled(_)) => StatusCode::TOO_MANY_REQUESTS,
                Ok(_) => StatusCode::UNAUTHORIZED,
                Err(_) => StatusCode::INTERNAL_SERVER_ERROR,
            };
            if let Some(mut entry) = Entry::of(request) {
                entry.status = Some(status);
            }
        };
        self.0.authenticate(request).inspect(log).boxed()
    }

    fn validity(&self, request: &Request) -> Option<Validity> {
        self.0.validity(request)
    }
}

/// An audit log entry for a call that changes state. It is written on drop, because the change is applied
/// even if the client does not wait for the response.
#[derive(Debug)]
#[must_use = "dropping it logs the call with an unknown outcome"]
pub struct Audit {
    call: &'static str,
    object: String,
    sender: Sender,
    outcome: &'static str,
    refusal: Option<StatusCode>,
}

impl Audit {
    /// Creates an entry for a call type, such as `TEARDOWN`, and the object it affects. `object` must not
    /// contain secrets.
    pub fn new(request: &Request, call: &'static str, object: String) -> Self {
        Self {
            call,
            object: truncate(object),
            sender: Sender::of(request),
            outcome: "unknown",
            refusal: None,
        }
    }

    /// Awaits `work` and logs its outcome.
    ///
    /// # Errors
    ///
    /// Returns the error response from `work`.
    pub async fn of<T>(mut self, work: impl Future<Output = Result<T, Response>>) -> Result<T, Response> {
        let done = work.await;
        self.refusal = done.as_ref().err().map(|refusal| refusal.status);
        self.outcome = if done.is_ok() { "done" } else { "refused" };
        done
    }

    /// Logs a call that is long-running or whose completion is not observed.
    pub fn begun(mut self) {
        self.outcome = "begun";
    }
}

impl Drop for Audit {
    fn drop(&mut self) {
        info!(
            target: AUDIT,
            call = self.call,
            object = self.object,
            principal = self.sender.principal,
            peer = %self.sender.peer,
            outcome = self.outcome,
            status = self.refusal.map(|status| status.as_u16()),
            "operator call"
        );
    }
}

fn truncate(mut text: String) -> String {
    if text.len() > TEXT_BYTES_MAX {
        text.truncate(text.floor_char_boundary(TEXT_BYTES_MAX));
        text.push_str("...");
    }
    text
}

/// Returns a path with the query of `request`, for a redirect.
#[must_use]
pub fn target(path: &str, request: &Request) -> String {
    let mut target = Vec::from_iter(path.split('/').map(encode)).join("/");
    for (number, (name, value)) in request.query.iter().enumerate() {
        target.extend([if number == 0 { "?" } else { "&" }, &encode(name), "=", &encode(value)]);
    }
    target
}

/// Percent-encodes a path segment or query component.
#[must_use]
pub fn encode(text: &str) -> String {
    let mut encoded = String::with_capacity(text.len());
    for byte in text.bytes() {
        match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' | b'.' | b'~' => {
                encoded.push(char::from(byte))
            }
            byte => encoded.push_str(&format!("%{byte:02X}")),
        }
    }
    encoded
}

#[cfg(test)]
mod tests {
    use libprocess::http::Principal;

    use super::*;
    use crate::logging::format::tests::logged as log_of;

    #[test]
    fn request_is_logged_when_client_disconnects_early() {
        let log = log_of(false, || {
            let mut request = Request::post("/teardown?a=b", "");
            request.principal = Some(Principal::new("ann"));
            let audit = Audit::new(&request, "TEARDOWN", "é".repeat(TEXT_BYTES_MAX));
            let response = audit.of(std::future::pending::<Result<Response, Response>>());
            let reply =
                logged(request, |_| Reply::later(response.map(|it| it.unwrap_or_else(|refusal| refusal))));
            assert!(reply.response().now_or_never().is_none());
        });
        for part in [r#"é..." principal="ann" peer=127.0.0.1:0 outcome="unknown""#, r#"path="/teardown?a=b""#]
        {
            assert!(log.contains(part), "{log}");
        }
        assert!(log.lines().count() == 2 && log.len() < 2 * TEXT_BYTES_MAX, "{log}");
    }
}
