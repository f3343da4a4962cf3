//! Saves an authority's changes, and sends them to the masters.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use libprocess::http::{Client, HeaderMap, Method, StatusCode};
use mesos_auth::authority::Authority;
use mesos_auth::{Role, SignedPolicy};
use mesos_daemon::security::sync::PUBLISH_PATH;

use crate::args::security::{Change, Publication};
use crate::leader::Leader;
use crate::output::{note, plain};

const TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 64 << 10;
const UPDATED: &str =
    "updated the subdirectories; run 'mesos security publish', or copy them to the machines that use them";

/// Opens an authority, changes it and [saves](save) it.
pub(super) async fn change(args: &Change, edit: impl FnOnce(&mut Authority) -> Result<()>) -> Result<()> {
    let mut authority = Authority::open(&args.directory.dir)?;
    edit(&mut authority)?;
    save(&authority, args.publication.target()).await
}

/// Like [`change`], for a change that takes permissions away, and so has failed unless the cluster has it.
pub(super) async fn restrict(args: &Change, edit: impl FnOnce(&mut Authority) -> Result<()>) -> Result<()> {
    let mut authority = Authority::open(&args.directory.dir)?;
    edit(&mut authority)?;
    let Some(master) = args.publication.target() else { return save(&authority, None).await };
    authority.save()?;
    send(&authority, Some(master))
        .await
        .context("only the directory has this change until 'mesos security publish'")
}

/// A master has a policy that this directory has not issued.
#[derive(Debug)]
struct StaleDirectory;

impl std::fmt::Display for StaleDirectory {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(
            "the cluster has a later policy, so this directory is an outdated copy; do not copy its files, and repeat \
             the change in the current directory",
        )
    }
}

impl std::error::Error for StaleDirectory {}

impl Publication {
    pub(super) fn target(&self) -> Option<&Leader> {
        self.master.as_ref().filter(|_| !self.no_publish)
    }
}

/// Saves an authority, and publishes its policy if a master is named. The cluster may not be running yet, so a
/// failure of that is only a warning.
pub(super) async fn save(authority: &Authority, master: Option<&Leader>) -> Result<()> {
    authority.save()?;
    let Some(master) = master else {
        note(UPDATED);
        return Ok(());
    };
    match send(authority, Some(master)).await {
        Err(error) if !error.is::<StaleDirectory>() => {
            note(&format!("warning: the running cluster does not have this change: {error:#}"));
            note(UPDATED);
            Ok(())
        }
        outcome => outcome,
    }
}

/// Implements `mesos security publish`.
pub(super) async fn publish(directory: &Path, master: Option<&Leader>) -> Result<()> {
    let authority = Authority::open(directory)?;
    // A directory of an earlier release has no policy yet, and acls.json may have been edited.
    authority.save()?;
    send(&authority, master).await
}

/// Sends the policy to all named masters. One is enough, because it passes the policy on.
async fn send(authority: &Authority, master: Option<&Leader>) -> Result<()> {
    let policy = SignedPolicy::read(authority.directory())?.context("the directory has no policy")?;
    let addresses: Vec<String> = match master {
        Some(elected @ Leader::Elected(_)) => vec![elected.address(TIMEOUT).await?.authority().to_owned()],
        Some(named) => named.named().iter().map(|address| address.authority().to_owned()).collect(),
        None => authority
            .members()
            .iter()
            .filter(|it| it.role == Role::Master)
            .map(|it| it.master_address())
            .collect(),
    };
    ensure!(!addresses.is_empty(), "the directory has no master");
    // The policy has the hashes of all secrets, so only this authority's own masters may get it.
    let client = Client::builder().tls(&libprocess::tls::Tls::new(authority.client_settings())?).build();
    let body = serde_json::to_vec(&policy)?;
    let outcomes =
        futures::future::join_all(addresses.iter().map(|address| post(&client, address, body.clone()))).await;
    if outcomes.iter().any(|outcome| outcome.as_ref().is_err_and(|error| error.is::<StaleDirectory>())) {
        bail!(StaleDirectory);
    }
    let problems = addresses.iter().zip(&outcomes);
    let problems: Vec<_> = problems
        .filter_map(|(address, outcome)| Some(format!("{address}: {}", outcome.as_ref().err()?.root_cause())))
        .collect();
    if problems.len() == addresses.len() {
        bail!("failed to send the policy to a master (--master): {}", plain(&problems.join("; ")));
    }
    problems.iter().for_each(|problem| note(&plain(&format!("warning: {problem}"))));
    note(&format!(
        "published revision {}; to verify that all daemons have it, run 'mesos security check'",
        policy.contents()?.revision
    ));
    Ok(())
}

async fn post(client: &Client, address: &str, body: Vec<u8>) -> Result<()> {
    let url = format!("https://{}{PUBLISH_PATH}", address.trim_start_matches("https://"));
    let exchange = async {
        let response = client.request(Method::POST, &url, HeaderMap::new(), body).await?;
        let status = response.status;
        let text = response.bytes(RESPONSE_BYTES_MAX).await?;
        ensure!(status != StatusCode::CONFLICT, StaleDirectory);
        ensure!(status.is_success(), "{status} {}", String::from_utf8_lossy(&text).trim());
        Ok(())
    };
    tokio::time::timeout(TIMEOUT, exchange).await.ok().context("no response")?
}
