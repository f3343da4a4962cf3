//! Resolution of an image against registries.

mod client;

use std::sync::Arc;

use mesos_images::layers::stack;
use mesos_images::manifest::{
    Blob, Configuration, DOCUMENT_BYTES_MAX, Document, LegacyImage, MEDIA_TYPES, for_platform,
};
use mesos_images::{Digest, Endpoint, Login};
use reqwest::header::ACCEPT;
use tokio::time::timeout;

use self::client::{Client, read};
use super::{Image, Request, sanitize};

/// A registry that has the image.
#[derive(Clone)]
pub(super) struct Server {
    pub(super) client: Arc<Client>,
}

/// Tries `servers` in order, and returns the resolved image and the first server that has it.
pub(super) async fn find(
    request: &Request,
    servers: &[(Endpoint, Option<Login>)],
) -> Result<(Image, Server), String> {
    let mut problems = Vec::new();
    for (endpoint, login) in servers {
        let found = async {
            let client = Client::connect(endpoint, request.image.repository(), login.clone());
            let client =
                timeout(request.stall_timeout, client).await.map_err(|_| timeout_error(request))??;
            let server = Server { client: Arc::new(client) };
            Ok::<_, String>((server.find(request).await?, server))
        };
        match found.await {
            Ok(found) => return Ok(found),
            Err(problem) => problems.push(format!("{}: {problem}", endpoint.host)),
        }
    }
    Err(problems.join("; "))
}

impl Server {
    async fn find(&self, request: &Request) -> Result<Image, String> {
        let wait = request.stall_timeout;
        let wanted = request
            .image
            .digest()
            .map(str::parse::<Digest>)
            .transpose()
            .map_err(|error| error.to_string())?;
        let found = timeout(wait, self.document(request.image.tag(), wanted))
            .await
            .map_err(|_| timeout_error(request))?;
        let (mut document, mut digest) = found?;
        if let Document::Index(entries) = document {
            let entry = for_platform(&entries, &request.platform).map_err(|error| error.to_string())?;
            digest = entry.blob.digest.clone();
            let found = timeout(wait, self.document(None, Some(digest.clone())))
                .await
                .map_err(|_| timeout_error(request))?;
            document = found?.0;
        }
        match document {
            Document::Index(_) => Err("nested image indexes are not supported".to_owned()),
            Document::Legacy(image) => {
                Ok(Image { digest: Some(digest), layers: stack(image.layers, None)?, runtime: image.runtime })
            }
            Document::Image(image) => {
                let config = timeout(wait, self.configuration(&image.config))
                    .await
                    .map_err(|_| timeout_error(request))??;
                let config =
                    Configuration::parse(&config, &request.platform).map_err(|error| error.to_string())?;
                let layers = stack(image.layers, Some(&config.contents))?;
                Ok(Image { digest: Some(digest), layers, runtime: config.runtime })
            }
        }
    }

    /// Fetches the manifest by digest if one is given, or else by tag. Returns it with its digest.
    async fn document(
        &self,
        tag: Option<&str>,
        wanted: Option<Digest>,
    ) -> Result<(Document, Digest), String> {
        let reference = wanted.as_ref().map(Digest::as_str).or(tag).unwrap_or("latest");
        let accept = Some((ACCEPT, MEDIA_TYPES.join(", ")));
        let response = self.client.get(&format!("manifests/{reference}"), accept).await?;
        let announced = response.headers().get("docker-content-digest");
        let announced = announced.and_then(|digest| digest.to_str().ok()?.parse::<Digest>().ok());
        let bytes = read(response, "the manifest").await?;
        let document = Document::parse(&bytes).map_err(|error| error.to_string())?;
        // The digest of a signed schema 1 manifest excludes the signatures.
        let signed =
            matches!(document, Document::Legacy(_)).then(|| LegacyImage::signed_part(&bytes).ok()).flatten();
        let fits = |digest: &Digest| {
            has_digest(&bytes, digest) || signed.as_ref().is_some_and(|part| has_digest(part, digest))
        };
        match (wanted, announced) {
            (Some(wanted), _) if !fits(&wanted) => {
                Err(format!("manifest digest mismatch: expected {wanted}"))
            }
            (None, Some(announced)) if !fits(&announced) => {
                Err(format!("manifest digest mismatch: expected {announced}, as reported by the registry"))
            }
            (wanted, announced) => Ok((document, wanted.or(announced).unwrap_or_else(|| Digest::of(&bytes)))),
        }
    }

    /// Fetches and verifies an image's configuration.
    async fn configuration(&self, blob: &Blob) -> Result<Vec<u8>, String> {
        const WHAT: &str = "the image configuration";
        if blob.size.is_some_and(|size| size > DOCUMENT_BYTES_MAX) {
            return Err(format!("{WHAT} exceeds the limit of {DOCUMENT_BYTES_MAX} bytes"));
        }
        let bytes = read(self.client.get(&format!("blobs/{}", blob.digest), None).await?, WHAT).await?;
        if !has_digest(&bytes, &blob.digest) {
            return Err(format!("digest mismatch for {WHAT}: expected {}", blob.digest));
        }
        Ok(bytes)
    }
}

fn has_digest(bytes: &[u8], digest: &Digest) -> bool {
    let mut hasher = digest.hasher();
    hasher.update(bytes);
    hasher.finish() == *digest
}

fn timeout_error(request: &Request) -> String {
    format!("the registry did not respond within {}", stout::duration::format(request.stall_timeout))
}

/// Joins the whole error chain into one line, since the root cause is usually the useful part.
pub(super) fn chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        let cause_text = cause.to_string();
        if !text.contains(&cause_text) {
            text.push_str(": ");
            text.push_str(&cause_text);
        }
        source = cause.source();
    }
    sanitize(&text)
}
