//! Credentials for authenticating with masters and agents.

use std::fmt;
use std::path::PathBuf;

use clap::Args;
use mesos_scheduler::{Credential, Token};

use crate::stored_login::TOKEN_EXTENSION;

/// Authentication options.
#[derive(Clone, Default, Args)]
pub(crate) struct Login {
    /// Principal to authenticate as with masters and agents
    #[arg(long, env = "MESOS_PRINCIPAL", value_name = "NAME", hide_env_values = true)]
    principal: Option<String>,
    /// Secret of the principal. Prefer the environment variable, which other users on this machine cannot see
    #[arg(
        long,
        env = "MESOS_SECRET",
        value_name = "SECRET",
        hide_env_values = true,
        hide_default_value = true
    )]
    secret: Option<String>,
    /// Bearer token from the cluster's OIDC provider, used instead of the secret. Prefer the environment variable
    #[arg(long, env = "MESOS_TOKEN", value_name = "TOKEN", hide_env_values = true)]
    token: Option<String>,
    /// File with such a token, which is read for each request
    #[arg(long, env = "MESOS_TOKEN_FILE", value_name = "FILE", hide_env_values = true)]
    token_file: Option<PathBuf>,
}

impl Login {
    pub(crate) fn new(principal: Option<String>, secret: Option<String>) -> Self {
        Self { principal, secret, ..Self::default() }
    }

    pub(crate) fn with_token(self, token: Option<String>, token_file: Option<PathBuf>) -> Self {
        Self { token, token_file, ..self }
    }

    /// Returns the bearer token, if one was given.
    pub(crate) fn token(&self) -> Option<Token> {
        let text = self.token.clone().filter(|text| !text.is_empty());
        // A secret that is given takes precedence over `mesos login`.
        let is_overridden = |path: &PathBuf| {
            self.secret.is_some() && path.extension().is_some_and(|it| it == TOKEN_EXTENSION)
        };
        text.map(Token::Text)
            .or_else(|| self.token_file.clone().filter(|path| !is_overridden(path)).map(Token::File))
    }

    /// Returns the credential, or `None` if no principal was given.
    pub(crate) fn credential(&self) -> Option<Credential> {
        let secret = self.secret.clone().unwrap_or_default();
        self.principal.clone().map(|principal| Credential { principal, secret })
    }
}

/// Omits the secret.
impl fmt::Debug for Login {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Login").field(&self.principal).finish()
    }
}
