//! Finding an image at registries.

use std::sync::Arc;

use futures::StreamExt;
use mesos_images::layers::stack;
use mesos_images::manifest::{Blob, Configuration, DOCUMENT_BYTES_MAX, Document, MEDIA_TYPES, for_machine};
use mesos_images::{Digest, Endpoint, Login};
use oci_client::client::{Certificate, CertificateEncoding, ClientConfig, ClientProtocol};
use oci_client::errors::OciDistributionError;
use oci_client::secrets::RegistryAuth;
use oci_client::{Client, Reference, RegistryOperation};
use tokio::time::timeout;

use super::{Image, Request, shown};

mod legacy;

const USER_AGENT: &str = concat!("mesos/", env!("CARGO_PKG_VERSION"));

const BEGIN_CERTIFICATE: &str = "-----BEGIN CERTIFICATE-----";

/// A registry that has the image.
#[derive(Clone)]
pub(super) struct Server {
    pub(super) client: Arc<Client>,
    pub(super) reference: Reference,
    endpoint: Endpoint,
    auth: RegistryAuth,
}

/// The first of some servers that has the image, with what the image consists of.
pub(super) async fn find(
    request: &Request,
    servers: &[(Endpoint, Option<Login>)],
) -> Result<(Image, Server), String> {
    let mut problems = Vec::new();
    for (endpoint, login) in servers {
        let found = async {
            let server = Server::new(request, endpoint, login.as_ref())?;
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
    fn new(request: &Request, endpoint: &Endpoint, login: Option<&Login>) -> Result<Self, String> {
        let config = ClientConfig {
            protocol: if endpoint.plain_http { ClientProtocol::Http } else { ClientProtocol::Https },
            extra_root_certificates: certificates(endpoint)?,
            // We are less patient, and say better what was waited for.
            read_timeout: Some(request.stall_timeout * 2),
            connect_timeout: Some(request.stall_timeout * 2),
            user_agent: USER_AGENT,
            ..ClientConfig::default()
        };
        let client = Client::try_from(config).map_err(|error| told(&error))?;
        let (host, repository) = (endpoint.host.clone(), request.image.repository().to_owned());
        let reference = match (request.image.digest(), request.image.tag()) {
            (Some(digest), _) => Reference::with_digest(host, repository, digest.to_owned()),
            (None, tag) => Reference::with_tag(host, repository, tag.unwrap_or("latest").to_owned()),
        };
        let auth = match login {
            None => RegistryAuth::Anonymous,
            Some(Login::Password { user, password }) => RegistryAuth::Basic(user.clone(), password.clone()),
            Some(Login::Token(token)) => RegistryAuth::Bearer(token.clone()),
        };
        Ok(Self { client: Arc::new(client), reference, endpoint: endpoint.clone(), auth })
    }

    async fn find(&self, request: &Request) -> Result<Image, String> {
        let wait = request.stall_timeout;
        let found = timeout(wait, self.document(&self.reference)).await.map_err(|_| silent(request))?;
        let (mut document, mut digest) = found?;
        if let Document::Index(entries) = document {
            let entry = for_machine(&entries, &request.platform).map_err(|error| error.to_string())?;
            digest = entry.blob.digest.clone();
            let reference = self.reference.clone_with_digest(digest.to_string());
            let found = timeout(wait, self.document(&reference)).await.map_err(|_| silent(request))?;
            document = found?.0;
        }
        match document {
            Document::Index(_) => Err("the image is an index within an index".to_owned()),
            Document::Legacy(image) => {
                Ok(Image { digest: Some(digest), layers: stack(image.layers, None)?, runtime: image.runtime })
            }
            Document::Image(image) => {
                let config = timeout(wait, self.blob(&image.config)).await.map_err(|_| silent(request))??;
                let config =
                    Configuration::parse(&config, &request.platform).map_err(|error| error.to_string())?;
                let layers = stack(image.layers, Some(&config.contents))?;
                Ok(Image { digest: Some(digest), layers, runtime: config.runtime })
            }
        }
    }

    /// The document of an image, and its digest.
    async fn document(&self, reference: &Reference) -> Result<(Document, Digest), String> {
        let authorized = self.client.auth(reference, &self.auth, RegistryOperation::Pull).await;
        let token = authorized.map_err(|error| told(&error))?;
        let bytes = match self.client.pull_manifest_raw(reference, &self.auth, &MEDIA_TYPES).await {
            Ok((bytes, _)) => bytes.to_vec(),
            // Documents of old have another digest than their bytes, which the client does not know.
            Err(OciDistributionError::DigestError(error)) => {
                let legacy = legacy::document(self, reference, token.as_deref()).await?;
                return legacy.ok_or_else(|| format!("the manifest is not what the registry says: {error}"));
            }
            Err(error) => return Err(told(&error)),
        };
        if bytes.len() as u64 > DOCUMENT_BYTES_MAX {
            return Err(format!("the manifest is longer than {DOCUMENT_BYTES_MAX} bytes"));
        }
        let digest = match reference.digest().map(str::parse::<Digest>) {
            None => Digest::of(&bytes),
            Some(wanted) => {
                let wanted = wanted.map_err(|error| error.to_string())?;
                let mut hasher = wanted.hasher();
                hasher.update(&bytes);
                match hasher.finish() == wanted {
                    true => wanted,
                    false => return Err(format!("the manifest is not the one with digest {wanted}")),
                }
            }
        };
        Ok((Document::parse(&bytes).map_err(|error| error.to_string())?, digest))
    }

    /// The content of something small.
    async fn blob(&self, blob: &Blob) -> Result<Vec<u8>, String> {
        let too_long = || format!("the image's configuration is longer than {DOCUMENT_BYTES_MAX} bytes");
        if blob.size.is_some_and(|size| size > DOCUMENT_BYTES_MAX) {
            return Err(too_long());
        }
        let response = self.client.pull_blob_stream(&self.reference, blob.digest.as_str()).await;
        let mut stream = response.map_err(|error| told(&error))?.stream;
        let mut bytes = Vec::new();
        while let Some(chunk) = stream.next().await {
            bytes.extend(chunk.map_err(|error| chain(&error))?);
            if bytes.len() as u64 > DOCUMENT_BYTES_MAX {
                return Err(too_long());
            }
        }
        Ok(bytes)
    }
}

fn silent(request: &Request) -> String {
    format!("the registry does not answer within {}", stout::duration::format(request.stall_timeout))
}

/// The certificates of a file, one by one.
fn certificates(endpoint: &Endpoint) -> Result<Vec<Certificate>, String> {
    let Some(path) = &endpoint.ca_file else { return Ok(Vec::new()) };
    let text = stout::fs::read_text(path, DOCUMENT_BYTES_MAX).map_err(|error| error.to_string())?;
    let certificates: Vec<Certificate> = text
        .split(BEGIN_CERTIFICATE)
        .skip(1)
        .map(|rest| Certificate {
            encoding: CertificateEncoding::Pem,
            data: format!("{BEGIN_CERTIFICATE}{rest}").into_bytes(),
        })
        .collect();
    match certificates.is_empty() {
        true => Err(format!("{} holds no certificate in PEM", path.display())),
        false => Ok(certificates),
    }
}

/// What went wrong, for those who know which image and which registry are meant.
pub(super) fn told(error: &OciDistributionError) -> String {
    match error {
        OciDistributionError::UnauthorizedError { .. } => {
            "the registry refuses access: check the name of the image and the credentials for this registry"
                .into()
        }
        OciDistributionError::AuthenticationFailure(text) => {
            format!("the registry does not accept the credentials: {}", shown(text))
        }
        OciDistributionError::RegistryError { envelope, .. } => {
            let errors = envelope.errors.iter().map(|error| match error.message.is_empty() {
                true => format!("{:?}", error.code),
                false => error.message.clone(),
            });
            format!("the registry says: {}", shown(&errors.collect::<Vec<_>>().join(", ")))
        }
        OciDistributionError::ServerError { code, message, .. } => {
            format!("the registry answers with status {code}: {}", shown(message))
        }
        error => chain(error),
    }
}

/// The whole chain in one line: the last cause is the one that helps.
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
    shown(&text)
}
