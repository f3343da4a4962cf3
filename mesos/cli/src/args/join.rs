//! Arguments of `mesos login`.

use std::path::PathBuf;

use clap::Args;

use super::DeviceLogin;

#[derive(Debug, Args)]
pub(crate) struct Login {
    /// Token from 'mesos security token', a file with one, or - for standard input. Other users can see arguments
    #[arg(id = "join_token", value_name = "TOKEN", group = "certificate", conflicts_with_all = ["issuer", "logout"])]
    pub(crate) token: Option<String>,
    /// Replace an existing configuration, which is kept as NAME.old
    #[arg(long, requires = "join_token")]
    pub(crate) force: bool,
    /// Renew your certificate now, or that of the framework in --dir
    #[arg(long, group = "certificate", conflicts_with_all = ["issuer", "logout", "ui"])]
    pub(crate) renew: bool,
    /// Directory of a framework's files. For a token, defaults to mesos-framework
    #[arg(long, value_name = "DIR", requires = "certificate", conflicts_with_all = ["force", "ui"])]
    pub(crate) dir: Option<PathBuf>,
    /// Serve the web UI to your browser on this machine, until Ctrl-C
    #[arg(long, conflicts_with_all = ["issuer", "logout"])]
    pub(crate) ui: bool,
    /// Port of that UI. Defaults to a free one
    #[arg(long, requires = "ui")]
    pub(crate) port: Option<u16>,
    #[command(flatten)]
    pub(crate) provider: DeviceLogin,
}
