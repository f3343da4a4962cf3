//! Validation of the `Host` header (RFC 9112, section 3.2).

use std::net::Ipv6Addr;

use hyper::header::HOST;
use hyper::{HeaderMap, Version};

/// Returns the reason to reject a request with these headers, if there is one.
pub(super) fn problem(version: Version, headers: &HeaderMap) -> Option<&'static str> {
    let mut hosts = headers.get_all(HOST).iter();
    match (hosts.next(), hosts.next()) {
        // A component that uses the first would disagree with one that uses the last.
        (_, Some(_)) => Some("expected at most one 'Host' header"),
        _ if version != Version::HTTP_11 => None,
        (None, _) => Some("an HTTP/1.1 request requires a 'Host' header"),
        (Some(host), _) if host.to_str().is_ok_and(is_valid) => None,
        _ => Some("invalid 'Host' header: expected a host and an optional port"),
    }
}

/// Checks the grammar of RFC 3986, section 3.2.2. An `http` URI must not have an empty host.
fn is_valid(value: &str) -> bool {
    let host = match value.rsplit_once(':') {
        Some((host, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => host,
        _ => value,
    };
    let Some(literal) = host.strip_circumfix('[', ']') else {
        return is_name(host);
    };
    // Some clients include the zone of a link-local address.
    let (address, zone) =
        literal.split_once('%').map_or((literal, None), |(address, zone)| (address, Some(zone)));
    address.parse::<Ipv6Addr>().is_ok() && zone.is_none_or(is_name)
}

fn is_name(name: &str) -> bool {
    let is_escape =
        |rest: &str| rest.get(..2).is_some_and(|digits| digits.bytes().all(|byte| byte.is_ascii_hexdigit()));
    !name.is_empty()
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._~!$&'()*+,;=%".contains(&byte))
        && name.split('%').skip(1).all(is_escape)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_follows_the_uri_grammar() {
        for valid in [
            "a",
            "A.example.",
            "a_b:80",
            "a:",
            "10.0.0.1:5050",
            "[::1]",
            "[::1]:80",
            "[fe80::1%25eth0]",
            "a%2Fb",
        ] {
            assert!(is_valid(valid), "{valid}");
        }
        for invalid in
            ["", ":80", "a b", "a/b", "me@a", "a:x", "a:1:2", "::1", "[::1", "[a]", "a%2", "a#b", "a, b"]
        {
            assert!(!is_valid(invalid), "{invalid}");
        }
    }
}
