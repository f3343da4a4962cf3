//! An applicant's requests to a master.

use std::io;
use std::path::Path;
use std::time::Duration;

use libprocess::http::{Client, HeaderMap, Method, StatusCode};
use libprocess::tls::{Settings, Tls};
use mesos_auth::Role;
use openssl::x509::X509;

use crate::token::is_address;
use crate::{Admission, Application, JOIN_PATH, JoinError, Referral};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
const TIMEOUT: Duration = Duration::from_secs(30);
const RESPONSE_BYTES_MAX: usize = 32 << 20;
const REASON_CHARS_MAX: usize = 500;

pub(super) struct Connection {
    client: Client,
    scheme: &'static str,
}

impl Connection {
    /// For the request that only fetches the CAs.
    pub(super) fn unverified() -> Self {
        Self {
            client: Client::builder().connect_timeout(CONNECT_TIMEOUT).trust_anyone().build(),
            scheme: "https",
        }
    }

    pub(super) fn plain() -> Self {
        Self { client: Client::builder().connect_timeout(CONNECT_TIMEOUT).build(), scheme: "http" }
    }

    /// Trusts only the CAs in a file.
    pub(super) fn verified(authorities: &Path, revoked: Option<&Path>) -> io::Result<Self> {
        let mut settings = Settings::default();
        settings.ca_file = Some(authorities.to_owned());
        settings.revoked_file = revoked.map(Path::to_owned);
        (settings.verify_cert, settings.verify_ip_address, settings.partial_chain) = (true, true, true);
        let client = Client::builder()
            .connect_timeout(CONNECT_TIMEOUT)
            .tls(&Tls::new(settings).map_err(io::Error::other)?)
            .trust_servers(Some(|certificate| matches!(Role::of(certificate), Some((Role::Master, _)))));
        Ok(Self { client: client.build(), scheme: "https" })
    }

    pub(super) async fn authorities(&self, address: &str) -> Result<Vec<X509>, JoinError> {
        let body = success(address, self.request(Method::GET, address, Vec::new()).await?)?;
        X509::stack_from_pem(&body).map_err(|_| unreachable(address, "it has sent no certificate"))
    }

    /// Follows one referral to the master that holds the authority, unless the connection is plain.
    pub(super) async fn apply(
        &self,
        address: &str,
        application: &Application,
    ) -> Result<Admission, JoinError> {
        let body = serde_json::to_vec(application).map_err(io::Error::from)?;
        let mut response = self.request(Method::POST, address, body.clone()).await?;
        if response.0 == StatusCode::MISDIRECTED_REQUEST
            && self.scheme == "https"
            && let Ok(Referral { holder: Some(holder) }) = serde_json::from_slice(&response.1)
            && is_address(&holder)
        {
            response = self.request(Method::POST, &holder, body).await?;
        }
        serde_json::from_slice(&success(address, response)?)
            .map_err(|_| unreachable(address, "its response is invalid"))
    }

    async fn request(
        &self,
        method: Method,
        address: &str,
        body: Vec<u8>,
    ) -> Result<(StatusCode, Vec<u8>), JoinError> {
        let exchange = async {
            // A master's certificate may lack the name that leads to it, and its role counts only for an address.
            let mut failure = "its name has no address".to_owned();
            for target in libprocess::resolve(address).await.map_err(|error| error.to_string())? {
                let url = format!("{}://{target}{JOIN_PATH}", self.scheme);
                match self.client.request(method.clone(), &url, HeaderMap::new(), body.clone()).await {
                    Ok(response) => {
                        let status = response.status;
                        let body = response.bytes(RESPONSE_BYTES_MAX).await;
                        return body.map(|body| (status, body.to_vec())).map_err(|error| error.to_string());
                    }
                    Err(error) => failure = stout::error::chain(&error),
                }
            }
            Err(failure)
        };
        let outcome = tokio::time::timeout(TIMEOUT, exchange).await;
        outcome
            .unwrap_or_else(|_| Err("timed out".to_owned()))
            .map_err(|reason| unreachable(address, &reason))
    }
}

fn success(address: &str, (status, body): (StatusCode, Vec<u8>)) -> Result<Vec<u8>, JoinError> {
    let reason = || -> String {
        String::from_utf8_lossy(&body).chars().filter(|it| !it.is_control()).take(REASON_CHARS_MAX).collect()
    };
    match status {
        StatusCode::OK => Ok(body),
        StatusCode::FORBIDDEN | StatusCode::BAD_REQUEST | StatusCode::CONFLICT => {
            Err(JoinError::Refused(reason()))
        }
        StatusCode::MISDIRECTED_REQUEST => {
            Err(unreachable(address, "it does not hold the authority; see 'mesos security take-over'"))
        }
        _ => Err(unreachable(address, format!("{status} {}", reason()).trim_end())),
    }
}

fn unreachable(address: &str, reason: &str) -> JoinError {
    JoinError::Unreachable { address: address.to_owned(), reason: reason.to_owned() }
}
