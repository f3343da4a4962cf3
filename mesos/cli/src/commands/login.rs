//! `mesos login`: the device flow of OAuth 2.0 (RFC 8628).

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mesos_daemon::security::oidc::client::{self, Discovery, Outcome};
use serde::Deserialize;
use tokio::time::{Instant, sleep};

use crate::args::DeviceLogin;
use crate::output::{note, plain};
use crate::stored_login::{Files, Session, Tokens, describe};

const GRANT_TYPE: &str = "urn:ietf:params:oauth:grant-type:device_code";
/// The default time between two requests for the token, and what `slow_down` adds to it.
const INTERVAL: Duration = Duration::from_secs(5);
const WAIT_MAX: Duration = Duration::from_hours(1);
/// The scope without which Dex and Okta send no groups.
const GROUPS_SCOPE: &str = " groups";

#[derive(Deserialize)]
struct Authorization {
    device_code: String,
    user_code: String,
    verification_uri: Option<String>,
    /// Google sends this instead, and AD FS sends both.
    verification_url: Option<String>,
    verification_uri_complete: Option<String>,
    expires_in: u64,
    interval: Option<u64>,
}

pub(super) async fn login(args: DeviceLogin) -> Result<()> {
    let files = Files::of_user().context("there is no home directory; set MESOS_CONFIG")?;
    if args.logout {
        return logout(&files).await;
    }
    let given_secret = args.client_secret.filter(|secret| !secret.is_empty());
    let (issuer, client_id, client_secret, scope) = match (args.issuer, args.client_id) {
        (Some(issuer), Some(client_id)) => (issuer, client_id, given_secret, args.scope),
        _ => {
            let last = files.read()?.context("name the provider with --issuer and --client-id")?;
            (last.issuer, last.client_id, given_secret.or(last.client_secret), Some(last.scope))
        }
    };
    let provider = client::discover(&issuer).await?;
    let is_default_scope = scope.is_none();
    let scope = scope.unwrap_or_else(|| default_scope(&provider));
    let (start, token_endpoint) = provider
        .device_authorization_endpoint
        .zip(provider.token_endpoint)
        .context("the provider does not offer the device flow")?;
    let mut session =
        Session { issuer, client_id, client_secret, scope, token_endpoint, refresh_token: None };
    let verifier = mesos_auth::random_secret()?;
    let mut outcome = authorize(&session, &start, &verifier).await?;
    // A provider lists the scopes of all of its clients.
    if matches!(&outcome, Outcome::Refused(refusal) if refusal.is_about_scope())
        && let Some(fewer) = session.scope.strip_suffix(GROUPS_SCOPE).filter(|_| is_default_scope)
    {
        session.scope = fewer.to_owned();
        outcome = authorize(&session, &start, &verifier).await?;
    }
    let authorization = match outcome {
        Outcome::Granted(authorization) => authorization,
        Outcome::Refused(refusal) => bail!("the provider refused the login: {}", describe(&refusal)),
    };
    let page = authorization.page().context("the provider has named no page for the login")?;
    note(&format!("Open {} and confirm the code {}", plain(page), plain(&authorization.user_code)));
    let tokens = wait_for_tokens(&session, &authorization, &verifier).await?;
    let _lock = files.lock()?;
    files.begin(session, tokens)?;
    note("logged in");
    Ok(())
}

impl Authorization {
    fn page(&self) -> Option<&String> {
        self.verification_uri_complete
            .as_ref()
            .or(self.verification_uri.as_ref())
            .or(self.verification_url.as_ref())
    }
}

fn default_scope(provider: &Discovery) -> String {
    let lists =
        |scope: &str| provider.scopes_supported.as_ref().map(|all| all.iter().any(|it| it == scope.trim()));
    let offline = if lists("offline_access") == Some(false) { "" } else { " offline_access" };
    let groups = if lists(GROUPS_SCOPE) == Some(true) { GROUPS_SCOPE } else { "" };
    format!("openid profile email{offline}{groups}")
}

/// Starts the flow with PKCE (RFC 7636), which Keycloak requires here too if the web UI's login must use it.
async fn authorize(session: &Session, endpoint: &str, verifier: &str) -> Result<Outcome<Authorization>> {
    let challenge = URL_SAFE_NO_PAD.encode(openssl::sha::sha256(verifier.as_bytes()));
    let form =
        [("scope", &*session.scope), ("code_challenge", &challenge), ("code_challenge_method", "S256")];
    Ok(session.client().post(endpoint, &form).await?)
}

async fn logout(files: &Files) -> Result<()> {
    let Some(session) = files.remove_tokens()? else { return Ok(()) };
    let Some(token) = &session.refresh_token else { return Ok(()) };
    let failed =
        "the tokens are deleted, but the refresh token is not revoked: end the session at the provider";
    match client::discover(&session.issuer).await.context(failed)?.revocation_endpoint {
        Some(endpoint) => session.client().revoke(&endpoint, token).await.context(failed)?,
        None => note("the tokens are deleted; the provider offers no way to revoke the refresh token"),
    }
    Ok(())
}

async fn wait_for_tokens(session: &Session, authorization: &Authorization, verifier: &str) -> Result<Tokens> {
    let deadline = Instant::now() + Duration::from_secs(authorization.expires_in).min(WAIT_MAX);
    let mut interval =
        authorization.interval.map_or(INTERVAL, |seconds| Duration::from_secs(seconds.clamp(1, 60)));
    let form = [
        ("grant_type", GRANT_TYPE),
        ("device_code", &authorization.device_code),
        ("code_verifier", verifier),
    ];
    while Instant::now() < deadline {
        sleep(interval).await;
        let response = session.client().post(&session.token_endpoint, &form).await;
        let response = match response {
            Ok(response) => response,
            Err(error) => {
                note(&format!("warning: {}; trying again", stout::error::chain(&error)));
                continue;
            }
        };
        match response {
            Outcome::Granted(tokens) => return Ok(tokens),
            Outcome::Refused(refusal) if refusal.error == "authorization_pending" => {}
            Outcome::Refused(refusal) if refusal.error == "slow_down" => interval += INTERVAL,
            Outcome::Refused(refusal) => bail!("the provider refused the login: {}", describe(&refusal)),
        }
    }
    bail!("the code has expired; run 'mesos login' again")
}
