//! Protection against cross-site requests from browsers (CSRF).

use hyper::header::{HOST, HeaderValue, ORIGIN, UPGRADE};
use hyper::{HeaderMap, Method};

use crate::http::{Request, Response};

/// Rejects cross-site requests that may change state. A page on another site can make a browser submit forms
/// and plain text, with the user's credentials and without a preflight. Clusters are often protected only by
/// being unreachable from outside, but the browser can reach them.
///
/// Other clients do not send the relevant headers and are unaffected. So are GET requests: their handlers
/// decide what other sites may read. A WebSocket handshake is not among those, because the connection can write.
pub(in crate::http) fn rejection(method: &Method, headers: &HeaderMap) -> Option<Response> {
    let only_reads =
        matches!(*method, Method::GET | Method::HEAD | Method::OPTIONS) && !headers.contains_key(UPGRADE);
    (!only_reads && is_cross_site(headers)).then(|| {
        Response::forbidden(
            "cross-site request rejected: a page on another site may not change state on this server",
        )
    })
}

/// Rejects cross-site JSONP requests, which would let a page on another site read the response. Browsers send
/// the `Sec-Fetch-Site` header only over TLS and to localhost. Other hosts of the same site are allowed,
/// because the Mesos web UI queries agents this way.
pub(in crate::http) fn jsonp_rejection(request: &Request) -> Option<Response> {
    (request.query.get("jsonp").is_some() && request.header("sec-fetch-site") == Some("cross-site")).then(
        || Response::forbidden("cross-site request rejected: a page on another site may not use 'jsonp'"),
    )
}

/// Returns whether the browser's headers mark the request as coming from another site.
fn is_cross_site(headers: &HeaderMap) -> bool {
    // Browsers send this header only to trustworthy origins: over TLS or to localhost.
    if let Some(site) = headers.get("sec-fetch-site") {
        return site != "same-origin" && site != "none";
    }
    // A proxy may rewrite `Host` and pass the original in `X-Forwarded-Host`. A page cannot make a browser
    // send that header.
    let hosts = [headers.get(HOST), headers.get("x-forwarded-host")];
    headers.get(ORIGIN).is_some_and(|origin| !hosts.into_iter().any(|host| is_of_host(origin, host)))
}

/// Returns whether an origin, such as `http://master:5050`, matches the host that the request was sent to.
fn is_of_host(origin: &HeaderValue, host: Option<&HeaderValue>) -> bool {
    let text = |value: &HeaderValue| value.to_str().map(str::to_ascii_lowercase).unwrap_or_default();
    let (origin, host) = (text(origin), host.map(text).unwrap_or_default());
    // Browsers omit the scheme's default port from both.
    origin.split_once("://").is_some_and(|(_, authority)| !authority.is_empty() && authority == host)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(method: Method, headers: &[(&'static str, &str)], refused: bool) {
        let map = headers.iter().map(|(name, value)| ((*name).parse().unwrap(), value.parse().unwrap()));
        let map: HeaderMap =
            map.collect::<Vec<(hyper::header::HeaderName, HeaderValue)>>().into_iter().collect();
        let status = rejection(&method, &map).map(|response| response.status.as_u16());
        assert_eq!(status, refused.then_some(403), "{method} {headers:?}");
    }

    #[test]
    fn cross_site_jsonp_is_rejected() {
        for (target, site, refused) in [
            ("/state?jsonp=f", "cross-site", true),
            ("/state?json%70=f", "cross-site", true),
            ("/state?jsonp=f", "same-site", false),
            ("/state", "cross-site", false),
        ] {
            let mut request = Request::get(target);
            request.headers.insert("sec-fetch-site", HeaderValue::from_static(site));
            assert_eq!(jsonp_rejection(&request).is_some(), refused, "{target} {site}");
        }
    }

    #[test]
    fn cross_site_writes_are_rejected() {
        let host = ("host", "Master:5050");
        check(Method::POST, &[], false);
        check(Method::POST, &[host], false);
        check(Method::POST, &[host, ("origin", "http://master:5050")], false);
        check(Method::POST, &[host, ("origin", "http://evil.example")], true);
        check(Method::POST, &[host, ("origin", "http://master")], true);
        check(Method::POST, &[host, ("origin", "null")], true);
        check(Method::POST, &[("origin", "http://")], true);
        check(Method::PUT, &[("sec-fetch-site", "cross-site")], true);
        check(Method::DELETE, &[("sec-fetch-site", "same-site")], true);
        check(Method::POST, &[("sec-fetch-site", "none")], false);
        // Behind a proxy that rewrites the host name.
        check(Method::POST, &[host, ("origin", "https://ui"), ("x-forwarded-host", "ui")], false);
        check(Method::POST, &[host, ("origin", "https://ui"), ("sec-fetch-site", "same-origin")], false);
        check(Method::GET, &[host, ("origin", "http://evil.example")], false);
        check(Method::GET, &[host, ("origin", "http://evil.example"), ("upgrade", "websocket")], true);
        check(Method::GET, &[host, ("origin", "http://master:5050"), ("upgrade", "websocket")], false);
    }
}
