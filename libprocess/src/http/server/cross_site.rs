//! Requests that a browser sends for pages of other sites.

use hyper::header::{HOST, HeaderValue, ORIGIN};
use hyper::{HeaderMap, Method};

use crate::http::{Request, Response};

/// Refuses what a page of another site makes a browser send, with whatever the browser has on its user, if it
/// may change something. Such a page can send forms and texts without asking, and what stands between
/// machines is often only that strangers cannot reach them; the browser can.
///
/// Who is no browser says nothing of sites, and is not concerned. Nor is GET: what others may read by it is
/// up to its handler.
pub(in crate::http) fn refusal(method: &Method, headers: &HeaderMap) -> Option<Response> {
    let only_reads = matches!(*method, Method::GET | Method::HEAD | Method::OPTIONS);
    (!only_reads && is_foreign(headers)).then(|| {
        Response::forbidden(
            "a page of another site must not change anything here: the browser says that it sends this request",
        )
    })
}

/// Refuses an answer in the form of a script to a page of another site, which could read it so. A browser says that only by
/// TLS and on its own machine. Other hosts of the same site get it: the web page of Mesos reads agents in this way.
pub(in crate::http) fn script_refusal(request: &Request) -> Option<Response> {
    (request.query.get("jsonp").is_some() && request.header("sec-fetch-site") == Some("cross-site"))
        .then(|| Response::forbidden("a page of another site must not read anything here by 'jsonp'"))
}

/// Whether a browser says that a page of another site is behind a request.
fn is_foreign(headers: &HeaderMap) -> bool {
    // Browsers tell this only to servers that they trust, by TLS or because they are on the same machine.
    if let Some(site) = headers.get("sec-fetch-site") {
        return site != "same-origin" && site != "none";
    }
    // A proxy may ask by another name, and says by which one it was asked. No page can make a browser say so.
    let hosts = [headers.get(HOST), headers.get("x-forwarded-host")];
    headers.get(ORIGIN).is_some_and(|origin| !hosts.into_iter().any(|host| is_of_host(origin, host)))
}

/// Whether an origin, such as `http://master:5050`, is the server that the request went to.
fn is_of_host(origin: &HeaderValue, host: Option<&HeaderValue>) -> bool {
    let text = |value: &HeaderValue| value.to_str().map(str::to_ascii_lowercase).unwrap_or_default();
    let (origin, host) = (text(origin), host.map(text).unwrap_or_default());
    // Browsers leave out the port in both where it is that of the scheme.
    origin.split_once("://").is_some_and(|(_, authority)| !authority.is_empty() && authority == host)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(method: Method, headers: &[(&'static str, &str)], refused: bool) {
        let map = headers.iter().map(|(name, value)| ((*name).parse().unwrap(), value.parse().unwrap()));
        let map: HeaderMap =
            map.collect::<Vec<(hyper::header::HeaderName, HeaderValue)>>().into_iter().collect();
        let status = refusal(&method, &map).map(|response| response.status.as_u16());
        assert_eq!(status, refused.then_some(403), "{method} {headers:?}");
    }

    #[test]
    fn pages_of_other_sites_get_no_scripts() {
        for (target, site, refused) in [
            ("/state?jsonp=f", "cross-site", true),
            ("/state?json%70=f", "cross-site", true),
            ("/state?jsonp=f", "same-site", false),
            ("/state", "cross-site", false),
        ] {
            let mut request = Request::get(target);
            request.headers.insert("sec-fetch-site", HeaderValue::from_static(site));
            assert_eq!(script_refusal(&request).is_some(), refused, "{target} {site}");
        }
    }

    #[test]
    fn pages_of_other_sites_change_nothing() {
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
        // Behind a proxy that gives it another name.
        check(Method::POST, &[host, ("origin", "https://ui"), ("x-forwarded-host", "ui")], false);
        check(Method::POST, &[host, ("origin", "https://ui"), ("sec-fetch-site", "same-origin")], false);
        check(Method::GET, &[host, ("origin", "http://evil.example")], false);
    }
}
