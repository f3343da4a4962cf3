//! The HTTP side of a subscription: its event stream and its ordered calls.

use std::time::Duration;

use libprocess::Upid;
use libprocess::http::{self, StatusCode, header};
use mesos_api::media::ContentType;
use mesos_api::v1::scheduler::{Call, call};
use mesos_api_client::{Endpoint, Events, STREAM_ID};
use mesos_auth::Credential;
use mesos_coordination::LEADER_HEADER;
use stout::error::root_cause;
use tokio::sync::mpsc;

use crate::Token;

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

/// An HTTP client for scheduler calls.
#[derive(Clone)]
pub(crate) struct Client {
    pub(crate) http: http::Client,
    pub(crate) credential: Option<Credential>,
    pub(crate) token: Option<Token>,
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
    let found = libprocess::resolve(authority).await.into_iter().flatten();
    found.min_by_key(std::net::SocketAddr::is_ipv6).map_or(master, |address| format!("{scheme}://{address}"))
}

/// Returns the URL of a master's scheduler API.
fn url(master: &str) -> String {
    format!("{}/master/api/v1/scheduler", origin(master))
}

/// Returns the value of the `Authorization` header, if there is one.
pub(crate) fn authorization(
    token: Option<&Token>,
    credential: Option<&Credential>,
) -> Result<Option<header::HeaderValue>, String> {
    match token {
        Some(token) => token.authorization().map(Some),
        None => Ok(credential.map(|it| http::basic_authorization(&it.principal, &it.secret))),
    }
}

/// Splits a list of masters.
pub(crate) fn addresses(list: &str) -> impl Iterator<Item = String> {
    list.split(',').map(|address| address.trim().to_owned())
}

impl Client {
    fn endpoint(&self, master: &str) -> Result<Endpoint, String> {
        let endpoint = Endpoint::new(self.http.clone(), url(master), self.content_type)
            .with_timeout(self.response_timeout);
        Ok(match authorization(self.token.as_ref(), self.credential.as_ref())? {
            Some(value) => endpoint.with_header(header::AUTHORIZATION, value),
            None => endpoint,
        })
    }

    pub(crate) async fn subscribe(&self, master: &str, call: &Call) -> Result<Events, SubscribeError> {
        let endpoint = self.endpoint(master).map_err(SubscribeError::Unavailable)?;
        let response =
            endpoint.post(call).await.map_err(|error| SubscribeError::Unavailable(describe(&error)))?;
        let status = response.status;
        if status == StatusCode::OK {
            return Ok(Events::new(response, self.content_type, "master"));
        }
        if status == StatusCode::TEMPORARY_REDIRECT
            && let Some(by_name) =
                response.header("location").and_then(|location| leader(&origin(master), location))
        {
            let pid = response.header(LEADER_HEADER).and_then(|pid| pid.parse::<Upid>().ok());
            let by_address = pid.and_then(|pid| leader(&by_name, &format!("//{}", pid.address())));
            return Err(SubscribeError::Redirected(Redirect { by_name, by_address }));
        }
        let text = format!("{} responded with {}", origin(master), endpoint.rejection(response).await);
        match status {
            StatusCode::TEMPORARY_REDIRECT
            | StatusCode::NOT_FOUND
            | StatusCode::TOO_MANY_REQUESTS
            | StatusCode::SERVICE_UNAVAILABLE => Err(SubscribeError::Unavailable(text)),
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
        let endpoint = self.endpoint(master)?.with_header(STREAM_ID, stream_id);
        let response = endpoint.post(call).await.map_err(|error| describe(&error))?;
        // The response to RECONCILE_OPERATIONS is also delivered as events.
        let finished = endpoint.finish(response, &[StatusCode::ACCEPTED, StatusCode::OK]).await;
        finished.map_err(|rejection| rejection.to_string())
    }
}

/// Resolves a redirect location such as `//host:port/master/api/v1/scheduler` against a master, and returns
/// its origin. A redirect must not turn TLS off, because the credential follows it.
pub(crate) fn leader(master: &str, location: &str) -> Option<String> {
    let leader = url::Url::parse(master).ok()?.join(location).ok()?;
    let loses_tls = master.starts_with("https:") && leader.scheme() != "https";
    (location.contains("//") && leader.origin().is_tuple() && !loses_tls)
        .then(|| leader.origin().ascii_serialization())
}

/// Formats an error with its root cause.
pub(crate) fn describe(error: &(dyn std::error::Error + 'static)) -> String {
    error.source().map_or_else(|| error.to_string(), |cause| format!("{error}: {}", root_cause(cause)))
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
        check("https://m:1", "http://leader:5050", None);
        check("http://m:1", "/somewhere", None);
    }
}
