//! Documents of before 2016.
//!
//! Their digest is that of a part of them, which our client for registries takes for a fraud. So they are
//! fetched once more, and looked at with this in mind.

use futures::StreamExt;
use mesos_images::Digest;
use mesos_images::manifest::{DOCUMENT_BYTES_MAX, Document, LegacyImage};
use oci_client::Reference;
use oci_client::secrets::RegistryAuth;
use reqwest::header::ACCEPT;

use super::{Server, USER_AGENT, certificates, chain};

const MEDIA_TYPES: &str = "application/vnd.docker.distribution.manifest.v1+prettyjws, \
                           application/vnd.docker.distribution.manifest.v1+json";

/// The document of an image, if it is one of old and has the digest that it should have.
pub(super) async fn document(
    server: &Server,
    reference: &Reference,
    token: Option<&str>,
) -> Result<Option<(Document, Digest)>, String> {
    let scheme = if server.endpoint.plain_http { "http" } else { "https" };
    let wanted = reference.digest().or(reference.tag()).unwrap_or("latest");
    let host = reference.resolve_registry();
    let url = format!("{scheme}://{host}/v2/{}/manifests/{wanted}", reference.repository());
    let mut client = reqwest::Client::builder().user_agent(USER_AGENT);
    for certificate in certificates(&server.endpoint)? {
        let certificate = reqwest::Certificate::from_pem(&certificate.data).map_err(|error| chain(&error))?;
        client = client.tls_certs_merge([certificate]);
    }
    let client = client.build().map_err(|error| chain(&error))?;
    let request = client.get(url).header(ACCEPT, MEDIA_TYPES);
    let request = match (token, &server.auth) {
        (Some(token), _) => request.bearer_auth(token),
        (None, RegistryAuth::Basic(user, password)) => request.basic_auth(user, Some(password)),
        _ => request,
    };
    let answer = request.send().await.and_then(reqwest::Response::error_for_status);
    let answer = answer.map_err(|error| chain(&error))?;
    let told = answer.headers().get("docker-content-digest").and_then(|digest| digest.to_str().ok());
    let digest = reference.digest().or(told).and_then(|digest| digest.parse::<Digest>().ok());
    let (mut stream, mut bytes) = (answer.bytes_stream(), Vec::new());
    while let Some(chunk) = stream.next().await {
        bytes.extend(chunk.map_err(|error| chain(&error))?);
        if bytes.len() as u64 > DOCUMENT_BYTES_MAX {
            return Err(format!("the manifest is longer than {DOCUMENT_BYTES_MAX} bytes"));
        }
    }
    let document = Document::parse(&bytes).map_err(|error| error.to_string())?;
    let signed = LegacyImage::signed_part(&bytes).map_err(|error| error.to_string())?;
    let found = Digest::of(&signed);
    let right = matches!(document, Document::Legacy(_)) && digest.is_none_or(|digest| digest == found);
    Ok(right.then_some((document, found)))
}
