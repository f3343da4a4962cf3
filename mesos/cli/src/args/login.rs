//! Credentials for authenticating with masters and agents.

use std::fmt;

use clap::Args;
use mesos_scheduler::Credential;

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
}

impl Login {
    pub(crate) fn new(principal: Option<String>, secret: Option<String>) -> Self {
        Self { principal, secret }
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
