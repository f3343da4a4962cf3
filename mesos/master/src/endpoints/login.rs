//! `/login`: the master's part of the web UI's authorization code flow with PKCE (RFC 7636).
//!
//! The page keeps the tokens in its own storage. A cookie would also go to the other ports of the host, where tasks
//! may listen. The master relays the token request, so that the provider need not allow cross-origin requests.

use libprocess::Pid;
use libprocess::http::{Method, Request, Response, StatusCode, header};
use mesos_daemon::security::oidc::client::{self, ProviderError};
use serde::{Deserialize, Serialize};
use serde_json::json;
use stout::error::chain;
use tokio::sync::Semaphore;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

/// Limits the requests to the provider, because anyone can cause them.
static PROVIDER_REQUESTS: Semaphore = Semaphore::const_new(16);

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
    error: Option<String>,
    error_description: Option<String>,
}

/// GET names the provider, and with `start` also its login page. POST exchanges a grant for tokens.
pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::view(&master).await?;
    let flags = &view.identity.flags;
    let provider = flags.access.oidc_issuer.clone().zip(flags.access.oidc_audience.clone());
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
                json!(redeem(&discovery.token_endpoint.unwrap_or_default(), &client_id, &grant).await?)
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

async fn redeem(endpoint: &str, client_id: &str, grant: &Grant) -> Result<Tokens, ProviderError> {
    let mut form = match grant {
        Grant::Code { code, code_verifier, redirect_uri } => vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("code_verifier", code_verifier),
            ("redirect_uri", redirect_uri),
        ],
        Grant::Refresh { refresh_token } => {
            vec![("grant_type", "refresh_token"), ("refresh_token", refresh_token)]
        }
    };
    form.push(("client_id", client_id));
    client::post(endpoint, &form).await
}
