//! Follows redirects, and sends credentials only to the origin that they are for.
//!
//! The HTTP client's own policy compares each location only with the previous one.

use mesos_api::FOR_TASK_HEADER;
use reqwest::header::{AUTHORIZATION, CONTENT_TYPE, LOCATION};
use reqwest::{Client, Method, RequestBuilder, Response, StatusCode, Url};

use super::client::{HttpError, RegistryError};

const REDIRECTS_MAX: usize = 10;

/// Sends a request with a client that follows no redirects itself.
pub(super) async fn follow(client: &Client, request: RequestBuilder) -> Result<Response, RegistryError> {
    // A redirect target's URL can contain a signature.
    let failed = |error: reqwest::Error| RegistryError::Connection(HttpError(error.without_url()));
    let mut request = request.header(FOR_TASK_HEADER, "1").build().map_err(failed)?;
    let origin = request.url().origin();
    for _ in 0..=REDIRECTS_MAX {
        let copy = request.try_clone();
        let response = client.execute(request).await.map_err(failed)?;
        let Some((target, mut next)) = target(&response).zip(copy) else { return Ok(response) };
        if !matches!(response.status(), StatusCode::TEMPORARY_REDIRECT | StatusCode::PERMANENT_REDIRECT) {
            *next.method_mut() = Method::GET;
            *next.body_mut() = None;
            next.headers_mut().remove(CONTENT_TYPE);
        }
        if target.origin() != origin {
            next.headers_mut().remove(AUTHORIZATION);
            // The only body is a form with a refresh token.
            if next.body().is_some() {
                return Err(RegistryError::Refused(
                    "the token service redirects the login to another server".into(),
                ));
            }
        }
        *next.url_mut() = target;
        request = next;
    }
    Err(RegistryError::Invalid(format!("too many redirects: the limit is {REDIRECTS_MAX}")))
}

fn target(response: &Response) -> Option<Url> {
    let location = response
        .headers()
        .get(LOCATION)
        .filter(|_| matches!(response.status().as_u16(), 301..=303 | 307 | 308))?;
    response.url().join(std::str::from_utf8(location.as_bytes()).ok()?).ok()
}
