//! Requests to a provider, which honor the proxy variables.

use std::net::IpAddr;
use std::time::Duration;

use reqwest::header::{CONTENT_TYPE, ORIGIN};
use reqwest::redirect::Policy;
use reqwest::{Client, RequestBuilder, StatusCode};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use url::{Host, Url};

const DOCUMENT_BYTES_MAX: usize = 1 << 20;
const TIMEOUT: Duration = Duration::from_secs(30);

/// Why a provider has not responded as expected.
#[derive(Debug, thiserror::Error)]
pub enum ProviderError {
    /// A URL is invalid, or the network could replace its content.
    #[error("'{0}' must be an https URL")]
    Url(String),
    /// There is no response.
    #[error(transparent)]
    Request(#[from] reqwest::Error),
    /// The response is not the expected JSON.
    #[error("{url} responded with {status}, and not with the expected JSON of at most 1 MB")]
    Response {
        /// The URL.
        url: String,
        /// The status.
        status: StatusCode,
    },
    /// The request was refused.
    #[error("{url} responded with {status}")]
    Status {
        /// The URL.
        url: String,
        /// The status.
        status: StatusCode,
    },
    /// The discovery document belongs to another issuer.
    #[error("the provider names the issuer '{0}'; use exactly that")]
    Issuer(String),
}

/// A provider's discovery document.
#[derive(Debug, Deserialize)]
pub struct Discovery {
    issuer: String,
    pub(super) jwks_uri: String,
    /// Where a browser logs in.
    pub authorization_endpoint: Option<String>,
    /// Where a client gets tokens.
    pub token_endpoint: Option<String>,
    /// Where a client starts the device flow (RFC 8628).
    pub device_authorization_endpoint: Option<String>,
    /// Where a client revokes a refresh token (RFC 7009).
    pub revocation_endpoint: Option<String>,
    /// The scopes that it knows, if it lists them.
    pub scopes_supported: Option<Vec<String>>,
}

/// A client that is registered at a provider.
#[derive(Clone, Copy)]
pub struct Registration<'a> {
    /// Its ID.
    pub id: &'a str,
    /// Its secret. Google wants one even from a public client.
    pub secret: Option<&'a str>,
    /// The origin of the page for which it acts. Entra ID wants that from a single-page application, and from no other.
    pub origin: Option<&'a str>,
}

/// A response of an OAuth endpoint.
#[derive(Deserialize)]
#[serde(untagged)]
pub enum Outcome<T> {
    /// An error.
    Refused(Refusal),
    /// What was asked for.
    Granted(T),
}

/// An error of an OAuth endpoint (RFC 6749, 5.2).
#[derive(Debug, Deserialize)]
pub struct Refusal {
    /// Its code, such as `invalid_grant`.
    pub error: String,
    /// An explanation for people.
    pub error_description: Option<String>,
    /// The numbers that Entra ID adds.
    #[serde(default)]
    pub error_codes: Vec<u64>,
}

impl Refusal {
    /// Returns whether the provider does not give this client one of the requested scopes.
    #[must_use]
    pub fn is_about_scope(&self) -> bool {
        self.error == "invalid_scope"
    }
}

/// Reads the discovery document of an issuer.
///
/// # Errors
///
/// See [`ProviderError`].
pub async fn discover(issuer: &str) -> Result<Discovery, ProviderError> {
    let found: Discovery =
        get(&format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'))).await?;
    if found.issuer == issuer { Ok(found) } else { Err(ProviderError::Issuer(found.issuer)) }
}

pub(super) async fn get<T: DeserializeOwned>(url: &str) -> Result<T, ProviderError> {
    read(url, client(url)?.get(url), StatusCode::is_success).await
}

impl Registration<'_> {
    /// Sends a form.
    ///
    /// # Errors
    ///
    /// See [`ProviderError`].
    pub async fn post<T: DeserializeOwned>(
        &self,
        url: &str,
        form: &[(&str, &str)],
    ) -> Result<Outcome<T>, ProviderError> {
        read(url, self.request(url, form)?, |status| status.is_success() || status.is_client_error()).await
    }

    /// Exchanges a refresh token. Entra ID needs the login's scope again, while a provider that has granted only a part
    /// of it refuses the whole.
    ///
    /// # Errors
    ///
    /// See [`ProviderError`].
    pub async fn refresh<T: DeserializeOwned>(
        &self,
        url: &str,
        token: &str,
        scope: &str,
    ) -> Result<Outcome<T>, ProviderError> {
        let form = [("grant_type", "refresh_token"), ("refresh_token", token), ("scope", scope)];
        match self.post(url, &form).await? {
            Outcome::Refused(refusal) if refusal.is_about_scope() => {}
            outcome => return Ok(outcome),
        }
        self.post(url, &form[..2]).await
    }

    /// Revokes a refresh token (RFC 7009).
    ///
    /// # Errors
    ///
    /// Fails unless the provider confirms it.
    pub async fn revoke(&self, url: &str, token: &str) -> Result<(), ProviderError> {
        let request = self.request(url, &[("token", token), ("token_type_hint", "refresh_token")])?;
        match request.send().await?.status() {
            status if status.is_success() => Ok(()),
            status => Err(ProviderError::Status { url: url.to_owned(), status }),
        }
    }

    fn request(&self, url: &str, form: &[(&str, &str)]) -> Result<RequestBuilder, ProviderError> {
        let body = url::form_urlencoded::Serializer::new(String::new())
            .extend_pairs(form)
            .append_pair("client_id", self.id)
            .extend_pairs(self.secret.map(|secret| ("client_secret", secret)))
            .finish();
        let request =
            client(url)?.post(url).header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(body);
        Ok(match self.origin {
            Some(origin) => request.header(ORIGIN, origin),
            None => request,
        })
    }
}

async fn read<T: DeserializeOwned>(
    url: &str,
    request: RequestBuilder,
    is_expected: fn(&StatusCode) -> bool,
) -> Result<T, ProviderError> {
    let mut response = request.send().await?;
    let status = response.status();
    let unexpected = || ProviderError::Response { url: url.to_owned(), status };
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        body.extend(chunk);
        if body.len() > DOCUMENT_BYTES_MAX {
            return Err(unexpected());
        }
    }
    serde_json::from_slice(&body).ok().filter(|_| is_expected(&status)).ok_or_else(unexpected)
}

fn client(url: &str) -> Result<Client, ProviderError> {
    let builder = Client::builder().redirect(Policy::none()).timeout(TIMEOUT);
    Ok(if is_local(&checked(url)?) { builder.no_proxy() } else { builder }.build()?)
}

pub(super) fn checked(text: &str) -> Result<Url, ProviderError> {
    let is_safe = |url: &Url| url.scheme() == "https" || url.scheme() == "http" && is_local(url);
    Url::parse(text).ok().filter(is_safe).ok_or_else(|| ProviderError::Url(text.to_owned()))
}

fn is_local(url: &Url) -> bool {
    match url.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(ip)) => IpAddr::from(ip).is_loopback(),
        Some(Host::Ipv6(ip)) => IpAddr::from(ip).is_loopback(),
        None => false,
    }
}
