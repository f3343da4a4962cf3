//! `mesos login`: the device flow of OAuth 2.0 (RFC 8628).

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use mesos_daemon::security::oidc::client;
use serde::Deserialize;
use tokio::time::{Instant, sleep};

use crate::args::DeviceLogin;
use crate::output::{note, plain};
use crate::stored_login::{Files, Response, Session, Tokens};

const GRANT_TYPE: &str = "urn:ietf:params:oauth:grant-type:device_code";
/// The default time between two requests for the token, and what `slow_down` adds to it.
const INTERVAL: Duration = Duration::from_secs(5);
const WAIT_MAX: Duration = Duration::from_hours(1);

#[derive(Deserialize)]
struct Authorization {
    device_code: String,
    user_code: String,
    #[serde(alias = "verification_url")]
    verification_uri: String,
    verification_uri_complete: Option<String>,
    expires_in: u64,
    interval: Option<u64>,
}

pub(super) async fn login(args: DeviceLogin) -> Result<()> {
    let files = Files::of_user().context("there is no home directory; set MESOS_CONFIG")?;
    if args.logout {
        return files.remove_tokens();
    }
    let (issuer, client_id, scope) = match (args.issuer, args.client_id) {
        (Some(issuer), Some(client_id)) => (issuer, client_id, args.scope),
        _ => {
            let last = files.read()?.context("name the provider with --issuer and --client-id")?;
            (last.issuer, last.client_id, last.scope)
        }
    };
    let provider = client::discover(&issuer).await?;
    let (start, token_endpoint) = provider
        .device_authorization_endpoint
        .zip(provider.token_endpoint)
        .context("the provider does not offer the device flow")?;
    let authorization = match client::post(&start, &[("client_id", &client_id), ("scope", &scope)]).await? {
        Response::<Authorization>::Granted(authorization) => authorization,
        Response::Refused(refusal) => bail!("the provider refused the login: {refusal}"),
    };
    let page = authorization.verification_uri_complete.as_ref().unwrap_or(&authorization.verification_uri);
    note(&format!("Open {} and confirm the code {}", plain(page), plain(&authorization.user_code)));
    let mut session = Session { issuer, client_id, scope, token_endpoint, refresh_token: None };
    let tokens = wait_for_tokens(&session, &authorization).await?;
    let _lock = files.lock()?;
    files.write(&mut session, tokens)?;
    note("logged in");
    Ok(())
}

async fn wait_for_tokens(session: &Session, authorization: &Authorization) -> Result<Tokens> {
    let deadline = Instant::now() + Duration::from_secs(authorization.expires_in).min(WAIT_MAX);
    let mut interval =
        authorization.interval.map_or(INTERVAL, |seconds| Duration::from_secs(seconds.clamp(1, 60)));
    let form = [
        ("grant_type", GRANT_TYPE),
        ("device_code", &authorization.device_code),
        ("client_id", &session.client_id),
    ];
    while Instant::now() < deadline {
        sleep(interval).await;
        let response = client::post(&session.token_endpoint, &form).await;
        let response = match response {
            Ok(response) => response,
            Err(error) => {
                note(&format!("warning: {}; trying again", stout::error::chain(&error)));
                continue;
            }
        };
        match response {
            Response::Granted(tokens) => return Ok(tokens),
            Response::Refused(refusal) if refusal.error == "authorization_pending" => {}
            Response::Refused(refusal) if refusal.error == "slow_down" => interval += INTERVAL,
            Response::Refused(refusal) => bail!("the provider refused the login: {refusal}"),
        }
    }
    bail!("the code has expired; run 'mesos login' again")
}
