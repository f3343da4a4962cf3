//! One update of a daemon's directory from the leading master.

use std::fmt::Display;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use libprocess::Node;
use libprocess::http::{Client, HeaderMap, Method};
use mesos_auth::Role;
use mesos_authority::{OwnCertificate, SignedPolicy};
use serde::Serialize;
use stout::error::chain;
use tracing::{debug, error, warn};

use super::{BODY_BYTES_MAX, CERTIFICATE_ROUTE, Comparison, Directory, ID, POLICY_ROUTE, Renewal};
use crate::security::client_of;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
const WARNING_INTERVAL: Duration = Duration::from_secs(3600);

/// The reason that an update has failed.
#[derive(Debug, thiserror::Error)]
enum UpdateError {
    /// The daemon reports a lost master elsewhere, and a master that is starting lacks the routes.
    #[error("no response from the leading master: {0}")]
    Unavailable(String),
    #[error("the leading master refused the request: {0}")]
    Refused(String),
    #[error(
        "its policy and the leading master's are from different copies of the authority; run 'mesos security catch-up' \
         in the outdated copy"
    )]
    Forked,
    #[error("{0}")]
    Local(String),
}

pub(super) struct Follower {
    node: Node,
    directory: Arc<Directory>,
    client: Client,
    /// The expiry of the certificate with which the client's connections were opened.
    client_expiry: i64,
    warned: Option<Instant>,
}

impl Follower {
    pub(super) fn new(node: &Node, directory: Arc<Directory>) -> Self {
        let client_expiry = directory.status().certificate.expires;
        Self { node: node.clone(), directory, client: client_of(node), client_expiry, warned: None }
    }

    /// Returns the interval that the leader asks for.
    pub(super) async fn update(&mut self, leader: Option<SocketAddr>) -> Option<Duration> {
        let outcome = self.try_update(leader).await;
        let is_new = self.directory.set_error(outcome.as_ref().err().map(ToString::to_string));
        match &outcome {
            Err(error @ UpdateError::Unavailable(_)) => {
                debug!(%error, "failed to update the security directory")
            }
            Err(error) if is_new => warn!(%error, "failed to update the security directory"),
            _ => {}
        }
        self.warn_of_expiry();
        outcome.ok().flatten()
    }

    async fn try_update(&mut self, leader: Option<SocketAddr>) -> Result<Option<Duration>, UpdateError> {
        self.with_files(Directory::refresh).await?;
        let expiry = self.directory.status().certificate.expires;
        if std::mem::replace(&mut self.client_expiry, expiry) != expiry {
            self.client = client_of(&self.node);
        }
        let leader = leader.filter(|leader| *leader != self.node.address());
        let compared = match leader {
            Some(leader) => self.compare(leader).await,
            None => Ok(None),
        };
        // A master renews its own certificate even if the leader does not accept it any more.
        if self.directory.status().certificate.needs_renewal {
            match leader {
                _ if self.directory.role() == Role::Master => self.with_files(renew_own).await?,
                Some(leader) if matches!(compared, Ok(_) | Err(UpdateError::Forked)) => {
                    self.renew(leader).await?
                }
                _ => {}
            }
        }
        compared
    }

    async fn compare(&self, leader: SocketAddr) -> Result<Option<Duration>, UpdateError> {
        let own = self.directory.status().policy;
        let mut theirs = self.exchange(leader, own.revision, None).await?;
        let interval = theirs.interval;
        let differs = theirs.revision != own.revision || theirs.digest.as_ref() != Some(&own.digest);
        if !differs {
            return Ok(interval);
        }
        if theirs.policy.is_none() {
            theirs = self.exchange(leader, 0, None).await?;
        }
        let follows = |later: &SignedPolicy, earlier| later.follows(earlier).unwrap_or(false);
        match (self.directory.policy_after(0), theirs.policy) {
            (None, None) => {}
            (Some(mine), None) => drop(self.exchange(leader, own.revision, Some(mine)).await?),
            (Some(mine), Some(theirs)) if follows(&mine, &theirs) => {
                self.exchange(leader, own.revision, Some(mine)).await?;
            }
            (Some(mine), Some(theirs)) if !follows(&theirs, &mine) => {
                self.with_files(move |directory| directory.apply_removals(&theirs)).await?;
                // A leader that holds the authority merges the two.
                let _ = self.exchange(leader, own.revision, Some(mine)).await;
                return Err(UpdateError::Forked);
            }
            (_, Some(theirs)) => self.with_files(move |directory| directory.install_policy(&theirs)).await?,
        }
        Ok(interval)
    }

    async fn exchange(
        &self,
        leader: SocketAddr,
        revision: u64,
        policy: Option<SignedPolicy>,
    ) -> Result<Comparison, UpdateError> {
        let request = Comparison { revision, policy, ..Comparison::default() };
        serde_json::from_slice(&self.post(leader, POLICY_ROUTE, &request).await?).map_err(local)
    }

    async fn renew(&self, leader: SocketAddr) -> Result<(), UpdateError> {
        let public_key = self.with_files(|directory| OwnCertificate(directory.bundle()).public_key()).await?;
        let chain = self.post(leader, CERTIFICATE_ROUTE, &Renewal { public_key }).await?;
        self.with_files(move |directory| directory.install_certificate(&String::from_utf8_lossy(&chain)))
            .await
    }

    async fn post(
        &self,
        leader: SocketAddr,
        route: &str,
        body: &impl Serialize,
    ) -> Result<Bytes, UpdateError> {
        let url = format!("https://{leader}/{ID}/{route}");
        let body = serde_json::to_vec(body).map_err(local)?;
        let exchange = async {
            let response = self.client.request(Method::POST, &url, HeaderMap::new(), body).await?;
            let status = response.status;
            response.bytes(BODY_BYTES_MAX).await.map(|body| (status, body))
        };
        let outcome = self.node.clock().timeout(REQUEST_TIMEOUT, exchange).await;
        let outcome = outcome.ok_or_else(|| UpdateError::Unavailable("timed out".to_owned()))?;
        match outcome.map_err(|error| UpdateError::Unavailable(chain(&error)))? {
            (status, body) if status.is_success() => Ok(body),
            (status, _) if status == 404 => Err(UpdateError::Unavailable(format!("it has no /{ID}/{route}"))),
            (status, body) => {
                Err(UpdateError::Refused(format!("{status}: {}", String::from_utf8_lossy(&body))))
            }
        }
    }

    async fn with_files<T: Send + 'static, E: Display + Send + 'static>(
        &self,
        work: impl FnOnce(&Directory) -> Result<T, E> + Send + 'static,
    ) -> Result<T, UpdateError> {
        let directory = Arc::clone(&self.directory);
        self.node.run_blocking(move || work(&directory)).await.map_err(local)?.map_err(local)
    }

    fn warn_of_expiry(&mut self) {
        let certificate = self.directory.status().certificate;
        if !certificate.is_overdue() {
            self.warned = None;
        } else if self.warned.is_none_or(|warned| warned.elapsed() >= WARNING_INTERVAL) {
            self.warned = Some(Instant::now());
            let seconds_left = certificate.seconds_left();
            if seconds_left > 0 {
                warn!(
                    seconds_left,
                    "security: the certificate or its CA expires soon; run 'mesos security check'"
                );
            } else {
                error!(
                    "security: the certificate or its CA has expired; run 'mesos security rotate NAME', and copy the directory"
                );
            }
        }
    }
}

fn renew_own(directory: &Directory) -> std::io::Result<()> {
    let bundle = directory.bundle();
    let chain = directory.renew(&bundle.current_certificate()?, &OwnCertificate(bundle).public_key()?)?;
    chain.map_or(Ok(()), |chain| directory.install_certificate(&chain))
}

fn local(error: impl Display) -> UpdateError {
    UpdateError::Local(error.to_string())
}
