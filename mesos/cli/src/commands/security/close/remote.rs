//! Requests to daemons, as the owner of a master or with that master's certificate.

use std::fmt::Display;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail};
use libprocess::http::{Client, HeaderMap, Method, StatusCode};
use libprocess::tls::Tls;
use mesos_auth::{Bundle, Role};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

const RESPONSE_BYTES_MAX: usize = 1 << 30;

/// An unsuccessful response.
#[derive(Debug)]
pub(super) struct Refusal {
    pub(super) status: StatusCode,
    text: String,
}

impl Display for Refusal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", self.status, self.text)
    }
}

impl std::error::Error for Refusal {}

/// Where a request goes.
#[derive(Clone, Debug)]
pub(super) struct Target {
    /// `HOST:PORT`.
    pub(super) authority: String,
    /// Whether it can be reached with TLS.
    pub(super) has_joined: bool,
}

impl Target {
    pub(super) fn plain(authority: &impl ToString) -> Self {
        Self { authority: authority.to_string(), has_joined: false }
    }
}

pub(super) struct Remote {
    plain: Client,
    /// Has the certificate of the master on this machine, once that has one.
    member: Option<Client>,
    pub(super) timeout: Duration,
}

impl Remote {
    pub(super) fn new(timeout: Duration) -> Self {
        Self { plain: Client::new(), member: None, timeout }
    }

    /// Uses the certificate in a master's directory from now on.
    pub(super) fn act_as_master(&mut self, directory: &Path) -> Result<()> {
        let bundle = Bundle::open(directory, Role::Master)
            .map_err(|problem| anyhow!("{problem}; run this command as the master's user or as root"))?;
        self.member = Some(Client::builder().tls(&Tls::new(bundle.tls_settings())?).build());
        Ok(())
    }

    pub(super) fn is_member(&self) -> bool {
        self.member.is_some()
    }

    pub(super) async fn get<T: DeserializeOwned>(&self, target: &Target, path: &str) -> Result<T> {
        self.request(Method::GET, target, path, Vec::new()).await
    }

    pub(super) async fn post<T: DeserializeOwned>(
        &self,
        target: &Target,
        path: &str,
        body: &impl Serialize,
    ) -> Result<T> {
        self.request(Method::POST, target, path, serde_json::to_vec(body)?).await
    }

    /// Like [`post`](Self::post), for a response that does not matter.
    pub(super) async fn tell(&self, target: &Target, path: &str, body: &impl Serialize) -> Result<()> {
        self.post::<Value>(target, path, body).await.map(drop)
    }

    async fn request<T: DeserializeOwned>(
        &self,
        method: Method,
        target: &Target,
        path: &str,
        body: Vec<u8>,
    ) -> Result<T> {
        let (client, scheme) = match &self.member {
            Some(member) if target.has_joined => (member, "https"),
            _ => (&self.plain, "http"),
        };
        let url = format!("{scheme}://{}{path}", target.authority);
        let mut headers = HeaderMap::new();
        for name in ["content-type", "accept"] {
            headers.insert(name, "application/json".parse()?);
        }
        let exchange = async {
            let response = client.request(method, &url, headers, body).await?;
            anyhow::Ok((response.status, response.bytes(RESPONSE_BYTES_MAX).await?))
        };
        let timed_out =
            || format!("{url} did not respond within {} (--timeout)", stout::duration::format(self.timeout));
        let (status, body) =
            tokio::time::timeout(self.timeout, exchange).await.ok().with_context(timed_out)??;
        if !status.is_success() {
            bail!(Refusal { status, text: crate::output::plain(String::from_utf8_lossy(&body).trim()) });
        }
        serde_json::from_slice(&body).with_context(|| format!("the response of {url} is invalid"))
    }
}
