//! What the log says of those who ask: a line for each request, if that is wanted, and always one for each call of an
//! operator that is to change something.

use std::net::SocketAddr;
use std::time::Instant;

use futures::FutureExt;
use futures::future::BoxFuture;
use libprocess::Failure;
use libprocess::http::{Authentication, Authenticator, Method, Reply, Request, Response, StatusCode};
use tracing::{Level, info};

/// The target of the lines about requests.
pub const REQUEST: &str = "request";

/// The target of the lines about changes.
pub const AUDIT: &str = "audit";

/// Whoever asks chooses how long his texts are; so much of each is logged.
const TEXT_BYTES_MAX: usize = 1024;

/// Has a handler answer a request, and logs that once the answer begins.
pub fn logged(request: Request, handler: impl FnOnce(Request) -> Reply) -> Reply {
    let Some(entry) = Entry::of(&request) else { return handler(request) };
    let reply = handler(request);
    Reply::later(entry.answered(reply))
}

/// Logs a request that was checked for a page of the node itself, whose answer is not seen here.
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

/// The line of a request. It is written when this is dropped, so that who does not wait for the answer is in the log, too.
struct Entry {
    method: Method,
    path: String,
    sender: Sender,
    begun: Instant,
    status: Option<StatusCode>,
}

impl Entry {
    /// None unless requests are logged.
    fn of(request: &Request) -> Option<Self> {
        if !tracing::enabled!(target: REQUEST, Level::INFO) {
            return None;
        }
        let mut path = request.path.clone();
        for (number, (name, value)) in request.query.iter().enumerate() {
            path.extend([if number == 0 { "?" } else { "&" }, name, "=", value]);
        }
        let (method, sender) = (request.method.clone(), Sender::of(request));
        Some(Self { method, path: cut(path), sender, begun: Instant::now(), status: None })
    }

    async fn answered(mut self, reply: Reply) -> Response {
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
        let principal = request.principal.as_ref().map(|principal| cut(principal.to_string()));
        Self { principal, peer: request.peer }
    }
}

/// An authenticator whose refusals are in the log of requests: no handler sees those.
pub(crate) struct Logged<A>(pub(crate) A);

impl<A: Authenticator> Authenticator for Logged<A> {
    fn scheme(&self) -> String {
        self.0.scheme()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        let log = move |found: &Result<Authentication, Failure>| {
            let status = match found {
                Ok(Authentication::Authenticated(_)) => return,
                Ok(Authentication::Forbidden(_)) => StatusCode::FORBIDDEN,
                Ok(_) => StatusCode::UNAUTHORIZED,
                Err(_) => StatusCode::INTERNAL_SERVER_ERROR,
            };
            if let Some(mut entry) = Entry::of(request) {
                entry.status = Some(status);
            }
        };
        self.0.authenticate(request).inspect(log).boxed()
    }
}

/// The line of a call that is to change something. It is written when this is dropped: a change is carried out even
/// if its sender does not wait for the answer.
#[derive(Debug)]
#[must_use = "it says that nothing is known of the call unless it is told more"]
pub struct Audit {
    call: &'static str,
    object: String,
    sender: Sender,
    outcome: &'static str,
    refusal: Option<StatusCode>,
}

impl Audit {
    /// A call of a type, such as `TEARDOWN`, and what it is about. That must hold nothing secret.
    pub fn new(request: &Request, call: &'static str, object: String) -> Self {
        Self { call, object: cut(object), sender: Sender::of(request), outcome: "unknown", refusal: None }
    }

    /// Carries the call out, and writes the line with what came of it.
    ///
    /// # Errors
    ///
    /// Those of `work`: the answer that refuses the call.
    pub async fn of<T>(mut self, work: impl Future<Output = Result<T, Response>>) -> Result<T, Response> {
        let done = work.await;
        self.refusal = done.as_ref().err().map(|refusal| refusal.status);
        self.outcome = if done.is_ok() { "done" } else { "refused" };
        done
    }

    /// Writes the line of a call that goes on for long, or whose end is not seen.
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
            "call of an operator"
        );
    }
}

fn cut(mut text: String) -> String {
    if text.len() > TEXT_BYTES_MAX {
        text.truncate(text.floor_char_boundary(TEXT_BYTES_MAX));
        text.push_str("...");
    }
    text
}

#[cfg(test)]
mod tests {
    use libprocess::http::Principal;

    use super::*;
    use crate::logging::format::tests::logged as log_of;

    #[test]
    fn who_does_not_wait_for_the_answer_is_in_the_log_all_the_same() {
        let log = log_of(false, || {
            let mut request = Request::post("/teardown?a=b", "");
            request.principal = Some(Principal::new("ann"));
            let audit = Audit::new(&request, "TEARDOWN", "é".repeat(TEXT_BYTES_MAX));
            let answer = audit.of(std::future::pending::<Result<Response, Response>>());
            let reply =
                logged(request, |_| Reply::later(answer.map(|it| it.unwrap_or_else(|refusal| refusal))));
            assert!(reply.response().now_or_never().is_none());
        });
        for part in [r#"é..." principal="ann" peer=127.0.0.1:0 outcome="unknown""#, r#"path="/teardown?a=b""#]
        {
            assert!(log.contains(part), "{log}");
        }
        assert!(log.lines().count() == 2 && log.len() < 2 * TEXT_BYTES_MAX, "{log}");
    }
}
