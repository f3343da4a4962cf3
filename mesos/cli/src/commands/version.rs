//! `mesos version`.

use mesos_api::v1::master;
use serde_json::json;

use crate::api::Api;
use crate::args::Version;
use crate::output::line;

pub(super) async fn version(args: Version) -> anyhow::Result<()> {
    let daemon = match (args.master, args.agent) {
        (Some(master), _) => {
            let address = master.address(args.timeout).await?;
            Some(Api::new("master", " (--master)", address, args.timeout))
        }
        (None, Some(address)) => Some(Api::new("agent", " (--agent)", address, args.timeout)),
        (None, None) => None,
    };
    let version = match daemon {
        Some(daemon) => {
            let daemon = daemon.with_credentials(&args.login);
            // Master and agent use the same protobuf numbers for this call and its response.
            let response = daemon.call_master(master::Call::get_version()).await?;
            response.get_version.map(|response| response.version_info.version).unwrap_or_default()
        }
        None => env!("CARGO_PKG_VERSION").to_owned(),
    };
    if args.json {
        line(&json!({ "version": version, "mesos_api": mesos_daemon::version::MESOS_VERSION }).to_string())?;
    } else {
        line(&format!("mesos {}", crate::output::plain(&version)))?;
    }
    Ok(())
}
