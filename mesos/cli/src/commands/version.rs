//! `mesos version`.

use anyhow::Context as _;
use libprocess::http::Method;
use mesos_api::v1::master;
use mesos_daemon::version::{MESOS_VERSION, RELEASE};
use serde::Deserialize;
use serde_json::json;

use crate::api::Api;
use crate::args::Version;
use crate::output::{Style, line, note, plain};

/// The software of a daemon that reports no release.
const UNNUMBERED: &str = "0.1.2 or earlier, or Apache Mesos";

/// The relevant part of `/version`.
#[derive(Deserialize)]
struct Reported {
    version: String,
    release: Option<String>,
}

pub(super) async fn version(args: Version) -> anyhow::Result<()> {
    let Some(daemon) = selected_daemon(&args).await? else {
        if args.release {
            return line(RELEASE);
        }
        return print(&args, RELEASE, Some(RELEASE));
    };
    if args.release {
        let release = query(&args, &daemon).await?.release;
        let missing = || format!("{} reports no release: it runs {UNNUMBERED}", daemon.name());
        return line(&plain(&release.with_context(missing)?));
    }
    let version = if args.job_server.is_some() {
        query(&args, &daemon).await?.version
    } else {
        // Master and agent use the same protobuf numbers for this call and its response.
        let response = daemon.call_master(master::Call::get_version()).await?;
        response.get_version.map(|response| response.version_info.version).unwrap_or_default()
    };
    if !args.json && Style::of_stdout() == Style::Piped {
        return print(&args, &version, None);
    }
    // The version is still valid if a proxy forwards only the operator API.
    let release = match query(&args, &daemon).await {
        Ok(reported) => reported.release,
        Err(error) => {
            note(&format!("warning: cannot read the release: {error:#}"));
            return print(&args, &version, None);
        }
    };
    print(&args, &version, release.as_deref())?;
    if !args.json {
        line(&format!("release {}", plain(release.as_deref().unwrap_or(UNNUMBERED))))?;
    }
    Ok(())
}

async fn selected_daemon(args: &Version) -> anyhow::Result<Option<Api>> {
    let daemon = if let Some(master) = &args.master {
        Api::new("master", " (--master)", master.address(args.timeout).await?, args.timeout)
    } else if let Some(address) = &args.agent {
        Api::new("agent", " (--agent)", address.clone(), args.timeout)
    } else if let Some(address) = &args.job_server {
        Api::new("job server", " (--job-server)", address.clone(), args.timeout)
    } else {
        return Ok(None);
    };
    Ok(Some(daemon.with_credentials(&args.login)))
}

/// Every daemon serves `/version`, so a wrong port would otherwise confirm the upgrade of another daemon.
async fn require_kind(args: &Version, daemon: &Api) -> anyhow::Result<()> {
    if args.agent.is_some() {
        daemon.require_route("/slave(1)/health").await
    } else if args.job_server.is_some() {
        daemon.require_route("/jobs/health").await
    } else {
        daemon.require_master().await
    }
}

/// Reads `/version`, which a standby serves itself instead of redirecting to the leader.
async fn query(args: &Version, daemon: &Api) -> anyhow::Result<Reported> {
    require_kind(args, daemon).await?;
    let body = daemon.endpoint(Method::GET, "/version").await?;
    serde_json::from_slice(&body)
        .with_context(|| format!("{} returned an invalid response to /version", daemon.name()))
}

/// Prints the formats that scripts read.
fn print(args: &Version, version: &str, release: Option<&str>) -> anyhow::Result<()> {
    if args.json {
        line(&json!({ "version": version, "mesos_api": MESOS_VERSION, "release": release }).to_string())
    } else {
        line(&format!("mesos {}", plain(version)))
    }
}
