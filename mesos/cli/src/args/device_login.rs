//! Arguments of `mesos login` with an identity provider.

use clap::Args;

#[derive(Debug, ClapArgs)]
pub(crate) struct DeviceLogin {
    /// Issuer URL of the provider. Defaults to that of the last login
    #[arg(long, value_name = "URL", requires = "client_id")]
    pub(crate) issuer: Option<String>,
    /// ID of the provider's client for the cluster, which must be public and allow the device flow
    #[arg(long, value_name = "ID", requires = "issuer")]
    pub(crate) client_id: Option<String>,
    /// Scopes to ask for, separated by spaces
    #[arg(
        long,
        value_name = "SCOPES",
        default_value = "openid profile email offline_access",
        requires = "issuer"
    )]
    pub(crate) scope: String,
    /// Delete the stored tokens
    #[arg(long, conflicts_with = "issuer")]
    pub(crate) logout: bool,
}
