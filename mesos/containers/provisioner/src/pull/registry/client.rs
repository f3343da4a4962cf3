//! Authenticated requests to one repository of a registry, following the OCI distribution specification.

use std::io;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use http_auth::ChallengeParser;
use mesos_images::digest::InvalidDigest;
use mesos_images::manifest::{DOCUMENT_BYTES_MAX, ManifestError};
use mesos_images::name::DOCKER_HUB;
use mesos_images::{Endpoint, Login};
use reqwest::header::{CONTENT_TYPE, HeaderName, RETRY_AFTER, WWW_AUTHENTICATE};
use reqwest::{Certificate, Method, RequestBuilder, Response, StatusCode, Url};
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::{redirects, retry};
use crate::pull::sanitize;

const USER_AGENT: &str = concat!("mesos/", env!("CARGO_PKG_VERSION"));

/// An error obtaining an image from a registry.
#[derive(Debug, thiserror::Error)]
pub(in crate::pull) enum RegistryError {
    /// A credential helper has no login.
    #[error("{0}")]
    Helper(String),
    #[error(transparent)]
    Url(#[from] url::ParseError),
    #[error(transparent)]
    CaFile(io::Error),
    #[error("{}", path.display())]
    Certificate { path: PathBuf, source: HttpError },
    #[error("invalid token service URL '{}'", sanitize(realm))]
    TokenServiceUrl { realm: String, source: url::ParseError },
    #[error("token service {server}")]
    TokenServiceConnection { server: String, source: HttpError },
    #[error(transparent)]
    Connection(HttpError),
    #[error("the connection closed before the layer was complete")]
    Incomplete,
    #[error(transparent)]
    Http(#[from] HttpError),
    #[error("the registry did not respond within {}", stout::duration::format(*.0))]
    Timeout(Duration),
    #[error("the download stalled for {}", stout::duration::format(*.0))]
    Stalled(Duration),
    #[error("failed to write the download")]
    Write(#[source] io::Error),
    #[error(transparent)]
    Digest(#[from] InvalidDigest),
    #[error(transparent)]
    Manifest(#[from] ManifestError),
    /// The registry or its token service refused the request.
    #[error("{0}")]
    Refused(String),
    #[error("{0} exceeds the limit of {1} bytes")]
    TooLarge(&'static str, u64),
    /// The content of a response or of the CA file is unusable.
    #[error("{0}")]
    Invalid(String),
}

impl RegistryError {
    /// Returns whether the connection failed, so that a retry may succeed.
    pub(in crate::pull) fn is_transient(&self) -> bool {
        matches!(self, Self::TokenServiceConnection { .. } | Self::Connection(_) | Self::Incomplete)
    }
}

/// An error of the HTTP client. Its causes can quote the server, so it prints them sanitized and has no source.
#[derive(Debug, thiserror::Error)]
#[error("{}", sanitize(&stout::error::chain(.0)))]
pub(in crate::pull) struct HttpError(pub(in crate::pull) reqwest::Error);

/// A registry client.
pub(in crate::pull) struct Client {
    http: reqwest::Client,
    /// Ends in `/v2/`.
    base: Url,
    repository: String,
    login: Option<Login>,
    stall_timeout: Duration,
    /// The result of the last challenge, which is sent with each request.
    authorization: Mutex<Option<Login>>,
}

impl Client {
    /// Queries the registry's authentication scheme and authenticates.
    pub(super) async fn connect(
        endpoint: &Endpoint,
        repository: &str,
        login: Option<Login>,
        stall_timeout: Duration,
    ) -> Result<Self, RegistryError> {
        let scheme = if endpoint.plain_http { "http" } else { "https" };
        let host = if endpoint.host == DOCKER_HUB { "registry-1.docker.io" } else { &endpoint.host };
        let base = Url::parse(&format!("{scheme}://{host}/v2/"))?;
        let http = reqwest::Client::builder().user_agent(USER_AGENT).tls_certs_merge(certificates(endpoint)?);
        let http = http.redirect(reqwest::redirect::Policy::none()).build().map_err(HttpError)?;
        let token = login.clone().filter(|login| matches!(login, Login::Token(_)));
        let has_token = token.is_some();
        let client = Self {
            http,
            base,
            repository: format!("{}{repository}", endpoint.prefix),
            login,
            stall_timeout,
            authorization: Mutex::new(token),
        };
        if !has_token {
            let response = client.send(client.http.get(client.base.clone()), None).await?;
            client.handle_challenge(&response).await?;
        }
        Ok(client)
    }

    /// Requests a path under the repository. Any status other than 200 or 206 is an error.
    pub(in crate::pull) async fn get(
        &self,
        path: &str,
        header: Option<(HeaderName, String)>,
    ) -> Result<Response, RegistryError> {
        self.request(Method::GET, path, header).await
    }

    /// Like [`get`](Self::get), with any method.
    pub(super) async fn request(
        &self,
        method: Method,
        path: &str,
        header: Option<(HeaderName, String)>,
    ) -> Result<Response, RegistryError> {
        let attempt = || async {
            let mut request =
                self.http.request(method.clone(), format!("{}{}/{path}", self.base, self.repository));
            if let Some((name, value)) = &header {
                request = request.header(name, value);
            }
            let authorization = self.authorization.lock().unwrap_or_else(PoisonError::into_inner).clone();
            self.send(request, authorization.as_ref()).await
        };
        let mut response = attempt().await?;
        // The token may have expired.
        if response.status() == StatusCode::UNAUTHORIZED && self.handle_challenge(&response).await? {
            response = attempt().await?;
        }
        match response.status() {
            StatusCode::OK | StatusCode::PARTIAL_CONTENT => Ok(response),
            status => {
                let body = self.read(response, "the error").await.unwrap_or_default();
                Err(RegistryError::Refused(describe_failure(status, &body)))
            }
        }
    }

    /// Obtains the authorization that a response's challenge requires. Returns whether there is a new one to
    /// try.
    async fn handle_challenge(&self, response: &Response) -> Result<bool, RegistryError> {
        // A redirect target, such as a CDN, must not be able to request the credentials.
        if response.url().origin() != self.base.origin() {
            return Ok(false);
        }
        let headers = response.headers().get_all(WWW_AUTHENTICATE);
        let bearer = headers.iter().find_map(|header| TokenService::parse(header.to_str().ok()?));
        let authorization = match (bearer, &self.login) {
            (_, Some(Login::Token(_))) => return Ok(false),
            (Some(service), _) => Login::Token(self.fetch_token(service).await?),
            (None, Some(password @ Login::Password { .. })) if headers.iter().next().is_some() => {
                password.clone()
            }
            (None, _) => return Ok(false),
        };
        *self.authorization.lock().unwrap_or_else(PoisonError::into_inner) = Some(authorization);
        Ok(true)
    }

    async fn fetch_token(
        &self,
        TokenService { realm, service, scope }: TokenService,
    ) -> Result<String, RegistryError> {
        let mut url =
            Url::parse(&realm).map_err(|source| RegistryError::TokenServiceUrl { realm, source })?;
        let server = sanitize(&url.origin().ascii_serialization());
        let own_scope = format!("repository:{}:pull", self.repository);
        // A registry that maps repositories to other names requests their scope.
        let mut scopes: Vec<_> = scope.iter().flat_map(|scope| scope.split_whitespace()).collect();
        scopes.retain(|scope| *scope != own_scope);
        scopes.insert(0, &own_scope);
        let service = service.map(|service| ("service", service));
        let request = if let Some(Login::IdentityToken(token)) = &self.login {
            let fields = [("grant_type", "refresh_token"), ("refresh_token", token), ("client_id", "mesos")];
            let form = url::form_urlencoded::Serializer::new(String::new())
                .extend_pairs(fields)
                .append_pair("scope", &scopes.join(" "))
                .extend_pairs(service)
                .finish();
            self.http.post(url).header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(form)
        } else {
            url.query_pairs_mut()
                .extend_pairs(scopes.iter().map(|scope| ("scope", scope)))
                .extend_pairs(service);
            self.http.get(url)
        };
        let response = self.send(request, self.login.as_ref()).await.map_err(|error| match error {
            RegistryError::Connection(source) => RegistryError::TokenServiceConnection { server, source },
            other => other,
        })?;
        let (status, body) = (response.status(), self.read(response, "the token").await?);
        if status != StatusCode::OK {
            return Err(RegistryError::Refused(format!(
                "failed to obtain a registry token (check the image name, and the credentials if the \
                 registry requires any): {}",
                sanitize(&String::from_utf8_lossy(&body))
            )));
        }
        let body: Value = serde_json::from_slice(&body).unwrap_or_default();
        let token = ["token", "access_token"]
            .into_iter()
            .find_map(|key| body[key].as_str().filter(|token| !token.is_empty()));
        let missing = || RegistryError::Invalid("the token service's response contains no token".to_owned());
        token.map(str::to_owned).ok_or_else(missing)
    }

    /// Sends a request, and repeats it while the server is busy.
    async fn send(&self, request: RequestBuilder, login: Option<&Login>) -> Result<Response, RegistryError> {
        let mut request = match login {
            Some(Login::Password { user, password }) => request.basic_auth(user, Some(password)),
            Some(Login::Token(token)) => request.bearer_auth(token),
            Some(Login::IdentityToken(_) | Login::Helper { .. }) | None => request,
        };
        let mut attempts = 0;
        loop {
            let copy = request.try_clone();
            let response = self.in_time(redirects::follow(&self.http, request)).await??;
            attempts += 1;
            let retry_after = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok());
            let delay = retry::delay(response.status(), retry_after, attempts, SystemTime::now());
            let Some((delay, copy)) = delay.zip(copy) else { return Ok(response) };
            sleep(delay).await;
            request = copy;
        }
    }

    /// Reads a body of at most [`DOCUMENT_BYTES_MAX`] bytes. `what` names the body in the error.
    pub(super) async fn read(
        &self,
        mut response: Response,
        what: &'static str,
    ) -> Result<Vec<u8>, RegistryError> {
        let read = async {
            let mut bytes = Vec::new();
            while let Some(chunk) = response.chunk().await.map_err(HttpError)? {
                bytes.extend_from_slice(&chunk);
                if bytes.len() as u64 > DOCUMENT_BYTES_MAX {
                    return Err(RegistryError::TooLarge(what, DOCUMENT_BYTES_MAX));
                }
            }
            Ok(bytes)
        };
        self.in_time(read).await?
    }

    async fn in_time<T>(&self, step: impl Future<Output = T>) -> Result<T, RegistryError> {
        timeout(self.stall_timeout, step).await.map_err(|_| RegistryError::Timeout(self.stall_timeout))
    }
}

/// The parameters of a `Bearer` challenge.
#[derive(Debug, PartialEq)]
struct TokenService {
    realm: String,
    service: Option<String>,
    scope: Option<String>,
}

impl TokenService {
    fn parse(header: &str) -> Option<Self> {
        let mut challenges = ChallengeParser::new(header).map_while(Result::ok);
        let bearer = challenges.find(|challenge| challenge.scheme.eq_ignore_ascii_case("bearer"))?;
        let parameter = |name: &str| {
            let found = bearer.params.iter().find(|(key, _)| key.eq_ignore_ascii_case(name));
            found.map(|(_, value)| value.to_unescaped())
        };
        Some(Self { realm: parameter("realm")?, service: parameter("service"), scope: parameter("scope") })
    }
}

fn describe_failure(status: StatusCode, body: &[u8]) -> String {
    if status == StatusCode::UNAUTHORIZED {
        return "the registry denied access: check the name of the image and the credentials for this registry".into();
    }
    let envelope: Value = serde_json::from_slice(body).unwrap_or_default();
    let errors = envelope["errors"].as_array().into_iter().flatten();
    let messages: Vec<_> = errors
        .filter_map(|error| {
            error["message"].as_str().filter(|text| !text.is_empty()).or(error["code"].as_str())
        })
        .collect();
    if status.is_client_error() && !messages.is_empty() {
        return format!("the registry returned an error: {}", sanitize(&messages.join(", ")));
    }
    format!(
        "the registry responded with status {}: {}",
        status.as_u16(),
        sanitize(&String::from_utf8_lossy(body))
    )
}

fn certificates(endpoint: &Endpoint) -> Result<Vec<Certificate>, RegistryError> {
    let Some(path) = &endpoint.ca_file else { return Ok(Vec::new()) };
    let text = stout::fs::read_text(path, DOCUMENT_BYTES_MAX).map_err(RegistryError::CaFile)?;
    let certificates = Certificate::from_pem_bundle(text.as_bytes())
        .map_err(|error| RegistryError::Certificate { path: path.clone(), source: HttpError(error) })?;
    if certificates.is_empty() {
        return Err(RegistryError::Invalid(format!("{} contains no PEM certificate", path.display())));
    }
    Ok(certificates)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bearer_challenge_is_parsed_in_any_case_and_order() {
        for (header, expected) in [
            (r#"Bearer realm="https://a/token",service="r",scope="repository:x:pull,push""#, Some(Some("r"))),
            (r#"bearer Service=r, Realm="https://a/token""#, Some(Some("r"))),
            (r#"Basic realm="b", Bearer realm="https://a/token""#, Some(None)),
            (r#"Basic realm="b""#, None),
            ("Bearer", None),
        ] {
            let service = |service: Option<&str>| TokenService {
                realm: "https://a/token".to_owned(),
                service: service.map(str::to_owned),
                scope: header.contains("scope").then(|| "repository:x:pull,push".to_owned()),
            };
            assert_eq!(TokenService::parse(header), expected.map(service), "{header}");
        }
    }

    #[test]
    fn failures_quote_the_registry() {
        let envelope = r#"{"errors":[{"code":"NAME_UNKNOWN"},{"code":"DENIED","message":"no access"}]}"#;
        for (status, body, expected) in [
            (StatusCode::NOT_FOUND, envelope, "the registry returned an error: NAME_UNKNOWN, no access"),
            (StatusCode::NOT_FOUND, "<html>", "the registry responded with status 404: <html>"),
            (StatusCode::BAD_GATEWAY, "down", "the registry responded with status 502: down"),
        ] {
            assert_eq!(describe_failure(status, body.as_bytes()), expected);
        }
    }
}
