//! Arguments of `mesos login` with an identity provider.

use std::fmt;

use clap::Args;

#[derive(Args)]
pub(crate) struct DeviceLogin {
    /// Issuer URL of the provider. Defaults to that of the last login
    #[arg(long, value_name = "URL", requires = "client_id")]
    pub(crate) issuer: Option<String>,
    /// ID of the provider's client for the cluster, which must be public and allow the device flow
    #[arg(long, value_name = "ID", requires = "issuer")]
    pub(crate) client_id: Option<String>,
    /// Secret of that client, for a provider that requires one. Prefer the environment variable
    #[arg(long, env = "MESOS_CLIENT_SECRET", value_name = "SECRET", hide_env_values = true)]
    pub(crate) client_secret: Option<String>,
    /// Scopes to ask for, separated by spaces. Defaults to openid, profile and email, with offline_access and groups if
    /// the provider has them
    #[arg(long, value_name = "SCOPES", requires = "issuer")]
    pub(crate) scope: Option<String>,
    /// Delete the stored tokens, and revoke the refresh token
    #[arg(long, conflicts_with = "issuer")]
    pub(crate) logout: bool,
}

/// Omits the secret.
impl fmt::Debug for DeviceLogin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DeviceLogin").field("issuer", &self.issuer).finish_non_exhaustive()
    }
}
