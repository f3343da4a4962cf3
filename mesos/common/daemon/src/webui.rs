//! Serves the static files of the web UI.

use std::hash::{DefaultHasher, Hash, Hasher};

use libprocess::http::{Method, Request, Response, StatusCode, header};
use mesos_webui::{Asset, SECURITY_POLICY};

/// Returns the file at `path`, with the UI's security headers.
pub fn asset(request: &Request, path: &str) -> Response {
    if !matches!(request.method, Method::GET | Method::HEAD) {
        return Response::method_not_allowed(&["GET", "HEAD"], &request.method);
    }
    let Some(asset) = mesos_webui::find(path) else { return Response::not_found() };
    let tag = entity_tag(asset);
    let known = request.header("if-none-match").is_some_and(|tags| tags.contains(&tag));
    let response = if known {
        Response::new(StatusCode::NOT_MODIFIED)
    } else {
        Response::ok().with_body(asset.media_type, asset.bytes)
    };
    // Clients must revalidate every time, because an upgrade changes the assets. The `ETag` makes that cheap.
    let response = response.with_header(header::CACHE_CONTROL, "no-cache").with_header(header::ETAG, tag);
    response
        .with_header(header::CONTENT_SECURITY_POLICY, SECURITY_POLICY)
        .with_header(header::X_CONTENT_TYPE_OPTIONS, "nosniff")
        .with_header(header::REFERRER_POLICY, "no-referrer")
        .with_header(header::X_FRAME_OPTIONS, "DENY")
}

fn entity_tag(asset: &Asset) -> String {
    let mut hasher = DefaultHasher::new();
    asset.bytes.hash(&mut hasher);
    format!("\"{:016x}\"", hasher.finish())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn assets_have_an_etag_and_honor_if_none_match() {
        let first = asset(&Request::get("/"), "index.html");
        assert_eq!(first.headers["content-security-policy"].to_str().unwrap(), SECURITY_POLICY);
        let mut again = Request::get("/");
        again.headers.insert("if-none-match", first.headers["etag"].clone());
        assert_eq!(asset(&again, "index.html").status, StatusCode::NOT_MODIFIED);
        assert_eq!(asset(&Request::get("/"), "../lib.rs").status, StatusCode::NOT_FOUND);
        assert_eq!(asset(&Request::post("/", ""), "index.html").status, 405);
    }
}
