//! The tokens of `mesos login`, which are kept beside the configuration file, and their refresh.

pub(crate) mod lifetime;
pub(crate) mod presentation;

use std::fs::File;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use lifetime::Lifetime;
use mesos_daemon::security::oidc::client::{Outcome, Refusal, Registration};
use mesos_daemon::security::oidc::unverified_claims;
use mesos_scheduler::Token;
use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::output::{note, plain};

/// What replaces the extension of the configuration file in the name of the token's file.
pub(crate) const TOKEN_EXTENSION: &str = "login-token";
/// A token is refreshed this long before it expires, or else after half of its lifetime.
const MARGIN: Duration = Duration::from_secs(60);
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
const RETRY_INTERVAL: Duration = Duration::from_secs(8);
const REFRESH_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Session {
    pub(crate) issuer: String,
    pub(crate) client_id: String,
    pub(crate) client_secret: Option<String>,
    pub(crate) scope: String,
    pub(crate) token_endpoint: String,
    pub(crate) refresh_token: Option<String>,
}

impl Session {
    pub(crate) fn client(&self) -> Registration<'_> {
        Registration { id: &self.client_id, secret: self.client_secret.as_deref(), origin: None }
    }

    /// Returns the token for the daemons. An access token may be a JWT for another service, which they must not see.
    fn own_token<'a>(&self, tokens: &'a Tokens) -> Option<&'a String> {
        let is_own = |token: &&String| {
            let Some(claims) = unverified_claims(token) else { return false };
            let audience = claims.get("aud").unwrap_or_default();
            let audiences = audience.as_array().map_or(std::slice::from_ref(audience), Vec::as_slice);
            claims.get("iss").is_some_and(|it| *it == *self.issuer)
                && audiences.iter().any(|it| *it == *self.client_id)
        };
        tokens.identity.iter().chain([&tokens.access]).find(is_own)
    }
}

pub(crate) fn describe(refusal: &Refusal) -> String {
    plain(refusal.error_description.as_ref().unwrap_or(&refusal.error))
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

    fn write(&self, session: &Session) -> Result<()> {
        Ok(stout::fs::write_atomic(self.session(), &serde_json::to_vec(session)?)?)
    }

    /// Replaces the stored login with a new one.
    pub(crate) fn begin(&self, session: Session, tokens: Tokens) -> Result<()> {
        let token = session.own_token(&tokens).cloned().context(
            "the provider has sent no ID token with this issuer and the client's ID as its audience; ask for the scope \
             'openid'",
        )?;
        self.write(&Session { refresh_token: tokens.refresh, ..session })?;
        Ok(stout::fs::write_atomic(self.token(), token.as_bytes())?)
    }

    /// Stores the outcome of a refresh. The old refresh token may be used up even if there is no new ID token.
    fn renew(&self, mut session: Session, mut tokens: Tokens) -> Result<()> {
        session.refresh_token = tokens.refresh.take().or(session.refresh_token);
        self.write(&session)?;
        let token = session.own_token(&tokens).context("the provider has sent no new ID token")?;
        Ok(stout::fs::write_atomic(self.token(), token.as_bytes())?)
    }

    /// Returns the session as it was.
    pub(crate) fn remove_tokens(&self) -> Result<Option<Session>> {
        let _lock = self.lock()?;
        stout::fs::remove_file(self.token())?;
        let Some(session) = self.read()? else { return Ok(None) };
        self.write(&Session { refresh_token: None, ..session.clone() })?;
        Ok(Some(session))
    }

    fn is_due(&self) -> bool {
        Lifetime::of(&Token::File(self.token())).is_some_and(|it| it.left <= MARGIN.min(it.total / 2))
    }

    async fn refresh_if_due(&self) -> Result<()> {
        if !self.is_due() {
            return Ok(());
        }
        let _lock = self.lock()?;
        let Some(session) = self.read()?.filter(|_| self.is_due()) else { return Ok(()) };
        let token = session.refresh_token.as_ref().context("the provider has sent no refresh token")?;
        let client = session.client();
        let refresh = client.refresh(&session.token_endpoint, token, &session.scope);
        let outcome = tokio::time::timeout(REFRESH_TIMEOUT, refresh).await;
        match outcome.context("the provider does not respond")?? {
            Outcome::Granted(tokens) => self.renew(session, tokens),
            Outcome::Refused(refusal) => bail!("{}", describe(&refusal)),
        }
    }
}

/// Refreshes the stored token if it is about to expire: now, and for as long as the command runs.
pub(crate) async fn keep_fresh() {
    let Some(files) = Files::of_user().filter(|files| files.token().exists()) else { return };
    let mut has_warned = false;
    let mut delay_after = move |outcome: Result<()>| {
        let Err(error) = outcome else { return CHECK_INTERVAL };
        if !std::mem::replace(&mut has_warned, true) {
            note(&format!("warning: cannot refresh the login: {error:#}; run 'mesos login'"));
        }
        RETRY_INTERVAL
    };
    let mut delay = delay_after(files.refresh_if_due().await);
    tokio::spawn(async move {
        loop {
            tokio::time::sleep(delay).await;
            delay = delay_after(files.refresh_if_due().await);
        }
    });
}
