//! The tokens of `mesos login`, which are kept beside the configuration file, and their refresh.

use std::fmt;
use std::fs::File;
use std::path::PathBuf;
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, Result, bail};
use mesos_daemon::security::oidc::{client, unverified_claims};
use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::output::{note, plain};

/// What replaces the extension of the configuration file in the name of the token's file.
pub(crate) const TOKEN_EXTENSION: &str = "login-token";
const FILE_BYTES_MAX: u64 = 1 << 20;
/// A token is refreshed this long before it expires, or else after half of its lifetime.
const MARGIN_SECONDS: f64 = 60.0;
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
const REFRESH_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Serialize, Deserialize)]
pub(crate) struct Session {
    pub(crate) issuer: String,
    pub(crate) client_id: String,
    pub(crate) scope: String,
    pub(crate) token_endpoint: String,
    pub(crate) refresh_token: Option<String>,
}

/// A response of an OAuth endpoint.
#[derive(Deserialize)]
#[serde(untagged)]
pub(crate) enum Response<T> {
    Refused(Refusal),
    Granted(T),
}

#[derive(Deserialize)]
pub(crate) struct Refusal {
    pub(crate) error: String,
    error_description: Option<String>,
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&plain(self.error_description.as_ref().unwrap_or(&self.error)))
    }
}

#[derive(Deserialize)]
pub(crate) struct Tokens {
    #[serde(rename = "access_token")]
    access: String,
    #[serde(rename = "id_token")]
    identity: Option<String>,
    #[serde(rename = "refresh_token")]
    refresh: Option<String>,
}

/// The files that belong to one configuration file.
pub(crate) struct Files(PathBuf);

impl Files {
    pub(crate) fn of_user() -> Option<Self> {
        Config::path().map(|(path, _)| Self(path))
    }

    pub(crate) fn token(&self) -> PathBuf {
        self.0.with_extension(TOKEN_EXTENSION)
    }

    fn session(&self) -> PathBuf {
        self.0.with_extension("login")
    }

    /// A provider may end the session if one refresh token is used twice.
    pub(crate) fn lock(&self) -> Result<File> {
        let path = self.0.with_extension("login-lock");
        path.parent().map(std::fs::create_dir_all).transpose()?;
        let file = File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;
        file.lock()?;
        Ok(file)
    }

    pub(crate) fn read(&self) -> Result<Option<Session>> {
        let Some(bytes) = stout::fs::read_if_exists(self.session())? else { return Ok(None) };
        serde_json::from_slice(&bytes).with_context(|| format!("{} is invalid", self.session().display()))
    }

    pub(crate) fn write(&self, session: &mut Session, tokens: Tokens) -> Result<()> {
        session.refresh_token = tokens.refresh.or(session.refresh_token.take());
        stout::fs::write_atomic(self.session(), &serde_json::to_vec(session)?)?;
        let token = tokens.identity.unwrap_or(tokens.access);
        unverified_claims(&token).context("the provider has sent no ID token; ask for the scope 'openid'")?;
        Ok(stout::fs::write_atomic(self.token(), token.as_bytes())?)
    }

    pub(crate) fn remove_tokens(&self) -> Result<()> {
        let _lock = self.lock()?;
        stout::fs::remove_file(self.token())?;
        let Some(session) = self.read()? else { return Ok(()) };
        Ok(stout::fs::write_atomic(
            self.session(),
            &serde_json::to_vec(&Session { refresh_token: None, ..session })?,
        )?)
    }

    fn is_due(&self) -> bool {
        let claims =
            stout::fs::read_text(self.token(), FILE_BYTES_MAX).ok().and_then(|it| unverified_claims(&it));
        let time = |name: &str| claims.as_ref()?.get(name)?.as_f64();
        let Some(expires) = time("exp") else { return false };
        let margin =
            time("iat").map_or(MARGIN_SECONDS, |issued| MARGIN_SECONDS.min((expires - issued) / 2.0));
        SystemTime::UNIX_EPOCH.elapsed().is_ok_and(|now| now.as_secs_f64() > expires - margin)
    }

    async fn refresh_if_due(&self) -> Result<()> {
        if !self.is_due() {
            return Ok(());
        }
        let _lock = self.lock()?;
        let Some(mut session) = self.read()?.filter(|_| self.is_due()) else { return Ok(()) };
        let token = session.refresh_token.clone().context("the provider has sent no refresh token")?;
        let form =
            [("grant_type", "refresh_token"), ("refresh_token", &token), ("client_id", &session.client_id)];
        let response =
            tokio::time::timeout(REFRESH_TIMEOUT, client::post(&session.token_endpoint, &form)).await;
        match response.context("the provider does not respond")?? {
            Response::Granted(tokens) => self.write(&mut session, tokens),
            Response::Refused(refusal) => bail!("{refusal}"),
        }
    }
}

/// Refreshes the stored token if it is about to expire: now, and for as long as the command runs.
pub(crate) async fn keep_fresh() {
    let Some(files) = Files::of_user().filter(|files| files.token().exists()) else { return };
    let warn = |error| note(&format!("warning: cannot refresh the login: {error:#}; run 'mesos login'"));
    if let Err(error) = files.refresh_if_due().await {
        return warn(error);
    }
    tokio::spawn(async move {
        let mut has_warned = false;
        loop {
            tokio::time::sleep(CHECK_INTERVAL).await;
            match files.refresh_if_due().await {
                Err(error) if !std::mem::replace(&mut has_warned, true) => warn(error),
                _ => {}
            }
        }
    });
}
