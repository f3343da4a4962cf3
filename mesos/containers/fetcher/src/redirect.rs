//! Resolution of HTTP redirects.

use url::Url;

/// Resolves a `Location` against `base`, without its fragment. Returns `None` unless the result is an HTTP or HTTPS URL.
pub(crate) fn resolve(base: &str, location: &str) -> Option<String> {
    let mut url = Url::parse(base).ok()?.join(location).ok()?;
    url.set_fragment(None);
    (!location.trim().is_empty() && matches!(url.scheme(), "http" | "https")).then(|| url.into())
}

#[cfg(test)]
mod tests {
    use super::resolve;

    #[test]
    fn location_is_resolved_against_the_request_url() {
        let base = "http://h:81/a/b/c.tgz?q=1";
        for (location, expected) in [
            ("https://other/x", Some("https://other/x")),
            ("//other/x", Some("http://other/x")),
            ("/x/y?z", Some("http://h:81/x/y?z")),
            ("x", Some("http://h:81/a/b/x")),
            ("../x?u=/..", Some("http://h:81/a/x?u=/..")),
            ("./../../../x#f", Some("http://h:81/x")),
            ("?v=2", Some("http://h:81/a/b/c.tgz?v=2")),
            ("ftp://other/x", None),
            ("file:///etc/passwd", None),
            ("", None),
        ] {
            assert_eq!(resolve(base, location).as_deref(), expected, "{location}");
        }
        assert_eq!(resolve("http://h", "x").as_deref(), Some("http://h/x"));
    }
}
