//! Saves an authority's changes, and sends them to the masters.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use libprocess::http::{Client, HeaderMap, Method, StatusCode};
use libprocess::tls::Tls;
use mesos_auth::Role;
use mesos_authority::SignedPolicy;
use mesos_authority::{Authority, Member};
use mesos_daemon::security::sync::{Comparison, POLICY_PATH, PUBLISH_PATH};

use crate::args::security::{Change, Publication};
use crate::config::Config;
use crate::leader::Leader;
use crate::output::{note, plain};
use crate::temporary::Temporary;

const TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 32 << 20;
const UPDATED: &str =
    "updated the subdirectories; run 'mesos security publish', or copy them to the machines that use them";

/// A file in the authority's directory while a change that takes rights away has failed to reach the cluster.
const UNPUBLISHED: &str = "unpublished";

/// Opens an authority for a change by the current user.
pub(super) fn open(directory: &Path) -> Result<Authority> {
    let mut authority = Authority::open(directory)?;
    let configured = Config::load().ok().and_then(|config| config.principal);
    let principal = std::env::var("MESOS_PRINCIPAL").ok().or(configured);
    let user = std::env::var("SUDO_USER").unwrap_or_else(|_| mesos_os::user_name());
    let account = format!("{user}@{}", mesos_os::hostname().unwrap_or_default());
    authority.set_author(principal.map_or(account.clone(), |principal| format!("{principal} ({account})")));
    Ok(authority)
}

/// Like [`open`], but fails before any change if a master shows that the directory is an outdated copy.
pub(super) async fn open_current(directory: &Path, publication: &Publication) -> Result<Authority> {
    let authority = open(directory)?;
    if let Some((master, policy)) = publication.target().zip(SignedPolicy::read(directory)?) {
        require_descent(&policy, policies(&authority, Some(master)).await.unwrap_or_default())?;
    }
    Ok(authority)
}

/// A master that is behind would accept an outdated copy.
fn require_descent(policy: &SignedPolicy, of_masters: Vec<Result<Option<SignedPolicy>>>) -> Result<()> {
    for installed in of_masters.into_iter().flatten().flatten() {
        ensure!(policy.follows(&installed)?, StaleDirectory);
    }
    Ok(())
}

/// Opens an authority, changes it and [saves](save) it.
pub(super) async fn change(args: &Change, edit: impl FnOnce(&mut Authority) -> Result<()>) -> Result<()> {
    let mut authority = open_current(&args.directory.dir, &args.publication).await?;
    edit(&mut authority)?;
    save(&authority, args.publication.target()).await
}

/// Like [`change`], for a command that is meant to take rights away, even if its own edit finds nothing left to take.
pub(super) async fn restrict(args: &Change, edit: impl FnOnce(&mut Authority) -> Result<()>) -> Result<()> {
    let mut authority = open_current(&args.directory.dir, &args.publication).await?;
    edit(&mut authority).inspect_err(|_| {
        if authority.directory().join(UNPUBLISHED).exists() {
            note("warning: the cluster still lacks an earlier change; run 'mesos security publish'");
        }
    })?;
    save_restriction(&authority, args.publication.target()).await
}

pub(super) async fn save_restriction(authority: &Authority, master: Option<&Leader>) -> Result<()> {
    let Some(master) = master else { return save(authority, None).await };
    stout::fs::write_atomic(authority.directory().join(UNPUBLISHED), b"")?;
    save(authority, Some(master)).await
}

/// A master has a policy that this directory has not issued.
#[derive(Debug)]
struct StaleDirectory;

impl std::fmt::Display for StaleDirectory {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(
            "the cluster has a later policy, so this directory is an outdated copy; do not copy its files, and repeat \
             the change in the current directory, or here after 'mesos security catch-up'",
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
/// failure of that is only a warning, unless the change takes rights away.
pub(super) async fn save(authority: &Authority, master: Option<&Leader>) -> Result<()> {
    let contents = || SignedPolicy::read(authority.directory())?.map(|signed| signed.contents()).transpose();
    let before = contents()?;
    authority.save()?;
    warn_of_expired(authority);
    let Some(master) = master else {
        note(UPDATED);
        return Ok(());
    };
    let marker = authority.directory().join(UNPUBLISHED);
    if before.zip(contents()?).is_some_and(|(before, after)| after.restricts(&before)) {
        stout::fs::write_atomic(&marker, b"")?;
    }
    match send(authority, Some(master)).await {
        Err(error) if error.is::<StaleDirectory>() => Err(error),
        Err(error) if marker.exists() => {
            Err(error.context("only the directory has this change until 'mesos security publish'"))
        }
        Err(error) => {
            note(&format!("warning: the running cluster does not have this change: {error:#}"));
            note(UPDATED);
            Ok(())
        }
        Ok(()) => Ok(()),
    }
}

fn warn_of_expired(authority: &Authority) {
    let is_expired =
        |member: &&Member| authority.certificate_status(member).is_ok_and(|it| it.seconds_left() <= 0);
    let names: Vec<_> =
        authority.members().iter().filter(is_expired).map(|member| member.name.as_str()).collect();
    if !names.is_empty() {
        let names = super::check::abbreviate(&names);
        note(&format!("warning: do not copy these expired certificates, but rotate them: {}", plain(&names)));
    }
}

/// Implements `mesos security publish`.
pub(super) async fn publish(directory: &Path, master: Option<&Leader>) -> Result<()> {
    let authority = open(directory)?;
    // A directory of an earlier release has no policy yet, and acls.json may have been edited.
    authority.save()?;
    send(&authority, master).await
}

async fn addresses(authority: &Authority, master: Option<&Leader>) -> Result<Vec<String>> {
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
    Ok(addresses)
}

/// Returns what each master has responded to a request for its policy.
pub(super) async fn policies(
    authority: &Authority,
    master: Option<&Leader>,
) -> Result<Vec<Result<Option<SignedPolicy>>>> {
    let directory = Temporary::make()?;
    let client = Client::builder().tls(&Tls::new(authority.reader_settings(directory.path())?)?).build();
    let request = serde_json::to_vec(&Comparison::default())?;
    let read = async |address: String| {
        let response = post(&client, &address, POLICY_PATH, request.clone()).await.context(address)?;
        Ok(serde_json::from_slice::<Comparison>(&response)?.policy)
    };
    Ok(futures::future::join_all(addresses(authority, master).await?.into_iter().map(read)).await)
}

/// Sends the policy to all named masters. One is enough, because it passes the policy on.
async fn send(authority: &Authority, master: Option<&Leader>) -> Result<()> {
    let policy = SignedPolicy::read(authority.directory())?.context("the directory has no policy")?;
    require_descent(&policy, policies(authority, master).await?)?;
    let addresses = addresses(authority, master).await?;
    // The policy has the hashes of all secrets, so only this authority's own masters may get it.
    let client = Client::builder().tls(&Tls::new(authority.client_settings())?).build();
    let body = serde_json::to_vec(&policy)?;
    let outcomes = futures::future::join_all(
        addresses.iter().map(|address| post(&client, address, PUBLISH_PATH, body.clone())),
    )
    .await;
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
    stout::fs::remove_file(authority.directory().join(UNPUBLISHED))?;
    problems.iter().for_each(|problem| note(&plain(&format!("warning: {problem}"))));
    note(&format!(
        "published revision {}; to verify that all daemons have it, run 'mesos security check'",
        policy.contents()?.revision
    ));
    Ok(())
}

async fn post(client: &Client, address: &str, path: &str, body: Vec<u8>) -> Result<Vec<u8>> {
    let url = format!("https://{}{path}", address.trim_start_matches("https://"));
    let exchange = async {
        let response = client.request(Method::POST, &url, HeaderMap::new(), body).await?;
        let status = response.status;
        let text = response.bytes(RESPONSE_BYTES_MAX).await?;
        ensure!(status != StatusCode::CONFLICT, StaleDirectory);
        ensure!(status.is_success(), "{status} {}", String::from_utf8_lossy(&text).trim());
        Ok(text.to_vec())
    };
    tokio::time::timeout(TIMEOUT, exchange).await.ok().context("no response")?
}
