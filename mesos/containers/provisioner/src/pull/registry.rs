//! Resolution of an image against registries.

mod client;
mod redirects;
mod retry;

use std::sync::Arc;
use std::time::Duration;

use futures::TryFutureExt;
use mesos_images::layers::stack;
use mesos_images::manifest::{
    Blob, Configuration, DOCUMENT_BYTES_MAX, Document, LegacyImage, MEDIA_TYPES, for_platform,
};
use mesos_images::{Digest, Endpoint, Login};
use reqwest::header::ACCEPT;
use reqwest::{Method, Response};
use stout::error::chain;
use tokio::sync::OnceCell;

pub(super) use self::client::{Client, HttpError, RegistryError};
use super::{Agent, Image, Pulled, PullerMessage, Request, has_digest};
use crate::credential_helper::{Call, Outcome};

/// The maximum number of manifests and indexes that are fetched for one image.
const DOCUMENTS_MAX: usize = 32;

/// The message of each server that was tried, with its causes.
#[derive(Debug, Default, thiserror::Error)]
#[error("{}", .messages.join("; "))]
pub(super) struct ServerErrors {
    messages: Vec<String>,
    /// Whether a download has failed because the disk was full.
    pub(super) is_out_of_space: bool,
}

/// A repository at a registry or mirror, with one login.
pub(super) struct Server {
    endpoint: Endpoint,
    login: Option<Login>,
    repository: String,
    stall_timeout: Duration,
    agent: Agent,
    client: OnceCell<Result<Client, Arc<RegistryError>>>,
}

impl Server {
    /// Connects on first use.
    pub(super) async fn client(&self) -> Result<&Client, Arc<RegistryError>> {
        self.client.get_or_init(|| self.connect().map_err(Arc::new)).await.as_ref().map_err(Arc::clone)
    }

    async fn connect(&self) -> Result<Client, RegistryError> {
        let login = match &self.login {
            Some(Login::Helper { name, server }) => {
                let message = PullerMessage::Helper(Call::new(name, server, self.stall_timeout));
                let outcome = tokio::task::block_in_place(|| self.agent.ask::<Outcome>(&message));
                Some(outcome.unwrap_or_else(|error| Err(error.to_string())).map_err(RegistryError::Helper)?)
            }
            other => other.clone(),
        };
        Client::connect(&self.endpoint, &self.repository, login, self.stall_timeout).await
    }

    pub(super) fn login(&self) -> Option<&Login> {
        self.login.as_ref()
    }

    /// Adds a failure of this server to `errors`, unless another login had the same one.
    pub(super) fn report(&self, error: &RegistryError, errors: &mut ServerErrors) {
        errors.messages.push(format!("{}: {}", self.endpoint.host, chain(error)));
        errors.messages.dedup();
        errors.is_out_of_space |= crate::error::is_out_of_space(error);
    }
}

/// What the first server that has an image says about it.
pub(super) enum Resolved {
    /// The name still stands for the stored image.
    Unchanged(Pulled),
    Image(Image),
}

/// Tries `servers` in order. Returns the resolved image, and the servers from the first that has it onward.
pub(super) async fn find(
    request: &Request,
    servers: &[(Endpoint, Option<Login>)],
    agent: &Agent,
) -> Result<(Resolved, Arc<[Server]>), ServerErrors> {
    let mut servers = servers.iter().cloned().map(|(endpoint, login)| Server {
        endpoint,
        login,
        repository: request.image.repository().to_owned(),
        stall_timeout: request.stall_timeout,
        agent: agent.clone(),
        client: OnceCell::new(),
    });
    let mut errors = ServerErrors::default();
    while let Some(server) = servers.next() {
        match server.client().and_then(|client| client.resolve(request).map_err(Arc::new)).await {
            Ok(image) => return Ok((image, std::iter::once(server).chain(servers).collect())),
            Err(error) => server.report(&error, &mut errors),
        }
    }
    Err(errors)
}

impl Client {
    async fn resolve(&self, request: &Request) -> Result<Resolved, RegistryError> {
        if let Some(stored) = &request.stored
            && stored.name_digest.is_some()
            && self.current_digest(request).await == stored.name_digest
        {
            return Ok(Resolved::Unchanged(stored.clone()));
        }
        self.read_image(request).await.map(Resolved::Image)
    }

    /// Asks for the digest alone, which Docker Hub does not count as a pull. A registry need not support that.
    async fn current_digest(&self, request: &Request) -> Option<Digest> {
        let reference = request.image.digest().or(request.image.tag()).unwrap_or("latest");
        let accept = Some((ACCEPT, MEDIA_TYPES.join(", ")));
        announced_digest(&self.request(Method::HEAD, &format!("manifests/{reference}"), accept).await.ok()?)
    }

    /// Searches depth first through the indexes for the manifest of this platform.
    async fn read_image(&self, request: &Request) -> Result<Image, RegistryError> {
        let mut candidates = vec![request.image.digest().map(str::parse::<Digest>).transpose()?];
        let mut mismatch = String::new();
        let mut name_digest = None;
        for _ in 0..DOCUMENTS_MAX {
            let Some(wanted) = candidates.pop() else { return Err(RegistryError::Invalid(mismatch)) };
            let (document, digest) = self.document(request.image.tag(), wanted).await?;
            name_digest.get_or_insert_with(|| digest.clone());
            let (layers, runtime) = match document {
                Document::Index(entries) => {
                    match for_platform(&entries, &request.platform) {
                        Ok(entry) => candidates.push(Some(entry.blob.digest.clone())),
                        Err(error) => {
                            mismatch = error.to_string();
                            let unspecified =
                                entries.into_iter().rev().filter(|entry| entry.platform.is_none());
                            candidates.extend(unspecified.map(|entry| Some(entry.blob.digest)));
                        }
                    }
                    continue;
                }
                Document::Legacy(image) => (stack(image.layers, None), image.runtime),
                Document::Image(image) => {
                    let config = self.configuration(&image.config).await?;
                    let config = Configuration::parse(&config, &request.platform)?;
                    (stack(image.layers, Some(&config.contents)), config.runtime)
                }
            };
            let layers = layers.map_err(RegistryError::Invalid)?;
            return Ok(Image { digest: Some(digest), name_digest, layers, runtime });
        }
        Err(RegistryError::Invalid(format!("the image has more than {DOCUMENTS_MAX} nested indexes")))
    }

    /// Fetches the manifest by digest if one is given, or else by tag. Returns it with its digest.
    async fn document(
        &self,
        tag: Option<&str>,
        wanted: Option<Digest>,
    ) -> Result<(Document, Digest), RegistryError> {
        let reference = wanted.as_ref().map(Digest::as_str).or(tag).unwrap_or("latest");
        let accept = Some((ACCEPT, MEDIA_TYPES.join(", ")));
        let response = self.get(&format!("manifests/{reference}"), accept).await?;
        let announced = announced_digest(&response);
        let bytes = self.read(response, "the manifest").await?;
        let document = Document::parse(&bytes)?;
        // The digest of a signed schema 1 manifest excludes the signatures.
        let signed =
            matches!(document, Document::Legacy(_)).then(|| LegacyImage::signed_part(&bytes).ok()).flatten();
        let fits = |digest: &Digest| {
            has_digest(&bytes, digest) || signed.as_ref().is_some_and(|part| has_digest(part, digest))
        };
        match (wanted, announced) {
            (Some(wanted), _) if !fits(&wanted) => {
                Err(RegistryError::Invalid(format!("manifest digest mismatch: expected {wanted}")))
            }
            (None, Some(announced)) if !fits(&announced) => Err(RegistryError::Invalid(format!(
                "manifest digest mismatch: expected {announced}, as reported by the registry"
            ))),
            (wanted, announced) => Ok((document, wanted.or(announced).unwrap_or_else(|| Digest::of(&bytes)))),
        }
    }

    /// Fetches and verifies an image's configuration.
    async fn configuration(&self, blob: &Blob) -> Result<Vec<u8>, RegistryError> {
        const WHAT: &str = "the image configuration";
        if blob.size.is_some_and(|size| size > DOCUMENT_BYTES_MAX) {
            return Err(RegistryError::TooLarge(WHAT, DOCUMENT_BYTES_MAX));
        }
        let bytes = self.read(self.get(&format!("blobs/{}", blob.digest), None).await?, WHAT).await?;
        if !has_digest(&bytes, &blob.digest) {
            return Err(RegistryError::Invalid(format!(
                "digest mismatch for {WHAT}: expected {}",
                blob.digest
            )));
        }
        Ok(bytes)
    }
}

fn announced_digest(response: &Response) -> Option<Digest> {
    response.headers().get("docker-content-digest")?.to_str().ok()?.parse().ok()
}
