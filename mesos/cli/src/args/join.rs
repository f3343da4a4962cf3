//! Arguments of `mesos login`.

use clap::Args;

use super::DeviceLogin;

#[derive(Debug, Args)]
pub(crate) struct Login {
    #[command(flatten)]
    pub(crate) provider: DeviceLogin,
}
