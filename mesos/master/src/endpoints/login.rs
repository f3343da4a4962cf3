//! `/login`: the master's part of the web UI's authorization code flow with PKCE (RFC 7636).
//!
//! The page keeps the tokens in its own storage. A cookie would also go to the other ports of the host, where tasks
//! may listen. The master relays the token request, so that the provider need not allow cross-origin requests.

use std::sync::atomic::{AtomicBool, Ordering};

use libprocess::Pid;
use libprocess::http::{Method, Request, Response, StatusCode, header};
use mesos_daemon::security::oidc::client::{self, Outcome, ProviderError, Registration};
use serde::{Deserialize, Serialize};
use serde_json::json;
use stout::error::chain;
use tokio::sync::Semaphore;
use tracing::error;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

/// Limits the requests to the provider, because anyone can cause them.
static PROVIDER_REQUESTS: Semaphore = Semaphore::const_new(16);

/// Whether the provider takes the web UI for a single-page application, whose requests must have an `Origin`.
static NEEDS_ORIGIN: AtomicBool = AtomicBool::new(false);

/// The errors with which Entra ID refuses a request because it has an `Origin`, and because it has none.
const ORIGIN_UNWANTED: u64 = 9_002_326;
const ORIGIN_MISSING: u64 = 9_002_327;

const SECRET_BYTES_MAX: u64 = 64 << 10;

#[derive(Deserialize)]
#[serde(untagged, deny_unknown_fields)]
enum Grant {
    Code { code: String, code_verifier: String, redirect_uri: String },
    Refresh { refresh_token: String },
}

/// The parts of the provider's response that the page needs.
#[derive(Serialize, Deserialize)]
struct Tokens {
    id_token: Option<String>,
    refresh_token: Option<String>,
}

/// GET names the provider, and with `start` also its login page. POST exchanges a grant for tokens.
pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::view(&master).await?;
    let flags = &view.identity.flags;
    let provider =
        flags.access.oidc_issuer.clone().zip(flags.access.oidc_audiences().next().map(str::to_owned));
    let (issuer, client_id) = match (&request.method, provider) {
        (&Method::GET, provider) if request.query.get("start").is_none() || provider.is_none() => {
            return Ok(Response::json(json!({ "issuer": flags.access.oidc_issuer }).to_string()));
        }
        (&Method::GET | &Method::POST, Some(provider)) => provider,
        (&Method::POST, None) => return Err(Response::bad_request("This master has no --oidc_issuer")),
        (method, _) => return Err(Response::method_not_allowed(&["GET", "POST"], method)),
    };
    let grant = (request.method == Method::POST).then(|| serde_json::from_slice::<Grant>(&request.body));
    let grant =
        grant.transpose().map_err(|_| Response::bad_request("Expecting a code or a refresh token"))?;
    let permit = PROVIDER_REQUESTS.try_acquire();
    let permit = permit.map_err(|_| Response::service_unavailable("Too many logins are in progress"))?;
    let scope = flags.oidc_login_scope.clone();
    let secret_file = flags.access.oidc_client_secret_file.as_ref();
    let secret = secret_file.map(|path| stout::fs::read_text(path, SECRET_BYTES_MAX)).transpose().map_err(
        |error| {
            error!(%error, "cannot read --oidc_client_secret_file");
            Response::internal_server_error("The master cannot read its --oidc_client_secret_file")
        },
    )?;
    let origin = request.header("origin").map(str::to_owned);
    let exchange = async move {
        let _permit = permit;
        let discovery = client::discover(&issuer).await?;
        Ok::<_, ProviderError>(match grant {
            None => json!({
                "issuer": issuer,
                "authorization_endpoint": discovery.authorization_endpoint,
                "client_id": client_id,
                "scope": scope,
            }),
            Some(grant) => {
                let page = Registration {
                    id: &client_id,
                    secret: secret.as_deref().map(str::trim),
                    origin: origin.as_deref(),
                };
                match redeem(page, &discovery.token_endpoint.unwrap_or_default(), &grant, &scope).await? {
                    Outcome::Granted(tokens) => json!(tokens),
                    Outcome::Refused(it) => {
                        json!({ "error": it.error, "error_description": it.error_description })
                    }
                }
            }
        })
    };
    let (sender, outcome) = tokio::sync::oneshot::channel();
    master.node().run_io(async move { drop(sender.send(exchange.await)) });
    let body = outcome.await.map_err(|_| Response::service_unavailable("The master is shutting down"))?;
    let body = body.map_err(|error| {
        Response::new(StatusCode::BAD_GATEWAY)
            .with_text(format!("The OIDC provider has failed: {}", chain(&error)))
    })?;
    Ok(Response::json(body.to_string()).with_header(header::CACHE_CONTROL, "no-store"))
}

/// Passes the page's origin on only to a provider that has asked for it. Others refuse an origin that they do not know.
async fn redeem(
    page: Registration<'_>,
    endpoint: &str,
    grant: &Grant,
    scope: &str,
) -> Result<Outcome<Tokens>, ProviderError> {
    let attempt = |has_origin: bool| {
        request_tokens(
            Registration { origin: page.origin.filter(|_| has_origin), ..page },
            endpoint,
            grant,
            scope,
        )
    };
    let has_origin = NEEDS_ORIGIN.load(Ordering::Relaxed);
    let mismatch = if has_origin { ORIGIN_UNWANTED } else { ORIGIN_MISSING };
    match attempt(has_origin).await? {
        Outcome::Refused(refusal) if refusal.error_codes.contains(&mismatch) => {}
        outcome => return Ok(outcome),
    }
    NEEDS_ORIGIN.store(!has_origin, Ordering::Relaxed);
    attempt(!has_origin).await
}

async fn request_tokens(
    client: Registration<'_>,
    endpoint: &str,
    grant: &Grant,
    scope: &str,
) -> Result<Outcome<Tokens>, ProviderError> {
    match grant {
        Grant::Code { code, code_verifier, redirect_uri } => {
            let form = [
                ("grant_type", "authorization_code"),
                ("code", code),
                ("code_verifier", code_verifier),
                ("redirect_uri", redirect_uri),
            ];
            client.post(endpoint, &form).await
        }
        Grant::Refresh { refresh_token } => client.refresh(endpoint, refresh_token, scope).await,
    }
}
